//! Runs the queries that an analysis needs.

use crate::context::{Context, MAX_WAIT_SECS};
use crate::operations::queries::{find_run, is_pending, require_queued};
use crate::operations::results::Outcome;
use crate::operations::source::find_source;
use crate::problem::{Problem, ProblemCode};
use api::consumer_groups::ConsumerGroupsQuery;
use api::playbooks::RunChecksRequest;
use api::records::{LeadershipQueryForm, QueueMapQueryForm};
use api::services::Kafka;
use evidence::display::query_title;
use evidence::kafka::RequestQueryKind;
use ledger::id::{EvidenceId, StreamKey};
use ledger::state::State;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use utoipa::ToSchema;

const SLOW_LOOKUP_HINT: &str = "\
    The source is slow to list its metrics, and the queries will be queued when it has. Do not \
    repeat this call: look for new evidence with list_items, then call the analyze_ tool.";

#[derive(Deserialize, ToSchema)]
pub(super) struct RunAnalysisQueries {
    analysis: Analysis,
    /// The window's start: RFC 3339, or relative such as `now-3h`.
    from: String,
    /// Default: now.
    to: Option<String>,
    /// `request_path` only: the start of a healthy window to compare with.
    #[serde(default)]
    healthy_from: String,
    #[serde(default)]
    healthy_to: String,
    /// `leadership` only: a regular expression that selects topics.
    #[serde(default)]
    topics: String,
    /// Label matchers that select one cluster, such as `cluster="prod"`.
    #[serde(default)]
    matchers: String,
    /// Default: your own stream.
    stream: Option<String>,
}

#[derive(Clone, Copy, PartialEq, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum Analysis {
    Leadership,
    RequestPath,
    ConsumerGroups,
    Playbooks,
}

#[derive(Serialize, ToSchema)]
pub(super) struct CollectedEvidence {
    evidence: Vec<CollectedRun>,
    hint: &'static str,
}

#[derive(Serialize, ToSchema)]
struct CollectedRun {
    id: String,
    title: String,
    /// The first metric in the query, unless it bundles many.
    metric: Option<String>,
    outcome: Outcome,
}

impl Analysis {
    fn hint(self) -> &'static str {
        match self {
            Self::Leadership => "Call analyze_leadership.",
            Self::RequestPath => "Call analyze_request_path.",
            Self::ConsumerGroups => "Call analyze_consumer_groups.",
            Self::Playbooks => "Call analyze_playbooks.",
        }
    }
}

impl RunAnalysisQueries {
    fn check_options(&self) -> Result<(), Problem> {
        let has_baseline = !self.healthy_from.is_empty() || !self.healthy_to.is_empty();
        if has_baseline && self.analysis != Analysis::RequestPath {
            return Err(Problem::invalid("a healthy window applies only to `request_path`"));
        }
        if !self.topics.is_empty() && self.analysis != Analysis::Leadership {
            return Err(Problem::invalid("`topics` applies only to `leadership`"));
        }
        Ok(())
    }

    fn end(&self) -> String {
        self.to.clone().unwrap_or_else(|| "now".to_owned())
    }
}

pub(super) async fn run(
    mut context: Context,
    input: RunAnalysisQueries,
) -> Result<CollectedEvidence, Problem> {
    input.check_options()?;
    let (stream, source) = find_source(&context, input.stream.clone())?;
    let actor = context.actor()?.clone();
    // The lookups of metric names wait in the source's queue too.
    let admission = context.engine().admit_query(&actor, &source.name)?;
    let start_seq = context.state.seq;
    let (ready_hint, background) = (input.analysis.hint(), context.clone());
    // In its own task, so that the queries are still queued if the lookups outlast this call.
    let queueing = tokio::spawn(async move {
        let _admission = admission;
        match input.analysis {
            Analysis::Leadership => query_leadership(&background, stream, input).await,
            Analysis::Playbooks => query_playbooks(&background, stream, input).await,
            Analysis::ConsumerGroups => query_groups(&background, stream, input).await,
            Analysis::RequestPath => query_request_path(&background, stream, input).await,
        }
    });
    let (ids, hint) = match context.limit_to_deadline(queueing).await {
        Some(queued) => (queued.map_err(Problem::internal)??, ready_hint),
        None => (Vec::new(), SLOW_LOOKUP_HINT),
    };
    // An analysis may queue supporting queries besides the ones that it names.
    let is_done = |state: &State| {
        !state
            .evidence
            .values()
            .any(|record| record.recorded.by == actor.id && is_pending(state, record.id))
    };
    context.wait_until(MAX_WAIT_SECS, &is_done).await?;
    let recorded = context
        .state
        .evidence
        .values()
        .filter(|record| record.recorded.by == actor.id && record.recorded.seq > start_seq);
    let ids: BTreeSet<EvidenceId> = recorded.map(|record| record.id).chain(ids).collect();
    let describe = |id: EvidenceId| {
        let run = find_run(&context.state, id)?;
        let kind = RequestQueryKind::classify(&run.query);
        let metric = evidence::promql::metric_names(run.query.ask.text()).into_iter().next();
        let metric = metric.filter(|_| kind != Some(RequestQueryKind::Complete));
        let title = query_title(&run.query.ask);
        Some(CollectedRun { id: id.into(), title, metric, outcome: Outcome::of(run) })
    };
    Ok(CollectedEvidence { evidence: ids.into_iter().filter_map(describe).collect(), hint })
}

async fn query_leadership(
    context: &Context,
    stream: StreamKey,
    input: RunAnalysisQueries,
) -> Result<Vec<EvidenceId>, Problem> {
    let form = LeadershipQueryForm {
        stream,
        what: "overview".to_owned(),
        to: input.end(),
        from: input.from,
        topics: input.topics,
        group: String::new(),
        only: input.matchers,
    };
    let (engine, id) = (context.engine(), context.command_id.clone());
    let started =
        Kafka::take_leadership(engine, context.session(), &context.slug, id, form).await?;
    Ok(vec![require_queued(started)?])
}

async fn query_request_path(
    context: &Context,
    stream: StreamKey,
    input: RunAnalysisQueries,
) -> Result<Vec<EvidenceId>, Problem> {
    let has_baseline = !input.healthy_from.is_empty();
    let form = QueueMapQueryForm {
        stream,
        to: input.end(),
        from: input.from,
        healthy_from: input.healthy_from,
        healthy_to: input.healthy_to,
        only: input.matchers,
        requests: Vec::new(),
    };
    let (engine, id) = (context.engine(), context.command_id.clone());
    let queued = Kafka::take_queue_map(engine, context.session(), &context.slug, id, form).await?;
    if queued.of.is_none() || has_baseline && queued.healthy.is_none() {
        return Err(Problem::new(
            ProblemCode::QueryRejected,
            queued.said.join(" "),
            "Shorten the window.",
        ));
    }
    Ok(queued.of.into_iter().chain(queued.healthy).collect())
}

async fn query_playbooks(
    context: &Context,
    stream: StreamKey,
    input: RunAnalysisQueries,
) -> Result<Vec<EvidenceId>, Problem> {
    let request = RunChecksRequest {
        stream,
        playbook: String::new(),
        to: input.end(),
        from: input.from,
        matchers: input.matchers,
    };
    let (engine, id) = (context.engine(), &context.command_id);
    Ok(engine.run_playbook_checks(context.session(), &context.slug, id, &request).await?)
}

async fn query_groups(
    context: &Context,
    stream: StreamKey,
    input: RunAnalysisQueries,
) -> Result<Vec<EvidenceId>, Problem> {
    let query =
        ConsumerGroupsQuery { stream, to: input.end(), from: input.from, only: input.matchers };
    let (engine, id) = (context.engine(), context.command_id.clone());
    let started =
        Kafka::query_consumer_groups(engine, context.session(), &context.slug, id, query).await?;
    Ok(vec![require_queued(started)?])
}
