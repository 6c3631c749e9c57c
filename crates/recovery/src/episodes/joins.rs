//! Keeps a duplicate series from failing a whole range query.
//!
//! While two pods of an exporter overlap, a join finds two series where it allows one. That costs the
//! rule one evaluation, but would cost Inquest the chart, the history and the verdict.

use evidence::query::promql::parse;
use promql_parser::parser::token::T_TOPK;
use promql_parser::parser::{BinaryExpr, Expr, LabelModifier, VectorMatchCardinality};

/// The condition, in which each join takes one of any duplicates. A text without such a join, or one
/// that is not PromQL, is returned as it is.
pub fn tolerate_duplicates(condition: &str) -> String {
    let Ok(original) = parse(condition) else { return condition.to_owned() };
    let mut tolerant = original.clone();
    visit_joins(&mut tolerant, &mut |side, matching| {
        let clause = if matching.is_include() { "by" } else { "without" };
        let text = format!("topk {clause} ({}) (1, {side})", matching.labels());
        if let Some(single) = parse(&text).ok().filter(|_| !takes_one(side)) {
            *side = single;
        }
    });
    if tolerant == original { condition.to_owned() } else { tolerant.to_string() }
}

/// Whether a join could pair a series with that of another cluster.
pub(super) fn has_join(condition: &Expr) -> bool {
    let mut is_found = false;
    visit_joins(&mut condition.clone(), &mut |_, _| is_found = true);
    is_found
}

fn takes_one(side: &Expr) -> bool {
    match side {
        Expr::Paren(paren) => takes_one(&paren.expr),
        Expr::Aggregate(aggregate) => aggregate.op.id() == T_TOPK,
        _ => false,
    }
}

/// Whether the side is a sum or the like, which has one series for each match anyway.
fn is_total(side: &Expr, matching: &LabelModifier) -> bool {
    match side {
        Expr::Paren(paren) => is_total(&paren.expr, matching),
        Expr::Aggregate(aggregate) if !takes_one(side) => {
            aggregate.modifier.as_ref().is_none_or(|grouping| {
                let is_matched = |name: &String| matching.labels().labels.contains(name);
                !matching.is_include()
                    || grouping.is_include() && grouping.labels().labels.iter().all(is_matched)
            })
        }
        _ => false,
    }
}

/// Calls `visit` with the side of each `group_left` or `group_right` that must have no duplicates.
fn visit_joins(expr: &mut Expr, visit: &mut dyn FnMut(&mut Expr, &LabelModifier)) {
    match expr {
        Expr::Paren(paren) => visit_joins(&mut paren.expr, visit),
        Expr::Unary(unary) => visit_joins(&mut unary.expr, visit),
        Expr::Aggregate(aggregate) => visit_joins(&mut aggregate.expr, visit),
        Expr::Subquery(subquery) => visit_joins(&mut subquery.expr, visit),
        Expr::Call(call) => call.args.args.iter_mut().for_each(|arg| visit_joins(arg, visit)),
        Expr::Binary(BinaryExpr { lhs, rhs, modifier, .. }) => {
            visit_joins(lhs, visit);
            visit_joins(rhs, visit);
            let Some(modifier) = modifier else { return };
            let side = match modifier.card {
                VectorMatchCardinality::ManyToOne(_) => rhs,
                VectorMatchCardinality::OneToMany(_) => lhs,
                _ => return,
            };
            if let Some(matching) = modifier.matching.as_ref().filter(|on| !is_total(side, on)) {
                visit(side, matching);
            }
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_join_takes_one_of_its_duplicates() {
        let tolerant = tolerate_duplicates("jobs * on (pod) group_left (node) pod_info > 100");
        let expected = "jobs * on (pod) group_left (node) topk by (pod) (1, pod_info) > 100";
        assert_eq!(parse(&tolerant), parse(expected));
        assert_eq!(tolerate_duplicates(&tolerant), tolerant);
    }

    #[test]
    fn a_condition_that_cannot_have_duplicates_keeps_its_text() {
        for condition in ["jobs>100", "a / on(job) group_left sum by(job)(a) > 0.5", "not PromQL"] {
            assert_eq!(tolerate_duplicates(condition), condition);
        }
    }
}
