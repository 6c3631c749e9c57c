//! The lists beside the services: discrete changes, single series and log fields.

use crate::context::non_empty;
use crate::share::round_share;
use evidence::time::Micros;
use serde::Serialize;
use service_types::changes::{Event, EventKind, FieldLead, MetricShift};
use service_types::explore::{Condition, FieldValue};
use std::collections::BTreeMap;
use utoipa::ToSchema;

#[derive(Serialize, ToSchema)]
pub(super) struct SystemChange {
    /// `deploy`, `rollout`, `restart`, `oom_kill`, `target_appeared`, `target_vanished`,
    /// `target_down`, `alert`, `timeline` or, from a log line, `setting`, `announcement` or `process_exit`.
    #[schema(value_type = String)]
    kind: EventKind,
    at: String,
    title: String,
    /// Such as the instances.
    detail: Option<String>,
    /// The old and new value of each label that a deploy changed.
    labels: Option<BTreeMap<String, Vec<String>>>,
    cite: Option<String>,
}

#[derive(Serialize, ToSchema)]
pub(super) struct MetricChange {
    name: String,
    /// What `before` and `after` measure, such as the failing scrapes for the metric `up`.
    title: String,
    /// Those of the most changed series.
    labels: BTreeMap<String, String>,
    /// Where it changed.
    scope: String,
    /// Typical values, with their unit.
    before: String,
    after: String,
    began: Option<String>,
    score: f64,
    /// PromQL for the series.
    query: String,
    /// Metrics that moved with it.
    similar: Option<Vec<String>>,
    /// The other label sets of the metric that moved, each with its values.
    also: Option<Vec<String>>,
    cite: Option<String>,
}

#[derive(Serialize, ToSchema)]
pub(super) struct WeakerMetric {
    pub name: String,
    pub scope: String,
}

#[derive(Serialize, ToSchema)]
pub(super) struct FieldChange {
    field: String,
    value: String,
    /// As KQL.
    condition: String,
    /// The lines that were compared.
    comparison: String,
    /// The share of each side's lines, from 0 to 1.
    share: f64,
    other_share: f64,
    /// Conditions that nearly all of these lines also meet.
    with: Option<Vec<String>>,
    evidence: String,
    cite: Option<String>,
}

impl SystemChange {
    pub fn new(Event { kind, at, title, detail, labels, .. }: Event, cite: Option<String>) -> Self {
        let labels = labels.into_iter().map(|label| (label.name, vec![label.before, label.after]));
        let labels = Some(labels.collect::<BTreeMap<_, _>>()).filter(|labels| !labels.is_empty());
        Self { kind, at: at.rfc3339(), title, detail: non_empty(&detail), labels, cite }
    }
}

impl MetricChange {
    pub fn new(shift: MetricShift, similar: Vec<MetricShift>, cite: Option<String>) -> Self {
        let (same, others): (Vec<_>, Vec<_>) =
            similar.into_iter().partition(|other| other.name == shift.name);
        let describe = |other: &MetricShift| {
            format!("{}: {} to {}", other.scope, other.before_text, other.after_text)
        };
        let also: Vec<String> = same.iter().map(describe).collect();
        let similar: Vec<String> = others.into_iter().map(|other| other.name).collect();
        Self {
            name: shift.name,
            title: shift.title,
            labels: shift.labels.into_iter().collect(),
            scope: shift.scope,
            before: shift.before_text,
            after: shift.after_text,
            began: shift.began.map(Micros::rfc3339),
            score: (shift.score * 10.0).round() / 10.0,
            query: shift.query,
            also: Some(also).filter(|list| !list.is_empty()),
            similar: Some(similar).filter(|names| !names.is_empty()),
            cite,
        }
    }
}

impl FieldChange {
    pub fn new(lead: &FieldLead, cite: Option<String>) -> Self {
        let FieldValue { filter, selection_share, others_share } = &lead.difference.value;
        let others = lead.difference.equivalent.iter().chain(&lead.difference.shared);
        let with: Vec<String> = others.map(|other| other.filter.to_kql()).collect();
        Self {
            field: filter.field.clone(),
            value: match filter.condition {
                Condition::Equals | Condition::Contains => filter.value.clone(),
                Condition::AtLeast => format!(">= {}", filter.value),
                Condition::Below => format!("< {}", filter.value),
                Condition::Exists => "*".to_owned(),
            },
            condition: filter.to_kql(),
            comparison: format!("{} / {}", lead.selection_label, lead.others_label),
            share: round_share(*selection_share, 3),
            other_share: round_share(*others_share, 3),
            with: Some(with).filter(|with| !with.is_empty()),
            evidence: lead.evidence.into(),
            cite,
        }
    }
}

/// The latest deploy and the alert nearest the onset go last: often the rollback and the page.
pub(super) fn drop_change(changes: &mut Vec<SystemChange>) -> Option<SystemChange> {
    let is_kept = |change: &SystemChange| {
        let mut alike = changes.iter().filter(|other| other.kind == change.kind);
        match change.kind {
            EventKind::Deploy => alike.all(|other| other.at <= change.at),
            EventKind::Alert => alike.next().is_some_and(|other| other.at == change.at),
            _ => false,
        }
    };
    // The first is the best.
    match changes.iter().rposition(|change| !is_kept(change)) {
        Some(position @ 1..) => Some(changes.remove(position)),
        _ => changes.pop(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_best_change_the_rollback_and_the_page_are_dropped_last() {
        use EventKind::{Alert, Deploy, Restart};
        let ranked = [(Deploy, "2"), (Restart, "3"), (Deploy, "6"), (Alert, "4"), (Alert, "7")];
        let mut changes = Vec::from(ranked.map(|(kind, at)| SystemChange {
            kind,
            at: at.to_owned(),
            title: String::new(),
            detail: None,
            labels: None,
            cite: None,
        }));
        let dropped: String =
            std::iter::from_fn(|| drop_change(&mut changes)).map(|change| change.at).collect();
        assert_eq!(dropped, "73462");
    }
}
