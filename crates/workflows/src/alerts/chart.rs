//! Charts the series behind an alert, and estimates the onset from them.
//!
//! The rule's expression is queried without its threshold, for the alert's workload. The onset is
//! the earliest change of those series, and no later than the time from which the condition held.
//!
//! For example, `latency{service="cart"} > 1` with `for: 30m` fires at 14:00, so it held from
//! 13:30. The chart of the latency starts 2 × 30 + 20 = 80 minutes before the alert. If it shows no
//! change, a second one starts eight hours before, and is pinned only if it shows one.
//!
//! The chart ends ten minutes after the alert began, or after it resolved if it already has.
//!
//! An earlier incident need not show in this chart, so one more query counts the alerts that fired
//! during it in the incident's scope, and the healthy time avoids them.

use super::first_look::{FirstLook, Skip};
use super::lanes::{Lane, LanePermit};
use super::rule::Rule;
use analysis::framework::registry::EvidenceStore;
use core_services::parsing::StoredEvidence;
use core_services::queries::runs::RunRequest;
use core_services::queries::targets::{SourceFacts, Target};
use core_services::requests::actors::system_caller;
use core_services::requests::ids;
use core_services::results::effects::series_of;
use evidence::import::paste::FiringAlert;
use evidence::query::promql::{Threshold, measure_delay, measure_lookback, parse};
use evidence::query::{Query, QuerySpec};
use evidence::reading::Series;
use evidence::telemetry::name_subject;
use evidence::time::{Micros, Window, default_step};
use ledger::id::EvidenceId;
use ledger::model::event::{Direction, Event, EvidenceEvent, IncidentEvent, ItemEvent, Pin};
use ledger::model::state::State;
use ledger::rules::alert::{AFTERMATH_SECS, Alert};
use recovery::assessment::fill_absent_errors;
use recovery::episodes::{RuleMetric, is_exporter_label, tolerate_duplicates};
use scan::changes::Onset;
use service_types::error::ApiError;
use std::cmp::Reverse;
use std::time::Duration;

/// The usual chart spans an hour, which every source allows.
const MIN_SECS_BEFORE: i64 = 3_000;
/// Over a longer alert, the steps would be too coarse to date the onset. The chart that is stored
/// after the first look then shows its end.
const MAX_FIRING_SECS: i64 = 7_200;
/// Nobody has asked for this query, so it stays moderate even for a rule that spans days.
const MAX_SECS_BEFORE: i64 = 86_400;
/// What a chart should show of the normal level, beyond twice the time that a rule takes to fire.
const NORMAL_SECS: i64 = 1_200;
/// A chart without an onset may begin inside the incident, so a second one reaches this much
/// further.
const WIDENING: u32 = 6;
/// About one point per pixel of a chart's width, even if the source allows more.
const MAX_POINTS: u32 = 750;
/// The chart's samples and the rule's evaluations fall on different times, so a change may show
/// this long after the condition began to hold.
const EVALUATION_SECS: i64 = 60;
/// How far errors can move the onset back. A rate can show a fault about one range later than the
/// logs do. Still older errors are often transient ones from a rollout.
const MAX_ERROR_LEAD_SECS: i64 = 60;

type Labels = Vec<(String, String)>;

/// What the rule and its chart say about the time of the fault.
#[derive(Clone, Copy, Default)]
pub(super) struct Timing {
    pub estimate: Option<Onset>,
    /// How long the rule's ranges can hide a fault that the estimate does not account for.
    pub hidden_secs: i64,
}

/// The series to chart, and what is known about their alert.
#[derive(Clone)]
struct Measurement {
    text: String,
    /// The alert's labels that select series.
    labels: Labels,
    /// Whether the series also cover other pods of the alert's workload.
    includes_siblings: bool,
    started: Micros,
    /// When the rule's condition became true.
    held_since: Micros,
    /// How far back the rule's expression reads, as `[5m]` does.
    lookback_secs: i64,
    threshold: Option<Threshold>,
    /// Which way the series must move for the rule to clear, if its text says so.
    recovery: Option<Direction>,
}

struct Chart {
    id: EvidenceId,
    window: Window,
    step_secs: u32,
    estimate: Option<Onset>,
    /// How long the source took to answer.
    took: Duration,
}

impl FirstLook {
    /// Pins the chart and moves the onset, or notes why it could not.
    pub(super) async fn chart(&self) -> Timing {
        let mut timing = Timing::default();
        if let Err(skip) = self.try_chart(&mut timing).await {
            self.omissions().onset = Some(skip);
        }
        timing
    }

    /// Fills in `timing` as far as it gets, because the scans use it even after a failure.
    async fn try_chart(&self, timing: &mut Timing) -> Result<(), Skip> {
        let mut rule = self.find_rule().await?;
        self.record_pasted_rule(&rule).await?;
        // A recording answers only the rule as it was written.
        if self.service.sources.is_live_source(&rule.target.source) {
            rule.condition = tolerate_duplicates(&rule.condition);
        }
        let started = self.firing.started;
        let held_since = started.plus_secs(-rule.hold_secs);
        if held_since < started {
            self.record(|state| update_alert(state, |alert| alert.held_since = Some(held_since)))
                .await?;
        }
        let condition = parse(&rule.condition).ok();
        let lookback_secs = to_secs(condition.as_ref().map(measure_lookback).unwrap_or_default());
        timing.hidden_secs = lookback_secs;

        let permit = self.acquire_lane(&rule.target.source, Lane::Charts).await?;
        if self.service.sources.is_live_source(&rule.target.source)
            && let Some(condition) = self.put_symptom_first(&rule).await
        {
            rule.condition = condition;
        }
        let mut labels = self.find_own_labels(&permit, &rule).await?;
        if let Some(condition) = self.separate_clusters(&rule, &labels).await {
            rule.condition = condition;
            labels = self.find_own_labels(&permit, &rule).await?;
        }
        let RuleMetric { text, threshold, recovery, includes_siblings, .. } =
            rule.describe_metric(&labels)?;
        let measurement = Measurement {
            text,
            labels,
            includes_siblings,
            started,
            held_since,
            lookback_secs,
            threshold,
            recovery,
        };
        let chart = self.draw_until_onset(&permit, &rule, &measurement).await?;
        self.record(|state| list_chart_events(state, &chart, &measurement)).await?;
        self.charted_rule.get_or_init(|| rule.clone());

        let mut estimate =
            chart.estimate.ok_or_else(|| Skip::because("the chart shows no clear change"))?;
        if let Some(earlier) = self.date_new_errors(&measurement, &chart).await {
            estimate.at = earlier;
            self.record(|state| update_alert(state, |alert| alert.onset = Some(earlier))).await?;
        }
        *timing = Timing { estimate: Some(estimate), hidden_secs: measurement.hidden_secs() };
        self.settle_scope(self.place_own_windows(*timing).await).await;
        // If this query fails, the chart alone gives the healthy time.
        if estimate.healthy.is_some()
            && let Ok(Some(healthy)) = self.avoid_alerts(&permit, &rule, &measurement, &chart).await
        {
            estimate.healthy = Some(healthy);
        }
        timing.estimate = Some(estimate);
        Ok(())
    }

    /// Finds an earlier onset for errors whose series is new. Such a series has a rate only from
    /// its second sample, so the chart shows it one scrape late. `peek_outages` can tell a new
    /// series from one that was zero.
    async fn date_new_errors(&self, measurement: &Measurement, chart: &Chart) -> Option<Micros> {
        let may_be_absent = fill_absent_errors(&measurement.text) != measurement.text;
        let onset = chart.estimate.filter(|onset| may_be_absent && onset.is_from_zero)?.at;
        let state = self.service.incidents.state(&self.ledger).await.ok()?;
        let end = chart.window.end.min(measurement.started.plus_secs(EVALUATION_SECS));
        let outages =
            self.service.follower.peek_outages(&self.ledger, &state, &self.opener, end).await?;
        let just_before = onset.plus_secs(-measurement.lookback_secs)..onset;
        outages.iter().map(|outage| outage.began).rfind(|began| just_before.contains(began))
    }

    /// Finds which of the alert's labels select series. A rule can add and overwrite labels, so
    /// this runs a query and keeps the labels that the alert shares with the most similar series.
    async fn find_own_labels(&self, permit: &LanePermit, rule: &Rule) -> Result<Labels, Skip> {
        let started = self.firing.started;
        let spec = QuerySpec::promql_instant(rule.describe_metric(&[])?.text);
        let query = Query { ask: spec, window: Window { start: started, end: started } };
        let firing = self.firing.clone();
        let find_shared = move |all: Vec<Series>| find_shared_labels(&firing, &all);
        Ok(self.read_series(permit, rule, query, find_shared).await?.found)
    }

    /// Draws a chart, and a wider one if that shows no onset and the source can afford it.
    async fn draw_until_onset(
        &self,
        permit: &LanePermit,
        rule: &Rule,
        measurement: &Measurement,
    ) -> Result<Chart, Skip> {
        let source = self.service.sources.find(&permit.source).ok_or(ApiError::Missing)?;
        let policy = &source.config().policy;
        let allowed =
            policy.max_window_hours.map(|hours| i64::from(hours) * 3_600 - AFTERMATH_SECS);
        let max_secs = allowed.unwrap_or(MAX_SECS_BEFORE).clamp(MIN_SECS_BEFORE, MAX_SECS_BEFORE);
        let firing_secs = rule.hold_secs.min(max_secs) + measurement.lookback_secs;
        let secs_before = (2 * firing_secs + NORMAL_SECS).clamp(MIN_SECS_BEFORE, max_secs);
        let chart = self.draw(permit, rule, measurement, secs_before).await?;

        let wider_secs = (secs_before * i64::from(WIDENING)).min(max_secs);
        let would_time_out = chart.took.saturating_mul(WIDENING) > policy.timeout;
        if chart.estimate.is_some() || wider_secs == secs_before || would_time_out {
            return Ok(chart);
        }
        match self.draw(permit, rule, measurement, wider_secs).await {
            Ok(wider) if wider.estimate.is_some() => Ok(wider),
            _ => Ok(chart),
        }
    }

    async fn draw(
        &self,
        permit: &LanePermit,
        rule: &Rule,
        measurement: &Measurement,
        secs_before: i64,
    ) -> Result<Chart, Skip> {
        let now = self.service.times.query_now(&*self.service.incidents.state(&self.ledger).await?);
        let start = Micros::from_secs(measurement.started.secs() - secs_before);
        let secs = secs_before + AFTERMATH_SECS;
        let end = start.plus_secs(secs + self.measure_past_firing(permit, secs));
        let window = Window { start, end: end.min(now) };
        let max_points =
            self.service.catalog.find_source(&permit.source)?.max_points.min(MAX_POINTS);
        let step_secs = default_step(window, max_points);
        let spec = QuerySpec::promql_range(fill_absent_errors(&measurement.text), step_secs);
        let measurement = measurement.clone();
        let estimate = move |all: Vec<Series>| {
            if all.is_empty() { None } else { Some(measurement.find_onset(&all, start, None)) }
        };
        let Read { id, took, found } =
            self.read_series(permit, rule, Query { ask: spec, window }, estimate).await?;
        let no_series = || Skip::because(format!("its expression returned no series ({id})"));
        Ok(Chart { id, window, step_secs, estimate: found.ok_or_else(no_series)?, took })
    }

    /// The seconds for which a resolved alert fired, capped so that a chart of `chart_secs` can be
    /// extended by them.
    fn measure_past_firing(&self, permit: &LanePermit, chart_secs: i64) -> i64 {
        let FiringAlert { started, ended, .. } = self.firing;
        let source = self.service.sources.find(&permit.source);
        let max_hours = source.and_then(|source| source.config().policy.max_window_hours);
        let room = max_hours.map_or(i64::MAX, |hours| i64::from(hours) * 3_600 - chart_secs);
        let secs = ended.map_or(0, |ended| ended.secs() - started.secs());
        secs.min(room).clamp(0, MAX_FIRING_SECS)
    }

    /// A healthy time of the chart in which no more alerts fired than usual. `None` if none fired.
    async fn avoid_alerts(
        &self,
        permit: &LanePermit,
        rule: &Rule,
        measurement: &Measurement,
        chart: &Chart,
    ) -> Result<Option<Window>, Skip> {
        let window = chart.window;
        let matchers = self.read_scope().await.write_matchers_for(&permit.source);
        // A recording has only the count of all its alerts.
        let is_narrowed = !matchers.is_empty() && !rule.target.is_recording;
        let filter = if is_narrowed { format!(", {matchers}") } else { String::new() };
        let text = format!("count(ALERTS{{alertstate=\"firing\"{filter}}})");
        let query = Query { ask: QuerySpec::promql_range(text, chart.step_secs), window };
        let take_first = |all: Vec<Series>| all.into_iter().next();
        let Some(firing) = self.read_series(permit, rule, query, take_first).await?.found else {
            return Ok(None);
        };
        let measurement = measurement.clone();
        let estimate =
            move |all: Vec<Series>| measurement.find_onset(&all, window.start, Some(&firing));
        let state = self.service.incidents.state(&self.ledger).await?;
        Ok(self.parse_series(&state, chart.id, estimate).await?.and_then(|onset| onset.healthy))
    }

    /// Runs a query, and applies `read` to its series on a blocking thread.
    async fn read_series<T: Send + 'static>(
        &self,
        permit: &LanePermit,
        rule: &Rule,
        query: Query,
        read: impl FnOnce(Vec<Series>) -> T + Send + 'static,
    ) -> Result<Read<T>, Skip> {
        let Self { service, ledger, .. } = self;
        let submit = || async {
            let state = service.incidents.state(ledger).await?;
            let Target { stream, source, .. } = rule.target.clone();
            let request = RunRequest::new(stream, source, query.clone());
            service
                .queries
                .enqueue(&system_caller(), (ledger, &state), &ids::command(), request)
                .await
        };
        let (id, state) = self.run_query(permit, submit).await?;
        let took_us = state.find_run(id).and_then(|run| run.answer()).map_or(0, |run| run.took_us);
        let found = self.parse_series(&state, id, read).await?;
        Ok(Read { id, took: Duration::from_micros(took_us.unsigned_abs()), found })
    }

    pub(super) async fn parse_series<T: Send + 'static>(
        &self,
        state: &State,
        id: EvidenceId,
        read: impl FnOnce(Vec<Series>) -> T + Send + 'static,
    ) -> Result<T, ApiError> {
        let Self { service, ledger, .. } = self;
        let store: &dyn EvidenceStore =
            &StoredEvidence { blobs: service.bodies.as_ref(), ledger, state };
        store.parse(id, |body| Some(read(series_of(body.response()?.1.data)))).await
    }
}

/// What was found in the result of a query.
struct Read<T> {
    id: EvidenceId,
    took: Duration,
    found: T,
}

impl Measurement {
    /// How long a fault may have lasted before it shows. A rate or a quantile shows it before half
    /// of its range has passed.
    fn hidden_secs(&self) -> i64 {
        self.lookback_secs / 2
    }

    /// The earliest change among the alert's series. A series that merely appeared counts only if
    /// no other changed, because it may be a new instance, or a branch of the rule that never
    /// fired.
    fn find_onset(&self, all: &[Series], start: Micros, firing: Option<&Series>) -> Option<Onset> {
        let contradicts = |(name, value): &(String, String)| {
            self.labels.iter().any(|(own_name, own_value)| own_name == name && own_value != value)
        };
        let own = all.iter().filter(|series| !series.labels.iter().any(contradicts));
        let onsets = own.filter_map(|series| self.estimate(series, start, firing));
        let mut onset = onsets.min_by_key(|onset| (onset.has_risen.is_none(), onset.at))?;
        let delay = parse(&self.text).map(|expr| measure_delay(&expr, onset.has_risen));
        onset.at = onset.at.min(self.held_since).plus_secs(-to_secs(delay.unwrap_or_default()));
        Some(onset)
    }

    /// Estimates the onset from one series. A change after the rule's condition already held cannot
    /// be the onset, so the search is then repeated on the earlier data.
    fn estimate(&self, series: &Series, start: Micros, firing: Option<&Series>) -> Option<Onset> {
        let latest = self.held_since.plus_secs(EVALUATION_SECS).min(self.started);
        let estimate_until = |end| {
            let window = Window { start, end };
            Onset::estimate_for_rule(series, window, self.hidden_secs(), firing, self.threshold)
        };
        match estimate_until(self.started) {
            Some(onset) if onset.at <= latest => Some(onset),
            _ => estimate_until(latest),
        }
    }
}

/// The labels that the alert shares with the most similar series.
fn find_shared_labels(firing: &FiringAlert, all: &[Series]) -> Labels {
    let rank = |series: &&Series| {
        let labels = series.labels.iter();
        let shared = labels.clone().filter(|label| firing.labels.contains(label));
        let contradicting = labels.filter(|(name, value)| !firing.allows(name, value));
        (shared.count(), Reverse(contradicting.count()))
    };
    let Some(closest) = all.iter().max_by_key(rank) else { return Labels::new() };
    let all: Vec<_> = all.iter().collect();
    let shared = firing.labels.iter().filter(|label| closest.labels.contains(label));
    shared.filter(|(name, _)| !is_exporter_label(name, closest, &all)).cloned().collect()
}

fn to_secs(range: Duration) -> i64 {
    i64::try_from(range.as_secs()).map_or(MAX_SECS_BEFORE, |secs| secs.min(MAX_SECS_BEFORE))
}

/// Names and pins the chart, and records it with its onset in the alert.
fn list_chart_events(state: &State, chart: &Chart, measurement: &Measurement) -> Vec<Event> {
    let mut name = state.alert().unwrap_or_default().name;
    let subject = name_subject(&measurement.labels);
    // The subject leaves out the pod of an exporter, whose other pods would report the same.
    let names_pod =
        subject.iter().flat_map(|text| text.split(", ")).any(|part| part.starts_with("pod "));
    let siblings = if measurement.includes_siblings && names_pod {
        ", and the workload's other pods"
    } else {
        ""
    };
    name.extend(subject.map(|subject| format!(" ({subject}{siblings})")));
    let mut events = vec![
        Event::Item(ItemEvent::Titled { item: chart.id.into(), title: name }),
        Event::Evidence(EvidenceEvent::ChartPinned {
            pin: Pin { evidence: chart.id, view: String::new() },
            pinned: true,
        }),
    ];
    // A first look that its server's stop ended may have drawn the same chart.
    events.extend(state.find_alert_chart().map(|evidence| {
        Event::Evidence(EvidenceEvent::ChartPinned {
            pin: Pin { evidence, view: String::new() },
            pinned: false,
        })
    }));
    let threshold = measurement.threshold;
    let has_risen = chart.estimate.and_then(|onset| onset.has_risen);
    let fires_above = threshold.map(|threshold| !threshold.fires_below).or(has_risen);
    events.extend(update_alert(state, |alert| {
        alert.chart = Some(chart.id);
        alert.labels = Some(measurement.labels.clone());
        alert.onset = chart.estimate.map(|onset| onset.at);
        alert.threshold = threshold.map(|threshold| threshold.value.to_string());
        alert.recovery = fires_above
            .map(|is_above| if is_above { Direction::Down } else { Direction::Up })
            .or(measurement.recovery);
    }));
    events
}

/// The events that move an estimated onset back to errors that began shortly before it. Empty if
/// there are no such errors, or the first look must stop.
pub(super) fn list_earlier_onset_events(state: &State, error_starts: &[Micros]) -> Vec<Event> {
    let Some(onset) = ledger::rules::onset(state) else { return Vec::new() };
    let has_moved = state.alert().is_some_and(|alert| alert.first_errors.is_some());
    if has_moved || state.qualify_onset().is_none() || !state.permits_first_look() {
        return Vec::new();
    }
    let shortly_before = onset.secs() - MAX_ERROR_LEAD_SECS..onset.secs();
    let starts = error_starts.iter().map(|start| start.secs());
    match starts.filter(|secs| shortly_before.contains(secs)).min() {
        Some(secs) => {
            update_alert(state, |alert| alert.first_errors = Some(Micros::from_secs(secs)))
        }
        None => Vec::new(),
    }
}

/// Changes the alert, and moves the incident's onset with it unless a person has entered one.
pub(super) fn update_alert(state: &State, change: impl FnOnce(&mut Alert)) -> Vec<Event> {
    let Some(mut alert) = state.alert() else { return Vec::new() };
    change(&mut alert);
    let mut events = vec![alert.to_event()];
    let onset = alert.first_errors.or(alert.onset).or(alert.held_since);
    let current = state.incident.as_ref().and_then(|incident| incident.onset);
    let is_from_person = current.is_some() && state.qualify_onset().is_none();
    if onset.is_some() && onset != current && !is_from_person {
        events.push(Event::Incident(IncidentEvent::Described {
            title: None,
            onset,
            description: None,
        }));
    }
    events
}
