//! Restricts an expression to some of its series.

use super::threshold::unwrap;
use promql_parser::label::{MatchOp, Matcher};
use promql_parser::parser::token::{T_LAND, T_LUNLESS};
use promql_parser::parser::{
    BinaryExpr, Expr, LabelModifier, MatrixSelector, VectorMatchCardinality, VectorSelector,
};

/// Functions whose result has other labels than their arguments.
const SETS_LABELS: [&str; 2] = ["scalar", "info"];

/// Adds the matcher wherever its label passes to the result, so that no remaining value changes.
pub fn narrow(expr: &mut Expr, matcher: &Matcher) {
    let name = matcher.name.as_str();
    let operands = match expr {
        Expr::MatrixSelector(MatrixSelector { vs: selector, .. })
        | Expr::VectorSelector(selector) => {
            let matchers = &mut selector.matchers.matchers;
            if !matchers.iter().any(|known| known.name == name && known.op == MatchOp::Equal) {
                matchers.push(matcher.clone());
            }
            return;
        }
        Expr::Aggregate(aggregate)
            if aggregate.modifier.as_ref().is_some_and(|by| keeps(by, name)) =>
        {
            vec![&mut aggregate.expr]
        }
        Expr::Binary(binary) => {
            match binary.modifier.as_ref().and_then(|found| found.matching.as_ref()) {
                Some(matching) if !keeps(matching, name) => takes_from_left(binary, name)
                    .then_some(&mut binary.lhs)
                    .into_iter()
                    .collect::<Vec<_>>(),
                _ => vec![&mut binary.lhs, &mut binary.rhs],
            }
        }
        Expr::Paren(paren) => vec![&mut paren.expr],
        Expr::Subquery(subquery) => vec![&mut subquery.expr],
        Expr::Call(call) if call.func.name.starts_with("label_") => {
            match call.args.args.as_mut_slice() {
                [input, target, ..] if !is_literal(target, name) => vec![input],
                _ => return,
            }
        }
        Expr::Call(call) if !SETS_LABELS.contains(&call.func.name) => {
            call.args.args.iter_mut().collect()
        }
        _ => return,
    };
    operands.into_iter().for_each(|operand| narrow(operand, matcher));
}

/// Applies `edit` to every selector of the expression.
pub fn edit_selectors(expr: &mut Expr, edit: &dyn Fn(&mut VectorSelector)) {
    let operands = match expr {
        Expr::MatrixSelector(MatrixSelector { vs: selector, .. })
        | Expr::VectorSelector(selector) => return edit(selector),
        Expr::Aggregate(aggregate) => {
            aggregate.param.iter_mut().chain([&mut aggregate.expr]).collect()
        }
        Expr::Binary(binary) => vec![&mut binary.lhs, &mut binary.rhs],
        Expr::Unary(unary) => vec![&mut unary.expr],
        Expr::Paren(paren) => vec![&mut paren.expr],
        Expr::Subquery(subquery) => vec![&mut subquery.expr],
        Expr::Call(call) => call.args.args.iter_mut().collect(),
        Expr::NumberLiteral(_) | Expr::StringLiteral(_) | Expr::Extension(_) => return,
    };
    operands.into_iter().for_each(|operand| edit_selectors(operand, edit));
}

fn keeps(modifier: &LabelModifier, name: &str) -> bool {
    modifier.is_include() == modifier.labels().labels.iter().any(|label| label == name)
}

/// Whether the result has a label from the left, although the two sides are not matched on it.
fn takes_from_left(binary: &BinaryExpr, name: &str) -> bool {
    match binary.modifier.as_ref().map(|modifier| &modifier.card) {
        Some(VectorMatchCardinality::ManyToOne(copied)) => {
            copied.labels.iter().all(|label| label != name)
        }
        _ => [T_LAND, T_LUNLESS].contains(&binary.op.id()),
    }
}

fn is_literal(expr: &Expr, text: &str) -> bool {
    matches!(unwrap(expr), Expr::StringLiteral(literal) if literal.val == text)
}
