//! The partitions behind the counts of stored evidence: who leads which, and what they carry.

use super::analysis::{ClusterAnalysis, is_other_set};
use super::kinds::is_placement;
use super::reading::Snapshot;
use super::{Loader, is_active};
use crate::placement::{PlacementAsk, display_placement, tabulate_leaders, tabulate_partitions};
use analysis::framework::registry::BlobContent;
use analysis::framework::selection::query_of;
use evidence::display::format_grouped;
use evidence::reading::{Cell, Column, ColumnRole, Data, Table, Total};
use evidence::time::Micros;
use kafka::placement::{CountedBroker, Moment, Placement, is_broker};
use kafka::{Broker, Distribution, PartitionChoice};
use ledger::id::EvidenceId;
use ledger::model::state::Evidence;
use service_types::placement::{Measure, PartitionTable, PlacementDisplay};
use service_types::records::LeadershipSection;
use std::sync::Arc;

pub(super) struct StoredPlacement {
    /// `None` if it was derived from the counts, or from listings.
    pub evidence: Option<EvidenceId>,
    pub display: PlacementDisplay,
    /// Says that it has only some of the partitions that the chart counts.
    pub shortfall: Option<String>,
    placement: Placement,
    ask: PlacementAsk,
}

impl Loader<'_> {
    pub(super) async fn load_placement(&self, analysis: &ClusterAnalysis) -> StoredPlacement {
        let (evidence, placement) = match self.load_fetched_placement(analysis).await {
            Some((id, placement)) => (Some(id), placement),
            None => (None, Placement::from_moments(&analysis.list_moments())),
        };
        let ask = PlacementAsk {
            at: analysis.snapshot.at,
            then: analysis.comparison.as_ref().map(|other| other.at),
            measure: Measure::find(&analysis.params.sum).unwrap_or_default(),
            leader: analysis.params.leader.clone(),
        };
        let choice = analysis.choice.clone().unwrap_or_default();
        let mut display = display_placement(&placement, &choice, &ask);
        // Leaders may have moved between the samples of the two queries.
        if !has_same_counts(&display.table, &analysis.snapshot.distribution) {
            display.sentence.clear();
        }
        let brokers = &analysis.snapshot.distribution.counts().brokers;
        let counted = brokers.iter().filter_map(|broker| broker.led).fold(0, u64::saturating_add);
        let shortfall = evidence.and_then(|_| describe_shortfall(&display.table, counted));
        StoredPlacement { evidence, display, shortfall, placement, ask }
    }

    /// The newest placement of the same partitions that covers the times shown. Imported output is
    /// never mixed with one, and neither are two readings that somebody compares.
    async fn load_fetched_placement(
        &self,
        analysis: &ClusterAnalysis,
    ) -> Option<(EvidenceId, Placement)> {
        let ClusterAnalysis { snapshot, comparison, choice, .. } = analysis;
        let (counts, choice) = (self.state.find_run(snapshot.id)?, choice.as_ref()?);
        if comparison.as_ref().is_some_and(|other| other.id != snapshot.id) {
            return None;
        }
        let times: Vec<Micros> = comparison.iter().chain([snapshot]).map(|side| side.at).collect();
        let fits = |record: &&Arc<Evidence>| {
            is_placement(record)
                && is_active(self.state, record.id)
                && !self.other_clusters.contains(&record.id)
                && record.run().is_some_and(|run| run.source == counts.source)
                && query_of(record).is_some_and(|(query, _)| {
                    // The first step of a placement may begin after the window that was asked for.
                    let step_secs = query.ask.step_secs().map_or(0, i64::from);
                    // A source rounds its times to milliseconds.
                    let end = query.window.end.plus_secs(1);
                    let covered = query.window.start.plus_secs(-step_secs)..=end;
                    times.iter().all(|at| covered.contains(at))
                        && PartitionChoice::of_query(query.ask.text()).as_ref() == Some(choice)
                })
        };
        let id = self.state.primary_evidence_except_checks().rev().find(fits)?.id;
        Some((id, self.store.parse(id, read_placement).await.ok()?))
    }
}

/// What a file's partitions are of, if there is a shortfall.
pub const EXPORTED_TOPICS: &str = "the topics that kafka_exporter reports";

/// kafka_exporter may be limited to some topics, while the brokers have `counted` all partitions.
pub fn describe_shortfall(table: &PartitionTable, counted: u64) -> Option<String> {
    let placed = table.leaders.iter().filter_map(|row| row.partitions).fold(0, u64::saturating_add);
    (0 < placed && placed < counted && is_other_set(placed, counted)).then(|| {
        let [placed, counted] = [placed, counted].map(format_grouped);
        format!(
            "kafka_exporter reports only {placed} of the {counted} partitions. The partitions by \
             leader, the writes and the lag are about those."
        )
    })
}

/// The two may know the brokers by different names, so only their counts are compared.
fn has_same_counts(table: &PartitionTable, distribution: &Distribution) -> bool {
    let sort = |mut counts: Vec<u64>| {
        counts.retain(|count| *count > 0);
        counts.sort_unstable();
        counts
    };
    let placed =
        table.leaders.iter().filter(|row| is_broker(&row.id)).filter_map(|row| row.partitions);
    let counted = distribution.counts().brokers.iter().filter_map(|broker| broker.led);
    sort(placed.collect()) == sort(counted.collect())
}

fn read_placement(blob: BlobContent<'_>) -> Option<Placement> {
    let (_, reading) = blob.response()?;
    let Data::Series { series } = &reading.data else { return None };
    Placement::read(series, reading.truncated.is_some() || !reading.missing.is_empty())
}

impl ClusterAnalysis {
    /// The time shown and the one that it is compared with, in their order.
    fn list_moments(&self) -> Vec<Moment> {
        let other = self.comparison.as_ref().or(self.start.as_ref());
        let sides = other.into_iter().chain([&self.snapshot]);
        let mut moments: Vec<Moment> = sides.map(|side| self.to_moment(side)).collect();
        moments.sort_by_key(|moment| moment.at);
        moments
    }

    /// Other evidence may know the brokers by other names, so they get those of the chart.
    fn to_moment(&self, side: &Snapshot) -> Moment {
        let shown = &self.snapshot.distribution;
        let count = |broker: &Broker| {
            let mut candidates = shown.counts().brokers.iter();
            let (named, among) = match candidates.find(|one| one.has_name(&broker.id, &self.known))
            {
                Some(same) => (same, shown),
                None => (broker, &side.distribution),
            };
            CountedBroker { id: named.id.clone(), name: among.label(named), led: broker.led }
        };
        let brokers = side.distribution.counts().brokers.iter().map(count).collect();
        Moment { at: side.at, brokers, partitions: side.partitions.clone() }
    }
}

impl StoredPlacement {
    /// The table that the page shows, without folding any row.
    pub fn tabulate(&self) -> Table {
        if self.display.table.has_only_counts {
            tabulate_leaders(&self.placement, &self.ask)
        } else {
            tabulate_partitions(&self.placement, &self.ask)
        }
    }

    /// The sums and the partitions of each leader. Empty if they would only repeat the counts.
    pub fn list_sections(&self, analysis: &ClusterAnalysis) -> Vec<LeadershipSection> {
        let table = &self.display.table;
        if table.has_only_counts {
            return Vec::new();
        }
        let since = table.since.map(|at| format!(", with moves since {} UTC", at.day_time()));
        let about = format!(
            "{}, {} UTC{}.",
            analysis.name_partitions(),
            table.at.day_time(),
            since.unwrap_or_default()
        );
        let compared = analysis.comparison.as_ref().map(|other| other.id);
        let mut cites: Vec<EvidenceId> = match self.evidence {
            Some(id) => vec![id],
            None => std::iter::once(analysis.snapshot.id).chain(compared).collect(),
        };
        cites.dedup();
        let section = |title: &str, table: Table| LeadershipSection {
            title: title.to_owned(),
            about: about.clone(),
            remarks: self.shortfall.iter().cloned().collect(),
            table: Some(table),
            cites: cites.clone(),
            ..LeadershipSection::default()
        };
        let mut sums = section("Sums by leader", tabulate_leaders(&self.placement, &self.ask));
        sums.said.clone_from(&self.display.sentence);
        let mut partitions = section("Partitions by leader", self.tabulate());
        partitions.remarks.extend(partitions.table.as_ref().and_then(describe_unfetched));
        vec![sums, partitions]
    }
}

fn describe_unfetched(table: &Table) -> Option<String> {
    let Some(Total::Exact(total)) = table.total else { return None };
    Some(format!("Only {} of the {total} partitions were fetched.", table.rows.len()))
}

/// Names the partitions in a column, and says in a last row if some are left out, because a file is
/// read without its page. `population` is `None` for the whole cluster.
pub fn annotate_file(table: &mut Table, population: Option<&str>) {
    if let Some(remark) = describe_unfetched(table) {
        let mut row = vec![Cell::Text(remark)];
        row.resize(table.columns.len(), Cell::None);
        table.rows.push(row);
    }
    if let Some(words) = population {
        table.columns.push(Column::new("partitions of", ColumnRole::Key));
        for row in &mut table.rows {
            row.push(Cell::Text(words.to_owned()));
        }
    }
}
