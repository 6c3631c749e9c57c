//! Where a broker's requests spend their time, against a healthy window.

mod answer;
mod clients;
mod loader;
mod proof;
mod queries;
mod runs;

pub(crate) use answer::find_answer;
pub use answer::{Answer, Mechanism};
pub use queries::{build_default_form, describe_runs, run_queries};

use crate::clusters::find_other_clusters;
use crate::leadership::{StallEvidence, dumps_near, stalls_in};
use analysis::framework::registry::{Analysis, Context, EvidenceStore, Source, with_details};
use analysis::framework::selection::{find_impact, format_label, invalid_parameter};
use async_trait::async_trait;
use clients::may_be_client_latency;
use evidence::time::{Micros, Window};
use kafka::{Check, QueueMap, Stall, StressPeriod, describe_stalls, queue_map};
use ledger::claim::Claim;
use ledger::id::{AnyId, EvidenceId, QuestionId, StreamKey};
use ledger::model::event::Material;
use ledger::model::state::{Evidence, EvidenceKind, State};
use loader::{Candidate, LoadedWindow, Loader, WindowPair};
use service_types::analyses::{AnalysisResult, Descriptor, Draft, Params, QueryRequest};
use service_types::error::ApiError;
use service_types::records::{Choice, QueueMapPage, QueueMapParams, QueueMapQueryForm, RunStarted};
use std::collections::BTreeSet;
use std::sync::Arc;
use views::chip::chip;
use views::proof::Proof;

pub const NAME: &str = "request_path";

const PAGE: &str = "request path";
/// The most results offered as client latency.
const MAX_CLIENT_CHOICES: usize = 40;

pub struct RequestPathAnalysis;

#[async_trait]
impl Analysis for RequestPathAnalysis {
    fn describe(&self) -> Descriptor {
        Descriptor::new(NAME, "Request path", "Where requests spend their time.")
            .option("healthy_from", "Baseline start")
            .option("healthy_to", "Baseline end")
            .unlisted()
    }

    async fn run_queries(
        &self,
        source: &dyn Source,
        request: QueryRequest,
    ) -> Result<Vec<RunStarted>, ApiError> {
        let QueryRequest { stream, from, to, matchers: only, options } = request;
        let (healthy_from, healthy_to) = (options.get("healthy_from"), options.get("healthy_to"));
        let requests = Vec::new();
        let form = QueueMapQueryForm { stream, from, to, healthy_from, healthy_to, only, requests };
        run_queries(source, &form).await.map(queries::merge_refusals)
    }

    async fn analyze(
        &self,
        context: &dyn Context,
        params: &Params,
    ) -> Result<AnalysisResult, ApiError> {
        let (page, _) = analyze(context.evidence(), read_params(params)).await?;
        let mut result = with_details(&page)?;
        if let (Some(text), Some(evidence)) = (page.draft_finding(), page.cites.first()) {
            result.drafts.push(Draft::new(text, *evidence, None));
        }
        Ok(result)
    }

    fn is_source_of(&self, state: &State, claim: &Claim) -> bool {
        !proof::list_readings(state, claim).is_empty()
    }

    async fn prove(&self, context: &dyn Context, claim: &Claim) -> Option<Proof> {
        proof::prove(context.evidence(), claim).await
    }
}

fn read_params(params: &Params) -> QueueMapParams {
    let [of, healthy, broker, client, client_healthy] =
        ["of", "healthy", "broker", "client", "client_healthy"].map(|name| params.get(name));
    QueueMapParams { of, healthy, broker, client, client_healthy }
}

/// Builds the page, and lists the episodes that its text describes. Windows that `params` leaves
/// open are chosen here and reported in the page's `ask`.
pub async fn analyze(
    store: &dyn EvidenceStore,
    params: QueueMapParams,
) -> Result<(QueueMapPage, Vec<StressPeriod>), ApiError> {
    let state = store.state();
    let loader = Loader { store, state };
    let candidates = loader.list_candidates();
    let mut page = build_empty_page(state, &candidates, params);
    if let Some(status) = loader.describe_unavailable(&page.ask) {
        return Ok((QueueMapPage { about: status, ..page }, Vec::new()));
    }
    let Some(mut pair) = loader.load_pair(&page.ask, candidates).await? else {
        return Ok((page, Vec::new()));
    };
    if let Some(scrapes) = loader.load_nearby_scrapes(&pair.incident).await {
        pair.incident.metrics.set_nearby_scrapes(scrapes);
    }
    let (incident, healthy) = (&pair.incident, pair.healthy.as_ref());
    let client = loader
        .load_client_latency(&page.ask, incident.window, healthy.map(|healthy| healthy.window))
        .await?;
    let broker = Some(page.ask.broker.trim()).filter(|broker| !broker.is_empty());
    let Some(mut map) = queue_map(
        broker,
        &incident.metrics,
        healthy.map(|healthy| &healthy.metrics),
        client.as_ref(),
    ) else {
        return match broker {
            Some(broker) => Err(invalid_parameter(
                "the broker",
                PAGE,
                &format!("{} has no timer of \"{broker}\"", incident.id),
            )),
            None => {
                let window = incident.window.text();
                let about = format!("Not enough data. No broker has samples in {window}.");
                Ok((QueueMapPage { about, ..page }, Vec::new()))
            }
        };
    };
    let mut episodes = Vec::new();
    if let Some(search) = healthy.map(|healthy| incident.compare_with(healthy)) {
        episodes = search.find();
        map = search.focus(map, &episodes, broker, find_impact(state), client.as_ref());
    }
    add_windows(&mut page, &pair);
    add_related_items(&mut page, &loader, incident, &map).await;
    let brokers = map.coverage.iter().map(|samples| samples.broker.clone()).collect();
    Ok((QueueMapPage { brokers, map: Some(map), ..page }, episodes))
}

fn build_empty_page(
    state: &State,
    candidates: &[Candidate],
    params: QueueMapParams,
) -> QueueMapPage {
    let choice = |record: &Arc<Evidence>| Choice { id: record.id, words: format_label(record) };
    QueueMapPage {
        ask: params,
        readings: candidates
            .iter()
            .filter_map(|candidate| state.evidence.get(&candidate.id))
            .map(choice)
            .collect(),
        clients: state
            .primary_evidence_except_checks()
            .rev()
            .filter(|record| may_be_client_latency(record))
            .take(MAX_CLIENT_CHOICES)
            .map(choice)
            .collect(),
        ..QueueMapPage::default()
    }
}

fn add_windows(page: &mut QueueMapPage, WindowPair { incident, healthy, is_assumed }: &WindowPair) {
    let describe = |loaded: &LoadedWindow| {
        format!(
            "{}{}",
            loaded.window.text(),
            if loaded.is_partial { " (partial result)" } else { "" }
        )
    };
    let baseline = healthy.as_ref().map_or_else(
        || "no healthy window".to_owned(),
        |healthy| format!("healthy {}", describe(healthy)),
    );
    page.about = format!("Incident {}; {baseline}.", describe(incident));
    page.ask.of = incident.id.to_string();
    match healthy {
        // Left out of `ask`, so that selecting another broker does not confirm the assumption.
        Some(healthy) if *is_assumed => page.assumed = Some(healthy.id),
        Some(healthy) => page.ask.healthy = healthy.id.to_string(),
        None => {}
    }
    let clients: BTreeSet<EvidenceId> = [&page.ask.client, &page.ask.client_healthy]
        .into_iter()
        .filter_map(|id| id.parse().ok())
        .collect();
    page.cites =
        std::iter::once(incident).chain(healthy).map(|loaded| loaded.id).chain(clients).collect();
}

async fn add_related_items(
    page: &mut QueueMapPage,
    loader: &Loader<'_>,
    incident: &LoadedWindow,
    map: &QueueMap,
) {
    let Loader { store, state } = *loader;
    let checks = map.separating.as_ref().map_or(&[][..], |separating| &separating.checks);
    page.filed = find_filed_questions(state, checks);
    page.people = choose_manual_stream(state, checks);
    page.stream = state.evidence.get(&incident.id).map(|record| record.stream.clone());
    page.dumps = dumps_near(store, incident.window.start, Some(&map.broker)).await;
    if let Some((id, stalls)) = describe_other_stalls(loader, incident).await {
        page.about.push_str(&format!(" At other times: {stalls}"));
        page.cites.push(id);
    }
    let evidence = page.cites.iter().chain(&page.dumps).map(|id| AnyId::from(*id));
    let ids: BTreeSet<AnyId> =
        evidence.chain(page.filed.iter().map(|(_, id)| AnyId::from(*id))).collect();
    page.chips = ids.into_iter().filter_map(|id| Some((id, chip(state, id)?))).collect();
}

/// Recorded stalls outside the incident window.
async fn describe_other_stalls(
    loader: &Loader<'_>,
    incident: &LoadedWindow,
) -> Option<(EvidenceId, String)> {
    let Loader { store, state } = *loader;
    let always = Window { start: Micros(0), end: Micros(i64::MAX) };
    let StallEvidence { id, stalls, .. } =
        stalls_in(store, &find_other_clusters(state, incident.id), always).await?;
    let others: Vec<Stall> =
        stalls.into_iter().filter(|stall| !stall.window.overlaps(incident.window)).collect();
    (!others.is_empty()).then(|| (id, describe_stalls(&others)))
}

fn find_filed_questions(state: &State, checks: &[Check]) -> Vec<(String, QuestionId)> {
    let find = |check: &Check| {
        Some((
            check.ask.clone(),
            state.questions.values().find(|question| question.text == check.ask)?.id,
        ))
    };
    checks.iter().filter_map(find).collect()
}

/// The default stream for a manual check: the one named after dumps if dumps are needed, otherwise
/// a stream without a source, preferring the last to have received a file.
fn choose_manual_stream(state: &State, checks: &[Check]) -> Option<StreamKey> {
    let needs_dumps = checks.iter().any(|check| Check::needs_dumps(&check.ask));
    let for_dumps = state
        .streams
        .iter()
        .find(|stream| needs_dumps && stream.name.to_lowercase().contains("dump"));
    let manual = || state.streams.iter().filter(|stream| stream.source.is_none());
    let is_file = |record: &&Arc<Evidence>| {
        matches!(&record.what, EvidenceKind::Material { material: Material::File { .. }, .. })
    };
    let with_file = || {
        state
            .primary_evidence_except_checks()
            .rev()
            .filter(is_file)
            .find_map(|record| manual().find(|stream| stream.key == record.stream))
    };
    for_dumps.or_else(with_file).or_else(|| manual().next()).map(|stream| stream.key.clone())
}

#[cfg(test)]
mod tests;
