//! Source code as evidence.
//!
//! A query of a code source yields [`Line`]s, so it is cited, searched and exported like a log. The
//! lines of a file keep their own numbers as [`Line::index`]. [`Line::origin`] is the commit and the
//! path, and the [`field`]s say what a line is.
//!
//! Links from deploys, stack frames and code references need three queries in a language with
//! [`View::Code`](crate::query::connector::View::Code): `log A...B`, `show COMMIT` and that of
//! [`format_file_query`].

mod revision;

pub use crate::logs::stack_trace::location::{Frame, find_frame};
pub use revision::{find_revision, name_release};

use crate::reading::Line;

/// The names of a line's fields.
pub mod field {
    /// The hash of a commit, or of the one that last changed a blamed line.
    pub const COMMIT: &str = "commit";
    pub const AUTHOR: &str = "author";
    /// The subject of a blamed line's commit.
    pub const SUBJECT: &str = "subject";
    /// The tags and branches at a commit.
    pub const REFS: &str = "refs";
    /// In `log A...B`, which of the two has a commit.
    pub const SIDE: &str = "side";
    /// The [`SIDE`] of a commit that only A has.
    pub const LEFT_SIDE: &str = "left";
    /// The [`SIDE`] of a commit that only B has.
    pub const RIGHT_SIDE: &str = "right";
    /// The paths that a commit changed.
    pub const FILES: &str = "files";
    /// The path, on the heading of a file's diff and on each match of a search.
    pub const PATH: &str = "path";
    /// The number in the file, outside a diff.
    pub const LINE: &str = "line";
    /// The number before a change.
    pub const OLD: &str = "old";
    /// The number after a change.
    pub const NEW: &str = "new";
    /// The page at the host, on a commit and on the first line of each file.
    pub const URL: &str = "url";
}

/// What a line of a code result shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineKind {
    Commit,
    /// Starts the diff of a file.
    Heading,
    Hunk,
    Added,
    Removed,
    Unchanged,
    /// A line of a file, outside a diff.
    Source,
    /// A commit message, a list of files or a note from git.
    Text,
}

impl LineKind {
    pub fn of(line: &Line) -> Self {
        let has = |name| line.find_field(name).is_some();
        match (has(field::OLD), has(field::NEW)) {
            (true, true) => Self::Unchanged,
            (true, false) => Self::Removed,
            (false, true) => Self::Added,
            _ if has(field::LINE) => Self::Source,
            _ if has(field::COMMIT) => Self::Commit,
            _ if has(field::PATH) => Self::Heading,
            _ if !line.origin.1.is_empty() && line.message.starts_with("@@") => Self::Hunk,
            _ => Self::Text,
        }
    }
}

impl Line {
    pub fn find_field(&self, name: &str) -> Option<&str> {
        self.fields.iter().find(|(own, _)| own == name).map(|(_, value)| value.as_str())
    }
}

/// Whether the text is a commit hash, whole or abbreviated.
pub fn is_hash(text: &str) -> bool {
    (7..=64).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Shortens a hash to a length that is unique even in a large repository.
pub fn abbreviate(hash: &str) -> &str {
    hash.get(..12).unwrap_or(hash)
}

/// Makes the text one word of a query.
pub fn quote(text: &str) -> String {
    let is_plain = |letter: char| letter.is_alphanumeric() || "-_./:@~^+,=*".contains(letter);
    if !text.is_empty() && text.chars().all(is_plain) {
        return text.to_owned();
    }
    format!("'{}'", text.replace('\'', r"'\''"))
}

/// The query for a file. One line is shown with those around it.
pub fn format_file_query(revision: &str, path: &str, lines: Option<(u32, u32)>) -> String {
    let lines = match lines {
        Some((first, last)) if first == last => format!(":{first}"),
        Some((first, last)) => format!(":{first}-{last}"),
        None => String::new(),
    };
    format!("show {}", quote(&format!("{revision}:{path}{lines}")))
}
