//! Search documents and scopes, shared by both databases.

use crate::sql::{Statement, replace_nul};
use crate::{StoreError, rows};
use ledger::id::LedgerId;
use ledger::model::event::Event;
use ledger::replay::apply::Content;
use ledger_format::{Record, decode};
use std::collections::BTreeMap;

/// The ledgers that a search covers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SearchScope {
    Only(Vec<LedgerId>),
    Except(Vec<LedgerId>),
}

impl SearchScope {
    pub(crate) fn contains(&self, ledger: &LedgerId) -> bool {
        match self {
            Self::Only(listed) => listed.contains(ledger),
            Self::Except(listed) => !listed.contains(ledger),
        }
    }

    /// Binds two parameters: the listed ledgers, and whether a match must be among them.
    pub(crate) fn bind_to(&self, statement: Statement) -> Statement {
        let (Self::Only(listed) | Self::Except(listed)) = self;
        let ids: Vec<String> = listed.iter().map(|ledger| ledger.0.clone()).collect();
        statement.bind(ids).bind(matches!(self, Self::Only(_)))
    }
}

/// The searchable text of an event.
#[derive(PartialEq, Eq)]
pub(crate) struct Document {
    pub seq: i64,
    /// Empty for the incident itself.
    pub item: String,
    pub text: String,
}

pub(crate) fn extract_documents(records: &[Record]) -> Result<Vec<Document>, StoreError> {
    let mut documents = Vec::new();
    for record in records {
        if let Content::Event(event) = decode::<Event>(record).event
            && let Some(found) = ledger::model::search::extract_document(&event)
        {
            documents.push(Document {
                seq: rows::to_column(record.seq)?,
                item: found.thing.map(|id| id.to_string()).unwrap_or_default(),
                text: replace_nul(&found.text),
            });
        }
    }
    Ok(documents)
}

/// Counts missing, outdated and orphaned rows in the search index.
pub(crate) fn count_index_errors(
    expected: &[Document],
    indexed: Vec<(i64, String, String)>,
) -> u64 {
    let mut missing: BTreeMap<_, _> = expected.iter().map(|each| (each.seq, each)).collect();
    let mut wrong = 0;
    for (seq, item, text) in indexed {
        wrong += u64::from(missing.remove(&seq) != Some(&Document { seq, item, text }));
    }
    wrong + missing.len() as u64
}

/// Whether a trigram index can find the word.
pub(crate) fn is_indexed(word: &str) -> bool {
    word.chars().count() >= 3
}

/// Folds case one character at a time, as SQLite's index does. Going through upper case unifies
/// letters with two lower-case forms, such as σ and ς.
pub(crate) fn fold_case(letter: char) -> char {
    map_case(to_upper_case(letter), char::to_lowercase)
}

pub(crate) fn to_upper_case(letter: char) -> char {
    // The dotless i is a letter of its own, although its upper case is I.
    if letter == 'ı' { letter } else { map_case(letter, char::to_uppercase) }
}

/// Keeps letters that map to several, such as ß.
fn map_case<I: Iterator<Item = char>>(letter: char, map: fn(char) -> I) -> char {
    let mut mapped = map(letter);
    mapped.next().filter(|_| mapped.next().is_none()).unwrap_or(letter)
}
