//! Log lines, and the daily indices that hold them.

use std::borrow::Cow;
use std::ops::Range;
use std::sync::Arc;

use chrono::{DateTime, SecondsFormat};
use serde_json::{Map, Value};

pub(crate) const DAY_MS: i64 = 86_400_000;

/// The field in which every line has its time.
pub const TIME_FIELD: &str = "@timestamp";

/// Log lines, which are generated when they are read.
pub trait LogStore: Send + Sync {
    fn families(&self) -> &[IndexFamily];

    /// The days since 1970 for which each family has an index.
    fn days(&self) -> Range<i64>;

    /// The lines of one index, oldest first. A line's ID is its position, counted from 1. Lines
    /// after `until_ms` are not needed, and may be left out.
    fn read(&self, family: &str, day: i64, until_ms: i64) -> Arc<[Document]>;
}

/// Daily indices that share a mapping, such as `app-logs-2026.09.10` of the family `app-logs`.
#[derive(Clone, Debug)]
pub struct IndexFamily {
    pub name: &'static str,
    /// The `mappings` of each index, as Elasticsearch takes them. Families must agree on the fields
    /// that they share.
    pub mappings: Value,
}

/// Names a family's index of a day since 1970.
pub(crate) fn name_index(family: &str, day: i64) -> String {
    let start = DateTime::from_timestamp_millis(day.saturating_mul(DAY_MS)).unwrap_or_default();
    format!("{family}-{}", start.format("%Y.%m.%d"))
}

/// A log line. It is flat, because a tree of JSON would take three times the memory.
#[derive(Clone, Debug, PartialEq)]
pub struct Document {
    /// The time in [`TIME_FIELD`], as milliseconds since 1970.
    pub at_ms: i64,
    /// Each value with its path, such as `host.name`.
    pub fields: Vec<(&'static str, Scalar)>,
}

impl Document {
    pub fn get(&self, path: &str) -> Option<&Scalar> {
        self.fields.iter().find(|(name, _)| *name == path).map(|(_, value)| value)
    }

    /// About how many bytes of memory the line takes.
    pub fn measure(&self) -> usize {
        let texts = self.fields.iter().map(|(_, value)| match value {
            Scalar::Text(Cow::Owned(text)) => text.len(),
            _ => 0,
        });
        size_of::<Self>() + size_of_val(self.fields.as_slice()) + texts.sum::<usize>()
    }

    /// The line as nested JSON, with the paths that `is_kept` accepts.
    pub fn to_json(&self, is_kept: impl Fn(&str) -> bool) -> Value {
        let mut object = Map::new();
        for (path, value) in self.fields.iter().filter(|(path, _)| is_kept(path)) {
            insert_at(&mut object, path, value.to_json());
        }
        Value::Object(object)
    }
}

fn insert_at(object: &mut Map<String, Value>, path: &str, value: Value) {
    let Some((parent, rest)) = path.split_once('.') else {
        object.insert(path.to_owned(), value);
        return;
    };
    if let Value::Object(inner) = object.entry(parent).or_insert_with(|| Map::new().into()) {
        insert_at(inner, rest, value);
    }
}

#[derive(Clone, Debug, PartialEq)]
pub enum Scalar {
    Text(Cow<'static, str>),
    Long(i64),
    Double(f64),
    /// Milliseconds since 1970.
    Time(i64),
}

impl Scalar {
    fn to_json(&self) -> Value {
        match self {
            Self::Text(text) => text.as_ref().into(),
            Self::Long(number) => (*number).into(),
            Self::Double(number) => (*number).into(),
            Self::Time(at_ms) => DateTime::from_timestamp_millis(*at_ms)
                .map(|time| time.to_rfc3339_opts(SecondsFormat::Millis, true))
                .into(),
        }
    }
}

impl From<&'static str> for Scalar {
    fn from(text: &'static str) -> Self {
        Self::Text(text.into())
    }
}

impl From<String> for Scalar {
    fn from(mut text: String) -> Self {
        text.shrink_to_fit();
        Self::Text(text.into())
    }
}

impl From<i64> for Scalar {
    fn from(number: i64) -> Self {
        Self::Long(number)
    }
}

impl From<f64> for Scalar {
    fn from(number: f64) -> Self {
        Self::Double(number)
    }
}
