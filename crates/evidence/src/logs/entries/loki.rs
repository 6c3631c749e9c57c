//! Reads what `logcli`, Grafana and Loki's API give for a log query.

use super::messages::visit_children;
use super::record::{find_member, to_text};
use super::table::MAX_TITLE_LINES;
use super::timestamp::{Timestamp, TimestampParser};
use serde_json::{Map, Value, json};

/// The labels of a stream are repeated in each of its records.
const MAX_LABEL_BYTES: usize = 16 * 1024;
const MAX_CONVERTED_BYTES: usize = 256 * 1024 * 1024;
/// This much of the start of a file shows its format.
const HEAD_BYTES: usize = 4_096;

/// Splits a line of `logcli` or of Grafana's text download into its time, its labels and the text
/// that was logged.
pub(super) fn split_line(line: &str, parser: TimestampParser) -> Option<(Timestamp, &str, &str)> {
    let (time, labels, text) = match line.as_bytes() {
        [b'1' | b'2', _, _, _, b'-', _, _, b'-', _, _, b'T', ..] => {
            let (time, rest) = line.split_once(' ')?;
            let text = visit_labels(rest, |_, _| {})?;
            // The labels are padded to one width, and the text has lost its indentation.
            (time, rest.get(..rest.len() - text.len())?, text.trim_start())
        }
        [b'1', _, _, _, _, _, _, _, _, _, _, _, _, b'\t', ..] => {
            let (millis, rest) = line.split_once('\t')?;
            let (time, text) = rest.split_once('\t').filter(|_| millis.parse::<u64>().is_ok())?;
            (time, "", text)
        }
        _ => return None,
    };
    Some((parser.parse(time).filter(|timestamp| timestamp.zoned)?, labels, text))
}

/// Passes the name and the quoted value of each label in `{a="b", c="d"}` to `visit`, and returns
/// the text after them.
pub(super) fn visit_labels<'a>(
    text: &'a str,
    mut visit: impl FnMut(&'a str, &'a str),
) -> Option<&'a str> {
    let mut rest = text.strip_prefix('{')?;
    loop {
        if let Some(rest) = rest.strip_prefix('}') {
            return Some(rest);
        }
        let value = rest.trim_start_matches(|ch: char| ch.is_alphanumeric() || "_.".contains(ch));
        let name = rest.get(..rest.len() - value.len())?;
        let value = value.strip_prefix('=')?;
        let mut is_escaped = false;
        let length = value.strip_prefix('"')?.bytes().position(|byte| {
            let is_end = byte == b'"' && !is_escaped;
            is_escaped = byte == b'\\' && !is_escaped;
            is_end
        })?;
        let (value, after) = value.split_at_checked(length + 2)?;
        visit(name, value);
        rest = after.trim_start_matches([',', ' ']);
    }
}

/// Reads a line that `logcli` or Grafana prints above the entries. Returns the labels that the
/// following entries share, and therefore omit.
pub fn parse_loki_heading(line: &str) -> Option<Vec<(String, String)>> {
    // `logcli` puts the current time first.
    let text = match line.as_bytes() {
        [_, _, _, _, b'/', ..] => line.get("2026/04/07 08:10:00 ".len()..)?,
        _ => line,
    };
    if is_request_address(text) {
        return Some(Vec::new());
    }
    let text = text.strip_prefix("Common labels: ").filter(|_| line.len() <= HEAD_BYTES)?;
    let mut labels = Vec::new();
    let mut add = |name: &str, value: &str| {
        labels.extend(serde_json::from_str::<String>(value).ok().map(|it| (name.to_owned(), it)));
    };
    let is_valid = visit_labels(text, &mut add).is_some() || visit_children(text, &mut add);
    is_valid.then_some(labels)
}

/// Whether the text is the address of a query or a tail, in Loki's current or former API.
fn is_request_address(text: &str) -> bool {
    const PATHS: [&str; 4] =
        ["/loki/api/v1/query", "/loki/api/v1/tail", "/api/prom/query", "/api/prom/tail"];
    (text.starts_with("http") || text.starts_with("ws"))
        && !text.contains(' ')
        && PATHS.iter().any(|path| text.contains(path))
}

/// A file of Loki's lines that cannot be read line by line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LokiExport {
    ApiResponse,
    GrafanaJson,
    GrafanaCsv,
}

impl LokiExport {
    /// Decides by the start of a file.
    pub fn detect(text: &str) -> Option<Self> {
        let head = text.get(..text.floor_char_boundary(HEAD_BYTES))?;
        let compact: String = head.split_whitespace().collect();
        let starts_like_response = [r#"{"status":"success","#, r#"{"data":{"#];
        // Warnings may precede the data, and a tool may have sorted the keys.
        let streams = [r#""resultType":"streams""#, r#""result":[{"stream":{"#];
        let has = |key: &str| compact.contains(key);
        // A tool may also have collected the lines of `logcli` in an array.
        let has_entry = has(r#""line":""#)
            && has(r#""timestamp":""#)
            && (has(r#""fields":{"#) || has(r#""labels":{"#));
        if starts_like_response.iter().any(|it| compact.starts_with(it))
            && streams.into_iter().any(has)
        {
            Some(Self::ApiResponse)
        } else if compact.starts_with(r#"[{"line":""#) || (compact.starts_with("[{") && has_entry) {
            Some(Self::GrafanaJson)
        } else {
            find_table(head).map(|_| Self::GrafanaCsv)
        }
    }

    /// Appends each entry to `out` as a line of `logcli --output jsonl`. Returns `false` if a part of
    /// the text is invalid, or if there is too much.
    pub fn convert(self, text: &str, out: &mut String) -> bool {
        let mut is_complete = true;
        let is_valid = match self {
            Self::GrafanaCsv => convert_rows(text, out).is_some(),
            Self::GrafanaJson => visit_children(text, |_, item| {
                out.extend(item.split('\n').map(str::trim).chain(["\n"]));
            }),
            Self::ApiResponse => {
                let streams = find_member(text, "data").and_then(|it| find_member(it, "result"));
                visit_children(streams.unwrap_or_default(), |_, stream| {
                    is_complete &= convert_stream(stream, out).is_some();
                })
            }
        };
        is_valid && is_complete && out.len() < MAX_CONVERTED_BYTES
    }
}

fn convert_stream(stream: &str, out: &mut String) -> Option<()> {
    let labels = find_member(stream, "stream").filter(|labels| labels.len() <= MAX_LABEL_BYTES)?;
    let labels: Map<String, Value> = serde_json::from_str(labels).ok()?;
    let is_valid = visit_children(find_member(stream, "values")?, |_, value| {
        if out.len() >= MAX_CONVERTED_BYTES {
            return;
        }
        let mut parts = ["null", "null", "{}"];
        let mut slots = parts.iter_mut();
        visit_children(value, |_, part| slots.next().into_iter().for_each(|slot| *slot = part));
        let [time, line, metadata] = parts;
        let mut labels = labels.clone();
        // Structured metadata and parsed labels follow the line if the client asked for that.
        visit_children(metadata, |_, group| {
            visit_children(group, |name, value| {
                labels.insert(name.to_owned(), to_text(value).into());
            });
        });
        let labels = Value::Object(labels);
        let entry = format!(r#"{{"timestamp":{time},"line":{line},"labels":{labels}}}"#);
        out.extend(entry.split('\n').chain(["\n"]));
    });
    is_valid.then_some(())
}

/// Returns the separator, and the text from the header on. A spreadsheet may have changed the
/// separator or added lines above the header.
fn find_table(text: &str) -> Option<(u8, &str)> {
    let columns: [&[&str]; 2] = [&["Line", "tsNs"], &["Date", "timestamp", "body", "id"]];
    let mut rest = text;
    for line in text.split_inclusive('\n').take(MAX_TITLE_LINES) {
        for separator in *b",;\t" {
            let cells = || line.split(char::from(separator)).map(|it| it.trim().trim_matches('"'));
            if columns.iter().any(|names| names.iter().all(|name| cells().any(|it| it == *name))) {
                return Some((separator, rest));
            }
        }
        rest = rest.get(line.len()..)?;
    }
    None
}

fn convert_rows(text: &str, out: &mut String) -> Option<()> {
    let (separator, table) = find_table(text)?;
    let mut builder = csv::ReaderBuilder::new();
    builder.delimiter(separator).flexible(true).trim(csv::Trim::Headers);
    let mut reader = builder.from_reader(table.as_bytes());
    let names = reader.headers().ok().filter(|it| it.as_slice().len() <= MAX_LABEL_BYTES)?.clone();
    for row in reader.records() {
        let row = row.ok().filter(|_| out.len() < MAX_CONVERTED_BYTES)?;
        let (mut time, mut line, mut labels) = ("", "", Map::new());
        for (name, cell) in names.iter().zip(&row).filter(|(_, cell)| !cell.is_empty()) {
            match name {
                "Line" | "body" => line = cell,
                // A spreadsheet rounds the nanoseconds.
                "Date" => time = cell,
                "tsNs" if time.is_empty() => time = cell,
                "Time" | "timestamp" | "tsNs" | "id" | "labelTypes" => {}
                "labels" if cell.len() <= MAX_LABEL_BYTES => {
                    labels.extend(serde_json::from_str::<Map<_, _>>(cell).unwrap_or_default());
                }
                _ => {
                    labels.insert(name.to_owned(), cell.into());
                }
            }
        }
        let entry = json!({ "timestamp": time, "line": line, "labels": labels }).to_string();
        out.extend([entry.as_str(), "\n"]);
    }
    Some(())
}
