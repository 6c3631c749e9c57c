//! Reduces the response to a Leadership query to what its headline and chart show.

use super::brokers::has_address;
use super::queries::{COUNTS_LABEL, REPLICAS};
use super::roles::is_context;
use super::{KnownBrokers, LeadershipSeries, origin_of};
use evidence::reading::{Data, Headline, Outcome, Point, Reading, Series};
use evidence::values::number::Number;
use std::collections::BTreeMap;

/// Removes context series and turns leadership metrics into one series of counts per broker. Other
/// readings stay unchanged.
///
/// A response with nothing but context has the outcome "no data".
pub fn reduce_to_measurement(reading: &mut Reading, query: &str) {
    let Data::Series { series } = &mut reading.data else { return };
    let is_leadership = series.iter().any(|one| is_auxiliary(one) || has_partition_labels(one))
        && origin_of(query).is_some();
    if let Some(led) = is_leadership.then(|| LeadershipSeries::read(query, series)).flatten() {
        *series = count_per_broker(&led);
        reading.headline =
            Headline { unit: "partitions led".to_owned(), ..Headline::of_series(series) };
        reading.missing.extend(describe_shortfall(&led));
    } else if is_leadership && series.iter().all(is_auxiliary) {
        series.clear();
        reading.headline = Headline::new("no leader data", "");
    } else if series.iter().any(is_context) {
        series.retain(|one| !is_context(one));
        reading.headline.text = Headline::of_series(series).text;
    } else {
        return;
    }
    reading.outcome = Outcome::of_series(series);
}

fn count_per_broker(led: &LeadershipSeries) -> Vec<Series> {
    let mut brokers: BTreeMap<(usize, String), Vec<Point>> = BTreeMap::new();
    for at in led.times() {
        for (index, broker) in
            led.distribution(at, &KnownBrokers::default()).counts().brokers.iter().enumerate()
        {
            let points = brokers.entry((index, broker.short_name())).or_default();
            points.extend(broker.led.map(|led| Point { at, value: Number::count(led) }));
        }
    }
    brokers
        .into_iter()
        .map(|((_, name), points)| Series::new(vec![("broker".to_owned(), name)], points, 0))
        .collect()
}

/// Why the total is unknown, if it is unknown at every time.
fn describe_shortfall(led: &LeadershipSeries) -> Option<String> {
    let shortfalls = led
        .times()
        .into_iter()
        .map(|at| led.distribution(at, &KnownBrokers::default()).coverage().shortfall);
    shortfalls.collect::<Option<Vec<_>>>()?.last().map(ToString::to_string)
}

fn has_partition_labels(series: &Series) -> bool {
    series.label("topic").is_some() && series.label("partition").is_some()
}

fn is_auxiliary(series: &Series) -> bool {
    // Older evidence pads missing brokers with NaN.
    let is_padding =
        !series.points.is_empty() && series.points.iter().all(|point| point.value.value().is_nan());
    is_padding
        || is_context(series)
        || has_address(series)
        || series.label(COUNTS_LABEL) == Some(REPLICAS)
}
