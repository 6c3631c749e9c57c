//! Binary operators, and the matching of two vectors.

use promql_parser::label::METRIC_NAME;
use promql_parser::parser::token::{
    T_ADD, T_ATAN2, T_DIV, T_EQLC, T_GTE, T_GTR, T_LAND, T_LOR, T_LSS, T_LTE, T_MOD, T_MUL, T_NEQ,
    T_POW, T_SUB,
};
use promql_parser::parser::value::ValueType;
use promql_parser::parser::{BinaryExpr, LabelModifier, VectorMatchCardinality};
use rustc_hash::{FxBuildHasher, FxHashMap, FxHashSet};

use super::labels::{Derived, IdSet, LabelSets, LabelsId, drop_name, keep, keep_grouping, set};
use super::node::{Element, Node, Vector, require_distinct};
use super::plan::Planner;
use crate::prometheus::error::{Error, Result};
use crate::prometheus::format::format_labels;
use crate::store::{Label, Labels, read_label};

#[derive(Clone, Copy)]
enum Operator {
    Arithmetic(fn(f64, f64) -> f64),
    /// Prometheus 2.42 keeps the metric's name for this one arithmetic operator.
    Atan2,
    /// A comparison that drops the elements for which it fails.
    Filter(fn(&f64, &f64) -> bool),
    /// A comparison with `bool`.
    Test(fn(&f64, &f64) -> bool),
}

impl Operator {
    fn new(operation: &BinaryExpr) -> Result<Self> {
        let compare = if operation.return_bool() { Self::Test } else { Self::Filter };
        Ok(match operation.op.id() {
            T_ADD => Self::Arithmetic(|left, right| left + right),
            T_SUB => Self::Arithmetic(|left, right| left - right),
            T_MUL => Self::Arithmetic(|left, right| left * right),
            T_DIV => Self::Arithmetic(|left, right| left / right),
            T_MOD => Self::Arithmetic(|left, right| left % right),
            T_POW => Self::Arithmetic(f64::powf),
            T_ATAN2 => Self::Atan2,
            T_EQLC => compare(f64::eq),
            T_NEQ => compare(f64::ne),
            T_GTR => compare(f64::gt),
            T_GTE => compare(f64::ge),
            T_LSS => compare(f64::lt),
            T_LTE => compare(f64::le),
            _ => return Err(Error::in_dialect(format!("the operator {}", operation.op))),
        })
    }

    /// A filter that holds yields `passed`.
    fn apply(self, left: f64, right: f64, passed: f64) -> Option<f64> {
        match self {
            Self::Arithmetic(compute) => Some(compute(left, right)),
            Self::Atan2 => Some(left.atan2(right)),
            Self::Filter(holds) => holds(&left, &right).then_some(passed),
            Self::Test(holds) => Some(holds(&left, &right).into()),
        }
    }

    fn keeps_name(self) -> bool {
        matches!(self, Self::Filter(_) | Self::Atan2)
    }
}

pub(crate) fn plan_scalar(
    planner: &mut Planner<'_, '_>,
    operation: &BinaryExpr,
) -> Result<Node<f64>> {
    refuse_fill(operation)?;
    let operator = Operator::new(operation)?;
    let mut left = planner.plan_scalar(&operation.lhs)?;
    let mut right = planner.plan_scalar(&operation.rhs)?;
    Ok(Node::new(move |context, at_ms| {
        let (left, right) = (left.evaluate(context, at_ms)?, right.evaluate(context, at_ms)?);
        // The parser allows no filter between scalars.
        operator.apply(left, right, left).ok_or(Error::Internal)
    }))
}

pub(crate) fn plan_vector(
    planner: &mut Planner<'_, '_>,
    operation: &BinaryExpr,
) -> Result<Node<Vector>> {
    refuse_fill(operation)?;
    if [&operation.lhs, &operation.rhs].iter().any(|side| side.value_type() == ValueType::Scalar) {
        return plan_with_scalar(planner, operation);
    }
    let mut left = planner.plan_vector(&operation.lhs)?;
    let mut right = planner.plan_vector(&operation.rhs)?;
    let modifier = operation.modifier.clone().unwrap_or_default();
    let matching = modifier.matching.unwrap_or_else(|| LabelModifier::exclude(Vec::new()));
    let mut keys = MatchKeys { matching, derived: Derived::default() };
    if operation.op.is_set_operator() {
        let operator = operation.op.id();
        return Ok(Node::new(move |context, at_ms| {
            let (left, right) = (left.evaluate(context, at_ms)?, right.evaluate(context, at_ms)?);
            let sets = &mut context.labels;
            if operator == T_LOR {
                let added = keys.filter(&right, &left, false, sets)?;
                require_distinct([left, added].concat())
            } else {
                keys.filter(&left, &right, operator == T_LAND, sets)
            }
        }));
    }
    let operator = Operator::new(operation)?;
    let mut join = Join { operator, cardinality: modifier.card, keys, results: Derived::default() };
    Ok(Node::new(move |context, at_ms| {
        let (left, right) = (left.evaluate(context, at_ms)?, right.evaluate(context, at_ms)?);
        join.apply(&left, &right, &mut context.labels)
    }))
}

fn refuse_fill(operation: &BinaryExpr) -> Result<()> {
    match &operation.modifier {
        Some(modifier) if modifier.fill_values.lhs.or(modifier.fill_values.rhs).is_some() => {
            Err(Error::in_dialect("the modifiers fill, fill_left and fill_right"))
        }
        _ => Ok(()),
    }
}

fn plan_with_scalar(planner: &mut Planner<'_, '_>, operation: &BinaryExpr) -> Result<Node<Vector>> {
    let operator = Operator::new(operation)?;
    let BinaryExpr { lhs, rhs, .. } = operation;
    let is_scalar_left = lhs.value_type() == ValueType::Scalar;
    let (scalar, vector) = if is_scalar_left { (lhs, rhs) } else { (rhs, lhs) };
    let (mut scalar, mut vector) = (planner.plan_scalar(scalar)?, planner.plan_vector(vector)?);
    Ok(Node::new(move |context, at_ms| {
        let scalar = scalar.evaluate(context, at_ms)?;
        let mut results = Vec::new();
        for Element { mut labels, value } in vector.evaluate(context, at_ms)? {
            let (left, right) = if is_scalar_left { (scalar, value) } else { (value, scalar) };
            let Some(value) = operator.apply(left, right, value) else { continue };
            if !operator.keeps_name() {
                labels = context.labels.drop_name(labels)?;
            }
            results.push(Element { labels, value });
        }
        require_distinct(results)
    }))
}

/// Two elements match if they have the same key, which is the labels that `on` or `ignoring` leaves.
struct MatchKeys {
    matching: LabelModifier,
    derived: Derived,
}

impl MatchKeys {
    fn find(&mut self, element: &Element, sets: &mut LabelSets<'_>) -> Result<LabelsId> {
        if !self.matching.is_include() && self.matching.labels().labels.is_empty() {
            return sets.drop_name(element.labels);
        }
        self.derived.find(element.labels, sets, |labels| keep_grouping(labels, &self.matching))
    }

    /// Keeps the elements that have a match among `others`, or those that have none.
    fn filter(
        &mut self,
        elements: &[Element],
        others: &[Element],
        keeps_matched: bool,
        sets: &mut LabelSets<'_>,
    ) -> Result<Vector> {
        let mut other_keys = IdSet::default();
        for other in others {
            other_keys.insert(self.find(other, sets)?);
        }
        let mut kept = Vec::new();
        for element in elements {
            if other_keys.contains(self.find(element, sets)?) == keeps_matched {
                kept.push(*element);
            }
        }
        Ok(kept)
    }
}

/// Arithmetic or a comparison between two vectors. Each element of the "many" side is paired with
/// its only match on the "one" side, which is the right side except under `group_right`.
struct Join {
    operator: Operator,
    cardinality: VectorMatchCardinality,
    keys: MatchKeys,
    results: Derived<[LabelsId; 2]>,
}

impl Join {
    fn apply(
        &mut self,
        left: &[Element],
        right: &[Element],
        sets: &mut LabelSets<'_>,
    ) -> Result<Vector> {
        if left.is_empty() || right.is_empty() {
            return Ok(Vec::new());
        }
        let is_swapped = matches!(self.cardinality, VectorMatchCardinality::OneToMany(_));
        let is_one_to_one = self.cardinality == VectorMatchCardinality::OneToOne;
        let (many_side, one_side) = if is_swapped { (right, left) } else { (left, right) };
        let partners = self.index(one_side, if is_swapped { "left" } else { "right" }, sets)?;
        let mut results = Vec::new();
        let mut paired = FxHashSet::with_capacity_and_hasher(many_side.len(), FxBuildHasher);
        for many in many_side {
            let key = self.keys.find(many, sets)?;
            let Some(one) = partners.get(&key) else { continue };
            let (left, right) = if is_swapped { (one, many) } else { (many, one) };
            let Some(value) = self.operator.apply(left.value, right.value, left.value) else {
                continue;
            };
            let labels = self.results.find_or_try([many.labels, one.labels], sets, |sets| {
                let own = keep_own(sets.get(many.labels), self.operator, is_one_to_one, &self.keys);
                Ok(copy_included(own, sets.get(one.labels), self.operator, &self.cardinality))
            })?;
            if !paired.insert([key, if is_one_to_one { key } else { labels }]) {
                let cause = if is_one_to_one {
                    "many-to-one matching must be explicit (group_left/group_right)"
                } else {
                    "grouping labels must ensure unique matches"
                };
                return Err(Error::Execution(format!("multiple matches for labels: {cause}")));
            }
            results.push(Element { labels, value });
        }
        require_distinct(results)
    }

    /// Finds the only element of each key.
    fn index(
        &mut self,
        elements: &[Element],
        side: &str,
        sets: &mut LabelSets<'_>,
    ) -> Result<FxHashMap<LabelsId, Element>> {
        let mut by_key = FxHashMap::with_capacity_and_hasher(elements.len(), FxBuildHasher);
        for element in elements {
            let key = self.keys.find(element, sets)?;
            if let Some(former) = by_key.insert(key, *element) {
                let [key, latter, former] =
                    [key, element.labels, former.labels].map(|id| format_labels(sets.get(id)));
                return Err(Error::Execution(format!(
                    "found duplicate series for the match group {key} on the {side} hand-side of \
                     the operation: [{latter}, {former}];many-to-many matching not allowed: \
                     matching labels must be unique on one side"
                )));
            }
        }
        Ok(by_key)
    }
}

/// The labels that a result takes from the "many" side.
fn keep_own(many: &[Label], operator: Operator, is_one_to_one: bool, keys: &MatchKeys) -> Labels {
    let is_listed = |name: &str| keys.matching.labels().labels.iter().any(|listed| listed == name);
    keep(many, |name| {
        (name != METRIC_NAME || operator.keeps_name())
            && (!is_one_to_one || is_listed(name) == keys.matching.is_include())
    })
}

/// Adds the labels of the "one" side that `group_left` or `group_right` lists.
fn copy_included(
    mut labels: Labels,
    one: &[Label],
    operator: Operator,
    cardinality: &VectorMatchCardinality,
) -> Labels {
    for name in cardinality.labels().into_iter().flat_map(|included| &included.labels) {
        set(&mut labels, name, read_label(one, name));
    }
    if matches!(operator, Operator::Test(_)) { drop_name(&labels) } else { labels }
}
