//! Carries out one task of the explorer: sends its main request, and then its other parts in rounds.
//!
//! Each round waits for its responses, because the next is planned from them. Patterns take all four:
//!
//! 1. The companion, which samples the baseline.
//! 2. Pages of the rare lines, in as many rounds as they need. If a response was too large, smaller samples are taken instead.
//! 3. The counts of the patterns.
//! 4. The search for the new ones in the week before the baseline.
//!
//! Each request's command ID is derived from the task's, so repeating a command sends nothing twice.

use crate::analyzer::context::IncidentContext;
use crate::parsing::{hold_memory, is_redacted, raw_of, require_reads};
use crate::queries::Queries;
use crate::queries::runs::RunRequest;
use crate::queries::targets::SourceFacts;
use crate::requests::ids;
use evidence::query::Query;
use evidence::time::Window;
use ledger::id::{CommandId, EvidenceId, LedgerId, QuestionId, StreamKey};
use ledger::model::linked_runs::RunLink;
use ledger::model::state::{Progress, State};
use log_explorer::{LogScope, Plan, Planner, Schema};
use service_types::error::ApiError;
use service_types::explore::{LogSearch, Task};
use service_types::records::RunStarted;
use services::caller::Caller;
use std::sync::Arc;
use std::time::Duration;

/// How long a round is awaited, so that a request that never ends cannot hold its job for ever.
pub(super) const MAX_WAIT: Duration = Duration::from_secs(600);

/// A task, and the lines that it is about.
#[derive(Clone)]
pub(crate) struct TaskRequest {
    pub task: Task,
    pub search: LogSearch,
    pub window: Window,
    /// The earlier result that the task supports. Without one, its result is ordinary evidence.
    pub parent: Option<EvidenceId>,
    /// Set if the search is limited to the incident's scope.
    pub scope: Option<LogScope>,
}

/// A task whose main request has been queued or refused.
pub(crate) struct StartedTask {
    pub main: RunStarted,
    pub request: TaskRequest,
    /// Still to be sent.
    companion: Option<Query>,
    pub schema: Schema,
}

/// Who carries out a task, and where. The actor has been authorized.
#[derive(Clone)]
pub(crate) struct Job {
    pub service: Queries,
    pub caller: Caller,
    pub ledger: LedgerId,
    /// As of the request.
    pub state: Arc<State>,
    pub command_id: CommandId,
    pub stream: StreamKey,
    pub source: String,
    /// Whether its result is for "What changed".
    pub is_scan: bool,
    /// The question that its result is collected for.
    pub question: Option<QuestionId>,
}

impl Job {
    pub async fn run(self, request: TaskRequest) -> Result<RunStarted, ApiError> {
        let started = self.start(request).await?;
        self.finish(started).await
    }

    /// Plans the task, and queues its main request.
    pub async fn start(&self, mut request: TaskRequest) -> Result<StartedTask, ApiError> {
        let schema = self.load_schema(&request).await;
        let [onset, ..] = ledger::rules::milestone_times(&self.state).map(|milestone| milestone.at);
        let store = self.open(&self.state);
        // The parts of a scan all have its window.
        if let Some(parent) = request.parent
            && !self.is_scan
            && matches!(request.task, Task::Patterns { .. } | Task::Fields { .. })
            && let Some(active) = log_explorer::find_active_window(&store, parent, onset).await
        {
            request.window = active;
        }
        let planner = Planner {
            search: &request.search,
            window: request.window,
            schema: &schema,
            onset,
            all_indices: &self.list_index_patterns(),
        };
        let Plan { alternatives, companion } =
            require_reads(hold_memory(planner.plan(&store, &request.task))).await?;
        let mut query = self.choose(alternatives).await?;
        if !self.is_scan && request.parent.is_none() {
            query = log_explorer::mark_as_ad_hoc(query);
        }
        let main = self.send(&self.state, query, request.parent, None, &self.command_id).await?;
        Ok(StartedTask { main, request, companion, schema })
    }

    /// Sends the remaining requests of a task, and waits for them. Returns the main request, or the
    /// smaller one that replaced it.
    pub async fn finish(&self, started: StartedTask) -> Result<RunStarted, ApiError> {
        let StartedTask { mut main, request, companion, schema } = started;
        let RunStarted::InLine { evidence: mut result, query } = main.clone() else {
            return Ok(main);
        };
        if request.task.is_standalone() {
            return Ok(main);
        }
        // The later rounds take their windows from the recorded result, so they need no onset.
        let TaskRequest { search, window, parent, .. } = request;
        let planner =
            Planner { search: &search, window, schema: &schema, onset: None, all_indices: &[] };

        let state = self
            .send_round(result, companion.clone().into_iter().collect::<Vec<_>>(), "part")
            .await?;

        // A recording has responses only to the requests of the release that made it.
        let is_live = self.service.sources.is_live_source(&self.source);
        let next_sample = if is_too_large(&state, result)
            && !self.has_new_redactions(&state)
            && let Some(smaller) = log_explorer::shrink_sample(&query)
        {
            let command_id = ids::derive_command(&self.command_id, "smaller");
            main = self.send(&state, smaller, parent, Some(result), &command_id).await?;
            let RunStarted::InLine { evidence, .. } = main else { return Ok(main) };
            result = evidence;
            companion.as_ref().and_then(log_explorer::shrink_sample)
        } else if is_live {
            self.send_pages(&planner, result, state).await?;
            None
        } else {
            hold_memory(planner.plan_remainder(&self.open(&state), result)).await
        };
        let state =
            self.send_round(result, next_sample.into_iter().collect::<Vec<_>>(), "sample").await?;

        let counts = hold_memory(planner.plan_counts(&self.open(&state), result)).await;
        let state = self.send_round(result, counts, "count").await?;

        if is_live && !self.should_stop(&state, result) {
            let source = self.service.sources.find(&self.source);
            let max_hours = source.and_then(|source| source.config().policy.max_window_hours);
            let history =
                hold_memory(planner.plan_history(&self.open(&state), result, max_hours)).await;
            self.send_round(result, history, "history").await?;
        }

        // A reused result may be cited by row numbers that were never stored with it.
        // Storing the rows as they are computed now would point those citations at different rows.
        if !self.state.cited_by.contains_key(&result.into()) {
            self.service.store_view(&self.ledger, result, None).await;
        }
        Ok(main)
    }

    /// Sends the pages of rare lines. A request that is planned again has failed or found nothing new.
    async fn send_pages(
        &self,
        planner: &Planner<'_>,
        result: EvidenceId,
        mut state: Arc<State>,
    ) -> Result<(), ApiError> {
        let mut sent = Vec::new();
        while !self.should_stop(&state, result) {
            let mut pages =
                hold_memory(Box::pin(planner.plan_pages(&self.open(&state), result))).await;
            pages.retain(|page| !sent.contains(page));
            if pages.is_empty() {
                break;
            }
            let round = format!("page-{}", sent.len());
            sent.extend(pages.iter().cloned());
            state = self.send_round(result, pages, &round).await?;
        }
        Ok(())
    }

    /// Sends the pages of a scan's search for settings, each of which is planned from those before.
    pub(crate) async fn search_settings(
        &self,
        request: &TaskRequest,
        schema: &Schema,
        scan: EvidenceId,
    ) -> Result<(), ApiError> {
        let TaskRequest { search, window, .. } = request;
        let planner = Planner { search, window: *window, schema, onset: None, all_indices: &[] };
        let mut state = self.service.incidents.state(&self.ledger).await?;
        for page in 0.. {
            let alternatives =
                hold_memory(planner.plan_settings(&self.open(&state), scan, page)).await;
            if alternatives.is_empty() || page > 0 && self.should_stop(&state, scan) {
                break;
            }
            let query = self.choose(alternatives).await?;
            state = self.send_round(scan, vec![query], &format!("settings-{page}")).await?;
        }
        Ok(())
    }

    /// Sends a scan's searches for Kubernetes events, announced changes and each service's first line.
    pub(crate) async fn search_cluster(
        &self,
        request: &TaskRequest,
        schema: &Schema,
        scan: EvidenceId,
    ) -> Result<(), ApiError> {
        let TaskRequest { search, window, .. } = request;
        let planner = Planner { search, window: *window, schema, onset: None, all_indices: &[] };
        let sources = &self.service.sources;
        let mut searches = planner.plan_cluster();
        // A recording has no response to these.
        if sources.find(&self.source).is_some_and(|source| source.recorded_until().is_none()) {
            searches.extend(planner.plan_announcements(sources.find_changes_query(&self.source)));
        }
        let mut queries = Vec::new();
        for alternatives in searches {
            queries.push(self.choose(alternatives).await?);
        }
        // This empty round waits for the first sample, so that a failing source gets no further
        // requests.
        let state = self.send_round(scan, Vec::new(), "cluster").await?;
        if !self.should_stop(&state, scan) {
            self.send_round(scan, queries, "cluster").await?;
        }
        Ok(())
    }

    /// The stored responses of the incident, as of `state`.
    fn open<'a>(&'a self, state: &'a State) -> IncidentContext<'a> {
        self.service.analyzer.open_context(&self.ledger, state)
    }

    /// The patterns that may stand for all indices. Empty for a stressed source.
    fn list_index_patterns(&self) -> Vec<String> {
        if self.service.sources.is_stressed(&self.source) {
            return Vec::new();
        }
        let allowed = self.service.sources.find_allowed_indices(&self.source).into_iter();
        allowed.chain(["*".to_owned()]).collect()
    }

    /// The first query that the source's policy permits, or else the first, to get its refusal.
    pub async fn choose(&self, alternatives: Vec<Query>) -> Result<Query, ApiError> {
        self.service.sources.refresh_modes().await;
        for query in &alternatives {
            if self.service.find_refusal(&self.state, &self.source, query).await?.is_none() {
                return Ok(query.clone());
            }
        }
        alternatives.into_iter().next().ok_or(ApiError::Missing)
    }

    /// Further requests quote the search and its lines. After a redaction, none is sent, because it
    /// could bring the redacted text back.
    fn has_new_redactions(&self, now: &State) -> bool {
        now.redactions.len() != self.state.redactions.len()
    }

    /// Sends further requests of a result, waits for them and for the result, and returns the state
    /// after that. A part that cannot be sent is left for the result's reader to report. `round` goes
    /// into the command IDs.
    pub(crate) async fn send_round(
        &self,
        result: EvidenceId,
        queries: Vec<Query>,
        round: &str,
    ) -> Result<Arc<State>, ApiError> {
        let state = self.service.incidents.state(&self.ledger).await?;
        let mut awaited = vec![result];
        if !self.has_new_redactions(&state) {
            for (position, query) in queries.into_iter().enumerate() {
                let command_id =
                    ids::derive_command(&self.command_id, &format!("{round}-{position}"));
                let sent = self.send(&state, query, Some(result), None, &command_id).await;
                if let Ok(RunStarted::InLine { evidence, .. }) = sent {
                    awaited.push(evidence);
                }
            }
        }
        // Holding the state while waiting would keep an outdated copy in memory.
        drop(state);
        let have_ended = |state: &State| {
            let has_ended =
                |id| state.find_run(id).is_some_and(|run| run.progress != Progress::Pending);
            awaited.iter().copied().all(has_ended)
        };
        self.service
            .incidents
            .wait_until(&self.ledger, &have_ended, self.service.tasks.deadline(MAX_WAIT))
            .await
    }

    /// A request that supports `parent` is sent once, and a refusal of it is not recorded. `original`
    /// is the result that it replaces.
    async fn send(
        &self,
        state: &State,
        query: Query,
        parent: Option<EvidenceId>,
        original: Option<EvidenceId>,
        command_id: &CommandId,
    ) -> Result<RunStarted, ApiError> {
        if let Some(parent) = parent {
            if let Some(evidence) = find_earlier_run(state, parent, &query) {
                return Ok(RunStarted::InLine { evidence, query });
            }
            if let Some(refusal) = self.service.find_refusal(state, &self.source, &query).await? {
                return Ok(RunStarted::NotSent { reason: refusal.reason, offers: Vec::new() });
            }
        }
        let request = RunRequest {
            question: if parent.is_none() { self.question } else { None },
            link: parent.map(RunLink::ProbeOf),
            original,
            ..RunRequest::new(self.stream.clone(), self.source.clone(), query)
        };
        self.service.enqueue(&self.caller, (&self.ledger, state), command_id, request).await
    }
}

/// Whether the response to a request, or to one of its probes, was too large to read.
fn is_too_large(state: &State, result: EvidenceId) -> bool {
    let is_own = |id| id == result || state.find_link(id) == Some(RunLink::ProbeOf(result));
    let own = state.evidence.range(result..).filter(|(id, _)| is_own(**id));
    let mut failures = own.filter_map(|(_, record)| record.summary()?.reason.as_ref());
    failures.any(|failure| failure.code == "too_large")
}

/// The same request among those that support `parent`, unless it failed or was redacted.
fn find_earlier_run(state: &State, parent: EvidenceId, query: &Query) -> Option<EvidenceId> {
    let mut supporting = log_explorer::list_supporting(state, parent);
    let earlier =
        supporting.find(|(id, run)| run.query == *query && !is_result_redacted(state, *id));
    earlier.map(|(id, _)| id)
}

/// Stored rows are redacted along with their result, and sometimes without it, so they are checked
/// if there are any.
fn is_result_redacted(state: &State, result: EvidenceId) -> bool {
    let id = state.find_stored_rows(result).unwrap_or(result);
    let raw = state.evidence.get(&id).and_then(|record| raw_of(record));
    raw.is_some_and(|raw| is_redacted(state, &raw.body))
}
