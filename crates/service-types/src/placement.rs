//! Which partitions each broker leads and what they carry, as the Leadership page shows it.

use evidence::time::Micros;
use serde::{Deserialize, Serialize};

/// What the page adds up for each leader.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Measure {
    #[default]
    Partitions,
    Writes,
    Lag,
}

impl Measure {
    pub const ALL: [Self; 3] = [Self::Partitions, Self::Writes, Self::Lag];

    /// Its value in a URL.
    pub fn key(self) -> &'static str {
        match self {
            Self::Partitions => "partitions",
            Self::Writes => "writes",
            Self::Lag => "lag",
        }
    }

    pub fn find(key: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|measure| measure.key() == key)
    }

    pub fn label(self) -> &'static str {
        match self {
            Self::Partitions => "Partitions led",
            Self::Writes => "Writes",
            Self::Lag => "Lag",
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PlacementDisplay {
    /// What the partitions of the broker that leads most of them carry. May be empty.
    pub sentence: String,
    /// Stands in for the chart of partitions, if writes or lag are chosen.
    pub sums: Option<SumsChart>,
    pub table: PartitionTable,
}

/// Writes or lag for each leader, over time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SumsChart {
    /// The main result, or else what is missing.
    pub headline: String,
    /// Markup in which all user text is escaped. Empty if there are no values.
    pub html: String,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PartitionTable {
    pub at: Micros,
    /// The time from which moves are counted. `None` if there is no other time.
    pub since: Option<Micros>,
    /// Whether there are only counts, and no single partitions.
    pub has_only_counts: bool,
    /// The first has the most of the chosen measure. Empty if the time has no sample.
    pub leaders: Vec<LeaderRow>,
}

/// The sums of a leader's partitions. Each is `None` if it is unknown.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct LeaderRow {
    /// The broker's ID, by which a URL opens this row.
    pub id: String,
    pub name: String,
    pub partitions: Option<u64>,
    /// Such as `6 came at 17:57`. May be empty.
    pub moved: String,
    /// Messages per second.
    pub writes: Option<f64>,
    pub lag: Option<f64>,
    /// Whether it has most of the lag, and a smaller part of the writes.
    pub holds_lag: bool,
    /// Its first partitions, by lag.
    pub rows: Vec<PartitionRow>,
    /// How many more are listed once the URL opens this row.
    pub folded: u64,
    /// How many more have not been fetched.
    pub unfetched: u64,
}

impl LeaderRow {
    /// An opened row shows as many as one query fetches. The CSV file has all rows of an import.
    pub const MAX_ROWS: usize = 500;
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PartitionRow {
    /// The topic and the number, such as `orders-4`.
    pub name: String,
    /// Such as `from broker-a at 17:57`. Empty if it has not moved.
    pub moved: String,
    /// Such as `2 of 3`. Empty if unknown.
    pub in_sync: String,
    pub writes: Option<f64>,
    pub lag: Option<f64>,
}
