//! Writes the clause that selects a pattern, so that its cost does not follow the size of the index.
//!
//! A phrase within a keyword field is a wildcard such as `*disk full*`, for which the source reads every
//! distinct value of the index. If the pattern's values all begin with the same words, the source needs
//! to read only those. So `disk <*> is full` becomes the prefix `disk` and the wildcard `disk*is full*`.

use super::filter::{all_of, any_of, build_clause, escape_wildcard, list_values, none_of};
use super::schema::{FieldType, Schema};
use evidence::telemetry::FieldRole;
use serde_json::{Value, json};
use service_types::explore::{Condition, Filter, LogLine};
use std::collections::BTreeMap;

#[derive(Clone, Debug)]
pub(super) struct Clause {
    pub query: Value,
    /// The words with which each keyword field begins, by the field's name.
    pub prefixes: BTreeMap<String, String>,
    /// Whether the source has to read all distinct values of a field.
    pub reads_all_values: bool,
}

impl Clause {
    /// `lines` are the known lines that pass the filters of the pattern with this template.
    pub fn new(template: &str, filters: &[Filter], lines: &[&LogLine], schema: &Schema) -> Self {
        let prefixes = find_prefixes(template, filters, lines, schema);
        let mut clauses: Vec<_> =
            prefixes.iter().map(|(field, prefix)| match_prefix(field, prefix)).collect();
        let mut reads_all_values = false;
        for filter in filters {
            match prefixes.get(&filter.field).filter(|_| filter.condition == Condition::Contains) {
                Some(prefix) if filter.is_negated => {
                    clauses.push(none_of(vec![match_after(prefix, filter)]));
                }
                Some(prefix) if prefix.contains(&filter.value) => {}
                Some(prefix) => clauses.push(match_after(prefix, filter)),
                None => {
                    reads_all_values |= is_substring(filter, schema);
                    clauses.push(build_clause(filter, schema));
                }
            }
        }
        Self { query: all_of(clauses), prefixes, reads_all_values }
    }
}

/// Whether the filter seeks a part of a keyword.
pub(super) fn is_substring(filter: &Filter, schema: &Schema) -> bool {
    let is_keyword = |field: &str| schema.find_type(field) == Some(FieldType::Keyword);
    filter.condition == Condition::Contains
        && match filter.field.as_str() {
            Filter::ANY_FIELD => schema.list(FieldRole::Message).into_iter().any(is_keyword),
            field => is_keyword(field),
        }
}

/// A field may begin with the template's first words, or with one of the phrases that are sought in it.
fn find_prefixes(
    template: &str,
    filters: &[Filter],
    lines: &[&LogLine],
    schema: &Schema,
) -> BTreeMap<String, String> {
    let first_words = template.split("<*>").next().unwrap_or_default().trim_end();
    let mut prefixes = BTreeMap::new();
    for filter in filters.iter().filter(|filter| !filter.is_negated) {
        if lines.is_empty() || filter.field == Filter::ANY_FIELD || !is_substring(filter, schema) {
            continue;
        }
        let begins_all = |words: &&str| {
            let begins = |line: &&LogLine| {
                list_values(line, &filter.field).any(|value| value.starts_with(*words))
            };
            !words.is_empty() && lines.iter().all(begins)
        };
        if let Some(words) = [first_words, filter.value.as_str()].into_iter().find(begins_all) {
            prefixes.entry(filter.field.clone()).or_insert_with(|| words.to_owned());
        }
    }
    prefixes
}

fn match_prefix(field: &str, prefix: &str) -> Value {
    json!({ "prefix": { field: prefix } })
}

/// Selects the values that begin with the prefix and have the filter's phrase after it. The phrase may
/// also begin with the prefix's last words.
fn match_after(prefix: &str, Filter { field, value: phrase, .. }: &Filter) -> Value {
    let pattern = format!("{}*{}*", escape_wildcard(prefix), escape_wildcard(phrase));
    let mut places = vec![json!({ "wildcard": { field: pattern } })];
    for (position, _) in phrase.match_indices(' ') {
        let (shared, rest) = phrase.split_at(position);
        if prefix.ends_with(shared) {
            places.push(match_prefix(field, &format!("{prefix}{rest}")));
        }
    }
    any_of(places)
}

#[cfg(test)]
mod tests {
    use super::*;
    use ledger::id::EvidenceId;
    use service_types::explore::{LineRef, Severity};

    fn write(template: &str, filters: &[Filter], message: &str) -> Clause {
        let line = LogLine {
            id: LineRef { evidence: EvidenceId(1), index: 1 },
            at: None,
            severity: Severity::Other,
            level: String::new(),
            service: String::new(),
            message: template.to_owned(),
            fields: vec![("msg".to_owned(), message.to_owned())],
            has_trace: false,
        };
        let schema = Schema::new([("msg".to_owned(), "keyword".to_owned())]);
        Clause::new(template, filters, &[&line], &schema)
    }

    fn contains(phrase: &str) -> Filter {
        Filter::new("msg", Condition::Contains, phrase)
    }

    #[test]
    fn constant_first_words_anchor_every_phrase() {
        let clause = write("disk <*> is full?", &[contains("is full?")], "disk 3 is full?");
        let expected =
            json!([{ "prefix": { "msg": "disk" } }, { "wildcard": { "msg": r"disk*is full\?*" } }]);
        assert_eq!((&clause.query["bool"]["filter"], clause.reads_all_values), (&expected, false));
    }

    #[test]
    fn a_phrase_after_a_header_is_sought_anywhere() {
        let clause = write("disk is full", &[contains("disk is full")], "10:00:03 disk is full");
        let expected = json!({ "wildcard": { "msg": { "value": "*disk is full*" } } });
        assert_eq!((clause.query, clause.reads_all_values), (expected, true));
    }

    #[test]
    fn an_excluded_phrase_may_overlap_the_prefix() {
        let longer = Filter { is_negated: true, ..contains("failed again") };
        let clause = write("call failed", &[contains("call failed"), longer], "call failed");
        let places = clause.query.pointer("/bool/filter/1/bool/must_not/0/bool/should").unwrap();
        assert_eq!(places[1], json!({ "prefix": { "msg": "call failed again" } }));
    }
}
