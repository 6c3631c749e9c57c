//! The menu from which a query can be found instead of written.

use super::examples::link_examples;
use crate::ui::icon::{Icon, icon};
use crate::ui::menu::MenuItem;
use ledger::id::Slug;
use leptos::ev::MouseEvent;
use leptos::prelude::*;
use leptos_router::hooks::use_location;
use service_types::records::SourceDescription;

/// Renders nothing for a source that has none of its items.
#[component]
pub(crate) fn BrowseMenu(
    source: Memo<SourceDescription>,
    /// Whether the list of the source's metrics is open.
    #[prop(optional)]
    shows_metrics: Option<RwSignal<bool>>,
    /// Whether the form for an import is open. Without it, the item leads to the query editor.
    #[prop(optional)]
    shows_import: Option<RwSignal<bool>>,
) -> impl IntoView {
    let source = source.get_untracked();
    let has_metrics = source.descriptor().has_metrics();
    let has_traps = has_metrics || source.descriptor().has_documents();
    let search = use_location().search;
    let metrics = shows_metrics.filter(|_| has_metrics).map(|is_open| {
        view! {
            <button
                type="button"
                class="menu-item needs-script"
                aria-expanded=move || is_open.get().to_string()
                on:click=move |_| is_open.update(|is_open| *is_open = !*is_open)
            >
                "Metrics"
            </button>
        }
    });
    let recorded = source.recording.then(|| {
        view! { <a class="menu-item" href=move || link_examples(&search.read())>"Recorded queries"</a> }
    });
    let toggle_import = move |event: MouseEvent| {
        if let Some(is_open) = shows_import {
            event.prevent_default();
            is_open.update(|is_open| *is_open = !*is_open);
        }
    };
    let traps = format!("/i/{}/traps", expect_context::<Slug>());
    let others = has_traps.then(|| {
        view! {
            {MenuItem::link("Traps", traps).render()}
            <a class="menu-item" href="?paste=" on:click=toggle_import>"Import URL or curl"</a>
        }
    });
    (has_traps || source.recording).then(|| {
        view! {
            <details class="menu-anchor" aria-label="Browse">
                <summary class="button quiet">"Browse" {icon(Icon::Down)}</summary>
                <div class="menu">{metrics} {recorded} {others}</div>
            </details>
        }
        .into_any()
    })
}
