//! Turns the rows of a log that was saved as CSV into JSON records, so that both are read alike.

use super::MESSAGE_FIELD;
use super::indented::{Assembled, MAX_RECORD_BYTES};
use crate::logs::level::Level;
use csv::{Position, Reader, ReaderBuilder, StringRecord};
use evidence::formats::text_table::{Format, Row, list_rows};
use evidence::logs::entries::LogTimeParser;
use serde_json::{Map, Value};
use std::io::{Cursor, SeekFrom};

/// A title and some notes may precede the header.
const MAX_LINES_ABOVE_HEADER: usize = 20;
/// Each record repeats the names, so this bounds the work for a row.
const MAX_HEADER_BYTES: usize = 4 * 1024;
/// A few rows are tried, because the first may lack its message or hold units.
const TRIED_ROWS: usize = 3;
const SEPARATORS: [u8; 3] = *b",;\t";
/// What exports call the message, although JSON logs do not.
const MESSAGE_COLUMNS: [&str; 3] = ["content", "text", "_raw"];

/// The header of a table that has a column of times and one of messages.
#[derive(Clone, Debug)]
pub(super) struct Columns {
    header: String,
    separator: u8,
    names: Vec<String>,
}

impl Columns {
    pub fn find(text: &str, parser: LogTimeParser) -> Option<Self> {
        let mut rest = text;
        for line in text.split_inclusive('\n').take(MAX_LINES_ABOVE_HEADER) {
            // A table below an entry is data that the entry quotes.
            let is_entry = parser.parse(line).is_some() && Level::find(line).is_some();
            if is_entry || line.starts_with('{') || line.len() > MAX_HEADER_BYTES {
                return None;
            }
            let mut separators = SEPARATORS.iter().filter(|byte| line.as_bytes().contains(byte));
            if let Some(columns) = separators.find_map(|byte| Self::parse(rest, *byte, parser)) {
                return Some(columns);
            }
            rest = rest.get(line.len()..)?;
        }
        None
    }

    fn parse(table: &str, separator: u8, parser: LogTimeParser) -> Option<Self> {
        let mut rows = list_rows(table, &Format::Delimited(separator));
        let mut names: Vec<String> = rows.next()?.cells.iter().map(str::to_owned).collect();
        let is_message = |name: &str| MESSAGE_COLUMNS.contains(&name.to_lowercase().as_str());
        if !names.iter().any(|name| name.eq_ignore_ascii_case(MESSAGE_FIELD))
            && let Some(name) = names.iter_mut().find(|name| is_message(name))
        {
            MESSAGE_FIELD.clone_into(name);
        }
        let columns = Self { header: table.lines().next()?.trim().to_owned(), separator, names };
        let is_log = rows.filter(Row::has_content).take(TRIED_ROWS).any(|row| {
            let object = columns.to_json(&row.cells);
            parser.parse_json(&object).iter().any(|record| !record.message().is_empty())
        });
        is_log.then_some(columns)
    }

    /// Surplus cells stay in the last column, whose separators were not quoted.
    fn to_json(&self, cells: &StringRecord) -> String {
        let mut values: Vec<&str> = cells.iter().collect();
        let last_column = self.names.len().min(values.len()).saturating_sub(1);
        let separator = char::from(self.separator);
        let last = values.split_off(last_column).join(&separator.to_string());
        values.push(last.trim_end_matches(separator));
        let fields = self.names.iter().cloned().zip(values.iter().map(|value| value.trim().into()));
        Value::Object(fields.collect::<Map<_, _>>()).to_string()
    }
}

/// Collects the lines of each row, whose quoted cells may contain line breaks.
pub(super) struct RowAssembler {
    columns: Columns,
    /// One parser serves all rows, because building it takes longer than reading one.
    parser: Reader<Cursor<String>>,
    has_seen_header: bool,
    open: Option<Assembled>,
}

impl RowAssembler {
    pub fn new(columns: Columns) -> Self {
        let mut builder = ReaderBuilder::new();
        builder.delimiter(columns.separator).has_headers(false).flexible(true);
        let parser = builder.from_reader(Cursor::default());
        Self { columns, parser, has_seen_header: false, open: None }
    }

    /// Returns the record that `line` completes, or the reason why the line belongs to none.
    pub fn read(&mut self, number: u32, line: &str) -> Result<Option<Assembled>, &'static str> {
        let is_continuation = self.open.is_some();
        if !is_continuation && line.trim() == self.columns.header {
            self.has_seen_header = true;
            return Ok(None);
        }
        if !self.has_seen_header {
            return Err("above the header");
        }
        let mut row = self.open.take().unwrap_or(Assembled { number, text: String::new() });
        row.text.extend([line, "\n"]);
        if self.ends_in_quotes(line, is_continuation) && row.text.len() <= MAX_RECORD_BYTES {
            self.open = Some(row);
            return Ok(None);
        }
        let cells = self.split(row.text).map_err(|_| "not valid CSV")?;
        let has_values = !cells.as_slice().trim().is_empty();
        Ok(has_values.then(|| Assembled { number: row.number, text: self.columns.to_json(&cells) }))
    }

    /// The row in which the file was cut off.
    pub fn finish(self) -> Option<Assembled> {
        self.open
    }

    /// A quote opens only at the start of a cell, or as the second of a doubled pair.
    fn ends_in_quotes(&self, line: &str, mut is_quoted: bool) -> bool {
        let mut may_open = true;
        for byte in line.bytes() {
            let is_toggled = byte == b'"' && (is_quoted || may_open);
            is_quoted ^= is_toggled;
            may_open = is_toggled || byte == self.columns.separator;
        }
        is_quoted
    }

    fn split(&mut self, row: String) -> csv::Result<StringRecord> {
        *self.parser.get_mut() = Cursor::new(row);
        self.parser.seek_raw(SeekFrom::Start(0), Position::new())?;
        let mut cells = StringRecord::new();
        self.parser.read_record(&mut cells)?;
        Ok(cells)
    }
}
