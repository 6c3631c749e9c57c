//! Accepts dropped, pasted and chosen files.

use super::queue::UploadQueue;
use super::transfer::{list_files, read_clipboard};
use crate::ui::dom::find;
use crate::ui::field::use_hydrated;
use crate::ui::icon::{Icon, icon};
use crate::ui::reactive::effect;
use ledger::id::{EvidenceId, StreamKey};
use leptos::ev;
use leptos::prelude::*;
use web_sys::{DragEvent, HtmlInputElement};

#[component]
pub(crate) fn DropZone(
    #[prop(into)] stream: Signal<StreamKey>,
    #[prop(optional_no_strip)] on_added: Option<Callback<EvidenceId>>,
    /// Further buttons.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    let queue = UploadQueue::new(stream, on_added);
    let is_dragging = accept_files(queue);
    view! {
        <div class="drop-zone" class:dragging=is_dragging tabindex="-1">
            {icon(Icon::Upload)}
            <b>"Drop or paste evidence"</b>
            <p class="meta">"Logs, thread dumps, screenshots or CLI output"</p>
            <div class="cluster">
                {file_button(queue, "Choose files")} {children.map(|children| children())}
            </div>
            {queue.render()}
        </div>
    }
}

pub(crate) fn file_button(queue: UploadQueue, label: &'static str) -> AnyView {
    let is_hydrated = use_hydrated();
    let choose = move |event| {
        let input: HtmlInputElement = event_target(&event);
        queue.add(list_files(input.files()));
        input.set_value("");
    };
    let is_disabled = move || !is_hydrated.get();
    view! {
        <label class="button file-button needs-script">
            {label}
            <input class="sr-only" type="file" multiple disabled=is_disabled on:change=choose/>
        </label>
    }
    .into_any()
}

/// Takes files dropped anywhere on the page, where the browser would otherwise open them. Returns
/// whether files are being dragged.
pub(crate) fn accept_files(queue: UploadQueue) -> ReadSignal<bool> {
    let (is_dragging, set_dragging) = signal(false);
    // Another handler, or a file field in a dialog, may want the files.
    let claim = |event: &DragEvent| {
        let is_taken = event.default_prevented()
            || find("dialog.dialog[open]:not(:has(.drop-zone))").is_some();
        let data = event
            .data_transfer()
            .filter(|data| !is_taken && data.types().includes(&"Files".into(), 0))?;
        event.prevent_default();
        Some(data)
    };
    effect(move |_| {
        let listeners = [
            window_event_listener(ev::dragover, move |event| {
                set_dragging.set(claim(&event).is_some())
            }),
            window_event_listener(ev::dragleave, move |_| set_dragging.set(false)),
            window_event_listener(ev::drop, move |event| {
                set_dragging.set(false);
                if let Some(data) = claim(&event) {
                    queue.add(list_files(data.files()));
                }
            }),
            window_event_listener(ev::paste, move |event| {
                // Evidence is permanent, so a stray paste elsewhere must not add any.
                let is_aimed = find(".drop-zone:focus-within, .file-button:focus-within").is_some();
                if let Some(clipboard) = event.clipboard_data().filter(|_| is_aimed) {
                    event.prevent_default();
                    queue.add(read_clipboard(&clipboard));
                }
            }),
        ];
        on_cleanup(move || listeners.into_iter().for_each(WindowListenerHandle::remove));
    });
    is_dragging
}
