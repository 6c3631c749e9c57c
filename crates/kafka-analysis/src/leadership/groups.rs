//! Finds a consumer group's topics in recorded tool output or lag metrics.

use super::analysis::invalid_parameter;
use super::kinds::may_list_groups;
use super::reading::Topics;
use super::{Loader, MAX_PASTES};
use analysis::framework::registry::BlobContent;
use analysis::framework::selection::series_of;
use kafka::{Subscriptions, subscriptions_in};
use ledger::id::EvidenceId;
use ledger::model::state::{Evidence, EvidenceKind};
use service_types::error::ApiError;
use std::sync::Arc;

/// Marks a consumer group in the topic filter. Topic names cannot contain a colon.
const PREFIX: &str = "group:";

impl Loader<'_> {
    /// Resolves the topic filter. For a consumer group, also returns the newest evidence that
    /// describes it.
    pub(super) async fn resolve_topics(
        &self,
        text: &str,
    ) -> Result<(Topics, Option<EvidenceId>), ApiError> {
        let Some(group) = text.trim().strip_prefix(PREFIX).map(str::trim) else {
            return Topics::parse(text)
                .map(|topics| (topics, None))
                .map_err(|reason| invalid_parameter("the topics", &reason));
        };
        let is_candidate = |record: &&Arc<Evidence>| {
            // A playbook's check may keep only the topics that lag, so it is passed over.
            may_list_groups(record)
                && !self.state.is_retracted(record.id)
                && !self.state.is_playbook_check(record.id)
        };
        for record in self.state.evidence.values().rev().filter(is_candidate).take(MAX_PASTES) {
            let groups = self.store.parse(record.id, parse_subscriptions).await;
            if let Some(topics) = groups.ok().and_then(|mut groups| groups.remove(group)) {
                return Ok((Topics::Named(topics), Some(record.id)));
            }
        }
        let reason = format!(
            "no evidence says which topics the consumer group \"{group}\" reads: paste the output of kafka-consumer-groups --describe in a \
             stream, or query its kafka_consumergroup_lag"
        );
        Err(invalid_parameter("the topics", &reason))
    }
}

fn parse_subscriptions(blob: BlobContent<'_>) -> Option<Subscriptions> {
    match blob.record.what {
        EvidenceKind::Material { .. } => {
            let groups =
                file_readers::files::readers::groups::parse(std::str::from_utf8(blob.bytes).ok()?)
                    .groups;
            let described = groups.into_iter().filter(|group| !group.partitions.is_empty());
            Some(
                described
                    .map(|group| {
                        (group.name, group.partitions.into_iter().map(|it| it.topic).collect())
                    })
                    .collect(),
            )
        }
        EvidenceKind::Run(_) => series_of(blob).map(|(_, series)| subscriptions_in(&series)),
    }
}
