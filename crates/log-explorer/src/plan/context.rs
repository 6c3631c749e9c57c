//! The requests for the lines around a line, and for those of its trace. Both ignore the search.
//!
//! Surrounding lines take two requests that start at the line: the main one goes back in time, and
//! its companion forward. Many lines may share a millisecond, so they start at the line's exact
//! [`Position`] if that is known. Otherwise, the main request takes the line's whole millisecond.

use super::listing::Order;
use super::{Plan, Planner, SURROUNDING_LINES, TRACE_LINES};
use crate::annotation::Part;
use crate::filter::{match_filters, match_request};
use crate::stored::load;
use analysis::framework::registry::EvidenceStore;
use evidence::telemetry::FieldRole;
use evidence::time::{Micros, Window};
use file_readers::logs::record;
use serde_json::{Value, json};
use service_types::explore::{LineRef, LogLine, Severity, Task};

/// How far to look in each direction. It outlasts nearly any request, and spares the source a search
/// of the whole index.
const CONTEXT_SECS: i64 = 900;
/// How many later lines are read after an error in plain text, whose stack trace may follow as one
/// document for each line.
const STACK_LINES: u32 = 300;
const NO_TIME: &str = "the line has no time";

/// The values by which the source sorted a line.
#[derive(Clone, Copy)]
pub(super) struct Position {
    /// In the unit of the time field.
    time: i64,
    /// The source's `_doc`, which orders the lines of one time.
    document: i64,
}

impl Planner<'_> {
    pub(super) fn plan_trace(&self, task: &Task, line: &LogLine) -> Result<Plan, String> {
        let at = line.at.ok_or(NO_TIME)?;
        let (field, id) = record::find(line, &self.schema.roles, FieldRole::TraceId)
            .ok_or("the line has no trace ID")?;
        let query = match_request(field, id, self.schema);
        let sort = self.sort_by_time(Order::Ascending);
        let body = json!({ "query": query, "size": TRACE_LINES, "sort": sort });
        Ok(self.annotate(task, Part::Main, widen(at), body).into())
    }

    pub(super) fn plan_surrounding(
        &self,
        task: &Task,
        line: &LogLine,
        position: Option<Position>,
    ) -> Result<Plan, String> {
        let at = line.at.ok_or(NO_TIME)?;
        let query = self.match_origin(line);
        // `search_after` excludes its position. Going back from the next document includes the line.
        let next_position = position
            .map(|position| Position { document: position.document.saturating_add(1), ..position });
        let earlier =
            self.build_side_body(&query, Order::Descending, SURROUNDING_LINES, next_position);
        let later_lines = if self.is_plain_error(line) { STACK_LINES } else { SURROUNDING_LINES };
        let later = self.build_side_body(&query, Order::Ascending, later_lines, position);

        // Dates have a resolution of one millisecond, and a window excludes its end.
        let own_millisecond = Micros(at.millis().saturating_mul(1_000));
        let next_millisecond = Micros(at.millis().saturating_add(1).saturating_mul(1_000));
        let earlier_window = Window { end: next_millisecond, ..widen(at) };
        let later_start = if position.is_some() { own_millisecond } else { next_millisecond };
        let later_window = Window { start: later_start, ..widen(at) };
        Ok(Plan {
            alternatives: vec![self.annotate(task, Part::Main, earlier_window, earlier)],
            companion: Some(self.annotate(task, Part::Companion, later_window, later)),
        })
    }

    /// Selects the lines of the same host or container, or else of the same service, or else all.
    fn match_origin(&self, line: &LogLine) -> Value {
        let find = |role| record::find(line, &self.schema.roles, role);
        let field = find(FieldRole::Origin).or_else(|| find(FieldRole::Service));
        let filter = field.and_then(|(name, _)| record::match_field(line, name));
        match_filters(filter.as_slice(), self.schema)
    }

    /// Whether the line is an error whose level was found inside its text.
    fn is_plain_error(&self, line: &LogLine) -> bool {
        let level = record::find(line, &self.schema.roles, FieldRole::Level);
        line.severity == Severity::Error
            && level.is_some_and(|(name, _)| record::find_carrier(line, name).is_some())
    }

    /// Asks for the lines on one side, nearest first.
    fn build_side_body(
        &self,
        query: &Value,
        order: Order,
        lines: u32,
        after: Option<Position>,
    ) -> Value {
        let mut body = json!({ "query": query, "size": lines, "sort": self.sort_by_time(order) });
        if let Some(Position { time, document }) = after
            && let Some(body) = body.as_object_mut()
        {
            body.insert("search_after".to_owned(), json!([time, document]));
        }
        body
    }
}

fn widen(at: Micros) -> Window {
    Window { start: at.plus_secs(-CONTEXT_SECS), end: at.plus_secs(CONTEXT_SECS) }
}

/// Reads a line's position from its stored response. `None` unless its search was sorted last by `_doc`.
pub(super) async fn load_position(store: &dyn EvidenceStore, line: LineRef) -> Option<Position> {
    let position = load(store, line.evidence, move |query, _, body| {
        let request: Value = serde_json::from_str(query.ask.text()).ok()?;
        let last_key = request.get("sort")?.as_array()?.last()?;
        last_key.get("_doc")?;
        let response: Value = serde_json::from_slice(body).ok()?;
        let sort = response.pointer(&format!("/hits/hits/{}/sort", line.index.checked_sub(1)?))?;
        let [time, document] = sort.as_array()?.last_chunk::<2>()?;
        Some(Position { time: time.as_i64()?, document: document.as_i64()? })
    });
    position.await.ok()
}
