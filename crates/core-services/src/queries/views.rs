//! Stores the payloads of the result views whose rows Inquest computes.

use super::Queries;
use crate::failed;
use crate::parsing::{StoredEvidence, hold_memory, raw_of, replies, require_reads};
use crate::requests::actors::system_actor;
use crate::result_views::{self, Rows, View};
use backon::{BackoffBuilder, ExponentialBuilder};
use evidence::query::calculation::SOURCE;
use evidence::query::{Query, Statement, mcp};
use evidence::reading::{Data, Headline, Outcome, Reading};
use evidence::time::Window;
use ledger::decide::decide_system;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::command::SystemCommand;
use ledger::model::event::{BlobRef, Event, EvidenceEvent};
use ledger::model::linked_runs::RunLink;
use ledger::model::result_views::STORED_ROWS;
use ledger::model::state::State;
use ledger::replay::apply::{Content, Entry, apply};
use service_types::error::ApiError;
use std::sync::Arc;
use std::time::Duration;

/// Longer than for recording a result, because each attempt parses the result again.
const WRITE_RETRIES: ExponentialBuilder = ExponentialBuilder::new()
    .with_min_delay(Duration::from_millis(500))
    .with_max_delay(Duration::from_secs(60))
    .without_max_times();

impl Queries {
    /// Stores the rows of a result unless they are stored or need not be. `answer` is recorded
    /// afterwards, so that nobody sees the result without its rows.
    ///
    /// The result is evidence even if this fails, but its rows cannot be cited. So after a full disk
    /// or an outage, it tries again in the background.
    pub(crate) async fn store_view(
        &self,
        ledger: &LedgerId,
        id: EvidenceId,
        answer: Option<&SystemCommand>,
    ) {
        if !self.store_view_once(ledger, id, answer).await {
            let (service, ledger, answer) = (self.clone(), ledger.clone(), answer.cloned());
            self.tasks.spawn("result_view", async move {
                for delay in WRITE_RETRIES.build() {
                    service.tasks.pause(delay).await;
                    if service.store_view_once(&ledger, id, answer.as_ref()).await {
                        break;
                    }
                }
            });
        }
    }

    /// Returns `false` if another attempt could succeed where this one failed.
    async fn store_view_once(
        &self,
        ledger: &LedgerId,
        id: EvidenceId,
        answer: Option<&SystemCommand>,
    ) -> bool {
        let Err(error) = Box::pin(self.try_store_view(ledger, id, answer)).await else {
            return true;
        };
        tracing::warn!(%ledger, %id, %error, "could not store the rows of a result");
        error != ApiError::disk_full() && error != ApiError::unavailable()
    }

    async fn try_store_view(
        &self,
        ledger: &LedgerId,
        id: EvidenceId,
        answer: Option<&SystemCommand>,
    ) -> Result<(), ApiError> {
        let mut state = self.incidents.state(ledger).await?;
        let view = View::find(&state, id);
        let is_reply = state.find_run(id).is_some_and(|run| run.query.ask.is_tool_call());
        let view_name = match view {
            Some(view) if view.rows == Rows::Unstored => view.name,
            None if is_reply && state.find_stored_rows(id).is_none() => mcp::LANGUAGE,
            _ => return Ok(()),
        };
        for event in answer.map(|answer| decide_system(&state, answer)).unwrap_or_default() {
            let (seq, at, event) = (state.seq + 1, state.at, Content::Event(event));
            let entry =
                Entry { seq, at, wall: at, actor: system_actor().id, kind: String::new(), event };
            apply(Arc::make_mut(&mut state), &entry);
        }
        let Some(record) = state.evidence.get(&id) else { return Ok(()) };
        if record.summary().is_none_or(|summary| summary.reason.is_some()) {
            return Ok(());
        }
        let stored = StoredEvidence { blobs: self.bodies.as_ref(), ledger, state: &state };
        let write_rows = async {
            if view.is_none() {
                return replies::write_rows(stored, id).await;
            }
            let payload =
                result_views::load(&self.analyzer.open_context(ledger, &state), view).await?;
            payload.map(|payload| payload.to_json().map_err(failed)).transpose()
        };
        let Some(json) = require_reads(hold_memory(write_rows)).await? else { return Ok(()) };
        let raw = self.incidents.store_bytes(ledger, "application/json", json.as_bytes()).await;
        let raw = raw.map_err(failed)?;
        let now = self.clock.now();
        let mut statement = Statement::new(STORED_ROWS, &format!("Rows of {id}"));
        (statement.view, statement.is_timeless) = (view_name.to_owned(), true);
        let query = Query { ask: statement.into(), window: Window { start: now, end: now } };
        let headline = Headline::new("stored rows", "");
        let reading = Reading::succeeded(Outcome::Value, headline, Data::Nothing);
        let derive = |latest: &State| {
            // A redaction or another write of these rows may have come in between.
            if latest.redactions.len() != state.redactions.len()
                || latest.find_stored_rows(id).is_some()
            {
                return Vec::new();
            }
            let evidence = EvidenceId::next(&latest.evidence);
            let asked = Event::Evidence(EvidenceEvent::QueryAsked {
                evidence,
                stream: record.stream.clone(),
                source: SOURCE.to_owned(),
                query: query.clone(),
                policy: String::new(),
                question: None,
                rerun_of: None,
                control_of: None,
            });
            let answered = to_answer(evidence, &reading, &raw, query.window);
            vec![
                Event::Evidence(EvidenceEvent::QueryLinked {
                    evidence,
                    link: RunLink::ProbeOf(id),
                }),
                asked,
                answered,
            ]
        };
        self.incidents.record_events(ledger, &system_actor().id, derive).await?;
        let state = self.incidents.state(ledger).await?;
        if !state.evidence.values().rev().any(|it| raw_of(it) == Some(&raw)) {
            self.bodies.remove(ledger, &raw.body).await.map_err(failed)?;
        }
        Ok(())
    }
}

/// The answer to a query that Inquest computed itself.
pub fn to_answer(id: EvidenceId, reading: &Reading, raw: &BlobRef, ran: Window) -> Event {
    Event::Evidence(EvidenceEvent::QueryAnswered {
        evidence: id,
        summary: Box::new(reading.summary()),
        raw: Some(raw.clone()),
        executed_at: ran.start,
        took_us: ran.end.0 - ran.start.0,
        status: None,
        source_build: None,
        replayed: None,
    })
}
