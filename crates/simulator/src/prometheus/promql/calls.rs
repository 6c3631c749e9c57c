//! Plans calls of functions. The parser has checked the number and types of their arguments.

use std::f64::consts::PI;
use std::rc::Rc;

use promql_parser::label::{METRIC_NAME, MatchOp};
use promql_parser::parser::value::ValueType;
use promql_parser::parser::{Call, Expr, MatrixSelector, VectorSelector};
use rustc_hash::FxHashMap;

use super::dialect::refuse_function;
use super::labels::{LabelSets, LabelsId, set};
use super::node::{
    Element, Node, SharedCall, Vector, evaluate_all, refuse_duplicates, require_distinct,
};
use super::over_time::{self, Input};
use super::plan::{Planner, is_constant, is_pinned, read_string, strip_parens};
use super::rank::{self, Order};
use super::time::to_secs;
use super::{histogram, math, relabel, select};
use crate::prometheus::error::{Error, Result};
use crate::store::Labels;

pub(crate) fn plan_scalar(planner: &mut Planner<'_, '_>, call: &Call) -> Result<Node<f64>> {
    match call.func.name {
        "pi" => Ok(Node::new(|_, _| Ok(PI))),
        "time" => Ok(read_time()),
        "scalar" => {
            let mut input = planner.plan_vector(find_series_argument(call)?)?;
            Ok(Node::new(move |context, at_ms| match *input.evaluate(context, at_ms)? {
                [only] => Ok(only.value),
                _ => Ok(f64::NAN),
            }))
        }
        name => Err(refuse_function(name)),
    }
}

pub(crate) fn plan_vector(planner: &mut Planner<'_, '_>, call: &Call) -> Result<Node<Vector>> {
    let name = call.func.name;
    if let Some(function) = over_time::find(name) {
        let node = plan_over_time(planner, call, function)?;
        return Ok(share_result(planner, call, node));
    }
    let mut scalars: Vec<Node<f64>> = plan_scalar_arguments(planner, call)?;
    let mut plan_input = || planner.plan_vector(find_series_argument(call)?);
    if let Some(compute) = math::find_unary(name) {
        return Ok(map_values(plan_input()?, scalars, move |value, _| Ok(Some(compute(value)))));
    }
    if let Some(compute) = math::find_with_parameters(name) {
        return Ok(map_values(plan_input()?, scalars, move |value, rest| Ok(compute(value, rest))));
    }
    if let Some(part) = math::find_date_part(name) {
        let times = if call.args.is_empty() { to_vector(read_time()) } else { plan_input()? };
        return Ok(map_values(times, scalars, move |secs, _| Ok(Some(part(math::to_date(secs)?)))));
    }
    let strings: Vec<&str> =
        list_arguments(call, ValueType::String).map(read_string).collect::<Result<_>>()?;
    let mut take_scalar = || scalars.pop().ok_or(Error::Internal);
    match name {
        "vector" => Ok(to_vector(take_scalar()?)),
        "sort" => Ok(sort(plan_input()?, Order::Ascending)),
        "sort_desc" => Ok(sort(plan_input()?, Order::Descending)),
        "label_join" => relabel::plan_join(plan_input()?, &strings),
        "label_replace" => relabel::plan_replace(plan_input()?, &strings, planner.context.budget),
        "histogram_quantile" => Ok(histogram::plan_quantile(take_scalar()?, plan_input()?)),
        // These skip every sample that is not a native histogram, and a store has none.
        "histogram_count" | "histogram_sum" | "histogram_fraction" => {
            Ok(map_values(plan_input()?, scalars, |_, _| Ok(None)))
        }
        "timestamp" => plan_timestamp(planner, find_series_argument(call)?),
        "absent" | "absent_over_time" => plan_absent(planner, find_series_argument(call)?),
        _ => Err(refuse_function(name)),
    }
}

fn list_arguments(call: &Call, kind: ValueType) -> impl Iterator<Item = &Expr> {
    call.args.args.iter().map(Box::as_ref).filter(move |argument| argument.value_type() == kind)
}

/// No function takes more than one instant or range vector.
fn find_series_argument(call: &Call) -> Result<&Expr> {
    let mut found =
        list_arguments(call, ValueType::Vector).chain(list_arguments(call, ValueType::Matrix));
    found.next().map(strip_parens).ok_or_else(|| {
        let name = call.func.name;
        Error::in_syntax(format!("expected type instant vector in call to function {name:?}"))
    })
}

fn plan_scalar_arguments(planner: &mut Planner<'_, '_>, call: &Call) -> Result<Vec<Node<f64>>> {
    list_arguments(call, ValueType::Scalar).map(|scalar| planner.plan_scalar(scalar)).collect()
}

fn read_time() -> Node<f64> {
    Node::new(|_, at_ms| Ok(to_secs(at_ms)))
}

pub(crate) fn to_vector(mut scalar: Node<f64>) -> Node<Vector> {
    Node::new(move |context, at_ms| {
        Ok(vec![Element { labels: LabelsId::EMPTY, value: scalar.evaluate(context, at_ms)? }])
    })
}

fn sort(mut input: Node<Vector>, order: Order) -> Node<Vector> {
    Node::new(move |context, at_ms| Ok(rank::sort(input.evaluate(context, at_ms)?, order)))
}

/// Computes a new value from each value and the scalars, and drops the metric's name.
fn map_values(
    mut input: Node<Vector>,
    mut scalars: Vec<Node<f64>>,
    compute: impl Fn(f64, &[f64]) -> Result<Option<f64>> + 'static,
) -> Node<Vector> {
    Node::new(move |context, at_ms| {
        let parameters = evaluate_all(&mut scalars, context, at_ms)?;
        let vector = input.evaluate(context, at_ms)?;
        let mut results = Vec::with_capacity(vector.len());
        for element in vector {
            if let Some(value) = compute(element.value, &parameters)? {
                let labels = context.labels.drop_name(element.labels)?;
                results.push(Element { labels, value });
            }
        }
        require_distinct(results)
    })
}

/// Drops the metric's name from whole series. Unlike in [`map_values`], two series that become alike
/// are an error even if they have no step in common.
#[derive(Default)]
struct SeriesUnnamer {
    origins: FxHashMap<LabelsId, LabelsId>,
}

impl SeriesUnnamer {
    fn apply(&mut self, mut vector: Vector, sets: &mut LabelSets<'_>) -> Result<Vector> {
        for Element { labels, .. } in &mut vector {
            let origin = *labels;
            *labels = sets.drop_name(origin)?;
            if *self.origins.entry(*labels).or_insert(origin) != origin {
                return Err(refuse_duplicates());
            }
        }
        Ok(vector)
    }
}

pub fn negate(mut input: Node<Vector>) -> Node<Vector> {
    let mut unnamer = SeriesUnnamer::default();
    Node::new(move |context, at_ms| {
        let mut vector = input.evaluate(context, at_ms)?;
        vector.iter_mut().for_each(|element| element.value = -element.value);
        unnamer.apply(vector, &mut context.labels)
    })
}

fn plan_over_time(
    planner: &mut Planner<'_, '_>,
    call: &Call,
    function: over_time::Function,
) -> Result<Node<Vector>> {
    let (name, argument) = (call.func.name, find_series_argument(call)?);
    // Prometheus 2.42 lets such a range slide over the few samples that it has loaded for `@`.
    let varies =
        name == "predict_linear" || !list_arguments(call, ValueType::Scalar).all(is_constant);
    if varies && planner.step_ms.is_some() && is_pinned(argument) {
        return Err(Error::Unsupported(format!("@ in this call of {name} over several steps")));
    }
    let mut range = planner.plan_range(argument)?;
    let mut scalars = plan_scalar_arguments(planner, call)?;
    let mut unnamer = SeriesUnnamer::default();
    Ok(Node::new(move |context, at_ms| {
        let parameters = &evaluate_all(&mut scalars, context, at_ms)?;
        let mut results = Vec::new();
        range.visit(context, at_ms, &mut |labels, window| {
            over_time::check_parameters(name, parameters)?;
            let value = function(&Input { window, parameters, at_ms });
            results.extend(value.map(|value| Element { labels, value }));
            Ok(())
        })?;
        let keeps_name = name == "last_over_time";
        if keeps_name { Ok(results) } else { unnamer.apply(results, &mut context.labels) }
    }))
}

/// PromQL has no variables, so queries repeat their calls. Without steps, the first computes for all.
fn share_result(
    planner: &mut Planner<'_, '_>,
    call: &Call,
    mut node: Node<Vector>,
) -> Node<Vector> {
    if planner.step_ms.is_some() {
        return node;
    }
    let calls = &mut planner.context.shared_calls;
    let earlier = calls.iter().find(|shared| shared.call == *call);
    let result = earlier.map(|shared| Rc::clone(&shared.result)).unwrap_or_default();
    calls.push(SharedCall { call: call.clone(), result: Rc::clone(&result) });
    Node::new(move |context, at_ms| {
        if let Some(known) = result.get() {
            context.budget.spend(known.len())?;
            return Ok(known.clone());
        }
        let vector = node.evaluate(context, at_ms)?;
        context.budget.hold(vector.len() * size_of::<Element>())?;
        Ok(result.get_or_init(|| vector).clone())
    })
}

/// Only a selector has the times of its samples. Any other expression has that of the step.
fn plan_timestamp(planner: &mut Planner<'_, '_>, argument: &Expr) -> Result<Node<Vector>> {
    match argument {
        // Prometheus 2.42 loads the samples with the offset, but looks them up without it.
        Expr::VectorSelector(VectorSelector { at: Some(_), offset: Some(_), .. }) => {
            Err(Error::Unsupported("timestamp with both @ and offset".to_owned()))
        }
        Expr::VectorSelector(selector) => {
            let times = select::plan_instant(planner, selector, |sample| to_secs(sample.at_ms))?;
            Ok(map_values(times, Vec::new(), |time, _| Ok(Some(time))))
        }
        _ => {
            let input = planner.plan_vector(argument)?;
            Ok(map_values(input, vec![read_time()], |_, time| Ok(time.first().copied())))
        }
    }
}

fn plan_absent(planner: &mut Planner<'_, '_>, argument: &Expr) -> Result<Node<Vector>> {
    let labels = planner.context.labels.intern(list_required_labels(argument))?;
    let answer = move |is_absent: bool| {
        Ok(if is_absent { vec![Element { labels, value: 1.0 }] } else { Vec::new() })
    };
    if argument.value_type() == ValueType::Vector {
        let mut input = planner.plan_vector(argument)?;
        return Ok(Node::new(move |context, at_ms| {
            answer(input.evaluate(context, at_ms)?.is_empty())
        }));
    }
    let mut range = planner.plan_range(argument)?;
    Ok(Node::new(move |context, at_ms| {
        let mut is_absent = true;
        range.visit(context, at_ms, &mut |_, _| {
            is_absent = false;
            Ok(())
        })?;
        answer(is_absent)
    }))
}

/// The labels that a selector sets with `=`, unless a later matcher has the same label.
fn list_required_labels(argument: &Expr) -> Labels {
    let (Expr::VectorSelector(selector)
    | Expr::MatrixSelector(MatrixSelector { vs: selector, .. })) = argument
    else {
        return Labels::new();
    };
    let (mut labels, mut already_set) = (Labels::new(), Vec::new());
    for matcher in selector.matchers.matchers.iter().filter(|matcher| matcher.name != METRIC_NAME) {
        if matcher.op == MatchOp::Equal && !already_set.contains(&&matcher.name) {
            already_set.push(&matcher.name);
            set(&mut labels, &matcher.name, &matcher.value);
        } else {
            set(&mut labels, &matcher.name, "");
        }
    }
    labels
}
