//! An evidence store for tests.

use analysis::framework::registry::{BlobContent, Erased, EvidenceStore, Parser, Work};
use async_trait::async_trait;
use evidence::query::Query;
use evidence::reading::Reading;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::state::{Evidence, EvidenceKind, Progress, State};
use service_types::error::ApiError;
use store::blobs::BlobStore;

pub(super) struct TestStore<'a>(pub &'a dyn BlobStore, pub &'a LedgerId, pub &'a State);

#[async_trait]
impl EvidenceStore for TestStore<'_> {
    fn state(&self) -> &State {
        self.2
    }

    async fn parse_erased(&self, id: EvidenceId, parse: Parser) -> Result<Erased, ApiError> {
        let record = self.2.evidence.get(&id).ok_or(ApiError::Missing)?;
        let raw = match &record.what {
            EvidenceKind::Run(run) => match &run.progress {
                Progress::Answered(answered) => answered.raw.as_ref(),
                Progress::Pending | Progress::Ended { .. } => None,
            },
            EvidenceKind::Material { raw, .. } => raw.as_ref(),
        };
        let bytes = self.0.read(self.1, &raw.ok_or(ApiError::Missing)?.body).await.unwrap();
        parse(BlobContent::new(record, &bytes, parse_response)).ok_or(ApiError::Missing)
    }

    async fn compute_erased(&self, work: Work) -> Result<Erased, ApiError> {
        Ok(work())
    }
}

fn parse_response<'a>(record: &'a Evidence, bytes: &[u8]) -> Option<(&'a Query, Reading)> {
    let EvidenceKind::Run(run) = &record.what else { return None };
    let reading = sources::parse_response(&run.query, 200, "application/json", bytes, usize::MAX);
    Some((&run.query, reading))
}
