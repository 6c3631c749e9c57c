//! Turns the condition of an alerting rule into the measurement that it watches.

use super::numbers::evaluate;
use super::{narrow, parse, selectors};
use promql_parser::label::{MatchOp, Matcher};
use promql_parser::parser::token::{self, TokenType};
use promql_parser::parser::value::ValueType;
use promql_parser::parser::{BinaryExpr, Expr, LabelModifier, ParenExpr};

/// Numbers the branches of an `or`, which would otherwise drop all but the first of equal label sets.
pub const BRANCH_LABEL: &str = "alert_branch";

/// Removes the threshold, and selects only the series with `labels`, which the result must have.
/// A condition without a threshold, such as `absent(up)`, is its own measurement. `None` unless the
/// text is PromQL.
pub fn remove_threshold(text: &str, labels: &[(String, String)]) -> Option<String> {
    let condition = parse(text).ok()?;
    let mut branches = find_measurements(&condition).unwrap_or_else(|| vec![condition]);
    for branch in &mut branches {
        for (name, value) in labels {
            narrow(branch, &Matcher::new(MatchOp::Equal, name, value));
        }
    }
    if let [only] = branches.as_slice() {
        return Some(only.to_string());
    }
    let add_label = |(branch, number): (&Expr, u32)| {
        format!(r#"label_replace({branch}, "{BRANCH_LABEL}", "{number}", "", "")"#)
    };
    Some(branches.iter().zip(1..).map(add_label).collect::<Vec<_>>().join(" or "))
}

/// The number above or below which a rule fires.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Threshold {
    pub value: f64,
    pub fires_below: bool,
}

/// `None` unless one number is the threshold of everything that [`remove_threshold`] returns.
pub fn find_threshold(condition: &Expr) -> Option<Threshold> {
    let binary = match unwrap(condition) {
        Expr::Binary(binary) => binary,
        Expr::Aggregate(outer) if matches!(outer.op.id(), token::T_MAX | token::T_MIN) => {
            return find_threshold(&outer.expr);
        }
        _ => return None,
    };
    let is_left_smaller = match binary.op.id() {
        token::T_LAND | token::T_LUNLESS => return find_threshold(&binary.lhs),
        token::T_LSS | token::T_LTE => true,
        token::T_GTR | token::T_GTE => false,
        _ => return None,
    };
    match (evaluate_constant(&binary.lhs), evaluate_constant(&binary.rhs)) {
        (_, Some(value)) => Some(Threshold { value, fires_below: is_left_smaller }),
        (Some(value), _) => Some(Threshold { value, fires_below: !is_left_smaller }),
        _ => None,
    }
}

/// The value of arithmetic on numbers, such as `14.4 * (1 - 0.999)`.
fn evaluate_constant(expr: &Expr) -> Option<f64> {
    let value = evaluate(expr).filter(|value| value.is_finite())?;
    // Ten digits drop the error of binary fractions, which would show as 0.014400000000000013.
    if value.fract() == 0.0 { Some(value) } else { format!("{value:.9e}").parse().ok() }
}

/// Whether a rule without a threshold fires for high values: `absent(up)` does, and `up == 0` does not.
/// `None` for any other form.
pub fn infer_firing_side(condition: &Expr) -> Option<bool> {
    match unwrap(condition) {
        Expr::Call(call) if call.func.name.starts_with("absent") => Some(true),
        Expr::Binary(binary) => match (binary.op.id(), evaluate_constant(&binary.rhs)) {
            (token::T_LAND | token::T_LUNLESS, _) => infer_firing_side(&binary.lhs),
            (token::T_EQLC, Some(0.0)) | (token::T_LSS | token::T_LTE, _) => Some(false),
            (token::T_EQLC, Some(1.0)) | (token::T_GTR | token::T_GTE, _) => Some(true),
            _ => None,
        },
        _ => None,
    }
}

/// The measurements that `expr` compares with a threshold, one for each branch of an `or`. `None`
/// if there is no threshold. A comparison inside a measurement stays, as `up == 0` does in
/// `count(up == 0) > 1`.
fn find_measurements(expr: &Expr) -> Option<Vec<Expr>> {
    let mut outer = unwrap(expr).clone();
    match &outer {
        Expr::Binary(binary) if binary.op.is_comparison_operator() => {
            return Some(vec![compare(binary)]);
        }
        Expr::Binary(binary) if binary.op.is_set_operator() => return combine(binary),
        _ => {}
    }
    let is_product = matches!(outer, Expr::Binary(_));
    let inner = find_measurements(find_wrapped(&mut outer)?)?;
    let wrap = |measurement: Expr| {
        *find_wrapped(&mut outer)? = if is_product { enclose(measurement) } else { measurement };
        Some(outer.clone())
    };
    inner.into_iter().map(wrap).collect()
}

/// The operand of an operation that a rule may apply after its threshold.
pub fn find_wrapped(expr: &mut Expr) -> Option<&mut Expr> {
    match expr {
        // Scaling the value, or adding the labels of an info metric.
        Expr::Binary(BinaryExpr { op, lhs, .. }) if op.id() == token::T_MUL => Some(lhs),
        Expr::Aggregate(aggregate)
            if matches!(aggregate.op.id(), token::T_MAX | token::T_MIN | token::T_TOPK) =>
        {
            Some(&mut aggregate.expr)
        }
        Expr::Call(call) if call.func.name.starts_with("label_") => {
            call.args.args.first_mut().map(AsMut::as_mut)
        }
        _ => None,
    }
}

/// The measurements of `or`, `and` and `unless`.
fn combine(binary: &BinaryExpr) -> Option<Vec<Expr>> {
    let keep = |side: &Expr| vec![unwrap(side).clone()];
    match (binary.op.id(), find_measurements(&binary.lhs), find_measurements(&binary.rhs)) {
        (_, None, None) => None,
        (token::T_LOR, left, right) => {
            let mut branches = left.unwrap_or_else(|| keep(&binary.lhs));
            for branch in right.unwrap_or_else(|| keep(&binary.rhs)) {
                if !branches.contains(&branch) {
                    branches.push(branch);
                }
            }
            Some(branches)
        }
        (token::T_LAND, None, right) if only_selects_series(binary) => right,
        // The alert takes its value from the left. The right says when it may fire.
        (token::T_LAND, None, _) => Some(keep(&binary.lhs)),
        (_, left, _) => left,
    }
}

/// Whether the left of `and` has no condition of its own, and the right has one for each of its
/// series, as in `pod_info and on (pod) restarts > 3`.
fn only_selects_series(binary: &BinaryExpr) -> bool {
    let matching = binary.modifier.as_ref().and_then(|modifier| modifier.matching.as_ref());
    let is_global = matches!(matching, Some(LabelModifier::Include(labels)) if labels.is_empty());
    matches!(unwrap(&binary.lhs), Expr::VectorSelector(_))
        && !is_global
        && !selectors(&binary.rhs).is_empty()
}

fn compare(binary: &BinaryExpr) -> Expr {
    let (lhs, rhs) = (unwrap(&binary.lhs), unwrap(&binary.rhs));
    let is_scalar = |side: &Expr| side.value_type() == ValueType::Scalar;
    let is_plain = |side: &Expr| matches!(side, Expr::VectorSelector(_));
    let are_peers =
        matches!(binary.op.id(), token::T_EQLC | token::T_NEQ) || is_plain(lhs) && is_plain(rhs);
    // Either side can move, as with wanted and ready replicas, so measure their difference.
    if are_peers && !is_scalar(lhs) && !is_scalar(rhs) {
        return Expr::Binary(BinaryExpr {
            op: TokenType::new(token::T_SUB),
            lhs: Box::new(enclose(lhs.clone())),
            rhs: Box::new(enclose(rhs.clone())),
            modifier: binary.modifier.clone().map(|modifier| modifier.with_return_bool(false)),
        });
    }
    match if is_scalar(lhs) && !is_scalar(rhs) { rhs } else { lhs } {
        Expr::Binary(chained) if chained.op.is_comparison_operator() => compare(chained),
        side => side.clone(),
    }
}

pub(super) fn unwrap(expr: &Expr) -> &Expr {
    if let Expr::Paren(paren) = expr { unwrap(&paren.expr) } else { expr }
}

fn enclose(expr: Expr) -> Expr {
    match expr {
        Expr::Binary(_) => Expr::Paren(ParenExpr { expr: Box::new(expr) }),
        other => other,
    }
}
