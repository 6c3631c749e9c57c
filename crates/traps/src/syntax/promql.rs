//! Prints parsed PromQL into a tree. Parentheses are kept in the text but are not nodes.

use super::escape;
use crate::tree::{Attribute, Tree};
use promql_parser::label::{METRIC_NAME, MatchOp};
use promql_parser::parser::{
    AggregateExpr, AtModifier, BinaryExpr, Call, Expr, LabelModifier, Offset, SubqueryExpr,
    VectorSelector,
};
use promql_parser::util::display_duration;
use std::time::Duration;

/// Aggregations and functions whose output stays within the range of their input.
const SCALE_PRESERVING: [&str; 8] =
    ["min", "max", "avg", "last", "topk", "bottomk", "sort", "sort_desc"];

pub(crate) fn parse(tree: &mut Tree, text: &str) -> Option<()> {
    write_expr(tree, &evidence::query::promql::parse(text).ok()?, None, true).map(drop)
}

fn preserves_scale(name: &str) -> bool {
    SCALE_PRESERVING.contains(&name.trim_end_matches("_over_time"))
}

/// Returns the text that was written, or `None` for syntax that cannot be printed.
fn write_expr(
    tree: &mut Tree,
    expr: &Expr,
    parent: Option<usize>,
    is_returned: bool,
) -> Option<String> {
    let start = tree.text.len();
    if let Expr::Paren(paren) = expr {
        tree.write("(");
        write_expr(tree, &paren.expr, parent, is_returned)?;
        tree.write(")");
    } else {
        let node = tree.open(parent);
        tree.set(node, Attribute::Returned, is_returned);
        Printer { tree, node, is_returned }.write(expr)?;
        tree.close(node);
    }
    tree.text.get(start..).map(str::to_owned)
}

/// Writes one node.
struct Printer<'a> {
    tree: &'a mut Tree,
    node: usize,
    is_returned: bool,
}

impl Printer<'_> {
    fn write(&mut self, expr: &Expr) -> Option<()> {
        match expr {
            Expr::VectorSelector(selector) => self.write_selector(selector, None)?,
            Expr::MatrixSelector(matrix) => self.write_selector(&matrix.vs, Some(matrix.range))?,
            Expr::Aggregate(aggregate) => self.write_aggregate(aggregate)?,
            Expr::Call(call) => self.write_call(call)?,
            Expr::Binary(binary) => self.write_binary(binary)?,
            Expr::Subquery(subquery) => self.write_subquery(subquery)?,
            Expr::Unary(unary) => {
                self.tree.write("-");
                self.write_child(&unary.expr, false)?;
            }
            Expr::NumberLiteral(number) => self.write_attribute(Attribute::Number, number),
            Expr::StringLiteral(string) => self.tree.write(&string.to_string()),
            Expr::Paren(_) | Expr::Extension(_) => return None,
        }
        Some(())
    }

    fn set(&mut self, attribute: Attribute, value: impl ToString) {
        self.tree.set(self.node, attribute, value);
    }

    fn write_attribute(&mut self, attribute: Attribute, value: impl ToString) {
        self.tree.write(&value.to_string());
        self.set(attribute, value);
    }

    fn write_child(&mut self, expr: &Expr, keeps_scale: bool) -> Option<String> {
        write_expr(self.tree, expr, Some(self.node), self.is_returned && keeps_scale)
    }

    fn write_selector(&mut self, selector: &VectorSelector, range: Option<Duration>) -> Option<()> {
        if !selector.matchers.or_matchers.is_empty() {
            return None;
        }
        if let Some(name) = &selector.name {
            self.write_attribute(Attribute::Metric, name);
        }
        self.write_matchers(selector);
        if let Some(range) = range {
            self.tree.write("[");
            self.write_attribute(Attribute::Range, display_duration(&range));
            self.tree.write("]");
            if let Some(step) = self.tree.step_secs.map(u64::from).filter(|step| *step > 0) {
                self.set(Attribute::Step, display_duration(&Duration::from_secs(step)));
                self.set(Attribute::Coverage, range.as_secs().saturating_mul(100) / step);
            }
        }
        self.write_modifiers(selector.at.as_ref(), selector.offset.as_ref());
        Some(())
    }

    fn write_matchers(&mut self, selector: &VectorSelector) {
        let matchers = &selector.matchers.matchers;
        for (position, matcher) in matchers.iter().enumerate() {
            if matcher.name == METRIC_NAME && matcher.op == MatchOp::Equal {
                self.set(Attribute::Metric, &matcher.value);
            }
            self.set(Attribute::Matcher, matcher);
            self.tree.write(if position == 0 { "{" } else { "," });
            let child = self.tree.open(Some(self.node));
            self.tree.set(child, Attribute::Label, &matcher.name);
            self.tree.set(child, Attribute::Value, escape(&matcher.value));
            self.tree.write(&matcher.to_string());
            self.tree.close(child);
        }
        if !matchers.is_empty() {
            self.tree.write("}");
        }
    }

    fn write_modifiers(&mut self, at: Option<&AtModifier>, offset: Option<&Offset>) {
        let at = at.map(|at| format!(" {at}")).unwrap_or_default();
        let offset = offset.map(|offset| format!(" offset {offset}")).unwrap_or_default();
        self.write_attribute(Attribute::Modifiers, format!("{at}{offset}"));
    }

    fn write_aggregate(&mut self, aggregate: &AggregateExpr) -> Option<()> {
        let name = aggregate.op.to_string();
        let (grouping, labels) = match &aggregate.modifier {
            Some(LabelModifier::Include(list)) => {
                (format!(" by ({list}) "), list.labels.as_slice())
            }
            Some(LabelModifier::Exclude(list)) => {
                (format!(" without ({list}) "), list.labels.as_slice())
            }
            None => Default::default(),
        };
        self.write_attribute(Attribute::Aggregation, &name);
        self.write_attribute(Attribute::Grouping, grouping);
        for label in labels {
            self.set(Attribute::GroupLabel, label);
        }
        self.write_arguments(
            &name,
            aggregate.param.iter().chain([&aggregate.expr]).map(Box::as_ref),
        )
    }

    fn write_call(&mut self, call: &Call) -> Option<()> {
        self.write_attribute(Attribute::Function, call.func.name);
        self.write_arguments(call.func.name, call.args.args.iter().map(Box::as_ref))
    }

    fn write_arguments<'e>(
        &mut self,
        name: &str,
        arguments: impl Iterator<Item = &'e Expr>,
    ) -> Option<()> {
        self.tree.write("(");
        for (position, argument) in arguments.enumerate() {
            self.tree.write(if position == 0 { "" } else { ", " });
            let text = self.write_child(argument, preserves_scale(name))?;
            self.set(Attribute::Argument, text);
        }
        self.tree.write(")");
        Some(())
    }

    fn write_binary(&mut self, binary: &BinaryExpr) -> Option<()> {
        let is_filter = binary.op.is_comparison_operator() && !binary.return_bool();
        let left = self.write_child(&binary.lhs, is_filter)?;
        let modifier = binary.modifier.as_ref().map(ToString::to_string).unwrap_or_default();
        self.tree.write(&format!(" {}{modifier} ", binary.op));
        let right = self.write_child(&binary.rhs, false)?;
        let suffix = if binary.return_bool() { " bool" } else { "" };
        self.set(Attribute::Operator, format!("{}{suffix}", binary.op));
        self.set(Attribute::Left, left);
        self.set(Attribute::Right, right);
        Some(())
    }

    fn write_subquery(&mut self, subquery: &SubqueryExpr) -> Option<()> {
        self.write_child(&subquery.expr, true)?;
        self.tree.write("[");
        self.write_attribute(Attribute::Range, display_duration(&subquery.range));
        let step = subquery.step.as_ref().map(display_duration).unwrap_or_default();
        self.tree.write(&format!(":{step}]"));
        let count_points =
            |step: Duration| subquery.range.as_millis().checked_div(step.as_millis());
        if let Some(points) = subquery.step.and_then(count_points) {
            self.set(Attribute::Points, points);
        }
        self.write_modifiers(subquery.at.as_ref(), subquery.offset.as_ref());
        Some(())
    }
}
