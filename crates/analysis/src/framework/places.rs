//! Finds the environment of a scope in the fields of logs and the attributes of traces.
//!
//! Those rarely have the names and values of an alert's labels. For example, `env="prod"` may be
//! `deployment.environment: Production`. A field's name can also mislead: `cluster.name` may be that of a
//! search engine. A value is therefore foreign only if it names another stage, or if the same field has
//! the scope's own value elsewhere.

use evidence::telemetry::{PRODUCTION, STAGES, parse_stage};
use ledger::rules::scope::{Place, Scope};
use std::collections::BTreeSet;

const ENVIRONMENT_NOUNS: &[&str] = &["env", "environment", "stage"];
const SYNONYMS: [&[&str]; 2] = [ENVIRONMENT_NOUNS, &["dc", "datacenter"]];
/// A field whose name ends in one of these, such as `deploy_tier`, counts if it has the scope's stage.
const STAGE_NOUNS: [&str; 5] = ["env", "tier", "stack", "profile", "landscape"];
/// The words that shippers put around the noun. Any other, as in `upstream_cluster`, changes its meaning.
const SHIPPER_WORDS: &str = "app attributes cloud dd deployment fields host k8s kube kubernetes label \
    labels meta metadata name namespace orchestrator pod resource service tags";
/// Elastic's data streams usually have the stage as their namespace.
pub const DATA_STREAM_FIELD: &str = "data_stream.namespace";

/// What a scope expects of one field.
#[derive(Clone, Copy)]
pub struct Expectation<'a> {
    /// `None` if the field can only show another stage.
    value: Option<&'a str>,
    stage: Option<&'static str>,
    /// Whether the field's name leaves open that it is about something else.
    pub is_guess: bool,
}

/// The values of a field, as far as they could be told apart.
pub struct Division {
    pub own: BTreeSet<String>,
    pub foreign: BTreeSet<String>,
}

impl<'a> Expectation<'a> {
    /// `None` unless the field may name a place of the scope.
    pub fn find(scope: &'a Scope, field: &str) -> Option<Self> {
        let nouns = list_nouns(field);
        let is_named = |place: &&Place| is_named_after(field, &place.label);
        let value = scope.places.iter().find(is_named).map(|place| place.value.as_str());
        let stage = value.and_then(find_stage).or_else(|| find_own_stage(scope));
        let is_guess = value.is_none() && nouns != ["env"] && field != DATA_STREAM_FIELD;
        let may_name_stage = nouns.last().is_some_and(|noun| STAGE_NOUNS.contains(&noun.as_str()));
        (!is_guess || may_name_stage).then_some(Self { value, stage, is_guess })
    }

    /// The values to look for in a field that cannot list its own.
    pub fn list_likely(self) -> impl Iterator<Item = &'a str> {
        let stages: Vec<&'a str> = STAGES.concat();
        self.value.into_iter().chain(stages)
    }

    pub fn divide(self, values: &BTreeSet<String>) -> Division {
        let wanted = self.value.map(list_words).unwrap_or_default();
        let has_exact = values.iter().any(|value| list_words(value) == wanted);
        let is_seen = |stage: &str| values.iter().any(|value| find_stage(value) == Some(stage));
        let stage = self.stage.filter(|stage| !self.is_guess || is_seen(stage));
        let is_of_other_stage =
            |value: &str| stage.zip(find_stage(value)).is_some_and(|(own, named)| own != named);
        // `prod-eu` may be shortened to `prod`. It may be part of a longer name, unless that is a sibling's.
        let is_own = |value: &&String| {
            let words = list_words(value);
            let agrees = words.is_subset(&wanted) || !has_exact && wanted.is_subset(&words);
            agrees && !words.is_empty() && !wanted.is_empty() && !is_of_other_stage(value)
        };
        let own: BTreeSet<_> = values.iter().filter(is_own).cloned().collect();
        let others = values.difference(&own).filter(|value| !value.is_empty());
        let foreign = others.filter(|value| !own.is_empty() || is_of_other_stage(value));
        let foreign = foreign.cloned().collect();
        Division { own, foreign }
    }
}

/// Whether a field has the name of a label, apart from what a shipper puts around it.
pub fn is_named_after(field: &str, label: &str) -> bool {
    let nouns = list_nouns(label);
    field == label || !nouns.is_empty() && list_nouns(field) == nouns
}

/// The stage that the places of a scope name, or else its namespaces.
pub fn find_own_stage(scope: &Scope) -> Option<&'static str> {
    scope.places.iter().find_map(|place| find_stage(&place.value)).or_else(|| {
        let namespaces = scope.members.iter().filter_map(|member| member.namespace.as_deref());
        // Only production is inferred, because `load-test` may well be a part of it.
        let stages: BTreeSet<_> = namespaces.filter_map(find_stage).collect();
        (stages == [PRODUCTION].into()).then_some(PRODUCTION)
    })
}

/// The usual spelling of the stage that a name such as `eu-stg` includes.
pub fn find_stage(name: &str) -> Option<&'static str> {
    let stages = list_words(name).into_iter().filter_map(|word| parse_stage(&word));
    // Production comes last, since `prod-test` is a test.
    stages.min_by_key(|stage| *stage == PRODUCTION)
}

fn list_words(value: &str) -> BTreeSet<String> {
    let value = value.to_lowercase().replace('_', "-");
    let value = value.replace("pre-prod", "preprod").replace("non-prod", "nonprod");
    split(&value).map(|word| respell(word, STAGES)).collect()
}

fn list_nouns(name: &str) -> Vec<String> {
    let name = name.to_lowercase();
    let nouns = split(&name).filter(|word| !SHIPPER_WORDS.split(' ').any(|known| known == *word));
    nouns.map(|noun| respell(noun, &SYNONYMS)).collect()
}

fn split(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty())
}

fn respell(word: &str, groups: &[&[&str]]) -> String {
    let group = groups.iter().find(|spellings| spellings.contains(&word));
    group.and_then(|spellings| spellings.first().copied()).unwrap_or(word).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_is_foreign_beside_the_scopes_own_or_as_another_stage() {
        for (place, field, values, foreign) in [
            ("env=prod", "fields.env", "prod staging blue", "blue staging"),
            ("env=prod", "resource.deployment.environment.name", "Production pre-prod", "pre-prod"),
            ("env=stg", "environment", "production staging", "production"),
            ("env=prod", "data_stream.namespace", "default prod qa", "qa"),
            ("cluster=prod-eu", "service.environment", "production dev", "dev"),
            ("cluster=eu", "orchestrator.cluster.name", "eu eu-2", "eu-2"),
            ("k8s_cluster=eu", "k8s.cluster.name", "eks/eu eks/us", "eks/us"),
            ("env=prod", "deploy_tier", "live stg web", "stg"),
            ("env=prod", "node_env", "development", ""),
            ("cell=one", "labels.cell", "one two", "two"),
            ("cluster=main", "cluster.name", "search-1 search-2", ""),
            ("cluster=main", "upstream_cluster", "main cart", ""),
        ] {
            let (label, value) = place.split_once('=').unwrap();
            let mut scope = Scope::default();
            scope.places.push(Place::new(label, value));
            let values = values.split(' ').map(str::to_owned).collect();
            let found = Expectation::find(&scope, field).map(|one| one.divide(&values).foreign);
            assert_eq!(
                found.unwrap_or_default().into_iter().collect::<Vec<_>>().join(" "),
                foreign,
                "{field}"
            );
        }
    }
}
