//! Splits a search into its conditions, and rewrites them in the language that the user chose.

use super::checks::match_all;
use super::condition::{Condition, Dialect, Operator, escape_word};
use super::spans::{Span, locate};
use crate::query_diagnosis::Planned;
use crate::query_diagnosis::prober::{TOO_LARGE, give_up};
use evidence::import::paste::{build_kql_search, translate_kql};
use evidence::query::kql::Kql;
use evidence::query::{MAX_QUERY_CHARS, Query, QuerySpec};
use serde_json::{Value, json};
use std::cmp::Reverse;
use std::fmt::Display;
use std::ops::Range;
use std::rc::Rc;

/// Where a query string or KQL is kept in [`Filter::body`].
const TEXT_POINTER: &str = "/query/query_string/query";

/// More than fits in a probe, because a repeated clause is sent only once.
const MAX_CLAUSE_BYTES: usize = 2 * MAX_QUERY_CHARS;
/// What a probe adds to each clause.
const CHECK_BYTES: usize = r#""check_1":{"filter":},"#.len();

/// The size of the clauses that a search has been split into so far.
#[derive(Default)]
struct Budget(usize);

impl Budget {
    fn charge(&mut self, clause: Value) -> Planned<Value> {
        self.0 += clause.to_string().len() + CHECK_BYTES;
        if self.0 > MAX_CLAUSE_BYTES { Err(give_up(TOO_LARGE)) } else { Ok(clause) }
    }
}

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
    pub groups: Vec<Rc<Value>>,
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
        let text = original.ask.entered_text();
        let body = match (&original.ask, dialect) {
            (QuerySpec::QueryDsl { .. }, Dialect::Lucene) => serde_json::from_str(&text).ok()?,
            _ => json!({ "query": { "query_string": { "query": text } } }),
        };
        let filter = Self { original, time_field, dialect, body };
        filter.to_query("", time_field).map(|_| filter)
    }

    /// The whole filter as one clause.
    pub(crate) fn to_clause(&self) -> Value {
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
        let spec = match (&self.original.ask, self.original.ask.kql()) {
            (_, Some(kql)) => {
                build_kql_search(&Kql { text: text()?, ..kql }, index, time_field).ok()?
            }
            (QuerySpec::QueryString { size, .. }, None) => {
                QuerySpec::lucene(index, text()?, time_field, *size)
            }
            _ => QuerySpec::dsl(index, self.body.to_string(), time_field),
        };
        Some(Query { ask: spec, window: self.original.window })
    }

    pub(crate) fn list_leaves(&self) -> Planned<Vec<Leaf>> {
        self.collect_all("", ["query", "post_filter"], &mut Budget::default())
    }

    fn collect_all(
        &self,
        parent: &str,
        paths: impl IntoIterator<Item = impl Display>,
        budget: &mut Budget,
    ) -> Planned<Vec<Leaf>> {
        let mut leaves = Vec::new();
        for path in paths {
            leaves.extend(self.collect(&format!("{parent}/{path}"), budget)?);
        }
        Ok(leaves)
    }

    fn collect(&self, pointer: &str, budget: &mut Budget) -> Planned<Vec<Leaf>> {
        let Some(clause) = self.body.pointer(pointer) else { return Ok(Vec::new()) };
        if let Value::Array(items) = clause {
            return self.collect_all(pointer, 0..items.len(), budget);
        }
        let parts = match first_entry(clause).map(|(kind, _)| kind) {
            Some("bool") => {
                let should = (!is_should_optional(clause)).then_some("bool/should");
                let mut alternatives = self.collect_all(pointer, should, budget)?;
                add_group(&mut alternatives, || budget.charge(clause.clone()))?;
                let mut leaves = self.collect_all(pointer, ["bool/must", "bool/filter"], budget)?;
                leaves.extend(alternatives);
                Some(leaves)
            }
            Some("constant_score") => {
                Some(self.collect_all(pointer, ["constant_score/filter"], budget)?)
            }
            Some("query_string") => self.split_text(pointer, clause, budget)?,
            _ => None,
        };
        if let Some(parts) = parts {
            return Ok(parts);
        }
        let opaque = Condition { field: None, operator: Operator::Opaque, value: String::new() };
        let condition = read_clause(clause).unwrap_or(opaque);
        let clause = budget.charge(self.translate(clause))?;
        let (text, pointer) = (clause.to_string(), pointer.to_owned());
        Ok(vec![Leaf { condition, clause, groups: Vec::new(), text, pointer, span: None }])
    }

    /// Returns `None` if the text has to be treated as one condition.
    fn split_text(
        &self,
        pointer: &str,
        clause: &Value,
        budget: &mut Budget,
    ) -> Planned<Option<Vec<Leaf>>> {
        let whole = clause.pointer("/query_string/query").and_then(Value::as_str);
        let Some((whole, spans)) = whole.and_then(|text| Some((text, locate(text, self.dialect)?)))
        else {
            return Ok(None);
        };
        let default_field = match clause.pointer("/query_string/fields").and_then(Value::as_array) {
            Some(fields) if fields.len() > 1 => return Ok(None),
            Some(fields) => fields.first(),
            None => clause.pointer("/query_string/default_field"),
        };
        let default_field = default_field.and_then(|field| field.as_str()?.split('^').next());
        let mut isolate = |span: &Span| {
            let mut alone = clause.clone();
            if let Some(text) = alone.pointer_mut("/query_string/query") {
                *text = json!(span.isolate(whole));
            }
            budget.charge(self.translate(&alone))
        };
        let mut leaves = Vec::new();
        for span in &spans.conditions {
            let (text, mut condition) = (span.isolate(whole), span.read(whole, self.dialect));
            condition.field = condition.field.or(default_field.map(str::to_owned));
            let (clause, pointer, span) = (isolate(span)?, pointer.to_owned(), Some(span.clone()));
            leaves.push(Leaf { condition, clause, groups: Vec::new(), text, pointer, span });
        }
        let count_before = |at| spans.conditions.partition_point(|span| span.value.start < at);
        for group in &spans.groups {
            let members = count_before(group.value.start)..count_before(group.value.end);
            add_group(leaves.get_mut(members).unwrap_or_default(), || isolate(group))?;
        }
        Ok(Some(leaves))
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

/// Builds a group once for all of its members, if it has any.
fn add_group(members: &mut [Leaf], build: impl FnOnce() -> Planned<Value>) -> Planned<()> {
    if !members.is_empty() {
        let group = Rc::new(build()?);
        for leaf in members {
            leaf.groups.push(Rc::clone(&group));
        }
    }
    Ok(())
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
