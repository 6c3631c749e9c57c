//! Other ways to write a condition. If one matches where the original does not, that proves how the
//! field is indexed.

use super::checks::{Counts, exists, ignored, without};
use super::condition::{Condition, Operator, query_leniently};
use super::faults::has_unindexed;
use super::filter::{Leaf, rename_field};
use crate::query_diagnosis::Cause;
use evidence::telemetry::{FieldRole, MESSAGE_FIELDS};
use serde_json::{Value, json};

/// The `ignore_above` of dynamically mapped fields.
pub(super) const DEFAULT_IGNORE_ABOVE: usize = 256;
/// Shorter words are often one letter away from unrelated ones.
const MIN_MISSPELLED_CHARS: usize = 5;

#[derive(Clone)]
pub(super) struct Fault {
    pub cause: Cause,
    pub explanation: String,
    pub replacement: Option<Condition>,
}

pub(super) struct Alternative {
    pub clause: Value,
    /// Proven if the clause matches.
    pub fault: Fault,
}

impl Alternative {
    pub fn new(replacement: Condition, cause: Cause, explanation: &str) -> Self {
        let (clause, explanation) = (replacement.to_lenient_clause(), explanation.to_owned());
        Self { clause, fault: Fault { cause, explanation, replacement: Some(replacement) } }
    }
}

/// Most specific first. `counts` holds the results of the first probe.
pub(super) fn list(leaf: &Leaf, counts: &Counts) -> Vec<Alternative> {
    let condition = &leaf.condition;
    let mut alternatives: Vec<_> = search_unindexed(condition, counts).into_iter().collect();
    if !counts.has(&leaf.clause) {
        alternatives.extend(split_at_equals_sign(condition));
        alternatives.extend(expand_wildcards(condition));
        alternatives.extend(treat_as_text(leaf));
        alternatives.extend(vary_case(condition));
        alternatives.extend(search_parent(condition));
        // A wildcard on a subfield that omits values is never said to have no fault.
        let is_wildcard = condition.operator == Operator::Pattern;
        if !(is_wildcard && condition.parent_field().is_some() && has_unindexed(leaf, counts)) {
            alternatives.extend(search_other_messages(condition));
        }
    }
    alternatives
}

/// Looks for the value in the documents that are missing from a `.keyword` field.
fn search_unindexed(condition: &Condition, counts: &Counts) -> Option<Alternative> {
    let (field, parent) = (condition.field.as_deref()?, condition.parent_field()?);
    let is_mapped = counts.has(&exists(field));
    let is_long = condition.value.chars().count() > DEFAULT_IGNORE_ABOVE;
    let (cause, reason) = if counts.has(&ignored(field)) || is_mapped && is_long {
        (Cause::IgnoreAbove, "It omits values that are longer than its `ignore_above` setting.")
    } else if is_mapped || is_long {
        (Cause::NotIndexed, "They exceed `ignore_above`, or their mapping lacks the field.")
    } else {
        (Cause::TextVersusKeyword, "No document in this time range has that subfield.")
    };
    let text = format!("Documents match in `{parent}`, but are missing from `{field}`. {reason}");
    let phrase = condition
        .to_phrase()
        .filter(|_| condition.operator != Operator::Pattern || cause != Cause::TextVersusKeyword);
    let replacement =
        phrase.or((condition.operator == Operator::Pattern).then(|| condition.clone()))?;
    let alternative = Alternative::new(replacement.with_field(parent), cause, &text);
    Some(Alternative { clause: without(field, &alternative.clause), ..alternative })
}

/// Reads `level=ERROR` as `level:ERROR`.
fn split_at_equals_sign(condition: &Condition) -> Option<Alternative> {
    let (field, value) = condition.value.split_once('=')?;
    let value = value.trim_start_matches('=').to_owned();
    let is_bare = condition.field.is_none()
        && matches!(condition.operator, Operator::Phrase | Operator::Pattern);
    let is_name = field.starts_with(char::is_alphabetic)
        && field.chars().all(|letter| letter.is_alphanumeric() || "_.-".contains(letter));
    if !is_bare || !is_name || value.is_empty() {
        return None;
    }
    let text = format!("`{}` is searched as text. A colon selects a field.", condition.value);
    let replacement = Condition { value, ..condition.with_field(field) };
    Some(Alternative::new(replacement, Cause::EqualsSign, &text))
}

fn expand_wildcards(condition: &Condition) -> Option<Alternative> {
    let is_literal = matches!(condition.operator, Operator::Term | Operator::Phrase);
    let pattern = Condition { operator: Operator::Pattern, ..condition.clone() };
    let text = "In quotes and in `term` or `match` queries, `*` is an ordinary character.";
    (is_literal && condition.value.contains('*'))
        .then(|| Alternative::new(pattern, Cause::QuotedWildcard, text))
}

/// An unanalyzed value misses the words that an analyzer made of it.
fn treat_as_text(leaf: &Leaf) -> Vec<Alternative> {
    let condition = &leaf.condition;
    if condition.operator == Operator::Range || condition.parent_field().is_some() {
        return Vec::new();
    }
    let subject =
        condition.field.as_ref().map_or("The field".to_owned(), |name| format!("`{name}`"));
    let is_separator = |letter: char| !letter.is_alphanumeric() && !"*?_.:'".contains(letter);
    let (cause, effect) = match condition.operator {
        Operator::Term | Operator::Pattern if condition.value.contains(is_separator) => {
            (Cause::SplitByAnalyzer, "is split into words, so no single term matches")
        }
        _ => (Cause::TextVersusKeyword, "is analyzed text, so its indexed terms differ from"),
    };
    let text = format!("{subject} {effect} `{}`.", condition.value);
    let keyword = condition.field.as_ref().and_then(|field| {
        let replacement = condition.with_field(&format!("{field}.keyword"));
        let clause = match condition.operator {
            Operator::Opaque => rename_field(leaf, &replacement)?,
            _ => replacement.to_lenient_clause(),
        };
        Some(Alternative { clause, ..Alternative::new(replacement, cause, &text) })
    });
    let phrase = condition.to_phrase().filter(|phrase| phrase != condition);
    keyword.into_iter().chain(phrase.map(|phrase| Alternative::new(phrase, cause, &text))).collect()
}

fn vary_case(condition: &Condition) -> Vec<Alternative> {
    let value = &condition.value;
    let Some(field) = condition.field.as_deref().filter(|_| condition.to_phrase().is_some()) else {
        return Vec::new();
    };
    let text = format!("`{field}` is case-sensitive, and has `{value}` only in another case.");
    let mut capitalized = value.to_lowercase();
    if let Some(first) = capitalized.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    let spellings = [value.to_lowercase(), value.to_uppercase(), capitalized].into_iter();
    let respell = |value| {
        Alternative::new(Condition { value, ..condition.clone() }, Cause::LetterCase, &text)
    };
    let mut alternatives: Vec<_> = spellings.filter(|other| other != value).map(respell).collect();
    // The option is an error for long values, numbers, dates, addresses and booleans.
    let is_text = value.starts_with(char::is_alphabetic)
        && !value.contains(':')
        && !["true", "false", "now"].iter().any(|word| value.starts_with(word));
    if is_text && value.len() <= DEFAULT_IGNORE_ABOVE && !field.starts_with('_') {
        let kind = if condition.operator == Operator::Pattern { "wildcard" } else { "term" };
        alternatives.push(Alternative {
            clause: json!({ kind: { field: { "value": value, "case_insensitive": true } } }),
            fault: Fault { cause: Cause::LetterCase, explanation: text, replacement: None },
        });
    }
    alternatives
}

fn search_parent(condition: &Condition) -> Option<Alternative> {
    let parent = condition.parent_field()?;
    let text = format!("`{parent}.keyword` matches only whole values. `{parent}` has these words.");
    let replacement = condition.to_phrase()?.with_field(parent);
    Some(Alternative::new(replacement, Cause::TextVersusKeyword, &text))
}

/// One index may hold messages in several fields, one for each logger or shipper.
fn search_other_messages(condition: &Condition) -> Vec<Alternative> {
    let field = condition.parent_field().or(condition.field.as_deref());
    let field = field.filter(|field| FieldRole::Message.rank(field).is_some());
    let Some((field, phrase)) = field.zip(condition.to_phrase()) else { return Vec::new() };
    let suggest = |other: &str| {
        let text = format!("`{}` is in `{other}`, not in `{field}`.", phrase.value);
        Alternative::new(phrase.with_field(other), Cause::UnknownField, &text)
    };
    let explanation = format!("`{}` is not in `{field}`, but another field has it.", phrase.value);
    let anywhere = Alternative {
        clause: Condition { field: None, ..phrase.clone() }.to_lenient_clause(),
        fault: Fault { cause: Cause::Unknown, explanation, replacement: None },
    };
    let others = MESSAGE_FIELDS.into_iter().filter(|other| *other != field);
    others.map(suggest).chain([anywhere]).collect()
}

/// Looks for a term that is one edit away, which suggests a typo without proving it.
pub(super) fn search_similar_terms(condition: &Condition) -> Option<Alternative> {
    let value = &condition.value;
    let is_word = matches!(condition.operator, Operator::Term | Operator::Phrase)
        && value.chars().all(char::is_alphabetic)
        && (MIN_MISSPELLED_CHARS..=DEFAULT_IGNORE_ABOVE / 4).contains(&value.chars().count());
    let field = condition.field.as_deref().filter(|_| is_word)?;
    let explanation = format!(
        "`{field}` has no `{value}` in this time range, but a nearly identical term. \
         Check the spelling."
    );
    Some(Alternative {
        clause: query_leniently(Some(field), &format!("{value}~1")),
        fault: Fault { cause: Cause::Unknown, explanation, replacement: None },
    })
}
