//! Says what it takes for the clearing of a rule to prove a recovery.
//!
//! A rule is trusted only if every part of its comparison is known to describe the present. Any other
//! rule needs a person's confirmation.
//!
//! | Comparison | Its clearing is a recovery |
//! |---|---|
//! | `errors / calls > 0.05` | Yes |
//! | `wanted > ready` | If the two are equal, and `wanted` did not fall |
//! | `sessions > 0.8 * limit` | If `limit` did not rise |
//! | `ready / wanted < 0.5` | If `wanted` did not fall below a level that it had always had |
//! | `latency > 3 * (latency offset 1h)`, `predict_linear(free[1h], 3600) < 0` | No |

use super::comparison::{find_present_operand, shares_series};
use super::ranges::measure_range;
use super::recorded::has_recorded_name;
use evidence::query::promql::{parse, selectors};
use ledger::rules::recovery_proof::{Proof, Reference};
use promql_parser::parser::token::{
    T_ADD, T_DIV, T_EQLC, T_GTE, T_LSS, T_LTE, T_MUL, T_NEQ, T_STDDEV, T_STDVAR, T_SUB, TokenType,
};
use promql_parser::parser::value::ValueType;
use promql_parser::parser::{BinaryExpr, Expr, VectorMatchCardinality, VectorSelector};

/// How the names of the functions begin whose result is a present value, a rate or a percentile.
const PRESENT_FUNCTIONS: [&str; 27] = [
    "abs",
    "avg_over_time",
    "ceil",
    "changes",
    "clamp",
    "count_over_time",
    "day",
    "floor",
    "histogram_",
    "hour",
    "increase",
    "irate",
    "label_",
    "last_over_time",
    "max_over_time",
    "min_over_time",
    "minute",
    "present_over_time",
    "quantile_over_time",
    "rate",
    "resets",
    "round",
    "scalar",
    "sort",
    "sum_over_time",
    "time",
    "vector",
];

/// The references that were found so far, as PromQL.
#[derive(Default)]
struct References {
    limits: Vec<String>,
    operands: Vec<String>,
}

/// `comparison` has no guards. A recorded name in it could stand for any expression.
pub(super) fn find_proof(comparison: &Expr) -> Proof {
    let mut found = References::default();
    if find_present_operand(comparison).is_some() || found.collect(comparison).is_none() {
        return Proof::Confirmation;
    }
    let is_operand = found.limits.is_empty();
    let text = if is_operand { found.operands } else { found.limits }.join(" + ");
    match parse(&text) {
        _ if text.is_empty() => Proof::Clearing,
        Ok(_) => Proof::ClearingBeside(Reference::new(text, is_operand)),
        Err(_) => Proof::Confirmation,
    }
}

impl References {
    /// `None` if any part of the expression is not known to describe the present.
    fn collect(&mut self, expr: &Expr) -> Option<()> {
        let is_present = |found: &VectorSelector| {
            found.offset.is_none() && found.at.is_none() && !has_recorded_name(found)
        };
        match expr {
            Expr::NumberLiteral(_) | Expr::StringLiteral(_) => Some(()),
            Expr::VectorSelector(selector) => is_present(selector).then_some(()),
            Expr::MatrixSelector(range) => is_present(&range.vs).then_some(()),
            Expr::Paren(paren) => self.collect(&paren.expr),
            Expr::Unary(unary) => self.collect(&unary.expr),
            Expr::Subquery(range) if range.offset.is_none() && range.at.is_none() => {
                self.collect(&range.expr)
            }
            Expr::Aggregate(aggregate) if ![T_STDDEV, T_STDVAR].contains(&aggregate.op.id()) => {
                self.collect(&aggregate.expr)
            }
            Expr::Call(call)
                if PRESENT_FUNCTIONS.iter().any(|name| call.func.name.starts_with(name)) =>
            {
                call.args.args.iter().try_for_each(|argument| self.collect(argument))
            }
            Expr::Binary(binary) if !relates_to_peers(binary) => {
                if binary.op.is_comparison_operator() {
                    self.add_comparison(binary)?;
                }
                self.collect(&binary.lhs).and(self.collect(&binary.rhs))
            }
            _ => None,
        }
    }

    fn add_comparison(&mut self, comparison: &BinaryExpr) -> Option<()> {
        let operator = comparison.op.id();
        let (greater, lesser) = if [T_LSS, T_LTE].contains(&operator) {
            (&*comparison.rhs, &*comparison.lhs)
        } else {
            (&*comparison.lhs, &*comparison.rhs)
        };
        if is_constant(greater) || is_constant(lesser) {
            let operand = find_demand(greater, true).or_else(|| find_demand(lesser, false));
            let operand = operand.filter(|found| operator != T_EQLC && measure_range(found) == 0);
            self.operands.extend(operand.map(write_mean));
            return Some(());
        }
        let limit = match (operator, is_scaled(greater), is_scaled(lesser)) {
            (T_EQLC, ..) => return None,
            (T_NEQ, ..) => {
                let reached = write_at_least(greater, lesser, comparison)?;
                format!("avg({reached} or ({lesser}))")
            }
            (_, true, false) => write_mean(greater),
            (_, false, true) => format!("-{}", write_mean(lesser)),
            // Once the rule has cleared, this has a value only if the two are equal.
            _ => format!("avg({})", write_at_least(greater, lesser, comparison)?),
        };
        self.limits.push(limit);
        Some(())
    }
}

/// The operand that clears a comparison with a constant by falling, as `wanted` does in
/// `wanted - ready > 0` and in `ready / wanted < 0.5`.
fn find_demand(metric: &Expr, fails_above: bool) -> Option<&Expr> {
    match metric {
        Expr::Paren(paren) => find_demand(&paren.expr, fails_above),
        Expr::Aggregate(aggregate) => find_demand(&aggregate.expr, fails_above),
        Expr::Binary(BinaryExpr { op, lhs, rhs, .. }) => match op.id() {
            T_SUB if is_constant(lhs) => find_demand(rhs, !fails_above),
            T_ADD | T_MUL if is_constant(lhs) => find_demand(rhs, fails_above),
            T_SUB if !is_constant(rhs) => Some(if fails_above { lhs } else { rhs }),
            T_DIV if !is_constant(rhs) && !fails_above => Some(rhs),
            T_ADD | T_DIV | T_MUL | T_SUB => find_demand(lhs, fails_above),
            _ => None,
        },
        _ => None,
    }
}

/// Whether a series is set against others of its kind, as in `load / on () group_left avg(load)`. Such a
/// rule also clears when all of them fail.
fn relates_to_peers(binary: &BinaryExpr) -> bool {
    let has_scalar =
        [&binary.lhs, &binary.rhs].iter().any(|side| side.value_type() == ValueType::Scalar);
    (has_scalar || has_group(binary)) && shares_series(binary)
}

fn has_group(binary: &BinaryExpr) -> bool {
    use VectorMatchCardinality::{ManyToOne, OneToMany};
    (binary.modifier.iter()).any(|modifier| matches!(modifier.card, ManyToOne(_) | OneToMany(_)))
}

fn is_constant(expr: &Expr) -> bool {
    selectors(expr).is_empty()
}

/// Whether it is a share of a metric, which makes it the limit.
fn is_scaled(expr: &Expr) -> bool {
    match expr {
        Expr::Paren(paren) => is_scaled(&paren.expr),
        Expr::Binary(BinaryExpr { op, lhs, rhs, .. }) => {
            [T_MUL, T_DIV].contains(&op.id()) && (is_constant(lhs) || is_constant(rhs))
        }
        _ => false,
    }
}

fn write_mean(expr: &Expr) -> String {
    if expr.value_type() == ValueType::Scalar {
        return format!("vector({expr})");
    }
    format!("avg({expr})")
}

/// `greater >= lesser`, matched like the `original`. `None` if its sides cannot change places.
fn write_at_least(greater: &Expr, lesser: &Expr, original: &BinaryExpr) -> Option<String> {
    let comparison = BinaryExpr {
        op: TokenType::new(T_GTE),
        lhs: Box::new(greater.clone()),
        rhs: Box::new(lesser.clone()),
        modifier: original.modifier.clone(),
    };
    (!has_group(original) || *greater == *original.lhs).then(|| comparison.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn find_proof(comparison: &str) -> Proof {
        super::find_proof(&parse(comparison).unwrap())
    }

    #[test]
    fn a_present_value_against_a_constant_needs_only_to_clear() {
        for comparison in [
            "rate(errors[5m]) / rate(calls[5m]) > 0.05",
            "rate(errors[1h]) > 1 and rate(errors[5m]) > 1",
            "histogram_quantile(0.99, sum by (le) (rate(seconds_bucket[5m]))) > 1",
            "max_over_time(waiting[5m]) >= 1",
            "up == 0 or absent(up)",
            "time() - last_success > 3600",
            "used / size > 0.9",
        ] {
            assert_eq!(find_proof(comparison), Proof::Clearing, "{comparison}");
        }
    }

    #[test]
    fn anything_else_needs_a_confirmation() {
        for comparison in [
            "thread_count / (thread_count offset 1h) > 3",
            "restarts_total - restarts_total offset 10m >= 1",
            "rate(calls[5m]) / rate(calls[1h]) < 0.5",
            "abs(x - avg_over_time(x[1h])) / stddev_over_time(x[1h]) > 3",
            "predict_linear(free[1h], 3600) < 0",
            "deriv(depth[5m]) > 1",
            "delta(replicas[5m]) < 0",
            "stddev(load) > 1",
            "load / on () group_left avg(load) > 2",
            "current == maximum",
            "job:errors:ratio5m > 1",
        ] {
            assert_eq!(find_proof(comparison), Proof::Confirmation, "{comparison}");
        }
    }

    #[test]
    fn a_reference_falls_as_its_rule_becomes_more_lenient() {
        for (comparison, expected) in [
            ("wanted > ready", "avg(wanted >= ready)"),
            ("ready < wanted", "avg(wanted >= ready)"),
            ("ready != wanted", "avg(ready >= wanted or (wanted))"),
            ("sessions > 0.8 * limit", "-avg(0.8 * limit)"),
            ("ready < wanted / 2", "avg(wanted / 2)"),
            ("wanted - ready > 0", "avg(wanted)"),
            ("100 * (1 - ready / wanted) > 50", "avg(wanted)"),
        ] {
            let Proof::ClearingBeside(reference) = find_proof(comparison) else {
                panic!("{comparison} has no reference");
            };
            assert_eq!(reference.text, expected);
        }
    }
}
