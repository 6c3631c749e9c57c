//! Marks the requests of the log explorer.
//!
//! They are recorded as Query DSL, so that the evidence holds exactly what was sent. The task that
//! the user asked for is the last key of the body, and is stored beside it.

use crate::query::QuerySpec;
use crate::telemetry::Roles;
use serde::Deserialize;
use serde_json::Value;

/// The key of the task, which is an object with at least a `title` and a `kind`.
pub const ANNOTATION_KEY: &str = "explore";
const ANNOTATION_START: &str = ",\"explore\":";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Label {
    pub title: String,
    /// The name of the task, such as `lines` or `patterns`.
    pub kind: String,
}

impl Label {
    pub(crate) fn from_annotation(annotation: &Value) -> Option<Self> {
        let read = |key: &str| Some(annotation.get(key)?.as_str()?.to_owned());
        Some(Self { title: read("title")?, kind: read("kind")? })
    }
}

/// Adds the task to a body, as its last key.
pub(super) fn annotate(body: &str, task: &Value) -> Option<String> {
    Some(format!("{}{ANNOTATION_START}{task}}}", body.strip_suffix('}')?))
}

/// The body without the task. Only for a request of the log explorer.
pub(super) fn strip_annotation(body: &str) -> String {
    match body.rsplit_once(ANNOTATION_START) {
        Some((request, _)) => format!("{request}}}"),
        None => body.to_owned(),
    }
}

impl QuerySpec {
    /// The task that the log explorer recorded with its request.
    pub fn annotation(&self) -> Option<Value> {
        let Self::QueryDsl { text, .. } = self else { return None };
        let (_, rest) = text.rsplit_once(ANNOTATION_START)?;
        // For a key of a nested object, more than one brace would remain.
        serde_json::from_str(rest.strip_suffix('}')?).ok()
    }

    /// Describes a request of the log explorer; `None` for any other query.
    pub fn exploration(&self) -> Option<Label> {
        Label::from_annotation(&self.annotation()?)
    }

    /// Whether the explorer limited this result to the incident's scope.
    pub fn is_scoped_exploration(&self) -> bool {
        self.annotation().is_some_and(|annotation| annotation.get("scope").is_some())
    }

    /// The names that the source's configuration gave to roles when the explorer made the request.
    pub fn roles(&self) -> Roles {
        let stored = self.annotation().and_then(|task| Roles::deserialize(task.get("roles")?).ok());
        stored.unwrap_or_default()
    }
}
