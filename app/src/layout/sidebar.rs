//! The sidebar of an incident. On small screens it is a popover.

use super::account_menu::AccountMenu;
use super::navigation::{StreamEntry, use_navigation};
use crate::ui::dialog::{dialog_icon_button, dialog_url};
use crate::ui::icon::{Icon, icon};
use crate::ui::page::PageContext;
use leptos::prelude::*;
use leptos_router::hooks::use_location;

/// A page's icon, name, and path within the incident.
type Entry = (Icon, &'static str, &'static str);

pub(super) const MAIN_PAGES: &[Entry] = &[
    (Icon::Overview, "Overview", ""),
    (Icon::Flask, "Hypotheses", "hypotheses"),
    (Icon::Clock, "Timeline", "timeline"),
    (Icon::Doc, "Post-mortem", "post-mortem"),
];
pub(super) const KAFKA_PAGES: &[Entry] = &[
    (Icon::Bars, "Leadership", "leadership"),
    (Icon::Path, "Request path", "queue-map"),
    (Icon::Groups, "Consumer groups", "consumer-groups"),
];
pub(super) const TOOL_PAGES: &[Entry] = &[
    (Icon::Threads, "Thread dumps", "thread-dumps"),
    (Icon::Checks, "Playbook checks", "playbooks"),
    (Icon::Warn, "Traps", "traps"),
];
pub(super) const FOOTER_PAGES: &[Entry] = &[(Icon::People, "People", "people")];

#[component]
pub(super) fn IncidentSidebar(page: PageContext) -> impl IntoView {
    let navigation = use_navigation();
    let links = move |entries: &[Entry]| {
        entries
            .iter()
            .map(|&(symbol, name, path)| nav_link(symbol, name.into_any(), page.path(path)))
            .collect_view()
    };
    let streams = move || {
        navigation.get().streams.into_iter().map(|stream| stream_link(page, stream)).collect_view()
    };
    let add_stream = move || {
        page.can_write().then(|| dialog_icon_button(Icon::Plus, "Add stream", "add-stream", &[]))
    };
    let kafka = move || {
        let section = || view! { <div class="nav-heading">"Kafka"</div> {links(KAFKA_PAGES)} };
        navigation.read().shows_kafka.then(section)
    };
    let (me, demo) = page.frame.with_value(|frame| (frame.me.clone(), frame.demo.clone()));
    view! {
        <nav class="sidebar" id="sidebar" aria-label="Incident" popover="auto">
            <div class="brand"><b>"Inquest"</b> <a class="meta" href="/">"All incidents"</a></div>
            <a class="nav-item nav-search" href=dialog_url("palette", &[])>
                {icon(Icon::Search)} "Search" <kbd class="push" aria-hidden="true">"Ctrl+K"</kbd>
            </a>
            {links(MAIN_PAGES)}
            <div class="nav-heading">"Streams" {add_stream}</div>
            {streams}
            {kafka}
            <div class="nav-heading">"Tools"</div>
            {links(TOOL_PAGES)}
            <div class="nav-footer">{links(FOOTER_PAGES)} <AccountMenu me demo/></div>
        </nav>
    }
}

fn stream_link(page: PageContext, stream: StreamEntry) -> AnyView {
    let StreamEntry { key, name, owner, open_questions } = stream;
    let (symbol, owner) = match owner {
        Some(owner) => (if owner.agent { Icon::Agent } else { Icon::Person }, owner.name),
        None => (Icon::None, "No owner".to_owned()),
    };
    let count = (open_questions > 0)
        .then(|| view! { <span class="count" title="Open questions">{open_questions}</span> });
    let label = view! { <span class="grow">{name} " " <small>{owner}</small></span> {count} };
    nav_link(symbol, label.into_any(), page.path(&format!("s/{key}")))
}

pub(super) fn nav_link(symbol: Icon, label: AnyView, href: String) -> AnyView {
    let current = (*use_location().pathname.read_untracked() == href).then_some("page");
    view! { <a class="nav-item" href=href aria-current=current>{icon(symbol)} {label}</a> }
        .into_any()
}

pub(super) fn sidebar_toggle() -> AnyView {
    view! {
        <button class="icon-button nav-toggle" aria-label="Open navigation" popovertarget="sidebar">
            {icon(Icon::Menu)}
        </button>
    }
    .into_any()
}
