//! The sheet on which the sections are edited in place.

use super::Editor;
use super::forms::render_form;
use super::presence::render_presence;
use crate::features::post_mortem::export::PREVIEW_ID;
use crate::features::post_mortem::follow_ups::render_follow_up_tools;
use crate::glue;
use crate::markup::html::Html;
use crate::markup::report_screen::{SectionScreen, SheetForm};
use crate::ui::icon::{Icon, icon};
use crate::ui::reactive::{For, effect};
use ledger::model::authoring::SectionKey;
use leptos::html;
use leptos::prelude::*;
use report::pages::PostMortemPage;

pub(crate) fn render_draft(
    editor: Editor,
    page: Memo<PostMortemPage>,
    header: Memo<String>,
) -> AnyView {
    let sheet = NodeRef::<html::Article>::new();
    effect(move |_| sheet.get().map(|sheet| glue::enhance("report-editor", &sheet)));
    let notices = editor.follow(|screen| &screen.notices);
    let closing = editor.follow(|screen| &screen.closing);
    let edit_title = SheetForm::Title.to_url(page.read_untracked().profile);
    let render_sections = move |list: fn(Editor) -> Vec<SectionKey>| {
        let children = move |key| untrack(|| render_section(editor, page, key));
        view! { <For each=move || list(editor) key=SectionKey::clone children/> }.into_any()
    };
    view! {
        {editor.render_edit_form()}
        <div class="draft-notes stack screen-only" inner_html=notices></div>
        <article class="sheet report draft" id=PREVIEW_ID node_ref=sheet>
            <div class="draft-section draft-title" role="group" aria-label="Title and owner">
                <div class="draft-tools screen-only">
                    <a class="icon-button edit-text" href=edit_title title="Edit" aria-label="Edit title and owner">
                        {icon(Icon::Edit)}
                    </a>
                </div>
                <div class="draft-text" inner_html=header></div>
                {render_forms(editor, Box::new(|form| *form == SheetForm::Title))}
            </div>
            {render_sections(list_sections)}
            {render_forms(editor, Box::new(|form| matches!(form, SheetForm::Add(_) | SheetForm::Unasked(_))))}
            {render_sections(list_appendices)}
            <div class="draft-text" inner_html=closing></div>
        </article>
    }
    .into_any()
}

/// A suggested section stays while its form is open, even if a colleague dismisses it.
fn list_sections(editor: Editor) -> Vec<SectionKey> {
    let screen = editor.screen.read();
    let sections = screen.sections.iter().filter(|section| !section.is_appendix);
    let mut keys: Vec<_> = sections.map(|section| section.key.clone()).collect();
    for key in editor.open_forms.read().iter().filter_map(SheetForm::find_section) {
        if !keys.contains(key) {
            keys.push(key.clone());
        }
    }
    keys
}

fn list_appendices(editor: Editor) -> Vec<SectionKey> {
    let screen = editor.screen.read();
    let appendices = screen.sections.iter().filter(|section| section.is_appendix);
    appendices.map(|section| section.key.clone()).collect()
}

fn render_section(editor: Editor, page: Memo<PostMortemPage>, key: SectionKey) -> AnyView {
    let id = format!("draft-{key}");
    let table_tools = match key.as_str() {
        SectionKey::TIMELINE => Some(render_row_choice(editor)),
        SectionKey::FOLLOW_UPS => Some(render_follow_up_tools(page)),
        _ => None,
    };
    let presence = render_presence(editor, Some(key.clone()));
    let key = StoredValue::new(key);
    let section = Memo::new(move |_| {
        editor.screen.read().find_section(&key.read_value()).cloned().unwrap_or_default()
    });
    let follow = move |part: fn(&SectionScreen) -> &Html| {
        Memo::new(move |_| part(&section.read()).as_str().to_owned())
    };
    let is_own = move |form: &SheetForm| form.find_section() == Some(&*key.read_value());
    let is_hidden =
        move || !section.read().is_shown && !editor.open_forms.read().iter().any(is_own);
    let name = move || section.read().name.clone();
    view! {
        <div class="draft-text" inner_html=follow(|section| &section.preceding)></div>
        <div class="draft-section" id=id role="group" aria-label=name hidden=is_hidden>
            <div class="draft-tools screen-only" inner_html=follow(|section| &section.tools)></div>
            {presence}
            {render_forms(editor, Box::new(is_own))}
            <div class="draft-text" inner_html=follow(|section| &section.text)></div>
            {table_tools}
            <div class="draft-notes stack screen-only" inner_html=follow(|section| &section.notes)></div>
        </div>
    }
    .into_any()
}

/// Each form is built once, from what the screen has when it opens.
fn render_forms(editor: Editor, belongs_here: Box<dyn Fn(&SheetForm) -> bool + Send>) -> AnyView {
    let forms = move || {
        let mut forms = editor.open_forms.get();
        forms.retain(&belongs_here);
        forms
    };
    let children = move |form| untrack(|| render_form(editor, form));
    view! { <For each=forms key=SheetForm::clone children/> }.into_any()
}

fn render_row_choice(editor: Editor) -> AnyView {
    view! {
        <div class="table-tools screen-only">
            <details>
                <summary class="link">"Choose rows"</summary>
                <ul inner_html=editor.follow(|screen| &screen.other_rows)></ul>
            </details>
        </div>
    }
    .into_any()
}
