//! The endpoints of the dialogs that give an action an assignee, a hypothesis or a chart.

use ledger::id::{ActionId, CommandId, Slug};
use ledger::model::command::CommandResult;
use leptos::prelude::*;
use service_types::error::ApiError;

#[cfg(feature = "ssr")]
use super::{parse_effect, record_action};
#[cfg(feature = "ssr")]
use crate::api::load_snapshot;
#[cfg(feature = "ssr")]
use crate::api::request::{execute, invalid, non_blank, parse_id, request_context};
#[cfg(feature = "ssr")]
use ledger::id::{ActorId, AnyId, EvidenceId};
#[cfg(feature = "ssr")]
use ledger::model::command::{ActionCommand, Command};
#[cfg(feature = "ssr")]
use ledger::model::event::{Direction, Effect};
#[cfg(feature = "ssr")]
use ledger::model::state::State;
#[cfg(feature = "ssr")]
use services::actions::{MeasurementSteps, cite_hypothesis};
#[cfg(feature = "ssr")]
use services::batch::Batch;

/// The `chart` that stands for the alert's chart, with the direction in which the alert recovers.
pub(crate) const ALERT_CHART: &str = "alert";
/// The `chart` that stands for the query in the field `metric`.
pub(crate) const TYPED_QUERY: &str = "query";

/// Adds an action whose `status` is `proposed`, `approved` or `done`. Without a status, it is
/// approved if the incident has one member, and else proposed.
///
/// `assignee` applies until it is done. `entry`, `by`, `at` and `outcome` apply once it is, as in
/// [`record_action`](super::record_action).
#[server(prefix = "/rpc", endpoint = "add-action")]
pub async fn add_action(
    slug: Slug,
    command_id: CommandId,
    text: String,
    #[server(default)] status: String,
    #[server(default)] hypothesis: String,
    #[server(default)] how: String,
    #[server(default)] assignee: String,
    #[server(default)] entry: String,
    #[server(default)] by: String,
    #[server(default)] at: String,
    #[server(default)] outcome: String,
    #[server(default)] chart: String,
    #[server(default)] metric: String,
    #[server(default)] stream: String,
    #[server(default)] direction: String,
    #[server(default)] before_mins: String,
    #[server(default)] settle_mins: String,
    #[server(default)] after_mins: String,
) -> Result<CommandResult, ApiError> {
    let state = load_snapshot(&slug, None).await?.state;
    let text = cite_hypothesis(text, parse_id(&hypothesis)?);
    let Watched { metric, stream, direction } =
        Watched { metric, stream, direction }.resolve(&state, &chart)?;
    let is_approved = match status.as_str() {
        "" => state.members.len() == 1 && is_coordinator(&state).await?,
        "proposed" => false,
        "approved" => true,
        "done" => {
            return record_action(
                slug,
                command_id,
                entry,
                text,
                by,
                at,
                how,
                outcome,
                false,
                metric,
                stream,
                direction,
                before_mins,
                settle_mins,
                after_mins,
            )
            .await;
        }
        _ => return Err(invalid("add the action", "its status is not proposed, approved or done")),
    };
    let minutes = [before_mins, settle_mins, after_mins];
    let effect = match non_blank(metric) {
        Some(metric) => Some(parse_effect(&slug, &stream, metric, &direction, minutes).await?),
        None => None,
    };
    let proposal = Command::Action(ActionCommand::Propose { text, how, effect });
    let batch = Batch::creating(proposal, move |item| match item {
        AnyId::ActionId(action) if is_approved => approve_for(action, String::new(), &assignee, ""),
        AnyId::ActionId(action) => vec![assign(action, &assignee)],
        _ => Vec::new(),
    });
    execute(slug, command_id, batch).await
}

/// Approves or declines an action. An approval also gives it to `assignee`, who may be nobody, if
/// that differs from `shown_assignee`, with which the dialog opened.
#[server(prefix = "/rpc", endpoint = "review-action")]
pub async fn review_action(
    slug: Slug,
    command_id: CommandId,
    action: ActionId,
    approve: bool,
    #[server(default)] why: String,
    #[server(default)] assignee: String,
    #[server(default)] shown_assignee: String,
) -> Result<CommandResult, ApiError> {
    let commands = if approve {
        approve_for(action, why, &assignee, &shown_assignee)
    } else {
        vec![Command::Action(ActionCommand::Decide { action, approve, why })]
    };
    execute(slug, command_id, commands).await
}

/// An empty `assignee` is nobody. Callers take the action by naming themselves.
#[server(prefix = "/rpc", endpoint = "assign-action")]
pub async fn assign_action(
    slug: Slug,
    command_id: CommandId,
    action: ActionId,
    #[server(default)] assignee: String,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, assign(action, &assignee)).await
}

/// Sets an action's metric. If the action is done, also tries to measure it.
#[server(prefix = "/rpc", endpoint = "choose-chart")]
pub async fn choose_chart(
    slug: Slug,
    command_id: CommandId,
    action: ActionId,
    chart: String,
    #[server(default)] metric: String,
    #[server(default)] stream: String,
    #[server(default)] direction: String,
    #[server(default)] before_mins: String,
    #[server(default)] settle_mins: String,
    #[server(default)] after_mins: String,
) -> Result<CommandResult, ApiError> {
    let state = load_snapshot(&slug, None).await?.state;
    let Watched { metric, stream, direction } =
        Watched { metric, stream, direction }.resolve(&state, &chart)?;
    let (backend, session) = request_context().await?;
    let minutes = [before_mins, settle_mins, after_mins];
    let effect = parse_effect(&slug, &stream, metric, &direction, minutes).await?;
    let command = Command::Action(ActionCommand::ChooseMetric { action, effect });
    let mut saved = execute(slug.clone(), command_id.clone(), command).await?;
    let state = load_snapshot(&slug, None).await?.state;
    if state.actions.get(&action).is_some_and(|action| action.done.is_some()) {
        let steps = MeasurementSteps::new(backend.as_ref(), &session, &slug, &command_id);
        steps.measure(action, None, &mut saved).await;
    }
    Ok(saved)
}

/// The effect by which the dialog “Add action” would measure an action, if it needs no further input.
#[cfg(feature = "ssr")]
pub(crate) async fn find_alert_effect(slug: &Slug, state: &State) -> Option<Effect> {
    let Watched { metric, stream, direction } =
        Watched::default().resolve(state, ALERT_CHART).ok()?;
    parse_effect(slug, &stream, metric, &direction, Default::default()).await.ok()
}

/// Leaves the assignee alone if it equals the one `shown` at first, since someone
/// may have taken the action after the dialog opened.
#[cfg(feature = "ssr")]
fn approve_for(action: ActionId, why: String, assignee: &str, shown: &str) -> Vec<Command> {
    let mut commands = vec![Command::Action(ActionCommand::Decide { action, approve: true, why })];
    if assignee != shown {
        commands.push(assign(action, assignee));
    }
    commands
}

/// A blank `assignee` is nobody.
#[cfg(feature = "ssr")]
fn assign(action: ActionId, assignee: &str) -> Command {
    let assignee = non_blank(assignee.trim().to_owned()).map(ActorId);
    Command::Action(ActionCommand::Assign { action, assignee })
}

#[cfg(feature = "ssr")]
async fn is_coordinator(state: &State) -> Result<bool, ApiError> {
    let (_, session) = request_context().await?;
    let coordinator = state.incident.as_ref().map(|incident| &incident.coordinator);
    Ok(session.me.as_ref().is_some_and(|me| Some(&me.actor.id) == coordinator))
}

/// The form fields that describe a metric. An empty `metric` is none.
#[cfg(feature = "ssr")]
#[derive(Default)]
struct Watched {
    metric: String,
    stream: String,
    direction: String,
}

#[cfg(feature = "ssr")]
impl Watched {
    const OPERATION: &str = "read the metric to watch";

    /// Replaces the typed fields by those of `chart`: an evidence ID, [`ALERT_CHART`],
    /// [`TYPED_QUERY`], or empty for no metric.
    fn resolve(self, state: &State, chart: &str) -> Result<Self, ApiError> {
        let (evidence, direction): (Option<EvidenceId>, &str) = match chart {
            "" => return Ok(Self::default()),
            TYPED_QUERY if self.metric.trim().is_empty() => {
                return Err(invalid(Self::OPERATION, "no query was given"));
            }
            TYPED_QUERY => return Ok(self),
            ALERT_CHART => match state.alert().and_then(|alert| alert.recovery) {
                Some(Direction::Up) => (state.find_alert_chart(), "up"),
                Some(Direction::Down) => (state.find_alert_chart(), "down"),
                None => (state.find_alert_chart(), &self.direction),
            },
            id => (parse_id(id)?, &self.direction),
        };
        let not_a_metric =
            || invalid(Self::OPERATION, "that is not a PromQL chart of this incident");
        let record = evidence.and_then(|id| state.evidence.get(&id)).ok_or_else(not_a_metric)?;
        let run = record.run().filter(|run| run.query.ask.is_promql()).ok_or_else(not_a_metric)?;
        Ok(Self {
            metric: run.query.ask.text().to_owned(),
            stream: record.stream.0.clone(),
            direction: direction.to_owned(),
        })
    }
}
