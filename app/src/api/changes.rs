//! The endpoints of the What changed page.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

use super::codec::Text;
use crate::markup::fragments::ScopeLines;
use evidence::time::{Micros, Window};
use ledger::id::{CommandId, EvidenceId, QuestionId, Slug, StreamKey};
use ledger::model::command::CommandResult;
use ledger::model::state::{Progress, State};
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::alerts::AlertChart;
use service_types::changes::{ChangesView, NAME, ServicesView};
use service_types::error::ApiError;
use service_types::records::{Page, SourceDescription};
use views::header::Me;

#[cfg(feature = "ssr")]
use super::request::{execute, incident_times, invalid, parse_optional_window, request_context};
#[cfg(feature = "ssr")]
use ledger::model::command::{
    AlertCommand, Command, EvidenceCommand, QuestionCommand, TeamCommand,
};
#[cfg(feature = "ssr")]
use ledger::model::linked_runs::AnalysisRequest;
#[cfg(feature = "ssr")]
use ledger::model::refusal::{Refusal, RefusalKind};
#[cfg(feature = "ssr")]
use service_types::analyses::{Params, QueryRequest};
#[cfg(feature = "ssr")]
use service_types::changes::{INCIDENT_SCOPE, SCOPE_OPTION, Windows};
#[cfg(feature = "ssr")]
use service_types::records::RunStarted;
#[cfg(feature = "ssr")]
use services::batch::Batch;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ChangesPage {
    pub view: ChangesView,
    pub services: ServicesView,
    pub alert: Option<AlertChart>,
    pub shared: SharedState,
    #[serde(default)]
    pub scope: ScopeLines,
}

/// The part of the page that follows from the incident's events alone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SharedState {
    /// The streams whose source has metrics or logs.
    pub streams: Vec<ScanStream>,
    /// The streams whose source has code, with its name.
    pub code_streams: Vec<(StreamKey, String)>,
    pub dismissed: Vec<String>,
    pub can_start_solo: bool,
    /// Changes when anyone starts or cancels a scan.
    pub pending_queries: Vec<EvidenceId>,
    #[serde(default)]
    pub is_first_look_running: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScanStream {
    pub key: StreamKey,
    pub name: String,
    pub source: String,
    pub has_metrics: bool,
    pub has_logs: bool,
    pub has_owner: bool,
    /// The open question that asks it for a scan.
    pub request: Option<(QuestionId, Option<Window>)>,
}

impl SharedState {
    pub(crate) fn new(state: &State, sources: &[SourceDescription]) -> Self {
        let streams = state.streams.iter().filter_map(|stream| {
            let source = sources.iter().find(|card| stream.source.as_ref() == Some(&card.name))?;
            let kind = source.descriptor();
            let request = state.questions.values().find(|question| {
                question.stream == stream.key
                    && state.is_open(question)
                    && state
                        .find_analysis_request(question)
                        .is_some_and(|request| request.analysis == NAME)
            });
            let [has_logs, has_traces] =
                ["dsl", service_types::traces::NAME].map(|key| kind.find_language(key).is_some());
            (kind.has_metrics() || has_logs || has_traces).then(|| ScanStream {
                key: stream.key.clone(),
                name: stream.name.clone(),
                source: source.name.clone(),
                has_metrics: kind.has_metrics(),
                has_logs,
                has_owner: stream.owner.is_some(),
                request: request.map(|question| (question.id, question.window)),
            })
        });
        let pending = state.evidence.values().filter(|record| {
            record.run().is_some_and(|run| matches!(run.progress, Progress::Pending))
        });
        Self {
            streams: streams.collect(),
            code_streams: list_code_streams(state, sources),
            dismissed: state.list_dismissed_leads().map(str::to_owned).collect(),
            can_start_solo: ledger::access::team::can_start_solo(state),
            pending_queries: pending.map(|record| record.id).collect(),
            is_first_look_running: state.is_first_look_running(),
        }
    }

    /// Whether the viewer's comparison scans `stream`. A scan takes a stream that has no owner, so an
    /// investigator who has a stream of their own leaves the free ones to others.
    pub(crate) fn is_scanned_by(&self, me: &Me, stream: &ScanStream) -> bool {
        let has_own = || self.streams.iter().any(|other| me.owns.contains(&other.key));
        me.asks.contains(&stream.key) && (stream.has_owner || me.coordinates || !has_own())
    }
}

/// Reads the leads of the scans stored as of `at`.
#[server(name = ReadChanges, prefix = "/rpc", endpoint = "changes", input = GetUrl, output = Text)]
pub async fn read_changes(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<ChangesPage>, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    let params = Params::default();
    let result = backend.analyses.analyze(&session, &slug, &snapshot.state, NAME, &params).await?;
    let unreadable = |detail| ApiError::Unreached { detail };
    let view = super::codec::from_json(&result.details).map_err(unreadable)?;
    let services = super::codec::from_json(&result.details).map_err(unreadable)?;
    // The leads must stay readable when the alert's chart is not.
    let alert =
        backend.alerts.load_alert_chart(&session, &slug, &snapshot.state).await.unwrap_or_default();
    let shared = SharedState::new(&snapshot.state, &snapshot.frame.sources);
    let earlier = at.map(|_| &*snapshot.state);
    let scope = super::scope::draw_scope_lines(backend.as_ref(), &session, &slug, earlier);
    let scope = scope.await.unwrap_or_default();
    Ok(Page { frame: snapshot.frame, view: ChangesPage { view, services, alert, shared, scope } })
}

/// Scans each source of the caller's streams. `how` may also be `solo` or `take`, to first take the
/// streams without an owner, or `ask`, to ask the other streams, or only `stream`, for a scan.
///
/// `window` is empty for the default, `recent` or `custom`. `baseline` is empty, `yesterday`,
/// `last_week` or `custom`. `scope` is `incident`, or empty for all that `matchers` and `narrower` select.
#[server(prefix = "/rpc", endpoint = "find-changes")]
pub async fn find_changes(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] how: String,
    #[server(default)] stream: String,
    #[server(default)] window: String,
    #[server(default)] from: String,
    #[server(default)] to: String,
    #[server(default)] baseline: String,
    #[server(default)] healthy_from: String,
    #[server(default)] healthy_to: String,
    #[server(default)] matchers: String,
    #[server(default)] narrower: Vec<String>,
    #[server(default)] scope: String,
) -> Result<(), ApiError> {
    let (from, to) = match window.as_str() {
        "" => Default::default(),
        "recent" => ("now-15m".to_owned(), "now".to_owned()),
        "custom" => (from, to),
        _ => return Err(invalid("read the window", "it must be empty, recent or custom")),
    };
    let mut options = match baseline.as_str() {
        "" => Vec::new(),
        "custom" => vec![("healthy_from", healthy_from), ("healthy_to", healthy_to)],
        _ => vec![("baseline", baseline)],
    };
    options.extend((!scope.is_empty()).then_some((SCOPE_OPTION, scope)));
    let options =
        Params(options.into_iter().map(|(name, value)| (name.to_owned(), value)).collect());
    let matchers = std::iter::once(matchers).chain(narrower).filter(|text| !text.trim().is_empty());
    let matchers = matchers.collect::<Vec<_>>().join(",");
    let request = QueryRequest { stream: StreamKey(stream), from, to, matchers, options };
    let (commands, saved) = match how.as_str() {
        "" => return run_scans(&slug, &command_id, request).await,
        "ask" => return ask_for_scans(&slug, command_id, request).await,
        "solo" => (vec![Command::Team(TeamCommand::StartSolo)], "Solo mode has started."),
        "take" => (plan_taking_streams(&slug).await?, "The streams are now yours."),
        _ => return Err(invalid("compare", "`how` must be empty, solo, take or ask")),
    };
    // Only a stream's owner can start a scan, so the scan's other checks come after the write.
    let baseline = ["healthy_from", "healthy_to"].map(|name| request.options.get(name));
    for [from, to] in [[request.from.clone(), request.to.clone()], baseline] {
        if !from.trim().is_empty() {
            parse_optional_window(&from, &to, &incident_times(&slug).await?)?;
        }
    }
    let saved = (!commands.is_empty()).then_some(saved);
    execute(slug.clone(), derive_id(&command_id, &how), commands).await?;
    run_scans(&slug, &command_id, request).await.map_err(|error| match (error, saved) {
        (ApiError::Refused { refusal }, Some(saved)) => {
            Refusal { todo: format!("{saved} {}", refusal.todo), ..refusal }.into()
        }
        (error, _) => error,
    })
}

/// Hides a lead from everyone, or shows it again.
#[server(prefix = "/rpc", endpoint = "dismiss-lead")]
pub async fn dismiss_lead(
    slug: Slug,
    command_id: CommandId,
    key: String,
    #[server(default)] restore: bool,
) -> Result<CommandResult, ApiError> {
    execute(
        slug,
        command_id,
        Command::Alert(AlertCommand::DismissLead { key, is_dismissed: !restore }),
    )
    .await
}

/// The ID of one of a form's commands, which is the same on a retry.
#[cfg(feature = "ssr")]
fn derive_id(form: &CommandId, part: impl std::fmt::Display) -> CommandId {
    CommandId(format!("{:.60}-{part}", form.0))
}

/// One stream for each source, of those that the caller scans or of the others.
#[cfg(feature = "ssr")]
async fn list_streams(slug: &Slug, is_own: bool) -> Result<Vec<ScanStream>, ApiError> {
    let snapshot = super::load_snapshot(slug, None).await?;
    let shared = SharedState::new(&snapshot.state, &snapshot.frame.sources);
    let mut streams = shared.streams.clone();
    streams.retain(|stream| shared.is_scanned_by(&snapshot.frame.header.me, stream) == is_own);
    streams.sort_by_key(|stream| (!stream.has_metrics, stream.source.clone(), !stream.has_owner));
    streams.dedup_by(|a, b| a.source == b.source);
    Ok(streams)
}

#[cfg(feature = "ssr")]
async fn plan_taking_streams(slug: &Slug) -> Result<Vec<Command>, ApiError> {
    let me = super::load_snapshot(slug, None).await?.frame.me.actor.id;
    let mut streams = list_streams(slug, true).await?;
    streams.extend(list_streams(slug, false).await?);
    let free = streams.into_iter().filter(|stream| !stream.has_owner);
    let take = |stream: ScanStream| {
        Command::Team(TeamCommand::OwnStream { stream: stream.key, owner: Some(me.clone()) })
    };
    Ok(free.map(take).collect())
}

/// Scans the incident's scope in the caller's streams. Without `windows`, the default ones apply.
#[cfg(feature = "ssr")]
pub(super) async fn scan_scope(slug: &Slug, windows: Option<Windows>) -> Result<(), ApiError> {
    let mut request = QueryRequest {
        stream: StreamKey(String::new()),
        from: String::new(),
        to: String::new(),
        matchers: String::new(),
        options: Params([(SCOPE_OPTION.to_owned(), INCIDENT_SCOPE.to_owned())].into()),
    };
    if let Some(Windows { baseline, incident }) = windows {
        (request.from, request.to) = (incident.start.rfc3339(), incident.end.rfc3339());
        let edges = [("healthy_from", baseline.start), ("healthy_to", baseline.end)];
        request.options.0.extend(edges.map(|(name, at)| (name.to_owned(), at.rfc3339())));
    }
    let command_id = CommandId(super::load_snapshot(slug, None).await?.frame.command_seed);
    run_scans(slug, &command_id, request).await
}

/// A source that refuses its scan does not stop the others.
#[cfg(feature = "ssr")]
async fn run_scans(
    slug: &Slug,
    command_id: &CommandId,
    form: QueryRequest,
) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    let streams = list_streams(slug, true).await?;
    if streams.is_empty() {
        let why = "you may query no stream with metrics or logs";
        let hint = "Ask a stream's owner.";
        return Err(Refusal::new(RefusalKind::Forbidden, "could not compare", why, hint).into());
    }
    let mut outcome = Ok(());
    for (index, stream) in streams.into_iter().enumerate() {
        let matchers = if stream.has_metrics { form.matchers.clone() } else { String::new() };
        let request = QueryRequest { stream: stream.key, matchers, ..form.clone() };
        let id = derive_id(command_id, index);
        let runs = backend.analyses.run_analysis_queries(&session, slug, &id, NAME, request);
        for run in runs.await? {
            if let RunStarted::NotSent { reason, .. } = run {
                let what = format!("could not scan {}", stream.name);
                let refusal = Refusal::new(RefusalKind::Conflict, what, reason.what, reason.todo);
                outcome = Err(refusal.into());
            }
        }
    }
    outcome
}

#[cfg(feature = "ssr")]
async fn ask_for_scans(
    slug: &Slug,
    command_id: CommandId,
    form: QueryRequest,
) -> Result<(), ApiError> {
    let window = parse_optional_window(&form.from, &form.to, &incident_times(slug).await?)?;
    let mut settings = form.options.0;
    settings.insert("matchers".to_owned(), form.matchers);
    settings.retain(|_, value| !value.is_empty());
    let request = AnalysisRequest::new(NAME, settings);
    let describe =
        |(name, value): (&String, &String)| format!(", `{name}: {}`", value.replace('`', "'"));
    let text = format!(
        "What changed? Compare the incident with a baseline on the What changed page (analysis `{NAME}`{}).",
        request.settings.iter().map(describe).collect::<String>()
    );
    let mut streams = list_streams(slug, false).await?;
    streams.retain(|stream| {
        stream.request.is_none() && (form.stream.0.is_empty() || form.stream == stream.key)
    });
    let ask = |stream: ScanStream| {
        Command::Question(QuestionCommand::Ask {
            stream: stream.key,
            text: text.clone(),
            window,
            component: None,
            metric: None,
        })
    };
    let questions = streams.into_iter().map(ask).collect();
    let batch = Batch::with_dependents(questions, move |created| {
        let name = |item| {
            Command::Evidence(EvidenceCommand::NameAnalysis { item, request: request.clone() })
        };
        created.iter().copied().map(name).collect()
    });
    execute(slug.clone(), command_id, batch).await.map(drop)
}

/// The streams whose source has code, with its name.
pub(crate) fn list_code_streams(
    state: &State,
    sources: &[SourceDescription],
) -> Vec<(StreamKey, String)> {
    let streams = state.streams.iter().filter_map(|stream| {
        let source = sources.iter().find(|card| stream.source.as_ref() == Some(&card.name))?;
        source.descriptor().has_code().then(|| (stream.key.clone(), source.name.clone()))
    });
    streams.collect()
}
