//! Compares the timers of each request type between the two windows.

use super::assessment::{Assessment, Conclusion};
use super::readings::{Percentiles, RequestMetrics};
use super::spread::{Change, P75, P99, find_change};
use super::text::{format_percentile, name_stage};
use super::{Comparison, Peer, Qualifier, RequestRow, Stage, StageCell, StageChange, Timer};
use evidence::display::format_latency;
use serde::{Deserialize, Serialize};

/// A stage shorter than this fraction of the longest slower stage does not explain the delay.
pub(super) const MIN_SHARE: f64 = 0.1;
/// A request type has a slow stage only if some stage grew by this much. Smaller changes occur between healthy windows.
pub(super) const MIN_INCREASE_MS: f64 = 10.0;
/// The request types listed first.
const ORDER: [&str; 4] = ["Produce", "FetchFollower", "FetchConsumer", "Fetch"];

/// The measurement that shows a stage to be slower than its baseline.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SlowStage {
    /// Where the time is spent.
    pub stage: Stage,
    /// The request type, such as `Produce`.
    pub request: String,
    /// The percentile in thousandths: 750 is p75.
    pub permille: u16,
    /// Its median over the healthy window.
    pub healthy_ms: f64,
    /// Its median over the incident window.
    pub incident_ms: f64,
    /// Most requests were as fast as before.
    pub tail_only: bool,
}

impl SlowStage {
    pub(super) fn increase_ms(&self) -> f64 {
        self.incident_ms - self.healthy_ms
    }
}

/// A fetch waits for data, and a group join or sync waits for other members.
pub(super) fn waits_by_design(request: &str) -> bool {
    request.starts_with("Fetch") || ["JoinGroup", "SyncGroup"].contains(&request)
}

impl Comparison<'_> {
    pub(super) fn build_rows(&self) -> Vec<RequestRow> {
        self.cluster.requests.iter().map(|request| self.build_row(request)).collect()
    }

    fn build_row(&self, request: &str) -> RequestRow {
        let mut cells: Vec<StageCell> = Stage::ALL
            .into_iter()
            .map(|stage| self.build_cell(request, Timer::On(stage)))
            .collect();
        let slower = cells.iter().filter(|cell| cell.verdict.moved());
        let slower: Vec<SlowStage> =
            slower.filter_map(|cell| self.measure(request, cell.stage?)).collect();
        let is_significant = slower.iter().any(|slow| slow.increase_ms() >= MIN_INCREASE_MS);
        let first = find_first(&slower).filter(|_| is_significant).map(|slow| slow.stage);
        let next = Stage::ALL.into_iter().find(|stage| Some(*stage) > first);
        for cell in cells.iter_mut().filter(|cell| cell.verdict.moved()) {
            cell.verdict = match cell.stage {
                stage if first.is_none() || stage < first => StageChange::Small,
                stage if stage == first => StageChange::First,
                stage if stage == next => StageChange::Agrees,
                _ => StageChange::Further,
            };
        }
        let (total, throttle) =
            (self.build_cell(request, Timer::Total), self.build_cell(request, Timer::Throttle));
        RequestRow {
            request: request.to_owned(),
            work: self.format_rates(request),
            cells,
            total,
            throttle,
        }
    }

    /// Judges a timer in isolation; any rise is [`StageChange::Further`] until the row ranks it.
    fn build_cell(&self, request: &str, timer: Timer) -> StageCell {
        let (healthy, incident) = self.percentiles(request, timer);
        let change =
            healthy.zip(incident).and_then(|(healthy, incident)| find_change(healthy, incident));
        let verdict = match (incident, change) {
            (None, _) if self.incident.scrapes.is_empty() => StageChange::NoReport,
            // A histogram has no percentiles while no request completes.
            (None, _) if self.incident.timers.contains_key(&(request.to_owned(), timer)) => {
                StageChange::Stale
            }
            (None, _) => StageChange::NotExported,
            (_, None) => StageChange::OneWindow,
            _ if [self.healthy.rate(request), self.incident.rate(request)].contains(&Some(0.0)) => {
                StageChange::Stale
            }
            _ if matches!(timer, Timer::On(Stage::Remote) | Timer::Total)
                && waits_by_design(request) =>
            {
                StageChange::ByDesign
            }
            (_, Some((_, Change::Rose | Change::TailRose))) => StageChange::Further,
            (_, Some((_, Change::Unchanged | Change::Fell))) => StageChange::Still,
        };
        let qualifier = match (verdict, change) {
            (StageChange::Still, Some((_, Change::Fell))) => Some(Qualifier::Fell),
            (StageChange::NotExported, _) if !self.cluster.incident.covers(request) => {
                Some(Qualifier::NotRead)
            }
            _ => None,
        };
        let spreads = |all: Option<&Percentiles>| {
            all.into_iter().flatten().map(|(permille, trace)| (*permille, trace.spread)).collect()
        };
        let stage = if let Timer::On(stage) = timer { Some(stage) } else { None };
        let figures = format_figures(healthy, incident, change.map(|(permille, _)| permille));
        StageCell {
            stage,
            verdict,
            qualifier,
            figures,
            healthy: spreads(healthy),
            incident: spreads(incident),
        }
    }

    pub(super) fn percentiles(
        &self,
        request: &str,
        timer: Timer,
    ) -> (Option<&Percentiles>, Option<&Percentiles>) {
        (self.healthy.percentiles(request, timer), self.incident.percentiles(request, timer))
    }

    /// The deciding percentile of a timer, how it changed, and its medians in the healthy and the incident window.
    fn compare_timer(&self, request: &str, timer: Timer) -> Option<(u16, Change, [f64; 2])> {
        let (healthy, incident) = self.percentiles(request, timer);
        let (permille, change) = find_change(healthy?, incident?)?;
        Some((
            permille,
            change,
            [healthy?.get(&permille)?.spread.middle, incident?.get(&permille)?.spread.middle],
        ))
    }

    pub(super) fn measure(&self, request: &str, stage: Stage) -> Option<SlowStage> {
        let (permille, change, [healthy_ms, incident_ms]) =
            self.compare_timer(request, Timer::On(stage))?;
        Some(SlowStage {
            stage,
            request: request.to_owned(),
            permille,
            healthy_ms,
            incident_ms,
            tail_only: change == Change::TailRose,
        })
    }

    fn format_rates(&self, request: &str) -> String {
        let format = |rate: Option<f64>| {
            rate.map_or_else(|| "unknown".to_owned(), |rate| format!("{rate:.0}"))
        };
        match (self.healthy.rate(request), self.incident.rate(request)) {
            (None, None) => "request rate unknown".to_owned(),
            (healthy, incident) => {
                format!("{} \u{2192} {} a second", format(healthy), format(incident))
            }
        }
    }

    /// The first slow stage of each request type.
    pub(super) fn list_slow_stages(&self, rows: &[RequestRow]) -> Vec<SlowStage> {
        rows.iter().filter_map(|row| self.measure(&row.request, row.first_stage()?)).collect()
    }

    pub(super) fn measure_delay(&self, rows: &[RequestRow]) -> f64 {
        self.list_slow_stages(rows)
            .iter()
            .map(|slow| slow.incident_ms)
            .reduce(f64::max)
            .unwrap_or_else(|| {
                let totals = rows
                    .iter()
                    .filter(|row| row.total.verdict.moved())
                    .filter_map(|row| self.compare_timer(&row.request, Timer::Total));
                totals
                    .filter_map(|(_, _, [before, after])| {
                        (after - before >= MIN_INCREASE_MS).then_some(after)
                    })
                    .fold(0.0, f64::max)
            })
    }

    /// Whether the broker stopped completing Produce requests without other brokers taking them over. No timer shows that.
    pub(super) fn has_stopped_producing(&self) -> bool {
        let total = |metrics: &RequestMetrics| {
            metrics.by_broker.values().filter_map(|broker| broker.rate("Produce")).sum::<f64>()
        };
        let is_lost = |rate: f64| {
            rate > 0.0 && total(self.cluster.incident) < total(self.cluster.healthy) - rate / 2.0
        };
        self.incident.rate("Produce") == Some(0.0)
            && self.healthy.rate("Produce").is_some_and(is_lost)
    }
}

pub(super) fn list_requests<'a>(
    healthy: &'a RequestMetrics,
    incident: &'a RequestMetrics,
) -> Vec<&'a str> {
    let mut requests: Vec<&str> = incident.requests().union(&healthy.requests()).copied().collect();
    // `Fetch` is the sum of follower and consumer fetches.
    if requests.iter().any(|request| request.starts_with("Fetch") && *request != "Fetch") {
        requests.retain(|request| *request != "Fetch");
    }
    requests.sort_by_key(|request| {
        ORDER.iter().position(|other| other == request).unwrap_or(ORDER.len())
    });
    requests
}

/// The earliest stage on the path that is long enough to matter.
pub(super) fn find_first(slower: &[SlowStage]) -> Option<SlowStage> {
    let longest = slower.iter().map(|slow| slow.incident_ms).fold(0.0, f64::max);
    slower
        .iter()
        .filter(|slow| slow.incident_ms >= MIN_SHARE * longest)
        .min_by_key(|slow| (slow.stage, slow.tail_only))
        .cloned()
}

/// Whether the total time of any request type rose. `None` if no total could be compared.
pub(super) fn has_slower_total(rows: &[RequestRow]) -> Option<bool> {
    rows.iter()
        .filter(|row| row.total.is_compared())
        .map(|row| row.total.verdict.moved())
        .reduce(|one, other| one || other)
}

/// The shown broker's slow stage or quota delay on every broker, with a caption: slower brokers by increase, then those without data, then the rest.
pub(super) fn compare_peers(
    shown: &Assessment<'_>,
    brokers: &[Assessment<'_>],
) -> (String, Vec<Peer>) {
    let conclusion = &shown.conclusion;
    let (request, stage) = match (conclusion, conclusion.deciding_stage(), shown.rows.first()) {
        (Conclusion::Throttled(delay), ..) => (&delay.request, None),
        (_, Some(slow), _) => (&slow.request, Some(slow.stage)),
        (_, None, Some(row)) => (&row.request, Some(Stage::Local)),
        (_, None, None) => return (String::new(), Vec::new()),
    };
    let rank = |broker: &Assessment<'_>| {
        let row = broker.rows.iter().find(|row| row.request == *request)?;
        let cell = stage.map_or(Some(&row.throttle), |stage| row.cell(stage))?.clone();
        let increase = broker
            .comparison
            .compare_timer(request, stage.map_or(Timer::Throttle, Timer::On))
            .map_or(0.0, |(_, _, [before, after])| after - before);
        Some((
            (cell.verdict.moved(), !cell.is_compared()),
            increase,
            Peer { broker: broker.comparison.broker.to_owned(), cell },
        ))
    };
    let mut peers: Vec<_> = brokers.iter().filter_map(rank).collect();
    peers.sort_by(|one, other| other.0.cmp(&one.0).then(other.1.total_cmp(&one.1)));
    (
        format!("{request}, {}", stage.map_or("quota delay", name_stage)),
        peers.into_iter().map(|(_, _, peer)| peer).collect(),
    )
}

/// The tail (p99 unless a higher percentile decided), then p75 or whichever percentile decided.
fn format_figures(
    healthy: Option<&Percentiles>,
    incident: Option<&Percentiles>,
    deciding: Option<u16>,
) -> Vec<String> {
    let Some(available) = incident.or(healthy) else { return Vec::new() };
    let tail = available.keys().copied().rfind(|permille| *permille <= P99).max(deciding);
    let body = Some(P75)
        .filter(|permille| available.contains_key(permille))
        .or(deciding)
        .filter(|body| Some(*body) != tail);
    let format = |permille: u16| {
        let [before, after] = [healthy, incident].map(|percentiles| {
            percentiles
                .and_then(|all| all.get(&permille))
                .map_or_else(|| "no data".to_owned(), |trace| format_latency(trace.spread.middle))
        });
        format!("{before} \u{2192} {after} {}", format_percentile(permille))
    };
    tail.into_iter().chain(body).map(format).collect()
}
