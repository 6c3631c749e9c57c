//! Accepts the column names of release 0.4.0, which read some replies and files differently.
//!
//! Nothing here applies until SQLite reports an unknown column, so SQL that works keeps its result.
//! The evidence is then read again in the old way, and the old columns that the SQL names are added
//! to its table as aliases. If the old rows are not today's rows, the old table is used instead.
//!
//! SQLite cannot hide a column of an ordinary table. The aliases therefore stand between two empty
//! marker columns, which only `*` selects. The markers, and what lies between them, are removed from
//! the result.

use super::CalculationError;
use super::column::Column;
use super::sql::Sql;
use super::table::{InputTable, LINE};
use std::collections::{HashMap, HashSet};

/// The name of a marker starts with this. The names of other columns have no control characters.
const MARKER: char = '\u{1}';
/// The objects whose members are now plain labels, so that `labels.app` is `app`.
const LABEL_GROUPS: [&str; 4] = ["dimensions", "labels", "metric", "tags"];
const OLD_TABLE_WARNING: &str = "the SQL names a column that only release 0.4.0 had, so the \
    evidence was read as in that release. Its rows and their numbers can differ from those shown";

/// A column that SQL names, but SQLite did not find.
#[derive(Clone, Debug)]
pub struct UnknownColumn {
    name: String,
    /// Everything in the SQL that may name a column, in lower case.
    used_names: HashSet<String>,
}

impl UnknownColumn {
    /// Returns `None` if `sql` failed for another reason.
    pub fn find(error: &CalculationError, sql: &str) -> Option<Self> {
        let CalculationError::Sql(message) = error else { return None };
        let reported = parse_reported_name(message)?.to_lowercase();
        let sql = Sql::parse(sql);
        let mut used_names: HashSet<String> =
            sql.tokens.iter().map(|token| token.value.clone()).collect();
        used_names.retain(|name| !sql.find_column(name).is_empty());
        // The message joins the name of a table to that of a column, which may have dots too.
        let unqualified =
            reported.match_indices('.').filter_map(|(dot, _)| reported.get(dot + 1..));
        let mut candidates = std::iter::once(reported.as_str()).chain(unqualified);
        let name = candidates.find(|name| used_names.contains(*name))?.to_owned();
        Some(Self { name, used_names })
    }

    /// Returns the table to load in place of `current`, if only `legacy` has this column.
    pub fn restore(&self, current: InputTable, mut legacy: InputTable) -> Option<InputTable> {
        let is_lost = |column: &&Column| {
            self.used_names.contains(&column.name.to_lowercase())
                && current.find_column(&column.name).is_none()
        };
        let mut lost: Vec<&Column> = legacy.columns.iter().filter(is_lost).collect();
        if !lost.iter().any(|column| column.name.to_lowercase() == self.name) {
            return None;
        }
        // The parts of a `UNION` need their columns in the same order.
        lost.sort_by(|left, right| left.name.cmp(&right.name));
        let aliases: Option<Vec<Column>> = match match_rows(&current, &legacy) {
            Some(rows) => Some(lost.iter().map(|column| copy_rows(column, &rows)).collect()),
            None => lost.iter().map(|column| copy_label(&current, &column.name)).collect(),
        };
        if let Some(aliases) = aliases {
            return Some(add_aliases(current, aliases));
        }
        legacy.marks.warnings.push(OLD_TABLE_WARNING.to_owned());
        Some(legacy)
    }
}

/// Says for each of these columns whether it is shown, which markers and the aliases between them
/// are not.
pub(super) fn mark_visible<'a>(names: impl Iterator<Item = &'a str>) -> Vec<bool> {
    let mut is_inside = false;
    let is_visible = |name: &str| {
        let is_marker = name.starts_with(MARKER);
        is_inside ^= is_marker;
        !is_marker && !is_inside
    };
    names.map(is_visible).collect()
}

fn parse_reported_name(message: &str) -> Option<&str> {
    if let Some(rest) = message.strip_prefix("cannot join using column ") {
        return rest.strip_suffix(" - column not present in both tables");
    }
    let name = message.strip_prefix("no such column: ")?;
    let quoted = name.strip_prefix('"').and_then(|rest| rest.rsplit_once('"'));
    Some(quoted.map_or(name, |(inside, _)| inside))
}

/// Finds the row of `legacy` for each row of `current`. It must have the same line number, and the
/// same time or message.
fn match_rows(current: &InputTable, legacy: &InputTable) -> Option<Vec<usize>> {
    let by_line: HashMap<&str, usize> =
        legacy.get_column(LINE)?.values().map(|(row, line)| (line, row)).collect();
    let lines = current.get_column(LINE)?.values();
    let rows: Vec<usize> = lines.filter_map(|(_, line)| by_line.get(line).copied()).collect();
    let agrees = |name: &str| {
        current.get_column(name).zip(legacy.get_column(name)).is_some_and(|(own, old)| {
            let matched = copy_rows(old, &rows);
            own.values().count() == current.rows && own.values().eq(matched.values())
        })
    };
    (rows.len() == current.rows && (agrees("time") || agrees("message"))).then_some(rows)
}

fn copy_rows(source: &Column, source_rows: &[usize]) -> Column {
    let values: HashMap<usize, &str> = source.values().collect();
    let mut copy = Column::new(source.name.clone());
    copy.kind = source.kind;
    copy.remarks.clone_from(&source.remarks);
    for (row, source_row) in source_rows.iter().enumerate() {
        if let Some(value) = values.get(source_row) {
            copy.push(row, value);
        }
    }
    copy
}

/// Copies the label that `alias` stands for, such as `app` for `labels.app`.
fn copy_label(table: &InputTable, alias: &str) -> Option<Column> {
    let (_, label) = alias.split_once('.').filter(|(group, _)| LABEL_GROUPS.contains(group))?;
    let mut copy = table.get_field(label)?.clone();
    alias.clone_into(&mut copy.name);
    Some(copy)
}

fn add_aliases(mut table: InputTable, aliases: Vec<Column>) -> InputTable {
    // A `NATURAL JOIN` would compare markers of the same name.
    let [start, end] =
        ["start", "end"].map(|side| Column::new(format!("{MARKER}{side} {}", table.evidence)));
    table.columns.extend([start].into_iter().chain(aliases).chain([end]));
    table.measure_values();
    table
}
