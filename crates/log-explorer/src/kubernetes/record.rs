//! Reads a Kubernetes event from a log line.
//!
//! | Written by | Object | Reason |
//! |---|---|---|
//! | kubernetes-event-exporter, Fluent Bit | `involvedObject` | `reason` |
//! | Metricbeat, Elastic Agent | `kubernetes.event.involved_object` | `kubernetes.event.reason` |
//! | OpenTelemetry's `k8sobjects` | `involvedObject` or `regarding`, in the body | `reason` beside it |
//! | OpenTelemetry's `k8s_events` | `k8s.object` | `k8s.event.reason` |
//!
//! A shipper may put any of these below a prefix. Only fields with the same prefix are read, because the
//! others describe the exporter's own pod and node.

use super::Topic;
use crate::schema::Schema;
use evidence::time::{Micros, parse_timestamp};
use service_types::explore::{LineRef, LogLine};

const OBJECT_KEYS: [&str; 3] = ["involvedObject", "involved_object", "regarding"];
const RECEIVER_REASON: &str = "k8s.event.reason";
const TIME_KEYS: [&str; 5] = [
    "series.lastObservedTime",
    "lastTimestamp",
    "deprecatedLastTimestamp",
    "timestamp.last_occurrence",
    "eventTime",
];
const NODE_KEYS: [&str; 3] = ["source.host", "deprecatedSource.host", "reportingInstance"];
/// An event's own timestamp has only whole seconds. So the log line's timestamp is used instead,
/// unless the line was shipped at least this much later.
const MIN_DELAY_SECS: i64 = 3;
/// A cluster keeps events for hours at most, so a longer delay shows that the field is wrong.
const MAX_DELAY_SECS: i64 = 86_400;

/// What happened. Several of Kubernetes' reasons may mean the same here.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reason {
    Cordoned,
    Uncordoned,
    NotReady,
    Rebooted,
    OutOfMemory,
    Evicted,
    Scaled,
    Created,
    JobEnded,
    Scheduled,
    Pulled,
    Killing,
}

pub(super) const REASONS: [(&str, Reason, Topic); 18] = [
    ("NodeNotSchedulable", Reason::Cordoned, Topic::Nodes),
    ("NodeSchedulable", Reason::Uncordoned, Topic::Nodes),
    ("NodeNotReady", Reason::NotReady, Topic::Nodes),
    ("Rebooted", Reason::Rebooted, Topic::Nodes),
    ("SystemOOM", Reason::OutOfMemory, Topic::Nodes),
    ("OOMKilling", Reason::OutOfMemory, Topic::Nodes),
    ("Evicted", Reason::Evicted, Topic::Nodes),
    ("Preempted", Reason::Evicted, Topic::Nodes),
    ("TaintManagerEviction", Reason::Evicted, Topic::Nodes),
    ("ScalingReplicaSet", Reason::Scaled, Topic::Workloads),
    ("SuccessfulCreate", Reason::Created, Topic::Workloads),
    ("Completed", Reason::JobEnded, Topic::Workloads),
    ("SawCompletedJob", Reason::JobEnded, Topic::Workloads),
    ("BackoffLimitExceeded", Reason::JobEnded, Topic::Workloads),
    ("DeadlineExceeded", Reason::JobEnded, Topic::Workloads),
    ("Scheduled", Reason::Scheduled, Topic::Pods),
    ("Pulled", Reason::Pulled, Topic::Pods),
    ("Killing", Reason::Killing, Topic::Pods),
];

/// The kind of thing that an event is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Object {
    Node,
    Pod,
    Deployment,
    Job,
    CronJob,
}

impl Object {
    fn parse(kind: &str) -> Option<Self> {
        match kind {
            "Node" => Some(Self::Node),
            "Pod" => Some(Self::Pod),
            "Deployment" => Some(Self::Deployment),
            "Job" => Some(Self::Job),
            "CronJob" => Some(Self::CronJob),
            _ => None,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterEvent {
    pub line: LineRef,
    pub at: Micros,
    pub reason: Reason,
    pub object: Object,
    pub name: String,
    /// Empty for a node, or if the exporter leaves it out.
    pub namespace: String,
    /// For an event that a kubelet reported, its node. It may be empty.
    pub node: String,
    pub message: String,
}

/// The field that holds the reason, if the mapping's field `name` shows where an index has events.
pub(super) fn name_reason_field(name: &str) -> Option<String> {
    if name.ends_with(RECEIVER_REASON) {
        return Some(name.to_owned());
    }
    split_kind_field(name).map(|(prefix, _)| format!("{prefix}reason"))
}

/// The fields in which one exporter describes the object of an event.
pub(crate) struct ObjectFields {
    pub kind: String,
    pub name: String,
    /// `None` if the object's namespace is in the same field as that of any other line.
    pub namespace: Option<String>,
}

pub(crate) fn list_object_fields(schema: &Schema) -> Vec<ObjectFields> {
    let describe = |object: String| ObjectFields {
        kind: format!("{object}.kind"),
        name: format!("{object}.name"),
        namespace: (!object.ends_with("k8s.object")).then(|| format!("{object}.namespace")),
    };
    let mapped = (schema.list_names())
        .filter(|name| split_kind_field(name).is_some() || name.ends_with("k8s.object.kind"))
        .map(|name| name.trim_end_matches(".kind").to_owned());
    let flattened = list_flattened_prefixes(schema)
        .flat_map(|prefix| OBJECT_KEYS.map(|key| format!("{prefix}{key}")));
    mapped.chain(flattened).map(describe).collect()
}

/// Where a flattened field, such as OpenTelemetry's body, may hold events. No mapping lists its members.
pub(super) fn list_flattened_prefixes(schema: &Schema) -> impl Iterator<Item = String> {
    let is_flattened_body = move |name: &&str| {
        name.to_lowercase().starts_with("body")
            && schema.list_types(name).iter().any(|written| written.starts_with("flat"))
    };
    let bodies = schema.list_names().filter(is_flattened_body);
    bodies.flat_map(|name| [format!("{name}."), format!("{name}.object.")])
}

/// Splits `a.regarding.kind` into `a.` and `regarding`.
fn split_kind_field(name: &str) -> Option<(&str, &'static str)> {
    let object = name.strip_suffix(".kind")?;
    OBJECT_KEYS.into_iter().find_map(|key| {
        let prefix = object.strip_suffix(key)?;
        (prefix.is_empty() || prefix.ends_with('.')).then_some((prefix, key))
    })
}

impl ClusterEvent {
    /// `None` for any other line, and for an event that says nothing about a change.
    pub fn read(line: &LogLine) -> Option<Self> {
        match line.fields.iter().find_map(|(name, _)| split_kind_field(name)) {
            Some((prefix, object)) => Self::read_object(line, prefix, object),
            None => Self::read_attributes(line),
        }
    }

    /// Reads the event as the API serves it.
    fn read_object(line: &LogLine, prefix: &str, object: &str) -> Option<Self> {
        let find = |key: &str| find_value(line, |name| name.strip_prefix(prefix) == Some(key));
        let shipped = line.at?;
        let own = TIME_KEYS.into_iter().filter_map(find);
        let own = own.filter_map(|text| parse_timestamp(text, shipped).ok()).max();
        let is_delayed = |own: &Micros| {
            (MIN_DELAY_SECS..=MAX_DELAY_SECS).contains(&(shipped.secs() - own.secs()))
        };
        Some(Self {
            line: line.id,
            at: own.filter(is_delayed).unwrap_or(shipped),
            reason: parse_reason(find("reason")?)?,
            object: Object::parse(find(&format!("{object}.kind"))?)?,
            name: find(&format!("{object}.name"))?.to_owned(),
            namespace: find(&format!("{object}.namespace")).unwrap_or_default().to_owned(),
            node: NODE_KEYS.into_iter().find_map(find).unwrap_or_default().to_owned(),
            message: find("message").or(find("note")).unwrap_or(&line.message).to_owned(),
        })
    }

    /// Reads the attributes of the `k8s_events` receiver, which gives the line the event's own time.
    fn read_attributes(line: &LogLine) -> Option<Self> {
        let find = |key: &str| find_value(line, |name| name.ends_with(key));
        Some(Self {
            line: line.id,
            at: line.at?,
            reason: parse_reason(find(RECEIVER_REASON)?)?,
            object: Object::parse(find("k8s.object.kind")?)?,
            name: find("k8s.object.name")?.to_owned(),
            namespace: find("k8s.namespace.name").unwrap_or_default().to_owned(),
            node: find("k8s.node.name").unwrap_or_default().to_owned(),
            message: line.message.clone(),
        })
    }
}

fn find_value(line: &LogLine, is_wanted: impl Fn(&str) -> bool) -> Option<&str> {
    let mut set = line.fields.iter().filter(|(_, value)| !matches!(value.as_str(), "" | "null"));
    set.find(|(name, _)| is_wanted(name)).map(|(_, value)| value.as_str())
}

fn parse_reason(written: &str) -> Option<Reason> {
    REASONS.iter().find(|(name, ..)| *name == written).map(|(_, reason, _)| *reason)
}

#[cfg(test)]
mod tests {
    use super::*;
    use ledger::id::EvidenceId;
    use service_types::explore::Severity;

    /// 2024-01-01T00:10:00Z.
    const SHIPPED_SECS: i64 = 1_704_067_800;

    fn read(message: &str, fields: &str) -> Option<ClusterEvent> {
        let pairs = fields.split(", ").map(|field| field.split_once('=').unwrap());
        ClusterEvent::read(&LogLine {
            id: LineRef { evidence: EvidenceId(1), index: 1 },
            at: Some(Micros::from_secs(SHIPPED_SECS)),
            severity: Severity::Other,
            level: String::new(),
            service: String::new(),
            message: message.to_owned(),
            fields: pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect(),
            has_trace: false,
        })
    }

    #[test]
    fn every_exporter_gives_the_same_event() {
        let stop = "Stopping container mail";
        for (message, fields) in [
            (
                stop,
                "reason=Killing, involvedObject.kind=Pod, involvedObject.name=mail-0, \
                 source.host=n1, kubernetes.host=n9",
            ),
            (
                "",
                "kubernetes.event.reason=Killing, kubernetes.event.involved_object.kind=Pod, \
                 kubernetes.event.involved_object.name=mail-0, kubernetes.event.source.host=n1, \
                 kubernetes.event.message=Stopping container mail",
            ),
            (
                "",
                "Body.object.reason=Killing, Body.object.regarding.kind=Pod, \
                 Body.object.regarding.name=mail-0, Body.object.deprecatedSource.host=n1, \
                 Body.object.note=Stopping container mail, Resource.k8s.node.name=n9",
            ),
            (
                stop,
                "attributes.k8s.event.reason=Killing, resource.attributes.k8s.object.kind=Pod, \
                 resource.attributes.k8s.object.name=mail-0, resource.attributes.k8s.node.name=n1",
            ),
        ] {
            let event = read(message, fields).unwrap();
            assert_eq!((event.reason, event.object), (Reason::Killing, Object::Pod));
            assert_eq!([event.name, event.node, event.message], ["mail-0", "n1", stop]);
        }
    }

    #[test]
    fn an_event_that_was_shipped_late_has_its_own_time() {
        let fields = "reason=Rebooted, involvedObject.kind=Node, involvedObject.name=n1, \
                      lastTimestamp=2024-01-01T00:00:00Z, eventTime=null";
        assert_eq!(read("", fields).unwrap().at.secs(), SHIPPED_SECS - 600);
    }

    #[test]
    fn a_reason_alone_makes_no_event() {
        assert_eq!(read("order done", "reason=Completed, kind=Job, name=a"), None);
    }
}
