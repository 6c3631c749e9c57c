//! The result of the request path in one line, if it is clear enough for the first screen.

use super::analyze;
use super::loader::Loader;
use analysis::framework::registry::EvidenceStore;
use evidence::display::format_latency;
use evidence::time::Micros;
use kafka::{Agreement, Conclusion, Peer, QueueMap, SlowStage, Stage, called};
use ledger::id::EvidenceId;
use ledger::rules::kafka_defaults::find_alert_request;
use service_types::records::QueueMapParams;

/// A stage must take this many times as long as before, and as on any other broker that slowed down.
/// Load on the whole cluster gives smaller differences.
const CLEAR_FACTOR: f64 = 3.0;
/// A stage that the alert is not about needs a rise that ordinary load does not cause.
const UNALERTED_FACTOR: f64 = 10.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mechanism {
    /// All other brokers wait for replication.
    SlowFollower,
    /// This stage is much slower than on the other brokers.
    SlowStage(Stage),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    /// The broker's name as in the title.
    pub broker: String,
    pub mechanism: Mechanism,
    /// The request type, such as `Produce`.
    pub request: String,
    /// The first slow sample. `None` if the window starts with it.
    pub began: Option<Micros>,
    /// The broker and the mechanism, without a full stop.
    pub title: String,
    pub figures: String,
    /// The page that shows it, within the incident.
    pub path: String,
}

/// Takes a run's query of the incident. `None` while the run is pending, or if no broker stands out.
pub(crate) async fn find_answer(store: &dyn EvidenceStore, of: EvidenceId) -> Option<Answer> {
    let state = store.state();
    let params = QueueMapParams { of: of.to_string(), ..QueueMapParams::default() };
    let (page, _) = analyze(store, params).await.ok()?;
    let map = page.map.as_ref().filter(|_| page.assumed.is_none())?;
    let slow = map.conclusion.slow_stage()?;
    let (broker, mechanism) = match &map.conclusion {
        Conclusion::SlowFollower(follower) => (&follower.suspect, Mechanism::SlowFollower),
        _ if is_clear(map, slow, find_alert_request(state)) => {
            (&map.broker, Mechanism::SlowStage(slow.stage))
        }
        _ => return None,
    };
    let pair = Loader { store, state }.load_pair(&page.ask, Vec::new()).await.ok()??;
    let (incident, baseline) = (pair.incident.id, pair.healthy?.id);
    let broker = shorten_name(broker, &page.brokers);
    Some(Answer {
        title: write_title(&broker, mechanism, &slow.request),
        figures: write_figures(mechanism, slow),
        broker,
        mechanism,
        request: slow.request.clone(),
        began: pair.incident.metrics.find_rise(&map.broker, slow),
        path: format!("queue-map?of={incident}&healthy={baseline}"),
    })
}

fn is_clear(map: &QueueMap, slow: &SlowStage, alerted_request: Option<&str>) -> bool {
    let is_alike = |peer: &Peer| {
        peer.cell.incident.iter().any(|(permille, spread)| {
            *permille == slow.permille && CLEAR_FACTOR * spread.middle > slow.incident_ms
        })
    };
    let mut slower_peers =
        map.peers.iter().filter(|peer| peer.broker != map.broker && peer.cell.verdict.moved());
    let is_disputed = map.neighbours.iter().any(|signal| signal.verdict == Agreement::DoesNotAgree);
    let has_risen = if alerted_request == Some(slow.request.as_str()) {
        slow.incident_ms >= CLEAR_FACTOR * slow.healthy_ms
    } else {
        map.named && !slow.tail_only && slow.incident_ms >= UNALERTED_FACTOR * slow.healthy_ms
    };
    has_risen && !is_disputed && !slower_peers.any(is_alike)
}

fn write_figures(mechanism: Mechanism, slow: &SlowStage) -> String {
    let request = &slow.request;
    let percentile = f64::from(slow.permille) / 10.0;
    let [before, during] = [slow.healthy_ms, slow.incident_ms].map(format_latency);
    let quantity = match mechanism {
        Mechanism::SlowFollower => "Time that the other brokers wait for replicas",
        Mechanism::SlowStage(_) => "Time spent",
    };
    format!("{quantity}: {before} → {during} ({request} p{percentile})")
}

fn write_title(broker: &str, mechanism: Mechanism, request: &str) -> String {
    let Mechanism::SlowStage(stage) = mechanism else {
        return format!("{broker} may be a slow follower");
    };
    let symptom = match stage {
        Stage::RequestQueue => "requests wait for a handler",
        Stage::Local => "requests take longer in the handlers",
        Stage::Remote => "requests wait in the purgatory",
        Stage::ResponseQueue => "responses wait for a network thread",
        Stage::Send => "responses take longer to send",
    };
    format!("{request} {symptom} on {broker}")
}

/// Leaves out the domain and the port, unless the rest is ambiguous or part of an IP address.
fn shorten_name(broker: &str, all: &[String]) -> String {
    let host = broker.split(['.', ':']).next().unwrap_or_default();
    let namesakes = all.iter().filter(|other| other.split(['.', ':']).next() == Some(host));
    called(if host.starts_with(char::is_alphabetic) && namesakes.count() == 1 {
        host
    } else {
        broker
    })
}
