//! Finds the rule behind an alert. No URL from the alert is fetched.
//!
//! If the alert's URL or annotations give an expression and its source, those are used. Otherwise each
//! source that may have the rule lists its rules, and one that is firing for the alert is taken, or
//! else the only one with the alert's name and labels.

use super::first_look::{FirstLook, Skip};
use super::lanes::{BUSY_DELAY, Lane, LanePermit};
use crate::following::{ask_at, describe_rule, fit_event, write_survey};
use core_services::failed;
use core_services::queries::peek::Reader;
use core_services::queries::targets::{SourceFacts, Target};
use evidence::import::paste::FiringAlert;
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use ledger::model::state::State;
use ledger::rules::episodes::LabelValues;
use recovery::episodes::{RuleMetric, Survey, add_labels};
use sources::Initiator;
use std::time::Duration;

/// With the expression known, the rule adds only its `for`, which is not worth a late chart.
const MAX_WAIT_FOR_HOLD: Duration = Duration::from_secs(3);

#[derive(Clone)]
pub(super) struct Rule {
    pub target: Target,
    pub condition: String,
    /// Its `for`, or 0 if that is unknown.
    pub hold_secs: i64,
    /// The names of the labels that the rule sets itself, if its source lists it.
    added_labels: Vec<String>,
}

/// A rule with the alert's name and labels.
struct Candidate {
    rule: Rule,
    /// Whether it is firing for the alert, or has the expression in the alert's URL.
    is_certain: bool,
}

impl Rule {
    /// The condition without its threshold, for the workload of `labels`.
    pub(crate) fn describe_metric(&self, labels: &[(String, String)]) -> Result<RuleMetric, Skip> {
        let mut values = LabelValues::new();
        add_labels(&mut values, labels);
        RuleMetric::of_condition(&self.condition, &values)
            .ok_or_else(|| Skip::because("its expression is not PromQL"))
    }
}

impl FirstLook {
    /// Records the rule of an alert that no notification describes, so that it can be followed too.
    pub(super) async fn record_pasted_rule(&self, rule: &Rule) -> Result<(), Skip> {
        let derive = |state: &State| {
            let entry = state.moments.get(&state.find_opening_entry()?)?;
            let is_new = state.find_notification(entry).is_none()
                && state.find_alert_rule(entry.id).is_none();
            let mut record = describe_rule(&self.firing);
            record.alerts.push(entry.id);
            record.source = Some(rule.target.source.clone());
            (record.expression, record.hold_secs) = (Some(rule.condition.clone()), rule.hold_secs);
            (is_new && self.service.sources.is_live_source(&rule.target.source))
                .then(|| fit_event(entry.id, &record))
        };
        Ok(self.record(|state| derive(state).into_iter().collect::<Vec<_>>()).await?)
    }

    /// The condition for the alert's own cluster. `None` unless the source is known to hold several,
    /// which the labels of the rule's result do not tell apart.
    pub(super) async fn separate_clusters(
        &self,
        rule: &Rule,
        own_labels: &[(String, String)],
    ) -> Option<String> {
        let Target { stream, source, .. } = &rule.target;
        let mut survey = Survey::new(&rule.condition, &describe_rule(&self.firing).labels)?
            .with_source(&self.service.sources.roles(source), &rule.added_labels);
        let mut added = self.firing.labels.iter().filter(|label| !own_labels.contains(label));
        let may_mix = survey.joins_places() || added.any(|(name, _)| survey.may_separate_by(name));
        if !may_mix || !self.service.sources.is_live_source(source) {
            return None;
        }
        let reader = Reader { ledger: &self.ledger, who: &self.opener, stream, source };
        let result = self
            .service
            .queries
            .peek_series(reader, write_survey(&survey, self.firing.started))
            .await;
        survey.separate_clusters(&result.ok()?).then(|| survey.write_condition())
    }

    /// The condition with its symptom as the first test. `None` unless it has several.
    pub(super) async fn put_symptom_first(&self, rule: &Rule) -> Option<String> {
        let Target { stream, source, .. } = &rule.target;
        let mut survey = Survey::new(&rule.condition, &describe_rule(&self.firing).labels)?;
        let earlier = survey.find_time_before_fault(self.firing.started, rule.hold_secs);
        let reader = Reader { ledger: &self.ledger, who: &self.opener, stream, source };
        let query = ask_at(survey.write_symptom_query()?, earlier);
        survey.put_symptom_first(&self.service.queries.peek_series(reader, query).await.ok()?);
        Some(survey.write_condition())
    }

    pub(super) async fn find_rule(&self) -> Result<Rule, Skip> {
        let mut targets = self.list_targets().await;
        targets.retain(|target| self.may_have_rule(target));
        if self.firing.source.is_some()
            && let Some(condition) = &self.firing.expression
            && let Some(target) = targets.first()
        {
            let listed =
                self.service.tasks.timeout(MAX_WAIT_FOR_HOLD, self.search_rules(&targets)).await;
            let listed = listed.ok().and_then(Result::ok);
            let (hold_secs, added_labels) =
                listed.map(|rule| (rule.hold_secs, rule.added_labels)).unwrap_or_default();
            return Ok(Rule {
                target: target.clone(),
                condition: condition.clone(),
                hold_secs,
                added_labels,
            });
        }
        self.search_rules(&targets).await
    }

    pub(super) fn may_have_rule(&self, target: &Target) -> bool {
        target.has_metrics && self.firing.source.as_ref().is_none_or(|name| *name == target.source)
    }

    /// Asks all sources at once, and waits for the others only while none is certain.
    async fn search_rules(&self, targets: &[Target]) -> Result<Rule, Skip> {
        let mut lists: FuturesUnordered<_> =
            targets.iter().map(|target| self.list_candidates(target)).collect();
        let mut possible = Vec::new();
        let mut problem = Skip::because(match (&self.firing.expression, &self.firing.source) {
            (Some(_), None) => "it is not known which source the alert's expression is for",
            _ => {
                "the alert's expression was not found on a source, and it has no annotation “expression”"
            }
        });
        while let Some(listed) = lists.next().await {
            match listed {
                Ok(candidates) => {
                    let (certain, others): (Vec<_>, Vec<_>) =
                        candidates.into_iter().partition(|candidate| candidate.is_certain);
                    let certain = certain.into_iter().map(|candidate| candidate.rule);
                    if let Some(rule) = certain.min_by_key(|rule| rule.hold_secs) {
                        return Ok(rule);
                    }
                    possible.extend(others);
                }
                Err(skip) => problem = skip,
            }
        }
        match possible.pop() {
            Some(only) if possible.is_empty() => Ok(only.rule),
            _ => Err(problem),
        }
    }

    async fn list_candidates(&self, target: &Target) -> Result<Vec<Candidate>, Skip> {
        let permit = self.acquire_lane(&target.source, Lane::Rules).await?;
        // Spawn a task, so that a request keeps its permit and is counted even if this first look
        // stops waiting.
        let fetch = fetch_candidates(permit, target.clone(), self.firing.clone());
        self.service
            .tasks
            .spawn("rule_listing", Initiator::Inquest.scope(fetch))
            .await
            .map_err(failed)?
    }
}

async fn fetch_candidates(
    permit: LanePermit,
    target: Target,
    firing: FiringAlert,
) -> Result<Vec<Candidate>, Skip> {
    let rules = loop {
        permit.check_source().await?;
        match permit.service.sources.fetch_alert_rules(&permit.source).await {
            Ok(rules) => break rules,
            Err(reason) if reason.code == "busy" => permit.service.tasks.pause(BUSY_DELAY).await,
            Err(reason) => {
                permit.count_failure().await;
                let why =
                    format!("the rules of {} could not be read: {}", permit.source, reason.what);
                return Err(Skip::because(why));
            }
        }
    };
    permit.count_success().await;
    let candidates = rules.iter().filter_map(|rule| {
        let is_firing = rule.match_alert(&firing)?;
        // Without the URL's source, several sources may have the same rule.
        let is_certain = match (&firing.source, &firing.expression) {
            (Some(_), Some(expression)) => *expression == rule.query || is_firing,
            _ => is_firing,
        };
        let rule = Rule {
            target: target.clone(),
            condition: rule.query.clone(),
            hold_secs: rule.hold_secs(),
            added_labels: rule.list_label_names(),
        };
        Some(Candidate { rule, is_certain })
    });
    Ok(candidates.collect())
}
