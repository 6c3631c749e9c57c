//! The command palette: finds pages, commands and items.

use super::account_menu::theme_items;
use super::commands::{add_items, incident_items, status_items};
use super::folded::list_folded;
use super::navigation::use_navigation;
use crate::live::Live;
use crate::routes::Menu;
use crate::ui::chip::status_label;
use crate::ui::field::hidden;
use crate::ui::list::CollectView;
use crate::ui::menu::MenuItem;
use crate::ui::page::PageContext;
use ledger::model::search::{contains_all, split_terms};
use leptos::prelude::*;
use leptos_router::location::Url;
use views::chip::{Chip, find_items, take_standing};

const MAX_ITEMS: usize = 8;

#[component]
pub(super) fn Palette(page: PageContext) -> impl IntoView {
    let query = RwSignal::new(String::new());
    let results = move || {
        let matches = find_matches(page, query.read().trim());
        matches.into_iter().map(|item| view! { <li>{item.render()}</li> }).collect_view()
    };
    view! {
        <div class="palette card-body stack">
            <form id="site-search" action="/search" hidden>{hidden("into", page.slug())}</form>
            <input
                class="input"
                role="searchbox"
                form="site-search"
                name="q"
                aria-label="Page, command, ID or text"
                placeholder="Page, command, ID or text"
                autocomplete="off"
                on:input=move |event| query.set(event_target_value(&event))
            />
            <ul>{results}</ul>
        </div>
    }
}

fn find_matches(page: PageContext, query: &str) -> Vec<MenuItem> {
    let words = query.to_lowercase();
    let mut matches = list_commands(page);
    // These would double the length of the list that the palette opens with.
    if !query.is_empty() {
        matches.extend(list_folded(page));
    }
    let terms = split_terms(query);
    matches.retain(|item| contains_all(item.text(), &terms));
    // Enter chooses the first match, which should be the one whose name is being typed.
    matches.sort_by_key(|item| !item.text().to_lowercase().starts_with(&words));
    if !query.is_empty() {
        let live = use_context::<Live>().unwrap_or_default();
        let items = live.with_displayed(|incident| {
            let state = &incident?.state;
            let mut items = find_items(state, "", query, MAX_ITEMS);
            for item in &mut items {
                if let Some(standing) = take_standing(state, item) {
                    item.text = format!("({standing}) {}", item.text);
                }
            }
            Some(items)
        });
        matches.extend(items.iter().flatten().map(|item| item_link(page, item)));
    }
    let search = format!("/search?into={}&q={}", page.slug(), Url::escape(query));
    matches.push(MenuItem::link("Search all incidents", search));
    matches
}

fn item_link(page: PageContext, item: &Chip) -> MenuItem {
    let status =
        status_label(item.standing).map(|status| format!(" ({status})")).unwrap_or_default();
    let (id, text) = (item.id, &item.text);
    let label = if id.is_shown() {
        format!("{id}{status} {text}")
    } else {
        format!("{}{status}: {text}", id.name_kind())
    };
    MenuItem::link(&label, page.path(&id.to_string()))
}

fn list_commands(page: PageContext) -> Vec<MenuItem> {
    let mut items = Vec::new();
    for menu in [Menu::Main, Menu::Kafka, Menu::Outputs, Menu::Tools, Menu::Footer] {
        let prefix = if menu == Menu::Kafka { "Kafka: " } else { "" };
        for (_, label, href) in menu.links(&page.slug().to_string()) {
            items.push(MenuItem::link(&format!("{prefix}{label}"), href));
        }
    }
    for (title, path) in &use_navigation().read().analyses {
        items.push(MenuItem::link(title, page.path(path)));
    }
    for (key, name) in page.streams.get() {
        items.push(MenuItem::link(&format!("{name} stream"), page.path(&format!("s/{key}"))));
    }
    if page.can_write() {
        items.extend(add_items());
    }
    [items, status_items(page), incident_items(page), theme_items()].concat()
}
