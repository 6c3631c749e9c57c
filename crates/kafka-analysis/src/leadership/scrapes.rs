//! Counts the failed scrapes of each broker and exporter, and charts how long scrapes took.

use analysis::framework::selection::step_of;
use charts::{Chart, ChartParams};
use evidence::query::Query;
use evidence::reading::{Cell, Column, ColumnRole, Data, Series, Table};
use evidence::values::number::Number;
use kafka::{Target, scrapes};
use std::collections::BTreeMap;

/// Returns a summary, and a table with one row per target.
pub(super) fn summarize_scrapes(query: &Query, series: &[Series]) -> (String, Table) {
    let mut by_target: BTreeMap<_, Vec<Series>> = BTreeMap::new();
    for one in series {
        let key = (one.label("job"), one.label("instance").or(one.label("pod")));
        by_target.entry(key).or_default().push(one.clone());
    }
    let (mut rows, mut affected) = (Vec::new(), 0);
    for series in by_target.values() {
        let Some(target) = scrapes(series, query).pop() else { continue };
        let (has_failures, result) = describe_failures(query, &target, series);
        affected += usize::from(has_failures);
        let [median, longest] = [target.median_secs, target.longest_secs].map(|secs| {
            secs.and_then(|secs| Number::parse(&format!("{secs:.2}")))
                .map_or(Cell::None, Cell::Number)
        });
        rows.push(vec![Cell::Text(target.name), Cell::Text(result), median, longest]);
    }
    let columns = vec![
        Column::new("job and target", ColumnRole::Key),
        Column::new("result", ColumnRole::Key),
        Column::new("median (s)", ColumnRole::Value),
        Column::new("longest (s)", ColumnRole::Value),
    ];
    let summary = format!("{affected} of {} targets had failed or missing scrapes.", rows.len());
    (summary, Table { columns, rows, total: None })
}

pub(super) fn chart_durations(query: &Query, series: &[Series]) -> Option<Chart> {
    let durations =
        series.iter().filter(|one| one.label("__name__") == Some("scrape_duration_seconds"));
    let (summary, _) = summarize_scrapes(query, series);
    let params = ChartParams {
        query,
        step_secs: step_of(query),
        unanswered: None,
        near: None,
        unit: "s",
        description: &summary,
    };
    Chart::of_result(&Data::Series { series: durations.cloned().collect() }, &params)
}

/// Without the query's scrape counts, only the samples of `up` can be counted.
fn describe_failures(query: &Query, target: &Target, series: &[Series]) -> (bool, String) {
    let points = |label: &'static str, value: &'static str| {
        series.iter().filter(move |one| one.label(label) == Some(value)).flat_map(|one| &one.points)
    };
    // Each count covers the step before it, so the first lies outside the window.
    let [total, succeeded] = ["total", "succeeded"].map(|tag| {
        let inside = points("scrapes", tag).filter(|point| point.at > query.window.start);
        inside.map(|point| point.value.value()).sum::<f64>()
    });
    let up = || points("__name__", "up");
    let (failed, total, noun) = if total > 0.0 {
        (total - succeeded, total, "scrapes")
    } else {
        let failed = up().filter(|point| point.value.is_zero()).count();
        (failed as f64, up().count() as f64, "sampled scrapes")
    };
    let is_absent = failed == 0.0 && !target.missed.is_empty();
    let absence = if is_absent { "; not scraped in part of the window" } else { "" };
    (failed > 0.0 || is_absent, format!("{failed} of {total} {noun} failed{absence}"))
}
