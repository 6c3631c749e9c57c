//! Queries that the form writes from labelled inputs.

use crate::query::code::quote;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Template {
    pub label: String,
    /// The query. `{Path}` is the value of the input with that label, quoted as for a shell, and
    /// `{To=HEAD}` has a default. A part in square brackets is left out if a value in it is empty.
    pub pattern: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Input {
    pub label: String,
    pub placeholder: String,
    pub suggestions: Option<Suggestions>,
}

/// The names that an input offers, in a language with [`Completion::Code`](super::Completion::Code).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Suggestions {
    Revisions,
    Paths,
}

impl Template {
    pub fn new(label: &str, pattern: &str) -> Self {
        Self { label: label.into(), pattern: pattern.into() }
    }

    pub fn uses(&self, input: &Input) -> bool {
        self.pattern
            .split('{')
            .skip(1)
            .any(|rest| rest.split(['=', '}']).next() == Some(&input.label))
    }

    /// Writes the query. `read` returns the value of the input with a label.
    pub fn fill(&self, read: &dyn Fn(&str) -> String) -> String {
        let mut query = String::new();
        for (index, part) in self.pattern.split(['[', ']']).enumerate() {
            let (text, is_complete) = fill_part(part, read);
            if is_complete || index % 2 == 0 {
                query.push_str(if query.ends_with(' ') { text.trim_start() } else { &text });
            }
        }
        query.trim_end().to_owned()
    }
}

/// Also returns whether every input had a value.
fn fill_part(part: &str, read: &dyn Fn(&str) -> String) -> (String, bool) {
    let (mut text, mut is_complete) = (String::new(), true);
    for (index, piece) in part.split(['{', '}']).enumerate() {
        if index % 2 == 0 {
            text.push_str(piece);
            continue;
        }
        let (label, default) = piece.split_once('=').unwrap_or((piece, ""));
        let value = read(label);
        let value = if value.trim().is_empty() { default } else { value.trim() };
        is_complete &= !value.is_empty();
        text.push_str(&quote(value));
    }
    (text, is_complete)
}

impl Input {
    pub fn new(label: &str, placeholder: &str, suggestions: Option<Suggestions>) -> Self {
        Self { label: label.into(), placeholder: placeholder.into(), suggestions }
    }
}

impl Suggestions {
    pub const ALL: [Self; 2] = [Self::Revisions, Self::Paths];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Revisions => "revisions",
            Self::Paths => "paths",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn empty_inputs_are_left_out_or_get_their_default() {
        let fill = |pattern, path: &str| {
            let read = |label: &str| if label == "Path" { path } else { "" }.to_owned();
            Template::new("", pattern).fill(&read)
        };
        assert_eq!(fill("log [{From}..][{To}][ -- {Path}]", ""), "log");
        assert_eq!(fill("log [{From}..][{To}][ -- {Path}]", " src "), "log -- src");
        assert_eq!(fill("show {To=HEAD}:{Path}", "a [{b}]"), "show HEAD:'a [{b}]'");
        assert_eq!(fill("grep -e {Text} {To=HEAD}", ""), "grep -e '' HEAD");
    }
}
