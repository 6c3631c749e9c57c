//! Stores an uploaded file as evidence, and optionally imports it into the timeline.

use super::Files;
use crate::audit::{AuditAction, Entry};
use crate::commands::execute::Executed;
use crate::failed;
use crate::files::ByteStream;
use crate::files::images::{SIGNATURE_BYTES, detect_image_type};
use crate::parsing::raw_of;
use crate::requests::ids;
use crate::requests::refusal::{forbid, refuse};
use evidence::time::{Micros, TimeError, TimeFieldError, capture_time};
use file_readers::files::readers::find_view;
use futures::StreamExt;
use ledger::access::authorization::{Act, may};
use ledger::id::{AnyId, CommandId, EvidenceId, LedgerId, Slug, StreamKey};
use ledger::model::actor::ActorKind;
use ledger::model::command::{Command, CommandResult, EvidenceCommand};
use ledger::model::event::{BlobRef, Event, EvidenceEvent, Material, TimelineEntryKind};
use ledger::rules::supplier::{Delivery, record_supplies};
use service_types::error::ApiError;
use service_types::records::TimelineImportForm;
use services::caller::{Caller, Session};
use std::collections::BTreeSet;
use store::blobs::BlobError;

pub const DEFAULT_MAX_FILE_MIB: u32 = 256;

/// This much of a file decides whether it has a view.
const HEAD_BYTES: usize = 64 * 1024;
const UPLOAD_URL_SECS: i64 = 15 * 60;

#[derive(Debug)]
pub struct NewUpload {
    pub command_id: CommandId,
    pub stream: StreamKey,
    pub name: String,
    /// Defaults to the file name if empty.
    pub title: String,
    pub media_type: String,
    /// A file in a known image format is stored as an image even if this is false.
    pub is_image: bool,
    /// The capture time as the user typed it; may be empty.
    pub taken_at: String,
    /// Imports the file's timestamped entries into the timeline as this kind.
    pub import_as: Option<TimelineEntryKind>,
    /// The time zone of timestamps that specify none; empty for UTC.
    pub zone: String,
}

#[derive(Debug)]
pub struct UploadReceipt {
    pub evidence: EvidenceId,
    /// The outcome of the timeline import, if requested. The file is kept even if the import fails.
    pub import_summary: Option<String>,
}

#[derive(Debug, thiserror::Error)]
pub enum UploadError {
    #[error(
        "The file is larger than {0} MiB; nothing was kept. Split or compress it and send it again."
    )]
    TooLarge(u32),
    #[error("The upload was interrupted; nothing was kept. Send it again.")]
    Interrupted,
    #[error("Taken at: {0}.")]
    CaptureTime(TimeError),
    #[error(transparent)]
    Api(#[from] ApiError),
}

impl From<TimeFieldError> for UploadError {
    fn from(error: TimeFieldError) -> Self {
        match error {
            TimeFieldError::Invalid { cause, .. } => Self::CaptureTime(cause),
            _ => Self::Api(error.into()),
        }
    }
}

impl NewUpload {
    /// Marks the upload as an image if its content is one, and returns the whole content again.
    /// The declared type cannot decide this, because curl and most scripts declare a generic one.
    async fn detect_image(&mut self, chunks: ByteStream) -> Result<ByteStream, UploadError> {
        // A short file ends within this loop, and the caller then polls the stream once more.
        let mut chunks = chunks.fuse();
        let mut head = Vec::new();
        while head.len() < SIGNATURE_BYTES {
            let Some(chunk) = chunks.next().await else { break };
            head.extend(chunk.map_err(|_| UploadError::Interrupted)?);
        }
        if let Some(media_type) = detect_image_type(&head) {
            media_type.clone_into(&mut self.media_type);
            self.is_image = true;
        }
        Ok(futures::stream::iter([Ok(head)]).chain(chunks).boxed())
    }

    fn to_command(&self, taken_at: Option<Micros>, raw: Option<BlobRef>) -> Command {
        let label = non_blank(&self.title).or(non_blank(&self.name));
        let material = if self.is_image {
            Material::Picture { shows: label.unwrap_or("a picture from the clipboard").to_owned() }
        } else {
            Material::File { name: self.name.clone() }
        };
        let title = label.unwrap_or("a file").to_owned();
        Command::Evidence(EvidenceCommand::Add {
            stream: self.stream.clone(),
            title: capture_time::append(title, taken_at),
            material,
            raw,
            question: None,
        })
    }
}

fn explain_failure(error: BlobError) -> UploadError {
    match error {
        BlobError::GivenUp => UploadError::Interrupted,
        error => failed(error).into(),
    }
}

fn non_blank(text: &str) -> Option<&str> {
    (!text.trim().is_empty()).then_some(text)
}

impl Files {
    /// Sets the size limit of uploads. Only the first call has an effect.
    pub fn set_max_file_mib(&self, limit: u32) {
        self.memory.max_file_mib.get_or_init(|| limit);
    }

    /// # Errors
    /// If a file of this size exceeds the limit of uploads.
    pub fn check_upload_size(&self, size_bytes: u64) -> Result<(), UploadError> {
        let limit_mib = self.memory.max_file_mib.get().copied().unwrap_or(DEFAULT_MAX_FILE_MIB);
        let fits = size_bytes <= u64::from(limit_mib) * 1024 * 1024;
        fits.then_some(()).ok_or(UploadError::TooLarge(limit_mib))
    }

    /// Creates a URL at which an agent can upload the file `name` without its token. Returns the
    /// URL and its expiry.
    pub async fn create_upload_url(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        name: &str,
    ) -> Result<(String, Micros), ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let caller = &session.caller()?;
        let Some(token_expiry) =
            caller.limits.expires().filter(|_| caller.actor.nature == ActorKind::Agent)
        else {
            let hint = "Upload the file with your own token.";
            return Err(forbid("could not create an upload URL", "only agents need one", hint));
        };
        let command = Command::Evidence(EvidenceCommand::Add {
            stream: stream.clone(),
            title: name.to_owned(),
            material: Material::File { name: name.to_owned() },
            raw: None,
            question: None,
        });
        may(&state, &caller.actor, Act::Write(&command))?;
        self.access.check_token_scope(caller, &command)?;
        let latest = self.clock.now().plus_secs(UPLOAD_URL_SECS).min(token_expiry);
        let created =
            self.auth.create_upload_token(&ledger, stream, &caller.actor.id, latest).await;
        let (secret, expires) = created.map_err(failed)?;
        let entry = Entry::new(AuditAction::TokenCreated, &caller.actor.id);
        self.audit
            .record(entry.through(&caller.limits).incident(&ledger).detail("Upload URL"))
            .await;
        let name: String = url::form_urlencoded::byte_serialize(name.as_bytes()).collect();
        let base = &self.public_url;
        Ok((format!("{base}/i/{slug}/s/{stream}/upload?name={name}&token={secret}"), expires))
    }

    /// Adds a file as the issuer of `upload_token` if there is one, otherwise as the session's
    /// user.
    pub async fn upload(
        &self,
        session: &Session,
        upload_token: Option<&str>,
        slug: &Slug,
        upload: NewUpload,
        chunks: ByteStream,
    ) -> Result<UploadReceipt, UploadError> {
        let (ledger, caller) = self.access.authenticate_upload(session, slug, upload_token).await?;
        let taken_at =
            self.times.event_times(session).parse_optional("taken_at", &upload.taken_at)?;
        let chunks = match upload.import_as {
            Some(TimelineEntryKind::Alert) => self.withhold_from_upload(&ledger, chunks).await?,
            _ => chunks,
        };
        self.store_upload(&caller, &ledger, upload, taken_at, chunks, &BTreeSet::new()).await
    }

    /// An import leaves out the entries at the positions in `foreign`, which belong to other incidents.
    pub async fn store_upload(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        mut upload: NewUpload,
        taken_at: Option<Micros>,
        chunks: ByteStream,
        foreign: &BTreeSet<u32>,
    ) -> Result<UploadReceipt, UploadError> {
        let state = self.incidents.state(ledger).await?;
        // Authorize before writing anything to disk.
        may(&state, &caller.actor, Act::Write(&upload.to_command(taken_at, None)))
            .map_err(ApiError::from)?;
        // The writes below would have to copy a state that is still held.
        drop(state);
        let chunks = upload.detect_image(chunks).await?;
        let mut head = Vec::new();
        let (raw, sha256) = self.store_blob(ledger, &upload.media_type, chunks, &mut head).await?;
        // Alertmanager retries until it succeeds, and resends unchanged alerts every few hours.
        let duplicate = match upload.import_as {
            Some(TimelineEntryKind::Alert) => {
                self.find_duplicate(ledger, &upload.stream, raw.size_bytes, &sha256).await?
            }
            _ => None,
        };
        let is_retry = duplicate.is_some()
            && self.store.find_command(ledger, &upload.command_id).await.map_err(failed)?.is_some();
        let evidence = if let Some(evidence) = duplicate.filter(|_| !is_retry) {
            self.bodies.remove(ledger, &raw.body).await.map_err(failed)?;
            evidence
        } else {
            let command = upload.to_command(taken_at, Some(raw.clone()));
            let (command_id, delivery) = (&upload.command_id, Delivery::Uploaded);
            let result =
                self.add_stored(caller, ledger, command_id, &command, &head, delivery).await?;
            let evidence = result
                .ids
                .into_iter()
                .find_map(|id| if let AnyId::EvidenceId(id) = id { Some(id) } else { None })
                .ok_or(ApiError::Missing)?;
            self.check_retry(ledger, evidence, &raw, &sha256).await?;
            evidence
        };
        Ok(UploadReceipt {
            evidence,
            import_summary: self.import_upload(caller, ledger, evidence, upload, foreign).await?,
        })
    }

    /// Refuses a file that was discarded because an earlier command with the same ID had stored
    /// another one as `evidence`.
    async fn check_retry(
        &self,
        ledger: &LedgerId,
        evidence: EvidenceId,
        sent: &BlobRef,
        sha256: &str,
    ) -> Result<(), ApiError> {
        let state = self.incidents.state(ledger).await?;
        let Some(stored) = state.find_blob(evidence) else {
            let why = "this idempotency key was used for a file that has been redacted";
            return Err(refuse("could not add the file", why, "Use a new key for another file."));
        };
        if stored.body == sent.body
            || self.bodies.facts(ledger, &stored.body).await.map_err(failed)?.sha256 == sha256
        {
            return Ok(());
        }
        let why = "this idempotency key was used for a different file";
        Err(refuse("could not add the file", why, "Use a new key."))
    }

    /// Executes a command that adds evidence whose blob is already stored. If the command is refused
    /// or repeated, deletes the blob, because no redaction would find it.
    pub(crate) async fn add_stored(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        command_id: &CommandId,
        command: &Command,
        head: &[u8],
        delivery: Delivery,
    ) -> Result<CommandResult, ApiError> {
        let view = find_view(head.get(..HEAD_BYTES).unwrap_or(head));
        let amend = |events: &mut Vec<Event>| {
            if let (Some(view), Some(Event::Evidence(EvidenceEvent::Added { evidence, .. }))) =
                (view, events.first())
            {
                let assigned = EvidenceEvent::FileViewAssigned {
                    evidence: *evidence,
                    view: Some(view.to_owned()),
                };
                events.push(assigned.into());
            }
            record_supplies(events, caller.actor.nature, delivery);
        };
        let commands = std::slice::from_ref(command);
        let executed = match self.incidents.load_incident(ledger).await {
            Ok(incident) => {
                self.writer.execute_all(caller, &incident, command_id, commands, &amend).await
            }
            Err(error) => Err(error),
        };
        if let Command::Evidence(EvidenceCommand::Add { raw: Some(raw), .. }) = command {
            self.remove_if_unused(ledger, raw, &executed).await;
        }
        Ok(executed?.made)
    }

    /// Deletes the blob of a command that was refused or repeated. After a failure, the next sweep
    /// does.
    pub async fn remove_if_unused(
        &self,
        ledger: &LedgerId,
        raw: &BlobRef,
        executed: &Result<Executed, ApiError>,
    ) {
        let may_be_unused = match executed {
            Ok(executed) => executed.repeated,
            // After an outage, the write may still be committed.
            Err(error) => !is_failure(error),
        };
        if !may_be_unused {
            return;
        }
        let Ok(state) = self.incidents.state(ledger).await else { return };
        let mut used = state.evidence.values().filter_map(|record| raw_of(record));
        if !used.any(|known| known.body == raw.body)
            && let Err(error) = self.bodies.remove(ledger, &raw.body).await
        {
            tracing::warn!(%error, "could not remove an unused blob");
        }
    }

    /// Returns the body's reference and its SHA-256 in hex, and copies its start to `head`.
    async fn store_blob(
        &self,
        ledger: &LedgerId,
        media_type: &str,
        mut chunks: ByteStream,
        head: &mut Vec<u8>,
    ) -> Result<(BlobRef, String), UploadError> {
        let mut writer = self.bodies.begin(ledger, media_type).await.map_err(failed)?;
        let mut size = 0;
        while let Some(chunk) = chunks.next().await {
            let chunk = chunk.map_err(|_| UploadError::Interrupted)?;
            size += chunk.len() as u64;
            self.check_upload_size(size)?;
            head.extend(chunk.iter().take(HEAD_BYTES - head.len()));
            writer.write(&chunk).await.map_err(explain_failure)?;
        }
        writer.finish(false).await.map_err(explain_failure)
    }

    async fn import_upload(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        evidence: EvidenceId,
        upload: NewUpload,
        foreign: &BTreeSet<u32>,
    ) -> Result<Option<String>, ApiError> {
        let NewUpload { command_id, stream, import_as, zone, .. } = upload;
        let Some(kind) = import_as else { return Ok(None) };
        let form = TimelineImportForm {
            evidence,
            lines: String::new(),
            all: true,
            kind,
            zone,
            channel: String::new(),
            stream,
        };
        // A duplicate records no command of its own, so the same ID can come with another file.
        let command_id = ids::derive_command(&command_id, &evidence.to_string());
        match self.import_entries_except(caller, ledger, &command_id, &form, foreign).await {
            Ok(result) => Ok(Some(result.hint.unwrap_or_default())),
            // Alertmanager sends it again only after an error, and the file is not stored twice.
            Err(error) if kind == TimelineEntryKind::Alert && is_failure(&error) => Err(error),
            Err(error) => Ok(Some(format!("Nothing went on the timeline: {error}"))),
        }
    }
}

/// Whether the server is at fault, and not the request.
fn is_failure(error: &ApiError) -> bool {
    *error == ApiError::unavailable() || matches!(error, ApiError::Failed { .. })
}
