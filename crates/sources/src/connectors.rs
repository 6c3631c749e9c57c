//! The behaviour that differs between kinds of source.
//!
//! A [`Connector`] describes a kind and builds, checks and parses its queries. It creates one
//! [`Client`] for each configured source, which does the I/O. Access rules, the queue, limits,
//! cancellation and storage are shared. Add a connector with [`register`].

mod git;
mod hints;
mod jaeger;
mod mcp;
mod prometheus;
mod registry;
mod search;
mod text;

pub use crate::config::SourceKeys;
pub use crate::fetch::{Authorization, Request, Response, ResponseRef};
pub use crate::progress::Progress;
pub use crate::stressed::Rewrite;
pub use async_trait::async_trait;
pub use evidence::query::connector::{
    Completion, Descriptor, FieldName, Input, Language, Suggestions, Template, View,
};
pub use mcp::register_kubernetes_reader;
pub use prometheus::LookupScope;
pub(crate) use prometheus::RuleFetch;
pub use registry::{DuplicateName, list_language_keys, register};

pub(crate) use registry::{find_by_kind, find_for_query, list_connectors};

use crate::completion::unsupported;
use crate::config::{ConfigError, SourceConfig};
use crate::policy::{max_window_secs, split_window};
use crate::{CompletionRequest, Offer, QueryRejection, RequestPreview, Source, ToolList};
use evidence::query::{Query, QuerySpec, Statement};
use evidence::reading::{Reading, Reason, Remark};
use evidence::time::Window;
use futures::future::BoxFuture;
use std::fmt::Debug;
use std::sync::Arc;

/// A kind of source. By default, queries are passed on as entered and responses are lines of text.
pub trait Connector: Sync {
    fn descriptor(&self) -> Descriptor;

    /// The keys of a `[[source]]` table besides `name`, `kind`, `ui_url`, `policy` and those of HTTP.
    /// If they include `auth`, [`Source::read_authorization`] returns its credentials.
    fn config_keys(&self) -> &'static [&'static str];

    /// Keys that people may expect to work, each with the reason that follows it in the error.
    fn list_refused_keys(&self) -> &'static [(&'static str, &'static str)] {
        &[]
    }

    /// Reads a source's own keys and creates its client, without connecting.
    fn configure(
        &self,
        keys: &SourceKeys<'_>,
        config: &mut SourceConfig,
    ) -> Result<Arc<dyn Client>, ConfigError>;

    /// Whether a source has the shared keys for its URL, credentials, TLS and proxy, which
    /// [`Source::send`] uses.
    fn uses_http(&self) -> bool {
        false
    }

    /// Whether any of its queries has a time range. If not, the limits on ranges are not shown.
    fn uses_windows(&self) -> bool {
        true
    }

    /// The default service name for AWS signatures.
    fn aws_service(&self) -> &'static str {
        ""
    }

    /// The languages to recommend to an agent, default first.
    fn suggest_languages(&self) -> Vec<String> {
        self.descriptor().languages.into_iter().map(|language| language.key).collect()
    }

    /// Overrides the default language for an API query that names none.
    fn detect_language(&self, _text: &str) -> Option<&'static str> {
        None
    }

    /// Tells an agent how to investigate with this kind of source, in Markdown. Replaces the general
    /// method.
    fn instruct_agent(&self) -> Option<&'static str> {
        None
    }

    /// What the API calls the names that [`CompletionRequest::Fields`] lists.
    fn name_listing(&self) -> &'static str {
        "fields"
    }

    /// How long before the incident's onset an API query starts by default, if not an hour ago.
    fn default_lookback_secs(&self) -> Option<i64> {
        None
    }

    /// Whether the result of this query is the same for every time range.
    fn is_timeless(&self, _text: &str) -> bool {
        false
    }

    /// Turns a form into the query that is recorded. By default, that is a [`Statement`].
    fn build_query(
        &self,
        _source: &SourceConfig,
        form: &QueryForm<'_>,
    ) -> Result<QuerySpec, FormError> {
        form.parse_size()?;
        let mut statement = Statement::new(&form.language.key, form.text);
        statement.view = if form.language.view == View::Code { "code" } else { "" }.to_owned();
        statement.is_timeless = self.is_timeless(form.text);
        for name in FieldName::ALL.into_iter().filter(|name| !form.field(*name).is_empty()) {
            statement = statement.with_field(name, form.field(name));
        }
        Ok(statement.into())
    }

    /// Checks syntax and parameters. Runs before the shared window limit.
    fn validate(&self, _source: &SourceConfig, _query: &Query) -> Result<(), QueryRejection> {
        Ok(())
    }

    /// Checks the expected size of the result. `sent` is the longest window of a single request.
    fn check_result_size(
        &self,
        _source: &SourceConfig,
        _query: &Query,
        _sent: Window,
    ) -> Result<(), QueryRejection> {
        Ok(())
    }

    /// Suggests how to cover a window that exceeds the limit. Empty if that takes too many requests.
    fn suggest_split(&self, source: &SourceConfig, query: &Query) -> Vec<Offer> {
        split_window(query, max_window_secs(source))
    }

    /// Replaces the advice for a query that exceeds the time or size limit.
    fn suggest_narrowing(&self) -> Option<&'static str> {
        None
    }

    /// Says why a stressed source must refuse the query, apart from its window and retries.
    fn find_stress_violation(&self, _query: &QuerySpec) -> Option<&'static str> {
        None
    }

    /// The longest window on a stressed source, for a query that is cheap over more than the usual hour.
    fn find_stressed_window_secs(&self, _query: &QuerySpec) -> Option<u32> {
        None
    }

    /// A sentence about those queries, for the hint of a refusal.
    fn describe_stress_exception(&self) -> Option<String> {
        None
    }

    /// Suggests lighter queries for a stressed source. The caller shortens their window.
    fn rewrite_for_stress(&self, _source: &SourceConfig, query: &QuerySpec) -> Vec<Rewrite> {
        vec![Rewrite { ask: query.clone(), changes: Vec::new() }]
    }

    /// Parses a stored response, whenever it is shown. Its data decides how it is displayed.
    fn parse_response(&self, _query: &Query, response: ResponseRef<'_>) -> Reading {
        text::parse_lines(response)
    }

    /// Applies an HTTP `Warning` header to a parsed response.
    fn apply_warning(&self, reading: &mut Reading, text: &str) {
        reading.remarks.push(Remark::warning(text));
    }

    /// Parses the response to [`Client::fetch_completions`] into names or a table.
    fn parse_completions(&self, _kind: &CompletionRequest, response: ResponseRef<'_>) -> Reading {
        text::parse_names(response)
    }
}

/// The I/O of one configured source.
///
/// Each call holds one of the source's permits. Its future is dropped at the time limit or on
/// cancellation, so start a program with `kill_on_drop`. [`Source::send`] and
/// [`Source::read_output`] stop reading at the size limit.
#[async_trait]
pub trait Client: Debug + Send + Sync {
    async fn fetch(&self, source: &Source, query: &Query) -> Response;

    /// Refuses a query that reads more than the configuration allows.
    fn check_access(&self, _query: &Query) -> Result<(), QueryRejection> {
        Ok(())
    }

    /// The limits that `check_access` applies, as label and value.
    fn describe_limits(&self) -> Vec<(String, String)> {
        Vec::new()
    }

    /// An expression for all the indices that `check_access` permits, if it restricts them.
    fn find_allowed_indices(&self) -> Option<String> {
        None
    }

    /// The configured KQL for the log lines that are changes.
    fn find_changes_query(&self) -> Option<String> {
        None
    }

    /// The tools that `check_access` permits, if queries are tool calls.
    fn allowed_tools(&self) -> &[String] {
        &[]
    }

    /// Unlike the other methods, this is called without a permit, so that a cache can answer.
    async fn list_tools(&self, _source: &Source) -> Result<ToolList, Reason> {
        Ok(ToolList::default())
    }

    /// The declared interval between samples.
    fn scrape_interval_secs(&self) -> Option<u32> {
        None
    }

    /// Describes data that a successful query could not have matched.
    async fn describe_gap(&self, _source: &Source, _query: &Query) -> Option<String> {
        None
    }

    /// Warns about likely mistakes in a successful query that its response does not show.
    async fn list_warnings(&self, _source: &Source, _query: &Query) -> Vec<String> {
        Vec::new()
    }

    /// A command and a link that repeat the query outside Inquest.
    fn preview(&self, _source: &Source, _query: &Query) -> Option<RequestPreview> {
        None
    }

    /// Sends the cheapest request that needs the same rights as a query. `None` skips health checks.
    async fn probe(&self, _source: &Source) -> Option<Response> {
        None
    }

    /// Returns the reason if the complete response to a probe indicates a failure.
    async fn find_probe_failure(&self, _source: &Source, response: &Response) -> Option<Reason> {
        text::parse_lines(response.as_parts()).reason
    }

    /// The product and its version.
    async fn fetch_version(&self, _source: &Source) -> Option<String> {
        None
    }

    /// Validates a request for names. The future is awaited only if the cache cannot answer.
    fn fetch_completions<'a>(
        &'a self,
        source: &'a Source,
        _kind: &CompletionRequest,
        _index: &str,
    ) -> Result<BoxFuture<'a, Response>, Reason> {
        Err(unsupported(&source.config.name))
    }

    /// Like `fetch_completions`, for a source that can limit names to a time range.
    fn fetch_completions_within<'a>(
        &'a self,
        source: &'a Source,
        kind: &CompletionRequest,
        index: &str,
        _window: Option<evidence::time::Window>,
    ) -> Result<BoxFuture<'a, Response>, Reason> {
        self.fetch_completions(source, kind, index)
    }

    /// The keys of the connector's languages that this server does not accept.
    async fn list_unsupported_languages(&self, _source: &Source) -> Vec<String> {
        Vec::new()
    }
}

/// A submitted query form in one of the connector's languages.
#[derive(Clone, Copy, Debug)]
pub struct QueryForm<'a> {
    pub language: &'a Language,
    pub text: &'a str,
    /// In the order of [`FieldName::ALL`].
    pub fields: [&'a str; 3],
    /// `None` for an instant query, or a language without a step.
    pub step_secs: Option<u32>,
    /// See [`QuerySpec::with_pieces`].
    pub piece_secs: Option<u32>,
}

/// A form that cannot become a query.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FormError {
    /// What failed, such as "could not read the KQL".
    pub operation: &'static str,
    pub cause: String,
    /// Replaces the advice to correct the query.
    pub hint: Option<&'static str>,
}

impl FormError {
    pub fn new(operation: &'static str, cause: impl Into<String>) -> Self {
        Self { operation, cause: cause.into(), hint: None }
    }
}

impl<'a> QueryForm<'a> {
    /// The trimmed value. Empty if the language lacks the field.
    pub fn field(&self, name: FieldName) -> &'a str {
        let mut values = FieldName::ALL.into_iter().zip(self.fields);
        let value =
            values.find(|(own, _)| *own == name && self.language.find_field(name).is_some());
        value.map_or("", |(_, value)| value.trim())
    }

    pub(crate) fn parse_size(&self) -> Result<Option<u32>, FormError> {
        let size = self.field(FieldName::Size);
        let invalid = |_| {
            FormError::new(
                "could not read the number of lines",
                format!("\"{size}\" is not a number"),
            )
        };
        (!size.is_empty()).then(|| size.parse().map_err(invalid)).transpose()
    }
}
