//! Labelled form fields.

use super::list::CollectView;
use super::page::PageContext;
use super::raw_text::TextArea;
use super::reactive::effect;
use ledger::id::StreamKey;
use leptos::prelude::*;

/// False on the server and during hydration, then true.
pub fn use_hydrated() -> ReadSignal<bool> {
    let (hydrated, set_hydrated) = signal(false);
    effect(move |_| set_hydrated.set(true));
    hydrated
}

pub(crate) fn hidden(name: &str, value: impl ToString) -> AnyView {
    view! { <input type="hidden" name=name.to_owned() value=value.to_string()/> }.into_any()
}

pub(crate) fn with_label(label: String, hint: String, control: AnyView) -> AnyView {
    let hint = (!hint.is_empty()).then(|| view! { <span class="meta">{hint}</span> });
    view! { <label class="field"><b>{label}</b> {control} {hint}</label> }.into_any()
}

#[component]
pub(crate) fn TextField(
    name: &'static str,
    #[prop(into)] label: String,
    #[prop(optional, into)] value: String,
    #[prop(optional, into)] placeholder: String,
    #[prop(optional, into)] hint: String,
    #[prop(optional)] required: bool,
    /// The input's `type`.
    #[prop(default = "text")]
    kind: &'static str,
    #[prop(default = "off")] autocomplete: &'static str,
    /// Keeps the browser from marking the words of a query as misspelled.
    #[prop(optional)]
    is_query: bool,
) -> impl IntoView {
    let control = view! {
        <input
            class="input"
            type=kind
            name=name
            value=value
            placeholder=placeholder
            required=required
            autocomplete=autocomplete
            spellcheck=is_query.then_some("false")
        />
    };
    with_label(label, hint, control.into_any())
}

#[component]
pub(crate) fn TextAreaField(
    name: &'static str,
    #[prop(into)] label: String,
    #[prop(optional, into)] value: String,
    #[prop(optional, into)] placeholder: String,
    #[prop(optional, into)] hint: String,
    #[prop(optional)] required: bool,
    #[prop(default = 3)] rows: u32,
) -> impl IntoView {
    let control = view! {
        <TextArea
            text={value}
            {..}
            class="input"
            name=name
            rows=rows
            placeholder=placeholder
            required=required
        />
    };
    with_label(label, hint, control.into_any())
}

#[component]
pub(crate) fn SelectField(
    name: &'static str,
    #[prop(into)] label: String,
    /// The value and text of each option.
    options: Vec<(String, String)>,
    #[prop(optional, into)] value: String,
) -> impl IntoView {
    let control =
        view! { <select class="input" name=name>{render_options(options, &value)}</select> };
    with_label(label, String::new(), control.into_any())
}

pub(crate) fn render_options(options: Vec<(String, String)>, selected: &str) -> AnyView {
    let option = |(value, text): (String, String)| {
        let is_selected = value == selected;
        view! { <option value=value selected=is_selected>{text}</option> }
    };
    options.into_iter().map(option).collect_view().into_any()
}

/// Requires a choice.
#[component]
pub(crate) fn RadioGroup(
    name: &'static str,
    #[prop(into)] label: String,
    /// The value and text of each option.
    options: Vec<(String, String)>,
    #[prop(optional, into)] value: Option<String>,
) -> impl IntoView {
    let buttons = options.into_iter().map(|(option, text)| {
        let checked = value.as_ref() == Some(&option);
        view! {
            <label class="choice">
                <input type="radio" name=name value=option checked=checked required/>
                {text}
            </label>
        }
    });
    view! {
        <fieldset class="field"><legend><b>{label}</b></legend> {buttons.collect_view()}</fieldset>
    }
}

#[component]
pub(crate) fn Checkbox(
    #[prop(into)] name: String,
    #[prop(into)] label: String,
    #[prop(optional)] checked: bool,
    #[prop(into, default = "true".to_owned())] value: String,
) -> impl IntoView {
    view! {
        <label class="choice">
            <input type="checkbox" name=name value=value checked=checked/>
            {label}
        </label>
    }
}

/// Follows a field for the report's title. `None` for a user who may not rename the incident.
pub(crate) fn offer_rename(page: super::page::PageContext) -> Option<AnyView> {
    untrack(|| page.can_decide()).then(|| {
        view! { <Checkbox name="renames_incident" label="Rename the incident too"/> }.into_any()
    })
}

/// Read-only text with a copy button.
#[component]
pub fn CopyField(
    #[prop(into)] text: Signal<String>,
    /// The accessible name, such as `invitation link`.
    what: &'static str,
    #[prop(default = 2)] rows: u32,
) -> impl IntoView {
    view! {
        <div class="copy-field">
            <TextArea
                text={text.get_untracked()}
                {..}
                class="code grow"
                readonly=true
                rows=rows
                aria-label=what
                prop:value=text
            />
            <button type="button" class="button needs-script" data-copy=text>
                "Copy" <span class="sr-only">" " {what}</span>
            </button>
        </div>
    }
}

pub(crate) fn options(pairs: &[(&str, &str)]) -> Vec<(String, String)> {
    pairs.iter().map(|&(value, text)| (value.to_owned(), text.to_owned())).collect()
}

/// The incident's streams, as options of a [`SelectField`].
pub(crate) fn stream_choices(page: PageContext) -> Vec<(String, String)> {
    page.streams.get_untracked().into_iter().map(|(key, name)| (key.0, name)).collect()
}

/// An `<option>` for each stream, with `chosen` selected.
pub fn stream_options_with(streams: &[(StreamKey, String)], chosen: Option<&StreamKey>) -> AnyView {
    let options = streams.iter().map(|(key, name)| (key.0.clone(), name.clone()));
    render_options(options.collect(), chosen.map_or("", |key| &key.0))
}
