//! The result of reading a file, and its presentation as tables and charts.

use crate::details::Details;
use crate::{FileKind, Histogram, InputReport};
use crate::{election, entries, gc_log, groups, log, request_log, thread_dump, topics};
use evidence::display::format_count;
use evidence::number::Number;
use evidence::reading::{Cell, Column, ColumnRole, Table};
use evidence::time::Micros;
use serde::Serialize;

#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Analysis {
    pub kind: FileKind,
    /// The main result, in a sentence or two.
    pub summary: String,
    /// What is missing, was skipped or was assumed.
    pub warnings: Vec<String>,
    pub input: InputReport,
    #[serde(flatten)]
    pub report: Report,
    #[serde(flatten)]
    pub(crate) details: Details,
}

#[derive(Clone, Debug, Serialize)]
#[serde(untagged)]
pub enum Report {
    ThreadDumps(thread_dump::ThreadDumps),
    Topics(topics::Topics),
    Groups(groups::Groups),
    Election(election::Election),
    RequestLog(request_log::RequestLog),
    GcLog(gc_log::GcLog),
    Log(log::Log),
    Entries(entries::Entries),
    /// No reader recognized the content.
    Text {},
}

pub(crate) trait Present {
    fn summarize(&self) -> String;

    /// The most useful section comes first.
    fn build_sections(&self) -> Vec<Section<'_>>;
}

impl Report {
    /// The latest time that the file mentions.
    pub fn last_time(&self) -> Option<Micros> {
        match self {
            Self::ThreadDumps(report) => report.dumps.last()?.taken_at,
            Self::RequestLog(report) => report.last,
            Self::GcLog(report) => report.last,
            Self::Log(report) => report.last,
            Self::Entries(report) => report.last,
            Self::Topics(_) | Self::Groups(_) | Self::Election(_) | Self::Text {} => None,
        }
    }

    fn as_present(&self) -> Option<&dyn Present> {
        match self {
            Self::ThreadDumps(report) => Some(report),
            Self::Topics(report) => Some(report),
            Self::Groups(report) => Some(report),
            Self::Election(report) => Some(report),
            Self::RequestLog(report) => Some(report),
            Self::GcLog(report) => Some(report),
            Self::Log(report) => Some(report),
            Self::Entries(report) => Some(report),
            Self::Text {} => None,
        }
    }
}

impl Analysis {
    pub(crate) fn new(
        kind: FileKind,
        report: Report,
        input: InputReport,
        warnings: Vec<String>,
    ) -> Self {
        let summary = match (report.as_present(), input.lines) {
            (Some(report), _) => report.summarize(),
            (None, _) if input.is_binary() => "The file is not text.".to_owned(),
            (None, 0) => "The file is empty.".to_owned(),
            (None, lines) => format!("{} of text.", format_count(lines, "line")),
        };
        Self { kind, summary, warnings, input, report, details: Details::default() }
    }

    /// The tables and charts that have data.
    pub fn build_sections(&self) -> Vec<Section<'_>> {
        let mut sections =
            self.report.as_present().map(Present::build_sections).unwrap_or_default();
        sections.retain(|section| match &section.content {
            SectionContent::Table(table) => !table.rows.is_empty(),
            SectionContent::Chart(histogram) => histogram.buckets().count() > 1,
        });
        sections
    }
}

#[derive(Clone, Debug)]
pub struct Section<'a> {
    pub title: String,
    pub content: SectionContent<'a>,
}

#[derive(Clone, Debug)]
pub enum SectionContent<'a> {
    /// A column named `Line` holds line numbers of the file.
    Table(Table),
    Chart(&'a Histogram),
}

impl<'a> Section<'a> {
    pub(crate) fn chart(title: impl Into<String>, histogram: &'a Histogram) -> Self {
        Self { title: title.into(), content: SectionContent::Chart(histogram) }
    }

    pub(crate) fn from_table(title: &str, table: Table) -> Self {
        Self { title: title.to_owned(), content: SectionContent::Table(table) }
    }

    pub(crate) fn table<const N: usize>(
        title: &str,
        names: [&str; N],
        rows: impl Iterator<Item = [Cell; N]>,
    ) -> Self {
        Self::from_table(title, build_table(names, rows))
    }
}

pub(crate) fn build_table<const N: usize>(
    names: [&str; N],
    rows: impl Iterator<Item = [Cell; N]>,
) -> Table {
    let rows: Vec<Vec<Cell>> = rows.map(Vec::from).collect();
    let columns = names.into_iter().enumerate().map(|(index, name)| {
        let is_numeric = rows.iter().any(|row| matches!(row.get(index), Some(Cell::Number(_))));
        Column::new(name, if is_numeric { ColumnRole::Value } else { ColumnRole::Key })
    });
    Table { columns: columns.collect(), rows, total: None }
}

pub(crate) trait ToCell {
    fn to_cell(&self) -> Cell;
}

impl ToCell for &str {
    fn to_cell(&self) -> Cell {
        Cell::Text((*self).to_owned())
    }
}

impl ToCell for String {
    fn to_cell(&self) -> Cell {
        Cell::Text(self.clone())
    }
}

impl ToCell for Micros {
    fn to_cell(&self) -> Cell {
        Cell::Time(*self)
    }
}

impl<T: ToCell> ToCell for Option<T> {
    fn to_cell(&self) -> Cell {
        self.as_ref().map_or(Cell::None, ToCell::to_cell)
    }
}

macro_rules! impl_number_cell {
    ($($number:ty),+) => {$(
        impl ToCell for $number {
            fn to_cell(&self) -> Cell {
                Number::parse(&self.to_string()).map_or(Cell::None, Cell::Number)
            }
        }
    )+};
}
impl_number_cell!(u32, u64, usize, i64, f64);

/// Builds a table row from values of mixed types.
macro_rules! row {
    ($($value:expr),+ $(,)?) => { [$($crate::report::ToCell::to_cell(&$value)),+] };
}
pub(crate) use row;
