//! Runs SQL over stored evidence.

use super::queries::require_queued;
use super::results::{Evidence, describe_run};
use crate::context::{Context, MAX_WAIT_SECS};
use crate::operation::{Access, Operation, Route};
use crate::problem::Problem;
use crate::streams::StreamClue;
use ledger::id::EvidenceId;
use ledger::model::state::State;
use serde::Deserialize;
use service_types::calculations::{Formula, NewCalculation, Statistic};
use services::CalculationService;
use utoipa::ToSchema;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new("calculate", Route::Post("/calculations"), Access::Contribute, calculate)
            .describe(
                "Run one SQLite SELECT over stored evidence; the result is citable. E-7 is the \
                 table E_7: time, value and each label, or line, time, message and each field. \
                 Adds median, percentile(x,99), time_bucket(time,60) and regexp_extract(text,re).",
            )
            .cancellable()
            .with_page_fields(&["limit", "max_bytes"]),
        Operation::new(
            "fetch_all_lines",
            Route::Post("/evidence/{id}/all-lines"),
            Access::Query,
            fetch_all_lines,
        )
        .describe("Repeat a search for up to 10,000 lines, to calculate with.")
        .without_names(),
    ]
}

#[derive(Deserialize, ToSchema)]
struct Calculate {
    /// A first line `-- Title` names the result.
    #[serde(default)]
    sql: String,
    /// Instead of `sql`: two IDs to rank-correlate by a shared label.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    compare: Vec<EvidenceId>,
    label: Option<String>,
    /// Where to keep the result. Required of a coordinator.
    stream: Option<String>,
}

async fn calculate(mut context: Context, input: Calculate) -> Result<Evidence, Problem> {
    let label = input.label.filter(|label| !label.is_empty());
    let formula = match (input.sql.trim(), input.compare.as_slice(), label) {
        ("", &[first, second], label) => {
            Formula::Comparison { inputs: [first, second], label, statistic: Statistic::Mean }
        }
        (sql, [], None) if !sql.is_empty() => Formula::Sql(sql.to_owned()),
        _ => return Err(Problem::invalid("give either `sql`, or two IDs in `compare`")),
    };
    let inputs = match &formula {
        Formula::Sql(sql) => list_tables(&context.state, sql),
        _ => input.compare,
    };
    let stream = context.choose_stream(input.stream, StreamClue::Evidence(&inputs))?;
    let new = NewCalculation { stream: stream.key.clone(), formula };
    let Context { slug, command_id, .. } = &context;
    let id =
        context.engine().calculations.calculate(context.session(), slug, command_id, new).await?;
    context.refresh().await?;
    let mut result = describe_run(&context, id, None, Vec::new()).await?;
    let find = |id: &EvidenceId| context.state.evidence.get(id);
    let inputs = find(&id).map(|record| record.inputs()).unwrap_or_default();
    let truncated = find(&id).and_then(|record| record.summary()?.truncated.as_ref());
    for input in inputs
        .iter()
        .filter(|id| truncated.is_some() && find(id).is_some_and(|record| record.is_page()))
    {
        result.add_hint(format!(
            "{input} is one page of a search. Its stream's owner can call fetch_all_lines; then \
             calculate with that result."
        ));
    }
    Ok(result)
}

/// The evidence that a statement appears to read. It only decides where the result is kept, so a
/// word such as `E_9` that names no evidence is skipped.
fn list_tables(state: &State, sql: &str) -> Vec<EvidenceId> {
    let words = sql.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
    let ids = words.filter_map(|word| word.to_uppercase().replace('_', "-").parse().ok());
    ids.filter(|id| state.evidence.contains_key(id)).collect()
}

#[derive(Deserialize, ToSchema)]
struct FetchAllLines {
    #[schema(value_type = String)]
    id: EvidenceId,
}

async fn fetch_all_lines(mut context: Context, input: FetchAllLines) -> Result<Evidence, Problem> {
    let Context { slug, command_id, .. } = &context;
    let started = context
        .engine()
        .calculations
        .fetch_all_lines(context.session(), slug, command_id, input.id)
        .await?;
    let id = started.map_or(Ok(input.id), require_queued)?;
    let is_finished = |state: &State| state.find_run(id).is_some() && !state.is_pending(id);
    context.wait_until(MAX_WAIT_SECS, &is_finished).await?;
    let mut result = describe_run(&context, id, None, Vec::new()).await?;
    if id == input.id {
        result.add_hint(format!("Nothing was sent: {id} has no more lines that can be fetched."));
    }
    Ok(result)
}
