//! Measures an action, when somebody asks and by itself, and records the verdict.
//!
//! While the window after the action is open, the shared reading of its metric shows the verdict so
//! far. Whenever that is clear and new, and once more when the window ends, the history is stored as
//! evidence and judged from there.

use super::history::{Answers, OPERATION, Request};
use super::present::AlertMetric;
use super::{AlertFollower, MAX_DELAY_SECS};
use analysis::framework::selection::within;
use core_services::queries::targets::SourceFacts;
use core_services::requests::actors::system_caller;
use core_services::requests::ids;
use core_services::requests::refusal::refuse;
use core_services::results::effects::{check_fits, compare_windows};
use evidence::reading::Series;
use evidence::time::{Micros, Window};
use ledger::id::{ActionId, ActorId, CommandId, LedgerId};
use ledger::model::event::{ActionEvent, Effect, Event};
use ledger::model::state::{Action, State};
use ledger::rules::action_status::find_current_assessment;
use ledger::rules::assessment::{Assessment, Judgement};
use ledger::rules::episodes::Lanes;
use ledger::rules::{MeasurementStage, effect_windows, find_next_action, measurement_stage};
use recovery::assessment::MetricHistory;
use service_types::error::ApiError;
use services::actions::MIN_EARLY_SECS;
use services::caller::Caller;
use sources::clock::{is_ahead, is_recent};

/// Each revision stores two results, so a verdict that keeps changing waits for the end of its window.
const MAX_EARLY_REVISIONS: u32 = 8;
/// How often an action is measured again if its metric is not read live.
const REMEASURE_SECS: i64 = 120;
/// A default time of "now" is at most this much older than the event that records it.
const MAX_WRITE_SECS: i64 = 2;

impl AlertFollower {
    /// The actions that Inquest is still to measure by itself.
    pub(super) fn list_open_measurements(&self, state: &State) -> Vec<ActionId> {
        let open = state.actions.values().filter(|action| self.is_being_measured(state, action));
        open.map(|action| action.id).collect()
    }

    fn is_being_measured(&self, state: &State, action: &Action) -> bool {
        let (Some(done), Some((_, after))) = (&action.done, effect_windows(state, action)) else {
            return false;
        };
        let chosen = action.expects.as_ref().map(|(stamp, _)| stamp.at);
        let due = after.end.max(done.latest_stamp().at).max(chosen.unwrap_or_default());
        // Any other metric was chosen or seen by the owner of its stream, who has access.
        let may_store = |effect: &Effect| {
            self.may_store_unasked(state, &effect.source) || !state.is_alert_metric(effect)
        };
        state.find_measuring_sponsor(action).is_some()
            && after.start < after.end
            && self.clock.now() < due.plus_secs(MAX_DELAY_SECS)
            && state.choose_metric(action).is_some_and(|effect| {
                self.sources.is_live_for(state, &effect.source) && may_store(&effect)
            })
            && measurement_stage(state, action) != Some(MeasurementStage::Final)
    }

    /// Stores a measurement if one is due. The caller holds the incident's lease.
    pub(super) async fn continue_measuring(
        &self,
        ledger: &LedgerId,
        id: ActionId,
    ) -> Result<(), ApiError> {
        self.check_lanes(ledger).await?;
        self.adopt_alert_metric(ledger, id).await?;
        let state = self.incidents.state(ledger).await?;
        let action = state.actions.get(&id).filter(|action| self.is_being_measured(&state, action));
        let Some(action) = action else { return Ok(()) };
        let (Some(Setup { effect, before, after, .. }), Some(sponsor)) =
            (Setup::find(&state, id), state.find_measuring_sponsor(action))
        else {
            return Ok(());
        };
        let now = self.clock.now();
        if check_measurable(id, after, now).is_err()
            || !self.may_query_unasked(&effect.source).await
        {
            return Ok(());
        }
        self.access.authorize_source(sponsor, &effect.source).await?;
        if now < after.end && !self.has_early_news(ledger, &state, action, &effect, sponsor).await?
        {
            return Ok(());
        }
        drop(state);
        let authorized = Authorized { effect, done_at: before.end };
        self.store_measurement(&system_caller(), ledger, &ids::command(), id, &authorized).await
    }

    /// Whether a measurement is worth storing while its window is still open.
    async fn has_early_news(
        &self,
        ledger: &LedgerId,
        state: &State,
        action: &Action,
        effect: &Effect,
        sponsor: &ActorId,
    ) -> Result<bool, ApiError> {
        let (now, stored) = (self.clock.now(), find_current_assessment(state, action));
        if state.find_assessment(action).is_some_and(|found| found.revision >= MAX_EARLY_REVISIONS)
        {
            return Ok(false);
        }
        // Only the main metric is read live, so that further rules cost no further queries.
        if state.is_alert_metric(effect)
            && state.find_main_metric().is_some_and(|main| main.ask != effect.ask)
        {
            let is_old = |found: Assessment| {
                let mut revised = found.clone();
                state.list_lanes().judge(&mut revised, None);
                !revised.agrees_with(&found)
                    || !is_recent(found.window_after.end, REMEASURE_SECS, now)
            };
            return Ok(stored.is_none_or(is_old));
        }
        let metric = AlertMetric::new(ledger, state, effect);
        let present = self.read_shared(&metric, sponsor).await?;
        let measured = action.measured.as_ref().map(|(stamp, ..)| stamp.at);
        // Stamps do not follow a clock that is set back, but the end of a measured window does.
        let measured = (measured.filter(|at| !is_ahead(*at, now)))
            .or_else(|| Some(state.find_assessment(action)?.window_after.end));
        let is_newer = present.action == Some(action.id) && Some(present.read_at) > measured;
        let is_news = |found: &Assessment| {
            found.judgement != Judgement::TooEarly
                && stored.as_ref().is_none_or(|stored| !stored.agrees_with(found))
        };
        Ok(is_newer && present.assessment.as_ref().is_some_and(is_news))
    }

    /// Gives an action without a metric of its own that of the alert which suits it best.
    pub(super) async fn adopt_alert_metric(
        &self,
        ledger: &LedgerId,
        id: ActionId,
    ) -> Result<(), ApiError> {
        let derive = |state: &State| {
            let effect = choose_better_metric(state, id).map(Box::new);
            effect
                .map(|effect| Event::Action(ActionEvent::MetricChosen { action: id, effect }))
                .into_iter()
                .collect::<Vec<_>>()
        };
        if derive(&*self.incidents.state(ledger).await?).is_empty() {
            return Ok(());
        }
        self.incidents.record_events(ledger, &ids::SYSTEM.into(), &derive).await
    }

    /// Sends no query unless the action's metric and time are still the `authorized` ones. Somebody
    /// without access to the source may have replaced them since that check.
    pub(super) async fn store_measurement(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        command_id: &CommandId,
        id: ActionId,
        authorized: &Authorized,
    ) -> Result<(), ApiError> {
        let state = self.incidents.state(ledger).await?;
        let setup = Setup::find(&state, id).ok_or(ApiError::Missing)?;
        if setup.effect != authorized.effect || setup.before.end != authorized.done_at {
            return Ok(());
        }
        // A recording answers for one window only, and knows nothing after its end.
        let recorded = self.sources.find_recorded_fix(&setup.effect).map(|fix| fix.window);
        let now = recorded.map_or_else(|| self.clock.now(), |window| window.end);
        let judged = setup.clone();
        let blank = setup.to_blank(now);
        let (start, end) = (blank.window_before.start, blank.window_after.end);
        let mut request = match recorded {
            Some(window) => self.plan_history(&state, &setup.effect, window)?,
            None => self.plan_recent_history(&state, &setup.effect, start, end)?,
        };
        // The baseline follows from the onset, which somebody without access may have entered.
        if caller.actor.id.0 == ids::SYSTEM
            && let Some(delegated) = self.find_delegation(&state, &setup.effect.source)
        {
            request.skip_steps_before(delegated.start.min(start));
        }
        let lanes = state.list_lanes();
        drop(state);
        let runs = self.store_history(caller, ledger, command_id, &request, true).await?;
        let judge = move |answers: Answers| {
            let assessment =
                judged.assess(&request, &request.read(&answers), &answers.values, &lanes, now);
            let [before, after] = [blank.window_before, blank.window_after]
                .map(|window| within(&answers.values, window));
            (assessment, compare_windows((runs.values, &before), (runs.values, &after)))
        };
        let (mut assessment, measured) = self.read_stored_history(ledger, runs, judge).await?;
        check_fits(&measured)?;
        // Recording this would make a mistyped metric final.
        if measured.0.points == 0 && measured.1.points == 0 {
            let why = "the metric has no data in either window";
            return Err(refuse(OPERATION, why, "Change the metric."));
        }
        assessment.checks = runs.checks;
        let derive = |state: &State| {
            // The time, the metric or a neighbour of the action may have changed meanwhile.
            if Setup::find(state, id).as_ref() != Some(&setup) {
                return Vec::new();
            }
            let (before, after) = measured.clone();
            let mut assessment = assessment.clone();
            state.list_lanes().judge(&mut assessment, setup.next_action);
            let earlier = state.actions.get(&id).and_then(|action| state.find_assessment(action));
            assessment.count_revision(earlier.as_ref());
            vec![
                Event::Action(ActionEvent::EffectMeasured {
                    action: id,
                    before: Box::new(before),
                    after: Box::new(after),
                }),
                assessment.to_event(id),
            ]
        };
        self.incidents.record_events(ledger, &caller.actor.id, &derive).await
    }
}

/// What an action was like when access to its source was checked.
pub(super) struct Authorized {
    pub effect: Effect,
    pub done_at: Micros,
}

/// What the measurement of an action depends on.
#[derive(Clone, PartialEq)]
pub(super) struct Setup {
    pub effect: Effect,
    pub before: Window,
    pub after: Window,
    /// Whether the action's time defaulted to the time at which it was recorded.
    pub is_untimed: bool,
    next_action: Option<Micros>,
}

impl Setup {
    /// `None` unless the action is done and has a metric.
    pub fn find(state: &State, id: ActionId) -> Option<Self> {
        let action = state.actions.get(&id)?;
        let (before, after) = effect_windows(state, action)?;
        let done = action.done.as_ref()?;
        let is_untimed =
            done.corrected.is_none() && done.recorded.at < done.at.plus_secs(MAX_WRITE_SECS);
        Some(Self {
            effect: state.choose_metric(action)?,
            before,
            after,
            is_untimed,
            next_action: find_next_action(state, done.at),
        })
    }

    /// An assessment with only the windows, as far as they have passed.
    fn to_blank(&self, now: Micros) -> Assessment {
        let end = self.after.end.min(now).max(self.after.start);
        Assessment::new(self.before, Window { end, ..self.after }, self.after.secs())
    }

    pub(crate) fn assess(
        &self,
        request: &Request,
        history: &MetricHistory,
        values: &[Series],
        lanes: &Lanes,
        now: Micros,
    ) -> Assessment {
        let blank = self.to_blank(now);
        let mut ranked =
            lanes.rank_for_action(self.before.end, self.after).into_iter().chain(&lanes.rules);
        let mut assessment = match ranked.find(|lane| request.rules.contains(&lane.rule)) {
            Some(lane) => history.assess_for_rule(&blank, request.reference, lane, self.is_untimed),
            None => history.assess(&blank, request.reference, self.is_untimed),
        };
        assessment.unit = request.find_unit(values);
        lanes.judge(&mut assessment, self.next_action);
        assessment
    }
}

/// The metric of an alert that was firing at the action. `None` if the action already has it, or has a
/// metric of its own.
pub(super) fn choose_better_metric(state: &State, id: ActionId) -> Option<Effect> {
    let Setup { effect, before, after, .. } = Setup::find(state, id)?;
    let action = state.actions.get(&id)?;
    let default = action.expects.is_none().then(|| effect.clone());
    // Choosing for a person must not make Inquest the sponsor of windows that they have set.
    let delegated = state.find_delegation(&effect.source)?;
    let earliest = before.end.plus_secs(-i64::from(effect.before_secs));
    let latest = after.start.plus_secs(effect.after_secs.into());
    if !state.is_alert_metric(&effect) || earliest < delegated.start || delegated.end < latest {
        return default;
    }
    let lanes = state.list_lanes();
    let ranked = lanes.rank_for_action(before.end, after).into_iter();
    let mut metrics = ranked.filter_map(|lane| state.find_alert_rule(lane.rule)?.metrics.pop());
    match metrics.find(|metric| metric.source == effect.source) {
        Some(Effect { ask: spec, direction, .. }) if spec != effect.ask => {
            Some(Effect { ask: spec, direction, ..effect })
        }
        _ => default,
    }
}

pub(super) fn check_measurable(
    action: ActionId,
    after: Window,
    now: Micros,
) -> Result<(), ApiError> {
    if after.start == after.end {
        let why = format!("the next action was done before {action} had settled");
        return Err(refuse(OPERATION, why, "Measure the later action, or shorten the wait."));
    }
    let earliest = after.start.plus_secs(MIN_EARLY_SECS).min(after.end);
    if now < earliest {
        let why =
            format!("the first reading of {action} is possible at {} UTC", earliest.day_time());
        return Err(refuse(OPERATION, why, "Measure it then."));
    }
    Ok(())
}
