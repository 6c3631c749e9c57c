//! Looks for a value inside longer terms. A keyword field is one term, and an analyzer keeps
//! `java.net.SocketTimeoutException` together, so a search for a part of either finds nothing.
//!
//! These clauses scan all terms of a field.

use super::alternatives::{Alternative, DEFAULT_IGNORE_ABOVE, Fault};
use super::condition::{Condition, Dialect, Operator, escape};
use crate::query_diagnosis::Cause;
use serde_json::{Value, json};

/// A longer pattern can exceed the source's limit on the size of an automaton.
const MAX_VALUE_BYTES: usize = DEFAULT_IGNORE_ABOVE / 4;
/// Fewer letters occur inside unrelated words.
const MIN_FRAGMENT_CHARS: usize = 4;
/// Where to look if the condition names no field. Scanning all of them would include every ID.
const TEXT_FIELDS: [&str; 7] =
    ["*message", "*msg", "*stack*", "*exception*", "exc_info", "log", "body*"];

/// The most certain first. Empty if the condition is no search for words.
pub(super) fn list_alternatives(condition: &Condition) -> Vec<Alternative> {
    let Some(phrase) = condition.to_phrase() else { return Vec::new() };
    let is_substring_search = condition.operator == Operator::Pattern
        && condition.value.starts_with('*')
        && condition.value.ends_with('*');
    if is_substring_search
        || condition.parent_field().is_some()
        || !phrase.value.contains(char::is_alphabetic)
    {
        return Vec::new();
    }
    let found = [search_as_words(&phrase), search_as_fragment(&phrase), search_ends(&phrase)];
    found.into_iter().flatten().collect()
}

/// Finds the value between the dots or spaces of a term.
fn search_as_words(phrase: &Condition) -> Option<Alternative> {
    if phrase.value.len() > MAX_VALUE_BYTES {
        return None;
    }
    let regex = match_any_case(&phrase.value, "(.*[ .$])?", "([ .,:;$].*)?");
    let text =
        format!("{} matches whole terms, and has this only within a longer one.", name(phrase));
    let alternative = Alternative::new(surround(phrase), Cause::TextVersusKeyword, &text);
    Some(Alternative { clause: search(phrase, &regex), ..alternative })
}

/// Finds `Timeout` in `SocketTimeoutException`, which may or may not be what was meant. A value with
/// digits is left out, because `web-1` is no part of `web-10`.
fn search_as_fragment(phrase: &Condition) -> Option<Alternative> {
    let value = &phrase.value;
    if !(MIN_FRAGMENT_CHARS..=MAX_VALUE_BYTES).contains(&value.len())
        || value.contains(char::is_numeric)
    {
        return None;
    }
    let text = format!("{} has `{value}` only as a part of a longer word.", name(phrase));
    let alternative = Alternative::new(surround(phrase), Cause::Unknown, &text);
    Some(Alternative { clause: search(phrase, &match_any_case(value, ".*", ".*")), ..alternative })
}

/// Finds `SocketTimeoutException: Read timed out` in a text field, where the phrase begins or ends
/// inside a term. No query can say that its words are adjacent, so none is suggested.
fn search_ends(phrase: &Condition) -> Option<Alternative> {
    let words: Vec<&str> = phrase.value.split_whitespace().collect();
    let ((first, after_first), (last, before_last)) = (words.split_first()?, words.split_last()?);
    let [first, last] =
        [first, last].map(|word| word.trim_matches(|letter: char| !letter.is_alphanumeric()));
    let is_searchable = |word: &str| (1..=MAX_VALUE_BYTES).contains(&word.len());
    if after_first.is_empty() || !is_searchable(first) || !is_searchable(last) {
        return None;
    }
    let join = |regex: String, rest: &[&str]| {
        let rest = Condition { value: rest.join(" "), ..phrase.clone() };
        format!("(({regex}) AND {})", rest.format_value(Dialect::Lucene))
    };
    let begins_inside = join(match_any_case(first, ".+[.]", ""), after_first);
    let ends_inside = join(match_any_case(last, "", "[.].+"), before_last);
    let explanation = format!(
        "{} matches whole terms, and this phrase may begin or end within one. Search for \
         `*{first}*` or `*{last}*`.",
        name(phrase)
    );
    Some(Alternative {
        clause: search(phrase, &format!("{begins_inside} OR {ends_inside}")),
        fault: Fault { cause: Cause::Unknown, explanation, replacement: None },
    })
}

/// A regular expression is not analyzed, and the terms of a text field are in lower case.
fn match_any_case(value: &str, before: &str, after: &str) -> String {
    let write = |value: &str| {
        format!("/{before}{}{after}/", escape(value, |letter| letter.is_ascii_punctuation()))
    };
    let lower_case = value.to_lowercase();
    if lower_case == value {
        write(value)
    } else {
        format!("{} OR {}", write(value), write(&lower_case))
    }
}

fn search(condition: &Condition, query: &str) -> Value {
    let fields = condition.field.as_deref().map_or(TEXT_FIELDS.to_vec(), |field| vec![field]);
    json!({ "query_string": { "query": query, "fields": fields, "lenient": true } })
}

fn surround(phrase: &Condition) -> Condition {
    Condition {
        operator: Operator::Pattern,
        value: format!("*{}*", phrase.value),
        ..phrase.clone()
    }
}

fn name(condition: &Condition) -> String {
    condition.field.as_ref().map_or("A field".to_owned(), |field| format!("`{field}`"))
}
