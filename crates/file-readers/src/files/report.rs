//! The result of reading a file, and its presentation as tables and charts.

use crate::files::histogram::Histogram;
use crate::files::readers::{
    BINARY, Reader, TEXT, election, entries, gc_log, groups, log, request_log, thread_dump, topics,
};
use crate::input::InputReport;
use evidence::display::format_count;
use evidence::logs::entries::Entry;
use evidence::reading::{Cell, Column, ColumnRole, Table};
use evidence::time::Micros;
use evidence::values::number::Number;
use serde::ser::Error;
use serde::{Serialize, Serializer};
use serde_json::Value;
use std::any::Any;
use std::fmt::Debug;
use std::panic::RefUnwindSafe;
use std::sync::Arc;

/// What a reader found in one file.
#[derive(Clone, Debug)]
pub struct FileAnalysis {
    pub reader: Reader,
    /// The main result, in a sentence or two.
    pub summary: String,
    /// What is missing, was skipped or was assumed.
    pub warnings: Vec<String>,
    pub input: InputReport,
    pub report: Report,
    details: Option<Details>,
}

impl Serialize for FileAnalysis {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        #[derive(Serialize)]
        struct Fields<'a> {
            kind: &'a Reader,
            summary: &'a str,
            warnings: &'a [String],
            input: &'a InputReport,
            #[serde(flatten)]
            report: &'a Report,
            #[serde(flatten)]
            details: &'a Option<Details>,
        }
        let Self { reader: kind, summary, warnings, input, report, details } = self;
        Fields { kind, summary, warnings, input, report, details }.serialize(serializer)
    }
}

/// The results that other crates use by type.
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
    /// Plain text, or the result of a reader without a variant.
    Text {},
}

/// A reader's result. Its fields become part of the JSON of the [`FileAnalysis`].
pub trait Present: ToJson + Any + Debug + Send + Sync + RefUnwindSafe {
    fn summarize(&self) -> String;

    /// The latest time that the file mentions.
    fn last_time(&self) -> Option<Micros> {
        None
    }

    /// What can go on the timeline, if the general reader of entries would not find it. The reader
    /// must declare `has_entries`.
    fn list_entries(&self) -> Vec<Entry> {
        Vec::new()
    }

    /// The most useful section comes first.
    fn build_sections(&self) -> Vec<Section<'_>> {
        Vec::new()
    }
}

/// [`Serialize`] for trait objects.
pub trait ToJson {
    fn to_json(&self) -> serde_json::Result<Value>;
}

impl<T: Serialize> ToJson for T {
    fn to_json(&self) -> serde_json::Result<Value> {
        serde_json::to_value(self)
    }
}

/// The result of a reader without a variant in [`Report`].
#[derive(Clone, Debug)]
struct Details(Arc<dyn Present>);

impl Serialize for Details {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        ToJson::to_json(&*self.0).map_err(S::Error::custom)?.serialize(serializer)
    }
}

/// What a reader returns.
pub(crate) struct Content {
    pub report: Report,
    details: Option<Details>,
}

impl Content {
    pub fn new(result: impl Present) -> Self {
        Self { report: Report::Text {}, details: Some(Details(Arc::new(result))) }
    }
}

impl From<Report> for Content {
    fn from(report: Report) -> Self {
        Self { report, details: None }
    }
}

impl Report {
    /// The latest time that the file mentions.
    pub fn last_time(&self) -> Option<Micros> {
        self.as_present()?.last_time()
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

impl FileAnalysis {
    pub(crate) fn new(
        reader: Reader,
        content: Option<Content>,
        input: InputReport,
        warnings: Vec<String>,
    ) -> Self {
        let summary = match input.lines {
            _ if content.is_some() => String::new(),
            _ if input.is_binary() => "The file is not text.".to_owned(),
            0 => "The file is empty.".to_owned(),
            lines => format!("{} of text.", format_count(lines, "line")),
        };
        let Content { report, details } = content.unwrap_or_else(|| Report::Text {}.into());
        let mut analysis = Self { reader, summary, warnings, input, report, details };
        let found = analysis.result().map(Present::summarize).unwrap_or_default();
        analysis.summary += &found;
        analysis
    }

    /// Whether a reader found more than plain text or binary data.
    pub fn is_recognized(&self) -> bool {
        ![TEXT, BINARY].contains(&self.reader)
    }

    /// How the lines of a log were read, such as `JSON lines, newest first`.
    pub fn describe_layout(&self) -> Option<&str> {
        let Report::Log(log) = &self.report else { return None };
        Some(&log.layout)
    }

    /// The latest time that the file mentions.
    pub fn last_time(&self) -> Option<Micros> {
        self.result()?.last_time()
    }

    pub(crate) fn list_entries(&self) -> Vec<Entry> {
        self.result().map(Present::list_entries).unwrap_or_default()
    }

    /// The result that the reader returned, if it is a `T`.
    pub fn details<T: Present>(&self) -> Option<&T> {
        let details: &dyn Any = &*self.details.as_ref()?.0;
        details.downcast_ref()
    }

    fn result(&self) -> Option<&dyn Present> {
        self.report.as_present().or(self.details.as_ref().map(|details| &*details.0))
    }

    /// The tables and charts that have data.
    pub fn build_sections(&self) -> Vec<Section<'_>> {
        let mut sections = self.result().map(Present::build_sections).unwrap_or_default();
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
    /// A column named `Line` holds line numbers of the file, and one named `Source` holds places in
    /// the program's code, as `PATH:LINE`.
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

pub fn build_table<const N: usize>(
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

pub trait ToCell {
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
#[macro_export]
macro_rules! row {
    ($($value:expr),+ $(,)?) => { [$($crate::files::report::ToCell::to_cell(&$value)),+] };
}
pub use row;
