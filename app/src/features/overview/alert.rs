//! The alert that the incident began with, and the leads of its first pass.

use crate::api::alerts::{AlertScreen, load_alert_screen};
use crate::features::charts::refresh::keep_current;
use crate::features::query::requested::request_linked_run;
use crate::live::Live;
use crate::ui::dialog::{dialog_button, dialog_url};
use crate::ui::page::PageContext;
use crate::ui::reactive::effect;
use leptos::prelude::*;
use std::time::Duration;

/// A pass whose server is gone ends without an event.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// `initial` shows the incident at `seq`.
pub(crate) fn follow_alert(
    page: PageContext,
    initial: Option<AlertScreen>,
    seq: u64,
) -> Memo<Option<AlertScreen>> {
    let has_alert = initial.is_some();
    let loaded = RwSignal::new(initial);
    if has_alert {
        keep_alert_current(page, loaded, seq);
    }
    Memo::new(move |_| loaded.get())
}

fn keep_alert_current(page: PageContext, loaded: RwSignal<Option<AlertScreen>>, seq: u64) {
    let is_stale = keep_current(loaded, seq, move |at| load_alert_screen(page.slug(), at));
    let live = use_context::<Live>().unwrap_or_default();
    // The leads, their dismissals and the status of the pass are attributes of the incident.
    let inputs = Memo::new(move |_| {
        let attribute_seq = live.shown(|incident| {
            incident?.state.attributes.iter().map(|(_, value)| value.stamp.seq).max()
        });
        (page.header.read().onset, attribute_seq.filter(|latest| *latest > seq))
    });
    effect(move |previous: Option<()>| {
        inputs.with(|_| ());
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
}

pub(super) fn render_alert(page: PageContext, alert: AlertScreen) -> AnyView {
    let AlertScreen { is_running, has_onset, caption, plot, .. } = alert;
    let edit_onset = (has_onset && page.can_write()).then(|| {
        let url = dialog_url("milestone-time", &[("milestone", "onset")]);
        view! { <a class="link" href=url aria-label="Edit the start of impact">"Edit"</a> }
    });
    let status = is_running.then(|| {
        view! { <p role="status">"First pass running " <progress aria-hidden="true"></progress></p> }
    });
    let has_card = !plot.is_empty();
    let class = if has_card { "card scene overview-alert" } else { "overview-alert" };
    view! {
        <section class=class aria-label="Alert">
            <div class="alert-title"><div class="drawn" inner_html=caption></div> {edit_onset}</div>
            <div inner_html=plot></div>
            {status}
        </section>
    }
    .into_any()
}

pub(super) fn render_leads(page: PageContext, alert: &AlertScreen) -> Option<AnyView> {
    if alert.leads.is_empty() {
        return None;
    }
    let leads = alert.leads.clone();
    let others = alert.others.clone();
    let add = page
        .can_write()
        .then(|| dialog_button("Add hypothesis", "button quiet", "new-hypothesis", &[]));
    let card = view! {
        <section class="card overview-leads" aria-label="Leads">
            <div inner_html=leads on:click=|event| request_linked_run(&event)></div>
            <footer class="card-footer">
                <a class="button" class:primary=alert.is_first_screen href=page.path("changes")>
                    "Open What changed"
                </a>
                {add}
                <span class="meta push">{others}</span>
            </footer>
        </section>
    };
    Some(card.into_any())
}

pub(super) fn render_map(map: String) -> AnyView {
    view! {
        <section class="card overview-map" aria-label="Services involved">
            <header class="card-header"><h2>"Services involved"</h2></header>
            <div class="card-body" inner_html=map></div>
        </section>
    }
    .into_any()
}
