//! Where requests spend their time in a broker, comparing an incident window with a healthy one.
//! See `docs/guides/kafka.md`.
//!
//! A request passes from the client's socket to a network thread, the request queue, a handler,
//! possibly the purgatory, the response queue and the same network thread again. Kafka times each
//! stage from the last byte read to the last byte sent. Percentiles of stages are never added or
//! subtracted, because they need not describe the same request.

mod assessment;
mod client;
mod coverage;
#[cfg(feature = "readers")]
mod episodes;
mod export;
#[cfg(feature = "readers")]
mod handler_idle;
mod late_rise;
mod load;
mod metric;
mod neighbours;
#[cfg(feature = "readers")]
mod query;
mod questions;
mod quota;
mod readings;
mod replication;
mod samples;
mod shared_rise;
mod spread;
mod stages;
mod states;
mod text;

pub use assessment::Conclusion;
pub use client::ClientLatency;
pub use coverage::{BrokerSamples, SampleShortfall, ScrapeTimes};
#[cfg(feature = "readers")]
pub use episodes::{EpisodeSearch, StressPeriod};
pub use export::EXPORTER_RULES;
#[cfg(feature = "readers")]
pub use handler_idle::HandlerIdleMetric;
pub use neighbours::{Agreement, Neighbour};
#[cfg(feature = "readers")]
pub use query::{RequestQueryKind, RequestSelection};
pub use questions::{CandidateCauses, Check};
pub use quota::QuotaDelay;
pub use readings::RequestMetrics;
pub use replication::SlowFollower;
pub use shared_rise::SharedRise;
pub use spread::Spread;
pub use stages::SlowStage;
pub use states::{State, Tag};

use assessment::{Assessment, find_worst};
use evidence::time::Window;
use questions::OpenQuestion;
use readings::BrokerMetrics;
use replication::Replication;
use serde::{Deserialize, Serialize};

/// A part of the path that Kafka has a timer for, in the order of the path.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Stage {
    /// Waits for a handler.
    RequestQueue,
    /// The handler's own work.
    Local,
    /// Waits in the purgatory: for followers, or for bytes.
    Remote,
    /// Waits for a network processor.
    ResponseQueue,
    /// Is written to the socket.
    Send,
}

impl Stage {
    /// All, in the order of the path.
    pub const ALL: [Self; 5] =
        [Self::RequestQueue, Self::Local, Self::Remote, Self::ResponseQueue, Self::Send];

    /// Its name in headings and tables.
    pub fn label(self) -> &'static str {
        match self {
            Self::RequestQueue => "Request queue",
            Self::Local => "Request handlers",
            Self::Remote => "Purgatory",
            Self::ResponseQueue => "Response queue",
            Self::Send => "Response send",
        }
    }

    /// The bottleneck when this is the first slow stage: a queue is slow because of the threads
    /// that drain it.
    pub fn mark(self) -> Self {
        match self {
            Self::RequestQueue | Self::Local => Self::Local,
            Self::Remote => Self::Remote,
            Self::ResponseQueue | Self::Send => Self::Send,
        }
    }
}

/// A timer of `kafka.network:type=RequestMetrics`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Timer {
    On(Stage),
    /// The delay of a quota; not part of the total.
    Throttle,
    Total,
}

impl Timer {
    /// Takes a lower-case name, with or without its unit.
    fn parse(name: &str) -> Option<Self> {
        Some(match name.trim_end_matches("ms") {
            "requestqueuetime" => Self::On(Stage::RequestQueue),
            "localtime" => Self::On(Stage::Local),
            "remotetime" => Self::On(Stage::Remote),
            "responsequeuetime" => Self::On(Stage::ResponseQueue),
            "responsesendtime" => Self::On(Stage::Send),
            "throttletime" => Self::Throttle,
            "totaltime" => Self::Total,
            _ => return None,
        })
    }
}

/// How a stage compares with the healthy window.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StageChange {
    /// The first slower stage on the path.
    First,
    /// Slower, and directly after the first.
    Agrees,
    /// Slower, and further along the path.
    Further,
    /// Slower, but too short to explain a delay.
    Small,
    /// Not slower.
    Still,
    /// Waits as configured, like a fetch that finds no new data.
    ByDesign,
    /// The incident window lacks this timer.
    NotExported,
    /// The broker has no samples in the incident window.
    NoReport,
    /// At most one window has usable values.
    OneWindow,
    /// The percentiles describe earlier requests, for example because none completed in the window.
    Stale,
}

impl StageChange {
    /// Whether the stage is slower than its healthy range.
    pub fn moved(self) -> bool {
        self.is_clearly_slower() || self == Self::Small
    }

    /// Whether the stage is slower by enough to explain a delay.
    pub fn is_clearly_slower(self) -> bool {
        matches!(self, Self::First | Self::Agrees | Self::Further)
    }
}

/// A more specific result than a [`StageChange`] or [`Tag`]. It is shown in their place.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Qualifier {
    /// A time or length is clearly lower.
    Fell,
    /// Threads have clearly more idle time.
    MoreIdle,
    /// The query did not select the metric, so it may still be exported.
    NotRead,
    /// See [`Conclusion::NotEnoughData`].
    NotEnoughData,
    /// See [`Conclusion::Restarted`].
    Restarted,
    /// See [`Conclusion::LeftOver`].
    LeftOver,
    /// Slower, like on the other brokers. See [`SharedRise`].
    Shared,
}

/// One timer of one request type.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct StageCell {
    /// `None` for the total and the throttle time.
    pub stage: Option<Stage>,
    /// The result of the comparison.
    pub verdict: StageChange,
    /// Refines the verdict.
    #[serde(default)]
    pub qualifier: Option<Qualifier>,
    /// Percentiles of the healthy window in milliseconds, lowest first; 750 is p75.
    pub healthy: Vec<(u16, Spread)>,
    /// Percentiles of the incident window in milliseconds, lowest first.
    pub incident: Vec<(u16, Spread)>,
    /// Formatted medians, the tail first.
    pub figures: Vec<String>,
}

impl StageCell {
    fn is_compared(&self) -> bool {
        self.verdict.moved() || self.verdict == StageChange::Still
    }
}

/// The timers of one request type.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RequestRow {
    /// The request type, such as `Produce`.
    pub request: String,
    /// The formatted request rate in both windows.
    pub work: String,
    /// The stages in path order.
    pub cells: Vec<StageCell>,
    /// The total as Kafka timed it, not a sum of percentiles.
    pub total: StageCell,
    /// The quota delay, which is not part of the total.
    pub throttle: StageCell,
}

impl RequestRow {
    fn cell(&self, stage: Stage) -> Option<&StageCell> {
        self.cells.iter().find(|cell| cell.stage == Some(stage))
    }

    fn first_stage(&self) -> Option<Stage> {
        self.cells.iter().find(|cell| cell.verdict == StageChange::First)?.stage
    }
}

/// One row of the comparison between brokers.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Peer {
    /// The broker's name in the source.
    pub broker: String,
    /// The compared timer on that broker.
    pub cell: StageCell,
}

/// The request path of one broker.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct QueueMap {
    /// The broker shown.
    pub broker: String,
    /// The result, from which `said`, `advice`, `first` and `named` are derived.
    #[serde(default)]
    pub conclusion: Conclusion,
    /// The samples of every broker seen in either window.
    #[serde(default)]
    pub coverage: Vec<BrokerSamples>,
    /// The conclusion in one sentence.
    pub said: String,
    /// The measurements behind the conclusion, or how to get a conclusion.
    pub advice: String,
    /// The first slow stage; [`Stage::mark`] gives the bottleneck.
    pub first: Option<Stage>,
    /// Whether related signals confirm `first`.
    pub named: bool,
    /// Network threads, request queue, handlers, purgatory, response queues, and network threads
    /// again.
    pub states: Vec<State>,
    /// One row per request type.
    pub rows: Vec<RequestRow>,
    /// The signals related to the slow stage.
    pub neighbours: Vec<Neighbour>,
    /// The request type and stage that `peers` compares.
    pub peers_by: String,
    /// All brokers, the largest increase first.
    pub peers: Vec<Peer>,
    /// The brokers with samples in the healthy window only.
    pub silent: Vec<String>,
    /// Questions to ask next.
    pub separating: Option<CandidateCauses>,
    /// Caveats.
    pub remarks: Vec<String>,
    /// JMX exporter rules for the missing metrics.
    pub export: Vec<String>,
}

impl QueueMap {
    /// The conclusion, prefixed with the broker unless it is withheld or says itself which
    /// brokers it is about.
    pub fn headline(&self) -> String {
        match self.conclusion {
            Conclusion::NotEnoughData { .. }
            | Conclusion::SlowFollower(_)
            | Conclusion::SharedRise(_)
            | Conclusion::Throttled(_) => self.said.clone(),
            _ => format!("{}: {}", self.broker, self.said),
        }
    }
}

/// The inputs shared by all brokers.
struct Cluster<'a> {
    healthy: &'a RequestMetrics,
    incident: &'a RequestMetrics,
    client: Option<&'a ClientLatency>,
    /// The incident window.
    window: Window,
    interval_secs: Option<f64>,
    requests: Vec<&'a str>,
}

/// One broker in both windows. Its metrics are empty for a window in which it has no samples.
#[derive(Clone, Copy)]
struct Comparison<'a> {
    broker: &'a str,
    healthy: &'a BrokerMetrics,
    incident: &'a BrokerMetrics,
    cluster: &'a Cluster<'a>,
}

/// Analyses the request path of `broker`, or of the worst broker. `None` if neither window has
/// samples of it.
pub fn queue_map(
    broker: Option<&str>,
    incident: &RequestMetrics,
    healthy: Option<&RequestMetrics>,
    client: Option<&ClientLatency>,
) -> Option<QueueMap> {
    let (no_window, no_samples) = (RequestMetrics::default(), BrokerMetrics::default());
    let healthy = healthy.unwrap_or(&no_window);
    let (interval_secs, requests) =
        (coverage::estimate_interval(healthy, incident), stages::list_requests(healthy, incident));
    let cluster = Cluster {
        healthy,
        incident,
        client,
        window: incident.window.or(healthy.window)?,
        interval_secs,
        requests,
    };
    let brokers = (&incident.brokers() | &healthy.brokers()).into_iter().map(|broker| {
        let [healthy, incident] =
            [healthy, incident].map(|metrics| metrics.by_broker.get(broker).unwrap_or(&no_samples));
        Assessment::new(Comparison { broker, healthy, incident, cluster: &cluster })
    });
    let mut brokers: Vec<Assessment<'_>> = brokers.collect();
    let shared = shared_rise::withdraw_blame(&mut brokers);
    let replication = Replication::find(&brokers);
    let replication = replication.as_ref();
    let shown = match broker {
        Some(name) => brokers.iter().find(|candidate| candidate.comparison.broker == name),
        None => {
            replication.and_then(Replication::choose_broker).or_else(|| find_worst(brokers.iter()))
        }
    }?;
    if let Some(waiting) = replication.and_then(|found| found.reassess(shown.comparison.broker)) {
        return Some(build_map(&waiting, &brokers));
    }
    let mut map = build_map(shown, &brokers);
    if let (Conclusion::Throttled(_), Some(shared)) = (&map.conclusion, shared) {
        map.advice = format!("{} {}", map.advice, shared.describe());
    }
    let is_shared = matches!(map.conclusion, Conclusion::SharedRise(_));
    if let Some(replication) = replication.filter(|_| !is_shared) {
        map.advice = format!("{} {}", replication.describe(), map.advice);
    }
    Some(map)
}

fn build_map(shown: &Assessment<'_>, brokers: &[Assessment<'_>]) -> QueueMap {
    let Comparison { broker, cluster, .. } = shown.comparison;
    let conclusion = shown.conclude_with_suggestion();
    let summary = text::summarize(shown, &conclusion, brokers);
    let open_question = match (shown.first_stage(), cluster.client) {
        (Some(first), _) => Some(OpenQuestion::Stage(first)),
        _ if matches!(conclusion, Conclusion::SharedRise(_)) => Some(OpenQuestion::Cluster),
        _ if summary.is_some() => None,
        (None, None) => Some(OpenQuestion::Clients),
        (None, Some(client)) => (client.moved() == Some(true)
            && stages::has_slower_total(&shown.rows) == Some(false))
        .then_some(OpenQuestion::Outside),
    };
    let separating = match &conclusion {
        Conclusion::SlowFollower(follower) => {
            Some(questions::list_candidate_causes(OpenQuestion::Follower, &follower.suspect))
        }
        _ => open_question.map(|question| questions::list_candidate_causes(question, broker)),
    };
    let summary = summary.unwrap_or_else(|| text::summarize_unchanged(shown, cluster.client));
    let (peers_by, peers) = stages::compare_peers(shown, brokers);
    let coverage: Vec<BrokerSamples> = brokers.iter().map(Assessment::count_samples).collect();
    QueueMap {
        broker: broker.to_owned(),
        said: summary.headline,
        advice: summary.details,
        first: shown.first_stage(),
        named: conclusion.slow_stage().is_some() && neighbours::are_confirming(&shown.neighbours),
        conclusion,
        silent: coverage
            .iter()
            .filter(|samples| samples.incident == 0)
            .map(|samples| samples.broker.clone())
            .collect(),
        coverage,
        states: shown.states.to_columns(),
        rows: shown.rows.clone(),
        neighbours: shown.neighbours.clone(),
        peers_by,
        peers,
        separating,
        remarks: text::list_remarks(shown, brokers),
        export: shown.comparison.list_missing_rules(&shown.rows, &shown.states),
    }
}

#[cfg(test)]
mod tests;
