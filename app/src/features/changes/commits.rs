//! The commits between the two versions of a deploy.

use super::page::Leads;
use crate::features::code::links::{CodeLinks, choose_code_stream, find_code_run};
use crate::features::code::listing::render_code_result;
use crate::features::evidence::notices::render_problems;
use crate::features::evidence::result::{has_result, load_result, render_result};
use crate::live::{Live, live_view};
use crate::ui::chip::id_chip;
use crate::ui::outcome::OutcomeBadge;
use api::changes::Change;
use evidence::code::quote;
use ledger::id::{EvidenceId, StreamKey};
use ledger::view::describe_result;
use leptos::prelude::*;
use std::collections::BTreeSet;

/// The queries whose commits are shown. Rows are rebuilt while a scan runs, so they cannot hold this.
pub(super) type OpenLists = RwSignal<BTreeSet<String>>;

/// A link for the row, and the list that it opens below. `None` without a code stream or revisions.
pub(super) fn render_commits(
    leads: Leads,
    opened: OpenLists,
    change: &Change,
) -> Option<(AnyView, AnyView)> {
    let query = build_query(change)?;
    let stream = untrack(|| {
        choose_code_stream(leads.page, &leads.shared.read().code_streams, &change.subject)
    })?;
    let target = StoredValue::new((stream.clone(), query.clone()));
    let is_open = move || opened.read().contains(&target.read_value().1);
    let toggle = Callback::new(move |()| {
        let (query, mut opened) = (target.get_value().1, opened.write());
        if !opened.remove(&query) {
            opened.insert(query);
        }
    });
    let link =
        CodeLinks::new(leads.page, stream, Some(toggle)).render(query, None, "Commits".into());
    let live = use_context::<Live>().unwrap_or_default();
    let shown = Memo::new(move |_| {
        let (stream, query) = is_open().then(|| target.get_value())?;
        Some(live.shown(|room| find_code_run(&room?.state, &stream, &query))?.0)
    });
    let list = move || {
        shown.get().map(|id| view! { <CommitList id stream={target.get_value().0} hide=toggle/> })
    };
    Some((link, list.into_any()))
}

fn build_query(change: &Change) -> Option<String> {
    let (before, after) = change.find_revisions()?;
    // With three dots, a rollback lists the commits that it removed.
    Some(format!("log {}", quote(&format!("{before}...{after}"))))
}

#[component]
fn CommitList(id: EvidenceId, stream: StreamKey, hide: Callback<()>) -> impl IntoView {
    let outcome = live_view(None, move |room| {
        Some(Some(describe_result(&room.state, room.state.evidence.get(&id)?)))
    });
    let is_ready = Memo::new(move |_| outcome.read().as_ref().is_some_and(has_result));
    let result = load_result(id, is_ready.into());
    let badge = move || outcome.get().map(|shown| view! { <OutcomeBadge shown/> });
    let problems = move || outcome.read().as_ref().map(render_problems);
    let commits = move || {
        let loaded = result.get().filter(|_| is_ready.get())?;
        let list =
            loaded.as_ref().ok().and_then(|it| render_code_result(it, Some(stream.clone()), None));
        Some(list.unwrap_or_else(|| render_result(Some(loaded), "", None)))
    };
    view! {
        <div class="stack tight deploy-commits">
            <div class="cluster">
                <span role="status">{badge}</span> {id_chip(id)}
                <button type="button" class="link" on:click=move |_| hide.run(())>"Hide"</button>
            </div>
            {problems} {commits}
        </div>
    }
}
