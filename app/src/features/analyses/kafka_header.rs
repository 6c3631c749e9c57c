//! The heading and the tabs that make the Kafka analyses one page.

use crate::routes::Menu;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use leptos::prelude::*;

/// `current` is the label of the tab that is shown, and `buttons` are its commands.
pub(super) fn render_kafka_header(page: PageContext, current: &str, buttons: AnyView) -> AnyView {
    let tabs = Menu::Kafka.links(&page.slug().to_string()).into_iter().map(|(_, label, href)| {
        let is_current = label == current;
        view! { <a href=href aria-current=is_current.then_some("page")>{label}</a> }
    });
    let tabs = tabs.collect_view();
    view! {
        <header class="page-header">
            <h1>"Kafka" <span class="sr-only">{format!(": {current}")}</span></h1>
            <div class="cluster push">{buttons}</div>
        </header>
        <nav class="tabs" aria-label="Kafka">{tabs}</nav>
    }
    .into_any()
}
