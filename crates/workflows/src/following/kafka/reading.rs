//! Takes one reading of a Kafka cluster, with at most two queries: a snapshot and a history.

use super::MetricStream;
use super::partitions::DatedCensus;
use crate::following::AlertFollower;
use crate::following::history::BASELINE_SECS;
use crate::following::subject::{INTERVAL_SECS, MAX_AGE_SECS, Reading, Subject};
use async_trait::async_trait;
use core_services::parsing::compute;
use core_services::queries::peek::Reader;
use core_services::results::redacted::SafeNames;
use evidence::query::{Query, QuerySpec};
use evidence::reading::Series;
use evidence::time::{Micros, Window};
use kafka::placement::Placement;
use kafka::{Distribution, PresentCounts, PresentQueries, add_earlier_brokers};
use kafka_analysis::consumer_groups::LiveQueries;
use kafka_analysis::leadership::{continue_leaders, start_leaders};
use kafka_analysis::{METRIC_PATTERN, NAME_LOOK_BACK_SECS};
use ledger::id::{ActorId, LedgerId};
use ledger::model::redacted::has_redaction_mark;
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use service_types::kafka_readings::PageReading;
use service_types::leaders::{CoarseHistory, Leaders};
use sources::clock::is_recent;
use sources::{Initiator, LookupScope};
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};

/// The history of leadership reads one series for each broker, so it can be long.
pub(super) const MAX_LEADERS_SECS: i64 = 7 * 86_400;
/// The history of lag reads a series for each partition of each group, at every reading.
const MAX_GROUPS_SECS: i64 = 3_600;
/// As for the stored histories of these pages.
pub(super) const MAX_POINTS: u32 = 250;
/// After a reading of one query, the next may come sooner. With a poll every five seconds, a change then
/// shows within 15.
const SNAPSHOT_INTERVAL_SECS: i64 = 10;
/// Metric names rarely change, so a source that lacks them is asked less often.
const LOOKUP_INTERVAL_SECS: i64 = 120;
/// A history that failing scrapes have cut into more spans is read again, in coarser steps.
const MAX_SPANS: usize = 500;
/// Prometheus repeats a sample for five minutes. This is over twice the longest usual scrape interval.
const MAX_SAMPLE_AGE_SECS: u64 = 150;
pub(super) const WITHHELD: &str =
    "Live figures are withheld, because a name may contain redacted text.";

#[derive(Clone, Copy, Hash)]
pub(crate) enum Topic {
    Leaders,
    Groups,
}

impl Topic {
    /// Where a history up to `end` begins.
    pub fn find_start(self, onset: Micros, end: Micros) -> Micros {
        let max_secs = match self {
            Self::Leaders => MAX_LEADERS_SECS,
            Self::Groups => MAX_GROUPS_SECS,
        };
        onset.min(end).plus_secs(-BASELINE_SECS).max(end.plus_secs(-max_secs))
    }
}

#[derive(Clone)]
pub(crate) struct Cluster {
    pub ledger: LedgerId,
    pub stream: MetricStream,
    pub topic: Topic,
    pub matchers: String,
    /// Several values of one of these labels mean several clusters.
    pub undecided_labels: Vec<String>,
    pub onset: Micros,
    /// `None` for the present.
    pub at: Option<Micros>,
    /// A reading from before a redaction is not used after it.
    pub redaction_count: usize,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct ClusterReading {
    read_at: Micros,
    pub(super) fresh_secs: i64,
    /// The metrics that the queries use. Empty until they have been found.
    pub(super) names: Vec<String>,
    /// Only readings of kafka_exporter have one.
    #[serde(default)]
    pub(super) census: Option<DatedCensus>,
    pub lacks_metrics: bool,
    pub problem: Option<String>,
    /// From the last reading that succeeded.
    pub content: Option<Content>,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) enum Content {
    Leaders(Box<Leaders>),
    Groups(Box<PageReading>),
    Placement(Box<Placement>),
    /// There are too many partitions to read their placement unasked.
    LargePlacement,
}

impl ClusterReading {
    /// The counts of the last reading that succeeded, marked with the problem of a later one.
    pub fn to_leaders(&self, now: Micros) -> Option<Leaders> {
        let Some(Content::Leaders(leaders)) = &self.content else { return None };
        Some(Leaders {
            is_live: self.problem.is_none() && is_recent(self.read_at, MAX_AGE_SECS, now),
            problem: self.problem.clone(),
            ..Leaders::clone(leaders)
        })
    }

    /// Whether the source lacked the metrics so recently that it need not be asked again.
    pub(super) fn awaits_lookup(&self, now: Micros) -> bool {
        self.lacks_metrics && is_recent(self.read_at, self.fresh_secs, now)
    }
}

impl Reading for ClusterReading {
    fn read_at(&self) -> Micros {
        self.read_at
    }

    fn fresh_secs(&self) -> i64 {
        self.fresh_secs
    }

    fn outdate(self, now: Micros, problem: String) -> Self {
        Self { read_at: now, problem: Some(problem), ..self }
    }
}

#[async_trait]
impl Subject for Cluster {
    type Reading = ClusterReading;

    fn source(&self) -> &str {
        &self.stream.source
    }

    fn name(&self) -> String {
        let mut hasher = DefaultHasher::new();
        (self.source(), self.topic, &self.matchers, self.onset, self.at, self.redaction_count)
            .hash(&mut hasher);
        format!("present/{}/kafka-{:x}", self.ledger, hasher.finish())
    }

    async fn read(
        &self,
        follower: &AlertFollower,
        who: &ActorId,
        previous: ClusterReading,
    ) -> Result<ClusterReading, ApiError> {
        let mut attempt = Attempt::begin(follower, self, who, previous).await?;
        let content = attempt.read_content().await;
        Ok(attempt.finish(content))
    }
}

/// The errors of its methods are sentences for the viewer.
pub(super) struct Attempt<'a> {
    pub follower: &'a AlertFollower,
    pub cluster: &'a Cluster,
    pub safe_names: SafeNames,
    pub reader: Reader<'a>,
    pub at: Micros,
    pub reading: ClusterReading,
    has_several_clusters: bool,
}

/// The sample times of a history.
pub(super) struct Steps {
    pub window: Window,
    pub secs: u32,
}

impl Steps {
    pub fn find_coarse_history(&self) -> Option<CoarseHistory> {
        (self.secs > PresentQueries::MAX_EXACT_STEP_SECS)
            .then_some(CoarseHistory { until: self.window.end, step_secs: self.secs })
    }
}

impl<'a> Attempt<'a> {
    pub async fn begin(
        follower: &'a AlertFollower,
        cluster: &'a Cluster,
        who: &'a ActorId,
        previous: ClusterReading,
    ) -> Result<Self, ApiError> {
        let state = follower.incidents.state(&cluster.ledger).await?;
        let safe_names = follower.results.load_safe_names(&cluster.ledger, &state).await?;
        let now = follower.clock.now();
        Ok(Self {
            follower,
            cluster,
            safe_names,
            reader: Reader {
                ledger: &cluster.ledger,
                who,
                stream: &cluster.stream.key,
                source: cluster.source(),
            },
            // Whole seconds survive a form, so that the same time can be stored as evidence.
            at: Micros::from_secs(cluster.at.unwrap_or(now).secs()),
            reading: ClusterReading {
                read_at: now,
                fresh_secs: INTERVAL_SECS,
                lacks_metrics: false,
                problem: None,
                ..previous
            },
            has_several_clusters: false,
        })
    }

    pub fn finish(mut self, content: Result<Content, String>) -> ClusterReading {
        match content {
            Ok(content) => self.reading.content = Some(content),
            Err(problem) => self.reading.problem = Some(problem),
        }
        self.reading
    }

    /// Whether the source has the metrics, and they have not turned out to be those of several clusters.
    pub(crate) fn follows_one_cluster(&self) -> bool {
        !self.reading.names.is_empty() && !self.has_several_clusters
    }

    /// Whether the attempt ended before the source had said which of the metrics it has.
    pub(crate) fn has_failed_lookup(&self) -> bool {
        self.reading.names.is_empty() && !self.reading.lacks_metrics
    }

    pub async fn find_names(&mut self) -> Result<(), String> {
        if self.cluster.redaction_count > 0 && has_redaction_mark(&self.cluster.matchers) {
            return Err(self.describe_failure("a part of the label filter was redacted"));
        }
        if self.reading.names.is_empty() {
            self.reading.names = self.list_metrics().await?;
        }
        Ok(())
    }

    async fn read_content(&mut self) -> Result<Content, String> {
        self.find_names().await?;
        match self.cluster.topic {
            Topic::Leaders => self.read_leaders().await.map(Box::new).map(Content::Leaders),
            Topic::Groups => self.read_groups().await.map(Box::new).map(Content::Groups),
        }
    }

    fn plan_leaders(&mut self) -> Result<PresentQueries, String> {
        let places = self.follower.sources.roles(self.reader.source).places;
        let queries =
            PresentQueries::with_places(&self.reading.names, &self.cluster.matchers, &places);
        queries.ok_or_else(|| self.note_lack("recent leader counts from the brokers"))
    }

    fn expect_earlier_brokers(&self, mut text: String) -> String {
        let secs_since_onset = self.at.secs() - self.cluster.onset.secs();
        add_earlier_brokers(
            &mut text,
            &self.reading.names,
            &self.cluster.matchers,
            secs_since_onset,
        );
        text
    }

    /// What a snapshot would have shown at each step, without the stall signals.
    pub(crate) async fn read_distributions(
        &mut self,
        window: Window,
        step_secs: i64,
    ) -> Result<BTreeMap<Micros, Distribution>, String> {
        self.find_names().await?;
        let queries = self.plan_leaders()?;
        let text = self.expect_earlier_brokers(queries.write_distribution());
        self.reading.names.retain(|name| text.contains(name));
        let ask = QuerySpec::promql_range(text, u32::try_from(step_secs).unwrap_or(u32::MAX));
        let series = self.send(Query { ask, window }).await?;
        self.check_one_cluster(&series, PresentQueries::is_count)
            .inspect_err(|_| self.has_several_clusters = true)?;
        let read = move || queries.read_distributions(&series);
        compute(self.reader.ledger, read).await.map_err(|error| error.to_string())
    }

    async fn read_leaders(&mut self) -> Result<Leaders, String> {
        let queries = self.plan_leaders()?;
        let text = self.expect_earlier_brokers(queries.write_snapshot());
        let snapshot = self.send_snapshot(text).await?;
        self.check_one_cluster(&snapshot, PresentQueries::is_count)?;
        let counts =
            queries.read_snapshot(snapshot).ok_or("No broker reports its leader count.")?;
        if let Some(leaders) = self.continue_counts(&counts, MAX_AGE_SECS)? {
            self.reading.fresh_secs = SNAPSHOT_INTERVAL_SECS;
            return Ok(leaders);
        }
        let steps = self.plan_steps(MAX_POINTS)?;
        let text = queries.write_history(&counts, steps.window.start, steps.secs);
        let history = self.send_history(text, &steps).await?;
        let coarse_history = steps.find_coarse_history();
        Ok(Leaders { coarse_history, ..start_leaders(&counts, &history, self.at) })
    }

    /// Adds the counts to those of the last reading. `None` if the history must be read, as it must after a
    /// pause of more than `max_pause_secs`.
    pub fn continue_counts(
        &self,
        counts: &PresentCounts,
        max_pause_secs: i64,
    ) -> Result<Option<Leaders>, String> {
        let ages =
            counts.distribution.coverage().samples.values().filter_map(|samples| samples.age_secs);
        if let Some(secs) = ages.min().filter(|secs| *secs > MAX_SAMPLE_AGE_SECS) {
            return Err(format!("The newest leader count is {secs} s old."));
        }
        let Some(Content::Leaders(previous)) = &self.reading.content else { return Ok(None) };
        let can_continue = is_recent(previous.at, max_pause_secs, self.at)
            && previous.brokers.iter().all(|broker| {
                broker.spans.len() + broker.blocked.len() + broker.throttled.len() < MAX_SPANS
            });
        Ok(can_continue.then(|| continue_leaders(counts, previous, self.at)))
    }

    async fn read_groups(&mut self) -> Result<PageReading, String> {
        let queries = LiveQueries::new(&self.reading.names, &self.cluster.matchers);
        let queries = queries.ok_or_else(|| self.note_lack("recent consumer lag"))?;
        let snapshot = self.send_snapshot(queries.write_snapshot()).await?;
        self.check_one_cluster(&snapshot, |_| true)?;
        let Steps { window, secs } = self.plan_steps(MAX_POINTS)?;
        let query = Query { ask: QuerySpec::promql_range(queries.write_history(), secs), window };
        let (history, onset) = (self.send(query.clone()).await?, self.cluster.onset);
        let draw = move || queries.draw_reading(&snapshot, &query, history, onset);
        let reading = compute(self.reader.ledger, draw).await.map_err(|error| error.to_string())?;
        reading.ok_or_else(|| "No consumer group reports its lag.".to_owned())
    }

    async fn list_metrics(&self) -> Result<Vec<String>, String> {
        let Reader { ledger, stream, source, .. } = self.reader;
        let window = Window { start: self.at.plus_secs(-NAME_LOOK_BACK_SECS), end: self.at };
        let scope =
            LookupScope { ledger, stream, source, matchers: &self.cluster.matchers, window };
        let names =
            Initiator::Inquest.scope(self.follower.sources.list_metrics(scope, METRIC_PATTERN));
        names.await.map_err(|reason| self.describe_failure(&reason.what))
    }

    pub fn note_lack(&mut self, what: &str) -> String {
        self.reading.names.clear();
        self.reading.lacks_metrics = true;
        self.reading.fresh_secs = LOOKUP_INTERVAL_SECS;
        format!("{} has no {what}.", self.reader.source)
    }

    /// Also forgets the names that the query does not use, since every poll loads the reading.
    async fn send_snapshot(&mut self, text: String) -> Result<Vec<Series>, String> {
        self.reading.names.retain(|name| text.contains(name));
        self.send_instant(text).await
    }

    pub async fn send_instant(&self, text: String) -> Result<Vec<Series>, String> {
        let window = Window { start: self.at, end: self.at };
        self.send(Query { ask: QuerySpec::promql_instant(text), window }).await
    }

    pub async fn send_history(&self, text: String, steps: &Steps) -> Result<Vec<Series>, String> {
        self.send(Query { ask: QuerySpec::promql_range(text, steps.secs), window: steps.window })
            .await
    }

    pub async fn send(&self, query: Query) -> Result<Vec<Series>, String> {
        let series = self.follower.queries.peek_series(self.reader, query.clone()).await;
        let series = series.map_err(|why| self.describe_failure(&why))?;
        if !self.safe_names.allows_series(query.ask.text(), &series) {
            return Err(WITHHELD.to_owned());
        }
        Ok(series)
    }

    fn describe_failure(&self, why: &str) -> String {
        format!("{} could not be read: {why}.", self.reader.source)
    }

    pub fn find_max_points(&self) -> Result<u32, String> {
        let described = self.follower.catalog.find_source(self.reader.source);
        Ok(described.map_err(|error| error.to_string())?.max_points)
    }

    /// The time that a history up to this reading may cover.
    pub fn find_history(&self) -> Window {
        let start = self.cluster.topic.find_start(self.cluster.onset, self.at);
        let window = Window { start: Micros::from_secs(start.secs()), end: self.at };
        self.follower.limit_history(self.reader.source, window)
    }

    /// Whole steps within the source's limits, so that readings at different times have the same samples.
    pub fn plan_steps(&self, max_points: u32) -> Result<Steps, String> {
        let max_points = self.find_max_points()?.min(max_points).max(3);
        let length = self.find_history().secs();
        let step = INTERVAL_SECS * (length / (INTERVAL_SECS * i64::from(max_points - 1)) + 1);
        // After a long step, whatever happened since would be left out.
        let is_long = step > i64::from(PresentQueries::MAX_EXACT_STEP_SECS);
        let grid = if is_long { INTERVAL_SECS } else { step };
        let end = Micros::from_secs(self.at.secs() / grid * grid);
        let window = Window { start: end.plus_secs(-(length / step * step)), end };
        Ok(Steps { window, secs: u32::try_from(step).unwrap_or(u32::MAX) })
    }

    /// Two clusters must not be counted as one.
    pub fn check_one_cluster(
        &self,
        series: &[Series],
        counts: fn(&Series) -> bool,
    ) -> Result<(), String> {
        for label in &self.cluster.undecided_labels {
            let counted = series.iter().filter(|one| counts(one));
            let values: BTreeSet<&str> = counted.filter_map(|one| one.label(label)).collect();
            if values.len() > 1 {
                return Err(format!(
                    "The label {label} shows several clusters. Query the metrics once with a label filter."
                ));
            }
        }
        Ok(())
    }
}
