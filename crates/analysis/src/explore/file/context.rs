//! Lists the entries around an entry, or those of its trace, in the order of the file.

use super::Collector;
use super::entries::shrink;
use crate::explore::filter::passes;
use crate::explore::lines::build_lines_view;
use crate::explore::plan::{SURROUNDING_LINES, TRACE_LINES};
use crate::record;
use api::explore::{Condition, Content, Filter, LogLine};
use evidence::reading::Total;
use evidence::telemetry::{FieldRole, Roles};
use std::collections::VecDeque;

/// A shorter ID may be part of any other value.
const MIN_UNIQUE_ID_BYTES: usize = 16;

pub(super) struct Context {
    anchor: u32,
    filter: Option<Filter>,
    /// May be in any field, or in the message.
    trace_id: Option<String>,
    /// How many entries to keep before the anchor, and how many from there on.
    limit: usize,
    earlier: VecDeque<LogLine>,
    later: Vec<LogLine>,
    /// `None` if only the listed entries count.
    total: Option<u64>,
}

impl Context {
    pub fn surround(anchor: &LogLine) -> Self {
        let filter = [FieldRole::Origin, FieldRole::Service]
            .into_iter()
            .find_map(|role| match_field(anchor, role));
        Self::new(anchor, filter, SURROUNDING_LINES)
    }

    pub fn trace(anchor: &LogLine) -> Result<Self, String> {
        let found = record::find(anchor, &Roles::default(), FieldRole::TraceId);
        let trace_id = Some(found.ok_or("the line has no trace ID")?.1.to_owned());
        Ok(Self { total: Some(0), trace_id, ..Self::new(anchor, None, TRACE_LINES / 2) })
    }

    fn new(anchor: &LogLine, filter: Option<Filter>, limit: u32) -> Self {
        let (earlier, later, trace_id) = (VecDeque::new(), Vec::new(), None);
        Self {
            anchor: anchor.id.index,
            filter,
            trace_id,
            limit: limit as usize,
            earlier,
            later,
            total: None,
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
        if self.filter.as_ref().is_some_and(|filter| !passes(&line, filter))
            || self.trace_id.as_ref().is_some_and(|id| !mentions(&line, id))
        {
            return;
        }
        self.total = self.total.map(|total| total + 1);
        if line.id.index < self.anchor {
            self.earlier.push_front(shrink(line));
            self.earlier.truncate(self.limit);
        } else if self.later.len() <= self.limit {
            self.later.push(shrink(line));
        }
    }

    fn finish(self: Box<Self>, _: &mut Vec<String>) -> Result<Content, String> {
        let Self { earlier, later, total, .. } = *self;
        let lines: Vec<_> = earlier.into_iter().rev().chain(later).collect();
        let total = Total::Exact(total.unwrap_or(lines.len() as u64));
        Ok(Content::Lines(build_lines_view(lines, total)))
    }
}
