//! Explains an operator or function that returns nothing although its operands have data.

use super::Metrics;
use super::checks::{Checks, Counts};
use super::tree::{self, LOOK_BACK, Node};
use crate::query_diagnosis::{Cause, FoundCause, Planned};
use evidence::display::format_rounded;
use promql_parser::parser::token::T_LUNLESS;
use promql_parser::parser::value::ValueType;
use promql_parser::parser::{BinaryExpr, Expr};

const RANGE_FACTOR: u32 = 4;

pub(super) fn explain(metrics: &Metrics<'_>, node: &Node<'_>) -> Planned<FoundCause> {
    match node.expr {
        Expr::Binary(binary) if binary.op.is_comparison_operator() && !binary.return_bool() => {
            explain_comparison(metrics, node, binary)
        }
        Expr::Binary(binary) if binary.op.id() == T_LUNLESS => {
            let text = format!("`{}` has data, and `unless` removes all of it.", binary.lhs);
            Ok(FoundCause::new(Cause::NoFault, text))
        }
        Expr::Binary(binary) if !is_scalar(&binary.lhs) && !is_scalar(&binary.rhs) => {
            explain_unpaired(metrics, node, binary)
        }
        Expr::Call(call) if call.func.name.starts_with("absent") => {
            let text = format!("`{}` is empty because `{}` has data.", call.func.name, call.args);
            Ok(FoundCause::new(Cause::NoFault, text))
        }
        expr => Ok(try_longer_range(metrics, node)?.unwrap_or_else(|| {
            FoundCause::new(
                Cause::Unknown,
                format!("`{expr}` is empty although its input has data."),
            )
        })),
    }
}

pub(super) fn try_longer_range(
    metrics: &Metrics<'_>,
    node: &Node<'_>,
) -> Planned<Option<FoundCause>> {
    let lengthen = |expr: &mut Expr| {
        if let Expr::MatrixSelector(matrix) = expr {
            matrix.range = matrix.range.saturating_mul(RANGE_FACTOR).max(LOOK_BACK);
        }
    };
    let longer = tree::rewrite(node.expr, lengthen);
    if longer == *node.expr || !has_series(metrics, node, &longer)? {
        return Ok(None);
    }
    let text = format!("`{}` covers too few samples. `{longer}` has data.", node.expr);
    Ok(Some(FoundCause::new(Cause::RangeTooShort, text).with_correction(metrics.rewrite(lengthen))))
}

fn explain_comparison(
    metrics: &Metrics<'_>,
    node: &Node<'_>,
    binary: &BinaryExpr,
) -> Planned<FoundCause> {
    let mut unfiltered = node.expr.clone();
    disable_filter(&mut unfiltered);
    let has_threshold = is_scalar(&binary.lhs) || is_scalar(&binary.rhs);
    if !has_threshold && !has_series(metrics, node, &unfiltered)? {
        return explain_unpaired(metrics, node, binary);
    }
    let (operand, threshold) = if is_scalar(&binary.lhs) {
        (&binary.rhs, &binary.lhs)
    } else {
        (&binary.lhs, &binary.rhs)
    };
    if has_threshold && !node.is_in_subquery() && is_always_nan(metrics, threshold)? {
        let text = format!(
            "`{threshold}` is NaN, so no value can pass the comparison. `scalar` returns NaN \
             unless its argument has exactly one series."
        );
        return Ok(FoundCause::new(Cause::Comparison, text));
    }
    let range = if node.is_in_subquery() { None } else { describe_values(metrics, operand)? };
    let text = format!("There is data, but `{binary}` is never true.{}", range.unwrap_or_default());
    Ok(FoundCause::new(Cause::Comparison, text)
        .with_correction(metrics.replace(node.expr, operand)))
}

/// Probes only a threshold that depends on data. NaN is the one value that differs from itself.
fn is_always_nan(metrics: &Metrics<'_>, threshold: &Expr) -> Planned<bool> {
    if !threshold.to_string().contains("scalar(") {
        return Ok(false);
    }
    let mut checks = Checks::default();
    checks.count("number", &format!("vector({threshold}) == vector({threshold})"));
    Ok(!metrics.evaluate(&checks)?.has("number"))
}

fn describe_values(metrics: &Metrics<'_>, operand: &Expr) -> Planned<Option<String>> {
    let mut checks = Checks::default();
    checks.add("lowest", &format!("min({operand})"));
    checks.add("highest", &format!("max({operand})"));
    let response = metrics.prober.try_run(metrics.with_text(checks.to_promql()))?;
    Ok(response.map(Counts::of).and_then(|counts| {
        let values = |name: &'static str| counts.points(name).map(|point| point.value.value());
        let lowest = format_rounded(values("lowest").reduce(f64::min)?);
        let highest = format_rounded(values("highest").reduce(f64::max)?);
        Some(format!(" The values range from {lowest} to {highest}."))
    }))
}

/// With `bool`, a comparison keeps every pair of series that it can match.
fn disable_filter(expr: &mut Expr) {
    if let Expr::Binary(binary) = expr
        && binary.op.is_comparison_operator()
    {
        binary.modifier.get_or_insert_default().return_bool = true;
    }
}

/// Distinguishes labels that differ from conditions that never hold together.
fn explain_unpaired(
    metrics: &Metrics<'_>,
    node: &Node<'_>,
    BinaryExpr { lhs, rhs, .. }: &BinaryExpr,
) -> Planned<FoundCause> {
    let unfiltered = tree::rewrite(node.expr, disable_filter);
    if unfiltered != *node.expr && has_series(metrics, node, &unfiltered)? {
        let text = format!(
            "`{lhs}` and `{rhs}` both have data, but their comparisons never let matching series \
             through at the same time."
        );
        return Ok(FoundCause::new(Cause::Comparison, text));
    }
    let text = format!(
        "`{lhs}` and `{rhs}` both have data, but never with matching labels at the same time. \
         If their labels differ, match them with `on` or `ignoring`."
    );
    Ok(FoundCause::new(Cause::LabelMismatch, text))
}

fn has_series(metrics: &Metrics<'_>, node: &Node<'_>, replacement: &Expr) -> Planned<bool> {
    let mut checks = Checks::default();
    checks.count("series", &node.in_context(replacement));
    Ok(metrics.evaluate(&checks)?.has("series"))
}

fn is_scalar(expr: &Expr) -> bool {
    expr.value_type() == ValueType::Scalar
}
