//! Previews and stores the view of a proof. `app/web/src/proof.js` asks for a preview by posting the
//! form that would save it.

use super::codec::Text;
use api::error::ApiError;
use ledger::id::Slug;
use leptos::prelude::*;
use std::collections::BTreeMap;

#[cfg(feature = "ssr")]
use super::load_snapshot;
#[cfg(feature = "ssr")]
use super::request::{
    execute, invalid, now, parse_evidence_ids, parse_optional_window, request_context, time_context,
};
#[cfg(feature = "ssr")]
use api::batch::Batch;
#[cfg(feature = "ssr")]
use evidence::time::Window;
#[cfg(feature = "ssr")]
use ledger::id::{AnyId, CommandId, EvidenceId};
#[cfg(feature = "ssr")]
use ledger::model::command::{Command, CommandResult};
#[cfg(feature = "ssr")]
use ledger::model::linked_runs::AnalysisRequest;
#[cfg(feature = "ssr")]
use ledger::model::state::State;
#[cfg(feature = "ssr")]
use ledger::proof::{Claim, ProofView, draft_claim, find_claim};
#[cfg(feature = "ssr")]
use ledger::text::figure::parse_lines;
#[cfg(feature = "ssr")]
use serde::{Deserialize, Serialize};

/// No finding is this long, and each word is compared with every line of the evidence.
#[cfg(feature = "ssr")]
const MAX_DRAFT_BYTES: usize = 20_000;
/// Two lines of a caption.
#[cfg(feature = "ssr")]
const MAX_TITLE_CHARS: usize = 200;
#[cfg(feature = "ssr")]
const CHANGE: &str = "change the proof";

/// The markup of the proof that a new finding would get. Empty if it has none.
#[server(prefix = "/rpc", endpoint = "preview-finding-proof", output = Text)]
pub async fn preview_finding_proof(
    slug: Slug,
    text: String,
    #[server(default)] evidence: String,
    #[server(default)] analysis: String,
    #[server(default)] settings: BTreeMap<String, String>,
    #[server(default)] meaning: BTreeMap<String, String>,
) -> Result<String, ApiError> {
    let mut state = State::clone(&load_snapshot(&slug, None).await?.state);
    let seen = meaning.get("proof").map_or("{}", String::as_str);
    if text.len() + seen.len() > MAX_DRAFT_BYTES {
        return Err(invalid("preview the proof", "the finding is too long"));
    }
    let evidence = parse_evidence_ids(&evidence)?;
    let page = (!settings.is_empty()).then(|| AnalysisRequest::new(&analysis, settings));
    let Some(mut claim) = draft_claim(&mut state, &text, &evidence, page) else {
        return Ok(String::new());
    };
    claim.view = Some(Box::new(parse_seen_view(seen, &evidence)?));
    render_proof(&slug, &state, claim).await
}

/// Stores the view `seen` with the finding that `batch` records. A blank one adds nothing.
#[cfg(feature = "ssr")]
pub(super) fn add_seen_view(batch: Batch, seen: &str) -> Result<Batch, ApiError> {
    let view = match batch.commands().first() {
        Some(Command::RecordFinding { evidence, .. }) if !seen.is_empty() => {
            parse_seen_view(seen, evidence)?
        }
        _ => return Ok(batch),
    };
    Ok(Batch::with_dependents(batch.commands().to_vec(), move |created| {
        let finding = created.iter().find(|id| matches!(id, AnyId::FindingId(_)));
        let mut commands = batch.build_dependent(created);
        commands.extend(finding.map(|id| view.to_command(*id)));
        commands
    }))
}

/// `evidence` is what the finding is recorded on.
#[cfg(feature = "ssr")]
fn parse_seen_view(json: &str, evidence: &[EvidenceId]) -> Result<ProofView, ApiError> {
    let mut view: ProofView = serde_json::from_str(json)
        .map_err(|error| invalid("read the view of the proof", &error.to_string()))?;
    view.evidence = evidence.first().copied();
    view.mask_secrets();
    Ok(view)
}

#[cfg(feature = "ssr")]
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct ProofForm {
    evidence: Option<EvidenceId>,
    title: String,
    /// Such as `4-9, 12`.
    lines: String,
    from: String,
    to: String,
    /// One name on each line.
    hidden_series: String,
    alone: bool,
    hidden: bool,
}

/// The markup of the proof that [`change_proof`] would give. Empty if there is none.
#[cfg(feature = "ssr")]
#[server(prefix = "/rpc", endpoint = "preview-changed-proof", output = Text)]
pub async fn preview_changed_proof(
    slug: Slug,
    item: AnyId,
    proof: ProofForm,
) -> Result<String, ApiError> {
    let state = load_snapshot(&slug, None).await?.state;
    let mut claim = find_claim(&state, item).ok_or(ApiError::Missing)?;
    claim.view = Some(Box::new(proof.parse(&state, &claim)?));
    render_proof(&slug, &state, claim).await
}

/// Changes or hides the proof of the claim whose view `item` stores. Scripts use this route, whereas
/// the report's page changes a figure.
#[cfg(feature = "ssr")]
#[server(prefix = "/rpc", endpoint = "change-proof")]
pub async fn change_proof(
    slug: Slug,
    command_id: CommandId,
    item: AnyId,
    proof: ProofForm,
) -> Result<CommandResult, ApiError> {
    let state = load_snapshot(&slug, None).await?.state;
    let mut claim = find_claim(&state, item).ok_or(ApiError::Missing)?;
    let view = proof.parse(&state, &claim)?;
    let command = view.to_command(item);
    if !view.lines.is_empty() && !view.is_hidden {
        claim.view = Some(Box::new(view));
        if render_proof(&slug, &state, claim).await?.is_empty() {
            return Err(invalid(CHANGE, "the evidence has no such lines"));
        }
    }
    execute(slug, command_id, command).await
}

#[cfg(feature = "ssr")]
impl ProofForm {
    fn parse(&self, state: &State, claim: &Claim) -> Result<ProofView, ApiError> {
        let cited = claim.evidence.iter().find(|cited| Some(cited.id) == self.evidence);
        let id = cited.ok_or_else(|| invalid(CHANGE, "the claim does not cite that evidence"))?.id;
        if self.title.chars().count() > MAX_TITLE_CHARS {
            let why = format!("the title has more than {MAX_TITLE_CHARS} characters");
            return Err(invalid(CHANGE, &why));
        }
        let range = self.parse_range(state, id)?;
        let names = self.hidden_series.lines().map(str::trim).filter(|name| !name.is_empty());
        let mut view = claim.find_view_of(id).cloned().unwrap_or_default();
        view.evidence = Some(id);
        self.title.trim().clone_into(&mut view.title);
        view.lines = parse_lines(&self.lines).map_err(|why| invalid(CHANGE, &why))?;
        view.from = range.map(|range| range.start);
        view.to = range.map(|range| range.end);
        view.hidden_series = names.map(str::to_owned).collect();
        view.is_alone = self.alone;
        view.is_hidden = self.hidden;
        Ok(view)
    }

    fn parse_range(&self, state: &State, id: EvidenceId) -> Result<Option<Window>, ApiError> {
        let times = state.anchor_times(time_context(now()?));
        let range = parse_optional_window(&self.from, &self.to, &times)?;
        let run = state.find_run(id).filter(|run| run.query.ask.is_promql());
        if let Some((range, Window { start, end })) = range.zip(run.map(|run| run.query.window))
            && (range.end <= start || end <= range.start)
        {
            let why = format!("{id} covers only {} to {}", start.day_time(), end.day_time());
            return Err(invalid(CHANGE, &why));
        }
        Ok(range)
    }
}

#[cfg(feature = "ssr")]
async fn render_proof(slug: &Slug, state: &State, claim: Claim) -> Result<String, ApiError> {
    let (backend, session) = request_context().await?;
    let proof = backend.preview_proof(&session, slug, state, claim).await?;
    Ok(proof.map(|proof| proof.to_preview_html(&format!("/i/{slug}"))).unwrap_or_default())
}
