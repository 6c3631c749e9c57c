//! The counts that the overview shows of stored evidence.

use super::chosen::{MAX_SECS_APART, compare_with_cluster, join_cluster};
use super::{cut_periods, list_stored_spans, summarize, write_caveats};
use crate::leadership::Loader;
use crate::leadership::analysis::ClusterAnalysis;
use crate::leadership::cards::MAX_SEARCHED_BYTES;
use crate::leadership::choices::find_counted;
use crate::leadership::populations::PartitionSet;
use crate::leadership::reading::LeadershipReading;
use crate::placement::list_alert_choices;
use analysis::framework::registry::{Builder, Context, EvidenceStore, Shared};
use evidence::time::Micros;
use kafka::{Broker, Distribution, PartitionChoice};
use ledger::id::EvidenceId;
use service_types::error::ApiError;
use service_types::leaders::{BrokerState, Leaders};
use service_types::records::LeadershipParams;
use std::sync::Arc;

/// The latest counts of the partitions that the alert names, unless the cluster has been counted since.
pub async fn load_stored_leaders(context: &dyn Context) -> Result<Option<Leaders>, ApiError> {
    let build: Builder =
        Box::new(|store| Box::pin(async move { Ok(Arc::new(read_stored(store).await) as Shared) }));
    let seq = context.evidence().state().seq;
    let shared = context.recall("leadership leaders".to_owned(), seq, build).await?;
    Ok(shared.downcast_ref::<Option<Leaders>>().cloned().flatten())
}

async fn read_stored(store: &dyn EvidenceStore) -> Option<Leaders> {
    let loader = Loader::new(store);
    let readings = loader.list_readings_up_to(MAX_SEARCHED_BYTES).await;
    for choice in list_alert_choices(loader.state) {
        let Some(reading) = loader.load_reading_of(&choice, &readings).await else { continue };
        let loader = loader.limit_to_cluster(reading.id);
        let Some(chosen) = loader.read_end(reading).await else { continue };
        let cluster = loader.read_cluster(&readings).await;
        if cluster.as_ref().is_none_or(|whole| whole.at <= chosen.at.plus_secs(MAX_SECS_APART)) {
            return Some(join_cluster(chosen, cluster));
        }
    }
    match loader.read_cluster(&readings).await {
        None => loader.read_widest(&readings).await,
        cluster => cluster,
    }
}

impl Loader<'_> {
    /// The whole cluster's count at the time of an analysis of some partitions, to follow its `headline`.
    pub(in crate::leadership) async fn describe_cluster(
        &self,
        analysis: &ClusterAnalysis,
        headline: &str,
        readings: &[EvidenceId],
    ) -> Option<String> {
        analysis.population.as_ref()?;
        let shown_at = analysis.snapshot.at;
        let is_near = |at: &Micros| (at.secs() - shown_at.secs()).abs() <= MAX_SECS_APART;
        // Imported output has no window, and may list only some topics.
        let covers_time = |id: &EvidenceId| {
            let window = self.state.find_run(*id).map(|run| run.query.window);
            window.is_some_and(|window| is_near(&shown_at.max(window.start).min(window.end)))
        };
        let other_clusters = self.limit_to_cluster(analysis.snapshot.id).other_clusters;
        let mut candidates: Vec<EvidenceId> = readings.to_vec();
        candidates.retain(|id| covers_time(id) && !other_clusters.contains(id));
        let reading = self.load_reading_of(&PartitionChoice::Cluster, &candidates).await?;
        let cluster =
            reading.distribution(reading.nearest(shown_at).filter(is_near)?, &analysis.known);
        let count = |distribution: &Distribution| summarize(distribution, shown_at, |_| None);
        let joined = join_cluster(count(&analysis.snapshot.distribution), Some(count(&cluster)));
        compare_with_cluster(&joined, headline)
    }

    /// Passes over the queries that choose partitions.
    async fn read_cluster(&self, readings: &[EvidenceId]) -> Option<Leaders> {
        let may_count_all = |id: &EvidenceId| {
            !self.other_clusters.contains(id)
                && find_counted(self.state, *id) == Some(PartitionChoice::Cluster)
        };
        let readings: Vec<EvidenceId> = readings.iter().copied().filter(may_count_all).collect();
        self.read_widest(&readings).await
    }

    fn find_query_end(&self, id: EvidenceId) -> Option<Micros> {
        Some(self.state.find_run(id)?.query.window.end)
    }

    /// Reads the evidence that the Leadership page would show, unless another query reaches further in time.
    async fn read_widest(&self, readings: &[EvidenceId]) -> Option<Leaders> {
        let mut reading = self.select_reading(None, None, readings).await.ok()?.reading?;
        let selected_end = self.find_query_end(reading.id).max(reading.times().last().copied());
        // Of several queries that end together, the last one of this reversed list is the preferred one.
        if let Some(&latest) = readings.iter().rev().max_by_key(|id| self.find_query_end(**id))
            && self.find_query_end(latest) > selected_end
            && let Some(later) = self.load_reading(latest).await
        {
            reading = later;
        }
        let end = *reading.times().last()?;
        let mut has_all_partitions = false;
        // Like the Leadership page, it shows the widest set of partitions that was counted at that time.
        if let Some(partition_set) = PartitionSet::take(self.state, &reading, end)
            && let Some(widest) = self.list_sets(partition_set, end, readings).await.first()
        {
            has_all_partitions = widest.is_all;
            if widest.partition_set.id != reading.id {
                reading = self.load_reading(widest.partition_set.id).await?;
            }
        }
        let title = self.state.title(reading.id).map(str::to_owned);
        let mut leaders = self.read_end(reading).await?;
        leaders.population =
            title.filter(|_| !has_all_partitions && leaders.choice == PartitionChoice::Cluster);
        Some(leaders)
    }

    /// The counts at the last time of a reading, with its history.
    async fn read_end(&self, reading: LeadershipReading) -> Option<Leaders> {
        let at = *reading.times().last()?;
        // The history of other evidence may count other topics.
        let over = reading.id.to_string();
        let params = LeadershipParams { at: at.rfc3339(), over, ..LeadershipParams::default() };
        let (analysis, _) = self.analyze(reading, params, &[], Micros(0)).await.ok()?;
        let distribution = &analysis.snapshot.distribution;
        let rows = analysis.ranking.as_ref().map_or(&[][..], |ranked| &ranked.rows);
        let find_condition =
            |broker: &Broker| rows.iter().find(|row| row.broker.id == broker.id)?.condition;
        let mut leaders = summarize(distribution, analysis.snapshot.at, find_condition);
        leaders.choice = analysis.choice.clone().unwrap_or_default();
        for (shown, broker) in leaders.brokers.iter_mut().zip(&distribution.counts().brokers) {
            let periods = analysis.list_blocked(broker);
            if periods.iter().any(|period| (period.start..period.end).contains(&at)) {
                shown.state = shown.state.max(BrokerState::Blocked);
            }
            shown.blocked = cut_periods(periods, at);
            shown.throttled = cut_periods(analysis.list_throttled(broker), at);
        }
        if let Some(history) = &analysis.history {
            for shown in &mut leaders.brokers {
                let own = history.brokers.iter().find(|broker| broker.label == shown.name);
                shown.spans =
                    own.map(|own| list_stored_spans(history, own, at)).unwrap_or_default();
            }
        }
        write_caveats(&mut leaders, distribution);
        Some(leaders)
    }
}
