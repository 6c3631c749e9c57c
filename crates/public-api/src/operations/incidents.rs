//! An incident's status and streams.

use super::NoInput;
use super::lessons::Lessons;
use crate::context::{Context, Receipt};
use crate::operation::{Access, Operation, Route};
use crate::problem::{Problem, ProblemCode};
use engine::Engine;
use evidence::time::Micros;
use ledger::id::Slug;
use ledger::model::command::{
    Command, IncidentCommand, NewStream, NewTimelineEntry, TeamCommand, TimelineCommand,
};
use ledger::model::event::{IncidentState, Milestone, Occurred, Precision};
use ledger::model::state::State;
use ledger::rules::milestone_times;
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use service_types::records::IncidentSummary;
use utoipa::ToSchema;
use views::incident_row::{IncidentRow, incident_row};

pub(super) fn operations() -> Vec<Operation> {
    let operations = [
        Operation::new("get_incident", Route::Get(""), Access::Read, get_incident)
            .describe("Read an incident's status."),
        Operation::new("set_status", Route::Post("/status"), Access::PeopleOnly, set_status)
            .describe(
                "Change the status or close the incident. Any other status reopens a closed one.",
            ),
        Operation::new("set_severity", Route::Post("/severity"), Access::PeopleOnly, set_severity)
            .describe("Change the severity."),
        Operation::new(
            "set_visibility",
            Route::Post("/visibility"),
            Access::PeopleOnly,
            set_visibility,
        )
        .describe("Make the incident private, or visible to all accounts."),
        Operation::new("take_over", Route::Post("/takeover"), Access::PeopleOnly, take_over)
            .describe(
                "Become the coordinator in place of an alert token's owner who has not worked on \
                 the incident. In a team, you give up the streams that you query.",
            ),
        Operation::new("list_streams", Route::Get("/streams"), Access::Read, list_streams)
            .describe("List the streams with their sources and owners."),
        Operation::new("open_stream", Route::Post("/streams"), Access::PeopleOnly, open_stream)
            .describe("Add a stream, and return all streams."),
        Operation::new(
            "claim_stream",
            Route::Post("/streams/{id}/claim"),
            Access::PeopleOnly,
            claim_stream,
        )
        .describe("Become a stream's owner, who alone may query its source."),
    ];
    operations.map(Operation::rest_only).into()
}

#[derive(Serialize, ToSchema)]
pub(crate) struct Incident {
    /// Identifies the incident in URLs.
    slug: String,
    title: String,
    /// From 1 (most severe) to 5.
    severity: u8,
    status: IncidentStatus,
    /// When the problem began.
    #[serde(skip_serializing_if = "Option::is_none")]
    onset: Option<String>,
    opened_at: String,
    /// The latest status summary.
    #[serde(skip_serializing_if = "Option::is_none")]
    summary: Option<String>,
    /// Why the summary is out of date.
    #[serde(skip_serializing_if = "Option::is_none")]
    summary_warning: Option<String>,
    url: String,
    /// Whether only members can see it.
    private: bool,
    /// In a search: the best matches.
    #[serde(skip_serializing_if = "Option::is_none")]
    matches: Option<Vec<IncidentMatch>>,
    /// In a search: the incident's causes and actions.
    #[serde(skip_serializing_if = "Option::is_none")]
    lessons: Option<Lessons>,
}

#[derive(Serialize, ToSchema)]
pub(crate) struct IncidentMatch {
    /// Absent if the incident's own text matches.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    pub excerpt: String,
    /// Why the excerpt should not be relied on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warning: Option<String>,
}

#[derive(Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum IncidentStatus {
    Investigating,
    Mitigated,
    Resolved,
    Closed,
}

impl IncidentStatus {
    pub fn new(state: IncidentState, is_closed: bool) -> Self {
        match state {
            _ if is_closed => Self::Closed,
            IncidentState::Investigating => Self::Investigating,
            IncidentState::Mitigated => Self::Mitigated,
            IncidentState::Resolved => Self::Resolved,
        }
    }
}

impl Incident {
    fn new(engine: &Engine, row: IncidentRow, private: bool) -> Self {
        Self {
            private,
            url: format!("{}/i/{}", engine.public_url, row.slug),
            slug: row.slug.0,
            title: row.title,
            severity: row.severity,
            status: IncidentStatus::new(row.state, row.closed.is_some()),
            onset: row.onset.map(Micros::rfc3339),
            opened_at: row.opened.rfc3339(),
            summary: row.stand.map(|summary| summary.0),
            summary_warning: None,
            matches: None,
            lessons: None,
        }
    }

    pub(crate) fn with_matches(
        self,
        matches: Vec<IncidentMatch>,
        lessons: Option<Lessons>,
    ) -> Self {
        Self { matches: Some(matches), lessons, ..self }
    }

    pub(crate) fn from_summary(engine: &Engine, summary: IncidentSummary) -> Self {
        let IncidentSummary { row, private, status_warning, .. } = summary;
        Self { summary_warning: status_warning, ..Self::new(engine, row, private) }
    }

    pub(crate) fn from_state(engine: &Engine, slug: &Slug, state: &State) -> Result<Self, Problem> {
        let row = incident_row(slug, state).ok_or(ApiError::Missing)?;
        let summary_warning = ledger::rules::stale::check_live_summary(state).status;
        Ok(Self { summary_warning, ..Self::new(engine, row, state.is_private()) })
    }
}

async fn get_incident(context: Context, _: NoInput) -> Result<Incident, Problem> {
    Incident::from_state(context.engine(), &context.slug, &context.state)
}

#[derive(Deserialize, ToSchema)]
struct SetStatus {
    status: IncidentStatus,
    #[serde(default)]
    reason: String,
    /// For `mitigated` and `resolved`: when that happened, if not now. It becomes a timeline entry.
    at: Option<String>,
}

async fn set_status(context: Context, input: SetStatus) -> Result<Receipt, Problem> {
    let entry = input.at.map(|at| date_status(&context, &input.status, &at)).transpose()?;
    let why = input.reason;
    let state = match input.status {
        IncidentStatus::Investigating => IncidentState::Investigating,
        IncidentStatus::Mitigated => IncidentState::Mitigated,
        IncidentStatus::Resolved => IncidentState::Resolved,
        IncidentStatus::Closed => {
            return Ok(context
                .execute(Command::Incident(IncidentCommand::Close { why }))
                .await?
                .into());
        }
    };
    let is_closed =
        context.state.incident.as_ref().is_some_and(|incident| incident.closed.is_some());
    let mut commands: Vec<_> = is_closed
        .then(|| Command::Incident(IncidentCommand::Reopen { why: why.clone() }))
        .into_iter()
        .collect();
    commands.push(Command::Incident(IncidentCommand::ChangeState { state, why }));
    commands.extend(
        entry.map(|entry| Command::Timeline(TimelineCommand::Add { moments: vec![entry] })),
    );
    Ok(context.execute(commands).await?.into())
}

/// The entry that says when a status was reached.
fn date_status(
    context: &Context,
    status: &IncidentStatus,
    at: &str,
) -> Result<NewTimelineEntry, Problem> {
    let milestone = match status {
        IncidentStatus::Mitigated => Milestone::Mitigated,
        IncidentStatus::Resolved => Milestone::Resolved,
        IncidentStatus::Investigating | IncidentStatus::Closed => {
            return Err(Problem::invalid("`at` applies only to `mitigated` and `resolved`"));
        }
    };
    let at = context.times().parse("at", at)?;
    let [onset, ..] = milestone_times(&context.state);
    if onset.at.is_some_and(|onset| at < onset) {
        return Err(Problem::invalid("`at` is before the impact began"));
    }
    let text = format!("Incident {}", milestone.as_str());
    let entry = NewTimelineEntry::at(Occurred::point(at, Precision::Minute), text);
    Ok(NewTimelineEntry { milestone: Some(milestone), ..entry })
}

#[derive(Deserialize, ToSchema)]
struct SetSeverity {
    #[schema(minimum = 1, maximum = 5)]
    severity: u8,
    #[serde(default)]
    reason: String,
}

async fn set_severity(context: Context, input: SetSeverity) -> Result<Receipt, Problem> {
    Ok(context
        .execute(Command::Incident(IncidentCommand::ChangeSeverity {
            severity: input.severity,
            why: input.reason,
        }))
        .await?
        .into())
}

#[derive(Deserialize, ToSchema)]
struct SetVisibility {
    private: bool,
}

async fn set_visibility(context: Context, input: SetVisibility) -> Result<Receipt, Problem> {
    Ok(context
        .execute(Command::Incident(IncidentCommand::SetVisibility { private: input.private }))
        .await?
        .into())
}

async fn take_over(context: Context, _: NoInput) -> Result<Receipt, Problem> {
    let to = context.actor()?.id.clone();
    Ok(context.execute(Command::Team(TeamCommand::HandOver { to, streams_to: None })).await?.into())
}

#[derive(Serialize, ToSchema)]
pub(super) struct Stream {
    key: String,
    name: String,
    source: Option<String>,
    owner: Option<String>,
}

#[derive(Serialize, ToSchema)]
struct StreamList {
    items: Vec<Stream>,
}

pub(super) fn describe_streams(context: &Context) -> Vec<Stream> {
    let streams = context.state.streams.iter().map(|stream| Stream {
        key: stream.key.to_string(),
        name: stream.name.clone(),
        source: stream.source.clone(),
        owner: stream.owner.as_ref().map(|owner| context.display_name(owner)),
    });
    streams.collect()
}

async fn list_streams(context: Context, _: NoInput) -> Result<StreamList, Problem> {
    Ok(StreamList { items: describe_streams(&context) })
}

#[derive(Deserialize, ToSchema)]
struct OpenStream {
    name: String,
    /// The name of a configured source.
    source: Option<String>,
}

async fn open_stream(
    mut context: Context,
    OpenStream { name, source }: OpenStream,
) -> Result<StreamList, Problem> {
    if let Some(source) = &source {
        check_source(context.engine(), source)?;
    }
    context
        .execute(Command::Team(TeamCommand::OpenStream(NewStream { name, source, owner: None })))
        .await?;
    context.refresh().await?;
    Ok(StreamList { items: describe_streams(&context) })
}

pub(crate) fn check_source(engine: &Engine, name: &str) -> Result<(), Problem> {
    let known: Vec<String> =
        engine.catalog.list_sources(None).into_iter().map(|source| source.name).collect();
    if known.iter().any(|source| source == name) {
        return Ok(());
    }
    let hint = format!("Use one of: {}.", known.join(", "));
    Err(Problem::new(ProblemCode::NotFound, format!("there is no source \"{name}\""), hint))
}

#[derive(Deserialize, ToSchema)]
struct ClaimStream {
    /// The stream's key.
    id: String,
}

async fn claim_stream(context: Context, input: ClaimStream) -> Result<Receipt, Problem> {
    let stream = context.find_stream_key(Some(input.id))?;
    let owner = Some(context.actor()?.id.clone());
    Ok(context.execute(Command::Team(TeamCommand::OwnStream { stream, owner })).await?.into())
}
