//! How `format_html!` writes a value.

use crate::{Html, escape_html};
use std::fmt::{self, Display, Formatter};

/// A value that can fill a placeholder: [`Html`], or anything that is displayed as text.
pub trait Insert {
    fn insert(&self) -> Inserted<'_>;
}

pub enum Inserted<'a> {
    Markup(&'a Html),
    Text(&'a dyn Display),
}

impl<Text: Display> Insert for Text {
    fn insert(&self) -> Inserted<'_> {
        Inserted::Text(self)
    }
}

impl Insert for Html {
    fn insert(&self) -> Inserted<'_> {
        Inserted::Markup(self)
    }
}

impl Insert for &Html {
    fn insert(&self) -> Inserted<'_> {
        Inserted::Markup(self)
    }
}

impl Display for Inserted<'_> {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        let text = match (self, formatter.precision()) {
            (Self::Markup(markup), _) => return formatter.write_str(markup.as_str()),
            (Self::Text(value), Some(precision)) => format!("{value:.precision$}"),
            (Self::Text(value), None) => value.to_string(),
        };
        formatter.write_str(&escape_html(&text))
    }
}
