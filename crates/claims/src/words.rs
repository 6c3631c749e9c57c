//! Reduces sentences, series names and log lines to words that can be compared.
//!
//! A word's *normal form* is in lower case and has no ending such as `-ing`, `-ed`, `-er`, `-s` or
//! `-e`. Synonyms for statistics become one word, and words such as `the` are dropped. For example,
//! `The average of waiting requests` gives `mean`, `wait` and `request`, as `avg(waitersRequest)`
//! does.

pub const MEAN: &str = "mean";
pub const MEDIAN: &str = "median";
pub(crate) const HIGHEST: &str = "max";
pub(crate) const LOWEST: &str = "min";

/// Longer ones are hashes or encoded data.
const MAX_WORD_BYTES: usize = 40;
/// In a log line, a word with more digits is probably an ID, which would make the line unique.
pub const MAX_DIGITS_IN_LINE_WORD: usize = 2;
/// A longer number in a path is an ID too.
const MAX_RESOURCE_DIGITS: usize = 3;
/// An ending stays if less than this would remain, so that `used` does not become `us`.
const MIN_STEM_BYTES: usize = 3;

/// Each rank, and the quantile by which metrics label it.
const PERCENTILES: [(&str, &str); 7] = [
    ("50", "0.5"),
    ("75", "0.75"),
    ("90", "0.9"),
    ("95", "0.95"),
    ("98", "0.98"),
    ("99", "0.99"),
    ("99.9", "0.999"),
];

/// Whether numbers that stand alone are words. They name brokers and statuses, but would make
/// every log line unique.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Numerals {
    Keep,
    Skip,
}

/// Visits each word in its normal form. `web-3`, `web 3` and `web="3"` all give `web3`.
///
/// With [`Numerals::Skip`], no word depends on text beyond a space, so callers may split there.
pub fn visit_words(text: &str, numerals: Numerals, visit: &mut dyn FnMut(&str)) {
    let is_separator = |letter: char| !letter.is_alphanumeric() && !matches!(letter, '-' | '.');
    let mut word = String::new();
    let mut previous = "";
    let mut is_in_path = false;
    for part in text.split_inclusive(is_separator) {
        let token = part.trim_end_matches(is_separator).trim_matches(['-', '.']);
        let follows_slash = std::mem::replace(&mut is_in_path, part.ends_with('/'));
        let digits = token.bytes().filter(u8::is_ascii_digit).count();
        let is_numeral = token.starts_with(|letter: char| letter.is_ascii_digit());
        // A short number in a path, as in `/events/105`, is worth keeping.
        let is_resource = follows_slash
            && digits == token.len()
            && digits <= MAX_RESOURCE_DIGITS
            && previous.ends_with(char::is_alphabetic);
        // The opening quote of a label's value does not part it from the label.
        if part == "\"" {
            continue;
        }
        let may_vary = (is_numeral || digits > MAX_DIGITS_IN_LINE_WORD) && !is_resource;
        if token.is_empty() || (numerals == Numerals::Skip && may_vary) {
            previous = "";
            continue;
        }
        // Joins some parts into one word, and visits that.
        let mut emit = |parts: &[&str]| {
            word.clear();
            word.extend(parts.iter().copied());
            if word.is_ascii() {
                word.make_ascii_lowercase();
            } else {
                word = word.chars().flat_map(char::to_lowercase).collect();
            }
            normalize(&word).into_iter().for_each(&mut *visit);
        };
        if digits > 0
            && let Some(rank) = find_percentile(token)
        {
            emit(&["p", rank]);
        } else if is_numeral {
            emit(&[token]);
            if previous.ends_with(char::is_alphabetic) {
                emit(&[previous, token]);
            }
        } else {
            if digits > 0 && token.contains('-') {
                emit(&strip_domain(token).split('-').collect::<Vec<_>>());
            }
            let parts = token.split(['-', '.']).flat_map(split_camel_case);
            parts
                .filter(|part| part.starts_with(char::is_alphabetic))
                .for_each(|part| emit(&[part]));
        }
        previous = token;
    }
}

/// `web-1` for `web-1.example.com`. An IP address or a version stays whole.
pub fn strip_domain(name: &str) -> &str {
    match name.split_once('.') {
        Some((host, domain)) if domain.starts_with(char::is_alphabetic) => host,
        _ => name,
    }
}

pub fn split_camel_case(mut text: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        let is_border = |pair: &[u8]| matches!(pair, [b'a'..=b'z', b'A'..=b'Z']);
        let end =
            text.as_bytes().windows(2).position(is_border).map_or(text.len(), |last| last + 1);
        let (part, rest) = text.split_at_checked(end)?;
        text = rest;
        if part.is_empty() { None } else { Some(part) }
    })
}

/// The rank in `p99`, `99th`, `99.0` or `0.99`.
fn find_percentile(token: &str) -> Option<&'static str> {
    let written = (token.strip_prefix(['p', 'P']))
        .or_else(|| token.strip_suffix(".0"))
        .or_else(|| Some(token.split_once("th")?.0));
    let known = PERCENTILES
        .iter()
        .find(|(rank, share)| written == Some(rank) || token.trim_end_matches('0') == *share);
    known.map(|(rank, _)| *rank)
}

/// Unifies synonyms and endings. `None` for a word that names nothing.
fn normalize(word: &str) -> Option<&str> {
    Some(match word {
        "a" | "an" | "and" | "are" | "as" | "at" | "be" | "but" | "for" | "from" | "had"
        | "has" | "in" | "is" | "it" | "its" | "not" | "of" | "on" | "or" | "s" | "that"
        | "the" | "this" | "to" | "was" | "were" | "with" => return None,
        _ if word.len() > MAX_WORD_BYTES => return None,
        "avg" | "average" | "averaged" | "averages" | "averaging" => MEAN,
        "p50" => MEDIAN,
        "maximum" | "peak" | "peaked" | "peaking" | "peaks" | "highest" | "slowest" | "longest"
        | "largest" | "worst" | "topped" => HIGHEST,
        "minimum" | "lowest" | "fastest" | "shortest" | "smallest" | "bottomed" => LOWEST,
        _ => {
            let stems = ["ing", "ers", "ed", "es", "er", "s", "e"].into_iter();
            let mut stems = stems.filter_map(|ending| word.strip_suffix(ending));
            stems.find(|stem| stem.len() >= MIN_STEM_BYTES).unwrap_or(word)
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn list(text: &str, numerals: Numerals) -> Vec<String> {
        let mut words = Vec::new();
        visit_words(text, numerals, &mut |word| words.push(word.to_owned()));
        words
    }

    #[test]
    fn prose_and_labels_give_the_same_words() {
        for (prose, label) in [
            ("on broker 22", r#"{broker="22"}"#),
            ("the 99th", "0.99"),
            ("waiting requests", "waitersRequest"),
            ("504s", "504"),
            ("web-3 example", "web-3.example"),
        ] {
            assert_eq!(list(prose, Numerals::Keep), list(label, Numerals::Keep));
        }
    }

    #[test]
    fn a_log_line_has_the_words_of_its_pieces() {
        let line = r#"ÜBER web 3 /cart/7 a/ 8 "9" db-2"#;
        let pieces = line.split_inclusive(' ').flat_map(|piece| list(piece, Numerals::Skip));
        let expected = ["üb", "web", "cart", "7", "cart7", "db2", "db"];
        assert_eq!(pieces.collect::<Vec<_>>(), expected);
        assert_eq!(list(line, Numerals::Skip), expected);
    }

    #[test]
    fn a_log_line_loses_what_varies() {
        assert_eq!(list("12:00 web-3 lost 9f31c0 b10052", Numerals::Skip), ["web3", "web", "lost"]);
    }
}
