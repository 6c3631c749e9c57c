//! A trap, and how it is matched and corrected.

use crate::condition::{Captures, Condition, Failures};
use crate::result::{QueryResult, ResultCondition};
use crate::syntax::escape;
use crate::tree::{Attribute, Language, Node, Tree};
use evidence::reading::{Data, Outcome};
use serde::Deserialize;
use std::collections::BTreeMap;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct InvalidTrap(pub(crate) String);

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Trap {
    pub id: String,
    /// One line.
    pub warning: String,
    pub explanation: String,
    /// The language of the examples. A trap for one search language is tried on all of them.
    #[serde(default)]
    pub language: Language,
    /// A query that raises the trap.
    pub example: String,
    /// A query that does not.
    pub counterexample: String,
    /// Makes the examples range queries.
    pub(crate) example_step_secs: Option<u32>,
    /// Any one of them raises the trap.
    #[serde(rename = "rule")]
    pub(crate) rules: Vec<Rule>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Rule {
    #[serde(rename = "match")]
    pub condition: Condition,
    pub result: Option<ResultCondition>,
    /// Warns in the editor too, where `result` cannot be tested yet.
    #[serde(default)]
    pub before_run: bool,
    /// Templates that replace the matched node.
    #[serde(default)]
    pub rewrite: BTreeMap<Language, String>,
    /// Labels to leave out of `${matchers}`.
    #[serde(default)]
    pub replaced_labels: Vec<String>,
}

struct Match<'a> {
    rule: &'a Rule,
    node: Node<'a>,
    captures: Captures,
}

impl Trap {
    pub fn is_raised(&self, tree: &Tree, result: QueryResult<'_>) -> bool {
        self.find_matches(tree).any(|found| found.is_confirmed(result))
    }

    /// A sentence that names the series which raise the trap, unless all of them do.
    pub fn describe_scope(&self, tree: &Tree, data: &Data) -> Option<String> {
        self.find_matches(tree)
            .find_map(|found| crate::scope::describe(found.rule.result?, found.node, data))
    }

    /// Whether [`is_raised`](Self::is_raised) depends on more than the result's outcome.
    pub fn needs_data(&self, tree: &Tree) -> bool {
        self.find_matches(tree)
            .any(|found| found.rule.result.is_some_and(ResultCondition::needs_data))
    }

    /// Rewrites every match. Returns `None` unless that gives a valid query without this trap.
    pub fn correct(&self, tree: &Tree) -> Option<String> {
        let (mut text, mut copied) = (String::new(), 0);
        for found in self.find_matches(tree) {
            let span = &found.node.data.span;
            // The range is invalid for a match inside the previous one.
            if let (Some(before), Some(new)) = (tree.text.get(copied..span.start), found.rewrite())
            {
                text.extend([before, &new]);
                copied = span.end;
            }
        }
        text.push_str(tree.text.get(copied..).filter(|_| copied > 0)?);
        let corrected = Tree::parse(tree.language, &text, tree.step_secs)?;
        (!self.is_raised(&corrected, QueryResult::Assumed)).then_some(corrected.text)
    }

    /// Parses `text` with the language and step of the examples.
    pub fn parse_example(&self, text: &str) -> Option<Tree> {
        Tree::parse(self.language, text, self.example_step_secs)
    }

    /// In the order of the text.
    fn find_matches<'a>(&'a self, tree: &'a Tree) -> impl Iterator<Item = Match<'a>> {
        let applies = (self.language == Language::Promql) == (tree.language == Language::Promql);
        let nodes = tree.nodes().take_while(move |_| applies);
        let pairs = nodes.flat_map(move |node| self.rules.iter().map(move |rule| (node, rule)));
        let mut failures = Failures::default();
        pairs.filter_map(move |(node, rule)| {
            let mut captures = Captures::new();
            let is_match = rule.condition.matches(node, &mut captures, &mut failures);
            is_match.then_some(Match { rule, node, captures })
        })
    }
}

impl Match<'_> {
    fn is_confirmed(&self, result: QueryResult<'_>) -> bool {
        match (result, self.rule.result) {
            (QueryResult::Known(Outcome::CouldNotAsk, _), _) => false,
            (QueryResult::Assumed, _) | (_, None) => true,
            (QueryResult::Unknown, Some(_)) => self.rule.before_run,
            (QueryResult::Known(outcome, data), Some(test)) => test.holds(self.node, outcome, data),
        }
    }

    /// Returns `None` without a template, or if one of its variables has no value.
    fn rewrite(&self) -> Option<String> {
        let mut parts = self.rule.rewrite.get(&self.node.data.language)?.split("${");
        let mut text = parts.next()?.to_owned();
        for part in parts {
            let (name, rest) = part.split_once('}')?;
            text.extend([self.look_up(name)?.as_str(), rest]);
        }
        Some(if self.node.is_embedded() { escape(&text) } else { text })
    }

    fn look_up(&self, name: &str) -> Option<String> {
        if let Some((_, value)) = self.captures.iter().find(|(captured, _)| captured == name) {
            return Some(value.clone());
        }
        match name {
            "matchers" => Some(self.list_matchers()),
            "suffix" => {
                let range = self.node.get(Attribute::Range).map(|range| format!("[{range}]"));
                Some(range.unwrap_or_default() + self.node.get(Attribute::Modifiers)?)
            }
            _ => Some(self.node.get(name.parse().ok()?)?.to_owned()),
        }
    }

    /// Each matcher ends with a comma, so that a template can append its own.
    fn list_matchers(&self) -> String {
        let is_kept = |label: &str| {
            label != "__name__" && !self.rule.replaced_labels.iter().any(|other| other == label)
        };
        let kept =
            self.node.children().filter(|node| node.get(Attribute::Label).is_some_and(is_kept));
        kept.flat_map(|matcher| [matcher.text(), ","]).collect()
    }
}
