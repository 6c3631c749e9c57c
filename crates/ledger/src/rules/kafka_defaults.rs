//! What the Kafka pages query unless somebody chooses otherwise.

use crate::id::EvidenceId;
use crate::model::state::State;
use crate::rules::kafka_pages::shows_kafka_views;
use crate::rules::onset;
use evidence::telemetry::kafka_requests::{MORE_REQUESTS, REQUESTS};
use evidence::telemetry::{LabelRole, is_place_label};
use evidence::time::Window;
use serde::Deserialize;
use std::collections::BTreeMap;

/// Only brokers and controllers have metrics with these prefixes.
const SERVER_PREFIXES: [&str; 3] = ["kafka_server_", "kafka_network_", "kafka_controller_"];

/// A page that remembers its label filter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KafkaPage {
    Leadership,
    RequestPath,
    ConsumerGroups,
    Playbooks,
}

impl KafkaPage {
    /// The page of the analysis that has this name.
    pub fn of_analysis(name: &str) -> Option<Self> {
        match name {
            "leadership" => Some(Self::Leadership),
            "request_path" => Some(Self::RequestPath),
            "consumer_groups" => Some(Self::ConsumerGroups),
            _ => None,
        }
    }
}

/// The times that the first look compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
pub struct FirstLookWindows {
    pub baseline: Window,
    pub incident: Window,
}

/// `None` without a first look, or if it ended before the onset.
pub fn find_first_look_windows(state: &State) -> Option<FirstLookWindows> {
    #[derive(Deserialize)]
    struct Leads {
        windows: FirstLookWindows,
    }
    let Leads { windows } = state.find_leads()?.read()?;
    (Some(windows.incident.end) >= onset(state)).then_some(windows)
}

/// PromQL matchers without braces: those last entered on the page, or else the cluster last entered
/// on another page, or else the cluster of the incident's scope. May be empty.
pub fn choose_filter(state: &State, page: KafkaPage) -> String {
    let active = state.evidence.keys().rev().filter(|id| !state.is_retracted(**id));
    // The first look used the default of its time, and the scope may have changed since.
    let active = active.filter(|id| !state.is_from_first_look(**id));
    let mut shared = None;
    for entered in active.filter_map(|id| EnteredFilter::find(state, *id)) {
        if entered.page == page {
            return entered.matchers;
        }
        shared = shared.or_else(|| entered.select_cluster());
    }
    shared.unwrap_or_else(|| select_scope(state, page))
}

/// Whether these matchers come from the scope. Unlike a person's, they do not say that all the brokers
/// which they select are one cluster.
pub fn is_default_filter(state: &State, matchers: &str) -> bool {
    let pages = [KafkaPage::Leadership, KafkaPage::Playbooks];
    pages.into_iter().any(|page| select_scope(state, page) == matchers)
}

/// The usual request types, and the one that the alert names.
pub fn choose_requests(state: &State) -> Vec<String> {
    let named = find_alert_request(state).filter(|request| !REQUESTS.contains(request));
    REQUESTS.into_iter().chain(named).map(str::to_owned).collect()
}

/// The request type in the alert's labels, or else in its rule.
pub fn find_alert_request(state: &State) -> Option<&'static str> {
    let label = list_alert_labels(state).remove("request");
    let in_rule = || find_alert_query(state)?.split_once("request=\"")?.1.split('"').next();
    match label.as_deref().or_else(in_rule)? {
        // This is the sum of both kinds of fetch, and an alert on it is usually about those of consumers.
        "Fetch" => Some("FetchConsumer"),
        name => REQUESTS.into_iter().chain(MORE_REQUESTS).find(|request| *request == name),
    }
}

struct EnteredFilter {
    page: KafkaPage,
    matchers: String,
}

impl EnteredFilter {
    fn find(state: &State, query: EvidenceId) -> Option<Self> {
        if let Some((check, _)) = state.find_playbook_check(query) {
            return Some(Self { page: KafkaPage::Playbooks, matchers: check.matchers });
        }
        let run = state.find_analysis_run(query)?;
        Some(Self { page: KafkaPage::of_analysis(&run.analysis)?, matchers: run.matchers.clone()? })
    }

    /// The matchers that hold for the other pages too. A playbook's filter may select any service.
    fn select_cluster(&self) -> Option<String> {
        let matchers = || self.matchers.split(',').map(str::trim);
        // The browser has no PromQL parser, so a filter whose values may hold commas is not split.
        let is_plain = !self.matchers.contains(['\\', '\'', '`', '#'])
            && matchers().all(|matcher| matcher.matches('"').count() == 2);
        let names_cluster =
            |matcher: &&str| matcher.split(['=', '!', ' ']).next().is_some_and(is_cluster_label);
        let cluster = matchers().filter(names_cluster).collect::<Vec<_>>().join(", ");
        (is_plain && self.page != KafkaPage::Playbooks && !cluster.is_empty()).then_some(cluster)
    }
}

/// The brokers, the controllers and the exporter of one cluster often have a job each.
fn is_cluster_label(name: &str) -> bool {
    name != "job" && LabelRole::KafkaCluster.includes(name) || is_place_label(name)
}

fn select_scope(state: &State, page: KafkaPage) -> String {
    // The labels that a person gave an incident are free text, until a scope has been measured from them.
    if state.alert().is_none() && state.find_recorded_scope().is_none() {
        return String::new();
    }
    let scope = state.scope();
    let mut cluster = scope.locate_kafka();
    let query = find_alert_query(state).unwrap_or_default();
    let is_of_server = SERVER_PREFIXES.iter().any(|prefix| query.contains(prefix));
    let mut labels = list_alert_labels(state);
    labels.retain(|name, _| !scope.places.iter().any(|one| one.is_external && one.label == *name));
    for (name, value) in labels {
        // The namespace of any other alert may be that of a client.
        if is_cluster_label(&name) && !value.is_empty() && (is_of_server || name != "namespace") {
            cluster.select_if_present(&name, [value.as_str()]);
        }
    }
    match page {
        KafkaPage::Playbooks if shows_kafka_views(state) => scope.write_matchers_with(&cluster),
        KafkaPage::Playbooks if scope.contents.is_some() || scope.is_narrow() => {
            scope.write_matchers()
        }
        _ => cluster.write_matchers(),
    }
}

/// The labels of the alert's own series take precedence over those of the incident.
fn list_alert_labels(state: &State) -> BTreeMap<String, String> {
    let (Some(incident), Some(alert)) = (&state.incident, state.alert()) else {
        return BTreeMap::new();
    };
    let mut labels = incident.labels.clone();
    labels.extend(alert.labels.unwrap_or_default());
    labels
}

fn find_alert_query(state: &State) -> Option<&str> {
    Some(state.find_run(state.find_alert_chart()?)?.query.ask.text())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_cluster_of_a_filter_is_shared() {
        let select = |matchers: &str| {
            EnteredFilter { page: KafkaPage::Leadership, matchers: matchers.to_owned() }
                .select_cluster()
        };
        assert_eq!(select(r#"job="kafka",env != "test", pod="a""#).unwrap(), r#"env != "test""#);
        assert_eq!(select(r#"job="kafka""#), None);
        assert_eq!(select(r#"team="a,env=",rack="b""#), None);
    }
}
