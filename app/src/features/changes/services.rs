//! The lists of services: those to check, and those with no clear change.

use super::page::Leads;
use super::review::render_review;
use super::service_row::render_service;
use super::toggle::Toggle;
use crate::markup::changes::facts::name_row;
use crate::ui::dom::find;
use crate::ui::icon::Icon;
use crate::ui::query_string::find_param;
use crate::ui::reactive::{For, effect};
use crate::ui::status::{Tone, status};
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos_router::hooks::use_location;
use service_types::changes::{Service, ServiceState, Signal as Measured};
use std::collections::BTreeSet;
use web_sys::HtmlElement;

/// The names that the line of unchanged services shows before it counts the rest.
const MAX_NAMES: usize = 8;

/// Rows are rebuilt while a scan runs, so they cannot hold whether they are expanded.
#[derive(Clone, Copy)]
pub(super) struct OpenRows {
    names: RwSignal<BTreeSet<String>>,
    /// The row that the address or the map last led to.
    revealed: RwSignal<Option<String>>,
}

impl OpenRows {
    pub fn new() -> Self {
        let named = find_param(&use_location().search.read_untracked(), "service");
        let names = RwSignal::new(named.clone().into_iter().collect::<BTreeSet<_>>());
        let revealed = RwSignal::new(named);
        effect(move |_| {
            if let Some(name) = revealed.get() {
                // By then, a row among the unchanged services has been rendered.
                request_animation_frame(move || focus_row(&name));
            }
        });
        Self { names, revealed }
    }

    pub fn is_open(self, name: &str) -> bool {
        self.names.read().contains(name)
    }

    pub fn set_open(self, name: String, is_open: bool) {
        let mut names = self.names.write();
        if is_open {
            names.insert(name);
        } else {
            names.remove(&name);
        }
    }

    /// Expands a row, and moves the focus to it.
    pub fn reveal(self, name: String) {
        self.set_open(name.clone(), true);
        self.revealed.set(Some(name));
    }
}

fn focus_row(name: &str) {
    let id = name_row(name);
    if let Some((row, link)) = find(&format!("#{id}")).zip(find(&format!("#{id} h3 > a"))) {
        row.scroll_into_view();
        let _ = link.unchecked_into::<HtmlElement>().focus();
    }
}

pub(super) fn render_section(leads: Leads) -> AnyView {
    let select = move |keeps: fn(ServiceState) -> bool| {
        Memo::new(move |_| {
            let mut services = leads.services.read().services.clone();
            services.retain(|service| keeps(service.state) && leads.is_listed(&service.key));
            services
        })
    };
    let to_check = select(is_to_check);
    let nearest = select(|state| state == ServiceState::WithinNoise);
    let unchanged = select(|state| state == ServiceState::Unchanged);
    let is_pending = Memo::new(move |_| leads.is_pending());
    let header = move |title: &'static str, is_first: bool| {
        let progress =
            move || is_pending.get().then(|| status(Tone::Info, Icon::Clock, "Early results"));
        let notes = is_first.then(
            || view! { {progress} <div class="cluster push">{render_review(leads.services)}</div> },
        );
        view! { <header class="group-header svc-head"><h2>{title}</h2> {notes}</header> }.into_any()
    };
    let has_leads = Memo::new(move |_| !to_check.read().is_empty());
    let has_nearest = Memo::new(move |_| !nearest.read().is_empty());
    let has_any = Memo::new(move |_| !leads.services.read().services.is_empty());
    let first_header = move || match (has_leads.get(), has_nearest.get()) {
        (true, _) => Some(header("Check in this order", true)),
        (false, false) if has_any.get() => Some(header("Services", true)),
        (false, _) => None,
    };
    let second_header =
        move || has_nearest.get().then(|| header("Nearest, but within noise", !has_leads.get()));

    let has_revealed = Signal::derive(move || {
        let revealed = leads.open_rows.revealed.get();
        unchanged.read().iter().any(|service| Some(&service.name) == revealed.as_ref())
    });
    let names = Signal::derive(move || list_names(&unchanged.read()));
    let fold = Toggle::with_default("unchanged", has_revealed).render_fold(
        "No clear change",
        names,
        ViewFn::from(move || render_list(leads, "Unchanged services", unchanged)),
    );
    view! {
        {first_header} {render_list(leads, "Services", to_check)}
        {second_header} {render_list(leads, "Within noise", nearest)}
        {fold}
    }
    .into_any()
}

/// Whether a service is a numbered lead.
pub(super) fn is_to_check(state: ServiceState) -> bool {
    !matches!(state, ServiceState::Unchanged | ServiceState::WithinNoise)
}

fn list_names(services: &[Service]) -> String {
    let names: Vec<&str> = services.iter().take(MAX_NAMES).map(|service| &*service.name).collect();
    match services.len() - names.len() {
        0 => names.join(", "),
        others => format!("{} and {others} more", names.join(", ")),
    }
}

struct Row {
    rank: usize,
    service: Service,
    revision: String,
}

fn render_list(leads: Leads, label: &'static str, services: Memo<Vec<Service>>) -> AnyView {
    let rows = move || {
        let revision = leads.find_revision();
        let to_row = |(rank, service)| Row { rank, service, revision: revision.clone() };
        (1..).zip(services.get()).map(to_row).collect::<Vec<_>>()
    };
    // A row is rebuilt only if it would look different, so that it keeps the focus.
    let key = |Row { rank, service, revision }: &Row| {
        let mut parts = vec![revision.clone(), service.name.clone(), service.remark.clone()];
        parts.extend(service.sentences.iter().map(|sentence| sentence.text.clone()));
        parts.extend(service.charts.iter().chain(&service.signals).filter_map(Measured::cite));
        parts.extend(service.events.iter().map(|event| event.title.clone()));
        parts.extend(service.patterns.iter().cloned());
        (*rank, parts)
    };
    let render = move |row: Row| {
        untrack(|| Some(render_service(leads, leads.axis.get()?, row.rank, &row.service)))
    };
    let is_empty = move || services.read().is_empty();
    view! { <ol aria-label=label hidden=is_empty><For each=rows key children=render/></ol> }
        .into_any()
}
