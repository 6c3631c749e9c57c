//! Lists the entries around an entry, or those of its trace, in the order of the file.

use super::Collector;
use super::entries::shrink;
use crate::filter::passes;
use crate::lines::build_lines_view;
use crate::plan::{SURROUNDING_LINES, TRACE_LINES};
use evidence::reading::Total;
use evidence::telemetry::{FieldRole, Roles};
use file_readers::logs::record;
use service_types::explore::{Condition, Content, Filter, LogLine};
use std::collections::VecDeque;

/// A shorter ID may be part of any other value, so it is sought only in fields that hold trace IDs.
const MIN_UNIQUE_ID_BYTES: usize = 16;

/// Keeps the entries that are nearest to the anchor, among those that are related to it.
pub(super) struct Context {
    /// The line number of the entry that the user chose.
    anchor: u32,
    has_reached_anchor: bool,
    relation: Relation,
    /// How many entries to keep on each side of the anchor.
    limit: usize,
    /// Nearest first.
    earlier: VecDeque<LogLine>,
    /// From the anchor on.
    later: Vec<LogLine>,
    /// How many related entries there were, kept or not.
    related: u64,
}

/// Which entries belong with the anchor.
enum Relation {
    /// Those of its host or service. Without a filter, it has neither, and all entries belong.
    Origin(Option<Filter>),
    /// Those that mention this ID.
    Trace(String),
}

impl Context {
    pub(crate) fn surround(anchor: &LogLine) -> Self {
        let filter = match_field(anchor, FieldRole::Origin)
            .or_else(|| match_field(anchor, FieldRole::Service));
        Self::new(anchor, Relation::Origin(filter), SURROUNDING_LINES)
    }

    pub fn trace(anchor: &LogLine) -> Result<Self, String> {
        let (_, id) = record::find(anchor, &Roles::default(), FieldRole::TraceId)
            .ok_or("the line has no trace ID")?;
        Ok(Self::new(anchor, Relation::Trace(id.to_owned()), TRACE_LINES / 2))
    }

    fn new(anchor: &LogLine, relation: Relation, limit: u32) -> Self {
        Self {
            anchor: anchor.id.index,
            has_reached_anchor: false,
            relation,
            limit: limit as usize,
            earlier: VecDeque::new(),
            later: Vec::new(),
            related: 0,
        }
    }
}

fn match_field(line: &LogLine, role: FieldRole) -> Option<Filter> {
    let (field, value) = record::find(line, &Roles::default(), role)?;
    Some(Filter::new(field, Condition::Equals, value))
}

fn mentions(line: &LogLine, id: &str) -> bool {
    let mut fields = line.fields.iter();
    if id.len() < MIN_UNIQUE_ID_BYTES {
        return fields.any(|(name, value)| value == id && FieldRole::TraceId.rank(name).is_some());
    }
    line.message.contains(id) || fields.any(|(_, value)| value.contains(id))
}

impl Collector for Context {
    fn add(&mut self, line: LogLine) {
        self.has_reached_anchor |= line.id.index == self.anchor;
        let is_related = match &self.relation {
            Relation::Origin(filter) => filter.as_ref().is_none_or(|filter| passes(&line, filter)),
            Relation::Trace(id) => mentions(&line, id),
        };
        if !is_related {
            return;
        }
        self.related += 1;
        if !self.has_reached_anchor {
            self.earlier.push_front(shrink(line));
            self.earlier.truncate(self.limit);
        } else if self.later.len() <= self.limit {
            self.later.push(shrink(line));
        }
    }

    fn finish(self: Box<Self>, _: &mut Vec<String>) -> Result<Content, String> {
        let Self { relation, earlier, later, related, .. } = *self;
        let lines: Vec<_> = earlier.into_iter().rev().chain(later).collect();
        // A trace may have more lines than are listed. Surrounding lines have no meaningful total.
        let total = match relation {
            Relation::Origin(_) => lines.len() as u64,
            Relation::Trace(_) => related,
        };
        Ok(Content::Lines(build_lines_view(lines, Total::Exact(total))))
    }
}
