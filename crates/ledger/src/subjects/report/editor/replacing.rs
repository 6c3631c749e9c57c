//! Decides the edits that put a text or heading in the place of one from which it did not start. What
//! they replace is kept beneath the section, as a suggestion that puts it back.

use super::suggestions::{find_proposal, keep_conflicting_text, list_open, offer, settle};
use super::{outline, sections};
use crate::decide::{Context, Decision};
use crate::model::authoring::{SectionKey, Suggestion};
use crate::model::event::{Event, ReportEvent};
use crate::model::refusal::Refusal;

/// See [`ReportEdit::WriteReworded`](crate::model::authoring::ReportEdit::WriteReworded).
pub(super) struct Rewording {
    pub section: SectionKey,
    pub suggestion: String,
    pub heading: Option<String>,
    pub text: String,
    pub base: Option<u64>,
    pub basis: String,
}

pub(super) fn accept(
    context: &Context<'_>,
    key: &str,
    reworded: Option<&str>,
    base: Option<u64>,
    basis: &str,
) -> Result<Vec<Event>, Refusal> {
    let Some(suggestion) = list_open(context).find(|open| open.key == key) else {
        let why = "the suggestion has been settled or replaced meanwhile";
        return Err(context.conflict(why, "Read the section again."));
    };
    if suggestion.is_remark() {
        let why = "a remark has no text to accept";
        return Err(context.invalid(why, "Edit the section, and then dismiss the remark."));
    }
    let Suggestion { section, heading, text, .. } = suggestion;
    sections::require_seen(context, section, base)?;
    let heading = Some(heading.as_str()).filter(|heading| !heading.is_empty());
    let text = reworded.or_else(|| Some(text.as_str()).filter(|text| !text.is_empty()));
    let mut events = replace(context, section, text, heading, basis)?;
    events.push(settle(key));
    Ok(events)
}

/// The person's text is saved like any other, whatever has become of the suggestion.
pub(super) fn write_reworded(
    context: &Context<'_>,
    rewording: &Rewording,
) -> Result<Decision, Refusal> {
    let Rewording { section, suggestion, heading, text, base, basis } = rewording;
    let settled =
        list_open(context).find(|open| open.key == *suggestion && open.section == *section);
    let text = sections::read_text(context, text)?;
    let mut decision = if sections::is_conflict(context, section, &text, *base) {
        keep_conflicting_text(context, section, text)?
    } else {
        let suggested = settled.as_ref().map_or("", |open| open.heading.as_str());
        let typed = heading.as_deref().unwrap_or(suggested);
        let is_taken = is_new(context, section) || !typed.is_empty() && typed == suggested;
        let heading = is_taken.then_some(typed);
        Decision { events: replace(context, section, Some(&text), heading, basis)?, hint: None }
    };
    decision.events.extend(settled.map(|open| settle(&open.key)));
    Ok(decision)
}

pub(super) fn rename_from(
    context: &Context<'_>,
    section: &SectionKey,
    seen: &str,
    heading: &str,
) -> Result<Decision, Refusal> {
    let mut events = outline::rename(context, section, heading)?;
    let typed = outline::find_entry(context, section)?.heading;
    let Some(unseen) = typed.filter(|typed| typed != seen && !events.is_empty()) else {
        return Ok(Decision { events, hint: None });
    };
    events.extend(keep_replaced(context, section, None, Some(heading)));
    let hint = format!(
        "The heading became “{unseen}” while you were writing. It is kept beneath the section."
    );
    Ok(Decision { events, hint: Some(hint) })
}

/// Whether the section was suggested, and is not in the outline yet.
fn is_new(context: &Context<'_>, section: &SectionKey) -> bool {
    section.find_added_at().is_some_and(|seq| seq <= context.state.seq)
        && context.state.read_outline().find(section).is_none()
}

/// `None` leaves the text or the heading as it is.
fn replace(
    context: &Context<'_>,
    section: &SectionKey,
    text: Option<&str>,
    heading: Option<&str>,
    basis: &str,
) -> Result<Vec<Event>, Refusal> {
    let mut events = if is_new(context, section) {
        let before = find_proposal(context, section).map_or_else(
            || Some(SectionKey::TIMELINE.into()),
            |proposal| context.state.read_outline().find_successor(proposal),
        );
        outline::add(context, section, heading.unwrap_or_default(), before.as_ref())?
    } else {
        outline::change_entry(context, section, |entry| {
            entry.is_removed = false;
            if let Some(heading) = heading {
                entry.heading = Some(heading.to_owned());
            }
        })?
    };
    if let Some(text) = text {
        events.extend(sections::set_text(context, section, text, basis)?);
    }
    events.extend(keep_replaced(context, section, text, heading));
    Ok(events)
}

/// Keeps the typed text and heading of a section, where they differ from the new ones.
pub(super) fn keep_replaced(
    context: &Context<'_>,
    section: &SectionKey,
    text: Option<&str>,
    heading: Option<&str>,
) -> Option<Event> {
    let find_lost = |old: Option<String>, new: Option<&str>| {
        old.filter(|old| new.is_some_and(|new| new != old)).unwrap_or_default()
    };
    let text = find_lost(context.state.read_section_edits(section).text, text);
    let replaced = Suggestion {
        heading: find_lost(context.state.read_outline().find(section)?.heading.clone(), heading),
        remark: "The section had this until it was replaced.".to_owned(),
        is_replaced: true,
        ..offer(context, section.clone(), text)
    };
    (!replaced.is_remark()).then(|| ReportEvent::Suggested { suggestion: replaced }.into())
}
