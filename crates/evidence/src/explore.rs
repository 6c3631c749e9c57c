//! Marks the requests of the log explorer.
//!
//! They are recorded as Query DSL, so that the evidence holds exactly what was sent. The body ends
//! with an extra key that says what the user asked for, which is not sent.

use crate::query::Ask;
use serde_json::Value;
use std::borrow::Cow;

/// The last key of the body. Its value is an object with at least a `title` and a `kind`.
pub const ANNOTATION_KEY: &str = "explore";
const ANNOTATION_START: &str = ",\"explore\":";

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Label {
    pub title: String,
    /// The name of the task, such as `lines` or `patterns`.
    pub kind: String,
}

impl Ask {
    /// Describes a request of the log explorer; `None` for any other query.
    pub fn exploration(&self) -> Option<Label> {
        let annotation = self.annotation()?;
        let read = |key: &str| Some(annotation.get(key)?.as_str()?.to_owned());
        Some(Label { title: read("title")?, kind: read("kind")? })
    }

    /// The value of [`ANNOTATION_KEY`].
    pub fn annotation(&self) -> Option<Value> {
        let Self::QueryDsl { text, .. } = self else { return None };
        let (_, rest) = text.rsplit_once(ANNOTATION_START)?;
        // For a key of a nested object, more than one brace would remain.
        serde_json::from_str(rest.strip_suffix('}')?).ok()
    }

    pub(crate) fn strip_annotation(&self) -> Cow<'_, str> {
        match self.exploration().and(self.text().rsplit_once(ANNOTATION_START)) {
            Some((body, _)) => Cow::Owned(format!("{body}}}")),
            None => Cow::Borrowed(self.text()),
        }
    }
}
