//! Gives a tool call the time range of its data, since the call itself has none.
//!
//! Series count as the result of PromQL. Their step is the median interval between samples, and their
//! expression is the argument that has a usual name for one. For example, samples at 10:00, 10:01,
//! 10:02 and 10:05 are a range from 10:00 to 10:05 with a step of a minute, and so have a gap.

use crate::query::{Query, QuerySpec, promql};
use crate::reading::{Cell, Data, Series};
use crate::time::{Micros, Window};
use std::borrow::Cow;

/// Enough for a median, however large the result.
const MAX_INTERVALS: usize = 10_000;

/// The query to chart or summarize `data` with. Anything but a tool call is returned as it is.
pub fn fit_query<'a>(query: &'a Query, data: &Data) -> Cow<'a, Query> {
    if !query.ask.is_tool_call() {
        return Cow::Borrowed(query);
    }
    let fitted = match data {
        Data::Series { series } => fit_series(&query.ask, series),
        Data::Table(table) if table.is_over_time() => {
            let times = table.rows.iter().filter_map(|row| {
                row.iter().find_map(|cell| if let Cell::Time(at) = cell { Some(*at) } else { None })
            });
            find_span(times).map(|window| Query { ask: query.ask.clone(), window })
        }
        _ => None,
    };
    fitted.map_or(Cow::Borrowed(query), Cow::Owned)
}

fn fit_series(call: &QuerySpec, series: &[Series]) -> Option<Query> {
    let window = find_span(series.iter().flat_map(|one| &one.points).map(|point| point.at))?;
    let expression = call.find_tool_expression().filter(|text| promql::check(text).is_ok());
    let expression = expression.unwrap_or_default();
    let spec = match find_step_secs(series) {
        Some(step_secs) => QuerySpec::promql_range(expression.as_str(), step_secs),
        None => QuerySpec::promql_instant(expression.as_str()),
    };
    Some(Query { ask: spec, window })
}

/// `None` if no series has two samples.
fn find_step_secs(series: &[Series]) -> Option<u32> {
    let pairs = series.iter().flat_map(|one| one.points.iter().zip(one.points.iter().skip(1)));
    let intervals = pairs.map(|(point, next)| next.at.0.saturating_sub(point.at.0));
    let mut intervals: Vec<i64> = intervals.take(MAX_INTERVALS).collect();
    intervals.sort_unstable();
    let median = intervals.get(intervals.len().checked_sub(1)? / 2)?;
    let rounded = Micros(median.saturating_add(500_000)).secs();
    u32::try_from(rounded.max(1)).ok()
}

fn find_span(times: impl Iterator<Item = Micros> + Clone) -> Option<Window> {
    Some(Window { start: times.clone().min()?, end: times.max()? })
}
