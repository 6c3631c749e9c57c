//! Searches written in the Kibana Query Language.
//!
//! They are recorded as Query DSL, so that the evidence holds the exact translation. The body
//! starts with an extra key for the user's text, which is not sent.

use crate::query::QuerySpec;
use crate::query::explore::strip_annotation;
use serde_json::Value;
use std::borrow::Cow;

/// The first key of the body.
pub const TEXT_KEY: &str = "kql";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Kql {
    pub text: String,
    /// The number of documents to return, oldest first.
    pub size: u32,
}

impl QuerySpec {
    /// The KQL that this query was translated from.
    pub fn kql(&self) -> Option<Kql> {
        let Self::QueryDsl { text, .. } = self else { return None };
        text.strip_prefix("{\"")?.strip_prefix(TEXT_KEY)?;
        let body: Value = serde_json::from_str(text).ok()?;
        Some(Kql {
            text: body.get(TEXT_KEY)?.as_str()?.to_owned(),
            size: body.get("size")?.as_u64()?.try_into().ok()?,
        })
    }

    /// Like [`text`](Self::text), but KQL instead of its translation, and without the log
    /// explorer's annotation.
    pub fn entered_text(&self) -> Cow<'_, str> {
        match self.kql() {
            Some(kql) => Cow::Owned(kql.text),
            None if self.exploration().is_some() => Cow::Owned(strip_annotation(self.text())),
            None => Cow::Borrowed(self.text()),
        }
    }
}
