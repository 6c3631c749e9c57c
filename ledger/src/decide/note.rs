//! Decides commands for the impact statement, status summary, passes and paragraphs.

use super::check::{PARAGRAPH, TITLE};
use super::{Case, Decision};
use crate::command::PassEnd;
use crate::event::{Cite, Event};
use crate::id::ParagraphId;
use crate::refusal::{Refusal, RefusalKind};

pub(super) fn write_impact(case: &Case<'_>, text: &str) -> Result<Decision, Refusal> {
    let text = case.text("the impact", text, PARAGRAPH)?;
    let cites = case.cites(&text)?;
    // Compare citations too: saving the same text after a retraction drops that dependency.
    if case.state.impact.last().is_some_and(|latest| latest.text == text && latest.cites == cites) {
        return Ok(Decision::default());
    }
    Ok(Event::ImpactWritten { text, cites }.into())
}

pub(super) fn write_stand(case: &Case<'_>, text: &str) -> Result<Decision, Refusal> {
    let text = case.text("where we stand", text, PARAGRAPH)?;
    let cites = case.cites(&text)?;
    if case.state.stand.last().is_some_and(|latest| latest.text == text && latest.cites == cites) {
        return Ok(Decision::default());
    }
    Ok(Event::StandWritten { text, cites }.into())
}

pub(super) fn start_pass(case: &Case<'_>, title: &str) -> Result<Decision, Refusal> {
    let title = case.text("the title of the pass", title, TITLE)?;
    Ok(Event::PassStarted { pass: case.state.current_pass().saturating_add(1), title }.into())
}

/// A pass can be ended only once.
pub(super) fn end_pass(case: &Case<'_>, end: &PassEnd) -> Result<Decision, Refusal> {
    let Some(current) = case.state.passes.last() else {
        return Err(case.refuse(RefusalKind::Missing, "no pass was started", "Start one, or write where we stand."));
    };
    if let Some(ended) = &current.ended {
        let why = format!("pass {} ended on {} UTC", current.number, ended.stamp.at.day_time());
        return Err(case.refuse(RefusalKind::Conflict, why, "Start the next pass."));
    }
    let believed = case.text("what is believed now", &end.believed, PARAGRAPH)?;
    let fell = case.optional_text("what fell", &end.fell, PARAGRAPH)?;
    let next = case.optional_text("what is next", &end.next, PARAGRAPH)?;
    let mut cites: Vec<Cite> = Vec::new();
    for text in [&believed, &fell, &next] {
        for cite in case.cites(text)? {
            if !cites.contains(&cite) {
                cites.push(cite);
            }
        }
    }
    Ok(Event::PassEnded { pass: current.number, believed, fell, next, cites }.into())
}

pub(super) fn write_paragraph(case: &Case<'_>, text: &str) -> Result<Decision, Refusal> {
    let text = case.text("the paragraph", text, PARAGRAPH)?;
    let cites = case.cites(&text)?;
    let paragraph = ParagraphId::next(&case.state.paragraphs);
    Ok(Event::ParagraphWritten { paragraph, pass: case.state.current_pass(), text, cites }.into())
}

/// Accepts outdated bases. The paragraph is then in conflict and both texts are kept.
pub(super) fn revise_paragraph(case: &Case<'_>, paragraph: ParagraphId, bases: &[u64], text: &str) -> Result<Decision, Refusal> {
    let known = case.paragraph(paragraph)?;
    let text = case.text("the paragraph", text, PARAGRAPH)?;
    if bases.is_empty() || !bases.iter().all(|base| known.versions.iter().any(|version| version.stamp.seq == *base)) {
        let why = "it does not name versions of this paragraph as what it was written on";
        return Err(case.refuse(RefusalKind::Invalid, why, "Load the paragraph again and save on what it shows; your text is kept."));
    }
    let cites = case.cites(&text)?;
    let unchanged = known.heads == bases
        && known.versions.last().is_some_and(|latest| known.heads == [latest.stamp.seq] && latest.text == text && latest.cites == cites);
    if unchanged {
        return Ok(Decision::default());
    }
    Ok(Event::ParagraphRevised { paragraph, bases: bases.to_vec(), text, cites }.into())
}
