//! Offers the query of the alert that an incident was created from. It is stored in the browser.

use crate::api::codec::from_json;
use crate::glue::storage;
use crate::live::Live;
use crate::ui::page::PageContext;
use crate::ui::query_fields::Fields;
use crate::ui::reactive::effect;
use crate::ui::status::{Tone, notice};
use evidence::query::Query;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};

const STORAGE_KEY: &str = "inquest:first-query";

#[derive(Clone, Serialize, Deserialize)]
struct SavedQuery {
    /// Identifies the incident, which has no slug yet.
    title: String,
    source: String,
    query: Query,
}

pub fn save_alert_query(title: &str, source: &str, query: &Query) {
    let saved = SavedQuery { title: title.into(), source: source.into(), query: query.clone() };
    if let Ok(text) = serde_json::to_string(&saved) {
        storage::write(STORAGE_KEY, &text);
    }
}

#[component]
pub(crate) fn AlertQuery(page: PageContext) -> impl IntoView {
    let live = use_context::<Live>().unwrap_or_default();
    let saved = RwSignal::new(None::<SavedQuery>);
    effect(move |_| {
        let found = storage::read(STORAGE_KEY).and_then(|text| from_json::<SavedQuery>(&text).ok());
        saved.set(found.filter(|found| found.title == page.header.read_untracked().title));
        if saved.read_untracked().is_some() {
            live.request_state();
        }
    });
    let dismiss = move |_| {
        storage::remove(STORAGE_KEY);
        saved.set(None);
    };
    move || {
        let SavedQuery { source, query, .. } = saved.get()?;
        let incident = live.room.get()?;
        let mut streams = incident.state.streams.iter();
        let stream = streams.find(|stream| stream.source.as_ref() == Some(&source))?;
        let href = page.path(&format!("s/{}{}", stream.key, Fields::of(&query).to_url(None)));
        let content = view! {
            "The alert's query is ready. "
            <a class="link" href=href on:click=dismiss>"Open it in " {stream.name.clone()}</a>
            " · " <button class="link" on:click=dismiss>"Dismiss"</button>
        };
        Some(notice(Tone::Info, content))
    }
}
