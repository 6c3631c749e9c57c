//! Queries that feed the timeline, asked again up to now.

use super::Engine;
use super::backend::refused;
use super::runs::Asking;
use crate::ids;
use api::error::ApiError;
use api::records::{RunStarted, TakeOverForm};
use evidence::query::{Ask, Query};
use evidence::time::Window;
use ledger::actor::Actor;
use ledger::command::Made;
use ledger::event::MomentKind;
use ledger::id::{CommandId, EvidenceId, LedgerId, StreamKey};
use ledger::rules::feeds;
use ledger::state::{State, What};
use std::time::Duration;
use tokio::sync::oneshot;

/// How long whoever asks waits to hear what came of it. Proxies give up after a minute.
const WAIT: Duration = Duration::from_secs(50);

/// Puts what an answer holds on the timeline as soon as it is on record, and tells whoever waits for it.
pub(super) struct TakeOver {
    actor: Actor,
    command_id: CommandId,
    kind: MomentKind,
    stream: StreamKey,
    told: oneshot::Sender<Result<Made, ApiError>>,
}

impl TakeOver {
    pub async fn carry_out(self, engine: &Engine, ledger: &LedgerId, evidence: EvidenceId) {
        let Self { actor, command_id, kind, stream, told } = self;
        let form = TakeOverForm { evidence, lines: String::new(), all: true, kind, zone: String::new(), channel: String::new(), stream };
        let taken = engine.take_over(&actor, ledger, &command_id, &form).await;
        if let Err(Err(error)) = told.send(taken) {
            // The answer is kept in any case, and its page offers the same by hand.
            tracing::info!(%ledger, %evidence, %error, "an answer brought nothing for the timeline, and nobody waited to hear it");
        }
    }
}

impl Engine {
    /// Asks a query again that feeds the timeline, up to now, and puts there what is new, as the same kind. Answers what came of it.
    pub async fn feed_timeline(
        &self,
        actor: &Actor,
        (ledger, state): (&LedgerId, &State),
        command_id: &CommandId,
        first: EvidenceId,
    ) -> Result<Made, ApiError> {
        let feed = feeds(state).into_iter().find(|feed| feed.first == first).ok_or(ApiError::Missing)?;
        let Some(What::Run(run)) = state.evidence.get(&feed.evidence).map(|record| &record.what) else { return Err(ApiError::Missing) };
        let (told, taken) = oneshot::channel();
        let then = TakeOver {
            actor: actor.clone(),
            command_id: ids::following(command_id, "timeline"),
            kind: feed.kind,
            stream: feed.stream.clone(),
            told,
        };
        let mut query = Query { ask: run.query.ask.clone(), window: Window { start: feed.from, end: self.clock.now() } };
        if let Ask::PromqlRange { piece_secs, .. } = &mut query.ask {
            *piece_secs = None;
        }
        // After a long time it may take several requests, which are one record.
        if let Some(not_sent) = self.find_refusal(&run.source, &query).await? {
            let in_pieces = |offer: &Query| matches!(offer.ask, Ask::PromqlRange { piece_secs: Some(_), .. });
            query = not_sent.offers.into_iter().map(|offer| offer.query).find(in_pieces).unwrap_or(query);
        }
        let asking = Asking {
            stream: feed.stream,
            source: run.source.clone(),
            query,
            question: None,
            rerun_of: Some(feed.evidence),
            control_of: None,
            expects: None,
            then: Some(then),
        };
        let evidence = match self.put_in_line(actor, (ledger, state), command_id, asking).await? {
            RunStarted::InLine { evidence, .. } => evidence,
            RunStarted::NotSent { reason, .. } => return Err(refused("ask again", &reason.what, &reason.todo).into()),
        };
        let mut made = match tokio::time::timeout(WAIT, taken).await {
            Ok(Ok(made)) => made?,
            // Its turn has not come yet, or this was sent twice and the first of them hears it.
            Ok(Err(_)) | Err(_) => {
                let hint = format!(
                    "Asked as {evidence}, which has not answered yet. New entries will appear here; if it fails, its page says why."
                );
                return Ok(Made { seq: state.seq, hint: Some(hint), ..Made::default() });
            }
        };
        let now = self.state(ledger).await?;
        if let Some(at) = feeds(&now).into_iter().find(|feed| feed.first == first).and_then(|feed| feed.crowded) {
            let more = format!(
                " {evidence} is full of lines of {} UTC, and there may be more: search that time with a larger size. The next run begins after it.",
                at.day_time()
            );
            made.hint.get_or_insert_default().push_str(&more);
        }
        Ok(made)
    }
}
