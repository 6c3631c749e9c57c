//! Loads an analysis, keeps it current, and shows it with its view.

use crate::api::analyses::read_analysis;
use crate::api::codec::from_json;
use crate::features::charts::refresh::keep_current;
use crate::layout::frame::{Tab, in_titled_frame};
use crate::ui::as_of::fetched_time;
use crate::ui::page::{PageContext, use_slug};
use crate::ui::reactive::resource;
use crate::ui::status::{Tone, notice};
use leptos::prelude::*;
use leptos_router::hooks::{use_params_map, use_query_map};
use serde::de::DeserializeOwned;
use service_types::analyses::{AnalysisPage, Params};
use service_types::error::ApiError;
use service_types::records::Page;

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
    // The time and an open dialog belong to the frame, and must not reload the analysis.
    let params = Memo::new(move |_| {
        let pairs = query.get().into_iter().map(|(name, value)| (name.into_owned(), value));
        let pairs = pairs.take_while(|(name, _)| name != "dialog");
        Params(pairs.filter(|(name, _)| name != "at").collect())
    });
    let page = resource(
        move || (slug.get(), name.get(), params.get()),
        move |(slug, name, params)| async move {
            let page = read_analysis(slug, name, params.clone(), fetched_time(query)).await?;
            Ok::<_, ApiError>(Page { frame: page.frame, view: (params, page.view) })
        },
    );
    let tab = |loaded: &Loaded| Tab::Other(loaded.1.descriptor.title.clone());
    in_titled_frame(page, tab, body)
}

fn body(page: PageContext, loaded: Loaded) -> AnyView {
    let view = super::find_view(&loaded.1.descriptor.name);
    view(page, loaded).unwrap_or_else(|error| notice(Tone::Danger, error.to_string()))
}

/// A result that reloads when the evidence changes, or when `is_stale` is set.
pub(super) struct Current<T: 'static> {
    pub data: RwSignal<T>,
    pub params: StoredValue<Params>,
    pub is_stale: RwSignal<bool>,
}

/// The analysis that the page shows. Provided as context.
#[derive(Clone)]
pub(super) struct ShownAnalysis {
    pub name: String,
    pub params: StoredValue<Params>,
}

pub(super) fn follow<T: Send + Sync + 'static>(
    page: PageContext,
    (params, initial): Loaded,
    read: fn(AnalysisPage) -> Result<T, ApiError>,
) -> Result<Current<T>, ApiError> {
    let (name, params) = (initial.descriptor.name.clone(), StoredValue::new(params));
    provide_context(ShownAnalysis { name: name.clone(), params });
    let data = RwSignal::new(read(initial)?);
    let is_stale = keep_current(data, page.frame.read_value().seq, move |at| {
        let loading = read_analysis(page.slug(), name.clone(), params.get_value(), at);
        async move { read(loading.await?.view) }
    });
    Ok(Current { data, params, is_stale })
}

/// The typed result of an analysis that has its own view.
pub(super) fn read_details<T: DeserializeOwned>(page: AnalysisPage) -> Result<T, ApiError> {
    from_json(&page.result.details).map_err(|detail| ApiError::Unreached { detail })
}
