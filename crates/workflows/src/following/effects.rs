//! Serves the requests about an action's effect. Their caller is authorized here.

use super::history::OPERATION;
use super::measure::{Authorized, Setup, check_measurable};
use super::{AlertFollower, name_lease};
use core_services::access::source_access::authorize_contributor;
use core_services::failed;
use core_services::queries::targets::SourceFacts;
use core_services::requests::actors::system_actor;
use core_services::requests::refusal::refuse;
use evidence::time::Window;
use ledger::decide::summarize_events;
use ledger::id::{ActionId, CommandId, LedgerId};
use ledger::model::actor::Names;
use ledger::model::command::{ActionCommand, Command, CommandResult};
use ledger::model::event::Effect;
use ledger::model::state::{Action, State};
use ledger::rules::{MeasurementStage, effect_windows, measurement_stage, onset};
use service_types::error::ApiError;
use services::actions::MIN_EARLY_SECS;
use services::caller::Caller;
use sources::recording::RecordedFix;
use views::action::action_page;

const MIN_WINDOW_SECS: u32 = 60;

impl AlertFollower {
    /// Inquest queries the alert's metric under its own name. For any other metric, the actor must
    /// be able to query its stream.
    pub(crate) async fn query_and_measure(
        &self,
        caller: &Caller,
        (ledger, state): (&LedgerId, &State),
        command_id: &CommandId,
        action: ActionId,
    ) -> Result<CommandResult, ApiError> {
        let found = state.actions.get(&action).ok_or(ApiError::Missing)?;
        let (Some(mut effect), Some((before, after))) =
            (state.choose_metric(found), effect_windows(state, found))
        else {
            let why = format!("{action} is not done or has no metric");
            return Err(refuse(OPERATION, why, "Mark it as done and choose a metric first."));
        };
        authorize_contributor(state, &caller.actor)?;
        if let Some(fix) = self.sources.find_recorded_fix(&effect) {
            check_recorded(action, after, &fix)?;
        }
        check_measurable(action, after, self.clock.now())?;
        let sponsor =
            state.find_measuring_sponsor(found).filter(|_| state.is_alert_metric(&effect));
        let author = match sponsor {
            Some(sponsor) => {
                if !self.access.may_store_unasked(state, &effect.source)
                    || self.access.authorize_source(sponsor, &effect.source).await.is_err()
                {
                    self.access.authorize_source(&caller.actor.id, &effect.source).await?;
                }
                // The queries still count against the budget of the caller.
                Caller { actor: system_actor(), limits: caller.limits.clone() }
            }
            None if self.access.authorize_stream(state, caller, &effect.stream).is_err() => {
                match self.reuse_results(caller, (ledger, state), command_id, found).await? {
                    Some(result) => return Ok(result),
                    // The query is then refused, with the reason that fits the actor's role.
                    None => caller.clone(),
                }
            }
            None => caller.clone(),
        };

        let _lease = self.coordination.lock(&name_lease(ledger)).await.map_err(failed)?;
        if sponsor.is_some() {
            self.check_lanes(ledger).await?;
        }
        self.adopt_alert_metric(ledger, action).await?;
        // The metric of another rule on the same source needs no other access.
        let current = self.incidents.state(ledger).await?;
        if let Some(Setup { effect: adopted, .. }) = Setup::find(&current, action)
            && sponsor.is_some()
            && current.is_alert_metric(&adopted)
            && adopted
                == (Effect {
                    ask: adopted.ask.clone(),
                    direction: adopted.direction,
                    ..effect.clone()
                })
        {
            effect = adopted;
        }
        drop(current);
        let authorized = Authorized { effect, done_at: before.end };
        self.store_measurement(&author, ledger, command_id, action, &authorized).await?;
        let state = self.incidents.state(ledger).await?;
        let hint = onset(&state).is_none().then(|| {
            "The incident has no start time, so the verdict has no healthy level to compare with."
                .to_owned()
        });
        Ok(CommandResult { hint, ..summarize_events(&state, &[]) })
    }

    /// For somebody who cannot query: keeps a final verdict, or compares the medians of the results that
    /// the stream's owner has run over the action's two windows. `None` without either.
    async fn reuse_results(
        &self,
        caller: &Caller,
        (ledger, state): (&LedgerId, &State),
        command_id: &CommandId,
        action: &Action,
    ) -> Result<Option<CommandResult>, ApiError> {
        if measurement_stage(state, action) == Some(MeasurementStage::Final) {
            return Ok(Some(summarize_events(state, &[])));
        }
        let page = action_page(state, &Names::default(), &caller.actor.id, action.id);
        let Some((Some(before), Some(after))) = page.and_then(|page| Some(page.row.effect?.runs))
        else {
            return Ok(None);
        };
        let (before, after) =
            self.results.measure_windows(ledger, state, (before.id, after.id)).await?;
        let command = Command::Action(ActionCommand::Measure { action: action.id, before, after });
        Ok(Some(self.writer.execute(caller, ledger, command_id, &command).await?.made))
    }
}

fn check_recorded(action: ActionId, after: Window, fix: &RecordedFix) -> Result<(), ApiError> {
    if after.start.plus_secs(MIN_EARLY_SECS) <= fix.window.end {
        return Ok(());
    }
    let end = fix.window.end.day_time();
    let why = format!("the recording ends at {end} UTC, before {action} could have an effect");
    let hint = format!("The recorded fix was made at {} UTC.", fix.done_at.day_time());
    Err(refuse(OPERATION, why, &hint))
}

pub(crate) fn parse_minutes(minutes: &str, default: u32) -> Result<u32, ApiError> {
    if minutes.trim().is_empty() {
        return Ok(default * 60);
    }
    let secs = minutes.trim().parse::<u32>().ok().and_then(|minutes| minutes.checked_mul(60));
    secs.ok_or_else(|| {
        refuse(
            "reading the windows of the action",
            format!("\"{minutes}\" is not a number of minutes"),
            "Give whole minutes, such as 10.",
        )
    })
}

pub(crate) fn parse_window_length(minutes: &str) -> Result<u32, ApiError> {
    let secs = parse_minutes(minutes, 10)?;
    if secs >= MIN_WINDOW_SECS {
        return Ok(secs);
    }
    Err(refuse(
        "reading the windows of the action",
        "a window is shorter than a minute",
        "Give at least 1 minute before and after it.",
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_window_shorter_than_a_minute_is_refused() {
        assert_eq!(parse_window_length("1"), Ok(60));
        assert!(
            parse_window_length("0").unwrap_err().to_string().contains("shorter than a minute")
        );
    }
}
