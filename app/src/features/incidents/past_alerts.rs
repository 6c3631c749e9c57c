//! The alerts of the last two weeks, each with a button that opens its incident.

use crate::api::alerts::{OpenPastAlert, load_past_alerts};
use crate::features::charts::refresh::reload_when_stale;
use crate::markup::fragments::AlertList;
use crate::ui::error::{FormError, describe};
use crate::ui::form::form_error;
use crate::ui::reactive::effect;
use crate::ui::refocus::refocus_after_render;
use crate::ui::submission::Submission;
use leptos::prelude::*;
use std::time::Duration;

/// How often to poll while a source's history is being read. Polling adds no load to the source.
const POLL_INTERVAL: Duration = Duration::from_millis(700);
/// This is longer than the time between two keys, so that a word costs one request.
const TYPING_PAUSE: Duration = Duration::from_millis(250);

/// Never fails, so that the form beside the list always shows.
pub(super) async fn load_alert_list(filter: String) -> AlertList {
    load_past_alerts(filter).await.unwrap_or_else(|error| AlertList {
        status: format!("{} {}", describe(&error), error.hint()),
        ..AlertList::default()
    })
}

pub(super) fn past_alerts(initial: AlertList, initial_filter: String) -> AnyView {
    let list = RwSignal::new(initial);
    let filter = RwSignal::new(initial_filter.clone());
    let is_stale = RwSignal::new(false);
    reload_when_stale(list, is_stale, move || {
        let asked = filter.get();
        async { Ok(load_alert_list(asked).await) }
    });
    let reload = move || is_stale.set(true);
    let reload_after = move |delay| {
        if let Ok(timer) = set_timeout_with_handle(reload, delay) {
            on_cleanup(move || timer.clear());
        }
    };
    effect(move |_| {
        if list.read().is_reading {
            reload_after(POLL_INTERVAL);
        }
    });
    effect(move |previous: Option<()>| {
        filter.track();
        if previous.is_some() {
            reload_after(TYPING_PAUSE);
        }
    });
    let select = move |part: fn(&AlertList) -> &str| {
        Memo::new(move |_| list.with(|shown| part(shown).to_owned()))
    };
    let (status, progress) = (select(|list| &list.status), select(|list| list.progress.as_str()));
    let (notes, rows) = (select(|list| list.notes.as_str()), select(|list| list.rows.as_str()));
    let rows = move || {
        refocus_after_render();
        rows.get()
    };
    let open = Submission::to::<OpenPastAlert>();
    let opening =
        move || open.pending.get().then(|| view! { <span>"Opening the incident…"</span> });
    view! {
        <section class="card past-alerts" aria-labelledby="past-alerts">
            <header class="card-header">
                <h2 id="past-alerts">"Alerts of the last two weeks"</h2>
                <p class="meta push" role="status">{status}</p>
                <div inner_html=progress></div>
            </header>
            <form class="cluster past-alert-filter" role="search" action="/new" on:submit=|event| event.prevent_default()>
                <input
                    class="input grow"
                    type="search"
                    name="filter"
                    spellcheck="false"
                    aria-label="Filter alerts"
                    placeholder="Filter by rule, service or label"
                    maxlength="200"
                    value=initial_filter
                    on:input=move |event| filter.set(event_target_value(&event))
                />
            </form>
            <div class="past-alert-notes" role="status" inner_html=notes></div>
            <form method="post" action=open.url on:submit=move |event| open.submit(&event)>
                <div inner_html=rows></div>
                <div class="past-alert-outcome">
                    <p role="status">{opening}</p>
                    <FormError error=form_error(open)/>
                </div>
            </form>
        </section>
    }
    .into_any()
}
