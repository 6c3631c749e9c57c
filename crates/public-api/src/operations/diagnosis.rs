//! Explains an empty result.

use super::results::RepeatArguments;
use crate::context::{Context, to_strings};
use crate::operation::{Access, Operation, Route};
use crate::problem::Problem;
use ledger::id::EvidenceId;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

pub(super) fn operations() -> Vec<Operation> {
    let route = Route::Post("/evidence/{id}/diagnosis");
    vec![
        Operation::new("diagnose_empty", route, Access::Query, diagnose_empty)
            .describe("Find why a query found nothing, with up to four small queries.")
            .sized(),
    ]
}

#[derive(Deserialize, ToSchema)]
struct DiagnoseEmpty {
    /// The empty result, such as E-3.
    #[schema(value_type = String)]
    id: EvidenceId,
}

#[derive(Default, Serialize, ToSchema)]
pub(super) struct Diagnosis {
    /// Such as `unknown_metric`. `no_fault` means that existing data does not match, and `unknown`
    /// that nothing was proven.
    cause: String,
    /// May quote names and values from the source.
    explanation: String,
    suggested_query: Option<RepeatArguments>,
    /// The evidence IDs of the queries that were run.
    probes: Vec<String>,
}

impl From<&ledger::model::linked_runs::Diagnosis> for Diagnosis {
    fn from(diagnosis: &ledger::model::linked_runs::Diagnosis) -> Self {
        Self {
            cause: diagnosis.cause.clone(),
            explanation: diagnosis.explanation.clone(),
            suggested_query: diagnosis.correction.as_ref().map(RepeatArguments::from),
            probes: to_strings(&diagnosis.probes),
        }
    }
}

async fn diagnose_empty(context: Context, input: DiagnoseEmpty) -> Result<Diagnosis, Problem> {
    let Context { slug, command_id, state, .. } = &context;
    state.evidence.get(&input.id).ok_or_else(|| Problem::missing_item(input.id))?;
    let diagnosing =
        context.engine().queries.diagnose(context.session(), slug, command_id, input.id);
    match context.limit_to_deadline(diagnosing).await {
        Some(diagnosis) => Ok(Diagnosis::from(&diagnosis?)),
        None => Ok(Diagnosis {
            cause: "pending".to_owned(),
            explanation: "The source is slow. get_evidence will include the diagnosis.".to_owned(),
            ..Diagnosis::default()
        }),
    }
}
