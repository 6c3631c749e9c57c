//! Parses the stored response to a query.

use super::replies;
use analysis::framework::selection::drop_context_series;
use evidence::logs::entries::find_message;
use evidence::query::Query;
use evidence::reading::{Data, Line, Reading};
use evidence::responses::elasticsearch::read_documents;
use evidence::telemetry::Roles;
use ledger::model::state::Evidence;

/// Parses a stored response; `None` unless the evidence is an answered query.
pub fn parse_response<'a>(record: &'a Evidence, bytes: &[u8]) -> Option<(&'a Query, Reading)> {
    let run = record.run()?;
    let answered = run.answer()?;
    if let Some(reading) = scan::changes::read_response(&run.query, bytes) {
        return Some((&run.query, reading));
    }
    if let Some(reading) = replies::read_rows(record, bytes) {
        return Some((&run.query, reading));
    }
    let media_type = answered.raw.as_ref().map_or("", |raw| raw.media_type.as_str());
    let status = answered.status.unwrap_or(200);
    Some((&run.query, sources::parse_response(&run.query, status, media_type, bytes, usize::MAX)))
}

/// The hits of a search whose `data` is the table of its aggregations.
pub fn parse_hidden_hits(record: &Evidence, bytes: &[u8], data: &Data) -> Option<Reading> {
    /// A larger response is not parsed a second time.
    const MAX_REPARSED_BYTES: usize = 1024 * 1024;
    if !matches!(data, Data::Table(_)) || record.is_tool_reply() || bytes.len() > MAX_REPARSED_BYTES
    {
        return None;
    }
    let mut response: serde_json::Value = serde_json::from_slice(bytes).ok()?;
    response.as_object_mut()?.remove("aggregations")?;
    let (_, hits) = parse_response(record, response.to_string().as_bytes())?;
    Some(hits)
}

/// Reads the lines of a search again if its source names the field of the message.
pub fn apply_roles(lines: &mut Vec<Line>, record: &Evidence, bytes: &[u8], roles: &Roles) {
    let search = record.run().map(|run| &run.query.ask).filter(|spec| spec.index().is_some());
    let (Some(spec), Some(_)) = (search, &roles.message) else { return };
    *lines = read_documents(bytes, spec.time_field().unwrap_or_default());
    for line in lines {
        if let Some(position) = find_message(&mut line.fields, roles) {
            line.message = line.fields.remove(position).1;
        }
    }
}

/// The response after [`drop_context_series`].
pub fn parse_measurement<'a>(record: &'a Evidence, bytes: &[u8]) -> Option<(&'a Query, Reading)> {
    parse_response(record, bytes).map(drop_context_series)
}
