//! Partition leadership per broker, beside the signals that show a stall.

mod analysis;
pub(super) mod answer;
mod cards;
mod choices;
mod disagreement;
mod display;
mod dumps;
mod fallback;
mod groups;
mod headline;
mod history;
mod kinds;
mod leaders;
mod live;
mod marks;
mod model;
mod partitions;
mod populations;
mod proof;
mod queries;
mod ranked;
mod reading;
mod scrapes;
mod screen_tables;
mod sections;
mod shifts;
mod signals;
mod stored_wording;
#[cfg(test)]
mod tests;
mod views;
mod worst_time;

pub(super) use self::dumps::dumps_near;
use self::dumps::find_dependent_findings;
use self::fallback::Selection;
use self::kinds::{
    counts_leaderless, counts_missing_followers, is_scrape_health, is_text, shows_stalls,
};
pub use self::leaders::{
    continue_leaders, join_cluster, load_stored_leaders, rewind_leaders, start_leaders,
};
pub use self::live::{draw_page_reading, list_partition_names, place_counts};
pub use self::model::{chart_leaders, write_headline};
pub use self::partitions::{EXPORTED_TOPICS, annotate_file, describe_shortfall};
pub use self::proof::load_document_figure;
pub use self::queries::{is_available, run_first_queries, run_queries};
use self::ranked::SignalSnapshot;
use self::reading::LeadershipReading;
use self::signals::AssessedSignal;
pub use self::views::{View, build_page, load_view};
use crate::clusters::find_other_clusters;
use ::analysis::framework::registry::{Analysis, Context, EvidenceStore, Source, with_details};
use ::analysis::framework::selection::{captured_at, format_label, query_of, series_of};
use ::views::proof::Proof;
use async_trait::async_trait;
use evidence::display::format_rounded;
use evidence::query::Query;
use evidence::query::promql::context::has_context;
use evidence::reading::Series;
use evidence::time::{Micros, TimeContext, Window};
use evidence::values::number::Number;
use kafka::{
    KnownBrokers, Leadership, Listing, Missing, PartitionChoice, Row, Signal, Stall, join, largest,
    origin_of, worst_per_broker,
};
use ledger::claim::Claim;
use ledger::id::{AnyId, EvidenceId};
use ledger::model::event::Pin;
use ledger::model::state::{Evidence, EvidenceKind, State};
use service_types::analyses::{AnalysisResult, Descriptor, Draft, Params, QueryRequest};
use service_types::charts::ChartCard;
use service_types::error::ApiError;
use service_types::records::{
    Choice, LeadershipPage, LeadershipParams, LeadershipSection, RunStarted,
};
use std::collections::BTreeSet;
use std::sync::Arc;

pub const NAME: &str = "leadership";

/// How many of the newest pasted texts are checked for tool output.
const MAX_PASTES: usize = 20;
/// How many signals are tried in search of one with broker labels.
const MAX_SIGNALS_TRIED: usize = 8;
/// Readings this close together count as simultaneous: numbers of different times are not
/// compared.
const CLOSE_SECS: i64 = 300;
/// Tables are truncated on the page, but not in CSV downloads.
const MAX_ROWS: usize = 100;

pub struct LeadershipAnalysis;

#[async_trait]
impl Analysis for LeadershipAnalysis {
    fn describe(&self) -> Descriptor {
        Descriptor::new(NAME, "Leadership", "How many partitions each broker leads.")
            .option("topics", "Topics (regex)")
            .option("group", "`leadership`: a consumer group.")
            .unlisted()
    }

    async fn run_queries(
        &self,
        source: &dyn Source,
        request: QueryRequest,
    ) -> Result<Vec<RunStarted>, ApiError> {
        Ok(vec![queries::run_requested_queries(source, request).await?])
    }

    async fn analyze(
        &self,
        context: &dyn Context,
        params: &Params,
    ) -> Result<AnalysisResult, ApiError> {
        let display::BuiltDisplay { display, views } =
            display::build_display(context, read_params(params)).await?;
        let mut result = with_details(&display)?;
        result.drafts = views.iter().flat_map(|view| list_drafts(view)).collect();
        Ok(result)
    }

    async fn build_default_card(&self, context: &dyn Context) -> (Option<ChartCard>, String) {
        cards::build_card(context, None).await
    }

    async fn build_pinned_card(&self, context: &dyn Context, pin: &Pin) -> Option<ChartCard> {
        let store = context.evidence();
        let is_ours = match pin.view.as_str() {
            "" => kinds::is_snapshot(store.state(), pin.evidence),
            view => !view.starts_with(super::consumer_groups::GROUPS_VIEW),
        };
        if is_ours { cards::build_card(context, Some(pin)).await.0 } else { None }
    }

    fn is_input(&self, record: &Evidence) -> bool {
        kinds::is_analysis_input(record)
    }

    fn is_source_of(&self, state: &State, claim: &Claim) -> bool {
        !proof::list_readings(state, claim).is_empty()
    }

    async fn prove(&self, context: &dyn Context, claim: &Claim) -> Option<Proof> {
        proof::prove(context, claim).await
    }
}

/// The first is about the counts, because a live reading is recorded with it and shows no ranking.
fn list_drafts(View { analysis, sections, placement, .. }: &View) -> Vec<Draft> {
    let counts = headline::draft_counts(analysis, &placement.display.sentence);
    let mut texts: Vec<String> = counts.into_iter().collect();
    if let Some(ranking) = sections.first() {
        // Stored findings may quote the caption's ranking, even of three brokers.
        texts.extend(ranking.claim.iter().chain([&ranking.said]).cloned());
    }
    // A finding may have been drafted before the placement was fetched.
    texts.extend(placement.evidence.and_then(|_| headline::draft_finding(analysis, "")));
    // The chart labels its line with this, and findings quote it.
    let share = analysis.to_chart().even_share();
    texts.extend(share.map(|share| format!("Even share {}.", format_rounded(share))));
    texts.dedup();
    let drafts = texts.into_iter().map(|text| Draft::new(text, analysis.snapshot.id, None));
    drafts.chain(stored_wording::list_drafts(analysis)).collect()
}

fn is_listing(text: &[u8]) -> bool {
    str::from_utf8(text).is_ok_and(Listing::recognizes)
}

fn read_params(params: &Params) -> LeadershipParams {
    LeadershipParams {
        of: params.get("of"),
        // In a URL, `at` selects an earlier state of the whole incident.
        at: params.get("minute"),
        topics: params.get("topics"),
        sum: params.get("sum"),
        leader: params.get("leader"),
        signal: params.get("signal"),
        over: params.get("over"),
        with: params.get("with"),
        then: params.get("then"),
    }
}

/// Builds the page and the data behind its charts and tables. The page reports the defaults it
/// used.
async fn page(
    store: &dyn EvidenceStore,
    mut params: LeadershipParams,
    now: Micros,
) -> Result<(LeadershipPage, Option<View>), ApiError> {
    let (loader, state) = (Loader::new(store), store.state());
    let readings = loader.list_readings().await;
    let submitted = params.clone();
    let first = match PartitionChoice::parse(&params.topics) {
        Some(choice) => loader.find_reading_of(&choice, &readings),
        None => readings.first().copied(),
    };
    if params.of.is_empty()
        && params.at.is_empty()
        && let Some(end) = first.and_then(|id| worst_time::find_resolved_end(state, id))
    {
        params.at = end.rfc3339();
    }
    let (Loaded { view, notices, lack }, input_error) =
        match loader.view(params, &readings, now).await {
            Err(refused @ ApiError::Refused { .. }) => {
                // The choice stays, so that no other partitions are shown in its place.
                let topics = submitted.topics.clone();
                let defaults = LeadershipParams { topics, ..LeadershipParams::default() };
                match loader.view(defaults, &readings, now).await {
                    Err(ApiError::Refused { .. }) => (Loaded::default(), Some(refused)),
                    view => (view?, Some(refused)),
                }
            }
            view => (view?, None),
        };
    let dumps = match &view {
        Some(view) => dumps_near(store, view.analysis.snapshot.at, None).await,
        None => Vec::new(),
    };
    let dump_findings = find_dependent_findings(state, &dumps);
    let choice = |record: &Arc<Evidence>| Choice { id: record.id, words: format_label(record) };
    let readings: Vec<Choice> =
        readings.iter().filter_map(|id| state.evidence.get(id)).map(choice).collect();
    let truncate_table = |section: &LeadershipSection| {
        let mut section = section.clone();
        if let Some(table) = &mut section.table {
            table.rows.truncate(MAX_ROWS);
        }
        section
    };
    let sections: Vec<LeadershipSection> =
        view.iter().flat_map(|view| &view.sections).map(truncate_table).collect();
    let cited = sections.iter().flat_map(|section| &section.cites);
    let offered = readings.iter().map(|choice| &choice.id);
    let marked = sections.iter().flat_map(|section| &section.marked).map(|(id, ..)| *id);
    let analysis = view.as_ref().map(|view| &view.analysis);
    let recovery_changes = analysis
        .map(|analysis| headline::find_changes_at_recovery(state, analysis.stalls()))
        .unwrap_or_default();
    let evidence = cited.chain(offered).chain(&dumps).map(|id| AnyId::from(*id));
    let ids: BTreeSet<AnyId> = evidence
        .chain(marked)
        .chain(dump_findings.iter().chain(&recovery_changes).copied())
        .collect();
    let chips =
        ids.into_iter().filter_map(|id| Some((id, ::views::chip::chip(state, id)?))).collect();
    let stream = analysis
        .and_then(|analysis| state.evidence.get(&analysis.snapshot.id))
        .map(|record| record.stream.clone());
    let advice = analysis.map_or_else(|| headline::advise_without_data(&notices), headline::advise);
    let sentences = notices.into_iter().chain(lack);
    let summary: Vec<String> =
        sentences.chain(analysis.into_iter().flat_map(headline::summarize)).collect();
    let (params, missed) =
        analysis.map(|analysis| (analysis.params.clone(), analysis.missed)).unwrap_or_default();
    let params = if input_error.is_some() || view.is_none() { submitted } else { params };
    Ok((
        LeadershipPage {
            ask: params,
            unread: input_error,
            missed,
            said: summary.join(" "),
            advice,
            dumps,
            shown_by: dump_findings,
            ended_with: recovery_changes,
            readings,
            sheets: sections,
            stream,
            chips,
        },
        view,
    ))
}

/// A page's content, or why it has none.
#[derive(Default)]
struct Loaded {
    view: Option<View>,
    /// About the readings that could not be shown.
    notices: Vec<String>,
    /// Says that nothing counts the chosen partitions.
    lack: Option<String>,
}

/// Replica problems reported by other results from the same time.
struct ReplicaProblems {
    /// Leaderless partitions.
    leaderless: Option<(EvidenceId, Number)>,
    /// Whether that count is a zero without a control.
    is_unverified_zero: bool,
    /// Under-replicated partitions per leader.
    missing_followers: Option<MissingFollowers>,
}

/// Missing followers per leader.
struct MissingFollowers {
    id: EvidenceId,
    missing: Missing,
    rows: Vec<Row>,
}

impl MissingFollowers {
    fn count_for(&self, broker: &str) -> Option<&Number> {
        self.rows.iter().find(|row| row.broker == broker).map(|row| &row.value)
    }
}

/// Broker stalls found in one piece of evidence.
pub(super) struct StallEvidence {
    pub id: EvidenceId,
    pub signal: Signal,
    /// The interval between samples.
    pub step_secs: u32,
    pub stalls: Vec<Stall>,
}

/// Finds the stalls in a window, preferring the evidence that covers the most brokers for longest.
/// Evidence in `other_clusters` is ignored.
pub(super) async fn stalls_in(
    store: &dyn EvidenceStore,
    other_clusters: &BTreeSet<EvidenceId>,
    window: Window,
) -> Option<StallEvidence> {
    let state = store.state();
    let score = |record: &Arc<Evidence>| {
        let is_candidate = is_active(state, record.id) && !other_clusters.contains(&record.id);
        let (query, series) = query_of(record).filter(|_| is_candidate)?;
        let overlap = query.window.end.min(window.end).0 - query.window.start.max(window.start).0;
        Some((u64::try_from(overlap).ok()?.saturating_mul(series), record.id))
            .filter(|(score, _)| *score > 0)
    };
    let candidates: BTreeSet<(u64, EvidenceId)> =
        state.primary_evidence_except_checks().filter_map(score).collect();
    let mut without_stalls = None;
    let mut best_first = candidates.into_iter().rev();
    for _ in 0..MAX_SIGNALS_TRIED {
        let Some((_, id)) = best_first.find(|(_, id)| is_of_kind(state, *id, shows_stalls)) else {
            break;
        };
        let Some(assessed) = AssessedSignal::load(store, id).await else { continue };
        let (signal, step_secs) = (assessed.signal.clone(), assessed.step_secs?);
        let stalls = assessed.conditions.list_stalls(step_secs);
        let stalled = StallEvidence { id, signal, step_secs, stalls };
        if !stalled.stalls.is_empty() {
            return Some(stalled);
        }
        without_stalls.get_or_insert(stalled);
    }
    without_stalls
}

/// Telling the kind of a signal parses its query, so it waits until that evidence would be used.
fn is_of_kind(state: &State, id: EvidenceId, kind: fn(&Evidence) -> bool) -> bool {
    state.evidence.get(&id).is_some_and(|record| kind(record))
}

/// The evidence of an incident.
struct Loader<'a> {
    store: &'a dyn EvidenceStore,
    state: &'a State,
    /// Evidence from clusters other than the selected reading's.
    other_clusters: BTreeSet<EvidenceId>,
}

impl<'a> Loader<'a> {
    fn new(store: &'a dyn EvidenceStore) -> Self {
        Self { store, state: store.state(), other_clusters: BTreeSet::new() }
    }

    /// Returns a loader limited to the reading's cluster.
    fn limit_to_cluster(&self, id: EvidenceId) -> Self {
        Self { other_clusters: find_other_clusters(self.state, id), ..*self }
    }

    fn parse_time(
        &self,
        field: &'static str,
        text: &str,
        now: Micros,
    ) -> Result<Option<Micros>, ApiError> {
        let times = self.state.anchor_times(TimeContext::new(now));
        Ok(times.parse_optional(field, text)?)
    }

    async fn view(
        &self,
        params: LeadershipParams,
        readings: &[EvidenceId],
        now: Micros,
    ) -> Result<Loaded, ApiError> {
        let (choice, requested) =
            (PartitionChoice::parse(&params.topics), analysis::parse_id(&params.of)?);
        let at = self.parse_time("minute", &params.at, now)?;
        let fitting = match &choice {
            Some(choice) => self.list_readings_of(choice, readings).await,
            None => readings.to_vec(),
        };
        let Selection { mut reading, notices } =
            self.select_reading_of(choice.as_ref(), requested, at, &fitting).await?;
        if let Some(choice) = &choice {
            if let Some(id) = requested.filter(|id| reading.is_some() && !fitting.contains(id))
                && self.list_readings_of(choice, &[id]).await.is_empty()
            {
                reading = None;
            }
            if reading.is_none() && notices.is_empty() {
                let lack = Some(self.explain_lack(choice, requested, readings)?);
                return Ok(Loaded { view: None, notices, lack });
            }
        }
        let Some(reading) = reading else { return Ok(Loaded { view: None, notices, lack: None }) };
        let (mut analysis, loader) = self.analyze(reading, params, &fitting, now).await?;
        analysis.disagreements = loader.find_disagreements(&analysis, &fitting).await;
        let placement = loader.load_placement(&analysis).await;
        let sections = loader.build_sections(&analysis, &placement).await;
        let view = View { analysis, sections, placement, notices: notices.clone() };
        Ok(Loaded { view: Some(view), notices, lack: None })
    }

    async fn load_reading(&self, id: EvidenceId) -> Option<LeadershipReading> {
        if self.state.find_run(id).is_some() {
            let shared = self.store.parse_shared(id, "leaders", LeadershipReading::read_shared);
            return shared.await.ok()?.downcast_ref().cloned();
        }
        let taken_at = captured_at(self.state, self.state.evidence.get(&id)?);
        self.store.parse(id, move |body| LeadershipReading::read(body, taken_at)).await.ok()
    }

    async fn load_series(&self, id: EvidenceId) -> Option<(Query, Vec<Series>)> {
        self.store.parse(id, series_of).await.ok()
    }

    /// Evidence with leader counts, newest first. Pinned evidence comes before that, unless the
    /// analysis has been run since it was recorded.
    async fn list_readings(&self) -> Vec<EvidenceId> {
        self.list_readings_up_to(u64::MAX).await
    }

    /// Like [`Self::list_readings`], but skips larger files.
    async fn list_readings_up_to(&self, max_file_bytes: u64) -> Vec<EvidenceId> {
        let mut found = Vec::new();
        let mut pastes = 0;
        for record in self.state.primary_evidence_except_checks().rev() {
            let has_leader_counts = match &record.what {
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
                EvidenceKind::Material { raw: Some(raw), .. }
                    if raw.size_bytes > max_file_bytes =>
                {
                    false
                }
                EvidenceKind::Material { .. } if pastes < MAX_PASTES && is_text(record) => {
                    pastes += 1;
                    self.store.test_file(record.id, "leader listing", is_listing).await
                }
                EvidenceKind::Material { .. } => false,
            };
            if has_leader_counts && is_active(self.state, record.id) {
                found.push(record.id);
            }
        }
        let is_generated = |id: &EvidenceId| {
            let query = self.state.evidence.get(id).and_then(|record| query_of(record));
            query.is_some_and(|(query, _)| has_context(query.ask.text()))
        };
        let newest_run = found.iter().copied().find(is_generated);
        found
            .sort_by_key(|id| Some(*id) < newest_run || !self.state.pinned.contains(&(*id).into()));
        found
    }

    /// Finds evidence of scrape health during a history's window.
    async fn load_scrapes(&self, window: Window) -> Option<(EvidenceId, Query, Vec<Series>)> {
        let id = *self.list_closest(window.start, is_scrape_health).first()?;
        let (query, series) = self.load_series(id).await?;
        query.window.overlaps(window).then_some((id, query, series))
    }

    /// The number of leaderless partitions, if a result from that time reports it.
    async fn count_leaderless(&self, at: Micros) -> Option<(EvidenceId, Number)> {
        let id = *self.list_closest(at, counts_leaderless).first()?;
        let (_, series) = self.load_series(id).await?;
        largest(&series, at).filter(|(time, _)| is_close(*time, at)).map(|(_, count)| (id, count))
    }

    async fn load_missing_followers(
        &self,
        leadership: &Leadership,
        known: &KnownBrokers,
        at: Micros,
    ) -> Option<MissingFollowers> {
        let snapshot = self
            .load_closest_signal(at, counts_missing_followers, 2)
            .await
            .filter(|snapshot| is_close(snapshot.at, at))?;
        let missing = Missing::of(query_of(self.state.evidence.get(&snapshot.id)?)?.0.ask.text())?;
        Some(MissingFollowers {
            id: snapshot.id,
            missing,
            rows: join(leadership, &snapshot.values, known).0,
        })
    }

    /// Lists matching evidence by the distance of its window from `at`.
    fn list_closest(&self, at: Micros, wanted: fn(&Evidence) -> bool) -> Vec<EvidenceId> {
        let distance = |window: Window| {
            let to = |other: Micros| other.0.saturating_sub(at.0).saturating_abs();
            if window.start <= at && at <= window.end {
                0
            } else {
                to(window.start).min(to(window.end))
            }
        };
        let wanted = self.state.primary_evidence_except_checks().filter(|record| {
            is_active(self.state, record.id)
                && !self.other_clusters.contains(&record.id)
                && wanted(record)
        });
        let mut found: Vec<_> = wanted
            .filter_map(|record| Some((distance(query_of(record)?.0.window), record.id)))
            .collect();
        found.sort_unstable();
        found.into_iter().map(|(_, id)| id).collect()
    }

    /// The closest evidence of a kind with values for at least `brokers` brokers.
    async fn load_closest_signal(
        &self,
        at: Micros,
        wanted: fn(&Evidence) -> bool,
        brokers: usize,
    ) -> Option<SignalSnapshot> {
        let mut closest = self.list_closest(at, |_| true).into_iter();
        for _ in 0..MAX_SIGNALS_TRIED {
            let id = closest.find(|id| is_of_kind(self.state, *id, wanted))?;
            if let Some(snapshot) =
                self.load_signal(id, at).await.filter(|snapshot| snapshot.values.len() >= brokers)
            {
                return Some(snapshot);
            }
        }
        None
    }

    async fn load_signal(&self, id: EvidenceId, at: Micros) -> Option<SignalSnapshot> {
        let assessed = AssessedSignal::load(self.store, id).await?;
        let (signal, conditions) = (assessed.signal.clone(), Arc::clone(&assessed.conditions));
        let (at, values) = worst_per_broker(&signal, &assessed.series, at)?;
        Some(SignalSnapshot { id, signal, at, values, conditions })
    }
}

/// Whether the evidence has not been retracted.
fn is_active(state: &State, id: EvidenceId) -> bool {
    !state.is_retracted(id)
}

fn is_close(one: Micros, other: Micros) -> bool {
    (one.0.saturating_sub(other.0)).saturating_abs() <= CLOSE_SECS * 1_000_000
}
