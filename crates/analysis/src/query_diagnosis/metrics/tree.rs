//! Lists and edits the parts of a PromQL expression.

use evidence::time::{Micros, Window};
use promql_parser::parser::token::{T_LOR, T_LUNLESS};
use promql_parser::parser::value::ValueType;
use promql_parser::parser::{AtModifier, Expr, Offset, ParenExpr, SubqueryExpr, VectorSelector};
use promql_parser::util::visitor::{ExprVisitorMut, walk_expr_mut};
use std::convert::Infallible;
use std::rc::Rc;
use std::time::{Duration, UNIX_EPOCH};

/// How far back Prometheus looks for the current sample by default.
pub(super) const LOOK_BACK: Duration = Duration::from_secs(300);

#[derive(Clone)]
pub(super) struct Node<'a> {
    pub expr: &'a Expr,
    /// When it is evaluated. For a selector, the times of the samples that it reads.
    pub span: Window,
    /// The range and modifiers of each enclosing subquery, outermost first.
    subqueries: Vec<Rc<str>>,
    /// The enclosing `or` expressions. An empty node matters only if they are all empty too.
    pub unions: Vec<Rc<str>>,
    /// Whether it is an operand of `or`, ignoring parentheses.
    is_alternative: bool,
}

impl<'a> Node<'a> {
    pub fn selector(&self) -> Option<&'a VectorSelector> {
        match self.expr {
            Expr::VectorSelector(selector) => Some(selector),
            Expr::MatrixSelector(matrix) => Some(&matrix.vs),
            _ => None,
        }
    }

    /// The expressions that are all empty if this node explains an empty result.
    pub fn list_parts(&self) -> impl Iterator<Item = Rc<str>> {
        std::iter::once(self.in_context(self.expr).into()).chain(self.unions.clone())
    }

    pub(crate) fn is_in_subquery(&self) -> bool {
        !self.subqueries.is_empty()
    }

    /// An instant vector that has a series wherever `expr` has one in the place of this node.
    pub(crate) fn in_context(&self, expr: &Expr) -> String {
        let inner = match expr.value_type() {
            ValueType::Matrix => format!("last_over_time({expr})"),
            _ => expr.to_string(),
        };
        (self.subqueries.iter().rev())
            .fold(inner, |inner, range| format!("last_over_time(({inner}){range})"))
    }
}

/// Lists the parts whose emptiness would explain an empty result, operands before their operator.
pub(super) fn list_required(root: &Expr, window: Window) -> Vec<Node<'_>> {
    let mut nodes = Vec::new();
    let root = Node {
        expr: root,
        span: window,
        subqueries: Vec::new(),
        unions: Vec::new(),
        is_alternative: false,
    };
    collect(root, window, &mut nodes);
    nodes
}

fn collect<'a>(mut node: Node<'a>, window: Window, nodes: &mut Vec<Node<'a>>) {
    node.span = find_span(&node, window);
    if let Expr::Subquery(subquery) = node.expr {
        let (whole, operand) = (subquery.to_string(), subquery.expr.to_string());
        node.subqueries.push(whole.strip_prefix(&operand).unwrap_or_default().into());
    }
    let is_union = matches!(node.expr, Expr::Binary(binary) if binary.op.id() == T_LOR);
    // If `a or b or c` is empty, so is `a or b`, which therefore needs no check of its own.
    let is_inner_union = is_union && node.is_alternative;
    if is_union && !is_inner_union {
        node.unions.push(node.in_context(node.expr).into());
    }
    let is_alternative = is_union || node.is_alternative && matches!(node.expr, Expr::Paren(_));
    for expr in list_operands(node.expr) {
        if matches!(expr.value_type(), ValueType::Vector | ValueType::Matrix) {
            collect(Node { expr, is_alternative, ..node.clone() }, window, nodes);
        }
    }
    let keeps_series = match node.expr {
        Expr::Paren(_) | Expr::Unary(_) | Expr::Subquery(_) => true,
        Expr::Aggregate(aggregate) => aggregate.param.is_none(),
        _ => false,
    };
    if !keeps_series && !is_inner_union {
        nodes.push(node);
    }
}

/// The operands that supply series to the result.
fn list_operands(expr: &Expr) -> Vec<&Expr> {
    match expr {
        Expr::Aggregate(aggregate) => vec![aggregate.expr.as_ref()],
        Expr::Unary(unary) => vec![unary.expr.as_ref()],
        Expr::Paren(ParenExpr { expr }) | Expr::Subquery(SubqueryExpr { expr, .. }) => {
            vec![expr.as_ref()]
        }
        Expr::Binary(binary) if binary.op.id() == T_LUNLESS => vec![binary.lhs.as_ref()],
        Expr::Binary(binary) => vec![binary.lhs.as_ref(), binary.rhs.as_ref()],
        Expr::Call(call) if !call.func.name.starts_with("absent") => {
            call.args.args.iter().map(Box::as_ref).collect()
        }
        _ => Vec::new(),
    }
}

fn find_span(node: &Node<'_>, window: Window) -> Window {
    let (at, offset, range) = match node.expr {
        Expr::VectorSelector(selector) => (&selector.at, &selector.offset, LOOK_BACK),
        Expr::MatrixSelector(matrix) => {
            (&matrix.vs.at, &matrix.vs.offset, matrix.range.max(LOOK_BACK))
        }
        Expr::Subquery(subquery) => (&subquery.at, &subquery.offset, subquery.range),
        _ => return node.span,
    };
    let secs =
        |duration: Duration| i64::from(u32::try_from(duration.as_secs()).unwrap_or(u32::MAX));
    let fixed = at.as_ref().map(|at| match at {
        AtModifier::Start => window.start,
        AtModifier::End => window.end,
        AtModifier::At(time) => Micros::from_secs(time.duration_since(UNIX_EPOCH).map_or(0, secs)),
    });
    let shift = match offset {
        Some(Offset::Pos(offset)) => -secs(*offset),
        Some(Offset::Neg(offset)) => secs(*offset),
        None => 0,
    };
    Window {
        start: fixed.unwrap_or(node.span.start).plus_secs(shift - secs(range)),
        end: fixed.unwrap_or(node.span.end).plus_secs(shift),
    }
}

pub(super) fn rewrite(root: &Expr, edit: impl Fn(&mut Expr)) -> Expr {
    struct Editor<F>(F);
    impl<F: Fn(&mut Expr)> ExprVisitorMut for Editor<F> {
        type Error = Infallible;

        fn pre_visit(&mut self, expr: &mut Expr) -> Result<bool, Infallible> {
            (self.0)(expr);
            Ok(true)
        }
    }
    let mut root = root.clone();
    let Ok(_) = walk_expr_mut(&mut Editor(edit), &mut root);
    root
}
