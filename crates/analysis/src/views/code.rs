//! Commits, diffs and files. The rows are the lines of the response.

use super::{ResultView, select_rows};
use crate::registry::EvidenceStore;
use api::error::ApiError;
use async_trait::async_trait;
use evidence::code::field;
use evidence::reading::{Data, Line};
use ledger::id::EvidenceId;
use ledger::state::Evidence;
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
pub(super) struct Code(Vec<Line>);

#[async_trait]
impl ResultView for Code {
    async fn read(store: &dyn EvidenceStore, id: EvidenceId) -> Result<Self, ApiError> {
        let parsed = store.parse(id, |body| match body.response()?.1.data {
            Data::Lines { lines, .. } => Some(Code(lines)),
            _ => None,
        });
        parsed.await
    }

    fn is_stored(_: &Evidence) -> bool {
        false
    }

    fn is_read_whole() -> bool {
        true
    }

    fn quote(&self, cited: &[u32]) -> Vec<Line> {
        let mut lines = select_rows(self.0.clone(), cited);
        for line in &mut lines {
            line.fields.retain(|(name, _)| name == field::COMMIT || name == field::PATH);
        }
        lines
    }
}
