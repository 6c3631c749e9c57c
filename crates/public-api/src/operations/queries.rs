//! Runs queries and controls through the same queue and policy as the browser.

use super::results::{Evidence, RepeatArguments, describe_run};
use super::source::{choose_source, find_connector};
use crate::context::{Context, MAX_WAIT_SECS};
use crate::operation::{Access, Operation, Route};
use crate::problem::{Problem, ProblemCode, QueryOffer};
use crate::shorten::remove_nulls;
use crate::streams::StreamClue;
use evidence::query::connector::{self, FieldName};
use evidence::query::mcp::{self, ToolCall};
use ledger::id::{EvidenceId, QuestionId, StreamKey};
use ledger::model::command::Expectation;
use serde::{Deserialize, Serialize};
use serde_json::json;
use service_types::plan::INSTANT;
use service_types::records::{Offer, RunForm, RunStarted, SourceDescription};
use sources::connectors::list_language_keys;
use utoipa::openapi::{ObjectBuilder, RefOr, Schema, Type};
use utoipa::{PartialSchema, ToSchema};

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new("run_query", Route::Post("/queries"), Access::Query, run_query)
            .describe(
                "Query your stream's source and keep the whole response as evidence. Returns the \
                 top ten series or rows. For more, use get_evidence, not a rerun.",
            )
            .with_page_fields(&["limit", "max_bytes"])
            .without_names(),
        Operation::new(
            "run_control",
            Route::Post("/evidence/{id}/control"),
            Access::Query,
            run_control,
        )
        .describe(
            "Verify a zero or no-data result: repeat its query over a window known to have such an \
             event.",
        )
        .sized(),
    ]
}

#[derive(Deserialize, ToSchema)]
struct RunQuery {
    /// PromQL, KQL, a Lucene query string, a Query DSL body as JSON text, ES|QL, git
    /// (log, show, diff, grep, blame), or `TOOL {JSON}` for an MCP source.
    query: String,
    /// Default: `promql` for Prometheus; otherwise `dsl` for JSON, `kql` for its own syntax, else
    /// `lucene`.
    language: Option<Language>,
    /// The window's start: RFC 3339, or e.g. `now-3h`. Without it, PromQL runs as an
    /// instant query at `to`, and a search starts an hour ago.
    from: Option<String>,
    /// Default: now.
    #[serde(default)]
    to: String,
    /// The PromQL resolution, such as `30s`. Default: about 250 points.
    step: Option<String>,
    /// Searches only. Default: the source's index.
    #[serde(default)]
    index: String,
    /// Searches only: the window's field.
    #[serde(default)]
    time_field: String,
    /// Lucene and KQL: how many documents to fetch, oldest first. 0 only counts. Default: 20.
    size: Option<u32>,
    /// Document fields to show, such as `http.*`. Default: all but shipper metadata.
    fields: Option<Vec<String>>,
    /// As in get_evidence.
    compact: Option<bool>,
    /// Its question, such as Q-1.
    #[schema(value_type = Option<String>)]
    question: Option<QuestionId>,
    /// The result you expect, recorded before the run.
    prediction: Option<String>,
    /// The wait before it returns `pending`. Default: 50.
    #[schema(minimum = 0, maximum = 50)]
    wait_secs: Option<u64>,
    /// Default: your stream.
    stream: Option<String>,
}

/// The key of a connector's query language.
#[derive(Clone, Serialize, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct Language(pub String);

impl TryFrom<String> for Language {
    type Error = String;

    fn try_from(key: String) -> Result<Self, String> {
        let keys = list_language_keys();
        if keys.contains(&key) {
            return Ok(Self(key));
        }
        Err(format!("unknown variant `{key}`, expected one of `{}`", keys.join("`, `")))
    }
}

impl PartialSchema for Language {
    fn schema() -> RefOr<Schema> {
        ObjectBuilder::new()
            .schema_type(Type::String)
            .enum_values(Some(list_language_keys()))
            .into()
    }
}

impl ToSchema for Language {}

impl RunQuery {
    /// Whether the query can be meant for `source`, for an agent that has named no stream.
    fn fits(&self, source: &sources::Source) -> bool {
        let descriptor = source.descriptor();
        let language = self.language.as_ref().map(|language| language.0.as_str());
        if language.is_some_and(|key| descriptor.find_language(key).is_none()) {
            return false;
        }
        if descriptor.has_tools() {
            let (name, arguments) = ToolCall::split(&self.query);
            let is_call = arguments.is_empty() || arguments.starts_with('{');
            return is_call && source.allowed_tools().iter().any(|allowed| allowed == name);
        }
        descriptor.languages.iter().any(|language| self.check_options(language).is_ok())
    }

    fn check_options(&self, language: &connector::Language) -> Result<(), Problem> {
        // `to` passes, because the arguments that repeat a query always have it.
        if language.key == mcp::LANGUAGE && self.from.is_some() {
            let detail =
                "`from` does not apply to a tool's call. Put times in the tool's arguments";
            return Err(Problem::invalid(detail));
        }
        let lacks = |name| language.find_field(name).is_none();
        let unused = [
            ("step", self.step.is_some() && !language.has_step()),
            // Models that must fill in every field send 0.
            ("size", self.size.is_some_and(|size| size > 0) && lacks(FieldName::Size)),
            ("index", !self.index.is_empty() && lacks(FieldName::Index)),
            ("time_field", !self.time_field.is_empty() && lacks(FieldName::TimeField)),
        ];
        match unused.into_iter().find(|(_, is_unused)| *is_unused) {
            Some((name, _)) => {
                Err(Problem::invalid(format!("`{name}` does not apply to {}", language.key)))
            }
            None => Ok(()),
        }
    }
}

/// A query that starts with an allowed tool's name goes to that tool's source.
fn find_queried_source(
    context: &Context,
    input: &RunQuery,
) -> Result<(StreamKey, SourceDescription), Problem> {
    let has_tool = |source: &sources::Source| source.descriptor().has_tools() && input.fits(source);
    let fits = |source: &sources::Source| input.fits(source);
    choose_source(context, input.stream.clone(), StreamClue::Source(&has_tool))
        .or_else(|_| choose_source(context, input.stream.clone(), StreamClue::Source(&fits)))
}

async fn run_query(mut context: Context, input: RunQuery) -> Result<Evidence, Problem> {
    context.pager = context.pager.with_compact(input.compact);
    let (stream, source) = find_queried_source(&context, &input)?;
    let connector = find_connector(&context, &source)?;
    let language = (input.language.clone().map(|language| language.0))
        .or_else(|| connector.detect_language(&input.query).map(str::to_owned))
        .or_else(|| connector.suggest_languages().into_iter().next())
        .unwrap_or_default();
    // The engine refuses a language that the source lacks.
    if let Some(language) = source.descriptor().find_language(&language) {
        input.check_options(language)?;
    }
    let default_step = if input.from.is_none() { INSTANT } else { "" };
    let onset = ledger::rules::milestone_times(&context.state)[0].at;
    let default_from = match (connector.default_lookback_secs(), onset) {
        (None, _) => String::new(),
        (Some(secs), Some(onset)) => onset.plus_secs(-secs).rfc3339(),
        (Some(secs), None) => format!("now-{secs}s"),
    };
    let form = RunForm {
        stream,
        language,
        text: input.query,
        from: input.from.unwrap_or(default_from),
        to: input.to,
        step: input.step.unwrap_or_else(|| default_step.to_owned()),
        time_field: input.time_field,
        index: input.index,
        size: input.size.map(|size| size.to_string()).unwrap_or_default(),
        question: input.question,
        rerun_of: None,
        control_of: None,
        expects: input.prediction.map(|text| Expectation { text, hypothesis: None }),
    };
    submit(
        context,
        form,
        input.wait_secs.unwrap_or(MAX_WAIT_SECS),
        input.fields.unwrap_or_default(),
    )
    .await
}

#[derive(Deserialize, ToSchema)]
struct RunControl {
    /// The empty result, such as E-3.
    #[schema(value_type = String)]
    id: EvidenceId,
    /// The start of a window with a known event.
    from: String,
    /// Its end. An instant query runs at this time.
    to: String,
}

async fn run_control(
    context: Context,
    RunControl { id, from, to }: RunControl,
) -> Result<Evidence, Problem> {
    let original = context.state.evidence.get(&id).ok_or_else(|| Problem::missing_item(id))?;
    let run = context
        .state
        .find_run(id)
        .ok_or_else(|| Problem::invalid(format!("{id} is not a query")))?;
    if run.query.ask.is_tool_call() {
        let detail = format!("{id} is a tool's call, which has no window to change");
        let hint = "Use run_query with arguments that should find something.";
        return Err(Problem::new(ProblemCode::InvalidInput, detail, hint));
    }
    let spec = RepeatArguments::from(&run.query);
    let form = RunForm {
        stream: original.stream.clone(),
        language: spec.language.0,
        text: spec.query,
        from,
        to,
        step: spec.step.unwrap_or_else(|| INSTANT.to_owned()),
        time_field: spec.time_field.unwrap_or_default(),
        index: spec.index.unwrap_or_default(),
        size: spec.size.map(|size| size.to_string()).unwrap_or_default(),
        question: None,
        rerun_of: None,
        control_of: Some(id),
        expects: None,
    };
    submit(context, form, MAX_WAIT_SECS, Vec::new()).await
}

async fn submit(
    mut context: Context,
    form: RunForm,
    wait_secs: u64,
    fields: Vec<String>,
) -> Result<Evidence, Problem> {
    let incident = (&context.ledger, context.state.as_ref());
    let started = context
        .engine()
        .queries
        .run(&context.session().caller()?, incident, &context.command_id, form)
        .await?;
    let id = require_queued(started)?;
    context.wait_until(wait_secs, &|state| !state.is_pending(id)).await?;
    describe_run(&context, id, None, fields).await
}

/// Turns a policy rejection into an error that offers the closest permitted query.
pub(super) fn require_queued(started: RunStarted) -> Result<EvidenceId, Problem> {
    let (reason, offers) = match started {
        RunStarted::InLine { evidence, .. } => return Ok(evidence),
        RunStarted::NotSent { reason, offers } => (reason, offers),
    };
    let mut hint = reason.todo;
    let offers: Vec<_> = offers.into_iter().map(describe_offer).collect();
    if let Some(QueryOffer { arguments, .. }) = offers.first() {
        hint = format!("{hint} This would be accepted: {arguments}");
    }
    let detail = format!("{}: {}", reason.what, reason.detail);
    Err(Problem::new(ProblemCode::QueryRejected, detail.trim_end_matches(": "), hint)
        .with_offers(offers))
}

fn describe_offer(offer: Offer) -> QueryOffer {
    let mut arguments = json!(RepeatArguments::from(&offer.query));
    remove_nulls(&mut arguments);
    QueryOffer { change: offer.words, arguments }
}
