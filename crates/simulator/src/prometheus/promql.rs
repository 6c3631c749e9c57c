//! PromQL as Prometheus 2.42 evaluates it, on the tree of `promql-parser`.
//!
//! [`plan`] turns the tree into [nodes](node), which are then evaluated once for each step. So a
//! query holds little more than its result, however long its range is. Each node remembers what the
//! next step can use again: the labels that it has derived, and the samples still in its window.
//! Between two scrapes, the parts that read only the newest samples repeat their result.

mod aggregate;
mod binary;
mod calls;
mod dialect;
mod histogram;
pub mod labels;
mod math;
mod node;
mod over_time;
mod pattern;
mod plan;
mod rank;
mod relabel;
mod select;
mod statistics;
pub mod time;

use promql_parser::parser::Expr;
use promql_parser::parser::value::ValueType;

pub use self::dialect::parse;
use self::labels::LabelSet;
use self::node::{Context, Matrix, Row};
use self::plan::{Planner, read_string};
use super::budget::Budget;
use super::error::{Error, Result};
use super::storage::Storage;
use crate::store::Sample;

/// The times at which a range query is evaluated.
#[derive(Clone, Copy)]
pub struct Steps {
    pub start_ms: i64,
    pub end_ms: i64,
    /// Greater than zero.
    pub step_ms: i64,
}

impl Steps {
    fn list_times(self) -> impl Iterator<Item = i64> {
        std::iter::successors(Some(self.start_ms), move |at_ms| Some(at_ms + self.step_ms))
            .take_while(move |at_ms| *at_ms <= self.end_ms)
    }
}

pub struct TimeSeries<'store> {
    pub labels: LabelSet<'store>,
    pub samples: Vec<Sample>,
}

pub enum Answer<'store> {
    Scalar(f64),
    Text(String),
    /// Each series has exactly one sample.
    Vector(Vec<TimeSeries<'store>>),
    Matrix(Vec<TimeSeries<'store>>),
}

pub(crate) fn evaluate_instant<'store>(
    query: &Expr,
    at_ms: i64,
    storage: Storage<'store>,
    budget: &'store Budget,
) -> Result<Answer<'store>> {
    let context = &mut Context::new(storage, budget);
    let mut planner =
        Planner { context, start_ms: at_ms, end_ms: at_ms, step_ms: None, is_repeated: false };
    let mut matrix = Matrix::default();
    Ok(match query.value_type() {
        ValueType::String => Answer::Text(read_string(query)?.to_owned()),
        ValueType::Scalar => Answer::Scalar(planner.plan_scalar(query)?.evaluate(context, at_ms)?),
        ValueType::Vector => {
            let vector = planner.plan_vector(query)?.evaluate(context, at_ms)?;
            matrix.append(&vector, at_ms, budget)?;
            Answer::Vector(attach_labels(matrix.rows, context))
        }
        ValueType::Matrix => {
            planner.plan_range(query)?.visit(context, at_ms, &mut |labels, window| {
                window.samples.iter().try_for_each(|sample| matrix.push(labels, *sample, budget))
            })?;
            Answer::Matrix(sort_by_labels(attach_labels(matrix.rows, context)))
        }
    })
}

pub(crate) fn evaluate_range<'store>(
    query: &Expr,
    steps: Steps,
    storage: Storage<'store>,
    budget: &'store Budget,
) -> Result<Vec<TimeSeries<'store>>> {
    let context = &mut Context::new(storage, budget);
    let Steps { start_ms, end_ms, step_ms } = steps;
    let mut planner =
        Planner { context, start_ms, end_ms, step_ms: Some(step_ms), is_repeated: false };
    let refuse = |kind: &str| {
        Err(Error::BadData(format!(
            "invalid expression type {kind:?} for range query, must be Scalar or instant Vector"
        )))
    };
    let mut root = match query.value_type() {
        ValueType::Scalar => calls::to_vector(planner.plan_scalar(query)?),
        ValueType::Vector => planner.plan_vector(query)?,
        ValueType::Matrix => return refuse("range vector"),
        ValueType::String => return refuse("string"),
    };
    let mut matrix = Matrix::default();
    for at_ms in steps.list_times() {
        matrix.append(&root.evaluate(context, at_ms)?, at_ms, budget)?;
    }
    Ok(sort_by_labels(attach_labels(matrix.rows, context)))
}

fn attach_labels<'store>(rows: Vec<Row>, context: &Context<'store>) -> Vec<TimeSeries<'store>> {
    let attach = |row: Row| TimeSeries {
        labels: context.labels.get(row.labels).clone(),
        samples: row.samples,
    };
    rows.into_iter().map(attach).collect()
}

fn sort_by_labels(mut series: Vec<TimeSeries<'_>>) -> Vec<TimeSeries<'_>> {
    series.sort_by(|one, other| one.labels.cmp(&other.labels));
    series
}
