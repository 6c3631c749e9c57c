//! Loads the evidence that the URL selects, and picks defaults for the rest.

use super::disagreement::Disagreement;
use super::dumps::find_dependent_findings;
use super::history::ClusterHistory;
use super::kinds::{is_condition_signal, is_ranking_signal};
use super::marks::{Annotation, to_marker};
use super::populations::PartitionSet;
use super::ranked::{RankedBrokers, SignalSnapshot};
use super::reading::{LeadershipReading, Snapshot, Topics};
use super::views::encode_query;
use super::{Loader, MIN_HISTORY_SAMPLES, StallEvidence, is_active, is_close, stalls_in};
use analysis::framework::selection::{self, is_broker_info, query_of};
use charts::Marker;
use evidence::query::Query;
use evidence::reading::Series;
use evidence::time::{Micros, Window};
use kafka::{KnownBrokers, Stall, Totals};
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

/// The selected evidence, parsed.
pub(super) struct ClusterAnalysis {
    pub params: LeadershipParams,
    /// The ledger sequence number at the time of selection.
    seq: u64,
    pub snapshot: Snapshot,
    /// Whether the reading names topics, so that a topic filter applies.
    pub has_topics: bool,
    /// What the reading counts without the topic filter.
    pub partition_set: Option<PartitionSet>,
    /// Whether there is a history of the same partitions, which a chart can show beside the snapshot.
    pub has_lanes: bool,
    pub known: KnownBrokers,
    pub ranking: Option<RankedBrokers>,
    /// The default signal, which documents rank by.
    pub default_signal: Option<EvidenceId>,
    pub comparison: Option<Snapshot>,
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

impl ClusterAnalysis {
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
    /// loader limited to the reading's cluster.
    pub(super) async fn analyze(
        &self,
        reading: LeadershipReading,
        mut params: LeadershipParams,
        readings: &[EvidenceId],
        now: Micros,
    ) -> Result<(ClusterAnalysis, Self), ApiError> {
        let (topics, group) = self.resolve_topics(&params.topics).await?;
        let asked = self.parse_time("minute", &params.at, now)?;
        let counted_at = asked.or(reading.window().map(|window| window.end)).unwrap_or(now);
        let partition_set = PartitionSet::take(self.state, &reading, counted_at);
        let reading = reading.filter_topics(&topics);
        let has_topics = reading.has_topics();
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
        let mut remarks = self.list_caveats(&reading, params.topics.trim(), group);
        let names = match self.parse_choice(&params.names)? {
            EvidenceChoice::Default => loader.list_closest(at, is_broker_info).first().copied(),
            EvidenceChoice::Disabled => None,
            EvidenceChoice::Explicit(id) => Some(id),
        };
        let known = match names {
            Some(id) => self
                .load_series(id)
                .await
                .map(|(_, series)| KnownBrokers::read(&series))
                .unwrap_or_default(),
            None => KnownBrokers::default(),
        };
        let mut snapshot = reading.snapshot(at, &known);
        remarks.extend(loader.describe_other_partition_sets(readings, &snapshot, &topics).await);
        let nearest_complete = reading.nearest_complete(at, &known);
        let unmatched = snapshot.distribution.assign_groups(&params.groups);
        if !unmatched.is_empty() {
            remarks.push(format!(
                "No broker is called {}: its rack or node is left out.",
                unmatched.join(", ")
            ));
        }
        let Signals { default_signal, primary, signal, secondary, secondary_choice } =
            self.load_signals(&loader, &params, at).await?;
        if let Some(id) = signal.filter(|_| primary.is_none()) {
            remarks.push(format!("{id} names no brokers, so nothing is ranked by it."));
        }
        let ranking = primary.map(|primary| {
            RankedBrokers::new(&snapshot.distribution, &known, at, primary, secondary)
        });
        let comparison = self.load_comparison(&reading, &topics, &params, &known, now).await?;
        snapshot.partitions = comparison.as_ref().and_then(|_| reading.partitions(at));
        // A result can have a million samples, so reuse the selected reading if it is also the
        // history.
        let history_reading = match self.parse_choice(&params.over)? {
            EvidenceChoice::Default => loader.load_first_history(readings, reading).await,
            EvidenceChoice::Disabled => None,
            EvidenceChoice::Explicit(id) if id == reading.id => Some(reading),
            EvidenceChoice::Explicit(id) => self.load_reading(id).await,
        };
        let history_reading = history_reading
            .filter(|history_reading| history_reading.times().len() >= MIN_HISTORY_SAMPLES);
        let has_lanes = history_reading.as_ref().is_some_and(|history| {
            history.id == snapshot.id || {
                let is_filtered_alike =
                    matches!(topics, Topics::All) || history.has_topics() == has_topics;
                let both = partition_set.zip(PartitionSet::take(self.state, history, at));
                is_filtered_alike
                    && both.is_some_and(|(own, past)| own.counts_same(&past, self.state))
            }
        });
        let history_reading = history_reading.map(|history| history.filter_topics(&topics));
        let around = Window {
            start: at.plus_secs(-STALL_SEARCH_SECS),
            end: at.plus_secs(STALL_SEARCH_SECS),
        };
        let window = history_reading.as_ref().and_then(LeadershipReading::window);
        let stalled = stalls_in(self.store, &loader.other_clusters, window.unwrap_or(around)).await;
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
        for (field, id) in [
            (&mut params.signal, signal),
            (&mut params.beside, secondary_choice),
            (&mut params.names, names),
            (&mut params.over, history_id),
        ] {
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
            has_topics,
            partition_set,
            has_lanes,
            known,
            ranking,
            default_signal,
            comparison,
            history,
            markers: marks.iter().map(|mark| to_marker(self.state, mark)).collect(),
            marks,
            omitted_marks,
            scrapes,
            stalled,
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
    fn list_caveats(
        &self,
        reading: &LeadershipReading,
        topics: &str,
        group: Option<EvidenceId>,
    ) -> Vec<String> {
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
        if !topics.is_empty() && !reading.has_topics() {
            caveats.push(format!(
                "{id} counts all topics together. To see only some, query those topics."
            ));
        } else if let Some(group) = group {
            caveats.push(format!(
                "Only the topics that consumer {} reads, by {group}.",
                topics.replacen(':', " ", 1)
            ));
        }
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
                // The form still holds the signal of the previously selected time.
                Some(loaded) if !is_close(loaded.at, at) => default_snapshot.or(Some(loaded)),
                loaded => loaded,
            },
        };
        let signal = primary.as_ref().map(|primary| primary.id).or(signal.id());
        let secondary_choice = self.parse_choice(&params.beside)?;
        let secondary = match secondary_choice {
            EvidenceChoice::Default => loader.load_closest_signal(at, is_condition_signal, 1).await,
            EvidenceChoice::Disabled => None,
            EvidenceChoice::Explicit(id) => self.load_signal(id, at).await,
        }
        // Values from another time do not apply.
        .filter(|loaded| Some(loaded.id) != signal && is_close(loaded.at, at));
        let secondary_choice =
            secondary.as_ref().map(|secondary| secondary.id).or(secondary_choice.id());
        Ok(Signals { default_signal, primary, signal, secondary, secondary_choice })
    }

    /// The snapshot to compare with, selected by time or by evidence; `None` if neither is set.
    async fn load_comparison(
        &self,
        reading: &LeadershipReading,
        topics: &Topics,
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
            let at = reading.resolve_time(other_time, known)?;
            Some(Snapshot { partitions: reading.partitions(at), ..reading.snapshot(at, known) })
        };
        Ok(match other_id.filter(|id| *id != reading.id) {
            Some(id) => {
                self.load_reading(id).await.and_then(|other| snapshot(&other.filter_topics(topics)))
            }
            None => snapshot(reading),
        })
    }

    /// Findings based on a different set of partitions, which may validly rank the brokers
    /// differently.
    async fn describe_other_partition_sets(
        &self,
        readings: &[EvidenceId],
        snapshot: &Snapshot,
        topics: &Topics,
    ) -> Vec<String> {
        let mut remarks = Vec::new();
        let Some(total) = snapshot.distribution.totals().map(Totals::led) else { return remarks };
        let others =
            readings.iter().filter(|id| **id != snapshot.id && !self.other_clusters.contains(id));
        let found = others
            .filter_map(|id| Some((id, *find_dependent_findings(self.state, &[*id]).first()?)));
        for (id, finding) in found.take(MAX_COMPARED_SETS) {
            let Some(reading) =
                self.load_reading(*id).await.map(|reading| reading.filter_topics(topics))
            else {
                continue;
            };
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
    /// The evidence behind `secondary`, or a selection that could not be used.
    secondary_choice: Option<EvidenceId>,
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
