//! Finds the commands of an ES|QL query, and their comparisons of a field with a string.

use crate::tree::{Attribute, Tree};
use evidence::query::scanner::{self, TokenKind};

const OPERATORS: [&str; 7] = ["==", "!=", ":", "LIKE", "RLIKE", "NOT LIKE", "NOT RLIKE"];
/// ` NOT LIKE "a"`, with its spaces.
const MAX_COMPARISON_PARTS: usize = 6;

type Part<'a> = (TokenKind, &'a str);

pub(crate) fn parse(tree: &mut Tree, text: &str) {
    let (parts, mut command) = (split(text), None);
    let mut rest = parts.as_slice();
    while let Some(&(kind, text)) = rest.split_off_first() {
        match (command, matches!(kind, TokenKind::Word | TokenKind::Identifier)) {
            (_, false) => {
                command = command.filter(|_| text != "|");
                tree.write(text);
            }
            (None, true) => {
                let node = *command.insert(tree.open(None));
                tree.set(node, Attribute::Command, text.to_uppercase());
                tree.write(text);
            }
            (Some(parent), true) => write_field(tree, parent, text, &mut rest),
        }
        if let Some(node) = command {
            tree.close(node);
        }
    }
}

/// The tokens, with words such as `level==` split into names and symbols.
fn split(text: &str) -> Vec<Part<'_>> {
    let is_name = |char: char| char.is_ascii_alphanumeric() || "_.@".contains(char);
    let mut parts = Vec::new();
    for token in scanner::esql(text) {
        let mut rest = token.text;
        while !rest.is_empty() {
            let (kind, end) = match token.kind {
                TokenKind::Word if rest.starts_with(is_name) => {
                    (TokenKind::Word, rest.find(|char| !is_name(char)))
                }
                TokenKind::Word => (TokenKind::Symbol, rest.find(is_name)),
                kind => (kind, None),
            };
            let (part, after) = rest.split_at(end.unwrap_or(rest.len()));
            parts.push((kind, part));
            rest = after;
        }
    }
    parts
}

/// Any name counts as a field, because only the source can tell fields from keywords and aliases.
fn write_field(tree: &mut Tree, command: usize, name: &str, rest: &mut &[Part<'_>]) {
    let node = tree.open(Some(command));
    tree.set(node, Attribute::Field, name.trim_matches('`'));
    tree.write(name);
    if let Some((operator, value, length)) = find_comparison(rest) {
        tree.set(node, Attribute::Prefix, name);
        tree.set(node, Attribute::Operator, operator);
        tree.set(node, Attribute::Value, value);
        rest.split_off(..length).into_iter().flatten().for_each(|(_, text)| tree.write(text));
    }
    tree.close(node);
}

/// Returns the operator, the escaped value and the number of parts.
fn find_comparison<'a>(parts: &[Part<'a>]) -> Option<(String, &'a str, usize)> {
    let at = parts.iter().take(MAX_COMPARISON_PARTS).position(|it| it.0 == TokenKind::Quoted)?;
    let words = parts.iter().take(at).filter(|it| it.0 != TokenKind::Space).map(|it| it.1);
    let operator = words.collect::<Vec<_>>().join(" ").to_uppercase();
    // An empty string has no value, and one in triple quotes cannot be rewritten in single ones.
    let string = Some(parts.get(at)?.1).filter(|string| !string.starts_with("\"\""))?;
    let value = string.get(1..string.len() - 1)?;
    OPERATORS.contains(&operator.as_str()).then_some((operator, value, at + 1))
}
