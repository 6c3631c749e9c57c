//! Reads the `[[scope]]` tables of the configuration, and checks the filters that people give a scope.

use analysis::framework::registry::refuse;
use analysis::framework::scan_scope::{OPERATION, check_matchers};
use evidence::import::paste::translate_kql;
use ledger::rules::scope::{MAX_CHOSEN_MEMBERS, Member, Origin, Scope};
use serde::Deserialize;
use service_types::error::ApiError;
use std::collections::BTreeMap;
use toml::Spanned;

/// The search is stored with the scope, and with each request of a scan.
const MAX_LOG_FILTER_CHARS: usize = 2_000;

/// The scopes that teams have declared for their alerts.
#[derive(Clone, Debug, Default)]
pub struct DeclaredScopes(Vec<Declaration>);

#[derive(Clone, Debug)]
struct Declaration {
    alerts: BTreeMap<String, Values>,
    scope: Scope,
}

#[derive(Deserialize)]
struct FileTable {
    #[serde(default)]
    scope: Vec<Spanned<ScopeTable>>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct ScopeTable {
    alerts: BTreeMap<String, Values>,
    namespaces: Vec<String>,
    jobs: Vec<String>,
    labels: String,
    logs: String,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(untagged, expecting = "the value of a label must be a string or a list of strings")]
enum Values {
    One(String),
    AnyOf(Vec<String>),
}

impl Values {
    fn as_slice(&self) -> &[String] {
        match self {
            Self::One(value) => std::slice::from_ref(value),
            Self::AnyOf(values) => values,
        }
    }
}

impl DeclaredScopes {
    /// Reads the text of a configuration file, and ignores its other tables.
    ///
    /// # Errors
    /// A message with the line, the key and the cause.
    pub fn parse(text: &str) -> Result<Self, String> {
        let file: FileTable = toml::from_str(text).map_err(|error| error.to_string())?;
        let read = |table: Spanned<ScopeTable>| {
            let line = text.get(..table.span().start).unwrap_or(text).matches('\n').count() + 1;
            table.into_inner().check().map_err(|why| format!("line {line}, [[scope]]: {why}"))
        };
        file.scope.into_iter().map(read).collect::<Result<_, _>>().map(Self)
    }

    /// The first scope that is declared for these labels, within the environment that they name.
    pub fn find(&self, labels: &BTreeMap<String, String>) -> Option<Scope> {
        let has_value = |(label, values): (&String, &Values)| {
            labels.get(label).is_some_and(|value| values.as_slice().contains(value))
        };
        let mut scope =
            self.0.iter().find(|declared| declared.alerts.iter().all(has_value))?.scope.clone();
        scope.places = Scope::of_labels(labels).places;
        Some(scope)
    }
}

impl ScopeTable {
    fn check(self) -> Result<Declaration, String> {
        if self.alerts.is_empty() {
            return Err("alerts must name a label, as in alerts = { job = \"web\" }".to_owned());
        }
        for (label, values) in &self.alerts {
            if values.as_slice().is_empty() || values.as_slice().iter().any(String::is_empty) {
                return Err(format!("alerts.{label} has an empty value, which no alert has"));
            }
        }
        let mut scope = Scope::default();
        let namespaces = self.namespaces.iter().map(|name| Member::new(Some(name), None));
        for member in namespaces.chain(self.jobs.iter().map(|name| Member::new(None, Some(name)))) {
            if !member.is_well_named() || member.name().contains(['*', '|']) {
                let name = member.name();
                return Err(format!(
                    "namespaces and jobs take exact names, which {name:?} is not; patterns belong in labels"
                ));
            }
            scope.add_member(member);
        }
        if scope.members.len() > MAX_CHOSEN_MEMBERS {
            return Err(format!(
                "it has more than {MAX_CHOSEN_MEMBERS} namespaces and jobs; use labels instead"
            ));
        }
        scope.label_filter =
            check_label_filter(&self.labels).map_err(|error| explain("labels", error))?;
        scope.log_filter = check_log_filter(&self.logs).map_err(|error| explain("logs", error))?;
        if scope.is_everything() {
            return Err("it needs one of namespaces, jobs, labels and logs".to_owned());
        }
        // If a team declares only its logs, Inquest still finds the members.
        if scope.is_narrow() {
            scope.origin = Origin::Configuration;
        }
        Ok(Declaration { alerts: self.alerts, scope })
    }
}

fn explain(key: &str, error: ApiError) -> String {
    match error {
        ApiError::Refused { refusal } => format!("{key}: {}. {}", refusal.why, refusal.todo),
        other => format!("{key}: {other}"),
    }
}

/// Returns the matchers without braces.
///
/// # Errors
/// Unless a scan would accept them.
pub fn check_label_filter(text: &str) -> Result<String, ApiError> {
    check_matchers(text)
}

/// Returns the trimmed search.
///
/// # Errors
/// If it is too long, or is not valid KQL.
pub fn check_log_filter(text: &str) -> Result<String, ApiError> {
    let refuse = |why: String| refuse(OPERATION, why, "Write it like service.name: (web or api).");
    let text = text.trim();
    if text.chars().count() > MAX_LOG_FILTER_CHARS {
        return Err(refuse(format!(
            "the log search is longer than {MAX_LOG_FILTER_CHARS} characters"
        )));
    }
    if !text.is_empty() {
        // The name of the time field has no bearing on the syntax.
        translate_kql(text, "@timestamp")
            .map_err(|error| refuse(format!("the log search cannot be read ({error})")))?;
    }
    Ok(text.to_owned())
}

#[cfg(test)]
mod tests {
    use super::DeclaredScopes;

    #[test]
    fn an_invalid_table_is_refused_with_its_line_and_cause() {
        for (keys, cause) in [
            ("jobs = ['a']", "alerts must name a label"),
            ("alerts.job = []\njobs = ['a']", "alerts.job has an empty value"),
            ("alerts.job = 5\njobs = ['a']", "a string or a list of strings"),
            ("alerts.job = 'a'", "needs one of"),
            ("alerts.job = 'a'\njob = ['a']", "unknown field `job`"),
            ("alerts.job = 'a'\njobs = ['a.*']", "exact names"),
            ("alerts.job = 'a'\nnamespaces = ['']", "exact names"),
            ("alerts.job = 'a'\nlabels = 'a=\"b\"} or up{'", "labels: "),
            ("alerts.job = 'a'\nlogs = 'host: (a or'", "logs: "),
        ] {
            let error = DeclaredScopes::parse(&format!("[[scope]]\n{keys}")).unwrap_err();
            assert!(error.contains(cause) && error.contains("line "), "{error}");
        }
    }
}
