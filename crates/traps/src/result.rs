//! Conditions on the result of a query.

use crate::scope::{holds_for, select_series};
use crate::tree::{Attribute, Node};
use evidence::reading::{Data, Line, Outcome, Series};
use serde::Deserialize;

/// Fewer equal samples can be chance.
const MIN_FLAT_POINTS: usize = 10;

/// What is known about a query's result.
#[derive(Clone, Copy, Debug)]
pub enum QueryResult<'a> {
    /// The query has not run.
    Unknown,
    /// Satisfies every condition.
    Assumed,
    /// The data may be [`Data::Nothing`] unless [`Trap::needs_data`](crate::Trap::needs_data).
    Known(Outcome, &'a Data),
}

/// `docs/reference/playbooks.md` describes each condition.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum ResultCondition {
    Zero,
    NoData,
    Empty,
    NoSeries,
    ZeroSeries,
    NotANumber,
    Infinite,
    Above(f64),
    Below(f64),
    Between([f64; 2]),
    FlatInteger,
    PartialMatch,
}

impl ResultCondition {
    pub fn needs_data(self) -> bool {
        !matches!(self, Self::Zero | Self::NoData | Self::Empty | Self::NoSeries)
    }

    pub fn holds(self, node: Node<'_>, outcome: Outcome, data: &Data) -> bool {
        let series = if let Data::Series { series } = data { series.as_slice() } else { &[] };
        let values = || series.iter().flat_map(|one| &one.points).map(|point| point.value.value());
        let all = |test: &dyn Fn(f64) -> bool| values().next().is_some() && values().all(test);
        match self {
            Self::Zero => outcome == Outcome::Zero,
            Self::NoData => outcome == Outcome::NoData,
            Self::Empty => matches!(outcome, Outcome::Zero | Outcome::NoData),
            Self::NoSeries => outcome == Outcome::NoData && !node.tree.nodes().any(is_filter),
            Self::ZeroSeries if outcome == Outcome::Zero => true,
            Self::ZeroSeries
            | Self::Infinite
            | Self::Above(_)
            | Self::Below(_)
            | Self::FlatInteger => {
                select_series(node, data).into_iter().any(|one| holds_for(self, one))
            }
            Self::NotANumber => all(&f64::is_nan),
            Self::Between([low, high]) => all(&|value| (low..=high).contains(&value)),
            Self::PartialMatch => matches!(data, Data::Lines { lines, .. }
                if lines.iter().any(|line| matches_partly(node, line))),
        }
    }
}

/// Whether the node can make a result empty although every selector has data.
fn is_filter(node: Node<'_>) -> bool {
    let operator = node.get(Attribute::Operator).unwrap_or_default();
    matches!(operator, "==" | "!=" | "<" | "<=" | ">" | ">=" | "and" | "unless")
        || node.get(Attribute::Function).is_some_and(|name| name.starts_with("absent"))
}

pub(crate) fn is_flat_integer(series: &Series) -> bool {
    let Some(first) = series.points.first().map(|point| &point.value) else { return false };
    series.points.len() >= MIN_FLAT_POINTS
        && first.value() > 0.0
        && first.value().fract() == 0.0
        && series.points.iter().all(|point| point.value == *first)
}

/// Whether the document's field has some but not all of the words that the node searches for.
fn matches_partly(node: Node<'_>, line: &Line) -> bool {
    let field = node.get(Attribute::Field).unwrap_or_default();
    let values = line.fields.iter().filter(|(name, _)| name == field).map(|(_, value)| value);
    let values = values.chain((field == "message").then_some(&line.message));
    let present: Vec<String> = values.flat_map(|value| split_words(value)).collect();
    let wanted = split_words(node.get(Attribute::Value).unwrap_or_default());
    (1..wanted.len()).contains(&wanted.iter().filter(|word| present.contains(word)).count())
}

fn split_words(text: &str) -> Vec<String> {
    let words = text.split(|char: char| !char.is_alphanumeric());
    words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}
