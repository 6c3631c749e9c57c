//! An entry of the running note, with its earlier versions.

use crate::ui::cautions::render_unverified_zero;
use crate::ui::dialog::dialog_button;
use crate::ui::item::context::can_write;
use crate::ui::item::details::{Properties, render_cited_by, render_section};
use crate::ui::item::retraction::{render_retraction, render_retraction_warning};
use crate::ui::list::CollectView;
use crate::ui::numbers::checked_prose;
use crate::ui::prose::{InlineProse, Prose};
use crate::ui::status::{Tone, notice};
use crate::ui::time::short_time;
use ledger::id::Slug;
use leptos::prelude::*;
use views::chip::Chips;
use views::note::{Author, ParagraphPage, VersionView};

pub(crate) fn render_note(page: ParagraphPage, chips: Signal<Chips>) -> AnyView {
    let (id, entry) = (page.entry.id, page.entry);
    let author = match entry.voice {
        Author::Person(person) => person.name,
        Author::Stream(stream) => stream.name,
    };
    let mut list = Properties::default();
    list.add("Author", author);
    list.add("Edited by", entry.editors.join(", "));
    list.add_time("Written", entry.at);
    if page.pass > 0 {
        list.add("Pass", page.pass.to_string());
    }
    let conflict = (!entry.conflict.is_empty()).then(|| {
        notice(Tone::Warning, "Two people edited this note at once. Edit it to merge them.")
    });
    let controls = (can_write() && entry.fallen.is_none()).then(|| {
        [("Edit", "edit-note"), ("Retract", "retract")]
            .map(|(label, name)| dialog_button(label, "button", name, &[("item", &id.to_string())]))
    });
    let text = if entry.fallen.is_some() {
        view! { <p class="prose"><s><InlineProse text=entry.text chips/></s></p> }.into_any()
    } else {
        checked_prose(entry.text, &[], chips)
    };
    let url = use_context::<Slug>().map(|slug| format!("/i/{slug}#{id}"));
    let versions = (page.versions.len() > 1).then(|| render_versions(page.versions, chips));
    view! {
        <div class="stack">
            {conflict}
            {text}
            {render_unverified_zero(id)}
            {entry.fallen.map(|retraction| render_retraction(retraction, chips))}
            {entry.marked.map(|warning| render_retraction_warning(id, warning, chips))}
            {list.render()}
            <div class="cluster">{controls} <a class="button" href=url>"Show in the note"</a></div>
        </div>
        {versions}
        {render_cited_by(page.cited_by, chips)}
    }
    .into_any()
}

fn render_versions(versions: Vec<VersionView>, chips: Signal<Chips>) -> AnyView {
    let rows = versions.into_iter().rev().map(|VersionView { by, at, text, .. }| {
        view! {
            <details>
                <summary class="link">{by.name} " " {short_time(at)}</summary>
                <Prose text chips/>
            </details>
        }
    });
    render_section("Versions", rows.collect_view())
}
