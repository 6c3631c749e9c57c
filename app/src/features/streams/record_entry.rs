//! One entry of a stream's record: when and who, its kind, its text, and a picture of its result.

use super::record::link_filter;
use crate::features::findings::list::render_claim;
use crate::features::findings::quick_form::CurrentQuestion;
use crate::features::query::history::{render_label, render_outcome, render_refusal};
use crate::features::questions::row::render_question_content;
use crate::format::count;
use crate::ui::chip::{Chip, status_label};
use crate::ui::icon::Icon;
use crate::ui::item::reversal::{render_reversal, render_reversal_status};
use crate::ui::outcome::render_short_outcome;
use crate::ui::page::PageContext;
use crate::ui::prose::InlineProse;
use crate::ui::query_string::with_param;
use crate::ui::status::{Tone, status};
use crate::ui::time::short_time;
use ledger::id::{AnyId, EvidenceId, HypothesisId};
use ledger::text::Prose;
use leptos::prelude::*;
use views::chip::{Chips, ItemStatus};
use views::record::{EntryContent, EntryResult, RecordEntry, RecordFilter};
use views::stream::HistoryRow;

#[derive(Clone, Copy)]
pub(super) struct EntryContext {
    pub(super) page: PageContext,
    pub(super) chips: Signal<Chips>,
    /// The page's query string.
    pub(super) search: Memo<String>,
    /// The result that the page shows.
    pub(super) expanded: Memo<Option<EvidenceId>>,
    pub(super) selected: RwSignal<Option<EvidenceId>>,
}

pub(super) fn render_entry(entry: RecordEntry, context: EntryContext) -> AnyView {
    let RecordEntry { key, recorded, content, result, .. } = entry;
    let is_current = follow_current(&content, context);
    let kind = render_kind(&content);
    let picture = result.clone().map(|result| render_picture(result, context.page));
    let body = render_body(content, result, context);
    view! {
        <li class="row record-entry" id=key aria-current=move || is_current().then_some("true")>
            <p class="meta record-byline">
                {short_time(recorded.at)} " " <span class="record-author">{recorded.by.name}</span>
            </p>
            <div class="record-kind">{kind}</div>
            <div class="record-body">{body}</div>
            {picture}
        </li>
    }
    .into_any()
}

/// Whether the entry is the result that is shown, or the question that is being answered.
fn follow_current(content: &EntryContent, context: EntryContext) -> impl Fn() -> bool + use<> {
    let question = expect_context::<CurrentQuestion>().0;
    let own = match content {
        EntryContent::Query { latest: row, .. } | EntryContent::Attachment(row) => {
            row.id.map(AnyId::from)
        }
        EntryContent::Question(row) => Some(row.id.into()),
        _ => None,
    };
    let expanded = context.expanded;
    move || match own {
        Some(AnyId::EvidenceId(id)) => expanded.get() == Some(id),
        Some(AnyId::QuestionId(id)) => question.get() == Some(id),
        _ => false,
    }
}

fn render_kind(content: &EntryContent) -> AnyView {
    let plain = |symbol, text| status(Tone::Neutral, symbol, text);
    match content {
        EntryContent::Finding(_) => status(Tone::Info, Icon::Flag, "Finding"),
        EntryContent::Reversal(reversal) => render_reversal_status(reversal),
        EntryContent::Hypothesis { .. } => plain(Icon::Flask, "Hypothesis"),
        EntryContent::Question(_) => plain(Icon::Ask, "Question"),
        EntryContent::Attachment(_) => plain(Icon::Clip, "Attachment"),
        EntryContent::UnusedQueries { others: 1.., .. } => plain(Icon::Search, "Queries"),
        _ => plain(Icon::Search, "Query"),
    }
}

fn render_body(
    content: EntryContent,
    result: Option<EntryResult>,
    context: EntryContext,
) -> AnyView {
    let EntryContext { page, chips, search, .. } = context;
    let link_list = move |filter: RecordFilter, text: String| {
        let url = move || format!("{}#record", link_filter(&search.read(), filter));
        view! { <a class="link" href=url>{text}</a> }
    };
    match content {
        EntryContent::Finding(finding) => {
            let source = result.map(|result| render_source(result, context));
            render_claim(*finding, chips, source.into_any(), ().into_any())
        }
        EntryContent::Query { latest, earlier_runs } => {
            let range = latest.query.as_ref().filter(|query| !query.ask.is_tool_call());
            let range = range.map(|query| query.window.text());
            let reruns = latest.id.filter(|_| earlier_runs > 0).map(|id| {
                let runs = count(earlier_runs, "earlier run", "earlier runs");
                link_list(RecordFilter::RunsOf(id), format!("Show {runs}"))
            });
            let detail = view! { <p class="cluster meta"><span>{range}</span> {reruns}</p> };
            render_run(*latest, detail.into_any(), context)
        }
        EntryContent::UnusedQueries { latest, others } => {
            let rest = match others {
                0 => String::new(),
                _ => format!(" or {}", count(others, "other", "others")),
            };
            let sentence = format!("No finding cites this query{rest}. ");
            let link = link_list(RecordFilter::Queries, "Show all queries".to_owned());
            render_run(*latest, view! { <p class="meta">{sentence} {link}</p> }.into_any(), context)
        }
        EntryContent::Attachment(row) => render_run(*row, ().into_any(), context),
        EntryContent::Hypothesis { id, text } => render_hypothesis(id, text, chips),
        EntryContent::Reversal(reversal) => {
            view! { <div class="grow stack tight">{render_reversal(page, *reversal, chips)}</div> }
                .into_any()
        }
        EntryContent::Question(row) => render_question_content(Some(page), *row, chips),
    }
}

/// A link that shows a result of this stream above the record.
fn link_result(id: EvidenceId, label: AnyView, context: EntryContext) -> AnyView {
    let EntryContext { search, selected, .. } = context;
    let url = move || with_param(&search.read(), "e", &id.to_string());
    view! { <a class="record-result" href=url on:click=move |_| selected.set(Some(id))>{label}</a> }
        .into_any()
}

/// The query of a finding, or the name of its attachment.
fn render_source(result: EntryResult, context: EntryContext) -> AnyView {
    let (id, chips) = (result.id, context.chips);
    let label = match result.query.filter(|text| !text.is_empty()) {
        Some(text) => {
            let title = text.clone();
            view! { <code class="truncate" title=title>{text}</code> }.into_any()
        }
        None => {
            let name = move || chips.read().get(&id.into()).map(|chip| chip.text.clone());
            view! { <span class="truncate">{name}</span> }.into_any()
        }
    };
    let label = if result.is_local { link_result(id, label, context) } else { label };
    view! { <div class="record-source">{label}</div> }.into_any()
}

fn render_run(row: HistoryRow, detail: AnyView, context: EntryContext) -> AnyView {
    let (id, chips) = (row.id, context.chips);
    let (refusal, outcome) = (render_refusal(&row), render_outcome(&row));
    let label = move || {
        let label = render_label(&row, chips);
        let is_retracted = id.is_some_and(|id| find_dismissal(id.into(), chips).is_some());
        if is_retracted { view! { <s>{label}</s> }.into_any() } else { label }
    };
    let label = match id {
        Some(id) => link_result(id, label.into_any(), context),
        None => label.into_any(),
    };
    view! {
        <div class="grow run-row record-run">
            <div class="grow">{label} {refusal} {detail}</div>
            {outcome}
            {id.map(|id| view! { <Chip id chips/> })}
        </div>
    }
    .into_any()
}

fn render_hypothesis(id: HypothesisId, text: Prose, chips: Signal<Chips>) -> AnyView {
    let dismissal = Memo::new(move |_| find_dismissal(id.into(), chips));
    let claim = move || {
        let text = view! { <InlineProse text=text.clone() chips/> }.into_any();
        match dismissal.get().and_then(status_label) {
            Some(label) => {
                view! { <s>{text}</s> <span class="meta">{format!(" ({label})")}</span> }.into_any()
            }
            None => text,
        }
    };
    view! { <p class="grow prose">{claim} " " <Chip id chips/></p> }.into_any()
}

/// The item's status, if it was retracted or ruled out.
fn find_dismissal(id: AnyId, chips: Signal<Chips>) -> Option<ItemStatus> {
    let status = chips.read().get(&id)?.standing;
    matches!(status, ItemStatus::Fallen | ItemStatus::Refuted).then_some(status)
}

/// The browser fetches a sparkline when it nears the screen. The outcome gives its values in words.
fn render_picture(result: EntryResult, page: PageContext) -> AnyView {
    let sparkline = result.is_over_time.then(|| {
        let url = format!("/i/{}/{}/chart.svg?spark=true", page.slug(), result.id);
        view! { <img loading="lazy" alt="" src=url/> }
    });
    view! { <div class="record-picture">{sparkline} {render_short_outcome(result.shown)}</div> }
        .into_any()
}
