//! Warns where SQL would treat text as a number or a time or would mix units, and carries units into
//! its result.
//!
//! For example, a column of `870 ms` and `3.2 s` that stayed text is a [`Lookalike`]. `max()` of it
//! would be `870 ms`, so the result gets a warning.
//!
//! A remark is stored in an event, which outlasts a redaction. So it quotes no values.

use super::column::{Column, is_placeholder};
use super::quantity::{Unit, looks_like_quantity};
use super::result::Rows;
use super::sql::{Kind, Sql, Token, Use};
use super::table::Marks;
use super::times;
use evidence::reading::{Remark, RemarkLevel};
use ledger::id::EvidenceId;
use service_types::calculations::ColumnType;
use std::collections::BTreeSet;

/// The first values of a column show what it looks like, without reading a million.
const SAMPLE_VALUES: usize = 1_000;
/// Any text column may hold a few numbers. From this percentage, sorting it is suspect.
const MIN_LOOKALIKE_PERCENT: usize = 10;
/// From this percentage, it was probably meant to be numeric, and any use is suspect.
const MIN_LIKELY_PERCENT: usize = 50;
/// The result of these has the unit of their argument.
const UNIT_FUNCTIONS: [&str; 10] =
    ["abs", "avg", "max", "median", "min", "percentile", "round", "stddev", "sum", "total"];

/// What remains known of a column once its values are loaded.
pub(super) struct Profile {
    pub evidence: EvidenceId,
    pub name: String,
    pub kind: ColumnType,
    unit: &'static str,
    remarks: Vec<Remark>,
    lookalike: Option<Lookalike>,
}

/// Text that SQL does not order by its meaning.
struct Lookalike {
    noun: &'static str,
    /// Whether any use is suspect, and not only sorting and comparing.
    is_likely: bool,
}

impl Profile {
    pub fn of(evidence: EvidenceId, column: &Column) -> Self {
        let Column { name, kind, unit, remarks, .. } = column;
        let lookalike = if *kind == ColumnType::Text { Lookalike::find(column) } else { None };
        Self {
            evidence,
            name: name.clone(),
            kind: *kind,
            unit,
            remarks: remarks.clone(),
            lookalike,
        }
    }

    /// Whether the cells or the name state it.
    fn find_unit(&self) -> Option<Unit> {
        let is_numeric = matches!(self.kind, ColumnType::Integer | ColumnType::Real);
        let unit = Unit::parse_after_number(self.unit).or_else(|| Unit::of_name(&self.name));
        unit.filter(|_| is_numeric)
    }

    /// `None` unless the two columns measure the same in units of different sizes.
    fn describe_mismatch(&self, other: &Self) -> Option<String> {
        let (own, others) = (self.find_unit()?, other.find_unit()?);
        (own.dimension == others.dimension && own.scale != others.scale).then(|| {
            format!(
                "{}: the column {} is in {}, but the column {} of {} is in {}, so their comparison, \
                 sum or difference is wrong. Multiply one of them to convert it",
                self.evidence, self.name, own.symbol, other.name, other.evidence, others.symbol
            )
        })
    }

    /// `may_be_sorted` says that the column can be a sort key without being named.
    fn find_misuse(&self, sql: &Sql<'_>, may_be_sorted: bool) -> Option<String> {
        let places = sql.find_column(&self.name.to_lowercase());
        let is_used = may_be_sorted || !places.is_empty();
        let uses = sql.list_uses(places);
        let is_in_arithmetic = uses.iter().any(|usage| matches!(usage, Use::Arithmetic));
        let is_ordered = uses.iter().any(|usage| matches!(usage, Use::Order));
        let is_compared = |is_wrong: fn(&Token) -> bool| {
            uses.iter().any(|usage| matches!(usage, Use::Comparison(other) if is_wrong(other)))
        };
        let is_suspect = |lookalike: &&Lookalike| is_ordered || lookalike.is_likely && is_used;
        let problem = match (self.kind, self.lookalike.as_ref().filter(is_suspect)) {
            (_, Some(Lookalike { noun, .. })) => {
                return Some(format!(
                    "is text that only looks like {noun}, so it sorts and compares by its letters, \
                     and arithmetic on it is wrong"
                ));
            }
            (ColumnType::Text, _) if is_in_arithmetic => "is text, so arithmetic on it is wrong",
            (ColumnType::Text, _)
                if is_ordered && is_compared(|other| other.kind == Kind::Number) =>
            {
                "is text, so it compares with a number by its letters"
            }
            (ColumnType::Time, _) if is_in_arithmetic => {
                "is a time, of which arithmetic reads only the year. Use unixepoch() for seconds"
            }
            (ColumnType::Time, _) if is_compared(is_not_a_time) => {
                "is compared with something that is not a time such as '2026-09-10 13:30'"
            }
            (ColumnType::Integer | ColumnType::Real, _) if is_compared(is_not_a_number) => {
                "is numeric, but is compared with text"
            }
            _ => return None,
        };
        Some(problem.to_owned())
    }
}

impl Lookalike {
    fn find(column: &Column) -> Option<Self> {
        let values = column.values().map(|(_, text)| text).filter(|text| !is_placeholder(text));
        let sample: Vec<&str> = values.take(SAMPLE_VALUES).collect();
        if times::sort_as_text(&sample) {
            return None;
        }
        let count = |test: fn(&str) -> bool| sample.iter().filter(|text| test(text)).count();
        let (found, noun) =
            (count(times::looks_like_time), "times").max((count(looks_like_quantity), "numbers"));
        if found == 0 || 100 * found < MIN_LOOKALIKE_PERCENT * sample.len() {
            return None;
        }
        let is_likely = 100 * found >= MIN_LIKELY_PERCENT * sample.len() && !column.holds_names();
        Some(Self { noun, is_likely })
    }
}

fn is_not_a_time(token: &Token) -> bool {
    let is_start = token.kind == Kind::Text && times::is_start(&token.value);
    token.kind == Kind::Number
        || token.kind == Kind::Text && !is_start && !times::is_comparable(&token.value)
}

fn is_not_a_number(token: &Token) -> bool {
    token.kind == Kind::Text && !token.value.is_empty() && token.value.parse::<f64>().is_err()
}

pub(super) fn add_remarks(sql: &Sql<'_>, columns: &[Profile], rows: &Rows, marks: &mut Marks) {
    let selects_all = sql.selects_all_columns();
    let may_be_sorted = selects_all && sql.orders_by_position();
    for column in columns {
        let describe =
            |text: &str| format!("{}: the column {} {text}", column.evidence, column.name);
        marks.warnings.extend(column.find_misuse(sql, may_be_sorted).as_deref().map(describe));
        if selects_all || !sql.find_column(&column.name.to_lowercase()).is_empty() {
            for Remark { level, text } in &column.remarks {
                if *level == RemarkLevel::Warning {
                    marks.warnings.push(describe(text));
                } else {
                    marks.notes.push(describe(text));
                }
            }
        }
    }
    marks.warnings.extend(list_mixed_units(sql, columns));
    let is_calculated = |usage: &Use<'_>| !matches!(usage, Use::Comparison(_));
    let extracted = sql.list_uses(sql.find("regexp_extract").to_vec());
    if rows.has_extracted_lookalike && extracted.iter().any(is_calculated) {
        let warning = "regexp_extract() returned text that only looks like a number or a time, so \
            arithmetic and comparisons on it are wrong. Extract a plain number.";
        marks.warnings.push(warning.to_owned());
    }
}

/// Units still differ between files, and where headers state them.
fn list_mixed_units(sql: &Sql<'_>, columns: &[Profile]) -> BTreeSet<String> {
    let pairs = sql.list_operand_pairs().filter_map(|[left, right]| {
        find_source(sql, left.start, left.end).zip(find_source(sql, right.start, right.end))
    });
    let mut warnings = BTreeSet::new();
    for (left, right) in pairs.collect::<BTreeSet<_>>() {
        for first in columns.iter().filter(|column| column.name.to_lowercase() == left) {
            // Columns of one name are paired once, and not again in the other order.
            let seconds = columns.iter().filter(|second| {
                second.name.to_lowercase() == right
                    && (left != right || first.evidence < second.evidence)
            });
            warnings.extend(seconds.filter_map(|second| first.describe_mismatch(second)));
        }
    }
    warnings
}

/// Adds a unit to the name of each result column that certainly has it, as in `max(p99) (ms)`.
pub(super) fn add_units(sql: &Sql<'_>, columns: &[Profile], names: &mut [String]) {
    // A subquery could give a column's name to any value.
    let &[select] = sql.find("select") else { return };
    let find_unit = |name: &str| {
        let mut named = columns.iter().filter(|column| column.name.to_lowercase() == name);
        let unit = named.next()?.unit;
        (!unit.is_empty() && named.all(|other| other.unit == unit)).then_some(unit)
    };
    let sources = list_sources(sql, select);
    for (index, name) in names.iter_mut().enumerate() {
        let source = match sources.as_slice() {
            [Some("*")] => Some(name.to_lowercase()),
            _ if sql.selects_all_columns() => None,
            _ => sources.get(index).copied().flatten().map(str::to_owned),
        };
        if let Some(unit) = source.as_deref().and_then(find_unit) {
            *name = format!("{name} ({unit})");
        }
    }
}

/// For each item of a `SELECT`, the column whose unit it keeps.
fn list_sources<'a>(sql: &'a Sql<'_>, select: usize) -> Vec<Option<&'a str>> {
    let mut start = select + 1 + usize::from(sql.word(select, 1) == "distinct");
    let mut sources = Vec::new();
    let mut index = start;
    while index < sql.tokens.len() {
        if let word @ ("," | "from") = sql.word(index, 0) {
            sources.push(find_source(sql, start, index));
            start = index + 1;
            if word == "from" {
                break;
            }
        }
        index = sql.find_closer(index).unwrap_or(index) + 1;
    }
    sources
}

/// The one name among the tokens from `start` to `end`, if all the others keep its unit.
fn find_source<'a>(sql: &'a Sql<'_>, start: usize, end: usize) -> Option<&'a str> {
    let end = if sql.word(end, -2) == "as" { end - 2 } else { end };
    let mut names = (start..end).filter_map(|index| {
        let token = sql.tokens.get(index)?;
        let word = sql.word(index, 0);
        let keeps_unit = matches!(word, "(" | ")" | "," | ".")
            || sql.word(index, 1) == "."
            || sql.word(index, 1) == "(" && UNIT_FUNCTIONS.contains(&word)
            || token.kind == Kind::Number && sql.word(index, -1) == ",";
        (!keeps_unit).then_some(token.value.as_str())
    });
    let only = names.next()?;
    if names.next().is_some() { None } else { Some(only) }
}
