//! The layout and keys that all query forms share.
//!
//! The query comes first, with the time range and Run beside it. The row below has the menu of
//! options, the form's own tools and the keys.

use crate::features::charts::time_range::TimeRangePicker;
use crate::glue;
use crate::ui::icon::{Icon, icon};
use crate::ui::query_fields::Draft;
use crate::ui::raw_text::TextArea;
use crate::ui::reactive::effect;
use leptos::ev::KeyboardEvent;
use leptos::html;
use leptos::prelude::*;
use leptos::web_sys::{Event, HtmlDetailsElement, HtmlTextAreaElement};

/// Place it in a form within an element of the classes `card query-form`.
#[component]
pub(crate) fn QueryControls(
    /// A [`QueryText`], or a tool's fields.
    text: AnyView,
    /// Has the time range, if the query needs one.
    #[prop(optional_no_strip, into)]
    range: Option<Draft>,
    #[prop(optional_no_strip)] beside_range: Option<AnyView>,
    /// Called when one of the listed ranges has been chosen.
    #[prop(optional_no_strip)]
    on_range: Option<Callback<()>>,
    #[prop(optional)] run_button: NodeRef<html::Button>,
    /// The boxes of added queries.
    #[prop(optional_no_strip)]
    added_boxes: Option<AnyView>,
    /// An [`OptionsMenu`] and further tools.
    children: Children,
) -> impl IntoView {
    view! {
        <div class="query-row">
            {text}
            {range.map(|draft| view! { <TimeRangePicker from=draft.from to=draft.to on_choose=on_range/> })}
            {beside_range}
            <button type="submit" class="button primary" node_ref=run_button>{icon(Icon::Play)} "Run"</button>
        </div>
        {added_boxes}
        <div class="cluster query-tools">
            {children()}
            <span class="meta push query-keys wide-only needs-script">"Enter runs · Shift+Enter new line"</span>
        </div>
    }
    .into_any()
}

/// What `editor.js` needs to highlight and complete a query.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct Syntax {
    /// A language that `editor.js` knows. Any other is plain text.
    pub language: String,
    /// The URL of the source's completions.
    pub help_url: Option<String>,
    /// The words that a query of code can start with, separated by spaces.
    pub commands: Option<String>,
    /// The ID of a `<datalist>` that has whole queries as suggestions.
    pub suggestions: Option<String>,
}

/// A text area that `editor.js` replaces with a code editor.
#[component]
pub(crate) fn QueryText(
    text: RwSignal<String>,
    syntax: Signal<Syntax>,
    placeholder: Signal<String>,
    /// With an empty name, the form neither sends the text nor keeps it as a draft.
    #[prop(default = "text")]
    name: &'static str,
    #[prop(default = "Query text".to_owned())] label: String,
    #[prop(into, default = "query-text".to_owned())] id: String,
    #[prop(optional)] required: bool,
    #[prop(optional)] described_by: Option<&'static str>,
) -> impl IntoView {
    let element = NodeRef::<html::Textarea>::new();
    let is_attached = StoredValue::new(false);
    effect(move |_| {
        let Some(element) = element.get() else { return };
        // No listener has heard what was typed while the page loaded.
        if !is_attached.get_value() && element.default_value().ok() != Some(element.value()) {
            text.set(element.value());
        }
        is_attached.set_value(true);
        let text = text.get();
        if element.value() != text {
            element.set_value(&text);
        }
        let _ = Event::new("inquest:set").map(|event| element.dispatch_event(&event));
    });
    effect(move |_| {
        syntax.with(|_| ());
        if let Some(element) = element.get() {
            glue::enhance("editor", &element);
        }
    });
    let label_for = id.clone();
    view! {
        <div class="query-text">
            <label for=label_for class="sr-only" data-key="e" aria-hidden="true"></label>
            <TextArea
                text=text.get_untracked()
                node_ref={element}
                {..}
                name={(!name.is_empty()).then_some(name)}
                id=id
                rows="1"
                required=required
                spellcheck="false"
                placeholder=placeholder
                aria-label=label
                aria-describedby=described_by
                data-language=move || syntax.get().language
                data-commands=move || syntax.get().commands
                data-help=move || syntax.get().help_url
                data-suggestions=move || syntax.get().suggestions
                on:input=move |event| text.set(event_target_value(&event))
                on:keydown=run_on_enter
            />
        </div>
    }
    .into_any()
}

/// For a text area without the code editor. Ctrl+Enter submits any form.
pub(super) fn run_on_enter(event: KeyboardEvent) {
    let has_modifier = event.shift_key() || event.ctrl_key() || event.meta_key();
    if event.key() != "Enter" || has_modifier || event.is_composing() {
        return;
    }
    event.prevent_default();
    if let Some(form) = event_target::<HtmlTextAreaElement>(&event).form() {
        let _ = form.request_submit();
    }
}

/// The settings that most queries leave alone.
#[component]
pub(crate) fn OptionsMenu(
    /// What the button shows of them, such as the language.
    summary: Signal<String>,
    #[prop(optional)] is_open: RwSignal<bool>,
    children: Children,
) -> impl IntoView {
    let toggle = move |event| is_open.set(event_target::<HtmlDetailsElement>(&event).open());
    view! {
        <details class="menu-anchor query-options" aria-label="Options" on:toggle=toggle>
            <summary class="button">
                "Options " <span class="meta truncate">{summary}</span> {icon(Icon::Down)}
            </summary>
            <div class="menu">{children()}</div>
        </details>
    }
    .into_any()
}

/// A field of the [`OptionsMenu`].
#[component]
pub(crate) fn OptionField(
    name: &'static str,
    #[prop(into)] label: String,
    value: RwSignal<String>,
    #[prop(into)] placeholder: String,
    #[prop(optional)] list: Option<&'static str>,
) -> impl IntoView {
    view! {
        <label class="field">
            <b>{label}</b>
            <input
                class="input"
                name=name
                list=list
                autocomplete="off"
                spellcheck="false"
                placeholder=placeholder
                value=value.get_untracked()
                prop:value=value
                on:input=move |event| value.set(event_target_value(&event))
            />
        </label>
    }
    .into_any()
}

/// `languages` has the key and label of each choice.
pub(crate) fn render_language_choice(
    languages: Vec<(String, String)>,
    chosen: RwSignal<String>,
) -> AnyView {
    let choices = languages.into_iter().map(|(key, label)| {
        let key = StoredValue::new(key);
        let is_chosen = move || chosen.get() == key.get_value();
        view! {
            <label class="choice">
                <input
                    type="radio"
                    name="language"
                    value=key.get_value()
                    checked=untrack(is_chosen)
                    prop:checked=is_chosen
                    on:change=move |_| chosen.set(key.get_value())
                />
                {label}
            </label>
        }
    });
    view! {
        <fieldset class="field"><legend><b>"Language"</b></legend> {choices.collect_view()}</fieldset>
    }
    .into_any()
}
