//! How many partitions each broker leads, for the overview and the wall.

use evidence::display::format_duration;
use evidence::time::{Micros, Window};
use kafka::{Circumstances, PartitionChoice};
use safe_html::Html;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Leaders {
    /// The time of the counts.
    pub at: Micros,
    /// Whether the counts are a current reading. If not, they must be shown with their time.
    pub is_live: bool,
    /// Why there is no current reading, although the incident is followed.
    pub problem: Option<String>,
    /// In the order of their names.
    pub brokers: Vec<BrokerLeaders>,
    #[serde(default)]
    pub circumstances: Circumstances,
    pub balance: Balance,
    /// The partitions that are counted.
    #[serde(default)]
    pub choice: PartitionChoice,
    /// The whole cluster's counts at the same time, if only some partitions are counted.
    #[serde(default)]
    pub cluster: Option<Box<Leaders>>,
    /// The coverage and advice.
    pub caveats: Vec<String>,
    /// `None` if the spans are as exact as the samples.
    #[serde(default)]
    pub coarse_history: Option<CoarseHistory>,
    /// The title of stored counts that may leave out partitions which `choice` includes.
    #[serde(default)]
    pub population: Option<String>,
}

impl Leaders {
    /// The time that the spans cover. `None` for a single snapshot.
    pub fn find_history(&self) -> Option<Window> {
        let starts = self.brokers.iter().filter_map(|broker| Some(broker.spans.first()?.start));
        let ends = self.brokers.iter().filter_map(|broker| Some(broker.spans.last()?.end));
        let window = Window { start: starts.min()?, end: ends.fold(self.at, Micros::max) };
        // A first reading without a history has spans of one second.
        (window.secs() > 1).then_some(window)
    }
}

/// The part of a history that was read in long steps. It shows a shorter change, but neither its exact
/// time nor its length.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CoarseHistory {
    pub until: Micros,
    pub step_secs: u32,
}

impl CoarseHistory {
    /// Such as `in steps of 35 min`.
    pub fn describe(self) -> String {
        format!("in steps of {}", format_duration(Micros::from_secs(self.step_secs.into()).0))
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct BrokerLeaders {
    /// Its ID, pod or instance in the source.
    #[serde(default)]
    pub id: String,
    #[serde(default)]
    pub host: Option<String>,
    pub name: String,
    /// A broker that does not report has zero if the others account for all partitions, and else none.
    pub led: Option<u64>,
    pub state: BrokerState,
    /// In time order. The broker did not report between spans that do not touch.
    pub spans: Vec<Span>,
    /// The periods in which it was blocked, in time order.
    #[serde(default)]
    pub blocked: Vec<Window>,
    /// The periods in which it throttled clients, in time order.
    #[serde(default)]
    pub throttled: Vec<Window>,
}

impl BrokerLeaders {
    /// The count that its spans have for a time. A span excludes its end.
    pub fn find_led(&self, at: Micros) -> Option<u64> {
        let span = self.spans.get(self.spans.partition_point(|span| span.end <= at))?;
        (span.start <= at).then_some(span.led)
    }
}

/// A period in which a broker reported the same count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Span {
    pub start: Micros,
    pub end: Micros,
    pub led: u64,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Balance {
    #[default]
    Unknown,
    Even,
    Skewed,
    BrokerMissing,
    Leaderless,
    NoController,
    DirectoryOffline,
    BrokerFenced,
}

impl Balance {
    pub fn label(self) -> &'static str {
        match self {
            Self::Unknown => "Total unknown",
            Self::Even => "Even",
            Self::Skewed => "Skewed",
            Self::BrokerMissing => "Broker missing",
            Self::Leaderless => "Partitions offline",
            Self::NoController => "No controller seen",
            Self::DirectoryOffline => "Log directory offline",
            Self::BrokerFenced => "Broker fenced",
        }
    }
}

/// More serious states sort later.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum BrokerState {
    /// Nothing stands out, which does not prove the broker healthy.
    #[default]
    Normal,
    Starting,
    Elevated,
    NotReporting,
    Blocked,
    DirectoryOffline,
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
            Self::DirectoryOffline => Some("Log directory offline"),
        }
    }
}

/// The lanes of [`Leaders`] on the time axis, and their headline.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct DrawnLeaders {
    /// The first sentence of the headline, as text.
    pub lead: String,
    /// Its other sentences, as text. May be empty.
    pub rest: String,
    /// Whether the lead describes trouble that still lasts.
    pub is_alarming: bool,
    pub lanes: Html,
    /// The values of every broker.
    pub table: Html,
    /// Why the lanes have only their labels.
    pub failure: Option<String>,
}
