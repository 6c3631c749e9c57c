//! Pages whose code the browser fetches when it first shows one of them, so that the war room comes without it.
//!
//! What is hard here: that code may not come. A page that the server rendered then stays as it is, whole and with forms that work. One
//! that was to be made here says so, and leads to the server's.

use crate::features::accounts::account::AccountPage;
use crate::features::accounts::join::JoinPage;
use crate::features::accounts::setup::SetupPage;
use crate::features::admin::sources::SourcesPage;
use crate::features::admin::users::UsersPage;
use crate::features::hypotheses::page::HypothesesPage;
use crate::features::incidents::create::NewIncidentPage;
use crate::features::incidents::list::IncidentsPage;
use crate::features::incidents::search::SearchPage;
use crate::features::items::page::ItemPageView;
use crate::features::kafka::leadership::LeadershipPageView;
use crate::features::kafka::request_path::QueueMapPageView;
use crate::features::people::page::PeoplePage;
use crate::features::playbooks::page::PlaybooksPage;
use crate::features::post_mortem::brief::BriefPageView;
use crate::features::post_mortem::page::PostMortemPageView;
use crate::features::streams::page::StreamPageView;
use crate::features::thread_dumps::page::ThreadDumpsPage;
use crate::features::timeline::page::TimelinePageView;
use crate::layout::frame::use_address;
use leptos::prelude::*;
use leptos::web_sys::Event;
use leptos_router::LazyRoute;
use wasm_bindgen::{JsCast, closure::Closure};
use wasm_split_helpers::{SplitLoaderError, wasm_split};

/// For each page its route, the part of the code that it is in, and names for the functions that make and fetch it.
macro_rules! late {
    ($($route:ident: $page:ident in $part:ident, $make:ident, $fetch:ident;)*) => {$(
        #[doc = concat!("`", stringify!($page), "`, fetched when it is needed.")]
        pub struct $route;

        #[wasm_split($part, fallible, preload($fetch))]
        fn $make() -> Result<AnyView, SplitLoaderError> {
            Ok(view! { <$page/> }.into_any())
        }

        impl LazyRoute for $route {
            fn data() -> Self {
                Self
            }

            async fn view(_: Self) -> AnyView {
                $make().await.unwrap_or_else(|_| not_fetched())
            }

            async fn preload() {
                let takes_over = Owner::current_shared_context().is_some_and(|context| context.during_hydration());
                if $fetch().await.is_err() && takes_over {
                    // The server's page is better than anything that could be put in its place.
                    leave_links_alone();
                    std::future::pending::<()>().await;
                }
            }
        }
    )*};
}

// Few parts: whatever two of them share and the war room lacks is a file of its own.
late! {
    Stream: StreamPageView in desk, stream_page, fetch_stream;
    Thing: ItemPageView in desk, thing_page, fetch_thing;
    ThreadDumps: ThreadDumpsPage in desk, thread_dumps_page, fetch_thread_dumps;
    Hypotheses: HypothesesPage in desk, hypotheses_page, fetch_hypotheses;
    Timeline: TimelinePageView in pictures, timeline_page, fetch_timeline;
    Leadership: LeadershipPageView in pictures, leadership_page, fetch_leadership;
    QueueMap: QueueMapPageView in pictures, queue_map_page, fetch_queue_map;
    PostMortem: PostMortemPageView in papers, post_mortem_page, fetch_post_mortem;
    Brief: BriefPageView in papers, brief_page, fetch_brief;
    Playbooks: PlaybooksPage in papers, playbooks_page, fetch_playbooks;
    Incidents: IncidentsPage in doors, incidents_page, fetch_incidents;
    NewIncident: NewIncidentPage in doors, new_incident_page, fetch_new_incident;
    Search: SearchPage in doors, search_page, fetch_search;
    Join: JoinPage in doors, join_page, fetch_join;
    Setup: SetupPage in doors, setup_page, fetch_setup;
    People: PeoplePage in doors, people_page, fetch_people;
    Account: AccountPage in doors, account_page, fetch_account;
    Users: UsersPage in doors, users_page, fetch_users;
    Sources: SourcesPage in doors, sources_page, fetch_sources;
}

/// The router takes clicks before it has a page, and shows the next one only after the first: until then links are the browser's.
fn leave_links_alone() {
    let keep = Closure::<dyn Fn(Event)>::new(|click: Event| click.stop_propagation());
    // The router listens at the window, one step further out.
    let _ = document().add_event_listener_with_callback("click", keep.as_ref().unchecked_ref());
    // For as long as the page stands.
    keep.forget();
}

fn not_fetched() -> AnyView {
    view! {
        <main id="main" class="page" tabindex="-1">
            <section class="failed" role="alert">
                <p>
                    <span class="oc oc-cant">"could not show this page"</span>
                </p>
                <p>"This page's code could not be loaded: the server could not be reached, or it has been updated."</p>
                <p class="meta">
                    <a href=use_address() rel="external">"Load the page from the server"</a>
                </p>
            </section>
        </main>
    }
    .into_any()
}

/// The files of each part, as the build left them. Context of the server, which names them before the browser could know.
#[cfg(feature = "ssr")]
#[derive(Clone, Debug, Default)]
pub struct Parts(pub std::sync::Arc<std::collections::BTreeMap<String, Vec<String>>>);

#[cfg(feature = "ssr")]
impl Parts {
    /// What the page at an address needs beside the code of the war room: its browser fetches all of it at once.
    pub fn of(&self, path: &str) -> &[String] {
        let part = match path.split('/').skip(1).collect::<Vec<_>>().as_slice() {
            ["" | "new" | "search"] | ["join" | "setup", _] => "doors",
            ["i", _, "timeline" | "leadership" | "queue-map"] => "pictures",
            ["i", _, "post-mortem" | "brief" | "playbooks"] => "papers",
            ["i", _, _] | ["i", _, "s", _] => "desk",
            _ => return &[],
        };
        self.0.get(part).map_or(&[], Vec::as_slice)
    }
}

#[cfg(all(test, feature = "ssr"))]
mod tests {
    use super::*;

    #[test]
    fn every_page_names_the_part_that_its_route_is_in() {
        let parts = ["desk", "pictures", "papers", "doors"]
            .map(|part| (part.to_owned(), vec![part.to_owned()]));
        let parts = Parts(std::sync::Arc::new(parts.into_iter().collect()));
        let cases = [
            ("/i/x", ""),
            ("/i/x/E-1", "desk"),
            ("/i/x/s/metrics", "desk"),
            ("/i/x/hypotheses", "desk"),
            ("/i/x/timeline", "pictures"),
            ("/i/x/brief", "papers"),
            ("/join/secret", "doors"),
            ("/", "doors"),
            ("/sign-in", ""),
        ];
        for (path, part) in cases {
            assert_eq!(parts.of(path).concat(), part, "{path}");
        }
    }
}
