//! Compares a result over time with the episodes.

use super::results::{Evidence, describe_run};
use crate::context::Context;
use crate::operation::{Access, Operation, Route};
use crate::problem::Problem;
use crate::streams::StreamClue;
use ledger::id::EvidenceId;
use serde::Deserialize;
use service_types::tally::{Mark, NewTally};
use services::CalculationService;
use utoipa::ToSchema;

const NO_DATA_HINT: &str = "An episode without data is unknown, and `between_percent` is of the \
    time with data. For a job, which has no samples while it is idle, call again with this ID and \
    `count_no_data`.";

pub(super) fn operations() -> Vec<Operation> {
    let route = Route::Post("/evidence/{id}/episodes");
    vec![
        Operation::new("compare_with_episodes", route, Access::Contribute, compare)
            .describe(
                "Count the episodes in which each series or log count of a result was raised, \
                 with a counter-example. Reruns a query that misses some.",
            )
            .open_world()
            .with_page_fields(&["max_bytes"]),
    ]
}

#[derive(Deserialize, ToSchema)]
struct CompareWithEpisodes {
    #[schema(value_type = String)]
    id: EvidenceId,
    lowered: Option<bool>,
    /// Default: mid-range.
    level: Option<f64>,
    /// As not raised, for jobs.
    count_no_data: Option<bool>,
    /// Sends no query.
    as_stored: Option<bool>,
    /// Where to keep the result. Required of a coordinator.
    stream: Option<String>,
}

async fn compare(mut context: Context, input: CompareWithEpisodes) -> Result<Evidence, Problem> {
    if !context.state.evidence.contains_key(&input.id) {
        return Err(Problem::missing_item(input.id));
    }
    let mut request = NewTally::new(input.id);
    request.stream =
        Some(context.choose_stream(input.stream, StreamClue::Evidence(&[input.id]))?.key.clone());
    request.criteria.is_lowered = input.lowered.unwrap_or_default();
    request.criteria.counts_no_data = input.count_no_data.unwrap_or_default();
    request.level = input.level;
    request.may_query = !input.as_stored.unwrap_or_default();
    let Context { slug, command_id, .. } = &context;
    let (engine, session) = (context.engine(), context.session());
    let id = engine.calculations.compare_with_episodes(session, slug, command_id, request).await?;
    let tally = engine.calculations.read_tally(session, slug, id).await?;
    context.refresh().await?;
    let has_gaps =
        tally.rows.iter().any(|row| row.has_gaps_between || row.marks.contains(&Mark::NoData));
    let hint = has_gaps.then_some(NO_DATA_HINT);
    context.pager = context.pager.reserve(&hint);
    let mut result = describe_run(&context, id, None, Vec::new()).await?;
    if let Some(hint) = hint {
        result.add_hint(hint.to_owned());
    }
    Ok(result)
}
