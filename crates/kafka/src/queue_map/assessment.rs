//! Judges each broker against its own baseline, and decides which one the map shows.

use super::coverage::{BrokerSamples, MIN_SAMPLES, SampleShortfall, ScrapeTimes, find_shortfall};
use super::load::WARM_UP_SECS;
use super::neighbours::{Neighbour, are_confirming};
use super::quota::QuotaDelay;
use super::replication::SlowFollower;
use super::shared_rise::SharedRise;
use super::stages::{SlowStage, find_first};
use super::states::States;
use super::{Comparison, Qualifier, RequestRow, Stage, StageChange};
use evidence::time::{Micros, Window};
use serde::{Deserialize, Serialize};

/// A quota that delays requests for this long matters more than a peer with too few samples.
const SEVERE_QUOTA_MS: f64 = 1_000.0;

/// What the measurements support. Only a broker with enough samples can have a slow stage.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Conclusion {
    /// No healthy window was given.
    #[default]
    NoBaseline,
    /// No stage is named.
    NotEnoughData {
        /// What is lacking on the broker shown.
        shortfall: SampleShortfall,
        /// The closest known window with enough samples.
        nearest: Option<Window>,
    },
    /// The source has idle times or queue lengths, but no request timers.
    NoTimers,
    /// The broker was starting up, so it is not comparable with its baseline.
    Restarted {
        /// The approximate time of the restart.
        at: Micros,
    },
    /// Percentiles are still high from load before the window.
    LeftOver(SlowStage),
    /// A stage is slower, a related signal agrees and none disagrees.
    Confirmed(SlowStage),
    /// A stage is slower, but related signals are missing or disagree.
    Unconfirmed(SlowStage),
    /// No stage of this broker is slower.
    NoSlowStage,
    /// This broker waits for replication, as do all others but one.
    SlowFollower(SlowFollower),
    /// A quota delays requests for longer than any slow stage does.
    Throttled(QuotaDelay),
    /// A stage is slower, but no more so than on the other brokers.
    SharedRise(SharedRise),
}

impl Conclusion {
    /// The first stage on the path that was slow during the window.
    pub fn slow_stage(&self) -> Option<&SlowStage> {
        match self {
            Self::Confirmed(slow) | Self::Unconfirmed(slow) => Some(slow),
            Self::SlowFollower(follower) => Some(&follower.wait),
            _ => None,
        }
    }

    /// The stage that the conclusion rests on, even if it does not blame the broker for it.
    pub fn deciding_stage(&self) -> Option<&SlowStage> {
        match self {
            Self::LeftOver(slow) | Self::SharedRise(SharedRise { slow, .. }) => Some(slow),
            _ => self.slow_stage(),
        }
    }
}

/// The result for one broker.
pub(super) struct Assessment<'a> {
    pub(super) comparison: Comparison<'a>,
    pub(super) conclusion: Conclusion,
    pub(super) rows: Vec<RequestRow>,
    pub(super) states: States,
    pub(super) neighbours: Vec<Neighbour>,
    /// The longest slow stage or quota delay, or the total time if only that rose.
    pub(super) delay_ms: f64,
    /// Its handlers or network threads were busy for most of the window.
    pub(super) is_saturated: bool,
}

impl<'a> Assessment<'a> {
    pub(super) fn new(comparison: Comparison<'a>) -> Self {
        let (rows, states) = (comparison.build_rows(), comparison.compare_states());
        let first = find_first(&comparison.list_slow_stages(&rows));
        let neighbours = first
            .as_ref()
            .map(|first| comparison.check_neighbours(first.stage, &rows, &states))
            .unwrap_or_default();
        // The idle gauge of a network thread starts at zero.
        let busy_network = comparison.find_restart().is_none()
            && states.network.moved()
            && comparison.has_busy_network_threads();
        let is_saturated = busy_network
            || comparison.find_busy_handlers().is_some_and(|episode| episode.is_sustained);
        let delay_ms = comparison.measure_delay(&rows);
        let mut assessment = Self {
            comparison,
            conclusion: Conclusion::NoBaseline,
            rows,
            states,
            neighbours,
            delay_ms,
            is_saturated,
        };
        if comparison.cluster.healthy.window.is_some() {
            assessment.conclusion = assessment.conclude(first);
            assessment.withdraw_unsupported_verdicts();
        }
        if let Conclusion::Throttled(delay) = &assessment.conclusion {
            assessment.delay_ms = delay.peak_ms;
        }
        assessment
    }

    fn conclude(&self, first: Option<SlowStage>) -> Conclusion {
        let withhold = |shortfall| Conclusion::NotEnoughData { shortfall, nearest: None };
        let (comparison, window) = (self.comparison, self.comparison.cluster.window);
        let is_overloaded = self.is_saturated && first.is_some();
        if let Some(shortfall) = self
            .check_samples()
            .filter(|shortfall| !is_overloaded || *shortfall != SampleShortfall::StoppedReporting)
        {
            return withhold(shortfall);
        }
        if !comparison.cluster.incident.has_timers() {
            return Conclusion::NoTimers;
        }
        if !is_overloaded {
            if let Some(at) = comparison
                .find_restart()
                .filter(|at| at.plus_secs(WARM_UP_SECS) > window.start.plus_secs(window.secs() / 4))
            {
                return Conclusion::Restarted { at };
            }
            if let Some(delay) = comparison.find_quota_delay(&self.rows)
                && delay.outweighs(self.delay_ms)
            {
                return Conclusion::Throttled(delay);
            }
            let brief = comparison.find_busy_handlers().filter(|episode| !episode.is_sustained);
            if let Some(episode) =
                brief.or_else(|| comparison.find_spike(&self.rows, self.delay_ms))
            {
                return withhold(SampleShortfall::BriefEpisode(episode.period));
            }
        }
        match first {
            None => Conclusion::NoSlowStage,
            Some(slow) if !is_overloaded && comparison.is_left_over(&slow, &self.states) => {
                Conclusion::LeftOver(slow)
            }
            Some(slow) if are_confirming(&self.neighbours) => Conclusion::Confirmed(slow),
            Some(slow) => Conclusion::Unconfirmed(slow),
        }
    }

    pub(super) fn check_samples(&self) -> Option<SampleShortfall> {
        let Comparison { cluster, healthy, incident, .. } = self.comparison;
        let baseline =
            (healthy.scrapes.len() < MIN_SAMPLES).then_some(SampleShortfall::TooFewHealthySamples);
        baseline
            .or_else(|| find_shortfall(&incident.scrapes, cluster.window, cluster.interval_secs))
    }

    /// Keeps the table from claiming what the conclusion withholds. The figures stay.
    fn withdraw_unsupported_verdicts(&mut self) {
        let (verdict, qualifier) = match self.conclusion {
            Conclusion::NotEnoughData { .. } => (StageChange::OneWindow, Qualifier::NotEnoughData),
            Conclusion::Restarted { .. } => (StageChange::OneWindow, Qualifier::Restarted),
            Conclusion::LeftOver(_) => (StageChange::Stale, Qualifier::LeftOver),
            _ => return,
        };
        let withdraws_all = qualifier != Qualifier::LeftOver;
        self.neighbours.clear();
        for cell in self
            .rows
            .iter_mut()
            .flat_map(|row| row.cells.iter_mut().chain([&mut row.total, &mut row.throttle]))
        {
            if cell.verdict.moved() || withdraws_all && cell.verdict == StageChange::Still {
                (cell.verdict, cell.qualifier) = (verdict, Some(qualifier));
            }
        }
        if withdraws_all {
            self.states.withdraw(qualifier);
        }
    }

    pub(super) fn shortfall(&self) -> Option<SampleShortfall> {
        if let Conclusion::NotEnoughData { shortfall, .. } = self.conclusion {
            Some(shortfall)
        } else {
            None
        }
    }

    pub(super) fn first_stage(&self) -> Option<Stage> {
        self.conclusion.slow_stage().map(|slow| slow.stage)
    }

    /// Whether requests were slow, or stopped completing, during the window.
    pub(super) fn is_affected(&self) -> bool {
        let has_other_symptom = self.delay_ms > 0.0 || self.comparison.has_stopped_producing();
        self.first_stage().is_some()
            || matches!(self.conclusion, Conclusion::Throttled(_))
            || self.conclusion == Conclusion::NoSlowStage && has_other_symptom
    }

    pub(super) fn count_samples(&self) -> BrokerSamples {
        let Comparison { broker, cluster, healthy, incident } = self.comparison;
        #[expect(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "a small positive count"
        )]
        let expected = cluster
            .interval_secs
            .map(|secs| (cluster.window.secs() as f64 / secs).round() as usize);
        BrokerSamples {
            broker: broker.to_owned(),
            incident: incident.scrapes.len(),
            healthy: healthy.scrapes.len(),
            expected: expected.map(|expected| expected.max(incident.scrapes.len())),
            age_secs: incident.scrapes.last().map(|last| cluster.window.end.secs() - last.secs()),
            restarted_at: self.comparison.find_restart(),
            shortfall: self.shortfall(),
        }
    }

    /// The conclusion, completed with a better window if data is lacking.
    pub(super) fn conclude_with_suggestion(&self) -> Conclusion {
        let Comparison { broker, cluster, .. } = self.comparison;
        let (shortfall, target) = match self.shortfall() {
            None | Some(SampleShortfall::TooFewHealthySamples) => return self.conclusion.clone(),
            Some(shortfall @ SampleShortfall::BriefEpisode(period)) => (shortfall, period),
            Some(shortfall) => (shortfall, cluster.window),
        };
        let nearest = ScrapeTimes::known_to(cluster.incident).find_nearest_window(
            broker,
            target,
            cluster.interval_secs,
        );
        Conclusion::NotEnoughData {
            shortfall,
            nearest: nearest.filter(|nearest| *nearest != cluster.window),
        }
    }

    fn priority(&self) -> Priority {
        match self.conclusion {
            Conclusion::Confirmed(_) | Conclusion::Unconfirmed(_) if self.is_saturated => {
                Priority::Overloaded
            }
            Conclusion::NotEnoughData { .. } if self.comparison.find_busy_handlers().is_some() => {
                Priority::UnknownAndBusy
            }
            Conclusion::NotEnoughData { shortfall: SampleShortfall::NoSamples, .. } => {
                Priority::Silent
            }
            Conclusion::NotEnoughData { .. } => Priority::Unknown,
            Conclusion::Throttled(_) if self.delay_ms >= SEVERE_QUOTA_MS => Priority::Throttled,
            Conclusion::Confirmed(_) => Priority::Confirmed,
            Conclusion::LeftOver(_) | Conclusion::SharedRise(_) => Priority::Elevated,
            Conclusion::Restarted { .. } => Priority::Restarted,
            _ if self.is_affected() => Priority::Elevated,
            _ => Priority::Normal,
        }
    }
}

/// Which broker to show, least urgent first. An overloaded broker slows its peers and fails its own scrapes, so a broker without enough data
/// outranks a slow one, unless the slow one's own threads are saturated.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Priority {
    Normal,
    Restarted,
    Elevated,
    Confirmed,
    Unknown,
    Throttled,
    Silent,
    UnknownAndBusy,
    Overloaded,
}

/// Ties go to the longer delay, then to more changed signals, then to the first name.
pub(super) fn find_worst<'a, 'b: 'a>(
    brokers: impl DoubleEndedIterator<Item = &'a Assessment<'b>>,
) -> Option<&'a Assessment<'b>> {
    let changed = |broker: &Assessment<'_>| {
        broker.states.list().into_iter().filter(|(_, state)| state.moved()).count()
    };
    brokers.rev().max_by(|one, other| {
        one.priority()
            .cmp(&other.priority())
            .then(one.delay_ms.total_cmp(&other.delay_ms))
            .then(changed(one).cmp(&changed(other)))
    })
}
