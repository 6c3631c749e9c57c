//! Lag and membership of Kafka consumer groups.

use super::generic::TitledTable;
use super::{NO_EVIDENCE, format_choice};
use crate::context::Context;
use crate::problem::Problem;
use ledger::id::EvidenceId;
use serde::{Deserialize, Serialize};
use service_types::consumer_groups::ConsumerGroupsParams;
use services::KafkaService;
use utoipa::ToSchema;

#[derive(Deserialize, ToSchema)]
pub(super) struct AnalyzeConsumerGroups {
    /// The group to detail. Default: the most lagging.
    #[serde(default)]
    group: String,
    /// Lag metrics or `kafka-consumer-groups --describe` output. Default: the newest with lag.
    #[schema(value_type = Option<String>)]
    evidence: Option<EvidenceId>,
}

#[derive(Serialize, ToSchema)]
pub(super) struct ConsumerGroups {
    summary: String,
    evidence: Option<String>,
    warnings: Vec<String>,
    /// All groups, then the members and partitions of one.
    tables: Vec<TitledTable>,
}

pub(super) async fn analyze(
    context: Context,
    input: AnalyzeConsumerGroups,
) -> Result<ConsumerGroups, Problem> {
    let params = ConsumerGroupsParams {
        of: format_choice(&context, input.evidence)?,
        group: input.group.clone(),
    };
    let page = context
        .engine()
        .kafka
        .consumer_groups(context.session(), &context.slug, &context.state, params)
        .await?;
    let warnings = page.warnings;
    let Some(snapshot) = page.snapshot else {
        return Ok(ConsumerGroups {
            summary: NO_EVIDENCE.to_owned(),
            evidence: None,
            warnings,
            tables: Vec::new(),
        });
    };
    if !input.group.is_empty() && !snapshot.names.contains(&input.group) {
        return Err(Problem::invalid(format!(
            "{} has no group \"{}\"",
            snapshot.evidence, input.group
        )));
    }
    Ok(ConsumerGroups {
        summary: snapshot.summary,
        evidence: Some(snapshot.evidence.into()),
        warnings: [warnings, context.warn_of_origins(&[snapshot.evidence])].concat(),
        tables: snapshot.tables.into_iter().map(TitledTable::from).collect(),
    })
}
