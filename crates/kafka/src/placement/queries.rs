//! The queries of a [`Placement`](super::Placement). They read the metrics of kafka_exporter.

use super::NO_LEADER;
use crate::queries::add_label;
use crate::{LeadershipMetric, PartitionChoice, QueryFilter, query_for};
use evidence::query::promql::quote;
use evidence::query::{PLACEMENT_LABEL, Query, QuerySpec};
use evidence::reading::Series;
use evidence::telemetry::spellings::GroupExporter;
use evidence::time::{Micros, Window, default_step};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fmt;

pub(super) const BROKER_LABEL: &str = "broker";
const PARTITION: &str = "(topic, partition)";

const LEADER: &str = "kafka_topic_partition_leader";
const END_OFFSET: &str = "kafka_topic_partition_current_offset";
const IN_SYNC: &str = "kafka_topic_partition_in_sync_replica";
const REPLICAS: &str = "kafka_topic_partition_replicas";
const BROKER_INFO: &str = "kafka_broker_info";

/// Writes are averaged over this time, which has two samples at the longest usual scrape interval.
const WRITES_SECS: u32 = 120;
/// Up to this many partitions are all fetched. Of more, the leaders share this many rows.
const MAX_ROWS: u64 = 100;
/// The rows of a single leader on which somebody asked for more.
const MAX_FOCUSED_ROWS: u64 = 500;
/// The partitions times the steps that a query may make the source read, for each metric.
const SOURCE_BUDGET: u64 = 100_000;
/// The series times the steps of a response, which is parsed for every page.
const RESPONSE_BUDGET: u64 = 60_000;
/// Fewer steps would no longer show when something changed.
const MIN_STEPS: u64 = 10;
/// A page has no room for more.
const MAX_STEPS: u64 = 240;
/// The usual scrape interval. A shorter step would only repeat samples.
const MIN_STEP_SECS: u32 = 15;
/// A group's topics are repeated in every selector, and a query's length is limited.
const MAX_PATTERN_BYTES: usize = 300;

/// What a series of the response holds. With a topic it is about one partition, and else about a
/// broker. The names are stored in evidence and must not change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Part {
    Partitions,
    Leader,
    Writes,
    Lag,
    InSync,
    Replicas,
    Brokers,
}

impl Part {
    const ALL: [Self; 7] = [
        Self::Partitions,
        Self::Leader,
        Self::Writes,
        Self::Lag,
        Self::InSync,
        Self::Replicas,
        Self::Brokers,
    ];

    fn name(self) -> &'static str {
        match self {
            Self::Partitions => "partitions",
            Self::Leader => "leader",
            Self::Writes => "writes",
            Self::Lag => "lag",
            Self::InSync => "in_sync",
            Self::Replicas => "replicas",
            Self::Brokers => "brokers",
        }
    }

    pub fn of(series: &Series) -> Option<Self> {
        let name = series.label(PLACEMENT_LABEL)?;
        Self::ALL.into_iter().find(|part| part.name() == name)
    }

    fn tag(self, vector: &str) -> String {
        add_label(vector, PLACEMENT_LABEL, self.name())
    }
}

/// Such a result is neither a count of leaders nor the lag of consumer groups.
pub fn is_placement_query(text: &str) -> bool {
    text.contains(PLACEMENT_LABEL)
}

/// A metric of kafka_exporter that a choice needs, and the source lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MissingMetric(&'static str);

impl fmt::Display for MissingMetric {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "kafka_exporter's {}", self.0)
    }
}

/// How large a choice is, which decides how much of it is fetched.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Census {
    pub partitions: u64,
    /// Zero if the exporter does not list them.
    brokers: u64,
    /// Those of a consumer group.
    topics: BTreeSet<String>,
}

impl Census {
    /// Whether its placement stays within the source's budget, so that it may be read unasked.
    pub fn is_cheap(&self) -> bool {
        self.partitions <= SOURCE_BUDGET / MIN_STEPS
    }
}

/// A leader whose partitions at one time are fetched, beside a few of every other leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Focus {
    pub leader: u32,
    pub at: Micros,
}

#[derive(Clone, Debug)]
pub struct PlacementQueries {
    /// The source's names of the metrics above, which may have a prefix.
    names: Vec<String>,
    matchers: String,
    choice: PartitionChoice,
}

impl PlacementQueries {
    pub fn new(
        names: &[String],
        matchers: &str,
        choice: &PartitionChoice,
    ) -> Result<Self, MissingMetric> {
        let needed = [Some(LEADER), choice.group().map(|_| GroupExporter::STANDARD.lag)];
        let is_missing = |metric: &&str| find_name(names, metric).is_none();
        if let Some(metric) = needed.into_iter().flatten().find(is_missing) {
            return Err(MissingMetric(metric));
        }
        Ok(Self { names: names.to_vec(), matchers: matchers.to_owned(), choice: choice.clone() })
    }

    /// An instant query. It also looks back, because the exporter may be down just now.
    pub fn write_census(&self) -> String {
        let vectors = Vectors { queries: self, pattern: self.choice.write_pattern(), modifier: "" };
        // A group's own series spare the source those of all other partitions.
        let (selector, grouping) = match self.choice.group() {
            Some(_) => (vectors.select_lag(), " by (topic) "),
            None => (vectors.select(LEADER), ""),
        };
        let selector = selector.unwrap_or_default();
        let partitions = format!("max by {PARTITION} ({selector} or {selector} offset 15m)");
        let mut parts = vec![Part::Partitions.tag(&format!("count{grouping}({partitions})"))];
        let brokers = vectors.select_brokers().map(|info| format!("count(max by (id) ({info}))"));
        parts.extend(brokers.map(|count| Part::Brokers.tag(&count)));
        parts.join(" or ")
    }

    /// `None` if the source knows no such partitions.
    pub fn read_census(&self, series: &[Series]) -> Option<Census> {
        let mut census = Census::default();
        for one in series {
            let count = one.points.last().and_then(|point| point.value.text().parse().ok());
            let count: u64 = count.unwrap_or(0);
            if Part::of(one) == Some(Part::Brokers) {
                census.brokers = count;
            } else {
                census.partitions = census.partitions.saturating_add(count);
                census.topics.extend(one.label("topic").map(str::to_owned));
            }
        }
        (census.partitions > 0).then_some(census)
    }

    /// The query of [`LeadershipMetric::Leaders`] for this choice.
    pub fn write_counts(&self, census: &Census) -> String {
        let only = QueryFilter {
            topics: &self.narrow_topics(census),
            group: self.choice.group().unwrap_or_default(),
            series: &self.matchers,
        };
        query_for(LeadershipMetric::Leaders, &self.names, only).unwrap_or_default()
    }

    /// The leader of each chosen partition.
    pub(crate) fn write_leaders(&self, census: &Census) -> String {
        Vectors { queries: self, pattern: self.narrow_topics(census), modifier: "" }.write_leaders()
    }

    /// A range query whose last step is the end of `window`. It has fewer steps the larger the
    /// choice is.
    pub fn plan(
        &self,
        census: &Census,
        window: Window,
        max_points: u32,
        focus: Option<&Focus>,
    ) -> Query {
        let max_rows = 2 * MAX_ROWS + focus.map_or(0, |_| MAX_FOCUSED_ROWS);
        // The response has up to five series for each row, and four for each broker.
        let series = 5 * census.partitions.min(max_rows) + census.brokers.saturating_mul(4);
        let steps = (SOURCE_BUDGET / census.partitions.max(1)).min(RESPONSE_BUDGET / series.max(1));
        let steps = u32::try_from(steps.clamp(MIN_STEPS, MAX_STEPS)).unwrap_or(max_points);
        let step_secs = default_step(window, steps.min(max_points)).max(MIN_STEP_SECS);
        let length_secs = (window.secs() / i64::from(step_secs)).max(1) * i64::from(step_secs);
        Query {
            ask: QuerySpec::promql_range(self.write_placement(census, focus), step_secs),
            window: Window { start: window.end.plus_secs(-length_secs), ..window },
        }
    }

    fn write_placement(&self, census: &Census, focus: Option<&Focus>) -> String {
        let vectors = Vectors { queries: self, pattern: self.narrow_topics(census), modifier: "" };
        let mut leaders = vectors.write_leaders();
        leaders.extend(vectors.write_leaderless().map(|leaderless| format!(" or {leaderless}")));
        let mut parts =
            vec![Part::Partitions.tag(&format!("count_values(\"{BROKER_LABEL}\", {leaders})"))];
        let mut rows = vec![Part::Leader.tag(&leaders)];
        for (part, load) in
            [(Part::Writes, vectors.write_writes()), (Part::Lag, vectors.write_lag())]
        {
            let Some(load) = load else { continue };
            parts.push(part.tag(&format!("sum by ({BROKER_LABEL}) ({})", vectors.place(&load))));
            rows.push(part.tag(&load));
        }
        for (part, metric) in [(Part::InSync, IN_SYNC), (Part::Replicas, REPLICAS)] {
            rows.extend(vectors.select(metric).map(|selector| part.tag(&merge(&selector))));
        }
        let mut shown = Vec::new();
        if census.partitions <= MAX_ROWS {
            shown.push(leaders);
        } else {
            // Every selector reads all partitions, so beyond the budget the source would time out.
            shown.extend(census.is_cheap().then(|| vectors.choose_rows(census)));
            shown.extend(focus.map(|focus| vectors.choose_focused_rows(census, focus)));
        }
        if !shown.is_empty() {
            let [rows, shown] = [rows, shown].map(|operands| operands.join(" or "));
            parts.push(format!("(({rows}) and on {PARTITION} ({shown}))"));
        }
        let addresses =
            vectors.select_brokers().map(|info| format!("max by (id, address) ({info})"));
        parts.extend(addresses.map(|addresses| Part::Brokers.tag(&addresses)));
        parts.join(" or ")
    }

    /// The pattern of the chosen topics, or of those that the chosen group reads.
    fn narrow_topics(&self, census: &Census) -> String {
        if self.choice.group().is_none() {
            return self.choice.write_pattern();
        }
        let pattern = PartitionChoice::Topics(census.topics.clone()).write_pattern();
        if pattern.len() <= MAX_PATTERN_BYTES { pattern } else { String::new() }
    }
}

fn find_name<'a>(names: &'a [String], metric: &str) -> Option<&'a String> {
    names.iter().find(|name| name.to_ascii_lowercase().ends_with(metric))
}

/// The maximum merges the series of redundant exporters.
fn merge(vector: &str) -> String {
    format!("max by {PARTITION} ({vector})")
}

/// The expressions that have one series for each chosen partition.
struct Vectors<'a> {
    queries: &'a PlacementQueries,
    pattern: String,
    /// Follows each selector, and fixes its time.
    modifier: &'a str,
}

impl Vectors<'_> {
    fn at<'a>(&'a self, modifier: &'a str) -> Vectors<'a> {
        Vectors { queries: self.queries, pattern: self.pattern.clone(), modifier }
    }

    fn select_with(&self, metric: &str, matchers: &[&str]) -> Option<String> {
        let name = find_name(&self.queries.names, metric)?;
        let all = matchers.iter().copied().chain([self.queries.matchers.as_str()]);
        let all = all.filter(|matcher| !matcher.is_empty()).collect::<Vec<_>>().join(",");
        let braces = if all.is_empty() { all } else { format!("{{{all}}}") };
        Some(format!("{name}{braces}{}", self.modifier))
    }

    fn match_topics(&self) -> String {
        if self.pattern.is_empty() {
            String::new()
        } else {
            format!("topic=~{}", quote(&self.pattern))
        }
    }

    fn select(&self, metric: &str) -> Option<String> {
        self.select_with(metric, &[&self.match_topics()])
    }

    fn select_brokers(&self) -> Option<String> {
        self.select_with(BROKER_INFO, &[])
    }

    /// The lag of the chosen group, or else of all groups.
    fn select_lag(&self) -> Option<String> {
        let group =
            self.queries.choice.group().map(|group| format!("consumergroup={}", quote(group)));
        let (group, topics) = (group.unwrap_or_default(), self.match_topics());
        self.select_with(GroupExporter::STANDARD.lag, &[&group, &topics])
    }

    fn write_leaders(&self) -> String {
        let leaders = self.select(LEADER).unwrap_or_default();
        match self.queries.choice.group().and(self.select_lag()) {
            Some(lag) => merge(&format!("{leaders} and on {PARTITION} {lag}")),
            None => merge(&leaders),
        }
    }

    /// The exporter reports the replicas of an offline partition, but neither its leader nor its lag.
    fn write_leaderless(&self) -> Option<String> {
        let mut offline =
            format!("{} unless on {PARTITION} {}", self.select(REPLICAS)?, self.select(LEADER)?);
        if let Some(lag) = self.queries.choice.group().and(self.select_lag()) {
            offline = format!("({offline}) and on (topic) {lag}");
        }
        Some(format!("{} * 0 + {NO_LEADER}", merge(&offline)))
    }

    /// An end offset falls when a new leader has a shorter log, which `rate` would take for a reset.
    fn write_writes(&self) -> Option<String> {
        let added = merge(&format!("delta({}[{WRITES_SECS}s])", self.select(END_OFFSET)?));
        Some(format!("clamp_min({added}, 0) / {WRITES_SECS}"))
    }

    /// The exporter reports -1 for a partition without a commit, whose lag is unknown.
    fn write_lag(&self) -> Option<String> {
        let known =
            format!("max by (consumergroup, topic, partition) ({} != -1)", self.select_lag()?);
        Some(format!("sum by {PARTITION} (clamp_min({known}, 0))"))
    }

    /// Each partition has the value 1, and its leader as a label.
    fn label_leaders(&self) -> String {
        format!("count_values by {PARTITION} (\"{BROKER_LABEL}\", {})", self.write_leaders())
    }

    /// Gives each partition's value the label of its leader.
    fn place(&self, values: &str) -> String {
        format!("{} * on {PARTITION} group_left () ({values})", self.label_leaders())
    }

    /// Like [`Self::place`] for the lag, but with every partition.
    fn rank(&self) -> String {
        let placed = self.label_leaders();
        match self.write_lag() {
            Some(lag) => format!("({} or {placed} * 0)", self.place(&lag)),
            None => placed,
        }
    }

    /// Of each leader, the partitions that lag most, and those that lag most among the ones that
    /// have moved.
    fn choose_rows(&self, census: &Census) -> String {
        let (first, last) = (self.at(" @ start()"), self.at(" @ end()"));
        // Without a list of the brokers, there may be many.
        let rows = MAX_ROWS.checked_div(census.brokers).unwrap_or(1).max(1);
        let ranked = last.rank();
        let has_moved = format!("{} != {}", last.write_leaders(), first.write_leaders());
        let mut chosen = format!(
            "topk by ({BROKER_LABEL}) ({rows}, {ranked}) \
             or topk by ({BROKER_LABEL}) ({rows}, {ranked} and on {PARTITION} ({has_moved}))"
        );
        chosen
            .extend(last.write_leaderless().map(|offline| format!(" or topk({rows}, {offline})")));
        chosen
    }

    /// The partitions of one leader. Where the source can afford it, those that lag most come first.
    fn choose_focused_rows(&self, census: &Census, Focus { leader, at }: &Focus) -> String {
        let modifier = format!(" @ {}", at.secs());
        let then = self.at(&modifier);
        let mut led = format!("{} == {leader}", then.write_leaders());
        if census.is_cheap() {
            led = format!("{} and on {PARTITION} ({led})", then.rank());
        }
        format!("topk({MAX_FOCUSED_ROWS}, {led})")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::query::{MAX_QUERY_CHARS, promql};

    fn build(metrics: &[&str], choice: &str) -> Result<PlacementQueries, MissingMetric> {
        let names: Vec<String> = metrics.iter().map(|name| (*name).to_owned()).collect();
        PlacementQueries::new(&names, r#"cluster="prod""#, &PartitionChoice::parse(choice).unwrap())
    }

    fn plan(choice: &str, partitions: u64, focus: Option<&Focus>) -> Query {
        let all = [LEADER, END_OFFSET, IN_SYNC, REPLICAS, BROKER_INFO, GroupExporter::STANDARD.lag];
        let census = Census { partitions, brokers: 100, topics: ["a.b".to_owned()].into() };
        let hour = Window { start: Micros(0), end: Micros::from_secs(3_600) };
        let queries = build(&all, choice).unwrap();
        assert!(promql::parse(&queries.write_census()).is_ok());
        queries.plan(&census, hour, 1_000, focus)
    }

    #[test]
    fn a_group_needs_the_exporters_lag() {
        let missing = build(&[LEADER], "group:billing").unwrap_err();
        assert_eq!(missing.to_string(), "kafka_exporter's kafka_consumergroup_lag");
        assert!(build(&[LEADER], "orders").is_ok());
    }

    #[test]
    fn a_placement_says_which_partitions_it_has() {
        let focus = Focus { leader: 2, at: Micros::from_secs(600) };
        let long_pattern = format!("/{}.*/", "a".repeat(MAX_PATTERN_BYTES));
        for choice in ["*", "a.b,c", r#"group:a"} or up{"#, &long_pattern] {
            let query = plan(choice, 5_000, Some(&focus));
            let text = query.ask.text();
            assert!(is_placement_query(text) && text.len() < MAX_QUERY_CHARS);
            assert_eq!(PartitionChoice::of_query(text), PartitionChoice::parse(choice));
        }
    }

    #[test]
    fn a_large_choice_gets_longer_steps_and_fewer_rows() {
        let (small, large) = (plan("*", 12, None), plan("*", 30_000, None));
        assert_eq!(small.ask, QuerySpec::promql_range(small.ask.text(), 30));
        assert_eq!(large.ask, QuerySpec::promql_range(large.ask.text(), 600));
        assert!(plan("*", 5_000, None).ask.text().contains("topk"));
        assert!(small.ask.text().contains(IN_SYNC) && !large.ask.text().contains(IN_SYNC));
    }
}
