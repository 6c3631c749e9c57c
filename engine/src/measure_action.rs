//! Queries an action's metric before and after it, and records the comparison.

use super::Engine;
use super::refusal::refuse;
use super::runs::RunRequest;
use crate::ids::derive_command;
use api::error::ApiError;
use api::records::RunStarted;
use evidence::query::Query;
use evidence::reading::Outcome;
use evidence::time::Window;
use ledger::actor::{Actor, Names};
use ledger::command::{ActionCommand, Command, CommandResult};
use ledger::event::Effect;
use ledger::id::{ActionId, CommandId, EvidenceId, LedgerId};
use ledger::state::{EvidenceKind, Progress, State};
use ledger::view::action::{EffectRow, action_page};
use ledger::view::parts::EvidenceLine;
use std::time::Duration;

/// Both queries together stay below the usual proxy timeout of a minute.
const QUERY_TIMEOUT: Duration = Duration::from_secs(25);
const OPERATION: &str = "measure the effect";

impl Engine {
    /// Reuses existing results, so a user who cannot query can still compare them.
    pub(super) async fn query_and_measure(
        &self,
        actor: &Actor,
        (ledger, state): (&LedgerId, &State),
        command_id: &CommandId,
        action: ActionId,
    ) -> Result<CommandResult, ApiError> {
        let page =
            action_page(state, &Names::default(), &actor.id, action).ok_or(ApiError::Missing)?;
        let Some(EffectRow { effect, windows: Some((before, after)), runs, .. }) = page.row.effect
        else {
            return Err(refuse(
                OPERATION,
                format!("{action} is not done or has no metric"),
                "Mark it as done and choose a metric first.",
            ));
        };
        if after.end > self.clock.now() {
            let why = format!("the window after {action} ends at {} UTC", after.end.day_time());
            return Err(refuse(OPERATION, why, "Measure it then."));
        }
        let metric = Metric { engine: self, actor, ledger, state, effect: &effect };
        // Trying again after a failure has to send new queries.
        let [first, second] =
            [0, 1].map(|index| derive_command(command_id, &format!("{}-{index}", state.seq)));
        let before = metric.query(before, runs.0, &first).await?;
        let after = metric.query(after, runs.1, &second).await?;
        let state = self.state(ledger).await?;
        let (before, after) = self.measure_windows(ledger, &state, (before, after)).await?;
        // Recording this would make a mistyped metric final.
        if before.points == 0 && after.points == 0 {
            return Err(refuse(
                OPERATION,
                "the metric has no data in either window",
                "Change the metric.",
            ));
        }
        let command = Command::Action(ActionCommand::Measure { action, before, after });
        Ok(self.execute(actor, ledger, command_id, &command).await?.made)
    }
}

struct Metric<'a> {
    engine: &'a Engine,
    actor: &'a Actor,
    ledger: &'a LedgerId,
    state: &'a State,
    effect: &'a Effect,
}

impl Metric<'_> {
    async fn query(
        &self,
        window: Window,
        existing: Option<EvidenceLine>,
        command_id: &CommandId,
    ) -> Result<EvidenceId, ApiError> {
        if let Some(run) = existing.filter(|run| check_succeeded(self.state, run.id).is_ok()) {
            return Ok(run.id);
        }
        let request = RunRequest {
            stream: self.effect.stream.clone(),
            source: self.effect.source.clone(),
            query: Query { ask: self.effect.ask.clone(), window },
            question: None,
            rerun_of: None,
            control_of: None,
            expects: None,
            then: None,
            link: None,
        };

        let id = match self
            .engine
            .enqueue(self.actor, (self.ledger, self.state), command_id, request)
            .await?
        {
            RunStarted::InLine { evidence, .. } => evidence,
            RunStarted::NotSent { reason, .. } => {
                return Err(refuse(OPERATION, &reason.what, &reason.todo));
            }
        };
        let has_ended = |state: &State| !matches!(progress_of(state, id), Some(Progress::Pending));
        let state = self
            .engine
            .wait_until(self.ledger, &has_ended, tokio::time::sleep(QUERY_TIMEOUT))
            .await?;
        check_succeeded(&state, id).map(|()| id)
    }
}

fn progress_of(state: &State, id: EvidenceId) -> Option<&Progress> {
    match &state.evidence.get(&id)?.what {
        EvidenceKind::Run(run) => Some(&run.progress),
        EvidenceKind::Material { .. } => None,
    }
}

fn check_succeeded(state: &State, id: EvidenceId) -> Result<(), ApiError> {
    let (why, hint) = match progress_of(state, id) {
        Some(Progress::Answered(answer)) if answer.summary.outcome != Outcome::CouldNotAsk => {
            return Ok(());
        }
        Some(Progress::Answered(answer)) => {
            let cause =
                answer.summary.reason.as_ref().map_or("no reason given", |reason| &reason.what);
            (format!("query {id} failed: {cause}"), "Fix the cause and measure again.")
        }
        Some(Progress::Pending) => {
            (format!("query {id} is still running"), "Measure again once it has finished.")
        }
        _ => (format!("query {id} ended without a result"), "Measure again."),
    };
    Err(refuse(OPERATION, why, hint))
}
