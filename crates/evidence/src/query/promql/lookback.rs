//! How far an expression looks into the past.

use promql_parser::parser::{Expr, token};
use std::time::Duration;

/// The longest range that one evaluation reads. The ranges of nested subqueries add up.
pub fn measure_lookback(expr: &Expr) -> Duration {
    let inner = list_operands(expr).into_iter().map(measure_lookback).max().unwrap_or_default();
    match expr {
        Expr::MatrixSelector(selector) => selector.range,
        Expr::Subquery(subquery) => subquery.range.saturating_add(inner),
        _ => inner,
    }
}

/// The time that one evaluation reads of every selected series. `None` if it selects none.
pub fn measure_shortest_range(expr: &Expr) -> Option<Duration> {
    let inner = list_operands(expr).into_iter().filter_map(measure_shortest_range).min();
    match expr {
        Expr::VectorSelector(_) => Some(Duration::ZERO),
        Expr::MatrixSelector(selector) => Some(selector.range),
        Expr::Subquery(subquery) => Some(subquery.range.saturating_add(inner?)),
        _ => inner,
    }
}

/// How long after a change in its input the result begins to move. `min_over_time(x[30m])` rises
/// only once `x` has been high for 30 minutes, whereas a rate or an average moves at once.
///
/// `has_risen` is `None` for a series that appeared.
pub fn measure_delay(expr: &Expr, has_risen: Option<bool>) -> Duration {
    let follow = |operand: &Expr| measure_delay(operand, has_risen);
    match expr {
        Expr::Paren(paren) => follow(&paren.expr),
        Expr::Aggregate(aggregate) => follow(&aggregate.expr),
        // Either branch may be the one that moved.
        Expr::Binary(binary) if binary.op.id() == token::T_LOR => {
            follow(&binary.lhs).min(follow(&binary.rhs))
        }
        Expr::Call(call) => match (call.func.name, has_risen, call.args.args.first()) {
            ("label_replace" | "label_join", _, Some(input)) => follow(input),
            ("min_over_time", Some(true), Some(input))
            | ("max_over_time", Some(false), Some(input))
            | ("absent_over_time", None, Some(input)) => match input.as_ref() {
                Expr::MatrixSelector(selector) => selector.range,
                Expr::Subquery(subquery) => subquery.range,
                _ => Duration::ZERO,
            },
            _ => Duration::ZERO,
        },
        _ => Duration::ZERO,
    }
}

pub(super) fn list_operands(expr: &Expr) -> Vec<&Expr> {
    match expr {
        Expr::Aggregate(aggregate) => {
            aggregate.param.as_deref().into_iter().chain([aggregate.expr.as_ref()]).collect()
        }
        Expr::Binary(binary) => vec![binary.lhs.as_ref(), binary.rhs.as_ref()],
        Expr::Call(call) => call.args.args.iter().map(AsRef::as_ref).collect(),
        Expr::Paren(paren) => vec![paren.expr.as_ref()],
        Expr::Subquery(subquery) => vec![subquery.expr.as_ref()],
        Expr::Unary(unary) => vec![unary.expr.as_ref()],
        Expr::VectorSelector(_)
        | Expr::MatrixSelector(_)
        | Expr::NumberLiteral(_)
        | Expr::StringLiteral(_)
        | Expr::Extension(_) => Vec::new(),
    }
}
