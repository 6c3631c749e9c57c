//! Limits PromQL to aggregations over short ranges.

use crate::stressed::{MAX_SECS, Rewrite};
use evidence::query::QuerySpec;
use evidence::query::promql::{measure_lookback, parse};
use promql_parser::parser::value::ValueType;
use promql_parser::parser::{Expr, LabelModifier};
use std::time::Duration;

const MAX_LOOKBACK: Duration = Duration::from_secs(MAX_SECS as u64);
/// Which one is meaningful depends on the metric, so the user chooses.
const AGGREGATIONS: [(&str, &str); 3] = [("max", "maximum"), ("min", "minimum"), ("sum", "sum")];

pub(super) fn find_violation(text: &str) -> Option<&'static str> {
    let Ok(mut expr) = parse(text) else {
        return Some("only standard PromQL can be checked against its limits");
    };
    if measure_lookback(&expr) > MAX_LOOKBACK {
        return Some("a range selector or subquery is too long");
    }
    (!is_aggregated(&mut expr)).then_some("the query is not an aggregation")
}

pub(super) fn rewrite(spec: &QuerySpec) -> Vec<Rewrite> {
    let Ok(mut expr) = parse(spec.text()) else { return Vec::new() };
    let mut base = Rewrite { ask: spec.clone(), changes: Vec::new() };
    if measure_lookback(&expr) > MAX_LOOKBACK {
        shorten_ranges(&mut expr, MAX_LOOKBACK);
        base = replace_text(base, expr.to_string(), "shorter ranges".to_owned());
    }
    if is_aggregated(&mut expr) {
        return vec![base];
    }
    let aggregate = |(operator, name)| {
        let text = match expr.value_type() {
            ValueType::Matrix => format!("{operator}({operator}_over_time({expr}))"),
            _ => format!("{operator}({expr})"),
        };
        replace_text(base.clone(), text, format!("the {name} of all series"))
    };
    AGGREGATIONS.map(aggregate).into()
}

fn replace_text(mut rewrite: Rewrite, new: String, change: String) -> Rewrite {
    rewrite.ask = rewrite.ask.with_text(new);
    rewrite.changes.push(change);
    rewrite
}

/// Whether no selected series reaches the result on its own.
fn is_aggregated(expr: &mut Expr) -> bool {
    match expr {
        Expr::Aggregate(aggregate) => match &aggregate.modifier {
            Some(LabelModifier::Exclude(dropped)) if dropped.is_empty() => {
                is_aggregated(&mut aggregate.expr)
            }
            _ => true,
        },
        Expr::Call(call) if matches!(call.func.name, "absent" | "absent_over_time" | "scalar") => {
            true
        }
        Expr::VectorSelector(_) | Expr::MatrixSelector(_) => false,
        _ => list_operands(expr).into_iter().all(is_aggregated),
    }
}

fn shorten_ranges(expr: &mut Expr, mut budget: Duration) {
    if measure_lookback(expr) <= budget {
        return;
    }
    match expr {
        Expr::MatrixSelector(selector) => selector.range = budget,
        Expr::Subquery(subquery) => {
            subquery.range = subquery.range.min(Duration::from_secs(budget.as_secs() / 2));
            subquery.step = subquery.step.map(|step| step.min(subquery.range));
            budget = budget.saturating_sub(subquery.range);
        }
        _ => {}
    }
    for operand in list_operands(expr) {
        shorten_ranges(operand, budget);
    }
}

fn list_operands(expr: &mut Expr) -> Vec<&mut Expr> {
    match expr {
        Expr::Aggregate(aggregate) => {
            aggregate.param.as_deref_mut().into_iter().chain([aggregate.expr.as_mut()]).collect()
        }
        Expr::Binary(binary) => vec![binary.lhs.as_mut(), binary.rhs.as_mut()],
        Expr::Call(call) => call.args.args.iter_mut().map(AsMut::as_mut).collect(),
        Expr::Paren(paren) => vec![paren.expr.as_mut()],
        Expr::Subquery(subquery) => vec![subquery.expr.as_mut()],
        Expr::Unary(unary) => vec![unary.expr.as_mut()],
        Expr::VectorSelector(_)
        | Expr::MatrixSelector(_)
        | Expr::NumberLiteral(_)
        | Expr::StringLiteral(_)
        | Expr::Extension(_) => Vec::new(),
    }
}
