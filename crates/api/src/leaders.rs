//! How many partitions each broker leads, for the overview and the wall.

use evidence::time::Micros;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Leaders {
    /// The time of the counts.
    pub at: Micros,
    /// Whether the counts are a current reading. If not, they must be shown with their time.
    pub is_live: bool,
    /// Why there is no current reading, although the incident is followed.
    pub problem: Option<String>,
    /// In the order of their names.
    pub brokers: Vec<BrokerLeaders>,
    /// `None` if the total is unknown.
    pub even_share: Option<f64>,
    pub balance: Balance,
    /// The main result in one sentence.
    pub summary: String,
    /// Other results, the coverage and advice.
    pub caveats: Vec<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct BrokerLeaders {
    pub name: String,
    /// A broker that does not report has zero if the others account for all partitions, and else none.
    pub led: Option<u64>,
    pub state: BrokerState,
    /// In time order. The broker did not report between spans that do not touch.
    pub spans: Vec<Span>,
}

/// A period in which a broker reported the same count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Span {
    pub start: Micros,
    pub end: Micros,
    pub led: u64,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Balance {
    #[default]
    Unknown,
    Even,
    Skewed,
    BrokerMissing,
    Leaderless,
}

impl Balance {
    pub fn label(self) -> &'static str {
        match self {
            Self::Unknown => "Total unknown",
            Self::Even => "Even",
            Self::Skewed => "Skewed",
            Self::BrokerMissing => "Broker missing",
            Self::Leaderless => "Partitions offline",
        }
    }
}

/// More serious states sort later.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[non_exhaustive]
pub enum BrokerState {
    /// Nothing stands out, which does not prove the broker healthy.
    #[default]
    Normal,
    Starting,
    Elevated,
    NotReporting,
    Blocked,
}

impl BrokerState {
    pub fn label(self) -> Option<&'static str> {
        match self {
            Self::Normal => None,
            Self::Starting => Some("Starting"),
            // Beside a count, "elevated" would seem to describe the count.
            Self::Elevated => Some("Slow fetches"),
            Self::NotReporting => Some("Not reporting"),
            Self::Blocked => Some("Blocked"),
        }
    }
}
