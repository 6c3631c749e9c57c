//! Splits a Lucene query string or KQL into terms, operators and groups, keeping the text as typed.
//!
//! Operators are siblings of their terms, because Lucene has no operator precedence.

use super::escape;
use crate::tree::{Attribute, Language, MAX_NODES, Tree};
use evidence::query::scanner::{self, Token, TokenKind, unquote};

const MAX_DEPTH: usize = 32;

/// `field` and `is_negated` describe the surrounding Query DSL, if any.
pub(crate) fn parse(
    tree: &mut Tree,
    text: &str,
    field: Option<&str>,
    is_negated: bool,
) -> Option<()> {
    let is_kql = tree.language == Language::Kql;
    let tokens = Vec::from_iter(if is_kql { scanner::kql(text) } else { scanner::lucene(text) });
    if tokens.iter().any(|token| token.kind == TokenKind::Invalid) {
        return None;
    }
    let node = tree.open(None);
    let mut parser = Parser { tree, text, rest: &tokens, is_kql };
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
    text: &'a str,
    rest: &'a [Token<'a>],
    is_kql: bool,
}

impl<'a> Parser<'a> {
    /// Moves `count` tokens from the input to the tree, and returns their text.
    fn take(&mut self, count: usize) -> &'a str {
        let start = self.offset();
        self.rest = self.rest.get(count..).unwrap_or_default();
        let taken = self.text.get(start..self.offset()).unwrap_or_default();
        self.tree.write(taken);
        taken
    }

    fn offset(&self) -> usize {
        self.rest.first().map_or(self.text.len(), |token| token.start)
    }

    fn is_at(&self, symbol: &str) -> bool {
        self.rest.first().is_some_and(|token| token.text == symbol)
    }

    fn find_operator(&self) -> Option<&'static str> {
        let token = self.rest.first().filter(|token| token.kind == TokenKind::Operator)?;
        Some(match token.text.to_ascii_uppercase().as_str() {
            "AND" | "&&" => "AND",
            "OR" | "||" => "OR",
            "+" => "+",
            _ => "NOT",
        })
    }

    fn parse_group(&mut self, group: Group<'a>) -> Option<()> {
        let (mut operator, mut previous): (Option<&str>, Option<Group<'a>>) = (None, None);
        loop {
            let is_blank =
                |it: &&Token<'_>| matches!(it.kind, TokenKind::Space | TokenKind::Modifier);
            self.take(self.rest.iter().take_while(is_blank).count());
            if self.rest.is_empty() || self.is_at(")") {
                return Some(());
            }
            if self.tree.nodes.len() >= MAX_NODES {
                return None;
            }
            let node = self.tree.open(Some(group.node));
            if let Some(name) = self.find_operator() {
                self.take(1);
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
        let prefix = self.take(self.measure_prefix());
        if let Some((field, _)) = prefix.rsplit_once(':') {
            if self.is_kql && operand.field.is_some() {
                return None;
            }
            operand.field = Some(field.trim_end());
        }
        self.tree.set(operand.node, Attribute::Prefix, prefix);
        self.tree.set(operand.node, Attribute::Negated, operand.is_negated);
        if self.is_at("(") && operand.depth < MAX_DEPTH {
            self.take(1);
            self.parse_group(Group { depth: operand.depth + 1, ..operand })?;
            self.is_at(")").then(|| self.take(1))?;
        } else {
            let value = self.take(self.measure_value()?);
            self.describe_term(operand, value);
        }
        Some(operand)
    }

    /// Counts the tokens of `field:` and its spaces.
    fn measure_prefix(&self) -> usize {
        let mut code = self.rest.iter().enumerate().filter(|(_, it)| it.kind != TokenKind::Space);
        match (code.next(), code.next()) {
            (Some((_, name)), Some((_, colon)))
                if name.kind == TokenKind::Word && colon.text == ":" =>
            {
                code.next().map_or(self.rest.len(), |(index, _)| index)
            }
            _ => 0,
        }
    }

    /// Counts the tokens of a value. In KQL it continues up to the next operator, and in Lucene up
    /// to the next space, so that `/api/orders` is one value.
    fn measure_value(&self) -> Option<usize> {
        let is_parenthesis = |token: &Token<'_>| matches!(token.text, "(" | ")");
        let first = self.rest.first().filter(|token| !is_parenthesis(token))?;
        let head = match first.kind {
            TokenKind::Quoted | TokenKind::Range if !self.is_kql => return Some(1),
            _ if first.text == "{" => self.rest.iter().position(|token| token.text == "}")?,
            _ => 0,
        };
        let ends: &[TokenKind] = if self.is_kql {
            &[TokenKind::Operator]
        } else {
            &[TokenKind::Space, TokenKind::Quoted]
        };
        let tail = self.rest.iter().enumerate().skip(head + 1);
        let last = tail
            .take_while(|(_, token)| !is_parenthesis(token) && !ends.contains(&token.kind))
            .filter(|(_, token)| token.kind != TokenKind::Space)
            .last();
        Some(last.map_or(head, |(index, _)| index) + 1)
    }

    fn describe_term(&mut self, term: Group<'_>, text: &str) {
        let clause = match text.chars().next() {
            Some('"') if text.ends_with('"') => "match_phrase",
            Some('[' | '{' | '<' | '>') => "range",
            Some('/') if !self.is_kql => "regexp",
            _ if text == "*" => "exists",
            _ if text.contains(['*', '?']) => "wildcard",
            _ => "match",
        };
        self.tree.set(term.node, Attribute::Clause, clause);
        self.tree.set(term.node, Attribute::Value, escape(&unquote(text)));
        if let Some(field) = term.field {
            self.tree.set(term.node, Attribute::Field, field);
        }
    }
}
