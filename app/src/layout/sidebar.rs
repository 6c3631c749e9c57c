//! The sidebar of an incident. On small screens it is a popover.

use super::account_menu::AccountMenu;
use super::navigation::{StreamEntry, use_navigation};
use crate::routes::Menu;
use crate::ui::dialog::{dialog_icon_button, dialog_url};
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use leptos::prelude::*;
use leptos_router::hooks::use_location;

#[component]
pub(super) fn IncidentSidebar(page: PageContext) -> impl IntoView {
    let navigation = use_navigation();
    let links = move |menu| menu_links(menu, &page.slug().to_string());
    let streams = move || {
        navigation.get().streams.into_iter().map(|stream| stream_link(page, stream)).collect_view()
    };
    let add_stream = move || {
        page.can_write().then(|| dialog_icon_button(Icon::Plus, "Add stream", "add-stream", &[]))
    };
    let kafka = move || {
        let section = || view! { <div class="nav-heading">"Kafka"</div> {links(Menu::Kafka)} };
        navigation.read().shows_kafka.then(section)
    };
    let analyses = navigation.get_untracked().analyses.into_iter();
    let analyses: Vec<AnyView> = analyses
        .map(|(title, path)| nav_link(Icon::Bars, title.into_any(), page.path(&path)))
        .collect();
    let find_empty = move || page.is_alone().then(|| navigation.read().empty_tools.clone());
    let empty_tools = Memo::new(move |_| find_empty().unwrap_or_default());
    let path = use_location().pathname.get_untracked();
    let tools = move || {
        let empty = empty_tools.get();
        let is_unused = |href: &String| *href != path && empty.iter().any(|it| href.ends_with(it));
        let links = Menu::Tools.links(&page.slug().to_string()).into_iter();
        let (unused, used): (Vec<_>, Vec<_>) = links.partition(|(.., href)| is_unused(href));
        let more = (!unused.is_empty()).then(|| {
            view! {
                <details class="nav-more">
                    <summary class="nav-item">{icon(Icon::More)} "More"</summary>
                    {render_links(unused)}
                </details>
            }
        });
        (render_links(used), more).into_any()
    };
    let (me, demo) = page.frame.with_value(|frame| (frame.me.clone(), frame.demo.clone()));
    view! {
        <nav class="sidebar" id="sidebar" aria-label="Incident" popover="auto">
            <div class="brand"><b>"Inquest"</b> <a class="meta" href="/">"All incidents"</a></div>
            <a class="nav-item nav-search" href=dialog_url("palette", &[])>
                {icon(Icon::Search)} "Search" <kbd class="push" aria-hidden="true">"Ctrl+K"</kbd>
            </a>
            {links(Menu::Main)}
            <div class="nav-heading">"Streams" {add_stream}</div>
            {streams}
            {kafka}
            <div class="nav-heading" hidden=move || page.is_alone()>"Tools"</div>
            {analyses}
            {tools}
            <div class="nav-footer">{links(Menu::Footer)} <AccountMenu me demo/></div>
        </nav>
    }
}

fn stream_link(page: PageContext, stream: StreamEntry) -> AnyView {
    let StreamEntry { key, name, owner, open_questions } = stream;
    let is_agent = owner.as_ref().is_some_and(|owner| owner.agent);
    let (symbol, owner) = match owner {
        Some(owner) => (if owner.agent { Icon::Agent } else { Icon::Person }, owner.name),
        None => (Icon::None, "No owner".to_owned()),
    };
    let count = (open_questions > 0)
        .then(|| view! { <span class="count" title="Open questions">{open_questions}</span> });
    let owner = view! { <small hidden=move || { page.is_alone() && !is_agent }>{owner}</small> };
    let label = view! { <span class="grow">{name} " " {owner}</span> {count} };
    nav_link(symbol, label.into_any(), page.path(&format!("s/{key}")))
}

pub(super) fn menu_links(menu: Menu, slug: &str) -> AnyView {
    render_links(menu.links(slug))
}

fn render_links(links: Vec<(Icon, &'static str, String)>) -> AnyView {
    let links = links.into_iter().map(|(icon, label, href)| nav_link(icon, label.into_any(), href));
    links.collect_view().into_any()
}

fn nav_link(symbol: Icon, label: AnyView, href: String) -> AnyView {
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
