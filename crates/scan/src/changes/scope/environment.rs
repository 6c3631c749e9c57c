//! Tells the alert's environment from the others in its source.
//!
//! Teams choose the names of these labels, and some mark staging only in the name of a namespace.

use super::condition::Condition;
use super::rule_series::agree;
use super::target_list::{Target, TargetList, list_namespace_hints, query_targets};
use super::{ScopeFinder, ScopeSearch};
use crate::changes::fetch::client::Client;
use crate::changes::fetch::labels::Labels;
use crate::changes::fetch::promql::is_identifier;
use analysis::framework::places::find_stage;
use evidence::reading::Reason;
use evidence::telemetry::{LabelRole, PRODUCTION, parse_stage, suggests_place};
use ledger::rules::scope::{Place, Scope, match_values};
use std::collections::BTreeSet;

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

/// Asks how the targets of all environments use the labels that may name a place. Adds those of the
/// alert's labels that name one under an unusual name.
pub(super) fn survey_places(
    scope: &mut Scope,
    client: &mut Client<'_>,
    search: &ScopeSearch,
) -> Result<(), Reason> {
    let candidates = list_candidates(scope, &search.labels);
    let labels = scope.places.iter().chain(&candidates).map(|place| place.label.clone());
    let labels: BTreeSet<_> = labels.collect();
    if labels.is_empty() {
        return Ok(());
    }
    let groups = query_targets(client, search, "", &labels)?;
    scope.places.extend(candidates.into_iter().filter(|place| {
        let mut values = groups.iter().filter_map(|group| group.get(&place.label));
        values.any(|value| place.has_value(value))
    }));
    for place in &mut scope.places {
        note_usage(place, &groups);
        place.is_external =
            !groups.is_empty() && groups.iter().all(|group| !group.contains_key(&place.label));
    }
    Ok(())
}

/// The alert's labels that are not yet places, and whose name or value suggests one.
fn list_candidates(scope: &Scope, alert: &Labels) -> Vec<Place> {
    let is_candidate = |(label, value): &(&String, &String)| {
        scope.places.iter().all(|place| place.label != **label)
            && is_identifier(label)
            && !value.is_empty()
            && suggests_place(label, value)
    };
    alert.iter().filter(is_candidate).map(|(label, value)| Place::new(label, value)).collect()
}

fn note_usage<'a>(place: &mut Place, targets: impl IntoIterator<Item = &'a Labels>) {
    let values = targets.into_iter().filter_map(|labels| labels.get(&place.label));
    let others = values.filter(|value| **value != place.value).cloned();
    let (spellings, siblings): (BTreeSet<String>, BTreeSet<String>) =
        others.partition(|value| place.has_value(value));
    place.spellings = spellings;
    place.has_siblings = !siblings.is_empty();
}

/// Settles which places only the alert has, such as the external labels of a Prometheus for one stage.
/// They leave out no series, but the logs and traces of all stages may share a source.
pub(super) fn settle_external_places(
    scope: &mut Scope,
    target_list: &TargetList,
    client: &mut Client<'_>,
    search: &ScopeSearch,
) {
    // Federation can bring the series of several places without their targets.
    for place in &mut scope.places {
        place.is_external &= !target_list.is_on_rule_series(&place.label);
    }
    for mut place in list_candidates(scope, &search.labels) {
        let label = &place.label;
        // A label of measurements may mean something else, as Envoy's `cluster_name` does.
        if target_list.is_on_targets(label) || target_list.is_on_rule_series(label) {
            continue;
        }
        let text =
            format!(r#"count({{{label}!="", __name__!="ALERTS", __name__!="ALERTS_FOR_STATE"}})"#);
        let end = search.windows.incident.end.secs();
        if !target_list.rule_series.is_empty()
            || client.query_instant("", &text, end).is_some_and(|series| series.is_empty())
        {
            place.is_external = !target_list.targets.is_empty();
            scope.places.push(place);
        }
    }
}

/// A label filter corrects a place that Inquest has inferred.
pub(super) fn remove_overruled_places(scope: &mut Scope, alert: &Labels) {
    let filter = Condition::parse_filter(&scope.label_filter);
    scope.places.retain(|Place { label, value, .. }| {
        alert.contains_key(label)
            || filter.iter().all(|condition| condition.label != *label || condition.accepts(value))
    });
}

/// Adds the places that the alert's labels lack, as long as only one value is possible.
pub(super) fn add_dropped_places(
    scope: &mut Scope,
    target_list: &mut TargetList,
    search: &ScopeSearch,
) {
    while let Some(mut place) =
        list_open_places(scope, target_list, search).iter().find_map(OpenPlace::settle)
    {
        note_usage(&mut place, target_list.targets.iter().map(|target| &target.labels));
        scope.places.push(place);
        target_list.keep_within(&scope.places);
    }
}

impl ScopeFinder<'_> {
    /// A label filter for the environments that the alert may be about, if a person has to choose.
    pub(super) fn suggest_environments(&self) -> Option<String> {
        let open = list_open_places(&self.scope, &self.target_list, self.search);
        let place = open.iter().find(|place| place.divides_stages && place.values.len() > 1)?;
        Some(match_values(&place.label, place.values.iter().map(String::as_str)))
    }
}

/// A label that divides the targets into environments, and for which the scope has no value.
struct OpenPlace {
    label: String,
    /// The values that the alert may be about.
    values: BTreeSet<String>,
    divides_stages: bool,
}

impl OpenPlace {
    fn settle(&self) -> Option<Place> {
        let place = Place::new(&self.label, self.values.first()?);
        self.values.iter().all(|value| place.has_value(value)).then_some(place)
    }
}

/// Clusters of the same stage stay together, unless the rule chooses among them.
fn list_open_places(
    scope: &Scope,
    target_list: &TargetList,
    search: &ScopeSearch,
) -> Vec<OpenPlace> {
    let suspects = list_suspects(scope, target_list, search);
    let own_stage = find_stage_of_places(scope);
    let mut labels: BTreeSet<_> =
        target_list.targets.iter().flat_map(|target| target.labels.keys()).collect();
    labels.retain(|label| suggests_place(label, "") || search.roles.names_place(label));
    labels.retain(|label| scope.places.iter().all(|place| place.label != **label));
    let mut open = Vec::new();
    for label in labels {
        let all: BTreeSet<_> =
            target_list.targets.iter().map(|target| target.read(label)).collect();
        let divides_stages = all
            .iter()
            .any(|value| find_other_stage(value) != own_stage && find_stage(value).is_some());
        let is_in_rule = search.rule_conditions.iter().any(|condition| condition.label == *label);
        let mut values: BTreeSet<_> = suspects.iter().map(|target| target.read(label)).collect();
        if divides_stages && values.iter().any(|value| find_other_stage(value) == own_stage) {
            values.retain(|value| find_other_stage(value) == own_stage);
        }
        // Some teams label every stage except production.
        let has_only_other_stages =
            all.iter().all(|value| value.is_empty() || find_other_stage(value).is_some());
        if values.remove("") && values.is_empty() && has_only_other_stages {
            values.insert(PRODUCTION);
        }
        if all.len() > 1 && (divides_stages || is_in_rule) {
            let values = values.into_iter().map(str::to_owned).collect();
            open.push(OpenPlace { label: label.clone(), values, divides_stages });
        }
    }
    open
}

/// The targets that the alert may be about. A clue that fits none of them is ignored.
fn list_suspects<'a>(
    scope: &Scope,
    target_list: &'a TargetList,
    search: &ScopeSearch,
) -> Vec<&'a Target> {
    let mut suspects: Vec<_> = target_list.targets.iter().collect();
    let mut narrow = |fits: &dyn Fn(&Target) -> bool| {
        if suspects.iter().any(|target| fits(target)) {
            suspects.retain(|target| fits(target));
        }
    };
    for condition in Condition::parse_filter(&scope.label_filter) {
        narrow(&|target| condition.accepts(target.read(&condition.label)));
    }
    for role in [LabelRole::Instance, LabelRole::Namespace, LabelRole::Service] {
        for label in search.roles.list_labels(role) {
            if let Some(value) = search.labels.get(label) {
                narrow(&|target| target.read(label) == value);
            }
        }
    }
    for condition in &search.rule_conditions {
        narrow(&|target| condition.accepts(target.read(&condition.label)));
    }
    narrow(&|target| target_list.rule_series.iter().any(|series| agree(series, &target.labels)));
    suspects
}

/// The stage that the alert's namespace has in its name. `None` stands for production.
pub(super) fn find_stage_of_namespace(
    scope: &Scope,
    target_list: &TargetList,
    search: &ScopeSearch,
) -> Option<&'static str> {
    let alert = &search.labels;
    let own = LabelRole::Namespace.find(|label| alert.get(label)).map(String::as_str);
    if let Some(namespace) = list_namespace_hints(alert).next().or(own) {
        return StagedName::parse(namespace).stage;
    }
    let suspects = list_suspects(scope, target_list, search);
    let stages: BTreeSet<_> = suspects
        .iter()
        .map(|target| StagedName::parse(target.read(&target_list.namespace_label)).stage)
        .collect();
    let only = stages.first().copied().filter(|_| stages.len() == 1);
    only.flatten().or_else(|| find_stage_of_places(scope))
}

fn find_stage_of_places(scope: &Scope) -> Option<&'static str> {
    scope.places.iter().find_map(|place| find_other_stage(&place.value))
}

/// The namespaces that are of another stage than the alert. Only a namespace that is named after another
/// counts, as `books-test` beside `books`, because `load-test` may well be what overloads production.
pub(super) fn list_other_stages(
    target_list: &TargetList,
    own_stage: Option<&str>,
) -> BTreeSet<String> {
    let namespaces = target_list.list_namespaces();
    let names: Vec<_> = namespaces.iter().map(|namespace| StagedName::parse(namespace)).collect();
    let is_other = |name: &&StagedName<'_>| {
        let has_twin = names.iter().any(|twin| twin.stem == name.stem && twin.stage == own_stage);
        name.stage != own_stage && (has_twin || name.stem.is_empty() && names.len() > 1)
    };
    names.iter().filter(is_other).map(|name| name.whole.to_owned()).collect()
}

/// `None` stands for production, which a name need not mention.
fn find_other_stage(name: &str) -> Option<&'static str> {
    find_stage(name).filter(|stage| *stage != PRODUCTION)
}

struct StagedName<'a> {
    whole: &'a str,
    /// The words that name no stage.
    stem: Vec<&'a str>,
    /// `None` stands for production.
    stage: Option<&'static str>,
}

impl<'a> StagedName<'a> {
    fn parse(whole: &'a str) -> Self {
        let mut stem: Vec<_> = whole.split(['-', '_']).collect();
        let stage =
            stem.iter().filter_map(|word| parse_stage(word)).find(|stage| *stage != PRODUCTION);
        stem.retain(|word| parse_stage(word).is_none());
        Self { whole, stem, stage }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::changes::scope::target_list::tests::fetch_target_list;

    #[test]
    fn a_namespace_of_another_stage_is_named_after_one_of_the_alerts_stage() {
        let target_list = fetch_target_list(&[
            "namespace=books-prod",
            "namespace=books-staging",
            "namespace=load-test",
            "namespace=dev",
            "namespace=data",
        ]);
        let list = |stage| list_other_stages(&target_list, stage).into_iter().collect::<Vec<_>>();
        assert_eq!(list(None), ["books-staging", "dev"]);
        assert_eq!(list(Some("staging")), ["books-prod", "dev"]);
    }
}
