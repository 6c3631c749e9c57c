//! Lines as plain text, which takes a model a fraction of the bytes of one JSON object per line.
//!
//! Each row starts with the number that cites it, and its further lines are indented, so that a
//! source's text cannot pose as another row. For example, part of a diff:
//!
//! ```text
//! 2: file cart/VERSION
//! 3: @@ -1 +1 @@
//! 4: -2.13.0
//! 5: +2.13.1
//! ```

use super::citations::Citer;
use super::data::{DataPage, Paged};
use crate::paging::Pager;
use evidence::query::code::{LineKind, abbreviate, field};
use evidence::reading::Line;
use std::collections::BTreeSet;

/// The rows that fit, each with the key that continues at it.
pub(super) fn fill_text(
    rows: impl Iterator<Item = (u64, String)>,
    citer: Citer,
    pager: Pager,
) -> Paged {
    let cite_as = citer.describe();
    let (rows, cursor) = pager.without_default_limit().reserve(&cite_as).fill(rows);
    (DataPage { text: Some(rows.join("\n")), cite_as, ..DataPage::default() }, cursor)
}

pub(super) fn write_row(number: u32, text: &str) -> String {
    format!("{number}: {}", text.replace('\n', "\n  "))
}

/// For a line that has no fields.
pub(super) fn write_line(line: &Line) -> String {
    match line.at {
        Some(at) => write_row(line.index, &format!("{} {}", at.rfc3339(), line.message)),
        None => write_row(line.index, &line.message),
    }
}

pub(super) fn write_code(lines: &[Line]) -> Vec<String> {
    let mut blamed_commits = BTreeSet::new();
    let mut rows = Vec::new();
    for line in lines {
        let message = &line.message;
        let text = match (LineKind::of(line), line.find_field(field::COMMIT)) {
            (LineKind::Commit, Some(hash)) => {
                let files = line.find_field(field::FILES).map(|files| format!(" [{files}]"));
                let commit = describe_commit(line, hash);
                format!("commit {commit}: {message}{}", files.unwrap_or_default())
            }
            (LineKind::Heading, _) => format!("file {message}"),
            // A blame names a commit where it changes, and the first time also describes it.
            (LineKind::Source, Some(hash)) if blamed_commits.insert(hash) => {
                let subject = line.find_field(field::SUBJECT).unwrap_or_default();
                format!("[{}: {subject}] {message}", describe_commit(line, hash))
            }
            (LineKind::Source, Some(hash)) => format!("[{}] {message}", abbreviate(hash)),
            (LineKind::Source, None) => locate_match(line) + message,
            _ => message.clone(),
        };
        rows.push(write_row(line.index, &text));
    }
    rows
}

/// Its hash, time, author and tags.
fn describe_commit(line: &Line, hash: &str) -> String {
    let mut parts = vec![abbreviate(hash).to_owned()];
    parts.extend(line.at.map(|at| at.rfc3339()));
    parts.extend(line.find_field(field::AUTHOR).map(str::to_owned));
    parts.extend(line.find_field(field::REFS).map(|refs| format!("({refs})")));
    parts.join(" ")
}

/// Empty for a line of a file, whose own number cites it.
fn locate_match(line: &Line) -> String {
    match (line.find_field(field::PATH), line.find_field(field::LINE)) {
        (Some(path), Some(number)) => format!("{path}:{number}: "),
        _ => String::new(),
    }
}
