//! Response parsing. Large responses take seconds, so call this on a blocking thread.

use crate::connectors::{ResponseRef, find_for_query};
use crate::fetch::Response;
use evidence::query::promql::{infer_share_unit, mark_counters, measure_shortest_range, parse};
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Data, Reading, Remark, Summary};
use evidence::responses::tool_reply::fit_query;
use evidence::time::{Window, duration_text};
use kafka::reduce_to_measurement;

/// A result must show a spike of this length, or else say that it may not.
const SPIKE_SECS: u64 = 600;

/// Parses a response and truncates its data to `max_series`. The outcome and headline cover all
/// series.
pub fn parse_response(
    query: &Query,
    status: u16,
    media_type: &str,
    body: &[u8],
    max_series: usize,
) -> Reading {
    let mut reading = parse_untruncated(query, status, media_type, body);
    note_truncation(&mut reading, max_series);
    if let Data::Series { series } = &mut reading.data {
        series.truncate(max_series);
    }
    reading
}

/// Summarizes all series and notes whether the display will be truncated.
pub(super) fn summarize(query: &Query, fetched: &Response, max_series: usize) -> Summary {
    let status = fetched.as_parts().status;
    let mut reading = parse_untruncated(query, status, &fetched.media_type, &fetched.body);
    fetched.annotations.apply(find_for_query(&query.ask), &mut reading);
    let (series, items) = reading.data.counts();
    let query = fit_query(query, &reading.data);
    reduce_to_measurement(&mut reading, query.ask.text());
    write_headline(&mut reading, &query);
    if let Data::Series { series } = &reading.data
        && series.iter().any(|one| !one.points.is_empty())
        && let Some(unit) = infer_share_unit(query.ask.text(), series)
    {
        reading.headline.set_chart_unit(unit);
    }
    note_truncation(&mut reading, max_series);
    Summary { series, items, ..reading.summary() }
}

/// Warns if a spike fits into the time between two points that the query does not read.
pub(super) fn warn_of_hidden_spikes(spec: &QuerySpec) -> Option<Remark> {
    let step_secs = spec.step_secs().filter(|secs| u64::from(*secs) > SPIKE_SECS)?;
    let read_secs = match parse(spec.text()) {
        Ok(expr) => measure_shortest_range(&expr)?.as_secs(),
        // Nothing is known about the ranges of another dialect.
        Err(_) => 0,
    };
    (u64::from(step_secs).saturating_sub(read_secs) > SPIKE_SECS).then(|| {
        Remark::warning(format!(
            "The step of {} can hide a spike between two points. To see every spike of ten minutes, \
             set the step to 5m. A large result then needs fewer series or a shorter range.",
            duration_text(step_secs)
        ))
    })
}

/// States the values before the end of the data.
fn write_headline(reading: &mut Reading, query: &Query) {
    let last_match = reading.cut_at_data_end(query).and_then(|end| end.last_match);
    let counters = match &reading.data {
        Data::Series { series } => mark_counters(query.ask.text(), series),
        _ => Vec::new(),
    };
    let window = Window { end: last_match.unwrap_or(query.window.end), ..query.window };
    reading.describe_change_with(Some(window), &counters);
    if let Some(at) = last_match {
        let is_one_day = query.window.start.day() == query.window.end.day();
        let time = if is_one_day { at.clock() } else { at.day_time() };
        reading.headline.text.insert_str(0, &format!("no matches after {time}; "));
    }
}

fn parse_untruncated(query: &Query, status: u16, media_type: &str, body: &[u8]) -> Reading {
    if query.ask.is_calculation() {
        return evidence::query::calculation::read(body);
    }
    let media_type = (!media_type.is_empty()).then_some(media_type);
    find_for_query(&query.ask).parse_response(query, ResponseRef { status, media_type, body })
}

fn note_truncation(reading: &mut Reading, max_series: usize) {
    if let Data::Series { series } = &reading.data
        && series.len() > max_series
    {
        let limited =
            reading.truncated.take().map_or_else(String::new, |words| format!("; {words}"));
        reading.truncated = Some(format!(
            "the first {max_series} of {} series are shown; the raw response contains all of them{limited}",
            series.len()
        ));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::reading::{Headline, Outcome, Point, Series};
    use evidence::time::Micros;
    use evidence::values::number::Number;

    #[test]
    fn the_end_of_the_lines_is_no_recovery() {
        // There are 40 errors a minute from the 20th minute, and no lines from the 30th.
        let to_point = |minute: i64| Point {
            at: Micros::from_secs(60 * minute),
            value: Number::count(if (20..30).contains(&minute) { 40 } else { 0 }),
        };
        let series = vec![Series::new(Vec::new(), (0..60).map(to_point).collect(), 0)];
        let mut reading =
            Reading::succeeded(Outcome::Value, Headline::default(), Data::Series { series });
        let text = r#"{"aggs":{"inquest_series":{"date_histogram":{"fixed_interval":"60s"}}}}"#;
        let window = Window { start: Micros(0), end: Micros::from_secs(3_600) };
        write_headline(
            &mut reading,
            &Query { ask: QuerySpec::dsl("logs", text, "@timestamp"), window },
        );
        assert_eq!(
            reading.headline.text,
            "no matches after 00:30:00; the value was 0 at 00:00:00 and 40 at 00:29:00, with a step up at 00:20:00"
        );
    }
}
