//! Finds the series behind an alert, and the namespaces and services that they belong to.
//!
//! The alert of `sum(rate(ingress_requests_total{status=~"5.."}[5m])) > 1` has no labels. The
//! series that its rule reads still have those of their targets, which lie in the ingress's namespace.

use super::target_list::{TargetList, list_namespace_hints, write_grouping};
use super::{MAX_MEMBERS, MAX_SERVICES_OF_TEAM, ScopeFinder, ScopeSearch, choose_edges};
use crate::changes::fetch::client::Client;
use crate::changes::fetch::labels::Labels;
use evidence::telemetry::{LabelRole, suggests_place};
use ledger::rules::scope::{Member, Scope};

/// Empty if the rule is unknown, or the source does not answer. Without targets, nothing could be located.
pub(super) fn query_rule_series(
    client: &mut Client<'_>,
    search: &ScopeSearch,
    scope: &Scope,
    target_list: &TargetList,
) -> Vec<Labels> {
    let Some(selector) = search.rule_selector.as_ref().filter(|_| !target_list.targets.is_empty())
    else {
        return Vec::new();
    };
    let of_targets = target_list.targets.iter().flat_map(|target| target.labels.keys());
    let kept = of_targets
        .filter(|label| suggests_place(label, "") || search.roles.names_place(label))
        .chain(scope.places.iter().map(|place| &place.label))
        .chain(search.labels.keys())
        .chain([&target_list.namespace_label, &target_list.service_label]);
    let text = format!("count by ({}) ({selector})", write_grouping(kept.map(String::as_str)));
    let all = client.query_range("", &text, choose_edges(search.windows)).unwrap_or_default();
    let all = all.into_iter().map(|series| series.labels);
    all.filter(|labels| agree(labels, &search.labels)).collect()
}

/// Whether each label that both have has the same value.
pub(super) fn agree(one: &Labels, other: &Labels) -> bool {
    one.iter().all(|(label, own)| other.get(label).is_none_or(|value| value == own))
}

impl ScopeFinder<'_> {
    /// The namespaces and services of the rule's series, and those that the alert's labels name.
    pub(super) fn list_alerting(&self) -> Vec<Member> {
        let mut labels = self.search.labels.clone();
        // A label that the rule sets itself, such as its team, may equal a service's name by chance.
        labels.retain(|label, _| {
            self.target_list.rule_series.is_empty()
                || self.target_list.is_on_rule_series(label)
                || LabelRole::Namespace.includes(label)
                || LabelRole::Workload.includes(label)
        });
        let mut members = self.target_list.list_named(&labels, MAX_SERVICES_OF_TEAM);
        // An alert that names the namespace of its subject is not about those who report on it.
        if list_namespace_hints(&labels).next().is_none() {
            members.extend(self.list_owners().unwrap_or_default());
        }
        members
    }

    /// `None` for a rule that adds up so many teams that it locates nothing.
    fn list_owners(&self) -> Option<Vec<Member>> {
        let is_inside = |series: &&Labels| {
            (self.scope.places.iter())
                .all(|place| series.get(&place.label).is_none_or(|value| place.has_value(value)))
        };
        let mut owners = Vec::new();
        for series in self.target_list.rule_series.iter().filter(is_inside) {
            for member in self.target_list.list_named(series, MAX_SERVICES_OF_TEAM) {
                if self.target_list.is_of_own_stage(&member) && !owners.contains(&member) {
                    owners.push(member);
                }
            }
            if owners.len() > MAX_MEMBERS {
                return None;
            }
        }
        Some(owners)
    }
}
