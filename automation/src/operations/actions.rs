//! Proposed actions and timeline entries.

use crate::context::{Context, Receipt};
use crate::operation::{Access, Operation, Route};
use crate::problem::Problem;
use api::backend::Backend;
use api::records::EffectForm;
use evidence::time::parse_timestamp;
use ledger::command::{ActionCommand, Command, NewMoment};
use ledger::event::{self, Effect, MomentKind, Occurred, Precision};
use ledger::id::EvidenceId;
use serde::Deserialize;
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
}

/// A metric to compare over ten minutes before and after the action.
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
    let proposal = ActionCommand::Propose { text: input.text, how: input.command, effect };
    Ok(context.execute(Command::Action(proposal)).await?.into())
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
    Ok(context.engine().effect(context.session(), &context.slug, form).await?)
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
    let occurred = Occurred {
        at: parse_timestamp(&input.at, context.engine().now())?,
        until: context.parse_time(input.until.as_deref())?,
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
