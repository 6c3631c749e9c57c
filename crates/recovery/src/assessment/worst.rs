//! Chooses and names the few series of a metric that get a lane on the wall display.

use super::lines::{Labels, MetricHistory, Values};
use evidence::secrets::mask;
use evidence::telemetry::{LabelRole, shorten_instance};
use evidence::time::Micros;
use service_types::alerts::MetricSeries;
use std::collections::BTreeSet;

/// More lanes could not be read across a room.
const MAX_SERIES: usize = 3;

struct Candidate<'a> {
    labels: &'a Labels,
    values: &'a Values,
    peak: f64,
    current: Option<f64>,
}

impl MetricHistory {
    pub fn count_series(&self) -> usize {
        self.written.len()
    }

    /// The series that is worst now and those with the worst peaks, by name. Empty unless there are
    /// several.
    pub fn list_worst_series(&self) -> Vec<MetricSeries> {
        if self.count_series() < 2 {
            return Vec::new();
        }
        let mut ranked: Vec<_> = self
            .written
            .iter()
            .filter_map(|(labels, values)| {
                let peak = values.values().copied().reduce(f64::max)?;
                let newest = values.range(self.end - self.patience_secs..).next_back();
                Some(Candidate { labels, values, peak, current: newest.map(|(_, value)| *value) })
            })
            .collect();
        ranked.sort_by(|one, other| other.peak.total_cmp(&one.peak));
        let worst_now = ranked.iter().filter_map(|series| series.current).reduce(f64::max);
        if let Some(position) = ranked.iter().position(|series| series.current == worst_now) {
            let series = ranked.remove(position);
            ranked.insert(0, series);
        }
        let mut worst: Vec<_> =
            ranked.iter().take(MAX_SERIES).map(|one| self.describe_series(one)).collect();
        worst.sort_by(|one, other| one.name.cmp(&other.name));
        worst
    }

    fn describe_series(&self, candidate: &Candidate<'_>) -> MetricSeries {
        let restore =
            |(secs, value): (&i64, &f64)| (Micros::from_secs(*secs), self.restore(*value));
        MetricSeries {
            name: self.name_series(candidate.labels),
            points: candidate.values.iter().map(restore).collect(),
            value: candidate.current.map(|value| self.restore(value)),
        }
    }

    fn name_series(&self, labels: &Labels) -> String {
        let all = || self.written.iter().map(|(labels, _)| labels);
        let own = labels.iter().filter(|label| !all().all(|others| others.contains(label)));
        // The name of a pod says where it runs, and outlasts its address.
        let has_pod = own.clone().any(|(name, _)| LabelRole::Pod.includes(name));
        let own = own.filter(|(name, _)| !(has_pod && LabelRole::PodPlacement.includes(name)));
        let values = own.map(|(name, value)| {
            let host = shorten_instance(value);
            let is_ambiguous = all().flatten().any(|(other_name, other)| {
                other_name == name && other != value && shorten_instance(other) == host
            });
            if name == "instance" && !is_ambiguous { host } else { value.as_str() }
        });
        let mut seen = BTreeSet::new();
        mask(&values.filter(|value| seen.insert(*value)).collect::<Vec<_>>().join(", "))
            .into_owned()
    }
}
