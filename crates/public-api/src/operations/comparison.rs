//! Compares a result with another window or with a rerun.

use super::queries::require_queued;
use super::results::TimeRange;
use crate::context::{Context, MAX_WAIT_SECS};
use crate::operation::{Access, Operation, Route};
use crate::problem::Problem;
use ledger::id::EvidenceId;
use recovery::result_comparison::{Change, Row};
use serde::{Deserialize, Serialize};
use service_types::results::BaselineWindow;
use services::QueryService;
use utoipa::ToSchema;

const PATH: &str = "/evidence/{id}/comparison";

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new("run_comparison", Route::Post(PATH), Access::Query, run_comparison)
            .describe("Repeat a query over any window, and list what differs.")
            .with_page_fields(&["limit", "max_bytes"]),
        Operation::new("get_comparison", Route::Get(PATH), Access::Read, get_comparison)
            .describe("Compare two stored results of one query, without querying the source.")
            .paged(),
    ]
}

#[derive(Deserialize, ToSchema)]
struct RunComparison {
    /// A query result, such as E-3.
    #[schema(value_type = String)]
    id: EvidenceId,
    with: OtherWindow,
    /// For `custom`: the start of the other window.
    from: Option<String>,
}

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum OtherWindow {
    PreviousPeriod,
    PreviousDay,
    PreviousWeek,
    Custom,
    Rerun,
}

#[derive(Deserialize, ToSchema)]
struct GetComparison {
    #[schema(value_type = String)]
    id: EvidenceId,
    /// Default: its latest baseline, or the result it reruns.
    #[schema(value_type = Option<String>)]
    baseline: Option<EvidenceId>,
}

#[derive(Serialize, ToSchema)]
struct ResultComparison {
    id: String,
    window: TimeRange,
    baseline: String,
    baseline_window: TimeRange,
    summary: String,
    warnings: Vec<String>,
    /// Largest change first.
    rows: Vec<ComparedValue>,
    /// For get_comparison.
    next_cursor: Option<String>,
}

#[derive(Serialize, ToSchema)]
struct ComparedValue {
    name: String,
    /// `changed`, `added`, `gone`, `unchanged`, or `unknown` if a value is incomplete.
    change: String,
    /// Values over time are averaged where both results have data.
    baseline: Option<f64>,
    value: Option<f64>,
    difference: Option<f64>,
    shared_points: usize,
    changed_points: usize,
    points_only_in_result: usize,
    points_only_in_baseline: usize,
}

impl From<Row> for ComparedValue {
    fn from(row: Row) -> Self {
        let change = match row.change {
            Change::Changed => "changed",
            Change::Added => "added",
            Change::Gone => "gone",
            Change::Unknown => "unknown",
            Change::Unchanged => "unchanged",
        };
        Self {
            change: change.to_owned(),
            baseline: row.baseline,
            value: row.value,
            difference: row.difference(),
            shared_points: row.shared_points,
            changed_points: row.changed_points,
            points_only_in_result: row.added_points,
            points_only_in_baseline: row.gone_points,
            name: row.name,
        }
    }
}

async fn run_comparison(
    context: Context,
    input: RunComparison,
) -> Result<ResultComparison, Problem> {
    let window = match (input.with, input.from) {
        (OtherWindow::PreviousPeriod, None) => BaselineWindow::PreviousPeriod,
        (OtherWindow::PreviousDay, None) => BaselineWindow::PreviousDay,
        (OtherWindow::PreviousWeek, None) => BaselineWindow::PreviousWeek,
        (OtherWindow::Rerun, None) => BaselineWindow::Same,
        (OtherWindow::Custom, Some(from)) => BaselineWindow::StartingAt(from),
        _ => return Err(Problem::invalid("`from` is needed for `custom`, and only for that")),
    };
    check_is_query(&context, input.id)?;
    let Context { slug, command_id, .. } = &context;
    let started = context
        .engine()
        .queries
        .run_baseline(context.session(), slug, command_id, input.id, &window)
        .await?;
    let new = require_queued(started)?;
    let (id, baseline) =
        if window == BaselineWindow::Same { (new, input.id) } else { (input.id, new) };
    describe(context, id, baseline).await
}

async fn get_comparison(
    context: Context,
    GetComparison { id, baseline }: GetComparison,
) -> Result<ResultComparison, Problem> {
    check_is_query(&context, id)?;
    let baseline = (baseline.or(context.state.find_baseline(id)))
        .ok_or_else(|| Problem::invalid(format!("`baseline` is missing, and {id} has none")))?;
    check_is_query(&context, baseline)?;
    describe(context, id, baseline).await
}

fn check_is_query(context: &Context, id: EvidenceId) -> Result<(), Problem> {
    context.state.evidence.get(&id).ok_or_else(|| Problem::missing_item(id))?;
    let run = context.state.find_run(id);
    run.map(|_| ()).ok_or_else(|| Problem::invalid(format!("{id} is not a query")))
}

async fn describe(
    mut context: Context,
    id: EvidenceId,
    baseline: EvidenceId,
) -> Result<ResultComparison, Problem> {
    context
        .wait_until(MAX_WAIT_SECS, &|state| !state.is_pending(id) && !state.is_pending(baseline))
        .await?;
    let comparison = context
        .engine()
        .queries
        .compare_results(&context.ledger, &context.state, id, baseline)
        .await?;
    let header = ResultComparison {
        id: id.to_string(),
        window: comparison.result.1.window.into(),
        baseline: baseline.to_string(),
        baseline_window: comparison.baseline.1.window.into(),
        summary: comparison.summarize(),
        warnings: comparison.warnings,
        rows: Vec::new(),
        next_cursor: None,
    };
    let rows = comparison.rows.into_iter().map(ComparedValue::from);
    let (rows, next_cursor) = context.pager.reserve(&header).page(rows);
    Ok(ResultComparison { rows, next_cursor, ..header })
}
