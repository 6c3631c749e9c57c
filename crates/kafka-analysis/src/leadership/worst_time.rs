//! Chooses the time that a window opens at: the worst stall or skew during the impact.

use super::reading::LeadershipReading;
use super::signals::AssessedSignal;
use super::{Loader, stalls_in};
use analysis::framework::selection::{find_impact, keep_within};
use evidence::time::{Micros, Window};
use kafka::{Distribution, KnownBrokers, Stall};
use ledger::id::EvidenceId;
use ledger::model::event::IncidentState;
use ledger::model::state::{LifecycleChange, State};
use service_types::error::ApiError;
use std::collections::BTreeMap;

/// A time and the sentence that says why it was chosen.
pub(super) type WorstTime = (Micros, String);

/// A stall, and its broker's signal at each sample time. Higher is worse.
type MeasuredStall = (Stall, BTreeMap<Micros, f64>);

impl Loader<'_> {
    /// Hands the reading back, because it is searched on another thread.
    pub(super) async fn find_worst_time(
        &self,
        reading: LeadershipReading,
    ) -> Result<(LeadershipReading, Option<WorstTime>), ApiError> {
        let mut times = reading.times();
        let Some(window) = reading.window().filter(|_| times.len() > 1) else {
            return Ok((reading, None));
        };
        let is_impact = keep_within(&mut times, find_impact(self.state));
        let scope = if is_impact { "during the impact" } else { "in the window" };
        let stall = self.load_worst_stall(window, &times).await;
        // It may count thousands of partitions at hundreds of times.
        let search = move || {
            let worst = match stall.and_then(|stall| find_peak(&reading, &times, &stall)) {
                Some(at) => Some((at, format!("This is the worst stall {scope}."))),
                None => find_worst_skew(&reading, &times)
                    .map(|at| (at, format!("Leadership was least even at this time {scope}."))),
            };
            (reading, worst)
        };
        self.store.compute(search).await
    }

    /// The most severe stall, and among equals the one that covers most of `times`.
    async fn load_worst_stall(&self, window: Window, times: &[Micros]) -> Option<MeasuredStall> {
        let found = stalls_in(self.store, &self.other_clusters, window).await?;
        let covered = |stall: &Stall| select(times, stall.window).count();
        let stalls = found.stalls.into_iter().filter(|stall| covered(stall) > 0);
        let stall = stalls.max_by_key(|stall| (stall.judgement, covered(stall)))?;
        let assessed = AssessedSignal::load(self.store, found.id).await?;
        let severity = stall.measure_severity(&found.signal, &assessed.series);
        Some((stall, severity))
    }
}

/// The end of a reading that reaches exactly to the resolution. Its page opens there instead, because
/// that page has shown the present until then, and must not go back to the outage.
pub(super) fn find_resolved_end(state: &State, reading: EvidenceId) -> Option<Micros> {
    let end = state.find_run(reading)?.query.window.end;
    let resolution = state
        .lifecycle
        .iter()
        .rfind(|entry| matches!(entry.change, LifecycleChange::Status(IncidentState::Resolved)))?;
    (state.is_over() && resolution.stamp.at.secs() == end.secs()).then_some(end)
}

fn select(times: &[Micros], window: Window) -> impl Iterator<Item = Micros> {
    times.iter().copied().filter(move |at| (window.start..=window.end).contains(at))
}

/// Prefers times at which the stalled broker has a sample and the counts add up to a known total.
/// Ties go to the time with the most missing brokers, and then to the latest.
fn find_peak(
    reading: &LeadershipReading,
    times: &[Micros],
    (stall, severity): &MeasuredStall,
) -> Option<Micros> {
    let known = KnownBrokers::default();
    let sum = |distribution: &Distribution| {
        let counts = distribution.counts().brokers.iter().filter_map(|broker| broker.led);
        counts.fold(0, u64::saturating_add)
    };
    let complete_at = reading.nearest_complete(stall.window.end, &known);
    let total = complete_at.map(|at| sum(&reading.distribution(at, &known)));
    let rank = |(&at, distribution): (&Micros, Distribution)| {
        let (sampled_at, value) = severity.range(..=at).next_back()?;
        let has_total = distribution.totals().is_some() || Some(sum(&distribution)) == total;
        Some(((*sampled_at == at, has_total), *value, distribution.list_missing().len(), at))
    };
    let times: Vec<Micros> = select(times, stall.window).collect();
    let ranked = times.iter().zip(reading.distributions(&times, &known)).filter_map(rank);
    let worst = ranked.max_by(|one, other| {
        one.0.cmp(&other.0).then(one.1.total_cmp(&other.1)).then(one.2.cmp(&other.2))
    });
    worst.map(|(.., at)| at)
}

/// The complete time with the most leaderless partitions, then the highest share of one broker.
/// Ties go to the latest.
fn find_worst_skew(reading: &LeadershipReading, times: &[Micros]) -> Option<Micros> {
    let rank = |(at, distribution): (&Micros, Distribution)| {
        let totals = distribution.totals()?;
        // The share of all brokers, so that the loss of one stands out even if the others are even.
        let (most, share) = (totals.by_load().first()?.1, totals.restored_share());
        let ratio = if most == 0 { 0.0 } else { most as f64 / share };
        // Ratios are shown with two decimals.
        Some((distribution.counts().no_leader.unwrap_or(0), (100.0 * ratio).round(), *at))
    };
    let distributions = reading.distributions(times, &KnownBrokers::default());
    let ranked = times.iter().zip(distributions).filter_map(rank);
    let worst = ranked.max_by(|one, other| one.0.cmp(&other.0).then(one.1.total_cmp(&other.1)));
    worst.map(|(.., at)| at)
}
