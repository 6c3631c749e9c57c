//! Turns the answers of the dialog that resolves an incident into one write.

use super::{Answers, Ending, OWN_CAUSE, UNKNOWN_CAUSE};
use crate::api::actions::forms::find_alert_effect;
use crate::api::request::{execute, invalid, parse_event_time, parse_id, request_context};
use crate::api::root_cause::conclusion::{Conclusion, is_same_text};
use evidence::time::{Micros, TimeContext};
use ledger::id::{ActionId, AnyId, CommandId, HypothesisId, Slug};
use ledger::model::command::{
    ActionCommand, Command, CommandResult, IncidentCommand, ItemCommand, NoteCommand, ReportField,
    ResolutionCommand,
};
use ledger::model::state::{Action, State};
use ledger::rules::summary::{UNKNOWN_CAUSE_TEXT, find_kept_status};
use service_types::error::ApiError;
use services::actions::{MeasurementSteps, cite_hypothesis};
use services::batch::Batch;

/// An action that is first recorded when it is named as a fix.
pub(super) struct NewFix {
    text: String,
    at: Micros,
}

impl NewFix {
    pub(super) fn to_command(&self) -> Command {
        Command::Action(ActionCommand::Done {
            action: None,
            text: self.text.clone(),
            by: String::new(),
            at: self.at,
            how: String::new(),
        })
    }
}

impl Answers {
    /// The fix cites the `cause` that it addressed.
    pub(super) fn read_new_fix(
        &self,
        times: &TimeContext,
        cause: Option<HypothesisId>,
    ) -> Result<Option<NewFix>, ApiError> {
        if self.new_fix.trim().is_empty() {
            return Ok(None);
        }
        let at = parse_event_time("Done at", &self.new_fix_at, times)?;
        let at = at.ok_or_else(|| invalid("record the fix", "the time of the fix is missing"))?;
        Ok(Some(NewFix { text: cite_hypothesis(self.new_fix.clone(), cause), at }))
    }

    /// An action has one text, so its new wording keeps its verdict and reaches every page.
    pub(super) fn reword_fixes(&self, state: &State) -> Vec<Command> {
        let reword = |fix: &Action| {
            let text = self.read_wording(fix);
            let is_changed = !is_same_text(&fix.text, text);
            is_changed.then(|| {
                Command::Item(ItemCommand::EditText { item: fix.id.into(), text: text.to_owned() })
            })
        };
        self.list_recorded_fixes(state).into_iter().filter_map(reword).collect()
    }

    /// The ledger refuses the IDs that this leaves out.
    fn list_recorded_fixes<'a>(&self, state: &'a State) -> Vec<&'a Action> {
        let ids = self.fixes.iter().filter_map(|id| id.parse::<ActionId>().ok());
        ids.filter_map(|id| state.actions.get(&id)).map(AsRef::as_ref).collect()
    }

    fn read_wording<'a>(&'a self, fix: &'a Action) -> &'a str {
        let typed = self.wordings.get(&fix.id.to_string());
        typed.filter(|text| !text.trim().is_empty()).unwrap_or(&fix.text)
    }

    /// The result makes a batch of the commands that it is given, then `last`, and then these answers.
    /// An action that those first commands record is one of the fixes.
    pub(super) fn plan_batch(
        &self,
        last: Vec<Command>,
    ) -> Result<impl FnOnce(Vec<Command>) -> Batch + Send + use<>, ApiError> {
        let Ok(fixes) =
            self.fixes.iter().map(|id| id.parse()).collect::<Result<Vec<ActionId>, _>>()
        else {
            return Err(invalid("name the fixes", "only an action can be a fix"));
        };
        let (lists_actions, has_new_fix) = (self.lists_actions, !self.new_fix.trim().is_empty());
        let finish = move |created: &[AnyId]| -> Vec<Command> {
            let named: Vec<_> = fixes.iter().copied().chain(find_action(created)).collect();
            let is_answered = lists_actions || !named.is_empty();
            let answer =
                Command::Incident(IncidentCommand::Resolution(ResolutionCommand::NameFixes(named)));
            last.iter().cloned().chain(is_answered.then_some(answer)).collect()
        };
        Ok(move |first: Vec<Command>| {
            if has_new_fix {
                Batch::with_dependents(first, finish)
            } else {
                Batch::from([first, finish(&[])].concat())
            }
        })
    }
}

impl Ending {
    /// A hypothesis without support cannot be marked, so its sentence is saved as the person's own words.
    pub(super) fn list_cause_commands(&self, state: &State) -> Result<Vec<Command>, ApiError> {
        let mut commands = Vec::new();
        for cause in self.causes.iter().filter(|cause| *cause != UNKNOWN_CAUSE) {
            if cause == OWN_CAUSE {
                commands.extend(write_own_cause(state, &self.own_cause)?);
            } else if let Some(hypothesis) = parse_id(cause)? {
                let conclusion = Conclusion {
                    hypothesis,
                    text: self.conclusions.get(cause).map_or("", String::as_str),
                    findings: self.findings.get(cause).map(Vec::as_slice).unwrap_or_default(),
                };
                if conclusion.is_unsupported(state) {
                    commands.extend(write_own_cause(state, conclusion.text)?);
                } else {
                    commands.extend(conclusion.list_commands(state, None)?);
                }
            }
        }
        Ok(commands)
    }

    /// Saving an unchanged impact would give it a new author, and clear the warning that it is stale.
    pub(super) fn write_impact(&self, state: &State) -> Option<Command> {
        let written = state.impact.last().map_or("", |impact| impact.text.as_str());
        let is_new = !self.impact.trim().is_empty() && !is_same_text(written, &self.impact);
        is_new.then(|| Command::Note(NoteCommand::WriteImpact { text: self.impact.clone() }))
    }

    /// With a blank result, the status quotes the cause and the report has no summary.
    pub(super) fn complete_summary(&self, state: &State, typed: String) -> String {
        let is_unknown = self.causes.iter().any(|cause| cause == UNKNOWN_CAUSE);
        match find_kept_status(state) {
            _ if !typed.trim().is_empty() => typed,
            Some(status) if self.keeps_status => status.text.clone(),
            _ if is_unknown => UNKNOWN_CAUSE_TEXT.to_owned(),
            _ => typed,
        }
    }

    pub(super) fn find_only_hypothesis(&self) -> Option<HypothesisId> {
        let [cause] = self.causes.as_slice() else { return None };
        cause.parse().ok()
    }

    /// `None` if the form's trigger belongs to a hypothesis that was not chosen.
    pub(super) fn find_triggered_hypothesis(&self) -> Option<HypothesisId> {
        self.trigger_of.parse().ok().filter(|_| self.causes.contains(&self.trigger_of))
    }
}

fn write_own_cause(state: &State, text: &str) -> Result<Option<Command>, ApiError> {
    if text.trim().is_empty() {
        let why = "the cause is empty. Describe it, or choose that it is not known";
        return Err(invalid("resolve the incident", why));
    }
    let written = state.report_text(ReportField::RootCause).unwrap_or_default();
    let is_new = !is_same_text(written, text);
    Ok(is_new.then(|| ReportField::RootCause.to_command(text)))
}

fn find_action(created: &[AnyId]) -> Option<ActionId> {
    created.iter().find_map(|id| match *id {
        AnyId::ActionId(id) => Some(id),
        _ => None,
    })
}

/// Saves `batch`, and then measures a new fix as if it had been added as an action.
pub(super) async fn save(
    slug: &Slug,
    command_id: &CommandId,
    state: &State,
    batch: Batch,
    new_fix: Option<NewFix>,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    let effect = if new_fix.is_some() { find_alert_effect(slug, state).await } else { None };
    let mut saved = execute(slug.clone(), command_id.clone(), batch).await?;
    if let Some((action, fix)) = find_action(&saved.ids).zip(new_fix) {
        let steps = MeasurementSteps::new(backend.as_ref(), &session, slug, command_id);
        if effect.is_some() {
            steps.measure(action, effect, &mut saved).await;
        }
        steps.update_neighbours(action, fix.at, &mut saved).await;
    }
    Ok(saved)
}
