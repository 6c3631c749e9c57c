//! Says where the data of a proof came from, and which time it covers.

use super::{ProofContext, counts_in_window};
use analysis::framework::proofs::format_window;
use evidence::time::Window;
use ledger::claim::Presentation;
use ledger::id::AnyId;
use ledger::model::simulated::label_origin;
use ledger::model::state::State;
use report::placed_figures::find_measured_window;
use views::proof::{Proof, ProofContent, ProofRequest};

/// `None` outside a report, and for supplied evidence, whose caution says who supplied it and when.
pub(super) fn describe_origin(
    context: ProofContext<'_>,
    request: &ProofRequest,
    proof: &Proof,
) -> Option<String> {
    let presentation = context.presentation?;
    let state = context.stored.state;
    let record = state.evidence.get(&proof.evidence)?;
    let run = record.run()?;
    let executed = record.executed_at().unwrap_or(record.recorded.at).short();
    if record.is_calculation() {
        let origin = format!("Calculated on {executed}");
        return Some(label_origin(&origin, state.is_simulated(record.id)));
    }
    let source = format!("Source: {}", state.label_source(record.id, run));
    let spec = &run.query.ask;
    let time = if counts_in_window(state, proof) && !matches!(request, ProofRequest::KeyChart(_)) {
        // The detail has the window already.
        return Some(source);
    } else if spec.is_timeless() || spec.is_tool_call() {
        format!("read on {executed}")
    } else if spec.is_instant() {
        let at = run.query.window.end;
        if proof.detail.contains(&at.short()) || proof.detail.contains(&at.clock()) {
            return Some(source);
        }
        at.short()
    } else {
        let queried = find_effect_window(state, request).unwrap_or(run.query.window);
        let drawn = find_chosen_range(request, presentation, proof).and_then(|range| {
            Window::new(queried.start.max(range.start), queried.end.min(range.end))
        });
        format_window(drawn.unwrap_or(queried))
    };
    Some(format!("{source}, {time}"))
}

fn find_effect_window(state: &State, request: &ProofRequest) -> Option<Window> {
    match request {
        ProofRequest::Effect(id) => find_measured_window(state, *id),
        ProofRequest::Figure(request) => match request.figure.subject {
            AnyId::ActionId(id) => find_measured_window(state, id),
            _ => None,
        },
        _ => None,
    }
}

/// `None` unless an author has narrowed a chart.
fn find_chosen_range(
    request: &ProofRequest,
    presentation: &Presentation,
    proof: &Proof,
) -> Option<Window> {
    let ProofContent::Chart(chart) = &proof.content else { return None };
    let own = match request {
        ProofRequest::Claim(claim) => claim.find_view_of(proof.evidence)?.find_range(),
        _ => presentation.figure.as_ref()?.find_range(),
    };
    let shared = presentation.axis.and_then(|axis| Window::new(axis.start, axis.end));
    own.or(shared).filter(|_| chart.is_over_time)
}
