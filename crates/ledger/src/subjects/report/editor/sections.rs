//! Decides the changes within one section of the post-mortem.

use super::limits::check_report_size;
use super::outline::{change_entry, find_entry};
use super::suggestions::keep_conflicting_text;
use crate::decide::check::{MAX_PARAGRAPH_CHARS, MAX_TITLE_CHARS};
use crate::decide::{Context, Decision};
use crate::model::authoring::{
    FigureChoice, FigureSlot, PastBelief, RowChoice, SectionEdits, SectionKey,
};
use crate::model::event::{Event, ReportEvent};
use crate::model::refusal::Refusal;
use crate::text::figure::{Figure, check_figures, find_figures};

pub(super) fn write(
    context: &Context<'_>,
    key: &SectionKey,
    text: &str,
    base: Option<u64>,
    basis: &str,
) -> Result<Decision, Refusal> {
    // A colleague may have removed the section meanwhile, and the text must not vanish with it.
    let mut events = change_entry(context, key, |entry| entry.is_removed = false)?;
    let text = read_text(context, text)?;
    if is_conflict(context, key, &text, base) {
        return keep_conflicting_text(context, key, text);
    }
    events.extend(set_text(context, key, &text, basis)?);
    Ok(Decision { events, hint: None })
}

/// Whether somebody has typed another text than `text` since the event `base`.
pub(super) fn is_conflict(
    context: &Context<'_>,
    key: &SectionKey,
    text: &str,
    base: Option<u64>,
) -> bool {
    let current = context.state.read_section_edits(key);
    is_written_since(&current, base) && current.text.as_deref() != Some(text)
}

pub(super) fn set_text(
    context: &Context<'_>,
    key: &SectionKey,
    text: &str,
    basis: &str,
) -> Result<Vec<Event>, Refusal> {
    let text = read_text(context, text)?;
    check_report_size(context, key, &text)?;
    let mut edits = context.state.read_section_edits(key);
    edits.basis = context.optional_text("the basis", basis, MAX_TITLE_CHARS)?;
    if edits.text.as_ref() != Some(&text) {
        edits.text = Some(text);
        edits.written_at = context.state.seq + 1;
    }
    Ok(save(context, edits))
}

/// Checks the length, the citations and the figures of a section's Markdown.
pub(super) fn read_text(context: &Context<'_>, typed: &str) -> Result<String, Refusal> {
    // Browsers send each line ending as two characters.
    let text = typed.replace("\r\n", "\n").trim().to_owned();
    let length = text.chars().count();
    if length > MAX_PARAGRAPH_CHARS {
        let why = format!(
            "the section has {length} characters, at most {MAX_PARAGRAPH_CHARS} are allowed"
        );
        return Err(context.invalid(why, "Move a part of it into another section."));
    }
    check_figures(&text)
        .map_err(|why| context.invalid(why, "Correct the figure, or remove it."))?;
    let mut subjects = find_figures(&text).into_iter().map(|found| found.figure.subject);
    if let Some(unknown) = subjects.find(|id| !context.state.has(*id)) {
        return Err(context.not_found(unknown));
    }
    context.resolve_citations(&text)?;
    Ok(text)
}

pub(super) fn restore(
    context: &Context<'_>,
    key: &SectionKey,
    base: Option<u64>,
) -> Result<Vec<Event>, Refusal> {
    require_section(context, key)?;
    require_seen(context, key, base)?;
    Ok(save(context, SectionEdits::new(key.clone())))
}

/// Refuses to replace a text that was typed after the event `base`.
pub(super) fn require_seen(
    context: &Context<'_>,
    key: &SectionKey,
    base: Option<u64>,
) -> Result<(), Refusal> {
    if is_written_since(&context.state.read_section_edits(key), base) {
        return Err(refuse_as_changed(context, key));
    }
    Ok(())
}

fn is_written_since(edits: &SectionEdits, base: Option<u64>) -> bool {
    edits.text.is_some() && base.is_some_and(|base| base < edits.written_at)
}

pub(super) fn refuse_as_changed(context: &Context<'_>, key: &SectionKey) -> Refusal {
    let why = format!("“{}” has changed meanwhile", context.state.name_section(key));
    context.conflict(why, "Read its new text, then try again.")
}

pub(super) fn show_row(
    context: &Context<'_>,
    row: &str,
    is_shown: bool,
) -> Result<Vec<Event>, Refusal> {
    let row = context.text("the row", row, MAX_TITLE_CHARS)?;
    let mut edits = context.state.read_section_edits(&SectionKey::TIMELINE.into());
    match edits.rows.iter_mut().find(|choice| choice.row == row) {
        Some(choice) => choice.is_shown = is_shown,
        None => edits.rows.push(RowChoice { row, is_shown }),
    }
    Ok(save(context, edits))
}

pub(super) fn change_figure(
    context: &Context<'_>,
    key: &SectionKey,
    slot: &FigureSlot,
    figure: &str,
) -> Result<Vec<Event>, Refusal> {
    require_section(context, key)?;
    let figure = read_text(context, figure)?;
    if !figure.is_empty() && Figure::parse(&figure).is_none() {
        return Err(context.invalid("that is not a figure", "Write it as ![Caption](E-7)."));
    }
    let mut edits = context.state.read_section_edits(key);
    match *slot {
        FigureSlot::Generated(replaces) if edits.text.is_none() || key.has_live_table() => {
            edits.figures.retain(|choice| !choice.applies_to(key, replaces));
            edits.figures.push(FigureChoice { replaces, figure });
            Ok(save(context, edits))
        }
        FigureSlot::Typed { position, written_at } if written_at == edits.written_at => {
            let mut text = edits.text.unwrap_or_default();
            let found = find_figures(&text).into_iter().nth(position);
            let found = found.ok_or_else(|| refuse_as_changed(context, key))?;
            text.replace_range(found.range, &figure);
            set_text(context, key, &text, &edits.basis)
        }
        _ => Err(refuse_as_changed(context, key)),
    }
}

pub(super) fn keep_as_past_belief(
    context: &Context<'_>,
    key: &SectionKey,
    belief: PastBelief,
) -> Result<Vec<Event>, Refusal> {
    find_entry(context, key)?;
    if let Some(claim) = belief.retracted.iter().find(|id| !context.state.is_retracted(**id)) {
        return Err(context.invalid(format!("{claim} is not retracted"), "Reload the page."));
    }
    let mut edits = context.state.read_section_edits(key);
    edits.past_beliefs.retain(|earlier| earlier.sentence != belief.sentence);
    edits.past_beliefs.push(belief);
    Ok(save(context, edits))
}

/// An appendix counts too, because its figures can be changed.
fn require_section(context: &Context<'_>, key: &SectionKey) -> Result<(), Refusal> {
    if key.find_appendix().is_some() { Ok(()) } else { find_entry(context, key).map(drop) }
}

fn save(context: &Context<'_>, edits: SectionEdits) -> Vec<Event> {
    if edits == context.state.read_section_edits(&edits.key) {
        Vec::new()
    } else if edits.is_empty() {
        vec![ReportEvent::SectionRestored { section: edits.key }.into()]
    } else {
        vec![ReportEvent::SectionEdited { edits }.into()]
    }
}
