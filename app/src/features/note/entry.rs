//! One row of the running note.

use crate::layout::claims::render_author;
use crate::ui::cautions::render_retraction_flag;
use crate::ui::chip::{Chip, chip_list, id_chip};
use crate::ui::dialog::dialog_button;
use crate::ui::icon::Icon;
use crate::ui::item::retraction::{render_retraction, render_retraction_warning};
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::numbers::checked_prose;
use crate::ui::page::PageContext;
use crate::ui::prose::{InlineProse, Prose};
use crate::ui::status::{Tone, notice, status};
use crate::ui::time::short_time;
use ledger::id::{AnyId, FindingId};
use ledger::model::event::Score;
use ledger::view::chip::Chips;
use ledger::view::note::{Author, NoteEntry, PassView};
use ledger::view::note_feed::{NoteRow, folded_text};
use leptos::prelude::*;

/// What each finding was used for. Provided as context, because a note entry has no field for it.
#[derive(Clone, Copy)]
pub(super) struct Verdicts(pub(super) Memo<Vec<(FindingId, String)>>);

pub(super) fn render_row(
    page: PageContext,
    row: NoteRow,
    chips: Signal<Chips>,
    can_write: bool,
    is_expanded: bool,
    is_unread: Memo<bool>,
) -> AnyView {
    let anchor = row.anchor();
    let (header, body) = match row {
        NoteRow::Pass(pass) => return render_pass(anchor, pass, chips),
        NoteRow::Entry(entry) => (
            render_byline(page, &entry, chips, can_write),
            render_body(*entry, chips, can_write, is_expanded),
        ),
        NoteRow::Prediction { id, at, text, score } => (
            view! { {short_time(at)} {id_chip(id)} {render_score(score)} }.into_any(),
            view! { <Prose text chips/> }.into_any(),
        ),
    };
    let mark =
        move || is_unread.get().then(|| view! { <span class="sr-only unread-mark">"New"</span> });
    view! {
        <article id=anchor class="note-entry">
            {mark}
            <header class="cluster meta">{header}</header>
            {body}
        </article>
    }
    .into_any()
}

fn render_pass(anchor: String, pass: PassView, chips: Signal<Chips>) -> AnyView {
    let title = match pass.number {
        0 => "Before pass 1".to_owned(),
        number => format!("Pass {number}: {}", pass.title),
    };
    let summary = pass.ended.map(|(at, texts)| {
        let parts = ["Conclusions", "Retracted", "Next"]
            .into_iter()
            .zip(texts)
            .filter(|(_, text)| !text.0.is_empty())
            .map(|(title, text)| view! { <h3>{title}</h3> {checked_prose(text, &[], chips)} });
        view! {
            <details class="note-entry pass-summary">
                <summary class="meta">"Pass summary"</summary>
                <p class="meta">{short_time(at)}</p>
                {parts.collect_view()}
            </details>
        }
    });
    view! { <div id=anchor class="group-header"><h2>{title}</h2></div> {summary} }.into_any()
}

fn render_score(score: Option<Score>) -> AnyView {
    match score {
        None => status(Tone::Neutral, Icon::Clock, "Prediction"),
        Some(Score::Hit) => status(Tone::Success, Icon::Ok, "Prediction matched"),
        Some(Score::Miss) => status(Tone::Danger, Icon::No, "Prediction missed"),
        Some(Score::NotDecidable) => status(Tone::Unknown, Icon::Ask, "Prediction inconclusive"),
    }
}

fn render_byline(
    page: PageContext,
    entry: &NoteEntry,
    chips: Signal<Chips>,
    can_write: bool,
) -> AnyView {
    let id = entry.id;
    let author = match id {
        AnyId::FindingId(finding) => Some(render_author(finding)),
        _ => None,
    };
    let mut byline = match &entry.voice {
        Author::Stream(stream) => format!(" · {}", stream.name),
        Author::Person(person) if person.agent => format!("{} (agent)", person.name),
        Author::Person(person) => person.name.clone(),
    };
    if entry.versions > 1 {
        byline.push_str(" · edited");
    }
    let url = page.path(&id.to_string());
    let mut items =
        vec![MenuItem::link("Comments and history", url.clone()), MenuItem::copy_link(url)];
    match id {
        _ if !can_write || entry.fallen.is_some() => {}
        AnyId::ParagraphId(_) => items.insert(0, MenuItem::item_dialog("Edit", "edit-note", id)),
        _ => {
            items.insert(0, MenuItem::item_dialog("Edit", "amend", id));
            items.push(MenuItem::item_dialog("Dispute", "dispute-finding", id));
            items.push(MenuItem::item_dialog("Retract…", "retract", id).danger());
        }
    }
    view! {
        {short_time(entry.at)}
        <Chip id chips/>
        <span class="grow truncate">{author} {byline}</span>
        {menu(&format!("Actions for {id}"), items)}
    }
    .into_any()
}

fn render_verdict(id: FindingId) -> Option<AnyView> {
    let Verdicts(verdicts) = use_context()?;
    let verdict = move || {
        let (_, verdict) = verdicts.read().iter().find(|(other, _)| *other == id)?.clone();
        Some(view! { <p class="meta"><b>{verdict}</b></p> })
    };
    Some(verdict.into_any())
}

fn render_body(
    entry: NoteEntry,
    chips: Signal<Chips>,
    can_write: bool,
    is_expanded: bool,
) -> AnyView {
    let folded = folded_text(&entry).filter(|_| !is_expanded);
    let NoteEntry { id, text, .. } = entry;
    let mut parts = Vec::new();
    let mut dispute = None;
    if let AnyId::FindingId(finding) = id {
        dispute = entry.fallen.is_none().then(|| render_retraction_flag(finding));
        parts.extend(render_verdict(finding));
    }
    parts.push(match entry.fallen {
        Some(retraction) => view! {
            <p class="prose"><s><InlineProse text chips/></s></p>
            {render_retraction(retraction, chips)}
        }
        .into_any(),
        None => match folded {
            None => checked_prose(text, &[id], chips),
            Some(start) => view! {
                <div class="folded">
                    {checked_prose(start, &[id], chips)}
                    <details><summary class="meta">"Details"</summary> {checked_prose(text, &[id], chips)}</details>
                </div>
            }
            .into_any(),
        },
    });
    parts.extend(
        entry.marked.map(|warning| render_retraction_warning(id, warning, chips).into_any()),
    );
    parts.extend(dispute);
    if !entry.sharpened.is_empty() {
        parts.push(notice(
            Tone::Neutral,
            view! { "Since amended: " {chip_list(entry.sharpened, chips)} },
        ));
    }
    if !entry.conflict.is_empty() {
        let label = if can_write { "Resolve conflict" } else { "Compare versions" };
        let link = dialog_button(label, "", "edit-note", &[("item", &id.to_string())]);
        parts.push(notice(Tone::Warning, view! { "Edited by several people at once. " {link} }));
    }
    parts.extend(entry.comments.into_iter().map(|comment| {
        let (author, text) = (comment.by.by.name, comment.text);
        view! { <p class="note-comment"><b>{author}</b> " " <InlineProse text chips/></p> }
            .into_any()
    }));
    parts.into_any()
}
