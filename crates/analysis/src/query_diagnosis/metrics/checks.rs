//! Combines several aggregations into one PromQL query, and separates their results.

use crate::query_diagnosis::Response;
use evidence::query::MAX_QUERY_CHARS;
use evidence::reading::{Data, Point, Series};
use promql_parser::util::escape_string;

const MAX_LABEL_VALUES: usize = 200;

#[derive(Default)]
pub(super) struct Checks(Vec<String>);

impl Checks {
    pub fn add(&mut self, name: &str, aggregation: &str) {
        self.0.push(format!(r#"label_replace({aggregation}, "check", "{name}", "", "")"#));
    }

    pub fn count(&mut self, name: &str, series: &str) {
        self.add(name, &format!("count({series})"));
    }

    pub fn list_values(&mut self, name: &str, label: &str, series: &str) {
        let quoted = format!("\"{}\"", escape_string(label));
        let is_plain = label.chars().all(|letter| letter.is_ascii_alphanumeric() || letter == '_');
        let group = if is_plain { label } else { &quoted };
        let counts = format!("topk({MAX_LABEL_VALUES}, count by ({group}) ({series}))");
        self.add(name, &format!(r#"label_replace({counts}, "value", "$1", {quoted}, "(.*)")"#));
    }

    pub(crate) fn is_too_long(&self) -> bool {
        self.0.iter().map(String::len).sum::<usize>() > MAX_QUERY_CHARS
    }

    pub(crate) fn to_promql(&self) -> String {
        format!("max by (check, value) (\n  {}\n)", self.0.join("\n  or "))
    }
}

#[derive(Clone, Copy)]
pub(super) struct Counts<'a>(&'a [Series]);

impl<'a> Counts<'a> {
    pub fn of(response: &'a Response) -> Self {
        match &response.reading.data {
            Data::Series { series } => Self(series),
            _ => Self(&[]),
        }
    }

    pub fn has(self, name: &str) -> bool {
        self.points(name).next().is_some()
    }

    pub fn points(self, name: &str) -> impl Iterator<Item = &'a Point> {
        self.select(name).flat_map(|series| &series.points)
    }

    /// Sorted, and without the series that lack the label.
    pub fn values(self, name: &str) -> Vec<&'a str> {
        let mut values: Vec<_> = self.select(name).filter_map(|one| one.label("value")).collect();
        values.sort_unstable();
        values
    }

    fn select(self, name: &str) -> impl Iterator<Item = &'a Series> {
        self.0.iter().filter(move |series| series.label("check") == Some(name))
    }
}
