//! Splits a search into its conditions, and rewrites them in the language that the user chose.

use super::checks::match_all;
use super::condition::{Condition, Dialect, Operator, escape_word};
use super::scanner::{Span, scan};
use evidence::kql::Kql;
use evidence::paste::{build_kql_search, translate_kql};
use evidence::query::{Ask, Query};
use serde_json::{Value, json};
use std::cmp::Reverse;
use std::ops::Range;

/// Where a query string or KQL is kept in [`Filter::body`].
const TEXT_POINTER: &str = "/query/query_string/query";

#[derive(Clone)]
pub(super) struct Filter<'a> {
    original: &'a Query,
    time_field: &'a str,
    /// The language of the `query_string` clauses in `body`.
    dialect: Dialect,
    pub body: Value,
}

pub(super) struct Leaf {
    pub condition: Condition,
    /// The condition as a search of its own.
    pub clause: Value,
    /// The enclosing groups as searches of their own. If one matches, it does not need this leaf.
    pub groups: Vec<Value>,
    /// As the user wrote it.
    pub text: String,
    /// The JSON pointer to its clause.
    pointer: String,
    /// Set if it is part of a query string or KQL.
    span: Option<Span>,
}

impl<'a> Filter<'a> {
    pub fn parse(original: &'a Query, time_field: &'a str) -> Option<Self> {
        let dialect = if original.ask.kql().is_some() { Dialect::Kql } else { Dialect::Lucene };
        let body = match (&original.ask, dialect) {
            (Ask::QueryDsl { text, .. }, Dialect::Lucene) => serde_json::from_str(text).ok()?,
            (ask, _) => json!({ "query": { "query_string": { "query": ask.entered_text() } } }),
        };
        let filter = Self { original, time_field, dialect, body };
        filter.to_query("", time_field).map(|_| filter)
    }

    /// The whole filter as one clause.
    pub fn to_clause(&self) -> Value {
        let query = self.body.get("query").map_or_else(match_all, |query| self.translate(query));
        match self.body.get("post_filter") {
            Some(post_filter) => json!({ "bool": { "filter": [query, post_filter] } }),
            None => query,
        }
    }

    fn translate(&self, clause: &Value) -> Value {
        match clause.pointer("/query_string/query").and_then(Value::as_str) {
            Some(text) if self.dialect == Dialect::Kql => {
                translate_kql(text, self.time_field).unwrap_or_else(|_| json!({ "match_none": {} }))
            }
            _ => clause.clone(),
        }
    }

    pub fn to_query(&self, index: &str, time_field: &str) -> Option<Query> {
        let text = || Some(self.body.pointer(TEXT_POINTER)?.as_str()?.to_owned());
        let (index, time_field) = (index.to_owned(), time_field.to_owned());
        let ask = match (&self.original.ask, self.original.ask.kql()) {
            (_, Some(kql)) => {
                build_kql_search(&Kql { text: text()?, ..kql }, &index, &time_field).ok()?
            }
            (Ask::QueryString { size, .. }, None) => {
                Ask::QueryString { index, text: text()?, time_field, size: *size }
            }
            _ => Ask::QueryDsl { index, text: self.body.to_string(), time_field },
        };
        Some(Query { ask, window: self.original.window })
    }

    pub fn list_leaves(&self) -> Vec<Leaf> {
        ["/query", "/post_filter"].iter().flat_map(|root| self.collect(root)).collect()
    }

    fn collect(&self, pointer: &str) -> Vec<Leaf> {
        let Some(clause) = self.body.pointer(pointer) else { return Vec::new() };
        let descend = |path: &str| self.collect(&format!("{pointer}/{path}"));
        if let Value::Array(items) = clause {
            return (0..items.len()).flat_map(|position| descend(&position.to_string())).collect();
        }
        let parts = match first_entry(clause).map(|(kind, _)| kind) {
            Some("bool") => {
                let mut alternatives =
                    if is_should_optional(clause) { Vec::new() } else { descend("bool/should") };
                alternatives.iter_mut().for_each(|leaf| leaf.groups.push(clause.clone()));
                let required = ["bool/must", "bool/filter"].into_iter().flat_map(descend);
                Some(required.chain(alternatives).collect())
            }
            Some("constant_score") => Some(descend("constant_score/filter")),
            Some("query_string") => self.split_text(pointer, clause),
            _ => None,
        };
        parts.unwrap_or_else(|| {
            let opaque =
                Condition { field: None, operator: Operator::Opaque, value: String::new() };
            let (condition, clause) =
                (read_clause(clause).unwrap_or(opaque), self.translate(clause));
            let (text, pointer) = (clause.to_string(), pointer.to_owned());
            vec![Leaf { condition, clause, groups: Vec::new(), text, pointer, span: None }]
        })
    }

    fn split_text(&self, pointer: &str, clause: &Value) -> Option<Vec<Leaf>> {
        let whole = clause.pointer("/query_string/query")?.as_str()?;
        let default_field = match clause.pointer("/query_string/fields").and_then(Value::as_array) {
            Some(fields) if fields.len() > 1 => return None,
            Some(fields) => fields.first(),
            None => clause.pointer("/query_string/default_field"),
        };
        let default_field = default_field.and_then(|field| field.as_str()?.split('^').next());
        let isolate = |span: &Span| {
            let mut alone = clause.clone();
            *alone.pointer_mut("/query_string/query")? = json!(span.isolate(whole));
            Some(self.translate(&alone))
        };
        let to_leaf = |span: Span| {
            let (text, mut condition) = (span.isolate(whole), span.read(whole, self.dialect));
            condition.field = condition.field.or(default_field.map(str::to_owned));
            let groups = span.groups.iter().map(isolate).collect::<Option<_>>()?;
            let (clause, pointer) = (isolate(&span)?, pointer.to_owned());
            Some(Leaf { condition, clause, groups, text, pointer, span: Some(span) })
        };
        scan(whole, self.dialect)?.into_iter().map(to_leaf).collect()
    }

    pub fn replace(&self, replacements: &[(&Leaf, &Condition)]) -> Self {
        let mut filter = self.clone();
        let mut edits = Vec::new();
        for (leaf, new) in replacements {
            if let Some(span) = &leaf.span {
                let changes = self.list_edits(span, &leaf.condition, new).into_iter();
                edits.extend(changes.map(|(range, text)| (&leaf.pointer, range, text)));
            } else if let Some(clause) = filter.body.pointer_mut(&leaf.pointer) {
                *clause = rename_field(leaf, new).unwrap_or_else(|| new.to_clause());
            }
        }
        // From the end, so that the remaining positions stay valid.
        edits.sort_by_key(|(pointer, range, _)| (*pointer, Reverse((range.start, range.end))));
        edits.dedup_by_key(|(pointer, range, _)| (*pointer, range.clone()));
        for (pointer, range, new) in edits {
            let text = filter.body.pointer_mut(&format!("{pointer}/query_string/query"));
            if let Some(Value::String(text)) = text {
                text.replace_range(range, &new);
            }
        }
        filter
    }

    fn list_edits(
        &self,
        span: &Span,
        old: &Condition,
        new: &Condition,
    ) -> Vec<(Range<usize>, String)> {
        let mut edits = Vec::new();
        if let Some(field) = new.field.as_ref().filter(|_| new.field != old.field) {
            let field = escape_word(field, self.dialect);
            edits.push(match span.field.clone() {
                Some(range) => (range, field),
                None => (span.value.start..span.value.start, format!("{field}:")),
            });
        }
        // Unquoted, a keyword's value would match any one of its words in the text field.
        let needs_quotes = old.parent_field().is_some() && new.operator == Operator::Phrase;
        if needs_quotes || (old.operator, &old.value) != (new.operator, &new.value) {
            edits.push((span.value.clone(), new.format_value(self.dialect)));
        }
        edits
    }
}

/// Beside `must` or `filter`, the `should` clauses only affect the ranking by default.
fn is_should_optional(clause: &Value) -> bool {
    let has = |path| clause.pointer(path).is_some_and(|part| *part != json!([]));
    (has("/bool/must") || has("/bool/filter")) && !has("/bool/minimum_should_match")
}

fn first_entry(object: &Value) -> Option<(&str, &Value)> {
    let mut entries = object.as_object()?.iter().map(|(key, value)| (key.as_str(), value));
    entries.find(|(key, _)| !["boost", "_name"].contains(key))
}

fn read_clause(clause: &Value) -> Option<Condition> {
    let (kind, body) = first_entry(clause)?;
    let (field, argument) = first_entry(body)?;
    let argument = match argument.as_array().map(Vec::as_slice) {
        Some([only]) => only,
        _ => ["value", "query", "wildcard"]
            .iter()
            .find_map(|key| argument.get(key))
            .unwrap_or(argument),
    };
    let value = argument.as_str().map_or_else(|| argument.to_string(), str::to_owned);
    let (field, operator, value) = match kind {
        "term" | "terms" if !argument.is_array() && !argument.is_object() => {
            (field, Operator::Term, value)
        }
        "match" | "match_phrase" => (field, Operator::Phrase, value),
        "wildcard" => (field, Operator::Pattern, value),
        "prefix" => (field, Operator::Pattern, format!("{value}*")),
        "range" => (field, Operator::Range, value),
        "exists" => (argument.as_str()?, Operator::Range, value),
        "terms" | "regexp" | "fuzzy" | "match_phrase_prefix" => (field, Operator::Opaque, value),
        _ => return None,
    };
    Some(Condition { field: Some(field.to_owned()), operator, value })
}

/// Keeps a clause with its options. `None` if more than its field has to change.
pub(super) fn rename_field(leaf: &Leaf, new: &Condition) -> Option<Value> {
    let (old, field) = (&leaf.condition, new.field.as_ref()?);
    if old.with_field(field) != *new
        || old.parent_field().is_some() && new.operator == Operator::Phrase
    {
        return None;
    }
    let (kind, body) = first_entry(&leaf.clause)?;
    Some(match kind {
        "exists" => json!({ kind: { "field": field } }),
        _ => json!({ kind: { field: body.get(old.field.as_ref()?)? } }),
    })
}
