//! Finds a consumer group's topics in recorded tool output or lag metrics.

use super::kinds::may_list_groups;
use super::reading::Topics;
use super::{Loader, MAX_PASTES};
use analysis::framework::registry::BlobContent;
use analysis::framework::selection::series_of;
use kafka::{Subscriptions, subscriptions_in};
use ledger::model::state::{Evidence, EvidenceKind};
use std::sync::Arc;

impl Loader<'_> {
    /// The topics that a group reads, by the newest evidence that describes it.
    pub(super) async fn find_subscription(&self, group: &str) -> Option<Topics> {
        let is_candidate = |record: &&Arc<Evidence>| {
            // A playbook's check may keep only the topics that lag, so it is passed over.
            may_list_groups(record)
                && !self.state.is_retracted(record.id)
                && !self.state.is_playbook_check(record.id)
        };
        for record in self.state.evidence.values().rev().filter(is_candidate).take(MAX_PASTES) {
            let groups = self.store.parse(record.id, parse_subscriptions).await;
            if let Some(names) = groups.ok().and_then(|mut groups| groups.remove(group)) {
                return Some(Topics::Subscribed { names, evidence: record.id });
            }
        }
        None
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
                        (group.name, group.partitions.into_iter().map(|row| row.topic).collect())
                    })
                    .collect(),
            )
        }
        EvidenceKind::Run(_) => series_of(blob).map(|(_, series)| subscriptions_in(&series)),
    }
}
