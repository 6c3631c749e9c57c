//! Loads the evidence that the URL selects, and picks defaults for the rest.

use super::super::failed;
use super::super::selection::{self, query_of};
use super::disagreement::Disagreement;
use super::dumps::findings_on;
use super::history::History;
use super::kinds::{is_names, judges, ranks};
use super::marks::Marked;
use super::ranked::{PerBroker, Ranked};
use super::reading::{LeadershipReading, Snapshot, Topics};
use super::views::query_text;
use super::{HISTORY, Loader, Stalled, is_active, is_close, stalls_in};
use api::error::ApiError;
use api::records::{LeadershipParams, MissingMinute, NOTHING};
use evidence::kafka::{KnownBrokers, Stall, Totals};
use evidence::query::Query;
use evidence::reading::Series;
use evidence::time::{Micros, Window, parse_timestamp};
use ledger::id::EvidenceId;

/// Without a history, stalls are searched this far around the selected time.
const AROUND_SECS: i64 = 3_600;

/// How many readings with findings are checked for a different partition set.
const MAX_COMPARED_SETS: usize = 4;

/// Whether two totals differ by more than a tenth. Temporarily leaderless partitions can explain a
/// smaller difference.
fn is_other_set(one: u64, other: u64) -> bool {
    one.abs_diff(other) > one.max(other) / 10
}

/// The selected evidence, parsed.
pub(super) struct Chosen {
    pub ask: LeadershipParams,
    /// The ledger sequence number at the time of selection.
    seq: u64,
    pub of: Snapshot,
    pub known: KnownBrokers,
    pub ranking: Option<Ranked>,
    /// The default signal, which documents rank by.
    pub usual: Option<EvidenceId>,
    pub with: Option<Snapshot>,
    pub history: Option<History>,
    /// Annotations within the history's window.
    pub marks: Vec<Marked>,
    /// The number of omitted annotations.
    pub unmarked: usize,
    /// Scrape health during the history, if recorded.
    pub scrapes: Option<(EvidenceId, Query, Vec<Series>)>,
    /// Broker stalls, if any evidence shows them.
    pub stalled: Option<Stalled>,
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
    pub disagreements: Vec<Disagreement>,
}

impl Chosen {
    pub fn stalls(&self) -> &[Stall] {
        self.stalled.as_ref().map_or(&[], |stalled| &stalled.stalls)
    }

    /// The query string for a chart or table. It includes the sequence number, which excludes later
    /// events.
    pub fn address(&self, part: &[(&str, &str)]) -> String {
        query_text(&self.ask, self.seq, part)
    }
}

impl Loader<'_> {
    /// Loads what belongs with a reading and writes the defaults into `ask`. Also returns a loader
    /// limited to the reading's cluster.
    pub(super) async fn choose(
        &self,
        reading: LeadershipReading,
        mut ask: LeadershipParams,
        readings: &[EvidenceId],
        now: Micros,
    ) -> Result<(Chosen, Self), ApiError> {
        let (topics, group) = self.topics(&ask.topics).await?;
        let reading = reading.filter_topics(&topics);
        let asked = parse_time(&ask.at, now)?;
        let at = reading.resolve_time(asked, &KnownBrokers::default()).ok_or(ApiError::Missing)?;
        let ends_incomplete = asked.is_none()
            && reading.range.is_some_and(|(window, step)| at.plus_secs(step.into()) <= window.end);
        let missed = asked
            .filter(|asked| !is_close(*asked, at))
            .map(|asked| self.missed(reading.id, (asked, at), readings));
        let mut remarks = self.limits(&reading, ask.topics.trim(), group);
        let loader = self.beside(reading.id);
        let names = match self.pick(&ask.names)? {
            Pick::Any => loader.closest(at, is_names).first().copied(),
            Pick::Nothing => None,
            Pick::One(id) => Some(id),
        };
        let known = match names {
            Some(id) => self
                .series(id)
                .await
                .map(|(_, series)| KnownBrokers::read(&series))
                .unwrap_or_default(),
            None => KnownBrokers::default(),
        };
        let mut of = reading.snapshot(at, &known);
        remarks.extend(loader.describe_other_partition_sets(readings, &of, &topics).await);
        let nearest_complete = reading.nearest_complete(at, &known);
        let unmatched = of.distribution.assign_groups(&ask.groups);
        if !unmatched.is_empty() {
            remarks.push(format!(
                "No broker is called {}: its rack or node is left out.",
                unmatched.join(", ")
            ));
        }
        let Signals { usual, by, signal, second, beside } = self.signals(&loader, &ask, at).await?;
        if let Some(id) = signal.filter(|_| by.is_none()) {
            remarks.push(format!("{id} names no brokers, so nothing is ranked by it."));
        }
        let ranking = by.map(|by| Ranked::new(&of.distribution, &known, at, by, second));
        let with = self.compared(&reading, &topics, &ask, &known, now).await?;
        of.partitions = with.as_ref().and_then(|_| reading.partitions(at));
        // A result can have a million samples, so reuse the selected reading if it is also the
        // history.
        let over = match self.pick(&ask.over)? {
            Pick::Any => loader.first_history(readings, reading).await,
            Pick::Nothing => None,
            Pick::One(id) if id == reading.id => Some(reading),
            Pick::One(id) => self.load_reading(id).await,
        };
        let over = over
            .filter(|over| over.times().len() >= HISTORY)
            .map(|over| over.filter_topics(&topics));
        let around = Window { start: at.plus_secs(-AROUND_SECS), end: at.plus_secs(AROUND_SECS) };
        let window = over.as_ref().and_then(LeadershipReading::window);
        let stalled = stalls_in(
            self.bodies,
            self.ledger,
            self.state,
            &loader.apart,
            window.unwrap_or(around),
        )
        .await;
        let scrapes = match window {
            Some(window) => loader.scrapes(window).await,
            None => None,
        };
        let history = match over {
            Some(over) => {
                let (known, stalls) = (
                    known.clone(),
                    stalled.as_ref().map_or_else(Vec::new, |stalled| stalled.stalls.clone()),
                );
                // It may count thousands of partitions at hundreds of times.
                Some(
                    tokio::task::spawn_blocking(move || History::of(&over, &known, &stalls))
                        .await
                        .map_err(failed)?,
                )
            }
            None => None,
        };
        let (marks, unmarked) = match window {
            Some(window) => loader.marks(window).await,
            None => Default::default(),
        };
        ask.of = of.id.to_string();
        ask.at = at.rfc3339();
        let over = history.as_ref().map(|history| history.id);
        for (field, id) in [
            (&mut ask.signal, signal),
            (&mut ask.beside, beside),
            (&mut ask.names, names),
            (&mut ask.over, over),
        ] {
            if *field != NOTHING {
                *field = id.map_or_else(String::new, |id| id.to_string());
            }
        }
        (ask.with, ask.then) = with
            .as_ref()
            .map_or_else(Default::default, |with| (with.id.to_string(), with.at.rfc3339()));
        let seq = self.state.seq;
        let chosen = Chosen {
            ask,
            seq,
            of,
            known,
            ranking,
            usual,
            with,
            history,
            marks,
            unmarked,
            scrapes,
            stalled,
            group,
            missed,
            remarks,
            nearest_complete,
            ends_incomplete,
            disagreements: Vec::new(),
        };
        Ok((chosen, loader))
    }

    /// Explains that the time shown differs from the one requested.
    fn missed(
        &self,
        of: EvidenceId,
        (asked, shown): (Micros, Micros),
        readings: &[EvidenceId],
    ) -> MissingMinute {
        let has_it = |id: &&EvidenceId| {
            let window = self
                .state
                .evidence
                .get(*id)
                .and_then(|record| query_of(record))
                .map(|(query, _)| query.window);
            **id != of && window.is_some_and(|window| window.start < asked && asked < window.end)
        };
        MissingMinute { of, asked, shown, other: readings.iter().find(has_it).copied() }
    }

    /// Caveats about the partition counts.
    fn limits(
        &self,
        reading: &LeadershipReading,
        topics: &str,
        group: Option<EvidenceId>,
    ) -> Vec<String> {
        let id = reading.id;
        let mut limits = Vec::new();
        if !is_active(self.state, id) {
            limits.push(format!("{id} was retracted."));
        }
        if !reading.left_out.is_empty() {
            limits.push(format!(
                "{id} is incomplete: {}. Brokers may lead more partitions than it counts.",
                reading.left_out
            ));
        }
        if !topics.is_empty() && !reading.has_topics() {
            limits.push(format!(
                "{id} counts all topics together. To see only some, take a reading of those topics."
            ));
        } else if let Some(group) = group {
            limits.push(format!(
                "Only the topics that consumer {} reads, by {group}.",
                topics.replacen(':', " ", 1)
            ));
        }
        limits
    }

    /// Loads the ranking signals at a time. `loader` is limited to the reading's cluster.
    async fn signals(
        &self,
        loader: &Self,
        ask: &LeadershipParams,
        at: Micros,
    ) -> Result<Signals, ApiError> {
        let by_default = match loader.closest_signal(at, ranks, 3).await {
            Some(signal) if is_close(signal.at, at) => Some(signal),
            // Few brokers answer during an incident, and those that do still count.
            distant => loader
                .closest_signal(at, ranks, 1)
                .await
                .filter(|signal| is_close(signal.at, at))
                .or(distant),
        };
        let usual = by_default.as_ref().map(|by| by.id);
        let signal = self.pick(&ask.signal)?;
        let by = match signal {
            Pick::Any => by_default,
            Pick::Nothing => None,
            Pick::One(id) if usual == Some(id) => by_default,
            Pick::One(id) => match self.per_broker(id, at).await {
                // The form still holds the signal of the previously selected time.
                Some(read) if !is_close(read.at, at) => by_default.or(Some(read)),
                read => read,
            },
        };
        let signal = by.as_ref().map(|by| by.id).or(signal.id());
        let beside = self.pick(&ask.beside)?;
        let second = match beside {
            Pick::Any => loader.closest_signal(at, judges, 1).await,
            Pick::Nothing => None,
            Pick::One(id) => self.per_broker(id, at).await,
        }
        // Values from another time do not apply.
        .filter(|read| Some(read.id) != signal && is_close(read.at, at));
        let beside = second.as_ref().map(|second| second.id).or(beside.id());
        Ok(Signals { usual, by, signal, second, beside })
    }

    /// The snapshot to compare with, selected by time or by evidence; `None` if neither is set.
    async fn compared(
        &self,
        reading: &LeadershipReading,
        topics: &Topics,
        ask: &LeadershipParams,
        known: &KnownBrokers,
        now: Micros,
    ) -> Result<Option<Snapshot>, ApiError> {
        let (with, then) = (parse_id(&ask.with)?, parse_time(&ask.then, now)?);
        if with.is_none() && then.is_none() {
            return Ok(None);
        }
        let snapshot = |reading: &LeadershipReading| {
            let at = reading.resolve_time(then, known)?;
            Some(Snapshot { partitions: reading.partitions(at), ..reading.snapshot(at, known) })
        };
        Ok(match with.filter(|id| *id != reading.id) {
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
        of: &Snapshot,
        topics: &Topics,
    ) -> Vec<String> {
        let mut remarks = Vec::new();
        let Some(here) = of.distribution.totals().map(Totals::led) else { return remarks };
        let others = readings.iter().filter(|id| **id != of.id && !self.apart.contains(id));
        let found = others.filter_map(|id| Some((id, *findings_on(self.state, &[*id]).first()?)));
        for (id, finding) in found.take(MAX_COMPARED_SETS) {
            let Some(reading) =
                self.load_reading(*id).await.map(|reading| reading.filter_topics(topics))
            else {
                continue;
            };
            let Some(at) = reading.nearest(of.at) else { continue };
            let there =
                reading.distribution(at, &KnownBrokers::default()).totals().map(Totals::led);
            if let Some(there) = there.filter(|there| is_other_set(here, *there)) {
                remarks
                    .push(format!("{finding} rests on {id}, which counts {there} partitions and not these {here}: the order may differ."));
            }
        }
        remarks
    }

    /// Resolves a URL parameter. Retracted evidence falls back to the default.
    fn pick(&self, field: &str) -> Result<Pick, ApiError> {
        if field == NOTHING {
            return Ok(Pick::Nothing);
        }
        Ok(parse_id(field)?.filter(|id| is_active(self.state, *id)).map_or(Pick::Any, Pick::One))
    }
}

/// The metrics used to rank and assess brokers.
struct Signals {
    /// The default ranking signal.
    usual: Option<EvidenceId>,
    by: Option<PerBroker>,
    /// The evidence behind `by`, or a selection that names no brokers.
    signal: Option<EvidenceId>,
    second: Option<PerBroker>,
    /// The evidence behind `second`, or a selection that could not be used.
    beside: Option<EvidenceId>,
}

/// An optional evidence selection.
#[derive(Clone, Copy)]
enum Pick {
    /// Use the default.
    Any,
    Nothing,
    One(EvidenceId),
}

impl Pick {
    fn id(self) -> Option<EvidenceId> {
        if let Self::One(id) = self { Some(id) } else { None }
    }
}

pub(super) fn parse_id(text: &str) -> Result<Option<EvidenceId>, ApiError> {
    selection::parse_evidence_id(text, "leadership")
}

pub(super) fn parse_time(text: &str, now: Micros) -> Result<Option<Micros>, ApiError> {
    match text.trim() {
        "" => Ok(None),
        text => parse_timestamp(text, now)
            .map(Some)
            .map_err(|error| invalid_parameter("the time", &error.to_string())),
    }
}

pub(super) fn invalid_parameter(what: &str, why: &str) -> ApiError {
    selection::invalid_parameter(what, "leadership", why)
}
