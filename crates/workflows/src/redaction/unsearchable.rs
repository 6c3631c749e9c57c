//! Finds the files in which a redaction could miss its text.

use super::{Redactor, list_blobs};
use core_services::parsing::scan_for_redaction;
use file_readers::input::Decoder;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::event::Material;
use ledger::model::state::{EvidenceKind, State};
use service_types::error::ApiError;
use std::io::Read;

impl Redactor {
    /// Judges a file by its content, because its name and media type are only the uploader's word.
    pub(super) async fn find_unsearchable(
        &self,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<Vec<EvidenceId>, ApiError> {
        let mut files = Vec::new();
        for (id, blob) in list_blobs(state).collect::<Vec<_>>() {
            let kind = state.evidence.get(&id).map(|record| &record.what);
            let Some(EvidenceKind::Material { material, .. }) = kind else { continue };
            let scan = |source: &mut dyn Read| Decoder::can_read_whole(source);
            if matches!(material, Material::Picture { .. }) {
                files.push(id);
                continue;
            }
            match scan_for_redaction(self.bodies.as_ref(), ledger, blob, scan).await {
                Ok(true) => {}
                Err(error) if error == ApiError::unavailable() => return Err(error),
                // A damaged file must not keep anyone from redacting it whole.
                Ok(false) | Err(_) => files.push(id),
            }
        }
        Ok(files)
    }
}
