//! Finds when a metric is back in its usual range, which can be well after it has left the range in
//! which its rule holds.
//!
//! For example, a backlog is usually between 20 and 130, and alerts above 600. It drains through 926,
//! 566, 538, 360 and 212 to 26, and stays there. Its failure stopped at 926, and it returned at 26.

use super::lines::{Line, MetricHistory, Sample};
use super::outages::{Reference, Subject};
use super::trend::{measure_level, select};
use evidence::reading::onset::measure_noise;
use evidence::time::Micros;

/// A metric without noise rarely settles at exactly its earlier level. It may stay this share of the
/// way from there to its threshold, or without one, to its worst value.
const USUAL_SHARE: f64 = 0.1;

impl MetricHistory {
    /// When the metric, whose failure `stopped`, had returned for long enough to tell. `None` if it has
    /// not, or if the history shows no usual range.
    pub fn find_return(&self, reference: Reference, stopped: Micros) -> Option<Micros> {
        let line = Line::join(&self.lines);
        let subject = Subject::new(self, &line, reference);
        let (samples, stop) = (subject.samples.as_slice(), stopped.secs());
        samples.first().filter(|first| first.secs <= stop)?;
        let limit = find_usual_limit(&subject, stop)?;
        let newest = samples.last()?.secs;
        let stays_usual = |sample: &Sample| {
            let end = sample.secs + self.hold_secs;
            let level = measure_level(select(samples, sample.secs - 1, end));
            sample.value <= limit && end <= newest && level.is_some_and(|level| level <= limit)
        };
        let later = select(samples, stop, newest);
        let (unusual, usual) = later.split_at_checked(later.iter().position(stays_usual)?)?;
        let spacing_secs = self.interval_secs + self.step_secs;
        // A gap in the samples does not show that the metric stayed unusual.
        let latest = unusual.last().map_or(stop, |sample| sample.secs) + spacing_secs;
        let returned = usual.first()?.secs.min(latest) - self.lag_secs;
        // A metric that returns with its next sample has one time for both.
        let is_later = stop + spacing_secs < returned;
        Some(if is_later { Micros::from_secs(returned) } else { stopped })
    }
}

/// The worst value that is usual.
fn find_usual_limit(subject: &Subject<'_>, stop: i64) -> Option<f64> {
    let normal = subject.find_baseline().or_else(|| subject.assume_baseline())?.level;
    let onset = subject.reference.onset.map_or(i64::MIN, Micros::secs);
    let list_values =
        |start, end| select(&subject.samples, start, end).iter().map(|sample| sample.value);
    let failing = subject.find_threshold().or_else(|| list_values(onset, stop).reduce(f64::max))?;
    let noise = measure_noise(list_values(i64::MIN, onset), normal).unwrap_or(0.0);
    Some(normal + noise.max(USUAL_SHARE * (failing - normal)))
}
