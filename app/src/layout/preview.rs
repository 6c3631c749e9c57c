//! A preview of the item whose ID is under the pointer or has the keyboard focus.

use crate::format::capitalize;
use crate::live::Live;
use crate::ui::cautions::render_supplier;
use crate::ui::chip::status_label;
use crate::ui::dom::{closest, show_beside};
use crate::ui::outcome::OutcomeBadge;
use crate::ui::reactive::{effect, spawn_local};
use leptos::prelude::*;
use leptos::web_sys::{Element, Event};
use leptos::{ev, html};
use views::chip::Chip;

#[component]
pub(super) fn ItemPreview() -> impl IntoView {
    let live = use_context::<Live>().unwrap_or_default();
    let item = RwSignal::new(None::<Chip>);
    let popup = NodeRef::<html::Div>::new();
    let display = move |link: Element| {
        let id = link.get_attribute("data-item").and_then(|id| id.parse().ok());
        item.try_set(live.with_displayed(|incident| (incident?.views.chip)(&incident?.state, id?)));
        if let Some(popup) = popup.try_get_untracked().flatten() {
            request_animation_frame(move || show_beside(&popup, &link));
        }
    };
    let show = move |event: &Event, selector: &str| {
        if closest(event, ".preview").is_some() {
            return;
        }
        match closest(event, selector) {
            Some(link) if live.room.with_untracked(Option::is_some) => display(link),
            Some(link) => spawn_local(async move {
                live.load_state().await;
                if link.matches(":hover, :focus-visible").unwrap_or(false) {
                    display(link);
                }
            }),
            None => item.set(None),
        }
    };
    effect(move |_| {
        let listeners = [
            window_event_listener(ev::mouseover, move |event| show(&event, "a.chip")),
            window_event_listener(ev::focusin, move |event| show(&event, "a.chip:focus-visible")),
            window_event_listener(ev::keydown, move |_| item.set(None)),
        ];
        on_cleanup(|| listeners.into_iter().for_each(WindowListenerHandle::remove));
    });
    let is_hidden = move || item.read().is_none();
    view! {
        <div class="preview" role="tooltip" popover="manual" hidden=is_hidden node_ref=popup>
            {move || item.get().map(render)}
        </div>
    }
}

fn render(item: Chip) -> AnyView {
    let facts = [
        Some(capitalize(&item.kind)),
        status_label(item.standing).map(capitalize),
        item.stream.map(|stream| stream.name),
        Some(item.at.short()),
        (item.cited_by > 0).then(|| format!("Cited by {}", item.cited_by)),
    ];
    view! {
        <p class="meta">{facts.into_iter().flatten().collect::<Vec<_>>().join(" · ")}</p>
        <p>{item.text}</p>
        {render_supplier(item.id)}
        {item.shown.map(|shown| view! { <OutcomeBadge shown/> })}
    }
    .into_any()
}
