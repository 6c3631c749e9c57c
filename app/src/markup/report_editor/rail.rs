//! The lists beside the sheet: its outline, and what the report does not use.

use super::{Sheet, is_in_outline, name_section};
use crate::markup::html::{Html, html};
use crate::markup::report_screen::SheetForm;
use crate::ui::icon::Icon;
use ledger::model::authoring::SectionKey;
use ledger::model::event::Part;

pub(super) fn draw_outline(sheet: Sheet<'_>) -> Html {
    html! {
        @for section in sheet.list_shown() {
            li {
                a class="grow" href={ "#draft-" (section.key) } { (name_section(section)) }
                @if !section.flags.is_empty() || section.changed_record.is_some() {
                    span class="status warning" { span class=(Icon::Warn.class()) {} "Check" }
                } @else if section.suggestions.iter().any(|open| !open.suggestion.is_replaced) {
                    span class="status info" { span class=(Icon::Edit.class()) {} "Suggestion" }
                } @else if !section.has_content {
                    span class="meta" { "Empty" }
                } @else if let Some(stamp) = sheet.state.find_last_writing(&section.key) {
                    span class="meta" { "By " (sheet.name(&stamp.by)) }
                } @else if !section.is_written && is_in_outline(section) {
                    span class="meta" { "Follows the record" }
                }
            }
        }
    }
}

/// The hidden link opens the form that takes an item if the author has not edited any section yet.
pub(super) fn draw_unused(sheet: Sheet<'_>) -> Html {
    let narrative = SectionKey::of_part(Part::WhatHappened);
    let mut sections = sheet.draft.sections.iter();
    let is_removed = sections.any(|section| section.key == narrative && section.is_removed);
    let form = if is_removed { SheetForm::Add(None) } else { SheetForm::Write(narrative) };
    html! {
        ul {
            @for item in &sheet.draft.unused {
                li class="row multiline" {
                    p class="grow" {
                        (item.label) " "
                        a class="chip" data-item=(item.id) href={ "/i/" (sheet.slug) "/" (item.id) } { (item.id) }
                    }
                    button type="button" class="link" aria-label={ "Insert " (item.id) }
                        data-insert=(item.markdown) { "Insert" }
                }
            }
        }
        p class="row meta" { "No unused finding, chart or action was found." }
        a class="default-form" href=(form.to_url(sheet.profile)) hidden {}
    }
}
