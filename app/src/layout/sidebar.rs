//! The sidebar of an incident. On small screens it is a popover.

use super::account_menu::AccountMenu;
use super::navigation::use_navigation;
use crate::routes::Menu;
use crate::ui::dialog::{dialog_icon_button, dialog_url};
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use ledger::model::actor::Name;
use leptos::prelude::*;
use leptos_router::hooks::use_location;

#[component]
pub(super) fn IncidentSidebar(page: PageContext) -> impl IntoView {
    let navigation = use_navigation();
    let links = move |menu| menu_links(menu, &page.slug().to_string());
    let has_company = Memo::new(move |_| !page.is_alone());
    let streams = move || {
        let navigation = navigation.read();
        let links = navigation.streams.iter().map(|stream| {
            let href = page.path(&format!("s/{}", stream.key));
            let is_current = *use_location().pathname.read_untracked() == href;
            let owner = has_company.get().then(|| name_owner(stream.owner.as_ref()));
            render_link(navigation.find_icon(stream), stream.name.clone(), owner, href, is_current)
        });
        links.collect_view()
    };
    let add_stream = move || {
        page.can_write().then(|| dialog_icon_button(Icon::Plus, "Add stream", "add-stream", &[]))
    };
    let path = use_location().pathname.get_untracked();
    let kafka = move || {
        let tabs = Menu::Kafka.links(&page.slug().to_string());
        let is_current = tabs.iter().any(|(.., href)| *href == path);
        let (symbol, _, href) = tabs.into_iter().next()?;
        let is_shown = is_current || navigation.read().shows_kafka;
        is_shown.then(|| render_link(symbol.class(), "Kafka".to_owned(), None, href, is_current))
    };
    let analyses = navigation.get_untracked().analyses.into_iter();
    let analyses: Vec<AnyView> = analyses
        .map(|(title, path)| nav_link(Icon::Bars.class(), title, page.path(&path)))
        .collect();
    let (me, demo) = page.frame.with_value(|frame| (frame.me.clone(), frame.demo.clone()));
    view! {
        <nav class="sidebar" id="sidebar" aria-label="Incident" popover="auto">
            <div class="brand"><b>"Inquest"</b> <a class="meta" href="/">"All incidents"</a></div>
            <a class="nav-item nav-search" href=dialog_url("palette", &[])>
                {icon(Icon::Search)} "Search" <kbd class="push" aria-hidden="true">"Ctrl+K"</kbd>
            </a>
            {links(Menu::Main)}
            {kafka}
            {analyses}
            {links(Menu::Outputs)}
            <div class="nav-heading">"Streams" {add_stream}</div>
            {streams}
            <div class="nav-footer">{links(Menu::Footer)} <AccountMenu me demo/></div>
        </nav>
    }
}

pub(super) fn menu_links(menu: Menu, slug: &str) -> AnyView {
    let links = menu.links(slug).into_iter();
    let links = links.map(|(symbol, label, href)| nav_link(symbol.class(), label.to_owned(), href));
    links.collect_view().into_any()
}

fn nav_link(icon_class: String, label: String, href: String) -> AnyView {
    let is_current = *use_location().pathname.read_untracked() == href;
    render_link(icon_class, label, None, href, is_current)
}

/// Marks guests, because they choose their own names.
fn name_owner(owner: Option<&Name>) -> String {
    let Some(Name { name, by_link, agent }) = owner else { return "Unassigned".to_owned() };
    let mark = match (agent, by_link) {
        (true, _) if !name.ends_with(" agent") => " (agent)",
        (false, true) => " (guest)",
        _ => "",
    };
    format!("{name}{mark}")
}

fn render_link(
    icon_class: String,
    label: String,
    owner: Option<String>,
    href: String,
    is_current: bool,
) -> AnyView {
    let owner = owner.map(|name| view! { <span class="nav-owner">{name}</span> }.into_any());
    view! {
        <a class="nav-item" href=href aria-current=is_current.then_some("page")>
            <span class=icon_class></span> {label} {owner}
        </a>
    }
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
