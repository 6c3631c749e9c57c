//! `<textarea>` and `<title>`, whose content Leptos writes to the page unescaped. Use these components to put text in either.

use html_escape::encode_text;
use leptos::html;
use leptos::prelude::*;
use leptos_meta::Title;

/// A `<textarea>` with initial text. Attributes after `{..}` go to the element.
#[component]
pub(crate) fn TextArea(
    #[prop(into)] text: String,
    #[prop(optional)] node_ref: NodeRef<html::Textarea>,
) -> impl IntoView {
    let content = if cfg!(feature = "ssr") {
        // HTML parsers drop one line break after the start tag.
        let padding = if text.starts_with(['\r', '\n']) { "\n" } else { "" };
        format!("{padding}{}", encode_text(&text))
    } else {
        text
    };
    view! { <textarea node_ref=node_ref>{content}</textarea> }
}

/// The document's title. In the browser it follows the signals that `text` reads.
#[component]
pub(crate) fn PageTitle(text: impl Fn() -> String + Send + Sync + 'static) -> impl IntoView {
    // The server writes the title after the page, when the page's signals may already be disposed.
    let text = if cfg!(feature = "ssr") {
        TextProp::from(encode_text(&untrack(text)).into_owned())
    } else {
        // `Title` keeps the closure of a rebuilt page, and calls it after that page is disposed.
        let scope = StoredValue::new(());
        TextProp::from(move || if scope.is_disposed() { "Inquest".to_owned() } else { text() })
    };
    view! { <Title text/> }
}
