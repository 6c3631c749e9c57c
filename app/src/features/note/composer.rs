//! Adds citations, mentions and attachments to a text area.

use super::suggestions::{Suggestion, has_open_bracket, word_before};
use crate::features::files::transfer::post_file;
use crate::live::Live;
use crate::ui::icon::{Icon, icon};
use crate::ui::numbers::number_hints;
use crate::ui::page::PageContext;
use crate::ui::reactive::spawn_local;
use ledger::model::state::State;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::{ev, html};
use leptos_router::location::Url;
use web_sys::{
    ClipboardEvent, DragEvent, Event, File, FileList, HtmlInputElement, HtmlTextAreaElement,
};

const IMAGE_TYPES: [&str; 4] = ["image/png", "image/jpeg", "image/gif", "image/webp"];

/// Whether to offer new notes and questions, which a closed incident refuses.
pub(crate) fn can_add(page: PageContext) -> bool {
    page.can_write() && page.header.read().closed.is_none()
}

#[component]
pub(crate) fn Composer(
    page: PageContext,
    /// Appended to the toolbar.
    #[prop(optional)]
    buttons: Option<AnyView>,
    /// Renders another way to use a suggested item, given its ID.
    #[prop(optional)]
    alternative: Option<fn(&str) -> Option<AnyView>>,
    /// A report prints an ID in brackets as a reference, and any other as a part of its sentence.
    #[prop(optional)]
    cites_in_brackets: bool,
    /// Must contain a `<textarea>`.
    children: Children,
) -> impl IntoView {
    let editor = Editor {
        page,
        cites_in_brackets,
        live: use_context().unwrap_or_default(),
        root: NodeRef::new(),
        suggestions: RwSignal::default(),
        upload_status: RwSignal::default(),
    };
    let paste = move |event: ClipboardEvent| {
        // Spreadsheets put both text and a picture of it on the clipboard.
        let data = event
            .clipboard_data()
            .filter(|data| data.get_data("text/plain").unwrap_or_default().is_empty());
        editor.attach(&event, data.and_then(|data| data.files()));
    };
    let drop = move |event: DragEvent| {
        editor.attach(&event, event.data_transfer().and_then(|data| data.files()))
    };
    let suggestions = move || {
        let mut buttons = Vec::new();
        for found in editor.suggestions.get() {
            let other = alternative.and_then(|render| render(&found.insertion));
            buttons.push(render_suggestion(editor, found));
            buttons.extend(other);
        }
        buttons
    };
    view! {
        <div
            class="composer"
            class:picker=move || !editor.suggestions.read().is_empty()
            node_ref=editor.root
            on:focusin=move |_| editor.live.request_state()
            on:input=move |_| editor.update_suggestions()
            on:keydown=move |event| editor.handle_key(&event)
            on:paste=paste
            on:drop=drop
        >
            {children()}
            <div class="suggestions" aria-live="polite">{suggestions}</div>
            {number_hints()}
            <p class="meta" role="status">{editor.upload_status}</p>
            <div class="cluster">{render_tools(editor)} {buttons}</div>
        </div>
    }
}

fn render_tools(editor: Editor) -> AnyView {
    let (cite, attach) = ("Cite evidence or a finding", "Attach a screenshot or file");
    let choose = move |event: Event| {
        let input = event_target::<HtmlInputElement>(&event);
        editor.attach(&event, input.files());
        input.set_value("");
    };
    view! {
        <button
            type="button"
            class="icon-button needs-script"
            aria-label=cite
            title=cite
            on:click=move |_| editor.insert_word("#")
        >
            {icon(Icon::Hash)}
        </button>
        <label class="icon-button needs-script" title=attach>
            {icon(Icon::Upload)}
            <input type="file" class="sr-only" multiple aria-label=attach on:change=choose/>
        </label>
    }
    .into_any()
}

fn render_suggestion(editor: Editor, Suggestion { insertion, description }: Suggestion) -> AnyView {
    let label = insertion.clone();
    view! {
        <button type="button" class="menu-item" on:click=move |_| editor.complete(&insertion)>
            <span class="chip">{label}</span> " " <span class="grow truncate">{description}</span>
        </button>
    }
    .into_any()
}

#[derive(Clone, Copy)]
struct Editor {
    page: PageContext,
    cites_in_brackets: bool,
    live: Live,
    root: NodeRef<html::Div>,
    suggestions: RwSignal<Vec<Suggestion>>,
    upload_status: RwSignal<String>,
}

impl Editor {
    /// The text area and the position of its caret; `None` once the composer is gone.
    fn caret(self) -> Option<(HtmlTextAreaElement, u32)> {
        let area: HtmlTextAreaElement =
            self.root.try_get_untracked()??.query_selector("textarea").ok()??.unchecked_into();
        let position = area.selection_end().ok()??;
        Some((area, position))
    }

    fn current_word(self) -> String {
        self.caret()
            .map(|(area, caret)| word_before(&area.value(), caret as usize))
            .unwrap_or_default()
    }

    fn is_in_brackets(self) -> bool {
        self.caret().is_some_and(|(area, caret)| has_open_bracket(&area.value(), caret as usize))
    }

    fn update_suggestions(self) {
        spawn_local(async move {
            if let Some(incident) = self.live.load_state().await {
                let word = self.current_word();
                let found = (incident.views.suggest)(&incident.state, &incident.names, &word);
                self.suggestions.try_set(found);
            }
        });
    }

    /// Enter accepts the first suggestion, and Escape dismisses the list.
    fn handle_key(self, event: &ev::KeyboardEvent) {
        let Some(first) = self.suggestions.with_untracked(|list| list.first().cloned()) else {
            return;
        };
        let is_typing =
            event.target().is_some_and(|target| target.has_type::<HtmlTextAreaElement>());
        match event.key().as_str() {
            "Enter" if event.ctrl_key() || event.meta_key() => {
                return self.suggestions.set(Vec::new());
            }
            "Enter" if is_typing && !event.is_composing() => self.complete(&first.insertion),
            "Escape" => self.suggestions.set(Vec::new()),
            _ => return,
        }
        event.prevent_default();
        event.stop_propagation();
    }

    fn complete(self, insertion: &str) {
        let word = self.current_word();
        // The caret may have moved to another word since the list appeared.
        if word.starts_with(['#', '@']) {
            let text = match self.cites_in_brackets && word.starts_with('#') {
                true if self.is_in_brackets() => insertion.to_owned(),
                true => format!("({insertion})"),
                false => format!("{insertion} "),
            };
            self.replace_before_caret(&word, &text);
        }
        self.suggestions.set(Vec::new());
    }

    fn insert_word(self, word: &str) {
        let space = if self.current_word().is_empty() { "" } else { " " };
        self.replace_before_caret("", &format!("{space}{word}"));
    }

    fn replace_before_caret(self, old: &str, new: &str) -> Option<()> {
        let length = |text: &str| u32::try_from(text.encode_utf16().count()).ok();
        let (area, caret) = self.caret()?;
        let start = caret.checked_sub(length(old)?)?;
        let end = start + length(new)?;
        area.set_range_text_with_start_and_end(new, start, caret).ok()?;
        area.set_selection_range(end, end).ok()?;
        area.focus().ok()?;
        // Saves the draft and updates the suggestions, as typing would.
        let input = Event::new("input").ok()?;
        input.init_event_with_bubbles("input", true);
        area.dispatch_event(&input).ok().map(drop)
    }

    /// Stores each file as evidence and cites it at the caret.
    fn attach(self, event: &Event, files: Option<FileList>) {
        let Some(files) = files.filter(|files| files.length() > 0) else { return };
        event.prevent_default();
        let files: Vec<File> = (0..files.length()).filter_map(|index| files.get(index)).collect();
        self.upload_status.set("Uploading…".to_owned());
        spawn_local(async move {
            let incident = self.live.load_state().await;
            let Some(url) = incident.and_then(|incident| self.upload_url(&incident.state)) else {
                self.upload_status.try_set("Add a stream first: attachments belong to one.".into());
                return;
            };
            let mut errors = Vec::new();
            for file in files {
                match upload(&url, &file).await {
                    Ok(citation) => self.insert_word(&citation),
                    Err(why) => errors.push(format!("{} was not attached: {why}", file.name())),
                }
            }
            self.upload_status.try_set(errors.join(" "));
        });
    }

    /// Prefers a stream without a source, because attachments are not query results.
    fn upload_url(self, state: &State) -> Option<String> {
        let me = Some(self.page.frame.try_with_value(|frame| frame.me.actor.id.clone())?);
        let streams = state.streams.iter();
        let stream = streams.min_by_key(|stream| (stream.source.is_some(), stream.owner != me))?;
        Some(self.page.path(&format!("s/{}/upload", stream.key)))
    }
}

/// Returns the Markdown that cites the stored file.
async fn upload(url: &str, file: &File) -> Result<String, String> {
    if IMAGE_TYPES.contains(&file.type_().as_str()) {
        let id = post_file(&format!("{url}?kind=picture&title=Screenshot"), file, |_| ()).await?;
        return Ok(format!("![Screenshot]({id}) "));
    }
    let id = post_file(&format!("{url}?name={}", Url::escape(&file.name())), file, |_| ()).await?;
    Ok(format!("{id} "))
}
