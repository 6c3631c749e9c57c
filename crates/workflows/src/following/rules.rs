//! Records the rule behind each of the incident's alerts, and how to read it.
//!
//! Alerts are first assigned to rules by their notifications alone. Each rule is then surveyed on its
//! source, and again whenever a further alert widens its workload.

use super::AlertFollower;
use core_services::parsing::alert_payload::Payload;
use core_services::parsing::{compute, parse_evidence};
use core_services::queries::peek::Reader;
use core_services::queries::targets::{SourceFacts, Target};
use core_services::requests::ids;
use core_services::results::redacted::{SafeNames, list_label_values};
use evidence::import::paste::{Context, FiringAlert, read_alert};
use evidence::query::{Query, QuerySpec};
use evidence::reading::Series;
use evidence::telemetry::Roles;
use evidence::time::{Micros, Window};
use ledger::id::{ActorId, EvidenceId, LedgerId, TimelineEntryId};
use ledger::model::event::Event;
use ledger::model::state::State;
use ledger::rules::alert::describe_alert_metric;
use ledger::rules::episodes::{AlertRule, RuleQuery, UnassignedAlert};
use ledger::rules::recovery_proof::Proof;
use ledger_format::MAX_BODY_BYTES;
use recovery::episodes::{
    RecordingRule, RuleMetric, StateSurvey, Survey, add_labels, identify_rule, judge_with_records,
    widens_rule,
};
use service_types::error::ApiError;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Nobody can follow more lanes than this. Further rules are not read, and so stay unknown.
const MAX_RULES: usize = 100;
/// Further alerts of a rule get a second record, so that each record fits in an event.
const MAX_ALERTS_PER_RULE: usize = 2_000;

/// A survey waits about two seconds for a busy source to list its rules, and is then left to the next reading.
const BUSY_DELAY: Duration = Duration::from_millis(100);
const MAX_BUSY_ATTEMPTS: usize = 20;

/// An alert of a notification.
struct Notified {
    place: UnassignedAlert,
    firing: FiringAlert,
}

impl AlertFollower {
    /// Returns whether a rule now needs a survey. The caller holds the lease on the rules.
    pub(super) async fn assign_alerts(&self, ledger: &LedgerId) -> Result<bool, ApiError> {
        let state = self.incidents.state(ledger).await?;
        let mut rules = state.list_alert_rules();
        if rules.len() >= MAX_RULES {
            return Ok(false);
        }
        let roles = self.sources.merge_roles();
        let mut changed = BTreeSet::new();
        for Notified { place, firing } in self.read_unassigned(ledger, &state).await? {
            let known =
                rules.iter().find(|(_, rule)| is_rule_of(rule, &firing, &roles)).map(|(id, _)| *id);
            let Some(id) = known.or((rules.len() < MAX_RULES).then_some(place.entry)) else {
                continue;
            };
            let rule = rules.entry(id).or_insert_with(|| describe_rule(&firing));
            rule.alerts.push(place.entry);
            rule.first_fired = rule.first_fired.min(firing.started);
            let labels_before = rule.labels.clone();
            if add_labels(&mut rule.labels, &firing.labels) || widens_rule(rule, &labels_before) {
                (rule.is_surveyed, rule.last_added) = (false, firing.started);
            }
            if known.is_none() || rule.labels != labels_before {
                rule.notifications.insert(place.notification);
            }
            changed.insert(id);
        }
        rules.retain(|id, _| changed.contains(id));
        if !rules.is_empty() {
            self.record_rules(ledger, &state, &rules).await?;
        }
        Ok(rules.values().any(|rule| !rule.is_surveyed))
    }

    async fn read_unassigned(
        &self,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<Vec<Notified>, ApiError> {
        let mut by_notification: BTreeMap<EvidenceId, Vec<UnassignedAlert>> = BTreeMap::new();
        for place in state.list_unassigned_alerts() {
            by_notification.entry(place.notification).or_default().push(place);
        }
        let mut notified = Vec::new();
        for (id, places) in by_notification {
            let (sources, now, wanted) = (self.sources.known(), self.clock.now(), places.clone());
            let read = move |_: &_, bytes: &[u8]| {
                let payload = Payload::parse(std::str::from_utf8(bytes).ok()?)?;
                let context = Context::new(&sources, now);
                let texts = wanted.iter().map(|place| payload.find_text(place.position));
                Some(texts.map(|text| read_alert(text?, &context)).collect::<Vec<_>>())
            };
            let mut alerts =
                match parse_evidence(self.bodies.as_ref(), ledger, state, id, read).await {
                    Err(ApiError::Missing) => Vec::new().into_iter(),
                    alerts => alerts?.into_iter(),
                };
            for place in places {
                // The alert of a redacted notification has no labels, and follows its timeline entry.
                let unnamed = || FiringAlert::new(format!("Alert {}", place.entry), now);
                notified.push(Notified {
                    place,
                    firing: alerts.next().flatten().unwrap_or_else(unnamed),
                });
            }
        }
        Ok(notified)
    }

    /// Records nothing if something was redacted since `earlier`, because a rule may quote it.
    pub(super) async fn record_rules(
        &self,
        ledger: &LedgerId,
        earlier: &State,
        rules: &BTreeMap<TimelineEntryId, AlertRule>,
    ) -> Result<(), ApiError> {
        let derive = |state: &State| {
            let is_unredacted = state.redactions.len() == earlier.redactions.len();
            rules.iter().filter(|_| is_unredacted).map(|(id, rule)| fit_event(*id, rule)).collect()
        };
        self.incidents.record_events(ledger, &ids::SYSTEM.into(), &derive).await
    }

    /// Finds out how to read the rule. The error says why its source could not tell for now.
    pub(super) async fn survey_rule(
        &self,
        ledger: &LedgerId,
        state: &State,
        who: &ActorId,
        mut rule: AlertRule,
    ) -> Result<AlertRule, String> {
        let recorded = serde_json::json!(rule).to_string().replace('\\', "");
        (rule.is_surveyed, rule.query) = (true, None);
        let Some(target) = self.locate_rule(state, who, &mut rule).await? else { return Ok(rule) };
        let survey = rule.expression.as_ref().and_then(|text| Survey::new(text, &rule.labels));
        let Some(survey) = survey else { return Ok(rule) };
        let mut survey =
            survey.with_source(&self.sources.roles(&target.source), &rule.added_labels);
        let reader = Reader { ledger, who, stream: &target.stream, source: &target.source };
        let records = self.list_recording_rules(&target.source).await?;
        let before_fault = survey.find_time_before_fault(rule.first_fired, rule.hold_secs);
        // Without an answer, a first test that always held makes the rule ask for a confirmation.
        if let Some(text) = survey.write_symptom_query()
            && let Ok(earlier) = self.queries.peek_series(reader, ask_at(text, before_fault)).await
        {
            survey.put_symptom_first(&earlier);
        }
        let mut result =
            self.queries.peek_series(reader, write_survey(&survey, rule.last_added)).await?;
        if survey.separate_clusters(&result) {
            result =
                self.queries.peek_series(reader, write_survey(&survey, rule.last_added)).await?;
        }
        let safe =
            self.results.load_safe_names(ledger, state).await.map_err(|error| error.to_string())?;
        let mut query = survey.conclude(&result);
        if let Some(query) = &mut query
            && let Some(text) = Survey::write_down_query(query)
        {
            let down = self.queries.peek_series(reader, ask_at(text, rule.last_added)).await?;
            Survey::ignore_down_targets(query, &down);
            result.extend(down);
        }
        if let Some(query) = &mut query
            && let Some(states) = StateSurvey::new(query)
        {
            let asked = ask_at(states.write_query(), before_fault);
            let earlier = self.queries.peek_series(reader, asked).await?;
            query.other_state = states.conclude(&earlier);
            result.extend(earlier);
        }
        if let Some(query) = &mut query {
            let (expression, narrowed) = (survey.write_condition(), query.condition.clone());
            let judge = move || judge_with_records(&expression, &narrowed, &records);
            query.proof = compute(ledger, judge).await.map_err(|error| error.to_string())?;
            // A reference copies a part of a recording rule, which could contain redacted text.
            let is_copy = query.proof.as_ref().and_then(Proof::find_reference).is_some();
            if is_copy && !state.redactions.is_empty() {
                query.proof = Some(Proof::Confirmation);
            }
        }
        rule.query = query.filter(|query| copies_safe_names(query, &result, &safe, &recorded));
        let Some(RuleQuery { own_labels, .. }) = &rule.query else { return Ok(rule) };
        let mut labels = rule.labels.clone();
        labels.retain(|name, _| own_labels.contains(name));
        // If the rule's text does not say which way is better, the first look's chart may have.
        let charted = state.alert().filter(|alert| alert.name == rule.name);
        if let Some(measurement) = RuleMetric::of_condition(&survey.write_condition(), &labels)
            && let Some(direction) =
                measurement.recovery.or(charted.and_then(|alert| alert.recovery))
        {
            let text = measurement.write_filled();
            let metric = describe_alert_metric(target.stream, target.source, &text, direction);
            rule.metrics.retain(|earlier| *earlier != metric);
            rule.metrics.push(metric);
        }
        Ok(rule)
    }

    /// Empty if the source does not list them. The error says why it could not be asked for now.
    async fn list_recording_rules(&self, source: &str) -> Result<Vec<RecordingRule>, String> {
        for _ in 0..MAX_BUSY_ATTEMPTS {
            match self.sources.fetch_recording_rules(source).await {
                Err(reason) if reason.code == "busy" => self.tasks.pause(BUSY_DELAY).await,
                Err(reason) if reason.code == "stressed" => return Err(reason.what),
                listed => {
                    let rules = listed.unwrap_or_default().into_iter().map(|rule| {
                        let labels = rule.list_labels();
                        RecordingRule::new(rule.name, rule.query, labels)
                    });
                    return Ok(rules.collect());
                }
            }
        }
        Err(format!("{source} is busy"))
    }

    /// Fills in the rule's source, expression and `for`. `None` if no source that its senders may use
    /// is known to have it.
    async fn locate_rule(
        &self,
        state: &State,
        who: &ActorId,
        rule: &mut AlertRule,
    ) -> Result<Option<Target>, String> {
        let mut alert = FiringAlert::new(rule.name.clone(), rule.first_fired);
        alert.labels = rule.list_common_labels();
        let mut targets = self.sources.list_scan_targets(state);
        targets.retain(|Target { source, has_metrics, .. }| {
            *has_metrics
                && self.sources.is_live_source(source)
                && !state.has_redacted(source)
                && rule.source.as_ref().is_none_or(|own| own == source)
        });
        // If the alert does not name its source, only the first look can tell several apart.
        if targets.len() > 1 {
            let charted = state.find_alert_chart().and_then(|id| state.find_run(id));
            targets.retain(|target| charted.is_some_and(|run| run.source == target.source));
        }
        let Some(target) = targets.pop() else { return Ok(None) };
        // Otherwise somebody without access could have a query run by merging an alert of their own.
        for record in rule.notifications.iter().filter_map(|id| state.evidence.get(id)) {
            match self.access.authorize_source(&record.recorded.by, &target.source).await {
                Err(ApiError::Refused { .. }) => return Ok(None),
                authorized => authorized.map_err(|error| error.to_string())?,
            }
        }
        self.check_unasked_reading(who, &target.source).await?;
        let is_located = rule.source.is_some() && rule.expression.is_some();
        // Many stores list no rules. An alert with its expression then lacks only its `for`.
        let mut listed = self.sources.fetch_alert_rules(&target.source).await.unwrap_or_default();
        listed.retain(|found| found.match_alert(&alert).is_some());
        let same = listed.iter().find(|found| Some(&found.query) == rule.expression.as_ref());
        let firing = listed.iter().find(|found| found.match_alert(&alert) == Some(true));
        let found = same.or(firing).or(listed.first().filter(|_| listed.len() == 1));
        if let Some(found) = found {
            rule.hold_secs = found.hold_secs();
            rule.added_labels = found.list_label_names();
            // The source's copy of the expression could contain redacted text.
            if state.redactions.is_empty() {
                rule.expression.get_or_insert_with(|| found.query.clone());
            }
            rule.source = Some(target.source.clone());
        }
        Ok((is_located || found.is_some()).then_some(target))
    }
}

/// What one alert says about its rule.
pub(crate) fn describe_rule(firing: &FiringAlert) -> AlertRule {
    let mut rule = AlertRule::default();
    rule.name.clone_from(&firing.name);
    rule.source.clone_from(&firing.source);
    rule.expression.clone_from(&firing.expression);
    (rule.first_fired, rule.last_added) = (firing.started, firing.started);
    add_labels(&mut rule.labels, &firing.labels);
    rule
}

pub(crate) fn write_survey(survey: &Survey, fired: Micros) -> Query {
    ask_at(survey.write_query(), fired)
}

pub(crate) fn ask_at(text: String, at: Micros) -> Query {
    Query { ask: QuerySpec::promql_instant(text), window: Window { start: at, end: at } }
}

/// Whether each name that the query took from its `survey` is safe, or part of the `recorded` rule.
fn copies_safe_names(
    query: &RuleQuery,
    survey: &[Series],
    safe: &SafeNames,
    recorded: &str,
) -> bool {
    // A selector escapes its values.
    let text = query.list_texts().collect::<String>().replace('\\', "");
    list_label_values(survey)
        .all(|value| safe.allows(recorded, value) || !text.contains(&value.replace('\\', "")))
}

fn is_rule_of(rule: &AlertRule, alert: &FiringAlert, roles: &Roles) -> bool {
    let identify = |labels: &[(String, String)]| {
        let mut identity = identify_rule(labels);
        identity.extend(labels.iter().filter(|(name, _)| roles.names_place(name)).cloned());
        identity
    };
    rule.name == alert.name
        && rule.alerts.len() < MAX_ALERTS_PER_RULE
        && (alert.expression.is_none() || alert.expression == rule.expression)
        && (alert.source.is_none() || alert.source == rule.source)
        && identify(&rule.list_common_labels()) == identify(&alert.labels)
}

/// A rule whose labels or expression do not fit in an event follows its notifications.
pub(crate) fn fit_event(id: TimelineEntryId, rule: &AlertRule) -> Event {
    let event = rule.to_event(id);
    if serde_json::to_vec(&event).is_ok_and(|body| body.len() < MAX_BODY_BYTES) {
        return event;
    }
    let mut bare = describe_rule(&FiringAlert::new(format!("Alert {id}"), rule.first_fired));
    bare.alerts.clone_from(&rule.alerts);
    bare.notifications.clone_from(&rule.notifications);
    bare.is_surveyed = true;
    bare.to_event(id)
}
