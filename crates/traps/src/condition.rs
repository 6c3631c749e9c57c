//! Conditions on a node, its attributes and its relatives.

use crate::tree::{Attribute, Node};
use regex::bytes::{Regex, RegexBuilder};
use serde::Deserialize;
use std::collections::BTreeMap;

/// The named groups that a condition's patterns matched.
pub(crate) type Captures = Vec<(String, String)>;

/// For each condition on a relative, the nodes of one tree that are known to fail it. Without this,
/// every level of `contains` or `inside` would multiply the work by the size of the tree.
#[derive(Default)]
pub(crate) struct Failures(BTreeMap<*const Condition, Vec<bool>>);

/// Matches the whole value of an attribute.
#[derive(Clone, Debug, Deserialize)]
#[serde(try_from = "String")]
pub(crate) enum Pattern {
    OneOf(Vec<String>),
    Regex(Regex),
}

impl TryFrom<String> for Pattern {
    type Error = regex::Error;

    fn try_from(text: String) -> Result<Self, regex::Error> {
        // Most patterns are lists of names, which need no compiling.
        if text.split('|').all(|name| regex::escape(name) == name) {
            return Ok(Self::OneOf(text.split('|').map(str::to_owned).collect()));
        }
        RegexBuilder::new(&format!("^(?s:{text})$")).unicode(false).build().map(Self::Regex)
    }
}

impl Pattern {
    fn matches(&self, value: &str, captures: &mut Captures) -> bool {
        let regex = match self {
            Self::OneOf(names) => return names.iter().any(|name| name == value),
            Self::Regex(regex) => regex,
        };
        let Some(groups) = regex.captures(value.as_bytes()) else { return false };
        captures.extend(regex.capture_names().flatten().filter_map(|name| {
            Some((name.to_owned(), value.get(groups.name(name)?.range())?.to_owned()))
        }));
        true
    }
}

/// Holds if all of its parts do.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Condition {
    pub all: Vec<Self>,
    pub any: Vec<Self>,
    pub none: Vec<Self>,
    pub parent: Option<Box<Self>>,
    pub child: Option<Box<Self>>,
    pub inside: Option<Box<Self>>,
    pub contains: Option<Box<Self>>,
    pub previous: Option<Box<Self>>,
    pub next: Option<Box<Self>>,
    pub aggregated_by: Option<Box<Self>>,
    /// An aggregation that removes the matching labels.
    pub drops: Option<Pattern>,
    #[serde(flatten)]
    pub attributes: BTreeMap<Attribute, Pattern>,
}

impl Condition {
    pub(crate) fn with_pattern(attribute: Attribute, pattern: Pattern) -> Self {
        Self { attributes: [(attribute, pattern)].into(), ..Self::default() }
    }

    /// Adds to `captures` only on success.
    pub fn matches(
        &self,
        node: Node<'_>,
        captures: &mut Captures,
        failures: &mut Failures,
    ) -> bool {
        let length = captures.len();
        let is_match = self.matches_attributes(node, captures)
            && (self.any.is_empty()
                || self.any.iter().any(|part| part.matches(node, captures, failures)))
            && self.all.iter().all(|part| part.matches(node, captures, failures))
            && self.matches_relatives(node, captures, failures)
            && !self.none.iter().any(|part| part.matches(node, captures, failures));
        if !is_match {
            captures.truncate(length);
        }
        is_match
    }

    fn matches_attributes(&self, node: Node<'_>, captures: &mut Captures) -> bool {
        self.attributes.iter().all(|(attribute, pattern)| {
            node.values(*attribute).any(|value| pattern.matches(value, captures))
        }) && self.drops.as_ref().is_none_or(|labels| drops_labels(node, labels))
    }

    fn matches_relatives(
        &self,
        node: Node<'_>,
        captures: &mut Captures,
        failures: &mut Failures,
    ) -> bool {
        matches_some(self.parent.as_deref(), || node.parent(), captures, failures)
            && matches_some(self.child.as_deref(), || node.children(), captures, failures)
            && matches_some(self.previous.as_deref(), || node.previous(), captures, failures)
            && matches_some(self.next.as_deref(), || node.next(), captures, failures)
            && matches_some(self.inside.as_deref(), || node.ancestors(), captures, failures)
            && matches_some(self.contains.as_deref(), || node.descendants(), captures, failures)
            && matches_some(
                self.aggregated_by.as_deref(),
                || find_aggregation(node),
                captures,
                failures,
            )
    }
}

fn matches_some<'a, Nodes: IntoIterator<Item = Node<'a>>>(
    condition: Option<&Condition>,
    relatives: impl FnOnce() -> Nodes,
    captures: &mut Captures,
    failures: &mut Failures,
) -> bool {
    let Some(condition) = condition else { return true };
    let key = std::ptr::from_ref(condition);
    let mut failed = failures.0.remove(&key).unwrap_or_default();
    let is_match = relatives().into_iter().any(|relative| {
        failed.resize(relative.tree.nodes.len(), false);
        failed.get_mut(relative.index).is_some_and(|has_failed| {
            *has_failed = *has_failed || !condition.matches(relative, captures, failures);
            !*has_failed
        })
    });
    failures.0.insert(key, failed);
    is_match
}

/// The aggregation that receives all of a node's series. A join or comparison may remove some.
fn find_aggregation(node: Node<'_>) -> Option<Node<'_>> {
    let passes_all = |node: &Node<'_>| match node.get(Attribute::Operator) {
        Some("*" | "/") => node.children().any(|operand| operand.has(Attribute::Number)),
        Some(_) => false,
        None => !node.has(Attribute::Aggregation),
    };
    node.ancestors().find(|node| !passes_all(node)).filter(|node| node.has(Attribute::Aggregation))
}

fn drops_labels(node: Node<'_>, labels: &Pattern) -> bool {
    let is_listed =
        node.values(Attribute::GroupLabel).any(|label| labels.matches(label, &mut Vec::new()));
    node.get(Attribute::Grouping).is_some_and(|text| text.starts_with(" without") == is_listed)
}
