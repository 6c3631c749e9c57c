//! The card with the leads of the first look, and with where it looked.

use super::axis::render_scan;
use super::follow::{check, select};
use crate::api::alerts::{ScanAgain, ScanOrigin};
use crate::features::query::requested::request_linked_run;
use crate::features::scope::lines::render_scope_lines;
use crate::markup::fragments::Room;
use crate::ui::dialog::dialog_button;
use crate::ui::page::PageContext;
use leptos::prelude::*;
use server_fn::ServerFn;

/// The leads are drawn again only if they have changed, so that a reading leaves the focus in them.
pub(crate) fn render_leads(page: PageContext, room: RwSignal<Room>) -> AnyView {
    let has_leads = check(room, |room| !room.leads.is_empty());
    let is_first_screen = check(room, |room| room.is_first_screen);
    let (scan, origin_scan) =
        (select(room, |room| &room.scan), select(room, |room| &room.origin_scan));
    // The header changes with every event, which must not draw the card again.
    let can_write = Memo::new(move |_| page.can_write());
    let controls = move || {
        can_write.get().then(|| {
            view! {
                {move || is_first_screen.get().then(|| dialog_button("Add hypothesis", "button quiet", "new-hypothesis", &[]))}
                {move || render_scan(scan.get(), ScanAgain::url())}
                {move || render_scan(origin_scan.get(), ScanOrigin::url())}
            }
        })
    };
    let render = move || {
        let scope = render_scope_lines(
            select(room, |room| room.scope.sentence.as_str()),
            select(room, |room| room.scope.controls.as_str()),
            select(room, |room| room.scope.elsewhere.as_str()),
        );
        if !has_leads.get() {
            return scope;
        }
        let leads = select(room, |room| room.leads.as_str());
        view! {
            <section class="card overview-leads" aria-label="Leads">
                {scope}
                <div class="drawn-leads" inner_html=leads on:click=|event| request_linked_run(&event)></div>
                <footer class="card-footer">
                    <a class="button" class:primary=is_first_screen href=page.path("changes")>
                        "Open What changed"
                    </a>
                    {controls}
                    <span class="meta push">{select(room, |room| &room.others)}</span>
                </footer>
            </section>
        }
        .into_any()
    };
    render.into_any()
}
