//! Stores the content of a version when it is published, so that no later release can change it.
//!
//! The content is one blob: the report with its proofs, from which every format is rendered. Images
//! stay in their evidence. The event that refers to the blob is part of the write that publishes.

use super::Reports;
use super::proofs::ProofOptions;
use core_services::failed;
use core_services::parsing::{is_redacted, require_reads};
use ledger::id::LedgerId;
use ledger::model::event::BlobRef;
use ledger::model::publication::StoredVersion;
use ledger::model::state::{Published, State};
use report::model::Report;
use report::published::list_appendices;
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use views::proof::{Proof, ProofRequest};

/// This is a stored format, so a new field of a report or a proof needs a default.
#[derive(Serialize, Deserialize)]
pub(crate) struct VersionContent {
    pub report: Report,
    pub proofs: Vec<AnsweredRequest>,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct AnsweredRequest {
    pub request: ProofRequest,
    pub proof: Proof,
}

/// `None` if the version was never stored, or a redaction deleted it without a replacement.
pub(crate) fn find_content(state: &State, version: &Published) -> Option<StoredVersion> {
    let stored = state.find_stored_version(version.version)?;
    (!is_redacted(state, &stored.blob.body)).then_some(stored)
}

impl Reports {
    /// Stores the last version of `drafted`, a state whose events after `saved_seq` are not yet saved.
    pub(crate) async fn store_version(
        &self,
        ledger: &LedgerId,
        mut drafted: State,
        saved_seq: u64,
    ) -> Result<StoredVersion, ApiError> {
        let version = drafted.published.pop().ok_or(ApiError::Missing)?;
        // Results are cached by sequence number, and another write may still take the numbers of
        // the unsaved events.
        drafted.seq = saved_seq;
        let build = async {
            let appendices = list_appendices(&drafted);
            let mut report = self.build_version(ledger, &drafted, &version, &appendices).await?;
            report.seq = version.upto;
            // An export prints only their text, which is in `open_points`.
            report.lint.clear();
            let requests = report.list_proof_requests();
            let options =
                ProofOptions { needs_svg: true, ..ProofOptions::for_report(&report, &drafted) };
            let proofs = self.load_proofs(ledger, &drafted, &requests, options).await.into_iter();
            let proofs =
                proofs.map(|(request, proof)| AnsweredRequest { request, proof }).collect();
            Ok(VersionContent { report, proofs })
        };
        let content = require_reads(build).await?;
        Ok(StoredVersion::new(version.version, self.write_version(ledger, &content).await?))
    }

    pub(crate) async fn write_version(
        &self,
        ledger: &LedgerId,
        content: &VersionContent,
    ) -> Result<BlobRef, ApiError> {
        let json = serde_json::to_vec(content).map_err(failed)?;
        self.incidents.store_bytes(ledger, "application/json", &json).await.map_err(failed)
    }

    /// Call [`VersionContent::isolate_unknown_markup`] before rendering the result.
    pub(crate) async fn read_version(
        &self,
        ledger: &LedgerId,
        stored: &StoredVersion,
    ) -> Result<VersionContent, ApiError> {
        let json = self.bodies.read(ledger, &stored.blob.body).await.map_err(failed)?;
        serde_json::from_slice(&json).map_err(failed)
    }

    /// Deletes the copies made for a write that lost to another, which may have been a redaction.
    pub(crate) async fn discard_versions(
        &self,
        ledger: &LedgerId,
        state: &State,
        copies: &[StoredVersion],
    ) -> Result<(), ApiError> {
        for copy in copies {
            // A write that was repeated after an outage may have been committed the first time.
            if state.find_stored_version(copy.version).as_ref() != Some(copy) {
                self.bodies.remove(ledger, &copy.blob.body).await.map_err(failed)?;
            }
        }
        Ok(())
    }
}
