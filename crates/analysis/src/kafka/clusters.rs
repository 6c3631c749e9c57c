//! Keeps Kafka clusters apart: their brokers may have the same names.

use crate::metric_lookup::{QUERY_METRICS, refuse_failed_lookup};
use crate::registry::{Lookup, Source, refuse};
use crate::selection::query_of;
use api::error::ApiError;
use evidence::promql;
use evidence::telemetry::LabelRole;
use ledger::id::EvidenceId;
use ledger::state::State;
use std::collections::BTreeSet;

/// How far Prometheus looks back for a sample.
const LOOK_BACK_SECS: i64 = 300;

/// Finds the evidence whose queries select a different cluster than `id`.
pub(super) fn find_other_clusters(state: &State, id: EvidenceId) -> BTreeSet<EvidenceId> {
    let text_of =
        |id: &EvidenceId| query_of(state.evidence.get(id)?).map(|(query, _)| query.ask.text());
    let labels = LabelRole::KafkaCluster.names();
    let ours: Vec<_> = labels
        .iter()
        .map(|label| text_of(&id).map_or_else(Vec::new, |text| promql::exactly(text, label)))
        .collect();
    let is_other = |text: &str| {
        let mut named = labels
            .iter()
            .zip(&ours)
            .filter(|(label, ours)| !ours.is_empty() && text.contains(**label));
        named.any(|(label, ours)| {
            let theirs = promql::exactly(text, label);
            !theirs.is_empty() && !theirs.iter().any(|cluster| ours.contains(cluster))
        })
    };
    state.evidence.keys().filter(|id| text_of(id).is_some_and(is_other)).copied().collect()
}

/// Refuses if the series of these metrics come from several clusters. Labels that the lookup's
/// matchers name are not checked.
pub(crate) async fn check_one_cluster(
    source: &dyn Source,
    lookup: Lookup<'_>,
    metrics: &[String],
) -> Result<(), ApiError> {
    let selector = format!("up{{{}}}", lookup.matchers);
    for &label in LabelRole::KafkaCluster.names() {
        if metrics.is_empty() || promql::has_matcher_on(&selector, label) {
            continue;
        }
        let clusters =
            source.list_label_values(lookup.looking_back(LOOK_BACK_SECS), label, metrics).await;
        let clusters = clusters.map_err(|reason| refuse_failed_lookup(source, reason))?;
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
