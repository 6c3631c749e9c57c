//! The request metrics of each broker: local time as a histogram, every stage as percentiles,
//! requests, errors and messages.

use crate::data::cluster::{BROKERS, Broker};
use crate::data::convoy::Grip;
use crate::data::drills;
use crate::data::metrics::catalog::{Catalog, Counter, counter, gauge};
use crate::data::metrics::model::{Model, TRAFFIC, Target};
use crate::data::noise::{noise, wobble};
use crate::store::Metadata;

pub const REQUESTS: Metadata =
    counter("kafka_network_requestmetrics_requests_total", "Requests answered.");
pub const ERRORS: Metadata = counter(
    "kafka_network_requestmetrics_errors_total",
    "Requests by their error. A request that succeeds counts under NONE.",
);
pub const MESSAGES: Metadata =
    counter("kafka_server_brokertopicmetrics_messagesin_total", "Messages appended.");
pub(crate) const LOCAL_TIME_BUCKETS: Metadata = Metadata {
    name: "kafka_network_requestmetrics_localtimems_bucket",
    kind: "unknown",
    help: "Requests whose time in the handler was at most `le` milliseconds.",
};
/// It has no type, because it shares its name with a histogram.
pub(crate) const LOCAL_TIME: Metadata = Metadata {
    name: "kafka_network_requestmetrics_localtimems",
    kind: "unknown",
    help: "Time in the request handler, in milliseconds.",
};
pub(crate) const TOTAL_TIME: Metadata = gauge(
    "kafka_network_requestmetrics_totaltimems",
    "Time from reading a request to sending its response, in milliseconds.",
);

/// The stages of a request, and their metrics.
pub const STAGES: [(&str, Metadata); 6] = [
    ("local", LOCAL_TIME),
    (
        "requestqueue",
        gauge(
            "kafka_network_requestmetrics_requestqueuetimems",
            "Wait for a request handler, in milliseconds.",
        ),
    ),
    (
        "remote",
        gauge(
            "kafka_network_requestmetrics_remotetimems",
            "Wait for followers or for new messages, in milliseconds.",
        ),
    ),
    (
        "responsequeue",
        gauge(
            "kafka_network_requestmetrics_responsequeuetimems",
            "Wait for a network thread, in milliseconds.",
        ),
    ),
    (
        "responsesend",
        gauge(
            "kafka_network_requestmetrics_responsesendtimems",
            "Time to send the response, in milliseconds.",
        ),
    ),
    ("total", TOTAL_TIME),
];

/// Upper bounds of the histogram's buckets in milliseconds, as number and as label.
const BOUNDS: [(f64, &str); 10] = [
    (0.5, "0.5"),
    (1.0, "1.0"),
    (2.0, "2.0"),
    (5.0, "5.0"),
    (10.0, "10.0"),
    (25.0, "25.0"),
    (50.0, "50.0"),
    (100.0, "100.0"),
    (250.0, "250.0"),
    (f64::INFINITY, "+Inf"),
];
/// Quantile labels and the divisors that derive them from the p99.
const QUANTILES: [(&str, f64); 4] = [("0.5", 6.0), ("0.75", 3.0), ("0.95", 1.4), ("0.99", 1.0)];
/// Share of one bucket in all follower fetches: the bucket that holds the 75th percentile.
const MIDDLE_SHARE: f64 = 0.2;
/// NOT_ENOUGH_REPLICAS a second while node 5 is lost: 440 over eight brokers.
const NOT_ENOUGH_REPLICAS_PER_SEC: f64 = 55.0;

pub fn add<M: Model>(catalog: &mut Catalog<M>) {
    add_stages(catalog);
    for broker in &BROKERS {
        add_local_time_buckets(catalog, broker);
        add_counters(catalog, broker);
    }
}

/// Whether the percentiles are one of the two signals that the incident's report quotes.
pub fn is_quoted(metric: &str, request: &str) -> bool {
    [(TOTAL_TIME.name, "Produce"), (LOCAL_TIME.name, "FetchFollower")].contains(&(metric, request))
}

fn add_local_time_buckets<M: Model>(catalog: &mut Catalog<M>, broker: &'static Broker) {
    let counter = Counter { initial: 0.0, noise_key: broker.key(3), process: Some(broker) };
    for (bound_ms, le) in BOUNDS {
        let count = catalog.count(&LOCAL_TIME_BUCKETS, counter, move |model, at| {
            let share = share_below(bound_ms, model.follower_local_p75_ms(broker, at));
            model.follower_fetches_per_sec(broker, at) * share
        });
        let labels = [("request", "FetchFollower"), ("le", le)];
        catalog.add(&LOCAL_TIME_BUCKETS, Target::Broker(broker), &labels, count);
    }
}

/// Returns the share of requests that take at most `bound_ms`, so that the usual interpolation finds
/// `p75_ms` at 0.75.
fn share_below(bound_ms: f64, p75_ms: f64) -> f64 {
    let high = BOUNDS
        .iter()
        .map(|(bound, _)| *bound)
        .find(|bound| p75_ms <= *bound)
        .unwrap_or(f64::INFINITY);
    let low =
        BOUNDS.iter().map(|(bound, _)| *bound).filter(|bound| *bound < high).fold(0.0, f64::max);
    let share_at_low = 0.75 - MIDDLE_SHARE * (p75_ms - low) / (high - low);
    if bound_ms <= low {
        share_at_low * bound_ms / low
    } else {
        1.0 - (1.0 - share_at_low - MIDDLE_SHARE) * (high / bound_ms).powi(2)
    }
}

fn add_stages<M: Model>(catalog: &mut Catalog<M>) {
    for request in ["Produce", "FetchConsumer", "FetchFollower"] {
        for ((stage, metric), noise_family) in STAGES.into_iter().zip(60..) {
            // The model has already varied the quoted signals.
            let variation = if is_quoted(metric.name, request) { 0.0 } else { 0.04 };
            for (quantile, divisor) in QUANTILES {
                let labels = [("request", request), ("quantile", quantile)];
                catalog.add_per_broker(&metric, &labels, move |model, broker, at| {
                    let usual_ms = stage_p99_ms(model, request, stage, broker, at) / divisor;
                    wobble(usual_ms, variation, broker.key(noise_family), at / 60)
                });
            }
        }
    }
}

/// Returns the 99th percentile of one stage of one kind of request, milliseconds.
fn stage_p99_ms(model: &impl Model, request: &str, stage: &str, broker: &Broker, at: i64) -> f64 {
    if let Some(faulty) =
        model.find_fault(broker, at).and_then(|fault| drills::stage_p99_ms(fault, request, stage))
    {
        return faulty;
    }
    let produce_ms = model.produce_p99_ms(broker, at);
    let is_contended = model.grip(broker, at) != Grip::Clean;
    let local_ms = 3.0 * model.follower_local_p75_ms(broker, at);
    // Handlers that wait for the lock leave requests in the queue; without a convoy the wait for
    // followers dominates.
    let queue_ms = produce_ms * if is_contended { 0.58 } else { 0.02 };
    // A fetch that finds nothing new waits for up to 500 ms by design.
    let fetch_wait_ms = 500.0;
    match (request, stage) {
        ("Produce", "remote") => produce_ms * if is_contended { 0.3 } else { 0.9 },
        ("Produce", "total") => produce_ms,
        (_, "requestqueue") => queue_ms,
        (_, "local") => local_ms,
        (_, "remote") => fetch_wait_ms,
        (_, "total") => fetch_wait_ms + queue_ms + local_ms,
        (_, "responsequeue") => 0.2,
        _ => 0.9,
    }
}

fn add_counters<M: Model>(catalog: &mut Catalog<M>, broker: &'static Broker) {
    let mut add = |metric, labels: &[_], counter, per_sec: fn(&M, &Broker, i64) -> f64| {
        let count = catalog.count(metric, counter, move |model, at| per_sec(model, broker, at));
        catalog.add(metric, Target::Broker(broker), labels, count);
    };
    let start_at = |noise_family, noise_key| Counter {
        initial: (4.0e9 * noise(broker.key(noise_family), 0)).round(),
        noise_key,
        process: Some(broker),
    };
    let (produced, followed, consumed) =
        (start_at(1, TRAFFIC), start_at(2, broker.key(3)), start_at(3, broker.key(80)));
    add(&REQUESTS, &[("request", "Produce")], produced, M::produce_per_sec);
    add(&REQUESTS, &[("request", "FetchFollower")], followed, M::follower_fetches_per_sec);
    add(&REQUESTS, &[("request", "FetchConsumer")], consumed, M::consumer_fetches_per_sec);
    add(&ERRORS, &[("request", "Produce"), ("error", "NONE")], produced, M::produce_per_sec);
    add(
        &ERRORS,
        &[("request", "Produce"), ("error", "NOT_ENOUGH_REPLICAS")],
        Counter { initial: 0.0, ..produced },
        // A scrape counts the errors of the interval that ends at it.
        |model, _, at| if model.is_node_lost(at - 1) { NOT_ENOUGH_REPLICAS_PER_SEC } else { 0.0 },
    );
    add(&MESSAGES, &[], start_at(5, TRAFFIC), |model, broker, at| {
        model.produce_per_sec(broker, at) * model.messages_per_request(at)
    });
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::data::time::sep;

    /// The interpolation that Prometheus documents for classic histograms, written independently of
    /// [`share_below`].
    fn quantile_of(shares: &[(f64, f64)], quantile: f64) -> f64 {
        let upper =
            shares.iter().position(|(_, share)| *share >= quantile).expect("the last share is 1");
        let (low, below) = if upper == 0 { (0.0, 0.0) } else { shares[upper - 1] };
        let (high, share) = shares[upper];
        low + (high - low) * (quantile - below) / (share - below)
    }

    #[test]
    fn the_histogram_reproduces_the_target_percentile() {
        for p75_ms in [1.0, 1.8, 13.5, 17.0, 47.0, 84.0] {
            let shares = BOUNDS.map(|(bound, _)| (bound, share_below(bound, p75_ms)));
            let found = quantile_of(&shares, 0.75);
            assert!((found - p75_ms).abs() < 1.0e-9, "{p75_ms} became {found}");
        }
    }

    #[test]
    fn bucket_shares_are_cumulative_and_end_at_one() {
        let shares = BOUNDS.map(|(bound, _)| share_below(bound, 26.0));
        assert!(shares.is_sorted(), "{shares:?}");
        assert_eq!(shares[9], 1.0);
    }

    #[test]
    fn not_enough_replicas_come_to_440_a_second_over_eight_brokers() {
        let up = BROKERS.iter().filter(|broker| broker.is_up(sep(10, 13, 30))).count();
        assert_eq!(NOT_ENOUGH_REPLICAS_PER_SEC * up as f64, 440.0);
    }
}
