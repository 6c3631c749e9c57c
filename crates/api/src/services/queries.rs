//! Sends queries to sources.

use crate::caller::Session;
use crate::error::ApiError;
use crate::metrics::{MetricListing, MetricSearch};
use crate::records::{ParsedPaste, RunForm, RunStarted};
use crate::results::BaselineWindow;
use crate::tools::{ToolForm, TypedArgument};
use async_trait::async_trait;
use evidence::query::Query;
use ledger::id::{CommandId, EvidenceId, Slug, StreamKey};

#[async_trait]
pub trait Queries {
    /// Queues a query.
    async fn run_query(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: RunForm,
    ) -> Result<RunStarted, ApiError>;
    /// Cancels a queued or running query.
    async fn cancel_query(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        evidence: EvidenceId,
    ) -> Result<(), ApiError>;
    /// Queues the query of a result over another window.
    async fn run_baseline(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        evidence: EvidenceId,
        window: &BaselineWindow,
    ) -> Result<RunStarted, ApiError>;
    /// Runs the probes that explain an empty result, and records the diagnosis.
    async fn diagnose_empty(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        evidence: EvidenceId,
    ) -> Result<(), ApiError>;
    /// Lists the queries that a stream's source can replay. Empty for a live source.
    async fn list_recorded_queries(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
    ) -> Result<Vec<Query>, ApiError>;
    /// Searches the metrics of a stream's source, or lists the labels of one. Records nothing.
    async fn browse_metrics(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        search: MetricSearch,
    ) -> Result<MetricListing, ApiError>;
    /// Builds the form for `text`, a call or the name of a tool of the stream's MCP source.
    async fn load_tool_form(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        text: &str,
    ) -> Result<ToolForm, ApiError>;
    /// Converts the submitted form of a tool to the text of a query. Records nothing.
    async fn write_tool_call(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        tool: &str,
        arguments: &[TypedArgument],
    ) -> Result<String, ApiError>;
    /// Parses pasted text without contacting a source.
    async fn parse_paste(
        &self,
        session: &Session,
        slug: Option<&Slug>,
        text: &str,
    ) -> Result<ParsedPaste, ApiError>;
}
