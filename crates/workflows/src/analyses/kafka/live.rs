//! Chooses and joins the live readings that the overview and the Kafka pages show.

use super::Kafka;
use crate::following::kafka::{Cluster, ClusterReading, Detail, Partitions};
use evidence::time::Micros;
use kafka::PartitionChoice;
use kafka_analysis::leadership::{join_cluster, rewind_leaders};
use kafka_analysis::placement::list_alert_choices;
use ledger::id::ActorId;
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::leaders::Leaders;

/// What has been read of the leaders of some partitions.
pub(super) struct LiveCounts {
    pub choice: PartitionChoice,
    pub is_on_record: bool,
    pub reading: ClusterReading,
    /// The reading of the whole cluster, unless that is the choice.
    cluster: Option<ClusterReading>,
}

impl LiveCounts {
    /// The counts of an earlier time, or else the latest. `None` if there are none.
    pub fn to_leaders(&self, at: Option<Micros>, now: Micros) -> Option<Leaders> {
        let select = |reading: &ClusterReading| {
            let present = reading.to_leaders(now)?;
            match at {
                Some(at) => rewind_leaders(&present, at),
                None => Some(present),
            }
        };
        let mut leaders =
            join_cluster(select(&self.reading)?, self.cluster.as_ref().and_then(select));
        // Otherwise the cluster would seem to have no fault.
        if let Some(cluster) = self.cluster.as_ref().filter(|cluster| !cluster.lacks_metrics)
            && let Some(problem) = &cluster.problem
            && self.reading.problem.is_none()
        {
            let warning = format!("The present state of the whole cluster is unknown. {problem}");
            leaders.caveats.push(warning.clone());
            leaders.problem = Some(warning);
        }
        Some(leaders)
    }
}

impl Kafka {
    /// Reads the first of the alert's choices that can be counted now, or else the whole cluster.
    pub(super) async fn count_default(
        &self,
        viewer: &ActorId,
        state: &State,
        cluster: &Cluster,
    ) -> Result<LiveCounts, ApiError> {
        let read_chosen = async {
            let mut outdated = None;
            for choice in list_alert_choices(state) {
                let counts = self.count_partitions(viewer, cluster, choice, true).await?;
                match (&counts.reading.content, &counts.reading.problem) {
                    (Some(_), None) => return Ok(Some(counts)),
                    (Some(_), Some(_)) => outdated = outdated.or(Some(counts)),
                    (None, _) => {}
                }
            }
            Ok::<_, ApiError>(outdated)
        };
        // Each may take a second.
        let (chosen, whole) =
            futures::future::join(read_chosen, self.count_cluster(viewer, cluster)).await;
        let whole = whole?;
        Ok(match chosen? {
            Some(chosen) if chosen.reading.problem.is_none() || whole.reading.problem.is_some() => {
                LiveCounts { cluster: Some(whole.reading), ..chosen }
            }
            _ => whole,
        })
    }

    /// The caller has checked that the viewer may have this choice counted.
    pub(super) async fn count_choice(
        &self,
        viewer: &ActorId,
        cluster: &Cluster,
        choice: PartitionChoice,
        is_on_record: bool,
    ) -> Result<LiveCounts, ApiError> {
        if choice == PartitionChoice::Cluster {
            return self.count_cluster(viewer, cluster).await;
        }
        let read_chosen = self.count_partitions(viewer, cluster, choice, is_on_record);
        let (chosen, whole) =
            futures::future::join(read_chosen, self.count_cluster(viewer, cluster)).await;
        Ok(LiveCounts { cluster: Some(whole?.reading), ..chosen? })
    }

    /// Prefers the brokers' own counts, which come with their states and cost far less.
    async fn count_cluster(
        &self,
        viewer: &ActorId,
        cluster: &Cluster,
    ) -> Result<LiveCounts, ApiError> {
        let reading = self.follower.read_briefly(cluster.clone(), viewer.clone()).await?;
        let choice = PartitionChoice::Cluster;
        if reading.lacks_metrics {
            let exported = self.count_partitions(viewer, cluster, choice.clone(), true).await?;
            if !exported.reading.lacks_metrics {
                return Ok(exported);
            }
        }
        Ok(LiveCounts { choice, is_on_record: true, reading, cluster: None })
    }

    async fn count_partitions(
        &self,
        viewer: &ActorId,
        cluster: &Cluster,
        choice: PartitionChoice,
        is_on_record: bool,
    ) -> Result<LiveCounts, ApiError> {
        let subject = Partitions {
            cluster: cluster.clone(),
            choice: choice.clone(),
            is_on_record,
            detail: Detail::Counts,
        };
        let reading = self.follower.read_briefly(subject, viewer.clone()).await?;
        Ok(LiveCounts { choice, is_on_record, reading, cluster: None })
    }
}
