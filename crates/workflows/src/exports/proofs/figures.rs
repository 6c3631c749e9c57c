//! Answers the request for a figure that an author placed, if need be with the reason why it cannot
//! be shown.

use super::{ProofContext, prove};
use analysis::framework::proofs::add_detail;
use evidence::display::format_count;
use evidence::reading::Outcome;
use ledger::model::state::State;
use ledger::text::figure::Figure;
use views::proof::{CodeLineKind, FigureRequest, Proof, ProofContent, ProofRequest};

/// Of a text without chosen lines, a figure shows about half a printed page.
const MAX_QUOTED_LINES: usize = 30;

pub(super) async fn prove_figure(context: ProofContext<'_>, request: &FigureRequest) -> Proof {
    let basis = match &request.basis {
        Ok(basis) => basis,
        Err(reason) => return request.explain_absence(reason),
    };
    let figure = &request.figure;
    let state = context.stored.state;
    let proof = Box::pin(prove(context, basis)).await;
    let Some(mut proof) = proof.filter(|proof| !has_lost_chart(state, figure, proof)) else {
        return request.explain_absence(explain_emptiness(figure));
    };
    if proof.content == ProofContent::NoMatchingLines {
        return request.explain_absence("no lines were chosen, and none match its words");
    }
    if let Some(quote) = request_quote(state, basis, &proof) {
        proof = Box::pin(prove(context, &quote)).await.unwrap_or(proof);
    }
    if !figure.caption.is_empty() {
        proof.title.clone_from(&figure.caption);
    }
    proof.sentence = figure.sentence.clone().unwrap_or_default();
    // Stressing every line would stress none.
    if let ProofContent::Code(lines) = &mut proof.content
        && !figure.lines.is_empty()
    {
        lines.iter_mut().for_each(|line| line.is_cited = false);
    }
    note_unused_options(figure, &mut proof);
    proof
}

/// Whether the options left nothing to draw, so that the proof has only the headline of the whole
/// result. That headline may be about a hidden series, or another time.
fn has_lost_chart(state: &State, figure: &Figure, proof: &Proof) -> bool {
    let summary = state.evidence.get(&proof.evidence).and_then(|record| record.summary());
    proof.content == ProofContent::Outcome
        && summary.is_some_and(|summary| {
            summary.outcome == Outcome::Value
                && summary.series > 0
                && summary.items > 1
                && (summary.items > summary.series || !figure.hidden_series.is_empty())
        })
}

fn explain_emptiness(figure: &Figure) -> &'static str {
    if !figure.lines.is_empty() {
        "the evidence has no such lines"
    } else if !figure.hidden_series.is_empty() {
        "every series with data is left out"
    } else if figure.find_range().is_some() {
        "its range has no data"
    } else {
        "Inquest found nothing to draw or quote in the evidence"
    }
}

/// A proof has only a few lines of a text. One that is placed for its own sake is quoted instead.
fn request_quote(state: &State, basis: &ProofRequest, proof: &Proof) -> Option<ProofRequest> {
    let ProofRequest::Claim(claim) = basis else { return None };
    let is_plain_text = match &proof.content {
        ProofContent::Code(lines) => !lines
            .iter()
            .any(|line| matches!(line.kind, CodeLineKind::Added | CodeLineKind::Removed)),
        ProofContent::Reported(_) | ProofContent::Log(_) => true,
        _ => false,
    };
    let is_whole = claim.text.is_empty() && claim.view.is_none();
    (is_plain_text && is_whole && state.find_run(proof.evidence).is_none()).then(|| {
        let mut quote = claim.clone();
        quote.quoted_lines = Some(MAX_QUOTED_LINES);
        ProofRequest::Claim(quote)
    })
}

fn note_unused_options(figure: &Figure, proof: &mut Proof) {
    let is_over_time = matches!(&proof.content, ProofContent::Chart(chart) if chart.is_over_time);
    let has_marks = !figure.added_marks.is_empty();
    // A finding keeps the range of its chart even if all its values are zero.
    let has_range = figure.find_range().is_some() && proof.content != ProofContent::Outcome;
    if !is_over_time && (has_range || has_marks) {
        add_detail(proof, "A range or a mark applies only to a chart over time");
    }
    let has_no_lines = matches!(
        proof.content,
        ProofContent::Chart(_) | ProofContent::Picture | ProofContent::Outcome
    );
    if !figure.lines.is_empty() && (has_no_lines || !proof.series.is_empty()) {
        add_detail(proof, "It has no lines to choose");
    }
    let unknown = figure.hidden_series.iter().filter(|name| !proof.series.contains(name)).count();
    if unknown > 0 {
        add_detail(
            proof,
            &format!("{} to leave out matched no series", format_count(unknown, "name")),
        );
    }
}
