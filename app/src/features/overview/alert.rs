//! The alert that the incident began with, its present, and the leads of its first look.

use crate::api::alerts::{ScanAgain, ScanOrigin, load_alert_screen};
use crate::api::timeline::SaveEntry;
use crate::features::charts::refresh::{PRESENT_INTERVAL, keep_current, poll};
use crate::features::query::requested::request_linked_run;
use crate::features::scope::lines::render_scope_lines;
use crate::layout::status_rights::can_set_status;
use crate::live::Live;
use crate::markup::fragments::{AlertScreen, Offer};
use crate::ui::dialog::{dialog_button, dialog_icon_button, dialog_url};
use crate::ui::icon::Icon;
use crate::ui::list::CollectView;
use crate::ui::menu::render_command;
use crate::ui::page::PageContext;
use crate::ui::reactive::effect;
use crate::ui::time::use_clock;
use futures::future::OptionFuture;
use ledger::model::event::IncidentState;
use leptos::prelude::*;
use server_fn::ServerFn;
use std::time::Duration;

/// A running first look is polled, because no event arrives if its server dies.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The warning that replaces a live reading once it is out of date.
const LATE: &str = "<p><span class=\"status warning\"><span class=\"icon i-warn\"></span>\
                    No current value.</span> This page has not been updated for a minute.</p>";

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
    let live = use_context::<Live>().unwrap_or_default();
    let is_stale = keep_current(loaded, seq, move |at| {
        // A time before the first alert or level has no card, and so needs no request.
        let has_card = live.with_displayed(|incident| {
            incident.is_none_or(|incident| (incident.views.has_alert_card)(&incident.state))
        });
        let request = (at.is_none() || has_card).then(|| load_alert_screen(page.slug(), at));
        async move { OptionFuture::from(request).await.unwrap_or(Ok(None)) }
    });
    // The leads, their dismissals and the status of the first look are fields of the incident.
    let inputs = Memo::new(move |_| {
        let field_seq = live.with_displayed(|incident| {
            incident?.state.field_writes.of_incident().map(|write| write.stamp.seq).max()
        });
        let header = page.header.read();
        let status = (header.state, header.closed.is_some(), live.past.at.get(), page.can_write());
        (header.onset, status, field_seq.filter(|latest| *latest > seq))
    });
    effect(move |previous: Option<()>| {
        inputs.with(|_| ());
        if previous.is_some() {
            is_stale.set(true);
        }
    });
    let interval = Memo::new(move |_| match loaded.read().as_ref()? {
        alert if alert.is_running || alert.scope.is_pending => Some(POLL_INTERVAL),
        alert => alert.current_until.map(|_| PRESENT_INTERVAL),
    });
    poll(is_stale, interval);
}

/// One part of the screen, which is drawn again only if it has changed.
fn select(alert: Memo<Option<AlertScreen>>, part: fn(&AlertScreen) -> &str) -> Memo<String> {
    Memo::new(move |_| alert.read().as_ref().map(part).unwrap_or_default().to_owned())
}

/// The state of the alert and its value, unless the page has lost its server.
fn follow_now(alert: Memo<Option<AlertScreen>>) -> Memo<String> {
    let clock = use_clock();
    Memo::new(move |_| match alert.read().as_ref() {
        Some(alert) if alert.current_until.is_some_and(|until| until < clock.get()) => {
            LATE.to_owned()
        }
        Some(alert) => alert.now.as_str().to_owned(),
        None => String::new(),
    })
}

/// Whether the alert is a card on top of the page. Otherwise it is a part of the timeline's card, as is
/// the history of a fault that has no alert.
pub(super) fn is_on_top(page: PageContext, alert: &AlertScreen) -> bool {
    let header = page.header.read();
    let is_over = header.state == IncidentState::Resolved || header.closed.is_some();
    let is_ongoing = !is_over && (!alert.caption.is_empty() || !alert.other_alerts.is_empty());
    is_ongoing || !alert.plot.is_empty()
}

pub(super) fn offers_resolution(alert: &AlertScreen) -> bool {
    alert.offers.iter().any(is_resolution)
}

fn is_resolution(offer: &Offer) -> bool {
    offer.dialog.starts_with(&dialog_url("resolve", &[]))
}

pub(super) fn render_alert(
    page: PageContext,
    alert: Memo<Option<AlertScreen>>,
    previous: Memo<String>,
    is_card: bool,
) -> AnyView {
    let has = move |test: fn(&AlertScreen) -> bool| {
        Memo::new(move |_| alert.read().as_ref().is_some_and(test))
    };
    let (has_onset, is_running) = (has(|alert| alert.has_onset), has(|alert| alert.is_running));
    let has_leads = has(|alert| !alert.leads.is_empty());
    let edit_onset = move || {
        let url = dialog_url("milestone-time", &[("milestone", "onset")]);
        (has_onset.get() && page.can_write()).then(
            || view! { <a class="link" href=url aria-label="Edit the start of impact">"Edit"</a> },
        )
    };
    let status = move || {
        is_running.get().then(|| {
            view! { <p role="status">"First look running " <progress aria-hidden="true"></progress></p> }
        })
    };
    let (caption, plot) =
        (select(alert, |alert| alert.caption.as_str()), select(alert, |alert| alert.plot.as_str()));
    let (now, history) = (follow_now(alert), select(alert, |alert| alert.history.as_str()));
    let others = select(alert, |alert| {
        if alert.history.is_empty() {
            alert.other_alerts.as_str()
        } else {
            alert.history_plot.as_str()
        }
    });
    // The link is outside the drawn lanes, so that a reading leaves the focus on it.
    let has_lanes = has(|alert| !alert.other_alerts.is_empty() || !alert.history.is_empty());
    let may_set_aside = Memo::new(move |_| is_card && has_lanes.get() && page.can_write());
    let set_aside = move || {
        let label = "Mark what is unrelated";
        may_set_aside.get().then(|| dialog_icon_button(Icon::Edit, label, "set-aside", &[]))
    };
    let is_live = has(|alert| alert.current_until.is_some());
    let class = move || match (is_card, is_live.get() && !plot.read().is_empty()) {
        (false, _) => "overview-alert",
        (true, true) => "card scene overview-alert live",
        (true, false) => "card scene overview-alert",
    };
    let offers = Memo::new(move |_| {
        alert.read().as_ref().map(|alert| alert.offers.clone()).unwrap_or_default()
    });
    let scan = select(alert, |alert| &alert.scan);
    view! {
        <section class=class aria-label="Alert">
            <div class="alert-title"><div class="drawn" inner_html=caption></div> {edit_onset}</div>
            <div class="alert-now" inner_html=now></div>
            <div class="alert-graph" inner_html=plot></div>
            <div class="alert-others">
                <div class="alert-history" inner_html=history></div>
                <div class="alert-tracks" inner_html=others></div>
                {set_aside}
            </div>
            <div class="alert-previous" inner_html=previous></div>
            {status}
            <div class="cluster alert-offers">
                {move || offers.get().into_iter().map(|offer| render_offer(page, offer)).collect_view()}
                {move || if has_leads.get() { None } else { render_scan(page, scan.get(), ScanAgain::url()) }}
            </div>
        </section>
    }
    .into_any()
}

fn render_offer(page: PageContext, offer: Offer) -> AnyView {
    let class = if is_resolution(&offer) { "button primary" } else { "button" };
    let Offer { label, dialog, fields, needs_coordinator } = offer;
    if !page.can_write() || needs_coordinator && !can_set_status(page) {
        ().into_any()
    } else if dialog.is_empty() {
        render_command(label, "button", SaveEntry::url(), &fields)
    } else {
        view! { <a class=class href=dialog>{label}</a> }.into_any()
    }
}

fn render_scan(page: PageContext, label: String, url: &'static str) -> Option<AnyView> {
    (page.can_write() && !label.is_empty()).then(|| render_command(label, "button quiet", url, &[]))
}

/// The leads are drawn again only if they have changed, so that a reading leaves the focus in them.
pub(super) fn follow_leads(
    page: PageContext,
    alert: Memo<Option<AlertScreen>>,
    is_first_screen: Memo<bool>,
) -> impl Fn() -> Option<AnyView> + Copy + Send + 'static {
    let (leads, others) =
        (select(alert, |alert| alert.leads.as_str()), select(alert, |alert| &alert.others));
    let (scan, has_leads) =
        (select(alert, |alert| &alert.scan), Memo::new(move |_| !leads.read().is_empty()));
    let origin_scan = select(alert, |alert| &alert.origin_scan);
    let render_scans = move || {
        let scans = [(scan, ScanAgain::url()), (origin_scan, ScanOrigin::url())];
        scans
            .into_iter()
            .filter_map(|(label, url)| render_scan(page, label.get(), url))
            .collect_view()
    };
    let style = select(alert, |alert| &alert.leads_style);
    // The header changes with every event, which must not draw the card again.
    let can_write = Memo::new(move |_| page.can_write());
    move || {
        let scope = render_scope_lines(
            select(alert, |alert| alert.scope.sentence.as_str()),
            select(alert, |alert| alert.scope.controls.as_str()),
            select(alert, |alert| alert.scope.elsewhere.as_str()),
        );
        if !has_leads.get() {
            return Some(scope);
        }
        let add = can_write
            .get()
            .then(|| dialog_button("Add hypothesis", "button quiet", "new-hypothesis", &[]));
        let card = view! {
            <section class="card overview-leads" aria-label="Leads" style=move || style.get()>
                {scope}
                <div class="drawn-leads" inner_html=leads on:click=|event| request_linked_run(&event)></div>
                <footer class="card-footer">
                    <a class="button" class:primary=is_first_screen href=page.path("changes")>
                        "Open What changed"
                    </a>
                    {add}
                    {render_scans}
                    <span class="meta push">{others}</span>
                </footer>
            </section>
        };
        Some(card.into_any())
    }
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
