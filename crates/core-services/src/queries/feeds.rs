//! Refreshes the queries that feed the timeline.

use super::Queries;
use crate::queries::runs::RunRequest;
use crate::requests::ids;
use crate::requests::refusal::refuse;
use evidence::query::{Query, QuerySpec};
use evidence::time::Window;
use ledger::id::{CommandId, EvidenceId, LedgerId, StreamKey};
use ledger::model::command::CommandResult;
use ledger::model::event::TimelineEntryKind;
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::records::{RunStarted, TimelineImportForm};
use services::caller::Caller;
use std::time::Duration;
use tokio::sync::oneshot;
use views::timeline_feeds::feeds;

/// Proxies typically time out after a minute.
const REPLY_TIMEOUT: Duration = Duration::from_secs(50);

/// An import that runs as soon as its query's result is recorded.
pub struct PendingImport {
    caller: Caller,
    command_id: CommandId,
    kind: TimelineEntryKind,
    stream: StreamKey,
    reply: oneshot::Sender<Result<CommandResult, ApiError>>,
}

impl PendingImport {
    pub async fn run(self, service: &Queries, ledger: &LedgerId, evidence: EvidenceId) {
        let Self { caller, command_id, kind, stream, reply } = self;
        let form = TimelineImportForm {
            evidence,
            lines: String::new(),
            all: true,
            kind,
            zone: String::new(),
            channel: String::new(),
            stream,
        };
        let imported = service.files.import_entries(&caller, ledger, &command_id, &form).await;
        if let Err(Err(error)) = reply.send(imported) {
            // The result is stored, so it can still be imported from its page.
            tracing::info!(%ledger, %evidence, %error, "a timeline import failed after its request had ended");
        }
    }
}

impl Queries {
    /// Reruns a feed's query up to the present and imports the new entries. `first` is the feed's
    /// first run.
    pub async fn feed_timeline(
        &self,
        caller: &Caller,
        (ledger, state): (&LedgerId, &State),
        command_id: &CommandId,
        first: EvidenceId,
    ) -> Result<CommandResult, ApiError> {
        let feed =
            feeds(state).into_iter().find(|feed| feed.first == first).ok_or(ApiError::Missing)?;
        let run = state.find_run(feed.evidence).ok_or(ApiError::Missing)?;
        let (reply, imported) = oneshot::channel();
        let then = PendingImport {
            caller: caller.clone(),
            command_id: ids::derive_command(command_id, "timeline"),
            kind: feed.kind,
            stream: feed.stream.clone(),
            reply,
        };
        let mut query = Query {
            ask: run.query.ask.clone().with_pieces(None),
            window: Window { start: feed.from, end: self.clock.now() },
        };
        // A long window may need several requests, which are recorded as one run.
        if let Some(not_sent) = self.find_refusal(state, &run.source, &query).await? {
            let in_pieces = |offer: &Query| {
                matches!(offer.ask, QuerySpec::PromqlRange { piece_secs: Some(_), .. })
            };
            query = not_sent
                .offers
                .into_iter()
                .map(|offer| offer.query)
                .find(in_pieces)
                .unwrap_or(query);
        }
        let request = RunRequest {
            rerun_of: Some(feed.evidence),
            then: Some(then),
            ..RunRequest::new(feed.stream, run.source.clone(), query)
        };
        let evidence = match self.enqueue(caller, (ledger, state), command_id, request).await? {
            RunStarted::InLine { evidence, .. } => evidence,
            RunStarted::NotSent { reason, .. } => {
                return Err(refuse("could not rerun the query", &reason.what, &reason.todo));
            }
        };
        let mut result = match self.tasks.timeout(REPLY_TIMEOUT, imported).await {
            Ok(Ok(result)) => result?,
            // The query is still pending, or this is a retry and the original request gets the
            // reply.
            Ok(Err(_)) | Err(_) => {
                let hint = format!(
                    "Queued as {evidence}, which has no result yet. New entries will appear here; if it fails, its page says why."
                );
                return Ok(CommandResult {
                    seq: state.seq,
                    hint: Some(hint),
                    ..CommandResult::default()
                });
            }
        };
        let now = self.incidents.state(ledger).await?;
        if let Some(at) =
            feeds(&now).into_iter().find(|feed| feed.first == first).and_then(|feed| feed.crowded)
        {
            let more = format!(
                " {evidence} reached its size limit with lines from {} UTC, and there may be more: search that time with a larger size. The next run begins after it.",
                at.day_time()
            );
            result.hint.get_or_insert_default().push_str(&more);
        }
        Ok(result)
    }
}
