//! Quotes the lines or rows of stored evidence.

use super::charts::parse_evidence;
use crate::analyses::StoredEvidence;
use crate::files::read_lines;
use crate::queries::results::parse_response;
use analysis::views::{self, Rows, View};
use api::charts::ProofSize;
use api::error::ApiError;
use evidence::display::shorten;
use evidence::reading::{Cell, Data, Line, Table, Total};
use evidence::telemetry::is_shipper_metadata;
use evidence::time::{Micros, parse_timestamp};
use ledger::id::{AnyId, EvidenceId, LedgerId};
use ledger::post_mortem::{Document, Quote};
use ledger::state::{Evidence, State};
use std::collections::{BTreeMap, BTreeSet};
use store::blobs::BlobStore;

/// The limit on the lines or rows of a result in a document.
const MAX_RESULT_LINES: usize = 12;
/// Pasted code needs more, because the relevant part is seldom at the start.
const MAX_TEXT_LINES: usize = 60;
const MAX_LINE_CHARS: usize = 300;
const MAX_CELL_CHARS: usize = 120;
/// A wider table would wrap on an A4 page.
const MAX_TABLE_CHARS: usize = 95;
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
        if let Some(excerpt) = load_quote(bodies, ledger, state, quote, ProofSize::Full).await {
            let earlier = excerpts.remove(&item).map(|text| text + "\n").unwrap_or_default();
            excerpts.insert(item, earlier + &excerpt.into_text());
        }
    }
    excerpts
}

pub(super) struct Excerpt {
    lines: Vec<String>,
    /// Whether the limit left something out.
    is_partial: bool,
}

impl Excerpt {
    /// A single line is evidently a part, so only a longer excerpt ends with an ellipsis.
    pub fn into_text(mut self) -> String {
        if self.is_partial && self.lines.len() > 1 {
            self.lines.push("…".to_owned());
        }
        self.lines.join("\n")
    }

    fn new(mut lines: impl Iterator<Item = String>, limit: usize) -> Self {
        let shown = lines.by_ref().take(limit).map(|line| shorten(&line, MAX_LINE_CHARS)).collect();
        Self { lines: shown, is_partial: lines.next().is_some() }
    }
}

/// `None` if the evidence has no such lines, or was redacted. If it cannot be read, the excerpt
/// says so.
pub(super) async fn load_quote(
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
    state: &State,
    mut quote: Quote,
    size: ProofSize,
) -> Option<Excerpt> {
    let run = state.find_run(quote.evidence);
    let limit = match size {
        ProofSize::Line => 1,
        ProofSize::Full if run.is_none() || views::is_read_whole(state, quote.evidence) => {
            MAX_TEXT_LINES
        }
        ProofSize::Full => MAX_RESULT_LINES.max(quote.lines.len().min(MAX_TEXT_LINES)),
    };
    quote.lines.sort_unstable();
    quote.lines.dedup();
    let id = quote.evidence;
    let loaded = if run.is_some() || state.find_file_view(id).is_some() {
        quote_run(StoredEvidence { bodies, ledger, state }, quote, limit).await
    } else {
        quote_text(bodies, ledger, state, &quote, limit).await
    };
    let excerpt = match loaded {
        Ok(excerpt) => excerpt,
        Err(ApiError::Missing) => return None,
        Err(_) => Excerpt::new(std::iter::once(describe_unreadable(id)), limit),
    };
    (!excerpt.lines.is_empty()).then_some(excerpt)
}

pub(super) fn describe_unreadable(id: EvidenceId) -> String {
    format!("[{id} could not be read]")
}

/// Prefers the rows of the result's own view.
async fn quote_run(
    stored: StoredEvidence<'_>,
    quote: Quote,
    limit: usize,
) -> Result<Excerpt, ApiError> {
    let (StoredEvidence { bodies, ledger, state }, id) = (stored, quote.evidence);
    let payload = views::load_citable(&stored, id).await?;
    let lines = payload.map(|payload| payload.quote(&quote.lines)).unwrap_or_default();
    let cited_rows = View::find(state, id).filter(|_| !quote.lines.is_empty()).map(|it| it.rows);
    // The number of a stored row is no position in the response.
    if !lines.is_empty() || cited_rows == Some(Rows::Stored) {
        let rows = Data::Lines { total: Total::Unknown, lines };
        return quote_result(&rows, &quote, limit).ok_or(ApiError::Missing);
    }
    let is_lost = cited_rows == Some(Rows::Unstored);
    let parsed = parse_evidence(bodies, ledger, state, id, move |record, bytes| {
        let lost = || Excerpt::new(std::iter::once(describe_lost_rows(id)), limit);
        quote_response(record, bytes, &quote, limit).or_else(|| is_lost.then(lost))
    });
    parsed.await
}

fn describe_lost_rows(id: EvidenceId) -> String {
    format!("[The cited row of {id} was not stored, and cannot be recovered]")
}

async fn quote_text(
    bodies: &dyn BlobStore,
    ledger: &LedgerId,
    state: &State,
    quote: &Quote,
    limit: usize,
) -> Result<Excerpt, ApiError> {
    if quote.lines.is_empty() {
        let page = read_lines(bodies, ledger, state, quote.evidence, 1).await?;
        return Ok(Excerpt::new(page.into_iter().map(|line| line.text), limit));
    }
    let (mut found, mut read_through) = (Vec::new(), 0);
    for &start in quote.lines.iter().take(limit) {
        if start > read_through {
            let page = read_lines(bodies, ledger, state, quote.evidence, start).await?;
            read_through = page.last().map_or(u32::MAX, |line| line.number);
            found.extend(page.into_iter().filter(|line| quote.lines.contains(&line.number)));
        }
    }
    let lines = found.into_iter().map(|line| format!("{}: {}", line.number, line.text));
    Ok(Excerpt::new(lines, limit))
}

/// A search with aggregations is read as a table, so its hits are read separately, and follow.
fn quote_response(record: &Evidence, bytes: &[u8], quote: &Quote, limit: usize) -> Option<Excerpt> {
    let (_, reading) = parse_response(record, bytes)?;
    let excerpt = quote_result(&reading.data, quote, limit);
    let quote_hits = || {
        let mut response: serde_json::Value = serde_json::from_slice(bytes).ok()?;
        response.as_object_mut()?.remove("aggregations")?;
        let (_, hits) = parse_response(record, response.to_string().as_bytes())?;
        quote_result(&hits.data, quote, limit)
    };
    let may_have_hits = matches!(reading.data, Data::Table(_)) && bytes.len() <= MAX_REPARSED_BYTES;
    match (excerpt, may_have_hits.then(quote_hits).flatten()) {
        (Some(mut table), Some(hits)) => {
            table.lines.push(if table.is_partial { "…" } else { "" }.to_owned());
            Some(Excerpt { lines: [table.lines, hits.lines].concat(), ..hits })
        }
        (table, hits) => table.or(hits),
    }
}

fn quote_result(data: &Data, quote: &Quote, limit: usize) -> Option<Excerpt> {
    Some(match data {
        Data::Lines { lines, .. } if !quote.lines.is_empty() => {
            let cited = lines.iter().filter(|line| quote.lines.contains(&line.index));
            quote_lines(cited, limit)
        }
        Data::Lines { lines, .. } => {
            let distance = |line: &Line| Some(line.at?.0.abs_diff(quote.at?.0));
            let nearest =
                lines.iter().enumerate().filter_map(|(i, line)| Some((distance(line)?, i)));
            let start = nearest.min().map_or(0, |(_, index)| index.saturating_sub(limit / 2));
            let start = start.min(lines.len().saturating_sub(limit));
            quote_lines(lines.iter().skip(start), limit)
        }
        // A header alone says nothing.
        Data::Table(table) if limit > 1 => quote_table(table, limit),
        Data::Names { names } => Excerpt::new(names.iter().cloned(), limit),
        Data::Text { text } => Excerpt::new(text.lines().map(str::to_owned), limit),
        Data::Nothing | Data::Series { .. } | Data::Table(_) | Data::Total(_) => return None,
    })
}

/// A field that is the same in all the lines appears only in the first.
fn quote_lines<'a>(lines: impl Iterator<Item = &'a Line>, limit: usize) -> Excerpt {
    let lines: Vec<&Line> = lines.take(limit + 1).collect();
    let fields = lines.iter().map(|line| line.fields.iter().collect::<BTreeSet<_>>());
    let shared = fields.reduce(|shared, fields| &shared & &fields).unwrap_or_default();
    let format = |(index, line): (usize, &Line)| {
        format_line(line, line.fields.iter().filter(|field| index == 0 || !shared.contains(*field)))
    };
    Excerpt::new(lines.iter().copied().enumerate().map(format), limit)
}

fn format_line<'a>(line: &Line, fields: impl Iterator<Item = &'a (String, String)>) -> String {
    let time = line.at.map(|at| format!("{} ", at.clock())).unwrap_or_default();
    // Text about a whole result is no row.
    let number = if line.index == 0 { String::new() } else { format!("{}: ", line.index) };
    let mut text = format!("{number}{time}{}", line.message);
    let is_time =
        |value: &str| line.at.is_some() && parse_timestamp(value, Micros(0)).ok() == line.at;
    for (name, value) in fields {
        if !line.message.contains(value) && !is_time(value) && !is_shipper_metadata(name) {
            text.push_str(&format!(" {name}={value}"));
        }
    }
    text.replace('\n', " ")
}

/// The first rows in aligned columns or, if those are too wide, as lists of their values.
fn quote_table(table: &Table, limit: usize) -> Excerpt {
    let header: Vec<String> =
        table.columns.iter().map(|column| name_column(&column.name)).collect();
    let format_row = |row: &Vec<Cell>| row.iter().map(format_cell).collect();
    let rows: Vec<Vec<String>> = table.rows.iter().take(limit + 1).map(format_row).collect();
    let all = || std::iter::once(&header).chain(&rows);
    let width = |index: usize| {
        all().filter_map(|row| row.get(index)).map(|cell: &String| cell.chars().count()).max()
    };
    let widths: Vec<usize> = (0..header.len()).filter_map(width).collect();
    if widths.iter().map(|width| width + 2).sum::<usize>() > MAX_TABLE_CHARS {
        let list = |row: &Vec<String>| {
            let cells = header.iter().zip(row).filter(|(_, cell)| !cell.is_empty());
            cells.map(|(name, cell)| format!("{name}: {cell}")).collect::<Vec<_>>().join(", ")
        };
        return Excerpt::new(rows.iter().map(list), limit);
    }
    let align = |row: &Vec<String>| {
        let padded = row.iter().zip(&widths).map(|(cell, &width)| format!("{cell:width$}"));
        padded.collect::<Vec<_>>().join("  ").trim_end().to_owned()
    };
    Excerpt::new(all().map(align), limit + 1)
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
    fn quoted_lines_omit_shipper_metadata_and_repeated_fields() {
        let line = |index: u32, tenant: &str| {
            let fields = [("level", "warn"), ("log.file.path", "app.log"), ("tenant", tenant)];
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
            quote_lines(lines.iter(), 3).into_text(),
            "1: slow level=warn tenant=acme\n2: slow tenant=acme\n3: slow tenant=zeta"
        );
    }
}
