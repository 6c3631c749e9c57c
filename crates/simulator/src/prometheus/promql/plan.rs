//! Turns the parser's tree into nodes. It refuses what it does not know before any sample is read.

use std::mem;

use promql_parser::parser::{Expr, MatrixSelector, SubqueryExpr, VectorSelector};

use super::node::{Context, Node, RangeNode, Vector};
use super::{aggregate, binary, calls, select};
use crate::prometheus::error::{Error, Result};

pub struct Planner<'plan, 'store> {
    pub context: &'plan mut Context<'store>,
    /// The time of `@ start()`.
    pub start_ms: i64,
    /// The time of `@ end()`.
    pub end_ms: i64,
    /// The step of the innermost range query or subquery, if there is one.
    pub step_ms: Option<i64>,
    /// Whether an enclosing expression repeats its result between scrapes, so that its parts need not.
    pub is_repeated: bool,
}

/// What makes the result of an expression differ from one step to the next.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Variation {
    /// `@` fixes the time of every selector.
    Never,
    /// It has the newest samples of some series, and nothing else that changes.
    WithSamples,
    /// It has a sliding range, or reads the time of the step.
    WithTime,
}

impl Planner<'_, '_> {
    pub(crate) fn plan_scalar(&mut self, expr: &Expr) -> Result<Node<f64>> {
        match strip_parens(expr) {
            Expr::NumberLiteral(number) => {
                let value = number.val;
                Ok(Node::new(move |_, _| Ok(value)))
            }
            Expr::Unary(negation) => {
                let mut operand = self.plan_scalar(&negation.expr)?;
                Ok(Node::new(move |context, at_ms| Ok(-operand.evaluate(context, at_ms)?)))
            }
            Expr::Binary(operation) => binary::plan_scalar(self, operation),
            Expr::Call(call) => calls::plan_scalar(self, call),
            other => Err(refuse_type("scalar", other)),
        }
    }

    pub(crate) fn plan_vector(&mut self, expr: &Expr) -> Result<Node<Vector>> {
        match self.step_ms.map(|_| find_variation(expr)) {
            Some(Variation::Never) => return self.plan_repeated(expr, Variation::Never),
            Some(Variation::WithSamples) if !self.is_repeated => {
                return self.plan_repeated(expr, Variation::WithSamples);
            }
            _ => {}
        }
        match strip_parens(expr) {
            Expr::VectorSelector(selector) => {
                select::plan_instant(self, selector, |sample| sample.value)
            }
            Expr::Unary(negation) => Ok(calls::negate(self.plan_vector(&negation.expr)?)),
            Expr::Binary(operation) => binary::plan_vector(self, operation),
            Expr::Aggregate(aggregation) => aggregate::plan(self, aggregation),
            Expr::Call(call) => calls::plan_vector(self, call),
            other => Err(refuse_type("instant vector", other)),
        }
    }

    /// Evaluates the expression only at the steps at which it can change, and repeats its result at
    /// the others.
    fn plan_repeated(&mut self, expr: &Expr, variation: Variation) -> Result<Node<Vector>> {
        let is_fixed = variation == Variation::Never;
        let step_ms = self.step_ms.filter(|_| !is_fixed);
        let mut inner =
            Planner { context: &mut *self.context, step_ms, is_repeated: true, ..*self };
        let mut node = inner.plan_vector(expr)?;
        let (mut known, mut valid_until_ms) = (Vector::new(), i64::MIN);
        Ok(Node::new(move |context, at_ms| {
            if at_ms <= valid_until_ms {
                context.budget.spend(known.len())?;
                return Ok(known.clone());
            }
            let enclosing_ms = mem::replace(&mut context.steady_ms, i64::MAX);
            let vector = node.evaluate(context, at_ms)?;
            let steady_ms = mem::replace(&mut context.steady_ms, enclosing_ms);
            valid_until_ms = if is_fixed { i64::MAX } else { at_ms.saturating_add(steady_ms) };
            context.budget.grow(&mut known, |known| known.clone_from(&vector))?;
            Ok(vector)
        }))
    }

    pub(crate) fn plan_range(&mut self, expr: &Expr) -> Result<Box<dyn RangeNode>> {
        match strip_parens(expr) {
            Expr::MatrixSelector(selector) => select::plan_range(self, selector),
            Expr::Subquery(subquery) => select::plan_subquery(self, subquery),
            other => Err(refuse_type("range vector", other)),
        }
    }
}

pub(crate) fn read_string(expr: &Expr) -> Result<&str> {
    match strip_parens(expr) {
        Expr::StringLiteral(literal) => Ok(&literal.val),
        other => Err(refuse_type("string", other)),
    }
}

pub(crate) fn strip_parens(mut expr: &Expr) -> &Expr {
    while let Expr::Paren(parens) = expr {
        expr = &parens.expr;
    }
    expr
}

/// Whether `@` fixes the time of any part of the expression.
pub fn is_pinned(expr: &Expr) -> bool {
    contains(expr, |part| match part {
        Expr::VectorSelector(selector)
        | Expr::MatrixSelector(MatrixSelector { vs: selector, .. }) => selector.at.is_some(),
        Expr::Subquery(SubqueryExpr { at, .. }) => at.is_some(),
        _ => false,
    })
}

/// Whether a scalar is made of numbers alone. Anything else would need a function.
pub fn is_constant(scalar: &Expr) -> bool {
    !contains(scalar, |part| matches!(part, Expr::Call(_)))
}

fn find_variation(expr: &Expr) -> Variation {
    match expr {
        Expr::VectorSelector(VectorSelector { at: Some(_), .. })
        | Expr::MatrixSelector(MatrixSelector { vs: VectorSelector { at: Some(_), .. }, .. })
        | Expr::Subquery(SubqueryExpr { at: Some(_), .. }) => Variation::Never,
        Expr::VectorSelector(_) => Variation::WithSamples,
        Expr::MatrixSelector(_) | Expr::Subquery(_) => Variation::WithTime,
        // Without arguments, a function such as `hour` is about the step.
        Expr::Call(call) if call.args.args.is_empty() => Variation::WithTime,
        Expr::Call(call) if matches!(call.func.name, "timestamp" | "predict_linear") => {
            Variation::WithTime
        }
        _ => list_parts(expr).into_iter().map(find_variation).max().unwrap_or(Variation::Never),
    }
}

fn contains(expr: &Expr, is_wanted: fn(&Expr) -> bool) -> bool {
    is_wanted(expr) || list_parts(expr).into_iter().any(|part| contains(part, is_wanted))
}

fn list_parts(expr: &Expr) -> Vec<&Expr> {
    match expr {
        Expr::Aggregate(aggregation) => {
            aggregation.param.as_deref().into_iter().chain([&*aggregation.expr]).collect()
        }
        Expr::Binary(operation) => vec![&operation.lhs, &operation.rhs],
        Expr::Call(call) => call.args.args.iter().map(Box::as_ref).collect(),
        Expr::Paren(parens) => vec![&parens.expr],
        Expr::Subquery(subquery) => vec![&subquery.expr],
        Expr::Unary(negation) => vec![&negation.expr],
        _ => Vec::new(),
    }
}

fn refuse_type(expected: &str, found: &Expr) -> Error {
    Error::in_syntax(format!("expected type {expected}, got {}", found.value_type()))
}
