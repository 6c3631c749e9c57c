//! Tabs. Each is also a link, so they work without JavaScript.

use super::list::CollectView;
use super::query_string::with_param;
use super::reactive::{For, effect};
use leptos::ev::MouseEvent;
use leptos::prelude::*;
use leptos_router::hooks::{use_location, use_query_map};

pub(crate) struct TabPanel {
    key: &'static str,
    label: String,
    count: Option<Signal<usize>>,
    render: Box<dyn Fn() -> AnyView + Send + Sync>,
}

impl TabPanel {
    pub(crate) fn new(
        key: &'static str,
        label: &str,
        render: impl Fn() -> AnyView + Send + Sync + 'static,
    ) -> Self {
        Self { key, label: label.to_owned(), count: None, render: Box::new(render) }
    }

    /// Shows a number beside the label, unless it is zero.
    pub(crate) fn count(self, count: impl Into<Signal<usize>>) -> Self {
        Self { count: Some(count.into()), ..self }
    }
}

/// Renders only the selected panel.
#[component]
pub(crate) fn Tabs(
    #[prop(into)] label: String,
    /// The query parameter that selects a panel by its key.
    param: &'static str,
    panels: Vec<TabPanel>,
    #[prop(default = "tabs")] class: &'static str,
) -> impl IntoView {
    let (query, search) = (use_query_map(), use_location().search);
    let keys: Vec<_> = panels.iter().map(|panel| panel.key).collect();
    let requested = Memo::new(move |_| {
        keys.iter().position(|key| query.read().get_str(param) == Some(key)).unwrap_or(0)
    });
    let chosen = RwSignal::new(requested.get_untracked());
    effect(move |_| chosen.set(requested.get()));
    let selected = Memo::new(move |_| chosen.get());

    let tabs = panels.iter().enumerate().map(|(index, panel)| {
        let (key, count) = (panel.key, panel.count);
        let url = move || with_param(&search.read(), param, key);
        let select = move |event: MouseEvent| {
            event.prevent_default();
            chosen.set(index);
        };
        let count = move || {
            let count = count?.get();
            (count > 0).then(|| view! { " " <span class="count">{count}</span> })
        };
        let is_selected = move || (selected.get() == index).to_string();
        view! {
            <a class="tab" role="tab" href=url aria-selected=is_selected on:click=select>
                {panel.label.clone()} {count}
            </a>
        }
    });
    let tabs = tabs.collect_view();
    // Keyed, so that one panel never reuses the elements of another.
    let panel = move |index: usize| {
        let panel = panels.get(index)?;
        Some(view! {
            <div role="tabpanel" aria-label=panel.label.clone()>{untrack(&panel.render)}</div>
        })
    };
    let panel = Callback::new(panel);
    view! {
        <div class=class role="tablist" aria-label=label>{tabs}</div>
        <For each=move || [selected.get()] key=|index| *index let:index>
            {panel.run(index)}
        </For>
    }
}
