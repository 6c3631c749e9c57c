//! The user interface: pages rendered on the server and hydrated in the browser.
//!
//! Every page is complete and its forms work before hydration; controls that need wasm appear only
//! afterwards. Both sides render the same views, so rendering must not read the clock, randomness
//! or the local time zone.

#![recursion_limit = "512"] // A page is one nested type; so are the futures that render it.

pub mod api;
mod compat;
mod dialogs;
mod features;
pub mod format;
pub mod glue;
mod layout;
pub mod live;
pub mod routes;
#[cfg(feature = "ssr")]
pub mod shell;
pub mod ui;

#[doc(hidden)]
pub use compat::root::*;

use features::overview::page::OverviewPage;
use layout::shortcuts::GlobalHandlers;
use layout::site::NotFoundPage;
use layout::wall::WallDisplay;
use leptos::prelude::*;
use leptos_meta::provide_meta_context;
use leptos_router::components::{Route, Router, Routes};
use leptos_router::{Lazy, SsrMode, path};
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
    provide_context(WallDisplay::default());
    Toasts::provide();
    // `SsrMode::Async` waits for the data on the server, so pages are complete without JavaScript.
    view! {
        <Router>
            <a class="skip-link" href="#main" rel="external">
                "Skip to content"
            </a>
            <Routes fallback=|| view! { <NotFoundPage/> }>
                <Route path=path!("/") view={Lazy::<routes::Incidents>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/new") view={Lazy::<routes::NewIncident>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/search") view={Lazy::<routes::Search>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/account") view={Lazy::<routes::Account>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/admin/users") view={Lazy::<routes::Users>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/admin/sources") view={Lazy::<routes::Sources>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/admin/storage") view={Lazy::<routes::Storage>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/admin/audit") view={Lazy::<routes::AuditLog>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/i/:slug/people") view={Lazy::<routes::People>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/sign-in") view={Lazy::<routes::SignIn>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/join/:secret") view={Lazy::<routes::Join>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/setup/:secret") view={Lazy::<routes::Setup>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/i/:slug") view=OverviewPage ssr=SsrMode::Async/>
                <Route path=path!("/i/:slug/s/:stream") view={Lazy::<routes::Stream>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/i/:slug/hypotheses") view={Lazy::<routes::Hypotheses>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/i/:slug/post-mortem") view={Lazy::<routes::PostMortem>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/i/:slug/timeline") view={Lazy::<routes::Timeline>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/i/:slug/leadership") view={Lazy::<routes::Leadership>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/i/:slug/consumer-groups") view={Lazy::<routes::ConsumerGroups>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/i/:slug/queue-map") view={Lazy::<routes::QueueMap>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/i/:slug/thread-dumps") view={Lazy::<routes::ThreadDumps>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/i/:slug/brief") view={Lazy::<routes::Brief>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/i/:slug/traps") view={Lazy::<routes::Traps>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/i/:slug/playbooks") view={Lazy::<routes::Playbooks>::new()} ssr=SsrMode::Async/>
                <Route path=path!("/i/:slug/:id") view={Lazy::<routes::Item>::new()} ssr=SsrMode::Async/>
            </Routes>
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
    leptos::task::spawn_local(async {
        let (Some(root), Some(body)) = (document().document_element(), document().body()) else {
            return;
        };
        leptos::mount::hydrate_from_async(body, App).await.forget();
        // By the next frame, the effects that attach listeners have run.
        request_animation_frame(move || drop(root.set_attribute("data-hydrated", "")));
    });
}
