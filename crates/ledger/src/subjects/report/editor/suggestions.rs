//! Decides suggestions for the post-mortem.

use super::limits::check_report_size;
use super::{outline, sections};
use crate::decide::check::MAX_SENTENCE_CHARS;
use crate::decide::{Context, Decision};
use crate::model::actor::ActorKind;
use crate::model::authoring::{SectionKey, SuggestedChange, Suggestion};
use crate::model::event::{Event, ReportEvent};
use crate::model::refusal::Refusal;

pub(super) fn suggest(
    context: &Context<'_>,
    change: SuggestedChange,
) -> Result<Vec<Event>, Refusal> {
    let mut suggestion = read_suggestion(context, change)?;
    let mut events = Vec::new();
    if let Some(earlier) = find_superseded(context, &suggestion) {
        // The new text gets a new key, so that nobody accepts words which they have not read.
        events.push(settle(&earlier.key));
        suggestion.section.clone_from(&earlier.section);
    }
    check_report_size(context, &suggestion.section, &suggestion.text)?;
    events.push(ReportEvent::Suggested { suggestion }.into());
    Ok(events)
}

fn read_suggestion(context: &Context<'_>, change: SuggestedChange) -> Result<Suggestion, Refusal> {
    let text = sections::read_text(context, &change.text)?;
    let remark = context.optional_text("the remark", &change.remark, MAX_SENTENCE_CHARS)?;
    if text.is_empty() && (remark.is_empty() || change.section.is_none()) {
        let next_step = "Give a text, or a remark on an existing section.";
        return Err(context.invalid("the suggestion has no text", next_step));
    }
    let Some(section) = change.section else {
        let before = change.before.unwrap_or_else(|| SectionKey::TIMELINE.into());
        return Ok(Suggestion {
            heading: outline::require_heading(context, &change.heading)?,
            before: Some(outline::find_entry(context, &before)?.key),
            remark,
            ..offer(context, outline::name_next_section(context), text)
        });
    };
    let heading = outline::read_heading(context, &change.heading)?;
    let mut suggestion = Suggestion { remark, ..offer(context, section, text) };
    match find_proposal(context, &suggestion.section) {
        Some(proposal) => {
            suggestion.heading = heading.unwrap_or_else(|| proposal.heading.clone());
            suggestion.before.clone_from(&proposal.before);
        }
        None => {
            outline::find_entry(context, &suggestion.section)?;
            suggestion.heading = heading.unwrap_or_default();
        }
    }
    Ok(suggestion)
}

pub(super) fn offer(context: &Context<'_>, section: SectionKey, text: String) -> Suggestion {
    Suggestion {
        key: (context.state.seq + 1).to_string(),
        section,
        heading: String::new(),
        before: None,
        text,
        remark: String::new(),
        is_replaced: false,
    }
}

pub(super) fn settle(key: &str) -> Event {
    ReportEvent::SuggestionSettled { key: key.to_owned() }.into()
}

pub(super) fn list_open<'a>(context: &Context<'a>) -> impl Iterator<Item = &'a Suggestion> {
    context.state.list_suggestions().into_iter().map(|open| &open.value)
}

/// The open suggestion that would add `section` to the outline.
pub(super) fn find_proposal<'a>(
    context: &Context<'a>,
    section: &SectionKey,
) -> Option<&'a Suggestion> {
    list_open(context).find(|open| open.section == *section && open.before.is_some())
}

/// The text that the same agent offered for the same section before. A person's form starts from the
/// section, so their second suggestion does not contain their first.
fn find_superseded<'a>(context: &Context<'a>, new: &Suggestion) -> Option<&'a Suggestion> {
    if context.permit.actor().nature != ActorKind::Agent {
        return None;
    }
    let open = context.state.list_suggestions().into_iter();
    let own = open.filter(|open| open.stamp.by == context.permit.actor().id);
    own.map(|open| &open.value).find(|old| {
        let are_new_sections = old.before.is_some() && new.before.is_some();
        let is_same = old.section == new.section || are_new_sections && old.heading == new.heading;
        is_same && !old.text.is_empty() && !new.text.is_empty()
    })
}

/// Keeps the later of two texts that were written for one section at the same time.
pub(super) fn keep_conflicting_text(
    context: &Context<'_>,
    section: &SectionKey,
    text: String,
) -> Result<Decision, Refusal> {
    if text.is_empty() {
        return Err(sections::refuse_as_changed(context, section));
    }
    let hint = format!(
        "“{}” was changed while you were writing. Your text is kept beneath it as a suggestion.",
        context.state.name_section(section)
    );
    let suggestion = offer(context, section.clone(), text);
    Ok(Decision { events: vec![ReportEvent::Suggested { suggestion }.into()], hint: Some(hint) })
}

pub(super) fn dismiss(context: &Context<'_>, key: &str) -> Vec<Event> {
    let is_open = list_open(context).any(|open| open.key == key);
    is_open.then(|| settle(key)).into_iter().collect()
}
