//! Aggregation operators.

use promql_parser::parser::token::{
    T_AVG, T_BOTTOMK, T_COUNT, T_COUNT_VALUES, T_GROUP, T_MAX, T_MIN, T_QUANTILE, T_STDDEV,
    T_STDVAR, T_SUM, T_TOPK,
};
use promql_parser::parser::{AggregateExpr, Expr, LabelModifier};

use super::labels::{Derived, LabelSets, LabelsId, is_label_name, keep_grouping, set};
use super::node::{Element, Groups, Node, Vector};
use super::plan::{Planner, is_constant, is_pinned, read_string};
use super::rank::{self, Order};
use super::statistics;
use super::time::truncate;
use crate::prometheus::error::{Error, Result};
use crate::prometheus::format::format_decimal;

pub fn plan(planner: &mut Planner<'_, '_>, aggregation: &AggregateExpr) -> Result<Node<Vector>> {
    let input = planner.plan_vector(&aggregation.expr)?;
    let by = aggregation.modifier.clone().unwrap_or_else(|| LabelModifier::include(Vec::new()));
    let grouping =
        Grouping { by, derived: Derived::default(), series: Vec::new(), layout: Groups::default() };
    let compute: fn(&[f64]) -> f64 = match (aggregation.op.id(), aggregation.param.as_deref()) {
        (T_SUM, _) => |values| values.iter().sum(),
        (T_AVG, _) => statistics::average,
        (T_MIN, _) => |values| statistics::min(values.iter().copied()),
        (T_MAX, _) => |values| statistics::max(values.iter().copied()),
        (T_COUNT, _) => |values| values.len() as f64,
        (T_GROUP, _) => |_| 1.0,
        (T_STDVAR, _) => statistics::variance,
        (T_STDDEV, _) => |values| statistics::variance(values).sqrt(),
        (T_COUNT_VALUES, Some(label)) => return count_values(input, grouping, read_string(label)?),
        (T_QUANTILE, Some(share)) => {
            return Ok(quantile(input, grouping, plan_parameter(planner, aggregation, share)?));
        }
        (operator @ (T_TOPK | T_BOTTOMK), Some(count)) => {
            let order = if operator == T_TOPK { Order::Descending } else { Order::Ascending };
            let count = plan_parameter(planner, aggregation, count)?;
            return Ok(keep_first(input, grouping, count, order));
        }
        _ => return Err(Error::in_dialect(format!("the aggregation {}", aggregation.op))),
    };
    Ok(reduce(input, grouping, compute))
}

fn plan_parameter(
    planner: &mut Planner<'_, '_>,
    aggregation: &AggregateExpr,
    parameter: &Expr,
) -> Result<Node<f64>> {
    // Prometheus 2.42 overlooks the parameter when it works out what `@` has fixed.
    let is_frozen = planner.step_ms.is_some() && is_pinned(&aggregation.expr);
    if is_pinned(parameter) || (is_frozen && !is_constant(parameter)) {
        let operator = aggregation.op;
        return Err(Error::Unsupported(format!("@ in {operator} with a computed parameter")));
    }
    planner.plan_scalar(parameter)
}

struct Grouping {
    by: LabelModifier,
    derived: Derived,
    /// The series of the previous step, which most steps have again.
    series: Vec<LabelsId>,
    /// The positions in `series` that belong to each group.
    layout: Groups<usize>,
}

impl Grouping {
    /// Collects what `pick` takes from the elements of each group.
    #[expect(clippy::indexing_slicing, reason = "the layout is that of these series")]
    fn split<Member>(
        &mut self,
        vector: Vector,
        sets: &mut LabelSets<'_>,
        pick: impl Fn(Element) -> Member,
    ) -> Result<Groups<Member>> {
        let series = vector.iter().map(|element| element.labels);
        if !series.clone().eq(self.series.iter().copied()) {
            self.series = series.collect();
            self.layout = Groups::new(self.series.iter().enumerate().map(|(position, labels)| {
                let derive = |labels: &_| keep_grouping(labels, &self.by);
                Ok((self.derived.find(*labels, sets, derive)?, position))
            }))?;
        }
        Ok(self.layout.map(|position| pick(vector[*position])))
    }
}

fn reduce(
    mut input: Node<Vector>,
    mut grouping: Grouping,
    compute: fn(&[f64]) -> f64,
) -> Node<Vector> {
    Node::new(move |context, at_ms| {
        let vector = input.evaluate(context, at_ms)?;
        Ok(grouping.split(vector, &mut context.labels, |element| element.value)?.reduce(compute))
    })
}

fn quantile(mut input: Node<Vector>, mut grouping: Grouping, mut share: Node<f64>) -> Node<Vector> {
    Node::new(move |context, at_ms| {
        let (share, vector) = (share.evaluate(context, at_ms)?, input.evaluate(context, at_ms)?);
        let groups = grouping.split(vector, &mut context.labels, |element| element.value)?;
        Ok(groups.reduce(|values| statistics::quantile(share, values.to_vec())))
    })
}

/// `topk` and `bottomk`.
fn keep_first(
    mut input: Node<Vector>,
    mut grouping: Grouping,
    mut count: Node<f64>,
    order: Order,
) -> Node<Vector> {
    Node::new(move |context, at_ms| {
        let (count, vector) = (count.evaluate(context, at_ms)?, input.evaluate(context, at_ms)?);
        let count = truncate(count).ok_or_else(|| {
            Error::Execution(format!("Scalar value {} overflows int64", format_decimal(count)))
        })?;
        let count = usize::try_from(count).unwrap_or(0);
        let groups = grouping.split(vector, &mut context.labels, |element| element)?;
        Ok(groups.iter().flat_map(|(_, members)| rank::keep_first(members, count, order)).collect())
    })
}

fn count_values(
    mut input: Node<Vector>,
    mut grouping: Grouping,
    label: &str,
) -> Result<Node<Vector>> {
    if !is_label_name(label) {
        return Err(Error::Execution(format!("invalid label name {label:?}")));
    }
    let label = label.to_owned();
    if let LabelModifier::Include(names) = &mut grouping.by {
        names.labels.push(label.clone());
    }
    let mut groups = Derived::<(LabelsId, u64)>::default();
    Ok(Node::new(move |context, at_ms| {
        let vector = input.evaluate(context, at_ms)?;
        let sets = &mut context.labels;
        let members = vector.into_iter().map(|Element { labels, value }| {
            let group = groups.find_or_try((labels, value.to_bits()), sets, |sets| {
                let mut labels = sets.get(labels).to_vec();
                set(&mut labels, &label, &format_decimal(value));
                Ok(keep_grouping(&labels, &grouping.by))
            })?;
            Ok((group, ()))
        });
        Ok(Groups::new(members)?.reduce(|members| members.len() as f64))
    }))
}
