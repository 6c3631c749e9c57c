//! Indexes the numbers in files, log messages and queries.
//!
//! A number after `name=` or `name:` goes into the column of that name, and any other into one
//! without a name. IDs, status codes and timestamps are left out. So
//! `node 3 sent 48 requests wait_ms=12 pid=977` adds 48 without a name, and 12 ms under `wait_ms`.

use super::builder::{Builder, Field};
use super::{Index, Kind, NameId, Value, join};
use crate::calculation::Sheet;
use crate::checked_numbers::subject::Subject;
use claims::place::Place;
use claims::tokens::{Quantity, Token, tokenize};
use claims::unit::Unit;
use file_readers::files::report::{FileAnalysis, SectionContent};
use file_readers::files::spans::read_traces;
use file_readers::files::spans::rows::list_span_times;
use file_readers::input::{Input, Line, Options};
use ledger::id::EvidenceId;
use std::io::{self, Read};

/// The seconds since 1970 of the years 2001 to 2033.
const UNIX_TIMES: std::ops::Range<f64> = 1e9..2e9;

impl Index {
    /// Indexes a file's lines, and the summary and tables of its `analysis`.
    ///
    /// # Errors
    /// Fails only if `source` does.
    pub fn of_file(
        evidence: EvidenceId,
        analysis: &FileAnalysis,
        source: &mut dyn Read,
        options: &Options,
    ) -> io::Result<Self> {
        let mut builder = Builder::new();
        let mut input = Input::open(source, options)?;
        builder.add_size("lines", analysis.input.lines);
        if analysis.input.is_binary() {
            return Ok(builder.finish(evidence, ""));
        }
        if let Some(sheet) = Sheet::read(evidence, analysis, &mut input)? {
            builder.add_rows("", &sheet.list_columns(), sheet.list_rows());
            return Ok(builder.finish(evidence, ""));
        }
        builder.add_analysis(analysis);
        if analysis.reader.name == service_types::traces::NAME {
            let traces = read_traces(&mut input)?;
            let (columns, rows) = list_span_times(&traces);
            builder.add_rows("Spans", &columns, rows);
            return Ok(builder.finish(evidence, ""));
        }
        builder.add_file_lines(&mut input)?;
        Ok(builder.finish(evidence, ""))
    }
}

impl Builder {
    /// Reads until the file ends or the index is full.
    fn add_file_lines(&mut self, input: &mut Input<'_>) -> io::Result<()> {
        let mut listed_number = None;
        let mut header: Vec<String> = Vec::new();
        while !self.is_full() {
            let add_line = |line: &Line<'_>| {
                let text = strip_line_number(line.text, &mut listed_number);
                let at = line.parse_time();
                if let Some(at) = at {
                    self.cover(at);
                }
                let place = Value { at, line: line.number, ..Value::default() };
                if is_header(text) {
                    header = split_cells(text).map(str::to_owned).collect();
                } else if !header.is_empty() && split_cells(text).count() == header.len() {
                    self.add_aligned_row(&header, text, place);
                } else {
                    self.add_text(text, place);
                }
                Ok(())
            };
            if !input.read_chunk(add_line)? {
                break;
            }
        }
        Ok(())
    }

    /// Adds a row of a table that is aligned with spaces. The cells that are no numbers name it.
    fn add_aligned_row(&mut self, header: &[String], text: &str, place: Value) {
        let keys = split_cells(text).filter(|cell| !cell.starts_with(char::is_numeric));
        let place = Value { row: self.names.add(&join(keys)), ..place };
        for (name, cell) in header.iter().zip(split_cells(text)) {
            let field = self.add_field(name);
            match field.zip(list_quantities(cell).next().filter(|first| first.start == 0)) {
                Some((field, quantity)) => {
                    self.add_quantity(Kind::Cells, field, &read_under(name, quantity), place);
                    self.add_text(cell.get(quantity.end..).unwrap_or_default(), place);
                }
                None => self.add_value(Kind::Cells, field, cell, place),
            }
        }
    }

    /// Adds the summary, tables and charts that the file's reader made.
    fn add_analysis(&mut self, analysis: &FileAnalysis) {
        if analysis.is_recognized() {
            let row = self.names.add("Summary");
            self.add_text(&analysis.summary, Value { row, ..Value::default() });
        }
        for section in analysis.build_sections() {
            match section.content {
                SectionContent::Table(table) => self.add_table(&section.title, &table),
                SectionContent::Chart(histogram) => {
                    let Some(field) = self.add_field(&section.title) else { continue };
                    for (at, value) in histogram.buckets() {
                        let at = if histogram.is_uptime() { None } else { Some(at) };
                        self.add(Kind::Samples, field, Value { value, at, ..Value::default() });
                    }
                }
            }
        }
    }

    /// Adds each measurement in `text` with the time and line of `place`. Unless `place` has a
    /// row, the words of the text describe them.
    pub(super) fn add_text(&mut self, text: &str, mut place: Value) {
        for quantity in list_quantities(text) {
            let name = find_name(text, &quantity);
            if place.at.is_none() && self.echoes.contains(name, &quantity) {
                continue;
            }
            let field = match name {
                Some(name) => self.add_field(name),
                None if is_name_or_syntax(text, &quantity) => None,
                None => Some(Field::UNNAMED),
            };
            let Some(field) = field else { continue };
            if place.row == NameId::EMPTY {
                place.row = self.names.add_line(text, Subject::find_labels(text));
            }
            self.add_quantity(
                Kind::Text,
                field,
                &read_under(name.unwrap_or_default(), quantity),
                place,
            );
        }
    }

    /// Adds the value of a field or cell, which is a number with or without a unit, or any text.
    pub(super) fn add_value(&mut self, kind: Kind, field: Option<Field>, text: &str, place: Value) {
        let text = text.trim();
        let is_whole_text = |quantity: &Quantity| quantity.start == 0 && quantity.end == text.len();
        let whole = list_quantities(text).next().filter(is_whole_text);
        match (whole, field) {
            (Some(quantity), Some(field)) => self.add_quantity(kind, field, &quantity, place),
            (Some(_), None) => {}
            (None, _) => self.add_text(text, place),
        }
    }

    fn add_quantity(&mut self, kind: Kind, field: Field, quantity: &Quantity, place: Value) {
        let unit = if quantity.unit == Unit::PLAIN { field.unit } else { quantity.unit };
        let value = if quantity.is_negative { -quantity.magnitude } else { quantity.magnitude };
        if unit != Unit::PLAIN || !is_unix_time(value) {
            self.add(kind, Field { unit, ..field }, Value { value, ..place });
        }
    }

    /// Adds each count of a headline such as `2 files changed, 5 added` under the words after it.
    pub(super) fn add_counts(&mut self, headline: &str) {
        for part in headline.split(", ") {
            if let Some(count) = list_quantities(part).next().filter(|count| count.start == 0) {
                let name = part.get(count.end..).unwrap_or_default().trim();
                self.add_fact(Kind::Total, name, Unit::COUNT, count.magnitude);
            }
        }
    }

    /// Adds the thresholds and ranges in a query, but not its limits on the size of the result.
    pub(super) fn add_parameters(&mut self, query: &str) {
        for quantity in list_quantities(query) {
            if !find_name(query, &quantity).is_some_and(|name| name.ends_with("size")) {
                self.add_fact(Kind::Parameter, "The query", quantity.unit, quantity.magnitude);
            }
        }
    }
}

fn split_cells(line: &str) -> impl Iterator<Item = &str> {
    line.split("  ").map(str::trim).filter(|cell| !cell.is_empty())
}

/// Whether it has several names in capitals, as `kubectl` and `docker` print them.
fn is_header(line: &str) -> bool {
    let is_name = |cell: &str| {
        cell.bytes().take(2).all(|byte| byte.is_ascii_uppercase())
            && !cell.contains(char::is_numeric)
    };
    is_name(line.trim_start()) && split_cells(line).all(is_name) && split_cells(line).count() > 1
}

/// Under the name `cpu`, `340m` are thousandths of a core instead of minutes.
fn read_under(name: &str, quantity: Quantity) -> Quantity {
    let is_cpu =
        quantity.unit.symbol == " min" && Unit::of_name(&format!("{name} m")) == Unit::MILLICORE;
    if is_cpu { Quantity { unit: Unit::MILLICORE, ..quantity } } else { quantity }
}

/// Whether a number is probably a timestamp in milliseconds or finer. One in seconds could as well
/// be a size or an offset, so it is kept.
pub(super) fn is_unix_time(value: f64) -> bool {
    [1e3, 1e6, 1e9].iter().any(|scale| UNIX_TIMES.contains(&(value / scale)))
}

/// Whether a number without a unit identifies something, as in `node 3` and `sshd[412]:`.
fn is_name_or_syntax(text: &str, quantity: &Quantity) -> bool {
    let place = Place::of(text, quantity);
    place.is_bare() && (place.is_name() || place.is_log_syntax())
}

pub(super) fn list_quantities(text: &str) -> impl Iterator<Item = Quantity> {
    tokenize(text).filter_map(|token| match token {
        Token::Quantity(quantity) => Some(quantity),
        Token::Clock(_) => None,
    })
}

/// The name in `name=5`, `name: 5` or `"name": "5"`, also inside a JSON string.
fn find_name<'a>(text: &'a str, quantity: &Quantity) -> Option<&'a str> {
    let padding = [' ', '"', '\'', '\\'];
    let before = text.get(..quantity.start)?.trim_end_matches(padding);
    let before = before.strip_suffix(['=', ':'])?.trim_end_matches(padding);
    let is_in_name = |byte: &u8| byte.is_ascii_alphanumeric() || b"_.-".contains(byte);
    let length = before.bytes().rev().take_while(is_in_name).count();
    before.get(before.len() - length..).filter(|name| name.starts_with(char::is_alphabetic))
}

/// Removes the number that a listing puts before each line. `previous` is that of the line before.
fn strip_line_number<'a>(line: &'a str, previous: &mut Option<u32>) -> &'a str {
    let start = line.trim_start();
    let (first, rest) = start.split_once(char::is_whitespace).unwrap_or((start, ""));
    let expected = previous.map_or(Some(1), |number| number.checked_add(1));
    let is_aligned = previous.is_some() || start.len() < line.len() || line.starts_with("1\t");
    *previous = first.parse().ok();
    if is_aligned && expected.is_some() && *previous == expected { rest } else { line }
}
