//! Implements [`QueryService`].

use super::Queries;
use super::comparison::{self, move_window};
use super::explore::apply_to_result;
use super::explore::job::{Job, TaskRequest};
use super::runs::{RunRequest, source_of};
use super::tool_form::arguments::parse_arguments;
use super::tool_form::fill_form;
use super::tool_form::schema::list_parameters;
use crate::failed;
use crate::parsing::{StoredEvidence, hold_memory, require_reads};
use crate::requests::actors::signed_in;
use crate::requests::refusal::refuse;
use crate::tasks::spawn_blocking;
use crate::traps::describe;
use crate::traps::save::list_cited_runs;
use crate::traps::warn::describe_warning;
use async_trait::async_trait;
use evidence::import::paste::Pasted;
use evidence::query::mcp::ToolCall;
use evidence::query::{Query, SourceKind};
use evidence::reading::{Data, Reason};
use futures::future::join_all;
use ledger::access::authorization::{Act, may};
use ledger::id::{CommandId, EvidenceId, QuestionId, RetractionId, Slug, StreamKey};
use ledger::model::command::{Command, CommandResult, EvidenceCommand};
use ledger::model::linked_runs::RunLink;
use ledger::model::refusal::{Refusal, RefusalKind};
use ledger::model::state::State;
use ledger::model::trap::{SavedTrap, TrapCommand};
use ledger::text::one_line;
use service_types::error::ApiError;
use service_types::explore::{Exploration, ExploreRequest, LogQuery, Scope, Task};
use service_types::metrics::{MetricEntry, MetricListing, MetricSearch};
use service_types::records::{
    ParsedPaste, ResultContent, ResultView, RunForm, RunStarted, SourceStatus,
};
use service_types::restrictions::SourceRestriction;
use service_types::results::{BaselineWindow, ComparisonView, HistogramView};
use service_types::tools::{ToolForm, TypedArgument};
use service_types::traps::{DraftQuery, TrapList, TrapSuggestion, TrapWarning};
use services::QueryService;
use services::caller::Session;
use sources::{CompletionItem, CompletionRequest};
use std::time::Duration;
use traps::{QueryResult, Tree, suggest_pattern};

const MAX_LISTED_METRICS: usize = 100;

/// Each label takes a request.
const MAX_LISTED_LABELS: usize = 20;

const MAX_LISTED_VALUES: usize = 12;

/// The page waits no longer for the list of tools. The request goes on, and fills the cache.
const MAX_PAGE_DELAY: Duration = Duration::from_millis(1_500);

const SUGGESTED_WARNING_CHARS: usize = 190;

#[async_trait]
impl QueryService for Queries {
    async fn list_source_statuses(&self, session: &Session) -> Result<Vec<SourceStatus>, ApiError> {
        self.access.require_admin(session)?;
        let mut statuses = Vec::new();
        for source in self.catalog.list_sources(None) {
            statuses.push(SourceStatus {
                url: self.sources.find(&source.name).ok_or(ApiError::Missing)?.address(),
                pending_queries: self.sources.list_queue(&source.name).len(),
                restriction: self.explain_restriction(session, &source.name).await?,
                source,
            });
        }
        Ok(statuses)
    }

    async fn load_restriction(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
    ) -> Result<SourceRestriction, ApiError> {
        let (_, state) = self.access.authorize_incident(session, slug).await?;
        match &state.stream(stream).ok_or(ApiError::Missing)?.source {
            Some(source) => self.explain_restriction(session, source).await,
            None => Ok(SourceRestriction::default()),
        }
    }

    async fn lift_restrictions(&self, session: &Session, source: &str) -> Result<(), ApiError> {
        self.access.require_admin(session)?;
        self.lift_all_restrictions(&signed_in(session)?.actor.id, source).await
    }

    async fn check_sources(&self, session: &Session) -> Result<(), ApiError> {
        self.access.require_admin(session)?;
        let sources = self.sources.list().iter();
        join_all(sources.map(|source| self.sources.probe(&source.config().name))).await;
        Ok(())
    }

    async fn refresh_timeline_feed(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        first: EvidenceId,
    ) -> Result<CommandResult, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        self.feed_timeline(&session.caller()?, (&ledger, &state), &command_id, first).await
    }

    async fn explore(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        ExploreRequest { scope, task }: ExploreRequest,
        question: Option<QuestionId>,
        is_scoped: bool,
    ) -> Result<RunStarted, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let caller = session.caller()?;
        let stream = match &scope {
            Scope::Stream(stream, _) => stream.clone(),
            Scope::Result(id) => state.evidence.get(id).ok_or(ApiError::Missing)?.stream.clone(),
        };
        self.access.authorize_lookup(&state, &caller, &stream).await?;
        let source = source_of(&state, &stream)?;
        let needs_scope = is_scoped && matches!(scope, Scope::Stream(..));
        let mut request = match scope {
            Scope::Stream(_, query) => {
                let (search, window) = self.resolve_log_query(session, &state, &source, query)?;
                TaskRequest { task, search, window, parent: None, scope: None }
            }
            Scope::Result(id) => apply_to_result(&state, id, task)?,
        };
        let job = Job {
            service: self.clone(),
            caller,
            ledger,
            state,
            command_id: command_id.clone(),
            stream,
            source,
            is_scan: false,
            question,
        };
        if needs_scope {
            request.scope = job.translate_scope(&job.state.scope(), &request).await;
        }
        // It is spawned, so that the later requests follow even if the client disconnects.
        self.tasks.spawn("log_exploration", job.run(request)).await.map_err(failed)?
    }

    async fn read_exploration(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        evidence: EvidenceId,
    ) -> Result<Exploration, ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        let stored = StoredEvidence { blobs: self.bodies.as_ref(), ledger: &ledger, state };
        require_reads(hold_memory(log_explorer::read(&stored, evidence))).await
    }

    async fn explore_file(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        file: EvidenceId,
        query: LogQuery,
        task: Task,
    ) -> Result<Exploration, ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        if state.find_run(file).is_some_and(|run| run.query.ask.is_tool_call()) {
            return self.explore_reply(session, (&ledger, state), file, query, task).await;
        }
        self.explore_uploaded_log(session, (&ledger, state), file, query, task).await
    }

    async fn run_query(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        mut form: RunForm,
    ) -> Result<RunStarted, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        self.times.convert_local_range(session, &state, &mut form.from, &mut form.to)?;
        self.run_from_page(&session.caller()?, (&ledger, &state), &command_id, form).await
    }

    async fn cancel_query(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        evidence: EvidenceId,
    ) -> Result<(), ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        self.cancel(&session.caller()?, &ledger, &command_id, evidence).await
    }

    /// Queues the query of `evidence` again, as its baseline or, over the same window, as a rerun.
    async fn run_baseline(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        evidence: EvidenceId,
        window: &BaselineWindow,
    ) -> Result<RunStarted, ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        let caller = &session.caller()?;
        let original =
            &self.authorize_repeat(&state, caller, evidence, comparison::OPERATION).await?.query;
        let mut request = RunRequest::beside(&state, evidence, original.clone())?;
        if *window == BaselineWindow::Same {
            request.rerun_of = Some(evidence);
        } else {
            let times = self.times.query_times(session, &state);
            request.query.window = move_window(original, window, &times, self.clock.now())?;
            request.link = Some(RunLink::BaselineOf(evidence));
        }
        self.enqueue(caller, (&ledger, &state), command_id, request).await
    }

    async fn diagnose_empty(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        evidence: EvidenceId,
    ) -> Result<(), ApiError> {
        self.diagnose(session, slug, command_id, evidence).await.map(drop)
    }

    async fn list_recorded_queries(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
    ) -> Result<Vec<Query>, ApiError> {
        let (_, state, _) = self.access.authorize_read(session, slug).await?;
        let source = state.stream(stream).and_then(|stream| stream.source.as_deref());
        Ok(source.map(|name| self.sources.list_recorded_queries(name)).unwrap_or_default())
    }

    async fn browse_metrics(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        MetricSearch { text, metric, from, to }: MetricSearch,
    ) -> Result<MetricListing, ApiError> {
        let source = self.authorize_completion(session, slug, stream).await?;
        let (_, state, _) = self.access.authorize_read(session, slug).await?;
        let to = if to.trim().is_empty() { "now" } else { to.as_str() };
        let times = self.times.query_times(session, &state);
        let window =
            (!from.trim().is_empty()).then(|| times.parse_window(&from, to)).transpose()?;
        let refuse = |reason: Reason| {
            let what = "could not list the metrics";
            ApiError::from(Refusal::new(RefusalKind::Invalid, what, reason.what, reason.todo))
        };
        if metric.is_empty() {
            let lookup =
                self.sources.browse(&source, CompletionRequest::MetricNames, &text, window);
            let metrics = lookup.await.map_err(refuse)?;
            let total = metrics.len();
            let entries = metrics.into_iter().take(MAX_LISTED_METRICS).map(|item| MetricEntry {
                name: item.name,
                help: item.detail,
                ..MetricEntry::default()
            });
            return Ok(MetricListing { entries: entries.collect(), total });
        }
        let request = CompletionRequest::LabelNames { metric: metric.clone() };
        let mut labels = self.sources.browse(&source, request, "", window).await.map_err(refuse)?;
        labels.retain(|label| label.name != "__name__");
        let mut listing = MetricListing { entries: Vec::new(), total: labels.len() };
        for CompletionItem { name, .. } in labels.into_iter().take(MAX_LISTED_LABELS) {
            let (label, metric) = (name.clone(), metric.clone());
            let request = CompletionRequest::LabelValues { label, metric, series: String::new() };
            let found = self.sources.browse(&source, request, "", window).await.map_err(refuse)?;
            let total_values = found.len();
            let values = found.into_iter().take(MAX_LISTED_VALUES).map(|item| item.name).collect();
            listing.entries.push(MetricEntry { name, help: String::new(), values, total_values });
        }
        Ok(listing)
    }

    /// `text` is a call or a tool's name. Without one, the first tool is chosen.
    async fn load_tool_form(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        text: &str,
    ) -> Result<ToolForm, ApiError> {
        let source = self.authorize_completion(session, slug, stream).await?;
        let mut form = ToolForm::default();
        form.tools = self.sources.find(&source).ok_or(ApiError::Missing)?.allowed_tools().to_vec();
        form.chosen = match ToolCall::split(text) {
            ("", _) => form.tools.first().ok_or(ApiError::Missing)?.clone(),
            (name, _) => name.to_owned(),
        };
        let (service, name) = (self.clone(), form.chosen.clone());
        let lookup = self
            .tasks
            .spawn("tool_listing", async move { service.find_tool(&source, &name).await });
        let tool = match self.tasks.timeout(MAX_PAGE_DELAY, lookup).await {
            Ok(finished) => finished.map_err(failed)?,
            Err(_) => Err("the source has not listed its tools yet".to_owned()),
        };
        form.obstacle = tool.and_then(|tool| fill_form(&mut form, &tool, text)).err();
        Ok(form)
    }

    /// Returns the text of the call.
    async fn write_tool_call(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        tool: &str,
        typed: &[TypedArgument],
    ) -> Result<String, ApiError> {
        let source = self.authorize_completion(session, slug, stream).await?;
        let tool = self.find_tool(&source, tool).await.map_err(|cause| {
            refuse("could not call the tool", cause, "Try again, or write the call as text.")
        })?;
        let typed = typed.iter().map(|argument| (argument.name.as_str(), argument.value.as_str()));
        let arguments = parse_arguments(&list_parameters(&tool.input_schema), typed)?;
        Ok(ToolCall::new(&tool.name, arguments).to_string())
    }

    async fn parse_paste(
        &self,
        session: &Session,
        slug: Option<&Slug>,
        text: &str,
    ) -> Result<ParsedPaste, ApiError> {
        signed_in(session)?;
        let state = match slug {
            Some(slug) => Some(self.access.authorize_read(session, slug).await?.1),
            None => None,
        };
        let stream_of = |source: &Option<String>| {
            let state = state.as_ref()?;
            let source = source.as_ref()?;
            state
                .streams
                .iter()
                .find(|stream| stream.source.as_ref() == Some(source))
                .map(|stream| stream.key.clone())
        };
        Ok(match self.translate_paste(session, text.to_owned()).await? {
            Pasted::Query { source, query, note } => ParsedPaste::Query {
                stream: stream_of(&source),
                source,
                query: Box::new(query),
                notes: note,
            },
            Pasted::Alert { title, onset, labels, query, source } => {
                let (stream, query) = (stream_of(&source), query.map(Box::new));
                ParsedPaste::Alert {
                    title,
                    onset,
                    labels: labels.into_iter().collect(),
                    source,
                    stream,
                    query,
                }
            }
            Pasted::Link { url, why } => ParsedPaste::Link { url, why },
            Pasted::Text => ParsedPaste::Text,
        })
    }

    async fn load_result(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
    ) -> Result<ResultView, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let view = self.results.result(&ledger, &state, evidence, &slug.0).await?;
        Ok(match self.read_code_reference(session, &state, evidence).await? {
            Some((Data::Lines { total, lines }, sentence)) => {
                let holds = ResultContent::Lines { lines, total, zoned: true };
                ResultView { holds, sentence, ..view }
            }
            _ => view,
        })
    }

    async fn read_comparison(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
        baseline: EvidenceId,
    ) -> Result<ComparisonView, ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        Ok(self.compare_results(&ledger, &state, evidence, baseline).await?.to_view())
    }

    async fn read_histogram(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
    ) -> Result<Option<HistogramView>, ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        self.results.load_histogram(&ledger, &state, evidence).await
    }

    /// Lists the traps that apply to an incident in `state`, including muted ones.
    async fn list_traps(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
    ) -> Result<TrapList, ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        let known = self.traps.load_traps(&ledger, state).await?;
        let share = Command::Evidence(EvidenceCommand::Trap(TrapCommand::Share {
            retraction: RetractionId(1),
            shared: true,
        }));
        let may_share = may(state, &signed_in(session)?.actor, Act::Write(&share)).is_ok();
        Ok(TrapList {
            traps: known.iter().map(|known| describe(known, session, state)).collect(),
            can_share: may_share && !state.is_private(),
        })
    }

    /// Contacts no source. A query that does not parse has no warnings.
    async fn check_draft(
        &self,
        session: &Session,
        slug: &Slug,
        draft: DraftQuery,
    ) -> Result<Vec<TrapWarning>, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let traps = self.traps.load_active_traps(&ledger, &state).await?;
        let check = move || {
            let tree = Tree::parse(draft.language.parse().ok()?, &draft.text, draft.step_secs)?;
            let raised =
                traps.iter().filter(|known| known.trap.is_raised(&tree, QueryResult::Unknown));
            Some(raised.map(|known| describe_warning(&known.trap, Some(&tree))).collect::<Vec<_>>())
        };
        Ok(spawn_blocking(check).await.map_err(failed)?.unwrap_or_default())
    }

    async fn read_trap_warnings(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
    ) -> Result<Vec<TrapWarning>, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        self.traps.list_trap_warnings(&ledger, &state, evidence).await
    }

    /// Returns the saved trap, or one derived from the retracted claim's query.
    async fn suggest_trap(
        &self,
        session: &Session,
        slug: &Slug,
        retraction: RetractionId,
    ) -> Result<TrapSuggestion, ApiError> {
        let (_, state) = self.access.authorize_incident(session, slug).await?;
        let reason = &state.retractions.get(&retraction).ok_or(ApiError::Missing)?.why;
        let run = list_cited_runs(&state, retraction).first().copied();
        let query = run.map(|run| &run.query.ask);
        let trap = state.traps.find_saved(retraction).cloned().unwrap_or_else(|| SavedTrap {
            retraction,
            // A trap has no other languages, so the form opens on searches for a query in any other.
            kind: query.map_or(SourceKind::Prometheus, |query| {
                query.source_kind().unwrap_or(SourceKind::Search)
            }),
            pattern: query
                .and_then(Tree::from_query)
                .as_ref()
                .and_then(suggest_pattern)
                .unwrap_or_default(),
            replacement: String::new(),
            only_if_empty: false,
            warning: one_line(reason, SUGGESTED_WARNING_CHARS),
            explanation: String::new(),
        });
        Ok(TrapSuggestion { trap, query: query.map(|query| query.entered_text().to_string()) })
    }
}
