//! Describes the kinds of line in a sample to the source, so that a request can leave them out.
//!
//! A kind is a pattern, described only by its own words. Hundreds must fit into one recorded query. So
//! the most frequent get a clause with all their phrases and their code, and the others share a list of
//! first words, such as `"loaded cached tariff" "stored weekly receipt"`. The fewer words, the more
//! unknown lines match by chance, so each description is as long as the room allows.

use super::clause::Clause;
use super::filter::any_of;
use super::patterns::group_lines;
use super::sample::Sample;
use super::schema::{FieldType, Schema};
use super::selector::{Description, Matching, Selector};
use api::explore::{Condition, Filter};
use evidence::query::{MAX_QUERY_CHARS, Query};
use file_readers::logs::patterns::Grouping;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// Shorter phrases, such as `failed to`, begin too many different messages.
const MIN_WORDS: usize = 3;
/// From the most exact to the shortest. The first has as many clauses as a request for counts.
const DETAILS: [Detail; 4] = [
    Detail { whole_kinds: 60, words: 8 },
    Detail { whole_kinds: 30, words: 5 },
    Detail { whole_kinds: 10, words: 4 },
    SHORTEST,
];
const SHORTEST: Detail = Detail { whole_kinds: 0, words: MIN_WORDS };
/// For each of these kinds, the source reads every distinct value of a field.
const MAX_COSTLY_KINDS: usize = 20;
/// What a word of a `simple_query_string` has to escape, besides white space.
const SPECIAL_CHARS: &str = r#"+|-"*()~\"#;

#[derive(Clone, Copy)]
struct Detail {
    /// How many kinds get their whole clause.
    whole_kinds: usize,
    /// How many words describe each of the others.
    words: usize,
}

pub(super) struct Kind {
    /// The estimated number of its lines in the window.
    pub lines: u64,
    pub is_in_baseline: bool,
    clause: Clause,
    /// `None` if it has no phrase that can stand for it.
    phrase: Option<Phrase>,
}

struct Phrase {
    field: String,
    text: String,
    /// Whether it begins a keyword. Otherwise it is anywhere in a text.
    is_prefix: bool,
}

/// The kinds of the window that a search can describe, the most frequent first.
pub(super) fn list_kinds(
    current: &Sample,
    baseline: Option<&Sample>,
    schema: &Schema,
) -> Vec<Kind> {
    let (mined, members) = group_lines(current, baseline, Grouping::ByHeadline);
    let mut selector = Selector::new(&mined.patterns, members, Matching::Words, &schema.roles);
    let mut kinds = Vec::new();
    let mut costly_kinds = 0;
    for pattern in mined.patterns.iter().filter(|pattern| pattern.current.sampled > 0) {
        let Some(Description { filters, lines }) = selector.describe(pattern) else { continue };
        let clause = Clause::new(&pattern.template, &filters, &lines, schema);
        let is_costly = clause.reads_all_values
            || filters.iter().any(|filter| filter.field == Filter::ANY_FIELD);
        costly_kinds += usize::from(is_costly);
        if !is_costly || costly_kinds <= MAX_COSTLY_KINDS {
            kinds.push(Kind {
                lines: pattern.current.count,
                is_in_baseline: pattern.baseline.sampled > 0,
                phrase: filters.first().and_then(|filter| Phrase::find(filter, &clause, schema)),
                clause,
            });
        }
    }
    kinds
}

/// The most exact request that can be recorded. `build` gets the clause that selects the kinds. If even
/// their shortest descriptions are too long, the last kinds are left out.
pub(super) fn fit_kinds(kinds: &[Kind], build: &dyn Fn(Value) -> Query) -> Option<Query> {
    let fit = |kinds: &[Kind], detail| {
        Some(build(match_kinds(kinds, detail)))
            .filter(|request| request.ask.text().len() <= MAX_QUERY_CHARS)
    };
    DETAILS.into_iter().find_map(|detail| fit(kinds, detail)).or_else(|| {
        let shorter: Vec<_> = (1..kinds.len()).filter_map(|count| kinds.get(..count)).collect();
        let fitting = shorter.partition_point(|kinds| fit(kinds, SHORTEST).is_some());
        fit(shorter.get(fitting.checked_sub(1)?)?, SHORTEST)
    })
}

fn match_kinds(kinds: &[Kind], detail: Detail) -> Value {
    let mut clauses = Vec::new();
    let mut by_field: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for (position, kind) in kinds.iter().enumerate() {
        match kind.phrase.as_ref().filter(|_| position >= detail.whole_kinds) {
            Some(phrase) => {
                by_field.entry(&phrase.field).or_default().push(phrase.write(detail.words));
            }
            None => clauses.push(kind.clause.query.clone()),
        }
    }
    for (field, mut phrases) in by_field {
        phrases.sort();
        phrases.dedup();
        let query = phrases.join(" ");
        clauses.push(json!({
            "simple_query_string": { "query": query, "fields": [field], "lenient": true }
        }));
    }
    any_of(clauses)
}

impl Phrase {
    /// `longest` is the filter for the kind's longest phrase.
    fn find(longest: &Filter, clause: &Clause, schema: &Schema) -> Option<Self> {
        let Filter { field, value, condition, .. } = longest;
        let is_prefix = schema.find_type(field) == Some(FieldType::Keyword);
        let text = if is_prefix { clause.prefixes.get(field)? } else { value };
        let is_usable = *condition == Condition::Contains
            && field != Filter::ANY_FIELD
            && text.split_whitespace().count() >= MIN_WORDS;
        is_usable.then(|| Self { field: field.clone(), text: text.clone(), is_prefix })
    }

    /// Its first words, in the syntax of `simple_query_string`.
    fn write(&self, words: usize) -> String {
        let text = self.text.split(' ').take(words).collect::<Vec<_>>().join(" ");
        if !self.is_prefix {
            return format!("\"{}\"", text.replace('\\', r"\\").replace('"', "\\\""));
        }
        let mut written = String::new();
        for letter in text.chars() {
            if letter.is_whitespace() || SPECIAL_CHARS.contains(letter) {
                written.push('\\');
            }
            written.push(letter);
        }
        written + "*"
    }
}
