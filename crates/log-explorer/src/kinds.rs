//! Describes the kinds of line in a sample to the source, so that a request can leave them out.
//!
//! A kind is a pattern, described only by its own words. Hundreds must fit into one recorded query. So
//! the most frequent get a clause with all their phrases and their code, and the others share a list of
//! first words, such as `"loaded cached tariff" "stored weekly receipt"`. The fewer words, the more
//! unknown lines match by chance, so each description is as long as the room allows.
//!
//! Words also match every longer message that has them. Only a constant message with a keyword form
//! can be described by its whole value.

use super::clause::Clause;
use super::filter::{all_of, any_of, list_values};
use super::patterns::group_lines;
use super::sample::Sample;
use super::schema::{FieldType, Schema};
use super::selector::{Description, Matching, Selector};
use evidence::query::{MAX_QUERY_CHARS, Query};
use file_readers::logs::patterns::Grouping;
use serde_json::{Value, json};
use service_types::explore::{Condition, Filter, LogLine};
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
/// By default, the keyword form of a text field omits longer values.
const MAX_KEYWORD_CHARS: usize = 256;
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
    clause: Value,
    /// Whether the clause matches no longer message.
    is_exact: bool,
    /// `None` if it has no phrase that can stand for it.
    phrase: Option<Phrase>,
}

/// The clause that selects some kinds.
pub(super) struct Selection {
    pub clause: Value,
    /// Whether it describes each kind by its whole value.
    pub is_exact: bool,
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
        let exact = match_whole_value(&pattern.template, &filters, &lines, schema);
        let is_costly = clause.reads_all_values && exact.is_none()
            || filters.iter().any(|filter| filter.field == Filter::ANY_FIELD);
        costly_kinds += usize::from(is_costly);
        if !is_costly || costly_kinds <= MAX_COSTLY_KINDS {
            kinds.push(Kind {
                lines: pattern.current.count,
                is_in_baseline: pattern.baseline.sampled > 0,
                phrase: filters.first().and_then(|filter| Phrase::find(filter, &clause, schema)),
                is_exact: exact.is_some(),
                clause: exact.unwrap_or(clause.query),
            });
        }
    }
    kinds
}

/// `None` unless the template is the whole value of a keyword in all `lines`. The filters for other
/// fields, such as that of a code, are kept.
fn match_whole_value(
    template: &str,
    filters: &[Filter],
    lines: &[&LogLine],
    schema: &Schema,
) -> Option<Value> {
    let field = filters.first()?.field.as_str();
    let value = list_values(lines.first()?, field).find(|value| value.trim() == template)?;
    let keyword = match schema.find_type(field)? {
        FieldType::Keyword => field.to_owned(),
        FieldType::Text if value.chars().count() <= MAX_KEYWORD_CHARS => {
            schema.find_exact(field).ok()?
        }
        _ => return None,
    };
    if !lines.iter().all(|line| list_values(line, field).any(|own| own == value)) {
        return None;
    }
    let others: Vec<_> = filters.iter().filter(|filter| filter.field != field).cloned().collect();
    let mut clauses = vec![json!({ "term": { keyword: value } })];
    if !others.is_empty() {
        let Clause { query, reads_all_values, .. } = Clause::new(template, &others, lines, schema);
        clauses.push((!reads_all_values).then_some(query)?);
    }
    Some(all_of(clauses))
}

/// The most exact request that can be recorded. `build` gets the clause that selects the kinds. If even
/// their shortest descriptions are too long, the last kinds are left out.
pub(super) fn fit_kinds(kinds: &[Kind], build: &dyn Fn(Selection) -> Query) -> Option<Query> {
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

fn match_kinds(kinds: &[Kind], detail: Detail) -> Selection {
    let mut clauses = Vec::new();
    let mut by_field: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for (position, kind) in kinds.iter().enumerate() {
        match kind.phrase.as_ref().filter(|_| position >= detail.whole_kinds) {
            Some(phrase) => {
                by_field.entry(&phrase.field).or_default().push(phrase.write(detail.words));
            }
            None => clauses.push(kind.clause.clone()),
        }
    }
    let is_exact = by_field.is_empty() && kinds.iter().all(|kind| kind.is_exact);
    for (field, mut phrases) in by_field {
        phrases.sort();
        phrases.dedup();
        let query = phrases.join(" ");
        clauses.push(json!({
            "simple_query_string": { "query": query, "fields": [field], "lenient": true }
        }));
    }
    Selection { clause: any_of(clauses), is_exact }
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
