//! Implements [`FileService`].

use super::{Files, StoredFile, dump_series, report};
use crate::audit::{AuditAction, Entry};
use crate::failed;
use crate::parsing::require_reads;
use crate::requests::actors::signed_in;
use crate::requests::refusal::refuse;
use crate::requests::zones;
use async_trait::async_trait;
use evidence::time::{Micros, read_zone};
use file_readers::Reader;
use futures::FutureExt;
use ledger::access::authorization::{Act, may};
use ledger::id::{CommandId, EvidenceId, Slug, StreamKey};
use ledger::model::command::{Command, CommandResult, EvidenceCommand};
use ledger::model::state::State;
use ledger::rules::supplier::Delivery;
use service_types::error::ApiError;
use service_types::files::{FileReport, FileSettings};
use service_types::records::{
    TextFilter, TextPage, TimelineImportForm, TimestampedEntries, UploadToken,
};
use service_types::thread_dumps::DumpComparison;
use services::batch::Batch;
use services::caller::Session;
use services::{FileService, WriteService};

/// Incidents can last weeks, and pipelines should report every deployment during that time.
const MAX_TOKEN_HOURS: u32 = 30 * 24;

fn check_settings(kind: &str, zone: &str, now: Micros) -> Result<(), String> {
    if !kind.is_empty() {
        kind.parse::<Reader>().map_err(|error| error.to_string())?;
    }
    read_zone(zone, |name| zones::zone(name, now))
        .ok_or_else(|| format!("\"{zone}\" is not a time zone such as +02:00 or Europe/Berlin"))?;
    Ok(())
}

#[async_trait]
impl FileService for Files {
    async fn list_timestamped_entries(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
        filter: &str,
    ) -> Result<TimestampedEntries, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        self.list_entries(&ledger, &state, evidence, filter).await
    }

    async fn import_into_timeline(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: TimelineImportForm,
    ) -> Result<CommandResult, ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        self.import_entries(&session.caller()?, &ledger, &command_id, &form).await
    }

    async fn describe_file(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        evidence: EvidenceId,
    ) -> Result<FileReport, ApiError> {
        let (ledger, current, _) = self.access.authorize_read(session, slug).await?;
        let file = StoredFile::find(&current, evidence)?;
        let analysis = self.analyze_file(&ledger, state, evidence).await?;
        Ok(report::build(state, file.record, &analysis))
    }

    async fn read_text(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        evidence: EvidenceId,
        filter: &TextFilter,
    ) -> Result<TextPage, ApiError> {
        let (ledger, current, _) = self.access.authorize_read(session, slug).await?;
        StoredFile::find(&current, evidence)?;
        self.read_file_text(&ledger, state, evidence, filter).await
    }

    async fn compare_dumps(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        selected: &str,
    ) -> Result<Option<DumpComparison>, ApiError> {
        let (ledger, current, _) = self.access.authorize_read(session, slug).await?;
        let mut files = require_reads(self.analyze_files(&ledger, state).map(Ok)).await?;
        // A redaction applies to earlier times too.
        files.retain(|(id, _)| StoredFile::find(&current, *id).is_ok());
        Ok(dump_series::compare(state, &files, selected))
    }

    async fn correct_file(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        evidence: EvidenceId,
        settings: FileSettings,
        base: Option<u64>,
    ) -> Result<CommandResult, ApiError> {
        self.access.authorize_read(session, slug).await?;
        let taken_at =
            self.times.event_times(session).parse_optional("taken_at", &settings.taken_at)?;
        let (kind, zone) = (settings.kind.trim().to_owned(), settings.zone.trim().to_owned());
        check_settings(&kind, &zone, self.clock.now()).map_err(|reason| {
            refuse(
                format!("could not change how {evidence} is read"),
                reason,
                "Correct it, or leave it empty.",
            )
        })?;
        let command =
            Command::Evidence(EvidenceCommand::CorrectFile { evidence, kind, taken_at, zone });
        self.writer
            .execute_batch(session, slug, command_id, Batch::from(command).based_on(base))
            .await
    }

    async fn add_attachment(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        command: Command,
        media_type: &str,
        bytes: &[u8],
    ) -> Result<CommandResult, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let caller = &session.caller()?;
        let Command::Evidence(EvidenceCommand::Add { stream, title, material, question, .. }) =
            command
        else {
            return Err(ApiError::Missing);
        };
        let without_blob = Command::Evidence(EvidenceCommand::Add {
            stream: stream.clone(),
            title: title.clone(),
            material: material.clone(),
            raw: None,
            question,
        });
        // Authorize before writing anything to disk.
        may(&state, &caller.actor, Act::Write(&without_blob))?;
        let raw = self.incidents.store_bytes(&ledger, media_type, bytes).await.map_err(failed)?;
        let command = Command::Evidence(EvidenceCommand::Add {
            stream,
            title,
            material,
            raw: Some(raw),
            question,
        });
        self.add_stored(caller, &ledger, &command_id, &command, bytes, Delivery::Typed).await
    }

    async fn create_upload_token(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        hours: u32,
    ) -> Result<UploadToken, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let actor = &signed_in(session)?.actor;
        state.stream(stream).ok_or(ApiError::Missing)?;
        may(&state, actor, Act::MakeUploadToken(stream))?;
        session.limits.reject_token("manage upload tokens")?;
        if !(1..=MAX_TOKEN_HOURS).contains(&hours) {
            return Err(refuse(
                "could not create the token",
                "a token is valid for 1 to 720 hours",
                "Choose another duration.",
            ));
        }
        let latest = self.clock.now().plus_secs(i64::from(hours) * 3600);
        let (token, expires) = self
            .auth
            .create_upload_token(&ledger, stream, &actor.id, latest)
            .await
            .map_err(failed)?;
        let entry = Entry::new(AuditAction::TokenCreated, &actor.id);
        self.audit.record(entry.incident(&ledger).detail("Upload token")).await;
        let url = format!("{}/i/{slug}/s/{stream}/upload", self.public_url);
        Ok(UploadToken {
            curl: format!("curl -sS -T FILE -H 'Authorization: Bearer {token}' '{url}?name=FILE'"),
            change: format!(
                "curl -sS --data 'What was changed' -H 'Authorization: Bearer {token}' '{url}?name=change&timeline=changes'"
            ),
            alerts: format!(
                "webhook_configs:\n- url: '{url}?name=alerts.json&timeline=alerts'\n  http_config: {{authorization: {{credentials: '{token}'}}}}"
            ),
            command: format!(
                "INQUEST_TOKEN={token} inquest add {slug} --stream {stream} --server {} FILE",
                self.public_url
            ),
            expires,
        })
    }

    async fn revoke_upload_tokens(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
    ) -> Result<u64, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        may(&state, &signed_in(session)?.actor, Act::MakeUploadToken(stream))?;
        session.limits.reject_token("manage upload tokens")?;
        let count = self
            .auth
            .revoke_upload_tokens(&ledger, stream, self.clock.now())
            .await
            .map_err(failed)?;
        let entry = Entry::new(AuditAction::TokenRevoked, &signed_in(session)?.actor.id);
        self.audit.record(entry.incident(&ledger).detail(format!("Upload tokens: {count}"))).await;
        Ok(count)
    }
}
