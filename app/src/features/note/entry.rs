//! One row of the running note, as the overview and the wall show it.

use crate::format::hour_and_minute;
use crate::ui::appearance;
use crate::ui::cautions::{render_retraction_flag, render_supplier, render_unverified_zero};
use crate::ui::chip::{Chip, chip_list, named_item};
use crate::ui::dialog::dialog_button;
use crate::ui::icon::Icon;
use crate::ui::item::retraction::{render_lost_basis, render_reaffirm_link, render_retraction};
use crate::ui::item::reversal::render_review_link;
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::numbers::checked_prose;
use crate::ui::page::PageContext;
use crate::ui::prose::InlineProse;
use crate::ui::status::{Tone, notice, status};
use crate::ui::time::{format_local, short_time};
use evidence::time::{Micros, Zone};
use ledger::id::AnyId;
use ledger::text::Prose;
use leptos::prelude::*;
use views::chip::Chips;
use views::note::{NoteEntry, PassView};
use views::note_feed::{Content, FeedEntry, News, Written};
use views::parts::{Attribution, ItemLink};

/// Where an entry is shown, which decides its controls.
#[derive(Clone, Copy)]
pub(super) enum Placement {
    Note {
        can_write: bool,
        is_expanded: bool,
    },
    /// Without controls, and without headings for the days.
    Wall,
}

impl Placement {
    fn has_controls(self) -> bool {
        matches!(self, Self::Note { .. })
    }

    fn can_write(self) -> bool {
        matches!(self, Self::Note { can_write: true, .. })
    }
}

/// The content of an element of the class `note-entry`.
pub(super) fn render_entry(
    page: PageContext,
    entry: FeedEntry,
    chips: Signal<Chips>,
    placement: Placement,
) -> AnyView {
    let FeedEntry { recorded, deed, question, content, remarks, .. } = entry;
    let (edits, actions) = match &content {
        Content::Written(written) => {
            let render = || render_menu(page, &written.entry, placement.can_write());
            (describe_edits(&written.entry), placement.has_controls().then(render))
        }
        Content::News(_) => (String::new(), None),
    };
    let question = question.map(|text| {
        view! { <span class="note-question"><InlineProse text chips/></span> " " }.into_any()
    });
    let remarks = (!remarks.is_empty())
        .then(|| view! { <p class="meta note-verdict">{remarks.join(" · ")}</p> }.into_any());
    let body = match content {
        Content::Written(written) => {
            render_written(page, *written, question, remarks, chips, placement)
        }
        Content::News(news) => render_news(page, *news, question, remarks, chips, placement),
    };
    let byline = render_byline(recorded, &deed, edits, placement);
    view! { <header class="cluster">{byline} {actions}</header> {body} }.into_any()
}

pub(super) fn render_pass(anchor: String, pass: PassView, chips: Signal<Chips>) -> AnyView {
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

/// The heading above the entry gives the day.
fn render_clock(at: Micros) -> AnyView {
    let title =
        format_local(at, Zone::day_time).unwrap_or_else(|| format!("{} UTC", at.day_time()));
    view! { <time datetime=at.rfc3339() title=title>{hour_and_minute(at)}</time> }.into_any()
}

fn render_byline(
    recorded: Attribution,
    deed: &str,
    edits: String,
    placement: Placement,
) -> AnyView {
    let Attribution { by, at } = recorded;
    // The name of an agent that joined by a link already says so.
    let kind = if by.agent && !by.by_link { " (agent)" } else { "" };
    let space = if deed.is_empty() { "" } else { " " };
    let words = format!("{kind}{space}{deed} at ");
    let time = if placement.has_controls() { render_clock(at) } else { short_time(at) };
    view! { <p class="meta grow"><b>{by.name}</b> {words} {time} {edits}</p> }.into_any()
}

fn describe_edits(entry: &NoteEntry) -> String {
    match entry.versions {
        ..=1 => String::new(),
        _ if entry.editors.is_empty() => ", edited".to_owned(),
        _ => format!(", edited by {}", entry.editors.join(" and ")),
    }
}

fn render_menu(page: PageContext, entry: &NoteEntry, can_write: bool) -> AnyView {
    let id = entry.id;
    let url = page.path(&id.to_string());
    let mut items =
        vec![MenuItem::link("Comments and history", url.clone()), MenuItem::copy_link(url)];
    if can_write && entry.fallen.is_none() {
        if matches!(id, AnyId::ParagraphId(_)) {
            items.insert(0, MenuItem::item_dialog("Edit", "edit-note", id));
        } else {
            items.insert(0, MenuItem::item_dialog("Edit", "amend", id));
            items.push(MenuItem::item_dialog("Dispute", "dispute-finding", id));
        }
        items.push(MenuItem::item_dialog("Retract…", "retract", id).danger());
    }
    let subject = if id.is_shown() { id.to_string() } else { "this note".to_owned() };
    menu(&format!("Actions for {subject}"), items)
}

fn render_inline(text: Prose, is_struck: bool, chips: Signal<Chips>) -> AnyView {
    let text = view! { <InlineProse text chips/> }.into_any();
    if is_struck { view! { <s>{text}</s> }.into_any() } else { text }
}

fn render_warning(text: &str) -> AnyView {
    status(Tone::Warning, Icon::Warn, text)
}

fn render_news(
    page: PageContext,
    news: News,
    question: Option<AnyView>,
    remarks: Option<AnyView>,
    chips: Signal<Chips>,
    placement: Placement,
) -> AnyView {
    let News { item, text, is_struck, reason, sources, verdict, warning, review } = news;
    let mut words = vec![question.into_any(), render_inline(text, is_struck, chips)];
    if item.is_shown() {
        words.push(view! { " " <Chip id=item chips/> }.into_any());
    }
    if !reason.0.is_empty() {
        words.push(view! { " " {render_inline(reason, false, chips)} }.into_any());
    }
    let mut parts =
        vec![view! { <p class="prose">{words} " " {chip_list(sources, chips)}</p> }.into_any()];
    parts.extend(verdict.map(|verdict| {
        let (tone, symbol) = appearance::of_action(verdict.status);
        status(tone, symbol, &verdict.label)
    }));
    parts.extend(remarks);
    parts.extend(warning.as_deref().map(render_warning));
    parts.extend((!is_struck).then(|| render_retraction_flag(item)));
    let review = review.filter(|_| placement.has_controls());
    parts.extend(review.map(|link| render_review_link(page, link)));
    parts.into_any()
}

fn render_written(
    page: PageContext,
    written: Written,
    question: Option<AnyView>,
    remarks: Option<AnyView>,
    chips: Signal<Chips>,
    placement: Placement,
) -> AnyView {
    let Written { entry, folded, objections } = written;
    let NoteEntry { id, text, .. } = entry;
    let folded = folded.filter(|_| !matches!(placement, Placement::Note { is_expanded: true, .. }));
    // A note is seldom cited, so only a finding shows its ID.
    let mark = id.is_shown().then(|| view! { " " <Chip id chips/> });
    let mut parts = match entry.fallen {
        Some(retraction) => {
            let text = render_inline(folded.unwrap_or(text), true, chips);
            vec![
                view! { <p class="prose">{question} {text} {mark}</p> }.into_any(),
                render_retraction(retraction, chips).into_any(),
            ]
        }
        None => {
            let is_folded = folded.is_some();
            let details = (is_folded && placement.has_controls()).then(|| {
                let whole = checked_prose(text.clone(), &[id], chips);
                view! { <details><summary class="meta">"Details"</summary> {whole}</details> }
            });
            let class = if is_folded { "note-text folded" } else { "note-text" };
            let start = checked_prose(folded.unwrap_or(text), &[id], chips);
            vec![
                view! { <div class=class>{question} {start} {mark} {details}</div> }.into_any(),
                render_retraction_flag(id),
            ]
        }
    };
    parts.extend(entry.marked.map(|warning| {
        let confirm = placement.can_write().then(|| render_reaffirm_link(&[id], "link"));
        render_lost_basis(warning, confirm.into_any(), chips)
    }));
    parts.push(render_unverified_zero(id));
    parts.extend(render_supplier(id));
    parts.extend(remarks);
    parts.extend(objections.into_iter().map(|link| render_objection(page, &link)));
    if !entry.sharpened.is_empty() {
        let amended = entry.sharpened.into_iter().map(|id| view! { " " {named_item(id, chips)} });
        parts.push(notice(Tone::Neutral, view! { "Since amended:" {amended.collect_view()} }));
    }
    if !entry.conflict.is_empty() {
        let label = if placement.can_write() { "Resolve conflict" } else { "Compare versions" };
        let render = || dialog_button(label, "", "edit-note", &[("item", &id.to_string())]);
        let link = placement.has_controls().then(render);
        parts.push(notice(Tone::Warning, view! { "Edited by several people at once. " {link} }));
    }
    parts.extend(entry.comments.into_iter().map(|comment| {
        let (author, text) = (comment.by.by.name, comment.text);
        view! { <p class="note-comment"><b>{author}</b> " " <InlineProse text chips/></p> }
            .into_any()
    }));
    parts.into_any()
}

fn render_objection(page: PageContext, link: &ItemLink) -> AnyView {
    let item = link.item.to_string();
    let url = page.path(&item);
    view! { <a class="note-contradiction" href=url data-item=item>{render_warning(&link.label)}</a> }
        .into_any()
}
