//! Decides whether the first row of a table names its columns.
//!
//! A header has a rule below it, has usual names, or differs in kind from the rows below. For example,
//! `queue,depth` above `mail,3` is a header, because a word stands above numbers. `payments,down`
//! above `orders,up` is data. Nothing shows what `apple,red` above `lime,green` is.

use super::{Format, Row, list_rows};

/// A longer name, or one of more words, is a sentence or a value.
pub(crate) const MAX_NAME_BYTES: usize = 100;
const MAX_NAME_WORDS: usize = 3;
/// This many rows show what kind of values a column holds.
const SAMPLE_ROWS: usize = 50;
/// One usual name may be a value, or the first key in a list of keys and values.
const MIN_USUAL_NAMES: usize = 2;
/// A short commit hash has this many digits.
const MIN_HASH_BYTES: usize = 7;
const USUAL_NAMES: &str = "action age at author category cluster code column component container \
    count database date description duration endpoint env environment event field health host \
    hostname id image index instance job key kind label level message method metric msg name \
    namespace node owner path phase pod query reason region result role route schema service \
    severity size source state status summary table team text time timestamp title topic type url \
    user value version zone";
/// A row may hold one of these words where the other rows hold a number or another state.
const STATES: &str = "active crashed critical dead degraded disabled down enabled error fail failed \
    failing healthy inactive latest missing n/a na nan never nil none null offline ok online pending \
    refused running stopped timeout unavailable unhealthy unknown unlimited unreachable up";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FirstRow {
    Names,
    Unclear,
    Data,
}

impl FirstRow {
    /// `text` starts with the row in question.
    pub fn judge(text: &str, format: &Format) -> Self {
        let mut rows = list_rows(text, format).take(SAMPLE_ROWS).peekable();
        let Some(first) = rows.next() else { return Self::Unclear };
        let usual_names = first.cells.iter().filter(|cell| is_usual_name(cell)).count();
        if rows.peek().is_some_and(Row::is_rule) {
            return Self::Names;
        }
        let is_even = |row: &Row| row.cells.len() >= first.extent() && row.cells != first.cells;
        let rows: Vec<Row> = rows.filter(is_even).collect();
        let tops = first.cells.iter().enumerate().filter(|(_, top)| !top.is_empty());
        let count = |test: fn(&Column<'_>) -> bool| {
            let columns = tops.clone().map(|(index, top)| Column { top, index, rows: &rows });
            columns.filter(|column| test(column)).count()
        };
        let width = first.count_filled();
        let alike = count(|column| column.has_value_like_top());
        let stands_out = count(|column| column.has_word_above_figures()) > 0
            || 2 * count(|column| column.has_top_in_other_case()) > width;
        if usual_names >= MIN_USUAL_NAMES.min(width) + alike || stands_out && alike == 0 {
            Self::Names
        } else if alike > 0 && usual_names == 0 && !stands_out {
            Self::Data
        } else {
            Self::Unclear
        }
    }
}

struct Column<'a> {
    /// The cell in the first row.
    top: &'a str,
    index: usize,
    rows: &'a [Row],
}

impl Column<'_> {
    fn list_values(&self) -> impl Iterator<Item = &str> {
        let cells = self.rows.iter().filter_map(|row| row.cells.get(self.index));
        cells.filter(|cell| cell.contains(char::is_alphanumeric))
    }

    /// `web-1` is like `web-2`, and `down` is like `up`.
    fn has_value_like_top(&self) -> bool {
        let stem = self.top.trim_end_matches(char::is_numeric);
        let has_stem = |value: &str| value.trim_end_matches(char::is_numeric) == stem;
        !is_figure(self.top) && self.list_values().any(has_stem)
            || is_state(self.top) && self.list_values().any(is_state)
    }

    fn has_word_above_figures(&self) -> bool {
        self.top.contains(char::is_alphabetic)
            && !is_figure(self.top)
            && !is_state(self.top)
            && self.list_values().any(is_figure)
            && self.list_values().all(|value| is_figure(value) || is_state(value))
    }

    fn has_top_in_other_case(&self) -> bool {
        let is_lower = |value: &str| {
            !value.starts_with(char::is_uppercase)
                || is_in_capitals(self.top) && !is_in_capitals(value)
        };
        self.top.starts_with(char::is_uppercase) && self.list_values().all(is_lower)
    }
}

/// Whether the text has the form of a column's name.
pub(crate) fn is_name(text: &str) -> bool {
    text.starts_with(|first: char| first.is_alphabetic() || "_@%".contains(first))
        && text.len() <= MAX_NAME_BYTES
        && text.split_whitespace().count() <= MAX_NAME_WORDS
        && !text.contains([':', '=', '"', '{'])
}

/// A unit may follow, as in `CPU(cores)`.
pub(super) fn is_in_capitals(name: &str) -> bool {
    !name.chars().take_while(|letter| *letter != '(').any(char::is_lowercase)
}

/// The last word decides, as in `table_name`.
fn is_usual_name(text: &str) -> bool {
    is_name(text) && is_among(text.rsplit(['_', ' ', '@']).next().unwrap_or(text), USUAL_NAMES)
}

/// The last word decides, as in `connection refused`.
fn is_state(text: &str) -> bool {
    is_among(text.rsplit(' ').next().unwrap_or(text).trim_matches(['<', '>']), STATES)
}

/// Whether `key` is one of the space-separated names. Case, `_` and `-` are ignored.
pub(crate) fn is_among(key: &str, names: &str) -> bool {
    let letters =
        key.bytes().filter(|byte| !b"_-".contains(byte)).map(|byte| byte.to_ascii_lowercase());
    names.split(' ').any(|name| letters.clone().eq(name.bytes()))
}

/// Whether the text is a number, a time, an address or a hash. A name such as `p99` is none.
fn is_figure(text: &str) -> bool {
    let text = text.trim_start_matches(|letter: char| !letter.is_alphanumeric());
    let is_hash = text.len() >= MIN_HASH_BYTES && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    let is_written_date = text.contains(' ')
        && text.matches(char::is_numeric).count() > text.matches(char::is_alphabetic).count();
    text.starts_with(char::is_numeric) || is_hash || is_written_date
}
