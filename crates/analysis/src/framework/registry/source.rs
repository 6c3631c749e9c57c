//! How an analysis sends queries. The engine implements this trait.

use async_trait::async_trait;
use evidence::query::Query;
use evidence::reading::{Reason, Series};
use evidence::telemetry::Roles;
use evidence::time::{Micros, TimeContext, Window};
use ledger::model::state::State;
use ledger::rules::scope::Scope;
use service_types::changes::Windows;
use service_types::error::ApiError;
use service_types::records::RunStarted;

/// The source of a stream that the caller may query. Its policy and queue apply to every call.
#[async_trait]
pub trait Source: Sync {
    fn name(&self) -> &str;
    /// The incident, as of the request.
    fn state(&self) -> &State;
    /// Whether the source answers PromQL.
    fn has_metrics(&self) -> bool;
    /// Whether the source has the query language with this key.
    fn has_language(&self, key: &str) -> bool;
    /// Whether the source replays recorded responses, and so answers no other queries.
    fn is_replayed(&self) -> bool;
    /// The labels and fields that the source's configuration names.
    fn roles(&self) -> Roles;
    fn now(&self) -> Micros;
    /// Reads the times that the caller typed.
    fn times(&self) -> &TimeContext;
    /// The most points that a series may have.
    fn max_points(&self) -> Result<u32, ApiError>;
    /// Resolves typed times. An empty `step` is derived from the window.
    fn resolve_promql(
        &self,
        text: &str,
        from: &str,
        to: &str,
        step: &str,
    ) -> Result<Query, ApiError>;
    /// Whether the source's policy accepts the query.
    fn permits(&self, query: &Query) -> bool;
    /// The metric names that match a regular expression, or all if the source cannot filter them.
    async fn list_metrics(&self, lookup: Lookup<'_>, pattern: &str) -> Result<Vec<String>, Reason>;
    /// The values of a label on these metrics. Empty if the source cannot list them.
    async fn list_label_values(
        &self,
        lookup: Lookup<'_>,
        label: &str,
        metrics: &[String],
    ) -> Result<Vec<String>, Reason>;
    /// Sends cheap PromQL whose answer shapes other queries, and is not recorded. The error says why
    /// there is no complete answer.
    async fn peek(&self, query: Query) -> Result<Vec<Series>, String>;
    /// Records and queues a query. `key` must differ between the queries of one request, and makes
    /// a retry harmless. It may be empty.
    async fn submit(&self, key: &str, query: Query) -> Result<RunStarted, ApiError>;
    /// Compares the patterns and fields of a search source's lines within `scope`, as one result of the
    /// log explorer. A slow comparison goes on after this returns.
    async fn compare_logs(&self, windows: Windows, scope: &Scope) -> Result<RunStarted, ApiError>;
}

/// The series that a lookup covers.
#[derive(Clone, Copy)]
pub struct Lookup<'a> {
    /// PromQL label matchers without braces; may be empty.
    pub matchers: &'a str,
    pub window: Window,
}

impl Lookup<'_> {
    /// Starts the window earlier.
    pub fn looking_back(self, secs: i64) -> Self {
        Self { window: Window { start: self.window.start.plus_secs(-secs), ..self.window }, ..self }
    }
}
