//! Finds the sentences that state a number without a source, or a time such as "yesterday".

use super::Lint;
use ledger::id::AnyId;
use ledger::model::authoring::{SectionEdits, SectionKey};
use ledger::model::event::{CitationKind, Cite};
use ledger::model::publication::Place;
use ledger::model::state::State;
use ledger::rules::drafts::list_quotes;
use ledger::text::document::{Footnotes, convert_document};
use ledger::text::tokens::{Element, Token, tokenize};
use ledger::text::{citations, code_span, one_line};
use serde::{Deserialize, Serialize};

const MAX_SENTENCE_CHARS: usize = 160;

/// A number after one of these words is a name.
const NUMBERED_NOUNS: [&str; 6] = ["broker", "build", "http", "release", "sev", "version"];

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
    /// Holds the start of the sentence.
    UncitedNumber(String),
    RelativeTime(String),
    /// Holds the address of the image.
    MissingImage(String),
}

impl WordingFault {
    /// The rest of a sentence that starts with the name of the text.
    pub fn describe(&self) -> String {
        match self {
            Self::UncitedNumber(sentence) => {
                format!("states a number without citing evidence: \"{sentence}\"")
            }
            Self::RelativeTime(words) => {
                format!("says \"{words}\", which depends on when it is read")
            }
            Self::MissingImage(address) => format!(
                "has the image \"{address}\", which must be uploaded and inserted as a figure"
            ),
        }
    }

    pub(super) fn into_lint(self, place: Place) -> Option<Lint> {
        match self {
            Self::UncitedNumber(sentence) => Some(Lint::UncitedNumber { place, sentence }),
            Self::RelativeTime(words) => Some(Lint::RelativeTime { place, words }),
            // Only a typed section has this fault, and no place names such a section.
            Self::MissingImage(_) => None,
        }
    }

    pub(super) fn is_about_number(&self) -> bool {
        matches!(self, Self::UncitedNumber(_))
    }
}

pub(crate) fn check_typed_section(state: &State, section: &SectionEdits) -> Vec<WordingFault> {
    // Key figures are not sentences, and most are durations that Inquest computed.
    if section.key.as_str() == SectionKey::KEY_FIGURES {
        return Vec::new();
    }
    let text = section.text.as_deref().unwrap_or_default();
    let to_cite = |(id, line)| Cite { id, line, how: CitationKind::RestsOn };
    let mut faults =
        check_own_words(state, text, &citations(text).into_iter().map(to_cite).collect::<Vec<_>>());
    let images = convert_document(text, &Footnotes::default()).missing_images;
    faults.extend(images.into_iter().map(WordingFault::MissingImage));
    faults.dedup();
    faults
}

/// A passage that is quoted from a cited item, as in a draft, has that item as its source.
pub(super) fn check_own_words(state: &State, text: &str, cites: &[Cite]) -> Vec<WordingFault> {
    let mut own_words = text.to_owned();
    for quote in list_quotes(state, cites) {
        own_words = own_words.replace(&quote, "…");
    }
    let mut faults = check_text(text);
    if own_words != text && !check_text(&own_words).iter().any(WordingFault::is_about_number) {
        faults.retain(|fault| !fault.is_about_number());
    }
    faults
}

/// Checks each sentence for uncited numbers and relative times.
fn check_text(text: &str) -> Vec<WordingFault> {
    extract_prose(text).lines().flat_map(check_paragraph).collect()
}

fn cites_source(text: &str) -> bool {
    citations(text).iter().any(|(id, _)| matches!(id, AnyId::EvidenceId(_) | AnyId::FindingId(_)))
}

/// Citations that stand alone after the last sentence cover the whole paragraph.
fn check_paragraph(paragraph: &str) -> Vec<WordingFault> {
    let mut faults = Vec::new();
    let sentences = split_sentences(paragraph);
    let is_covered = sentences
        .last()
        .is_some_and(|last| !last.contains(char::is_lowercase) && cites_source(last));
    for sentence in sentences {
        let has_digit = sentence.contains(|letter: char| letter.is_ascii_digit());
        if has_digit && !is_covered && !cites_source(&sentence) && contains_number(&sentence) {
            faults.push(WordingFault::UncitedNumber(one_line(&sentence, MAX_SENTENCE_CHARS)));
        }
        let lower = sentence.to_lowercase();
        let relative = RELATIVE_TIMES.iter().find(|words| {
            lower.match_indices(**words).any(|(at, _)| is_word(&lower, at, words.len()))
        });
        faults.extend(relative.map(|words| WordingFault::RelativeTime((*words).to_owned())));
    }
    faults
}

fn is_word(text: &str, at: usize, length: usize) -> bool {
    let before = text.get(..at).and_then(|before| before.chars().next_back());
    let after = text.get(at + length..).and_then(|after| after.chars().next());
    !before.is_some_and(char::is_alphanumeric) && !after.is_some_and(char::is_alphanumeric)
}

/// Returns one line per paragraph and list item, without code blocks and tables.
fn extract_prose(source: &str) -> String {
    let mut prose = String::new();
    let mut table_start = 0;
    for token in tokenize(source) {
        match token {
            Token::Text(text) | Token::Mention(text) => prose.push_str(&text),
            Token::Code(code) => prose.push_str(&code_span(&code)),
            Token::Citation(citation) => prose.push_str(&citation.to_string()),
            Token::LineBreak => prose.push(' '),
            Token::Start(Element::Table) => table_start = prose.len(),
            Token::End(Element::Table) => prose.truncate(table_start),
            Token::Start(element) if !element.is_inline() => prose.push('\n'),
            _ => {}
        }
    }
    prose
}

/// A period between digits or before a lowercase letter does not end a sentence.
fn split_sentences(text: &str) -> Vec<String> {
    let mut sentences = Vec::new();
    let characters: Vec<char> = text.chars().collect();
    let mut sentence = String::new();
    for (index, character) in characters.iter().enumerate() {
        sentence.push(*character);
        let ends = matches!(character, '.' | '!' | '?')
            && characters.get(index + 1).is_none_or(|next| next.is_whitespace())
            && characters.get(index + 2).is_none_or(|next| !next.is_lowercase());
        if ends {
            sentences.push(std::mem::take(&mut sentence));
        }
    }
    sentences.push(sentence);
    sentences.retain(|sentence| !sentence.trim().is_empty());
    sentences
}

/// Whether the sentence contains a number other than a time, date, version, ID or code.
fn contains_number(sentence: &str) -> bool {
    let mut outside = String::new();
    for (index, part) in sentence.split('`').enumerate() {
        outside.push_str(if index % 2 == 0 { part } else { " " });
    }
    let words: Vec<&str> = outside
        .split_whitespace()
        .map(|word| word.trim_matches(|character: char| "(),;:.!?\"'".contains(character)))
        .collect();
    words.iter().enumerate().any(|(index, word)| {
        let neighbours =
            [index.checked_sub(1).and_then(|before| words.get(before)), words.get(index + 1)];
        // "2 to 10 September", "3 and 4 May".
        let begins_days =
            words.get(index + 1).is_some_and(|next| ["to", "and", "or"].contains(next))
                && words.get(index + 3).is_some_and(|next| is_month(next));
        let beside_month =
            begins_days || neighbours.into_iter().flatten().any(|next| is_month(next));
        let [before, after] = neighbours.map(|word| word.unwrap_or(&"").to_lowercase());
        let is_name = NUMBERED_NOUNS.contains(&before.as_str()) || is_status(&before, word, &after);
        !is_name
            && word.starts_with(|first: char| first.is_ascii_digit())
            && !beside_month
            && !is_time_or_version(word)
            && !is_month(word)
    })
}

/// Distinguishes `answers 504` from `returned 500 rows`.
fn is_status(before: &str, word: &str, after: &str) -> bool {
    const VERBS: [&str; 6] = ["answer", "answered", "answers", "return", "returned", "returns"];
    let is_counted = after == "of" || (after.len() > 3 && after.ends_with('s'));
    matches!(word.parse(), Ok(400..=599_u16))
        && (before == "status" || VERBS.contains(&before) && !is_counted)
}

fn is_month(word: &str) -> bool {
    const MONTHS: [&str; 12] = [
        "january",
        "february",
        "march",
        "april",
        "may",
        "june",
        "july",
        "august",
        "september",
        "october",
        "november",
        "december",
    ];
    let word = word.to_lowercase();
    word.len() >= 3 && MONTHS.iter().any(|month| month.starts_with(&word))
}

/// Matches `17:41`, `2026-09-10`, `3.7.0` and `2.x`.
fn is_time_or_version(word: &str) -> bool {
    let digits_between = |separator: char| {
        word.contains(separator)
            && word
                .split(separator)
                .all(|part| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit()))
    };
    let dots = word.matches('.').count();
    digits_between(':')
        || word.matches('-').count() == 2 && digits_between('-')
        || dots == 2 && digits_between('.')
        || word.ends_with(".x")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn count_lints(text: &str) -> usize {
        check_text(text).len()
    }

    #[test]
    fn a_status_code_needs_no_citation() {
        assert_eq!(count_lints("The gateway answers 504. Its status 502 is rare."), 0);
        assert_eq!(count_lints("It returned 500 rows. We lost 504. It answered 40."), 3);
    }

    #[test]
    fn a_number_needs_a_citation_in_its_own_sentence() {
        assert_eq!(count_lints("Consumers were 2 to 40 hours behind (E-8)."), 0);
        assert_eq!(
            count_lints("Consumers were 2 to 40 hours behind. It was seen at once (E-8)."),
            1
        );
    }

    #[test]
    fn closing_citations_cover_their_paragraph_only() {
        assert_eq!(count_lints("It took 40 hours. Then 2 failed. E-8 F-4\n\nNow 3 fail."), 1);
    }

    #[test]
    fn citing_a_hypothesis_does_not_support_a_number() {
        assert_eq!(count_lints("It is 2.8 times as fast (H-4)."), 1);
    }

    #[test]
    fn times_dates_versions_and_code_need_no_citation() {
        for text in [
            "At 17:41 they stopped.",
            "Since 2 September it fails.",
            "From 2 to 10 September 2026 it failed.",
            "On 2026-09-10.",
            "Release 4.12 returns HTTP 500.",
            "With 3.7.0 and 2.x alike.",
            "`num.io.threads=36`",
            "1. Restart\n2. Watch\n```\nKilled. Exit 137\n```",
        ] {
            assert_eq!(count_lints(text), 0, "{text}");
        }
    }

    #[test]
    fn a_decimal_point_does_not_end_a_sentence() {
        assert_eq!(
            split_sentences("It rose 2.8 times (F-27). Then it fell."),
            ["It rose 2.8 times (F-27).", " Then it fell."]
        );
    }

    #[test]
    fn each_item_of_a_list_is_a_sentence_of_its_own() {
        assert_eq!(count_lints("Known:\n- 36 handlers (E-1)\n- 500 places"), 1);
    }

    #[test]
    fn relative_times_are_reported() {
        assert_eq!(count_lints("It broke yesterday."), 1);
        assert_eq!(count_lints("The todays of this text."), 0);
    }
}
