//! Reads a file as a table for calculations.

use super::Calculations;
use crate::analyses::calculations::LanePermit;
use core_services::files::StoredFile;
use core_services::parsing::scan_blob;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::state::State;
use numbers::calculation::{CalculationError, InputTable, read_file};
use service_types::error::ApiError;

impl Calculations {
    pub(crate) async fn read_file_table(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: EvidenceId,
        permit: LanePermit,
    ) -> Result<Result<InputTable, CalculationError>, ApiError> {
        let file = StoredFile::find(state, id)?;
        let (analysis, options) =
            (self.files.analyze_file(ledger, state, id).await?, file.build_options(state));
        scan_blob(self.bodies.as_ref(), ledger, file.blob, move |blob| {
            let _permit = permit;
            read_file(id, &analysis, blob, &options)
        })
        .await
    }
}
