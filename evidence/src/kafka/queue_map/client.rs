//! What clients measured, which no timer of a broker has: each series is compared with itself.

use super::spread::Spread;
use super::text::format_duration;
use crate::reading::Series;
use std::collections::BTreeMap;

/// What clients measured in both windows.
#[derive(Clone, Debug, PartialEq)]
pub struct ClientLatency {
    /// Each series of the incident's window: before, and then.
    series: Vec<(Spread, Spread)>,
    unit: String,
}

impl ClientLatency {
    /// Takes the series of each window, and their unit: `s`, `ms`, or empty where it is not known. A client that the healthy window lacks is
    /// compared with all of that window: pods get new names.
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

    /// Whether any series moved; none where only one of the windows has readings.
    pub(super) fn moved(&self) -> Option<bool> {
        (!self.series.is_empty()).then(|| self.how_many_moved() > 0)
    }

    /// Whether those that moved are fewer than one in ten: what ails them is likely their own.
    pub(super) fn few_moved(&self) -> bool {
        self.how_many_moved() * 10 < self.series.len()
    }

    fn how_many_moved(&self) -> usize {
        self.series.iter().filter(|(healthy, incident)| healthy.is_below(incident, 0.0)).count()
    }

    /// The middle of both windows, of the slowest series where there are several, and how many moved.
    pub(super) fn figures(&self) -> String {
        let text = |spread: &Spread| match self.unit.as_str() {
            "s" => format_duration(spread.middle * 1000.0),
            "ms" => format_duration(spread.middle),
            _ => spread.middle.to_string(),
        };
        let Some((healthy, incident)) = self.series.iter().max_by(|one, other| one.1.middle.total_cmp(&other.1.middle)) else {
            return "not in both windows".to_owned();
        };
        let figures = format!("{} \u{2192} {}", text(healthy), text(incident));
        match self.series.len() {
            1 => figures,
            all => format!("{figures} in the slowest of {all} series, {} of which moved", self.how_many_moved()),
        }
    }
}

fn finite(series: &Series) -> impl Iterator<Item = f64> {
    series.points.iter().map(|point| point.value.value()).filter(|value| value.is_finite())
}
