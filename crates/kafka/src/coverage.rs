//! How much of a cluster a count of leaders covers.

use std::collections::BTreeMap;
use std::fmt;

/// The data behind a [`Distribution`](super::Distribution).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Coverage {
    /// Brokers known to belong to the cluster.
    pub expected: usize,
    /// Brokers whose latest scrape succeeded. `None` if one source describes all brokers, as
    /// kafka_exporter does.
    pub reporting: Option<usize>,
    /// By broker id. Empty if the evidence does not record its samples.
    pub samples: BTreeMap<String, Samples>,
    /// Why the total is unknown, if it is.
    pub shortfall: Option<Shortfall>,
}

/// The real samples behind one broker's count.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Samples {
    /// Age of the sample that was used.
    pub age_secs: Option<u64>,
    /// Samples in the preceding five minutes.
    pub count: Option<u64>,
}

/// Why a sum of leader counts is not the cluster's total.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shortfall {
    /// An expected broker has no recent sample.
    MissingBrokers,
    /// Nothing says which brokers to expect.
    UnknownBrokers,
    /// The sum differs from the controller's count.
    ControllerMismatch,
    /// The samples straddle a change of leadership.
    LeadershipMoving,
    /// Several series describe the same broker or partition.
    ConflictingSeries,
    /// The source marked its response as partial.
    PartialResponse,
    /// Tool output that is filtered or cut off.
    PartialListing,
    /// Partitions are offline, and the brokers' counts imply another number than the controller's.
    OfflinePartitions,
}

impl fmt::Display for Shortfall {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::MissingBrokers => "a broker without a sample may still lead partitions",
            Self::UnknownBrokers => "this query does not show whether all brokers are included",
            Self::ControllerMismatch => "the counts do not add up to the controller's partition count",
            Self::LeadershipMoving => "leadership changed between the brokers' samples",
            Self::ConflictingSeries => "the series conflict and may be from several clusters; choose one under \"Only series with\"",
            Self::OfflinePartitions => "the brokers and the controller differ on how many partitions are offline",
            Self::PartialResponse => "the source returned a partial response",
            Self::PartialListing => "the listing is partial, so the counts cover a subset of the partitions",
        })
    }
}

impl Coverage {
    /// Age of the oldest sample that was used.
    pub(crate) fn oldest_sample_secs(&self) -> Option<u64> {
        self.samples.values().filter_map(|samples| samples.age_secs).max()
    }
}
