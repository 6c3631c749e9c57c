//! The entries for a hypothesis that is ruled out, reopened or marked as the root cause.
//!
//! A failed test or a finding speaks against a hypothesis until somebody disputes it. Those whose
//! times overlap make one ruling, and the dispute that ends the last of them is the reopening.

use super::{Candidate, Content, FeedEntry, News, tell_reversal};
use crate::context::ViewContext;
use crate::reversal::{MAX_QUOTED_CHARS, RulingOut, describe_ruling, find_ruling};
use ledger::model::event::Observed;
use ledger::model::state::{AuthoredText, Hypothesis, Question, RefuterTest, Stamp, State};
use ledger::rules::{describe_objections, find_flaw, list_links, root_causes};
use ledger::text::abridge;

/// A failed test or a finding that ruled a hypothesis out.
struct Refutation<'a> {
    ruling: RulingOut<'a>,
    /// `None` while it stands.
    dispute: Option<&'a AuthoredText>,
}

pub(super) fn list<'a>(context: &'a ViewContext<'a>) -> Vec<Candidate<'a>> {
    let state = context.state;
    let mut candidates = Vec::new();
    for hypothesis in state.list_hypotheses() {
        if let Some(ruling) = find_ruling(state, hypothesis) {
            let stamp = ruling.stamp;
            let describe = move || Some(tell_ruling(context, hypothesis, &ruling));
            candidates.push(Candidate::new(stamp, describe));
        }
        let mut reopenings: Vec<&AuthoredText> = list_reopenings(hypothesis).collect();
        // A retracted hypothesis is reopened under a new ID, which gets the entry.
        let retraction = state.retraction_of(hypothesis.id);
        reopenings.retain(|reopening| {
            retraction.is_none_or(|later| later.stamp.seq > reopening.stamp.seq)
        });
        for Refutation { ruling, dispute } in list_rulings(state, hypothesis) {
            let Some(dispute) = dispute else { continue };
            if !reopenings.iter().any(|own| is_same_write(own, dispute)) {
                reopenings.push(dispute);
            }
            let stamp = ruling.stamp;
            let describe = move || Some(tell_past_ruling(context, hypothesis, &ruling));
            candidates.push(Candidate::new(stamp, describe));
        }
        for reopening in reopenings {
            let describe = move || Some(tell_reopening(context, hypothesis, reopening));
            candidates.push(Candidate::new(&reopening.stamp, describe));
        }
        if let Some((marked, _)) = &hypothesis.cause {
            let describe = move || Some(tell_cause(context, hypothesis, marked));
            candidates.push(Candidate::new(marked, describe));
        }
    }
    candidates
}

/// Reopening a hypothesis also disputes each of its failed tests, with the same reason.
fn is_same_write(reopening: &AuthoredText, dispute: &AuthoredText) -> bool {
    reopening.stamp.at == dispute.stamp.at && reopening.text == dispute.text
}

/// Oldest first.
fn list_reopenings(hypothesis: &Hypothesis) -> impl Iterator<Item = &AuthoredText> {
    hypothesis.earlier_reopenings.iter().chain(&hypothesis.reopening).map(AsRef::as_ref)
}

/// Each time that the hypothesis was ruled out, as the first refutation with the last dispute.
fn list_rulings<'a>(state: &'a State, hypothesis: &'a Hypothesis) -> Vec<Refutation<'a>> {
    let find_end =
        |found: &Refutation<'_>| found.dispute.map_or(u64::MAX, |dispute| dispute.stamp.seq);
    let mut refutations = list_refutations(state, hypothesis);
    refutations.sort_by_key(|refutation| refutation.ruling.stamp.seq);
    let mut rulings: Vec<Refutation<'a>> = Vec::new();
    for next in refutations {
        match rulings.last_mut().filter(|last| next.ruling.stamp.seq < find_end(last)) {
            Some(last) if find_end(&next) > find_end(last) => last.dispute = next.dispute,
            Some(_) => {}
            None => rulings.push(next),
        }
    }
    rulings
}

/// Leaves out those whose evidence does not count, which the note must not quote as a reason.
fn list_refutations<'a>(state: &'a State, hypothesis: &'a Hypothesis) -> Vec<Refutation<'a>> {
    let mut refutations = Vec::new();
    for link in list_links(state, hypothesis.id) {
        if link.rules_out && find_flaw(state, link.finding).is_none() {
            let first =
                list_reopenings(hypothesis).find(|reopening| reopening.stamp.seq > link.stamp.seq);
            let explanation = format!("{} ({})", link.finding.text, link.finding.id);
            let ruling = RulingOut::new(link.stamp, explanation);
            refutations
                .push(Refutation { ruling, dispute: link.dispute.and(first.or(link.dispute)) });
        }
    }
    for test in &hypothesis.refuters {
        let Some(question) = state.questions.get(&test.question) else { continue };
        let failed = test.looks.iter().filter(|result| result.observed == Observed::Yes);
        for result in failed.filter(|result| result.is_active(state)) {
            let mut disputes = question.earlier_disputes.iter().chain(&question.dispute);
            let dispute =
                disputes.find(|dispute| dispute.stamp.seq > result.stamp.seq).map(AsRef::as_ref);
            let ruling = RulingOut::new(&result.stamp, explain_failure(question, result));
            refutations.push(Refutation { ruling, dispute });
        }
    }
    refutations
}

/// The test's answer has an entry of its own, so this quotes what was looked for and seen.
fn explain_failure(test: &Question, result: &RefuterTest) -> String {
    let source = result.evidence.first().map(|id| format!(" ({id})")).unwrap_or_default();
    format!("It failed the test: {}{source}", test.text)
}

fn tell_ruling(
    context: &ViewContext<'_>,
    hypothesis: &Hypothesis,
    ruling: &RulingOut<'_>,
) -> FeedEntry {
    tell_reversal(describe_ruling(context, hypothesis, ruling))
}

fn tell_past_ruling(
    context: &ViewContext<'_>,
    hypothesis: &Hypothesis,
    ruling: &RulingOut<'_>,
) -> FeedEntry {
    let mut entry = tell_ruling(context, hypothesis, ruling);
    entry.anchor = format!("{}-{}", entry.anchor, ruling.stamp.seq);
    entry.remarks.push("Reopened later".to_owned());
    if let Content::News(news) = &mut entry.content {
        news.is_struck = context.state.is_retracted(hypothesis.id);
    }
    entry
}

fn tell_reopening(
    context: &ViewContext<'_>,
    hypothesis: &Hypothesis,
    reopening: &AuthoredText,
) -> FeedEntry {
    let news = News {
        is_struck: context.state.is_retracted(hypothesis.id),
        reason: reopening.text.as_str().into(),
        ..News::new(hypothesis.id, &abridge(&hypothesis.text, MAX_QUOTED_CHARS))
    };
    let anchor = format!("reopened-{}-{}", hypothesis.id, reopening.stamp.seq);
    FeedEntry::new(context.attribution(&reopening.stamp), anchor, "reopened", news.into())
}

fn tell_cause(context: &ViewContext<'_>, hypothesis: &Hypothesis, marked: &Stamp) -> FeedEntry {
    let (state, id) = (context.state, hypothesis.id);
    let warning = if root_causes(state).iter().any(|cause| cause.id == id) {
        describe_objections(state, hypothesis)
    } else {
        Some("No longer the root cause".to_owned())
    };
    let news =
        News { is_struck: state.is_retracted(id), warning, ..News::new(id, &hypothesis.text) };
    let recorded = context.attribution(marked);
    FeedEntry::new(recorded, format!("root-cause-{id}"), "marked the root cause", news.into())
}
