//! What the server has learned about the rule behind some of the incident's alerts.

use super::Episode;
use crate::id::{AnyId, EvidenceId, TimelineEntryId};
use crate::model::event::{Effect, Event, TimelineEntryKind};
use crate::model::redacted::has_redaction_mark;
use crate::model::state::{State, TimelineEntry};
use crate::model::webhook::is_notification;
use crate::rules::recovery_proof::Proof;
use crate::subjects::alert::AlertEvent;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The values that each label has among several alerts. An empty set stands for any value.
pub type LabelValues = BTreeMap<String, BTreeSet<String>>;

/// It is stored, so its JSON must stay readable.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct AlertRule {
    pub name: String,
    /// The first timeline entry of each of its alerts.
    pub alerts: Vec<TimelineEntryId>,
    /// The notifications from which its labels were copied.
    pub notifications: BTreeSet<EvidenceId>,
    pub labels: LabelValues,
    /// When the first of its alerts began to fire, and when the one that last added labels did.
    pub first_fired: Micros,
    pub last_added: Micros,
    pub source: Option<String>,
    pub expression: Option<String>,
    /// Its `for`, or 0 if that is unknown.
    pub hold_secs: i64,
    /// The names of the labels that the rule sets itself, if its source lists it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub added_labels: Vec<String>,
    /// Whether the source has been asked about the rule with its present labels.
    pub is_surveyed: bool,
    /// How to read the rule. A surveyed rule without it follows its notifications.
    pub query: Option<RuleQuery>,
    /// Its expression without the threshold. Each wider set of labels adds one, so the last is current.
    pub metrics: Vec<Effect>,
}

/// The PromQL that reads a rule for the workload and cluster of its alerts.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RuleQuery {
    pub condition: String,
    /// The labels that the alerts have from the condition's result.
    pub own_labels: Vec<String>,
    /// The selectors that had series when the rule fired.
    pub inputs: Vec<String>,
    /// For each input, how many of the hosts or other subjects of the alerts it had series of.
    pub subject_counts: Vec<usize>,
    /// A selector for the `up` series of their targets.
    pub targets: Option<String>,
    /// Has a result while the series of the failing state has given way to one that is not known to be healthy.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub other_state: Option<String>,
    /// Set if the text of the condition does not show this, as when it reads recorded series.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub proof: Option<Proof>,
    pub threshold: Option<f64>,
    /// How long the rule can go on holding after its fault has ended.
    pub range_secs: i64,
    /// How long even the newest samples lag, as those of a recorded rate do.
    pub lag_secs: i64,
    pub symptom: Symptom,
}

/// What a rule watches, as far as its text shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Symptom {
    Errors,
    Forecast,
    /// A percentile that the application computes itself, over its last minutes.
    Percentile,
    #[default]
    Other,
}

/// A notified alert that belongs to no recorded rule yet.
#[derive(Clone, Copy, Debug)]
pub struct UnassignedAlert {
    pub entry: TimelineEntryId,
    pub notification: EvidenceId,
    /// Its position in that notification, starting at 1.
    pub position: u32,
}

impl RuleQuery {
    /// Its pieces of PromQL.
    pub fn list_texts(&self) -> impl Iterator<Item = &str> {
        let reference = self.proof.iter().filter_map(Proof::find_reference);
        let others = self.targets.iter().chain(&self.other_state);
        let others = others.chain(reference.map(|reference| &reference.text));
        self.inputs.iter().chain(others).chain([&self.condition]).map(String::as_str)
    }
}

impl AlertRule {
    pub fn to_event(&self, id: TimelineEntryId) -> Event {
        AlertEvent::RuleRecorded { entry: id, rule: Some(Box::new(self.clone())) }.into()
    }

    fn has_redaction_mark(&self) -> bool {
        match self.query.as_ref().filter(|_| self.is_surveyed) {
            Some(query) => query.list_texts().any(has_redaction_mark),
            None => (self.labels.values().flatten().chain(&self.expression))
                .any(|text| has_redaction_mark(text)),
        }
    }

    /// The labels that have one value in all its alerts.
    pub fn list_common_labels(&self) -> Vec<(String, String)> {
        let single = self.labels.iter().filter(|(_, values)| values.len() == 1);
        single.filter_map(|(name, values)| Some((name.clone(), values.first()?.clone()))).collect()
    }
}

impl State {
    pub fn find_alert_rule(&self, id: TimelineEntryId) -> Option<AlertRule> {
        self.alerts.entries.get(&id)?.rule.clone()
    }

    /// Whether a redaction has removed text that is needed to read the rule.
    pub fn is_rule_redacted(&self, rule: &AlertRule) -> bool {
        !self.redactions.is_empty() && rule.has_redaction_mark()
    }

    pub fn list_alert_rules(&self) -> BTreeMap<TimelineEntryId, AlertRule> {
        let alerts = self.moments.values().filter(|entry| entry.kind == TimelineEntryKind::Alert);
        let ids = alerts.map(|entry| entry.id).chain(self.find_level().map(|level| level.entry));
        ids.filter_map(|id| Some((id, self.find_alert_rule(id)?))).collect()
    }

    /// For each of the rules, the periods in which one of its alerts fired according to the
    /// notifications, oldest first.
    pub fn list_notified_firings(
        &self,
        rules: &BTreeMap<TimelineEntryId, AlertRule>,
    ) -> BTreeMap<TimelineEntryId, Vec<Episode>> {
        let groups = self.group_current_spans();
        let list_firings = |rule: &AlertRule| {
            let spans = rule.alerts.iter().filter_map(|alert| groups.get(alert)).flatten();
            Episode::join(
                spans.map(|span| Episode::new(span.entry.occurred.at, span.end)).collect(),
            )
        };
        rules.iter().map(|(id, rule)| (*id, list_firings(rule))).collect()
    }

    /// Leaves out the alerts that had resolved before the incident began.
    pub fn list_unassigned_alerts(&self) -> Vec<UnassignedAlert> {
        let rules = self.list_alert_rules().into_values();
        let assigned: BTreeSet<TimelineEntryId> = rules.flat_map(|rule| rule.alerts).collect();
        let alerts = self.group_current_spans().into_keys().filter(|id| !assigned.contains(id));
        alerts.filter_map(|id| self.find_notification(self.moments.get(&id)?)).collect()
    }

    pub fn find_notification(&self, entry: &TimelineEntry) -> Option<UnassignedAlert> {
        entry.cites.iter().find_map(|cite| match cite.id {
            AnyId::EvidenceId(notification) if is_notification(self, notification) => {
                Some(UnassignedAlert { entry: entry.id, notification, position: cite.line? })
            }
            _ => None,
        })
    }
}
