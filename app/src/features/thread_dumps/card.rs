//! The summary of one dump.

use crate::features::files::sections::line_url;
use crate::format::count;
use crate::ui::chip::id_chip;
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu};
use crate::ui::page::PageContext;
use crate::ui::status::{Tone, notice, status};
use leptos::prelude::*;
use service_types::thread_dumps::{DumpCard, LockSummary};

/// A larger pool gets one bar per state instead of one per thread.
const MAX_CELLS: usize = 64;

pub(super) fn render_card(page: PageContext, number: usize, dump: DumpCard) -> AnyView {
    let mut actions = vec![
        MenuItem::link("View raw dump", line_url(dump.evidence, dump.line)),
        MenuItem::copy_link(page.path(&format!("thread-dumps?dump={}", dump.key))),
        MenuItem::external("Download", page.path(&format!("{}/raw", dump.evidence))),
    ];
    if page.can_write() {
        actions.push(MenuItem::item_dialog("Redact\u{2026}", "redact", dump.evidence).danger());
    }
    let deadlocks = dump
        .deadlocks
        .iter()
        .map(|threads| notice(Tone::Danger, format!("Deadlock between {}", threads.join(" and "))));
    let warnings = dump.warnings.into_iter().map(|warning| notice(Tone::Warning, warning));
    let result =
        dump.lock.map_or_else(|| render_without_lock(dump.shows_locks, dump.threads), render_lock);
    view! {
        <section class="card" aria-label=format!("Dump {number}")>
            <header class="card-header">
                <h2>{format!("Dump {number}")}</h2>
                <span class="meta">{dump.taken_at.map(|at| at.clock())}</span>
                <span class="push">{id_chip(dump.evidence)}</span>
                {menu(&format!("Actions for dump {number}"), actions)}
            </header>
            <div class="card-body stack">
                {deadlocks.collect_view()} {result} {warnings.collect_view()}
                <p class="meta truncate">{dump.title}</p>
            </div>
        </section>
    }
    .into_any()
}

fn render_without_lock(shows_locks: bool, threads: usize) -> AnyView {
    let figure = if shows_locks { "No contended locks" } else { "Locks not shown" };
    render_figure(figure.to_owned(), count(threads, "thread", "threads"))
}

fn render_figure(figure: String, caption: String) -> AnyView {
    view! { <p><span class="figure">{figure}</span> " " <span class="meta">{caption}</span></p> }
        .into_any()
}

fn render_lock(lock: LockSummary) -> AnyView {
    let target = if lock.id.is_empty() { "" } else { " on one lock" };
    let figure = render_figure(
        format!("{} of {}", lock.pool_waiters, lock.pool_size),
        format!("{} waiting{target}", lock.pool),
    );
    let pool = render_pool(&lock);
    if lock.id.is_empty() {
        return (figure, pool).into_any();
    }
    let others = (lock.other_waiters > 0).then(|| count(lock.other_waiters, "thread", "threads"));
    let frame = lock.holder_frame;
    view! {
        {figure} {pool}
        <dl class="properties">
            <dt>"Lock"</dt> <dd><code>{lock.id}</code></dd>
            <dt>"Holder"</dt> <dd>{lock.holder}</dd>
            {frame.map(|frame| view! { <dt>"Holder frame"</dt> <dd><code>{frame}</code></dd> })}
            {others.map(|count| view! { <dt>"Also waiting"</dt> <dd>{count}</dd> })}
        </dl>
    }
    .into_any()
}

fn render_pool(lock: &LockSummary) -> AnyView {
    let holders = usize::from(lock.is_holder_in_pool);
    let parts = [
        (Tone::Danger, Icon::Stop, "waiting", lock.pool_waiters),
        (Tone::Info, Icon::Lock, "holder", holders),
        (
            Tone::Neutral,
            Icon::Dot,
            "other",
            lock.pool_size.saturating_sub(lock.pool_waiters + holders),
        ),
    ];
    let parts = parts.into_iter().filter(|(.., count)| *count > 0);
    let cells = parts.clone().flat_map(|(tone, .., count)| match lock.pool_size {
        ..=MAX_CELLS => vec![(tone, 1); count],
        _ => vec![(tone, count)],
    });
    let legend = parts.map(|(tone, symbol, label, count)| view! { <li>{status(tone, symbol, &format!("{count} {label}"))}</li> });
    view! {
        <div class="pool-cells">
            {render_meter(cells.collect())} <ul class="legend">{legend.collect_view()}</ul>
        </div>
    }
    .into_any()
}

pub(super) fn render_meter(parts: Vec<(Tone, usize)>) -> AnyView {
    let parts = parts.into_iter().filter(|(_, size)| *size > 0);
    let parts =
        parts.map(|(tone, size)| view! { <i class=tone.class() style=format!("flex:{size}")></i> });
    view! { <div class="meter">{parts.collect_view()}</div> }.into_any()
}
