//! A type for HTML and SVG in which all text is escaped, so that forgetting to escape cannot compile.
//!
//! Write it with [`format_html!`] or [`tag()`]. The pages that the server draws use Maud's templates
//! instead, through `app/src/markup/html.rs`.
//!
//! Invariant: a string that becomes [`Html`] is escaped, unless it passes [`Html::trust`].
//! `tests/rules/markup.rs` lists the callers of that function. Escaping does not check the scheme of an
//! address.

mod escape;
mod insert;
mod tag;

pub use escape::{escape_html, printable};
#[doc(hidden)]
pub use insert::Insert;
pub use safe_html_macro::format_html;
pub use tag::{Tag, tag};

use serde::{Deserialize, Serialize};
use std::ops::{Add, AddAssign};

/// Markup from the source code, with escaped text. Markup with tags must not go into an attribute.
///
/// It has no `Display`, so it cannot be mixed with plain text in `format!`. In JSON it is a string,
/// which only the browser may deserialize, from the server's response.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Html(String);

impl Html {
    /// Accepts markup that arrives as a string, from another crate or from storage.
    pub fn trust(markup: String) -> Self {
        Self(markup)
    }

    pub fn join(parts: impl IntoIterator<Item = Self>, separator: impl Into<Self>) -> Self {
        let parts: Vec<String> = parts.into_iter().map(Self::into_string).collect();
        Self(parts.join(separator.into().as_str()))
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

impl From<&Self> for Html {
    fn from(markup: &Self) -> Self {
        markup.clone()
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

#[cfg(feature = "maud")]
impl maud::Render for Html {
    fn render_to(&self, buffer: &mut String) {
        buffer.push_str(&self.0);
    }
}
