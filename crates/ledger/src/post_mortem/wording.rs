//! Tells whether a report has already said something, and joins typed texts without changing them.
//!
//! Texts are compared by their words in order, without case, punctuation, markup and citations. For
//! example, `**Root cause:** the disk is full (F-1).` includes `E-4:2 The disk is full`.

use super::format::{cite, single_line};
use super::report::ReportSection;
use crate::event::{CitationKind, Cite};
use crate::id::EvidenceId;
use crate::rules::evidence_behind;
use crate::state::State;
use crate::text::tokens::{Token, tokenize};
use crate::text::{citations, skip_cited_lines};

/// The words of some Markdown texts, one text per line, with a space on both sides of each word.
#[derive(Default)]
pub(super) struct Wording(String);

impl Wording {
    pub fn of(text: &str) -> Self {
        let mut words = String::from(" ");
        for token in tokenize(text) {
            let (Token::Text(text)
            | Token::Code(text)
            | Token::Mention(text)
            | Token::CodeBlock { code: text, .. }) = token
            else {
                continue;
            };
            let parts = text.split(|letter: char| !letter.is_alphanumeric());
            for word in parts.filter(|word| !word.is_empty()) {
                words.push_str(&word.to_lowercase());
                words.push(' ');
            }
        }
        Self(words)
    }

    pub fn of_sections(sections: &[ReportSection]) -> Self {
        let mut wording = Self::default();
        for text in sections.iter().flat_map(ReportSection::texts) {
            wording.add(&text.0);
        }
        wording
    }

    pub fn add(&mut self, text: &str) {
        self.0.push('\n');
        self.0.push_str(&Self::of(text).0);
    }

    /// A text without words is always included.
    pub fn includes(&self, text: &str) -> bool {
        let Self(words) = Self::of(text);
        words.trim().is_empty() || self.0.contains(&words)
    }
}

/// A typed text on one line, without the cited lines that it starts with.
pub(super) fn to_sentence(text: &str) -> String {
    single_line(skip_cited_lines(text))
}

/// Joins texts, with a full stop between two where the first has none.
pub(super) fn join_sentences(texts: impl IntoIterator<Item = String>) -> String {
    let mut joined = String::new();
    for text in texts.into_iter().filter(|text| !text.is_empty()) {
        if !joined.is_empty() {
            let is_ended = joined.ends_with(['.', '!', '?', ':', '…']);
            joined.push_str(if is_ended { " " } else { ". " });
        }
        joined.push_str(&text);
    }
    joined
}

/// Appends the `evidence` that `text` does not cite yet, directly or through a finding.
pub(super) fn cite_remaining(
    state: &State,
    text: &str,
    evidence: impl IntoIterator<Item = EvidenceId>,
) -> String {
    let to_cite = |(id, line)| Cite { id, line, how: CitationKind::RestsOn };
    let inline: Vec<Cite> = citations(text).into_iter().map(to_cite).collect();
    let mut cited = evidence_behind(state, &inline);
    let inline_count = cited.len();
    for id in evidence {
        if !cited.contains(&id) {
            cited.push(id);
        }
    }
    format!("{text}{}", cite(cited.into_iter().skip(inline_count))).trim_start().to_owned()
}

/// For example, `1 step` or `6 steps`.
pub(super) fn count_of(count: usize, singular: &str, plural: &str) -> String {
    format!("{count} {}", if count == 1 { singular } else { plural })
}
