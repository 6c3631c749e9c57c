//! The demo: a finished investigation of a Kafka cluster, and the unsolved incident of a ticket
//! shop. Their scripts are replayed through the normal commands, with responses recorded from real
//! servers. New queries about the Kafka cluster go to its simulation, in `cluster`.
//!
//! The scripts and the recordings are embedded from `demo/`. Visitors' changes are appended to the
//! incidents in their data folder.

pub(crate) mod cluster;
pub(crate) mod drill;
mod replay;
mod story;
mod tickets;

pub use replay::{ReplayError, ReplayedBlob, ReplayedIncident, command_id};
pub use story::{Entry, Place, Script, SyntaxError};
pub(crate) use tickets::deliver_alert_on_visit;

use core_services::auth::NewPerson;
use engine::Engine;
use evidence::query::Query;
use evidence::time::Micros;
use futures::future::try_join_all;
use ledger::id::{ActorId, LedgerId, Slug};
use ledger::model::command::{Command, EvidenceCommand};
use service_types::records::DemoPerson;
use sources::Sources;
use sources::clock::Clock;
use sources::config::{SourceConfig, SourceOptionsMap};
use sources::recording::{Recording, RecordingError};
use std::sync::{Arc, OnceLock};
use store::blobs::BlobIdentity;
use store::{Appended, LedgerKind, Ledgers};

/// Entries with the same timestamp are replayed in this order.
const SCRIPTS: [Script; 8] = [
    Script { file: "coordinator.story", text: include_str!("../demo/stories/coordinator.story") },
    Script { file: "responders.story", text: include_str!("../demo/stories/responders.story") },
    Script { file: "metrics.story", text: include_str!("../demo/stories/metrics.story") },
    Script { file: "broker-logs.story", text: include_str!("../demo/stories/broker-logs.story") },
    Script {
        file: "application-logs.story",
        text: include_str!("../demo/stories/application-logs.story"),
    },
    Script { file: "code-review.story", text: include_str!("../demo/stories/code-review.story") },
    Script { file: "analyses.story", text: include_str!("../demo/stories/analyses.story") },
    Script { file: "report.story", text: include_str!("../demo/stories/report.story") },
];

/// Name and content of each file attached to the incident.
const ATTACHMENTS: [(&str, &[u8]); 4] = [
    ("fleet-2.png", include_bytes!("../demo/images/fleet-2.png")),
    ("broker-a-1.txt", include_bytes!("../demo/dumps/broker-a-1.txt")),
    ("broker-a-2.txt", include_bytes!("../demo/dumps/broker-a-2.txt")),
    ("broker-a-3.txt", include_bytes!("../demo/dumps/broker-a-3.txt")),
];

/// Zstd-compressed JSON lines in the format of `sources::recording`.
const RECORDING: &[u8] = include_bytes!("../demo/recording/lock-convoy.jsonl.zst");

/// Name and maximum window in hours of the source that allows only one query at a time.
const STRESSED_SOURCE: (&str, u32) = ("app-logs", 24);

/// ID, name and description of each demo user.
const PEOPLE: [(&str, &str, &str); 6] = [
    ("demo-coordinator", "SRE lead", "coordinates the incident and cannot run queries"),
    ("demo-metrics", "Kafka on-call", "queries Prometheus"),
    ("demo-broker-logs", "Platform assistant", "is an agent that queries the brokers' logs"),
    (
        "demo-application-logs",
        "Publisher assistant",
        "is an agent that queries the publisher's logs, one narrow query at a time",
    ),
    ("demo-code-review", "Publisher developer", "reads the publisher's and Kafka's sources"),
    ("demo-responders", "Ops on-call", "takes thread dumps, stops consumers and deploys changes"),
];

/// The demo users that are agents. Each owns a stream, and none may decide or perform an action.
const AGENTS: [&str; 2] = ["demo-broker-logs", "demo-application-logs"];

/// Errors that do not come from the data folder indicate a bug in the embedded demo.
#[derive(Debug, thiserror::Error)]
pub enum DemoError {
    #[error("the embedded recording cannot be unpacked: {0}")]
    Packed(#[from] std::io::Error),
    #[error("the embedded recording cannot be read: {0}")]
    Recording(#[from] RecordingError),
    /// A script has a syntax error.
    #[error(transparent)]
    Unclear(#[from] SyntaxError),
    /// A script failed during replay.
    #[error(transparent)]
    Untold(#[from] ReplayError),
    #[error(transparent)]
    Config(#[from] sources::config::ConfigError),
    #[error(transparent)]
    Auth(#[from] core_services::auth::AuthError),
    /// The blob store failed.
    #[error(transparent)]
    Body(#[from] store::blobs::BlobError),
    #[error(transparent)]
    Store(#[from] store::StoreError),
    /// Another incident already uses the demo's slug.
    #[error("the slug {0} is taken by another incident; use another data folder")]
    Taken(Slug),
}

pub fn slug() -> Slug {
    Slug::from(service_types::records::DEMO_SLUG)
}

/// The ledger ID is fixed so that the hash chain is the same on every machine.
pub fn ledger() -> LedgerId {
    LedgerId("01a08a39-34c0-7000-8000-6c6f636b6376".to_owned())
}

/// Returns the sources of both recordings, for a program that runs no simulated cluster. Those of an
/// invalid recording are left out, which [`prepare`] reports.
pub fn sources() -> Vec<SourceConfig> {
    [recording(), tickets::recording()].iter().flatten().flat_map(sources_of).collect()
}

/// Returns the sources that `inquest demo` serves, and adds their options to `options`.
pub(crate) fn configure_sources(
    cluster: &cluster::Cluster,
    options: &mut SourceOptionsMap,
) -> Result<Vec<SourceConfig>, DemoError> {
    let mut sources = cluster.configure_sources(options)?;
    limit_stressed_source(&mut sources);
    sources.extend(sources_of(&tickets::recording()?));
    Ok(sources)
}

/// The users a visitor can sign in as.
pub fn people() -> Vec<DemoPerson> {
    let person = |(id, name, does): (&str, &str, &str)| DemoPerson {
        actor: ActorId(id.to_owned()),
        name: name.to_owned(),
        does: does.to_owned(),
    };
    PEOPLE.map(person).to_vec()
}

/// Lists the distinct pairs of source and query that the scripts spell out, which the recording must
/// contain.
///
/// # Errors
/// [`DemoError::Unclear`].
pub fn queries() -> Result<Vec<(String, Query)>, DemoError> {
    let mut queries = Vec::new();
    for script in SCRIPTS {
        let answered = parse_script(script)?.into_iter().filter(|entry| !entry.unanswered);
        for command in answered.flat_map(|entry| entry.commands) {
            if let Command::Evidence(EvidenceCommand::AskQuery { source, query, .. }) = command
                && !query.ask.is_tally()
                && query.ask.statement_in(story::FORM).is_none()
                && !queries.contains(&(source.clone(), query.clone()))
            {
                queries.push((source, query));
            }
        }
    }
    Ok(queries)
}

/// Returns the embedded recording, decoding it on first use.
///
/// # Errors
/// [`DemoError::Packed`] and [`DemoError::Recording`].
pub fn recording() -> Result<Arc<Recording>, DemoError> {
    static CACHE: OnceLock<Arc<Recording>> = OnceLock::new();
    if let Some(cached) = CACHE.get() {
        return Ok(cached.clone());
    }
    let recording = Arc::new(Recording::from_bytes(&zstd::decode_all(RECORDING)?)?);
    Ok(CACHE.get_or_init(|| recording).clone())
}

/// Compressed size of the embedded recordings.
pub fn recording_bytes() -> usize {
    RECORDING.len() + tickets::RESPONSES.len()
}

/// Builds the demo incident in memory by replaying the scripts.
///
/// # Errors
/// Fails if a script is invalid or does not match the recording.
pub fn build_incident() -> Result<ReplayedIncident, DemoError> {
    replay_scripts(&ledger(), &SCRIPTS, &recording()?)
}

fn replay_scripts(
    ledger: &LedgerId,
    scripts: &[Script],
    recording: &Arc<Recording>,
) -> Result<ReplayedIncident, DemoError> {
    let mut entries = Vec::new();
    for script in scripts {
        entries.extend(parse_script(*script)?);
    }
    // A replay sends no queries, so the clock is unused.
    let sources = Sources::new(&sources_of(recording), Clock::fixed(Micros(0)))?;
    Ok(replay::replay(ledger, entries, recording, &sources)?)
}

/// Returns a clock that continues from the end of the ticket shop's recording, which is the later of the
/// two, or from the latest stored event.
pub(crate) async fn clock(store: &dyn Ledgers) -> Result<Clock, DemoError> {
    let mut latest =
        parse_script(tickets::SCRIPT)?.iter().map(|entry| entry.at).fold(Micros(0), Micros::max);
    let recording = tickets::recording()?;
    for fix in recording.sources().iter().filter_map(|source| recording.find_fix(&source.name)) {
        latest = latest.max(fix.window.end);
    }
    for row in store.list_ledgers().await? {
        latest = latest.max(store.head(&row.ledger).await?.at);
    }
    Ok(Clock::starting_at(latest.plus_secs(1)))
}

/// Creates the demo users and incidents if they are missing.
///
/// # Errors
/// Returns the message of a [`DemoError`].
pub async fn prepare(engine: &Engine) -> Result<(), String> {
    engine.access.set_demo_users(people());
    install(engine).await.map_err(|error| error.to_string())
}

async fn install(engine: &Engine) -> Result<(), DemoError> {
    let known = engine.auth.names().await?;
    for (id, name, _) in PEOPLE {
        let actor = ActorId(id.to_owned());
        if !known.0.contains_key(&actor) {
            let person = NewPerson { name, admin: false, agent: AGENTS.contains(&id) };
            engine.auth.add_without_password(&actor, person, engine.clock.now()).await?;
        }
    }
    install_incident(engine, ledger(), slug(), build_incident).await?;
    match install_incident(engine, tickets::ledger(), tickets::slug(), tickets::build_incident)
        .await
    {
        // In a data folder from before the ticket shop, a visitor may have used its slug.
        Err(DemoError::Taken(_)) => Ok(()),
        installed => installed,
    }
}

async fn install_incident(
    engine: &Engine,
    ledger: LedgerId,
    slug: Slug,
    build: fn() -> Result<ReplayedIncident, DemoError>,
) -> Result<(), DemoError> {
    let existing = engine.store.find_ledger(&slug).await?;
    if existing.as_ref().is_some_and(|found| *found != ledger) {
        return Err(DemoError::Taken(slug));
    }
    // An interrupted start can leave an empty ledger, which is filled below.
    if existing.is_some() && engine.store.head(&ledger).await?.seq > 0 {
        return Ok(());
    }
    let incident = tokio::task::spawn_blocking(build)
        .await
        .map_err(|error| DemoError::Packed(std::io::Error::other(error)))??;
    // Store blobs first: an event must never reference a blob that is not on disk.
    try_join_all(incident.bodies.into_iter().map(|body| store_blob(engine, &ledger, body))).await?;
    if existing.is_none() {
        let opened = incident.records.first().map_or(Micros(0), |first| first.at);
        engine.store.create_ledger(&ledger, LedgerKind::Incident, &slug, opened).await?;
    }
    match engine.store.append(&ledger, 0, &command_id(), &incident.records).await? {
        Appended::Written | Appended::Repeated { .. } => Ok(()),
        Appended::Conflict { .. } => Err(DemoError::Taken(slug)),
    }
}

async fn store_blob(
    engine: &Engine,
    ledger: &LedgerId,
    blob: ReplayedBlob,
) -> Result<(), DemoError> {
    let known = BlobIdentity { body: blob.body, salt: blob.salt };
    let mut writer = engine.bodies.begin_known(ledger, known, &blob.media_type).await?;
    writer.write(&blob.bytes).await?;
    writer.finish(false).await?;
    Ok(())
}

fn parse_script(script: Script) -> Result<Vec<Entry>, DemoError> {
    let find = |name: &str| {
        ATTACHMENTS.into_iter().find(|(file, _)| *file == name).map(|(_, bytes)| bytes)
    };
    Ok(story::parse(script, &find)?)
}

fn sources_of(recording: &Arc<Recording>) -> Vec<SourceConfig> {
    let source = |recorded: &sources::recording::RecordedSource| {
        SourceConfig::recorded(recording, &recorded.name)
    };
    let mut sources: Vec<SourceConfig> = recording.sources().iter().filter_map(source).collect();
    limit_stressed_source(&mut sources);
    sources
}

fn limit_stressed_source(sources: &mut [SourceConfig]) {
    for stressed in sources.iter_mut().filter(|source| source.name == STRESSED_SOURCE.0) {
        stressed.policy.stressed = true;
        stressed.policy.permits = 1;
        stressed.policy.max_window_hours = Some(STRESSED_SOURCE.1);
    }
}
