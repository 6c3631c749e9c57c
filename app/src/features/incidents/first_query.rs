//! The query of the alert an incident was opened from. It waits on the device of whoever pasted the alert until it is opened.

use crate::api::codec::from_json;
use crate::features::query::fields::Fields;
use crate::glue::storage;
use crate::layout::frame::PageContext;
use evidence::query::Query;
use ledger::view::room::WarRoom;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};

const KEY: &str = "inquest:first-query";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Kept {
    title: String,
    source: String,
    query: Query,
}

/// Keeps the first query of the incident that is about to be opened under a title.
pub fn keep(title: &str, source: &str, query: &Query) {
    let kept = Kept { title: title.to_owned(), source: source.to_owned(), query: query.clone() };
    if let Ok(text) = serde_json::to_string(&kept) {
        storage::write(KEY, &text);
    }
}

/// Offers the kept query in the stream it belongs to.
#[component]
pub fn FirstQuery(
    /// The page.
    page: PageContext,
    /// The war room.
    room: Memo<WarRoom>,
) -> impl IntoView {
    let kept = RwSignal::new(None::<Kept>);
    Effect::new(move |_| {
        let found = storage::read(KEY).and_then(|text| from_json::<Kept>(&text).ok());
        kept.set(
            found.filter(|kept| page.header.with_untracked(|header| header.title == kept.title)),
        );
    });
    let forget = move |_| {
        storage::remove(KEY);
        kept.set(None);
    };
    move || {
        let Kept { source, query, .. } = kept.get()?;
        let key = room.with(|room| {
            let asks = room.streams.iter().find(|stream| stream.source.as_ref() == Some(&source));
            asks.map(|stream| stream.key.clone())
        })?;
        let address = format!("/i/{}/s/{key}{}", page.slug(), Fields::of(&query).address(None));
        Some(view! {
            <p class="net on">
                <span>
                    "The alert's query is ready: " <a href=address on:click=forget>
                        "open it in " {source}
                    </a>
                </span>
                <button type="button" class="bare" on:click=forget>
                    "Dismiss"
                </button>
            </p>
        })
    }
}
