//! Reads from kafka_exporter who leads some of a cluster's partitions, and what they carry.
//!
//! Its series grow with the partitions, so a census first says how many there are. The more there are, the
//! less often they are read, and the fewer steps their history has.

use super::reading::{Attempt, Cluster, ClusterReading, Content, MAX_POINTS, WITHHELD};
use crate::following::AlertFollower;
use crate::following::subject::{INTERVAL_SECS, MAX_AGE_SECS, Subject};
use async_trait::async_trait;
use core_services::parsing::compute;
use evidence::time::Micros;
use kafka::placement::{Census, Placement, PlacementQueries};
use kafka::{PartitionChoice, PresentCounts};
use kafka_analysis::leadership::start_leaders;
use ledger::id::ActorId;
use ledger::model::redacted::has_redaction_mark;
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use service_types::leaders::Leaders;
use sources::clock::is_recent;
use std::hash::{DefaultHasher, Hash, Hasher};

/// Groups rarely change their topics, and topics their number of partitions.
const CENSUS_SECS: i64 = 300;
/// A shared reading is dropped after five minutes, and its history would then have to be read again.
const MAX_INTERVAL_SECS: i64 = 240;
/// Counting this many partitions selects about as many series as the reading of a large cluster's brokers.
const COUNTED_PER_INTERVAL: u64 = 1_000;
/// A placement reads several series of each partition, and their whole history each time.
const PLACED_PER_INTERVAL: u64 = 100;
/// About as many samples as the history of a large cluster's own counts reads.
const MAX_HISTORY_SAMPLES: u64 = 250_000;

#[derive(Clone, Copy, Hash)]
pub(crate) enum Detail {
    Counts,
    Placement,
}

pub(crate) struct Partitions {
    pub cluster: Cluster,
    pub choice: PartitionChoice,
    /// Whether the alert or stored evidence has the choice, so that a redaction would have reached its names.
    pub is_on_record: bool,
    pub detail: Detail,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct DatedCensus {
    taken_at: Micros,
    census: Census,
}

#[async_trait]
impl Subject for Partitions {
    type Reading = ClusterReading;

    fn source(&self) -> &str {
        self.cluster.source()
    }

    fn name(&self) -> String {
        let mut hasher = DefaultHasher::new();
        (&self.choice, self.detail).hash(&mut hasher);
        format!("{}-partitions-{:x}", self.cluster.name(), hasher.finish())
    }

    async fn read(
        &self,
        follower: &AlertFollower,
        who: &ActorId,
        previous: ClusterReading,
    ) -> Result<ClusterReading, ApiError> {
        let mut attempt = Attempt::begin(follower, &self.cluster, who, previous).await?;
        let content = attempt.read_partitions(self).await;
        Ok(attempt.finish(content))
    }
}

impl Attempt<'_> {
    async fn read_partitions(&mut self, subject: &Partitions) -> Result<Content, String> {
        self.check_chosen_names(subject)?;
        let now = self.follower.clock.now();
        let known =
            self.reading.census.take().filter(|known| is_recent(known.taken_at, CENSUS_SECS, now));
        if known.is_none() {
            self.reading.names.clear();
        }
        self.find_names().await?;
        let queries =
            PlacementQueries::new(&self.reading.names, &self.cluster.matchers, &subject.choice);
        let queries =
            queries.map_err(|metric| self.note_lack(&format!("recent series of {metric}")))?;
        let known = match known {
            Some(known) => known,
            None => DatedCensus {
                taken_at: now,
                census: self.take_census(&queries, &subject.choice).await?,
            },
        };
        let census = self.reading.census.insert(known).census.clone();
        match subject.detail {
            Detail::Counts => {
                let leaders = self.count_leaders(&queries, &census).await?;
                Ok(Content::Leaders(Box::new(Leaders {
                    choice: subject.choice.clone(),
                    ..leaders
                })))
            }
            Detail::Placement => self.read_placement(&queries, &census).await,
        }
    }

    /// A response may repeat any name that its query has, so the query must have only safe ones.
    fn check_chosen_names(&self, subject: &Partitions) -> Result<(), String> {
        let names = match &subject.choice {
            PartitionChoice::Cluster => Vec::new(),
            PartitionChoice::Topics(names) => names.iter().collect(),
            PartitionChoice::Pattern(name) | PartitionChoice::Group(name) => vec![name],
        };
        let is_safe = |name: &String| {
            !has_redaction_mark(name) && (subject.is_on_record || self.safe_names.allows("", name))
        };
        let are_safe = self.cluster.redaction_count == 0 || names.into_iter().all(is_safe);
        are_safe.then_some(()).ok_or_else(|| WITHHELD.to_owned())
    }

    /// Also checks that the series are those of one cluster, and forgets the metrics that no query uses.
    async fn take_census(
        &mut self,
        queries: &PlacementQueries,
        choice: &PartitionChoice,
    ) -> Result<Census, String> {
        let Cluster { matchers, undecided_labels, .. } = self.cluster;
        if !undecided_labels.is_empty()
            && let Some(text) =
                PlacementQueries::write_clusters(&self.reading.names, matchers, undecided_labels)
        {
            self.check_one_cluster(&self.send_instant(text).await?, |_| true)?;
        }
        let Some(census) = queries.read_census(&self.send_instant(queries.write_census()).await?)
        else {
            // Partitions that were just counted are likely to be back with the exporter's next scrape.
            return Err(if self.reading.content.is_some() {
                describe_silence()
            } else {
                self.note_unknown(choice)
            });
        };
        if let PartitionChoice::Topics(names) = choice
            && names.len() > 1
        {
            // The census finds partitions even if only one of the topics exists.
            let mut unknown = names.clone();
            for series in self.send_instant(queries.write_topics(&census)).await? {
                unknown.remove(series.label("topic").unwrap_or_default());
            }
            if !unknown.is_empty() {
                return Err(self.note_unknown(&PartitionChoice::Topics(unknown)));
            }
        }
        let placement = queries.plan(&census, self.find_history(), MAX_POINTS, None);
        let texts = format!("{} {}", queries.write_counts(&census), placement.ask.text());
        self.reading.names.retain(|name| texts.contains(name));
        Ok(census)
    }

    fn note_unknown(&mut self, choice: &PartitionChoice) -> String {
        self.note_lack(&format!("partitions of {}", choice.describe()))
    }

    async fn count_leaders(
        &mut self,
        queries: &PlacementQueries,
        census: &Census,
    ) -> Result<Leaders, String> {
        let interval_secs = choose_interval(census, COUNTED_PER_INTERVAL);
        let text = queries.write_counts(census);
        let snapshot = self.send_instant(text.clone()).await?;
        let counts = PresentCounts::read_exporter(&text, &snapshot).ok_or_else(describe_silence)?;
        let max_pause_secs = MAX_AGE_SECS + interval_secs - INTERVAL_SECS;
        let leaders = match self.continue_counts(&counts, max_pause_secs)? {
            Some(leaders) => leaders,
            None => {
                let affordable = MAX_HISTORY_SAMPLES / census.partitions.max(1);
                let steps = self
                    .plan_steps(u32::try_from(affordable).unwrap_or(MAX_POINTS).min(MAX_POINTS))?;
                let text =
                    queries.write_history(census, &self.reading.names, &self.cluster.matchers);
                let (response, at) = (self.send_history(text, &steps).await?, self.at);
                let start = move || {
                    let history = counts.complete_exporter_history(&response, steps.secs);
                    Leaders {
                        coarse_history: steps.find_coarse_history(),
                        ..start_leaders(&counts, &history, at)
                    }
                };
                compute(self.reader.ledger, start).await.map_err(|error| error.to_string())?
            }
        };
        self.reading.fresh_secs = interval_secs;
        Ok(leaders)
    }

    async fn read_placement(
        &mut self,
        queries: &PlacementQueries,
        census: &Census,
    ) -> Result<Content, String> {
        self.reading.fresh_secs = choose_interval(census, PLACED_PER_INTERVAL);
        if !census.is_cheap() {
            return Ok(Content::LargePlacement);
        }
        let query = queries.plan(census, self.find_history(), self.find_max_points()?, None);
        let series = self.send(query).await?;
        let read = compute(self.reader.ledger, move || Placement::read(&series, false));
        let placement = read.await.map_err(|error| error.to_string())?;
        placement.map(Box::new).map(Content::Placement).ok_or_else(describe_silence)
    }
}

/// One interval for up to `per_interval` partitions, and another for each further such number.
fn choose_interval(census: &Census, per_interval: u64) -> i64 {
    let intervals = i64::try_from(census.partitions.div_ceil(per_interval)).unwrap_or(i64::MAX);
    intervals.saturating_mul(INTERVAL_SECS).clamp(INTERVAL_SECS, MAX_INTERVAL_SECS)
}

fn describe_silence() -> String {
    "kafka_exporter does not report the leaders of these partitions now.".to_owned()
}
