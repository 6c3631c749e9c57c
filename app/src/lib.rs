//! The user interface: pages rendered on the server and hydrated in the browser.
//!
//! Every page is complete and its forms work before hydration; controls that need wasm appear only
//! afterwards. Both sides render the same views, so rendering must not read the clock, randomness
//! or the local time zone.
//!
//! | Modules | Purpose |
//! |---|---|
//! | `format`, `glue` | Formatting, and the browser's APIs |
//! | `ui` | The components that all features share |
//! | `markup` | Parts of pages as escaped HTML, most of which the server draws |
//! | `api` | Server functions: the endpoints that pages and forms call |
//! | `live`, `views` | The browser's copy of an incident, and the views that are computed from it |
//! | `features` | The pages and dialogs, with one module per feature |
//! | `layout`, `dialogs` | The frame around every page, and the choice of the open dialog |
//! | `routes`, `shell` | The list of pages, and the HTML document around them |

#![recursion_limit = "512"] // A page is one nested type; so are the futures that render it.

pub mod api;
mod dialogs;
mod features;
pub mod format;
pub mod glue;
mod layout;
pub mod live;
mod markup;
pub mod routes;
#[cfg(feature = "ssr")]
pub mod shell;
pub mod ui;
mod views;

use layout::shortcuts::GlobalHandlers;
use leptos::prelude::*;
use leptos_meta::provide_meta_context;
use leptos_router::components::Router;
use live::Live;
use ui::dialog::Overlays;
use ui::focus::provide_navigation_focus;
use ui::toast::Toasts;

/// The root component.
#[component]
pub fn App() -> impl IntoView {
    provide_meta_context();
    provide_navigation_focus();
    provide_context(Live::new());
    provide_context(Overlays::default());
    Toasts::provide();
    view! {
        <Router>
            <a class="skip-link" href="#main" rel="external">
                "Skip to content"
            </a>
            {routes::current_page()}
            <GlobalHandlers/>
        </Router>
    }
}

/// Hydrates the server-rendered page, then sets `data-hydrated` on the root element.
#[cfg(feature = "hydrate")]
#[wasm_bindgen::prelude::wasm_bindgen]
pub fn hydrate() {
    console_error_panic_hook::set_once();
    // Fails only if the executor is already running.
    let _ = any_spawner::Executor::init_wasm_bindgen();
    ui::reactive::spawn_local(async {
        let (Some(root), Some(body)) = (document().document_element(), document().body()) else {
            return;
        };
        leptos::mount::hydrate_from_async(body, App).await.forget();
        // By the next frame, the effects that attach listeners have run.
        request_animation_frame(move || drop(root.set_attribute("data-hydrated", "")));
    });
}
