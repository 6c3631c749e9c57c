//! Decides a dispute of a hypothesis's dismissal, which makes it a possible cause again.

use super::finding_links::set_link;
use super::{Bearing, revision};
use crate::decide::Context;
use crate::decide::check::MAX_SENTENCE_CHARS;
use crate::id::HypothesisId;
use crate::model::event::{Event, HypothesisEvent};
use crate::model::refusal::Refusal;
use crate::model::state::{Hypothesis, State};
use crate::rules::{
    DismissalKind, TestOutcome, evaluate_test, find_dismissal, find_support_conflict, list_links,
};

/// Sets aside everything that dismissed the hypothesis. Each failed test returns to its stream with
/// the reason, and the findings that ruled it out so far no longer count.
pub(crate) fn reopen(
    context: &Context<'_>,
    id: HypothesisId,
    why: &str,
) -> Result<Vec<Event>, Refusal> {
    let state = context.state;
    let hypothesis = context.hypothesis(id)?;
    let Some(dismissal) = find_dismissal(state, hypothesis) else {
        let why = format!("{id} is not ruled out or superseded");
        return Err(context.conflict(why, "To question a test's result, dispute that test."));
    };
    let reason = context.text("the reason", why, MAX_SENTENCE_CHARS)?;
    let cites = context.resolve_citations(&reason)?;
    let mut events = Vec::new();
    if dismissal.kind == DismissalKind::Retracted {
        // Without new support there is nothing to carry over, so the retraction stands.
        if find_support_conflict(state, hypothesis).is_none() {
            context.require_active(id)?;
        }
        let successor = HypothesisId::next(&state.hypotheses);
        events = propose_again(state, hypothesis, successor);
        // Members are told of a reopening only for a hypothesis that is not retracted.
        let (why, cites) = (reason.clone(), cites.clone());
        events.push(HypothesisEvent::Reopened { hypothesis: successor, why, cites }.into());
    } else {
        for test in &hypothesis.refuters {
            if test.looks.iter().any(|result| evaluate_test(state, result) == TestOutcome::Seen) {
                events.push(revision::dispute(context, test.question, why)?);
            }
        }
        if state.superseded_by(id).is_some() {
            events.extend(revision::supersede(context, id, None)?);
        }
    }
    events.push(HypothesisEvent::Reopened { hypothesis: id, why: reason, cites }.into());
    Ok(events)
}

/// A retraction is final, so a new hypothesis takes over the text, the steps and the support.
fn propose_again(state: &State, retracted: &Hypothesis, successor: HypothesisId) -> Vec<Event> {
    let mut events = vec![Event::Hypothesis(HypothesisEvent::Proposed {
        hypothesis: successor,
        text: retracted.text.clone(),
        cites: retracted.cites.clone(),
    })];
    if let Some(written) = &retracted.steps {
        let write =
            |hypothesis, steps, cites| HypothesisEvent::StepsWritten { hypothesis, steps, cites };
        events.push(write(successor, written.steps.clone(), written.cites.clone()).into());
        events.push(write(retracted.id, Vec::new(), Vec::new()).into());
    }
    for link in list_links(state, retracted.id).filter(|link| !link.rules_out) {
        events.push(set_link(successor, Some(Bearing::Supports), link.finding.id));
        events.push(set_link(retracted.id, None, link.finding.id));
    }
    events
}
