//! Prints a Query DSL body into a tree with one node for each `"key": value` pair.

use super::{escape, terms};
use crate::tree::{Attribute, Language, NodeData, Tree};
use serde_json::Value;

/// The queries that use a field name as their key.
const FIELD_QUERIES: [&str; 8] =
    ["match", "match_phrase", "prefix", "range", "regexp", "term", "terms", "wildcard"];

pub(crate) fn parse(tree: &mut Tree, text: &str) -> Option<()> {
    write_value(tree, &serde_json::from_str(text).ok()?, None, false);
    Some(())
}

fn write_value(tree: &mut Tree, value: &Value, parent: Option<usize>, is_negated: bool) {
    match value {
        Value::Object(_) => write_object(tree, value, parent, is_negated),
        Value::Array(items) => {
            tree.write("[");
            for (position, item) in items.iter().enumerate() {
                tree.write(if position == 0 { "" } else { ", " });
                write_value(tree, item, parent, is_negated);
            }
            tree.write("]");
        }
        scalar => tree.write(&scalar.to_string()),
    }
}

fn write_object(tree: &mut Tree, object: &Value, parent: Option<usize>, is_negated: bool) {
    let is_query_string = tree.text.ends_with(r#""query_string": "#);
    tree.write("{");
    for (position, (key, value)) in object.as_object().into_iter().flatten().enumerate() {
        tree.write(if position == 0 { "" } else { ", " });
        let node = tree.open(parent);
        tree.set(node, Attribute::Key, key);
        tree.set(node, Attribute::Negated, is_negated);
        describe_pair(tree, node, key, value);
        tree.write(&format!("\"{}\": ", escape(key)));
        if let (true, "query", Some(text)) = (is_query_string, key.as_str(), value.as_str()) {
            embed_query_string(tree, node, text, find_default_field(object), is_negated);
        }
        write_value(tree, value, Some(node), is_negated != (key == "must_not"));
        tree.close(node);
    }
    tree.write("}");
}

fn describe_pair(tree: &mut Tree, node: usize, key: &str, body: &Value) {
    let mut value = body;
    if let Some((field, operand)) = find_field(key, body) {
        tree.set(node, Attribute::Clause, key);
        tree.set(node, Attribute::Field, field);
        value = operand.get("value").or(operand.get("query")).unwrap_or(operand);
    }
    for value in value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice) {
        match value {
            Value::String(text) => tree.set(node, Attribute::Value, escape(text)),
            Value::Number(_) | Value::Bool(_) => tree.set(node, Attribute::Value, value),
            _ => {}
        }
    }
}

/// The field of a leaf query or aggregation, and what it is compared with.
fn find_field<'a>(key: &str, body: &'a Value) -> Option<(&'a str, &'a Value)> {
    if let Some(field) = body.get("field") {
        return Some((field.as_str()?, body));
    }
    let mut pairs = body.as_object().filter(|_| FIELD_QUERIES.contains(&key))?.iter();
    let (field, operand) = pairs.find(|(name, _)| !matches!(name.as_str(), "boost" | "_name"))?;
    Some((field, operand))
}

fn find_default_field(options: &Value) -> Option<&str> {
    match options.get("fields").and_then(Value::as_array).map(Vec::as_slice) {
        Some([only]) => only.as_str(),
        _ => options.get("default_field")?.as_str(),
    }
}

/// Adds the nodes of a query string that is about to be written as a JSON string.
fn embed_query_string(
    tree: &mut Tree,
    parent: usize,
    text: &str,
    field: Option<&str>,
    is_negated: bool,
) {
    let mut inner = Tree::new(Language::Lucene);
    if terms::parse(&mut inner, text, field, is_negated).is_none() {
        return;
    }
    let (first_index, start) = (tree.nodes.len(), tree.text.len() + 1);
    let locate = |offset: usize| start + escape(text.get(..offset).unwrap_or_default()).len();
    for mut node in inner.nodes {
        let own_text = text.get(node.span.clone()).unwrap_or_default();
        node.attributes.push((Attribute::Text, own_text.to_owned()));
        tree.nodes.push(NodeData {
            parent: Some(node.parent.map_or(parent, |index| first_index + index)),
            span: locate(node.span.start)..locate(node.span.end),
            ..node
        });
    }
}
