//! Previews and stores the view of a proof. `app/web/src/proof.js` asks for a preview by posting the
//! form that would save it.

use super::codec::Text;
use ledger::id::Slug;
use leptos::prelude::*;
use service_types::error::ApiError;
use std::collections::BTreeMap;

#[cfg(feature = "ssr")]
use super::load_snapshot;
#[cfg(feature = "ssr")]
use super::request::{invalid, parse_evidence_ids, request_context};
#[cfg(feature = "ssr")]
use ledger::claim::ProofView;
#[cfg(feature = "ssr")]
use ledger::id::{AnyId, EvidenceId};
#[cfg(feature = "ssr")]
use ledger::model::command::{Command, FindingCommand};
#[cfg(feature = "ssr")]
use ledger::model::linked_runs::AnalysisRequest;
#[cfg(feature = "ssr")]
use ledger::model::state::State;
#[cfg(feature = "ssr")]
use ledger::rules::steps::claims::draft_claim;
#[cfg(feature = "ssr")]
use services::batch::Batch;

/// No finding is this long, and each word is compared with every line of the evidence.
#[cfg(feature = "ssr")]
const MAX_DRAFT_BYTES: usize = 20_000;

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
    let (backend, session) = request_context().await?;
    let proof = backend.reports.preview_proof(&session, &slug, &state, claim).await?;
    Ok(proof.map(|proof| proof.to_preview_html(&format!("/i/{slug}"))).unwrap_or_default())
}

/// Stores the view `seen` with the finding that `batch` records. A blank one adds nothing.
#[cfg(feature = "ssr")]
pub(super) fn add_seen_view(batch: Batch, seen: &str) -> Result<Batch, ApiError> {
    let view = match batch.commands().first() {
        Some(Command::Finding(FindingCommand::Record { evidence, .. })) if !seen.is_empty() => {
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
