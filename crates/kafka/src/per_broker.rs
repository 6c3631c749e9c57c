//! Reduces the response to a Leadership query to what its headline and chart show.

use super::brokers::has_address;
use super::metrics::is_partial;
use super::queries::{COUNTS_LABEL, REPLICAS};
use super::roles::is_context;
use super::{Distribution, KnownBrokers, LeadershipSeries, Shortfall, origin_of};
use evidence::reading::{Data, Headline, Outcome, Point, Reading, Series};
use evidence::time::Micros;
use evidence::values::number::Number;

/// Removes context series and turns leadership metrics into one series of counts per broker. Other
/// readings stay unchanged.
///
/// A response with nothing but context has the outcome "no data".
pub fn reduce_to_measurement(reading: &mut Reading, query: &str) {
    let is_partial = is_partial(reading);
    let Data::Series { series } = &mut reading.data else { return };
    let is_leadership = series.iter().any(|one| is_auxiliary(one) || has_partition_labels(one))
        && origin_of(query).is_some();
    if let Some(led) = is_leadership.then(|| LeadershipSeries::read(query, series)).flatten() {
        let times = led.times();
        let distributions =
            led.with_partial(is_partial).distributions(&times, &KnownBrokers::default());
        *series = count_per_broker(&times, &distributions);
        reading.headline =
            Headline { unit: "partitions led".to_owned(), ..Headline::of_series(series) };
        reading.missing.extend(describe_shortfall(&distributions));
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

/// `distributions` are those at `times`.
fn count_per_broker(times: &[Micros], distributions: &[Distribution]) -> Vec<Series> {
    let brokers = distributions.first().into_iter().flat_map(|first| &first.counts().brokers);
    let series = brokers.enumerate().map(|(position, broker)| {
        let points = times.iter().zip(distributions).filter_map(|(&at, distribution)| {
            let led = distribution.counts().brokers.get(position)?.led?;
            Some(Point { at, value: Number::count(led) })
        });
        Series::new(vec![("broker".to_owned(), broker.short_name())], points.collect(), 0)
    });
    series.collect()
}

/// Why the total is unknown, if it is unknown at every time. A partial response has said so itself.
fn describe_shortfall(distributions: &[Distribution]) -> Option<String> {
    let shortfalls = distributions.iter().map(|distribution| distribution.coverage().shortfall);
    let last = shortfalls.collect::<Option<Vec<_>>>()?.pop()?;
    (last != Shortfall::PartialResponse).then(|| last.to_string())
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
