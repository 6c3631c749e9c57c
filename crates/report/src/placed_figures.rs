//! Turns the figures of an author's text into requests for proofs, and generated proofs into figures.

mod obstacles;
mod time_axes;

pub use time_axes::find_measured_window;
pub(crate) use time_axes::share_time_axes;

use ledger::claim::{CitedEvidence, Claim, ProofView};
use ledger::id::{AnyId, EvidenceId};
use ledger::model::state::State;
use ledger::rules::find_dispute;
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::rules::steps::claims::find_claim;
use ledger::text::figure::{Figure, MarkName, format_lines};
use ledger::text::{citations, cited_lines};
use views::proof::{FigureRequest, ProofRequest};

pub fn request_figure(state: &State, figure: &Figure) -> ProofRequest {
    ProofRequest::Figure(Box::new(resolve_figure(state, figure)))
}

/// Finds what a figure shows, or why it can show nothing.
pub fn resolve_figure(state: &State, figure: &Figure) -> FigureRequest {
    let mut figure = figure.clone();
    let basis = choose_basis(state, &mut figure);
    let evidence = basis.as_ref().map(|basis| list_evidence(state, basis)).unwrap_or_default();
    let mut request = FigureRequest::new(figure, basis);
    request.evidence = evidence;
    request.warning = find_warning(state, request.figure.subject)
        .or_else(|| warn_of_caption(state, &request.figure.join_typed_texts()))
        .or_else(|| warn_of_dispute(state, &request.figure))
        .map(str::to_owned);
    if let Some(obstacle) = obstacles::find_obstacle(state, &request) {
        request.basis = Err(obstacle);
    }
    request
}

/// A figure that shows the same as `request`. `None` if that is hidden, or its evidence has no content.
pub(crate) fn describe_as_figure(state: &State, request: &ProofRequest) -> Option<Figure> {
    match request {
        ProofRequest::Figure(request) => Some(request.figure.clone()),
        ProofRequest::KeyChart(id) => {
            Some(Figure { is_key_chart: true, ..Figure::new((*id).into()) })
        }
        ProofRequest::Effect(id) => Some(Figure::new((*id).into())),
        ProofRequest::Claim(claim) if claim.is_hidden() => None,
        ProofRequest::Claim(claim) => describe_claim(state, claim),
    }
}

/// The marks that the team sees on a chart until an author chooses others.
pub fn list_usual_marks(state: &State, request: &FigureRequest) -> Vec<MarkName> {
    let mut marks = match request.figure.subject {
        AnyId::ActionId(_) => Vec::new(),
        _ if request.figure.is_key_chart => MarkName::KEY_TIMES.to_vec(),
        _ => vec![MarkName::Trigger, MarkName::Fix],
    };
    marks.extend(request.evidence.iter().take(1).flat_map(|id| state.list_marked_entries(*id)));
    marks
}

fn describe_claim(state: &State, claim: &Claim) -> Option<Figure> {
    if claim.evidence.iter().all(|cited| obstacles::lacks_content(state, cited.id)) {
        return None;
    }
    if let Some(finding) = claim.finding {
        return Some(Figure::new(finding.into()));
    }
    let shown = claim.apply_view().evidence.first()?.id;
    let mut figure = Figure { about: claim.text.clone(), ..Figure::new(shown.into()) };
    // Unlike chosen lines, cited ones are shown with their surroundings.
    for CitedEvidence { id, lines } in &claim.evidence {
        if cited_lines(&claim.text, (*id).into()).is_empty() {
            for range in format_lines(lines).split_terminator(',') {
                figure.about.push_str(&format!(" {id}:{range}"));
            }
        }
    }
    if let Some(view) = &claim.view {
        adopt_view(&mut figure, view);
    }
    Some(figure)
}

/// Also gives `figure` the options that it takes from its finding.
fn choose_basis(state: &State, figure: &mut Figure) -> Result<ProofRequest, String> {
    let subject = figure.subject;
    let claim = match subject {
        _ if !state.has(subject) => return Err(format!("this incident has no {subject}")),
        AnyId::FindingId(_) => claim_finding(state, figure)?,
        _ if figure.evidence.is_some() => {
            return Err("only a finding has the option \"of\"".to_owned());
        }
        AnyId::EvidenceId(id) if figure.is_key_chart && figure.lines.is_empty() => {
            return Ok(ProofRequest::KeyChart(id));
        }
        AnyId::EvidenceId(id) => claim_evidence(state, id, &figure.about),
        AnyId::ActionId(id) => return Ok(ProofRequest::Effect(id)),
        _ => return Err(format!("{subject} is not evidence, a finding or an action")),
    };
    Ok(ProofRequest::Claim(replace_view(claim, figure)))
}

/// The evidence to show comes first in the result.
fn claim_finding(state: &State, figure: &mut Figure) -> Result<Claim, String> {
    let mut claim = find_claim(state, figure.subject)
        .ok_or("the finding has no evidence, or all of it was retracted")?;
    if let Some(view) = claim.view.as_deref().filter(|_| figure.evidence.is_none()) {
        adopt_view(figure, view);
        figure.evidence = view.evidence;
    }
    if !figure.about.is_empty() {
        claim.text.clone_from(&figure.about);
    }
    let Some(chosen) = figure.evidence else { return Ok(claim) };
    let position = claim.evidence.iter().position(|cited| cited.id == chosen);
    let position = position.ok_or_else(|| format!("the finding does not rest on {chosen}"))?;
    // Only a view keeps the analysis that drafted the finding from showing its own evidence.
    if position > 0 && claim.find_view_of(chosen).is_none() {
        claim.view = Some(Box::new(ProofView { evidence: Some(chosen), ..ProofView::default() }));
    }
    claim.evidence.sort_by_key(|cited| cited.id != chosen);
    Ok(claim)
}

/// The claim of the step that has these `words`, or else one of `id` and the lines that they cite.
fn claim_evidence(state: &State, id: EvidenceId, words: &str) -> Claim {
    if words.is_empty() {
        return Claim::of_evidence(id);
    }
    if let Some(claim) = find_claim(state, id.into()).filter(|claim| claim.text == words) {
        return claim;
    }
    let mut ids = vec![id];
    for citation in citations(words) {
        if let (AnyId::EvidenceId(other), Some(_)) = citation
            && !ids.contains(&other)
        {
            ids.push(other);
        }
    }
    let evidence = ids.into_iter().map(|id| CitedEvidence::new(id, cited_lines(words, id.into())));
    Claim { text: words.to_owned(), evidence: evidence.collect(), ..Claim::default() }
}

/// Fills in the options that `figure` does not give.
fn adopt_view(figure: &mut Figure, view: &ProofView) {
    if figure.caption.is_empty() {
        figure.caption.clone_from(&view.title);
    }
    if figure.lines.is_empty() {
        figure.lines.clone_from(&view.lines);
    }
    if figure.hidden_series.is_empty() {
        figure.hidden_series.clone_from(&view.hidden_series);
    }
    if let Some(range) = view.find_range().filter(|_| figure.from.or(figure.to).is_none()) {
        figure.from = Some(range.start);
        figure.to = Some(range.end);
    }
}

/// Keeps of the claim's view only what the options of a figure cannot say.
fn replace_view(claim: Claim, figure: &Figure) -> Claim {
    let evidence = claim.evidence.first().map(|cited| cited.id);
    let stored = evidence.and_then(|id| claim.find_view_of(id)).cloned();
    let has_view = stored.is_some() || !figure.lines.is_empty();
    let stored = stored.unwrap_or_default();
    let view = ProofView {
        evidence,
        lines: figure.lines.clone(),
        // A stored range means that the finding's author saw series, and not an analysis of them.
        from: stored.from.and(figure.from),
        to: stored.to.and(figure.to),
        draft: stored.draft,
        is_alone: stored.is_alone,
        ..ProofView::default()
    };
    Claim { view: has_view.then(|| Box::new(view)), ..claim }
}

/// The evidence from which a proof is built. The one that it cites comes first.
pub fn list_evidence(state: &State, request: &ProofRequest) -> Vec<EvidenceId> {
    match request {
        ProofRequest::Claim(claim) => claim.evidence.iter().map(|cited| cited.id).collect(),
        ProofRequest::KeyChart(id) => vec![*id],
        ProofRequest::Effect(id) => {
            let measured = state.actions.get(id).and_then(|action| action.measured.as_ref());
            measured
                .into_iter()
                .flat_map(|(_, before, after)| [after.evidence, before.evidence])
                .collect()
        }
        ProofRequest::Figure(request) => request.list_evidence(),
    }
}

/// A caption is plain text, so its citations get no cautions of their own.
fn warn_of_caption(state: &State, caption: &str) -> Option<&'static str> {
    let cited = citations(caption);
    if cited.is_empty() {
        return None;
    }
    let impact = RetractionImpact::of(state);
    let is_affected = |id: AnyId| state.is_retracted(id) || impact.for_item(id).is_some();
    cited.iter().any(|(id, _)| is_affected(*id)).then_some("Caption depends on a retracted claim")
}

fn warn_of_dispute(state: &State, figure: &Figure) -> Option<&'static str> {
    let is_disputed = |id: AnyId| find_dispute(state, id).is_some();
    if is_disputed(figure.subject) {
        return Some("Disputed finding");
    }
    let cited = citations(&figure.join_typed_texts());
    cited.iter().any(|(id, _)| is_disputed(*id)).then_some("Caption depends on a disputed finding")
}

/// Retracted evidence needs no warning here, because every proof of it has a caution.
fn find_warning(state: &State, subject: AnyId) -> Option<&'static str> {
    match subject {
        AnyId::FindingId(_) if state.is_retracted(subject) => Some("Retracted finding"),
        AnyId::ActionId(_) if state.is_retracted(subject) => Some("Retracted action"),
        AnyId::FindingId(_) => {
            RetractionImpact::of(state).for_item(subject).map(|_| "Depends on a retracted claim")
        }
        _ => None,
    }
}
