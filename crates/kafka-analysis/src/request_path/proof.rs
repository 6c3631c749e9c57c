//! The stages of one request type on one broker, as the proof of a claim.

use super::runs::list_runs;
use super::{NAME, analyze, read_params};
use analysis::framework::proofs::{Wording, build_proof_table, find_settings, list_cited};
use analysis::framework::registry::EvidenceStore;
use analysis::framework::selection::find_impact;
use evidence::display::format_latency;
use evidence::time::Window;
use kafka::{QueueMap, RequestQueryKind, RequestRow, Spread, StageCell, StageChange};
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
    let row = choose_request(&map, &wording)?;
    let title = format!("Time of {} requests on {}, by stage", row.request, map.broker);
    let samples = map.coverage.iter().find(|samples| samples.broker == map.broker);
    let detail = samples.map(|samples| format!("Medians of {} samples", samples.format_count()));
    let content = ProofContent::Table(tabulate_stages(&map, row)?);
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

/// The request type of the slow stage, unless the claim names only another one.
fn choose_request<'a>(map: &'a QueueMap, wording: &Wording) -> Option<&'a RequestRow> {
    let slow = map.conclusion.slow_stage();
    let deciding = map.rows.iter().find(|row| slow.is_some_and(|slow| slow.request == row.request));
    let named = deciding.into_iter().chain(&map.rows).find(|row| wording.mentions(&row.request));
    named.or(deciding).or(map.rows.first())
}

/// Every stage that has a timer, with the slower ones marked. `None` if there are none.
fn tabulate_stages(map: &QueueMap, row: &RequestRow) -> Option<TableProof> {
    let measured =
        || row.cells.iter().flat_map(|cell| &cell.incident).map(|(permille, _)| *permille);
    let deciding = map.conclusion.slow_stage().map(|slow| slow.permille);
    let tail = measured().filter(|permille| *permille <= TAIL).max().max(deciding)?;
    let body = if measured().any(|permille| permille == BODY) { Some(BODY) } else { deciding };
    let percentiles: Vec<u16> =
        body.filter(|body| *body != tail).into_iter().chain([tail]).collect();
    let has_baseline = row.cells.iter().any(|cell| !cell.healthy.is_empty());
    let mut columns = vec!["Stage".to_owned()];
    for permille in &percentiles {
        let name = format!("p{}", f64::from(*permille) / 10.0);
        columns.push(format!("Baseline {name}"));
        columns.push(if has_baseline { format!("During {name}") } else { name });
    }
    let to_row = |cell: &StageCell| {
        let mut name = cell.stage?.label().to_owned();
        if cell.verdict == StageChange::Stale {
            name += " (earlier requests)";
        }
        let mut cells = vec![name];
        for permille in &percentiles {
            cells.push(format_median(&cell.healthy, *permille));
            cells.push(format_median(&cell.incident, *permille));
        }
        let is_cited =
            matches!(cell.verdict, StageChange::First | StageChange::Agrees | StageChange::Further);
        Some(TableRow::new(cells, is_cited))
    };
    let timed = row.cells.iter().filter(|cell| !cell.incident.is_empty());
    let columns: Vec<&str> = columns.iter().map(String::as_str).collect();
    Some(build_proof_table(&columns, timed.filter_map(to_row).collect()))
}

/// Empty if the percentile was not measured.
fn format_median(spreads: &[(u16, Spread)], permille: u16) -> String {
    let found = spreads.iter().find(|(own, _)| *own == permille);
    found.map(|(_, spread)| format_latency(spread.middle)).unwrap_or_default()
}
