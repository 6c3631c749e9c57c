//! One row of the running note.

use super::feed::Row;
use crate::format::hour_and_minute;
use crate::layout::claims::render_author;
use crate::ui::cautions::{render_retraction_flag, render_supplier, render_unverified_zero};
use crate::ui::chip::{Chip, id_chip, named_item};
use crate::ui::dialog::dialog_button;
use crate::ui::icon::Icon;
use crate::ui::item::retraction::{render_retraction, render_retraction_warning};
use crate::ui::item::reversal::{render_reversal, render_reversal_status};
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::numbers::checked_prose;
use crate::ui::page::PageContext;
use crate::ui::prose::{InlineProse, Prose};
use crate::ui::status::{Tone, notice, status};
use crate::ui::time::{format_local, short_time};
use evidence::time::{Micros, Zone};
use ledger::id::{AnyId, FindingId};
use ledger::model::event::Score;
use leptos::prelude::*;
use views::chip::Chips;
use views::contradiction::ContradictionRow;
use views::note::{Author, NoteEntry, PassView};
use views::note_feed::{NoteRow, folded_text};
use views::reversal::Reversal;

/// Provided as context, because a note entry has no fields for these.
#[derive(Clone, Copy)]
pub(super) struct Remarks {
    /// What each finding was used for.
    pub(super) verdicts: Memo<Vec<(FindingId, String)>>,
    /// Those that nobody has explained.
    pub(super) contradictions: Memo<Vec<ContradictionRow>>,
}

pub(super) fn render_row(
    page: PageContext,
    row: Row,
    chips: Signal<Chips>,
    can_write: bool,
    is_expanded: bool,
    is_unread: Memo<bool>,
) -> AnyView {
    let anchor = row.anchor();
    let (header, body) = match row {
        Row::Reversal(reversal) => {
            (render_reversal_byline(&reversal), render_reversal(page, *reversal, chips))
        }
        Row::Note(NoteRow::Pass(pass)) => return render_pass(anchor, pass, chips),
        Row::Note(NoteRow::Entry(entry)) => (
            render_byline(page, &entry, can_write),
            render_body(page, *entry, chips, can_write, is_expanded),
        ),
        Row::Note(NoteRow::Prediction { id, at, text, score }) => (
            view! { {render_score(score)} <span class="meta">"at " {render_clock(at)}</span> }
                .into_any(),
            view! { <div class="note-text"><Prose text chips/> " " {id_chip(id)}</div> }.into_any(),
        ),
    };
    let mark =
        move || is_unread.get().then(|| view! { <span class="sr-only unread-mark">"New"</span> });
    view! {
        <article id=anchor class="note-entry">
            {mark}
            <header class="cluster">{header}</header>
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
            .map(|(title, text)| view! { <h4>{title}</h4> {checked_prose(text, &[], chips)} });
        view! {
            <details class="note-entry pass-summary">
                <summary class="meta">"Pass summary"</summary>
                <p class="meta">{short_time(at)}</p>
                {parts.collect_view()}
            </details>
        }
    });
    view! { <div id=anchor class="group-header"><h3>{title}</h3></div> {summary} }.into_any()
}

fn render_score(score: Option<Score>) -> AnyView {
    match score {
        None => status(Tone::Neutral, Icon::Clock, "Test: pending"),
        Some(Score::Hit) => status(Tone::Success, Icon::Ok, "Test: matched"),
        Some(Score::Miss) => status(Tone::Danger, Icon::No, "Test: missed"),
        Some(Score::NotDecidable) => status(Tone::Unknown, Icon::Ask, "Test: inconclusive"),
    }
}

/// The heading above the entry gives the day.
fn render_clock(at: Micros) -> AnyView {
    let title =
        format_local(at, Zone::day_time).unwrap_or_else(|| format!("{} UTC", at.day_time()));
    view! { <time datetime=at.rfc3339() title=title>{hour_and_minute(at)}</time> }.into_any()
}

fn render_reversal_byline(reversal: &Reversal) -> AnyView {
    let person = &reversal.recorded.by;
    // The name of an agent that joined by a link already says so.
    let kind = if person.agent && !person.by_link { " (agent)" } else { "" };
    let byline = format!("by {}{kind} at ", person.name);
    view! {
        {render_reversal_status(reversal)} " "
        <span class="meta">{byline} {render_clock(reversal.recorded.at)}</span>
    }
    .into_any()
}

fn render_byline(page: PageContext, entry: &NoteEntry, can_write: bool) -> AnyView {
    let id = entry.id;
    let author = match id {
        AnyId::FindingId(finding) => Some(render_author(finding)),
        _ => None,
    };
    let (name, place) = match &entry.voice {
        Author::Stream(stream) => (None, format!("in {} at ", stream.name)),
        Author::Person(person) if person.agent => (Some(person.name.clone()), "(agent) at ".into()),
        Author::Person(person) => (Some(person.name.clone()), "at ".into()),
    };
    let edited = (entry.versions > 1).then_some(", edited");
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
    let subject = if id.is_shown() { id.to_string() } else { "this note".to_owned() };
    view! {
        <p class="grow">
            <b>{author} {name}</b> " " <span class="meta">{place} {render_clock(entry.at)} {edited}</span>
        </p>
        {menu(&format!("Actions for {subject}"), items)}
    }
    .into_any()
}

/// What the finding was used for, and a link to each open contradiction or dispute about it.
fn render_remarks(page: PageContext, id: FindingId) -> Option<AnyView> {
    let Remarks { verdicts, contradictions } = use_context()?;
    let verdict = move || {
        let (_, verdict) = verdicts.read().iter().find(|(other, _)| *other == id)?.clone();
        Some(view! { <p class="meta note-verdict">{verdict}</p> })
    };
    let render_link = move |row: &ContradictionRow| {
        let text = match row.sides.len() {
            1 => "Nobody has settled this dispute yet.",
            _ => "Nobody has explained this contradiction yet.",
        };
        let (url, item) = (page.path(&row.id.to_string()), row.id.to_string());
        view! { <a class="note-contradiction" href=url data-item=item>{status(Tone::Warning, Icon::Warn, text)}</a> }
    };
    let links = move || {
        let is_about = |row: &&ContradictionRow| row.sides.iter().any(|side| side.id == id.into());
        contradictions.read().iter().filter(is_about).map(render_link).collect_view()
    };
    Some(view! { {verdict} {links} }.into_any())
}

fn render_body(
    page: PageContext,
    entry: NoteEntry,
    chips: Signal<Chips>,
    can_write: bool,
    is_expanded: bool,
) -> AnyView {
    let folded = folded_text(&entry).filter(|_| !is_expanded);
    let NoteEntry { id, text, .. } = entry;
    let finding = match id {
        AnyId::FindingId(finding) => Some(finding),
        _ => None,
    };
    let dispute = finding.filter(|_| entry.fallen.is_none()).map(render_retraction_flag);
    // A note is seldom cited, so only a finding shows its ID.
    let mark = finding.map(|id| view! { " " <Chip id chips/> });
    let mut parts = vec![match entry.fallen {
        Some(retraction) => view! {
            <p class="prose"><s><InlineProse text chips/></s> {mark}</p>
            {render_retraction(retraction, chips)}
        }
        .into_any(),
        None => match folded {
            None => view! { <div class="note-text">{checked_prose(text, &[id], chips)} {mark}</div> }
                .into_any(),
            Some(start) => view! {
                <div class="note-text folded">
                    {checked_prose(start, &[id], chips)} {mark}
                    <details><summary class="meta">"Details"</summary> {checked_prose(text, &[id], chips)}</details>
                </div>
            }
            .into_any(),
        },
    }];
    parts.extend(
        entry.marked.map(|warning| render_retraction_warning(id, warning, chips).into_any()),
    );
    parts.push(render_unverified_zero(id));
    parts.extend(dispute);
    parts.extend(finding.and_then(render_supplier));
    parts.extend(finding.and_then(|finding| render_remarks(page, finding)));
    if !entry.sharpened.is_empty() {
        let amended = entry.sharpened.into_iter().map(|id| view! { " " {named_item(id, chips)} });
        parts.push(notice(Tone::Neutral, view! { "Since amended:" {amended.collect_view()} }));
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
