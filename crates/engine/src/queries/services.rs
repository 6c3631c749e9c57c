//! Authorizes the query, result and trap operations of clients.

use crate::Engine;
use crate::requests::actors::signed_in;
use api::caller::Session;
use api::error::ApiError;
use api::metrics::{MetricListing, MetricSearch};
use api::records::{ParsedPaste, ResultContent, ResultView, RunForm, RunStarted};
use api::results::{BaselineWindow, ComparisonView, HistogramView};
use api::services::{Queries, Results, Traps};
use api::tools::{ToolForm, TypedArgument};
use api::traps::{DraftQuery, TrapList, TrapSuggestion, TrapWarning};
use async_trait::async_trait;
use evidence::import::paste::Pasted;
use evidence::query::Query;
use evidence::reading::Data;
use ledger::id::{CommandId, EvidenceId, RetractionId, Slug, StreamKey};
use ledger::model::state::State;

#[async_trait]
impl Queries for Engine {
    async fn run_query(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        mut form: RunForm,
    ) -> Result<RunStarted, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        self.convert_local_range(session, &state, &mut form.from, &mut form.to)?;
        self.run_from_page(&session.caller()?, (&ledger, &state), &command_id, form).await
    }

    async fn cancel_query(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        evidence: EvidenceId,
    ) -> Result<(), ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        self.cancel(&session.caller()?, &ledger, &command_id, evidence).await
    }

    async fn run_baseline(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        evidence: EvidenceId,
        window: &BaselineWindow,
    ) -> Result<RunStarted, ApiError> {
        self.run_comparison(session, slug, command_id, evidence, window).await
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
        let (_, state, _) = self.authorize_read(session, slug).await?;
        let source = state.stream(stream).and_then(|stream| stream.source.as_deref());
        Ok(source.map(|name| self.sources.list_recorded_queries(name)).unwrap_or_default())
    }

    async fn browse_metrics(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        search: MetricSearch,
    ) -> Result<MetricListing, ApiError> {
        self.list_metrics(session, slug, stream, search).await
    }

    async fn load_tool_form(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        text: &str,
    ) -> Result<ToolForm, ApiError> {
        self.build_tool_form(session, slug, stream, text).await
    }

    async fn write_tool_call(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        tool: &str,
        arguments: &[TypedArgument],
    ) -> Result<String, ApiError> {
        self.convert_tool_form(session, slug, stream, tool, arguments).await
    }

    async fn parse_paste(
        &self,
        session: &Session,
        slug: Option<&Slug>,
        text: &str,
    ) -> Result<ParsedPaste, ApiError> {
        signed_in(session)?;
        let state = match slug {
            Some(slug) => Some(self.authorize_read(session, slug).await?.1),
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
}

#[async_trait]
impl Results for Engine {
    async fn load_result(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
    ) -> Result<ResultView, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let view = self.result(&ledger, &state, evidence, &slug.0).await?;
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
        let (ledger, state, _) = self.authorize_read(session, slug).await?;
        Ok(self.compare_results(&ledger, &state, evidence, baseline).await?.to_view())
    }

    async fn read_histogram(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
    ) -> Result<Option<HistogramView>, ApiError> {
        let (ledger, state, _) = self.authorize_read(session, slug).await?;
        self.load_histogram(&ledger, &state, evidence).await
    }
}

#[async_trait]
impl Traps for Engine {
    async fn list_traps(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
    ) -> Result<TrapList, ApiError> {
        Engine::list_traps(self, session, slug, state).await
    }

    async fn check_draft(
        &self,
        session: &Session,
        slug: &Slug,
        draft: DraftQuery,
    ) -> Result<Vec<TrapWarning>, ApiError> {
        Engine::check_draft(self, session, slug, draft).await
    }

    async fn read_trap_warnings(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
    ) -> Result<Vec<TrapWarning>, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        self.list_trap_warnings(&ledger, &state, evidence).await
    }

    async fn suggest_trap(
        &self,
        session: &Session,
        slug: &Slug,
        retraction: RetractionId,
    ) -> Result<TrapSuggestion, ApiError> {
        Engine::suggest_trap(self, session, slug, retraction).await
    }
}
