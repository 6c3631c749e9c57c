//! Parses the indented body of an entry: free text, or lines that start with a field name.

use super::header::parse_time;
use evidence::query::{Query, QuerySpec};
use evidence::time::{Window, parse_duration};

/// Joins lines with spaces, keeping each list item on its own line.
pub(super) fn join_lines(lines: &[&str]) -> String {
    let mut text = String::new();
    for line in lines {
        if !text.is_empty() {
            text.push(if line.starts_with("- ") { '\n' } else { ' ' });
        }
        text.push_str(line.trim());
    }
    text
}

/// Like [`join_lines`], but an empty line starts a new paragraph.
pub(super) fn join_paragraphs(lines: &[&str]) -> String {
    let paragraphs = lines.split(|line| line.is_empty()).filter(|lines| !lines.is_empty());
    paragraphs.map(join_lines).collect::<Vec<_>>().join("\n\n")
}

/// The value of a field: the rest of its line, and the lines below it up to the next field.
pub(super) fn find_field(lines: &[&str], names: &[&str], name: &str) -> Option<String> {
    let begins = |line: &str, name: &str| line.split_whitespace().next() == Some(name);
    let start = lines.iter().position(|line| begins(line, name))?;
    let length = lines
        .iter()
        .skip(start + 1)
        .take_while(|line| !names.iter().any(|name| begins(line, name)))
        .count();
    let mut value: Vec<&str> = lines.iter().skip(start).take(length + 1).copied().collect();
    if let Some(first) = value.first_mut() {
        *first = first.get(name.len()..).unwrap_or_default().trim();
    }
    Some(join_lines(&value).trim().to_owned())
}

/// Returns the lines that start with `|`, without that prefix.
pub(super) fn extract_quoted(lines: &[&str]) -> String {
    let quoted = lines.iter().filter_map(|line| line.strip_prefix('|'));
    quoted.map(|line| format!("{}\n", line.strip_prefix(' ').unwrap_or(line))).collect()
}

const QUERY_FIELDS: [&str; 8] = ["at", "from", "step", "promql", "index", "lines", "lucene", "dsl"];

pub(super) fn parse_query(lines: &[&str]) -> Result<Query, String> {
    let value = |name: &str| find_field(lines, &QUERY_FIELDS, name);
    let required =
        |name: &str| value(name).ok_or_else(|| format!("the query has no line \"{name}\""));
    let window = match value("at") {
        Some(at) => {
            let at = parse_time(&at)?;
            Window { start: at, end: at }
        }
        None => {
            let span = required("from")?;
            let (from, to) = span.split_once(" to ").ok_or("the window has no \"to\"")?;
            Window::new(parse_time(from)?, parse_time(to)?)
                .ok_or("the window ends before it begins")?
        }
    };
    let time_field = "@timestamp";
    let spec = match (value("promql"), value("lucene"), value("dsl")) {
        (Some(text), None, None) if value("at").is_some() => QuerySpec::promql_instant(text),
        (Some(text), None, None) => {
            let step_secs =
                parse_duration(&required("step")?).map_err(|error| error.to_string())?;
            QuerySpec::promql_range(text, step_secs)
        }
        (None, Some(text), None) => {
            let size = required("lines")?.parse().map_err(|_| "the line count is not a number")?;
            QuerySpec::lucene(required("index")?, text, time_field, size)
        }
        (None, None, Some(text)) => QuerySpec::dsl(required("index")?, text, time_field),
        _ => return Err("the query needs one of the lines promql, lucene and dsl".to_owned()),
    };
    Ok(Query { ask: spec, window })
}
