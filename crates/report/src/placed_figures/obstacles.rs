//! Finds the reasons why a figure cannot be shown that need no stored response.

use super::time_axes::find_data_window;
use evidence::reading::Outcome;
use ledger::claim::presentation::label_time;
use ledger::id::{AnyId, EvidenceId};
use ledger::model::event::Material;
use ledger::model::state::{EvidenceKind, State};
use ledger::text::figure::MarkName;
use views::proof::FigureRequest;

/// Returns a clause, such as "the query failed".
pub(super) fn find_obstacle(state: &State, request: &FigureRequest) -> Option<String> {
    request.basis.as_ref().ok()?;
    (request.figure.find_problem())
        .or_else(|| check_content(state, request).map(str::to_owned))
        .or_else(|| check_range(state, request))
        .or_else(|| check_marks(state, request))
}

fn check_content(state: &State, request: &FigureRequest) -> Option<&'static str> {
    let mut obstacles = request.evidence.iter().map(|id| check_evidence(state, *id));
    match request.figure.subject {
        AnyId::ActionId(_) if request.evidence.is_empty() => {
            Some("the effect of the action has not been measured")
        }
        // A window without data is a result too, as when errors stop.
        AnyId::ActionId(_) => {
            let is_redacted = request.evidence.iter().any(|id| is_redacted(state, *id));
            is_redacted.then_some("the measurement was redacted")
        }
        // Unless one was chosen, the next evidence of a finding stands in for one that shows nothing.
        AnyId::FindingId(_) if request.figure.evidence.is_none() => {
            obstacles.collect::<Option<Vec<_>>>()?.first().copied()
        }
        _ => obstacles.next()?,
    }
}

fn check_evidence(state: &State, id: EvidenceId) -> Option<&'static str> {
    let record = state.evidence.get(&id)?;
    match &record.what {
        _ if is_redacted(state, id) => Some("the evidence was redacted"),
        EvidenceKind::Run(_) => match record.summary() {
            None => Some("the query has no result"),
            Some(summary) => {
                (summary.outcome == Outcome::CouldNotAsk).then_some("the query failed")
            }
        },
        EvidenceKind::Material {
            material: Material::Link { .. } | Material::Code { .. },
            raw: None,
            ..
        } => Some("the evidence is a reference, whose content Inquest does not have"),
        EvidenceKind::Material { .. } => None,
    }
}

/// Whether a generated proof of it would print nothing. That of a failed query gives the failure.
pub(super) fn lacks_content(state: &State, id: EvidenceId) -> bool {
    is_redacted(state, id) || state.find_run(id).is_none() && check_evidence(state, id).is_some()
}

fn is_redacted(state: &State, id: EvidenceId) -> bool {
    let had_content = state.evidence.get(&id).is_some_and(|record| record.blob().is_some());
    had_content && state.find_blob(id).is_none()
}

fn check_range(state: &State, request: &FigureRequest) -> Option<String> {
    let range = request.figure.find_range()?;
    let data = find_data_window(state, request)?;
    (range.end <= data.start || data.end <= range.start)
        .then(|| format!("its range lies outside the data, which covers {}", data.text()))
}

fn check_marks(state: &State, request: &FigureRequest) -> Option<String> {
    request.figure.marks.iter().flatten().find_map(|name| match name {
        MarkName::Item(id) if label_time(state, *id).is_none() => {
            Some(format!("the record has no time for the mark {id}"))
        }
        _ => None,
    })
}
