//! Cuts a result down to the part that is shown beneath a claim.
//!
//! All lines that the author picked are shown. Of a result that is cited whole, `chooser` takes those
//! that hold the claim's numbers and distinctive words. If none does, a result that fits is shown
//! whole, and of any other only the size is given. A *quote* chooses nothing: it has the picked lines,
//! or the start of a text, in order and up to a limit of its own.
//!
//! For example, `705 requests timed out after 4000 ms` cites 100 log lines. The excerpt is the first
//! line that says `did not answer within 4000 ms`, with the count of those like it.

mod chooser;
mod code;
mod git;
mod logs;
mod tables;
pub(crate) mod terms;
mod text;

pub use crate::framework::excerpts::terms::ClaimTerms;
pub use git::excerpt_git;
pub(crate) use logs::is_context_field;
pub use logs::{excerpt_hits, excerpt_log_file, repeats_field};
pub(crate) use tables::crop_table;
pub use tables::excerpt_table;
pub use text::{excerpt_list, excerpt_rows, excerpt_text_file};

use evidence::display::{format_count, format_grouped};
use evidence::time::Micros;
use views::proof::ProofContent;

/// What decides the lines of one piece of evidence.
#[derive(Clone, Debug)]
pub struct Selection {
    terms: ClaimTerms,
    /// Sorted. Empty if the whole result is cited.
    picked: Vec<u32>,
    at: Option<Micros>,
    incident_start: Option<Micros>,
    /// The most lines of a quote. `None` if the lines are chosen.
    quoted_lines: Option<usize>,
}

impl Selection {
    /// Among lines that fit equally well, the one nearest to `at` is shown, or else the earliest.
    pub fn new(terms: ClaimTerms, picked: &[u32], at: Option<Micros>) -> Self {
        let mut picked = picked.to_vec();
        picked.sort_unstable();
        picked.dedup();
        Self { terms, picked, incident_start: None, at, quoted_lines: None }
    }

    /// Asks for a quote of up to `limit` lines.
    #[must_use]
    pub fn quote(self, limit: usize) -> Self {
        Self { quoted_lines: Some(limit), ..self }
    }

    /// A table then gives the date of times that are from another day.
    #[must_use]
    pub fn with_incident_start(self, start: Micros) -> Self {
        Self { incident_start: Some(start), ..self }
    }

    pub fn terms(&self) -> &ClaimTerms {
        &self.terms
    }

    pub fn picked(&self) -> &[u32] {
        &self.picked
    }

    pub fn is_whole(&self) -> bool {
        self.picked.is_empty()
    }

    fn is_picked(&self, number: u32) -> bool {
        self.picked.binary_search(&number).is_ok()
    }

    fn is_quote(&self) -> bool {
        self.quoted_lines.is_some()
    }

    /// Only a quote has a limit.
    fn keep_picked<T>(&self, mut picked: Vec<T>) -> Vec<T> {
        picked.truncate(self.quoted_lines.unwrap_or(usize::MAX));
        picked
    }
}

/// A proof that still lacks its evidence, and usually its title.
#[derive(Clone, Debug)]
pub struct Excerpt {
    /// Set if the result says more than its query, as a commit's subject does.
    pub title: Option<String>,
    /// The name of the file, if all lines are from one of a repository or a diff.
    file: String,
    pub detail: String,
    pub content: ProofContent,
}

impl Excerpt {
    pub fn new(detail: String, content: ProofContent) -> Self {
        Self { title: None, file: String::new(), detail, content }
    }

    /// The detail, after the name of the file unless `title` has that.
    pub fn describe(&self, title: &str) -> String {
        let file = if title.contains(&self.file) { "" } else { &self.file };
        join_details([file.to_owned(), self.detail.clone()])
    }

    /// Says that its counts are those of a result that the source cut short.
    pub fn mark_truncated(&mut self) {
        let detail = std::mem::take(&mut self.detail);
        self.detail = join_details([detail, "truncated result".to_owned()]);
    }

    fn without_match(size: String) -> Self {
        Self::new(size, ProofContent::NoMatchingLines)
    }
}

/// Such as `1,476 lines`.
fn describe_count(count: usize, noun: &str) -> String {
    format_count(format_grouped(count as u64), noun)
}

/// Such as `3 of 12 cited lines`. Empty if all are shown.
fn describe_part(shown: usize, all: usize, noun: &str) -> String {
    if shown < all { format!("{shown} of {}", describe_count(all, noun)) } else { String::new() }
}

fn join_details<const N: usize>(parts: [String; N]) -> String {
    let parts: Vec<String> = parts.into_iter().filter(|part| !part.is_empty()).collect();
    parts.join(", ")
}
