//! Markup in which all text is escaped.
//!
//! The server writes it with `html!`, which takes [Maud's syntax](https://maud.lambda.xyz). Code that
//! also runs in the browser uses [`tag`], because Maud is not in the browser's download, and Leptos
//! cannot render to a string there.

#[cfg(test)]
mod tests;

pub(crate) use safe_html::{Html, Tag, tag};

/// Renders a template as [`Html`]. Every value in it is escaped, unless it is `Html` itself.
#[cfg(feature = "ssr")]
macro_rules! html {
    ($($template:tt)*) => {
        $crate::markup::html::from_template(maud::html! { $($template)* })
    };
}
#[cfg(feature = "ssr")]
pub(crate) use html;

/// Maud keeps control characters and a terminal's colour codes, which no page should show.
#[cfg(feature = "ssr")]
pub(crate) fn from_template(rendered: maud::Markup) -> Html {
    let markup = rendered.into_string();
    // Templates nest, so the usual case must not copy the text at every level.
    if markup.contains(|letter| matches!(letter, ..' ' | '\u{fffe}' | '\u{ffff}')) {
        return Html::trust(safe_html::printable(&markup).collect());
    }
    Html::trust(markup)
}
