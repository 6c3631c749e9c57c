//! The fields that the endpoints for a new incident share.

use super::request::{parse_event_time, parse_labels, request_context, stream_name};
use api::error::ApiError;
use ledger::command::{Command, NewIncident, NewStream};
use ledger::id::{CommandId, Slug};

pub(super) struct IncidentForm {
    pub title: String,
    pub severity: u8,
    pub onset: String,
    pub description: String,
    pub labels: String,
    pub sources: Vec<String>,
    /// The selected suggestions for streams without a source.
    pub usual: Vec<String>,
    /// Further stream names, one per line.
    pub streams: String,
    pub solo: Option<String>,
}

impl IncidentForm {
    /// Opens the incident and redirects to it.
    pub async fn submit(
        self,
        command_id: CommandId,
        open: fn(NewIncident) -> Command,
    ) -> Result<Slug, ApiError> {
        let Self { title, severity, onset, description, labels, sources, usual, streams, solo } =
            self;
        let (backend, session) = request_context().await?;
        let me = session.me.as_ref().ok_or(ApiError::SignIn)?;
        // In solo mode the creator owns the source streams; otherwise they start unowned.
        let owner = solo.is_some().then(|| me.actor.id.clone());
        let from_sources = sources.into_iter().map(|source| NewStream {
            name: stream_name(&source),
            source: Some(source),
            owner: owner.clone(),
        });
        let written =
            streams.lines().map(|name| name.trim().to_owned()).filter(|name| !name.is_empty());
        let free = usual.into_iter().chain(written).map(|name| NewStream {
            name,
            source: None,
            owner: None,
        });
        let streams = from_sources.chain(free).collect();
        let onset = parse_event_time(&onset, backend.now())?;
        let command = open(NewIncident {
            title,
            severity,
            onset,
            description,
            labels: parse_labels(&labels),
            streams,
            solo: solo.is_some(),
        });
        let slug = backend.create_incident(&session, command_id, command).await?;
        leptos_axum::redirect(&format!("/i/{slug}"));
        Ok(slug)
    }
}
