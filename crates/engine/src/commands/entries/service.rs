//! Authorizes the timeline imports of clients.

use crate::Engine;
use crate::requests::actors::signed_in;
use api::caller::Session;
use api::error::ApiError;
use api::records::{TimelineImportForm, TimestampedEntries};
use api::services::TimelineImports;
use async_trait::async_trait;
use ledger::id::{CommandId, EvidenceId, Slug};
use ledger::model::command::CommandResult;

#[async_trait]
impl TimelineImports for Engine {
    async fn list_timestamped_entries(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
        filter: &str,
    ) -> Result<TimestampedEntries, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        self.list_entries(&ledger, &state, evidence, filter).await
    }

    async fn import_into_timeline(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: TimelineImportForm,
    ) -> Result<CommandResult, ApiError> {
        let (ledger, _) = self.authorize_incident(session, slug).await?;
        self.import_entries(&session.caller()?, &ledger, &command_id, &form).await
    }

    async fn refresh_timeline_feed(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        first: EvidenceId,
    ) -> Result<CommandResult, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        self.feed_timeline(&session.caller()?, (&ledger, &state), &command_id, first).await
    }
}
