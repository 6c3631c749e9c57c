//! What a scan compares, and how it is recorded.

use super::promql::{is_identifier, join_matchers};
use analysis::framework::registry::{Source, refuse};
use analysis::framework::scan_scope::{OPERATION, check_matchers, resolve_scope, resolve_windows};
use evidence::query::promql::quote;
use evidence::query::{Query, SCAN, SettingError, Statement};
use evidence::telemetry::LabelRole;
use evidence::time::Window;
use ledger::model::state::State;
use ledger::rules::scope::Scope;
use service_types::analyses::QueryRequest;
use service_types::changes::Windows;
use service_types::error::ApiError;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScanRequest {
    pub windows: Windows,
    /// Valid PromQL label matchers without braces; may be empty.
    pub matchers: String,
}

impl ScanRequest {
    pub(crate) fn resolve(source: &dyn Source, request: &QueryRequest) -> Result<Self, ApiError> {
        let windows = resolve_windows(source, request)?;
        let scope = resolve_scope(source, request)?.unwrap_or_default();
        let typed = check_matchers(&request.matchers)?;
        Ok(Self {
            windows,
            matchers: join_matchers(&scope.write_matchers_for(source.name()), &typed),
        })
    }

    pub(in crate::changes) fn to_query(&self) -> Result<Query, ApiError> {
        let Window { start, end } = self.windows.baseline;
        let text = format!("What changed, compared with {} to {}", start.rfc3339(), end.rfc3339());
        Ok(Query { ask: self.to_statement(text)?.into(), window: self.windows.incident })
    }

    /// `text` describes the scan to people.
    pub(in crate::changes) fn to_statement(&self, mut text: String) -> Result<Statement, ApiError> {
        if !self.matchers.is_empty() {
            text = format!("{text} in {}", self.matchers);
        }
        Statement::new(SCAN, &text)
            .try_with("baseline", &self.windows.baseline)
            .and_then(|scan| scan.try_with("matchers", &self.matchers))
            .map_err(refuse_setting)
    }

    /// `None` unless the query records a scan of metrics whose settings can be read.
    pub fn from_query(query: &Query) -> Option<Self> {
        Self::try_from_query(query).ok().flatten()
    }

    /// `None` unless the query records a scan of metrics. Fails if its settings cannot be read.
    pub fn try_from_query(query: &Query) -> Result<Option<Self>, ApiError> {
        let Some(scan) = query.ask.statement_in(SCAN) else { return Ok(None) };
        let baseline = scan.require("baseline").map_err(refuse_setting)?;
        let matchers = scan.require("matchers").map_err(refuse_setting)?;
        Ok(Some(Self { windows: Windows { baseline, incident: query.window }, matchers }))
    }
}

pub(in crate::changes) fn refuse_setting(error: SettingError) -> ApiError {
    refuse(OPERATION, error.to_string(), "Start a new scan.")
}

/// A filter for the place of the incident's alert, and matchers for its component.
pub(crate) fn suggest_matchers(state: &State) -> (String, Vec<String>) {
    let labels = state.incident.iter().flat_map(|incident| &incident.labels);
    let place = Scope::of_labels(labels.clone()).write_matchers();
    let mut component = Vec::new();
    for (name, value) in labels.filter(|(name, value)| is_identifier(name) && !value.is_empty()) {
        // Nodes, proxies and DNS have namespaces of their own.
        if name == "namespace" || LabelRole::AlertComponent.includes(name) {
            component.push(format!("{name}={}", quote(value)));
        }
    }
    (place, component)
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::time::Micros;

    fn minutes(start: i64, end: i64) -> Window {
        let at = |minute: i64| Micros::from_secs(1_790_000_000 + 60 * minute);
        Window { start: at(start), end: at(end) }
    }

    #[test]
    fn a_request_survives_being_recorded() {
        let windows = Windows { baseline: minutes(0, 5), incident: minutes(7, 12) };
        for matchers in ["", r#"team="to be in charge", job!~"a|b""#] {
            let request = ScanRequest { windows, matchers: matchers.to_owned() };
            assert_eq!(ScanRequest::from_query(&request.to_query().unwrap()), Some(request));
        }
    }

    #[test]
    fn a_scan_with_an_unreadable_setting_is_an_error() {
        let scan = Statement::new(SCAN, "").try_with("baseline", "yesterday").unwrap();
        let query = Query { ask: scan.into(), window: minutes(7, 12) };
        let error = ScanRequest::try_from_query(&query).unwrap_err().to_string();
        assert!(error.contains("the setting \"baseline\" cannot be read"), "{error}");
    }
}
