//! Loads the evidence that the URL selects, and picks defaults for the rest.

use super::choices::{describe_counted, find_counted};
use super::disagreement::Disagreement;
use super::dumps::find_dependent_findings;
use super::history::ClusterHistory;
use super::kinds::{is_condition_signal, is_ranking_signal, shows_throttling};
use super::marks::{Annotation, to_marker};
use super::populations::PartitionSet;
use super::ranked::{RankedBrokers, SignalSnapshot};
use super::reading::{LeadershipReading, Snapshot, Topics};
use super::views::encode_query;
use super::{Loader, StallEvidence, is_active, is_close, stalls_in};
use analysis::framework::selection::{self, is_broker_info, query_of, step_of};
use charts::Marker;
use evidence::query::Query;
use evidence::reading::Series;
use evidence::time::{Micros, Window};
use kafka::throttling::list_periods;
use kafka::{Broker, KnownBrokers, PartitionChoice, Stall, Totals};
use ledger::id::EvidenceId;
use service_types::error::ApiError;
use service_types::records::{LeadershipParams, MissingMinute, NOTHING};

/// Without a history, stalls are searched this far around the selected time.
const STALL_SEARCH_SECS: i64 = 3_600;

/// How many readings with findings are checked for a different partition set.
const MAX_COMPARED_SETS: usize = 4;

/// Whether two totals differ by more than a tenth. Temporarily leaderless partitions can explain a
/// smaller difference.
pub(super) fn is_other_set(one: u64, other: u64) -> bool {
    one.abs_diff(other) > one.max(other) / 10
}

/// An exporter or a command may have been limited to some topics, which only its total shows.
fn warn_of_other_total(shown: &Snapshot, other: &Snapshot) -> Option<String> {
    let (own, theirs) = (shown.distribution.totals()?.led(), other.distribution.totals()?.led());
    (other.id != shown.id && is_other_set(own, theirs)).then(|| {
        format!("{} counts {theirs} partitions and not these {own}, so a difference need not be a move.", other.id)
    })
}

/// The selected evidence, parsed.
pub(super) struct ClusterAnalysis {
    pub params: LeadershipParams,
    /// The ledger sequence number at the time of selection.
    seq: u64,
    pub snapshot: Snapshot,
    /// The partitions that are counted. `None` if no choice describes them.
    pub choice: Option<PartitionChoice>,
    /// The words after "the partitions of". `None` for the whole cluster.
    pub population: Option<String>,
    /// Whether the chosen partitions were picked out of a reading that has more.
    pub is_filtered: bool,
    /// What the reading counts without the topic filter.
    pub partition_set: Option<PartitionSet>,
    /// Whether there is a history of the same partitions, which a chart can show beside the snapshot.
    pub has_lanes: bool,
    pub known: KnownBrokers,
    /// The evidence of `known`.
    pub names: Option<EvidenceId>,
    pub ranking: Option<RankedBrokers>,
    /// The default signal, which documents rank by.
    pub default_signal: Option<EvidenceId>,
    pub comparison: Option<Snapshot>,
    /// The reading's first complete time, if that is before the snapshot.
    pub start: Option<Snapshot>,
    pub history: Option<ClusterHistory>,
    /// Annotations within the history's window.
    pub marks: Vec<Annotation>,
    /// The same, for charts.
    pub markers: Vec<Marker>,
    /// The number of omitted annotations.
    pub omitted_marks: usize,
    /// Scrape health during the history, if recorded.
    pub scrapes: Option<(EvidenceId, Query, Vec<Series>)>,
    /// Broker stalls, if any evidence shows them.
    pub stalled: Option<StallEvidence>,
    throttling: Option<Throttling>,
    /// The evidence that lists the selected consumer group's topics.
    pub group: Option<EvidenceId>,
    /// Set if the requested time is not the one shown.
    pub missed: Option<MissingMinute>,
    /// Limitations of the comparison.
    pub remarks: Vec<String>,
    /// The closest time at which the total is known.
    pub nearest_complete: Option<Micros>,
    /// Whether the window continues past the time shown, without another complete time.
    pub ends_incomplete: bool,
    /// Why the time shown was chosen, unless it was requested or is the last complete one.
    pub time_reason: Option<String>,
    pub disagreements: Vec<Disagreement>,
}

/// The series of the brokers that throttled their clients.
struct Throttling {
    series: Vec<Series>,
    step_secs: u32,
}

impl ClusterAnalysis {
    /// The periods in which a broker throttled its clients.
    pub fn list_throttled(&self, broker: &Broker) -> Vec<Window> {
        let Some(Throttling { series, step_secs }) = &self.throttling else { return Vec::new() };
        list_periods(series, *step_secs, broker, &self.known)
    }

    /// `Partitions`, or such as `Partitions of the topic orders`.
    pub fn name_partitions(&self) -> String {
        match &self.population {
            Some(words) => format!("Partitions of {words}"),
            None => "Partitions".to_owned(),
        }
    }

    pub fn stalls(&self) -> &[Stall] {
        self.stalled.as_ref().map_or(&[], |stalled| &stalled.stalls)
    }

    /// The query string for a chart or table. It includes the sequence number, which excludes later
    /// events.
    pub(crate) fn build_query_string(&self, part: &[(&str, &str)]) -> String {
        encode_query(&self.params, self.seq, part)
    }
}

impl Loader<'_> {
    /// Loads what belongs with a reading and writes the defaults into `params`. Also returns a
    /// loader limited to the reading's cluster. Topics that the reading cannot count are dropped.
    pub(super) async fn analyze(
        &self,
        mut reading: LeadershipReading,
        mut params: LeadershipParams,
        readings: &[EvidenceId],
        now: Micros,
    ) -> Result<(ClusterAnalysis, Self), ApiError> {
        let asked = self.parse_time("minute", &params.at, now)?;
        let counted_at = asked.or(reading.window().map(|window| window.end)).unwrap_or(now);
        let partition_set = PartitionSet::take(self.state, &reading, counted_at);
        let choice = match PartitionChoice::parse(&params.topics) {
            Some(wanted) if self.narrow(&mut reading, &wanted).await => Some(wanted),
            _ => {
                params.topics.clear();
                find_counted(self.state, reading.id)
            }
        };
        let is_filtered = reading.kept.is_some();
        let group = reading.kept.as_ref().and_then(Topics::find_evidence);
        let at = reading.resolve_time(asked, &KnownBrokers::default()).ok_or(ApiError::Missing)?;
        let loader = self.limit_to_cluster(reading.id);
        let (reading, worst) = match asked {
            None => loader.find_worst_time(reading).await?,
            Some(_) => (reading, None),
        };
        let (at, time_reason) = worst
            .filter(|(worst, _)| *worst != at)
            .map_or((at, None), |(worst, reason)| (worst, Some(reason)));
        let ends_incomplete = asked.is_none()
            && time_reason.is_none()
            && reading.range.is_some_and(|(window, step)| at.plus_secs(step.into()) <= window.end);
        let missed = asked
            .filter(|asked| !is_close(*asked, at))
            .map(|asked| self.explain_missing_time(reading.id, (asked, at), readings));
        let mut remarks = self.list_caveats(&reading, group);
        let names = loader.list_closest(at, is_broker_info).first().copied();
        let known = match names {
            Some(id) => self
                .load_series(id)
                .await
                .map(|(_, series)| KnownBrokers::read(&series))
                .unwrap_or_default(),
            None => KnownBrokers::default(),
        };
        let snapshot = reading.snapshot(at, &known);
        if choice == Some(PartitionChoice::Cluster) {
            remarks.extend(loader.describe_other_partition_sets(readings, &snapshot).await);
        }
        let nearest_complete = reading.nearest_complete(at, &known);
        let first =
            reading.window().and_then(|window| reading.nearest_complete(window.start, &known));
        let start = first.filter(|first| *first < at).map(|first| reading.snapshot(first, &known));
        let Signals { default_signal, primary, signal, secondary } =
            self.load_signals(&loader, &params, at).await?;
        if let Some(id) = signal.filter(|_| primary.is_none()) {
            remarks.push(format!("{id} names no brokers, so nothing is ranked by it."));
        }
        let ranking = primary.map(|primary| {
            RankedBrokers::new(&snapshot.distribution, &known, at, primary, secondary)
        });
        let comparison =
            self.load_comparison(&reading, choice.as_ref(), &params, &known, now).await?;
        remarks.extend(comparison.as_ref().and_then(|other| warn_of_other_total(&snapshot, other)));
        let narrowing = choice.as_ref().filter(|choice| **choice != PartitionChoice::Cluster);
        let history_reading = match self.parse_choice(&params.over)? {
            EvidenceChoice::Disabled => None,
            EvidenceChoice::Explicit(id) if id != reading.id => {
                self.load_narrowed(id, narrowing).await
            }
            // A result can have a million samples, so the selected reading is reused.
            EvidenceChoice::Explicit(_) => Some(reading),
            EvidenceChoice::Default if reading.has_history() => Some(reading),
            EvidenceChoice::Default => loader.load_first_history(choice.as_ref(), readings).await,
        };
        let history_reading = history_reading.filter(LeadershipReading::has_history);
        let has_lanes = history_reading.as_ref().is_some_and(|history| {
            history.id == snapshot.id || narrowing.is_some() || {
                let both = partition_set.zip(PartitionSet::take(self.state, history, at));
                both.is_some_and(|(own, past)| own.counts_same(&past, self.state))
            }
        });
        let around = Window {
            start: at.plus_secs(-STALL_SEARCH_SECS),
            end: at.plus_secs(STALL_SEARCH_SECS),
        };
        let window = history_reading.as_ref().and_then(LeadershipReading::window);
        let stalled = stalls_in(self.store, &loader.other_clusters, window.unwrap_or(around)).await;
        let throttling = loader.load_throttling(at, window.unwrap_or(around)).await;
        let scrapes = match window {
            Some(window) => loader.load_scrapes(window).await,
            None => None,
        };
        let history = match history_reading {
            Some(history_reading) => {
                let (known, stalls) = (
                    known.clone(),
                    stalled.as_ref().map_or_else(Vec::new, |stalled| stalled.stalls.clone()),
                );
                // It may count thousands of partitions at hundreds of times.
                Some(
                    self.store
                        .compute(move || ClusterHistory::new(&history_reading, &known, &stalls))
                        .await?,
                )
            }
            None => None,
        };
        let (marks, omitted_marks) = match window {
            Some(window) => loader.list_marks(window).await,
            None => Default::default(),
        };
        params.of = snapshot.id.to_string();
        params.at = at.rfc3339();
        let history_id = history.as_ref().map(|history| history.id);
        for (field, id) in [(&mut params.signal, signal), (&mut params.over, history_id)] {
            if *field != NOTHING {
                *field = id.map_or_else(String::new, |id| id.to_string());
            }
        }
        (params.with, params.then) = comparison
            .as_ref()
            .map_or_else(Default::default, |other| (other.id.to_string(), other.at.rfc3339()));
        let seq = self.state.seq;
        let analysis = ClusterAnalysis {
            params,
            seq,
            snapshot,
            population: describe_counted(choice.as_ref()),
            choice,
            is_filtered,
            partition_set,
            has_lanes,
            known,
            names,
            ranking,
            default_signal,
            comparison,
            start,
            history,
            markers: marks.iter().map(|mark| to_marker(self.state, mark)).collect(),
            marks,
            omitted_marks,
            scrapes,
            stalled,
            throttling,
            group,
            missed,
            remarks,
            nearest_complete,
            ends_incomplete,
            time_reason,
            disagreements: Vec::new(),
        };
        Ok((analysis, loader))
    }

    /// With a choice, `None` unless the reading counts it.
    async fn load_narrowed(
        &self,
        id: EvidenceId,
        choice: Option<&PartitionChoice>,
    ) -> Option<LeadershipReading> {
        let mut reading = self.load_reading(id).await?;
        let Some(choice) = choice else { return Some(reading) };
        self.narrow(&mut reading, choice).await.then_some(reading)
    }

    /// The first of `readings` that counts the same partitions over time.
    async fn load_first_history(
        &self,
        choice: Option<&PartitionChoice>,
        readings: &[EvidenceId],
    ) -> Option<LeadershipReading> {
        let choice = choice?;
        let is_candidate = |id: &EvidenceId| {
            !self.other_clusters.contains(id)
                && self.state.find_run(*id).is_some_and(|run| run.query.ask.is_range())
        };
        let candidates: Vec<EvidenceId> = readings.iter().copied().filter(is_candidate).collect();
        for id in self.list_readings_of(choice, &candidates).await {
            let reading = self.load_narrowed(id, Some(choice)).await;
            if let Some(history) = reading.filter(LeadershipReading::has_history) {
                return Some(history);
            }
        }
        None
    }

    /// The newest evidence that covers the time shown, or else the closest within the window.
    async fn load_throttling(&self, at: Micros, window: Window) -> Option<Throttling> {
        let covers_time = |id: &&EvidenceId| {
            let run = self.state.find_run(**id);
            run.is_some_and(|run| (run.query.window.start..=run.query.window.end).contains(&at))
        };
        let closest = self.list_closest(at, shows_throttling);
        let id = *closest.iter().rfind(covers_time).or(closest.first())?;
        let (query, series) = self.load_series(id).await?;
        let step_secs = step_of(&query).filter(|_| query.window.overlaps(window))?;
        Some(Throttling { series, step_secs })
    }

    /// Explains that the time shown differs from the one requested.
    fn explain_missing_time(
        &self,
        of: EvidenceId,
        (asked, shown): (Micros, Micros),
        readings: &[EvidenceId],
    ) -> MissingMinute {
        let covers_time = |id: &&EvidenceId| {
            let window = self
                .state
                .evidence
                .get(*id)
                .and_then(|record| query_of(record))
                .map(|(query, _)| query.window);
            **id != of && window.is_some_and(|window| window.start < asked && asked < window.end)
        };
        MissingMinute { of, asked, shown, other: readings.iter().find(covers_time).copied() }
    }

    /// Caveats about the partition counts.
    fn list_caveats(&self, reading: &LeadershipReading, group: Option<EvidenceId>) -> Vec<String> {
        let id = reading.id;
        let mut caveats = Vec::new();
        if !is_active(self.state, id) {
            caveats.push(format!("{id} was retracted."));
        }
        if !reading.omitted.is_empty() {
            caveats.push(format!(
                "{id} is incomplete: {}. Brokers may lead more partitions than it counts.",
                reading.omitted
            ));
        }
        caveats
            .extend(group.map(|group| format!("The group's topics are those that {group} names.")));
        caveats
    }

    /// Loads the ranking signals at a time. `loader` is limited to the reading's cluster.
    async fn load_signals(
        &self,
        loader: &Self,
        params: &LeadershipParams,
        at: Micros,
    ) -> Result<Signals, ApiError> {
        let default_snapshot = match loader.load_closest_signal(at, is_ranking_signal, 3).await {
            Some(signal) if is_close(signal.at, at) => Some(signal),
            // Few brokers answer during an incident, and those that do still count.
            distant => loader
                .load_closest_signal(at, is_ranking_signal, 1)
                .await
                .filter(|signal| is_close(signal.at, at))
                .or(distant),
        };
        let default_signal = default_snapshot.as_ref().map(|primary| primary.id);
        let signal = self.parse_choice(&params.signal)?;
        let primary = match signal {
            EvidenceChoice::Default => default_snapshot,
            EvidenceChoice::Disabled => None,
            EvidenceChoice::Explicit(id) if default_signal == Some(id) => default_snapshot,
            EvidenceChoice::Explicit(id) => match self.load_signal(id, at).await {
                // A link may still name the signal of another time.
                Some(loaded) if !is_close(loaded.at, at) => default_snapshot.or(Some(loaded)),
                loaded => loaded,
            },
        };
        let signal = primary.as_ref().map(|primary| primary.id).or(signal.id());
        let secondary = loader.load_closest_signal(at, is_condition_signal, 1).await;
        // Values from another time do not apply.
        let secondary =
            secondary.filter(|loaded| Some(loaded.id) != signal && is_close(loaded.at, at));
        Ok(Signals { default_signal, primary, signal, secondary })
    }

    /// The snapshot to compare with, selected by time or by evidence; `None` if neither is set.
    /// Fails if that evidence counts other partitions.
    async fn load_comparison(
        &self,
        reading: &LeadershipReading,
        choice: Option<&PartitionChoice>,
        params: &LeadershipParams,
        known: &KnownBrokers,
        now: Micros,
    ) -> Result<Option<Snapshot>, ApiError> {
        let (other_id, other_time) =
            (parse_id(&params.with)?, self.parse_time("then", &params.then, now)?);
        if other_id.is_none() && other_time.is_none() {
            return Ok(None);
        }
        let snapshot = |reading: &LeadershipReading| {
            Some(reading.snapshot(reading.resolve_time(other_time, known)?, known))
        };
        let Some(id) = other_id.filter(|id| *id != reading.id) else {
            return Ok(snapshot(reading));
        };
        let other = self.load_narrowed(id, choice).await.ok_or_else(|| {
            let reason = format!("{id} does not count the same partitions as {}", reading.id);
            invalid_parameter("the comparison", &reason)
        })?;
        Ok(snapshot(&other))
    }

    /// Findings based on a different set of partitions, which may validly rank the brokers
    /// differently.
    async fn describe_other_partition_sets(
        &self,
        readings: &[EvidenceId],
        snapshot: &Snapshot,
    ) -> Vec<String> {
        let mut remarks = Vec::new();
        let Some(total) = snapshot.distribution.totals().map(Totals::led) else { return remarks };
        let others =
            readings.iter().filter(|id| **id != snapshot.id && !self.other_clusters.contains(id));
        let found = others
            .filter_map(|id| Some((id, *find_dependent_findings(self.state, &[*id]).first()?)));
        for (id, finding) in found.take(MAX_COMPARED_SETS) {
            let Some(reading) = self.load_reading(*id).await else { continue };
            let Some(at) = reading.nearest(snapshot.at) else { continue };
            let other_total =
                reading.distribution(at, &KnownBrokers::default()).totals().map(Totals::led);
            if let Some(other_total) =
                other_total.filter(|other_total| is_other_set(total, *other_total))
            {
                remarks
                    .push(format!("{finding} rests on {id}, which counts {other_total} partitions and not these {total}: the order may differ."));
            }
        }
        remarks
    }

    /// Resolves a URL parameter. Retracted evidence falls back to the default.
    fn parse_choice(&self, field: &str) -> Result<EvidenceChoice, ApiError> {
        if field == NOTHING {
            return Ok(EvidenceChoice::Disabled);
        }
        Ok(parse_id(field)?
            .filter(|id| is_active(self.state, *id))
            .map_or(EvidenceChoice::Default, EvidenceChoice::Explicit))
    }
}

/// The metrics used to rank and assess brokers.
struct Signals {
    /// The default ranking signal.
    default_signal: Option<EvidenceId>,
    primary: Option<SignalSnapshot>,
    /// The evidence behind `primary`, or a selection that names no brokers.
    signal: Option<EvidenceId>,
    secondary: Option<SignalSnapshot>,
}

/// An optional evidence selection.
#[derive(Clone, Copy)]
enum EvidenceChoice {
    /// Use the default.
    Default,
    Disabled,
    Explicit(EvidenceId),
}

impl EvidenceChoice {
    fn id(self) -> Option<EvidenceId> {
        if let Self::Explicit(id) = self { Some(id) } else { None }
    }
}

pub(super) fn parse_id(text: &str) -> Result<Option<EvidenceId>, ApiError> {
    selection::parse_evidence_id(text, "leadership")
}

pub(super) fn invalid_parameter(parameter: &str, reason: &str) -> ApiError {
    selection::invalid_parameter(parameter, "leadership", reason)
}
