//! Finds what has overtaken a summary text or a pending action.
//!
//! A text rests on the items that it cites. It is stale if one of them depends on a retracted
//! claim, or if one of these happened after it was written:
//!
//! | Cited item | Event |
//! |---|---|
//! | Hypothesis | It was ruled out, superseded or marked as only a trigger. If the text calls it ruled out: it was reopened |
//! | Finding, or a hypothesis that it supports | It was disputed, and still is |
//! | Dispute | It was settled |
//! | Action | It was declined, or it is pending and its own basis was overtaken |
//! | Action, in a status or impact | Also: the impact began again after it |
//! | Action, in a next step | Also: it was done, or the decision that the text asks for was made |
//! | Question, in a next step | It was answered or closed, or the hypothesis that it tests was overtaken |
//!
//! A status or impact that calls a hypothesis leading is also stale once a root cause is marked.
//!
//! For example, `Leading hypothesis: the disk is full (H-2).` is written at 04:05, and a test rules
//! H-2 out at 04:12. The warning is `H-2 was ruled out on 10 Sep 04:12 UTC.` The same text written
//! at 04:15 gets none, and neither does `H-2 is ruled out.` at any time.
//!
//! `later` adds the events that overtake a text whatever it cites.

mod later;

pub use later::check_live_summary;

use crate::id::AnyId;
use crate::model::event::{CitationKind, Cite};
use crate::model::state::{Action, AuthoredText, Hypothesis, Question, Stamp, State};
use crate::rules::retraction_impact::RetractionImpact;
use crate::rules::{
    find_reopening, is_candidate, leading_hypothesis, list_disputes_of, list_links, root_cause,
    ruled_out_at,
};
use serde::{Deserialize, Serialize};

/// After one of these words, "ruled out" is not asserted.
const HEDGES: [&str; 7] = ["not", "cannot", "never", "be", "if", "unless", "until"];
/// A next step that names an action after one of these words says what follows that action.
const PRECONDITIONS: [&str; 3] = ["after", "once", "when"];

/// Why each text of the summary is out of date, in plain sentences. `None` if it is not.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StaleSummary {
    pub impact: Option<String>,
    pub status: Option<String>,
    pub next_step: Option<String>,
}

/// The purpose of a text. Only a plan is overtaken by being carried out.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    Report,
    Plan,
}

/// Something that happened to an item which a text rests on.
#[derive(PartialEq, Eq)]
pub struct Invalidation<'a> {
    pub item: AnyId,
    /// Completes "H-2 was …".
    verb: &'static str,
    pub stamp: &'a Stamp,
}

impl Invalidation<'_> {
    /// Such as `H-2 was ruled out`.
    pub(crate) fn state_fact(&self) -> String {
        format!("{} was {}", self.item, self.verb)
    }

    pub fn describe(&self) -> String {
        format!("{} on {} UTC.", self.state_fact(), self.stamp.at.short())
    }
}

pub fn check_summary(state: &State) -> StaleSummary {
    let check = |written: Option<&AuthoredText>, purpose| {
        let written = written?;
        let retracted = describe_retractions(state, written);
        join_warnings(&list_invalidations(state, written, purpose), retracted)
    };
    StaleSummary {
        impact: check(state.impact.last().map(AsRef::as_ref), Purpose::Report),
        status: check(state.stand.last().map(AsRef::as_ref), Purpose::Report),
        next_step: check(state.next_step(), Purpose::Plan),
    }
}

/// Why a pending action should be reconsidered, in plain sentences. Whoever edits, approves or
/// reaffirms it after a hypothesis was ruled out has reconsidered it.
pub fn check_action(state: &State, action: &Action) -> Option<String> {
    if !is_pending(action) {
        return None;
    }
    let warning = RetractionImpact::of(state).for_item(action.id.into());
    let retracted = warning.map(|warning| format!("{}.", warning.describe()));
    join_warnings(&list_action_invalidations(state, action), retracted)
}

fn join_warnings(invalidations: &[Invalidation<'_>], retracted: Option<String>) -> Option<String> {
    let sentences: Vec<String> =
        invalidations.iter().map(Invalidation::describe).chain(retracted).collect();
    if sentences.is_empty() { None } else { Some(sentences.join(" ")) }
}

/// A warning about the retracted claims that a text depends on. A claim that the text only
/// mentions is left out if it was already retracted when the text was written.
pub fn describe_retractions(state: &State, written: &AuthoredText) -> Option<String> {
    let mut warning = RetractionImpact::of(state).for_citations(state, &written.cites)?;
    warning.falls.retain(|dependency| {
        let mut mentioned = written.cites.iter().filter(|cite| cite.how == CitationKind::Mentions);
        let is_named = mentioned.any(|cite| cite.id == dependency.claim);
        let retraction = state.retraction_of(dependency.claim);
        !(is_named && retraction.is_some_and(|earlier| earlier.stamp.seq < written.stamp.seq))
    });
    if warning.falls.is_empty() { None } else { Some(format!("{}.", warning.describe())) }
}

/// What happened to the cited items after the text was written, apart from retractions.
pub fn list_invalidations<'a>(
    state: &'a State,
    written: &AuthoredText,
    purpose: Purpose,
) -> Vec<Invalidation<'a>> {
    let mut invalidations = Vec::new();
    let mut candidates = list_cited_invalidations(state, &written.cites, &written.text, purpose);
    if purpose == Purpose::Report && calls_leading(&written.text) {
        candidates
            .extend(find_root_cause_mark(state).or_else(|| find_new_leader(state, &written.cites)));
    }
    for invalidation in candidates {
        if invalidation.stamp.seq > written.stamp.seq && !invalidations.contains(&invalidation) {
            invalidations.push(invalidation);
        }
    }
    invalidations
}

/// What happened to the basis of a pending action since someone last vouched for it.
pub fn list_action_invalidations<'a>(state: &'a State, action: &Action) -> Vec<Invalidation<'a>> {
    let id = AnyId::from(action.id);
    let edits = state.edits.get(&id).into_iter().flatten().map(|(stamp, _)| stamp.seq);
    let affirmations = state.affirmed.get(&id).into_iter().flatten();
    let vouched = edits
        .chain(affirmations.map(|affirmation| affirmation.stamp.seq))
        .chain(action.decided.iter().map(|(stamp, ..)| stamp.seq))
        .fold(action.proposed.seq, u64::max);
    let mut invalidations = Vec::new();
    for cite in &action.cites {
        if let AnyId::HypothesisId(id) = cite.id
            && let Some(hypothesis) = state.hypotheses.get(&id)
        {
            invalidations.extend(check_hypothesis(state, hypothesis, &action.text));
        }
    }
    invalidations.retain(|invalidation| invalidation.stamp.seq > vouched);
    invalidations
}

fn list_cited_invalidations<'a>(
    state: &'a State,
    cites: &[Cite],
    text: &str,
    purpose: Purpose,
) -> Vec<Invalidation<'a>> {
    let mut invalidations = Vec::new();
    for cite in cites {
        invalidations.extend(list_disputes_of(state, cite.id).map(|dispute| Invalidation {
            item: dispute.finding.into(),
            verb: "disputed",
            stamp: &dispute.contradiction.noted,
        }));
        match cite.id {
            AnyId::ContradictionId(id) => {
                let cited = state.contradictions.get(&id);
                let dispute = cited.filter(|found| found.disputed_finding().is_some());
                let Some(end) = dispute.and_then(|found| found.explained.as_ref()) else {
                    continue;
                };
                invalidations.push(Invalidation {
                    item: cite.id,
                    verb: "settled",
                    stamp: &end.stamp,
                });
            }
            AnyId::HypothesisId(id) => {
                let Some(hypothesis) = state.hypotheses.get(&id) else { continue };
                invalidations.extend(check_hypothesis(state, hypothesis, text));
            }
            AnyId::ActionId(id) => {
                let Some(action) = state.actions.get(&id) else { continue };
                invalidations.extend(check_progress(action, text, purpose));
                invalidations
                    .extend(check_relapse(state, action).filter(|_| purpose == Purpose::Report));
                if is_pending(action) {
                    invalidations.extend(list_action_invalidations(state, action));
                }
            }
            AnyId::QuestionId(id) if purpose == Purpose::Plan => {
                let Some(question) = state.questions.get(&id) else { continue };
                invalidations.extend(check_question(state, question));
            }
            _ => {}
        }
    }
    invalidations
}

/// How a hypothesis left the competition for the cause, unless it was retracted.
pub fn find_elimination<'a>(
    state: &'a State,
    hypothesis: &'a Hypothesis,
) -> Option<Invalidation<'a>> {
    let item = AnyId::from(hypothesis.id);
    if let Some(stamp) = ruled_out_at(state, hypothesis) {
        return Some(Invalidation { item, verb: "ruled out", stamp });
    }
    if let Some((stamp, _)) = &hypothesis.demoted {
        return Some(Invalidation { item, verb: "marked as only a trigger", stamp });
    }
    let successor = hypothesis.superseded.as_ref()?;
    Some(Invalidation { item, verb: "superseded", stamp: &successor.stamp })
}

fn find_root_cause_mark(state: &State) -> Option<Invalidation<'_>> {
    let hypothesis = root_cause(state)?;
    let (stamp, _) = hypothesis.cause.as_ref()?;
    Some(Invalidation { item: hypothesis.id.into(), verb: "marked as the root cause", stamp })
}

/// The leading hypothesis, if it has overtaken a cited one that is still a candidate. Its newest
/// finding or test result dates that.
fn find_new_leader<'a>(state: &'a State, cites: &[Cite]) -> Option<Invalidation<'a>> {
    let is_cited = |found: &Hypothesis| {
        let mut cited = cites.iter().map(|cite| cite.id);
        cited.any(|id| matches!(id, AnyId::HypothesisId(id) if state.find_survivor(id) == found.id))
    };
    let leader = leading_hypothesis(state)?;
    let names_rival =
        state.hypotheses.values().any(|rival| is_cited(rival) && is_candidate(state, rival));
    if is_cited(leader) || !names_rival || state.is_first_edition() {
        return None;
    }
    let results = leader.refuters.iter().flat_map(|test| &test.looks).map(|result| &result.stamp);
    let links = list_links(state, leader.id).map(|link| link.stamp);
    let stamp = results.chain(links).max_by_key(|stamp| stamp.seq)?;
    Some(Invalidation { item: leader.id.into(), verb: "in the lead", stamp })
}

fn check_hypothesis<'a>(
    state: &'a State,
    hypothesis: &'a Hypothesis,
    text: &str,
) -> Option<Invalidation<'a>> {
    let item = AnyId::from(hypothesis.id);
    let survivor = state.hypotheses.get(&state.find_survivor(hypothesis.id))?;
    if !calls_ruled_out(text, item) {
        return find_elimination(state, survivor);
    }
    let reopening = find_reopening(state, survivor)?;
    Some(Invalidation { item, verb: "reopened", stamp: &reopening.stamp })
}

/// Finds a further onset after the action, which shows that the action's effect did not last.
fn check_relapse<'a>(state: &'a State, action: &Action) -> Option<Invalidation<'a>> {
    let done = action.done.as_ref()?.at;
    let later = state.timeline_entries().filter(|entry| entry.occurred.at > done);
    let mut onsets = later.filter(|entry| state.is_further_onset(entry.id));
    let onset = onsets.find(|entry| !state.is_retracted(entry.id))?;
    Some(Invalidation {
        item: action.id.into(),
        verb: "followed by another outage, as recorded",
        stamp: &onset.recorded,
    })
}

fn check_progress<'a>(
    action: &'a Action,
    text: &str,
    purpose: Purpose,
) -> Option<Invalidation<'a>> {
    let item = AnyId::from(action.id);
    let is_called_for = purpose == Purpose::Plan && !is_precondition(text, item);
    match (&action.done, &action.decided) {
        (Some(done), _) if is_called_for => {
            Some(Invalidation { item, verb: "done", stamp: &done.recorded })
        }
        (None, Some((stamp, false, _))) => Some(Invalidation { item, verb: "declined", stamp }),
        (None, Some((stamp, true, _))) if is_called_for && asks_for_decision(text) => {
            Some(Invalidation { item, verb: "approved", stamp })
        }
        _ => None,
    }
}

fn check_question<'a>(state: &'a State, question: &'a Question) -> Option<Invalidation<'a>> {
    let item = AnyId::from(question.id);
    let disputed = state.dispute(question.id).map_or(0, |dispute| dispute.stamp.seq);
    if let Some(answer) = question.answers.iter().find(|answer| answer.stamp.seq > disputed) {
        return Some(Invalidation { item, verb: "answered", stamp: &answer.stamp });
    }
    if let Some((stamp, ..)) = &question.closed {
        return Some(Invalidation { item, verb: "closed", stamp });
    }
    find_elimination(state, state.hypotheses.get(&question.refutes?)?)
}

pub(crate) fn is_pending(action: &Action) -> bool {
    action.done.is_none() && !matches!(action.decided, Some((_, false, _)))
}

/// Whether a clause of `text` says that `item` is ruled out, as `H-1 and H-2 are ruled out` does.
/// In `H-1 is ruled out and H-2 leads`, the words apply only to H-1, which precedes them.
fn calls_ruled_out(text: &str, item: AnyId) -> bool {
    text.split(['.', ',', ';', '\n']).any(|clause| {
        let words = split_words(clause);
        let verb = words.windows(2).position(|pair| pair == ["ruled", "out"]);
        let (Some(verb), Some(name)) = (verb, find_word(&words, item)) else { return false };
        let before = || words.iter().take(verb);
        let is_hedged =
            before().any(|word| HEDGES.contains(&word.as_str()) || word.ends_with("n't"));
        let has_subject = before().any(|word| word.starts_with("h-"));
        !is_hedged && (name < verb || !has_subject)
    })
}

/// Whether the text ranks hypotheses, as `Leading hypothesis: …` and `H-2 leads` do. `H-2 leads to
/// timeouts` does not.
fn calls_leading(text: &str) -> bool {
    let owned = split_words(text);
    let words: Vec<&str> = owned.iter().map(String::as_str).collect();
    words.windows(2).enumerate().any(|(index, pair)| {
        let is_ranking = match pair {
            ["leading", "hypothesis" | "explanation"] | ["is", "leading"] => true,
            [subject, "leads"] => subject.starts_with("h-"),
            _ => false,
        };
        is_ranking && words.get(index + 2) != Some(&"to")
    })
}

fn is_precondition(text: &str, item: AnyId) -> bool {
    let words = split_words(text);
    let before = find_word(&words, item).and_then(|index| words.get(index.checked_sub(1)?));
    before.is_some_and(|word| PRECONDITIONS.contains(&word.as_str()))
}

fn asks_for_decision(text: &str) -> bool {
    split_words(text).iter().any(|word| ["decide", "decides", "approve"].contains(&word.as_str()))
}

/// In lower case. An ID stays one word.
fn split_words(text: &str) -> Vec<String> {
    let words = text.split(|letter: char| !letter.is_alphanumeric() && !"-'".contains(letter));
    words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}

fn find_word(words: &[String], item: AnyId) -> Option<usize> {
    let name = item.to_string().to_lowercase();
    words.iter().position(|word| *word == name)
}
