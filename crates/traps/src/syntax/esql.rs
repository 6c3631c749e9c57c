//! Finds the commands of an ES|QL query, and their comparisons of a field with a string.

use super::compile;
use crate::tree::{Attribute, Tree};
use regex::{Captures, Regex};
use std::sync::LazyLock;

static TOKEN: LazyLock<Regex> = LazyLock::new(|| {
    compile(
        r#"(?xs)
            //[^\n]* | /\*.*?\*/ | """.*?""" | "(?:\\.|[^"\\])*"
          | (?<field> [A-Za-z0-9_.@]+ | `[^`]+` )
            (?:
              (?<operator> \s*(?:==|!=|:) | \s+(?i-u:(?:not\s+)?r?like) ) \s*
              "(?<value> (?:\\.|[^"\\])+ )"
            )?
          | ."#,
    )
});

pub(crate) fn parse(tree: &mut Tree, text: &str) {
    let mut command = None;
    for token in TOKEN.captures_iter(text) {
        let text = &token[0];
        match (command, token.name("field")) {
            (_, None) => {
                command = command.filter(|_| text != "|");
                tree.write(text);
            }
            (None, Some(name)) => {
                let node = *command.insert(tree.open(None));
                tree.set(node, Attribute::Command, name.as_str().to_uppercase());
                tree.write(text);
            }
            (Some(parent), Some(_)) => write_field(tree, parent, &token),
        }
        if let Some(node) = command {
            tree.close(node);
        }
    }
}

/// Any name counts as a field, because only the source can tell fields from keywords and aliases.
fn write_field(tree: &mut Tree, command: usize, token: &Captures<'_>) {
    let node = tree.open(Some(command));
    tree.set(node, Attribute::Field, token["field"].trim_matches('`'));
    if let (Some(operator), Some(value)) = (token.name("operator"), token.name("value")) {
        let words: Vec<&str> = operator.as_str().split_whitespace().collect();
        tree.set(node, Attribute::Prefix, &token["field"]);
        tree.set(node, Attribute::Operator, words.join(" ").to_uppercase());
        tree.set(node, Attribute::Value, value.as_str());
    }
    tree.write(&token[0]);
    tree.close(node);
}
