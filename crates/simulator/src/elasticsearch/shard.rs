//! The lines of one index, as one request sees them.

use std::borrow::Cow;
use std::cell::RefCell;
use std::cmp::Ordering;
use std::collections::HashMap;
use std::rc::Rc;
use std::sync::Arc;

use serde_json::Value;

use super::analyzer::analyze;
use super::indices::Index;
use super::mapping::{Field, Kind, Mapping};
use super::postings::Postings;
use crate::store::{Document, LogStore, Scalar, Snapshot};

pub struct Shard<'a> {
    pub index: &'a str,
    pub mapping: &'a Mapping,
    whole_day: Arc<[Document]>,
    /// How many of the day's lines are not later than the clock.
    visible: usize,
    /// The inverted index of each field that a query has needed.
    postings: RefCell<HashMap<String, Rc<Postings>>>,
}

impl<'a> Shard<'a> {
    pub fn open(
        snapshot: &Snapshot<dyn LogStore>,
        index: &'a Index<'_>,
        mapping: &'a Mapping,
    ) -> Self {
        let whole_day = snapshot.store.read(index.family.name, index.day, snapshot.now_ms);
        let visible = whole_day.partition_point(|line| line.at_ms <= snapshot.now_ms);
        Self { index: &index.name, mapping, whole_day, visible, postings: RefCell::default() }
    }

    pub fn lines(&self) -> &[Document] {
        self.whole_day.get(..self.visible).unwrap_or_default()
    }

    /// Indexes a field that is not numeric.
    pub(crate) fn invert(&self, field: &Field) -> Rc<Postings> {
        let mut known = self.postings.borrow_mut();
        known.entry(field.name.clone()).or_insert_with(|| Rc::new(self.index_terms(field))).clone()
    }

    /// Frees the inverted indices, which are larger than the lines.
    pub(crate) fn forget_terms(&self) {
        self.postings.borrow_mut().clear();
    }

    fn index_terms(&self, field: &Field) -> Postings {
        let mut postings = Postings::default();
        for (position, line) in self.lines().iter().enumerate() {
            match (field.kind, field.read(line)) {
                (Kind::Index, _) => postings.add_line([self.index.into()]),
                (Kind::Id, _) => postings.add_line([format_id(position).into()]),
                (Kind::Ignored, _) => {
                    postings.add_line(self.mapping.list_ignored(line).map(Cow::from))
                }
                (Kind::Text, Some(Scalar::Text(text))) => postings.add_line(analyze(text)),
                (_, Some(Scalar::Text(text))) => postings.add_line([text.as_ref().into()]),
                _ => postings.add_line([]),
            }
        }
        postings
    }
}

pub fn format_id(position: usize) -> String {
    (position + 1).to_string()
}

/// A line that matches a query. Lists of hits are in the order of index and position.
#[derive(Clone, Copy)]
pub struct Hit<'a> {
    pub shard: &'a Shard<'a>,
    pub line: &'a Document,
    /// The line's place in its shard, which is its `_doc`.
    pub position: usize,
    pub score: f64,
}

impl<'a> Hit<'a> {
    pub fn read(&self, field: &Field) -> Option<Key<'a>> {
        match field.kind {
            Kind::Index => Some(Key::Text(self.shard.index)),
            _ => field.read(self.line).map(Key::from),
        }
    }

    pub(crate) fn shares_shard(&self, other: &Self) -> bool {
        std::ptr::eq(self.shard, other.shard)
    }
}

/// A value by which lines are sorted or grouped. A date is its milliseconds since 1970.
#[derive(Clone, Copy, Debug)]
pub enum Key<'a> {
    Text(&'a str),
    Long(i64),
    Double(f64),
}

impl Key<'_> {
    pub fn to_number(self) -> Option<f64> {
        match self {
            Self::Text(_) => None,
            Self::Long(number) => Some(number as f64),
            Self::Double(number) => Some(number),
        }
    }

    pub fn to_json(self) -> Value {
        match self {
            Self::Text(text) => text.into(),
            Self::Long(number) => number.into(),
            Self::Double(f64::INFINITY) => "Infinity".into(),
            Self::Double(f64::NEG_INFINITY) => "-Infinity".into(),
            Self::Double(number) => number.into(),
        }
    }
}

impl<'a> From<&'a Scalar> for Key<'a> {
    fn from(value: &'a Scalar) -> Self {
        match value {
            Scalar::Text(text) => Self::Text(text),
            Scalar::Long(number) | Scalar::Time(number) => Self::Long(*number),
            Scalar::Double(number) => Self::Double(*number),
        }
    }
}

impl Ord for Key<'_> {
    fn cmp(&self, other: &Self) -> Ordering {
        // The values of one field have one type, so the order between types is arbitrary.
        match (self, other) {
            (Self::Text(left), Self::Text(right)) => left.cmp(right),
            (Self::Long(left), Self::Long(right)) => left.cmp(right),
            (Self::Double(left), Self::Double(right)) => left.total_cmp(right),
            (Self::Text(_), _) | (_, Self::Double(_)) => Ordering::Less,
            (_, Self::Text(_)) | (Self::Double(_), _) => Ordering::Greater,
        }
    }
}

impl PartialOrd for Key<'_> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Key<'_> {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for Key<'_> {}
