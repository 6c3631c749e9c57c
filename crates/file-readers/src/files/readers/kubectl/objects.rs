//! Reads the API objects of `-o json` and `-o yaml`, and the plain lists of them that MCP tools return.

use super::pod::{Conditions, Role};
use super::resource::{Condition, Replicas, Resource};
use super::yaml::convert_to_json;
use super::{Container, Event, MAX_ITEMS, Objects, Pod, Seen, Termination, copy_message};
use crate::input::text::{contains_any, copy_field, starts_with_any};
use crate::input::time::TimeReader;
use crate::input::{Input, Sample, find_json, strip_framing};
use evidence::display::format_count;
use serde::Deserialize;
use serde::de::IgnoredAny;
use std::io;

/// A list, an object with a status, or an event of either API version. The names in capitals are
/// those of the shortened events of kubernetes-mcp-server.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Object {
    kind: String,
    items: Vec<Object>,
    metadata: Metadata,
    spec: Spec,
    status: Status,
    #[serde(alias = "regarding", alias = "InvolvedObject")]
    involved_object: Option<Reference>,
    #[serde(alias = "Type")]
    r#type: Option<String>,
    #[serde(alias = "Reason")]
    reason: Option<String>,
    #[serde(alias = "note", alias = "Message")]
    message: Option<String>,
    #[serde(alias = "deprecatedCount")]
    count: Option<u32>,
    #[serde(alias = "deprecatedLastTimestamp")]
    last_timestamp: Option<String>,
    event_time: Option<String>,
    series: Option<Series>,
    #[serde(rename = "Timestamp")]
    timestamp: Option<String>,
    #[serde(rename = "Namespace")]
    namespace: Option<String>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Metadata {
    name: String,
    namespace: Option<String>,
    creation_timestamp: Option<String>,
    deletion_timestamp: Option<String>,
    r#continue: Option<String>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Spec {
    node_name: Option<String>,
    replicas: Option<u32>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Status {
    phase: Option<String>,
    reason: Option<String>,
    /// Other kinds of object have conditions of other shapes.
    conditions: serde_json::Value,
    init_container_statuses: Vec<ContainerStatus>,
    container_statuses: Vec<ContainerStatus>,
    observed_generation: Option<IgnoredAny>,
    replicas: Option<u32>,
    ready_replicas: Option<u32>,
    #[serde(alias = "numberAvailable")]
    available_replicas: Option<u32>,
    desired_number_scheduled: Option<u32>,
}

impl Status {
    fn list_conditions(&self) -> impl Iterator<Item = Condition> {
        let values = self.conditions.as_array().into_iter().flatten();
        values.filter_map(|value| Condition::deserialize(value).ok())
    }

    /// The API omits a count of zero, but a manifest that no controller has seen omits all of them.
    fn count_replicas(&self, kind: &str) -> Option<Replicas> {
        let (count, state) = match kind {
            "Deployment" | "DaemonSet" => (self.available_replicas, "available"),
            "StatefulSet" | "ReplicaSet" => (self.ready_replicas, "ready"),
            _ => return None,
        };
        let is_observed = self.observed_generation.is_some() || self.replicas.is_some();
        Some(Replicas { count: count.or(is_observed.then_some(0))?, state, line: None })
    }
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct ContainerStatus {
    name: String,
    ready: Option<bool>,
    restart_count: Option<u32>,
    state: State,
    last_state: State,
}

#[derive(Default, Deserialize)]
struct State {
    running: Option<StateDetails>,
    waiting: Option<StateDetails>,
    terminated: Option<StateDetails>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct StateDetails {
    reason: Option<String>,
    exit_code: Option<i64>,
    finished_at: Option<String>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Reference {
    #[serde(alias = "Kind")]
    kind: String,
    #[serde(alias = "Name")]
    name: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Series {
    count: Option<u32>,
    last_observed_time: Option<String>,
}

pub(super) fn detect(sample: &Sample<'_>) -> bool {
    match find_json(sample.text) {
        // The quotes rule out a chat that only mentions an object.
        Some(json) => {
            json.contains("\"apiVersion\"")
                && has_objects(json)
                && !sample.times.parser.is_json_log(json)
        }
        None => is_yaml(sample),
    }
}

/// Whether the sample starts with Kubernetes objects in YAML.
pub(crate) fn is_yaml(sample: &Sample<'_>) -> bool {
    let text = strip_framing(sample.text);
    let first =
        text.lines().find(|line| !line.starts_with('#') && !matches!(line.trim(), "" | "---"));
    let first = first.unwrap_or_default().trim_start_matches("- ");
    let keys = ["action:", "apiVersion:", "kind:", "items:", "InvolvedObject:"];
    starts_with_any(first, &keys) && has_objects(text)
}

fn has_objects(text: &str) -> bool {
    let marks =
        ["kind: Pod", "\"Pod\"", "\"PodList\"", "conditions", "observedGeneration", "Replicas"];
    text.contains("apiVersion")
        && (text.contains("metadata") && contains_any(text, &marks)
            || contains_any(text, &["involvedObject", "InvolvedObject", "regarding"]))
}

pub(super) fn read(input: &mut Input<'_>) -> io::Result<Objects> {
    let text = input.read_document()?;
    let converted;
    let json = match find_json(&text) {
        Some(json) => json,
        None => {
            converted = convert_to_json(strip_framing(&text));
            converted.as_deref().unwrap_or_else(|error| {
                input.warn(&format!("The YAML is invalid: {error}."));
                ""
            })
        }
    };
    let mut converter =
        Converter { found: Objects::default(), times: &input.times, position: 0, others: 0 };
    let documents = serde_json::Deserializer::from_str(json);
    let result = if json.starts_with('[') {
        documents
            .into_iter::<Vec<Object>>()
            .try_for_each(|list| list.map(|items| converter.add_list("", items)))
    } else {
        documents
            .into_iter::<Object>()
            .try_for_each(|object| object.map(|object| converter.add(object)))
    };
    let Converter { found, others, .. } = converter;
    if let Err(error) = result {
        input.warn(&format!("An object could not be read: {error}."));
    }
    if others > 0 {
        let others = format_count(others, "object");
        input.warn(&format!("Skipped {others} without a known status or over the limit."));
    }
    Ok(found)
}

fn convert_resource(object: Object) -> Option<Resource> {
    let Object { kind, metadata, spec, status, .. } = object;
    let resource = Resource {
        name: metadata.name,
        namespace: metadata.namespace,
        desired_replicas: spec.replicas.or(status.desired_number_scheduled),
        replicas: status.count_replicas(&kind),
        conditions: status.list_conditions().collect(),
        kind: Some(kind).filter(|kind| !kind.is_empty()),
    };
    Some(resource).filter(Resource::has_status)
}

struct Converter<'a> {
    found: Objects,
    times: &'a TimeReader,
    /// The number of times so far.
    position: u32,
    others: usize,
}

impl Converter<'_> {
    /// The items of a list from the API server have no kind of their own.
    fn add_list(&mut self, kind: &str, items: Vec<Object>) {
        self.found.is_list = true;
        for mut item in items {
            if item.kind.is_empty() {
                item.kind = copy_field(kind);
            }
            self.add(item);
        }
    }

    fn add(&mut self, object: Object) {
        let is_pod = matches!(object.kind.as_str(), "Pod" | "") && object.status.phase.is_some();
        if let Some(kind) = object.kind.strip_suffix("List") {
            self.found.has_more |=
                object.metadata.r#continue.is_some_and(|token| !token.is_empty());
            self.add_list(kind, object.items);
        } else if self.found.count() >= MAX_ITEMS {
            self.others += 1;
        } else if object.involved_object.is_some() {
            let event = self.convert_event(object);
            self.found.events.push(event);
        } else if is_pod {
            let pod = self.convert_pod(object);
            self.found.pods.push(pod);
        } else if let Some(resource) = convert_resource(object) {
            self.found.resources.push(resource);
        } else {
            self.others += 1;
        }
    }

    fn parse_time(&mut self, text: Option<String>) -> Option<Seen> {
        let (at, _) = self.times.parse(&text?).filter(|(at, _)| at.secs() > 0)?;
        self.position += 1;
        Some(Seen { at, approximate: false, position: self.position })
    }

    fn convert_event(&mut self, object: Object) -> Event {
        let (count, observed) =
            object.series.map_or((None, None), |series| (series.count, series.last_observed_time));
        // A shortened event omits its count, and any other only a count of one.
        let default_count = object.timestamp.is_none().then_some(1);
        let time = observed.or(object.last_timestamp).or(object.event_time).or(object.timestamp);
        let Reference { kind, name } = object.involved_object.unwrap_or_default();
        Event {
            last_seen: self.parse_time(time.or(object.metadata.creation_timestamp)),
            warning: object.r#type.as_deref() == Some("Warning"),
            reason: copy_field(&object.reason.unwrap_or_default()),
            namespace: object.metadata.namespace.or(object.namespace),
            object: copy_field(&format!("{}/{name}", kind.to_lowercase())),
            count: count.or(object.count).or(default_count),
            message: copy_message(&object.message.unwrap_or_default()),
            line: None,
        }
    }

    fn convert_pod(&mut self, object: Object) -> Pod {
        let Object { metadata, spec, status, .. } = object;
        let mut conditions = Conditions::default();
        for condition in status.list_conditions() {
            conditions.set(&condition.r#type, &condition.status);
        }
        let init = status.init_container_statuses.into_iter().map(|it| (it, Role::Init));
        let main = status.container_statuses.into_iter().map(|it| (it, Role::Main));
        let containers: Vec<_> =
            init.chain(main).map(|(it, role)| self.convert_container(it, role)).collect();
        let has_never_run = containers.is_empty() && status.phase.as_deref() == Some("Pending");
        let terminating = metadata.deletion_timestamp.map(|_| "Terminating".to_owned());
        Pod {
            name: metadata.name,
            namespace: metadata.namespace,
            node: spec.node_name,
            status: status.reason.or(terminating).or(status.phase),
            restarts: has_never_run.then_some(0),
            containers,
            conditions,
            ..Pod::default()
        }
    }

    fn convert_container(&mut self, container: ContainerStatus, role: Role) -> Container {
        let State { running, waiting, terminated } = container.state;
        let reason = waiting.as_ref().or(terminated.as_ref()).and_then(|it| it.reason.clone());
        let ended = terminated.or(container.last_state.terminated);
        Container {
            name: container.name,
            state: running.map(|_| "Running".to_owned()).or(reason),
            role,
            ready: container.ready,
            restarts: container.restart_count,
            last_termination: ended.map(|it| Termination {
                reason: it.reason,
                exit_code: it.exit_code,
                finished: self.parse_time(it.finished_at),
            }),
        }
    }
}
