//! The table of pages. The router, the menus and the code that loads on demand all follow from it.
//!
//! If loading fails during hydration, the server-rendered page stays and its forms still work.

use crate::layout::site::{NotFoundPage, PlainFrame};
use crate::ui::dom::listen;
use crate::ui::icon::Icon;
use crate::ui::markdown;
use crate::ui::page::use_url;
use crate::ui::reactive::is_hydrating;
use crate::ui::status::{Tone, notice};
use futures::future::LocalBoxFuture;
use leptos::children::ToChildren;
use leptos::prelude::*;
use leptos::tachys::view::iterators::StaticVec;
use leptos_router::components::{RouteChildren, Routes, RoutesProps};
use leptos_router::{ChooseView, LazyRoute, NestedRoute, PossibleRouteMatch, SsrMode, path};
use std::sync::Arc;
use wasm_split_helpers::{SplitLoaderError, wasm_split};

/// Declares each page as `Name: path => component [in wasm module] [, Menu Icon "Label"];`.
macro_rules! pages {
    ($($route:ident: path!($path:tt) => $($component:ident)::+ $(in $part:ident)?
        $(, $menu:ident $icon:ident $label:literal)?;)*) => {
        $(pages!(@route $route, $path, crate::features::$($component)::+ $(, $part)?);)*

        static PAGES: &[Page] = &[$(Page {
            segments: || Arc::new(path!($path)),
            view: || Box::pin($route::view($route)),
            preload: || Box::pin($route::preload()),
            #[cfg(feature = "ssr")]
            part: stringify!($($part)?),
        }),*];

        static LINKS: &[(Menu, Icon, &str, &str)] =
            &[$($((Menu::$menu, Icon::$icon, $label, $path),)?)*];
    };
    (@route $route:ident, $path:tt, $component:expr) => {
        struct $route;

        impl LazyRoute for $route {
            fn data() -> Self {
                Self
            }

            async fn view(_: Self) -> AnyView {
                $component().into_any()
            }

            async fn preload() {
                if !is_hydrating() {
                    markdown::load().await;
                }
            }
        }
    };
    (@route $route:ident, $path:tt, $component:expr, $part:ident) => {
        #[doc = concat!("The page at `", $path, "`, fetched when it is needed.")]
        pub struct $route;

        #[expect(non_snake_case, reason = "the route's name keeps the exported symbol unique")]
        const _: () = {
            #[wasm_split($part, fallible, preload(fetch))]
            fn $route() -> Result<AnyView, SplitLoaderError> {
                markdown::install();
                Ok($component().into_any())
            }

            impl LazyRoute for $route {
                fn data() -> Self {
                    Self
                }

                async fn view(_: Self) -> AnyView {
                    $route().await.unwrap_or_else(|_| render_load_failure())
                }

                async fn preload() {
                    load(Box::pin(fetch())).await;
                }
            }
        };
    };
}

// The first matching path wins, and menus list their pages in this order. Keep the wasm modules
// few: the code that any group of them shares becomes another file.
pages! {
    Incidents: path!("/") => incidents::list::IncidentsPage in site, Site Overview "Incidents";
    Search: path!("/search") => incidents::search::SearchPage in site, Site Search "Search";
    NewIncident: path!("/new") => incidents::create::NewIncidentPage in site;
    Account: path!("/account") => accounts::account::AccountPage in site;
    ConnectAlertmanager: path!("/connect-alertmanager") => accounts::alertmanager::ConnectAlertmanagerPage in site;
    SignIn: path!("/sign-in") => accounts::sign_in::SignInPage in site;
    Join: path!("/join/:secret") => accounts::join::JoinPage in site;
    Setup: path!("/setup/:secret") => accounts::setup::SetupPage in site;

    Users: path!("/admin/users") => admin::users::UsersPage in site, Admin People "Users";
    Sources: path!("/admin/sources") => admin::sources::SourcesPage in site, Admin Bars "Sources";
    Storage: path!("/admin/storage") => admin::storage::StoragePage in site, Admin Doc "Storage";
    AuditLog: path!("/admin/audit") => admin::audit::AuditLogPage in site, Admin Shield "Audit log";

    Overview: path!("/i/:slug") => overview::page::OverviewPage, Main Overview "Overview";
    Changes: path!("/i/:slug/changes") => changes::page::ChangesPageView in analyses, Main Diff "What changed";
    Hypotheses: path!("/i/:slug/hypotheses") => explanation::page::HypothesesPage in investigation, Main Flask "Hypotheses";
    Timeline: path!("/i/:slug/timeline") => timeline::page::TimelinePageView in analyses, Main Clock "Timeline";
    PostMortem: path!("/i/:slug/post-mortem") => post_mortem::page::PostMortemPageView in reports, Outputs Doc "Post-mortem";
    Wall: path!("/i/:slug/wall") => wall::page::WallPage in reports, Outputs Wall "Wall display";
    Leadership: path!("/i/:slug/leadership") => analyses::page::LeadershipPageView in analyses, Kafka Bars "Leadership";
    QueueMap: path!("/i/:slug/queue-map") => analyses::page::QueueMapPageView in analyses, Kafka Path "Request path";
    ConsumerGroups: path!("/i/:slug/consumer-groups") => analyses::page::ConsumerGroupsView in analyses, Kafka Groups "Consumer groups";
    Analysis: path!("/i/:slug/analyses/:name") => analyses::page::AnalysisPageView in analyses;
    ThreadDumps: path!("/i/:slug/thread-dumps") => thread_dumps::page::ThreadDumpsPage in investigation, Tools Threads "Thread dumps";
    Calculate: path!("/i/:slug/calculate") => calculations::page::CalculatePage in investigation, Tools Hash "Calculate";
    Playbooks: path!("/i/:slug/playbooks") => playbooks::page::PlaybooksPage in reports, Tools Checks "Playbook checks";
    Traps: path!("/i/:slug/traps") => traps::page::TrapsPage in reports, Tools Warn "Traps";
    People: path!("/i/:slug/people") => people::page::PeoplePage in site, Footer People "People";
    Brief: path!("/i/:slug/brief") => post_mortem::brief::BriefPageView in reports;
    Steps: path!("/i/:slug/steps/:hypothesis") => explanation::page::HypothesesPage in investigation;
    Stream: path!("/i/:slug/s/:stream") => streams::page::StreamPageView in investigation;
    Item: path!("/i/:slug/:id") => items::page::ItemPageView in investigation;
}

/// One type for every page, so that the router's generic code is compiled once.
#[derive(Clone, Copy)]
struct Page {
    segments: fn() -> Arc<dyn PossibleRouteMatch + Send + Sync>,
    view: fn() -> LocalBoxFuture<'static, AnyView>,
    preload: fn() -> LocalBoxFuture<'static, ()>,
    /// The wasm module that holds the page's code; empty for the main module.
    #[cfg(feature = "ssr")]
    part: &'static str,
}

impl ChooseView for Page {
    fn choose(self) -> impl Future<Output = AnyView> {
        (self.view)()
    }

    fn preload(&self) -> impl Future<Output = ()> {
        (self.preload)()
    }
}

/// Shows the page that matches the current URL.
pub(crate) fn current_page() -> impl IntoView {
    // `SsrMode::Async` waits for the data on the server, so pages are complete without JavaScript.
    let route = |page: &Page| NestedRoute::new((page.segments)(), *page).ssr_mode(SsrMode::Async);
    let routes = StaticVec::from(PAGES.iter().map(route).collect::<Vec<_>>());
    let children = RouteChildren::to_children(|| routes);
    Routes(RoutesProps::builder().fallback(NotFoundPage).children(children).build())
}

/// A group of links. `Site` and `Admin` appear outside incidents. The palette lists all the others.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Menu {
    Site,
    Admin,
    Main,
    /// The tabs of the Kafka page, which has one link in the sidebar.
    Kafka,
    /// The pages that present the incident to others.
    Outputs,
    /// The pages that other pages link to, and the sidebar leaves out.
    Tools,
    Footer,
}

impl Menu {
    /// The icon, label and URL of each page in this menu, for the incident named by `slug`.
    pub(crate) fn links(self, slug: &str) -> Vec<(Icon, &'static str, String)> {
        let links = LINKS.iter().filter(|(menu, ..)| *menu == self);
        links.map(|&(_, icon, label, path)| (icon, label, path.replace(":slug", slug))).collect()
    }
}

async fn load(module: LocalBoxFuture<'static, Result<(), SplitLoaderError>>) {
    let is_hydrating = is_hydrating();
    if module.await.is_err() && is_hydrating {
        // Keep the server-rendered page instead of showing an error.
        bypass_router();
        std::future::pending::<()>().await;
    }
}

/// Makes links load full pages, because the router cannot navigate before its first page.
fn bypass_router() {
    listen("click", Box::new(|click| click.stop_propagation()));
}

fn render_load_failure() -> AnyView {
    let message = "Could not load this page. The server is unreachable or was upgraded.";
    view! {
        <PlainFrame title="Error">
            <div role="alert">{notice(Tone::Danger, message)}</div>
            <p><a class="button" href=use_url() rel="external">"Reload"</a></p>
        </PlainFrame>
    }
    .into_any()
}

/// The files of each lazily loaded module, so that the server can preload them.
#[cfg(feature = "ssr")]
#[derive(Clone, Debug, Default)]
pub struct Parts(pub std::sync::Arc<std::collections::BTreeMap<String, Vec<String>>>);

#[cfg(feature = "ssr")]
impl Parts {
    /// The files that the page at `path` needs beyond the main module.
    pub fn of(&self, path: &str) -> &[String] {
        let page = find_page(path).and_then(|index| PAGES.get(index));
        page.and_then(|page| self.0.get(page.part)).map_or(&[], Vec::as_slice)
    }
}

/// The position in the table of the page that the router shows at `path`.
#[cfg(feature = "ssr")]
fn find_page(path: &str) -> Option<usize> {
    PAGES.iter().position(|page| (page.segments)().test(path).is_some_and(|it| it.is_complete()))
}

#[cfg(all(test, feature = "ssr"))]
mod tests {
    use super::*;

    #[test]
    fn no_page_is_hidden_by_an_earlier_one() {
        for (index, page) in PAGES.iter().enumerate() {
            let mut segments = Vec::new();
            (page.segments)().generate_path(&mut segments);
            // A parameter's name serves as its value.
            let names = segments.iter().map(|segment| segment.as_raw_str());
            let path = format!("/{}", names.collect::<Vec<_>>().join("/"));
            assert_eq!(find_page(&path), Some(index), "{path}");
        }
    }

    #[test]
    fn every_page_preloads_its_module() {
        let cases = [
            ("site", "/ /new /search /account /sign-in /join/x /setup/x /i/x/people"),
            ("site", "/admin/users /admin/sources /admin/storage /admin/audit"),
            ("site", "/connect-alertmanager"),
            ("investigation", "/i/x/E-1 /i/x/s/metrics /i/x/hypotheses /i/x/thread-dumps"),
            ("analyses", "/i/x/timeline /i/x/leadership /i/x/queue-map /i/x/consumer-groups"),
            ("investigation", "/i/x/steps/H-1 /i/x/calculate"),
            ("analyses", "/i/x/changes /i/x/analyses/any"),
            ("reports", "/i/x/post-mortem /i/x/brief /i/x/playbooks /i/x/traps /i/x/wall"),
            ("", "/i/x /missing"),
        ];
        let files = cases.iter().map(|(part, _)| (part.to_string(), vec![part.to_string()]));
        let parts = Parts(Arc::new(files.collect()));
        let mut untested: Vec<_> = (0..PAGES.len()).collect();
        for (part, paths) in cases {
            for path in paths.split(' ') {
                assert_eq!(parts.of(path).concat(), part, "{path}");
                untested.retain(|index| Some(*index) != find_page(path));
            }
        }
        assert!(untested.is_empty(), "no case for the pages at positions {untested:?}");
    }
}
