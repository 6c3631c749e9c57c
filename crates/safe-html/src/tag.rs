//! Builds an element whose attributes are known only as it is drawn.

use crate::{Html, escape_html};
use std::fmt::Display;

/// An element that has no content yet. Its names are static, so that none can come from a user.
#[must_use]
pub struct Tag {
    name: &'static str,
    attributes: String,
}

pub fn tag(name: &'static str) -> Tag {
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
