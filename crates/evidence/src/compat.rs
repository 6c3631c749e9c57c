//! Released items that have since been renamed or replaced. Do not use them in new code.

pub(crate) mod carrier;
pub(crate) mod modules;
pub(crate) mod telemetry;

use crate::reading::{Data, Headline, Outcome, Reading};
use crate::time::{LocalError, Micros, Zone};

pub(crate) mod display {
    pub use crate::query::{query_title, title_line};
}

#[cfg(feature = "readers")]
pub(crate) mod entries {
    pub use crate::logs::entries::EntriesError as Unread;
    pub use crate::telemetry::{FieldRole, name_level};

    #[doc(hidden)]
    impl Unread {
        pub fn todo(&self) -> &'static str {
            self.hint()
        }
    }
}

#[cfg(feature = "readers")]
pub(crate) mod kafka {
    use crate::kafka::Subscriptions;
    pub use crate::kafka::ranking::rank;
    use crate::kafka::{Coverage, Distribution, Leadership, ReplicaHealth, Totals};
    pub use crate::kafka::{
        describe_requests as requests_sentence, describe_scrapes as scrapes_sentence,
        describe_stalls as stalls_sentence, is_moves_query as asks_for_moves,
        is_scrapes_query as asks_for_scrapes, reduce_to_measurement as led_alone,
    };
    use crate::reading::Table;

    /// Parses tool output. Empty if the text has no such table.
    pub fn subscriptions(text: &str) -> Subscriptions {
        let mut groups = Subscriptions::new();
        let mut in_table = false;
        for line in text.lines() {
            let mut words = line.split_whitespace();
            match (words.next(), words.next(), words.next()) {
                (Some("GROUP"), Some("TOPIC"), Some("PARTITION")) => in_table = true,
                // A member without partitions has dashes.
                (Some(group), Some(topic), Some(partition))
                    if in_table && partition.parse::<u32>().is_ok() =>
                {
                    groups.entry(group.to_owned()).or_default().insert(topic.to_owned());
                }
                (None, ..) => in_table = false,
                _ => {}
            }
        }
        groups
    }

    /// These ignore coverage; use [`Distribution::totals`] instead.
    #[doc(hidden)]
    impl Leadership {
        pub fn led(&self) -> u64 {
            self.assume_complete().totals().map_or(0, Totals::led)
        }

        pub fn balanced(&self) -> Option<f64> {
            self.assume_complete().totals().map(Totals::even_share)
        }

        pub fn ratio(&self, led: u64) -> Option<String> {
            Some(format!("{:.2}", self.assume_complete().totals()?.ratio(led)?))
        }

        pub fn heaviest_group(&self) -> Option<(String, u64, String)> {
            self.assume_complete().totals()?.heaviest_group()
        }

        pub fn groups(&self) -> Option<Table> {
            self.assume_complete().totals()?.group_table()
        }

        pub fn table(&self) -> Table {
            Distribution::from_counts(self.clone()).table()
        }

        pub fn sentence(&self) -> String {
            Distribution::from_counts(self.clone()).describe()
        }

        fn assume_complete(&self) -> Distribution {
            Distribution::new(self.clone(), Coverage::default(), ReplicaHealth::default())
        }
    }

    pub use crate::kafka::{
        CandidateCauses as Separating, LeadershipMetric as Wanted, LeadershipSeries as Led,
        QueryFilter as Only, StressPeriod as Episode, Unavailability as Out,
    };

    #[doc(hidden)]
    impl Wanted {
        pub fn words(self) -> &'static str {
            self.label()
        }
    }

    #[doc(hidden)]
    impl Out {
        pub fn words(self) -> &'static str {
            self.label()
        }
    }

    #[doc(hidden)]
    impl crate::kafka::Missing {
        pub fn words(self) -> &'static str {
            self.label()
        }
    }

    #[doc(hidden)]
    impl crate::kafka::Signal {
        pub fn words(&self) -> String {
            self.label()
        }
    }

    /// Selects the request metrics without a time range. Superseded by [`crate::kafka::RequestSelection`].
    pub fn request_metrics_query(
        names: &[String],
        requests: &[&str],
        series: &str,
    ) -> Option<String> {
        let selection = crate::kafka::RequestSelection::new(names, requests, series)?;
        Some(format!("{{__name__=~\"{}\",{}}}", selection.names.join("|"), selection.matchers))
    }
}

pub mod moments {
    pub use crate::import::timeline::{
        BadLine, PastedEntry as PastedMoment, parse_entries as read_moments,
    };
}

pub(crate) mod number {
    pub use crate::display::format_rounded;
}

#[cfg(feature = "readers")]
pub(crate) mod prometheus {
    pub use crate::responses::prometheus::{apply_query_context as advise, read_version as build};
}

#[cfg(feature = "readers")]
pub(crate) mod promql {
    pub use crate::query::promql::{filters_result as leaves_out, has_matcher_on as chooses_by};
}

pub(crate) mod queue_map {
    pub use crate::kafka::StageChange as Verdict;
}

pub(crate) mod reduce {
    pub use crate::reading::reduce::{MIN_POINTS as LEAST_POINTS, is_single_series as is_one};
}

#[cfg(feature = "readers")]
pub(crate) mod request {
    pub use crate::query::request::build_source_link as link_out;
}

#[cfg(feature = "readers")]
pub(crate) mod search {
    pub use crate::responses::elasticsearch::read_version as build;
}

pub(crate) mod time {
    pub use crate::time::parse_timestamp as parse_moment;
}

impl Reading {
    #[doc(hidden)]
    pub fn could_not_ask(
        code: &str,
        summary: impl Into<String>,
        detail: impl Into<String>,
        hint: impl Into<String>,
    ) -> Self {
        Self::failed(code, summary, detail, hint)
    }

    #[doc(hidden)]
    pub fn understood(outcome: Outcome, headline: Headline, data: Data) -> Self {
        Self::succeeded(outcome, headline, data)
    }
}

impl crate::reading::Remark {
    /// Earlier releases also stored warnings about unindexed fields that the search did not use.
    /// This is their wording, so it never changes.
    pub fn is_obsolete_for(&self, ask: &crate::query::QuerySpec) -> bool {
        let Some((field, _)) = self.text.split_once(" was not indexed in ") else { return false };
        !ask.text().contains(field.trim_end_matches(".keyword"))
    }
}

impl crate::kafka::RequestMetrics {
    #[doc(hidden)]
    pub fn asked_for(self, requests: impl IntoIterator<Item = String>) -> Self {
        self.with_queried_requests(requests)
    }
}

impl Zone {
    #[doc(hidden)]
    pub fn shown(&self, at: Micros) -> Micros {
        self.to_local(at)
    }

    #[doc(hidden)]
    pub fn moment(&self, local: Micros) -> Result<Micros, LocalError> {
        self.to_utc(local)
    }
}

pub(crate) mod query {
    pub use crate::query::QuerySpec as Ask;
}

impl crate::query::mcp::ToolCall {
    #[doc(hidden)]
    pub fn from_ask(spec: &crate::query::QuerySpec) -> Option<Self> {
        Self::from_spec(spec)
    }
}
