//! Diagnoses PromQL: first its selectors, then the operators above them.

mod buckets;
mod checks;
mod history;
mod operators;
mod selector;
mod tree;

use super::prober::{Prober, TOO_LARGE, give_up};
use super::{FoundCause, Planned};
use checks::{Checks, Counts};
use evidence::query::{MAX_QUERY_CHARS, Query, QuerySpec};
use evidence::time::Window;
use promql_parser::parser::Expr;
use std::collections::BTreeSet;
use tree::Node;

struct Metrics<'a> {
    prober: Prober<'a>,
    root: &'a Expr,
}

pub(super) fn diagnose(prober: Prober<'_>) -> Planned<FoundCause> {
    let root = evidence::query::promql::parse(prober.case.query.ask.text())
        .map_err(|_| give_up("Only standard PromQL can be diagnosed."))?;
    let metrics = Metrics { prober, root: &root };
    let nodes = tree::list_required(&root, metrics.window());
    let (selectors, operators): (Vec<_>, Vec<_>) =
        nodes.iter().partition(|node| node.selector().is_some());
    if let Some(node) = metrics.find_first_empty(&selectors)?
        && let Some(selector) = node.selector()
    {
        return selector::explain(&metrics, node, selector);
    }
    if let Some(verdict) = nodes.iter().find_map(|node| buckets::explain(&metrics, node)) {
        return Ok(verdict);
    }
    match metrics.find_first_empty(&operators)? {
        Some(node) => operators::explain(&metrics, node),
        None => Ok(FoundCause::no_longer_empty(prober.case.query)),
    }
}

impl Metrics<'_> {
    /// The first and last time at which the query is evaluated.
    fn window(&self) -> Window {
        let Query { ask: spec, window } = self.prober.case.query;
        if spec.is_range() { *window } else { Window { start: window.end, end: window.end } }
    }

    /// Another expression at the same evaluation times.
    fn with_text(&self, text: String) -> Query {
        let spec = match self.prober.case.query.ask.step_secs() {
            Some(step_secs) => QuerySpec::promql_range(text, step_secs),
            None => QuerySpec::promql_instant(text),
        };
        Query { ask: spec, window: self.window() }
    }

    /// The query with `edit` applied to each of its expressions.
    fn rewrite(&self, edit: impl Fn(&mut Expr)) -> Query {
        self.with_text(tree::rewrite(self.root, edit).to_string())
    }

    fn replace(&self, old: &Expr, new: &Expr) -> Query {
        self.rewrite(|expr| {
            if expr == old {
                expr.clone_from(new);
            }
        })
    }

    fn evaluate(&self, checks: &Checks) -> Planned<Counts<'_>> {
        self.prober.run(self.with_text(checks.to_promql())).map(Counts::of)
    }

    fn find_first_empty<'n>(&self, nodes: &[&'n Node<'n>]) -> Planned<Option<&'n Node<'n>>> {
        if nodes.is_empty() {
            return Ok(None);
        }
        let (mut parts, mut length) = (BTreeSet::new(), 0);
        for part in nodes.iter().flat_map(|node| node.list_parts()) {
            let part_length = part.len();
            if parts.insert(part) {
                length += part_length;
            }
            if length > MAX_QUERY_CHARS {
                return Err(give_up(TOO_LARGE));
            }
        }
        let named = || (1..).map(|number| format!("part {number}")).zip(&parts);
        let mut checks = Checks::default();
        for (name, part) in named() {
            checks.count(&name, part);
        }
        let counts = self.evaluate(&checks)?;
        let empty: BTreeSet<_> =
            named().filter(|(name, _)| !counts.has(name)).map(|(_, part)| part).collect();
        Ok(nodes.iter().copied().find(|node| node.list_parts().all(|part| empty.contains(&part))))
    }
}
