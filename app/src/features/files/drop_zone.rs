//! Accepts dropped, pasted and chosen files.

use super::queue::UploadQueue;
use super::transfer::{list_files, read_clipboard};
use crate::ui::dom::find;
use crate::ui::field::use_hydrated;
use crate::ui::icon::{Icon, icon};
use crate::ui::menu::MenuItem;
use crate::ui::reactive::effect;
use ledger::id::{EvidenceId, StreamKey};
use leptos::prelude::*;
use leptos::{ev, html};
use web_sys::{DragEvent, Event, HtmlInputElement};

#[component]
pub(crate) fn DropZone(
    #[prop(into)] stream: Signal<StreamKey>,
    #[prop(optional_no_strip)] on_added: Option<Callback<EvidenceId>>,
    /// Further buttons.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    let queue = UploadQueue::new(stream, on_added);
    let is_dragging = accept_files(queue, DropArea::Zone);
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
    let choose = move |event: Event| take_files(queue, &event);
    let is_disabled = move || !is_hydrated.get();
    view! {
        <label class="button file-button needs-script">
            {label}
            <input class="sr-only" type="file" multiple disabled=is_disabled on:change=choose/>
        </label>
    }
    .into_any()
}

fn take_files(queue: UploadQueue, change: &Event) {
    let input: HtmlInputElement = event_target(change);
    queue.add(list_files(input.files()));
    input.set_value("");
}

/// A menu item that opens the browser's file dialog.
pub(crate) struct FileChooser {
    pub(crate) item: MenuItem,
    /// Belongs outside the menu, which closes before the files are chosen.
    pub(crate) input: AnyView,
}

pub(crate) fn create_file_chooser(queue: UploadQueue) -> FileChooser {
    const LABEL: &str = "Choose files";
    let (element, is_hydrated) = (NodeRef::<html::Input>::new(), use_hydrated());
    let open = move || {
        if let Some(input) = element.get_untracked() {
            input.click();
        }
    };
    let choose = move |event: Event| take_files(queue, &event);
    let is_disabled = move || !is_hydrated.get();
    let input = view! {
        <input
            type="file"
            multiple
            hidden
            aria-label=LABEL
            disabled=is_disabled
            node_ref=element
            on:change=choose
        />
    };
    FileChooser { item: MenuItem::action(LABEL, open), input: input.into_any() }
}

/// What shows the user that files can be dropped.
#[derive(Clone, Copy)]
pub(crate) enum DropArea {
    Page,
    Zone,
}

impl DropArea {
    /// An open dialog may want the files for a field or a zone of its own.
    fn is_covered(self) -> bool {
        let selector = match self {
            Self::Page => "dialog.dialog[open]",
            Self::Zone => "dialog.dialog[open]:not(:has(.drop-zone))",
        };
        find(selector).is_some()
    }
}

/// Takes files dropped anywhere on the page, where the browser would otherwise open them. Returns
/// whether files are being dragged.
pub(crate) fn accept_files(queue: UploadQueue, area: DropArea) -> ReadSignal<bool> {
    let (is_dragging, set_dragging) = signal(false);
    let claim = move |event: &DragEvent| {
        let is_taken = event.default_prevented() || area.is_covered();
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
                let is_aimed = !area.is_covered()
                    && find(":is(.drop-zone, .file-button, .attach):focus-within").is_some();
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
