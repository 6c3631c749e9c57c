//! Stores the alert's chart again when the incident has moved on, so that the record covers all of it.
//!
//! That is when all alerts have resolved, one fires again, a recovery is recorded, or the incident is
//! mitigated or resolved. An alert that fires again also gets its own onset from its episode, and
//! an alert that had resolved before the incident was opened gets the time of its recovery.

use super::history::{Answers, BASELINE_SECS};
use super::impact_end::find_return;
use super::{AlertFollower, MAX_DELAY_SECS, may_fail_until};
use core_services::queries::targets::SourceFacts;
use core_services::requests::actors::system_caller;
use core_services::requests::ids;
use evidence::time::{Micros, Window};
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::event::{CitationKind, Cite, Effect, EntryType, Event, IncidentState};
use ledger::model::state::{LifecycleChange, Stamp, State};
use ledger::rules::alert::AFTERMATH_SECS;
use ledger::rules::episodes::Episode;
use ledger::rules::{incident_start, list_further_onset_events, list_impact_periods};
use service_types::error::ApiError;

/// An alert can fire on its first failing sample, and the start of an outage shows only after several.
const RELAPSE_SECS: i64 = 30;
/// On a chart of days of earlier periods, some minutes of normal time at each end would not show.
const MARGIN_PERCENT: i64 = 10;
const FURTHER_ONSET_TEXT: &str =
    "The alert's metric began to fail again, as estimated from its chart";

pub(super) struct ChartWork {
    effect: Effect,
    /// The event that makes a new chart necessary.
    pub seq: u64,
    /// Set if an alert has fired again since the last chart.
    fired_again: Option<Micros>,
}

impl AlertFollower {
    pub(super) fn find_chart_work(&self, state: &State) -> Option<ChartWork> {
        let effect = state.find_alert_metric().filter(|effect| {
            self.sources.is_live_for(state, &effect.source)
                && self.may_store_unasked(state, &effect.source)
                && !state.is_metric_redacted(effect)
        })?;
        state.incident.as_ref().filter(|incident| incident.closed.is_none())?;
        let charted = state.alert()?.charted_through.unwrap_or(0);
        let is_new = |stamp: &Stamp| {
            stamp.seq > charted && self.clock.now() < stamp.at.plus_secs(MAX_DELAY_SECS)
        };
        let mut changes = state.list_firing_changes();
        changes.retain(|change| change.flaps == 0 && is_new(&change.known));
        let recoveries = (state.timeline_entries())
            .filter(|entry| state.entry_type(entry.id) == Some(EntryType::Recovery))
            .map(|entry| &entry.recorded);
        let endings = state.lifecycle.iter().filter(|entry| {
            matches!(entry.change, LifecycleChange::Status(status) if status != IncidentState::Investigating)
        });
        let stamps = changes.iter().map(|change| &change.known).chain(recoveries);
        let choice = state.timeline.period_choice.as_ref();
        let stamps = stamps.chain(choice.map(|choice| &choice.stamp));
        let stamps = stamps.chain(endings.map(|entry| &entry.stamp)).filter(|stamp| is_new(stamp));
        let seq = stamps.map(|stamp| stamp.seq).max()?;
        let fired_again = changes.iter().rfind(|change| change.is_firing).map(|change| change.at);
        Some(ChartWork { effect, seq, fired_again })
    }

    /// The caller holds the incident's lease.
    pub(super) async fn update_alert_chart(&self, ledger: &LedgerId) -> Result<(), ApiError> {
        let state = self.incidents.state(ledger).await?;
        let (Some(work), Some(sponsor)) = (self.find_chart_work(&state), state.find_rule_sponsor())
        else {
            return Ok(());
        };
        let is_too_soon =
            work.fired_again.is_some_and(|at| self.clock.now() < at.plus_secs(RELAPSE_SECS));
        if is_too_soon || !self.may_query_unasked(&work.effect.source).await {
            return Ok(());
        }
        self.access.authorize_source(sponsor, &work.effect.source).await?;
        let mut window = choose_window(&state, self.clock.now());
        // The window follows from times that somebody without access may have entered.
        if let Some(delegated) = self.find_delegation(&state, &work.effect.source) {
            let [start, end] =
                [window.start, window.end].map(|at| at.clamp(delegated.start, delegated.end));
            window = Window { start, end };
        }
        let request = self.plan_history(&state, &work.effect, window)?;
        let known = state.find_fullest_alert_chart().and_then(|id| state.find_run(id));
        let began = find_start(&state);
        let is_longer = known.map(|run| run.query.window).is_none_or(|known| {
            known.end < request.window.end
                || request.window.start < known.start && began < known.start
        });
        let past =
            state.alert().filter(|alert| alert.recovered.is_none() && state.is_about_past_alert());
        let resolved = past.and_then(|alert| alert.ended);
        drop(state);
        let (mut relapse, mut recovered) = (None, None);
        let needs_outages = work.fired_again.is_some() || resolved.is_some();
        if is_longer || needs_outages {
            let caller = system_caller();
            let runs =
                self.store_history(&caller, ledger, &ids::command(), &request, false).await?;
            if needs_outages {
                let mut lanes = self.check_lanes(ledger).await?;
                relapse = (work.fired_again)
                    .and_then(|fired| Relapse::find(&lanes.list_outages(), fired, runs.values));
                // A notification alone does not tell a recovery from a loss of data or traffic.
                lanes.rules.retain(|lane| lane.as_of.is_some());
                recovered =
                    resolved.and_then(|resolved| find_recovery(&lanes.list_outages(), resolved));
            }
            let state = self.incidents.state(ledger).await?;
            let read =
                move |answers: Answers| find_return(&state, &request, &request.read(&answers));
            // The chart is stored, and must not be stored again only because it cannot be read now.
            let found = self.read_stored_history(ledger, runs, read).await.unwrap_or_default();
            self.record_return(ledger, found).await;
        }
        let derive = |state: &State| {
            let Some(mut alert) = state.alert() else { return Vec::new() };
            alert.charted_through = Some(work.seq);
            alert.recovered = alert.recovered.or(recovered);
            let mut events = vec![alert.to_event()];
            events.extend(relapse.iter().flat_map(|relapse| relapse.list_events(state)));
            events
        };
        self.incidents.record_events(ledger, &ids::SYSTEM.into(), &derive).await
    }
}

/// When the metric recovered from the outage behind an alert that resolved at `resolved`. A person's
/// confirmation says nothing about the metric, and can be retracted.
fn find_recovery(outages: &[Episode], resolved: Micros) -> Option<Micros> {
    let outage = outages.iter().rfind(|outage| outage.began < resolved)?;
    outage.find_recovery().filter(|_| !outage.is_confirmed)
}

/// Chosen periods can begin before the onset.
fn find_start(state: &State) -> Micros {
    let starts = list_impact_periods(state).into_iter().map(|period| period.began);
    starts.fold(incident_start(state), Micros::min)
}

/// From the baseline to now, or to the last known time of a fault that is over.
fn choose_window(state: &State, now: Micros) -> Window {
    let began = incident_start(state);
    let first = find_start(state);
    let margin_secs = (began.secs() - first.secs()) * MARGIN_PERCENT / 100;
    let start = state.list_lanes().skip_set_aside(first.plus_secs(-BASELINE_SECS - margin_secs));
    if may_fail_until(state, now.plus_secs(-AFTERMATH_SECS)) {
        return Window { start, end: now };
    }
    let changes = state.list_firing_changes().into_iter().map(|change| change.at);
    let ends = list_impact_periods(state).into_iter().filter_map(|period| period.ended);
    let actions = state.actions.values().filter_map(|action| Some(action.done.as_ref()?.at));
    let recovery = state.list_lanes().find_recovery();
    let last = changes.chain(ends).chain(actions).chain(recovery).fold(began, Micros::max);
    Window { start, end: last.plus_secs(AFTERMATH_SECS + margin_secs).min(now) }
}

/// The outage behind an alert that fired again.
struct Relapse {
    began: Micros,
    /// When the outage before it ended.
    previous: Micros,
    chart: EvidenceId,
}

impl Relapse {
    fn find(outages: &[Episode], fired: Micros, chart: EvidenceId) -> Option<Self> {
        let mut earlier = outages.iter().rev().filter(|outage| outage.began <= fired);
        let (own, previous) = (earlier.next()?, earlier.next()?);
        Some(Self { began: own.began, previous: previous.find_recovery()?, chart })
    }

    /// Empty if somebody has already recorded an onset for it.
    fn list_events(&self, state: &State) -> Vec<Event> {
        let mut later = state.timeline_entries().filter(|entry| entry.occurred.at >= self.previous);
        if later.any(|entry| state.is_further_onset(entry.id)) {
            return Vec::new();
        }
        let cite = Cite { id: self.chart.into(), line: None, how: CitationKind::RestsOn };
        list_further_onset_events(state, self.began, FURTHER_ONSET_TEXT.to_owned(), vec![cite])
    }
}
