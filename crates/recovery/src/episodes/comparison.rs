//! Finds the comparison that a rule's chart shows.
//!
//! A rule clears without a recovery if a guard applies, as in `errors > 5 unless maintenance == 1`, or
//! if its limit follows the fault, as in `latency > 3 * (latency offset 1h)`.

use super::ranges::{find_shortest_window, measure_range, remove_recorded_range};
use evidence::query::promql::{find_threshold, find_wrapped, parse, remove_threshold, selectors};
use promql_parser::parser::token::{T_LAND, T_LOR, T_LUNLESS, T_SUB};
use promql_parser::parser::value::ValueType;
use promql_parser::parser::{BinaryExpr, Expr, Offset, VectorSelector};

/// The part of a rule's condition that its chart shows.
pub(super) struct Comparison {
    pub expr: Expr,
    /// Whether the condition also has a guard, which `expr` lacks.
    pub has_guard: bool,
}

impl Comparison {
    pub fn of(condition: &Expr) -> Self {
        let expr = remove_guards(condition);
        Self { has_guard: expr != *condition, expr }
    }
}

/// The condition without the tests that only say when it may fire. The windows of a burn rate test one
/// quantity, and so stay together.
pub(super) fn remove_guards(condition: &Expr) -> Expr {
    let mut comparison = remove_far_limit(condition).unwrap_or_else(|| condition.clone());
    match &mut comparison {
        Expr::Paren(paren) => *paren.expr = remove_guards(&paren.expr),
        Expr::Binary(binary) if binary.op.id() == T_LOR => {
            *binary.lhs = remove_guards(&binary.lhs);
            *binary.rhs = remove_guards(&binary.rhs);
        }
        Expr::Binary(binary) if is_guarded(binary) && find_shortest_window(condition).is_none() => {
            return remove_guards(&binary.lhs);
        }
        Expr::Binary(binary) if binary.op.is_comparison_operator() => {
            *binary.lhs = remove_filters(&binary.lhs);
        }
        wrapper => {
            if let Some(operand) = find_wrapped(wrapper) {
                *operand = remove_guards(operand);
            }
        }
    }
    comparison
}

/// A band such as `used > 0.9 < 1` also clears when its fault gets worse, so one limit is a guard. That
/// is the second, unless the first is zero or precedes the metric, as in `3 <= days < 20`. After a wrong
/// choice, the comparison also holds before the fault, and so a person must confirm the recovery.
fn remove_far_limit(band: &Expr) -> Option<Expr> {
    let Expr::Binary(second) = band else { return None };
    let Expr::Binary(first) = &*second.lhs else { return None };
    if !first.op.is_comparison_operator() || !second.op.is_comparison_operator() {
        return None;
    }
    let first_limit = find_threshold(&second.lhs)?;
    if first_limit.fires_below == find_threshold(band)?.fires_below {
        return None;
    }
    let metric = match first.lhs.value_type() {
        ValueType::Scalar => &first.rhs,
        _ if first_limit.value == 0.0 => &first.lhs,
        _ => return Some(Expr::Binary(first.clone())),
    };
    Some(Expr::Binary(BinaryExpr { lhs: metric.clone(), ..second.clone() }))
}

/// The operand without a guard of its own, as in `(errors unless maintenance == 1) > 5`. An `and` with
/// no test on its right only selects the rule's series.
fn remove_filters(operand: &Expr) -> Expr {
    let mut metric = operand.clone();
    if let Expr::Paren(paren) = &mut metric {
        while let Expr::Binary(binary) = &*paren.expr
            && (binary.op.id() == T_LUNLESS || binary.op.id() == T_LAND && is_test(&binary.rhs))
        {
            paren.expr = binary.lhs.clone();
        }
    }
    metric
}

/// The comparison without its limit.
pub(super) fn find_charted_metric(comparison: &Expr) -> Option<Expr> {
    let test = find_shortest_window(comparison).unwrap_or(comparison);
    parse(&remove_threshold(&test.to_string(), &[])?).ok()
}

/// In `pod_info and on (pod) restarts > 3`, the left only selects series, and the right is no guard.
fn is_guarded(binary: &BinaryExpr) -> bool {
    [T_LAND, T_LUNLESS].contains(&binary.op.id()) && is_test(&binary.lhs)
}

pub(super) fn is_test(expr: &Expr) -> bool {
    let text = expr.to_string();
    remove_threshold(&text, &[]).is_some_and(|metric| metric != text) || text.starts_with("absent")
}

/// The innermost operand that an operation relates to the same series at an earlier time, or over a
/// longer one.
pub(super) fn find_present_operand(expr: &Expr) -> Option<&Expr> {
    match expr {
        Expr::Paren(paren) => find_present_operand(&paren.expr),
        Expr::Unary(unary) => find_present_operand(&unary.expr),
        Expr::Aggregate(aggregate) => find_present_operand(&aggregate.expr),
        Expr::Subquery(subquery) => find_present_operand(&subquery.expr),
        Expr::Call(call) => call.args.args.iter().find_map(|operand| find_present_operand(operand)),
        Expr::Binary(binary) => find_present_operand(&binary.lhs)
            .or_else(|| find_present_operand(&binary.rhs))
            .or_else(|| choose_present_side(binary)),
        _ => None,
    }
}

fn choose_present_side(binary: &BinaryExpr) -> Option<&Expr> {
    let (left, right) = (&*binary.lhs, &*binary.rhs);
    let (left_secs, right_secs) = (measure_reach(left), measure_reach(right));
    let present = if left_secs < right_secs { left } else { right };
    // `restarts - restarts offset 10m` is an increase, and its counter has no normal level.
    let is_increase = binary.op.id() == T_SUB && measure_range(left) + measure_range(right) == 0;
    let has_baseline = shares_series(binary) && left_secs != right_secs && !is_increase;
    Some(present).filter(|side| has_baseline && side.value_type() == ValueType::Vector)
}

/// Whether it calculates with the same series on both sides, at whatever times.
pub(super) fn shares_series(binary: &BinaryExpr) -> bool {
    let right_series = list_series(&binary.rhs);
    !binary.op.is_set_operator()
        && list_series(&binary.lhs).iter().any(|series| right_series.contains(series))
}

/// The selectors of the expression, without anything that says which time they read.
fn list_series(expr: &Expr) -> Vec<String> {
    let remove_time = |mut selector: VectorSelector| {
        (selector.offset, selector.at) = (None, None);
        selector.name = selector.name.map(remove_recorded_range);
        selector.to_string()
    };
    selectors(expr).into_iter().map(remove_time).collect()
}

/// How many seconds into the past the expression reads.
fn measure_reach(expr: &Expr) -> i64 {
    let offsets = selectors(expr).into_iter().filter_map(|selector| match selector.offset? {
        Offset::Pos(back) => i64::try_from(back.as_secs()).ok(),
        Offset::Neg(_) => None,
    });
    measure_range(expr) + offsets.max().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_guard_is_no_part_of_the_comparison() {
        let cases = [
            ("errors > 5 unless on (job) maintenance == 1", "errors > 5"),
            ("wanted > ready and changes(updated[10m]) == 0", "wanted > ready"),
            ("(a > 1 and b > 2) or (c > 3 unless d)", "(a > 1) or (c > 3)"),
            ("e:ratio1h > 1 and e:ratio5m > 1 and calls > 9", "e:ratio1h > 1 and e:ratio5m > 1"),
            ("rate(x[5m]) == 0 and rate(x[1h]) > 0", "rate(x[5m]) == 0"),
            ("x:rate5m < 1 and x:rate1h > 10", "x:rate5m < 1"),
            ("used / hard > 0.9 < 1", "used / hard > 0.9"),
            ("3 <= days < 20", "days < 20"),
            ("days > 0 < 14", "days < 14"),
            ("errors > 0 > 5", "errors > 0 > 5"),
            ("max(errors > 5 unless maintenance)", "max(errors > 5)"),
            ("(errors > 5 and calls > 9) * team_info", "(errors > 5) * team_info"),
            ("(errors unless maintenance == 1) > 5", "(errors) > 5"),
            ("(errors and on (pod) own_pods) > 5", "(errors and on (pod) own_pods) > 5"),
            ("pod_info and on (pod) restarts > 3", "pod_info and on (pod) restarts > 3"),
        ];
        for (condition, comparison) in cases {
            assert_eq!(remove_guards(&parse(condition).unwrap()).to_string(), comparison);
        }
    }

    #[test]
    fn a_baseline_is_found_wherever_the_rule_hides_it() {
        let cases = [
            ("latency > 3 * (latency offset 1h)", "latency"),
            ("latency / (latency offset 1h) > 3", "latency"),
            ("0.5 * avg_over_time(sum(rate(x[5m]))[1h:1m]) > sum(rate(x[5m]))", "sum(rate(x[5m]))"),
            ("abs(x - avg_over_time(x[1h])) / stddev_over_time(x[1h]) > 3", "x"),
            ("job:x:rate5m / job:x:rate1h < 0.5", "job:x:rate5m"),
        ];
        for (comparison, metric) in cases {
            let comparison = parse(comparison).unwrap();
            assert_eq!(find_present_operand(&comparison).unwrap().to_string(), metric);
        }
    }
}
