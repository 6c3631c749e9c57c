//! Finds a stage that became slow so late in the window that its median does not show it.

use super::assessment::{Assessment, Conclusion};
use super::load::SPIKE_FACTOR;
use super::stages::waits_by_design;
use super::text::{Summary, format_percentile, name_stage};
use super::{Comparison, Stage, Timer};
use evidence::display::format_latency;

/// The highest percentile can be a single request, and a pause of the JVM delays one by less.
const MIN_MS: f64 = 1_000.0;

pub(super) struct LateRise<'a> {
    broker: &'a str,
    request: &'a str,
    stage: Stage,
    permille: u16,
    /// The median over the incident window.
    usual_ms: f64,
    last_ms: f64,
}

impl<'a> LateRise<'a> {
    /// The highest rise among the brokers that would otherwise seem to have no new slow requests.
    pub(super) fn find(brokers: &[Assessment<'a>]) -> Option<Self> {
        let mut rises = Vec::new();
        for broker in brokers.iter().filter(|broker| is_calm(&broker.conclusion)) {
            for request in &broker.comparison.cluster.requests {
                let measure = |stage| Self::measure(broker.comparison, request, stage);
                rises.extend(Stage::ALL.into_iter().filter_map(measure));
            }
        }
        rises.into_iter().max_by(|one, other| one.last_ms.total_cmp(&other.last_ms))
    }

    fn measure(comparison: Comparison<'a>, request: &'a str, stage: Stage) -> Option<Self> {
        if stage == Stage::Remote && waits_by_design(request) {
            return None;
        }
        let (healthy, incident) = comparison.percentiles(request, Timer::On(stage));
        let (&permille, during) = incident?.last_key_value()?;
        let (usual_ms, last_ms) = (during.spread.middle, during.values().last()?);
        let limit = SPIKE_FACTOR * usual_ms.max(healthy?.get(&permille)?.spread.high);
        let rise = Self { broker: comparison.broker, request, stage, permille, usual_ms, last_ms };
        (last_ms > limit.max(MIN_MS)).then_some(rise)
    }

    /// Names the broker, unless the headline already begins with it as its `subject`.
    pub(super) fn summarize(&self, subject: Option<&str>) -> Summary {
        let Self { broker, request, .. } = *self;
        let place = if Some(broker) == subject { String::new() } else { format!(" on {broker}") };
        let (stage, percentile) = (name_stage(self.stage), format_percentile(self.permille));
        let [usual, last] = [self.usual_ms, self.last_ms].map(format_latency);
        Summary {
            headline: format!(
                "{request} {stage}{place} rose to {last} late in the window, which is too new to judge."
            ),
            details: format!(
                "The median of its {percentile} over the window is {usual}. Query a later window to see whether the rise lasts."
            ),
        }
    }
}

/// Whether the conclusion reports no slow requests of this broker alone within the window.
fn is_calm(conclusion: &Conclusion) -> bool {
    matches!(
        conclusion,
        Conclusion::NoSlowStage | Conclusion::LeftOver(_) | Conclusion::SharedRise(_)
    )
}
