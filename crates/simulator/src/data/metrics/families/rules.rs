//! The series that Prometheus's recording and alerting rules write.

use crate::data::cluster::{BROKERS, Broker};
use crate::data::metrics::catalog::{Catalog, gauge};
use crate::data::metrics::model::{
    ConvoyModel, DrillModel, GREATEST_PEAK_DELAY_SECS, LEAST_PEAK_DELAY_SECS, Model, Target,
    count_delay_secs,
};
use crate::data::noise::wobble;
use crate::data::time::sep;
use crate::drill::ALERT_RULE;
use crate::store::Metadata;

const PRODUCE_RATE: Metadata =
    gauge("cluster:produce_requests:rate1m", "Produce requests per second over the last minute.");
const MESSAGE_RATE: Metadata =
    gauge("cluster:messages_in:rate1m", "Messages appended per second over the last minute.");
const HIGHEST_PRODUCE_TIME: Metadata = gauge(
    "cluster:produce_totaltimems:p99_max",
    "Highest Produce p99 of any broker, milliseconds.",
);
const HIGHEST_FOLLOWER_TIME: Metadata = gauge(
    "cluster:fetchfollower_localtimems:p75_max",
    "Highest FetchFollower local p75 of any broker, milliseconds.",
);
const GREATEST_DELAY: Metadata =
    gauge("cluster:consumergroup_lag_seconds:max", "How far the slowest consumer is behind.");
const LEAST_DELAY: Metadata = gauge(
    "cluster:consumergroup_lag_seconds:min",
    "How far the fastest of the delayed consumers is behind.",
);
const CLIENT_RATE: Metadata =
    gauge("client:produce_requests:rate1m", "Produce requests per second of one client.");
const ALERTS: Metadata = gauge("ALERTS", "1 while an alert is pending or firing.");
const ALERTS_FOR_STATE: Metadata =
    gauge("ALERTS_FOR_STATE", "When an alert became pending, in seconds since 1970.");

pub fn add<M: Model>(catalog: &mut Catalog<M>) {
    catalog.add(&PRODUCE_RATE, Target::Rules, &[], M::average_produce_per_sec);
    catalog.add(&MESSAGE_RATE, Target::Rules, &[], |model, at| {
        model.average_produce_per_sec(at) * model.messages_per_request(at)
    });
    catalog.add(&HIGHEST_PRODUCE_TIME, Target::Rules, &[], |model, at| {
        find_highest(model, at, M::produce_p99_ms)
    });
    catalog.add(&HIGHEST_FOLLOWER_TIME, Target::Rules, &[], |model, at| {
        find_highest(model, at, M::follower_local_p75_ms)
    });
}

/// Adds figures of September's report whose underlying series were not kept.
pub(crate) fn add_reported_figures(catalog: &mut Catalog<ConvoyModel>) {
    for (metric, peak_secs) in
        [(GREATEST_DELAY, GREATEST_PEAK_DELAY_SECS), (LEAST_DELAY, LEAST_PEAK_DELAY_SECS)]
    {
        catalog.add(&metric, Target::Rules, &[], move |_, at| count_delay_secs(at, peak_secs));
    }
    catalog.add(&CLIENT_RATE, Target::Rules, &[("client_id", "publisher")], |model, at| {
        (model.average_produce_per_sec(at) / 2.0).round()
    });
    catalog.add(&CLIENT_RATE, Target::Rules, &[("client_id", "fleet-2")], |_, at| {
        // A replay job starts and finishes. Before and after it, the traffic is the same.
        let usual = if (sep(2, 6, 0)..sep(2, 19, 10)).contains(&at) { 5_200.0 } else { 900.0 };
        wobble(usual, 0.04, 101, at / 300).round()
    });
}

/// The rule is evaluated at each scrape, and holds while any broker is blocked.
pub(crate) fn add_alerts(catalog: &mut Catalog<DrillModel>) {
    let active_at = catalog.model.drill.blocked_at();
    let fires_at = active_at + ALERT_RULE.pending_secs;
    let resolved_at = catalog.model.drill.find_recovery().unwrap_or(i64::MAX);
    let labels = [&[("alertname", ALERT_RULE.name)], ALERT_RULE.labels].concat();
    for (state, life) in [("pending", active_at..fires_at), ("firing", fires_at..resolved_at)] {
        let labels = [labels.as_slice(), &[("alertstate", state)]].concat();
        catalog.add_during(life, &ALERTS, Target::Rules, &labels, |_, _| 1.0);
    }
    let life = active_at..resolved_at;
    catalog
        .add_during(life, &ALERTS_FOR_STATE, Target::Rules, &labels, move |_, _| active_at as f64);
}

fn find_highest<M: Model>(model: &M, at: i64, figure: fn(&M, &Broker, i64) -> f64) -> f64 {
    let running = BROKERS.iter().filter(|broker| model.is_up(broker, at));
    running.map(|broker| figure(model, broker, at)).fold(0.0, f64::max)
}
