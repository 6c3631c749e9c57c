//! Markup in which all text is escaped.
//!
//! The server writes it with `html!`, which takes [Maud's syntax](https://maud.lambda.xyz). Code that
//! also runs in the browser uses [`tag`], because Maud is not in the browser's download, and Leptos
//! cannot render to a string there.
//!
//! Invariant: a string that becomes [`Html`] is escaped, unless it passes `Html::trust`.
//! `tests/rules/markup.rs` lists the callers of that function. Escaping does not check the scheme of an
//! address.

#[cfg(test)]
mod tests;

use ledger::text::escape_html;
use serde::{Deserialize, Serialize};
use std::fmt::Display;
use std::ops::{Add, AddAssign};

/// Whole elements and escaped text. It belongs between tags, and never in an attribute.
///
/// It has no `Display`, so it cannot be mixed with plain text in `format!`. In JSON it is a string,
/// which only the browser may deserialize, from the server's response.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct Html(String);

/// Renders a template as [`Html`]. Every value in it is escaped, unless it is `Html` itself.
#[cfg(feature = "ssr")]
macro_rules! html {
    ($($template:tt)*) => {
        $crate::markup::html::Html::from_template(maud::html! { $($template)* })
    };
}
#[cfg(feature = "ssr")]
pub(crate) use html;

impl Html {
    /// Accepts markup that another crate has drawn and escaped.
    #[cfg(feature = "ssr")]
    pub fn trust(markup: String) -> Self {
        Self(markup)
    }

    /// Maud keeps control characters and a terminal's colour codes, which no page should show.
    #[cfg(feature = "ssr")]
    pub fn from_template(rendered: maud::Markup) -> Self {
        let markup = rendered.into_string();
        // Templates nest, so the usual case must not copy the text at every level.
        if markup.contains(|letter| matches!(letter, ..' ' | '\u{fffe}' | '\u{ffff}')) {
            return Self(ledger::text::printable(&markup).collect());
        }
        Self(markup)
    }

    pub fn join(parts: impl IntoIterator<Item = Self>, separator: impl Into<Self>) -> Self {
        let parts = Vec::from_iter(parts.into_iter().map(Self::into_string));
        Self(parts.join(separator.into().as_str()))
    }

    /// A place at which a long word may wrap.
    pub fn word_break() -> Self {
        Self("<wbr>".to_owned())
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }

    pub fn into_string(self) -> String {
        self.0
    }
}

impl<Text: AsRef<str>> From<Text> for Html {
    fn from(text: Text) -> Self {
        Self(escape_html(text.as_ref()))
    }
}

impl<Content: Into<Self>> AddAssign<Content> for Html {
    fn add_assign(&mut self, content: Content) {
        self.0 += content.into().as_str();
    }
}

impl<Content: Into<Self>> Add<Content> for Html {
    type Output = Self;

    fn add(mut self, content: Content) -> Self {
        self += content;
        self
    }
}

impl Extend<Self> for Html {
    fn extend<Parts: IntoIterator<Item = Self>>(&mut self, parts: Parts) {
        self.0.extend(parts.into_iter().map(Self::into_string));
    }
}

impl FromIterator<Self> for Html {
    fn from_iter<Parts: IntoIterator<Item = Self>>(parts: Parts) -> Self {
        Self(parts.into_iter().map(Self::into_string).collect())
    }
}

#[cfg(feature = "ssr")]
impl maud::Render for Html {
    fn render_to(&self, buffer: &mut String) {
        buffer.push_str(&self.0);
    }
}

/// An element that has no content yet. Its names are static, so that none can come from a user.
#[must_use]
pub(crate) struct Tag {
    name: &'static str,
    attributes: String,
}

pub(crate) fn tag(name: &'static str) -> Tag {
    Tag { name, attributes: String::new() }
}

impl Tag {
    pub fn class(self, classes: impl Display) -> Self {
        self.set("class", classes)
    }

    pub fn set(self, attribute: &'static str, value: impl Display) -> Self {
        self.set_optional(attribute, Some(&value.to_string()))
    }

    pub fn set_optional(mut self, attribute: &'static str, value: Option<&str>) -> Self {
        if let Some(value) = value {
            self.attributes += &format!(" {attribute}=\"{}\"", escape_html(value));
        }
        self
    }

    /// Sets a length of SVG. Two decimals place a shape within a pixel on any screen.
    pub fn set_percent(mut self, attribute: &'static str, percent: f64) -> Self {
        self.attributes += &format!(" {attribute}=\"{percent:.2}%\"");
        self
    }

    pub fn wrap(self, content: impl Into<Html>) -> Html {
        let Self { name, attributes } = self;
        Html(format!("<{name}{attributes}>{}</{name}>", content.into().0))
    }

    /// Ends an element that has no content.
    pub fn close(self) -> Html {
        self.wrap(Html::default())
    }
}
