//! The values of one column, and what they turn out to be.
//!
//! Values are kept as text until all are known. Placeholders such as `n/a` are then set aside. The
//! column holds times if all other values are times, numbers if nine in ten are numbers, and else text.
//!
//! For example, `12`, `n/a` and `7` make a column of integers with one `NULL`. With `007` in place of
//! `7`, only half of the values are numbers, so it is text.

use super::{table, times};
use evidence::display::format_count;
use evidence::reading::Remark;
use evidence::telemetry::{is_identifier, is_process_id};
use rusqlite::types::ValueRef;
use service_types::calculations::ColumnType;
use std::collections::HashSet;
use std::ops::Range;

/// A column is numeric if at least this percentage of its values are numbers.
const MIN_NUMERIC_PERCENT: usize = 90;
/// From this size, a column reserves all the memory that it may need.
const LONG_TEXT_BYTES: usize = 4 * 1024 * 1024;
/// A table stops growing one value after its limit.
const RESERVED_BYTES: usize = table::MAX_BYTES + LONG_TEXT_BYTES;
/// From 2001 to 2039.
const RECENT_UNIX_SECS: Range<f64> = 1e9..2.2e9;
/// How logs and exports write a missing number.
const NO_NUMBER: [&str; 7] = ["", "-", "null", "NULL", "NaN", "N/A", "None"];
/// Other words for a missing or failed value, in lower case. A result says that it skipped them.
const PLACEHOLDERS: &[&str] = &[
    "--",
    "–",
    "—",
    "?",
    "n/a",
    "na",
    "n.a.",
    "n/d",
    "k.a.",
    "nan",
    "nil",
    "none",
    "null",
    "no data",
    "no value",
    "missing",
    "unknown",
    "undefined",
    "(empty)",
    "(null)",
    "(blank)",
    "<nil>",
    "<none>",
    "<unknown>",
    "\\n",
    "#n/a",
    "#nv",
    "#n/d",
    "inf",
    "+inf",
    "-inf",
    "infinity",
    "-infinity",
    "∞",
    "-∞",
];

#[derive(Debug)]
pub(super) struct Column {
    pub name: String,
    pub kind: ColumnType,
    /// The number of values in a numeric column that are not numbers.
    pub odd_values: usize,
    /// Empty if there is none, or if the name states it.
    pub unit: &'static str,
    /// For results that use the column. Each continues "the column x".
    pub remarks: Vec<Remark>,
    /// All values, one after the other.
    text: String,
    cells: Vec<StoredCell>,
}

/// A value starts where the one before it ends.
#[derive(Clone, Copy, Debug)]
struct StoredCell {
    row: u32,
    /// In the column's text.
    end: u32,
}

impl StoredCell {
    fn new(row: usize, end: usize) -> Self {
        Self { row: narrow(row), end: narrow(end) }
    }
}

impl Column {
    pub fn new(name: String) -> Self {
        Self {
            name,
            kind: ColumnType::Text,
            odd_values: 0,
            unit: "",
            remarks: Vec::new(),
            text: String::new(),
            cells: Vec::new(),
        }
    }

    /// Joins the value with a comma to one that the row already has.
    pub fn push(&mut self, row: usize, value: &str) {
        if self.remove(row) {
            self.text.push(',');
        }
        // Untouched pages cost no memory, whereas the copies of a growing string do.
        if self.text.len() > LONG_TEXT_BYTES {
            self.text.reserve_exact(RESERVED_BYTES.saturating_sub(self.text.len()));
        }
        self.text.push_str(value);
        self.cells.push(StoredCell::new(row, self.text.len()));
    }

    /// Removes the last value if it is in this row. Its text becomes the start of the next one.
    pub fn remove(&mut self, row: usize) -> bool {
        self.cells.pop_if(|last| last.row as usize == row).is_some()
    }

    pub fn size_bytes(&self) -> usize {
        self.text.len() + size_of_val(self.cells.as_slice())
    }

    /// Each value with its row.
    pub fn values(&self) -> impl Iterator<Item = (usize, &str)> + Clone {
        self.cells.iter().scan(0, |start, &StoredCell { row, end }| {
            let end = end as usize;
            Some((row as usize, self.text.get(std::mem::replace(start, end)..end)?))
        })
    }

    /// `None` if there are more than `limit`.
    pub fn list_distinct(&self, limit: usize) -> Option<HashSet<&str>> {
        let mut distinct = HashSet::new();
        for (_, text) in self.values() {
            if distinct.insert(text) && distinct.len() > limit {
                return None;
            }
        }
        Some(distinct)
    }

    pub fn is_numeric(&self) -> bool {
        matches!(self.kind, ColumnType::Integer | ColumnType::Real)
    }

    /// Whether values that look like numbers or dates are IDs, versions or lists of brokers.
    pub(crate) fn holds_names(&self) -> bool {
        let last = list_words(&self.name).pop().unwrap_or_default();
        is_identifier(&self.name) && last != "offset"
            || matches!(last.as_str(), "id" | "ids" | "version" | "replicas" | "isr")
    }

    /// Whether the numbers name something, so that their statistics mean nothing.
    pub(crate) fn is_numbering(&self) -> bool {
        const ENDINGS: &str = "broker code epoch generation gid id index key leader level line \
            lineno month no node nr number partition pid port ppid priority revision seq severity \
            shard status thread tid uid v version year zip";
        let mut words = list_words(&self.name);
        let last = words.pop().unwrap_or_default();
        let is_ratio = words.iter().any(|word| word == "per");
        is_identifier(&self.name)
            || is_process_id(&self.name)
            || !is_ratio && ENDINGS.split(' ').any(|ending| ending == last)
            || ["spanid", "traceid", "userid", "requestid", "statuscode"].contains(&last.as_str())
    }

    /// Whether the numbers are too likely to be times to serve as an example or a measure. Seconds
    /// since 1970 could be a size too, so those also need a fitting name.
    pub(crate) fn may_hold_unix_times(&self) -> bool {
        const WORDS: &str =
            "at created date datetime end epoch start t time timestamp ts unix updated";
        let is_named =
            list_words(&self.name).iter().any(|own| WORDS.split(' ').any(|word| word == own));
        let scales: &[f64] = if is_named { &[1.0, 1e3, 1e6, 1e9] } else { &[1e3, 1e6, 1e9] };
        let numbers = || {
            self.values()
                .filter_map(|(_, text)| text.parse::<f64>().ok())
                .filter(|number| *number > 0.0)
        };
        let is_in_scale =
            |scale: &f64| numbers().all(|number| RECENT_UNIX_SECS.contains(&(number / scale)));
        numbers().next().is_some() && scales.iter().any(is_in_scale)
    }

    /// Replaces every value but the placeholders. Changes nothing if `convert` fails for one.
    pub fn rewrite(&mut self, mut convert: impl FnMut(&str) -> Option<String>) -> bool {
        let mut text = String::new();
        let mut cells = Vec::with_capacity(self.cells.len());
        for (row, value) in self.values() {
            if is_placeholder(value) {
                text.push_str(value);
            } else {
                let Some(value) = convert(value) else { return false };
                text.push_str(&value);
            }
            cells.push(StoredCell::new(row, text.len()));
        }
        self.text = text;
        self.cells = cells;
        true
    }

    /// Decides the type, and notes the values that do not have it.
    pub fn finish(&mut self) {
        (self.kind, self.odd_values) = self.infer_type();
        if self.odd_values > 0 {
            let values = format_count(self.odd_values, "text value");
            self.remarks.push(Remark::warning(format!(
                "is numeric but has {values}, which sum() and avg() count as 0, and which compare \
                 above every number"
            )));
        }
        let is_unusual =
            |(_, text): &(usize, &str)| is_placeholder(text) && !NO_NUMBER.contains(text);
        let skipped = if self.kind == ColumnType::Text {
            0
        } else {
            self.values().filter(is_unusual).count()
        };
        if skipped > 0 {
            let values = format_count(skipped, "placeholder");
            self.remarks.push(Remark::warning(format!("has {values}, read as NULL")));
        }
    }

    pub fn to_value<'a>(&self, text: &'a str) -> ValueRef<'a> {
        let as_text = ValueRef::Text(text.as_bytes());
        match self.kind {
            ColumnType::Text => as_text,
            _ if is_placeholder(text) => ValueRef::Null,
            ColumnType::Time => as_text,
            ColumnType::Integer | ColumnType::Real => (text.parse().map(ValueRef::Integer))
                .or_else(|_| text.parse().map(ValueRef::Real))
                .unwrap_or(as_text),
        }
    }

    /// Also returns how many values of a numeric column are not numbers.
    fn infer_type(&self) -> (ColumnType, usize) {
        let mut values = self.values().map(|(_, text)| text).filter(|text| !is_placeholder(text));
        let count = values.clone().count();
        let is_number = |text: &&str| match self.kind {
            ColumnType::Text => looks_numeric(text),
            _ => text.parse::<f64>().is_ok(),
        };
        let mut numbers = values.clone().filter(is_number);
        let odd_values = count - numbers.clone().count();
        // As a number, version 1.10 would equal 1.1.
        let is_version = self.name.to_lowercase().ends_with("version");
        let is_numeric = !is_version && is_mostly(count - odd_values, count);
        let is_whole = numbers.all(|text| text.parse::<i64>().is_ok());
        let is_time = values.all(times::is_time);
        match self.kind {
            kind if count == 0 => (kind, 0),
            _ if is_time => (ColumnType::Time, 0),
            _ if !is_numeric => (ColumnType::Text, 0),
            ColumnType::Text | ColumnType::Integer if is_whole => (ColumnType::Integer, odd_values),
            _ => (ColumnType::Real, odd_values),
        }
    }
}

/// The limits keep rows and offsets far below `u32::MAX`.
fn narrow(position: usize) -> u32 {
    u32::try_from(position).unwrap_or(u32::MAX)
}

/// The words of a name such as `orderID` or `Status Code`, in lower case.
fn list_words(name: &str) -> Vec<String> {
    let mut spaced = String::new();
    let mut follows_lowercase = false;
    for letter in name.chars() {
        if follows_lowercase && letter.is_uppercase() {
            spaced.push(' ');
        }
        spaced.extend(letter.to_lowercase());
        follows_lowercase = letter.is_lowercase();
    }
    let words = spaced.split(|letter: char| !letter.is_alphabetic());
    words.filter(|word| !word.is_empty()).map(str::to_owned).collect()
}

/// Whether enough of a column's values are numbers to make it numeric.
pub(super) fn is_mostly(numbers: usize, values: usize) -> bool {
    100 * numbers >= MIN_NUMERIC_PERCENT * values
}

/// Whether the text stands for a value that is missing, such as `n/a` or `#DIV/0!`.
pub(super) fn is_placeholder(text: &str) -> bool {
    const MAX_BYTES: usize = 12;
    if text.len() > MAX_BYTES || text.ends_with(|last: char| last.is_ascii_digit()) {
        return false;
    }
    let is_error = text.starts_with('#') && text.ends_with(['!', '?', '#']);
    let is_listed = || PLACEHOLDERS.iter().any(|known| known.eq_ignore_ascii_case(text));
    NO_NUMBER.contains(&text) || is_error || !text.ends_with("Inf") && is_listed()
}

/// Whether text of unknown type is a number, and not an ID such as `007` or `12e456`.
pub(super) fn looks_numeric(text: &str) -> bool {
    let digits = text.strip_prefix(['-', '+']).unwrap_or(text);
    if digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return text.parse::<i64>().is_ok() && (digits == "0" || !digits.starts_with('0'));
    }
    (digits == "Inf" || digits.contains(['.', '-', '+'])) && text.parse::<f64>().is_ok()
}
