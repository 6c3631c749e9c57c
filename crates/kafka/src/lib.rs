//! Parses Kafka tool output and metrics, and analyses leadership and the request path.
//!
//! Columns vary between versions and are not always numeric: a missing leader is printed as `none`,
//! `-1` or nothing. A broker that did not report must not be counted as leading zero partitions.
//!
//! Without the `readers` feature, only the types that reach the browser remain.
//!
//! This crate calculates from the data that it is given, while the crate `kafka-analysis` selects
//! and loads that data from an incident.

#[cfg(feature = "readers")]
mod brokers;
mod choice;
mod circumstances;
#[cfg(feature = "readers")]
mod conditions;
#[cfg(feature = "readers")]
mod context;
#[cfg(feature = "readers")]
mod coverage;
#[cfg(feature = "readers")]
mod distribution;
#[cfg(feature = "readers")]
mod faults;
#[cfg(feature = "readers")]
mod groups;
#[cfg(feature = "readers")]
mod isr_gaps;
#[cfg(feature = "readers")]
pub mod leadership;
#[cfg(feature = "readers")]
mod listing;
#[cfg(feature = "readers")]
mod metrics;
#[cfg(feature = "readers")]
mod per_broker;
#[cfg(feature = "readers")]
pub mod placement;
#[cfg(feature = "readers")]
mod queries;
pub mod queue_map;
#[cfg(feature = "readers")]
pub(crate) mod ranking;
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
pub mod scrapes;
#[cfg(feature = "readers")]
mod signal;
#[cfg(feature = "readers")]
pub mod stalls;
#[cfg(feature = "readers")]
pub mod throttling;
#[cfg(feature = "readers")]
mod topics;

#[cfg(feature = "readers")]
pub use brokers::{KnownBrokers, called};
pub use choice::PartitionChoice;
pub use circumstances::Circumstances;
#[cfg(feature = "readers")]
pub use conditions::{Condition, Conditions};
#[cfg(feature = "readers")]
pub use coverage::{Coverage, Samples, Shortfall};
#[cfg(feature = "readers")]
pub use distribution::{Difference, Distribution, Remedy, ReplicaHealth, Totals};
#[cfg(feature = "readers")]
pub use faults::ClusterFaults;
#[cfg(feature = "readers")]
pub use groups::{Subscriptions, subscriptions_in};
#[cfg(feature = "readers")]
pub use leadership::{Broker, Leadership, Move, Step, Unavailability, leadership, moved, steps};
#[cfg(feature = "readers")]
pub use listing::Listing;
#[cfg(feature = "readers")]
pub use metrics::{LeadershipSeries, Origin, has_leader_counts, origin_of};
#[cfg(feature = "readers")]
pub use per_broker::reduce_to_measurement;
#[cfg(feature = "readers")]
pub use queries::present::{CountChange, Hindrance, PresentCounts, PresentQueries};
#[cfg(feature = "readers")]
pub use queries::{
    LeadershipMetric, QueryFilter, add_earlier_brokers, build_queries, is_moves_query, query_for,
    select_under_min_isr,
};
pub use queue_map::{
    Agreement, BrokerSamples, CandidateCauses, Check, ClientLatency, Conclusion, EXPORTER_RULES,
    Neighbour, Peer, Qualifier, QueueMap, QuotaDelay, RequestMetrics, RequestRow, SampleShortfall,
    ScrapeTimes, SharedRise, SlowFollower, SlowStage, Spread, Stage, StageCell, StageChange, State,
    Tag, queue_map,
};
#[cfg(feature = "readers")]
pub use queue_map::{
    EpisodeSearch, HandlerIdleMetric, RequestQueryKind, RequestSelection, StressPeriod,
};
#[cfg(feature = "readers")]
pub use ranking::{Judgement, Ranking, Row, join, spearman};
#[cfg(feature = "readers")]
pub use replicas::{Missing, largest};
#[cfg(feature = "readers")]
pub use request_log::{
    LoggedRequest, REQUEST_MARKER, StageTimes, describe_requests, logged_requests, stages_table,
};
#[cfg(feature = "readers")]
pub use rpk::rpk_leadership;
#[cfg(feature = "readers")]
pub use scrapes::{Target, describe_scrapes, is_scrapes_query, scrapes};
#[cfg(feature = "readers")]
pub use signal::{Signal, worst_per_broker};
#[cfg(feature = "readers")]
pub use stalls::{Stall, describe_stalls};
#[cfg(feature = "readers")]
pub use topics::{Partition, count_announced_partitions, partitions};

/// The greatest idle share of network processors. It is measured, so it can be a little above 1.
const MAX_PROCESSOR_IDLE: f64 = 1.02;
/// The maximum idle ratio of request handlers. A combined broker/controller sums two pools, so it
/// can reach 2.
const MAX_HANDLER_IDLE: f64 = 2.5;

/// The factor that converts idle values to ratios of at most `most`. Kafka exports 0 to 1, some
/// exporters 0 to 100.
fn share_unit(idle: impl Iterator<Item = f64>, most: f64) -> f64 {
    let highest = idle.fold(0.0, f64::max);
    if highest > most && highest <= 100.0 * most { 0.01 } else { 1.0 }
}
