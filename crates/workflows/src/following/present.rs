//! Reads a metric's current value, at most once in 15 seconds for each incident.

use super::history::{Answers, Request};
use super::impact_end::find_return;
use super::measure::{Setup, choose_better_metric};
use super::subject::{Reading, Subject};
use super::{AlertFollower, is_ongoing};
use async_trait::async_trait;
use core_services::parsing::compute;
use core_services::queries::targets::SourceFacts;
use evidence::time::{Micros, Window};
use ledger::id::{ActorId, LedgerId};
use ledger::model::event::{Direction, Effect};
use ledger::model::state::State;
use ledger::rules::Impact;
use ledger::rules::assessment::Level;
use ledger::rules::episodes::Lanes;
use recovery::assessment::MetricHistory;
use service_types::alerts::{Outage, Present};
use service_types::error::ApiError;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;

pub(super) struct AlertMetric {
    ledger: LedgerId,
    effect: Effect,
    /// A reading from before a redaction is not used after it.
    redaction_count: usize,
}

impl AlertMetric {
    pub fn new(ledger: &LedgerId, state: &State, effect: &Effect) -> Self {
        Self {
            ledger: ledger.clone(),
            effect: effect.clone(),
            redaction_count: state.redactions.len(),
        }
    }
}

#[async_trait]
impl Subject for AlertMetric {
    type Reading = Present;

    fn source(&self) -> &str {
        &self.effect.source
    }

    fn name(&self) -> String {
        format!("{}-{}", name_reading(&self.ledger, &self.effect), self.redaction_count)
    }

    async fn read(
        &self,
        follower: &AlertFollower,
        who: &ActorId,
        _: Present,
    ) -> Result<Present, ApiError> {
        follower.take_present(&self.ledger, &self.effect, who).await
    }
}

impl Reading for Present {
    fn read_at(&self) -> Micros {
        self.read_at
    }

    fn outdate(self, now: Micros, problem: String) -> Self {
        Self::unknown(now, problem)
    }
}

impl AlertFollower {
    /// `None` if the incident is over or about a past alert, or if its alert has no metric on a live source.
    pub(crate) async fn read_alert_present(
        &self,
        ledger: LedgerId,
        state: Arc<State>,
        viewer: ActorId,
    ) -> Result<Option<Present>, ApiError> {
        let effect = state
            .find_main_metric()
            .filter(|effect| self.sources.is_live_for(&state, &effect.source));
        let Some(effect) = effect.filter(|_| is_ongoing(&state)) else {
            return Ok(None);
        };
        let subject = AlertMetric::new(&ledger, &state, &effect);
        let redaction_count = subject.redaction_count;
        let mut present = self.read_briefly(subject, viewer).await?;
        // A notification or a person may have changed the lanes since the reading.
        let state = self.incidents.state(&ledger).await?;
        if state.redactions.len() != redaction_count {
            withhold_names(&mut present);
        }
        present.follow_rules(self.load_lanes(&ledger, &state).await?);
        for ended in present.outages.iter_mut().filter_map(|outage| outage.ended.as_mut()) {
            *ended = state.date_recovery(&present.lanes, *ended);
        }
        if let Some(Outage { began, ended: Some(ended) }) = present.outages.last_mut()
            && let Some(end) =
                Impact::of(&state).find_observed_end().filter(|end| *began < end.at())
        {
            *ended = end.at();
        }
        // The action may have moved to the metric of another rule, or be about to.
        let metric = present.action.and_then(|id| {
            choose_better_metric(&state, id).or_else(|| Some(Setup::find(&state, id)?.effect))
        });
        if metric.is_none_or(|metric| metric.ask != effect.ask) {
            (present.action, present.assessment) = (None, None);
        }
        if let Some(assessment) = &mut present.assessment {
            present.lanes.judge(assessment, None);
        }
        Ok(Some(present))
    }

    async fn take_present(
        &self,
        ledger: &LedgerId,
        effect: &Effect,
        who: &ActorId,
    ) -> Result<Present, ApiError> {
        let earlier = self.incidents.state(ledger).await?;
        let lanes = match earlier.find_rule_sponsor().filter(|_| earlier.is_alert_metric(effect)) {
            Some(sponsor) => self.read_lanes(ledger, sponsor).await?,
            None => Lanes::default(),
        };
        let (current, now) = (self.incidents.state(ledger).await?, self.clock.now());
        let state = &*current;
        let is_measured_now = |setup: &Setup| {
            (setup.after.start..setup.after.end).contains(&now)
                && name_reading(ledger, &setup.effect) == name_reading(ledger, effect)
        };
        let mut active = state.actions.keys().filter(|id| !state.is_retracted(**id));
        let open =
            active.find_map(|id| Some((*id, Setup::find(state, *id).filter(is_measured_now)?)));
        let needed_start = open.as_ref().map_or(now, |(_, setup)| setup.before.start);
        let request = self.plan_live_history(state, effect, needed_start, now)?;
        let live = match self.peek_history(ledger, who, &request).await {
            Ok(live) => live,
            Err(why) => {
                return Ok(Present::unknown(
                    now,
                    format!("{} could not be read: {why}.", effect.source),
                ));
            }
        };
        let safe = self.results.load_safe_names(ledger, state).await?;
        let read = move || {
            let answers = &live.answers;
            let history = request.read(answers);
            live.keep_settled(&history);
            let found = find_return(&current, &request, &history).filter(|_| !live.is_partial());
            let returned = found.map(|found| found.returned);
            let mut present = describe(&request, &history, answers, &lanes, returned, now);
            if live.is_partial() {
                mark_partial(&mut present);
            } else if let Some((id, setup)) = open {
                present.action = Some(id);
                present.assessment =
                    Some(setup.assess(&request, &history, &answers.values, &lanes, now));
            }
            if !safe.allows_series(&request.plan.values, &answers.values) {
                withhold_names(&mut present);
            }
            (present, found)
        };
        let (present, found) = compute(ledger, read).await?;
        self.record_return(ledger, found).await;
        Ok(present)
    }
}

/// The failing series may be the ones that are missing, so a partial result shows no recovery.
fn mark_partial(present: &mut Present) {
    present.is_partial = true;
    present.is_healthy = false;
    present.since_recovery = None;
    present.firing = present.firing.filter(|firing| firing.is_firing);
    if let Some(last) = present.outages.last_mut() {
        last.ended = None;
    }
}

fn withhold_names(present: &mut Present) {
    present.has_withheld_names = true;
    present.worst_series.clear();
    present.series_count = 0;
    if let Some(assessment) = &mut present.assessment {
        assessment.series.clear();
    }
}

/// `returned` is when the metric was back in its usual range after the last outage.
fn describe(
    request: &Request,
    history: &MetricHistory,
    answers: &Answers,
    lanes: &Lanes,
    returned: Option<Micros>,
    now: Micros,
) -> Present {
    let condition = history.find_condition(request.reference);
    let mut present = Present {
        read_at: now,
        unit: request.find_unit(&answers.values),
        points: history.list_points(),
        worst_series: history.list_worst_series(),
        series_count: history.count_series(),
        data_end: history.find_data_end(),
        // A failing value comes from the newest sample. Only a healthy value can be one scrape behind.
        known_end: condition.recovered.and(history.find_known_end()),
        range_secs: request.plan.lookback_secs,
        normal: condition.normal,
        value: condition.recovered.or(history.find_newest_value()),
        is_healthy: condition.recovered.is_some(),
        is_failing: condition.is_failing,
        outages: condition.outages,
        ..Present::default()
    };
    if let Some(last) = lanes.list_outages().last() {
        let recovery = lanes.find_recovery();
        present.outages = vec![Outage::new(last.began, recovery)];
        present.value = history.find_newest_value();
        present.known_end = recovery.and(match present.value {
            Some(_) => history.find_known_end(),
            None => lanes.find_known_end(),
        });
        // One level would misstate a metric that is still on its way back.
        let settled = recovery.and(returned).or(recovery.filter(|_| last.is_confirmed));
        present.since_recovery = settled.filter(|_| present.value.is_some()).and_then(|start| {
            Some(Level { value: history.measure_since(start)?, window: Window { start, end: now } })
        });
        let own = lanes.rules.iter().find(|lane| request.rules.contains(&lane.rule));
        present.normal =
            own.filter(|lane| lane.as_of.is_some()).map_or(present.normal, |lane| lane.normal);
    }
    if let Some(outage) = present.outages.last().filter(|last| last.began >= request.window.start) {
        let during = present.points.iter().filter(|(at, _)| *at >= outage.began);
        let worse = if request.effect.direction == Direction::Down { f64::max } else { f64::min };
        present.worst = during.map(|(_, value)| *value).reduce(worse);
    }
    // An alert also resolves when its data ends, and a source without data records no alert.
    present.firing =
        history.find_firing().filter(|firing| firing.is_firing || history.is_current());
    let has_value = history.find_newest_value().is_some();
    present.problem = match present.data_end {
        None => Some("The metric has no recent data.".to_owned()),
        Some(end) if !history.is_current() => {
            Some(format!("The data ends at {}.", Present::format_time(end, now)))
        }
        Some(_) if condition.has_lost_traffic && (!has_value || !condition.is_failing) => {
            Some("Most of the traffic has gone, so the metric says little.".to_owned())
        }
        Some(_) if !has_value => Some("The metric has no value at the moment.".to_owned()),
        Some(_) => None,
    };
    present.has_gap_in_rule_data = present.problem.is_some() && !lanes.rules.is_empty();
    present
}

fn name_reading(ledger: &LedgerId, effect: &Effect) -> String {
    let mut hasher = DefaultHasher::new();
    (&effect.source, effect.ask.text(), effect.direction).hash(&mut hasher);
    format!("present/{ledger}/{:x}", hasher.finish())
}
