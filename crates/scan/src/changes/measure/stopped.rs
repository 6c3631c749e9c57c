//! Finds steady work that stopped: calls, messages, offsets, inserts and unknown counters.
//!
//! Work is steady if most minutes of the baseline have a fair part of its typical rate. It has
//! stopped if samples show next to none for much longer than any pause in the baseline. Times without
//! samples count for nothing, so neither a restart nor the end of the data is a stop. Nor is work that
//! went elsewhere, or whose input stopped too.
//!
//! For example, `mail` handles 2 messages a second throughout, and calls `relay` 1.6 times a second
//! in the baseline. For the last two minutes it makes no call, where 190 were due. That is a stop.

use crate::changes::fetch::samples::Grid;
use crate::changes::interpret::catalog::{Meaning, Unit, guess};
use crate::changes::interpret::member::Measure;
use crate::changes::interpret::track::Track;
use evidence::values::statistics::median;
use service_types::changes::{Messages, SignalKind};
use std::ops::Range;

/// Work is judged steady by the minute, and a shorter pause is no stop.
const MINUTE_SECS: i64 = 60;
/// A shorter baseline does not show that work is steady.
const MIN_BASELINE_SECS: i64 = 120;
/// This fraction of the baseline's minutes must reach `STEADY_PART`. The rest leaves room for a
/// restart.
const STEADY_MINUTES: f64 = 0.75;
const STEADY_PART: f64 = 1.0 / 3.0;
/// Work below this part of its typical rate is next to none.
const IDLE_PART: f64 = 0.1;
/// A stop must miss at least this many expected events. Random arrivals practically never leave
/// such a gap.
const MIN_MISSED: f64 = 30.0;
/// A stop is this many times as long as the longest pause in the baseline.
const PAUSE_FACTOR: usize = 2;
/// If work resumes, its pause is a stop only if it lasted half the window, clamped to these bounds.
/// A consumer that restarts can take over a minute to resume.
const MIN_RESUMED_SECS: i64 = 90;
const MAX_RESUMED_SECS: i64 = 300;
/// An input that falls below this fraction of its usual rate explains the stop. An input is ignored
/// if its usual rate is below this fraction of the stopped work's rate.
const INPUT_PART: f64 = 0.25;
/// An input continues if it keeps this fraction of its usual rate. An idle sibling has taken over
/// if it reaches this fraction of the stopped work's rate.
const CONTINUING_PART: f64 = 0.5;
/// The score of work that stopped while its input continued. It is as high as the score for a fifth
/// of all requests failing.
const SCORE_WITH_INPUT: f64 = 3.5;
/// Enough to stand out, but the cause may well be another service.
const SCORE_WITHOUT_INPUT: f64 = 2.0;

#[derive(Clone, Copy)]
pub(in crate::changes) struct Stop {
    pub began: i64,
    pub score: f64,
}

/// Consecutive slots without work.
#[derive(Clone)]
struct Pause {
    slots: Range<usize>,
    /// How many of them show that no work was done.
    idle: usize,
    has_resumed: bool,
}

#[derive(PartialEq, Eq)]
enum Input {
    Continues,
    Stopped,
    Unknown,
}

/// `tracks` are all of the scan.
pub(super) fn find_stop(track: &Track<'_>, tracks: &[Track<'_>], grid: Grid) -> Option<Stop> {
    if !can_stop(track) {
        return None;
    }
    let slots = grid.find_slots();
    let sampled = keep_sampled(track, grid);
    let typical = find_steady_level(sampled.get(slots.baseline.clone())?, grid)?;
    let usual = find_longest_pause(&sampled, slots.baseline.clone(), typical);
    let is_stop = |pause: &Pause| {
        let window_secs = grid.recent.end - grid.start;
        let resumed_secs = (window_secs / 2).clamp(MIN_RESUMED_SECS, MAX_RESUMED_SECS);
        let min_secs = if pause.has_resumed { resumed_secs } else { MINUTE_SECS };
        pause.idle >= grid.count_slots(min_secs).max(2)
            && pause.idle >= PAUSE_FACTOR * usual.as_ref().map_or(0, |usual| usual.idle)
            && pause.idle as f64 * typical >= MIN_MISSED
    };
    let find = |increases| find_longest_pause(increases, slots.window.clone(), typical);
    let seen = find(&sampled).filter(is_stop);
    // Many clients report a counter only once it has counted, so after a deploy it never appears.
    let implied = if track.has_ended { find(&track.values.sums).filter(is_stop) } else { None };
    let pause = seen.as_ref().or(implied.as_ref())?;

    let comparison = Comparison { track, tracks, typical, baseline: slots.baseline, pause };
    let score = match comparison.judge_input() {
        _ if comparison.has_moved_elsewhere() => return None,
        Input::Continues => SCORE_WITH_INPUT,
        Input::Unknown if seen.is_some() => SCORE_WITHOUT_INPUT,
        Input::Unknown | Input::Stopped => return None,
    };
    let is_idle = |slot: &usize| sampled.get(*slot).is_some_and(|sum| *sum <= IDLE_PART * typical);
    let earlier = (slots.lead_in.start..pause.slots.start).rev().take_while(is_idle);
    let began = grid.times().nth(earlier.last().unwrap_or(pause.slots.start))?;
    Some(Stop { began, score })
}

/// Whether the track counts work that can be reported as stopped. Incoming requests are excluded,
/// since their stop is reported for the caller. Bytes and time only repeat other counters.
fn can_stop(track: &Track<'_>) -> bool {
    let Track { key, entry, members, .. } = track;
    let unit =
        || entry.find_unit(key.metric).unwrap_or_else(|| guess::guess_unit(key.metric, true));
    let is_work = match entry.meaning {
        Meaning::Calls | Meaning::Messages => key.is_total && key.kind == SignalKind::Traffic,
        Meaning::Work => key.is_total == entry.title.is_empty() && unit() == Unit::Count,
        _ => false,
    };
    is_work && key.measure == Measure::Rate && members.iter().all(|member| !member.raw.is_picked)
}

/// The increase in each slot, but NaN where it was only inferred, such as during a restart.
fn keep_sampled(track: &Track<'_>, grid: Grid) -> Vec<f64> {
    let mut sampled = vec![f64::NAN; track.values.sums.len()];
    for member in &track.members {
        let levels = member.raw.to_levels(grid);
        for ((kept, sum), level) in sampled.iter_mut().zip(&track.values.sums).zip(levels) {
            if !level.is_nan() {
                *kept = *sum;
            }
        }
    }
    sampled
}

/// The typical increase per slot; `None` unless the work is steady.
fn find_steady_level(baseline: &[f64], grid: Grid) -> Option<f64> {
    let present: Vec<f64> = baseline.iter().copied().filter(|sum| !sum.is_nan()).collect();
    if present.len() < grid.count_slots(MIN_BASELINE_SECS).max(3) {
        return None;
    }
    let mut minutes: Vec<f64> = present.windows(grid.count_slots(MINUTE_SECS)).map(mean).collect();
    let typical = median(&mut minutes)?;
    let steady = minutes.iter().filter(|level| **level >= STEADY_PART * typical).count();
    let is_steady = typical > 0.0 && steady as f64 >= STEADY_MINUTES * minutes.len() as f64;
    if is_steady { Some(typical) } else { None }
}

fn find_longest_pause(increases: &[f64], slots: Range<usize>, typical: f64) -> Option<Pause> {
    let mut pauses: Vec<Pause> = Vec::new();
    for slot in slots {
        let Some(increase) = increases.get(slot).filter(|sum| !sum.is_nan()) else { continue };
        let is_idle = *increase <= IDLE_PART * typical;
        match pauses.last_mut().filter(|pause| !pause.has_resumed) {
            Some(pause) if is_idle => {
                pause.slots.end = slot + 1;
                pause.idle += 1;
            }
            Some(pause) => pause.has_resumed = true,
            None if is_idle => {
                pauses.push(Pause { slots: slot..slot + 1, idle: 1, has_resumed: false });
            }
            None => {}
        }
    }
    pauses.into_iter().max_by_key(|pause| pause.idle)
}

/// The mean of the values that are not NaN; zero if there are none.
fn mean(values: &[f64]) -> f64 {
    let present = || values.iter().filter(|value| !value.is_nan());
    present().sum::<f64>() / present().count().max(1) as f64
}

/// Compares a pause with what other tracks did meanwhile.
struct Comparison<'a> {
    track: &'a Track<'a>,
    tracks: &'a [Track<'a>],
    typical: f64,
    baseline: Range<usize>,
    pause: &'a Pause,
}

impl Comparison<'_> {
    fn mean_before(&self, other: &Track<'_>) -> f64 {
        mean(other.values.sums.get(self.baseline.clone()).unwrap_or_default())
    }

    fn mean_during(&self, other: &Track<'_>) -> f64 {
        mean(other.values.sums.get(self.pause.slots.clone()).unwrap_or_default())
    }

    /// Whether a sibling that was idle now does the work, such as another callee.
    fn has_moved_elsewhere(&self) -> bool {
        self.tracks.iter().any(|other| {
            other.key.is_sibling_of(&self.track.key)
                && self.mean_before(other) <= IDLE_PART * self.typical
                && self.mean_during(other) >= CONTINUING_PART * self.typical
        })
    }

    fn judge_input(&self) -> Input {
        let key = &self.track.key;
        let totals = || self.tracks.iter().filter(|other| other.key.is_total);
        let traffic = totals().filter(|other| other.key.kind == SignalKind::Traffic);
        let Some(Messages::Consumed { topic }) = &key.messages else {
            let mut inputs: Vec<&Track<'_>> = traffic
                .filter(|other| other.key.service == key.service)
                .filter(|other| {
                    matches!(other.entry.meaning, Meaning::Requests | Meaning::Messages)
                })
                .collect();
            // Prefers known inputs, since a metric that was only guessed to count requests may
            // count the stopped work itself.
            if inputs.iter().any(|input| !input.entry.is_guess) {
                inputs.retain(|input| !input.entry.is_guess);
            }
            return self.judge_traffic(inputs.into_iter());
        };
        let is_of_topic =
            |other: &Track<'_>| topic.is_empty() || other.key.messages == key.messages;
        let lags: Vec<&Track<'_>> = totals()
            .filter(|other| other.key.kind == SignalKind::Lag && other.key.service == key.service)
            .filter(|other| is_of_topic(other))
            .collect();
        // If messages keep coming, the lag averages half of those that were missed.
        let missed = self.pause.idle as f64 * self.typical;
        let has_grown = |lag: &&Track<'_>| {
            self.mean_during(lag) - self.mean_before(lag) >= INPUT_PART * missed / 2.0
        };
        if lags.iter().any(has_grown) {
            return Input::Continues;
        }
        let published = Some(Messages::Published { topic: topic.clone() });
        match self.judge_traffic(traffic.filter(|other| other.key.messages == published)) {
            Input::Unknown if !lags.is_empty() => Input::Stopped,
            input => input,
        }
    }

    fn judge_traffic<'b>(&self, inputs: impl Iterator<Item = &'b Track<'b>>) -> Input {
        let mut verdict = Input::Unknown;
        for input in inputs {
            let before = self.mean_before(input);
            if before < INPUT_PART * self.typical {
                continue;
            }
            let part = self.mean_during(input) / before;
            if part < INPUT_PART {
                return Input::Stopped;
            } else if part >= CONTINUING_PART {
                verdict = Input::Continues;
            }
        }
        verdict
    }
}
