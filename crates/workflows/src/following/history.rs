//! Runs the two queries for a metric's history (its values over time, and the checks on them), with
//! or without storing them as evidence.

use super::AlertFollower;
use super::kept_steps::Renewal;
use charts::inline::name_unit;
use core_services::failed;
use core_services::parsing::{compute, hold_memory, parse_evidence};
use core_services::queries::peek::{Reader, find_flaw};
use core_services::queries::runs::RunRequest;
use core_services::requests::ids::{SYSTEM, derive_command};
use core_services::requests::refusal::refuse;
use core_services::results::effects::parse_series;
use evidence::query::promql::{infer_share_unit, split_by_metric, unit_of};
use evidence::query::zero_fill::strip_zero_fill;
use evidence::query::{Query, QuerySpec};
use evidence::reading::Series;
use evidence::time::{Micros, Window};
use ledger::id::{ActorId, CommandId, EvidenceId, LedgerId, TimelineEntryId};
use ledger::model::event::{Effect, Event, ItemEvent};
use ledger::model::linked_runs::RunLink;
use ledger::model::redacted::has_redaction_mark;
use ledger::model::state::{Progress, State};
use ledger::rules::alert::Alert;
use recovery::assessment::{MetricHistory, Plan, Reference, Results};
use service_types::alerts::Outage;
use service_types::error::ApiError;
use service_types::records::RunStarted;
use services::caller::Caller;
use std::sync::Arc;
use std::time::Duration;

pub(super) const OPERATION: &str = "could not measure the effect";
/// A history starts this long before the onset, which gives it a baseline.
pub(super) const BASELINE_SECS: i64 = 900;
/// A reading of the present or of an action goes back at most this far. A longer one would need steps
/// too coarse to date a recovery.
const MAX_RECENT_SECS: i64 = 7_200;
/// About one point per pixel of a chart's width.
const MAX_POINTS: u32 = 750;
/// The step for a source whose scrape interval is unknown. It is at most a usual interval.
const DEFAULT_STEP_SECS: i64 = 10;
/// A range usually holds at least this many scrapes, so a short one shows a short interval.
const SCRAPES_PER_RANGE: i64 = 4;
/// Both queries together stay below the usual proxy timeout of a minute.
pub(crate) const QUERY_TIMEOUT: Duration = Duration::from_secs(25);
const CHECKS_TITLE: &str = "Traffic and latest values behind a metric";

/// A metric, and the time over which to read it.
#[derive(Clone)]
pub(super) struct Request {
    pub effect: Effect,
    /// The alert rules that have this metric.
    pub rules: Vec<TimelineEntryId>,
    pub plan: Plan,
    pub reference: Reference,
    pub window: Window,
    pub step_secs: u32,
    /// The unit that a person has set.
    unit: Option<String>,
}

/// The results of a [`Request`].
pub(super) struct Answers {
    pub values: Vec<Series>,
    pub checks: Vec<Series>,
}

/// The results of a [`Request`] that is repeated as time passes.
pub(super) struct LiveAnswers {
    pub answers: Answers,
    /// That of the values, and then that of the checks if there are any.
    renewals: Vec<Renewal>,
}

impl LiveAnswers {
    pub fn is_partial(&self) -> bool {
        self.renewals.iter().any(|renewal| renewal.is_partial)
    }

    /// Spares the next reading the steps before the end of the data.
    pub(crate) fn keep_settled(&self, history: &MetricHistory) {
        let Some(data_end) = history.find_data_end() else { return };
        let Answers { values, checks } = &self.answers;
        for (renewal, series) in self.renewals.iter().zip([values, checks]) {
            renewal.keep(series, data_end);
        }
    }
}

/// The runs that hold the [`Answers`].
#[derive(Clone, Copy)]
pub(super) struct Runs {
    pub values: EvidenceId,
    pub checks: Option<EvidenceId>,
}

impl Request {
    fn to_query(&self, text: &str) -> Query {
        Query { ask: QuerySpec::promql_range(text, self.step_secs), window: self.window }
    }

    pub(crate) fn skip_steps_before(&mut self, earliest: Micros) {
        let step = Micros::from_secs(self.step_secs.max(1).into()).0;
        let allowed = (self.window.end.0 - earliest.0).max(0) / step * step;
        self.window.start = self.window.start.max(Micros(self.window.end.0 - allowed));
    }

    pub fn read(&self, answers: &Answers) -> MetricHistory {
        let Answers { values, checks } = answers;
        let results = Results { values, checks, window: self.window, step_secs: self.step_secs };
        MetricHistory::read(&self.plan, results, self.effect.direction)
    }

    pub fn find_unit(&self, values: &[Series]) -> String {
        let text = strip_zero_fill(&self.plan.values);
        let inferred = infer_share_unit(text, values).map_or_else(|| unit_of(text), str::to_owned);
        let known = self.unit.clone().unwrap_or(inferred);
        split_by_metric(text, values)
            .first()
            .map(|metric| name_unit(metric, &known))
            .unwrap_or_default()
    }
}

impl AlertFollower {
    /// From the baseline, as far as that is recent, to `end`. It always includes `needed_start`.
    pub(super) fn plan_recent_history(
        &self,
        state: &State,
        effect: &Effect,
        needed_start: Micros,
        end: Micros,
    ) -> Result<Request, ApiError> {
        self.plan_history(state, effect, choose_recent_window(state, needed_start, end))
    }

    /// Like [`Self::plan_recent_history`], but no later reading begins at an earlier step, which would
    /// have to fetch its whole window.
    pub(super) fn plan_live_history(
        &self,
        state: &State,
        effect: &Effect,
        needed_start: Micros,
        now: Micros,
    ) -> Result<Request, ApiError> {
        let window = choose_recent_window(state, needed_start, now);
        let mut request = self.plan_history(state, effect, window)?;
        let last_start = request.window.end.plus_secs(-i64::from(request.step_secs));
        request.skip_steps_before(window.start.min(last_start));
        Ok(request)
    }

    /// The window is cut to what the source allows, and moved to whole steps, so that readings at
    /// different times have the same samples.
    pub(super) fn plan_history(
        &self,
        state: &State,
        effect: &Effect,
        window: Window,
    ) -> Result<Request, ApiError> {
        let rules = state.list_rules_of_metric(effect);
        let rule = rules
            .iter()
            .filter_map(|id| state.find_alert_rule(*id))
            .find(|rule| rule.query.is_some());
        let is_charted = |alert: &Alert| {
            rule.as_ref()
                .map_or_else(|| state.is_alert_metric(effect), |rule| rule.name == alert.name)
        };
        let alert = state.alert().filter(is_charted).unwrap_or_default();
        // The state of a rule that can be read comes with its episodes.
        let labels = alert.labels.as_deref().filter(|_| rule.is_none());
        let labels = labels.filter(|labels| {
            !has_redaction_mark(&alert.name)
                && !labels.iter().any(|(_, value)| has_redaction_mark(value))
        });
        let own = labels.map(|labels| (alert.name.as_str(), labels));
        let plan = Plan::new(effect.ask.text(), own);
        let max_points = self.catalog.find_source(&effect.source)?.max_points.clamp(3, MAX_POINTS);
        let source = self.sources.find(&effect.source).ok_or(ApiError::Missing)?;
        let allowed = source.config().policy.max_window_hours.map(|hours| i64::from(hours) * 3_600);
        let secs = allowed.map_or(window.secs(), |allowed| allowed.min(window.secs())).max(1);

        let finest = self.choose_finest_step(&effect.source, plan.lookback_secs);
        let step_secs = finest * (secs / (finest * i64::from(max_points - 1)) + 1);
        let end = Micros::from_secs(window.end.secs() - window.end.secs().rem_euclid(step_secs));
        Ok(Request {
            effect: effect.clone(),
            rules,
            plan,
            reference: Reference {
                onset: ledger::rules::onset(state),
                threshold: match rule.and_then(|rule| rule.query) {
                    Some(query) => query.threshold,
                    None => alert.threshold.and_then(|text| text.parse().ok()),
                },
            },
            window: Window { start: end.plus_secs(-(secs / step_secs).max(1) * step_secs), end },
            step_secs: u32::try_from(step_secs).map_err(failed)?,
            unit: alert.chart.and_then(|id| state.find_unit(id)).map(str::to_owned),
        })
    }

    /// The source's scrape interval, as far as it is known or a query's range suggests it.
    pub(super) fn choose_finest_step(&self, source: &str, range_secs: i64) -> i64 {
        let configured = self.sources.list_scrape_intervals().find(|(name, _)| *name == source);
        match (configured, range_secs) {
            (Some((_, secs)), _) => i64::from(secs),
            (None, 0) => DEFAULT_STEP_SECS,
            (None, range) => (range / SCRAPES_PER_RANGE).min(DEFAULT_STEP_SECS),
        }
        .max(1)
    }

    /// The outages of the alert's metric until `end`, including one that has only just begun. `None`
    /// if `who` may not use the source, or if it cannot be read now. Nothing is recorded.
    pub(crate) async fn peek_outages(
        &self,
        ledger: &LedgerId,
        state: &State,
        who: &ActorId,
        end: Micros,
    ) -> Option<Vec<Outage>> {
        let effect = state.find_alert_metric()?;
        self.check_unasked_reading(who, &effect.source).await.ok()?;
        let request = self.plan_recent_history(state, &effect, end, end).ok()?;
        let live = self.peek_history(ledger, who, &request).await.ok()?;
        let answers = (!live.is_partial()).then_some(live.answers)?;
        let read = move || {
            let mut condition = request.read(&answers).find_condition(request.reference);
            condition.outages.extend(condition.fresh_relapse.map(|began| Outage::new(began, None)));
            condition.outages
        };
        compute(ledger, read).await.ok()
    }

    /// Nothing is recorded. The error says why there are no answers.
    pub(super) async fn peek_history(
        &self,
        ledger: &LedgerId,
        who: &ActorId,
        request: &Request,
    ) -> Result<LiveAnswers, String> {
        let Effect { stream, source, .. } = &request.effect;
        let reader = Reader { ledger, who, stream, source };
        let values = self.peek_steps(reader, request.to_query(&request.plan.values)).await?;
        let mut answers = Answers { values: values.series, checks: Vec::new() };
        let mut renewals = vec![values.renewal];
        if let Some(text) = &request.plan.checks {
            let checks = self.peek_steps(reader, request.to_query(text)).await?;
            answers.checks = checks.series;
            renewals.push(checks.renewal);
        }
        Ok(LiveAnswers { answers, renewals })
    }

    /// Stores the results as evidence. Without `has_checks`, it stores only the values.
    pub(super) async fn store_history(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        command_id: &CommandId,
        request: &Request,
        has_checks: bool,
    ) -> Result<Runs, ApiError> {
        let to_run = |text: &str| {
            let Effect { stream, source, .. } = request.effect.clone();
            RunRequest::new(stream, source, request.to_query(text))
        };
        let values =
            self.run_to_end(caller, ledger, command_id, to_run(&request.plan.values)).await?;
        let Some(text) = request.plan.checks.as_deref().filter(|_| has_checks) else {
            return Ok(Runs { values, checks: None });
        };
        let mut run = to_run(text);
        // As a probe, it stays out of the lists of results, and is redacted along with the values.
        run.link = Some(RunLink::ProbeOf(values));
        run.describe = Some(Box::new(|id| {
            Event::Item(ItemEvent::Titled { item: id.into(), title: CHECKS_TITLE.to_owned() })
        }));
        let checks = self.run_to_end(caller, ledger, command_id, run).await?;
        Ok(Runs { values, checks: Some(checks) })
    }

    async fn run_to_end(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        command_id: &CommandId,
        run: RunRequest,
    ) -> Result<EvidenceId, ApiError> {
        let state = self.incidents.state(ledger).await?;
        if caller.actor.id.0 == SYSTEM && !state.redactions.is_empty() {
            Box::pin(self.check_names(ledger, &state, &caller.actor.id, &run)).await?;
        }
        // Trying again after a failure has to send new queries.
        let command_id = derive_command(command_id, &state.seq.to_string());
        let id = match self.queries.enqueue(caller, (ledger, &state), &command_id, run).await? {
            RunStarted::InLine { evidence, .. } => evidence,
            RunStarted::NotSent { reason, .. } => {
                return Err(refuse(OPERATION, &reason.what, &reason.todo));
            }
        };
        drop(state);
        let state = self.wait_for_run(ledger, id, QUERY_TIMEOUT).await?;
        let (why, hint) = match state.find_run(id).map(|run| &run.progress) {
            Some(Progress::Answered(answer)) => match find_flaw(&answer.summary) {
                Some(flaw) => {
                    (format!("query {id} failed: {flaw}"), "Fix the cause and measure again.")
                }
                None => return Ok(id),
            },
            Some(Progress::Pending) => {
                (format!("query {id} is still running"), "Measure again once it has finished.")
            }
            _ => (format!("query {id} ended without a result"), "Measure again."),
        };
        Err(refuse(OPERATION, why, hint))
    }

    /// Tries the query without storing it, and refuses if its result could bring redacted text back.
    async fn check_names(
        &self,
        ledger: &LedgerId,
        state: &State,
        who: &ActorId,
        run: &RunRequest,
    ) -> Result<(), ApiError> {
        let reader = Reader { ledger, who, stream: &run.stream, source: &run.source };
        let series = self.queries.peek_series(reader, run.query.clone()).await;
        let series =
            series.map_err(|why| refuse(OPERATION, why, "Fix the cause and measure again."))?;
        if self
            .results
            .load_safe_names(ledger, state)
            .await?
            .allows_series(run.query.ask.text(), &series)
        {
            return Ok(());
        }
        let why = "the metric has new series, whose names may contain redacted text";
        Err(refuse(OPERATION, why, "Choose a metric without those labels, or report the outcome."))
    }

    /// Applies `read` to the stored results on a blocking thread.
    pub(super) async fn read_stored_history<T: Send + 'static>(
        &self,
        ledger: &LedgerId,
        runs: Runs,
        read: impl FnOnce(Answers) -> T + Send + 'static,
    ) -> Result<T, ApiError> {
        let state = self.incidents.state(ledger).await?;
        let load = |id| parse_evidence(self.bodies.as_ref(), ledger, &state, id, parse_series);
        hold_memory(async {
            let values = load(runs.values).await?;
            let checks = match runs.checks {
                Some(id) => load(id).await?,
                None => Vec::new(),
            };
            compute(ledger, move || read(Answers { values, checks })).await
        })
        .await
    }
}

fn choose_recent_window(state: &State, needed_start: Micros, end: Micros) -> Window {
    let onset = ledger::rules::onset(state).unwrap_or(needed_start).min(needed_start);
    let start = onset.plus_secs(-BASELINE_SECS).max(end.plus_secs(-MAX_RECENT_SECS));
    Window { start: state.list_lanes().skip_set_aside(start).min(needed_start), end }
}

impl AlertFollower {
    /// The state once the run has ended, or as it is after `limit`.
    async fn wait_for_run(
        &self,
        ledger: &LedgerId,
        run: EvidenceId,
        limit: Duration,
    ) -> Result<Arc<State>, ApiError> {
        let has_ended = |state: &State| !state.is_pending(run);
        self.incidents.wait_until(ledger, &has_ended, self.tasks.deadline(limit)).await
    }
}
