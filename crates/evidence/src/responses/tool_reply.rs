//! Reads the reply of an MCP tool, by its shape. If that is not certain, it is shown as it came.
//!
//! | Module | Decides |
//! |---|---|
//! | `envelope` | Whether the call failed, and which text and JSON the reply holds |
//! | `document` | Which parts of the text are JSON, and which are prose |
//! | `shapes`, `wrapper` | Whether the shape of the JSON is certain, and which reader takes it |
//! | `delimited`, `kubernetes`, `loki`, `nested`, `rows`, `series` | The lines, the table or the series |
//! | `status` | Whether the reply itself says that it failed or is partial |
//! | `notes` | How everything beside the data is reported |
//!
//! For example, the text `Results:` above `{"rows": [{"pod": "a", "restarts": 3}], "truncated": true}`
//! is a table of one row, marked as truncated, with the note "Beside the data: Results:".
//!
//! A tool can leave out data without saying so, and can report an error as ordinary text. So every
//! reading says that it may be incomplete, and an empty reply is no data, never a zero.

mod delimited;
mod document;
mod envelope;
mod kubernetes;
mod loki;
mod names;
mod nested;
mod notes;
mod rows;
mod series;
mod shapes;
mod status;
#[cfg(test)]
mod tests;
mod window;
mod wrapper;

pub use crate::formats::json::replace_lone_surrogates;
pub use kubernetes::{KubernetesOutput, KubernetesReader};
pub use window::fit_query;

use crate::formats::json::{self, Json, ParseError};
use crate::query::Query;
use crate::query::mcp::ToolCall;
use crate::reading::{Data, Headline, Outcome, Reading, Remark};
use crate::responses::prometheus::apply_query_context;
use crate::time::Micros;
use document::Document;
use envelope::Content;

/// The first remark on a reply with data.
pub const MAY_BE_INCOMPLETE: &str = "A tool's reply may be incomplete.";
const MAY_BE_AN_ERROR: &str = "A tool's text may be incomplete, or an error message.";
const NOT_A_ZERO: &str = "An empty reply does not show that nothing matched.";

/// Reads any response to `tools/call`. Invalid input yields a failed reading instead of an error.
pub fn read(query: &Query, status: u16, body: &[u8]) -> Reading {
    read_with(query, status, body, |_, _| None)
}

/// Like [`read`], but also understands Kubernetes objects.
pub fn read_with(query: &Query, status: u16, body: &[u8], kubernetes: KubernetesReader) -> Reading {
    let content = match envelope::open(status, body) {
        Ok(content) => content,
        Err(failure) => return *failure,
    };
    let budget = rows::Budget::of_reply(body.len());
    let mut reading =
        Reader { now: query.window.end, depth: 0, budget, kubernetes }.read_content(&content);
    if reading.reason.is_some() {
        return reading;
    }
    let tool = ToolCall::from_spec(&query.ask).map(|call| call.name).unwrap_or_default();
    if let Some(failure) = status::read_error_text(&tool, &reading.data) {
        return failure;
    }
    if reading.outcome == Outcome::NoData {
        let text = if content.omitted.is_empty() { "empty reply" } else { "nothing to show" };
        reading.headline = Headline::new(text, "");
        reading.data = Data::Nothing;
    }
    rows::limit(&mut reading, budget);
    let fitted = fit_query(query, &reading.data);
    apply_query_context(&mut reading, &fitted);
    notes::add_members(&mut reading, content.others.iter());
    notes::add_omitted(&mut reading, &content.omitted);
    reading.remarks.insert(0, Remark::info(choose_caveat(&reading.data)));
    notes::fit_summary(&mut reading);
    reading
}

/// `None` if the response is the result of a JSON-RPC request, whatever its method.
pub fn find_failure(status: u16, body: &[u8]) -> Option<Reading> {
    envelope::find_result(status, body).err().map(|failure| *failure)
}

fn choose_caveat(data: &Data) -> &'static str {
    match data {
        Data::Nothing => NOT_A_ZERO,
        Data::Lines { lines, .. }
            if lines.len() == 1 || lines.iter().all(|line| line.at.is_none()) =>
        {
            MAY_BE_AN_ERROR
        }
        _ => MAY_BE_INCOMPLETE,
    }
}

#[derive(Clone, Copy)]
struct Reader {
    /// A date without a year precedes this time.
    now: Micros,
    /// How many objects and strings were entered on the way to the data.
    depth: usize,
    budget: rows::Budget,
    kubernetes: KubernetesReader,
}

impl Reader {
    /// `structuredContent` usually repeats the text. If it differs, one of the two is read, and the
    /// other is reported.
    fn read_content(self, content: &Content<'_>) -> Reading {
        let document = Document::split(&content.text, self.now);
        let Some(raw) = content.structured else { return self.read_document(&document) };
        let Some(structured) = document::parse_json(raw, &mut 0) else {
            let mut reading = self.read_document(&document);
            let cut =
                "`structuredContent` is too large or too deep, and is only in the raw response";
            notes::add_cut(&mut reading, cut);
            return reading;
        };
        if document.is_repeated_by(&structured) {
            return self.read_document(&document);
        }
        if let Some(mut reading) = self.read_kubernetes(&content.text) {
            status::mark_stated_cut(&mut reading, &content.text);
            return reading;
        }
        let mut reading = match self.read_kubernetes(raw).or_else(|| self.read_value(&structured)) {
            Some(reading) if reading.outcome != Outcome::NoData || content.text.is_empty() => {
                reading
            }
            None if raw.len() > content.text.len() => self.list_json(&structured),
            _ => {
                let mut reading = self.read_document(&document);
                let member = ("structuredContent".to_owned(), structured);
                notes::add_members(&mut reading, [&member].into_iter());
                return reading;
            }
        };
        notes::add_prose(&mut reading, content.text.lines());
        status::mark_stated_cut(&mut reading, &content.text);
        reading
    }

    fn read_document(self, document: &Document<'_>) -> Reading {
        let mut reading =
            self.read_kubernetes(document.text).unwrap_or_else(|| self.read_by_shape(document));
        status::mark_stated_cut(&mut reading, document.text);
        reading
    }

    fn read_by_shape(self, document: &Document<'_>) -> Reading {
        if let Some(mut reading) = self.read_parts(document) {
            notes::add_prose(&mut reading, document.list_prose());
            return reading;
        }
        if document.list_values().next().is_some() {
            return self.list_parts(document);
        }
        if let Some(table) = delimited::read(document.text) {
            let mut reading = self.read_records(table.records.list());
            notes::add_prose(&mut reading, table.prose.into_iter());
            return reading;
        }
        let mut reading = self.list_lines(document.text);
        if document.has_unread_json {
            let warning =
                "Its JSON is cut off, invalid, too large or too deep, so it is shown as text.";
            reading.remarks.push(Remark::warning(warning));
            if json::parse(document.text.as_bytes()) == Err(ParseError::Truncated) {
                notes::add_cut(&mut reading, "the reply ends in the middle of its JSON");
            }
        }
        reading
    }
}

fn build_empty() -> Reading {
    Reading::succeeded(Outcome::NoData, Headline::default(), Data::Nothing)
}

fn report_tool_error(message: impl Into<String>) -> Reading {
    let hint = "Check the arguments against the tool's schema, and the tool's back end.";
    Reading::failed("tool_error", "the tool reported an error", message, hint)
}

/// About the length of a value as compact JSON.
fn measure(value: &Json) -> usize {
    match value {
        Json::Null | Json::Bool(_) => "null".len(),
        Json::Number(number) => number.text().len(),
        Json::Text(text) => text.len(),
        Json::List(items) => items.iter().map(|item| measure(item) + 1).sum(),
        Json::Object(members) => {
            members.iter().map(|(key, member)| key.len() + measure(member)).sum()
        }
    }
}
