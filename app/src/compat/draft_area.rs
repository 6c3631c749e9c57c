//! The released text area with a draft of its own. Every form now keeps its draft.

use crate::glue::storage;
use crate::ui::draft::scope_to_account;
use crate::ui::raw_text::TextArea;
use crate::ui::reactive::effect;
use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::HtmlTextAreaElement;

#[component]
pub fn DraftArea(
    name: &'static str,
    /// Identifies the draft. Unique for each text and incident.
    #[prop(into)]
    key: String,
    /// The initial text. A change never replaces what the user has typed.
    #[prop(optional, into)]
    text: Signal<String>,
    /// The accessible name.
    #[prop(into)]
    label: String,
    #[prop(optional, into)] placeholder: String,
    /// Increases when the text is saved, which discards the draft.
    #[prop(into)]
    saved: Signal<usize>,
    /// The key that focuses this field.
    #[prop(optional)]
    shortcut: Option<&'static str>,
    #[prop(optional)] id: Option<&'static str>,
    #[prop(default = 4)] rows: u32,
) -> impl IntoView {
    let area = NodeRef::<html::Textarea>::new();
    let restored = RwSignal::new(false);
    let key = StoredValue::new(storage_key(&key));

    // Text typed before hydration is newer than the draft.
    effect(move |_| {
        let Some(area) = area.get() else { return };
        let typed = area.value();
        if typed != initial_text(&area) {
            storage::write(&key.get_value(), &typed);
        } else if let Some(draft) = storage::read(&key.get_value()).filter(|draft| *draft != typed)
        {
            area.set_value(&draft);
            restored.set(true);
        }
    });
    effect(move |before: Option<()>| {
        let text = text.get();
        if before.is_some()
            && let Some(area) = area.get_untracked()
        {
            let untouched = area.value() == initial_text(&area);
            let _ = area.set_default_value(&text);
            if untouched {
                area.set_value(&text);
            }
        }
    });
    effect(move |before: Option<usize>| {
        let now = saved.get();
        if before.is_some_and(|before| before < now) {
            storage::remove(&key.get_value());
            restored.set(false);
        }
        now
    });
    let save_draft = move |_| {
        if let Some(area) = area.get_untracked() {
            storage::write(&key.get_value(), &area.value());
        }
    };
    let discard_draft = move |_| {
        if let Some(area) = area.get_untracked() {
            area.set_value(&initial_text(&area));
            storage::remove(&key.get_value());
            restored.set(false);
        }
    };
    view! {
        <TextArea
            text=text.get_untracked()
            node_ref={area}
            {..}
            class="input"
            name=name
            rows=rows
            aria-label=label
            placeholder=placeholder
            data-key=shortcut
            id=id
            data-draft=""
            required=true
            on:input=save_draft
        />
        {move || {
            restored
                .get()
                .then(|| {
                    view! {
                        <p class="meta" role="status">
                            "Draft restored. "
                            <button type="button" class="link" on:click=discard_draft>
                                "Discard draft"
                            </button>
                        </p>
                    }
                })
        }}
    }
}

pub fn has_draft(key: &str) -> bool {
    storage::read(&storage_key(key)).is_some()
}

fn storage_key(key: &str) -> String {
    scope_to_account(&format!("inquest:draft:{key}"))
}

fn initial_text(area: &HtmlTextAreaElement) -> String {
    area.default_value().unwrap_or_default()
}
