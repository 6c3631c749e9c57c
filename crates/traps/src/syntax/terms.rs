//! Splits a Lucene query string or KQL into terms, operators and groups, keeping the text as typed.
//!
//! Operators are siblings of their terms, because Lucene has no operator precedence.

use super::{compile, escape};
use crate::tree::{Attribute, Language, MAX_NODES, Tree};
use regex::Regex;
use std::sync::LazyLock;

const MAX_DEPTH: usize = 32;

static SPACE: LazyLock<Regex> = LazyLock::new(|| compile(r"^(?:[~^][0-9.]*)*\s*"));
static PREFIX: LazyLock<Regex> = LazyLock::new(|| compile(r#"^(?:\\.|[^\s:()"\\\[{/<>])+\s*:\s*"#));
static VALUE: LazyLock<Regex> = LazyLock::new(|| {
    compile(
        r#"(?xs)^(?:
            "(?:\\.|[^"\\])*"
          | [\[{] [^\]}]* [\]}]
          | /(?:\\.|[^/\\])*/ [^\s()"]*
          | (?:\\.|[^\s()"\\])+
        )"#,
    )
});
static ESCAPE: LazyLock<Regex> = LazyLock::new(|| compile(r"(?s)\\(.)"));

/// `field` and `is_negated` describe the surrounding Query DSL, if any.
pub(crate) fn parse(
    tree: &mut Tree,
    text: &str,
    field: Option<&str>,
    is_negated: bool,
) -> Option<()> {
    let node = tree.open(None);
    let mut parser = Parser { is_kql: tree.language == Language::Kql, tree, rest: text };
    parser.parse_group(Group { node, field, is_negated, depth: 0 })?;
    parser.tree.close(node);
    parser.rest.is_empty().then_some(())
}

#[derive(Clone, Copy)]
struct Group<'a> {
    node: usize,
    field: Option<&'a str>,
    is_negated: bool,
    depth: usize,
}

struct Parser<'a> {
    tree: &'a mut Tree,
    rest: &'a str,
    is_kql: bool,
}

impl<'a> Parser<'a> {
    /// Moves `length` bytes from the input to the tree.
    fn take(&mut self, length: usize) -> &'a str {
        let (taken, rest) = self.rest.split_at(length);
        self.tree.write(taken);
        self.rest = rest;
        taken
    }

    fn take_match(&mut self, pattern: &Regex) -> &'a str {
        self.take(pattern.find(self.rest).map_or(0, |found| found.end()))
    }

    /// Returns the name and length of the operator that starts `text`.
    fn find_operator(&self, text: &str) -> Option<(&'static str, usize)> {
        let word = VALUE.find(text)?.as_str();
        let is_named =
            |name: &&str| word == *name || self.is_kql && word.eq_ignore_ascii_case(name);
        match (["AND", "OR", "NOT"].into_iter().find(is_named), word) {
            (Some(name), _) => Some((name, word.len())),
            _ if self.is_kql => None,
            (_, "&&") => Some(("AND", 2)),
            (_, "||") => Some(("OR", 2)),
            _ if word.starts_with(['-', '!']) => Some(("NOT", 1)),
            _ => word.starts_with('+').then_some(("+", 1)),
        }
    }

    fn parse_group(&mut self, group: Group<'a>) -> Option<()> {
        let (mut operator, mut previous): (Option<&str>, Option<Group<'a>>) = (None, None);
        loop {
            self.take_match(&SPACE);
            if self.rest.is_empty() || self.rest.starts_with(')') {
                return Some(());
            }
            if self.tree.nodes.len() >= MAX_NODES {
                return None;
            }
            let node = self.tree.open(Some(group.node));
            if let Some((name, length)) = self.find_operator(self.rest) {
                self.take(length);
                self.tree.set(node, Attribute::Operator, name);
                (operator, previous) = (Some(name), None);
            } else {
                let is_negated = group.is_negated != (operator.take() == Some("NOT"));
                let operand = self.parse_operand(Group { node, is_negated, ..group })?;
                if let Some(previous) = previous.replace(operand) {
                    let is_same = operand.field.is_some() && operand.field == previous.field;
                    self.tree.set(
                        node,
                        Attribute::Adjacent,
                        if is_same { "same_field" } else { "other" },
                    );
                }
            }
            self.tree.close(node);
        }
    }

    /// Returns the operand with its own field, if it names one.
    fn parse_operand(&mut self, mut operand: Group<'a>) -> Option<Group<'a>> {
        let prefix = self.take_match(&PREFIX);
        if let Some((field, _)) = prefix.rsplit_once(':') {
            if self.is_kql && operand.field.is_some() {
                return None;
            }
            operand.field = Some(field.trim_end());
        }
        self.tree.set(operand.node, Attribute::Prefix, prefix);
        self.tree.set(operand.node, Attribute::Negated, operand.is_negated);
        if self.rest.starts_with('(') && operand.depth < MAX_DEPTH {
            self.take(1);
            self.parse_group(Group { depth: operand.depth + 1, ..operand })?;
            self.rest.starts_with(')').then(|| self.take(1))?;
        } else {
            let value = self.take(self.measure_value()?);
            self.describe_term(operand, value);
        }
        Some(operand)
    }

    /// In KQL, an unquoted value continues up to the next operator.
    fn measure_value(&self) -> Option<usize> {
        let mut end = VALUE.find(self.rest)?.end();
        while self.is_kql
            && let Some(next) = self.rest.get(end..).map(str::trim_start)
            && let (None, Some(word)) = (self.find_operator(next), VALUE.find(next))
        {
            end = self.rest.len() - next.len() + word.end();
        }
        Some(end)
    }

    fn describe_term(&mut self, term: Group<'_>, text: &str) {
        let (clause, value) = match text.strip_prefix('"').and_then(|text| text.strip_suffix('"')) {
            Some(phrase) => ("match_phrase", phrase),
            None if text == "*" => ("exists", text),
            None if text.starts_with(['[', '{', '<', '>']) => ("range", text),
            None if text.starts_with('/') && !self.is_kql => ("regexp", text),
            None if text.contains(['*', '?']) => ("wildcard", text),
            None => ("match", text),
        };
        self.tree.set(term.node, Attribute::Clause, clause);
        self.tree.set(term.node, Attribute::Value, escape(&ESCAPE.replace_all(value, "$1")));
        if let Some(field) = term.field {
            self.tree.set(term.node, Attribute::Field, field);
        }
    }
}
