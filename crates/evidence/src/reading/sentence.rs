//! Generates a one-sentence text alternative to a chart.

use super::range::Range;
use super::{Data, Line, Point, Reading, Series, Table, Total};
use crate::display::{capitalize, format_count, format_rounded};
use crate::telemetry::LabelRole;
use crate::time::Micros;
use std::collections::BTreeSet;

/// Further names are abbreviated to "and N more".
const MAX_NAMES: usize = 8;

impl Reading {
    /// Describes the data and any missing parts in at most a few hundred characters.
    pub fn sentence(&self) -> String {
        let mut text = match (&self.reason, &self.data) {
            (Some(reason), _) => format!("Query failed: {}", reason.what),
            (None, Data::Series { series }) if !series.is_empty() => describe_series(series),
            (None, Data::Table(table)) if !table.rows.is_empty() => describe_table(table),
            (None, Data::Lines { total, lines }) => describe_lines(*total, lines),
            (None, Data::Names { names }) if !names.is_empty() => {
                format!("{}: {}", self.headline.phrase(), join_names(names.iter()))
            }
            (None, Data::Text { text }) => format!("The text \"{text}\""),
            (None, _) => capitalize(&self.headline.phrase()),
        };
        if self.partial() {
            text.push_str("; partial: ");
            text.push_str(&self.missing.join("; "));
        }
        if let Some(truncated) = &self.truncated {
            text.push_str("; truncated: ");
            text.push_str(truncated);
        }
        // A message from the source may already end with a period.
        if !text.ends_with('.') {
            text.push('.');
        }
        text
    }
}

fn describe_series(series: &[Series]) -> String {
    let mut text = format!("{} series", series.len());
    let counts = series.iter().map(|series| series.points.len());
    let (fewest, most) = (counts.clone().min().unwrap_or(0), counts.max().unwrap_or(0));
    match (fewest, most) {
        (0, 0) => {}
        (1, 1) => text.push_str(", one point each"),
        (fewest, most) if fewest == most => text.push_str(&format!(", {most} points each")),
        (fewest, most) => text.push_str(&format!(", {fewest} to {most} points each")),
    }
    let from = series.iter().filter_map(|series| series.points.first()).map(|point| point.at).min();
    let to = series.iter().filter_map(|series| series.points.last()).map(|point| point.at).max();
    if let (Some(from), Some(to)) = (from, to) {
        text.push_str(&describe_span(from, to));
    }
    let range = Range::of(series);
    match (range.lowest, range.highest) {
        (Some((_, low)), Some((_, high))) if low.value.value() == high.value.value() => {
            text.push_str(if most > 1 || series.len() > 1 { "; all " } else { "; " });
            text.push_str(&format_rounded(low.value.value()));
        }
        (Some(low), Some(high)) => {
            let label_keys = pick_distinguishing_labels(series);
            text.push_str(&format!(
                "; lowest {}, highest {}",
                describe_extreme(low, &label_keys),
                describe_extreme(high, &label_keys)
            ));
        }
        _ => {}
    }
    if range.not_finite > 0 {
        let subject = if range.not_finite == 1 {
            "1 point is"
        } else {
            &format!("{} points are", range.not_finite)
        };
        text.push_str(&format!("; {subject} NaN or infinite and left out of lowest and highest"));
    }
    let histograms: u64 = series.iter().map(|series| series.histograms).sum();
    if histograms > 0 {
        text.push_str(&format!("; native histograms are counted ({histograms}), not read"));
    }
    text
}

fn describe_extreme((series, point): (&Series, &Point), label_keys: &[&str]) -> String {
    let labels: Vec<String> =
        label_keys.iter().filter_map(|key| Some(format!("{key}={}", series.label(key)?))).collect();
    let value = format_rounded(point.value.value());
    if labels.is_empty() { value } else { format!("{value} ({})", labels.join(", ")) }
}

/// Picks up to two labels that distinguish the series, preferring well-known ones.
fn pick_distinguishing_labels(series: &[Series]) -> Vec<&str> {
    let preferred = LabelRole::Component.names().iter().copied().chain(["topic"]);
    let present =
        series.first().into_iter().flat_map(|first| &first.labels).map(|(key, _)| key.as_str());
    let mut label_keys = Vec::new();
    for key in preferred.chain(present) {
        let values = series.iter().map(|series| series.label(key)).collect::<BTreeSet<_>>().len();
        if values < 2 || label_keys.contains(&key) {
            continue;
        }
        label_keys.push(key);
        if values == series.len() || label_keys.len() == 2 {
            break;
        }
    }
    label_keys
}

/// Formats ` at 13:30:00` or ` from 13:00 to 16:00`, with both dates if they differ.
fn describe_span(from: Micros, to: Micros) -> String {
    if from == to {
        return format!(" at {} UTC", from.day_time());
    }
    if from.day() == to.day() {
        return format!(" on {} from {} to {} UTC", from.day(), from.clock(), to.clock());
    }
    format!(" from {} to {} UTC", from.day_time(), to.day_time())
}

fn describe_table(table: &Table) -> String {
    let rows = table.rows.len();
    let names = join_names(table.columns.iter().map(|column| &column.name));
    let scope = match table.total {
        Some(Total::Exact(count)) => format!(" over {count} hits"),
        Some(Total::AtLeast(count)) => format!(" over {count} hits or more"),
        _ => String::new(),
    };
    format!("{}{scope}: {names}", format_count(rows, "row"))
}

fn describe_lines(total: Total, lines: &[Line]) -> String {
    let shown = lines.len();
    let mut text = match total {
        Total::Exact(count) => format!("{shown} of {count} lines"),
        Total::AtLeast(count) => format!("{shown} of {count} or more lines"),
        Total::Unknown => format!("{}; the total is unknown", format_count(shown, "line")),
    };
    let from = lines.iter().filter_map(|line| line.at).min();
    let to = lines.iter().filter_map(|line| line.at).max();
    if let (Some(from), Some(to)) = (from, to) {
        text.push_str(&describe_span(from, to));
    }
    text
}

fn join_names<'a>(names: impl ExactSizeIterator<Item = &'a String>) -> String {
    let count = names.len();
    let mut text = names.take(MAX_NAMES).cloned().collect::<Vec<_>>().join(", ");
    if count > MAX_NAMES {
        text.push_str(&format!(" and {} more", count - MAX_NAMES));
    }
    text
}
