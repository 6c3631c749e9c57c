//! The frame of every page of an incident: head, what needs the reader, connection, tabs; and the loading of the page itself.

use crate::api::codec::PageJson;
use crate::features::timeline::entries::AddOver;
use crate::layout::connection::ConnectionLine;
use crate::layout::header::Top;
use crate::layout::history::AsOfBanner;
use crate::layout::inbox::Needs;
use crate::live::{Live, live_view, live_view_of};
use crate::ui::error::ErrorPanel;
use crate::ui::form::CommandSeed;
use crate::ui::time::{BesideUtc, Clock, WallClock, provide_clock};
use crate::ui::toast::{Said, SaidOver};
use api::error::ApiError;
use api::records::{Frame, Page, SourceCard};
use ledger::apply::Touched;
use ledger::id::{ActorId, EvidenceId, Slug, StreamKey};
use ledger::view::header::Header;
use leptos::either::Either;
use leptos::prelude::*;
use leptos_meta::Title;
use leptos_router::hooks::{use_location, use_params_map};

/// What the panels of a page share.
#[derive(Clone, Copy)]
pub struct PageContext {
    /// The frame as the server made it.
    pub frame: StoredValue<Frame>,
    /// The head of the page, following the incident.
    pub header: Memo<Header>,
    /// The streams for the tabs, following the incident: address and name.
    pub streams: Memo<Vec<(StreamKey, String)>>,
    /// The sources with their health and their lines.
    pub sources: Signal<Vec<SourceCard>>,
}

impl PageContext {
    /// The incident's address.
    pub fn slug(self) -> Slug {
        self.frame.with_value(|frame| frame.slug.clone())
    }

    /// Who is looking.
    pub fn me(self) -> ActorId {
        self.frame.with_value(|frame| frame.me.actor.id.clone())
    }
}

/// Which tab a page belongs to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Tab {
    /// The war room.
    WarRoom,
    /// A stream.
    Stream(StreamKey),
    /// The hypotheses.
    Hypotheses,
    /// What happened when.
    Timeline,
    /// Who leads how much.
    Leadership,
    /// Where requests spend their time.
    QueueMap,
    /// The post-mortem.
    PostMortem,
    /// A page that has no tab, by its title: `E-17`.
    Other(String),
}

/// The incident of the address.
pub fn use_slug() -> Memo<Slug> {
    let params = use_params_map();
    Memo::new(move |_| Slug(params.read().get("slug").unwrap_or_default()))
}

/// The address of the page on screen, with its query.
pub fn use_address() -> impl Fn() -> String + Clone + Send + Sync + 'static {
    let location = use_location();
    move || {
        let (path, query) = (location.pathname.get(), location.search.get());
        if query.is_empty() { path } else { format!("{path}?{query}") }
    }
}

/// Shows a page of an incident in its frame once it is there. `body` makes the content of `<main>` and what stands beside it.
pub fn in_frame<V>(
    page: Resource<Result<Page<V>, ApiError>, PageJson>,
    tab: impl Fn() -> Tab + Send + Sync + 'static,
    body: impl Fn(PageContext, V) -> AnyView + Clone + Send + Sync + 'static,
) -> impl IntoView
where
    V: Clone + Send + Sync + 'static,
{
    let tab = StoredValue::new(tab);
    let body = StoredValue::new(body);
    let address = use_address();
    // A browser that has no connection left for it, or lost the answer, gets it by loading the page anew.
    let on_its_way = move || {
        view! {
            <p class="page meta">
                "The page is on its way. "
                <a class="overdue" href=address.clone() rel="external">"Load it from the server"</a>
            </p>
        }
    };
    view! {
        <Transition fallback=on_its_way>
            {move || Suspend::new(async move {
                match page.await {
                    Ok(Page { frame, view }) => {
                        Either::Left(made_once(move || {
                            let context = provide_page(frame);
                            let past = use_context::<Live>().unwrap_or_default().past;
                            view! {
                                <div class="frame" class:past=move || past.is_on()>
                                    <Top page=context tab=tab.with_value(|tab| tab())/>
                                    <AsOfBanner page=context/>
                                    <ConnectionLine/>
                                    <Needs page=context/>
                                    // Untracked: a signal that is read while the page is made must not make it anew, and lose what is typed.
                                    {untrack(|| body.with_value(|body| body(context, view)))}
                                    {forms_elsewhere(context, &tab.with_value(|tab| tab()))}
                                    <SaidOver/>
                                </div>
                            }
                        }))
                    }
                    Err(error) => Either::Right(page_error(error)),
                }
            })}
        </Transition>
    }
}

/// Makes a page that waits for nothing more. Before a server writes what it waited for, it looks through all of it for more to wait for, and
/// would make every part twice.
#[cfg(feature = "ssr")]
fn made_once<V: 'static>(
    make: impl FnOnce() -> V + Send + 'static,
) -> leptos::suspense::Unsuspend<V> {
    let owner = Owner::current().unwrap_or_default();
    leptos::suspense::Unsuspend::new(move || owner.with(make))
}

/// In a browser it is made once anyway.
#[cfg(not(feature = "ssr"))]
fn made_once<V>(make: impl FnOnce() -> V) -> V {
    make()
}

/// Where the keys lead that write something, on pages without such a form of their own. For the keys alone: people find the pages by the
/// tabs. A moment is added without leaving the page, and brings along the evidence that is looked at; nothing is added to the past.
fn forms_elsewhere(page: PageContext, tab: &Tab) -> impl IntoView + use<> {
    let past = use_context::<Live>().unwrap_or_default().past;
    let room = format!("/i/{}", page.slug());
    let cited = match tab {
        Tab::Other(title) => {
            Some(title.clone()).filter(|title| title.parse::<EvidenceId>().is_ok())
        }
        _ => None,
    };
    let moment =
        (!matches!(tab, Tab::WarRoom | Tab::Timeline)).then(|| view! { <AddOver page cited/> });
    let links = [
        ("q", format!("{room}#ask-text")),
        ("n", format!("{room}#note-text")),
        ("a", format!("{room}#action-text")),
        ("h", format!("{room}/hypotheses#propose-text")),
    ]
    .map(|(key, form)| {
        view! { <a class="vh" data-key=move || (!past.is_on()).then_some(key) tabindex="-1" aria-hidden="true" rel="external" href=form></a> }
    });
    view! { {links.collect_view()} {moment} }
}

fn provide_page(frame: Frame) -> PageContext {
    let live = use_context::<Live>().unwrap_or_default();
    let slug = frame.slug.clone();
    let me = frame.me.actor.id.clone();
    provide_context(slug.clone());
    provide_context(CommandSeed(frame.command_seed.clone()));
    Said::provide();
    live.begin(&slug, frame.as_of.as_ref().map(|as_of| as_of.at));
    let now = provide_clock(frame.now);
    provide_context(BesideUtc(StoredValue::new(frame.zone.clone())));
    provide_context(WallClock(now));
    // Ages on a page of the past are those of that time.
    provide_context(Clock(Signal::derive(move || live.past.at.get().unwrap_or_else(|| now.get()))));
    Effect::new(move |_| live.enter(&slug));

    let header = live_view(frame.header.clone(), move |room| {
        ledger::view::header::header(&room.state, &room.names, &me)
    });
    let streams = live_view_of(Touched::STREAMS, frame.streams.clone(), |room| {
        Some(
            room.state
                .streams
                .iter()
                .map(|stream| (stream.key.clone(), stream.name.clone()))
                .collect(),
        )
    });
    let first = frame.sources.clone();
    let sources = Signal::derive(move || live.sources.get().unwrap_or_else(|| first.clone()));
    PageContext { frame: StoredValue::new(frame), header, streams, sources }
}

/// A page that could not be shown: the sign-in page where nobody is signed in, else what failed and what to do.
pub fn page_error(error: ApiError) -> impl IntoView {
    #[cfg(feature = "ssr")]
    answer_with(&error);
    view! {
        <Title text="Not shown, Inquest"/>
        <header class="top">
            <div class="top-a">
                <p class="brand">
                    <a href="/">"Inquest"</a>
                </p>
            </div>
        </header>
        <main id="main" class="page" tabindex="-1">
            <ErrorPanel error what="show this page"/>
            <p>
                <a href="/">"All incidents"</a>
            </p>
        </main>
    }
}

/// The status of a page that is an error; nobody signed in means the sign-in page.
#[cfg(feature = "ssr")]
fn answer_with(error: &ApiError) {
    use axum::http::StatusCode;
    let Some(response) = use_context::<leptos_axum::ResponseOptions>() else { return };
    match error {
        ApiError::SignIn => {
            let path = use_context::<axum::http::request::Parts>()
                .map_or_else(|| "/".to_owned(), |parts| parts.uri.path().to_owned());
            leptos_axum::redirect(&format!("/sign-in?next={path}"));
        }
        ApiError::Missing => response.set_status(StatusCode::NOT_FOUND),
        ApiError::Refused { .. } => response.set_status(StatusCode::FORBIDDEN),
        ApiError::Failed { .. } | ApiError::Unreached { .. } => {
            response.set_status(StatusCode::INTERNAL_SERVER_ERROR)
        }
    }
}
