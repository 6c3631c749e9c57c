//! Actions and timeline entries.

use crate::context::{Context, Receipt};
use crate::operation::{Access, Operation, Route};
use crate::operations::results::TimeRange;
use crate::problem::Problem;
use api::actions::MeasurementSteps;
use api::records::EffectForm;
use api::services::Effects;
use evidence::time::Window;
use ledger::command::{ActionCommand, Command, NewMoment};
use ledger::event::{self, Effect, Measurement, MomentKind, Occurred, Precision};
use ledger::id::{ActionId, AnyId, EvidenceId};
use ledger::rules::{MeasurementStage, describe_change, measured_windows, measurement_stage};
use ledger::state::{Action, State};
use ledger::view::action_list::{ActionStatus, action_status, describe_status};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new(
            "propose_action",
            Route::Post("/actions"),
            Access::Contribute,
            propose_action,
        )
        .describe(
            "Propose a change to production, or a manual step such as taking a thread dump. \
                 Nothing is executed: a person decides, acts and records it.",
        ),
        Operation::new(
            "measure_action",
            Route::Post("/actions/{id}/measurement"),
            Access::Contribute,
            measure_action,
        )
        .describe(
            "Query a completed action's metric before and after it. Until the window after it \
                 has ended, the result is an early reading. The action's `effect` holds it.",
        )
        .rest_only(),
        Operation::new(
            "add_timeline_entry",
            Route::Post("/timeline"),
            Access::Contribute,
            add_timeline_entry,
        )
        .describe(
            "Put an event on the incident's timeline, at the time it happened in the \
                 system.",
        ),
    ]
}

#[derive(Deserialize, ToSchema)]
struct ProposeAction {
    /// What to do and why, citing findings or hypotheses by ID.
    text: String,
    /// The exact command or configuration change.
    #[serde(default)]
    command: String,
    expected_effect: Option<ExpectedEffect>,
    /// People only: record the action as done at this time, and measure `expected_effect`.
    done_at: Option<String>,
}

/// A metric to compare for up to ten minutes before and after the action.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct ExpectedEffect {
    /// PromQL.
    query: String,
    direction: Direction,
    /// A stream with a Prometheus source. Default: your own stream.
    stream: Option<String>,
}

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum Direction {
    Up,
    Down,
}

async fn propose_action(context: Context, input: ProposeAction) -> Result<Receipt, Problem> {
    let effect = match input.expected_effect {
        Some(expected) => Some(parse_effect(&context, expected).await?),
        None => None,
    };
    let (text, how) = (input.text, input.command);
    let Some(at) = context.parse_time("done_at", input.done_at.as_deref())? else {
        let proposal = ActionCommand::Propose { text, how, effect };
        return Ok(context.execute(Command::Action(proposal)).await?.into());
    };
    let done = ActionCommand::Done { action: None, text, by: String::new(), at, how };
    let mut saved = context.execute(Command::Action(done)).await?;
    if let Some(AnyId::ActionId(action)) = saved.ids.first().copied() {
        let steps = MeasurementSteps::new(
            context.engine(),
            context.session(),
            &context.slug,
            &context.command_id,
        );
        if effect.is_some() {
            steps.measure(action, effect, &mut saved).await;
        }
        steps.update_neighbours(action, at, &mut saved).await;
    }
    Ok(saved.into())
}

#[derive(Deserialize, ToSchema)]
struct MeasureAction {
    /// The action's ID.
    #[schema(value_type = String)]
    id: ActionId,
}

async fn measure_action(context: Context, input: MeasureAction) -> Result<Receipt, Problem> {
    let (engine, session, id) = (context.engine(), context.session(), context.command_id.clone());
    Ok(engine.measure_action(session, &context.slug, id, input.id).await?.into())
}

/// What a completed action did.
#[derive(Serialize, ToSchema)]
pub(crate) struct ActionEffect {
    /// `improved`, `no_effect`, `worse`, `mixed`, `inconclusive` or `not_measured`.
    outcome: &'static str,
    /// `measured`, `early_reading`, `outdated` or `reported`.
    basis: Option<&'static str>,
    /// The outcome as the pages and the post-mortem state it.
    summary: String,
    change: Option<String>,
    before: Option<MeasuredWindow>,
    after: Option<MeasuredWindow>,
}

#[derive(Serialize, ToSchema)]
struct MeasuredWindow {
    evidence: String,
    window: TimeRange,
    samples: u32,
    /// Across all series.
    median: Option<f64>,
}

impl ActionEffect {
    /// `None` until the action is done.
    pub(crate) fn of(state: &State, action: &Action) -> Option<Self> {
        let outcome = match action_status(state, action).0 {
            ActionStatus::Proposed | ActionStatus::Approved | ActionStatus::Declined => {
                return None;
            }
            ActionStatus::NotMeasured => "not_measured",
            ActionStatus::Improved => "improved",
            ActionStatus::NoEffect => "no_effect",
            ActionStatus::Worse => "worse",
            ActionStatus::Mixed => "mixed",
            ActionStatus::Inconclusive => "inconclusive",
        };
        let basis = match measurement_stage(state, action) {
            None => state.stated_outcome(action.id).map(|_| "reported"),
            Some(MeasurementStage::Final) => Some("measured"),
            Some(MeasurementStage::Early) => Some("early_reading"),
            Some(_) => Some("outdated"),
        };
        let side = |measured: &Measurement, window: Window| MeasuredWindow {
            evidence: measured.evidence.to_string(),
            window: window.into(),
            samples: measured.points,
            median: measured.median.parse().ok(),
        };
        let measured = action.measured.as_ref();
        let (before, after) = measured
            .zip(measured_windows(state, action))
            .map(|((_, before, after), windows)| (side(before, windows.0), side(after, windows.1)))
            .unzip();
        let change = measured.map(|(_, before, after)| describe_change(before, after));
        Some(Self {
            outcome,
            basis,
            summary: describe_status(state, action),
            change,
            before,
            after,
        })
    }
}

async fn parse_effect(context: &Context, expected: ExpectedEffect) -> Result<Effect, Problem> {
    let form = EffectForm {
        stream: context.find_stream_key(expected.stream)?,
        metric: expected.query,
        direction: match expected.direction {
            Direction::Up => event::Direction::Up,
            Direction::Down => event::Direction::Down,
        },
        before_mins: String::new(),
        settle_mins: String::new(),
        after_mins: String::new(),
    };
    Ok(context.engine().parse_effect(context.session(), &context.slug, form).await?)
}

#[derive(Deserialize, ToSchema)]
struct AddTimelineEntry {
    text: String,
    /// RFC 3339, or relative such as `now-5m`.
    at: String,
    /// The end, if the event lasted.
    until: Option<String>,
    /// The time is an estimate.
    #[serde(default)]
    approximate: bool,
    kind: Option<EntryKind>,
    /// Evidence IDs.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    evidence: Vec<EvidenceId>,
}

/// `change` is a deploy, restart or other change to the system. Default: `event`.
#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum EntryKind {
    Event,
    Change,
    Alert,
}

async fn add_timeline_entry(context: Context, input: AddTimelineEntry) -> Result<Receipt, Problem> {
    let times = context.times();
    let at = times.parse("at", &input.at)?;
    let occurred = Occurred {
        at,
        until: input.until.map(|until| times.parse_end("until", &until, at)).transpose()?,
        open: false,
        precision: if input.approximate { Precision::About } else { Precision::Second },
    };
    let entry = NewMoment {
        stream: context.own_stream().cloned(),
        evidence: input.evidence.into_iter().map(|id| (id, None)).collect(),
        kind: match input.kind {
            None | Some(EntryKind::Event) => MomentKind::Moment,
            Some(EntryKind::Change) => MomentKind::Change,
            Some(EntryKind::Alert) => MomentKind::Alert,
        },
        ..NewMoment::at(occurred, input.text)
    };
    Ok(context.execute(Command::AddMoments { moments: vec![entry] }).await?.into())
}
