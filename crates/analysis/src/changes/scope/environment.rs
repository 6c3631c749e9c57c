//! Tells the alert's environment from the others in its source.
//!
//! Teams choose the names of these labels, and some mark staging only in the name of a namespace.

use super::ScopeSearch;
use super::census::Census;
use crate::changes::fetch::labels::Labels;
use evidence::telemetry::{PRODUCTION, can_name_place, parse_stage, suggests_place};
use ledger::rules::scope::{Place, Scope};
use std::collections::BTreeSet;

/// Fewer services may share a label for reasons of their own, as a database and its pooler do.
const MIN_COPIED_SERVICES: usize = 3;

impl ScopeSearch {
    /// Adds the alert's labels that the source's configuration calls places.
    pub fn add_configured_places(&mut self) {
        for (label, value) in &self.labels {
            let is_new = self.scope.places.iter().all(|place| place.label != *label);
            if is_new && self.roles.names_place(label) && !value.is_empty() {
                self.scope.places.push(Place::new(label, value));
            }
        }
    }
}

/// Adds the alert's labels that name a place under an unusual name.
pub(super) fn add_places(scope: &mut Scope, census: &Census, alert: &Labels) {
    for (label, value) in alert {
        let is_new = scope.places.iter().all(|place| place.label != *label);
        if is_new && census.has_label(label, value) && is_place(census, label, value) {
            scope.places.push(Place::new(label, value));
        }
    }
}

fn is_place(census: &Census, label: &str, value: &str) -> bool {
    suggests_place(label, value) || can_name_place(label) && has_copies(census, label, value)
}

/// Whether the same services run again under another value of the label.
fn has_copies(census: &Census, label: &str, value: &str) -> bool {
    let (mut here, mut elsewhere) = (BTreeSet::new(), BTreeSet::new());
    for target in &census.targets {
        if let Some(own) = target.labels.get(label) {
            let side = if own == value { &mut here } else { &mut elsewhere };
            side.insert((&target.part.namespace, &target.part.service));
        }
    }
    here.intersection(&elsewhere).count() >= MIN_COPIED_SERVICES
}

/// The namespaces that are of another stage than the alert. Only a namespace that is named after another
/// counts, as `shop-test` beside `shop`, because `load-test` may well be what overloads production.
pub(super) fn list_other_stages(census: &Census, alert: &Labels) -> BTreeSet<String> {
    let namespaces = census.list_namespaces();
    let names = Vec::from_iter(namespaces.iter().map(|namespace| StagedName::parse(namespace)));
    let own_namespace = alert.get(&census.namespace_label);
    let own_stage = match own_namespace {
        Some(namespace) => StagedName::parse(namespace).stage,
        None => alert.values().map(String::as_str).find_map(parse_other_stage),
    };
    let is_other = |name: &&StagedName<'_>| {
        let has_twin = names.iter().any(|twin| twin.stem == name.stem && twin.stage == own_stage);
        name.stage != own_stage && (has_twin || name.stem.is_empty() && names.len() > 1)
    };
    names.iter().filter(is_other).map(|name| name.whole.to_owned()).collect()
}

fn parse_other_stage(word: &str) -> Option<&'static str> {
    parse_stage(word).filter(|stage| *stage != PRODUCTION)
}

struct StagedName<'a> {
    whole: &'a str,
    /// The words that name no stage.
    stem: Vec<&'a str>,
    /// `None` stands for production.
    stage: Option<&'a str>,
}

impl<'a> StagedName<'a> {
    fn parse(whole: &'a str) -> Self {
        let mut stem = Vec::from_iter(whole.split(['-', '_']));
        let stage = stem.iter().copied().find_map(parse_other_stage);
        stem.retain(|word| parse_stage(word).is_none());
        Self { whole, stem, stage }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::changes::fetch::labels::parse_labels;
    use crate::changes::scope::census::tests::take_census;

    #[test]
    fn a_place_is_known_by_its_name_or_by_the_copies_that_it_divides() {
        let census = take_census(&[
            "job=a cell=one zone=x team=red k8s_cluster=eu",
            "job=b cell=one zone=x team=red",
            "job=c cell=one zone=x team=blue",
            "job=a cell=two zone=y team=red",
            "job=b cell=two zone=y team=red",
            "job=c cell=two zone=y team=blue",
        ]);
        let mut scope = Scope::default();
        let alert = parse_labels("job=a cell=one zone=x team=red k8s_cluster=eu envoy_cluster=b");
        add_places(&mut scope, &census, &alert);
        assert_eq!(scope.places, [Place::new("cell", "one"), Place::new("k8s_cluster", "eu")]);
    }

    #[test]
    fn a_namespace_of_another_stage_is_named_after_one_of_the_alerts_stage() {
        let census = take_census(&[
            "namespace=shop-prod",
            "namespace=shop-staging",
            "namespace=load-test",
            "namespace=dev",
            "namespace=data",
        ]);
        let list = |alert| Vec::from_iter(list_other_stages(&census, &parse_labels(alert)));
        assert_eq!(list("namespace=shop-prod"), ["dev", "shop-staging"]);
        assert_eq!(list("namespace=shop-staging"), ["dev", "shop-prod"]);
    }
}
