//! Runs the queries that an analysis needs.

use crate::context::{Context, MAX_WAIT_SECS};
use crate::operation::{Access, Operation, Route};
use crate::operations::queries::require_queued;
use crate::operations::results::Outcome;
use crate::operations::source::choose_source;
use crate::problem::Problem;
use crate::streams::StreamClue;
use evidence::query::query_title;
use kafka::RequestQueryKind;
use ledger::id::{EvidenceId, StreamKey};
use ledger::model::state::State;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use service_types::analyses::{Descriptor, Params, QueryRequest};
use service_types::playbooks::RunChecksRequest;
use service_types::traces::NAME as TRACES;
use services::AnalysisService;
use sources::Source;
use std::collections::{BTreeMap, BTreeSet};
use utoipa::ToSchema;

/// Playbook checks are collected like an analysis.
pub(super) const PLAYBOOKS: &str = "playbooks";
const SLOW_LOOKUP_HINT: &str = "\
    The source is slow to list its metrics, and the queries will be queued when it has. Do not \
    repeat this call: look for new evidence with list_items, then call the analyze_ tool.";

#[derive(Deserialize, ToSchema)]
struct RunAnalysisQueries {
    analysis: String,
    /// RFC 3339, or e.g. `now-3h`. Only `changes` has a default: the onset.
    #[serde(default)]
    from: String,
    /// Default: now.
    to: Option<String>,
    /// `changes` and `request_path`: the start of a healthy baseline.
    #[serde(default)]
    healthy_from: String,
    #[serde(default)]
    healthy_to: String,
    /// `leadership`: a regex of topics.
    #[serde(default)]
    topics: String,
    /// Label matchers for one cluster, such as `cluster="prod"`.
    #[serde(default)]
    matchers: String,
    /// Default: your stream.
    stream: Option<String>,
    #[serde(flatten)]
    other_options: BTreeMap<String, String>,
}

#[derive(Serialize, ToSchema)]
struct CollectedEvidence {
    evidence: Vec<CollectedRun>,
    /// The streams that were not scanned, if several were chosen.
    warnings: Option<Vec<String>>,
    hint: String,
}

/// A stream to collect evidence in.
struct Target {
    stream: StreamKey,
    source: String,
    takes_matchers: bool,
}

#[derive(Serialize, ToSchema)]
struct CollectedRun {
    id: String,
    title: String,
    /// The first metric in the query, unless it bundles many.
    metric: Option<String>,
    outcome: Outcome,
}

/// `names` are the values that `analysis` accepts.
pub(super) fn operation(names: Vec<String>, analyses: &[Descriptor]) -> Operation {
    let choices = json!(names);
    let run = move |context, input| run(context, input, names.clone());
    let route = Route::Post("/analyses/queries");
    let options: Vec<_> = analyses.iter().flat_map(|analysis| analysis.options.clone()).collect();
    let mut operation = Operation::new("run_analysis_queries", route, Access::Query, run)
        .describe(
            "Collect an analysis's evidence: `changes` scans your stream's metrics or logs. \
             Each query counts against your budget. Then call the matching \
             analyze_ tool.",
        )
        .with_fields(&options);
    if let Some(Value::Object(schema)) = operation.input.properties.get_mut("analysis") {
        schema.insert("enum".to_owned(), choices);
    }
    operation
}

/// Refuses an option that belongs to other analyses.
fn check_option(analyses: &[Descriptor], analysis: &str, option: &str) -> Result<(), Problem> {
    let owners = analyses.iter().filter(|one| one.options.iter().any(|field| field.name == option));
    let owners: Vec<&str> = owners.map(|owner| owner.name.as_str()).collect();
    if owners.contains(&analysis) {
        return Ok(());
    }
    let subject = match option {
        "healthy_from" | "healthy_to" => "a healthy window".to_owned(),
        _ => format!("`{option}`"),
    };
    Err(Problem::invalid(format!("{subject} applies only to `{}`", owners.join("`, `"))))
}

async fn run(
    mut context: Context,
    input: RunAnalysisQueries,
    names: Vec<String>,
) -> Result<CollectedEvidence, Problem> {
    let RunAnalysisQueries { analysis, from, to, matchers, other_options: mut options, .. } = input;
    if !names.contains(&analysis) {
        let names = names.join("`, `");
        let detail = format!("analysis: unknown variant `{analysis}`, expected one of `{names}`");
        return Err(Problem::invalid(detail));
    }
    options.extend([
        ("healthy_from".to_owned(), input.healthy_from),
        ("healthy_to".to_owned(), input.healthy_to),
        ("topics".to_owned(), input.topics),
    ]);
    options.retain(|_, value| !value.is_empty());
    let analyses = context.engine().analyses.list_analyses();
    options.keys().try_for_each(|option| check_option(&analyses, &analysis, option))?;
    let targets = choose_targets(&context, &analysis, input.stream)?;
    if from.is_empty() && analysis != service_types::changes::NAME {
        return Err(Problem::invalid("missing field `from`"));
    }
    let to = to.unwrap_or_else(|| if from.is_empty() { "" } else { "now" }.to_owned());
    let actor = context.actor()?.clone();
    let start_seq = context.state.seq;
    let mut ids = Vec::new();
    let mut hint = format!("Call analyze_{analysis}.");
    let mut skipped = Vec::new();
    let is_only_target = targets.len() == 1;
    for (position, Target { stream, source, takes_matchers }) in targets.into_iter().enumerate() {
        let request = QueryRequest {
            stream: stream.clone(),
            from: from.clone(),
            to: to.clone(),
            matchers: if takes_matchers { matchers.clone() } else { String::new() },
            options: Params(options.clone()),
        };
        let mut background = context.clone();
        if !is_only_target {
            background.command_id = core_services::requests::ids::derive_command(
                &context.command_id,
                &position.to_string(),
            );
        }
        match queue_within_deadline(background, &source, analysis.clone(), request).await {
            Ok(Some(queued)) => ids.extend(queued),
            Ok(None) => SLOW_LOOKUP_HINT.clone_into(&mut hint),
            Err(problem) if is_only_target => return Err(problem),
            Err(problem) => skipped.push(format!("{stream} was not scanned: {}.", problem.detail)),
        }
    }
    // An analysis may queue supporting queries besides the ones that it names.
    let is_done = |state: &State| {
        !state
            .evidence
            .values()
            .any(|record| record.recorded.by == actor.id && state.is_pending(record.id))
    };
    context.wait_until(MAX_WAIT_SECS, &is_done).await?;
    let recorded = context.state.evidence.values().filter(|record| {
        record.recorded.by == actor.id
            && record.recorded.seq > start_seq
            && context.state.is_listed(record.id)
    });
    let ids: BTreeSet<EvidenceId> = recorded.map(|record| record.id).chain(ids).collect();
    let mut warnings = skipped;
    warnings.extend(context.warn_of_simulated(&ids.iter().copied().collect::<Vec<_>>()));
    let describe = |id: EvidenceId| {
        let run = context.state.find_run(id)?;
        let kind = RequestQueryKind::classify(&run.query);
        let metric = evidence::query::promql::metric_names(run.query.ask.text()).into_iter().next();
        let metric = metric.filter(|_| kind != Some(RequestQueryKind::Complete));
        let title = query_title(&run.query.ask);
        Some(CollectedRun { id: id.into(), title, metric, outcome: Outcome::of(run) })
    };
    Ok(CollectedEvidence {
        evidence: ids.into_iter().filter_map(describe).collect(),
        warnings: (!warnings.is_empty()).then_some(warnings),
        hint,
    })
}

/// An agent that works alone and names no stream scans each source that "What changed" can compare.
fn choose_targets(
    context: &Context,
    analysis: &str,
    stream: Option<String>,
) -> Result<Vec<Target>, Problem> {
    let has_metrics = |source: &Source| source.descriptor().has_metrics();
    let has_traces = |source: &Source| source.descriptor().find_language(TRACES).is_some();
    let mut targets: Vec<Target> = Vec::new();
    if analysis == service_types::changes::NAME && stream.is_none() && context.works_alone() {
        for stream in context.list_queryable_streams() {
            let Some(source) = context.find_source_of(&stream) else { continue };
            let name = &source.config().name;
            let is_comparable =
                has_metrics(source) || has_traces(source) || source.descriptor().has_documents();
            if is_comparable && targets.iter().all(|target| target.source != *name) {
                let takes_matchers = has_metrics(source);
                targets.push(Target {
                    stream: stream.key.clone(),
                    source: name.clone(),
                    takes_matchers,
                });
            }
        }
    }
    if targets.is_empty() {
        let fits = |source: &Source| {
            if analysis == TRACES { has_traces(source) } else { has_metrics(source) }
        };
        let (stream, source) = choose_source(context, stream, StreamClue::Source(&fits))?;
        targets.push(Target { stream, source: source.name.clone(), takes_matchers: true });
    }
    Ok(targets)
}

/// `None` if the lookups outlast the call. The queries are then still queued.
async fn queue_within_deadline(
    context: Context,
    source: &str,
    analysis: String,
    request: QueryRequest,
) -> Result<Option<Vec<EvidenceId>>, Problem> {
    // The lookups of metric names wait in the source's queue too.
    let admission = context.engine().queries.admit_query(context.actor()?, source)?;
    let background = context.clone();
    let queueing = tokio::spawn(async move {
        let _admission = admission;
        queue(&background, &analysis, request).await
    });
    match context.limit_to_deadline(queueing).await {
        Some(queued) => queued.map_err(Problem::internal)?.map(Some),
        None => Ok(None),
    }
}

async fn queue(
    context: &Context,
    analysis: &str,
    request: QueryRequest,
) -> Result<Vec<EvidenceId>, Problem> {
    let Context { slug, command_id, .. } = context;
    let (engine, session) = (context.engine(), context.session());
    if analysis == PLAYBOOKS {
        let QueryRequest { stream, from, to, matchers, .. } = request;
        let request = RunChecksRequest { stream, playbook: String::new(), from, to, matchers };
        return Ok(engine.analyses.run_checks(session, slug, command_id, &request).await?);
    }
    let runs =
        engine.analyses.run_analysis_queries(session, slug, command_id, analysis, request).await?;
    runs.into_iter().map(require_queued).collect()
}
