//! The operation of any analysis that has no types of its own.

use super::NO_EVIDENCE;
use crate::context::{Context, non_empty, to_strings};
use crate::operation::{Access, Operation, Route};
use crate::operations::results::{Table, format_table};
use crate::problem::Problem;
use serde::{Deserialize, Serialize};
use service_types::analyses::{Descriptor, Params, ResultTable};
use services::AnalysisService;
use std::collections::BTreeMap;
use utoipa::ToSchema;

#[derive(Deserialize, ToSchema)]
struct Analyze {
    #[serde(flatten)]
    params: BTreeMap<String, String>,
}

#[derive(Serialize, ToSchema)]
struct AnalysisSummary {
    summary: String,
    /// What was checked and what was skipped.
    coverage: Option<String>,
    warnings: Vec<String>,
    /// Whether queries are still running. If so, call again.
    pending: bool,
    /// Cite these in findings.
    evidence: Vec<String>,
    tables: Vec<TitledTable>,
}

#[derive(Serialize, ToSchema)]
pub(super) struct TitledTable {
    title: String,
    total_rows: usize,
    table: Table,
}

impl From<ResultTable> for TitledTable {
    fn from(ResultTable { title, table, total_rows }: ResultTable) -> Self {
        Self { title, total_rows, table: format_table(&table) }
    }
}

pub(super) fn operation(analysis: &Descriptor) -> Operation {
    let (name, path) = (analysis.name.clone(), format!("/{}", analysis.path()));
    let run = move |context, input| analyze(context, name.clone(), input);
    Operation::new(&format!("analyze_{}", analysis.name), Route::Get(&path), Access::Read, run)
        .describe(&analysis.description)
        .with_fields(&analysis.params)
        .sized()
}

async fn analyze(
    context: Context,
    name: String,
    input: Analyze,
) -> Result<AnalysisSummary, Problem> {
    let (engine, params) = (context.engine(), Params(input.params));
    let result = engine
        .analyses
        .analyze(context.session(), &context.slug, &context.state, &name, &params)
        .await?;
    let origins = context.warn_of_origins(&result.evidence);
    Ok(AnalysisSummary {
        summary: non_empty(&result.headline).unwrap_or_else(|| NO_EVIDENCE.to_owned()),
        coverage: non_empty(&result.coverage),
        warnings: [result.warnings, origins].concat(),
        pending: result.is_pending,
        evidence: to_strings(result.evidence),
        tables: result.tables.into_iter().map(TitledTable::from).collect(),
    })
}
