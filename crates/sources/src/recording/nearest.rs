//! Suggests the recorded queries most similar to an unrecorded one.

use evidence::query::{Query, QuerySpec};
use std::collections::HashSet;

const MAX_SUGGESTIONS: usize = 3;

pub(super) fn describe(candidates: &[&Query], wanted: &Query) -> String {
    let words = tokenize(&name(wanted));
    let mut ranked: Vec<(usize, &Query)> = candidates
        .iter()
        .map(|query| (distance(&words, &tokenize(&name(query))), *query))
        .collect();
    // The sort is stable, so ties keep their recording order.
    ranked.sort_by_key(|(distance, query)| (*distance, query.window != wanted.window));
    let mut suggestions = Vec::new();
    for suggestion in ranked.into_iter().map(|(_, query)| describe_one(query)) {
        if suggestions.len() == MAX_SUGGESTIONS {
            break;
        } else if !suggestions.contains(&suggestion) {
            suggestions.push(suggestion);
        }
    }
    if suggestions.is_empty() { "none".to_owned() } else { suggestions.join("; ") }
}

/// What the user entered, as opposed to the Query DSL that it became.
fn name(query: &Query) -> String {
    let label = query.ask.exploration();
    label.map_or_else(|| query.ask.entered_text().into_owned(), |label| label.title)
}

fn describe_one(query: &Query) -> String {
    let text = name(query).split_whitespace().collect::<Vec<_>>().join(" ");
    let text: String = text.chars().take(200).collect();
    if query.ask.is_timeless() {
        return text;
    }
    let (start, end) = (query.window.start.rfc3339(), query.window.end.rfc3339());
    match &query.ask {
        QuerySpec::PromqlRange { step_secs, .. } => {
            format!("{text} from {start} to {end}, step {step_secs} s")
        }
        QuerySpec::PromqlInstant { .. } => format!("{text} at {end}"),
        QuerySpec::QueryDsl { index, .. } | QuerySpec::QueryString { index, .. } => {
            format!("{text} in {index} from {start} to {end}")
        }
        _ => format!("{text} from {start} to {end}"),
    }
}

/// The total length of the words in only one set, so that metric names outweigh function names.
fn distance(a: &HashSet<String>, b: &HashSet<String>) -> usize {
    a.symmetric_difference(b).map(String::len).sum()
}

fn tokenize(text: &str) -> HashSet<String> {
    text.split(|char: char| !char.is_alphanumeric() && char != '_')
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}
