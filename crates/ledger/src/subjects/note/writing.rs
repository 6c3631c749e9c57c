//! Decides commands for the impact statement, status summary, passes and paragraphs.

use crate::decide::check::{MAX_PARAGRAPH_CHARS, MAX_TITLE_CHARS};
use crate::decide::{Context, Decision};
use crate::id::ParagraphId;
use crate::model::command::PassEnd;
use crate::model::event::{Cite, NoteEvent};
use crate::model::refusal::Refusal;

pub(crate) fn write_impact(context: &Context<'_>, text: &str) -> Result<Decision, Refusal> {
    let text = context.text("the impact", text, MAX_PARAGRAPH_CHARS)?;
    let current = context.state.impact.last().map(AsRef::as_ref);
    let to_event = |text, cites| NoteEvent::ImpactWritten { text, cites }.into();
    context.replace_summary_text(current, text, to_event)
}

pub(crate) fn write_status_summary(context: &Context<'_>, text: &str) -> Result<Decision, Refusal> {
    let text = context.text("the status summary", text, MAX_PARAGRAPH_CHARS)?;
    let current = context.state.stand.last().map(AsRef::as_ref);
    let to_event = |text, cites| NoteEvent::StatusWritten { text, cites }.into();
    context.replace_summary_text(current, text, to_event)
}

pub(crate) fn start_pass(context: &Context<'_>, title: &str) -> Result<Decision, Refusal> {
    let title = context.text("the title of the pass", title, MAX_TITLE_CHARS)?;
    Ok(NoteEvent::PassStarted { pass: context.state.current_pass().saturating_add(1), title }
        .into())
}

/// A pass can be ended only once.
pub(crate) fn end_pass(context: &Context<'_>, end: &PassEnd) -> Result<Decision, Refusal> {
    let Some(current) = context.state.passes.last() else {
        return Err(context.missing("no pass was started", "Start one, or write a status summary."));
    };
    if let Some(ended) = &current.ended {
        let why = format!("pass {} ended on {} UTC", current.number, ended.stamp.at.day_time());
        return Err(context.conflict(why, "Start the next pass."));
    }
    let believed = context.text("the current understanding", &end.believed, MAX_PARAGRAPH_CHARS)?;
    let retracted =
        context.optional_text("the list of retracted claims", &end.fell, MAX_PARAGRAPH_CHARS)?;
    let next = context.optional_text("the list of next steps", &end.next, MAX_PARAGRAPH_CHARS)?;
    let mut cites: Vec<Cite> = Vec::new();
    for text in [&believed, &retracted, &next] {
        for cite in context.resolve_citations(text)? {
            if !cites.contains(&cite) {
                cites.push(cite);
            }
        }
    }
    Ok(NoteEvent::PassEnded { pass: current.number, believed, fell: retracted, next, cites }.into())
}

pub(crate) fn write_paragraph(context: &Context<'_>, text: &str) -> Result<Decision, Refusal> {
    let text = context.text("the paragraph", text, MAX_PARAGRAPH_CHARS)?;
    let cites = context.resolve_citations(&text)?;
    let paragraph = ParagraphId::next(&context.state.paragraphs);
    Ok(NoteEvent::ParagraphWritten { paragraph, pass: context.state.current_pass(), text, cites }
        .into())
}

/// Accepts outdated bases. The paragraph is then in conflict and both texts are kept.
pub(crate) fn revise_paragraph(
    context: &Context<'_>,
    paragraph: ParagraphId,
    bases: &[u64],
    text: &str,
) -> Result<Decision, Refusal> {
    let existing = context.paragraph(paragraph)?;
    context.require_active(paragraph)?;
    let text = context.text("the paragraph", text, MAX_PARAGRAPH_CHARS)?;
    if bases.is_empty()
        || !bases
            .iter()
            .all(|base| existing.versions.iter().any(|version| version.stamp.seq == *base))
    {
        let why = "the edit is not based on a version of this paragraph";
        return Err(context.invalid(why, "Reload the note and save again; your text is kept."));
    }
    let edited = existing.versions.iter().filter(|version| bases.contains(&version.stamp.seq));
    let before: Vec<Cite> = edited.flat_map(|version| version.cites.iter().copied()).collect();
    let mut cites = context.resolve_edit(&before, &text)?;
    cites.retain(|cite| cite.id != paragraph.into());
    let unchanged = existing.heads == bases
        && existing.versions.last().is_some_and(|latest| {
            existing.heads == [latest.stamp.seq] && latest.text == text && latest.cites == cites
        });
    if unchanged {
        return Ok(Decision::default());
    }
    Ok(NoteEvent::ParagraphRevised { paragraph, bases: bases.to_vec(), text, cites }.into())
}
