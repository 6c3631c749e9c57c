//! Stores and removes the blobs that events refer to.

use super::IncidentStore;
use ledger::id::LedgerId;
use ledger::model::event::BlobRef;
use store::blobs::BlobError;

impl IncidentStore {
    pub async fn store_bytes(
        &self,
        ledger: &LedgerId,
        media_type: &str,
        bytes: &[u8],
    ) -> Result<BlobRef, BlobError> {
        let mut writer = self.bodies.begin(ledger, media_type).await?;
        writer.write(bytes).await?;
        Ok(writer.finish(false).await?.0)
    }
}
