//! What the team has recorded when the visitor arrives. Each entry is an ordinary command of a demo
//! user, and each query goes to the cluster.

use super::{COORDINATOR, Incident, sign_in};
use core_services::failed;
use core_services::requests::ids;
use evidence::time::Micros;
use ledger::id::{ActorId, AnyId, EvidenceId};
use ledger::model::command::{
    Command, FindingCommand, NewTimelineEntry, NoteCommand, QuestionCommand, TeamCommand,
    TimelineCommand,
};
use ledger::model::event::{Occurred, Precision, Role, TimelineEntryKind};
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::records::{RunForm, RunStarted};
use services::caller::Session;
use services::{QueryService, WriteService};
use simulator::drill::{DRAINED_NODE, Drill, RELEASED_VERSION};
use std::io;
use std::time::Duration;

pub(super) const KAFKA_ON_CALL: &str = "demo-metrics";
pub(super) const DEVELOPER: &str = "demo-code-review";
pub(super) const OPS_ON_CALL: &str = "demo-responders";

/// The keys of the drill's streams.
pub(super) const METRICS: &str = "metrics";
const PUBLISHER_LOGS: &str = "publisher-logs";
const BROKER_LOGS: &str = "broker-logs";

/// How far the colleagues' queries look back. It includes the drain and some healthy time before it.
const LOOKBACK: &str = "-15m";
/// A query takes milliseconds, so only an overloaded machine comes near this.
const MAX_QUERY_WAIT: Duration = Duration::from_secs(60);

pub(super) async fn investigate(incident: &Incident<'_>, scenario: &Drill) -> Result<(), ApiError> {
    report_drain(&Colleague::join(incident, OPS_ON_CALL).await?, scenario).await?;
    blame_release(&Colleague::join(incident, DEVELOPER).await?).await?;
    find_slow_broker(&Colleague::join(incident, KAFKA_ON_CALL).await?).await
}

/// Leaves the stream free for whoever queries it first, so that an engineer who joins has one.
async fn report_drain(ops: &Colleague<'_>, scenario: &Drill) -> Result<(), ApiError> {
    let lines = ops.query(BROKER_LOGS, "lucene", "message:shutdown").await?;
    let text = format!("Drained {DRAINED_NODE} for a kernel update");
    ops.note_change(scenario.drained_at(), text, lines).await?;
    let text =
        "Support has been told. Nobody changes production without an approval here.".to_owned();
    ops.execute(Command::Note(NoteCommand::WriteParagraph { text })).await?;
    ops.hand_over(BROKER_LOGS, None).await
}

/// The finding is wrong: it has only the order of events on its side.
async fn blame_release(developer: &Colleague<'_>) -> Result<(), ApiError> {
    let release = developer.query(PUBLISHER_LOGS, "lucene", "event:deployed").await?;
    let failures = developer.query(PUBLISHER_LOGS, "lucene", "event:batch_failed").await?;
    let claim = format!(
        "The publisher's release {RELEASED_VERSION} broke publishing: batches began to time out \
         minutes after it went out."
    );
    developer.record_finding(PUBLISHER_LOGS, &claim, vec![release, failures]).await?;
    developer.hand_over(PUBLISHER_LOGS, Some(COORDINATOR)).await
}

async fn find_slow_broker(on_call: &Colleague<'_>) -> Result<(), ApiError> {
    let query = r#"max by (pod) (kafka_network_requestmetrics_localtimems{request="FetchFollower", quantile="0.75"})"#;
    let local_time = on_call.query(METRICS, "promql", query).await?;
    let claim = "Follower fetches have become slow inside broker-a, as they did in September.";
    on_call.record_finding(METRICS, claim, vec![local_time]).await?;
    on_call.hand_over(METRICS, Some(COORDINATOR)).await?;
    let question = Command::Question(QuestionCommand::Ask {
        stream: METRICS.into(),
        text: "Does any consumer group fetch thousands of partitions with one member? I suspect \
               replicator-1. The Kafka page can show its partitions, and \
               `kafka_consumergroup_members` counts its members."
            .to_owned(),
        window: None,
        component: None,
        metric: None,
    });
    on_call.execute(question).await.map(drop)
}

/// A demo user who takes part in the drill.
pub(super) struct Colleague<'a> {
    incident: &'a Incident<'a>,
    session: Session,
}

impl<'a> Colleague<'a> {
    /// Joining again changes nothing.
    pub async fn join(incident: &'a Incident<'a>, person: &str) -> Result<Self, ApiError> {
        let colleague = Self { incident, session: sign_in(incident.engine, person).await? };
        colleague.execute(Command::Team(TeamCommand::Join { role: Role::Investigator })).await?;
        Ok(colleague)
    }

    /// Returns the first ID that the command created.
    pub async fn execute(&self, command: Command) -> Result<Option<AnyId>, ApiError> {
        let Incident { engine, slug, .. } = self.incident;
        let result =
            engine.writer.execute_command(&self.session, slug, ids::command(), command).await?;
        Ok(result.ids.first().copied())
    }

    /// Waits for the answer, because only a result can be cited.
    async fn query(
        &self,
        stream: &str,
        language: &str,
        text: &str,
    ) -> Result<EvidenceId, ApiError> {
        let Incident { engine, ledger, slug } = self.incident;
        let form = RunForm {
            from: LOOKBACK.to_owned(),
            to: "now".to_owned(),
            ..RunForm::new(stream.into(), language.to_owned(), text.to_owned())
        };
        let evidence =
            match engine.queries.run_query(&self.session, slug, ids::command(), form).await? {
                RunStarted::InLine { evidence, .. } => evidence,
                RunStarted::NotSent { reason, .. } => {
                    return Err(failed(io::Error::other(reason.what)));
                }
            };
        let is_answered = |state: &State| !state.is_pending(evidence);
        engine
            .incidents
            .wait_until(ledger, &is_answered, tokio::time::sleep(MAX_QUERY_WAIT))
            .await?;
        Ok(evidence)
    }

    async fn record_finding(
        &self,
        stream: &str,
        text: &str,
        evidence: Vec<EvidenceId>,
    ) -> Result<(), ApiError> {
        let finding = Command::Finding(FindingCommand::Record {
            stream: stream.into(),
            text: text.to_owned(),
            evidence,
            question: None,
            severity: None,
            observed: None,
        });
        self.execute(finding).await.map(drop)
    }

    async fn note_change(
        &self,
        at_secs: i64,
        text: String,
        evidence: EvidenceId,
    ) -> Result<(), ApiError> {
        let occurred = Occurred::point(Micros::from_secs(at_secs), Precision::Second);
        let entry = NewTimelineEntry {
            kind: TimelineEntryKind::Change,
            evidence: vec![(evidence, None)],
            ..NewTimelineEntry::at(occurred, text)
        };
        self.execute(Command::Timeline(TimelineCommand::Add { moments: vec![entry] }))
            .await
            .map(drop)
    }

    async fn hand_over(&self, stream: &str, owner: Option<&str>) -> Result<(), ApiError> {
        let owner = owner.map(ActorId::from);
        self.execute(Command::Team(TeamCommand::OwnStream { stream: stream.into(), owner }))
            .await
            .map(drop)
    }
}
