//! Describes a stream's source, so that a client need not guess names or limits.

mod tools;

use super::source_mode::Restriction;
use crate::context::{Context, non_empty};
use crate::operation::{Access, Operation, Route};
use crate::paging::Pager;
use crate::problem::{Problem, ProblemCode};
use crate::streams::StreamClue;
use evidence::telemetry::FieldRole;
use ledger::id::StreamKey;
use log_explorer::Schema;
use serde::{Deserialize, Serialize};
use service_types::records::{Health, SourceDescription};
use sources::connectors::Connector;
use sources::{CompletionItem, CompletionRequest};
use std::collections::BTreeMap;
use tools::{SourceTool, select_tools};
use utoipa::ToSchema;

/// Names are short, so the size limit usually ends a page first.
const NAMES_PER_PAGE: usize = 1_000;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new("describe_source", Route::Get("/source"), Access::Query, describe_source)
            .describe(
                "Show the source's languages, limits and health, and search its metrics, fields or \
                 tools. Lists the labels of a `metric`, or the values of a `label`. Uses no query \
                 budget.",
            )
            .paged(),
    ]
}

#[derive(Deserialize, ToSchema)]
struct DescribeSource {
    /// Words to find in names and help texts.
    #[serde(default)]
    filter: String,
    /// Prometheus only.
    metric: Option<String>,
    /// Prometheus only.
    label: Option<String>,
    /// Prometheus only: list what has data between `from` and `to`.
    from: Option<String>,
    to: Option<String>,
    /// Default: your stream.
    stream: Option<String>,
}

#[derive(Serialize, ToSchema)]
struct Source {
    name: String,
    product: Option<String>,
    /// The first is the default.
    languages: Vec<String>,
    default_index: Option<String>,
    time_field: Option<String>,
    /// The fields that hold the text of log lines. Each line may use another, so search all of them.
    message_fields: Option<Vec<String>>,
    policy: BTreeMap<String, String>,
    restriction: Restriction,
    warnings: Vec<String>,
    /// What `names` holds: `metrics`, `labels`, `label_values`, `fields`, `revisions` or `tools`.
    listing: &'static str,
    total: Option<usize>,
    /// A field's name is followed by its type in parentheses.
    names: Vec<String>,
    /// The type and help text of the metrics that `filter` found.
    help: Option<BTreeMap<String, String>>,
    /// How to call the tools of an MCP source.
    usage: Option<&'static str>,
    /// The allowed tools of an MCP source, as its server describes them.
    tools: Option<Vec<SourceTool>>,
    next_cursor: Option<String>,
}

/// Finds a stream, by default the token's own, and its source.
pub(super) fn find_source(
    context: &Context,
    key: Option<String>,
) -> Result<(StreamKey, SourceDescription), Problem> {
    choose_source(context, key, StreamClue::Source(&|_| true))
}

/// Like [`find_source`]. For an agent that works alone, the default is the stream that `clue` fits.
pub(super) fn choose_source(
    context: &Context,
    key: Option<String>,
    clue: StreamClue<'_>,
) -> Result<(StreamKey, SourceDescription), Problem> {
    let stream = context.choose_stream(key, clue)?;
    let source =
        stream.source.as_ref().and_then(|name| context.engine().catalog.describe_source(name));
    let source = source.ok_or_else(|| {
        let detail = format!("the stream {} has no configured source", stream.key);
        Problem::new(ProblemCode::Conflict, detail, "Add evidence with attach_evidence.")
    })?;
    Ok((stream.key.clone(), source))
}

pub(super) fn find_connector(
    context: &Context,
    source: &SourceDescription,
) -> Result<&'static dyn Connector, Problem> {
    let found = context.engine().sources.find(&source.name).map(sources::Source::connector);
    found.ok_or_else(|| Problem::invalid(format!("{} is not configured", source.name)))
}

async fn describe_source(context: Context, input: DescribeSource) -> Result<Source, Problem> {
    let needs_metrics = input.metric.is_some() || input.label.is_some();
    let fits = |source: &sources::Source| !needs_metrics || source.descriptor().has_metrics();
    let (stream, description) = choose_source(&context, input.stream, StreamClue::Source(&fits))?;
    let window = context.parse_window(input.from.as_deref(), input.to.as_deref())?;
    let connector = find_connector(&context, &description)?;
    let mut languages = connector.suggest_languages();
    let (listing, request) = choose_listing(connector, input.metric, input.label)?;
    if description.descriptor().has_tools() {
        return describe_tools(&context, &stream, description, input.filter.trim()).await;
    }
    let (engine, filter) = (context.engine(), input.filter.trim());
    let lookup = engine.queries.search_names(
        context.session(),
        &context.slug,
        &stream,
        request,
        filter,
        window,
    );
    let found = match context.limit_to_deadline(lookup).await {
        Some(found) => found?.map_err(|reason| reason.what),
        None => Err("the source has not answered yet".to_owned()),
    };
    let check = engine.sources.list_unsupported_languages(&description.name);
    let unsupported = context.limit_to_deadline(check).await.unwrap_or_default();
    languages.retain(|language| !unsupported.contains(language));
    let mut source =
        Source::new(description, languages, Restriction::load(&context, &stream).await?, listing);
    match found {
        Ok(mut items) => {
            // The types of a search engine's own fields, such as `_seq_no`, start with `_`.
            items.retain(|item| listing != "fields" || !item.detail.starts_with('_'));
            if listing == "fields" {
                items.sort_by(|one, other| one.name.cmp(&other.name));
                let schema =
                    Schema::new(items.iter().map(|it| (it.name.clone(), it.detail.clone())));
                let schema = schema.with_roles(engine.sources.roles(&source.name));
                let names: Vec<_> =
                    schema.list(FieldRole::Message).into_iter().map(str::to_owned).collect();
                source.message_fields = (filter.is_empty() && !names.is_empty()).then_some(names);
            }
            source.total = Some(items.len());
            let pager =
                Pager { limit: context.pager.limit.or(Some(NAMES_PER_PAGE)), ..context.pager };
            source.add_page(items, !filter.is_empty(), pager);
        }
        Err(cause) => source.warnings.push(format!("No names are listed: {cause}.")),
    }
    Ok(source)
}

async fn describe_tools(
    context: &Context,
    stream: &StreamKey,
    description: SourceDescription,
    filter: &str,
) -> Result<Source, Problem> {
    let engine = context.engine();
    let lookup = engine.queries.list_tools(context.session(), &context.slug, stream);
    let found = match context.limit_to_deadline(lookup).await {
        Some(found) => found?.map_err(|reason| reason.what),
        None => Err("the source has not answered yet".to_owned()),
    };
    let allowed = engine.sources.find(&description.name).map(sources::Source::allowed_tools);
    let languages = vec![evidence::query::mcp::LANGUAGE.to_owned()];
    let restriction = Restriction::load(context, stream).await?;
    let mut source = Source::new(description, languages, restriction, "tools");
    source.names = allowed.unwrap_or_default().to_vec();
    source.usage = Some(tools::USAGE);
    match found {
        Ok(offered) => {
            for name in &source.names {
                if offered.iter().all(|tool| tool.name != *name) {
                    source.warnings.push(format!("The source's server has no tool {name}."));
                }
            }
            let selected = select_tools(offered, filter);
            source.total = Some(selected.len());
            let (page, cursor) = context.pager.reserve(&source).page(selected);
            source.tools = Some(page);
            source.next_cursor = cursor;
        }
        Err(cause) => source.warnings.push(format!("No schemas are listed: {cause}.")),
    }
    Ok(source)
}

fn choose_listing(
    connector: &dyn Connector,
    metric: Option<String>,
    label: Option<String>,
) -> Result<(&'static str, CompletionRequest), Problem> {
    Ok(match (connector.descriptor().has_metrics(), metric, label) {
        (false, None, None) => (connector.name_listing(), CompletionRequest::Fields),
        (false, ..) => {
            return Err(Problem::invalid("`metric` and `label` apply only to Prometheus"));
        }
        (_, None, None) => ("metrics", CompletionRequest::MetricNames),
        (_, Some(metric), None) => ("labels", CompletionRequest::LabelNames { metric }),
        (_, metric, Some(label)) => {
            let metric = metric.unwrap_or_default();
            (
                "label_values",
                CompletionRequest::LabelValues { label, metric, series: String::new() },
            )
        }
    })
}

impl Source {
    /// Only a search has help texts, which would make a list of all metrics several times longer.
    fn add_page(&mut self, items: Vec<CompletionItem>, is_search: bool, pager: Pager) {
        let (pager, is_metrics) = (pager.reserve(&*self), self.listing == "metrics");
        if is_metrics && is_search {
            // The name is counted twice, because it is also the key of its help text.
            let rows = items.into_iter().map(|item| (item.name.clone(), (item.name, item.detail)));
            let (rows, cursor) = pager.page(rows);
            let (names, mut help): (Vec<_>, BTreeMap<_, _>) = rows.into_iter().unzip();
            help.retain(|_, text| !text.is_empty());
            (self.names, self.help, self.next_cursor) = (names, Some(help), cursor);
            return;
        }
        let names = items.into_iter().map(|item| match item.detail.as_str() {
            detail if is_metrics || detail.is_empty() => item.name,
            detail => format!("{} ({detail})", item.name),
        });
        (self.names, self.next_cursor) = pager.page(names);
    }

    fn new(
        description: SourceDescription,
        languages: Vec<String>,
        restriction: Restriction,
        listing: &'static str,
    ) -> Self {
        let policy = list_policy(&description);
        let mut warnings = Vec::new();
        if let Health::Fails { reason, .. } = description.health {
            warnings.push(format!("The latest health check failed: {}.", reason.what));
        }
        if description.recording {
            warnings.push("This is a recording: it answers only the recorded queries.".to_owned());
        }
        if description.simulated {
            warnings.push("This source is simulated: its data is generated.".to_owned());
        }
        Self {
            name: description.name,
            product: description.build,
            languages,
            message_fields: None,
            default_index: non_empty(&description.index),
            time_field: non_empty(&description.time_field),
            policy: policy.into_iter().collect(),
            restriction,
            warnings,
            listing,
            total: None,
            names: Vec::new(),
            help: None,
            usage: None,
            tools: None,
            next_cursor: None,
        }
    }
}

/// The limits, and beside them the notes and whatever else affects a query.
fn list_policy(source: &SourceDescription) -> Vec<(String, String)> {
    let row = |label: &str, text: &str| (label.to_owned(), text.to_owned());
    let mut rows = Vec::from_iter(source.notes.as_deref().map(|notes| row("notes", notes)));
    rows.extend_from_slice(&source.limits);
    rows.extend(
        source.list_unsupported().iter().map(|language| row("unsupported", &language.label)),
    );
    rows.extend(source.activity.as_deref().map(|activity| row("activity", activity)));
    rows.extend(source.simulated.then(|| row("simulated", "yes")));
    rows.extend(source.is_limited_to_groups.then(|| row("limited to groups", "yes")));
    rows
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::query::connector::Descriptor;

    #[test]
    fn the_policy_lists_more_than_the_limits() {
        let mut source =
            SourceDescription::new("logs", Descriptor::search(), |language| language.key != "esql");
        source.limits = vec![("time limit".to_owned(), "30 s".to_owned())];
        source.notes = Some("Kept for a week.".to_owned());
        source.activity = Some("Starting".to_owned());
        let policy = list_policy(&source);
        let rows: Vec<_> = policy.iter().map(|(label, text)| (&**label, &**text)).collect();
        let expected = [
            ("notes", "Kept for a week."),
            ("time limit", "30 s"),
            ("unsupported", "ES|QL"),
            ("activity", "Starting"),
        ];
        assert_eq!(rows, expected);
    }
}
