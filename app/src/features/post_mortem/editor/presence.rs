//! Tells colleagues which sections this tab has open, and shows theirs.

use super::Editor;
use crate::api::report_editor::share_open_sections;
use crate::features::charts::refresh::reload_when_stale;
use crate::glue;
use crate::markup::report_screen::SheetForm;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::reactive::effect;
use ledger::model::authoring::SectionKey;
use leptos::prelude::*;
use service_types::presence::{OpenSection, PRESENCE_INTERVAL};

/// A hidden tab keeps its sections, because an author often looks something up while writing.
pub(super) fn share_presence(editor: Editor) {
    let (is_due, tab) = (RwSignal::new(false), StoredValue::new(0));
    reload_when_stale(editor.open_elsewhere, is_due, move || {
        let forms = editor.open_forms.get();
        let sections = forms.iter().filter(|form| **form != SheetForm::Title).map(|form| {
            form.find_section()
                .map_or_else(|| SheetForm::Add(None).to_string(), SectionKey::to_string)
        });
        let sections = sections.collect::<Vec<_>>().join(" ");
        let response = share_open_sections(editor.context.slug(), tab.get_value(), sections);
        // Without an answer, the page no longer knows that anybody has a section open.
        async move { Ok(response.await.unwrap_or_default()) }
    });
    let renew = move || {
        if !document().hidden() || !editor.open_forms.read_untracked().is_empty() {
            is_due.set(true);
        }
    };
    effect(move |_| tab.set_value(glue::now_us()));
    effect(move |_| {
        if editor.is_on.get() {
            editor.open_forms.track();
            is_due.set(true);
            if let Ok(timer) = set_interval_with_handle(renew, PRESENCE_INTERVAL) {
                on_cleanup(move || timer.clear());
            }
        }
    });
}

/// Names the colleagues who have the section `only` open, or else any section.
pub(super) fn render_presence(editor: Editor, only: Option<SectionKey>) -> AnyView {
    let sentences = Memo::new(move |_| {
        let (screen, open) = (editor.screen.read(), editor.open_elsewhere.read());
        let describe = |OpenSection { section, colleague }: &OpenSection| {
            let found = section.as_ref().and_then(|key| screen.find_section(key));
            match found {
                Some(found) => format!("{colleague} has “{}” open.", found.name),
                None => format!("{colleague} is writing a new section."),
            }
        };
        let shown = open.iter().filter(|open| only.is_none() || open.section == only);
        shown.map(describe).collect::<Vec<_>>()
    });
    let render = |sentence: String| {
        view! { <p class="draft-presence screen-only">{icon(Icon::Edit)} {sentence}</p> }
    };
    (move || sentences.get().into_iter().map(render).collect_view()).into_any()
}
