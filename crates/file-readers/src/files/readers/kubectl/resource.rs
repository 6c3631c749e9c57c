//! The replicas and conditions of an object that is not a pod, such as a Deployment or a node.

use super::qualify_name;
use crate::files::report::{Section, row};
use evidence::display::format_count;
use serde::{Deserialize, Serialize};

#[derive(Debug, Default, Serialize)]
pub(super) struct Resource {
    /// A description does not state it.
    pub kind: Option<String>,
    pub name: String,
    pub namespace: Option<String>,
    pub desired_replicas: Option<u32>,
    pub replicas: Option<Replicas>,
    pub conditions: Vec<Condition>,
}

#[derive(Clone, Copy, Debug, Serialize)]
pub(super) struct Replicas {
    pub count: u32,
    /// What the output counts, such as `available`. It differs between kinds and formats.
    pub state: &'static str,
    pub line: Option<u32>,
}

#[derive(Debug, Deserialize, Serialize)]
pub(super) struct Condition {
    pub r#type: String,
    pub status: String,
    pub reason: Option<String>,
    pub message: Option<String>,
    #[serde(skip_deserializing)]
    pub line: Option<u32>,
}

impl Condition {
    /// Either status can be the bad one, so a condition of an unknown type is not judged.
    fn is_problem(&self) -> bool {
        match self.r#type.as_str() {
            "Ready" | "Available" | "AbleToScale" | "ScalingActive" => self.status != "True",
            "MemoryPressure" | "DiskPressure" | "PIDPressure" | "NetworkUnavailable"
            | "ReplicaFailure" | "Failed" => self.status == "True",
            _ => self.is_failed_rollout(),
        }
    }

    fn is_failed_rollout(&self) -> bool {
        self.reason.as_deref() == Some("ProgressDeadlineExceeded")
    }

    fn describe(&self) -> String {
        let reason = self.reason.as_ref().map(|reason| format!(" ({reason})")).unwrap_or_default();
        if self.is_failed_rollout() {
            return format!("Its rollout has failed{reason}.");
        }
        let message = self.message.as_ref().map(|text| format!(": {}", text.trim_end_matches('.')));
        format!("{} is {}{reason}{}.", self.r#type, self.status, message.unwrap_or_default())
    }
}

impl Resource {
    pub fn has_status(&self) -> bool {
        self.count_missing_replicas().is_some() || !self.conditions.is_empty()
    }

    pub(crate) fn is_broken(&self) -> bool {
        self.count_missing_replicas() > Some(0) || self.has_bad_condition()
    }

    fn has_bad_condition(&self) -> bool {
        self.conditions.iter().any(Condition::is_problem)
    }

    fn count_missing_replicas(&self) -> Option<u32> {
        Some(self.desired_replicas?.saturating_sub(self.replicas?.count))
    }

    fn format_name(&self) -> String {
        let kind = self.kind.as_ref().map(|kind| format!("{kind} ")).unwrap_or_default();
        kind + &qualify_name(self.namespace.as_deref(), &self.name)
    }

    fn describe_replicas(&self) -> Option<String> {
        let Replicas { count, state, .. } = self.replicas?;
        Some(format!("{count} of {} {state}", format_count(self.desired_replicas?, "replica")))
    }

    fn describe(&self) -> String {
        let ready = self.conditions.iter().find(|condition| condition.r#type == "Ready");
        let state = match (self.describe_replicas(), ready) {
            (Some(replicas), _) => format!("has {replicas}"),
            (None, Some(ready)) if ready.is_problem() => "is not ready".to_owned(),
            _ if self.is_broken() => "reports a problem".to_owned(),
            (None, Some(_)) => "is ready".to_owned(),
            (None, None) => format!("has {}", format_count(self.conditions.len(), "condition")),
        };
        let problems = self.conditions.iter().filter(|condition| condition.is_problem());
        let mut sentences = vec![format!("{} {state}.", self.format_name())];
        sentences.extend(problems.map(Condition::describe));
        sentences.join(" ")
    }
}

/// Puts what is broken first. Missing replicas alone count less, since any rollout has some.
pub(super) fn sort(resources: &mut [Resource]) {
    resources.sort_by_key(|resource| (!resource.has_bad_condition(), !resource.is_broken()));
    for Resource { conditions, .. } in resources {
        conditions
            .sort_by_key(|condition| (!condition.is_failed_rollout(), !condition.is_problem()));
    }
}

pub(super) fn summarize(sorted: &[Resource]) -> Option<String> {
    let (worst, others) = sorted.split_first()?;
    if !worst.is_broken() && !others.is_empty() {
        return Some(format!("{} objects report their status.", sorted.len()));
    }
    Some(match others.iter().filter(|resource| resource.is_broken()).count() {
        0 => worst.describe(),
        1 => format!("{} 1 more object has a problem.", worst.describe()),
        count => format!("{} {count} more objects have a problem.", worst.describe()),
    })
}

pub(super) fn build_section(resources: &[Resource]) -> Section<'static> {
    let mut rows = Vec::new();
    for resource in resources {
        let name = resource.format_name();
        if let Some(status) = resource.describe_replicas() {
            let line = resource.replicas.and_then(|replicas| replicas.line);
            rows.push(row![name, "Replicas", status, None::<&str>, None::<&str>, line]);
        }
        for Condition { r#type, status, reason, message, line } in &resource.conditions {
            rows.push(row![name, *r#type, *status, *reason, *message, *line]);
        }
    }
    let names = ["Object", "Type", "Status", "Reason", "Message", "Line"];
    Section::table("Replicas and conditions", names, rows.into_iter())
}
