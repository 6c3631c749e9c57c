//! Sources that give different leader counts for the same time.

use super::analysis::{ClusterAnalysis, is_other_set};
use super::fallback::are_paired;
use super::kinds::{Provenance, find_unfiltered_source};
use super::reading::Snapshot;
use super::screen_tables::find_label;
use super::{CLOSE_SECS, Loader};
use evidence::reading::{Cell, Column, ColumnRole, Table};
use kafka::{Difference, Distribution, Origin, Totals, called};
use ledger::id::EvidenceId;
use service_types::records::LeadershipSection;

/// The title of the section that lists the differences.
pub(super) const DISAGREEMENT_TITLE: &str = "Readings that disagree";
/// The most readings to load for comparison.
const MAX_COMPARED: usize = 6;
/// Metrics further apart than this may differ because leadership changed in between.
const SAME_TIME_SECS: i64 = 60;

/// How another reading differs from the selected one.
pub(super) struct Disagreement {
    other: EvidenceId,
    differences: Vec<Difference>,
    /// The side that is tool output, if either is. Otherwise the sides are kafka_exporter and the
    /// brokers.
    listing: Option<EvidenceId>,
    /// `None` if either total is unknown.
    same_total: Option<bool>,
    is_paired: bool,
}

impl Disagreement {
    /// Whether both sides are meant to count the same partitions, so that the headline must mention
    /// it.
    pub(crate) fn is_direct(&self) -> bool {
        self.is_paired || self.same_total == Some(true)
    }

    pub fn describe(&self, selected: &Snapshot) -> String {
        let name = |difference: &Difference| {
            find_label(&selected.distribution, &difference.broker)
                .unwrap_or_else(|| called(&difference.broker))
        };
        let brokers: Vec<String> = self.differences.iter().map(name).collect();
        let subject = match brokers.len() {
            0 => "the leader counts".to_owned(),
            1..=3 => brokers.join(" and "),
            count => format!("{count} brokers"),
        };
        let reason = match (self.listing, self.same_total) {
            (Some(_), _) => "Leadership may have changed between them.",
            (None, Some(true)) => "kafka_exporter is probably serving stale metadata.",
            (None, _) => "kafka_exporter may be stale.",
        };
        format!(
            "{} and {} disagree about {subject} at {} UTC. {reason}",
            selected.id,
            self.other,
            selected.at.day_time()
        )
    }
}

impl Loader<'_> {
    /// Compares the selected reading with other sources for the same time. Readings of selected
    /// topics are not compared.
    pub(super) async fn find_disagreements(
        &self,
        analysis: &ClusterAnalysis,
        readings: &[EvidenceId],
    ) -> Vec<Disagreement> {
        let provenance = |id: EvidenceId| {
            self.state.evidence.get(&id).and_then(|record| find_unfiltered_source(record))
        };
        let Some(ours) = provenance(analysis.snapshot.id).filter(|_| !analysis.is_filtered) else {
            return Vec::new();
        };
        let mut others: Vec<_> =
            readings.iter().filter_map(|id| Some((*id, provenance(*id)?))).collect();
        others.retain(|(id, theirs)| *theirs != ours && !self.other_clusters.contains(id));
        others.sort_by_key(|(id, _)| !are_paired(self.state, analysis.snapshot.id, *id));
        let mut found = Vec::new();
        for (id, theirs) in others.into_iter().take(MAX_COMPARED) {
            let listing = [(analysis.snapshot.id, ours), (id, theirs)]
                .into_iter()
                .find(|(_, side)| *side == Provenance::Tool);
            found.extend(self.compare(analysis, id, theirs, listing.map(|(id, _)| id)).await);
        }
        found
    }

    async fn compare(
        &self,
        analysis: &ClusterAnalysis,
        other: EvidenceId,
        provenance: Provenance,
        listing: Option<EvidenceId>,
    ) -> Option<Disagreement> {
        let reading = self.load_reading(other).await?;
        // Tool output is often added a while after it was captured.
        let tolerance = if listing.is_some() { CLOSE_SECS } else { SAME_TIME_SECS };
        let at = reading
            .nearest(analysis.snapshot.at)
            .filter(|at| (at.secs() - analysis.snapshot.at.secs()).abs() <= tolerance)?;
        let (ours, theirs) =
            (&analysis.snapshot.distribution, reading.distribution(at, &analysis.known));
        let same_total = ours
            .totals()
            .map(Totals::led)
            .zip(theirs.totals())
            .map(|(led, theirs)| led == theirs.led());
        // A listing with another total covers other topics.
        if listing.is_some() && same_total != Some(true) {
            return None;
        }
        let differences = ours.find_differences(&theirs, &analysis.known)?;
        let is_part = if provenance == Provenance::Metric(Origin::Exporter) {
            counts_part(&theirs, ours, differences.iter().all(|one| one.theirs < one.ours))
        } else {
            counts_part(ours, &theirs, differences.iter().all(|one| one.ours < one.theirs))
        };
        if is_part {
            return None;
        }
        Some(Disagreement {
            other,
            differences,
            listing,
            same_total,
            is_paired: are_paired(self.state, analysis.snapshot.id, other),
        })
    }
}

/// Whether kafka_exporter counts only some of the brokers' partitions, as it does with a topic filter.
/// A stale exporter has about their total instead, and credits some broker with too many.
fn counts_part(exporter: &Distribution, brokers: &Distribution, is_never_higher: bool) -> bool {
    let [part, whole] = [exporter, brokers].map(|side| {
        side.counts().brokers.iter().filter_map(|broker| broker.led).fold(0, u64::saturating_add)
    });
    part < whole && (is_never_higher || is_other_set(part, whole))
}

/// `None` if all readings agree.
pub(super) fn build_section(
    selected: &Snapshot,
    disagreements: &[Disagreement],
) -> Option<LeadershipSection> {
    let summary = disagreements.iter().max_by_key(|one| one.differences.len())?.describe(selected);
    let columns = vec![
        Column::new("broker", ColumnRole::Key),
        Column::new("other reading", ColumnRole::Key),
        Column::new(format!("led, {}", selected.id), ColumnRole::Count),
        Column::new("led, other reading", ColumnRole::Count),
    ];
    let row = |other: EvidenceId, one: &Difference| {
        vec![
            Cell::Text(one.broker.clone()),
            Cell::Text(other.to_string()),
            Cell::count(Some(one.ours)),
            Cell::count(Some(one.theirs)),
        ]
    };
    let rows: Vec<_> = disagreements
        .iter()
        .flat_map(|one| one.differences.iter().map(|difference| row(one.other, difference)))
        .collect();
    let listing = disagreements.iter().find_map(|one| one.listing);
    Some(LeadershipSection {
        title: DISAGREEMENT_TITLE.to_owned(),
        about: "kafka_exporter reports cached metadata; each broker reports its own state."
            .to_owned(),
        said: summary.clone(),
        remarks: listing
            .map(|id| format!("{id} has only the time that was entered or at which it was added."))
            .into_iter()
            .collect(),
        table: (!rows.is_empty()).then_some(Table { columns, rows, total: None }),
        cites: std::iter::once(selected.id)
            .chain(disagreements.iter().map(|one| one.other))
            .collect(),
        clash: Some(summary),
        ..LeadershipSection::default()
    })
}
