//! Draws the editor of the post-mortem. On the sheet, everything that an export lacks has the class
//! `screen-only`, which keeps it out of prints and copies.

mod changed_words;
mod controls;
mod menus;
mod notes;
mod rail;
mod reviews;

pub(crate) use controls::InlineControls;

use super::html::{Html, html};
use super::report_screen::{EditorScreen, FormStart, SectionScreen};
use ledger::id::{ActorId, Slug};
use ledger::model::actor::Names;
use ledger::model::authoring::SectionKey;
use ledger::model::event::Profile;
use ledger::model::state::State;
use report::draft::{DraftSection, ReportDraft, SectionKind};
use services::backend::IncidentSnapshot;
use views::context::find_name;

/// A draft, as it is edited for one audience.
#[derive(Clone, Copy)]
struct Sheet<'a> {
    slug: &'a Slug,
    state: &'a State,
    names: &'a Names,
    viewer: &'a ActorId,
    draft: &'a ReportDraft,
    profile: Profile,
}

impl<'a> Sheet<'a> {
    fn name(self, person: &ActorId) -> String {
        find_name(self.names, person).unwrap_or_else(|| person.0.clone())
    }

    fn is_for_audience(self, section: &DraftSection) -> bool {
        self.profile == Profile::Internal || section.is_for_management
    }

    fn shows(self, section: &DraftSection) -> bool {
        self.is_for_audience(section)
            && (section.is_shown() || notes::ask_for_decision(self.state, section).is_some())
    }

    fn list_shown(self) -> impl Iterator<Item = &'a DraftSection> {
        self.draft.sections.iter().filter(move |section| self.shows(section))
    }
}

pub(crate) fn draw_editor(snapshot: &IncidentSnapshot, draft: &ReportDraft) -> EditorScreen {
    let IncidentSnapshot { frame, state, names, .. } = snapshot;
    let (slug, viewer, profile) = (&frame.slug, &frame.me.actor.id, draft.preview.page.profile);
    let sheet = Sheet { slug, state, names, viewer, draft, profile };
    EditorScreen {
        title: draft.title.clone(),
        owner: draft.owner.clone(),
        notices: reviews::draw_reviews(sheet) + notes::offer_all_suggestions(sheet),
        sections: draft.sections.iter().map(|section| draw_section(sheet, section)).collect(),
        closing: adopt(&draft.closing_html),
        questions: draft.questions.clone(),
        other_rows: controls::draw_other_rows(&draft.other_rows),
        outline: rail::draw_outline(sheet),
        add_menu: menus::draw_add_menu(sheet),
        unused: rail::draw_unused(sheet),
    }
}

/// Accepts a part of the report, in which the ledger has escaped all text.
fn adopt(report_html: &str) -> Html {
    Html::trust(report_html.to_owned())
}

/// Whether the section can be written, renamed and moved.
fn is_in_outline(section: &DraftSection) -> bool {
    !matches!(section.kind, SectionKind::Appendix | SectionKind::Suggested)
}

/// An appendix can have the same name as a section.
fn name_section(section: &DraftSection) -> String {
    match section.kind {
        SectionKind::Appendix => format!("Appendix: {}", section.name),
        _ => section.name.clone(),
    }
}

fn draw_section(sheet: Sheet<'_>, section: &DraftSection) -> SectionScreen {
    let is_shown = sheet.shows(section);
    let has_heading = !matches!(section.kind, SectionKind::Untitled | SectionKind::Suggested);
    SectionScreen {
        key: section.key.clone(),
        name: name_section(section),
        is_shown,
        is_written: section.is_written,
        is_appendix: section.kind == SectionKind::Appendix,
        is_in_outline: is_in_outline(section),
        preceding: adopt(&section.preceding_html),
        tools: html! { @if is_shown { (menus::draw_tools(sheet, section)) } },
        text: html! { @if is_shown { (draw_text(section)) } },
        notes: html! { @if is_shown { (notes::draw_notes(sheet, section)) } },
        hint: describe_form(section),
        start: FormStart {
            heading: if has_heading { section.name.clone() } else { String::new() },
            text: section.source.clone(),
            basis: section.basis.clone(),
            placeholder: section.question.clone().unwrap_or_default(),
        },
        suggestions: section.suggestions.iter().map(|open| open.suggestion.clone()).collect(),
        flagged: section.flags.iter().map(|flag| flag.belief.sentence.clone()).collect(),
    }
}

fn draw_text(section: &DraftSection) -> Html {
    if !section.html.is_empty() {
        return adopt(&section.html);
    }
    let question = match &section.question {
        _ if section.kind == SectionKind::Suggested => "This would be a new section.",
        _ if section.is_removed => "This section was removed.",
        Some(question) => question,
        None => "This section is empty, so it is not printed.",
    };
    html! {
        div class="draft-question screen-only" {
            @match section.kind {
                SectionKind::Row => {
                    dl class="summary-rows" { div { dt { (section.name) } dd { (question) } } }
                }
                SectionKind::Untitled => { p { (section.name) ": " (question) } }
                _ => { h3 class="sheet-heading" { (name_section(section)) } p { (question) } }
            }
        }
    }
}

fn describe_form(section: &DraftSection) -> String {
    let readers = if section.is_removed {
        "This section was removed from the report."
    } else if section.is_for_management {
        "Management sees this section too."
    } else {
        "Only the team sees this section."
    };
    let advice = match section.key.as_str() {
        SectionKey::KEY_FIGURES => " Write one “value | label” on each line.",
        _ if section.key.has_live_table() => " Your text stands above the table.",
        _ if section.has_content && !section.is_written => {
            " Once its text is changed, it no longer follows the record."
        }
        _ => "",
    };
    format!("{readers}{advice}")
}
