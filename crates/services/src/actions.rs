//! The steps of recording and measuring an action that the pages and the REST API share.

use crate::Services;
use crate::caller::Session;
use evidence::time::Micros;
use ledger::id::{ActionId, CommandId, HypothesisId, Slug};
use ledger::model::command::{ActionCommand, Command, CommandResult};
use ledger::model::event::Effect;
use ledger::model::state::{Action, State};
use ledger::rules::{MeasurementStage, effect_windows, measurement_stage};
use ledger::text::citations;
use service_types::error::ApiError;

/// An early reading needs this much of the window after the action.
pub const MIN_EARLY_SECS: i64 = 10;

/// Links an action to a hypothesis by citing it, which flags the action if the hypothesis is
/// retracted or ruled out. An empty text stays empty, so that it is refused.
pub fn cite_hypothesis(text: String, hypothesis: Option<HypothesisId>) -> String {
    match hypothesis {
        Some(id) if !text.trim().is_empty() && !citations(&text).contains(&(id.into(), None)) => {
            format!("{} ({id})", text.trim_end())
        }
        _ => text,
    }
}

/// The steps that follow a saved action. A step that fails adds a hint and does not fail the save.
#[derive(Clone, Copy)]
pub struct MeasurementSteps<'a> {
    services: &'a Services,
    session: &'a Session,
    slug: &'a Slug,
    command_id: &'a CommandId,
}

impl<'a> MeasurementSteps<'a> {
    /// Each step derives its own ID from `command_id`.
    pub fn new(
        services: &'a Services,
        session: &'a Session,
        slug: &'a Slug,
        command_id: &'a CommandId,
    ) -> Self {
        Self { services, session, slug, command_id }
    }

    /// Measures `action`, after setting its metric if `effect` is given. An action that was done only
    /// just now is left to Inquest.
    pub async fn measure(
        self,
        action: ActionId,
        effect: Option<Effect>,
        saved: &mut CommandResult,
    ) {
        let Self { services, session, slug, .. } = self;
        let steps = async {
            if let Some(effect) = effect {
                let command = Command::Action(ActionCommand::ChooseMetric { action, effect });
                saved.seq = services
                    .writes
                    .execute_command(session, slug, self.step_id("metric"), command)
                    .await?
                    .seq;
            }
            if arrives_by_itself(
                &services.incidents.load_snapshot(session, slug, None).await?.state,
                action,
            ) {
                return Ok(None);
            }
            let id = self.step_id(&action.to_string());
            services.analyses.measure_action(session, slug, id, action).await.map(Some)
        };
        let hint = match steps.await {
            Ok(None) => None,
            Ok(Some(measured)) => {
                saved.seq = saved.seq.max(measured.seq);
                measured.hint
            }
            Err(ApiError::Refused { refusal }) => {
                Some(format!("{action} was not measured: {}. {}", refusal.why, refusal.todo))
            }
            Err(error) => Some(format!("{action} was not measured: {error}.")),
        };
        if let Some(hint) = hint.filter(|hint| saved.hint.as_ref() != Some(hint)) {
            saved.hint =
                Some(saved.hint.iter().chain([&hint]).cloned().collect::<Vec<_>>().join(" "));
        }
    }

    /// Measures again the actions whose windows changed because `action` was done at `at`.
    pub async fn update_neighbours(self, action: ActionId, at: Micros, saved: &mut CommandResult) {
        let Ok(snapshot) =
            self.services.incidents.load_snapshot(self.session, self.slug, None).await
        else {
            return;
        };
        let state = &snapshot.state;
        let affected: Vec<ActionId> = state
            .actions
            .values()
            .filter(|other| is_affected(state, other, action, at))
            .map(|other| other.id)
            .collect();
        for other in affected {
            self.measure(other, None, saved).await;
        }
    }

    fn step_id(self, step: &str) -> CommandId {
        CommandId(format!("{:.64}-{step}", self.command_id.0))
    }
}

/// Whether it is too early to measure the action, and Inquest will do so later.
fn arrives_by_itself(state: &State, id: ActionId) -> bool {
    state.actions.get(&id).is_some_and(|action| {
        let first_reading = effect_windows(state, action)
            .map(|(_, after)| after.start.plus_secs(MIN_EARLY_SECS).min(after.end));
        state.find_measuring_sponsor(action).is_some() && Some(state.at) < first_reading
    })
}

fn is_affected(state: &State, other: &Action, action: ActionId, at: Micros) -> bool {
    match measurement_stage(state, other) {
        Some(MeasurementStage::IncludesAction(included)) => included == action,
        Some(MeasurementStage::Early) => {
            effect_windows(state, other).is_some_and(|(_, after)| after.end == at)
        }
        _ => false,
    }
}
