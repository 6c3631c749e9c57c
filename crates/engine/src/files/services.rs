//! Authorizes the file operations of the user interface.

use super::{StoredFile, dump_series, report};
use crate::Engine;
use crate::parsing::require_reads;
use crate::requests::refusal::refuse;
use crate::requests::zones;
use api::batch::Batch;
use api::caller::Session;
use api::error::ApiError;
use api::files::{FileLinks, FileReport, FileSettings, Files};
use api::records::{TextFilter, TextPage};
use api::services::Commands;
use api::thread_dumps::DumpComparison;
use async_trait::async_trait;
use evidence::time::{Micros, read_zone};
use file_readers::Reader;
use futures::FutureExt;
use ledger::id::{CommandId, EvidenceId, Slug};
use ledger::model::command::{Command, CommandResult, EvidenceCommand};
use ledger::model::state::State;

#[async_trait]
impl Files for Engine {
    async fn describe_file(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        evidence: EvidenceId,
    ) -> Result<FileReport, ApiError> {
        let (ledger, current, _) = self.authorize_read(session, slug).await?;
        let file = StoredFile::find(&current, evidence)?;
        let analysis = self.analyze_file(&ledger, state, evidence).await?;
        Ok(report::build(state, file.record, &analysis))
    }

    async fn list_links(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        evidence: EvidenceId,
    ) -> Result<FileLinks, ApiError> {
        let (ledger, current, _) = self.authorize_read(session, slug).await?;
        let file = StoredFile::find(&current, evidence)?;
        let analysis = self.analyze_file(&ledger, state, evidence).await?;
        Ok(self.find_file_links(session, slug, state, &file, &analysis).await)
    }

    async fn read_text(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        evidence: EvidenceId,
        filter: &TextFilter,
    ) -> Result<TextPage, ApiError> {
        let (ledger, current, _) = self.authorize_read(session, slug).await?;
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
        let (ledger, current, _) = self.authorize_read(session, slug).await?;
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
        self.authorize_read(session, slug).await?;
        let taken_at = self.event_times(session).parse_optional("taken_at", &settings.taken_at)?;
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
        self.execute_batch(session, slug, command_id, Batch::from(command).based_on(base)).await
    }
}

fn check_settings(kind: &str, zone: &str, now: Micros) -> Result<(), String> {
    if !kind.is_empty() {
        kind.parse::<Reader>().map_err(|error| error.to_string())?;
    }
    read_zone(zone, |name| zones::zone(name, now))
        .ok_or_else(|| format!("\"{zone}\" is not a time zone such as +02:00 or Europe/Berlin"))?;
    Ok(())
}
