//! Lists, saves, confirms and mutes traps.

use crate::context::{Context, Receipt, non_empty};
use crate::operation::{Access, Operation, Route};
use crate::problem::{Problem, ProblemCode};
use evidence::query::SourceKind;
use ledger::id::{EvidenceId, RetractionId};
use ledger::model::command::{Command, EvidenceCommand};
use ledger::model::trap::{SavedTrap, TrapCommand};
use serde::{Deserialize, Serialize};
use service_types::traps::{TrapEntry, TrapOrigin};
use services::QueryService;
use utoipa::ToSchema;

/// A longer correction would crowd out the data.
const MAX_CORRECTION_BYTES: usize = 1_000;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new("list_traps", Route::Get("/traps"), Access::Read, list_traps)
            .describe("Search the known traps: queries that succeed but mislead.")
            .paged(),
        Operation::new("save_trap", Route::Post("/traps"), Access::Contribute, save_trap).describe(
            "After a misleading query led to a retraction, save a warning for similar ones.",
        ),
        Operation::new("update_trap", Route::Post("/traps/{id}"), Access::PeopleOnly, update_trap)
            .describe("Mute a trap in this incident, or confirm a saved trap for every incident.")
            .rest_only(),
    ]
}

#[derive(Serialize, ToSchema)]
pub(super) struct TrapWarning {
    id: String,
    warning: String,
    explanation: Option<String>,
    /// Your query, rewritten to avoid the trap.
    corrected_query: Option<String>,
}

/// Returns `None` instead of an empty list, to keep results short.
pub(super) async fn list_warnings(
    context: &Context,
    id: EvidenceId,
) -> Result<Option<Vec<TrapWarning>>, Problem> {
    let stored =
        context.engine().traps.list_trap_warnings(&context.ledger, &context.state, id).await?;
    let warnings = stored.into_iter().map(|stored| TrapWarning {
        id: stored.trap,
        warning: stored.warning,
        explanation: non_empty(&stored.explanation),
        corrected_query: stored.corrected.filter(|text| text.len() <= MAX_CORRECTION_BYTES),
    });
    Ok(Some(warnings.collect::<Vec<_>>()).filter(|warnings| !warnings.is_empty()))
}

#[derive(Deserialize, ToSchema)]
struct ListTraps {
    /// Words that must all occur, such as a metric name.
    #[serde(default)]
    text: String,
}

#[derive(Serialize, ToSchema)]
struct TrapPage {
    items: Vec<Trap>,
    next_cursor: Option<String>,
}

#[derive(Serialize, ToSchema)]
struct Trap {
    id: String,
    warning: String,
    explanation: Option<String>,
    /// The language of the examples.
    language: String,
    /// A query that raises the trap.
    example: String,
    /// A query that does not.
    counterexample: Option<String>,
    /// Whether it applies to every incident.
    shared: bool,
    muted: bool,
}

impl From<TrapEntry> for Trap {
    fn from(entry: TrapEntry) -> Self {
        Self {
            id: entry.id,
            warning: entry.warning,
            explanation: non_empty(&entry.explanation),
            language: entry.language,
            example: entry.example,
            counterexample: non_empty(&entry.counterexample),
            shared: !matches!(entry.origin, TrapOrigin::ThisIncident { shared: false, .. }),
            muted: entry.muted,
        }
    }
}

async fn load_traps(context: &Context) -> Result<Vec<TrapEntry>, Problem> {
    Ok(context
        .engine()
        .queries
        .list_traps(context.session(), &context.slug, &context.state)
        .await?
        .traps)
}

async fn list_traps(context: Context, input: ListTraps) -> Result<TrapPage, Problem> {
    let traps = load_traps(&context).await?.into_iter();
    let found = traps.filter(|trap| trap.contains_words(&input.text));
    let (items, next_cursor) = context.pager.page(found.map(Trap::from));
    Ok(TrapPage { items, next_cursor })
}

#[derive(Deserialize, ToSchema)]
struct SaveTrap {
    /// Such as R-1.
    #[schema(value_type = String)]
    retraction: RetractionId,
    /// One line.
    warning: String,
    #[serde(default)]
    explanation: String,
    /// The misleading part: PromQL with one metric, `field` or `field:value`. Default: the first in
    /// the claim's query.
    pattern: Option<String>,
    /// The metric or field to use instead.
    #[serde(default)]
    replacement: String,
    /// Warn only about zero or no-data results.
    #[serde(default)]
    only_if_empty: bool,
    /// Default: as in the claim's query.
    applies_to: Option<TrapTarget>,
}

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum TrapTarget {
    Metrics,
    Logs,
}

async fn save_trap(context: Context, input: SaveTrap) -> Result<Receipt, Problem> {
    let SaveTrap { retraction, warning, explanation, replacement, only_if_empty, .. } = input;
    context.state.retractions.get(&retraction).ok_or_else(|| Problem::missing_item(retraction))?;
    let suggested = context
        .engine()
        .queries
        .suggest_trap(context.session(), &context.slug, retraction)
        .await?
        .trap;
    let kind = match input.applies_to {
        Some(TrapTarget::Metrics) => SourceKind::Prometheus,
        Some(TrapTarget::Logs) => SourceKind::Search,
        None => suggested.kind,
    };
    let pattern = input.pattern.or_else(|| non_empty(&suggested.pattern)).ok_or_else(|| {
        Problem::invalid("`pattern` is needed, because the retracted claim cites no query")
    })?;
    let trap =
        SavedTrap { retraction, kind, pattern, replacement, only_if_empty, warning, explanation };
    context.execute(Command::Evidence(EvidenceCommand::Trap(TrapCommand::Save(trap)))).await?;
    Ok(Receipt { id: Some(retraction.to_string()), warnings: Vec::new() })
}

#[derive(Deserialize, ToSchema)]
struct UpdateTrap {
    id: String,
    /// Whether the trap is silent in this incident.
    muted: Option<bool>,
    /// Whether a trap that was saved in this incident applies to every incident.
    shared: Option<bool>,
}

async fn update_trap(context: Context, input: UpdateTrap) -> Result<Receipt, Problem> {
    let trap = load_traps(&context).await?.into_iter().find(|trap| trap.id == input.id);
    let trap = trap.ok_or_else(|| {
        Problem::new(ProblemCode::NotFound, "no trap has this ID", "Look it up with list_traps.")
    })?;
    let command = match (input.muted, input.shared, trap.origin) {
        (Some(muted), None, _) => TrapCommand::Mute { trap: trap.id, muted },
        (None, Some(shared), TrapOrigin::ThisIncident { retraction, .. }) => {
            TrapCommand::Share { retraction, shared }
        }
        (None, Some(_), _) => {
            return Err(Problem::invalid("this trap was not saved in this incident"));
        }
        _ => return Err(Problem::invalid("set either `muted` or `shared`")),
    };
    Ok(context.execute(Command::Evidence(EvidenceCommand::Trap(command))).await?.into())
}
