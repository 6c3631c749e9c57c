//! Finds what the requests of a task need to know about their index: its fields, and how the
//! incident's scope is written in them.

use super::job::{Job, TaskRequest};
use crate::queries::Queries;
use crate::queries::runs::{find_initiator, source_of};
use crate::queries::targets::SourceFacts;
use crate::requests::ids;
use evidence::query::Query;
use evidence::time::Window;
use ledger::id::{LedgerId, StreamKey};
use ledger::rules::scope::Scope;
use log_explorer::{LogScope, Schema, ScopeSurvey};
use service_types::error::ApiError;
use service_types::explore::{Baseline, LogSearch, Selection, Task};
use services::caller::Caller;
use sources::{QueryRequest, ScanStep};

/// An automatic baseline and the search for changes lie within this time before a window.
const LEAD_IN_SECS: i64 = 86_400;

impl Queries {
    /// Translates a scope for a search that is no task of the explorer. `caller` must be authorized already.
    pub async fn translate_log_scope(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        stream: &StreamKey,
        scope: &Scope,
        window: Window,
    ) -> Result<Option<LogScope>, ApiError> {
        let state = self.incidents.state(ledger).await?;
        let source = source_of(&state, stream)?;
        let card = self.catalog.find_source(&source)?;
        let search =
            LogSearch { index: card.index, time_field: card.time_field, ..LogSearch::default() };
        let task = Task::Patterns { baseline: Baseline::Window(window) };
        let request = TaskRequest { task, search, window, parent: None, scope: None };
        let job = Job {
            service: self.clone(),
            caller: caller.clone(),
            ledger: ledger.clone(),
            state,
            command_id: ids::command(),
            stream: stream.clone(),
            source,
            is_scan: false,
            question: None,
        };
        Ok(Box::pin(job.translate_scope(scope, &request)).await)
    }
}

impl Job {
    /// The fields of the indices that have lines for the task. Empty if the source has never listed
    /// them. Requests then take forms that work for most fields.
    pub(super) async fn load_schema(&self, request: &TaskRequest) -> Schema {
        let TaskRequest { task, search, window, scope, .. } = request;
        let mut period = Window { start: window.start.plus_secs(-LEAD_IN_SECS), ..*window };
        if let Task::Patterns { baseline: Baseline::Window(baseline) }
        | Task::Fields { selection: Selection::Window(Baseline::Window(baseline)) } = task
        {
            period.start = period.start.min(baseline.start);
            period.end = period.end.max(baseline.end);
        }
        let sources = &self.service.sources;
        let (index, time_field) = (&search.index, &search.time_field);
        let fields = sources.list_fields_within(&self.source, index, time_field, period).await;
        let fields = fields.unwrap_or_else(|_| sources.recall_fields(&self.source, index));
        Schema::new(fields.into_iter().map(|field| (field.name, field.detail)))
            .with_roles(sources.roles(&self.source))
            .with_scope(scope.clone())
    }

    /// `None` if the scope selects everything, and for a recording, which has only its own requests.
    pub(crate) async fn translate_scope(
        &self,
        scope: &Scope,
        request: &TaskRequest,
    ) -> Option<LogScope> {
        if !scope.is_selective() || !self.service.sources.is_live_source(&self.source) {
            return None;
        }
        let schema = self.load_schema(request).await;
        let survey = ScopeSurvey::new(scope, &request.search, &schema);
        if !self.is_scan
            && let Some(known) = survey.recall(&self.state, &self.source)
        {
            return Some(known);
        }
        let response = self.send_survey(survey.plan(request.window)).await;
        Some(survey.finish(response.as_deref()))
    }

    async fn send_survey(&self, alternatives: Vec<Query>) -> Option<Vec<u8>> {
        let query = self.choose(alternatives).await.ok()?;
        if self.service.find_refusal(&self.state, &self.source, &query).await.ok()?.is_some() {
            return None;
        }
        let request = QueryRequest {
            source: self.source.clone(),
            query,
            ledger: self.ledger.clone(),
            evidence: String::new(),
            stream: self.stream.clone(),
            who: self.caller.actor.id.clone(),
        };
        let send = self.service.sources.send_scan_step(&request, ScanStep::Query(&request.query));
        Some(find_initiator(&request).scope(Box::pin(send)).await.ok()?.body)
    }
}
