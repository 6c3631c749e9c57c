//! Finds the stored blob of a piece of evidence, and passes it to a parser.

use super::replies::Parsable;
use super::{LimitedBlob, compute, parse_blob, parse_response, parse_text, scan_blob};
use analysis::framework::registry::{BlobContent, Erased, EvidenceStore, Parser, Scanner, Work};
use async_trait::async_trait;
use ledger::id::{BlobId, EvidenceId, LedgerId};
use ledger::model::event::{BlobRef, Material};
use ledger::model::state::{Evidence, EvidenceKind, State};
use service_types::error::ApiError;
use store::blobs::BlobStore;

#[derive(Clone, Copy)]
pub struct StoredEvidence<'a> {
    pub blobs: &'a dyn BlobStore,
    pub ledger: &'a LedgerId,
    pub state: &'a State,
}

#[async_trait]
impl EvidenceStore for StoredEvidence<'_> {
    fn state(&self) -> &State {
        self.state
    }

    async fn parse_erased(&self, id: EvidenceId, parse: Parser) -> Result<Erased, ApiError> {
        parse_evidence(self.blobs, self.ledger, self.state, id, move |record, bytes| {
            parse(BlobContent::new(record, bytes, parse_response))
        })
        .await
    }

    async fn scan_erased(&self, id: EvidenceId, scan: Scanner) -> Result<Erased, ApiError> {
        let blob = LimitedBlob::find(self.state, id).ok_or(ApiError::Missing)?;
        scan_blob(self.blobs, self.ledger, blob, scan).await
    }

    async fn compute_erased(&self, work: Work) -> Result<Erased, ApiError> {
        compute(self.ledger, work).await
    }
}

/// Loads the blob of a piece of evidence and parses it on a blocking thread. `Missing` if the blob
/// is absent or redacted, or if `parse` returns `None`. A file is decoded to UTF-8 first.
pub async fn parse_evidence<T: Send + 'static>(
    blobs: &dyn BlobStore,
    ledger: &LedgerId,
    state: &State,
    id: EvidenceId,
    parse: impl FnOnce(&Evidence, &[u8]) -> Option<T> + Send + 'static,
) -> Result<T, ApiError> {
    let Parsable { record, blob } = Parsable::find(state, id).ok_or(ApiError::Missing)?;
    let is_text = match &record.what {
        EvidenceKind::Material { material, raw: Some(_), .. } => {
            !matches!(material, Material::Picture { .. })
        }
        EvidenceKind::Material { .. } | EvidenceKind::Run(_) => false,
    };
    let parse = move |bytes: &[u8]| parse(&record, bytes);
    let parsed = if is_text {
        parse_text(blobs, ledger, blob, parse).await?
    } else {
        parse_blob(blobs, ledger, blob, parse).await?
    };
    parsed.ok_or(ApiError::Missing)
}

/// The reference to the evidence's stored blob, if it has one.
pub fn raw_of(evidence: &Evidence) -> Option<&BlobRef> {
    evidence.blob()
}

pub fn is_redacted(state: &State, blob: &BlobId) -> bool {
    state.redactions.iter().any(|redaction| redaction.bodies.contains(blob))
}
