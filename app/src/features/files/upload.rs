//! A drop zone for pages that belong to no stream.

use super::drop_zone::DropZone;
use crate::ui::dialog::dialog_url;
use crate::ui::field::stream_options_with;
use crate::ui::page::PageContext;
use crate::ui::stream_context::StreamContext;
use ledger::id::{EvidenceId, StreamKey};
use leptos::prelude::*;

#[component]
pub fn FileField(
    /// Lets the user choose a stream of this page, and then import the file's entries. Without it,
    /// files go to the stream in context.
    #[prop(optional)]
    choose: Option<PageContext>,
) -> impl IntoView {
    let stream = RwSignal::new(
        choose.map_or_else(|| expect_context::<StreamContext>().stream.get_value(), suggest_stream),
    );
    let on_added = choose.map(|page| {
        Callback::new(move |id: EvidenceId| {
            let dialog = dialog_url("import-entries", &[("item", &id.to_string())]);
            let _ = location().set_href(&page.path(&format!("timeline{dialog}")));
        })
    });
    view! { {choose.map(|page| stream_select(page, stream))} <DropZone stream on_added/> }
}

/// The user's own stream, or else the first.
pub(crate) fn suggest_stream(page: PageContext) -> StreamKey {
    let streams = page.streams.read_untracked();
    let own = streams.iter().find(|(key, _)| page.header.read_untracked().me.owns.contains(key));
    own.or(streams.first()).map_or_else(|| StreamKey(String::new()), |(key, _)| key.clone())
}

pub(crate) fn stream_select(page: PageContext, stream: RwSignal<StreamKey>) -> AnyView {
    let options = move || stream_options_with(&page.streams.read(), Some(&stream.get_untracked()));
    let choose = move |event| stream.set(StreamKey(event_target_value(&event)));
    view! {
        <label class="field">
            <b>"Stream"</b> <select class="input" on:change=choose>{options}</select>
        </label>
    }
    .into_any()
}
