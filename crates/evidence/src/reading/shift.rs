//! Finds the largest change of one series. It needs no baseline, and runs in linear time.

use super::{Point, Series};
use crate::time::Micros;

/// Fewer points cannot tell a change from noise.
pub(super) const MIN_POINTS: usize = 4;
/// The smallest relative change of a noisy series, of an otherwise constant one, and of a spike.
const MIN_CHANGE: f64 = 0.1;
const MIN_STEP: f64 = 0.01;
const MIN_SPIKE: f64 = 0.3;
/// A spike is this many standard deviations high.
const SPIKE_DEVIATIONS: f64 = 8.0;
/// The correlation with time from which values count as a steady trend.
const MIN_CORRELATION: f64 = 0.9;
/// How often the start of a change and the level before it are estimated from each other.
const MAX_REFINEMENTS: usize = 4;
/// A movement this many times as large as a change is the news instead.
pub(super) const DOMINANCE: f64 = 4.0;

/// A change of one series. Its values are samples of the series, never averages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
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
#[non_exhaustive]
pub enum ShiftKind {
    /// To another level.
    Step,
    /// From the first sample to the last.
    Trend,
    /// Brief, and perhaps repeated.
    Spike,
    /// A counter started again.
    Reset,
    Appeared,
    Ended,
    /// A trend that starts after a level.
    Ramp,
}

impl<'a> Shift<'a> {
    fn between(kind: ShiftKind, began: &Sample<'a>, old: &Sample<'a>, new: &Sample<'a>) -> Self {
        let (before, after) = (Some(old.point), Some(new.point));
        Self { kind, began: began.point.at, until: None, before, after }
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

    /// What happened, in one or two words.
    pub fn verb(&self) -> &'static str {
        let (before, after) = self.values();
        match (self.kind, after > before) {
            (ShiftKind::Step, true) => "rose",
            (ShiftKind::Step, false) => "fell",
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
    let reset = is_counter.then(|| find_reset(&samples)).flatten();
    reset.or_else(|| find_trend(&samples)).or_else(|| match find_step(&samples) {
        // A level that doubled or halved matters, whatever else happened.
        Some(step) if step.relative_size() >= 0.5 => Some(step),
        Some(step) => {
            find_spike(&samples).filter(|it| it.size() > DOMINANCE * step.size()).or(Some(step))
        }
        None => find_spike(&samples),
    })
}

/// The sample in the middle by value.
pub(super) fn find_typical(series: &Series) -> Option<&Point> {
    select_middle(&read_samples(&series.points)).map(|sample| sample.point)
}

/// The difference as a share of the larger value.
pub(super) fn relative_change(before: f64, after: f64) -> f64 {
    if before == after { 0.0 } else { (after - before).abs() / before.abs().max(after.abs()) }
}

fn read_samples(points: &[Point]) -> Vec<Sample<'_>> {
    let samples = points.iter().map(|point| Sample { value: point.value.value(), point });
    samples.filter(|sample| sample.value.is_finite()).collect()
}

/// Some gauges are named like counters, but they fall more often and less far.
fn find_reset<'a>(samples: &[Sample<'a>]) -> Option<Shift<'a>> {
    let pairs = samples.iter().zip(samples.iter().skip(1));
    let mut falls = pairs.filter(|(one, next)| next.value < one.value);
    let is_counter = falls.clone().all(|(one, next)| next.value < one.value / 2.0);
    let (before, after) = falls.next().filter(|_| is_counter)?;
    Some(Shift::between(ShiftKind::Reset, after, before, after))
}

fn find_trend<'a>(samples: &[Sample<'a>]) -> Option<Shift<'a>> {
    let (first, last) = (samples.first()?, samples.last()?);
    let tenth = (samples.len() / 10).max(1);
    let early = select_middle(samples.get(tenth..3 * tenth)?)?.value
        - select_middle(samples.get(..tenth)?)?.value;
    // A straight line covers 15% of its rise between these parts. A later ramp has a start to name.
    let is_trend = relative_change(first.value, last.value) >= MIN_CHANGE
        && early / (last.value - first.value) >= 0.075
        && is_steady(samples);
    is_trend.then_some(Shift::between(ShiftKind::Trend, first, first, last))
}

/// The extremes of the cumulative deviation from the mean enclose the stretch that differs most
/// from the rest. Either of its ends can be the change, unless it is a single sample.
fn find_step<'a>(samples: &[Sample<'a>]) -> Option<Shift<'a>> {
    let (len, mean) = (samples.len(), mean(samples));
    let (mut sum, mut lowest, mut highest) = (0.0, (0.0, 0), (0.0, 0));
    for (cut, sample) in (1..len).zip(samples) {
        sum += sample.value - mean;
        if sum < lowest.0 {
            lowest = (sum, cut);
        } else if sum > highest.0 {
            highest = (sum, cut);
        }
    }
    let (start, end) = (lowest.1.min(highest.1), lowest.1.max(highest.1));
    let margin = (len / 50).max(2);
    if start < margin {
        return test_step(samples, end);
    }
    if end - start == 1 {
        return None;
    }
    let entry = test_step(samples.get(..end)?, start);
    let exit = test_step(samples.get(start..)?, end - start);
    let entry = entry.filter(|entry| exit.is_none_or(|exit| exit.size() <= 2.0 * entry.size()));
    let Some(entry) = entry else { return exit };
    let ((before, after), rest) = (entry.values(), samples.get(end..)?);
    let is_over = (select_middle(rest)?.value - before) / (after - before) <= 0.5;
    Some(Shift { until: is_over.then_some(rest.first()?.point.at), ..entry })
}

/// Whether the samples from about `cut` on are at another level than those before.
fn test_step<'a>(samples: &[Sample<'a>], cut: usize) -> Option<Shift<'a>> {
    let (earlier, later) = samples.split_at_checked(cut).filter(|_| cut >= 2)?;
    let (level, last) = (select_middle(later)?, *later.last()?);
    // A value that is still moving away has not reached a level.
    let rise = level.value - select_middle(earlier)?.value;
    let is_moving = (last.value - level.value) * rise > 0.0 && is_steady(later);
    let after = if is_moving { last } else { level };
    let (start, halfway) = find_start(samples, cut, after.value)?;
    let earlier = samples.get(..start)?;
    let before = select_middle(earlier)?;
    let (one, other) = (estimate_noise(earlier), estimate_noise(later));
    let (noise, least) = if later.len() == 1 {
        // A single sample shows no level, and must stand out like a spike.
        (SPIKE_DEVIATIONS * one, MIN_SPIKE)
    } else {
        // The quieter side counts most: errors that begin are noisy, and traffic that stops is not.
        let uncertainty = 1.0 + 3.0 / earlier.len().min(later.len()) as f64;
        ((3.0 * one.min(other) + 0.5 * one.max(other)) * uncertainty, MIN_CHANGE)
    };
    let least = if noise == 0.0 { MIN_STEP } else { least };
    let is_clear = (level.value - before.value).abs() > noise
        && relative_change(before.value, level.value) >= least;
    let is_ramp = is_moving && halfway - start >= ((samples.len() - start) / 4).max(2);
    let kind = if is_ramp { ShiftKind::Ramp } else { ShiftKind::Step };
    is_clear.then_some(Shift::between(kind, samples.get(start)?, &before, &after))
}

/// Follows the movement towards `target` that passes `cut` back to its foot. Returns the position of
/// its first sample, and of the first that is halfway there.
fn find_start(samples: &[Sample<'_>], cut: usize, target: f64) -> Option<(usize, usize)> {
    let (mut start, mut halfway) = (cut, cut);
    for _ in 0..MAX_REFINEMENTS {
        let quiet = samples.get(..start)?;
        let level = select_middle(quiet)?.value;
        // 0 at the earlier level, and 1 at the target.
        let progress = |index: usize| {
            samples.get(index).map_or(0.0, |sample| (sample.value - level) / (target - level))
        };
        let pairs = quiet.iter().zip(quiet.iter().skip(1));
        let steps =
            pairs.map(|(one, next)| Sample { value: (next.value - one.value).abs(), ..*one });
        let jitter =
            2.0 * select_middle(&steps.collect::<Vec<_>>())?.value / (target - level).abs();
        halfway = (cut..samples.len()).find(|index| progress(*index) >= 0.5)?;
        halfway -= (2..halfway).rev().take_while(|index| progress(*index) >= 0.5).count();
        let quarter = (0..halfway).rev().find(|index| progress(*index) < 0.25).unwrap_or(0);
        let pace = (progress(halfway) - progress(quarter)) / (halfway - quarter) as f64;
        // Drift and small earlier steps are much slower than the movement, and so come before its foot.
        let height = |index: &usize| progress(*index).max(jitter) - pace / 8.0 * *index as f64;
        let foot = (1..halfway).rev().min_by(|a, b| height(a).total_cmp(&height(b)))?;
        // A rate over a window shows only a little of a step at first.
        let has_moved =
            |index: &usize| progress(*index) - progress(index - 1).max(0.0) > jitter.max(0.01);
        let next = foot + 1 - (2..=foot).rev().take_while(has_moved).count();
        if std::mem::replace(&mut start, next) == next {
            break;
        }
    }
    Some((start, halfway))
}

/// Spikes that recur throughout the window are the series' normal behaviour.
fn find_spike<'a>(samples: &[Sample<'a>]) -> Option<Shift<'a>> {
    let level = select_middle(samples)?;
    let distance = |sample: &Sample<'_>| (sample.value - level.value).abs();
    let peak = samples.iter().max_by(|a, b| distance(a).total_cmp(&distance(b)))?;
    let is_high = |it: &Sample<'_>| (it.value - level.value) / (peak.value - level.value) > 0.25;
    let start = samples.iter().position(is_high)?;
    let runs = samples.chunk_by(|a, b| is_high(a) == is_high(b));
    let spikes = runs.filter(|run| run.first().is_some_and(is_high)).count();
    let quiet = match samples.get(..start)? {
        quiet if quiet.len() >= MIN_POINTS.max(samples.len() / 4) => quiet,
        _ if spikes <= 2 => samples,
        _ => return None,
    };
    let is_clear = distance(peak) > SPIKE_DEVIATIONS * estimate_noise(quiet)
        && relative_change(level.value, peak.value) >= MIN_SPIKE;
    let first = samples.get(start).filter(|_| is_clear)?;
    // With this target, the first high sample is halfway.
    let foot = find_start(samples, start, 2.0 * first.value - level.value);
    let has_returned = !samples.iter().skip(start).all(is_high);
    let kind = if has_returned { ShiftKind::Spike } else { ShiftKind::Step };
    let began = samples.get(foot.map_or(start, |(foot, _)| foot.min(start)))?;
    Some(Shift::between(kind, began, &select_middle(quiet)?, peak))
}

fn is_steady(samples: &[Sample<'_>]) -> bool {
    let (mean, middle) = (mean(samples), (samples.len() as f64 - 1.0) / 2.0);
    let (mut product, mut values, mut times) = (0.0_f64, 0.0, 0.0);
    for (index, sample) in samples.iter().enumerate() {
        let (value, time) = (sample.value - mean, index as f64 - middle);
        product += value * time;
        values += value * value;
        times += time * time;
    }
    product.abs() / f64::sqrt(values * times) >= MIN_CORRELATION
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
    let (mut copy, tenth) = (samples.to_vec(), samples.len() / 10);
    let mut read = |rank| select(&mut copy, rank).map_or(0.0, |sample| sample.value);
    (read(samples.len().saturating_sub(tenth + 1)) - read(tenth)) / 2.56
}

fn select<'a>(samples: &mut [Sample<'a>], rank: usize) -> Option<Sample<'a>> {
    (rank < samples.len())
        .then(|| *samples.select_nth_unstable_by(rank, |a, b| a.value.total_cmp(&b.value)).1)
}
