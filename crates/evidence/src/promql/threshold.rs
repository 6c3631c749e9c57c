//! Turns the condition of an alerting rule into the measurement that it watches.

use super::parse;
use promql_parser::label::{MatchOp, Matcher};
use promql_parser::parser::token::{self, TokenType};
use promql_parser::parser::value::ValueType;
use promql_parser::parser::{BinaryExpr, Expr, LabelModifier, MatrixSelector, ParenExpr};

/// The functions whose result has other labels than their arguments.
const SETS_LABELS: [&str; 4] = ["label_replace", "label_join", "scalar", "info"];

/// Removes the threshold, and selects only the series with `labels`, which the result must have.
/// A condition without a threshold, such as `absent(up)`, is its own measurement. `None` unless the
/// text is PromQL.
pub fn remove_threshold(text: &str, labels: &[(String, String)]) -> Option<String> {
    let condition = parse(text).ok()?;
    let mut measurement = find_measurement(&condition).unwrap_or(condition);
    labels.iter().for_each(|(name, value)| narrow(&mut measurement, name, value));
    Some(measurement.to_string())
}

/// `None` if there is no threshold. One inside the measurement stays, as in `count(up == 0) > 1`.
fn find_measurement(expr: &Expr) -> Option<Expr> {
    let mut changed = unwrap(expr).clone();
    let inner = match &mut changed {
        Expr::Binary(binary) if binary.op.is_comparison_operator() => return Some(compare(binary)),
        Expr::Binary(BinaryExpr { op, lhs, rhs, .. }) if op.is_set_operator() => {
            match (op.id(), find_measurement(lhs), find_measurement(rhs)) {
                (token::T_LOR, None, None) => return None,
                (token::T_LOR, left, right) if left == right => return left,
                (token::T_LOR, left, right) => {
                    left.into_iter().for_each(|left| **lhs = left);
                    right.into_iter().for_each(|right| **rhs = enclose(right));
                    return Some(changed);
                }
                // The alert takes its value from the left. The right says when it may fire.
                (token::T_LAND, left, right) => return left.or(right),
                (_, left, _) => return left,
            }
        }
        // Scaling the value, or adding the labels of an info metric.
        Expr::Binary(BinaryExpr { op, lhs, .. }) if op.id() == token::T_MUL => {
            **lhs = enclose(find_measurement(lhs)?);
            return Some(changed);
        }
        Expr::Aggregate(it)
            if matches!(it.op.id(), token::T_MAX | token::T_MIN | token::T_TOPK) =>
        {
            &mut it.expr
        }
        Expr::Call(call) if call.func.name.starts_with("label_") => call.args.args.first_mut()?,
        _ => return None,
    };
    **inner = find_measurement(inner)?;
    Some(changed)
}

fn compare(binary: &BinaryExpr) -> Expr {
    let (lhs, rhs) = (unwrap(&binary.lhs), unwrap(&binary.rhs));
    let is_scalar = |side: &Expr| side.value_type() == ValueType::Scalar;
    let is_plain = |side: &Expr| matches!(side, Expr::VectorSelector(_));
    let are_peers =
        matches!(binary.op.id(), token::T_EQLC | token::T_NEQ) || is_plain(lhs) && is_plain(rhs);
    // Such as wanted and ready replicas, of which either can move.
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

fn unwrap(expr: &Expr) -> &Expr {
    if let Expr::Paren(paren) = expr { unwrap(&paren.expr) } else { expr }
}

fn enclose(expr: Expr) -> Expr {
    match expr {
        Expr::Binary(_) => Expr::Paren(ParenExpr { expr: Box::new(expr) }),
        other => other,
    }
}

/// Adds a matcher wherever the label passes to the result, so that no remaining value changes.
fn narrow(expr: &mut Expr, name: &str, value: &str) {
    let keeps = |modifier: &LabelModifier| {
        modifier.is_include() == modifier.labels().labels.iter().any(|label| label == name)
    };
    let operands = match expr {
        Expr::MatrixSelector(MatrixSelector { vs: it, .. }) | Expr::VectorSelector(it) => {
            let matchers = &mut it.matchers.matchers;
            if !matchers.iter().any(|it| it.name == name && it.op == MatchOp::Equal) {
                matchers.push(Matcher::new(MatchOp::Equal, name, value));
            }
            return;
        }
        Expr::Aggregate(it) if it.modifier.as_ref().is_some_and(keeps) => vec![&mut it.expr],
        Expr::Binary(it) => match it.modifier.as_ref().and_then(|it| it.matching.as_ref()) {
            Some(matching) if !keeps(matching) => return,
            _ => vec![&mut it.lhs, &mut it.rhs],
        },
        Expr::Paren(it) => vec![&mut it.expr],
        Expr::Subquery(it) => vec![&mut it.expr],
        Expr::Call(it) if !SETS_LABELS.contains(&it.func.name) => it.args.args.iter_mut().collect(),
        _ => return,
    };
    operands.into_iter().for_each(|operand| narrow(operand, name, value));
}
