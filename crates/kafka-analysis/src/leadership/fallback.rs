//! Selects the reading to show, and falls back between kafka_exporter and the brokers when one of
//! them has too little data.

use super::analysis::invalid_parameter;
use super::kinds::find_unfiltered_source;
use super::populations::PartitionSet;
use super::reading::LeadershipReading;
use super::{Loader, is_active};
use crate::clusters::find_other_clusters;
use analysis::framework::registry::BlobContent;
use evidence::query::Query;
use evidence::reading::{Data, Outcome};
use evidence::time::Micros;
use kafka::{KnownBrokers, PartitionChoice, origin_of};
use ledger::id::EvidenceId;
use ledger::model::state::State;
use service_types::error::ApiError;

/// The reading to show, if any, and why it is not the one that the user expects.
pub(super) struct Selection {
    pub reading: Option<LeadershipReading>,
    pub notices: Vec<String>,
}

impl Loader<'_> {
    /// Selects the requested reading, else a pinned one, else the newest. An older reading never
    /// stands in for a newest one without data.
    pub(super) async fn select_reading(
        &self,
        requested: Option<EvidenceId>,
        at: Option<Micros>,
        readings: &[EvidenceId],
    ) -> Result<Selection, ApiError> {
        self.select_reading_of(None, requested, at, readings).await
    }

    /// With a choice, `readings` are those that count it, and other queries that failed do not matter.
    pub(super) async fn select_reading_of(
        &self,
        choice: Option<&PartitionChoice>,
        requested: Option<EvidenceId>,
        at: Option<Micros>,
        readings: &[EvidenceId],
    ) -> Result<Selection, ApiError> {
        let failed = self.find_newer_failure(choice, readings).await;
        let pinned =
            readings.first().copied().filter(|id| self.state.pinned.contains(&(*id).into()));
        let wanted = requested.or(pinned).or(failed);
        let reading =
            self.load_first(if wanted.is_some() { wanted.as_slice() } else { readings }).await;
        let Some(id) = wanted.or(reading.as_ref().map(|reading| reading.id)) else {
            return Ok(Selection { reading, notices: Vec::new() });
        };
        if reading.is_none()
            && requested.is_some()
            && self.describe_failure(id, readings).await.is_none()
        {
            return Err(invalid_parameter("the evidence", &format!("{id} has no leader data")));
        }
        let pair = self
            .state
            .evidence
            .keys()
            .rev()
            .copied()
            .find(|other| is_active(self.state, *other) && are_paired(self.state, id, *other));
        let mut attempts: Vec<EvidenceId> =
            [failed, pair, Some(id)].into_iter().flatten().collect();
        attempts.sort_unstable();
        attempts.dedup();
        let mut notices = Vec::new();
        for attempt in attempts {
            notices.extend(self.describe_failure(attempt, readings).await);
        }
        let Some(fallback) = self
            .load_better(reading.as_ref(), pair.filter(|pair| readings.contains(pair)), at)
            .await
        else {
            return Ok(Selection { reading, notices });
        };
        notices.extend(reading.map(|_| format!("{id} is incomplete.")));
        notices.push(format!("Showing {}, {}.", fallback.id, fallback.description));
        Ok(Selection { reading: Some(fallback), notices })
    }

    /// The newest attempt without data, if no reading came after it.
    async fn find_newer_failure(
        &self,
        choice: Option<&PartitionChoice>,
        readings: &[EvidenceId],
    ) -> Option<EvidenceId> {
        for &id in self.state.evidence.keys().rev() {
            if readings.contains(&id) {
                break;
            }
            if is_active(self.state, id)
                && choice.is_none_or(|choice| self.counts_exactly(id, choice))
                && self.describe_failure(id, readings).await.is_some()
            {
                return Some(id);
            }
        }
        None
    }

    /// `None` unless this is a leadership query that failed or found nothing. The `readings` are
    /// known to have data, so they are not parsed again.
    async fn describe_failure(&self, id: EvidenceId, readings: &[EvidenceId]) -> Option<String> {
        let run = self.state.find_run(id)?;
        let summary = &run.answer()?.summary;
        if origin_of(run.query.ask.text()).is_none() || self.state.is_playbook_check(id) {
            return None;
        }
        let has_no_data = match summary.outcome {
            Outcome::CouldNotAsk => {
                return Some(format!("The query {id} failed: {}.", summary.headline.text));
            }
            Outcome::NoData => true,
            Outcome::Value | Outcome::Zero => {
                !readings.contains(&id) && self.holds_only_nan(id).await
            }
        };
        if !has_no_data {
            return None;
        }
        let window = run.query.window;
        let time = if run.query.ask.is_range() {
            window.text()
        } else {
            format!("{} UTC", window.end.day_time())
        };
        Some(format!("{id} has no leader data for {time}."))
    }

    /// Older queries padded missing brokers with NaN, so a result without any was recorded as a
    /// value. A response that cannot be read is not known to be empty.
    async fn holds_only_nan(&self, id: EvidenceId) -> bool {
        let check = |blob: BlobContent<'_>| {
            let (_, reading) = blob.measurement()?;
            let Data::Series { series } = reading.data else { return None };
            let mut points = series.iter().flat_map(|one| &one.points);
            Some(points.all(|point| point.value.value().is_nan()))
        };
        matches!(self.store.parse(id, check).await, Ok(true))
    }

    /// Loads `other` if it has a total closer to the time than `current` has, or if `current` has
    /// no data.
    async fn load_better(
        &self,
        current: Option<&LeadershipReading>,
        other: Option<EvidenceId>,
        at: Option<Micros>,
    ) -> Option<LeadershipReading> {
        let other = other?;
        let Some(current) = current else { return self.load_reading(other).await };
        let at = at.or(current.window().map(|window| window.end))?;
        let distance = |reading: &LeadershipReading| {
            reading
                .nearest_complete(at, &KnownBrokers::default())
                .map_or(u64::MAX, |time| time.0.abs_diff(at.0))
        };
        let own = Some(distance(current)).filter(|own| *own > 0)?;
        let other = self.load_reading(other).await.filter(|other| distance(other) < own)?;
        // A complete count of some partitions is no better count of all.
        let [ours, theirs] = [current, &other].map(|one| PartitionSet::take(self.state, one, at));
        let is_narrower = ours.zip(theirs).is_some_and(|(ours, theirs)| {
            theirs.partitions < ours.partitions && !ours.counts_same(&theirs, self.state)
        });
        (!is_narrower).then_some(other)
    }

    async fn load_first(&self, ids: &[EvidenceId]) -> Option<LeadershipReading> {
        for id in ids {
            if let Some(reading) = self.load_reading(*id).await {
                return Some(reading);
            }
        }
        None
    }
}

/// Whether two queries ask kafka_exporter and the brokers about the same cluster and time.
pub(super) fn are_paired(state: &State, one: EvidenceId, other: EvidenceId) -> bool {
    let span =
        |query: &Query| (query.ask.is_range().then_some(query.window.start), query.window.end);
    let scope = |id| state.find_run(id).map(|run| (&run.source, span(&run.query)));
    let provenance = |id| find_unfiltered_source(state.evidence.get(&id)?);
    scope(one).is_some_and(|own| Some(own) == scope(other))
        && provenance(one).zip(provenance(other)).is_some_and(|(one, other)| one != other)
        && !find_other_clusters(state, one).contains(&other)
}
