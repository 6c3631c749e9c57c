//! The locks and pools of the selected dump, and the changes across a series.

use super::card::render_meter;
use super::stacks::{render_activity, render_stacks};
use crate::features::code::frames::FrameLinks;
use crate::features::files::sections::{limit_rows, line_url, render_table};
use crate::format::capitalize;
use crate::ui::chip::id_chip;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::status::{Tone, badge, status};
use evidence::reading::Table;
use ledger::id::EvidenceId;
use leptos::prelude::*;
use service_types::thread_dumps::{
    Activity, DumpDetails, FramePrediction, MarkedStack, PoolRow, name_frame,
};

/// The holder's frames that are shown on each side of the marked one.
const HOLDER_CONTEXT: usize = 4;

/// What a runtime calls its threads and their groups.
#[derive(Clone)]
pub(super) struct Terms {
    pub one: String,
    pub several: String,
    /// `several`, capitalized.
    pub title: String,
    by_pool: String,
    pool: &'static str,
}

impl Terms {
    /// Threads with a `name` of their own are grouped by their creator instead of a pool.
    pub fn new(name: Option<&str>) -> Self {
        let several = name.unwrap_or("threads");
        let title = capitalize(several);
        let (by_pool, pool) = match name {
            Some(_) => (format!("{title} by creator"), "Created by"),
            None => ("Thread pools by state".to_owned(), "Pool"),
        };
        let one = several.strip_suffix('s').unwrap_or(several).to_owned();
        Self { one, several: several.to_owned(), title, by_pool, pool }
    }
}

pub(super) fn render_details(
    details: DumpDetails,
    terms: &Terms,
    links: FrameLinks,
    filter: RwSignal<String>,
) -> AnyView {
    let DumpDetails { evidence, waiters, holder, prediction, locks, pools, .. } = details;
    let matched = prediction.as_ref().map(|it| it.matched.clone()).unwrap_or_default();
    let locks =
        (locks.rows.len() > 1).then(|| render_table_card("Contended locks", locks, evidence));
    let stacks = render_stacks(
        details.stacks,
        details.omitted_stacks,
        evidence,
        terms.clone(),
        links,
        filter,
    );
    view! {
        {prediction.map(render_prediction)}
        <div class="columns">
            {waiters.map(|stack| render_waiters(stack, &matched, evidence, links))}
            <div class="stack">
                {holder.map(|stack| render_holder(stack, evidence, links))}
                {render_pools(pools, terms)}
            </div>
        </div>
        {locks}
        {stacks}
    }
    .into_any()
}

pub(super) fn render_changes((pools, unchanged, evidence): (Table, Table, EvidenceId)) -> AnyView {
    let tables = [("Changes across dumps", pools), ("Same stack in every dump", unchanged)];
    let tables = tables.into_iter().filter(|(_, table)| !table.rows.is_empty());
    tables.map(|(title, table)| render_table_card(title, table, evidence)).collect_view().into_any()
}

pub(super) fn render_panel(title: &str, header: Option<AnyView>, content: AnyView) -> AnyView {
    let (label, title) = (title.to_owned(), title.to_owned());
    view! {
        <section class="card" aria-label=label>
            <header class="card-header"><h2>{title}</h2> {header}</header>
            {content}
        </section>
    }
    .into_any()
}

fn render_table_card(title: &'static str, table: Table, evidence: EvidenceId) -> AnyView {
    render_panel(title, None, render_table(title, table, evidence, None))
}

fn render_prediction(prediction: FramePrediction) -> AnyView {
    let FramePrediction { id, at, matched, missing } = prediction;
    let (tone, symbol) =
        if missing.is_empty() { (Tone::Success, Icon::Ok) } else { (Tone::Warning, Icon::Warn) };
    let score =
        format!("{} of {} expected frames matched", matched.len(), matched.len() + missing.len());
    let missing =
        (!missing.is_empty()).then(|| format!(" \u{b7} not found: {}", missing.join(", ")));
    view! {
        <p class="cluster">
            {badge(tone, symbol, &score)} {id_chip(id)}
            <span class="meta">{format!("Test added {}", at.short())} {missing}</span>
        </p>
    }
    .into_any()
}

fn render_origin(stack: &MarkedStack, evidence: EvidenceId) -> AnyView {
    view! {
        <span class="meta">{stack.caption.clone()}</span>
        <a class="link push" href=line_url(evidence, stack.line)>"View raw"</a>
    }
    .into_any()
}

fn render_waiters(
    stack: MarkedStack,
    matched: &[String],
    evidence: EvidenceId,
    links: FrameLinks,
) -> AnyView {
    let frames = stack.frames.iter().enumerate().map(|(index, frame)| {
        let is_marked = stack.marked == Some(index);
        let check = matched
            .iter()
            .any(|name| name == name_frame(frame))
            .then(|| view! { <span class="status success">{icon(Icon::Check)} "Expected"</span> });
        view! {
            <li class="row frame" aria-current=is_marked.then_some("true")>
                <code class="grow">{links.link_briefly(frame)}</code>
                {is_marked.then(|| status(Tone::Info, Icon::Lock, "Waiting here"))}
                {check}
            </li>
        }
    });
    let list =
        view! { <ol class="frames" tabindex="0" aria-label="Frames">{frames.collect_view()}</ol> };
    render_panel("Shared stack", Some(render_origin(&stack, evidence)), list.into_any())
}

fn render_holder(stack: MarkedStack, evidence: EvidenceId, links: FrameLinks) -> AnyView {
    let marked = stack.marked.unwrap_or(0);
    let link = |frame: &str| links.link_briefly(&format!("{frame}\n"));
    // The innermost frame always shows what the holder is doing right now.
    let frames =
        stack.frames.iter().enumerate().filter_map(|(index, frame)| match index.abs_diff(marked) {
            0 => Some(view! { <b>{link(frame)}</b> }.into_any()),
            distance if distance < HOLDER_CONTEXT || index == 0 => Some(link(frame)),
            distance => (distance == HOLDER_CONTEXT).then(|| "\u{2026}\n".into_any()),
        });
    let code =
        view! { <div class="card-body"><pre class="code">{frames.collect_view()}</pre></div> };
    render_panel("Lock holder", Some(render_origin(&stack, evidence)), code.into_any())
}

fn render_pools(pools: Vec<PoolRow>, terms: &Terms) -> AnyView {
    let (limit, more) = limit_rows(pools.len());
    let largest = pools.iter().map(|pool| pool.threads).max().unwrap_or(1);
    let rows = move || {
        pools.iter().take(limit.get()).map(|pool| render_pool(pool, largest)).collect_view()
    };
    let states = [Activity::Waiting, Activity::Running, Activity::Idle]
        .map(|activity| view! { <th scope="col" class="number">{render_activity(activity)}</th> });
    let names = [terms.pool.to_owned(), terms.title.clone()]
        .map(|name| view! { <th scope="col">{name}</th> });
    let table = view! {
        <div class="scroll-x" tabindex="0" role="group" aria-label="Thread pools">
            <table class="table pools">
                <thead>
                    <tr>{names} {states}</tr>
                </thead>
                <tbody>{rows}</tbody>
            </table>
        </div>
        {more}
    };
    render_panel(&terms.by_pool, None, table.into_any())
}

fn render_pool(pool: &PoolRow, largest: usize) -> AnyView {
    let counts =
        [(Tone::Danger, pool.waiting), (Tone::Success, pool.running), (Tone::Neutral, pool.idle)];
    let is_complete = pool.waiting + pool.running + pool.idle == pool.threads;
    let cells = counts.map(|(_, count)| {
        let text = if is_complete || count > 0 { count.to_string() } else { "?".to_owned() };
        view! { <td class="number">{text}</td> }
    });
    let share = format!("--share:{}", 100 * pool.threads / largest.max(1));
    view! {
        <tr>
            <td>{pool.name.clone()}</td>
            <td><div style=share>{render_meter(counts.into())} {pool.threads}</div></td>
            {cells}
        </tr>
    }
    .into_any()
}
