//! Selects the log lines of an incident's scope.
//!
//! The scope has the names that metrics use. The mapping shows which `fields` may hold those, and one
//! `survey` request lists their values. From these, `selection` writes a `clause` with only the conditions
//! that the index needs. The result is recorded with each search, and applies to all of its requests.
//!
//! For example, the scope is the namespace `shop` with `env="prod"`. If every line has `env: production`,
//! the whole selection is `kubernetes.namespace:"shop"`.

mod clause;
mod fields;
mod selection;
mod survey;

pub use survey::ScopeSurvey;

use super::annotation::Annotation;
use super::kubernetes::list_object_fields;
use super::schema::{FieldType, Schema};
use analysis::framework::places::find_stage;
use clause::Clause;
use evidence::query::Query;
use evidence::telemetry::{FieldRole, PRODUCTION, normalize_service};
use file_readers::logs::bytes::hash;
use ledger::id::EvidenceId;
use ledger::model::state::State;
use ledger::rules::scope::{Place, Scope};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use service_types::explore::LogLine;
use std::collections::BTreeSet;

/// An incident's scope in the terms of one index. It is stored with queries, so its JSON must stay readable.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct LogScope {
    /// Identifies the scope that this stands for.
    digest: String,
    /// Whether the index listed its values. Otherwise the next search asks again.
    is_surveyed: bool,
    /// Leaves out other places, stages and hosts.
    environment: Clause,
    members: Clause,
    /// The lists are empty unless lines are selected by members.
    services: BTreeSet<String>,
    namespaces: BTreeSet<String>,
    stage: Option<String>,
    /// Why lines from outside the scope are selected too.
    gap: Option<String>,
    /// A place of the scope that no field of the index shows, so that the lines may be another's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unnamed_place: Option<String>,
}

impl LogScope {
    /// The scope of a result of the explorer, if it has one.
    pub fn find(query: &Query) -> Option<Self> {
        Annotation::find(query)?.scope
    }

    pub(crate) fn of_result(state: &State, result: EvidenceId) -> Self {
        state.find_run(result).and_then(|run| Self::find(&run.query)).unwrap_or_default()
    }

    /// Whether it is a translation of this scope.
    pub fn stands_for(&self, scope: &Scope) -> bool {
        self.digest == digest(scope)
    }

    /// What follows "lines" in a title or a sentence. It claims the scope only for lines that have it.
    pub fn qualify_lines(&self) -> &'static str {
        let is_narrowed = self.is_selective() && self.gap.is_none() && self.unnamed_place.is_none();
        if is_narrowed { " in the incident's scope" } else { "" }
    }

    /// Whether it leaves out any lines.
    pub(super) fn is_selective(&self) -> bool {
        !self.to_clause().is_everything()
    }

    /// A sentence if the lines could not be narrowed.
    pub fn describe_gap(&self) -> Option<String> {
        let why = self.gap.as_ref()?;
        Some(format!("The lines could not be narrowed to the incident's scope: {why}."))
    }

    /// Whether what the selected lines say about a service may be a lead. Where they could not be
    /// narrowed, only the name shows that a service is inside.
    pub fn admits(&self, service: &str) -> bool {
        !self.is_unplaced() || self.has_service(service)
    }

    /// Whether the scope has members that the selection does not tell from others.
    fn is_unplaced(&self) -> bool {
        self.members.is_everything() && !(self.services.is_empty() && self.namespaces.is_empty())
    }

    pub fn has_service(&self, name: &str) -> bool {
        self.services.contains(&normalize_service(name))
    }

    /// Whether the line is known to come from a member, and does not merely mention one.
    pub fn is_from_member(&self, line: &LogLine) -> bool {
        !self.is_unplaced() && self.members.matches(line)
    }

    /// Whether a line from outside is about another stage, by its namespace or by its `words`.
    pub fn is_of_other_stage(&self, line: &LogLine, words: &[String]) -> bool {
        let namespaces = line.fields.iter().filter(|(name, _)| fields::is_namespace(name));
        let names = namespaces.map(|(_, value)| value).chain(words);
        let names =
            names.filter(|name| !self.has_service(name) && !self.namespaces.contains(*name));
        let stages: BTreeSet<_> = names.filter_map(|name| find_stage(name)).collect();
        !stages.is_empty() && !stages.contains(self.stage.as_deref().unwrap_or(PRODUCTION))
    }

    pub fn to_dsl(&self, time_field: &str) -> Result<Value, String> {
        self.to_clause().to_dsl(time_field)
    }

    pub(super) fn to_kql(&self) -> String {
        self.to_clause().to_kql()
    }

    /// Also selects the lines that name a service of the scope, because deploy tools run elsewhere.
    pub(super) fn with_mentions(&self, schema: &Schema) -> Self {
        if self.services.is_empty() {
            return self.clone();
        }
        let mut fields = list_text_messages(schema);
        // A message that is not split into words is checked only once it has arrived.
        if fields.is_empty() {
            return self.widen(Clause::default());
        }
        fields.extend(schema.list(FieldRole::Service).into_iter().map(str::to_owned));
        self.widen(Clause::Phrase { fields, values: self.services.clone() })
    }

    /// Also selects the events of nodes and of the scope's namespaces, where each is one string of JSON.
    pub(super) fn with_unparsed_events(&self, schema: &Schema) -> Self {
        if self.namespaces.is_empty() {
            return self.clone();
        }
        let of_namespaces = self.namespaces.iter().map(|name| format!("namespace {name}"));
        let values = of_namespaces.chain(["kind Node".to_owned()]).collect();
        self.widen(Clause::Phrase { fields: list_text_messages(schema), values })
    }

    /// Leaves out Kubernetes events. Their exporter would seem to start with the scope's first event.
    pub(super) fn without_events(&self, schema: &Schema) -> Self {
        let kinds =
            list_object_fields(schema).into_iter().map(|object| Clause::Exists(object.kind));
        let members = Clause::all([self.members.clone(), Clause::any(kinds).negate()]);
        Self { environment: self.environment.clone(), members, ..Self::default() }
    }

    /// Whether an event is inside, since a search of text also finds `shop-staging` for `shop`.
    pub(super) fn has_event_namespace(&self, namespace: &str) -> bool {
        namespace.is_empty() || self.namespaces.is_empty() || self.namespaces.contains(namespace)
    }

    fn widen(&self, more: Clause) -> Self {
        let members = Clause::any([self.members.clone(), more]);
        Self { environment: self.environment.clone(), members, ..Self::default() }
    }

    fn to_clause(&self) -> Clause {
        Clause::all([self.environment.clone(), self.members.clone()])
    }
}

/// It stays the same when a pod moves or a change is undone.
fn digest(scope: &Scope) -> String {
    let mut scope = scope.clone();
    scope.places.iter_mut().for_each(Place::forget_usage);
    let selection = json!([scope.write_matchers(), scope.log_filter, scope.list_services()]);
    format!("{:x}", hash(selection.to_string().as_bytes()))
}

fn list_text_messages(schema: &Schema) -> Vec<String> {
    let is_text =
        |field: &&str| matches!(schema.find_type(field), Some(FieldType::Text | FieldType::Mixed));
    schema.list(FieldRole::Message).into_iter().filter(is_text).map(str::to_owned).collect()
}
