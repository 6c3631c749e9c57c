//! Kafka: what its own tools print, and who leads how much, whoever says it.
//!
//! Columns come and go between versions, and no column may be read as a number without a look: a partition without a leader says
//! `none`, `-1`, or nothing. A broker that did not report is not one that leads nothing.
//!
//! Without the feature `readers` only the queue map remains, whose page a browser draws.

#[cfg(feature = "readers")]
mod ask;
#[cfg(feature = "readers")]
mod brokers;
#[cfg(feature = "readers")]
mod compat;
#[cfg(feature = "readers")]
mod conditions;
#[cfg(feature = "readers")]
mod context;
#[cfg(feature = "readers")]
mod coverage;
#[cfg(feature = "readers")]
mod distribution;
#[cfg(feature = "readers")]
mod groups;
#[cfg(feature = "readers")]
mod leadership;
#[cfg(feature = "readers")]
mod listing;
#[cfg(feature = "readers")]
mod metrics;
#[cfg(feature = "readers")]
mod per_broker;
mod queue_map;
#[cfg(feature = "readers")]
mod ranking;
#[cfg(feature = "readers")]
mod replicas;
#[cfg(feature = "readers")]
mod report;
#[cfg(feature = "readers")]
mod request_log;
#[cfg(feature = "readers")]
mod roles;
#[cfg(feature = "readers")]
mod rpk;
#[cfg(feature = "readers")]
mod scrapes;
#[cfg(feature = "readers")]
mod signal;
#[cfg(feature = "readers")]
mod stalls;
#[cfg(feature = "readers")]
mod topics;

#[cfg(feature = "readers")]
pub use ask::{Only, Wanted, asks_for_moves, build_queries, query_for};
#[cfg(feature = "readers")]
pub use brokers::{KnownBrokers, called};
#[cfg(feature = "readers")]
#[doc(hidden)]
pub use compat::{rank, request_metrics_query};
#[cfg(feature = "readers")]
pub use conditions::{Condition, Conditions};
#[cfg(feature = "readers")]
pub use coverage::{Coverage, Samples, Shortfall};
#[cfg(feature = "readers")]
pub use distribution::{Difference, Distribution, Remedy, ReplicaHealth, Totals};
#[cfg(feature = "readers")]
pub use groups::{Subscriptions, subscriptions, subscriptions_in};
#[cfg(feature = "readers")]
pub use leadership::{Broker, Leadership, Move, Out, Step, leadership, moved, steps};
#[cfg(feature = "readers")]
pub use listing::Listing;
#[cfg(feature = "readers")]
pub use metrics::{Led, Origin, has_leader_counts, origin_of};
#[cfg(feature = "readers")]
pub use per_broker::led_alone;
pub use queue_map::{
    Agreement, BrokerSamples, Check, ClientLatency, Conclusion, EXPORTER_RULES, MORE_REQUESTS, Neighbour, Peer, Qualifier, QueueMap,
    REQUESTS, RequestMetrics, RequestRow, SampleShortfall, ScrapeTimes, Separating, SlowStage, Spread, Stage, StageCell, State, Tag,
    Verdict, queue_map,
};
#[cfg(feature = "readers")]
pub use queue_map::{RequestQueryKind, RequestSelection};
#[cfg(feature = "readers")]
pub use ranking::{Judgement, Ranking, Row, join, spearman};
#[cfg(feature = "readers")]
pub use replicas::{Missing, largest};
#[cfg(feature = "readers")]
pub use request_log::{LoggedRequest, logged_requests, requests_sentence, stages_table};
#[cfg(feature = "readers")]
pub use roles::has_context;
#[cfg(feature = "readers")]
pub use rpk::rpk_leadership;
#[cfg(feature = "readers")]
pub use scrapes::{Target, asks_for_scrapes, scrapes, scrapes_sentence};
#[cfg(feature = "readers")]
pub use signal::{Signal, worst_per_broker};
#[cfg(feature = "readers")]
pub use stalls::{Stall, stalls, stalls_sentence};
#[cfg(feature = "readers")]
pub use topics::{Partition, partitions};

/// Labels that name a broker, most telling first.
const BROKER_LABELS: [&str; 9] = ["pod", "kubernetes_pod_name", "broker", "broker_id", "node_id", "id", "instance", "host", "server"];

/// The greatest idle share of network processors. It is measured, so it can be a little above 1.
const MOST_PROCESSOR_IDLE: f64 = 1.02;
/// The greatest idle share of request handlers: on a broker that is a controller too Kafka adds up two pools, so 2 happens.
const MOST_HANDLER_IDLE: f64 = 2.5;

/// The factor that turns the idle times of one answer into shares, of which none is above `most`: Kafka exports 0 to 1, some exporters 0 to
/// 100.
fn share_unit(idle: impl Iterator<Item = f64>, most: f64) -> f64 {
    let highest = idle.fold(0.0, f64::max);
    if highest > most && highest <= 100.0 * most { 0.01 } else { 1.0 }
}
