//! The entries for answers that are not findings, and for tests with an expected result.

use super::{Candidate, FeedEntry, News};
use crate::context::ViewContext;
use crate::item_title::name_items;
use crate::question_status::list_verdicts;
use crate::reversal::MAX_QUOTED_CHARS;
use ledger::id::{AnyId, EvidenceId};
use ledger::model::event::{CitationKind, Cite, Score};
use ledger::model::state::{Answer, Prediction, Question, Stamp, State};
use ledger::rules::score_of;
use ledger::text::{Prose, abridge, citations};

pub(super) fn list<'a>(context: &'a ViewContext<'a>) -> Vec<Candidate<'a>> {
    let state = context.state;
    let mut candidates = Vec::new();
    for question in state.questions.values() {
        for answer in question.current_answers().filter(|answer| answer.finding.is_none()) {
            let describe = move || Some(describe_answer(context, question, answer));
            candidates.push(Candidate::new(&answer.stamp, describe));
        }
    }
    for prediction in state.predictions.values() {
        let stamp = score_of(state, prediction).map_or(&prediction.sealed, |scored| &scored.stamp);
        let describe = move || Some(describe_prediction(context, prediction, stamp));
        candidates.push(Candidate::new(stamp, describe));
    }
    candidates
}

/// A test may be worded as a statement, which must not be mistaken for a fact.
pub(super) fn word_question(question: &Question) -> Prose {
    let is_statement = question.refutes.is_some() && !question.text.ends_with('?');
    let text = abridge(&question.text, MAX_QUOTED_CHARS);
    Prose(if is_statement { format!("Check whether: {text}") } else { text })
}

/// What the chosen answer means for the hypothesis. `None` unless the question is a test.
pub(super) fn find_result(
    state: &State,
    question: &Question,
    is_chosen: impl Fn(&Answer) -> bool,
) -> Option<String> {
    let position = question.answers.iter().rposition(is_chosen)?;
    list_verdicts(state, question.id).into_iter().nth(position)
}

fn describe_answer(context: &ViewContext<'_>, question: &Question, answer: &Answer) -> FeedEntry {
    let state = context.state;
    let news = quote(context, question.id.into(), &answer.text, &answer.evidence, &answer.stamp);
    // The question's own stream may have changed since, and an answer in words comes from none.
    let source = answer.evidence.first().and_then(|id| state.evidence.get(id));
    let deed = source.map_or_else(
        || "answered".to_owned(),
        |source| format!("answered in {}", context.stream_link(&source.stream).name),
    );
    let anchor = format!("answer-{}", answer.stamp.seq);
    let mut entry = FeedEntry::new(context.attribution(&answer.stamp), anchor, &deed, news.into());
    entry.question = Some(word_question(question));
    entry.remarks.extend(find_result(state, question, |other| other.stamp == answer.stamp));
    entry
}

fn describe_prediction(
    context: &ViewContext<'_>,
    prediction: &Prediction,
    stamp: &Stamp,
) -> FeedEntry {
    let state = context.state;
    let scored = score_of(state, prediction);
    let text = format!("Expected: {}", state.describe_prediction(prediction));
    let evidence = scored.map_or(&[][..], |scored| &scored.evidence);
    let news = News {
        reason: Prose(
            scored.map(|score| abridge(&score.why, MAX_QUOTED_CHARS)).unwrap_or_default(),
        ),
        ..quote(context, prediction.id.into(), &text, evidence, &prediction.sealed)
    };
    let deed = if scored.is_some() { "recorded a test's outcome" } else { "added a test" };
    let result = match scored.map(|scored| scored.score) {
        None => "Test: pending",
        Some(Score::Hit) => "Test: matched",
        Some(Score::Miss) => "Test: missed",
        Some(Score::NotDecidable) => "Test: inconclusive",
    };
    let anchor = prediction.id.to_string();
    let mut entry = FeedEntry::new(context.attribution(stamp), anchor, deed, news.into());
    entry.remarks.push(result.to_owned());
    entry
}

/// The text with its evidence, and a warning if either has lost its basis since it was `written`.
fn quote(
    context: &ViewContext<'_>,
    item: AnyId,
    text: &str,
    evidence: &[EvidenceId],
    written: &Stamp,
) -> News {
    let state = context.state;
    let in_text: Vec<AnyId> = citations(text).into_iter().map(|(id, _)| id).collect();
    let attached = evidence.iter().copied().map(AnyId::from);
    let sources: Vec<AnyId> = attached.filter(|id| !in_text.contains(id)).collect();
    let stood_then =
        |id: &&AnyId| state.retraction_of(**id).is_none_or(|later| later.stamp.seq > written.seq);
    let relied_on = in_text.iter().chain(&sources).filter(stood_then);
    let cites: Vec<Cite> =
        relied_on.map(|id| Cite { id: *id, line: None, how: CitationKind::RestsOn }).collect();
    let lost = context.impact.for_citations(state, &cites);
    let warning = lost.map(|lost| name_items(state, &lost.describe()));
    News { sources, warning, ..News::new(item, text) }
}
