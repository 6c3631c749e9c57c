//! Quotes the lines or rows of stored evidence.

use super::charts::parse_evidence;
use crate::analyses::StoredEvidence;
use crate::files::read_lines;
use crate::parsing::hold_memory;
use crate::queries::results::parse_response;
use analysis::viewer::PageLine;
use analysis::views::exceptions::{self, EXCEPTION_FIELD};
use analysis::views::{self, Rows, View};
use api::charts::ProofSize;
use api::error::ApiError;
use evidence::display::shorten;
use evidence::query::SCAN;
use evidence::reading::{Cell, Data, Line, Table};
use evidence::time::{Micros, parse_timestamp};
use ledger::id::{AnyId, EvidenceId, LedgerId};
use ledger::post_mortem::{CELL_SEPARATOR, Document, Quote};
use ledger::state::{Evidence, State};
use std::collections::{BTreeMap, BTreeSet};
use store::blobs::BlobStore;

/// The lines or rows that stand for a whole result.
const MAX_RESULT_LINES: usize = 5;
/// The changes that stand for a whole diff.
const MAX_DIFF_LINES: usize = 24;
/// The limit on cited lines, and on pasted text, whose relevant part is seldom at the start.
const MAX_TEXT_LINES: usize = 60;
/// The limit on any excerpt under a step of the Hypotheses page, and on uncited traces.
const MAX_STEP_LINES: usize = 12;
const MAX_LINE_CHARS: usize = 240;
/// What is left of a line that must share its row with its exception.
const MAX_INLINE_CHARS: usize = 60;
/// The JVM prints up to 1,024 frames of each exception. A longer trace is quoted without its cause.
const MAX_TRACE_LINES: usize = 2_000;
const MAX_CELL_CHARS: usize = 80;
const MAX_COLUMNS: usize = 8;
/// A larger response is not parsed a second time for its hits.
const MAX_REPARSED_BYTES: usize = 1024 * 1024;

/// The text of each quote in a document.
pub(super) async fn load_excerpts(
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
    state: &State,
    document: &Document,
) -> BTreeMap<AnyId, String> {
    let mut excerpts = BTreeMap::<AnyId, String>::new();
    for (item, quote) in document.list_quotes(state) {
        if let Some(excerpt) = load_quote(bodies, ledger, state, quote, None).await {
            let earlier = excerpts.remove(&item).map(|text| text + "\n").unwrap_or_default();
            excerpts.insert(item, earlier + &excerpt);
        }
    }
    excerpts
}

/// A single line is evidently a part, so only a longer excerpt ends with an ellipsis.
fn join_lines(mut lines: impl Iterator<Item = String>, limit: usize) -> String {
    let mut shown: Vec<String> = lines.by_ref().take(limit).collect();
    shown.extend(lines.next().filter(|_| limit > 1).map(|_| "…".to_owned()));
    shown.join("\n")
}

fn shorten_lines(lines: impl Iterator<Item = String>, limit: usize) -> String {
    join_lines(lines.map(|line| shorten(&line, MAX_LINE_CHARS)), limit)
}

/// Shortens a line, and adds its exception where the cut cannot reach it: on a row of its own, unless
/// `limit` allows only one.
fn add_exception(line: &str, exception: Option<&str>, limit: usize) -> String {
    match exception.map(|exception| shorten(&exception.replace('\n', " "), MAX_LINE_CHARS)) {
        Some(exception) if limit > 1 => {
            format!("{}\n    {exception}", shorten(line, MAX_LINE_CHARS))
        }
        Some(exception) => format!("{} — {exception}", shorten(line, MAX_INLINE_CHARS)),
        None => shorten(line, MAX_LINE_CHARS),
    }
}

/// `None` if the evidence has no such lines, or was redacted. If it cannot be read, the excerpt
/// says so. `size` is that of a step's proof, and `None` in a document.
pub(super) async fn load_quote(
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
    state: &State,
    mut quote: Quote,
    size: Option<ProofSize>,
) -> Option<String> {
    let run = state.find_run(quote.evidence);
    let limit = match View::find(state, quote.evidence) {
        _ if !quote.lines.is_empty() => MAX_TEXT_LINES,
        Some(view) if view.name == api::traces::NAME => MAX_STEP_LINES,
        _ if run.is_none() => MAX_TEXT_LINES,
        Some(view) if view.is_read_whole => MAX_DIFF_LINES,
        _ => MAX_RESULT_LINES,
    };
    let limit = match size {
        Some(ProofSize::Line) => 1,
        Some(ProofSize::Full) => limit.min(MAX_STEP_LINES),
        None => limit,
    };
    quote.lines.sort_unstable();
    quote.lines.dedup();
    let id = quote.evidence;
    let loaded = if run.is_some() || state.find_file_view(id).is_some() {
        hold_memory(quote_run(StoredEvidence { bodies, ledger, state }, quote, limit)).await
    } else {
        quote_text(bodies, ledger, state, &quote, limit).await
    };
    match loaded {
        Ok(excerpt) => (!excerpt.is_empty()).then_some(excerpt),
        Err(ApiError::Missing) => None,
        Err(_) => Some(describe_unreadable(id)),
    }
}

pub(super) fn describe_unreadable(id: EvidenceId) -> String {
    format!("[{id} could not be read]")
}

/// Prefers the rows of the result's own view.
async fn quote_run(
    stored: StoredEvidence<'_>,
    quote: Quote,
    limit: usize,
) -> Result<String, ApiError> {
    let (StoredEvidence { bodies, ledger, state }, id) = (stored, quote.evidence);
    let view = View::find(state, id);
    let is_scan = view.is_some_and(|view| view.name == SCAN);
    // Most of a scan's leads are unrelated to any one claim.
    if is_scan && quote.lines.is_empty() {
        return Err(ApiError::Missing);
    }
    let payload = views::load(&stored, view.filter(View::is_citable)).await?;
    let mut lines = payload.map(|payload| payload.quote(&quote.lines)).unwrap_or_default();
    let cited_rows = view.filter(|_| !quote.lines.is_empty()).map(|view| view.rows);
    // The number of a stored row is no position in the response.
    if !lines.is_empty() || cited_rows == Some(Rows::Stored) {
        lines.iter_mut().filter(|_| is_scan).for_each(|line| line.fields.clear());
        // A single line is a cited one, not its heading.
        let first = lines.iter().position(|line| line.index > 0);
        let start = first.filter(|_| limit == 1 && cited_rows.is_some()).unwrap_or(0);
        return Ok(quote_lines(lines.into_iter().skip(start), limit));
    }
    let is_lost = cited_rows == Some(Rows::Unstored);
    let parsed = parse_evidence(bodies, ledger, state, id, move |record, bytes| {
        let lost = || format!("[The cited row of {id} was not stored, and cannot be recovered]");
        quote_response(record, bytes, &quote, limit).or_else(|| is_lost.then(lost))
    });
    parsed.await
}

async fn quote_text(
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
    state: &State,
    quote: &Quote,
    limit: usize,
) -> Result<String, ApiError> {
    if quote.lines.is_empty() {
        let page = read_lines(bodies, ledger, state, quote.evidence, 1).await?;
        return Ok(shorten_lines(page.iter().map(|line| line.text.replace('\n', " ")), limit));
    }
    let mut quoted = Vec::new();
    // The lines that have been read, from the cited one on.
    let mut ahead: Vec<PageLine> = Vec::new();
    for &number in quote.lines.iter().take(limit + 1) {
        ahead.retain(|line| line.number >= number);
        let exception = loop {
            let texts: Vec<&str> = ahead.iter().map(|line| line.text.as_str()).collect();
            let length = exceptions::count_entry_lines(&texts);
            if length < texts.len() {
                break texts.get(..length).and_then(exceptions::describe_entry);
            }
            if length > MAX_TRACE_LINES {
                break None;
            }
            let next = ahead.last().map_or(number, |line| line.number.saturating_add(1));
            let page = read_lines(bodies, ledger, state, quote.evidence, next).await?;
            if page.is_empty() {
                break exceptions::describe_entry(&texts);
            }
            ahead.extend(page);
        };
        if let Some(line) = ahead.first().filter(|line| line.number == number) {
            let text = format!("{number}: {}", line.text.replace('\n', " "));
            quoted.push(add_exception(&text, exception.as_deref(), limit));
        }
    }
    Ok(join_lines(quoted.into_iter(), limit))
}

/// A search with aggregations is read as a table, so its hits are read separately, and follow.
fn quote_response(record: &Evidence, bytes: &[u8], quote: &Quote, limit: usize) -> Option<String> {
    let (_, reading) = parse_response(record, bytes)?;
    let excerpt = quote_result(record, &reading.data, quote, limit);
    let hits = parse_hidden_hits(record, bytes, &reading.data);
    match (excerpt, hits.and_then(|hits| quote_result(record, &hits, quote, limit))) {
        (Some(table), Some(hits)) if quote.lines.is_empty() => Some(format!("{table}\n{hits}")),
        (table, hits) => hits.or(table),
    }
}

/// The hits of a search whose `data` is the table of its aggregations.
pub(crate) fn parse_hidden_hits(record: &Evidence, bytes: &[u8], data: &Data) -> Option<Data> {
    if !matches!(data, Data::Table(_)) || bytes.len() > MAX_REPARSED_BYTES {
        return None;
    }
    let mut response: serde_json::Value = serde_json::from_slice(bytes).ok()?;
    response.as_object_mut()?.remove("aggregations")?;
    let (_, hits) = parse_response(record, response.to_string().as_bytes())?;
    Some(hits.data)
}

fn quote_result(record: &Evidence, data: &Data, quote: &Quote, limit: usize) -> Option<String> {
    let joined = match data {
        Data::Lines { lines, .. } => exceptions::describe_hits(record, lines),
        _ => BTreeMap::new(),
    };
    let summarize = |hit: &Line| {
        let mut line = views::summarize_line(record, hit.clone(), !quote.lines.is_empty());
        if let Some(exception) = joined.get(&hit.index) {
            line.fields.retain(|(name, _)| name != EXCEPTION_FIELD);
            line.fields.push((EXCEPTION_FIELD.to_owned(), exception.clone()));
        }
        line
    };
    Some(match data {
        Data::Lines { lines, .. } if !quote.lines.is_empty() => {
            let cited = lines.iter().filter(|line| quote.lines.contains(&line.index));
            quote_lines(cited.map(summarize), limit)
        }
        Data::Lines { lines, .. } => {
            let distance = |line: &Line| Some(line.at?.0.abs_diff(quote.at?.0));
            let nearest =
                lines.iter().enumerate().filter_map(|(i, line)| Some((distance(line)?, i)));
            let start = nearest.min().map_or(0, |(_, index)| index.saturating_sub(limit / 2));
            let start = start.min(lines.len().saturating_sub(limit));
            quote_lines(lines.iter().skip(start).map(summarize), limit)
        }
        // A header alone says nothing.
        Data::Table(table) if limit > 1 => quote_table(table, &quote.lines, limit),
        Data::Names { names } => shorten_lines(names.iter().cloned(), limit),
        Data::Text { text } => shorten_lines(text.lines().map(str::to_owned), limit),
        Data::Nothing | Data::Series { .. } | Data::Table(_) | Data::Total(_) => return None,
    })
}

/// A field that is the same in all the lines appears only in the first.
fn quote_lines(lines: impl Iterator<Item = Line>, limit: usize) -> String {
    let lines: Vec<Line> = lines.take(limit + 1).collect();
    let fields = lines.iter().map(|line| line.fields.iter().collect::<BTreeSet<_>>());
    let shared = fields.reduce(|shared, fields| &shared & &fields).unwrap_or_default();
    let format = |(index, line): (usize, &Line)| {
        let exception = line.fields.iter().find(|(name, _)| name == EXCEPTION_FIELD);
        let exception = exception.map(|(_, exception)| exception.as_str());
        let fields = line.fields.iter().filter(|field| index == 0 || !shared.contains(*field));
        // A pattern's exception names its frame.
        let fields = fields
            .filter(|(name, _)| exception.is_none() || name != EXCEPTION_FIELD && name != "frame");
        add_exception(&format_line(line, fields), exception, limit)
    };
    join_lines(lines.iter().enumerate().map(format), limit)
}

fn format_line<'a>(line: &Line, fields: impl Iterator<Item = &'a (String, String)>) -> String {
    let time = line.at.map(|at| format!("{} ", at.clock())).unwrap_or_default();
    // Text about a whole result is no row.
    let number = if line.index == 0 { String::new() } else { format!("{}: ", line.index) };
    let mut text = format!("{number}{time}{}", line.message);
    let is_time =
        |value: &str| line.at.is_some() && parse_timestamp(value, Micros(0)).ok() == line.at;
    for (name, value) in fields {
        if !line.message.contains(value) && !is_time(value) {
            text.push_str(&format!(" {name}={value}"));
        }
    }
    text.replace('\n', " ")
}

/// The cited rows, or else the first, in aligned columns.
fn quote_table(table: &Table, cited: &[u32], limit: usize) -> String {
    let header: Vec<String> =
        table.columns.iter().map(|column| name_column(&column.name)).collect();
    let wanted =
        (1_u32..).zip(&table.rows).filter(|(row, _)| cited.is_empty() || cited.contains(row));
    let wanted = wanted.map(|(_, row)| Vec::from_iter(row.iter().map(format_cell)));
    let mut rows: Vec<Vec<String>> =
        std::iter::once(header).chain(wanted.take(limit + 1)).collect();
    for row in rows.iter_mut().filter(|row| row.len() > MAX_COLUMNS) {
        row.truncate(MAX_COLUMNS);
        row.push("…".to_owned());
    }
    let pad = |(index, cell): (usize, &String)| {
        let column = rows.iter().filter_map(|row| row.get(index));
        let width = column.map(|cell| cell.chars().count()).max().unwrap_or_default();
        format!("{cell:width$}")
    };
    let align = |row: &Vec<String>| {
        row.iter().enumerate().map(pad).collect::<Vec<_>>().join(CELL_SEPARATOR)
    };
    join_lines(rows.iter().map(align), limit + 1)
}

/// Drops the parents from the path of a nested aggregation. A percentile needs the nearest one.
fn name_column(path: &str) -> String {
    let mut segments = path.rsplit(" > ");
    match (segments.next().unwrap_or_default(), segments.next()) {
        (name, Some(parent)) if name.parse::<f64>().is_ok() => {
            format!("{parent} p{}", name.trim_end_matches(".0"))
        }
        ("count", Some(parent)) => format!("{parent} count"),
        (name, _) => name.to_owned(),
    }
}

fn format_cell(cell: &Cell) -> String {
    match cell {
        // Search engines write large values as `2.234E9`, and with rounding errors.
        Cell::Number(number) if number.text().contains('.') && number.value().abs() >= 1_000.0 => {
            format!("{:.0}", number.value())
        }
        Cell::Number(number) => number.text().to_owned(),
        Cell::Text(text) => shorten(&text.replace('\n', " "), MAX_CELL_CHARS),
        Cell::Time(at) => at.day_time(),
        Cell::None => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quoted_lines_omit_repeated_fields() {
        let line = |index: u32, tenant: &str| {
            let fields = [("level", "warn"), ("tenant", tenant)];
            let fields = fields.map(|(name, value)| (name.to_owned(), value.to_owned())).to_vec();
            Line {
                index,
                at: None,
                message: "slow".to_owned(),
                fields,
                origin: (String::new(), String::new()),
            }
        };
        let lines = [line(1, "acme"), line(2, "acme"), line(3, "zeta")];
        assert_eq!(
            quote_lines(lines.into_iter(), 3),
            "1: slow level=warn tenant=acme\n2: slow tenant=acme\n3: slow tenant=zeta"
        );
    }
}
