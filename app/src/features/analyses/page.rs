//! Loads an analysis, keeps it current, and shows it with its view.

use crate::api::analyses::read_analysis;
use crate::api::codec::from_json;
use crate::features::charts::refresh::keep_current;
use crate::layout::frame::{Tab, in_titled_frame};
use crate::ui::as_of::fetched_time;
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::{effect, resource};
use crate::ui::status::{Tone, notice};
use leptos::prelude::*;
use leptos_router::hooks::{use_params_map, use_query_map};
use leptos_router::params::ParamsMap;
use serde::de::DeserializeOwned;
use service_types::analyses::{AnalysisPage, Params};
use service_types::error::ApiError;
use service_types::records::Page;

/// These change the view of the same data. The page is then updated and not built again, so that it
/// keeps the focus and what the user has opened.
const VIEW_PARAMS: [&str; 4] = ["sum", "minute", "then", "leader"];

/// A result and the parameters that it was requested with.
pub(super) type Loaded = (Params, AnalysisPage);

/// The page of the analysis that the path names.
#[component]
pub(crate) fn AnalysisPageView() -> impl IntoView {
    let path = use_params_map();
    show(Memo::new(move |_| path.read().get("name").unwrap_or_default().replace('-', "_")).into())
}

#[component]
pub fn LeadershipPageView() -> impl IntoView {
    show(Signal::stored("leadership".to_owned()))
}

#[component]
pub fn QueueMapPageView() -> impl IntoView {
    show(Signal::stored("request_path".to_owned()))
}

#[component]
pub(crate) fn ConsumerGroupsView() -> impl IntoView {
    show(Signal::stored("consumer_groups".to_owned()))
}

fn show(name: Signal<String>) -> AnyView {
    let (slug, query) = (use_slug(), use_query_map());
    let page = resource(
        move || (slug.get(), name.get(), omit_view(read_params(&query.read()))),
        move |(slug, name, _)| async move {
            let params = query.with_untracked(read_params);
            let page = read_analysis(slug, name, params.clone(), fetched_time(query)).await?;
            Ok::<_, ApiError>(Page { frame: page.frame, view: (params, page.view) })
        },
    );
    let tab = |loaded: &Loaded| Tab::Other(loaded.1.descriptor.title.clone());
    in_titled_frame(page, tab, body)
}

/// The time and an open dialog belong to the frame, and must not reload the analysis.
fn read_params(query: &ParamsMap) -> Params {
    let pairs = query.clone().into_iter().map(|(name, value)| (name.into_owned(), value));
    let pairs = pairs.take_while(|(name, _)| name != "dialog");
    Params(pairs.filter(|(name, _)| name != "at").collect())
}

fn omit_view(mut params: Params) -> Params {
    params.0.retain(|name, _| !VIEW_PARAMS.contains(&name.as_str()));
    params
}

/// The parameters of a page that was loaded with `loaded`. They follow changes of the view.
pub(super) fn follow_params(loaded: Params) -> Memo<Params> {
    let query = use_query_map();
    Memo::new(move |previous: Option<&Params>| {
        let params = read_params(&query.read());
        let is_same_data = omit_view(params.clone()) == omit_view(loaded.clone());
        if is_same_data { params } else { previous.unwrap_or(&loaded).clone() }
    })
}

/// Sets `is_stale` whenever `params` differ from those that were last requested, at first `loaded`.
pub(super) fn reload_with_params(
    params: Memo<Params>,
    mut loaded: Params,
    is_stale: RwSignal<bool>,
) {
    effect(move |_| {
        if *params.read() != loaded {
            loaded = params.get();
            is_stale.set(true);
        }
    });
}

fn body(page: PageContext, loaded: Loaded) -> AnyView {
    let view = super::find_view(&loaded.1.descriptor.name);
    view(page, loaded).unwrap_or_else(|error| notice(Tone::Danger, error.to_string()))
}

/// A result that reloads when the evidence changes or the URL changes its view.
pub(super) struct Current<T: 'static> {
    pub data: RwSignal<T>,
    pub params: Memo<Params>,
}

/// The analysis that the page shows. Provided as context.
#[derive(Clone)]
pub(super) struct ShownAnalysis {
    pub name: String,
    pub params: Memo<Params>,
}

pub(super) fn follow<T: Send + Sync + 'static>(
    page: PageContext,
    (loaded, initial): Loaded,
    read: fn(AnalysisPage) -> Result<T, ApiError>,
) -> Result<Current<T>, ApiError> {
    let (name, params) = (initial.descriptor.name.clone(), follow_params(loaded.clone()));
    provide_context(ShownAnalysis { name: name.clone(), params });
    let data = RwSignal::new(read(initial)?);
    let is_stale = keep_current(data, page.frame.read_value().seq, move |at| {
        let loading = read_analysis(page.slug(), name.clone(), params.get_untracked(), at);
        async move { read(loading.await?.view) }
    });
    reload_with_params(params, loaded, is_stale);
    Ok(Current { data, params })
}

/// The typed result of an analysis that has its own view.
pub(super) fn read_details<T: DeserializeOwned>(page: AnalysisPage) -> Result<T, ApiError> {
    from_json(&page.result.details).map_err(|detail| ApiError::Unreached { detail })
}
