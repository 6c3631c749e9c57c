//! Shows the requested dialog and drawer. Their code loads on first use.

use crate::live::Live;
use crate::ui::dialog::{Dialog, DialogRequest, Modal, Overlays};
use crate::ui::dom::{closest, find, listen, remove_unless_edited};
use crate::ui::form_base::FormBase;
use crate::ui::page::PageContext;
use crate::ui::reactive::{For, Show, effect, spawn_local};
use crate::ui::toast::{ToastRegion, Toasts};
use crate::{dialogs, glue};
use ledger::id::Slug;
use leptos::prelude::*;
use leptos::web_sys::{Element, Event, MouseEvent};
use leptos_router::NavigateOptions;
use leptos_router::hooks::{use_location, use_navigate};
use leptos_router::params::ParamsMap;
use wasm_bindgen::JsCast;

#[component]
pub(super) fn OverlayHost(page: PageContext) -> impl IntoView {
    let overlays = Overlays::current();
    view! {
        <Overlay page request=overlays.drawer kind=dialogs::Kind::Drawer/>
        <Overlay page request=overlays.dialog kind=dialogs::Kind::Dialog/>
        <Show when=move || overlays.drawer.read().is_none()><ToastRegion/></Show>
    }
}

#[component]
fn Overlay(
    page: PageContext,
    request: RwSignal<Option<String>>,
    kind: dialogs::Kind,
) -> impl IntoView {
    let live = use_context::<Live>().unwrap_or_default();
    let builder = load_on_request(live, request, kind);
    let ready = Memo::new(move |_| {
        request.get().filter(|_| {
            builder.read().is_some() && live.with_displayed(|incident| incident.is_some())
        })
    });
    let build = move |query: String, conflict| {
        let incident = live.with_displayed(|incident| incident.cloned())?;
        let params = parse_query(&query);
        let (name, state, names) = (params.get_str("dialog")?, &incident.state, &incident.names);
        // The drawer follows live updates, so it has no fixed base.
        if matches!(kind, dialogs::Kind::Dialog) {
            let seq = Signal::stored(state.seq);
            provide_context(FormBase { seq, dialog: Some(query.clone()), conflict });
        }
        let dialog = builder.get()?(&DialogRequest { name, params: &params, page, state, names });
        // A dialog that opened another one must not close its successor.
        let close = move |()| drop(request.write().take_if(|current| *current == query));
        Some(render_modal(dialog, Callback::new(close)))
    };
    // After each conflict, the dialog starts again from the current state.
    let render = move |query: String| {
        let conflict = RwSignal::new(None);
        let attempt = Memo::new(move |last: Option<&usize>| {
            conflict.track();
            last.map_or(0, |last| last + 1)
        });
        let children = move |_: usize| untrack(|| build(query.clone(), conflict));
        view! { <For each=move || Some(attempt.get()) key=usize::clone children/> }
    };
    let is_waiting = move || request.read().is_some() && ready.read().is_none();
    view! {
        <For each=move || ready.get() key=String::clone let:query>{untrack(|| render(query))}</For>
        <div class="loading-bar" hidden=move || !is_waiting()></div>
    }
}

fn load_on_request(
    live: Live,
    request: RwSignal<Option<String>>,
    kind: dialogs::Kind,
) -> RwSignal<Option<dialogs::Builder>> {
    let (builder, toasts) = (RwSignal::new(None), Toasts::current());
    effect(move |_| {
        if request.read().is_some() && builder.read_untracked().is_none() {
            live.request_state();
            spawn_local(async move {
                let loaded = dialogs::load(kind).await;
                builder.try_set(loaded);
                if loaded.is_none() {
                    request.set(None);
                    toasts.warn("Could not load the dialog. Reload the page.".to_owned());
                }
            });
        }
    });
    builder
}

fn render_modal(dialog: Option<Dialog>, on_close: Callback<()>) -> AnyView {
    let Dialog { title, class, content } = dialog.unwrap_or_else(|| {
        Dialog::new(
            "Not available",
            view! { <p class="card-body">"The item does not exist or has changed."</p> },
        )
    });
    // The drawer stays open after a command, and nothing outside it can be seen or heard.
    let toasts = (class == "drawer").then(|| view! { <ToastRegion/> });
    view! { <Modal title class on_close>{content} {toasts}</Modal> }.into_any()
}

fn parse_query(query: &str) -> ParamsMap {
    let mut params = ParamsMap::new();
    for (key, value) in query.split(['?', '&']).filter_map(|pair| pair.split_once('=')) {
        params.insert(key.to_owned(), value.replace('+', " "));
    }
    params
}

/// The dialog named in the URL, which the server renders for browsers without the page's code.
pub(super) struct InitialDialog {
    #[cfg(feature = "ssr")]
    request: Option<(ParamsMap, services::backend::IncidentSnapshot)>,
}

#[cfg(feature = "ssr")]
impl InitialDialog {
    pub(super) async fn load(slug: Slug, params: ParamsMap) -> Self {
        let snapshot = match params.get_str("dialog") {
            Some(_) => crate::api::load_snapshot(&slug, None).await.ok(),
            None => None,
        };
        Self { request: Some(params).zip(snapshot) }
    }

    pub(super) fn render(self, page: PageContext) -> AnyView {
        let dialog = self.request.and_then(|(params, snapshot)| {
            let (name, state, names) =
                (params.get_str("dialog")?, &*snapshot.state, &*snapshot.names);
            let request = DialogRequest { name, params: &params, page, state, names };
            let render = || render_modal(dialogs::build(&request), Callback::new(|()| ()));
            Some(FormBase::at(Signal::stored(state.seq)).provide(render))
        });
        view! { <div id="initial-dialog">{dialog}</div> }.into_any()
    }
}

#[cfg(not(feature = "ssr"))]
impl InitialDialog {
    pub(super) async fn load(_: Slug, _: ParamsMap) -> Self {
        Self {}
    }

    /// Hydration skips the content of an element that has no children in the view.
    pub(super) fn render(self, _: PageContext) -> AnyView {
        view! { <div id="initial-dialog"></div> }.into_any()
    }
}

/// Opens overlays from the URL and from links. Call it once, inside the router.
pub(super) fn follow_links() {
    let (overlays, toasts) = (Overlays::current(), Toasts::current());
    let (location, navigate) = (use_location(), use_navigate());
    let live = use_context::<Live>().unwrap_or_default();
    effect(move |_| {
        listen("click", Box::new(move |event| handle_click(&event, overlays, toasts, live)))
    });
    effect(move |previous: Option<String>| {
        let path = location.pathname.get();
        if previous.is_some_and(|previous| previous != path) {
            overlays.close();
            toasts.clear();
        }
        if location.query.read().get_str("dialog").is_some()
            && find("#initial-dialog dialog").is_none_or(|dialog| remove_unless_edited(&dialog))
        {
            overlays.open(&location.search.get_untracked());
        }
        path
    });
    // A reload must not reopen a dialog that was closed.
    effect(move |was_open: Option<bool>| {
        let is_open = overlays.dialog.read().is_some();
        if was_open == Some(true)
            && !is_open
            && location.query.read_untracked().get_str("dialog").is_some()
        {
            let options = NavigateOptions { replace: true, scroll: false, ..Default::default() };
            navigate(&location.pathname.get_untracked(), options);
        }
        is_open
    });
}

fn handle_click(event: &Event, overlays: Overlays, toasts: Toasts, live: Live) {
    if let Some(button) = closest(event, "[data-copy]") {
        copy(&button, toasts);
    }
    let opens_new_tab = event
        .dyn_ref::<MouseEvent>()
        .is_some_and(|click| click.ctrl_key() || click.meta_key() || click.shift_key());
    let Some(link) =
        closest(event, "a[href]").filter(|_| !opens_new_tab && !event.default_prevented())
    else {
        return;
    };
    let href = link.get_attribute("href").unwrap_or_default();
    let item = link.get_attribute("data-item").filter(|_| live.follows_url(&href));
    if href.starts_with("?dialog=") {
        event.prevent_default();
        overlays.open(&href);
    } else if let Some(id) = item.and_then(|id| id.parse().ok()) {
        event.prevent_default();
        toasts.clear();
        overlays.open_item(id, href.split_once("#line-").map_or("", |(_, line)| line));
    } else if href.starts_with('/') && !link.matches("[download], [rel]").unwrap_or(false) {
        overlays.close();
    }
}

fn copy(button: &Element, toasts: Toasts) {
    let mut text = button.get_attribute("data-copy").unwrap_or_default();
    if button.has_attribute("data-link") && text.starts_with('/') {
        text.insert_str(0, &location().origin().unwrap_or_default());
    }
    glue::copy(text, move |succeeded| {
        toasts.show(if succeeded { "Copied" } else { "The browser blocked the clipboard" });
    });
}
