//! Reads the two weeks before an alert: its earlier episodes, the drift of its metric, and the level
//! from before both.
//!
//! `plan` writes the queries, `firings` finds the episodes, and `drift` finds the start of a climb.
//! `unrecorded` notices a fault that is older than its rule.
//!
//! For example, a release on Monday at 10:00 leaks memory, and the rule fires every six hours from
//! 15:00. On Wednesday the history has those episodes, a drift since Monday at 10:05, and the day
//! before that as its healthy period.

mod drift;
mod firings;
mod plan;
mod unrecorded;

pub use plan::{LookbackPlan, LookbackRule};

use evidence::reading::Series;
use evidence::reading::onset::is_drifting;
use evidence::time::{Micros, Window};
use evidence::values::statistics::median;
use ledger::model::event::Direction;
use ledger::rules::episodes::{Episode, Lookback, Shortfall};

const HOUR_SECS: i64 = 3_600;
const DAY_SECS: i64 = 24 * HOUR_SECS;
/// Prometheus keeps 15 days by default.
const FULL_SECS: i64 = 14 * DAY_SECS;
/// Each point of the metric is the worst value of this long before it.
const STEP_SECS: i64 = 300;
/// A start that is nearer than this to an onset is only another estimate of that onset.
const MIN_DRIFT_SECS: i64 = 1_800;
/// The history must fit in one event.
const MAX_EPISODES: usize = 200;

#[derive(Clone, Copy)]
struct Sample {
    secs: i64,
    value: f64,
}

impl LookbackPlan {
    /// Takes the results of the chart and of the firings. The normal level is that of the chart's
    /// peaks, which [`read_level`](Self::read_level) improves on.
    pub fn conclude(&self, chart: &[Series], firings: &[Series], onset: Micros) -> Lookback {
        let mut samples = list_samples(chart);
        let mut lookback = Lookback::default();
        let mut episodes = firings::list_episodes(self, firings, &samples);
        // A series is also absent before the source's data begins, which is no episode.
        if self.rule.tests_absence() {
            let present = samples.iter().find(|sample| sample.value == 0.0);
            let data_start = present.map_or(i64::MAX, |sample| sample.secs);
            samples.retain(|sample| sample.secs >= data_start);
            episodes.retain(|episode| episode.began.secs() >= data_start);
        }
        let (Some(first), Some(own)) = (samples.first(), episodes.pop()) else { return lookback };
        let oldest = episodes.first().unwrap_or(&own).began;
        let data_start = Micros::from_secs(first.secs);
        let mut window = Window { start: data_start.min(oldest), end: self.rule.fired };
        if window.secs() + HOUR_SECS < FULL_SECS {
            let has_all_asked = first.secs < self.find_start() + HOUR_SECS;
            let limit = self.shortfall.filter(|_| has_all_asked);
            lookback.shortfall = limit.or(Some(Shortfall::NoOlderData));
        }

        let onset = onset.min(own.began);
        lookback.drift_began = self.find_drift(&samples, &episodes, own.began, onset);
        let start = lookback.drift_began.unwrap_or(onset).min(oldest);
        // A calm start of the data that is no longer than the later pauses may be one of them.
        let next_starts = episodes.iter().skip(1).chain([&own]).map(|next| next.began.secs());
        let pauses = (episodes.iter().zip(next_starts))
            .filter_map(|(episode, next)| Some(next - episode.cleared?.secs()));
        if start.secs() - first.secs >= pauses.max().unwrap_or(0).min(DAY_SECS) {
            let healthy = select_day_before(&samples, start);
            let ends = healthy.first().zip(healthy.last());
            lookback.healthy = ends.map(|(first, last)| span_secs(first.secs, last.secs));
            lookback.normal = find_median(healthy)
                .filter(|_| self.rule.recovery.is_some() && !is_climbing(healthy, &samples));
        }

        if episodes.len() > MAX_EPISODES {
            episodes.drain(..episodes.len() - MAX_EPISODES);
            window.start = episodes.first().map_or(window.start, |kept| kept.began);
            lookback.shortfall = Some(Shortfall::TooManyEpisodes);
        }
        lookback.window = Some(window);
        lookback.episodes = episodes;
        lookback
    }

    /// The normal level, from the result of [`write_level`](Self::write_level).
    pub fn read_level(result: &[Series]) -> Option<f64> {
        find_median(&list_samples(result))
    }

    /// The drift towards the first episode. That episode may be unrelated, so without such a drift it
    /// is the one towards the alert's own episode.
    fn find_drift(
        &self,
        samples: &[Sample],
        earlier: &[Episode],
        own_start: Micros,
        onset: Micros,
    ) -> Option<Micros> {
        let sign = if self.rule.recovery? == Direction::Down { 1.0 } else { -1.0 };
        let orient = |sample: &Sample| Sample { value: sign * sample.value, ..*sample };
        let rising: Vec<_> = samples.iter().map(orient).collect();
        let adds_to_episodes = |start: &Micros| {
            let soon = start.plus_secs(MIN_DRIFT_SECS);
            soon <= onset
                && !earlier.iter().any(|known| known.began < soon && known.lasts_until(*start))
        };
        let ends = earlier.first().map(|first| first.began).into_iter().chain([own_start]);
        let starts = ends.filter_map(|end| drift::find_start(&rising, end.secs()));
        starts.map(Micros::from_secs).find(adds_to_episodes)
    }
}

/// Whether the metric was on its way to the alert at every step of `healthy`, as an age is.
fn is_climbing(healthy: &[Sample], all: &[Sample]) -> bool {
    let ([first, _, _, ..], Some(failing)) = (healthy, all.last()) else { return false };
    is_drifting(&list_values(healthy), failing.value - first.value)
}

/// The last day of data before a fault. A fault begins before it shows, so this leaves a margin, unless
/// that would cost over half of the data.
fn select_day_before(samples: &[Sample], start: Micros) -> &[Sample] {
    let available_secs = samples.first().map_or(0, |first| start.secs() - first.secs);
    let margin_secs = (available_secs / 2).clamp(0, MIN_DRIFT_SECS);
    let before = select(samples, i64::MIN, start.secs() - margin_secs);
    before.last().map_or(before, |last| select(before, last.secs - DAY_SECS, i64::MAX))
}

/// The samples from `start`, and before `end`.
fn select(samples: &[Sample], start: i64, end: i64) -> &[Sample] {
    let locate = |secs| samples.partition_point(|sample| sample.secs < secs);
    samples.get(locate(start)..locate(end)).unwrap_or_default()
}

fn list_samples(result: &[Series]) -> Vec<Sample> {
    let points = result.first().into_iter().flat_map(|series| &series.points);
    let samples = points.map(|point| Sample { secs: point.at.secs(), value: point.value.value() });
    samples.filter(|sample| sample.value.is_finite()).collect()
}

fn list_values(samples: &[Sample]) -> Vec<f64> {
    samples.iter().map(|sample| sample.value).collect()
}

fn find_median(samples: &[Sample]) -> Option<f64> {
    median(&mut list_values(samples))
}

fn span_secs(start: i64, end: i64) -> Window {
    Window { start: Micros::from_secs(start), end: Micros::from_secs(end) }
}
