//! Finds the stages that rose alike on all brokers.
//!
//! Load on the whole cluster, or on the machines beneath it, slows every broker. One of them is
//! always the slowest, but naming it would send the reader to a broker that is like all the others.

use super::assessment::{Assessment, Conclusion};
use super::coverage::MIN_SAMPLES;
use super::spread::{P99, Spread};
use super::stages::{MIN_SHARE, SlowStage};
use super::text::{Summary, format_percentile, name_stage};
use super::{Comparison, Qualifier, RequestRow, Timer};
use evidence::display::format_latency;
use evidence::time::Window;
use evidence::values::statistics::median;
use serde::{Deserialize, Serialize};

/// Brokers are alike within this factor of the median increase. Their workloads differ by as much.
const ALIKE_FACTOR: f64 = 2.0;
/// One broker in this many may differ, because a large cluster always has a few that do.
const EXCEPTIONS: usize = 10;
/// A single broker has nothing to be compared with.
const MIN_BROKERS: usize = 2;

/// A stage that rose by about as much on every broker.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SharedRise {
    /// The stage, with the times of the median broker.
    pub slow: SlowStage,
    /// The lowest time of these brokers during the incident.
    pub lowest_ms: f64,
    /// The highest time of these brokers during the incident.
    pub highest_ms: f64,
    /// The tail of the stage on the median broker. Stages are compared by it, because different
    /// percentiles may show them to be slow.
    pub tail_ms: f64,
    /// The brokers that are alike.
    pub brokers: Vec<String>,
    /// The number of brokers that were read.
    pub cluster_size: usize,
}

/// One percentile of one broker, in both windows.
struct Level<'a> {
    broker: &'a str,
    healthy_ms: f64,
    incident_ms: f64,
    /// The p99 of the same stage, or else the nearest percentile, over the whole incident window.
    tail_ms: f64,
}

impl Level<'_> {
    fn increase_ms(&self) -> f64 {
        self.incident_ms - self.healthy_ms
    }
}

impl SharedRise {
    /// `None` unless the other brokers rose like `slow` during `period`.
    pub(super) fn find(
        cluster: &[Comparison<'_>],
        slow: &SlowStage,
        period: Window,
    ) -> Option<Self> {
        let serving = || cluster.iter().filter(|broker| broker.serves(&slow.request));
        let mut levels: Vec<Level<'_>> =
            serving().filter_map(|broker| broker.measure_level(slow, period)).collect();
        let usual_ms = find_median(&levels, Level::increase_ms)?;
        let alike = usual_ms / ALIKE_FACTOR..=usual_ms * ALIKE_FACTOR;
        if !alike.contains(&slow.increase_ms()) {
            return None;
        }
        levels.retain(|level| alike.contains(&level.increase_ms()));
        let serving = serving().count();
        if levels.len() < MIN_BROKERS.max(serving - serving / EXCEPTIONS) {
            return None;
        }
        let times = || levels.iter().map(|level| level.incident_ms);
        Some(Self {
            slow: SlowStage {
                healthy_ms: find_median(&levels, |level| level.healthy_ms)?,
                incident_ms: find_median(&levels, |level| level.incident_ms)?,
                ..slow.clone()
            },
            lowest_ms: times().reduce(f64::min)?,
            highest_ms: times().reduce(f64::max)?,
            tail_ms: find_median(&levels, |level| level.tail_ms)?,
            brokers: levels.iter().map(|level| level.broker.to_owned()).collect(),
            cluster_size: cluster.len(),
        })
    }

    /// Whether it accounts for a broker's slow stage. A common tail does not account for a broker
    /// on which most requests are slower.
    fn explains(&self, broker: &str, slow: &SlowStage) -> bool {
        let own = &self.slow;
        own.request == slow.request
            && own.stage == slow.stage
            && own.permille <= slow.permille
            && self.includes(broker)
    }

    fn includes(&self, broker: &str) -> bool {
        self.brokers.iter().any(|own| own == broker)
    }

    /// Whether another stage rose too little to matter beside it. A tail must rise further, because
    /// tails differ widely between brokers under the same load.
    pub(super) fn outweighs(&self, slow: &SlowStage) -> bool {
        let limit_ms =
            if slow.tail_only { self.tail_ms } else { MIN_SHARE * self.slow.incident_ms };
        slow.increase_ms() < limit_ms
    }

    /// Whether another stage rose by less than this one takes, and no more than on most brokers.
    fn is_accompanied_by(&self, slow: &SlowStage, cluster: &[Comparison<'_>]) -> bool {
        let levels = cluster.iter().filter_map(|one| one.measure_level(slow, one.cluster.window));
        slow.increase_ms() < self.slow.incident_ms
            && find_median(&levels.collect::<Vec<_>>(), Level::increase_ms)
                .is_some_and(|usual_ms| slow.increase_ms() <= ALIKE_FACTOR * usual_ms)
    }

    pub(super) fn describe(&self) -> String {
        let place = match self.brokers.len() {
            count if count == self.cluster_size => format!("all {count}"),
            count => format!("{count} of {}", self.cluster_size),
        };
        let (request, stage) = (&self.slow.request, name_stage(self.slow.stage));
        format!("{request} {stage} rose alike on {place} brokers.")
    }

    pub(super) fn summarize(&self) -> Summary {
        let [before, during, lowest, highest] =
            [self.slow.healthy_ms, self.slow.incident_ms, self.lowest_ms, self.highest_ms]
                .map(format_latency);
        let percentile = format_percentile(self.slow.permille);
        let mut details =
            format!("On the median broker, its {percentile} went from {before} to {during}.");
        if lowest != highest {
            details += &format!(" The brokers lie between {lowest} and {highest}.");
        }
        Summary { headline: self.describe(), details }
    }
}

fn find_median<'a>(levels: &[Level<'a>], value: fn(&Level<'a>) -> f64) -> Option<f64> {
    median(&mut levels.iter().map(value).collect::<Vec<_>>())
}

/// Finds what rose alike, and withdraws the blame from each broker that has no other slow stage.
/// Returns the longest of these rises.
pub(super) fn withdraw_blame(brokers: &mut [Assessment<'_>]) -> Option<SharedRise> {
    let cluster: Vec<Comparison<'_>> = brokers.iter().map(|broker| broker.comparison).collect();
    let mut rises: Vec<SharedRise> = Vec::new();
    for broker in brokers.iter().filter(|broker| is_judged(&broker.conclusion)) {
        let comparison = broker.comparison;
        // The broker's own rows lack the verdicts on percentiles that are left over.
        for slow in comparison.list_slower_stages(&comparison.build_rows()) {
            if !rises.iter().any(|rise| rise.explains(comparison.broker, &slow)) {
                rises.extend(SharedRise::find(&cluster, &slow, comparison.cluster.window));
            }
        }
    }
    let longest = rises.iter().max_by(|one, other| one.tail_ms.total_cmp(&other.tail_ms))?;
    let is_member = |broker: &Assessment<'_>| longest.includes(broker.comparison.broker);
    let are_all_saturated = brokers.iter().all(|broker| broker.is_saturated || !is_member(broker));
    for broker in brokers.iter_mut().filter(|broker| is_member(broker)) {
        if is_judged(&broker.conclusion) && (are_all_saturated || !broker.is_saturated) {
            broker.reassess(&rises, longest, &cluster);
        }
    }
    Some(longest.clone())
}

/// Whether the broker's stages could be compared with its baseline.
fn is_judged(conclusion: &Conclusion) -> bool {
    !matches!(
        conclusion,
        Conclusion::NoBaseline
            | Conclusion::NotEnoughData { .. }
            | Conclusion::NoTimers
            | Conclusion::Restarted { .. }
    )
}

impl Assessment<'_> {
    /// A broker keeps its conclusion if it throttles, or if a slow stage sets it apart.
    fn reassess(&mut self, rises: &[SharedRise], longest: &SharedRise, cluster: &[Comparison<'_>]) {
        let comparison = self.comparison;
        let is_shared =
            |slow: &SlowStage| rises.iter().any(|rise| rise.explains(comparison.broker, slow));
        let mut rows = comparison.build_rows();
        if !matches!(self.conclusion, Conclusion::Throttled(_)) {
            let slower = comparison.list_slower_stages(&rows);
            let is_common = |slow: &SlowStage| {
                is_shared(slow)
                    || longest.outweighs(slow)
                    || longest.is_accompanied_by(slow, cluster)
            };
            if !slower.iter().all(is_common) {
                return;
            }
            self.conclusion = Conclusion::SharedRise(longest.clone());
            self.delay_ms = longest.highest_ms;
            self.neighbours.clear();
        }
        for RequestRow { request, cells, .. } in &mut rows {
            for cell in cells.iter_mut().filter(|cell| cell.verdict.is_clearly_slower()) {
                let slow = cell.stage.and_then(|stage| comparison.measure(request, stage));
                if slow.as_ref().is_some_and(is_shared) {
                    cell.qualifier = Some(Qualifier::Shared);
                }
            }
        }
        self.rows = rows;
    }
}

impl<'a> Comparison<'a> {
    /// Every stage that is clearly slower, of every request type.
    fn list_slower_stages(&self, rows: &[RequestRow]) -> Vec<SlowStage> {
        let stages = rows.iter().flat_map(|row| {
            let cells = row.cells.iter().filter(|cell| cell.verdict.is_clearly_slower());
            cells.filter_map(|cell| self.measure(&row.request, cell.stage?))
        });
        stages.collect()
    }

    /// A broker that answered no such request in either window says nothing about the others.
    fn serves(&self, request: &str) -> bool {
        [self.healthy, self.incident].iter().any(|window| window.rate(request) != Some(0.0))
    }

    /// `None` if the broker restarted, or has too few samples in `period`.
    fn measure_level(&self, slow: &SlowStage, period: Window) -> Option<Level<'a>> {
        let (healthy, incident) = self.percentiles(&slow.request, Timer::On(slow.stage));
        let healthy = healthy?.get(&slow.permille)?.spread;
        let (_, tail) = incident?.range(..=P99.max(slow.permille)).next_back()?;
        let samples = self.trace_of(slow)?.samples.iter();
        let inside = samples.filter(|one| (period.start..=period.end).contains(&one.period.end));
        let incident =
            Spread::weighted(inside.map(|one| (one.value, one.period.end.0 - one.period.start.0)))?;
        let is_comparable =
            healthy.readings.min(incident.readings) >= MIN_SAMPLES && self.find_restart().is_none();
        is_comparable.then_some(Level {
            broker: self.broker,
            healthy_ms: healthy.middle,
            incident_ms: incident.middle,
            tail_ms: tail.spread.middle,
        })
    }
}

#[cfg(test)]
mod tests;
