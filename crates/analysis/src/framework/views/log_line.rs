//! Shortens a log record for a list or a quotation.

use super::to_line;
use crate::framework::excerpts::is_context_field;
use evidence::logs::stack_trace;
use evidence::reading::Line;
use evidence::telemetry;
use file_readers::input::text::before;
use file_readers::logs::exceptions::{EXCEPTION_FIELD, describe_exception};
use file_readers::logs::record;
use ledger::model::state::Evidence;

/// A log record as the explorer lists it: the level, the service and the message. Of its fields, it
/// keeps those that say what happened and, if it is cited, the IDs. A stack trace is replaced by its
/// root cause, in [`EXCEPTION_FIELD`].
pub fn summarize_line(source: &Evidence, line: Line, is_cited: bool) -> Line {
    let roles = source.run().map(|run| run.query.ask.roles()).unwrap_or_default();
    let mut line = record::read_line(source.id, line, &roles);
    let exception = describe_exception(&line, &roles);
    if stack_trace::find_root_cause(&line.message).is_some() {
        line.message = before(&line.message, "\n").to_owned();
    }
    line.fields.retain(|(name, _)| {
        !is_context_field(name, &roles) && (is_cited || !telemetry::is_instance_id(name))
    });
    line.fields.sort_by_key(|(name, _)| telemetry::is_instance_id(name));
    line.fields.extend(exception.map(|text| (EXCEPTION_FIELD.to_owned(), text)));
    let mut parts = vec![line.level.to_uppercase(), line.service, line.message];
    parts.retain(|part| !part.is_empty());
    Line { at: line.at, fields: line.fields, ..to_line(line.id.index, parts.join(" ")) }
}
