//! What waits for an author's decision: retractions, changes of the record and suggestions.

use super::changed_words::mark_changes;
use super::controls::draw_button;
use super::menus::link_to_restore;
use super::{Sheet, adopt, is_in_outline};
use crate::format::count;
use crate::markup::html::{Html, html};
use crate::markup::report_screen::SheetForm;
use crate::ui::dialog::dialog_url;
use crate::ui::icon::Icon;
use crate::ui::status::Tone;
use ledger::model::authoring::{ReportEdit, SectionKey};
use ledger::model::event::{IncidentState, Part};
use ledger::model::publication::section_text;
use ledger::model::state::State;
use ledger::rules::{explanations, root_causes};
use report::draft::{DraftSection, DraftSuggestion, FlaggedSentence};

pub(super) fn draw_notes(sheet: Sheet<'_>, section: &DraftSection) -> Html {
    html! {
        @if let Some(stamp) = sheet.state.find_last_writing(&section.key) {
            p class="meta" { "Last written by " (sheet.name(&stamp.by)) " on " (stamp.at.short()) " UTC" }
        }
        (ask_for_decision(sheet.state, section).unwrap_or_default())
        @for flag in &section.flags { (draw_flag(sheet, section, flag)) }
        @if let Some(record) = &section.changed_record { (draw_changed_record(section, record)) }
        @for open in &section.suggestions {
            @if open.suggestion.is_replaced {
                (draw_replaced(section, open))
            } @else {
                (draw_suggestion(sheet, section, open))
            }
        }
    }
}

/// Asks for the conclusion or the fix, which only a person may give.
pub(super) fn ask_for_decision(state: &State, section: &DraftSection) -> Option<Html> {
    let ask = |text: &str, action: &str, url: String| {
        Some(draw_notice(Tone::Info, html! { p { (text) } a class="link" href=(url) { (action) } }))
    };
    match section.key.as_str() {
        _ if section.is_written || section.is_removed => None,
        SectionKey::ROOT_CAUSE if section_text(state, Part::Hypotheses).is_none() => {
            let mut concluded = root_causes(state);
            concluded.retain(|cause| state.find_conclusion(cause.id).is_some());
            let mut causes = explanations(state).into_iter().map(|cause| cause.id);
            let open = causes.find(|id| concluded.iter().all(|cause| cause.id != *id))?;
            let url = dialog_url("root-cause", &[("item", &open.to_string())]);
            ask("The report does not have your conclusion yet.", "Write the conclusion", url)
        }
        SectionKey::FIX if lacks_fix(state) => {
            let url = dialog_url("name-fixes", &[]);
            ask("Nobody has said which actions fixed it.", "Name the fix", url)
        }
        _ => None,
    }
}

fn lacks_fix(state: &State) -> bool {
    let mut actions = state.actions.values();
    state.incident.as_ref().is_some_and(|incident| incident.state != IncidentState::Investigating)
        && actions.any(|action| action.done.is_some() && !state.is_retracted(action.id))
        && state.find_named_fixes().is_none()
}

fn draw_flag(sheet: Sheet<'_>, section: &DraftSection, flag: &FlaggedSentence) -> Html {
    let FlaggedSentence { belief, reason, .. } = flag;
    let claims: Vec<_> = belief.retracted.iter().map(ToString::to_string).collect();
    let verb = if claims.len() == 1 { "was" } else { "were" };
    let form = SheetForm::Write(section.key.clone()).to_url(sheet.profile);
    let keep =
        ReportEdit::KeepAsPastBelief { section: section.key.clone(), belief: belief.clone() };
    let content = html! {
        p {
            b { (claims.join(", ")) " " (verb) " retracted." } " " (reason)
            br; q { (belief.sentence) }
        }
        a class="link" href=(form) data-find=(belief.sentence) { "Reword" }
        (draw_button("Keep as a past belief", "link", &[keep]))
    };
    draw_notice(Tone::Warning, content)
}

fn draw_changed_record(section: &DraftSection, record: &str) -> Html {
    let subject = if section.key.as_str() == SectionKey::SUMMARY { "root cause" } else { "record" };
    let keep = ReportEdit::Write {
        section: section.key.clone(),
        text: section.source.clone(),
        base: None,
        basis: section.basis.clone(),
    };
    let content = html! {
        p {
            b { "The " (subject) " has changed since this was written." }
            @if record.is_empty() {
                " It now has nothing for this section."
            } @else {
                " It now says:" br; q { (record) }
            }
        }
        (draw_button("Keep my text", "link", &[keep]))
        a class="link" href=(link_to_restore(&section.key)) { "Restore" }
    };
    draw_notice(Tone::Warning, content)
}

fn draw_suggestion(sheet: Sheet<'_>, section: &DraftSection, open: &DraftSuggestion) -> Html {
    let (suggestion, author) = (&open.suggestion, &open.suggested.by);
    let has_text = !suggestion.text.is_empty();
    let label = format!("{} by {}", if has_text { "Suggested" } else { "Remark" }, author.name);
    let symbol = if author.agent { Icon::Agent } else { Icon::Person };
    let effect = match has_text {
        true if open.replaces_typed_text => "Accepting it replaces a text that somebody typed.",
        true => "It is not exported until somebody accepts it.",
        false => "A remark is never exported.",
    };
    let form =
        SheetForm::Reword { section: section.key.clone(), suggestion: suggestion.key.clone() };
    let dismiss = ReportEdit::Dismiss { suggestion: suggestion.key.clone() };
    html! {
        div class="draft-suggestion stack" role="group" aria-label=(label) {
            p class="cluster" {
                span class="status caution info" { span class=(symbol.class()) {} (label) }
                span class="meta" {
                    (effect)
                    @if has_text && section.is_for_management { " Management will see it too." }
                }
            }
            @if !suggestion.remark.is_empty() { p { q { (suggestion.remark) } } }
            (draw_heading(section, open))
            (draw_changes(section, open))
            (adopt(&open.html))
            div class="cluster" {
                @if has_text {
                    (draw_button("Accept", "button", &[accept(section, open)]))
                    a class="button" href=(form.to_url(sheet.profile))
                        data-suggestion=(suggestion.key) data-heading=(suggestion.heading)
                        data-text=(suggestion.text) { "Edit" }
                }
                (draw_button("Dismiss", "button quiet", &[dismiss]))
            }
        }
    }
}

/// Nobody needs to decide on a replaced text, so it takes little room.
fn draw_replaced(section: &DraftSection, open: &DraftSuggestion) -> Html {
    let has_text = !open.suggestion.text.is_empty();
    let label = if has_text { "Replaced text" } else { "Replaced heading" };
    let dismiss = ReportEdit::Dismiss { suggestion: open.suggestion.key.clone() };
    html! {
        div class="draft-suggestion is-replaced stack" role="group" aria-label=(label) {
            div class="cluster" {
                span class="meta grow" { (open.suggested.by.name) " replaced an earlier version." }
                (draw_button("Put back", "link", &[accept(section, open)]))
                (draw_button("Dismiss", "link", &[dismiss]))
            }
            (draw_heading(section, open))
            @if has_text {
                details {
                    summary class="link" { "Show the earlier text" }
                    (draw_changes(section, open))
                    (adopt(&open.html))
                }
            }
        }
    }
}

fn draw_heading(section: &DraftSection, open: &DraftSuggestion) -> Html {
    let heading = &open.suggestion.heading;
    html! { @if !heading.is_empty() && is_in_outline(section) { p { "Heading: " b { (heading) } } } }
}

/// What accepting would change in the section's text, if it has one.
fn draw_changes(section: &DraftSection, open: &DraftSuggestion) -> Html {
    let (old, new) = (&section.source, &open.suggestion.text);
    if old.is_empty() || new.is_empty() {
        return Html::default();
    }
    html! { div class="changed-words" role="group" aria-label="Changes" { (mark_changes(old, new)) } }
}

fn accept(section: &DraftSection, open: &DraftSuggestion) -> ReportEdit {
    let suggestion = open.suggestion.key.clone();
    ReportEdit::Accept { suggestion, text: None, base: None, basis: section.basis.clone() }
}

/// Offers to accept the newest suggested text of each section on the sheet.
pub(super) fn offer_all_suggestions(sheet: Sheet<'_>) -> Html {
    let mut edits = Vec::new();
    let mut replaced = Vec::new();
    let mut has_rivals = false;
    for section in sheet.list_shown() {
        let suggested = section.suggestions.iter().filter(|open| !open.suggestion.is_replaced);
        let mut texts = suggested.filter(|open| !open.suggestion.is_remark());
        let Some(newest) = texts.next_back() else { continue };
        edits.push(accept(section, newest));
        replaced.extend(newest.replaces_typed_text.then_some(section.name.as_str()));
        has_rivals |= texts.next().is_some();
    }
    if edits.is_empty() {
        return Html::default();
    }
    let content = html! {
        p {
            (count(edits.len(), "section has", "sections have")) " a suggested text."
            @if has_rivals { " Where there are several, the newest is accepted." }
            @if !replaced.is_empty() {
                " Accepting replaces what somebody typed in: " (replaced.join(", ")) "."
            }
        }
        (draw_button("Accept all", "button", &edits))
    };
    draw_notice(Tone::Info, content)
}

pub(super) fn draw_notice(tone: Tone, content: Html) -> Html {
    let symbol = tone.icon();
    html! { div class={ "notice " (tone.class()) } { span class=(symbol.class()) {} (content) } }
}
