//! Client-side latency, which broker timers do not cover. Each series is compared with its own
//! baseline.

use super::spread::Spread;
use evidence::display::format_latency;
use evidence::reading::Series;
use std::collections::BTreeMap;

/// Client latency in both windows.
#[derive(Clone, Debug, PartialEq)]
pub struct ClientLatency {
    /// The healthy and incident spread of each series in the incident window.
    series: Vec<(Spread, Spread)>,
    unit: String,
}

impl ClientLatency {
    /// `unit` is `s`, `ms`, or empty if unknown. A client missing from the healthy window is
    /// compared with all clients in it, because pod names change.
    pub fn new(healthy: &[Series], incident: &[Series], unit: &str) -> Self {
        let all = Spread::of(healthy.iter().flat_map(finite));
        // There can be thousands of clients.
        let before: BTreeMap<_, _> = healthy.iter().map(|one| (&one.labels, one)).collect();
        let both = |one: &Series| {
            let own = before.get(&one.labels).and_then(|own| Spread::of(finite(own)));
            Some((own.or(all)?, Spread::of(finite(one))?))
        };
        Self { series: incident.iter().filter_map(both).collect(), unit: unit.to_owned() }
    }

    /// Whether any series rose; `None` if only one window has samples.
    pub(super) fn moved(&self) -> Option<bool> {
        (!self.series.is_empty()).then(|| self.how_many_moved() > 0)
    }

    /// Whether fewer than one in ten clients slowed down, which suggests a client-side cause.
    pub(super) fn few_moved(&self) -> bool {
        self.how_many_moved() * 10 < self.series.len()
    }

    fn how_many_moved(&self) -> usize {
        self.series.iter().filter(|(healthy, incident)| healthy.is_below(incident, 0.0)).count()
    }

    /// Formats both medians of the slowest series, and the number of series that rose.
    pub(super) fn figures(&self) -> String {
        let text = |spread: &Spread| match self.unit.as_str() {
            "s" => format_latency(spread.middle * 1000.0),
            "ms" => format_latency(spread.middle),
            _ => spread.middle.to_string(),
        };
        let Some((healthy, incident)) =
            self.series.iter().max_by(|one, other| one.1.middle.total_cmp(&other.1.middle))
        else {
            return "not in both windows".to_owned();
        };
        let figures = format!("{} \u{2192} {}", text(healthy), text(incident));
        match self.series.len() {
            1 => figures,
            all => format!(
                "{figures} in the slowest of {all} series, {} of which moved",
                self.how_many_moved()
            ),
        }
    }
}

fn finite(series: &Series) -> impl Iterator<Item = f64> {
    series.points.iter().map(|point| point.value.value()).filter(|value| value.is_finite())
}
