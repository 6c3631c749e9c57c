//! Routes whose code loads on demand, which keeps the overview small.
//!
//! If loading fails during hydration, the server-rendered page stays and its forms still work.

use crate::features::accounts::account::AccountPage;
use crate::features::accounts::join::JoinPage;
use crate::features::accounts::setup::SetupPage;
use crate::features::accounts::sign_in::SignInPage;
use crate::features::admin::audit::AuditLogPage;
use crate::features::admin::sources::SourcesPage;
use crate::features::admin::storage::StoragePage;
use crate::features::admin::users::UsersPage;
use crate::features::hypotheses::page::HypothesesPage;
use crate::features::incidents::create::NewIncidentPage;
use crate::features::incidents::list::IncidentsPage;
use crate::features::incidents::search::SearchPage;
use crate::features::items::page::ItemPageView;
use crate::features::kafka::consumer_groups::ConsumerGroupsView;
use crate::features::kafka::leadership::LeadershipPageView;
use crate::features::kafka::request_path::QueueMapPageView;
use crate::features::people::page::PeoplePage;
use crate::features::playbooks::page::PlaybooksPage;
use crate::features::post_mortem::brief::BriefPageView;
use crate::features::post_mortem::page::PostMortemPageView;
use crate::features::streams::page::StreamPageView;
use crate::features::thread_dumps::page::ThreadDumpsPage;
use crate::features::timeline::page::TimelinePageView;
use crate::features::traps::page::TrapsPage;
use crate::layout::site::PlainFrame;
use crate::ui::dom::listen;
use crate::ui::page::use_url;
use crate::ui::status::{Tone, notice};
use leptos::prelude::*;
use leptos_router::LazyRoute;
use wasm_split_helpers::{SplitLoaderError, wasm_split};

/// Declares routes as `Route: Component in module, render function, preload function`.
macro_rules! lazy_routes {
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
                $make().await.unwrap_or_else(|_| render_load_failure())
            }

            async fn preload() {
                let is_hydrating = Owner::current_shared_context().is_some_and(|context| context.during_hydration());
                if $fetch().await.is_err() && is_hydrating {
                    // Keep the server-rendered page instead of showing an error.
                    bypass_router();
                    std::future::pending::<()>().await;
                }
            }
        }
    )*};
}

// Keep the modules few: the code that any group of them shares becomes another file.
lazy_routes! {
    Stream: StreamPageView in investigation, stream_page, fetch_stream;
    Item: ItemPageView in investigation, item_page, fetch_item;
    ThreadDumps: ThreadDumpsPage in investigation, thread_dumps_page, fetch_thread_dumps;
    Hypotheses: HypothesesPage in investigation, hypotheses_page, fetch_hypotheses;
    Timeline: TimelinePageView in analyses, timeline_page, fetch_timeline;
    Leadership: LeadershipPageView in analyses, leadership_page, fetch_leadership;
    QueueMap: QueueMapPageView in analyses, queue_map_page, fetch_queue_map;
    ConsumerGroups: ConsumerGroupsView in analyses, consumer_groups_page, fetch_consumer_groups;
    PostMortem: PostMortemPageView in reports, post_mortem_page, fetch_post_mortem;
    Brief: BriefPageView in reports, brief_page, fetch_brief;
    Playbooks: PlaybooksPage in reports, playbooks_page, fetch_playbooks;
    Traps: TrapsPage in reports, traps_page, fetch_traps;
    Incidents: IncidentsPage in site, incidents_page, fetch_incidents;
    NewIncident: NewIncidentPage in site, new_incident_page, fetch_new_incident;
    Search: SearchPage in site, search_page, fetch_search;
    Join: JoinPage in site, join_page, fetch_join;
    Setup: SetupPage in site, setup_page, fetch_setup;
    People: PeoplePage in site, people_page, fetch_people;
    Account: AccountPage in site, account_page, fetch_account;
    Users: UsersPage in site, users_page, fetch_users;
    AuditLog: AuditLogPage in site, audit_log_page, fetch_audit_log;
    SignIn: SignInPage in site, sign_in_page, fetch_sign_in;
    Sources: SourcesPage in site, sources_page, fetch_sources;
    Storage: StoragePage in site, storage_page, fetch_storage;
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
        let part = match path.split('/').skip(1).collect::<Vec<_>>().as_slice() {
            ["" | "new" | "search" | "account" | "sign-in"]
            | ["join" | "setup" | "admin", _]
            | ["i", _, "people"] => "site",
            ["i", _, "timeline" | "leadership" | "queue-map" | "consumer-groups"] => "analyses",
            ["i", _, "post-mortem" | "brief" | "playbooks" | "traps"] => "reports",
            ["i", _, _] | ["i", _, "s", _] => "investigation",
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
        let parts = ["investigation", "analyses", "reports", "site"]
            .map(|part| (part.to_owned(), vec![part.to_owned()]));
        let parts = Parts(std::sync::Arc::new(parts.into_iter().collect()));
        let cases = [
            ("/i/x", ""),
            ("/i/x/E-1", "investigation"),
            ("/i/x/s/metrics", "investigation"),
            ("/i/x/hypotheses", "investigation"),
            ("/i/x/timeline", "analyses"),
            ("/i/x/brief", "reports"),
            ("/join/secret", "site"),
            ("/", "site"),
            ("/sign-in", "site"),
        ];
        for (path, part) in cases {
            assert_eq!(parts.of(path).concat(), part, "{path}");
        }
    }
}
