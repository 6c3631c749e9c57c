//! When a broker was under stress.
//!
//! Kafka computes percentiles from a reservoir that forgets slowly, so they stay high for minutes after the load has ended. Thread idle time
//! and queue lengths show whether the load was present in the window.

use super::coverage::MIN_SAMPLES;
use super::metric::IdleKind;
use super::readings::HandlerIdle;
use super::samples::{Sample, Trace, secs_between};
use super::spread::{ROUNDING_MS, find_change};
use super::stages::SlowStage;
use super::states::{States, Tag};
use super::{Comparison, RequestRow, Stage, StageChange, Timer};
use evidence::time::{Micros, Window};

/// Threads are busy when their idle time is below this fraction of their own baseline.
pub(super) const BUSY_FRACTION: f64 = 0.75;
/// A single sample is a spike from this multiple of the baseline.
pub(super) const SPIKE_FACTOR: f64 = 10.0;
/// Stress for less than this fraction of the window is ignored.
const MIN_EPISODE: f64 = 0.1;
/// A percentile that falls steadily to this fraction of its first value is decaying.
pub(super) const DECAYED_FRACTION: f64 = 0.8;
/// A percentile moves by about this fraction as old values leave the reservoir.
const JITTER: f64 = 0.01;
/// How long a restarted broker's percentiles are dominated by its cold start.
pub(super) const WARM_UP_SECS: i64 = 300;

/// A period of stress, possibly intermittent.
#[derive(Clone, Copy, Debug)]
pub(super) struct Stress {
    pub(super) period: Window,
    /// It spans half of the window, fills a quarter of it and was seen in enough samples.
    pub(super) is_sustained: bool,
}

impl Comparison<'_> {
    pub(super) fn find_busy_handlers(&self) -> Option<Stress> {
        let (idle, baseline, lag_minutes) = self.compare_handler_idle()?;
        self.build_episode(&select_busy(&idle.trace, baseline, lag_minutes))
    }

    /// The incident's idle time, its baseline in the same unit, and the minutes that it averages.
    pub(super) fn compare_handler_idle(&self) -> Option<(&HandlerIdle, f64, Option<u8>)> {
        let (healthy, incident) =
            (self.healthy.handler_idle.as_ref()?, self.incident.handler_idle.as_ref()?);
        let lag_minutes = match incident.kind {
            IdleKind::Nanoseconds => None,
            IdleKind::MovingAverage { minutes } => Some(minutes),
            IdleKind::UnknownAverage => Some(1),
        };
        let baseline =
            healthy.trace.spread.low * self.handler_unit(healthy) / self.handler_unit(incident);
        Some((incident, baseline, lag_minutes))
    }

    pub(super) fn has_busy_network_threads(&self) -> bool {
        let episodes = self.incident.network_idle.iter().filter_map(|(listener, idle)| {
            self.build_episode(&select_busy(
                idle,
                self.healthy.network_idle.get(listener)?.spread.low,
                Some(1),
            ))
        });
        episodes.into_iter().any(|episode| episode.is_sustained)
    }

    /// Finds a stage that exceeded `above_ms` for a while, although its median did not rise.
    pub(super) fn find_spike(&self, rows: &[RequestRow], above_ms: f64) -> Option<Stress> {
        let cells = rows.iter().flat_map(|row| row.cells.iter().map(move |cell| (row, cell)));
        cells.filter(|(_, cell)| cell.verdict == StageChange::Still).find_map(|(row, cell)| {
            let (healthy, incident) = self.percentiles(&row.request, Timer::On(cell.stage?));
            let (permille, _) = find_change(healthy?, incident?)?;
            let limit =
                above_ms.max(SPIKE_FACTOR * healthy?.get(&permille)?.spread.high.max(ROUNDING_MS));
            let spikes: Vec<&Sample> = incident?
                .get(&permille)?
                .samples
                .iter()
                .filter(|sample| sample.value > limit)
                .collect();
            self.build_episode(&spikes)
        })
    }

    fn build_episode(&self, samples: &[&Sample]) -> Option<Stress> {
        let window = self.cluster.window;
        let fraction = |period: Window| {
            secs_between(period.start.max(window.start), period.end)
                / secs_between(window.start, window.end)
        };
        let (start, end) = (samples.first()?.period.start, samples.last()?.period.end);
        let period = Window { start: start.max(window.start), end };
        let filled: f64 = samples.iter().map(|sample| fraction(sample.period)).sum();
        let scrapes = self.incident.scrapes.iter().filter(|at| start < **at && **at <= end).count();
        let is_sustained = fraction(period) >= 0.5 && filled >= 0.25 && scrapes >= MIN_SAMPLES;
        (filled >= MIN_EPISODE).then_some(Stress { period, is_sustained })
    }

    /// Whether a high percentile is left over from earlier load: it never rises, and either it decays or the stage shows no load.
    pub(super) fn is_left_over(&self, slow: &SlowStage, states: &States) -> bool {
        let Some(trace) = self.trace_of(slow) else { return false };
        let (idle, queue) = match slow.stage {
            Stage::RequestQueue | Stage::Local => (&states.handlers, &states.request_queue),
            Stage::Remote => (&states.purgatory, &states.purgatory),
            Stage::ResponseQueue | Stage::Send => (&states.network, &states.response_queue),
        };
        let decays =
            trace.values().last().is_some_and(|last| last < DECAYED_FRACTION * trace.peak());
        // A few requests that time out in the purgatory hold the tail at a constant value without filling it.
        let may_be_timeouts = slow.stage == Stage::Remote && slow.tail_only;
        never_rises(trace)
            && !queue.moved()
            && (decays || idle.tag == Some(Tag::Still) && !may_be_timeouts)
    }

    pub(super) fn trace_of(&self, slow: &SlowStage) -> Option<&Trace> {
        self.incident.percentiles(&slow.request, Timer::On(slow.stage))?.get(&slow.permille)
    }

    /// A counter reset inside the window, or one shortly before it, dated by how long the counters took to reach their values.
    pub(super) fn find_restart(&self) -> Option<Micros> {
        self.incident.counter_reset.or_else(|| {
            let first_scrape = self
                .incident
                .scrapes
                .first()
                .filter(|at| self.healthy.scrapes.last() < Some(*at))?;
            let uptimes = self.incident.requests.iter().filter_map(|(request, counter)| {
                let was_reset = counter.first < self.healthy.requests.get(request)?.last;
                was_reset.then(|| counter.first / counter.per_sec.max(f64::EPSILON))
            });
            let uptime = uptimes.reduce(f64::max).filter(|secs| *secs < WARM_UP_SECS as f64)?;
            Some(first_scrape.plus_secs(-Micros::from_secs_f64(uptime)?.secs()))
        })
    }
}

/// The samples in which threads were busy. A moving average that is climbing back at half its natural pace or faster shows past load only.
pub(super) fn select_busy(idle: &Trace, baseline: f64, lag_minutes: Option<u8>) -> Vec<&Sample> {
    let is_recovering = |index: usize| {
        // The first sample has no predecessor, so it shares the trend of the second.
        let (before, after) =
            (idle.samples.get(index.saturating_sub(1))?, idle.samples.get(index.max(1))?);
        let minutes = secs_between(after.period.start, after.period.end) / 60.0;
        Some(
            baseline - after.value
                < (baseline - before.value) * (-0.5 * minutes / f64::from(lag_minutes?)).exp(),
        )
    };
    let low = idle
        .samples
        .iter()
        .enumerate()
        .filter(|(_, sample)| sample.value < BUSY_FRACTION * baseline);
    low.filter(|(index, _)| is_recovering(*index) != Some(true)).map(|(_, sample)| sample).collect()
}

pub(super) fn never_rises(trace: &Trace) -> bool {
    trace
        .values()
        .try_fold(f64::INFINITY, |lowest, value| {
            (value <= lowest + ROUNDING_MS.max(JITTER * value)).then_some(lowest.min(value))
        })
        .is_some()
}
