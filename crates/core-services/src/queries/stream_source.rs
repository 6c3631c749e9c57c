//! Lets analyses query a stream's source on behalf of its owner.

use super::Queries;
use crate::queries::peek::Reader;
use crate::queries::runs::{RunRequest, source_of};
use crate::queries::targets::SourceFacts;
use crate::requests::ids;
use crate::requests::zones::convert_local_range;
use crate::results::redacted::reject_redacted_text;
use analysis::framework::metric_lookup::parse_matchers;
use analysis::framework::registry::{Lookup, Source};
use async_trait::async_trait;
use evidence::query::Query;
use evidence::reading::{Reason, Series};
use evidence::telemetry::Roles;
use evidence::time::{Micros, TimeContext};
use ledger::id::{CommandId, EvidenceId, LedgerId, StreamKey};
use ledger::model::linked_runs::{AnalysisRun, PlaybookCheck};
use ledger::model::state::State;
use ledger::rules::kafka_defaults::KafkaPage;
use ledger::rules::scope::Scope;
use service_types::changes::Windows;
use service_types::error::ApiError;
use service_types::records::{RunForm, RunStarted};
use services::caller::{Caller, Session};
use sources::LookupScope;
use tokio::sync::Mutex;

pub struct StreamSource<'a> {
    service: &'a Queries,
    caller: &'a Caller,
    ledger: &'a LedgerId,
    state: &'a State,
    command_id: &'a CommandId,
    stream: &'a StreamKey,
    name: String,
    times: TimeContext,
    /// The analysis that the submitted queries are linked to.
    analysis: Option<String>,
    /// The label filter that its page remembers.
    matchers: Option<String>,
    /// Locked while a query is queued, so that a run has only one.
    first_query: Mutex<Option<EvidenceId>>,
}

impl Queries {
    /// Fails unless the actor may query the stream's source.
    pub async fn open_source<'a>(
        &'a self,
        caller: &'a Caller,
        (ledger, state): (&'a LedgerId, &'a State),
        command_id: &'a CommandId,
        stream: &'a StreamKey,
    ) -> Result<StreamSource<'a>, ApiError> {
        self.access.authorize_lookup(state, caller, stream).await?;
        let name = source_of(state, stream)?;
        let times = self.times.utc_query_times(state);
        Ok(StreamSource {
            service: self,
            caller,
            ledger,
            state,
            command_id,
            stream,
            name,
            times,
            analysis: None,
            matchers: None,
            first_query: Mutex::default(),
        })
    }
}

impl StreamSource<'_> {
    /// Lets times be given in the session's zone.
    pub fn in_zone_of(self, session: &Session) -> Self {
        Self { times: self.service.times.query_times(session, self.state), ..self }
    }

    /// Records all submitted queries as one run of the analysis.
    pub fn for_analysis(self, name: &str) -> Self {
        Self { analysis: Some(name.to_owned()), ..self }
    }

    /// Like [`Self::for_analysis`], with a filter that somebody entered. A Kafka page remembers it.
    pub fn for_filtered_analysis(self, name: &str, filter: &str) -> Self {
        // The analysis refuses an invalid filter itself.
        let matchers = KafkaPage::of_analysis(name).and_then(|_| parse_matchers(filter).ok());
        Self { matchers: matchers.map(str::to_owned), ..self.for_analysis(name) }
    }

    /// Like [`Source::submit`], for the query of a playbook's check.
    pub async fn submit_check(
        &self,
        key: &str,
        query: Query,
        check: PlaybookCheck,
    ) -> Result<RunStarted, ApiError> {
        let command_id = ids::derive_command(self.command_id, key);
        let mut request = RunRequest::new(self.stream.clone(), self.name.clone(), query);
        request.describe = Some(Box::new(move |query| check.to_event(query)));
        self.service.enqueue(self.caller, (self.ledger, self.state), &command_id, request).await
    }

    fn scope<'a>(&'a self, Lookup { matchers, window }: Lookup<'a>) -> LookupScope<'a> {
        LookupScope {
            ledger: self.ledger,
            stream: self.stream,
            source: &self.name,
            matchers,
            window,
        }
    }
}

#[async_trait]
impl Source for StreamSource<'_> {
    fn name(&self) -> &str {
        &self.name
    }

    fn state(&self) -> &State {
        self.state
    }

    fn has_metrics(&self) -> bool {
        let source = self.service.sources.find(&self.name);
        source.is_some_and(|source| source.descriptor().has_metrics())
    }

    fn is_replayed(&self) -> bool {
        !self.service.sources.is_live_source(&self.name)
    }

    fn has_language(&self, key: &str) -> bool {
        let source = self.service.sources.find(&self.name);
        source.is_some_and(|source| source.descriptor().find_language(key).is_some())
    }

    fn roles(&self) -> Roles {
        self.service.sources.roles(&self.name)
    }

    fn now(&self) -> Micros {
        self.service.times.query_now(self.state)
    }

    fn times(&self) -> &TimeContext {
        &self.times
    }

    fn max_points(&self) -> Result<u32, ApiError> {
        Ok(self.service.catalog.find_source(&self.name)?.max_points)
    }

    fn resolve_promql(
        &self,
        text: &str,
        from: &str,
        to: &str,
        step: &str,
    ) -> Result<Query, ApiError> {
        let mut form = RunForm {
            stream: self.stream.clone(),
            language: "promql".to_owned(),
            text: text.to_owned(),
            from: from.to_owned(),
            to: to.to_owned(),
            step: step.to_owned(),
            index: String::new(),
            time_field: String::new(),
            size: String::new(),
            question: None,
            rerun_of: None,
            control_of: None,
            expects: None,
        };
        convert_local_range(&self.times, &mut form.from, &mut form.to)?;
        self.service.resolve_query(self.state, &form, &self.name)
    }

    fn permits(&self, query: &Query) -> bool {
        self.service.sources.check(&self.name, query).is_ok()
    }

    async fn list_metrics(&self, lookup: Lookup<'_>, pattern: &str) -> Result<Vec<String>, Reason> {
        if let Some(rejection) = reject_redacted_text(self.state, lookup.matchers) {
            return Err(rejection.reason);
        }
        self.service.sources.list_metrics(self.scope(lookup), pattern).await
    }

    async fn list_label_values(
        &self,
        lookup: Lookup<'_>,
        label: &str,
        metrics: &[String],
    ) -> Result<Vec<String>, Reason> {
        if let Some(rejection) = reject_redacted_text(self.state, lookup.matchers) {
            return Err(rejection.reason);
        }
        self.service.sources.list_label_values(self.scope(lookup), label, metrics).await
    }

    async fn peek(&self, query: Query) -> Result<Vec<Series>, String> {
        let Self { service, caller, ledger, stream, name, .. } = self;
        let reader = Reader { ledger, who: &caller.actor.id, stream, source: name };
        service.peek_series(reader, query).await
    }

    async fn submit(&self, key: &str, query: Query) -> Result<RunStarted, ApiError> {
        let command_id = match key {
            "" => self.command_id.clone(),
            key => ids::derive_command(self.command_id, key),
        };
        let mut request = RunRequest::new(self.stream.clone(), self.name.clone(), query);
        let mut first_query = self.first_query.lock().await;
        if let Some(analysis) = self.analysis.clone() {
            let (first, part) = (*first_query, key.to_owned());
            let matchers = self.matchers.clone();
            request.describe = Some(Box::new(move |query: EvidenceId| {
                let mut run = AnalysisRun::new(&analysis, first.unwrap_or(query), &part);
                run.matchers.clone_from(&matchers);
                run.to_event(query)
            }));
        }
        let incident = (self.ledger, self.state);
        let started = self.service.enqueue(self.caller, incident, &command_id, request).await?;
        if let RunStarted::InLine { evidence, .. } = &started {
            first_query.get_or_insert(*evidence);
        }
        Ok(started)
    }

    async fn compare_logs(&self, windows: Windows, scope: &Scope) -> Result<RunStarted, ApiError> {
        let Self { service, caller, ledger, command_id, stream, .. } = self;
        service.compare_logs(caller, ledger, command_id, stream, windows, scope).await
    }
}
