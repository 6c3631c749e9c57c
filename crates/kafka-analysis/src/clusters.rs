//! Keeps Kafka clusters apart: their brokers may have the same names.

use super::list_metric_names;
use analysis::framework::metric_lookup::{QUERY_METRICS, refuse_failed_lookup};
use analysis::framework::registry::{Lookup, Source, refuse};
use analysis::framework::selection::query_of;
use evidence::query::promql;
use evidence::telemetry::{LabelRole, Roles};
use kafka::has_leader_counts;
use ledger::id::EvidenceId;
use ledger::model::state::State;
use ledger::rules::kafka_defaults::is_default_filter;
use promql_parser::label::{MatchOp, Matcher};
use service_types::error::ApiError;
use std::collections::BTreeSet;

/// How far Prometheus looks back for a sample.
const LOOK_BACK_SECS: i64 = 300;
const JOB: &str = "job";

/// Finds the evidence whose queries select a different cluster than `id`.
pub(super) fn find_other_clusters(state: &State, id: EvidenceId) -> BTreeSet<EvidenceId> {
    let text_of =
        |id: &EvidenceId| query_of(state.evidence.get(id)?).map(|(query, _)| query.ask.text());
    let labels = LabelRole::KafkaCluster.names();
    let ours: Vec<_> = labels
        .iter()
        .map(|label| text_of(&id).map_or_else(Vec::new, |text| list_selected(text, label)))
        .collect();
    let is_other = |text: &str| {
        let mut named = labels
            .iter()
            .zip(&ours)
            .filter(|(label, ours)| !ours.is_empty() && text.contains(**label));
        named.any(|(label, ours)| {
            let theirs = list_selected(text, label);
            !theirs.is_empty() && !theirs.iter().any(|cluster| ours.contains(cluster))
        })
    };
    state.evidence.keys().filter(|id| text_of(id).is_some_and(is_other)).copied().collect()
}

/// The single values that a query selects. The default filter also admits series without the label.
fn list_selected(query: &str, label: &str) -> Vec<String> {
    let parsed = query.contains(label).then(|| promql::parse(query).ok()).flatten();
    let selectors = parsed.iter().flat_map(promql::selectors);
    let read_value = |matcher: Matcher| match matcher.op {
        MatchOp::Equal => Some(matcher.value),
        MatchOp::Re(_) => {
            let pattern = matcher.value.strip_suffix('|')?;
            (!pattern.contains(['|', '*', '+', '?', '[', '('])).then(|| pattern.replace('\\', ""))
        }
        _ => None,
    };
    let matchers = selectors.flat_map(|selector| selector.matchers.matchers);
    matchers.filter(|matcher| matcher.name == label).filter_map(read_value).collect()
}

/// The labels in which the series of one cluster must agree. A person who names a label in the filter
/// has decided about it, but the default filter decides only by selecting a single value.
pub fn list_undecided_labels(state: &State, roles: &Roles, matchers: &str) -> Vec<String> {
    let selector = format!("up{{{matchers}}}");
    let is_default = is_default_filter(state, matchers);
    let is_undecided = |label: &&str| {
        !promql::has_matcher_on(&selector, label)
            || is_default && list_selected(&selector, label).is_empty()
    };
    let configured = roles.places.iter().map(String::as_str);
    let labels = configured.chain(LabelRole::KafkaCluster.names().iter().copied());
    labels.filter(is_undecided).map(str::to_owned).collect()
}

/// Refuses if the series of these metrics come from several clusters.
pub async fn check_one_cluster(
    source: &dyn Source,
    lookup: Lookup<'_>,
    metrics: &[String],
) -> Result<(), ApiError> {
    if metrics.is_empty() {
        return Ok(());
    }
    for label in &list_undecided_labels(source.state(), &source.roles(), lookup.matchers) {
        let mut clusters = list_values(source, lookup, label, metrics).await?;
        if label == JOB && clusters.len() > 1 {
            clusters = replace_controller_jobs(source, lookup, clusters).await?;
        }
        if let [first, _, ..] = clusters.as_slice() {
            let why = format!(
                "{} has several clusters, which would be counted as one: {label} is {}",
                source.name(),
                clusters.join(", ")
            );
            let hint = format!(
                "Under \"Label filter\", enter {label}=\"{first}\", or {label}=~\".*\" if they are one cluster."
            );
            return Err(refuse(QUERY_METRICS, why, &hint));
        }
    }
    Ok(())
}

/// Dedicated controllers have many of the brokers' metrics, often in a job of their own. Such a job
/// is no cluster, so the jobs that have brokers are counted in its place.
async fn replace_controller_jobs(
    source: &dyn Source,
    lookup: Lookup<'_>,
    jobs: Vec<String>,
) -> Result<Vec<String>, ApiError> {
    let names = list_metric_names(source, lookup).await?;
    let select = |is_wanted: fn(&str) -> bool| -> Vec<String> {
        names.iter().filter(|name| is_wanted(name)).cloned().collect()
    };
    let (of_brokers, of_controllers) = (select(has_leader_counts), select(marks_controller));
    if of_brokers.is_empty() || of_controllers.is_empty() {
        return Ok(jobs);
    }
    let with_brokers = list_values(source, lookup, JOB, &of_brokers).await?;
    let mut dedicated = list_values(source, lookup, JOB, &of_controllers).await?;
    dedicated.retain(|job| jobs.contains(job) && !with_brokers.contains(job));
    if with_brokers.is_empty() || dedicated.is_empty() {
        return Ok(jobs);
    }
    let others = jobs.into_iter().filter(|job| !dedicated.contains(job));
    Ok(others.chain(with_brokers).collect::<BTreeSet<_>>().into_iter().collect())
}

fn marks_controller(metric: &str) -> bool {
    let name = metric.to_ascii_lowercase();
    name.contains("kafkacontroller_activecontrollercount") || name.contains("kafkacontroller_value")
}

async fn list_values(
    source: &dyn Source,
    lookup: Lookup<'_>,
    label: &str,
    metrics: &[String],
) -> Result<Vec<String>, ApiError> {
    let values = source.list_label_values(lookup.looking_back(LOOK_BACK_SECS), label, metrics);
    values.await.map_err(|reason| refuse_failed_lookup(source, reason))
}
