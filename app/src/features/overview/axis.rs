//! The card with the time axis, and with what Inquest offers to record.

use super::follow::{check, select};
use super::title::render_title;
use crate::api::alerts::ScanAgain;
use crate::api::timeline::SaveEntry;
use crate::features::charts::time_axis::{render_record_form, render_redrawn, render_values};
use crate::layout::status_rights::can_set_status;
use crate::markup::fragments::{Offer, Room};
use crate::ui::dialog::{dialog_button, dialog_url};
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, menu, render_command};
use crate::ui::page::PageContext;
use crate::ui::status::{Tone, notice};
use crate::ui::time::use_clock;
use leptos::prelude::*;
use server_fn::ServerFn;

const LATE: &str = "No current value. This page has not been updated for a minute.";

/// `chart_menu` is that of a pinned chart on the axis, and `previous` tells of the alert's last incident.
pub(crate) fn render_axis(
    page: PageContext,
    room: RwSignal<Room>,
    chart_menu: AnyView,
    previous: Memo<String>,
) -> AnyView {
    let clock = use_clock();
    let is_late = Memo::new(move |_| room.read().current_until.is_some_and(|at| at < clock.get()));
    let is_running = check(room, |room| room.is_running);
    let can_write = Memo::new(move |_| page.can_write());
    let progress = move || {
        is_running.get().then(|| {
            view! { <p role="status">"First look running " <progress aria-hidden="true"></progress></p> }
        })
    };
    view! {
        <section class="card overview-axis" class:late=is_late class:is-editable=can_write aria-label="Timeline">
            <header class="card-header">
                {render_title(page, "Timeline", "timeline")}
                {progress}
                <div class="cluster push alert-offers">
                    {render_controls(page, room, can_write)}
                    <div hidden=check(room, |room| room.has_alert_chart)>{chart_menu}</div>
                </div>
            </header>
            <div class="card-body axis-host">
                {move || is_late.get().then(|| notice(Tone::Warning, LATE))}
                <div class="alert-history" inner_html=select(room, |room| room.history.as_str())></div>
                {render_redrawn("axis-parts", select(room, |room| room.axis.as_str()))}
                <div class="alert-previous" inner_html=previous></div>
                {render_values(select(room, |room| room.table.as_str()))}
                {render_record_form(page)}
            </div>
        </section>
    }
    .into_any()
}

fn render_controls(page: PageContext, room: RwSignal<Room>, can_write: Memo<bool>) -> AnyView {
    let offers = Memo::new(move |_| {
        let mut offers = room.read().offers.clone();
        offers.retain(|offer| !is_resolution(offer) && may_accept(page, offer));
        offers
    });
    // The leads have this button, if there are any.
    let scan = select(room, |room| if room.leads.is_empty() { &room.scan } else { "" });
    let has_rules = check(room, |room| room.has_rules);
    let more = move || {
        let items = [
            Some(MenuItem::dialog("Edit the times of the impact", "impact", &[])),
            has_rules.get().then(|| MenuItem::dialog("Mark what is unrelated", "set-aside", &[])),
        ];
        menu("Alert actions", items.into_iter().flatten().collect())
    };
    let render = move || {
        can_write.get().then(|| {
            view! {
                {move || offers.get().into_iter().map(render_offer).collect_view()}
                {move || render_scan(scan.get(), ScanAgain::url())}
                {dialog_button("Add an entry", "button quiet", "new-entry", &[])}
                {more}
            }
        })
    };
    render.into_any()
}

/// The dialog that resolves the incident, once the alert has cleared.
pub(super) fn find_resolution(room: &Room) -> Option<&Offer> {
    room.offers.iter().find(|offer| is_resolution(offer))
}

fn is_resolution(offer: &Offer) -> bool {
    offer.dialog.starts_with(&dialog_url("resolve", &[]))
}

fn may_accept(page: PageContext, offer: &Offer) -> bool {
    !offer.needs_coordinator || can_set_status(page)
}

fn render_offer(Offer { label, dialog, fields, .. }: Offer) -> AnyView {
    if dialog.is_empty() {
        render_command(label, "button", SaveEntry::url(), &fields)
    } else {
        view! { <a class="button" href=dialog>{label}</a> }.into_any()
    }
}

pub(super) fn render_scan(label: String, url: &'static str) -> Option<AnyView> {
    (!label.is_empty()).then(|| render_command(label, "button quiet", url, &[]))
}
