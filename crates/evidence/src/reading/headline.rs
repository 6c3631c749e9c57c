//! Summarizes a result as one number or phrase.

#[cfg(feature = "readers")]
use super::Total;
use super::course::StatedCourse;
use super::range::Range;
use super::{Headline, Series};
use crate::telemetry::unit_of_name;
use std::collections::BTreeSet;

/// The unit of a share. Plain `ratio` could be the name of a column, which also serves as a unit.
pub(super) const SHARE_UNIT: &str = "ratio (0 to 1)";
/// Units are stored with results, so neither may be reworded.
const AT_LEAST_HITS: &str = "hits or more";

impl Headline {
    /// Summarizes a matrix or vector as `lowest to highest`, or as one number if they are equal.
    ///
    /// Multiple series get a prefix such as `8 series, `. NaN and infinities appear only if no
    /// value is finite. The unit is inferred from the metric name.
    pub fn of_series(series: &[Series]) -> Self {
        let range = Range::of(series);
        let histograms: u64 = series.iter().map(|series| series.histograms).sum();
        let numbers = match (range.lowest, range.highest) {
            (Some((_, low)), Some((_, high))) if low.value.value() == high.value.value() => {
                // A single number after a count of series would read as their total.
                let each = if series.len() > 1 && low.value.value() != 0.0 { "each " } else { "" };
                format!("{each}{}", low.value.text())
            }
            (Some((_, low)), Some((_, high))) => {
                format!("{} to {}", low.value.text(), high.value.text())
            }
            _ if range.not_finite > 0 => {
                let texts: BTreeSet<&str> = series
                    .iter()
                    .flat_map(|series| &series.points)
                    .map(|point| point.value.text())
                    .collect();
                texts.into_iter().collect::<Vec<_>>().join(", ")
            }
            _ if histograms > 0 => "native histograms, not read".to_owned(),
            _ => return Self::new("no series matched", ""),
        };
        let text =
            if series.len() > 1 { format!("{} series, {numbers}", series.len()) } else { numbers };
        Self::new(text, infer_common_unit(series))
    }

    /// Whether the source stopped counting documents before the end.
    pub fn is_partial_count(&self) -> bool {
        self.unit == AT_LEAST_HITS
    }

    /// Summarizes a document count. A lower bound gets the unit `hits or more`.
    #[cfg(feature = "readers")]
    pub(crate) fn of_total(total: Total) -> Self {
        match total {
            Total::Exact(count) => {
                Self::new(count.to_string(), if count == 1 { "hit" } else { "hits" })
            }
            Total::AtLeast(count) => Self::new(count.to_string(), AT_LEAST_HITS),
            Total::Unknown => Self::new("total not given", ""),
        }
    }

    /// Adopts the unit of the result's chart, as [`format_value`](crate::display::format_value)
    /// names it.
    pub fn set_chart_unit(&mut self, unit: &str) {
        self.unit = match unit {
            "ratio" => SHARE_UNIT,
            "/s" => "per second",
            "bytes/s" => "bytes per second",
            _ => unit,
        }
        .to_owned();
    }

    /// The headline as one phrase: `10000 hits or more`.
    pub fn phrase(&self) -> String {
        if self.unit.is_empty() || self.unit == SHARE_UNIT {
            self.text.clone()
        } else if let Some(course) = StatedCourse::parse(&self.text) {
            course.rewrite(|value, _| attach_unit(value, &self.unit))
        } else {
            format!("{} {}", self.text, self.unit)
        }
    }
}

/// A sentence repeats its unit, so a rate is written briefly, as on a chart.
pub(super) fn attach_unit(value: &str, unit: &str) -> String {
    format!("{value} {unit}").replace(" per second", "/s").trim_end().to_owned()
}

/// The unit shared by all metric names, or an empty string. PromQL functions drop the name, and
/// therefore the unit.
fn infer_common_unit(series: &[Series]) -> &'static str {
    let mut units = series.iter().map(|series| series.label("__name__").map_or("", unit_of_name));
    let first = units.next().unwrap_or("");
    if units.all(|unit| unit == first) { first } else { "" }
}
