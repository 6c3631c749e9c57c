//! Searches the logs for the events of a Kubernetes cluster, announced changes and each service's first line.
//!
//! All are too rare for a sample, so a scan asks for them from an hour before its window. The events of
//! nodes, of workloads and of pods each have a request, so that many pods cannot crowd out one drain.
//! `record` reads each event, whichever exporter wrote it.
//!
//! For example, an index with the field `involvedObject.kind` is searched for
//! `reason:(NodeNotSchedulable or …)`. An index without such a field or any pod is not searched for events.

mod announcement;
mod record;

pub use announcement::{DEPLOY_PHRASES, EXIT_PHRASES};
pub(super) use record::list_object_fields;
pub use record::{ClusterEvent, Object, Reason};

use super::annotation::{Annotation, Part};
use super::filter::build_query;
use super::plan::Planner;
use super::schema::{FieldType, Schema};
use super::scope::LogScope;
use super::settings::LOOKBACKS_SECS;
use super::stored::{find_annotation, load_page};
use analysis::framework::registry::EvidenceStore;
use evidence::query::Query;
use evidence::telemetry::{FieldRole, Roles};
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use ledger::model::linked_runs::RunLink;
use serde::{Deserialize, Serialize};
use serde_json::json;
use service_types::explore::{LogLine, LogSearch, Sort, Status, Task};

/// An hour of a few hundred pods fits, in a response that is smaller than a sample.
const PAGE_LINES: usize = 300;
/// Searching this many fields keeps a request short enough to record.
const MAX_FIELDS: usize = 4;

/// What one request asks for. It is stored with the query.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Topic {
    Nodes,
    Workloads,
    Pods,
    /// All events, in an index that holds each as one string of JSON.
    Unparsed,
    FirstLines,
    /// The lines of the source's `changes` query.
    Declared,
    /// The lines that have the words of a deploy or a crash.
    Announced,
}

impl Topic {
    pub fn title(self) -> &'static str {
        match self {
            Self::Nodes => "Kubernetes events about nodes and evictions",
            Self::Workloads => "Kubernetes events about rollouts, scaling and jobs",
            Self::Pods => "Kubernetes events about pods",
            Self::Unparsed => "Kubernetes events",
            Self::FirstLines => "The first log line of each service",
            Self::Declared => "The lines of the changes query",
            Self::Announced => "Logs about deploys and crashes",
        }
    }
}

/// What the requests of a scan have found so far. A stored scan may have made none.
#[derive(Default)]
pub struct ClusterLines {
    /// In the order of time.
    pub events: Vec<ClusterEvent>,
    /// The first line of each service, in the order of time.
    pub first_lines: Vec<LogLine>,
    /// The lines that the source's configuration calls changes, and others that may be changes.
    pub declared: Vec<LogLine>,
    pub announced: Vec<LogLine>,
    pub roles: Roles,
    pub scope: LogScope,
    /// One sentence for each request that failed or filled its page.
    pub gaps: Vec<String>,
}

pub async fn load_cluster_lines(store: &dyn EvidenceStore, scan: EvidenceId) -> ClusterLines {
    let state = store.state();
    let mut found =
        ClusterLines { scope: LogScope::of_result(state, scan), ..ClusterLines::default() };
    for (id, _) in state.run_links.iter().filter(|(_, link)| *link == RunLink::ProbeOf(scan)) {
        let Some(Annotation { cluster_topic: Some(topic), roles, unknown_fields, .. }) =
            find_annotation(state, *id)
        else {
            continue;
        };
        if state.is_retracted(*id) {
            continue;
        }
        if topic == Topic::Declared && !unknown_fields.is_empty() {
            let fields = unknown_fields.join(", ");
            found.gaps.push(format!("The changes query names {fields}, which the index lacks."));
        }
        match load_page(store, *id).await {
            Ok(page) => {
                found.roles = roles;
                found.add(topic, page.hits.into_iter().map(|hit| hit.line).collect());
            }
            Err(Status::Failed(why)) => {
                found.gaps.push(format!("{} could not be searched: {why}.", topic.title()));
            }
            Err(_) => {}
        }
    }
    found.events.sort_by_key(|event| event.at);
    found
}

impl ClusterLines {
    fn add(&mut self, topic: Topic, lines: Vec<LogLine>) {
        let reached = lines.last().and_then(|line| line.at).filter(|_| lines.len() >= PAGE_LINES);
        let reached = reached.map(Micros::day_time);
        if topic == Topic::FirstLines {
            let describe = |time| format!("New workloads were looked for only until {time} UTC.");
            self.gaps.extend(reached.map(describe));
            self.first_lines = lines;
        } else {
            let describe = |time| format!("{} were read only back to {time} UTC.", topic.title());
            self.gaps.extend(reached.map(describe));
            match topic {
                Topic::Declared => self.declared = lines,
                Topic::Announced => self.announced = lines,
                Topic::Unparsed => {
                    let events = lines.iter().rev().filter_map(ClusterEvent::read);
                    self.events.extend(
                        events.filter(|event| self.scope.has_event_namespace(&event.namespace)),
                    );
                }
                _ => self.events.extend(lines.iter().rev().filter_map(ClusterEvent::read)),
            }
        }
    }
}

impl Planner<'_> {
    /// A scan's requests for Kubernetes events and first lines. Each comes in several forms. Send the
    /// first form that the source's policy permits.
    pub fn plan_cluster(&self) -> Vec<Vec<Query>> {
        let mut searches = write_event_searches(self.schema);
        if find_service_field(self.schema).is_some() {
            searches.push((Topic::FirstLines, String::new()));
        }
        self.plan_topics(&searches)
    }

    /// Like [`plan_cluster`](Self::plan_cluster), for the lines that announce a change. `declared` is
    /// the source's KQL for them, which replaces the search for the words of a deploy.
    pub fn plan_announcements(&self, declared: Option<String>) -> Vec<Vec<Query>> {
        let guessed = announcement::write_search(self.schema, declared.is_none());
        let mut searches: Vec<_> =
            guessed.map(|text| (Topic::Announced, text)).into_iter().collect();
        searches.extend(declared.map(|text| (Topic::Declared, text)));
        self.plan_topics(&searches)
    }

    fn plan_topics(&self, searches: &[(Topic, String)]) -> Vec<Vec<Query>> {
        let list_forms = |(topic, text): &(Topic, String)| -> Vec<Query> {
            let scope = self.schema.scope.as_ref().map(|scope| match topic {
                Topic::Announced | Topic::Declared => scope.with_mentions(self.schema),
                Topic::Unparsed => scope.with_unparsed_events(self.schema),
                Topic::FirstLines => scope.without_events(self.schema),
                _ => scope.clone(),
            });
            let schema = self.schema.clone().with_scope(scope);
            let planner = Planner { schema: &schema, ..*self };
            let request = |secs: &i64| {
                let window = Window { start: self.window.start.plus_secs(-secs), ..self.window };
                planner.request_topic(*topic, text, window)
            };
            LOOKBACKS_SECS.iter().filter_map(request).collect()
        };
        searches.iter().map(list_forms).filter(|forms| !forms.is_empty()).collect()
    }

    fn request_topic(&self, topic: Topic, text: &str, window: Window) -> Option<Query> {
        let sort = Sort { field: String::new(), is_ascending: topic == Topic::FirstLines };
        let search = LogSearch { text: text.to_owned(), sort, ..self.search.clone() };
        let planner = Planner { search: &search, ..*self };
        let mut body = json!({
            "query": build_query(&search, self.schema).ok()?, "size": PAGE_LINES,
            "sort": planner.build_sort().ok()?, "track_total_hits": true,
        });
        if topic == Topic::FirstLines {
            let collapse = json!({ "field": find_service_field(self.schema)? });
            body.as_object_mut()?.insert("collapse".to_owned(), collapse);
        }
        let annotation = Annotation::new(&search, &Task::Lines, Part::Main).for_cluster(topic);
        Some(planner.annotate_for_index(&search.index, annotation, window, body))
    }
}

/// The keyword form of the field that names the service. Every index must have it to be collapsed by it.
fn find_service_field(schema: &Schema) -> Option<String> {
    let field = schema.list(FieldRole::Service).into_iter().next()?;
    let exact = schema.find_exact(field).ok()?;
    let is_keyword = schema.find_type(&exact) == Some(FieldType::Keyword);
    (is_keyword && schema.find_type(field) != Some(FieldType::Mixed)).then_some(exact)
}

/// The KQL for each topic of events that the index may hold.
fn write_event_searches(schema: &Schema) -> Vec<(Topic, String)> {
    let mut fields: Vec<String> = schema.list_names().flat_map(record::name_reason_field).collect();
    fields.extend(record::list_flattened_prefixes(schema).map(|prefix| prefix + "reason"));
    fields.truncate(MAX_FIELDS);
    let join = |topics: &[Topic]| {
        let reasons = record::REASONS.iter().filter(|(_, _, topic)| topics.contains(topic));
        reasons.map(|(name, ..)| *name).collect::<Vec<_>>().join(" or ")
    };
    let topics = [Topic::Nodes, Topic::Workloads, Topic::Pods];
    if !fields.is_empty() {
        let write = |topic: Topic| {
            let conditions = fields.iter().map(|field| format!("{field}:({})", join(&[topic])));
            (topic, conditions.collect::<Vec<_>>().join(" or "))
        };
        return topics.map(write).into();
    }
    let mut messages = schema.list(FieldRole::Message);
    messages.retain(|field| schema.find_type(field) == Some(FieldType::Text));
    if messages.is_empty() || schema.list(FieldRole::Pod).is_empty() {
        return Vec::new();
    }
    let conditions = messages.iter().take(MAX_FIELDS).map(|field| {
        format!("({field}:(involvedObject or regarding) and {field}:({}))", join(&topics))
    });
    vec![(Topic::Unparsed, conditions.collect::<Vec<_>>().join(" or "))]
}

#[cfg(test)]
mod tests {
    use super::*;

    fn search(fields: &[(&str, &str)]) -> Vec<(Topic, String)> {
        let fields = fields.iter().map(|(name, kind)| ((*name).to_owned(), (*kind).to_owned()));
        write_event_searches(&Schema::new(fields))
    }

    #[test]
    fn the_reason_is_searched_where_each_exporter_puts_it() {
        for (field, kind, reason) in [
            ("involvedObject.kind", "text", "reason:("),
            ("kubernetes.event.involved_object.kind", "keyword", "kubernetes.event.reason:("),
            ("Body.object.regarding.kind", "keyword", "Body.object.reason:("),
            ("attributes.k8s.event.reason", "keyword", "attributes.k8s.event.reason:("),
            ("body.structured", "flattened", "body.structured.reason:("),
        ] {
            let searches = search(&[(field, kind)]);
            assert_eq!(searches.len(), 3, "{field}");
            assert!(searches.iter().all(|(_, text)| text.starts_with(reason)), "{searches:?}");
        }
    }

    #[test]
    fn messages_are_searched_for_events_only_in_the_logs_of_a_cluster() {
        assert!(search(&[("message", "text"), ("reason", "keyword")]).is_empty());
        let searches = search(&[("message", "text"), ("kubernetes.pod_name", "keyword")]);
        assert_eq!(searches.iter().map(|(topic, _)| *topic).collect::<Vec<_>>(), [Topic::Unparsed]);
    }
}
