//! Finds times such as "yesterday", and images that a report cannot show.

use ledger::model::authoring::{SectionEdits, SectionKey};
use ledger::text::document::{Footnotes, convert_document};
use ledger::text::tokens::{Element, Token, tokenize};
use serde::{Deserialize, Serialize};

const RELATIVE_TIMES: [&str; 10] = [
    "yesterday",
    "today",
    "tomorrow",
    "last night",
    "this morning",
    "tonight",
    "an hour ago",
    "recently",
    "just now",
    "minutes ago",
];

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum WordingFault {
    RelativeTime(String),
    /// Holds the address of the image.
    MissingImage(String),
}

impl WordingFault {
    /// The rest of a sentence that starts with the name of the text.
    pub fn describe(&self) -> String {
        match self {
            Self::RelativeTime(words) => {
                format!("says \"{words}\", which depends on when it is read")
            }
            Self::MissingImage(address) => format!(
                "has the image \"{address}\", which must be uploaded and inserted as a figure"
            ),
        }
    }
}

pub(crate) fn check_typed_section(section: &SectionEdits) -> Vec<WordingFault> {
    // Key figures are not sentences.
    if section.key.as_str() == SectionKey::KEY_FIGURES {
        return Vec::new();
    }
    let text = section.text.as_deref().unwrap_or_default();
    let mut faults: Vec<_> = list_relative_times(text).map(WordingFault::RelativeTime).collect();
    let images = convert_document(text, &Footnotes::default()).missing_images;
    faults.extend(images.into_iter().map(WordingFault::MissingImage));
    faults.dedup();
    faults
}

/// Each expression once.
pub(super) fn list_relative_times(text: &str) -> impl Iterator<Item = String> {
    let prose = extract_prose(text).to_lowercase();
    let is_used = move |words: &&str| {
        prose.match_indices(*words).any(|(at, _)| is_word(&prose, at, words.len()))
    };
    RELATIVE_TIMES.into_iter().filter(is_used).map(str::to_owned)
}

fn is_word(text: &str, at: usize, length: usize) -> bool {
    let before = text.get(..at).and_then(|before| before.chars().next_back());
    let after = text.get(at + length..).and_then(|after| after.chars().next());
    !before.is_some_and(char::is_alphanumeric) && !after.is_some_and(char::is_alphanumeric)
}

/// Returns one line per paragraph and list item, without code and tables.
fn extract_prose(source: &str) -> String {
    let mut prose = String::new();
    let mut table_start = 0;
    for token in tokenize(source) {
        match token {
            Token::Text(text) | Token::Mention(text) => prose.push_str(&text),
            Token::Code(_) | Token::Citation(_) | Token::LineBreak => prose.push(' '),
            Token::Start(Element::Table) => table_start = prose.len(),
            Token::End(Element::Table) => prose.truncate(table_start),
            Token::Start(element) if !element.is_inline() => prose.push('\n'),
            _ => {}
        }
    }
    prose
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_relative_time_is_reported_once_and_only_as_a_word_of_prose() {
        let list = |text| list_relative_times(text).collect::<Vec<_>>();
        assert_eq!(list("It broke yesterday. Yesterday was calm."), ["yesterday"]);
        assert_eq!(list("The todays of this text, and `date -d today`."), [""; 0]);
    }
}
