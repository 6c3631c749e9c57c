//! The registered analyses. Querying is separate from analyzing, so that a coordinator can analyze too.

pub(super) mod changes;
mod collect;
mod consumer_groups;
mod generic;
mod leadership;
mod playbooks;
mod request_path;

use crate::context::Context;
use crate::operation::{Access, Operation, Route};
use crate::problem::Problem;
use ledger::id::EvidenceId;
use service_types::analyses::Descriptor;

const NO_EVIDENCE: &str =
    "No evidence yet. The owner of a Prometheus stream collects it with run_analysis_queries.";

pub(super) fn operations(analyses: &[Descriptor]) -> Vec<Operation> {
    let typed = list_typed_operations();
    let (known, others): (Vec<_>, Vec<_>) = analyses.iter().partition(|analysis| {
        typed.iter().any(|operation| operation.name == format!("analyze_{}", analysis.name))
    });
    let name = |analysis: &&Descriptor| analysis.name.clone();
    let names = known.iter().map(name).chain([collect::PLAYBOOKS.to_owned()]);
    let collect = collect::operation(names.chain(others.iter().map(name)).collect(), analyses);
    [collect].into_iter().chain(typed).chain(others.into_iter().map(generic::operation)).collect()
}

/// The analyses that have input and output types of their own.
fn list_typed_operations() -> Vec<Operation> {
    vec![
        Operation::new(
            "analyze_changes",
            Route::Get("/analyses/changes"),
            Access::Read,
            changes::analyze,
        )
        .describe(
            "Show the latest changes, new logs and moved metrics, from the latest scans, then \
             ranked services, series and logs. Leads are not causes.",
        )
        .with_page_fields(&["cursor", "max_bytes"]),
        Operation::new(
            "analyze_leadership",
            Route::Get("/analyses/leadership"),
            Access::Read,
            leadership::analyze,
        )
        .describe(
            "List the largest shifts of Kafka partition leadership and broker stalls, \
                 from recorded evidence.",
        )
        .sized(),
        Operation::new(
            "analyze_request_path",
            Route::Get("/analyses/request-path"),
            Access::Read,
            request_path::analyze,
        )
        .describe(
            "Find the first stage where a Kafka broker's requests were slower than when healthy, \
             from recorded evidence.",
        )
        .sized(),
        Operation::new(
            "analyze_playbooks",
            Route::Get("/analyses/playbooks"),
            Access::Read,
            playbooks::analyze,
        )
        .describe(
            "Check recorded metrics and files for known failure modes. A match is a hypothesis to \
             test, not a conclusion.",
        )
        .paged(),
        Operation::new(
            "analyze_consumer_groups",
            Route::Get("/analyses/consumer-groups"),
            Access::Read,
            consumer_groups::analyze,
        )
        .describe("Show Kafka consumer lag and partitions per member, from recorded evidence.")
        .sized(),
    ]
}

/// Formats an optional choice of evidence. The engine picks a default for an empty text.
fn format_choice(context: &Context, choice: Option<EvidenceId>) -> Result<String, Problem> {
    match choice {
        Some(id) if !context.state.has(id.into()) => Err(Problem::missing_item(id)),
        _ => Ok(choice.map(String::from).unwrap_or_default()),
    }
}
