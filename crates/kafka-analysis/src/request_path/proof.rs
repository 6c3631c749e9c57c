//! The stages of one request type on one broker, or one stage on all, as the proof of a claim.

use super::runs::list_runs;
use super::{NAME, analyze, read_params};
use analysis::framework::proofs::{Wording, build_proof_table, find_settings, list_cited};
use analysis::framework::registry::EvidenceStore;
use analysis::framework::selection::find_impact;
use evidence::display::format_latency;
use evidence::time::Window;
use kafka::{Conclusion, QueueMap, RequestQueryKind, RequestRow, Spread, StageCell, StageChange};
use ledger::claim::Claim;
use ledger::id::EvidenceId;
use ledger::model::state::State;
use service_types::records::{NOTHING, QueueMapParams};
use views::proof::{Proof, ProofContent, TableProof, TableRow};

/// The percentiles that the page shows unless another one decided, in thousandths.
const BODY: u16 = 750;
const TAIL: u16 = 990;

/// A cited query of request timers.
pub(super) struct Reading {
    id: EvidenceId,
    window: Window,
}

/// A query of a few timers has a chart of its own, so it counts only if the page drafted the finding.
pub(super) fn list_readings(state: &State, claim: &Claim) -> Vec<Reading> {
    let is_drafted = find_settings(state, claim, NAME).is_some();
    let readings = list_cited(state, claim).filter_map(|record| {
        let query = &record.run()?.query;
        match RequestQueryKind::classify(query)? {
            RequestQueryKind::Complete => {}
            RequestQueryKind::Subset if is_drafted => {}
            _ => return None,
        }
        Some(Reading { id: record.id, window: query.window })
    });
    readings.collect()
}

pub(super) async fn prove(store: &dyn EvidenceStore, claim: &Claim) -> Option<Proof> {
    let state = store.state();
    let wording = Wording::of(state, claim);
    let params = choose_windows(state, claim)?;
    let evidence: EvidenceId = params.of.parse().ok()?;
    let (mut page, _) = analyze(store, params.clone()).await.ok()?;
    if !wording.mentions(&page.map.as_ref()?.broker)
        && params.broker.is_empty()
        && let Some(broker) = page.brokers.iter().find(|broker| wording.mentions(broker)).cloned()
    {
        (page, _) = analyze(store, QueueMapParams { broker, ..params }).await.ok()?;
    }
    let map = page.map?;
    if matches!(map.conclusion, Conclusion::SharedRise(_)) && !wording.mentions(&map.broker) {
        let peers =
            map.peers.iter().map(|peer| NamedTimer { name: &peer.broker, cell: &peer.cell });
        let content = ProofContent::Table(tabulate(&map, "Broker", &peers.collect::<Vec<_>>())?);
        let title = format!("{}, by broker", map.peers_by);
        return Some(Proof::new(evidence, title, "Medians over each window".to_owned(), content));
    }
    let row = choose_request(&map, &wording)?;
    let title = format!("Time of {} requests on {}, by stage", row.request, map.broker);
    let samples = map.coverage.iter().find(|samples| samples.broker == map.broker);
    let detail = samples.map(|samples| format!("Medians of {} samples", samples.format_count()));
    let content = ProofContent::Table(tabulate(&map, "Stage", &list_stages(&map, row))?);
    Some(Proof::new(evidence, title, detail.unwrap_or_default(), content))
}

/// The page's settings, with the windows that they leave open taken from the cited evidence.
fn choose_windows(state: &State, claim: &Claim) -> Option<QueueMapParams> {
    let settings = find_settings(state, claim, NAME);
    let is_drafted = settings.is_some();
    let mut params = read_params(&settings.unwrap_or_default());
    let readings = list_readings(state, claim);
    let is_cited = |id: EvidenceId| readings.iter().any(|reading| reading.id == id);
    // The page cites the incident window first, but others may not.
    let mut run = None;
    let mut during = None;
    if !is_drafted {
        run = list_runs(state)
            .into_iter()
            .find(|run| run.healthy.is_some() && is_cited(run.incident));
        let impact = find_impact(state);
        during =
            readings.iter().find(|one| impact.is_some_and(|impact| impact.overlaps(one.window)));
    }
    let incident = run.map(|run| run.incident).or_else(|| Some(during.or(readings.first())?.id))?;
    if params.of.is_empty() {
        params.of = incident.to_string();
    }
    if params.healthy.is_empty() {
        let other =
            readings.iter().map(|reading| reading.id).find(|id| id.to_string() != params.of);
        let healthy = run.and_then(|run| run.healthy).or(other);
        params.healthy = healthy.map_or_else(|| NOTHING.to_owned(), |id| id.to_string());
    }
    Some(params)
}

/// The request type that the conclusion rests on, unless the claim names only another one.
fn choose_request<'a>(map: &'a QueueMap, wording: &Wording) -> Option<&'a RequestRow> {
    let request = match &map.conclusion {
        Conclusion::Throttled(delay) => Some(&delay.request),
        conclusion => conclusion.deciding_stage().map(|slow| &slow.request),
    };
    let deciding = map.rows.iter().find(|row| request == Some(&row.request));
    let named = deciding.into_iter().chain(&map.rows).find(|row| wording.mentions(&row.request));
    named.or(deciding).or(map.rows.first())
}

/// A row of a proof's table.
struct NamedTimer<'a> {
    name: &'a str,
    cell: &'a StageCell,
}

/// The stages, and the quota delay if the conclusion is about it.
fn list_stages<'a>(map: &QueueMap, row: &'a RequestRow) -> Vec<NamedTimer<'a>> {
    let stages =
        row.cells.iter().filter_map(|cell| Some(NamedTimer { name: cell.stage?.label(), cell }));
    let delay = matches!(map.conclusion, Conclusion::Throttled(_))
        .then_some(NamedTimer { name: "Quota delay", cell: &row.throttle });
    stages.chain(delay).collect()
}

/// Every timer that has values, with the slower ones marked. `None` if there are none.
fn tabulate(map: &QueueMap, heading: &str, timers: &[NamedTimer<'_>]) -> Option<TableProof> {
    let measured =
        || timers.iter().flat_map(|timer| &timer.cell.incident).map(|(permille, _)| *permille);
    let deciding = match &map.conclusion {
        Conclusion::Throttled(delay) => Some(delay.permille),
        conclusion => conclusion.deciding_stage().map(|slow| slow.permille),
    };
    let tail = measured().filter(|permille| *permille <= TAIL).max().max(deciding)?;
    let body = if measured().any(|permille| permille == BODY) { Some(BODY) } else { deciding };
    let percentiles: Vec<u16> =
        body.filter(|body| *body != tail).into_iter().chain([tail]).collect();
    let has_baseline = timers.iter().any(|timer| !timer.cell.healthy.is_empty());
    let mut columns = vec![heading.to_owned()];
    for permille in &percentiles {
        let name = format!("p{}", f64::from(*permille) / 10.0);
        columns.push(format!("Baseline {name}"));
        columns.push(if has_baseline { format!("During {name}") } else { name });
    }
    let to_row = |&NamedTimer { name, cell }: &NamedTimer<'_>| {
        let mut name = name.to_owned();
        if cell.verdict == StageChange::Stale {
            name += " (earlier requests)";
        }
        let mut cells = vec![name];
        for permille in &percentiles {
            cells.push(format_median(&cell.healthy, *permille));
            cells.push(format_median(&cell.incident, *permille));
        }
        TableRow::new(cells, cell.verdict.is_clearly_slower())
    };
    let timed = timers.iter().filter(|timer| !timer.cell.incident.is_empty());
    let columns: Vec<&str> = columns.iter().map(String::as_str).collect();
    Some(build_proof_table(&columns, timed.map(to_row).collect()))
}

/// Empty if the percentile was not measured.
fn format_median(spreads: &[(u16, Spread)], permille: u16) -> String {
    let found = spreads.iter().find(|(own, _)| *own == permille);
    found.map(|(_, spread)| format_latency(spread.middle)).unwrap_or_default()
}
