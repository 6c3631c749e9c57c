//! Ranks the series of a result by how much they changed, and states the values of the first.

use super::onset::Sample;
use super::range::Range;
use super::shift::{MIN_POINTS, Shift, ShiftKind, find_shift, find_typical};
use super::{Course, Data, Outcome, Point, Reading, Series, Step};
use crate::telemetry::unit_of_name;
use crate::time::{Micros, Window};
use std::collections::BTreeMap;

/// A shorter gap at either end of a window can be ingestion delay.
const MIN_GAP_SECS: i64 = 60;
/// The longest usual range of a `rate`, which goes on for that long after its samples stop.
const MAX_FADE_SECS: i64 = 300;
/// A jump covers at least this share of the way at once, allowing for noise.
const MIN_JUMP_SHARE: f64 = 0.75;
const MAX_NAME_CHARS: usize = 60;

/// Returns the position and the change of each series that changed, the largest change first.
pub fn rank_changes(series: &[Series]) -> Vec<(usize, Shift<'_>)> {
    rank_changes_with(series, None, &[])
}

/// Like [`rank_changes`]. The time range of the query shows whether all series ended early, and
/// `counters` marks the series that are counters although they have no name.
pub fn rank_changes_with<'a>(
    series: &'a [Series],
    window: Option<Window>,
    counters: &[bool],
) -> Vec<(usize, Shift<'a>)> {
    let ranked = Span::of(series).map(|span| score_changes(series, span, window, counters));
    ranked.into_iter().flatten().map(|(_, index, shift)| (index, shift)).collect()
}

/// A score, the position of a series, and its change.
type Scored<'a> = (f64, usize, Shift<'a>);

fn score_changes<'a>(
    series: &'a [Series],
    span: Span,
    window: Option<Window>,
    counters: &[bool],
) -> Vec<Scored<'a>> {
    let end = window.unwrap_or(span.window).end;
    let mut largest = BTreeMap::<Option<&str>, f64>::new();
    let mut found = Vec::new();
    for (index, one) in series.iter().enumerate() {
        let is_counter = counters.get(index) == Some(&true)
            || one.label("__name__").is_some_and(is_counter_name);
        let Some(shift) = span.find_change(one, end, is_counter) else { continue };
        let (size, metric) = (shift.size(), one.label("__name__"));
        largest.entry(metric).and_modify(|most| *most = most.max(size)).or_insert(size);
        found.push((index, shift, metric));
    }
    // The relative change alone would favour tiny series, and the absolute one the largest. Sizes
    // are comparable only within a metric.
    let scored = found.into_iter().map(|(index, shift, metric)| {
        let most = largest.get(&metric).map_or(1.0, |most| most.max(f64::MIN_POSITIVE));
        (weigh(&shift) * shift.relative_size() * (shift.size() / most).sqrt(), index, shift)
    });
    let mut ranked: Vec<_> = scored.collect();
    ranked.sort_by(|a, b| b.0.total_cmp(&a.0).then(a.2.began.cmp(&b.2.began)));
    ranked
}

/// A lasting step says the most. Counters always trend, and pods come and go.
fn weigh(shift: &Shift<'_>) -> f64 {
    match shift.kind {
        ShiftKind::Step | ShiftKind::Ramp | ShiftKind::Uneven | ShiftKind::Reset => 1.0,
        ShiftKind::Trend | ShiftKind::Appeared | ShiftKind::Ended => 0.6,
        ShiftKind::Spike => 0.4,
    }
}

impl Data {
    /// Moves the series that changed to the front. The others keep their order.
    pub fn put_changes_first(&mut self) {
        let Self::Series { series } = self else { return };
        let order: Vec<usize> = rank_changes(series).into_iter().map(|(index, _)| index).collect();
        let mut rest: Vec<Option<Series>> = series.drain(..).map(Some).collect();
        series.extend(order.into_iter().filter_map(|index| rest.get_mut(index)?.take()));
        series.extend(rest.into_iter().flatten());
    }
}

impl Reading {
    /// Makes the headline of series over time state the values of the one that changed most.
    ///
    /// `window` is the time range of the query, if it is known.
    pub fn describe_change(&mut self, window: Option<Window>) {
        self.describe_change_with(window, &[]);
    }

    /// Like [`Self::describe_change`], with the `counters` of [`rank_changes_with`].
    pub fn describe_change_with(&mut self, window: Option<Window>, counters: &[bool]) {
        if let Some(text) = self.describe_course(window, counters) {
            self.headline.text = text;
        }
    }

    /// The text of such a headline. `None` unless the result has series over time that are not all zero.
    pub fn describe_course(&self, window: Option<Window>, counters: &[bool]) -> Option<String> {
        let (Outcome::Value, Data::Series { series }) = (self.outcome, &self.data) else {
            return None;
        };
        let span = Span::of(series)?;
        let window = window.unwrap_or(span.window);
        let (one, step) = match rank_changes_with(series, Some(window), counters).first() {
            Some((index, shift)) => (series.get(*index)?, shift.to_step()),
            None => match find_widest(series) {
                None if series.len() > 1 => return describe_constants(series, span, window),
                widest => (widest.or(series.first())?, None),
            },
        };
        let subject = match series.len() {
            1 => "the value".to_owned(),
            count => format!("{} (one of {count} series)", name_series(one, series)),
        };
        Some(format!("{} {}", subject.trim_start(), describe_values(one, step, window)?))
    }
}

/// The time that the series of a result cover together.
#[derive(Clone, Copy)]
struct Span {
    window: Window,
    step_secs: i64,
}

impl Span {
    /// `None` if no series has enough points to show a change.
    fn of(series: &[Series]) -> Option<Self> {
        let longest = series.iter().map(|one| &one.points).max_by_key(|points| points.len())?;
        let start = series.iter().filter_map(|one| one.points.first()).map(|it| it.at).min()?;
        let end = series.iter().filter_map(|one| one.points.last()).map(|it| it.at).max()?;
        let pairs = longest.iter().zip(longest.iter().skip(1));
        let step_secs = pairs.map(|(one, next)| next.at.secs() - one.at.secs()).min()?;
        (longest.len() >= MIN_POINTS).then_some(Self { window: Window { start, end }, step_secs })
    }

    /// Whether `to` is so long after `from` that samples are missing between them.
    fn is_gap(self, from: Micros, to: Micros) -> bool {
        to.secs() - from.secs() > MIN_GAP_SECS.max(3 * self.step_secs)
    }

    /// A start within a minute of the others' counts if the window is short and the series is dense.
    fn begins_late(self, series: &Series) -> bool {
        let Some(first) = series.points.first() else { return false };
        let delay_secs = first.at.secs() - self.window.start.secs();
        let mut pairs = series.points.iter().zip(series.points.iter().skip(1));
        self.is_gap(self.window.start, first.at)
            || series.points.len() >= MIN_POINTS
                && delay_secs > (3 * self.step_secs).max(self.window.secs() / 10)
                && pairs.all(|(one, next)| 2 * (next.at.secs() - one.at.secs()) < delay_secs)
    }

    /// `end` is the end of the query's time range.
    fn find_change(self, series: &Series, end: Micros, is_counter: bool) -> Option<Shift<'_>> {
        let Some(mut shift) = find_shift(&series.points, is_counter) else {
            return self.find_absence(series);
        };
        if let Some(points) = self.strip_fade(series, shift.began, end) {
            let (kind, before) = (ShiftKind::Ended, find_typical(series));
            let began = series.points.last()?.at;
            let ended = Shift { kind, began, until: None, before, after: None };
            shift = find_shift(points, is_counter).unwrap_or(ended);
        }
        if shift.kind == ShiftKind::Step && is_gradual(series, &shift) {
            shift.kind = ShiftKind::Uneven;
        }
        // The series of an error often exists only from its first occurrence, and later falls to 0.
        let (first, (before, after)) = (series.points.first()?.at, shift.values());
        let is_episode =
            matches!(shift.kind, ShiftKind::Step | ShiftKind::Ramp | ShiftKind::Uneven)
                && after.abs() < before.abs() / 2.0
                && self.begins_late(series);
        let (kind, until) = (ShiftKind::Appeared, Some(shift.began));
        let episode = Shift { kind, began: first, until, before: None, after: shift.before };
        Some(if is_episode { episode } else { shift })
    }

    /// A computed series, which has no name, fades out after its samples stop, and then ends. Returns
    /// the points before `from` if the rest is such a fade.
    fn strip_fade(self, series: &Series, from: Micros, end: Micros) -> Option<&[Point]> {
        let (count, last) =
            (series.points.partition_point(|it| it.at < from), series.points.last()?);
        let fall = series.points.get(count.checked_sub(1)?..)?;
        let is_fade = series.label("__name__").is_none()
            && end.secs() - last.at.secs() > self.step_secs
            && last.at.secs() - from.secs() < MAX_FADE_SECS
            && fall.is_sorted_by(|one, next| next.value.value() < one.value.value());
        series.points.get(..count).filter(|_| is_fade)
    }

    /// Finds a series that covers only part of the span.
    fn find_absence(self, series: &Series) -> Option<Shift<'_>> {
        let (first, last) = (series.points.first()?.at, series.points.last()?.at);
        let ends_early = self.is_gap(last, self.window.end);
        if self.begins_late(series) {
            let (after, until) = (Some(find_typical(series)?), ends_early.then_some(last));
            Some(Shift { kind: ShiftKind::Appeared, began: first, until, before: None, after })
        } else if ends_early {
            let before = Some(find_typical(series)?);
            Some(Shift { kind: ShiftKind::Ended, began: last, until: None, before, after: None })
        } else {
            None
        }
    }
}

/// A brief climb counts as a step, because a `rate` spreads one over its range. A series that has its
/// name is not computed, so it really took that time.
fn is_gradual(series: &Series, shift: &Shift<'_>) -> bool {
    let (before, after) = shift.values();
    let is_partway =
        |point: &Point| (point.value.value() - before) / (after - before) < MIN_JUMP_SHARE;
    series.label("__name__").is_some()
        && series.points.iter().find(|point| point.at == shift.began).is_some_and(is_partway)
}

/// Many gauges end in `_count`, so that of a histogram is known by the unit before it.
pub(crate) fn is_counter_name(name: &str) -> bool {
    let histogram = name.strip_suffix("_count").or_else(|| name.strip_suffix("_sum"));
    name.ends_with("_total")
        || name.ends_with("_bucket")
        || histogram.is_some_and(|family| !unit_of_name(family).is_empty())
}

/// The series whose values lie furthest apart. `None` if all are constant.
fn find_widest(series: &[Series]) -> Option<&Series> {
    let measure_spread = |one: &Series| {
        let range = Range::of(std::slice::from_ref(one));
        Some(range.highest?.1.value.value() - range.lowest?.1.value.value())
    };
    let spreads = series.iter().rev().filter_map(|one| Some((measure_spread(one)?, one)));
    let varying = spreads.filter(|(spread, _)| *spread > 0.0);
    varying.max_by(|one, other| one.0.total_cmp(&other.0)).map(|(_, widest)| widest)
}

/// The values keep the source's digits, and are rounded when they are shown.
fn describe_values(series: &Series, step: Option<Step>, window: Window) -> Option<String> {
    let samples =
        series.points.iter().map(|point| Sample { at: point.at, value: point.value.value() });
    let course = Course::new(samples.filter(|sample| sample.value.is_finite()), step)?;
    let find_text = |sample: Sample| {
        let point = series.points.iter().find(|point| point.at == sample.at);
        point.map_or_else(|| sample.value.to_string(), |point| point.value.text().to_owned())
    };
    Some(course.describe(find_text, |at| format_time(at, window)))
}

/// None of several constant series stands for the others, so this gives the range of them all.
fn describe_constants(series: &[Series], span: Span, window: Window) -> Option<String> {
    let range = Range::of(series);
    let (low, high) = (&range.lowest?.1.value, &range.highest?.1.value);
    let [start, end] = [span.window.start, span.window.end].map(|at| format_time(at, window));
    let (count, time) = (series.len(), format!("from {start} to {end}"));
    Some(if low.value() == high.value() {
        format!("each of {count} series stayed at {} {time}", low.text())
    } else {
        format!("each of {count} series was constant {time}, {} to {}", low.text(), high.text())
    })
}

/// Just enough labels to tell a series from the others. A value that is not a word needs its name.
fn name_series(one: &Series, all: &[Series]) -> String {
    let (mut alike, mut parts): (Vec<&Series>, Vec<String>) = (all.iter().collect(), Vec::new());
    for (key, value) in &one.labels {
        let count = alike.len();
        alike.retain(|other| other.label(key) == Some(value.as_str()));
        if alike.len() < count {
            let is_word = value.starts_with(|first: char| first.is_alphabetic() || first == '/');
            parts.push(if is_word { value.clone() } else { format!("{key}={value}") });
        }
    }
    let mut name = parts.join(", ");
    if let Some((end, _)) = name.char_indices().nth(MAX_NAME_CHARS) {
        name.replace_range(end.., "…");
    }
    name
}

fn format_time(at: Micros, window: Window) -> String {
    if window.secs() < 86_400 { at.clock_on(window.start) } else { at.short() }
}
