//! Finds the largest change of one series. It needs no baseline, and runs in linear time.
//!
//! The first of these that applies is the change:
//!
//! 1. A counter was reset.
//! 2. The whole series follows a straight line.
//! 3. It moved to another level. The running sum of its deviations from the mean turns there.
//! 4. It spiked far beyond its noise. A spike also outranks a much smaller change of level, and a
//!    smaller one at the very start of the data.
//!
//! Of two changes of level the first is reported, unless the second is far larger, or ends far on
//! the other side of the first level, or the first is only a climb at the very start of the data.
//! That includes a second change that goes on in the same direction, however briefly it lasts.
//!
//! [`crate::reading::onset`] then finds the start, and tells a step from a ramp.
//!
//! For example, 1, 1, 1, 1, 9, 9 has the mean 3.67. The running sum falls to -10.67 at the fourth
//! sample and then rises, so the series is cut there. The two sides have the medians 1 and 9 and no
//! noise, which makes it a step at the fifth sample.

use super::{Point, Series};
use crate::reading::onset::{self, Levels, Shape};
use crate::time::Micros;
use std::ops::Range;

/// Fewer points cannot tell a change from noise.
pub(super) const MIN_POINTS: usize = 4;
/// Fewer points do not make a level.
const MIN_LEVEL_POINTS: usize = 2;
/// The smallest relative change of a noisy series, of an otherwise constant one, and of a spike.
const MIN_CHANGE: f64 = 0.1;
const MIN_STEP: f64 = 0.01;
const MIN_SPIKE: f64 = 0.3;
/// A level that doubled or halved matters, whatever else happened.
const MAJOR_CHANGE: f64 = 0.5;
/// A spike is this many standard deviations high.
const SPIKE_DEVIATIONS: f64 = 8.0;
/// A sample belongs to a spike from this share of its height.
const SPIKE_SHARE: f64 = 0.25;
/// More spikes than this, with no quiet time before them, are the series' normal behaviour.
const MAX_LONE_SPIKES: usize = 2;
/// A change of level exceeds the sum of this many standard deviations of its two sides. The quieter
/// one counts most: errors that begin are noisy, and traffic that stops is not.
const QUIETER_SIDE_DEVIATIONS: f64 = 3.0;
const NOISIER_SIDE_DEVIATIONS: f64 = 0.5;
/// A side with this many points shows its noise so poorly that the change must be twice as large.
const UNCERTAIN_POINTS: f64 = 3.0;
/// The middle eight tenths of normal noise span this many standard deviations.
const DEVIATIONS_PER_RANGE: f64 = 2.56;
/// The correlation with time from which values count as a steady trend.
const MIN_CORRELATION: f64 = 0.9;
/// A straight line covers 15% of its rise from its first tenth to the next two. A series that covers
/// less than half of that is a ramp, which has a start to name.
const MIN_EARLY_RISE: f64 = 0.075;
/// A `rate` climbs for one range after its counter appears. A climb that is under way at the first
/// sample, and is dated within this share of the samples, is taken for such a warm-up.
const MAX_WARM_UP_SHARE: f64 = 0.1;
/// A series that goes back past its first level by this share of its first change has not merely
/// recovered. With less, a burst of errors that ends a little below its start would be a fall.
const MIN_OVERSHOOT: f64 = 0.5;
/// A later change outranks an earlier one from this many times its size, which noise does not explain.
const CLEARLY_LARGER: f64 = 2.0;
/// How often the start of a change and the level before it are estimated from each other.
const MAX_REFINEMENTS: usize = 4;
/// A movement this many times as large as a change is the news instead.
const DOMINANCE: f64 = 4.0;
/// A value that repeats for this long is no single scrape that several steps show.
const MIN_REST_SECS: i64 = 60;
/// A rest at zero that takes a smaller share of a fall is only a dip within it.
const MIN_REST_SHARE: f64 = 0.2;

/// A change of one series. Its values are samples of the series, never averages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shift<'a> {
    pub kind: ShiftKind,
    /// The first sample that differs, or the last one of a series that ended.
    pub began: Micros,
    /// When it was over, unless it lasted to the end.
    pub until: Option<Micros>,
    /// `None` if the series appeared.
    pub before: Option<&'a Point>,
    /// `None` if the series ended.
    pub after: Option<&'a Point>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ShiftKind {
    /// To another level, at once.
    Step,
    /// From the first sample to the last.
    Trend,
    /// Brief, and perhaps repeated.
    Spike,
    /// A counter started again.
    Reset,
    Appeared,
    Ended,
    /// A steady climb or descent that starts after a level.
    Ramp,
    /// Like a ramp, but with pauses or setbacks.
    Uneven,
}

impl<'a> Shift<'a> {
    fn between(kind: ShiftKind, began: &Sample<'a>, old: &Sample<'a>, new: &Sample<'a>) -> Self {
        let began = began.point.at;
        Self { kind, began, until: None, before: Some(old.point), after: Some(new.point) }
    }

    /// The values before and after. A series that does not exist counts as zero.
    pub(super) fn values(&self) -> (f64, f64) {
        let read = |point: Option<&Point>| point.map_or(0.0, |point| point.value.value());
        (read(self.before), read(self.after))
    }

    pub(super) fn size(&self) -> f64 {
        let (before, after) = self.values();
        (after - before).abs()
    }

    pub(super) fn relative_size(&self) -> f64 {
        let (before, after) = self.values();
        relative_change(before, after)
    }

    /// The kind of change, as REST and MCP document it. Screens and reports state values instead.
    pub fn verb(&self) -> &'static str {
        let (before, after) = self.values();
        match (self.kind, after > before) {
            (ShiftKind::Step | ShiftKind::Uneven, true) => "rose",
            (ShiftKind::Step | ShiftKind::Uneven, false) => "fell",
            (ShiftKind::Trend | ShiftKind::Ramp, true) => "rose steadily",
            (ShiftKind::Trend | ShiftKind::Ramp, false) => "fell steadily",
            (ShiftKind::Spike, true) => "spiked",
            (ShiftKind::Spike, false) => "dipped",
            (ShiftKind::Reset, _) => "was reset",
            (ShiftKind::Appeared, _) => "appeared",
            (ShiftKind::Ended, _) => "ended",
        }
    }
}

/// A finite value and its point.
#[derive(Clone, Copy)]
struct Sample<'a> {
    value: f64,
    point: &'a Point,
}

/// Returns `None` if no change stands out from the series' own variation.
pub(super) fn find_shift(points: &[Point], is_counter: bool) -> Option<Shift<'_>> {
    // Most series of a large result are constant, which their text shows without conversion.
    let first = points.first()?;
    if points.iter().all(|point| point.value == first.value) {
        return None;
    }
    let samples = read_samples(points);
    if samples.len() < MIN_POINTS {
        return None;
    }
    if is_counter && let Some(reset) = find_reset(&samples) {
        return Some(reset);
    }
    if let Some(trend) = find_trend(&samples) {
        return Some(trend);
    }
    let Some(step) = find_level_change(&samples) else { return find_spike(&samples) };
    if let Some(escalation) = find_escalation(&samples, &step) {
        return Some(escalation);
    }
    if step.relative_size() < MAJOR_CHANGE
        && let Some(spike) = find_spike(&samples)
        && spike.size() > DOMINANCE * step.size()
    {
        return Some(spike);
    }
    // Few samples precede an opening change, so its first level is the less certain.
    if is_opening(&samples, &step)
        && let Some(later) = find_spike(&samples)
        && !is_opening(&samples, &later)
        && later.size() > CLEARLY_LARGER * step.size()
    {
        return Some(later);
    }
    Some(extend_fall(&samples, step))
}

/// A median understates a fall if its side was still moving. So a fall begins at a ceiling at which
/// the series had come to rest, as a full disk has, and ends at zero if the series rested there.
fn extend_fall<'a>(samples: &[Sample<'a>], mut fall: Shift<'a>) -> Shift<'a> {
    let (before, after) = fall.values();
    if after >= before {
        return fall;
    }
    let count_before = |at: Micros| samples.partition_point(|sample| sample.point.at < at);
    let start = count_before(fall.began);
    let earlier = samples.get(..start).unwrap_or_default();
    let later =
        samples.get(start..fall.until.map_or(samples.len(), count_before)).unwrap_or_default();
    let is_same = |one: &Sample<'_>, next: &Sample<'_>| one.value == next.value;
    if let Some(ceiling) = earlier.chunk_by(is_same).next_back().and_then(find_rest)
        && ceiling.value > before
        && earlier.iter().all(|sample| sample.value <= ceiling.value)
    {
        fall.before = Some(ceiling.point);
    }
    let long_runs = later
        .chunk_by(is_same)
        .filter(|run| run.len() as f64 >= MIN_REST_SHARE * later.len() as f64);
    if after > 0.0
        && let Some(zero) = long_runs.filter_map(find_rest).find(|rest| rest.value == 0.0)
    {
        fall.after = Some(zero.point);
    }
    fall
}

/// The first of a run of equal samples, if the run is long enough to be a level.
fn find_rest<'a>(run: &[Sample<'a>]) -> Option<Sample<'a>> {
    let (first, last) = (run.first()?, run.last()?);
    let is_long = last.point.at >= first.point.at.plus_secs(MIN_REST_SECS);
    (is_long && run.len() >= MIN_POINTS).then_some(*first)
}

/// A later and far larger change in the same direction. The running sum favours what lasts, so a few
/// blips of 1 would otherwise hide a final rise to 4.
fn find_escalation<'a>(samples: &[Sample<'a>], first: &Shift<'_>) -> Option<Shift<'a>> {
    let start = samples.partition_point(|sample| sample.point.at < first.began);
    let end = samples.partition_point(|sample| first.until.is_none_or(|end| sample.point.at < end));
    let second = find_level_change(samples.get(start..end)?)?;
    let is_rise = |shift: &Shift<'_>| {
        let (before, after) = shift.values();
        after > before
    };
    let is_escalation =
        is_rise(&second) == is_rise(first) && second.size() > CLEARLY_LARGER * first.size();
    is_escalation.then_some(Shift { until: second.until.or(first.until), ..second })
}

fn is_opening(samples: &[Sample<'_>], change: &Shift<'_>) -> bool {
    let earlier = samples.partition_point(|sample| sample.point.at < change.began);
    earlier as f64 <= MAX_WARM_UP_SHARE * samples.len() as f64
}

/// The sample in the middle by value.
pub(super) fn find_typical(series: &Series) -> Option<&Point> {
    select_middle(&read_samples(&series.points)).map(|sample| sample.point)
}

/// The difference as a share of the larger value.
fn relative_change(before: f64, after: f64) -> f64 {
    if before == after { 0.0 } else { (after - before).abs() / before.abs().max(after.abs()) }
}

fn read_samples(points: &[Point]) -> Vec<Sample<'_>> {
    let samples = points.iter().map(|point| Sample { value: point.value.value(), point });
    samples.filter(|sample| sample.value.is_finite()).collect()
}

/// Some gauges are named like counters, so every fall must lose at least half of the value, or
/// follow missing samples: a slow counter can regain half of it while its process is not scraped.
fn find_reset<'a>(samples: &[Sample<'a>]) -> Option<Shift<'a>> {
    let pairs = samples.iter().zip(samples.iter().skip(1));
    let measure_secs =
        |one: &Sample<'_>, next: &Sample<'_>| next.point.at.secs() - one.point.at.secs();
    let step_secs = pairs.clone().map(|(one, next)| measure_secs(one, next)).min()?;
    let is_reset = |one: &Sample<'_>, next: &Sample<'_>| {
        let is_after_gap = step_secs > 0 && measure_secs(one, next) >= 2 * step_secs;
        next.value < one.value / 2.0 || is_after_gap
    };
    let mut falls = pairs.filter(|(one, next)| next.value < one.value);
    if !falls.clone().all(|(one, next)| is_reset(one, next)) {
        return None;
    }
    let (before, after) = falls.next()?;
    Some(Shift::between(ShiftKind::Reset, after, before, after))
}

fn find_trend<'a>(samples: &[Sample<'a>]) -> Option<Shift<'a>> {
    let (first, last) = (samples.first()?, samples.last()?);
    let tenth = (samples.len() / 10).max(1);
    let early_rise = select_middle(samples.get(tenth..3 * tenth)?)?.value
        - select_middle(samples.get(..tenth)?)?.value;
    let is_trend = relative_change(first.value, last.value) >= MIN_CHANGE
        && early_rise / (last.value - first.value) >= MIN_EARLY_RISE
        && is_steady(samples);
    is_trend.then_some(Shift::between(ShiftKind::Trend, first, first, last))
}

/// Either end of the interval that differs most can be the change, unless it is a single sample.
fn find_level_change<'a>(samples: &[Sample<'a>]) -> Option<Shift<'a>> {
    let Range { start, end } = find_distinct_interval(samples);
    // An interval within a fiftieth of the window's start has no level before it.
    if start < (samples.len() / 50).max(MIN_LEVEL_POINTS) {
        return test_cut(samples, end);
    }
    if end - start == 1 {
        return None;
    }
    let exit = test_cut(samples.get(start..)?, end - start);
    let Some(entry) = test_cut(samples.get(..end)?, start) else { return exit };
    let is_the_news = |exit: Shift<'_>| {
        exit.size() > CLEARLY_LARGER * entry.size()
            || overshoots(&entry, &exit)
            || is_warm_up(samples, &entry)
    };
    if exit.is_some_and(is_the_news) {
        return exit;
    }
    let (before, after) = entry.values();
    let rest = samples.get(end..)?;
    let is_halfway_back = (select_middle(rest)?.value - before) / (after - before) <= 0.5;
    if is_halfway_back && is_warm_up(samples, &entry) {
        // The return is the only real movement, and it is not yet clear.
        return None;
    }
    Some(Shift { until: is_halfway_back.then_some(rest.first()?.point.at), ..entry })
}

/// Whether `exit` ends far beyond the level that `entry` left, as in 10, then 30, then 0.
fn overshoots(entry: &Shift<'_>, exit: &Shift<'_>) -> bool {
    let (first, second) = entry.values();
    let (_, last) = exit.values();
    (first - last) / (second - first) >= MIN_OVERSHOOT
        && relative_change(first, last) >= MAJOR_CHANGE
}

/// Whether only a few samples precede `entry`, and they are already climbing, so are no level.
fn is_warm_up(samples: &[Sample<'_>], entry: &Shift<'_>) -> bool {
    let count = samples.partition_point(|sample| sample.point.at < entry.began);
    let Some(earlier @ [first, .., last]) = samples.get(..count) else { return false };
    let (before, after) = entry.values();
    is_opening(samples, entry)
        && before < after
        && first.value < last.value
        && earlier.is_sorted_by(|one, next| one.value <= next.value)
}

/// The interval that differs most from the rest. It lies between the extremes of the running sum of
/// deviations from the mean.
fn find_distinct_interval(samples: &[Sample<'_>]) -> Range<usize> {
    #[derive(Default)]
    struct Extreme {
        sum: f64,
        cut: usize,
    }
    let mean = mean(samples);
    let mut sum = 0.0;
    let (mut lowest, mut highest) = (Extreme::default(), Extreme::default());
    for (cut, sample) in (1..samples.len()).zip(samples) {
        sum += sample.value - mean;
        if sum < lowest.sum {
            lowest = Extreme { sum, cut };
        } else if sum > highest.sum {
            highest = Extreme { sum, cut };
        }
    }
    lowest.cut.min(highest.cut)..lowest.cut.max(highest.cut)
}

/// The change, if the samples from about `cut` on are at another level than those before.
fn test_cut<'a>(samples: &[Sample<'a>], cut: usize) -> Option<Shift<'a>> {
    if cut < MIN_LEVEL_POINTS {
        return None;
    }
    let (earlier, later) = samples.split_at_checked(cut)?;
    let level = select_middle(later)?;
    let last = *later.last()?;
    // A series that is still moving away has reached no level, so its last value is given.
    let rise = level.value - select_middle(earlier)?.value;
    let is_moving = (last.value - level.value) * rise > 0.0 && is_steady(later);
    let after = if is_moving { last } else { level };

    let (start, kind) = date_change(samples, cut, after.value)?;
    let (earlier, changed) = samples.split_at_checked(start)?;
    let before = select_middle(earlier)?;
    if !is_clear_change(earlier, later, before.value, level.value) {
        return None;
    }
    Some(Shift::between(kind, changed.first()?, &before, &after))
}

/// Whether the levels `before` and `after` differ by more than the noise of their samples.
fn is_clear_change(earlier: &[Sample<'_>], later: &[Sample<'_>], before: f64, after: f64) -> bool {
    let (earlier_noise, later_noise) = (estimate_noise(earlier), estimate_noise(later));
    // A single sample shows no level, and must stand out like a spike.
    let is_single = later.len() == 1;
    let noise = if is_single {
        SPIKE_DEVIATIONS * earlier_noise
    } else {
        let uncertainty = 1.0 + UNCERTAIN_POINTS / earlier.len().min(later.len()) as f64;
        let quieter = QUIETER_SIDE_DEVIATIONS * earlier_noise.min(later_noise);
        let noisier = NOISIER_SIDE_DEVIATIONS * earlier_noise.max(later_noise);
        (quieter + noisier) * uncertainty
    };
    let least_change = if noise == 0.0 {
        MIN_STEP
    } else if is_single {
        MIN_SPIKE
    } else {
        MIN_CHANGE
    };
    (after - before).abs() > noise && relative_change(before, after) >= least_change
}

/// The position of the first sample that moved towards `target`, and the kind of that movement. It
/// is the first to get halfway from `cut` on.
///
/// Without a baseline, the normal level is that of the samples before the change. So it is measured
/// again whenever the start moves.
fn date_change(samples: &[Sample<'_>], cut: usize, target: f64) -> Option<(usize, ShiftKind)> {
    let timed = samples.iter().map(|one| onset::Sample { at: one.point.at, value: one.value });
    let timed: Vec<_> = timed.collect();
    let mut start = cut;
    let mut shape = Shape::Step;
    for _ in 0..MAX_REFINEMENTS {
        let levels = Levels::measure(timed.get(..start)?, target)?;
        let is_halfway = |sample: &onset::Sample| levels.to_progress(sample.value) >= 0.5;
        let halfway = cut + timed.get(cut..)?.iter().position(is_halfway)?;
        let transition = levels.find_transition(&timed, halfway)?;
        shape = transition.shape;
        let next_start = transition.start.max(MIN_LEVEL_POINTS);
        if next_start == start {
            break;
        }
        start = next_start;
    }
    let kind = match shape {
        Shape::Step => ShiftKind::Step,
        Shape::Ramp => ShiftKind::Ramp,
        Shape::Uneven => ShiftKind::Uneven,
    };
    Some((start, kind))
}

/// A spike that has not returned by the last sample is a change of level.
fn find_spike<'a>(samples: &[Sample<'a>]) -> Option<Shift<'a>> {
    let level = select_middle(samples)?.value;
    let distance = |sample: &Sample<'_>| (sample.value - level).abs();
    let peak = samples.iter().max_by(|a, b| distance(a).total_cmp(&distance(b)))?;
    let is_high = |sample: &Sample<'_>| (sample.value - level) / (peak.value - level) > SPIKE_SHARE;
    let first_high = samples.iter().position(is_high)?;
    let runs = samples.chunk_by(|a, b| is_high(a) == is_high(b));
    let spikes = runs.filter(|run| run.first().is_some_and(is_high)).count();
    let quiet = if first_high >= MIN_POINTS.max(samples.len() / 4) {
        samples.get(..first_high)?
    } else if spikes <= MAX_LONE_SPIKES {
        samples
    } else {
        return None;
    };
    let is_clear = distance(peak) > SPIKE_DEVIATIONS * estimate_noise(quiet)
        && relative_change(level, peak.value) >= MIN_SPIKE;
    if !is_clear {
        return None;
    }
    // Of several spikes the first is dated, unless it reaches only half of the height that is reported.
    let first_tall = samples
        .iter()
        .position(|sample| is_high(sample) && 2.0 * distance(sample) > distance(peak))?;
    let last_low = samples.get(..first_tall)?.iter().rposition(|sample| !is_high(sample));
    let first_high = last_low.map_or(0, |index| index + 1);
    let first_spike = samples.iter().skip(first_high).take_while(|sample| is_high(sample));
    let target = first_spike.max_by(|a, b| distance(a).total_cmp(&distance(b)))?.value;
    let (start, lasting_kind) =
        date_change(samples, first_high, target).unwrap_or((first_high, ShiftKind::Step));
    let has_returned = !samples.iter().skip(first_high).all(is_high);
    let kind = if has_returned { ShiftKind::Spike } else { lasting_kind };
    Some(Shift::between(kind, samples.get(start.min(first_high))?, &select_middle(quiet)?, peak))
}

/// Whether the values follow a straight line, by Pearson's correlation with their positions.
fn is_steady(samples: &[Sample<'_>]) -> bool {
    let mean = mean(samples);
    let middle = (samples.len() as f64 - 1.0) / 2.0;
    let (mut products, mut value_squares, mut time_squares) = (0.0_f64, 0.0, 0.0);
    for (index, sample) in samples.iter().enumerate() {
        let value = sample.value - mean;
        let time = index as f64 - middle;
        products += value * time;
        value_squares += value * value;
        time_squares += time * time;
    }
    products.abs() / f64::sqrt(value_squares * time_squares) >= MIN_CORRELATION
}

fn mean(samples: &[Sample<'_>]) -> f64 {
    samples.iter().map(|sample| sample.value).sum::<f64>() / samples.len() as f64
}

/// The upper one for an even count, because a change is stated in values that were sampled.
fn select_middle<'a>(samples: &[Sample<'a>]) -> Option<Sample<'a>> {
    select(&mut samples.to_vec(), samples.len() / 2)
}

/// The range without the lowest and highest tenth, scaled to the standard deviation of normal noise.
fn estimate_noise(samples: &[Sample<'_>]) -> f64 {
    let tenth = samples.len() / 10;
    let mut copy = samples.to_vec();
    let mut read = |rank| select(&mut copy, rank).map_or(0.0, |sample| sample.value);
    (read(samples.len().saturating_sub(tenth + 1)) - read(tenth)) / DEVIATIONS_PER_RANGE
}

/// The sample that sorting by value would put at `rank`. Reorders `samples`.
fn select<'a>(samples: &mut [Sample<'a>], rank: usize) -> Option<Sample<'a>> {
    if rank >= samples.len() {
        return None;
    }
    let (_, sample, _) = samples.select_nth_unstable_by(rank, |a, b| a.value.total_cmp(&b.value));
    Some(*sample)
}
