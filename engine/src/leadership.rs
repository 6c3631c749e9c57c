//! The Leadership page. It selects and loads recorded evidence for the analyses in
//! [`evidence::kafka`], and queries no source.

mod chart;
mod analysis;
mod disagreement;
mod dumps;
mod fallback;
mod groups;
mod headline;
mod history;
mod kinds;
mod marks;
mod ranked;
mod reading;
mod sections;
mod take;
#[cfg(test)]
mod tests;
mod views;

pub(super) use self::chart::ranking_option;
pub(super) use self::dumps::dumps_near;
use self::dumps::findings_on;
use self::kinds::{
    counts_leaderless, is_names, is_scrapes, is_signal, is_text, lacks_followers, shows_stalls,
};
use self::ranked::PerBroker;
use self::reading::LeadershipReading;
use self::views::View;
pub(super) use self::views::Views;
use super::charts::parse_evidence;
use super::clusters::find_other_clusters;
use super::results::step_of;
use super::selection::{format_label, query_of, series_of};
use api::error::ApiError;
use api::records::{Choice, LeadershipPage, LeadershipParams, LeadershipSection};
use evidence::kafka::{
    Conditions, KnownBrokers, Leadership, Listing, Missing, Row, Signal, Stall, join, largest,
    origin_of, stalls, worst_per_broker,
};
use evidence::number::Number;
use evidence::query::{Ask, Query};
use evidence::reading::Series;
use evidence::time::{Micros, Window};
use ledger::id::{AnyId, EvidenceId, LedgerId};
use ledger::state::{Evidence, EvidenceKind, State};
use std::collections::BTreeSet;
use std::sync::Arc;
use store::blobs::BlobStore;

/// How many of the newest pasted texts are checked for tool output.
const MAX_PASTES: usize = 20;
/// How many signals are tried in search of one with broker labels.
const MAX_SIGNALS_TRIED: usize = 8;
/// Readings this close together count as simultaneous: numbers of different times are not
/// compared.
const CLOSE_SECS: i64 = 300;
/// The fewest timestamps that make a history.
const HISTORY: usize = 3;
/// Tables are truncated on the page, but not in CSV downloads.
const ROWS: usize = 100;

/// Builds the page and the data behind its charts and tables. The page reports the defaults it
/// used.
async fn page(
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
    state: &State,
    ask: LeadershipParams,
    now: Micros,
) -> Result<(LeadershipPage, Option<View>), ApiError> {
    let loader = Loader::new(bodies, ledger, state);
    let readings = loader.readings().await;
    let typed = ask.clone();
    let ((view, mut sentences), unread) = match loader.view(ask, &readings, now).await {
        Err(refused @ ApiError::Refused { .. }) => {
            (loader.view(LeadershipParams::default(), &readings, now).await?, Some(refused))
        }
        view => (view?, None),
    };
    let dumps = match &view {
        Some(view) => dumps_near(bodies, ledger, state, view.chosen.of.at, None).await,
        None => Vec::new(),
    };
    let shown_by = findings_on(state, &dumps);
    let choice = |record: &Arc<Evidence>| Choice { id: record.id, words: format_label(record) };
    let pick = |wanted: fn(&Evidence) -> bool| -> Vec<Choice> {
        state
            .evidence
            .values()
            .rev()
            .filter(|one| is_active(state, one.id) && wanted(one))
            .map(choice)
            .collect()
    };
    let (signals, names) = (pick(is_signal), pick(is_names));
    let readings: Vec<Choice> =
        readings.iter().filter_map(|id| state.evidence.get(id)).map(choice).collect();
    let shown = |sheet: &LeadershipSection| {
        let mut sheet = sheet.clone();
        if let Some(table) = &mut sheet.table {
            table.rows.truncate(ROWS);
        }
        sheet
    };
    let sheets: Vec<LeadershipSection> =
        view.iter().flat_map(|view| &view.sheets).map(shown).collect();
    let cited = sheets.iter().flat_map(|sheet| &sheet.cites);
    let offered = readings.iter().map(|choice| &choice.id);
    let marked = sheets.iter().flat_map(|sheet| &sheet.marked).map(|(id, ..)| *id);
    let chosen = view.as_ref().map(|view| &view.chosen);
    let ended_with =
        chosen.map(|chosen| headline::ended_with(state, chosen.stalls())).unwrap_or_default();
    let evidence = cited.chain(offered).chain(&dumps).map(|id| AnyId::from(*id));
    let ids: BTreeSet<AnyId> =
        evidence.chain(marked).chain(shown_by.iter().chain(&ended_with).copied()).collect();
    let chips =
        ids.into_iter().filter_map(|id| Some((id, ledger::view::chip::chip(state, id)?))).collect();
    let stream = chosen
        .and_then(|chosen| state.evidence.get(&chosen.of.id))
        .map(|record| record.stream.clone());
    sentences.extend(chosen.into_iter().flat_map(headline::summarize));
    let (said, advice) = (
        sentences.join(" "),
        chosen.map_or_else(|| headline::advise_without_data(&sentences), headline::advise),
    );
    let (ask, missed) =
        chosen.map(|chosen| (chosen.ask.clone(), chosen.missed)).unwrap_or_default();
    let ask = if unread.is_some() { typed } else { ask };
    Ok((
        LeadershipPage {
            ask,
            unread,
            missed,
            said,
            advice,
            dumps,
            shown_by,
            ended_with,
            readings,
            signals,
            names,
            sheets,
            stream,
            chips,
        },
        view,
    ))
}

/// Replica problems reported by other results from the same time.
struct Replicas {
    /// Leaderless partitions.
    leaderless: Option<(EvidenceId, Number)>,
    /// Under-replicated partitions per leader.
    lacking: Option<Lacking>,
}

/// Missing followers per leader.
struct Lacking {
    id: EvidenceId,
    missing: Missing,
    rows: Vec<Row>,
}

impl Lacking {
    fn of(&self, broker: &str) -> Option<&Number> {
        self.rows.iter().find(|row| row.broker == broker).map(|row| &row.value)
    }
}

/// Broker stalls found in one piece of evidence.
pub(super) struct Stalled {
    pub id: EvidenceId,
    pub signal: Signal,
    /// The interval between samples.
    pub step_secs: u32,
    pub stalls: Vec<Stall>,
}

/// Finds the stalls in a window, preferring the evidence that covers the most brokers for longest.
/// Evidence in `apart` is ignored.
pub(super) async fn stalls_in(
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
    state: &State,
    apart: &BTreeSet<EvidenceId>,
    window: Window,
) -> Option<Stalled> {
    let score = |record: &Arc<Evidence>| {
        let counts =
            is_active(state, record.id) && !apart.contains(&record.id) && shows_stalls(record);
        let (query, series) = query_of(record).filter(|_| counts)?;
        let shared = query.window.end.min(window.end).0 - query.window.start.max(window.start).0;
        Some((u64::try_from(shared).ok()?.saturating_mul(series), record.id))
            .filter(|(score, _)| *score > 0)
    };
    let candidates: BTreeSet<(u64, EvidenceId)> =
        state.evidence.values().filter_map(score).collect();
    let mut without_stalls = None;
    for (_, id) in candidates.into_iter().rev().take(MAX_SIGNALS_TRIED) {
        let Ok((query, series)) = parse_evidence(bodies, ledger, state, id, series_of).await else {
            continue;
        };
        let (signal, step_secs) = (Signal::of_answer(query.ask.text(), &series), step_of(&query)?);
        let stalled =
            Stalled { id, stalls: stalls(&signal, &series, step_secs), signal, step_secs };
        if !stalled.stalls.is_empty() {
            return Some(stalled);
        }
        without_stalls.get_or_insert(stalled);
    }
    without_stalls
}

/// The evidence of an incident.
struct Loader<'a> {
    bodies: &'a dyn BlobStore,
    ledger: &'a LedgerId,
    state: &'a State,
    /// Evidence from clusters other than the selected reading's.
    apart: BTreeSet<EvidenceId>,
}

impl<'a> Loader<'a> {
    fn new(bodies: &'a dyn BlobStore, ledger: &'a LedgerId, state: &'a State) -> Self {
        Self { bodies, ledger, state, apart: BTreeSet::new() }
    }

    /// Returns a loader limited to the reading's cluster.
    fn beside(&self, id: EvidenceId) -> Self {
        Self { apart: find_other_clusters(self.state, id), ..*self }
    }

    /// The page's content, or `None` without leader data, and notices about readings that could not
    /// be shown.
    async fn view(
        &self,
        ask: LeadershipParams,
        readings: &[EvidenceId],
        now: Micros,
    ) -> Result<(Option<View>, Vec<String>), ApiError> {
        let selection = self
            .select_reading(analysis::parse_id(&ask.of)?, analysis::parse_time(&ask.at, now)?, readings)
            .await?;
        let Some(reading) = selection.reading else { return Ok((None, selection.notices)) };
        let (mut chosen, loader) = self.choose(reading, ask, readings, now).await?;
        chosen.disagreements = loader.find_disagreements(&chosen, readings).await;
        Ok((Some(View { sheets: loader.sheets(&chosen).await, chosen }), selection.notices))
    }

    async fn load_reading(&self, id: EvidenceId) -> Option<LeadershipReading> {
        parse_evidence(self.bodies, self.ledger, self.state, id, LeadershipReading::read).await.ok()
    }

    async fn series(&self, id: EvidenceId) -> Option<(Query, Vec<Series>)> {
        parse_evidence(self.bodies, self.ledger, self.state, id, series_of).await.ok()
    }

    /// Evidence with leader counts: pinned first, then newest first.
    async fn readings(&self) -> Vec<EvidenceId> {
        let mut found = Vec::new();
        let mut pastes = 0;
        for record in self.state.evidence.values().rev() {
            let is_one = match &record.what {
                EvidenceKind::Run(run) => match query_of(record)
                    .filter(|(query, _)| origin_of(query.ask.text()).is_some())
                {
                    // A single series may be a total or one broker's count, and NaN padding may be
                    // all there is.
                    Some((_, series)) if series == 1 || run.query.ask.text().contains("NaN") => {
                        self.load_reading(record.id).await.is_some()
                    }
                    query => query.is_some(),
                },
                EvidenceKind::Material { .. } if pastes < MAX_PASTES && is_text(record) => {
                    pastes += 1;
                    let is_listing = |_: &Evidence, bytes: &[u8]| {
                        Listing::recognizes(&String::from_utf8_lossy(bytes)).then_some(())
                    };
                    parse_evidence(self.bodies, self.ledger, self.state, record.id, is_listing)
                        .await
                        .is_ok()
                }
                EvidenceKind::Material { .. } => false,
            };
            if is_one && is_active(self.state, record.id) {
                found.push(record.id);
            }
        }
        found.sort_by_key(|id| !self.state.pinned.contains(&(*id).into()));
        found
    }

    /// The reading to draw over time: the selected one if it has a history, else the first that
    /// has.
    async fn first_history(
        &self,
        ids: &[EvidenceId],
        selected: LeadershipReading,
    ) -> Option<LeadershipReading> {
        if selected.times().len() >= HISTORY {
            return Some(selected);
        }
        for id in ids.iter().filter(|id| !self.apart.contains(id)) {
            let ranges = |record: &Arc<Evidence>| matches!(&record.what, EvidenceKind::Run(run) if matches!(run.query.ask, Ask::PromqlRange { .. }));
            if !self.state.evidence.get(id).is_some_and(ranges) {
                continue;
            }
            let reading = self.load_reading(*id).await;
            if let Some(reading) = reading.filter(|reading| reading.times().len() >= HISTORY) {
                return Some(reading);
            }
        }
        None
    }

    /// Finds evidence of scrape health during a history's window.
    async fn scrapes(&self, window: Window) -> Option<(EvidenceId, Query, Vec<Series>)> {
        let id = *self.closest(window.start, is_scrapes).first()?;
        let (query, series) = self.series(id).await?;
        query.window.overlaps(window).then_some((id, query, series))
    }

    /// The number of leaderless partitions, if a result from that time reports it.
    async fn leaderless(&self, at: Micros) -> Option<(EvidenceId, Number)> {
        let id = *self.closest(at, counts_leaderless).first()?;
        let (_, series) = self.series(id).await?;
        largest(&series, at).filter(|(of, _)| is_close(*of, at)).map(|(_, count)| (id, count))
    }

    async fn lacking(
        &self,
        leadership: &Leadership,
        known: &KnownBrokers,
        at: Micros,
    ) -> Option<Lacking> {
        let read = self
            .closest_signal(at, lacks_followers, 2)
            .await
            .filter(|read| is_close(read.at, at))?;
        let missing = Missing::of(query_of(self.state.evidence.get(&read.id)?)?.0.ask.text())?;
        Some(Lacking { id: read.id, missing, rows: join(leadership, &read.values, known).0 })
    }

    /// Lists matching evidence by the distance of its window from `at`.
    fn closest(&self, at: Micros, wanted: fn(&Evidence) -> bool) -> Vec<EvidenceId> {
        let distance = |window: Window| {
            let to = |other: Micros| other.0.saturating_sub(at.0).saturating_abs();
            if window.start <= at && at <= window.end {
                0
            } else {
                to(window.start).min(to(window.end))
            }
        };
        let wanted = self.state.evidence.values().filter(|record| {
            is_active(self.state, record.id) && !self.apart.contains(&record.id) && wanted(record)
        });
        let mut found: Vec<_> = wanted
            .filter_map(|record| Some((distance(query_of(record)?.0.window), record.id)))
            .collect();
        found.sort_unstable();
        found.into_iter().map(|(_, id)| id).collect()
    }

    /// The closest evidence of a kind with values for at least `brokers` brokers.
    async fn closest_signal(
        &self,
        at: Micros,
        wanted: fn(&Evidence) -> bool,
        brokers: usize,
    ) -> Option<PerBroker> {
        for id in self.closest(at, wanted).into_iter().take(MAX_SIGNALS_TRIED) {
            if let Some(read) =
                self.per_broker(id, at).await.filter(|read| read.values.len() >= brokers)
            {
                return Some(read);
            }
        }
        None
    }

    async fn per_broker(&self, id: EvidenceId, at: Micros) -> Option<PerBroker> {
        let (query, series) = self.series(id).await?;
        let signal = Signal::of_answer(query.ask.text(), &series);
        let (at, values) = worst_per_broker(&signal, &series, at)?;
        Some(PerBroker { id, conditions: Conditions::assess(&signal, &series), signal, at, values })
    }
}

/// Whether the evidence has not been retracted.
fn is_active(state: &State, id: EvidenceId) -> bool {
    !state.fallen.contains_key(&id.into())
}

fn is_close(one: Micros, other: Micros) -> bool {
    (one.0.saturating_sub(other.0)).saturating_abs() <= CLOSE_SECS * 1_000_000
}
