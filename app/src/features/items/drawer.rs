//! The content of the drawer that an ID chip opens.

use super::body::ItemBody;
use crate::api::streams::ItemData;
use crate::live::Live;
use crate::ui::item::context::{CitedLines, InDrawer};
use crate::ui::page::PageContext;
use ledger::id::AnyId;
use leptos::context::Provider;
use leptos::prelude::*;

/// Shows the item as of the time on screen, from the browser's copy of the incident.
#[component]
pub(crate) fn ItemDetails(
    page: PageContext,
    id: AnyId,
    lines: Option<(u32, u32)>,
) -> impl IntoView {
    let live = use_context::<Live>().unwrap_or_default();
    // Keeps its first value, because the body follows later changes itself.
    let initial = Memo::new(move |previous: Option<&Option<ItemData>>| {
        previous.cloned().flatten().or_else(|| {
            live.with_displayed(|incident| {
                ItemData::build(&incident?.state, &incident?.names, &page.me(), id)
            })
        })
    });
    let body = move || match initial.get() {
        Some(initial) => view! { <ItemBody page initial/> }.into_any(),
        None => view! { <p class="meta">"This item does not exist at the selected time."</p> }
            .into_any(),
    };
    view! { <Provider value=InDrawer><Provider value=CitedLines(lines)>{body}</Provider></Provider> }
}
