//! Loads an incident page and surrounds it with the sidebar, header and overlays.

use super::connection::ConnectionNotice;
use super::header::IncidentHeader;
use super::history::AsOfBanner;
use super::inbox::Inbox;
use super::loading::render_loading;
use super::navigation::{Navigation, load_navigation};
use super::overlays::{InitialDialog, OverlayHost};
use super::preview::ItemPreview;
use super::sidebar::IncidentSidebar;
use super::site::page_error;
use super::status_rights::provide_absence;
use crate::live::{Live, live_view, live_view_of};
use crate::ui::as_of::fetched_time;
use crate::ui::cautions::PageCautions;
use crate::ui::form::CommandSeed;
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::{Loaded, effect, resource};
use crate::ui::time::{Clock, LocalZone, WallClock, provide_clock};
use futures::FutureExt;
use futures::future::BoxFuture;
use ledger::id::StreamKey;
use ledger::replay::apply::Touched;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;
use service_types::error::ApiError;
use service_types::records::{Frame, Page};

/// Identifies a page of an incident.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Tab {
    /// The overview.
    WarRoom,
    Stream(StreamKey),
    Hypotheses,
    Timeline,
    PostMortem,
    /// Any other page, by its title.
    Other(String),
}

/// A page without the type of its data, so that the frame is compiled once.
struct LoadedPage {
    frame: Frame,
    tab: Tab,
    body: Box<dyn FnOnce(PageContext) -> AnyView + Send>,
}

/// Draws what surrounds a page.
type Shell = fn(LoadedPage, Navigation, InitialDialog) -> AnyView;

type PageLoader = Box<dyn Fn() -> BoxFuture<'static, Result<LoadedPage, ApiError>> + Send + Sync>;

/// Renders `page` once it has loaded. `body` renders its `<main>`.
pub fn in_frame<V>(
    page: impl IntoFuture<Output = Result<Page<V>, ApiError>, IntoFuture: Send>
    + Copy
    + Send
    + Sync
    + 'static,
    tab: impl Fn() -> Tab + Send + Sync + 'static,
    body: impl Fn(PageContext, V) -> AnyView + Clone + Send + Sync + 'static,
) -> impl IntoView
where
    V: Clone + Send + Sync + 'static,
{
    in_titled_frame(page, move |_| tab(), body)
}

/// Like [`in_frame`], for a page whose title is part of its data.
pub(crate) fn in_titled_frame<V: Clone + Send + Sync + 'static>(
    page: impl IntoFuture<Output = Result<Page<V>, ApiError>, IntoFuture: Send>
    + Copy
    + Send
    + Sync
    + 'static,
    tab: impl Fn(&V) -> Tab + Send + Sync + 'static,
    body: impl Fn(PageContext, V) -> AnyView + Clone + Send + Sync + 'static,
) -> AnyView {
    render_when_loaded(create_loader(page, tab, body), render)
}

/// Like [`in_frame`], without the sidebar, header and overlays.
pub(crate) fn in_bare_frame<V: Clone + Send + Sync + 'static>(
    page: Loaded<Result<Page<V>, ApiError>>,
    body: fn(PageContext, V) -> AnyView,
) -> AnyView {
    render_when_loaded(create_loader(page, |_| Tab::Other(String::new()), body), render_bare)
}

fn create_loader<V: Clone + Send + Sync + 'static>(
    page: impl IntoFuture<Output = Result<Page<V>, ApiError>, IntoFuture: Send>
    + Copy
    + Send
    + Sync
    + 'static,
    tab: impl Fn(&V) -> Tab + Send + Sync + 'static,
    body: impl Fn(PageContext, V) -> AnyView + Clone + Send + Sync + 'static,
) -> PageLoader {
    let tab = std::sync::Arc::new(tab);
    Box::new(move || {
        let (tab, body) = (tab.clone(), body.clone());
        async move {
            let Page { frame, view } = page.await?;
            Ok(LoadedPage {
                frame,
                tab: untrack(|| tab(&view)),
                body: Box::new(move |page| body(page, view)),
            })
        }
        .boxed()
    })
}

fn render_when_loaded(load: PageLoader, shell: Shell) -> AnyView {
    let (slug, query) = (use_slug(), use_query_map());
    let navigation =
        resource(move || slug.get(), move |slug| load_navigation(slug, fetched_time(query)));
    let content = move || {
        let page = load();
        let dialog = InitialDialog::load(slug.get_untracked(), query.get_untracked());
        Suspend::new(async move {
            match (page.await, navigation.await) {
                (Ok(page), navigation) => {
                    let dialog = dialog.await;
                    render_once(move || shell(page, navigation.unwrap_or_default(), dialog))
                }
                (Err(error), _) => page_error(error).into_any(),
            }
        })
    };
    view! { <Transition fallback=render_loading>{content}</Transition> }.into_any()
}

/// Renders untracked, because rebuilding the page would discard what the user has typed.
fn render_once(render: impl FnOnce() -> AnyView + Send + 'static) -> AnyView {
    if cfg!(feature = "ssr") {
        // Otherwise the server builds the page a second time to look for more resources.
        let owner = Owner::current().unwrap_or_default();
        leptos::suspense::Unsuspend::new(move || owner.with(|| untrack(render))).into_any()
    } else {
        untrack(render)
    }
}

fn render(loaded: LoadedPage, navigation: Navigation, dialog: InitialDialog) -> AnyView {
    let LoadedPage { frame, tab, body } = loaded;
    // The overview is rendered from its own data alone, so it opens quickly however long the incident.
    let needs_state = tab != Tab::WarRoom || frame.as_of.is_some();
    let page = provide_page(frame, needs_state);
    provide_navigation(navigation);
    follow_wall_parameter(page);
    let inbox = Inbox::new(page);
    provide_context(inbox);
    let past = use_context::<Live>().unwrap_or_default().past;
    view! {
        <div class="shell" class:past=move || past.is_on()>
            <IncidentSidebar page/>
            <div class="workspace">
                <IncidentHeader page tab inbox/>
                <div class="banners"><AsOfBanner page/> <ConnectionNotice/></div>
                {body(page)}
            </div>
            <OverlayHost page/>
            <ItemPreview/>
            {dialog.render(page)}
        </div>
    }
    .into_any()
}

fn render_bare(loaded: LoadedPage, navigation: Navigation, _: InitialDialog) -> AnyView {
    let page = provide_page(loaded.frame, true);
    provide_navigation(navigation);
    (loaded.body)(page)
}

/// `?wall` on any page leads to the wall display.
fn follow_wall_parameter(page: PageContext) {
    let query = use_query_map();
    effect(move |_| {
        if query.read().get_str("wall").is_some() {
            let _ = location().replace(&page.path("wall"));
        }
    });
}

fn provide_navigation(navigation: Navigation) {
    let loaded = navigation.clone();
    let navigation = live_view(navigation, move |incident| {
        let current = (incident.views.navigation)(&incident.state, &incident.names);
        Some(current.with_configuration(&loaded))
    });
    provide_context(navigation);
    provide_absence();
    PageCautions::provide(Memo::new(move |_| navigation.read().cautions.clone()));
}

fn provide_page(frame: Frame, needs_state: bool) -> PageContext {
    let live = use_context::<Live>().unwrap_or_default();
    let (slug, me) = (frame.slug.clone(), frame.me.actor.id.clone());
    provide_context(slug.clone());
    provide_context(CommandSeed(frame.command_seed.clone()));
    live.begin(&slug, frame.as_of.as_ref().map(|as_of| as_of.at));
    let now = provide_clock(frame.now);
    provide_context(LocalZone(StoredValue::new(frame.zone.clone())));
    provide_context(WallClock(now));
    provide_context(Clock(Signal::derive(move || live.past.at.get().unwrap_or_else(|| now.get()))));
    let seq = frame.log.seq;
    let redactions = frame.header.redactions.len();
    effect(move |_| {
        if redactions > 0 {
            crate::ui::dom::note_redactions(&slug.0, redactions);
        }
        live.enter_after(&slug, seq, needs_state);
    });

    let header = live_view(frame.header.clone(), move |incident| {
        (incident.views.header)(&incident.state, &incident.names, &me)
    });
    let streams = live_view_of(Touched::STREAMS, frame.streams.clone(), |incident| {
        let streams = incident.state.streams.iter();
        Some(streams.map(|stream| (stream.key.clone(), stream.name.clone())).collect())
    });
    let initial = frame.sources.clone();
    let sources = Signal::derive(move || live.sources.get().unwrap_or_else(|| initial.clone()));
    let page = PageContext { frame: StoredValue::new(frame), header, streams, sources };
    provide_context(page);
    page
}
