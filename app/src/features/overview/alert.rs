//! The alert that the incident began with, and the leads of its first pass.

use crate::api::alerts::load_alert;
use crate::features::charts::refresh::keep_current;
use crate::ui::dialog::dialog_button;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::effect;
use api::alerts::AlertView;
use leptos::prelude::*;
use std::time::Duration;

const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// `initial` shows the incident at `seq`.
pub(super) fn follow_alert(page: PageContext, initial: AlertView, seq: u64) -> AnyView {
    let loaded = RwSignal::new(Some(initial));
    let is_stale = keep_current(loaded, seq, move |at| load_alert(page.slug(), at));
    let onset = Memo::new(move |_| page.header.read().onset);
    effect(move |previous: Option<()>| {
        onset.with(|_| ());
        if previous.is_some() {
            is_stale.set(true);
        }
    });
    effect(move |_| {
        if loaded.read().as_ref().is_some_and(|alert| alert.is_running)
            && let Ok(timer) = set_timeout_with_handle(move || is_stale.set(true), POLL_INTERVAL)
        {
            on_cleanup(move || timer.clear());
        }
    });
    let alert = Memo::new(move |_| loaded.get().filter(|alert| *alert != AlertView::default()));
    (move || alert.get().map(|alert| render(page, alert))).into_any()
}

fn render(page: PageContext, alert: AlertView) -> AnyView {
    let AlertView { runbook, onset, is_running, headline, leads, skipped, .. } = alert;
    let runbook =
        runbook.map(|url| view! { <a href=url rel="external noopener noreferrer">"Runbook"</a> });
    let correct = (onset.is_some() && page.can_write())
        .then(|| dialog_button("Correct", "link", "milestone-time", &[("milestone", "onset")]));
    let status = is_running.then(|| {
        view! { <p role="status">"First pass running " <progress aria-hidden="true"></progress></p> }
    });
    let leads = (!headline.is_empty()).then(|| {
        let rows = leads.into_iter().map(|lead| view! { <li>{lead}</li> }).collect_view();
        view! {
            <p><b>{headline}</b> " " <a href=page.path("changes")>"What changed"</a></p>
            <ul class="stack tight">{rows}</ul>
        }
    });
    let skipped = (!skipped.is_empty()).then(|| view! { <p class="meta">{skipped.join(" ")}</p> });
    view! {
        <section class="card card-body stack tight overview-alert" aria-label="Alert">
            <header class="cluster">
                <h2>"Alert"</h2> {runbook} <span class="meta push">{onset}</span> {correct}
            </header>
            {status} {leads} {skipped}
        </section>
    }
    .into_any()
}
