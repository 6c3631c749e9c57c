//! Scores how far a track moved beyond its baseline, and finds when and on which instances.
//!
//! A score is in doublings: the base-2 logarithm of the ratio of the window's worst level to the
//! baseline's worst. Before dividing, both get the same slack, which is the range of the baseline plus
//! a floor below which differences mean nothing. What is no symptom scores half. Each instance is
//! scored in the same way, and those that moved are outliers unless they are the majority. A level
//! that is left over from earlier scores nothing, and a passing spike of a few instances half.
//!
//! For example, a latency stays between 20 and 30 ms in the baseline, and reaches 380 ms in the window.
//! The slack is a range of 10 ms plus a floor of 10 ms, so the ratio is 400 / 50, and the score is 3.

mod floor;
mod lasting;
mod plateau;
mod rare_failures;
mod scale;

pub(super) use scale::{Scale, average};

use super::novelty::find_new_operation;
use crate::changes::fetch::samples::{Grid, Slots};
use crate::changes::interpret::member::{Measure, Member, Values};
use crate::changes::interpret::track::{Track, combine};
use evidence::reading::onset::{self, Levels};
use evidence::time::Micros;
use floor::SharedFloors;
use service_types::changes::SignalKind;
use std::collections::BTreeMap;
use std::ops::Range;

/// The weight of a signal that is not a symptom. It needs twice as many doublings for the same
/// score.
pub(in crate::changes) const DETAIL_WEIGHT: f64 = 0.5;
/// Below this many doublings, a track is described by its typical level instead of its worst.
pub(in crate::changes) const MOVED: f64 = 0.5;
/// A smaller rise of CPU or memory does not even help to order services that are within noise.
const SLIGHTLY_MOVED: f64 = 0.02;
/// An instance must double to differ from its peers.
const OUTLIER_DOUBLINGS: f64 = 1.0;
/// A control window with fewer slots cannot hold a level.
const MIN_CONTROL_SLOTS: usize = 3;

#[derive(Clone, Copy, Debug)]
pub(in crate::changes) struct Shift {
    /// The typical level of the baseline, and the worst of the window.
    pub before: f64,
    pub after: f64,
    /// How far the window's worst level is beyond the baseline's.
    pub doublings: f64,
    /// The same for the level that the window keeps.
    pub lasting_doublings: f64,
    pub is_fall: bool,
    /// The baseline's worst level.
    limit: f64,
}

/// A track that was compared with its baseline.
pub(in crate::changes) struct Scored<'a> {
    pub track: &'a Track<'a>,
    /// `None` if either window has too few samples.
    pub shift: Option<Shift>,
    /// The instances that moved, the worst first, unless most did.
    pub outliers: Vec<&'a str>,
    /// The values of the worst outlier, if they say more than the track's.
    pub own_values: Option<Values>,
    pub is_left_over: bool,
    /// The name of its operation, if the baseline lacks that.
    pub new_operation: Option<String>,
    /// A cap on the score, set if the doublings overstate the change. A capped track is not a lead
    /// by itself.
    pub max_score: Option<f64>,
}

struct ScoredInstance<'a> {
    name: &'a str,
    shift: Shift,
    /// `None` if it has no baseline of its own.
    values: Option<Values>,
}

/// Scores each track, in the same order.
pub(super) fn score_all<'a>(tracks: &'a [Track<'a>], grid: Grid, slots: &Slots) -> Vec<Scored<'a>> {
    let floors = SharedFloors::measure(tracks, slots);
    let score = |track: &'a Track<'a>| {
        let scale = Scale::new(track, grid).with_least_floor(floors.find(track));
        let shift = scale.compare(&track.values, &track.values, slots);
        let shift = shift.map(|shift| rare_failures::raise(shift, track, &scale, slots));
        let mut scored = Scored {
            track,
            shift,
            outliers: Vec::new(),
            own_values: None,
            is_left_over: false,
            new_operation: find_new_operation(track, tracks, slots),
            max_score: None,
        };
        if !track.key.is_total {
            scored.add_outliers(score_instances(track, &scale, slots));
        }
        scored.is_left_over = lasting::is_left_over(&scored, grid, slots);
        if scored.is_left_over {
            scored.max_score = Some(0.0);
        } else if lasting::is_passing_spike(&scored, &scale, slots) {
            scored.max_score = Some(DETAIL_WEIGHT * scored.score());
        }
        scored
    };
    tracks.iter().map(score).collect()
}

/// The worst first. Empty for a track of one instance.
fn score_instances<'a>(
    track: &'a Track<'a>,
    scale: &Scale,
    slots: &Slots,
) -> Vec<ScoredInstance<'a>> {
    let measure = track.key.measure;
    let mut parts: BTreeMap<&str, Vec<&Values>> = BTreeMap::new();
    for member in &track.members {
        parts.entry(member.instance.as_str()).or_default().push(&member.values);
    }
    if parts.len() < 2 {
        return Vec::new();
    }
    let mut instances = Vec::new();
    for (name, parts) in parts {
        let values = combine(measure, parts.into_iter());
        if let Some(mut shift) = scale.compare(&values, &values, slots) {
            // The few requests of one instance do not show how often they usually fail.
            if measure == Measure::Share
                && let Some(pooled) = scale.compare(&track.values, &values, slots)
                && pooled.doublings < shift.doublings
            {
                shift = pooled;
            }
            instances.push(ScoredInstance { name, shift, values: Some(values) });
        } else if (measure != Measure::Rate || track.is_new)
            && let Some(shift) = scale.compare(&track.values, &values, slots)
        {
            // A new instance is compared with its predecessors.
            instances.push(ScoredInstance { name, shift, values: None });
        }
    }
    instances.sort_by(|left, right| right.shift.doublings.total_cmp(&left.shift.doublings));
    instances
}

impl<'a> Scored<'a> {
    /// An instance has moved if it scores at least half as much as the worst.
    fn add_outliers(&mut self, instances: Vec<ScoredInstance<'a>>) {
        let worst = instances.first().map_or(0.0, |instance| instance.shift.doublings);
        let moved = instances.iter().filter(|instance| instance.shift.doublings >= worst / 2.0);
        let moved: Vec<&'a str> = moved.map(|instance| instance.name).collect();
        if worst < OUTLIER_DOUBLINGS || 2 * moved.len() > instances.len() {
            return;
        }
        self.outliers = moved;
        // Of two instances, one takes the whole load whenever the other is replaced.
        let key = &self.track.key;
        let is_load = key.measure == Measure::Rate && !key.kind.is_symptom();
        let is_comparable = instances.len() > 2 || !is_load;
        if let Some(ScoredInstance { shift, values: Some(values), .. }) =
            instances.into_iter().next()
            && is_comparable
            && shift.doublings > self.doublings()
        {
            self.shift = Some(shift);
            self.own_values = Some(values);
        }
    }

    pub fn values(&self) -> &Values {
        self.own_values.as_ref().unwrap_or(&self.track.values)
    }

    pub(crate) fn doublings(&self) -> f64 {
        self.shift.map_or(0.0, |shift| shift.doublings)
    }

    /// A level that falls is no sign of trouble.
    pub fn kind(&self) -> SignalKind {
        let Track { key, members, .. } = self.track;
        let has_fallen = self.shift.is_some_and(|shift| shift.is_fall);
        let is_percentile =
            key.measure == Measure::Level && members.iter().any(Member::is_percentile);
        if has_fallen && (is_percentile || key.kind == SignalKind::Gauge) {
            SignalKind::Other
        } else if is_percentile {
            SignalKind::Percentile
        } else {
            key.kind
        }
    }

    pub fn score(&self) -> f64 {
        let score = self.doublings() * weigh_kind(self.kind());
        self.max_score.map_or(score, |max| score.min(max))
    }

    /// Whether it moved enough to be described, or to help order the services.
    pub fn is_notable(&self) -> bool {
        let is_resource = matches!(self.kind(), SignalKind::Cpu | SignalKind::Memory);
        self.doublings() >= if is_resource { SLIGHTLY_MOVED } else { MOVED }
    }

    /// When the window's first change began. `None` if it was already there when the lead-in starts.
    pub fn find_onset(&self, grid: Grid, slots: &Slots) -> Option<i64> {
        let shift = self.shift.filter(|shift| shift.doublings >= MOVED && !self.is_left_over)?;
        let scale = Scale::new(self.track, grid);
        let times: Vec<Micros> = grid.times().map(Micros::from_secs).collect();
        let list_samples = |slots: &Range<usize>| -> Vec<onset::Sample> {
            let samples = scale.list_samples(self.values(), slots).into_iter();
            let dated = samples.filter_map(|sample| {
                Some(onset::Sample { at: *times.get(sample.slot)?, value: sample.value })
            });
            dated.collect()
        };
        let samples = list_samples(&slots.lead_in);
        // An instance or a series that is new has no baseline of its own.
        let mut baseline = list_samples(&slots.baseline);
        if baseline.is_empty() {
            baseline.push(onset::Sample { at: *times.first()?, value: shift.before });
        }
        let levels = Levels::measure(&baseline, shift.after)?;

        // A stray sample is no change, so the search starts from a level that is beyond the baseline's
        // worst. Any burst of failures will do. Other levels must get halfway to the window's worst.
        let is_failure = matches!(
            self.track.key.kind,
            SignalKind::Errors | SignalKind::Restarts | SignalKind::Down
        );
        let halfway = shift.limit.midpoint(shift.after);
        let threshold = levels.to_progress(if is_failure { shift.limit } else { halfway });
        let is_beyond =
            |value: f64| levels.is_changed(value) && levels.to_progress(value) > threshold;
        let window_levels = scale.list_levels(self.values(), &slots.window);
        let first_level = window_levels.iter().position(|level| is_beyond(level.measured))?;
        let lead_in_count = samples.len() - list_samples(&slots.window).len();
        let from = (lead_in_count + first_level..samples.len()).find(|position| {
            samples.get(*position).is_some_and(|sample| is_beyond(sample.value))
        })?;

        let mut start = levels.find_transition(&samples, from)?.start;
        if !is_failure {
            start += plateau::measure(samples.get(start..=from)?, &levels, shift.after);
        }
        if start == 0 && grid.has_gap() {
            return None;
        }
        Some(samples.get(start)?.at.secs())
    }
}

/// The score of one doubling.
pub(in crate::changes) fn weigh_kind(kind: SignalKind) -> f64 {
    if kind.is_symptom() { 1.0 } else { DETAIL_WEIGHT }
}

/// The doublings of the last third of the baseline against the rest; `None` if it is too short.
pub(super) fn score_control(track: &Track<'_>, grid: Grid, slots: &Slots) -> Option<f64> {
    let end = slots.baseline.end;
    let length = end / 3;
    if length < MIN_CONTROL_SLOTS {
        return None;
    }
    let split = end - length;
    let control = Slots { baseline: 0..split, lead_in: split..end, window: split..end };
    Some(Scale::new(track, grid).compare(&track.values, &track.values, &control)?.doublings)
}
