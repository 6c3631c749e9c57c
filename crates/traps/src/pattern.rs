//! Builds a trap from a fragment of a query, so that saving one needs no TOML.

use crate::condition::{Condition, Failures, Pattern};
use crate::result::ResultCondition;
use crate::trap::{InvalidTrap, Rule, Trap};
use crate::tree::{Attribute, Language, Node, Tree};
use evidence::query::SourceKind;

/// The first metric or field of a query.
pub fn suggest_pattern(tree: &Tree) -> Option<String> {
    let compared = || tree.nodes().filter(|node| node.has(Attribute::Value));
    let metric = tree.nodes().find_map(|node| node.get(Attribute::Metric));
    let field = || compared().chain(tree.nodes()).find_map(|node| node.get(Attribute::Field));
    let text = || Some(format!("\"{}\"", compared().next()?.get(Attribute::Value)?));
    metric.or_else(field).map(str::to_owned).or_else(text)
}

impl Trap {
    /// Matches the queries that contain `pattern`, whatever else they filter on. The caller sets
    /// the ID and the texts. `replacement` may be empty.
    pub fn from_pattern(
        kind: SourceKind,
        pattern: &str,
        replacement: &str,
        only_if_empty: bool,
    ) -> Result<Self, InvalidTrap> {
        let (pattern, replacement) = (pattern.trim(), replacement.trim());
        let (language, example, rule) = match kind {
            SourceKind::Prometheus => {
                (Language::Promql, pattern.to_owned(), build_metric_rule(pattern, replacement))
            }
            SourceKind::Search => {
                let example =
                    format!("{pattern}{}", if is_field_name(pattern) { ":*" } else { "" });
                let rule = build_search_rule(&example, replacement);
                (Language::Lucene, example, rule)
            }
        };
        let rule = rule.map_err(|problem| InvalidTrap(problem.to_owned()))?;
        let rules = vec![Rule { result: only_if_empty.then_some(ResultCondition::Empty), ..rule }];
        let mut trap = Self { language, example, rules, ..Self::default() };
        if !replacement.is_empty() {
            let corrected = trap.parse_example(&trap.example).and_then(|tree| trap.correct(&tree));
            trap.counterexample = corrected.ok_or_else(|| {
                InvalidTrap("the replacement would raise the trap too".to_owned())
            })?;
        }
        Ok(trap)
    }
}

fn build_metric_rule(pattern: &str, replacement: &str) -> Result<Rule, &'static str> {
    let tree = Tree::parse(Language::Promql, pattern, None).ok_or("the pattern is not PromQL")?;
    let selectors: Vec<_> = tree.nodes().filter(|node| is_selector(*node)).collect();
    let [selector] = selectors[..] else { return Err("the pattern must have exactly one metric") };
    let mut rule = Rule { condition: require_same_path(selector), ..Rule::default() };
    if replacement.is_empty() {
        return Ok(rule);
    }
    let tree = Tree::parse(Language::Promql, replacement, None);
    let (new, metric) = (tree.iter().flat_map(Tree::nodes).next())
        .filter(|root| !root.has(Attribute::Range) && root.get(Attribute::Modifiers) == Some(""))
        .and_then(|root| Some((root, root.get(Attribute::Metric)?)))
        .ok_or("the replacement must be a metric name, with or without label matchers")?;
    // If the replacement only adds matchers, queries that have them are correct.
    let corrected = require_same_path(new);
    if !corrected.matches(selector, &mut Vec::new(), &mut Failures::default()) {
        rule.condition.none.push(corrected);
    }
    let matchers = selector.children().chain(new.children());
    rule.replaced_labels =
        matchers.filter_map(|node| node.get(Attribute::Label)).map(str::to_owned).collect();
    let added = new.values(Attribute::Matcher).collect::<Vec<_>>().join(",");
    rule.rewrite.insert(Language::Promql, [metric, "{${matchers}", &added, "}${suffix}"].concat());
    Ok(rule)
}

fn is_selector(node: Node<'_>) -> bool {
    node.has(Attribute::Metric) || node.has(Attribute::Matcher)
}

/// Requires a node like this one, inside the same functions and operators with the same numbers.
fn require_same_path(node: Node<'_>) -> Condition {
    use Attribute::{Aggregation, Function, GroupLabel, Matcher, Metric, Number, Operator};
    let mut condition =
        require_same(node, &[Metric, Matcher, Function, Aggregation, GroupLabel, Operator]);
    let number = node.children().find(|child| child.has(Number));
    condition.child = number.map(|number| Box::new(require_same(number, &[Number])));
    condition.parent = node.parent().map(|parent| Box::new(require_same_path(parent)));
    condition
}

fn require_same(node: Node<'_>, attributes: &[Attribute]) -> Condition {
    let values = node.data.attributes.iter().filter(|(name, _)| attributes.contains(name));
    let all = values
        .map(|(name, value)| Condition::with_pattern(*name, Pattern::OneOf(vec![value.clone()])));
    Condition { all: all.collect(), ..Condition::default() }
}

fn build_search_rule(example: &str, replacement: &str) -> Result<Rule, &'static str> {
    let tree = Tree::parse(Language::Lucene, example, None);
    let term = match tree.iter().flat_map(Tree::nodes).collect::<Vec<_>>()[..] {
        [_, term] if term.has(Attribute::Clause) && term.text() != "*" => term,
        _ => return Err("the pattern must be a field, field:value or a quoted text"),
    };
    let condition = match term.get(Attribute::Clause) {
        Some("exists") => require_same(term, &[Attribute::Field]),
        _ => require_same(term, &[Attribute::Field, Attribute::Value]),
    };
    let mut rule = Rule { condition, ..Rule::default() };
    if replacement.is_empty() {
        return Ok(rule);
    }
    let field = term.get(Attribute::Field).filter(|_| is_field_name(replacement));
    let field = regex::escape(field.ok_or("only a field name can replace a field")?);
    let around =
        Pattern::try_from(format!(r#"(?<before>(?:.*?["`])??){field}(?<after>["`:=!\s].*|)"#))
            .map_err(|_| "the field name is too long")?;
    // A term inside `field:(a OR b)` matches, but has no field name to replace.
    rule.condition.any =
        vec![Condition::with_pattern(Attribute::Text, around), Condition::default()];
    rule.rewrite = [Language::Lucene, Language::Kql, Language::Dsl, Language::Esql]
        .map(|language| (language, ["${before}", replacement, "${after}"].concat()))
        .into();
    Ok(rule)
}

fn is_field_name(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|char| char.is_alphanumeric() || "_.@-".contains(char))
}
