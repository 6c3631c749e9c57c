//! Looks up the source's metric names, then queues the leadership queries.

use crate::clusters::check_one_cluster;
use crate::placement::list_alert_choices;
use crate::{NAME_LOOK_BACK_SECS, list_metric_names};
use analysis::framework::metric_lookup::{QUERY_METRICS, parse_matchers};
use analysis::framework::registry::{Lookup, Source, refuse};
use evidence::query::{Query, promql};
use evidence::time::{Micros, Window};
use kafka::placement::{Census, Focus, PlacementQueries};
use kafka::{
    LeadershipMetric, Origin, PartitionChoice, QueryFilter, add_earlier_brokers, build_queries,
    has_leader_counts, origin_of,
};
use ledger::model::state::State;
use service_types::analyses::QueryRequest;
use service_types::error::ApiError;
use service_types::plan::{INSTANT, Step, plan_query};
use service_types::records::{LeadershipQueryForm, RunStarted};
use std::collections::BTreeSet;

const PLACEMENT_PART: &str = "placement";

/// When the writes, the lag and single partitions are fetched with the counts.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PlacementRule {
    Never,
    IfCheap,
    Always,
}

/// What all queries of one reading share.
struct Planner<'a> {
    source: &'a dyn Source,
    lookup: Lookup<'a>,
    /// `None` for an instant.
    step_secs: Option<u32>,
    names: Vec<String>,
    focus: Option<Focus>,
}

/// The queries of one choice of partitions.
struct ChoiceQueries {
    /// The preferred one is last. Never empty.
    counts: Vec<String>,
    placement: Option<Query>,
}

/// Queues the queries for a reading and returns the one of its counts.
pub async fn run_queries(
    source: &dyn Source,
    form: &LeadershipQueryForm,
) -> Result<RunStarted, ApiError> {
    let choice = PartitionChoice::parse(&form.topics).unwrap_or_default();
    let rule = if form.with_placement { PlacementRule::Always } else { PlacementRule::Never };
    let planner = Planner::new(source, form).await?;
    planner.submit(planner.plan(&choice, rule).await?).await
}

/// Like [`run_queries`], for the analysis's options: the regular expression `topics`, or a `group`.
pub(super) async fn run_requested_queries(
    source: &dyn Source,
    request: QueryRequest,
) -> Result<RunStarted, ApiError> {
    let QueryRequest { stream, from, to, matchers, options } = request;
    let (choice, rule) = match (options.get("topics").trim(), options.get("group").trim()) {
        ("", "") => (PartitionChoice::Cluster, PlacementRule::IfCheap),
        (pattern, "") => (PartitionChoice::from_pattern(pattern), PlacementRule::Always),
        ("", group) => (PartitionChoice::Group(group.to_owned()), PlacementRule::Always),
        _ => {
            let why = "both topics and a consumer group were given";
            return Err(refuse(QUERY_METRICS, why, "Give only one of them."));
        }
    };
    let form = LeadershipQueryForm::new(stream, matchers, from, to);
    let planner = Planner::new(source, &form).await?;
    planner.submit(planner.plan(&choice, rule).await?).await
}

/// Queues what Inquest reads unasked: the alert's partitions if they can be counted, and then the
/// whole cluster, whose counts it returns.
pub async fn run_first_queries(
    source: &dyn Source,
    form: &LeadershipQueryForm,
) -> Result<RunStarted, ApiError> {
    let planner = Planner::new(source, form).await?;
    let cluster = planner.plan(&PartitionChoice::Cluster, PlacementRule::Never).await?;
    if !source.is_replayed() {
        planner.submit_alert_choice().await;
    }
    planner.submit(cluster).await
}

impl<'a> Planner<'a> {
    async fn new(source: &'a dyn Source, form: &'a LeadershipQueryForm) -> Result<Self, ApiError> {
        let (window, step_secs) = resolve_window(source, form)?;
        let lookup = Lookup { matchers: parse_matchers(&form.only)?, window };
        let focus = read_focus(source, form, window)?;
        let names = list_metric_names(source, lookup).await?;
        Ok(Self { source, lookup, step_secs, names, focus })
    }

    /// Fails if the source lacks the exporter or the partitions, or has several clusters.
    async fn plan(
        &self,
        choice: &PartitionChoice,
        rule: PlacementRule,
    ) -> Result<ChoiceQueries, ApiError> {
        let (pattern, group) = (choice.write_pattern(), choice.group().unwrap_or_default());
        let only = QueryFilter { topics: &pattern, group, series: self.lookup.matchers };
        let mut counts = self.build(LeadershipMetric::Leaders, only);
        let placements = PlacementQueries::new(&self.names, self.lookup.matchers, choice);
        let is_cluster = *choice == PartitionChoice::Cluster;
        if counts.is_empty() {
            let lacking = match &placements {
                Err(missing) if !is_cluster => missing.to_string(),
                _ => LeadershipMetric::Leaders.label().to_owned(),
            };
            return Err(self.refuse_missing_metric(&lacking));
        }
        self.check_one_cluster(&counts).await?;
        // A recording answers only the queries that it has.
        let needs_census =
            !self.source.is_replayed() && (!is_cluster || rule != PlacementRule::Never);
        let mut placement = None;
        if let Some(placements) = placements.ok().filter(|_| needs_census) {
            match self.take_census(&placements).await {
                Ok(Some(census)) => {
                    if !is_cluster {
                        self.check_topics(choice).await?;
                        counts = vec![placements.write_counts(&census)];
                    }
                    if rule == PlacementRule::Always
                        || rule == PlacementRule::IfCheap && census.is_cheap()
                    {
                        let (window, points) =
                            (self.find_sampled_window(), self.source.max_points()?);
                        placement =
                            Some(placements.plan(&census, window, points, self.focus.as_ref()));
                    }
                }
                Ok(None) if !is_cluster => return Err(self.refuse_unknown(choice)),
                // The counts need no census, and their evidence then records what went wrong.
                Ok(None) | Err(_) => {}
            }
        }
        Ok(ChoiceQueries { counts, placement })
    }

    fn build(&self, wanted: LeadershipMetric, only: QueryFilter<'_>) -> Vec<String> {
        let mut queries = build_queries(wanted, &self.names, only, self.step_secs);
        let onset = ledger::rules::onset(self.source.state());
        if let Some(onset) = onset.filter(|_| !self.source.is_replayed()) {
            let secs_since_onset = self.lookup.window.start.secs() - onset.secs();
            for query in &mut queries {
                add_earlier_brokers(query, &self.names, only.series, secs_since_onset);
            }
        }
        queries
    }

    async fn check_one_cluster(&self, queries: &[String]) -> Result<(), ApiError> {
        for query in queries {
            let metrics = list_measured_metrics(query, &self.names);
            check_one_cluster(self.source, self.lookup, &metrics).await?;
        }
        Ok(())
    }

    /// The exporter may have stopped, or the partitions may have gone, by the end of the window.
    async fn take_census(&self, placements: &PlacementQueries) -> Result<Option<Census>, String> {
        let Window { start, end } = self.lookup.window;
        let text = placements.write_census();
        for at in std::iter::once(end).chain((start < end).then_some(start)) {
            let query = self.source.resolve_promql(&text, "", &at.rfc3339(), INSTANT);
            let series = self.source.peek(query.map_err(|error| error.to_string())?).await?;
            if let Some(census) = placements.read_census(&series) {
                return Ok(Some(census));
            }
        }
        Ok(None)
    }

    /// A census finds partitions even if only one of several topics exists.
    async fn check_topics(&self, choice: &PartitionChoice) -> Result<(), ApiError> {
        let names = match choice {
            PartitionChoice::Topics(names) if names.len() > 1 => names,
            _ => return Ok(()),
        };
        let is_exporter = |name: &&String| matches!(origin_of(name), Some((Origin::Exporter, _)));
        let metrics: Vec<String> = self.names.iter().filter(is_exporter).cloned().collect();
        let lookup = self.lookup.looking_back(NAME_LOOK_BACK_SECS);
        let known =
            self.source.list_label_values(lookup, "topic", &metrics).await.unwrap_or_default();
        let unknown: BTreeSet<String> =
            names.iter().filter(|name| !known.contains(name)).cloned().collect();
        // A source that cannot list its topics knows none of them.
        if unknown.is_empty() || unknown.len() == names.len() {
            return Ok(());
        }
        Err(self.refuse_unknown(&PartitionChoice::Topics(unknown)))
    }

    /// Ends at the last sample of the counts, so that a placement has a sample at that time too.
    fn find_sampled_window(&self) -> Window {
        let window = self.lookup.window;
        let rest_secs = self.step_secs.and_then(|secs| window.secs().checked_rem(secs.into()));
        Window { end: window.end.plus_secs(-rest_secs.unwrap_or(0)), ..window }
    }

    fn list_signals(&self) -> Vec<String> {
        // The rows of one leader are fetched for a page that has its signals already.
        if self.focus.is_some() {
            return Vec::new();
        }
        // The page ranks by the earlier signal, and only idle time can be its second one.
        let mut signals =
            vec![LeadershipMetric::FollowerLocalTime, LeadershipMetric::ProcessorIdle];
        // Throttling shows only as a bar over time.
        if self.step_secs.is_some() && !self.source.is_replayed() {
            signals.push(LeadershipMetric::Throttling);
        }
        let only = QueryFilter { series: self.lookup.matchers, ..QueryFilter::default() };
        signals.into_iter().flat_map(|signal| self.build(signal, only)).collect()
    }

    /// The preferred counts come last, because the page opens at the newest reading.
    async fn submit(&self, queries: ChoiceQueries) -> Result<RunStarted, ApiError> {
        let ChoiceQueries { mut counts, placement } = queries;
        let (signals, preferred) = (self.list_signals(), counts.pop().ok_or(ApiError::Missing)?);
        self.check_one_cluster(&signals).await?;
        for (index, text) in signals.iter().chain(&counts).enumerate() {
            self.submit_text(&index.to_string(), text).await?;
        }
        if let Some(placement) = placement {
            self.source.submit(PLACEMENT_PART, placement).await?;
        }
        self.submit_text("", &preferred).await
    }

    /// The cluster's counts do not depend on these queries, so no failure is passed on.
    async fn submit_alert_choice(&self) {
        for choice in list_alert_choices(self.source.state()) {
            let Ok(queries) = self.plan(&choice, PlacementRule::IfCheap).await else { continue };
            if let Some(counts) = queries.counts.last()
                && let Ok(RunStarted::InLine { .. }) = self.submit_text("choice", counts).await
                && let Some(placement) = queries.placement
            {
                let _ = self.source.submit(PLACEMENT_PART, placement).await;
            }
            return;
        }
    }

    async fn submit_text(&self, key: &str, text: &str) -> Result<RunStarted, ApiError> {
        let step = self.step_secs.map_or_else(|| INSTANT.to_owned(), |secs| secs.to_string());
        let [from, to] = [self.lookup.window.start, self.lookup.window.end].map(Micros::rfc3339);
        self.source.submit(key, self.source.resolve_promql(text, &from, &to, &step)?).await
    }

    fn refuse_missing_metric(&self, lacking: &str) -> ApiError {
        let why = format!("{} has no {lacking}{}", self.source.name(), self.describe_lookup());
        let hint =
            "Choose another time, or paste the output of kafka-topics --describe into a stream.";
        refuse(QUERY_METRICS, why, hint)
    }

    fn refuse_unknown(&self, choice: &PartitionChoice) -> ApiError {
        let (source, words) = (self.source.name(), choice.describe());
        let why = format!("{source} does not know {words}{}", self.describe_lookup());
        refuse(QUERY_METRICS, why, "Check the name, or choose another time.")
    }

    fn describe_lookup(&self) -> String {
        let filter = if self.lookup.matchers.is_empty() { "" } else { " for this selection" };
        format!("{filter} around {} UTC", self.lookup.window.end.day_time())
    }
}

/// Whether the source has leader counts in the incident's first hour. `false` if it does not answer.
pub async fn is_available(source: &dyn Source, state: &State) -> bool {
    let now = source.now();
    let start = state.incident.as_ref().and_then(|incident| incident.onset).unwrap_or(now).min(now);
    let window = Window { start, end: start.plus_secs(3_600).min(now) };
    let names =
        list_metric_names(source, Lookup { matchers: "", window }).await.unwrap_or_default();
    !build_queries(LeadershipMetric::Leaders, &names, QueryFilter::default(), None).is_empty()
}

/// Makes the form's times absolute once, so that all queries of a reading share them. The step
/// is `None` for an instant.
fn resolve_window(
    source: &dyn Source,
    form: &LeadershipQueryForm,
) -> Result<(Window, Option<u32>), ApiError> {
    let step = if form.from.trim().is_empty() { INSTANT } else { "" };
    let plan =
        plan_query("promql", &form.from, &form.to, step, source.times(), source.max_points()?)
            .map_err(|error| refuse(QUERY_METRICS, error.to_string(), "Correct the time."))?;
    Ok(match plan.step {
        Step::Every { secs, .. } => (plan.window, Some(secs)),
        Step::Instant | Step::None => {
            (Window { start: plan.window.end, end: plan.window.end }, None)
        }
    })
}

fn read_focus(
    source: &dyn Source,
    form: &LeadershipQueryForm,
    window: Window,
) -> Result<Option<Focus>, ApiError> {
    let text = form.leader.trim();
    if text.is_empty() {
        return Ok(None);
    }
    let leader = text.parse().map_err(|_| {
        refuse(QUERY_METRICS, format!("\"{text}\" is not a broker's ID"), "Give its number.")
    })?;
    let at = source.times().parse_optional("minute", &form.minute)?.unwrap_or(window.end);
    Ok(Some(Focus { leader, at: at.max(window.start).min(window.end) }))
}

/// The query's main Kafka metric. Leader counts are listed under every naming scheme, since a
/// second scheme may be a second cluster.
fn list_measured_metrics(query: &str, names: &[String]) -> Vec<String> {
    match promql::metric_names(query).into_iter().find(|metric| names.contains(metric)) {
        Some(metric) if has_leader_counts(&metric) => {
            names.iter().filter(|name| has_leader_counts(name)).cloned().collect()
        }
        metric => metric.into_iter().collect(),
    }
}
