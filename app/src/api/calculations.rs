//! Endpoints that run SQL over stored evidence.

use super::codec::Text;
use ledger::id::{CommandId, EvidenceId, Slug, StreamKey};
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::calculations::{Catalog, Statistic};
use service_types::error::ApiError;
use service_types::records::Page;

#[cfg(feature = "ssr")]
use super::request::{non_blank, parse_id, redirect_locally, request_context};
#[cfg(feature = "ssr")]
use super::streams::choose_title;
#[cfg(feature = "ssr")]
use ledger::access::authorization::{Act, may};
#[cfg(feature = "ssr")]
use ledger::model::event::Material;
#[cfg(feature = "ssr")]
use ledger::model::refusal::{Refusal, RefusalKind};
#[cfg(feature = "ssr")]
use ledger::model::state::{Evidence, EvidenceKind, State};
#[cfg(feature = "ssr")]
use service_types::calculations::{Formula, NewCalculation};
#[cfg(feature = "ssr")]
use service_types::records::RunStarted;
#[cfg(feature = "ssr")]
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CalculationData {
    /// The chosen evidence, or the inputs of the calculation that is edited.
    pub inputs: Vec<EvidenceId>,
    pub catalog: Result<Catalog, ApiError>,
    /// The SQL of the calculation that is edited.
    pub sql: Option<String>,
    pub stream: Option<StreamKey>,
    /// The evidence that SQL can read, newest first, with its titles.
    pub choices: Vec<(EvidenceId, String)>,
    /// The inputs that are one page of a search which the user may repeat.
    pub pages: Vec<EvidenceId>,
}

/// Describes `evidence` and `with`, or the inputs of the calculation `edit`. Each may be empty.
#[server(prefix = "/rpc", endpoint = "calculation", input = GetUrl, output = Text)]
pub async fn read_calculation(
    slug: Slug,
    #[server(default)] evidence: String,
    #[server(default)] with: String,
    #[server(default)] edit: String,
) -> Result<Page<CalculationData>, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, None).await?;
    let state = &snapshot.state;
    let edited = parse_id::<EvidenceId>(&edit)?.and_then(|id| state.evidence.get(&id));
    let edited = edited.filter(|record| record.is_calculation());
    let mut inputs = match edited {
        Some(record) => record.inputs(),
        None => [parse_id(&evidence)?, parse_id(&with)?].into_iter().flatten().collect(),
    };
    inputs.dedup();
    let origin = edited.or_else(|| state.evidence.get(inputs.first()?));
    let readable = state
        .evidence
        .values()
        .rev()
        .filter(|record| inputs.contains(&record.id) || has_table(state, record));
    let catalog = backend.calculations.describe_tables(&session, &slug, &inputs).await;
    // Describing waits for queries that are still running.
    let now = backend.incidents.load_snapshot(&session, &slug, None).await?.state;
    let can_fetch = |record: &&Arc<Evidence>| {
        let actor = &snapshot.frame.me.actor;
        record.is_page()
            && (may(&now, actor, Act::GetHelp(&record.stream)).is_ok()
                || !ledger::access::solo::plan_taking(&now, actor, &record.stream).is_empty())
    };
    let pages = inputs.iter().filter_map(|id| now.evidence.get(id)).filter(can_fetch);
    let view = CalculationData {
        pages: pages.map(|record| record.id).collect(),
        choices: readable.map(|it| (it.id, choose_title(state, it.id.into()))).collect(),
        sql: edited.and_then(|record| Some(record.run()?.query.ask.find_sql()?.to_owned())),
        stream: origin.map(|record| record.stream.clone()),
        catalog,
        inputs,
    };
    Ok(Page { frame: snapshot.frame, view })
}

#[cfg(feature = "ssr")]
fn has_table(state: &State, record: &Evidence) -> bool {
    let has_data = match &record.what {
        EvidenceKind::Run(_) => record.summary().is_some_and(|summary| summary.reason.is_none()),
        EvidenceKind::Material { material, .. } => {
            matches!(material, Material::File { .. } | Material::Paste)
        }
    };
    has_data && state.is_listed(record.id) && !state.is_retracted(record.id)
}

/// Runs `sql`, or else repeats the calculation `rerun_of`, and opens the result.
#[server(prefix = "/rpc", endpoint = "calculate")]
pub async fn run_calculation(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    #[server(default)] sql: String,
    #[server(default)] rerun_of: String,
) -> Result<(), ApiError> {
    // Forms send line breaks as CRLF.
    let formula =
        parse_id(&rerun_of)?.map_or(Formula::Sql(sql.replace("\r\n", "\n")), Formula::Rerun);
    calculate(&slug, &command_id, NewCalculation { stream, formula }).await
}

/// Compares two results by a label, and opens the comparison.
#[server(prefix = "/rpc", endpoint = "compare-by-label")]
pub async fn compare_by_label(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    evidence: EvidenceId,
    with: EvidenceId,
    #[server(default)] label: String,
    #[server(default)] statistic: Statistic,
) -> Result<(), ApiError> {
    let formula =
        Formula::Comparison { inputs: [evidence, with], label: non_blank(label), statistic };
    calculate(&slug, &command_id, NewCalculation { stream, formula }).await
}

/// Repeats the search `evidence` for all its lines, and opens the page with the result in its place.
/// `first` and `second` are the evidence that was chosen there.
#[server(prefix = "/rpc", endpoint = "fetch-all-lines")]
pub async fn fetch_all_lines(
    slug: Slug,
    command_id: CommandId,
    evidence: EvidenceId,
    #[server(default)] first: String,
    #[server(default)] second: String,
) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    let chosen = [parse_id(&first)?.or(Some(evidence)), parse_id(&second)?];
    let fetched =
        match backend.calculations.fetch_all_lines(&session, &slug, &command_id, evidence).await? {
            Some(RunStarted::InLine { evidence, .. }) => evidence,
            Some(RunStarted::NotSent { reason, .. }) => {
                let what = "could not fetch all lines";
                return Err(
                    Refusal::new(RefusalKind::Invalid, what, reason.what, reason.todo).into()
                );
            }
            None => evidence,
        };
    let [first, second] = chosen.map(|id| {
        id.map(|id| if id == evidence { fetched } else { id }.to_string()).unwrap_or_default()
    });
    redirect_locally(&format!("/i/{slug}/calculate?e={first}&with={second}"));
    Ok(())
}

#[cfg(feature = "ssr")]
async fn calculate(
    slug: &Slug,
    command_id: &CommandId,
    new: NewCalculation,
) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    let id = backend.calculations.calculate(&session, slug, command_id, new).await?;
    redirect_locally(&format!("/i/{slug}/{id}"));
    Ok(())
}
