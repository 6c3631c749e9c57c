//! Decides which sections the post-mortem has, in which order and for whom.

use super::limits::check_report_size;
use crate::decide::Context;
use crate::decide::check::MAX_TITLE_CHARS;
use crate::model::authoring::{Outline, OutlineEntry, SectionKey};
use crate::model::event::{Event, ReportEvent};
use crate::model::refusal::Refusal;
use crate::text::citations;

/// The outline is one event, which this many of the longest headings still fit.
const MAX_ADDED_SECTIONS: usize = 40;

pub(super) fn name_next_section(context: &Context<'_>) -> SectionKey {
    SectionKey::added_at(context.state.seq + 1)
}

pub(super) fn find_entry(context: &Context<'_>, key: &SectionKey) -> Result<OutlineEntry, Refusal> {
    let outline = context.state.read_outline();
    outline.find(key).cloned().ok_or_else(|| {
        let keys: Vec<_> = outline.entries.iter().map(|entry| entry.key.as_str()).collect();
        context.missing(
            format!("the report has no section \"{key}\" that can be written"),
            format!("Choose one of: {}.", keys.join(", ")),
        )
    })
}

/// Returns the heading on one line, or `None` if it is empty.
pub(super) fn read_heading(context: &Context<'_>, typed: &str) -> Result<Option<String>, Refusal> {
    let heading = context.optional_text("the heading", typed, MAX_TITLE_CHARS)?;
    if let Some((id, _)) = citations(&heading).into_iter().find(|(id, _)| context.state.has(*id)) {
        let why = format!("the heading cites {id}, and could not warn of its retraction");
        return Err(context.invalid(why, "Cite it in the section's text."));
    }
    let words: Vec<_> = heading.split_whitespace().collect();
    Ok((!words.is_empty()).then(|| words.join(" ")))
}

pub(super) fn require_heading(context: &Context<'_>, typed: &str) -> Result<String, Refusal> {
    read_heading(context, typed)?
        .ok_or_else(|| context.invalid("the section has no heading", "Write a heading."))
}

pub(super) fn add(
    context: &Context<'_>,
    key: &SectionKey,
    heading: &str,
    before: Option<&SectionKey>,
) -> Result<Vec<Event>, Refusal> {
    let heading = Some(require_heading(context, heading)?);
    let mut outline = context.state.read_outline();
    let added = outline.entries.iter().filter(|entry| entry.key.is_added() && !entry.is_removed);
    if added.count() >= MAX_ADDED_SECTIONS {
        let why = format!("the report already has {MAX_ADDED_SECTIONS} added sections");
        return Err(context.invalid(why, "Remove one, or use headings within a section."));
    }
    outline.insert(OutlineEntry { heading, ..OutlineEntry::new(key.clone()) }, before);
    Ok(save(context, outline))
}

pub(super) fn rename(
    context: &Context<'_>,
    key: &SectionKey,
    heading: &str,
) -> Result<Vec<Event>, Refusal> {
    let heading = if key.is_added() {
        Some(require_heading(context, heading)?)
    } else {
        read_heading(context, heading)?
    };
    change_entry(context, key, |entry| entry.heading = heading)
}

pub(super) fn place(
    context: &Context<'_>,
    key: &SectionKey,
    before: Option<&SectionKey>,
) -> Result<Vec<Event>, Refusal> {
    let entry = find_entry(context, key)?;
    if let Some(before) = before
        && find_entry(context, before)? == entry
    {
        return Ok(Vec::new());
    }
    let mut outline = context.state.read_outline();
    outline.insert(entry, before);
    Ok(save(context, outline))
}

pub(super) fn include(
    context: &Context<'_>,
    key: &SectionKey,
    is_included: bool,
) -> Result<Vec<Event>, Refusal> {
    if let Some(appendix) = key.find_appendix() {
        let mut outline = context.state.read_outline();
        if outline.appendices.contains(&appendix) != is_included {
            outline.appendices.retain(|other| *other != appendix);
            outline.appendices.extend(is_included.then_some(appendix));
        }
        return Ok(save(context, outline));
    }
    if is_included && let Some(text) = context.state.read_section_edits(key).text {
        check_report_size(context, key, &text)?;
    }
    change_entry(context, key, |entry| entry.is_removed = !is_included)
}

pub(super) fn change_entry(
    context: &Context<'_>,
    key: &SectionKey,
    change: impl FnOnce(&mut OutlineEntry),
) -> Result<Vec<Event>, Refusal> {
    find_entry(context, key)?;
    let mut outline = context.state.read_outline();
    if let Some(entry) = outline.entries.iter_mut().find(|entry| entry.key == *key) {
        change(entry);
    }
    Ok(save(context, outline))
}

fn save(context: &Context<'_>, outline: Outline) -> Vec<Event> {
    let is_changed = outline != context.state.read_outline();
    is_changed.then(|| ReportEvent::OutlineChanged { outline }.into()).into_iter().collect()
}
