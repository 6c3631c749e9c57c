//! Loads the page, keeps it current, and lays out its sections.

use super::cursor::Cursor;
use super::form::{Settings, render_form};
use super::scene::render_scene;
use super::scope::render_scope;
use super::status::{render_coverage, render_empty, render_progress, render_requests};
use super::toggle::Toggle;
use super::{order, table};
use crate::api::changes::{ChangesPage, SharedState, read_changes};
use crate::features::charts::refresh::keep_current;
use crate::layout::frame::{Tab, in_frame};
use crate::live::live_view;
use crate::markup::changes::axis::Axis;
use crate::ui::as_of::fetched_time;
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::{Show, effect, resource};
use ledger::id::EvidenceId;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use service_types::alerts::AlertChart;
use service_types::changes::{
    ChangesView, Event, OrderOfEvents, Scan, ScanKind, ScanStatus, ServicesView,
};
use std::time::Duration;

/// Progress is not an event, so a running scan is polled.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// What the parts of the page share.
#[derive(Clone, Copy)]
pub(super) struct Leads {
    pub page: PageContext,
    pub view: Memo<ChangesView>,
    pub services: Memo<ServicesView>,
    /// The answers that are listed, with the target of each sentence.
    pub order: Memo<OrderOfEvents>,
    pub alert: Memo<Option<AlertChart>>,
    pub shared: Memo<SharedState>,
    /// `None` until there is a scan.
    pub axis: Memo<Option<Axis>>,
    dismissals: Dismissals,
}

/// Decides which leads are listed.
#[derive(Clone, Copy)]
struct Dismissals {
    shared: Memo<SharedState>,
    /// A lead that is dismissed while the page is open stays in place, so that it can be restored.
    earlier: StoredValue<Vec<String>>,
    are_shown: Toggle,
}

impl Dismissals {
    fn contains(self, key: &str) -> bool {
        self.shared.read().dismissed.iter().any(|other| other == key.trim())
    }

    fn is_listed(self, key: &str) -> bool {
        let is_old = self.earlier.read_value().iter().any(|other| other == key.trim());
        !is_old || self.are_shown.is_on() || !self.contains(key)
    }
}

impl Leads {
    pub fn is_dismissed(self, key: &str) -> bool {
        self.dismissals.contains(key)
    }

    pub fn is_listed(self, key: &str) -> bool {
        self.dismissals.is_listed(key)
    }

    /// The nearest to the impact first.
    pub fn list_events(self) -> Vec<Event> {
        let view = self.services.read();
        let of_services = view.services.iter().flat_map(|service| &service.events);
        let mut events: Vec<&Event> = of_services.chain(&view.events).collect();
        events.retain(|event| self.is_listed(&event.to_key()));
        let impact = self.axis.get().map(Axis::find_impact).unwrap_or_default();
        events.sort_by_key(|event| event.at.0.abs_diff(impact.0));
        events.into_iter().cloned().collect()
    }

    pub fn find_scan(self, evidence: EvidenceId, kind: ScanKind) -> Option<Scan> {
        self.view.read().find_scan(evidence, kind).cloned()
    }

    pub fn is_running(self) -> bool {
        let is_running = |status: &ScanStatus| matches!(status, ScanStatus::Running { .. });
        self.view.read().scans.iter().any(|scan| is_running(&scan.status))
            || self.services.read().comparisons.iter().any(|scan| is_running(&scan.status))
    }

    /// Whether more leads may come. A first look can start a scan while none is running.
    pub fn is_pending(self) -> bool {
        self.is_running() || self.shared.read().is_first_look_running
    }

    /// Whether the scans have ended without a service that stands out.
    pub fn is_quiet(self) -> bool {
        !self.is_pending() && self.services.read().find_first_lead(&|_| true).is_none()
    }

    /// A key that changes when all rows must be redrawn. It covers the scans, whether they can be
    /// cited, and the onset.
    pub fn find_revision(self) -> String {
        let onset = self.axis.get().and_then(|axis| axis.onset);
        let mut revision = format!("{} {}", onset.unwrap_or_default().0, self.is_running());
        for scan in &self.view.read().scans {
            revision += &format!(" {} {}", scan.evidence, scan.status == ScanStatus::Complete);
        }
        for scan in &self.services.read().comparisons {
            revision += &format!(" {}", scan.evidence);
        }
        revision
    }
}

#[component]
pub(crate) fn ChangesPageView() -> impl IntoView {
    let (slug, query) = (use_slug(), use_query_map());
    let page = resource(move || slug.get(), move |slug| read_changes(slug, fetched_time(query)));
    in_frame(page, || Tab::Other("What changed".to_owned()), render)
}

fn render(page: PageContext, loaded: ChangesPage) -> AnyView {
    let scope = render_scope(page, loaded.scope.clone());
    let leads = follow(page, loaded);
    let settings = Settings::new(leads);
    view! {
        <main id="main" class="page stack changes-page" tabindex="-1">
            <header class="page-header">
                <h1>"What changed"</h1>
                <span class="meta">"Leads to check, not causes"</span>
                {render_form(leads, settings)}
            </header>
            {scope}
            {render_requests(leads)}
            {render_progress(leads)}
            <Show when=move || leads.axis.read().is_some() fallback=move || render_empty(leads)>
                {render_leads(leads, settings)}
            </Show>
        </main>
    }
    .into_any()
}

fn follow(page: PageContext, first: ChangesPage) -> Leads {
    let earlier = StoredValue::new(first.shared.dismissed.clone());
    let shared = live_view(first.shared.clone(), move |incident| {
        Some(SharedState::new(&incident.state, &page.sources.get_untracked()))
    });
    let loaded = RwSignal::new(first);
    let view = Memo::new(move |_| loaded.read().view.clone());
    let services = Memo::new(move |_| loaded.read().services.clone());
    let axis = Memo::new(move |_| {
        let view = view.read();
        let of_metrics = view.scans.iter().find(|scan| scan.kind == ScanKind::Metrics);
        let of_others = || services.read().comparisons.first().map(|scan| scan.windows);
        let windows =
            of_metrics.or(view.scans.first()).map(|scan| scan.windows).or_else(of_others)?;
        Some(Axis { windows, onset: page.header.read().onset })
    });
    let dismissals = Dismissals { shared, earlier, are_shown: Toggle::new("dismissed") };
    let order = Memo::new(move |_| {
        let services = services.read();
        services.link_order(&view.read(), services.select_order(&|key| dismissals.is_listed(key)))
    });
    let leads = Leads {
        page,
        view,
        services,
        order,
        alert: Memo::new(move |_| loaded.read().alert.clone()),
        shared,
        axis,
        dismissals,
    };

    let is_stale = keep_current(loaded, page.frame.read_value().seq, move |at| {
        let loading = read_changes(page.slug(), at);
        async move { loading.await.map(|page| page.view) }
    });
    // The default windows follow the onset.
    let trigger = Memo::new(move |_| {
        let SharedState { pending_queries, is_first_look_running, .. } = shared.get();
        (pending_queries, is_first_look_running, page.header.read().onset)
    });
    effect(move |previous: Option<()>| {
        trigger.with(|_| ());
        if previous.is_some() {
            is_stale.set(true);
        }
    });
    effect(move |_| {
        if leads.is_running()
            && let Ok(timer) = set_timeout_with_handle(move || is_stale.set(true), POLL_INTERVAL)
        {
            on_cleanup(move || timer.clear());
        }
    });
    leads
}

fn render_leads(leads: Leads, settings: Settings) -> AnyView {
    let cursor = Cursor::new(leads, settings);
    let toggle = leads.dismissals.are_shown;
    let has_dismissed = !leads.dismissals.earlier.read_value().is_empty();
    let label =
        move || if toggle.is_on() { "Hide dismissed leads" } else { "Show dismissed leads" };
    view! {
        <section
            class="card leads"
            aria-label="Leads"
            style=move || cursor.write_style()
            on:pointermove=move |event| cursor.follow(&event)
            on:pointerdown=move |event| cursor.press(&event)
            on:pointerup=move |_| cursor.release()
            on:pointerleave=move |_| cursor.hide()
        >
            {order::render_section(leads)}
            {render_scene(leads)}
            {table::render_section(leads)}
            {render_coverage(leads)}
        </section>
        {has_dismissed.then(|| view! { <div>{toggle.render_switch("link", label.into_any())}</div> })}
    }
    .into_any()
}
