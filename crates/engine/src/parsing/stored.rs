//! Finds the stored body of a piece of evidence, and passes it to a parser.

use super::replies::Parsable;
use super::{LimitedBody, compute, parse_body, parse_response, parse_text, scan_body};
use analysis::registry::{Body, Erased, EvidenceStore, Parser, Scanner, Work};
use api::error::ApiError;
use async_trait::async_trait;
use ledger::event::{BodyRef, Material};
use ledger::id::{BodyId, EvidenceId, LedgerId};
use ledger::state::{Evidence, EvidenceKind, State};
use store::blobs::BlobStore;

#[derive(Clone, Copy)]
pub(crate) struct StoredEvidence<'a> {
    pub bodies: &'a dyn BlobStore,
    pub ledger: &'a LedgerId,
    pub state: &'a State,
}

#[async_trait]
impl EvidenceStore for StoredEvidence<'_> {
    fn state(&self) -> &State {
        self.state
    }

    async fn parse_erased(&self, id: EvidenceId, parse: Parser) -> Result<Erased, ApiError> {
        parse_evidence(self.bodies, self.ledger, self.state, id, move |record, bytes| {
            parse(Body::new(record, bytes, parse_response))
        })
        .await
    }

    async fn scan_erased(&self, id: EvidenceId, scan: Scanner) -> Result<Erased, ApiError> {
        let body = LimitedBody::find(self.state, id).ok_or(ApiError::Missing)?;
        scan_body(self.bodies, self.ledger, body, scan).await
    }

    async fn compute_erased(&self, work: Work) -> Result<Erased, ApiError> {
        compute(self.ledger, work).await
    }
}

/// Loads the body of a piece of evidence and parses it on a blocking thread. `Missing` if the body
/// is absent or redacted, or if `parse` returns `None`. A file is decoded to UTF-8 first.
pub(crate) async fn parse_evidence<T: Send + 'static>(
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
    state: &State,
    id: EvidenceId,
    parse: impl FnOnce(&Evidence, &[u8]) -> Option<T> + Send + 'static,
) -> Result<T, ApiError> {
    let Parsable { record, body } = Parsable::find(state, id).ok_or(ApiError::Missing)?;
    let is_text = match &record.what {
        EvidenceKind::Material { material, raw: Some(_), .. } => {
            !matches!(material, Material::Picture { .. })
        }
        EvidenceKind::Material { .. } | EvidenceKind::Run(_) => false,
    };
    let parse = move |bytes: &[u8]| parse(&record, bytes);
    let parsed = if is_text {
        parse_text(bodies, ledger, body, parse).await?
    } else {
        parse_body(bodies, ledger, body, parse).await?
    };
    parsed.ok_or(ApiError::Missing)
}

/// The reference to the evidence's stored body, if it has one.
pub fn raw_of(evidence: &Evidence) -> Option<&BodyRef> {
    evidence.body()
}

pub fn is_redacted(state: &State, body: &BodyId) -> bool {
    state.redactions.iter().any(|redaction| redaction.bodies.contains(body))
}
