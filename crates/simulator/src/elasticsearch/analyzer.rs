//! The standard analyzer: the word boundaries of Unicode's annex 29, then lower case.
//!
//! The lines are ASCII, for which the rules here are complete. Other characters occur only in
//! queries, where it matters only whether they make a word.

use std::borrow::Cow;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Class {
    Letter,
    Digit,
    Underscore,
    /// An ideograph or an emoji, which is a word by itself.
    Symbol,
    Other,
}

fn classify(letter: char) -> Class {
    match letter {
        '0'..='9' => Class::Digit,
        '_' => Class::Underscore,
        '\u{2600}'..='\u{27bf}' | '\u{3040}'..='\u{9fff}' | '\u{1f000}'.. => Class::Symbol,
        _ if letter.is_alphabetic() => Class::Letter,
        _ => Class::Other,
    }
}

/// Whether punctuation stays inside a word, as in `core.events` and `1,000`.
fn joins(before: Class, mark: char, after: Class) -> bool {
    match (before, after) {
        (Class::Letter, Class::Letter) => matches!(mark, '.' | '\'' | ':'),
        (Class::Digit, Class::Digit) => matches!(mark, '.' | '\'' | ',' | ';'),
        _ => false,
    }
}

/// The length in bytes of the word at the start of `text`, or else of its first character.
fn measure_word(text: &str) -> usize {
    let mut letters = text.char_indices().peekable();
    let mut previous = Class::Other;
    while let Some((position, letter)) = letters.next() {
        let class = classify(letter);
        let is_inside = match class {
            Class::Letter | Class::Digit | Class::Underscore => true,
            Class::Symbol => false,
            Class::Other => {
                letters.peek().is_some_and(|(_, next)| joins(previous, letter, classify(*next)))
            }
        };
        if !is_inside {
            return if position == 0 { letter.len_utf8() } else { position };
        }
        previous = class;
    }
    text.len()
}

/// Splits text into terms.
pub fn analyze(mut text: &str) -> impl Iterator<Item = Cow<'_, str>> {
    let pieces = std::iter::from_fn(move || {
        let (piece, rest) = text.split_at_checked(measure_word(text))?;
        text = rest;
        (!piece.is_empty()).then_some(piece)
    });
    let is_content = |letter| !matches!(classify(letter), Class::Underscore | Class::Other);
    pieces.filter(move |piece| piece.chars().any(is_content)).map(|word| {
        if word.chars().any(char::is_uppercase) { word.to_lowercase().into() } else { word.into() }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The example in Elasticsearch's reference of the standard analyzer.
    #[test]
    fn a_sentence_is_split_as_documented() {
        let terms: Vec<_> =
            analyze("The 2 QUICK Brown-Foxes jumped over the lazy dog's bone.").collect();
        assert_eq!(terms.join(" "), "the 2 quick brown foxes jumped over the lazy dog's bone");
    }
}
