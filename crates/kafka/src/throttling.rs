//! Finds when each broker delayed clients that exceeded a quota.
//!
//! Kafka's percentiles stay high for minutes after the last delayed request, and for ever if no further
//! request arrives. The query therefore leaves out a percentile that only decays or that gets no requests.

use super::brokers::is_same_broker;
use super::queries::{Source, add_label};
use super::{Broker, KnownBrokers, QueryFilter};
use evidence::query::THROTTLING_LABEL;
use evidence::reading::Series;
use evidence::telemetry::LabelRole;
use evidence::time::{Micros, Window};

/// Older brokers count their own short pauses as throttling.
const MIN_DELAY_MS: u32 = 100;
/// Two samples fit even with a scrape interval of a minute.
const TREND_SPAN: &str = "2m";
const CLIENT_REQUESTS: &str = r#"request=~"Produce|FetchConsumer""#;
/// A throttled client sends few requests, so only high percentiles show it. The 99.9th is one single
/// request on a quiet broker, and keeps its value long after that.
const QUANTILES: &str = r#"quantile=~"0.95|0.98|0.99""#;
/// The mean delay of each client, which some exporter rules have instead of the percentiles.
const CLIENT_DELAYS: [&str; 4] = [
    "kafka_server_fetch_throttle_time",
    "kafka_server_produce_throttle_time",
    "kafka_server_request_throttle_time",
    "kafka_server_quota_throttle_time",
];

/// Selects the delay of the brokers that throttle, in milliseconds. `None` if the source lacks the
/// metrics.
pub fn select_throttled(names: &[String], matchers: &str) -> Option<String> {
    let source = Source { names, only: QueryFilter { series: matchers, ..QueryFilter::default() } };
    let delays = select_percentiles(&source).or_else(|| select_client_delays(&source))?;
    Some(add_label(&delays, THROTTLING_LABEL, "true"))
}

/// Whether [`select_throttled`] wrote a query.
pub fn is_throttling_query(query: &str) -> bool {
    query.contains(THROTTLING_LABEL)
}

fn select_percentiles(source: &Source<'_>) -> Option<String> {
    let select = |matchers: &str, suffix: &str| {
        let matchers = [CLIENT_REQUESTS, matchers].join(",");
        source.select_first(matchers.trim_end_matches(','), |name| {
            name.trim_end_matches("_total").ends_with(suffix)
        })
    };
    // The JMX exporter without rules names the attribute, and has the timer as a label.
    let select_attribute = |suffix: &str| select(r#"name="ThrottleTimeMs""#, suffix);
    let delay = select(QUANTILES, "requestmetrics_throttletimems")
        .or_else(|| select_attribute("requestmetrics_99thpercentile"))?;
    let requests = select("", "requestmetrics_throttletimems_count")
        .or_else(|| select_attribute("requestmetrics_count"));
    // Applied to a gauge, `resets` counts its decreases.
    let decaying = format!("resets({delay}[{TREND_SPAN}]) == changes({delay}[{TREND_SPAN}]) > 0");
    let mut query = format!("max without (quantile) ({delay} >= {MIN_DELAY_MS} unless {decaying})");
    query.extend(requests.map(|count| format!(" unless rate({count}[{TREND_SPAN}]) == 0")));
    Some(query)
}

fn select_client_delays(source: &Source<'_>) -> Option<String> {
    let delays = CLIENT_DELAYS.iter().filter_map(|metric| {
        Some(format!("{} > 0", source.select_first("", |name| name == *metric)?))
    });
    delays.reduce(|earlier, delay| format!("{earlier} or {delay}"))
}

/// When a broker throttled, in time order. `series` answer [`select_throttled`] over a range, and each
/// of their samples stands for one step.
pub fn list_periods(
    series: &[Series],
    step_secs: u32,
    broker: &Broker,
    known: &KnownBrokers,
) -> Vec<Window> {
    let own = series.iter().filter(|one| {
        let name = LabelRole::Broker.find(|label| one.label(label));
        name.is_some_and(|name| is_same_broker(&broker.id, name, known))
    });
    let delayed = own.flat_map(|one| &one.points).filter(|point| point.value.value() > 0.0);
    let mut times: Vec<Micros> = delayed.map(|point| point.at).collect();
    times.sort_unstable();
    let end_of = |at: &Micros| at.plus_secs(step_secs.into());
    let runs = times.chunk_by(|at, next| *next <= end_of(at));
    runs.filter_map(|run| Some(Window { start: *run.first()?, end: end_of(run.last()?) })).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::query::promql;
    use evidence::reading::Point;
    use evidence::values::number::Number;

    fn write_query(names: &[&str]) -> Option<String> {
        let names: Vec<String> = names.iter().copied().map(str::to_owned).collect();
        select_throttled(&names, r#"job="kafka""#)
    }

    #[test]
    fn each_naming_scheme_has_a_query() {
        let percentiles = "kafka_network_requestmetrics_throttletimems";
        let requests = "kafka_network_requestmetrics_throttletimems_count_total";
        for names in [
            &[percentiles, requests][..],
            &["kafka_network_RequestMetrics_99thPercentile", "kafka_network_RequestMetrics_Count"],
            &["kafka_server_fetch_throttle_time", "kafka_server_produce_throttle_time"],
        ] {
            let query = write_query(names).unwrap();
            assert_eq!(promql::metric_names(&query), names, "{query}");
            assert!(is_throttling_query(&query));
        }
        assert_eq!(write_query(&[requests]), None);
    }

    #[test]
    fn the_samples_of_all_request_types_join_into_periods() {
        let sample = |pod: &str, times: &[i64]| {
            let point =
                |secs: &i64| Point { at: Micros::from_secs(*secs), value: Number::count(900) };
            Series::new(
                vec![("pod".to_owned(), pod.to_owned())],
                times.iter().map(point).collect(),
                0,
            )
        };
        let series = [
            sample("kafka-2", &[0, 15, 90]),
            sample("kafka-2", &[15, 30]),
            sample("kafka-12", &[45]),
        ];
        let broker = Broker { id: "2".to_owned(), ..Broker::default() };
        let periods = list_periods(&series, 15, &broker, &KnownBrokers::default());
        let secs: Vec<_> = periods.iter().map(|one| [one.start.secs(), one.end.secs()]).collect();
        assert_eq!(secs, [[0, 45], [90, 105]]);
    }
}
