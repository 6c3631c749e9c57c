//! The menu of each section, and the menu that adds one.

use super::controls::draw_button;
use super::{Sheet, is_in_outline, name_section};
use crate::markup::html::{Html, html};
use crate::markup::report_screen::SheetForm;
use crate::ui::dialog::dialog_url;
use crate::ui::icon::Icon;
use ledger::model::authoring::{ReportEdit, SectionKey};
use ledger::model::event::Profile;
use ledger::rules::root_causes;
use report::draft::{DraftSection, SectionKind};

pub(super) fn draw_tools(sheet: Sheet<'_>, section: &DraftSection) -> Html {
    if section.kind == SectionKind::Suggested || section.is_removed {
        return Html::default();
    }
    let key = &section.key;
    let label = format!("Actions for {}", name_section(section));
    let form = SheetForm::Write(key.clone()).to_url(sheet.profile);
    let remove = ReportEdit::Include { section: key.clone(), is_included: false };
    html! {
        @if is_in_outline(section) {
            a class="icon-button edit-text" href=(form) title="Edit" aria-label={ "Edit " (section.name) } {
                span class=(Icon::Edit.class()) {}
            }
        }
        details class="menu-anchor" aria-label=(label) {
            summary class="icon-button" {
                span class=(Icon::More.class()) {}
                span class="sr-only" { (label) }
            }
            div class="menu" {
                @if is_in_outline(section) {
                    a class="menu-item" href=(form) data-field="heading" { "Rename" }
                    (draw_moves(sheet, key))
                    (draw_audience_item(section))
                    (draw_link("Suggest a change", &SheetForm::Suggest(key.clone()).to_url(sheet.profile)))
                    (draw_record_links(sheet, key))
                }
                @if section.can_restore { (draw_link("Restore the generated text", &link_to_restore(key))) }
                (draw_button("Remove section", "menu-item danger", &[remove]))
            }
        }
    }
}

pub(super) fn link_to_restore(key: &SectionKey) -> String {
    dialog_url("restore-section", &[("section", key.as_str())])
}

/// Each move passes the nearest section that is on the sheet.
fn draw_moves(sheet: Sheet<'_>, key: &SectionKey) -> Html {
    let outline = || sheet.draft.sections.iter().filter(|other| is_in_outline(other));
    let earlier = outline().take_while(|other| other.key != *key);
    let previous = earlier.filter(|other| sheet.shows(other)).last();
    let mut later = outline().skip_while(|other| other.key != *key).skip(1);
    let has_next = later.any(|other| sheet.shows(other));
    let after_next = later.next();
    let move_before = |other: Option<&DraftSection>| ReportEdit::Move {
        section: key.clone(),
        before: other.map(|other| other.key.clone()),
    };
    html! {
        @if previous.is_some() { (draw_item("Move up", move_before(previous))) }
        @if has_next { (draw_item("Move down", move_before(after_next))) }
    }
}

fn draw_audience_item(section: &DraftSection) -> Html {
    let is_shown = !section.is_for_management;
    let text = if is_shown { "Show to management" } else { "Hide from management" };
    draw_item(text, ReportEdit::ShowToManagement { section: section.key.clone(), is_shown })
}

/// The dialogs that change the part of the record from which a section is generated.
fn draw_record_links(sheet: Sheet<'_>, key: &SectionKey) -> Html {
    match key.as_str() {
        SectionKey::IMPACT => draw_link("Edit the times of the impact", &dialog_url("impact", &[])),
        SectionKey::FIX => draw_link("Name the fix", &dialog_url("name-fixes", &[])),
        SectionKey::ROOT_CAUSE => {
            let causes = root_causes(sheet.state);
            html! {
                @for cause in &causes {
                    a class="menu-item" href=(dialog_url("root-cause", &[("item", &cause.id.to_string())])) {
                        "Edit the conclusion" @if causes.len() > 1 { " of " (cause.id) }
                    }
                }
            }
        }
        _ => Html::default(),
    }
}

/// New sections and appendices are for the team, so only its version offers them.
pub(super) fn draw_add_menu(sheet: Sheet<'_>) -> Html {
    let absent = || {
        sheet.draft.sections.iter().filter(|section| section.is_removed || !sheet.shows(section))
    };
    let is_internal = sheet.profile == Profile::Internal;
    html! {
        @if is_internal {
            (draw_link("Empty section", &SheetForm::Add(None).to_url(sheet.profile)))
            @for (position, question) in sheet.draft.questions.iter().enumerate() {
                (draw_link(&question.heading, &SheetForm::Add(Some(position)).to_url(sheet.profile)))
            }
            hr;
        }
        @for section in absent().filter(|section| is_in_outline(section)) {
            (offer_section(sheet, section))
        }
        @if is_internal {
            hr;
            @for appendix in absent().filter(|section| section.kind == SectionKind::Appendix) {
                (draw_item(&name_section(appendix), include(appendix)))
            }
        }
    }
}

fn offer_section(sheet: Sheet<'_>, section: &DraftSection) -> Html {
    let key = section.key.clone();
    match sheet.is_for_audience(section) {
        true if section.is_removed => draw_item(&section.name, include(section)),
        true => draw_link(&section.name, &SheetForm::Write(key).to_url(sheet.profile)),
        false if section.is_shown() => {
            draw_item(&section.name, ReportEdit::ShowToManagement { section: key, is_shown: true })
        }
        false => Html::default(),
    }
}

fn include(section: &DraftSection) -> ReportEdit {
    ReportEdit::Include { section: section.key.clone(), is_included: true }
}

fn draw_item(text: &str, edit: ReportEdit) -> Html {
    draw_button(text, "menu-item", &[edit])
}

fn draw_link(text: &str, url: &str) -> Html {
    html! { a class="menu-item" href=(url) { (text) } }
}
