//! Records each start of a server.

use super::AuditLog;
use crate::audit::system_ledger::append;
use crate::failed;
use ledger::model::system_event::SystemEvent;
use service_types::error::ApiError;

impl AuditLog {
    /// Records that the server came up, with the digest of its configuration.
    pub async fn record_start(&self, config_digest: &str) -> Result<(), ApiError> {
        let sources =
            self.sources.list().iter().map(|source| source.config().name.clone()).collect();
        let version = env!("CARGO_PKG_VERSION").to_owned();
        let event = SystemEvent::ServerStarted {
            version,
            config_digest: config_digest.to_owned(),
            sources,
        };
        append(self.store.as_ref(), self.clock.now(), &event).await.map_err(failed)
    }
}
