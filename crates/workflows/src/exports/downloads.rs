//! Authorized access to stored events and bodies, without redacted content.

use super::Reports;
use core_services::failed;
use core_services::files::ByteStream;
use futures::stream::BoxStream;
use ledger::id::{EvidenceId, Slug};
use ledger::replay::apply::Entry;
use ledger::replay::history::redaction_count;
use service_types::error::ApiError;
use services::caller::Session;
use std::io;
use store::bundle::{load_outline, stream_bundle};

impl Reports {
    /// Returns a body's declared, unverified media type and its content; `Missing` if redacted.
    pub async fn download_raw(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
    ) -> Result<(String, ByteStream), ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        let raw = state.find_blob(evidence).ok_or(ApiError::Missing)?;
        let chunks = self.bodies.stream(&ledger, &raw.body).await.map_err(failed)?;
        // Pages embed images, so loading one is not an export.
        if !raw.media_type.starts_with("image/") {
            self.audit.record_export(session, slug, &format!("Raw data of {evidence}")).await?;
        }
        Ok((raw.media_type.clone(), chunks))
    }

    /// Streams the incident bundle as JSON.
    pub async fn download_bundle(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<BoxStream<'static, io::Result<String>>, ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        let mut outline = load_outline(self.store.as_ref(), self.bodies.as_ref(), &ledger, slug)
            .await
            .map_err(failed)?;
        outline.participants = self.access.describe_participants(&ledger, &state).await?;
        self.audit.record_export(session, slug, "Bundle").await?;
        Ok(stream_bundle(outline, self.bodies.clone()))
    }

    /// Reads up to `limit` events after sequence number `after`. Returns `None` if
    /// `known_redactions` is outdated: the caller must then discard the events it already has.
    pub async fn read_log(
        &self,
        session: &Session,
        slug: &Slug,
        known_redactions: usize,
        after: u64,
        limit: u32,
    ) -> Result<Option<Vec<Entry>>, ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        if redaction_count(&state) != known_redactions {
            return Ok(None);
        }
        self.incidents.read_entries(&ledger, after, limit).await.map(Some)
    }
}
