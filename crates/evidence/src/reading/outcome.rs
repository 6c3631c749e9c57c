//! Derives the outcome from the numbers in a response.
//!
//! Any non-zero number, including NaN and infinities, yields `Value`. Only zeros yield `Zero`, and
//! no numbers yield `NoData`. Multiple series combine with the same precedence.

use super::{Cell, Column, ColumnRole, Outcome, Series, Table};
use crate::values::number::Number;

impl Outcome {
    pub fn of_numbers<'a>(numbers: impl IntoIterator<Item = &'a Number>) -> Self {
        let mut outcome = Self::NoData;
        for number in numbers {
            if !number.is_zero() {
                return Self::Value;
            }
            outcome = Self::Zero;
        }
        outcome
    }

    /// The outcome of a whole matrix or vector.
    pub fn of_series(series: &[Series]) -> Self {
        if series.iter().any(|series| series.outcome == Self::Value) {
            Self::Value
        } else if series.iter().any(|series| series.outcome == Self::Zero) {
            Self::Zero
        } else {
            Self::NoData
        }
    }

    /// The outcome of a table's count and value cells. Key cells are ignored.
    pub fn of_cells(columns: &[Column], rows: &[Vec<Cell>]) -> Self {
        let measured = rows
            .iter()
            .flat_map(|row| row.iter().zip(columns))
            .filter(|(_, column)| column.role != ColumnRole::Key);
        let mut outcome = Self::NoData;
        for (cell, _) in measured {
            match cell {
                Cell::Number(number) if number.is_zero() => outcome = Self::Zero,
                Cell::Number(_) | Cell::Text(_) | Cell::Time(_) => return Self::Value,
                Cell::None => {}
            }
        }
        outcome
    }
}

impl Table {
    /// Whether the first key column contains only timestamps.
    pub fn is_over_time(&self) -> bool {
        let key = self.columns.iter().position(|column| column.role == ColumnRole::Key);
        key.is_some_and(|key| {
            self.rows.iter().all(|row| matches!(row.get(key), Some(Cell::Time(_))))
        })
    }
}

impl Series {
    /// Sorts the points by time and derives the outcome. Native histograms are not parsed, so they
    /// never count as zero.
    pub fn new(
        labels: Vec<(String, String)>,
        mut points: Vec<super::Point>,
        histograms: u64,
    ) -> Self {
        if !points.is_sorted_by_key(|point| point.at) {
            points.sort_by_key(|point| point.at);
        }
        let outcome = if histograms > 0 {
            Outcome::Value
        } else {
            Outcome::of_numbers(points.iter().map(|point| &point.value))
        };
        Self { labels, outcome, points, histograms }
    }

    /// The name as Prometheus writes it: `up{job="kafka"}`, or `{}` without labels.
    pub fn name(&self) -> String {
        let (mut name, mut rest) = (String::new(), Vec::new());
        for (key, value) in &self.labels {
            if key == "__name__" {
                name.clone_from(value);
            } else {
                rest.push(format!(
                    "{key}=\"{}\"",
                    value.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n")
                ));
            }
        }
        if rest.is_empty() && !name.is_empty() {
            return name;
        }
        format!("{name}{{{}}}", rest.join(","))
    }

    pub fn label(&self, key: &str) -> Option<&str> {
        self.labels.iter().find(|(name, _)| name == key).map(|(_, value)| value.as_str())
    }
}
