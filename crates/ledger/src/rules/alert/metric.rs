//! The alert's own metric, and what Inquest may measure under its own name.

use crate::id::{ActorId, EvidenceId, StreamKey, TimelineEntryId};
use crate::model::event::{Direction, Effect, IncidentState};
use crate::model::redacted::has_redaction_mark;
use crate::model::state::{Action, Evidence, State};
use crate::rules::shows_kafka_views;
use crate::rules::{incident_start, requested_windows};
use evidence::query::QuerySpec;
use evidence::query::zero_fill::strip_zero_fill;
use evidence::time::Window;

/// The length of each window of an action whose metric Inquest chooses.
const WINDOW_SECS: u32 = 600;
/// The query step that is stored with an action's metric, because the stored form requires a
/// step. Measurements choose their own.
const STEP_SECS: u32 = 30;

/// The metric of an alert, as that of an action. `direction` is the way in which the alert recovers.
pub fn describe_alert_metric(
    stream: StreamKey,
    source: String,
    text: &str,
    direction: Direction,
) -> Effect {
    Effect {
        stream,
        source,
        ask: QuerySpec::promql_range(text, STEP_SECS),
        direction,
        before_secs: WINDOW_SECS,
        settle_secs: 0,
        after_secs: WINDOW_SECS,
    }
}

impl State {
    /// The alert's chart as the metric of an action. `None` unless it is known which way is better.
    pub fn find_alert_metric(&self) -> Option<Effect> {
        let record = self.evidence.get(&self.find_alert_chart()?)?;
        let run = record.run()?;
        let (stream, source) = (record.stream.clone(), run.source.clone());
        Some(describe_alert_metric(stream, source, run.query.ask.text(), self.alert()?.recovery?))
    }

    /// The metric that shows the present. It is that of the opening alert for all workloads that its
    /// rule has fired for, or without a chart that of another rule.
    pub fn find_main_metric(&self) -> Option<Effect> {
        let mut rules = self.list_alert_rules().into_values();
        if self.alert()?.chart.is_none() {
            return rules.find_map(|mut rule| rule.metrics.pop());
        }
        self.find_alert_chart()?;
        let opening = self.find_opening_entry();
        let own = rules.find(|rule| opening.is_some_and(|entry| rule.alerts.contains(&entry)));
        own.and_then(|mut rule| rule.metrics.pop()).or_else(|| self.find_alert_metric())
    }

    /// Whether the effect is that the metric of an alert moves the way in which that alert recovers.
    pub fn is_alert_metric(&self, effect: &Effect) -> bool {
        self.find_same_alert_metric(effect).is_some()
    }

    /// The rules that have this metric. A warning and a critical alert often share one.
    pub fn list_rules_of_metric(&self, effect: &Effect) -> Vec<TimelineEntryId> {
        let is_charted = self.find_alert_metric().is_some_and(|own| is_same_metric(&own, effect));
        let opening = self.find_opening_entry().filter(|_| is_charted);
        let mut rules = self.list_alert_rules();
        rules.retain(|_, rule| {
            opening.is_some_and(|entry| rule.alerts.contains(&entry))
                || rule.metrics.iter().any(|own| is_same_metric(own, effect))
        });
        rules.into_keys().collect()
    }

    fn find_same_alert_metric(&self, effect: &Effect) -> Option<Effect> {
        self.list_alert_metrics().find(|own| is_same_metric(own, effect))
    }

    fn list_alert_metrics(&self) -> impl Iterator<Item = Effect> {
        let of_rules = self.list_alert_rules().into_values().flat_map(|rule| rule.metrics);
        self.find_alert_metric().into_iter().chain(of_rules)
    }

    /// The runs of the alert's chart over time that are not retracted, oldest first.
    pub fn list_alert_charts(&self) -> Vec<EvidenceId> {
        let Some(own) = self.find_alert_chart().and_then(|id| self.find_run(id)) else {
            return Vec::new();
        };
        let is_chart = |record: &Evidence| {
            let has_points = record.summary().is_some_and(|summary| summary.items > summary.series);
            has_points
                && !self.is_retracted(record.id)
                && record.run().is_some_and(|run| {
                    run.source == own.source && measure_the_same(&run.query.ask, &own.query.ask)
                })
        };
        self.evidence.values().filter(|record| is_chart(record)).map(|record| record.id).collect()
    }

    /// Of the runs of the alert's chart that start before the impact, the one that reaches furthest.
    pub fn find_fullest_alert_chart(&self) -> Option<EvidenceId> {
        let (first, began) = (self.find_alert_chart()?, incident_start(self));
        let window_of = |id: &EvidenceId| self.find_run(*id).map(|run| run.query.window);
        let mut charts = self.list_alert_charts();
        charts.retain(|id| window_of(id).is_some_and(|window| window.start < began));
        charts.into_iter().chain([first]).max_by_key(|id| window_of(id).map(|window| window.end))
    }

    /// The action's own metric. The alert's metric is the default, unless somebody has reported the
    /// outcome instead. The alert's metric always uses the exact query of the alert's chart,
    /// because Inquest runs that query under its own name.
    pub fn choose_metric(&self, action: &Action) -> Option<Effect> {
        match &action.expects {
            Some((_, effect)) => Some(match self.find_same_alert_metric(effect) {
                Some(Effect { stream, ask: spec, .. }) => {
                    Effect { stream, ask: spec, ..effect.clone() }
                }
                None => effect.clone(),
            }),
            None if self.stated_outcome(action.id).is_some() => None,
            None => self.find_main_metric(),
        }
    }

    /// The account whose access Inquest uses to measure the action automatically. Within the
    /// [delegation period](Self::find_delegation), that is the incident's opener or the stream's
    /// owner. Beyond it, it is whoever last set the action's time or windows.
    pub fn find_measuring_sponsor(&self, action: &Action) -> Option<&ActorId> {
        let delegator = self.find_delegator(action)?;
        let (before, after) = requested_windows(action)?;
        let covers = |period: Window| period.start <= before.start && after.end <= period.end;
        if self.find_delegation(&self.choose_metric(action)?.source).is_some_and(covers) {
            return Some(delegator);
        }
        // The result borrows from the state, and not from the argument.
        let action = self.actions.get(&action.id)?;
        let timed = action.done.as_ref()?.latest_stamp();
        match &action.expects {
            Some((chosen, _)) if chosen.seq > timed.seq && !self.has_default_metric(action) => {
                Some(&chosen.by)
            }
            _ => Some(&timed.by),
        }
    }

    /// For the alert's metric, this is the sponsor of its rule. For any other metric, it
    /// is the stream's owner, who must have chosen the metric or recorded the action as done after the
    /// choice. Otherwise a coordinator could query through Inquest.
    fn find_delegator(&self, action: &Action) -> Option<&ActorId> {
        let incident = self.incident.as_ref().filter(|incident| incident.closed.is_none())?;
        let done = action.done.as_ref().filter(|_| !self.is_retracted(action.id))?;
        let effect =
            self.choose_metric(action).filter(|effect| !self.is_metric_redacted(effect))?;
        if self.is_alert_metric(&effect) {
            return self.find_rule_sponsor();
        }
        let (chosen, _) = action.expects.as_ref()?;
        let owner = self.stream(&effect.stream)?.owner.as_ref()?;
        let may_query = *owner != incident.coordinator || incident.solo;
        let has_seen_it = done.recorded.by == *owner && chosen.seq < done.recorded.seq;
        (may_query && (chosen.by == *owner || has_seen_it)).then_some(owner)
    }

    /// Whether a redaction has deleted a result of the source. Inquest then stores no further
    /// results of that source on its own, because they could bring the redacted text back.
    pub fn has_redacted(&self, source: &str) -> bool {
        let is_deleted = |record: &Evidence| {
            let run = record.run().filter(|run| run.source == source);
            let raw = run.and_then(|run| run.answer()?.raw.as_ref());
            raw.is_some_and(|raw| {
                self.redactions.iter().any(|done| done.bodies.contains(&raw.body))
            })
        };
        !self.redactions.is_empty() && self.evidence.values().any(|record| is_deleted(record))
    }

    /// Whether a redaction keeps Inquest from storing the metric by itself.
    pub fn is_metric_redacted(&self, effect: &Effect) -> bool {
        !self.redactions.is_empty() && has_redaction_mark(effect.ask.text())
            || self.has_redacted(&effect.source)
    }

    /// Whether Inquest chose the action's metric, because nobody else had.
    pub(crate) fn has_default_metric(&self, action: &Action) -> bool {
        let inquest = self.alerts.alert.as_ref().map(|alert| &alert.stamp.by);
        action.expects.as_ref().is_some_and(|(chosen, _)| Some(&chosen.by) == inquest)
    }

    /// Whether Inquest may query the stream after its first look, for the alert's chart, an action, or
    /// the leadership of a resolved Kafka incident.
    pub(crate) fn permits_following(&self, stream: &StreamKey) -> bool {
        let is_measured = |action: &Action| {
            action.expects.as_ref().is_some_and(|(_, effect)| effect.stream == *stream)
                && self.find_measuring_sponsor(action).is_some()
        };
        let is_resolved = self
            .incident
            .as_ref()
            .is_some_and(|incident| incident.state == IncidentState::Resolved);
        !self.is_first_look_running()
            && (is_resolved && shows_kafka_views(self)
                || self.find_alert_metric().is_some_and(|effect| {
                    effect.stream == *stream && !self.is_metric_redacted(&effect)
                })
                || self.actions.values().any(|action| is_measured(action)))
    }
}

fn is_same_metric(own: &Effect, effect: &Effect) -> bool {
    let spellings = [own.ask.text(), strip_zero_fill(own.ask.text())].map(compact);
    own.source == effect.source
        && own.direction == effect.direction
        && spellings.contains(&compact(effect.ask.text()))
}

fn measure_the_same(one: &QuerySpec, other: &QuerySpec) -> bool {
    compact(strip_zero_fill(one.text())) == compact(strip_zero_fill(other.text()))
}

fn compact(text: &str) -> String {
    text.split_whitespace().collect()
}
