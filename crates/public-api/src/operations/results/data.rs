//! One page of a response's series, rows or log lines.

use super::TimeRange;
use super::citations::Citer;
use super::fields::{remove_repeated_time, take_common_fields};
use super::logs::{LogDifference, LogPattern, LogSample};
use super::series::{Coverage, Interval, SeriesSelection, SeriesSummary, page_selection};
use super::text::{fill_text, write_code, write_line};
use crate::paging::Pager;
use crate::problem::{Problem, ProblemCode};
use core_services::result_views::View;
use evidence::query::Query;
use evidence::reading::{self, Cell, Data, Total};
use evidence::time::Micros;
use evidence::values::number::Number;
use serde::Serialize;
use serde_json::Value;
use std::collections::BTreeMap;
use utoipa::ToSchema;

#[derive(Default, Serialize, ToSchema)]
pub(super) struct DataPage {
    /// The number of series, intervals, rows or lines on all pages. A query that only counts has none.
    pub total: usize,
    /// The number of documents that match at the source.
    pub hits: Option<u64>,
    /// The source stopped counting, so there are at least `hits` documents.
    pub hits_is_lower_bound: Option<bool>,
    /// Set if all series end well before the window does.
    pub ends_at: Option<String>,
    /// Only for a result with a view of its own, on the first page.
    pub summary: Option<Value>,
    pub coverage: Option<Coverage>,
    /// Labels that all series share.
    pub common_labels: Option<BTreeMap<String, String>>,
    /// The largest change first, then the unchanged series by their maximum.
    pub series: Option<Vec<SeriesSummary>>,
    pub intervals: Option<Vec<Interval>>,
    pub table: Option<Table>,
    /// The citation of each row of `table`, if they can be cited.
    pub cites: Option<Vec<String>>,
    pub lines: Option<Vec<Line>>,
    /// With `compact`: replaces `lines` that have no fields, code, and `intervals`.
    pub text: Option<String>,
    /// How to cite a line of `text`.
    pub cite_as: Option<String>,
    /// With `compact`: the fields that all lines share, which they then omit.
    pub common_fields: Option<BTreeMap<String, String>>,
    /// The rows that an opened citation names, such as `26-30`, or the time of its sample. The
    /// others are their context.
    pub cited: Option<String>,
    /// What a table from explore_logs covers. With `compact`, a time of day is on the date of `from`.
    pub window: Option<TimeRange>,
    /// The lines behind `patterns` or `differences`, and those that they are compared with.
    pub samples: Option<Vec<LogSample>>,
    /// Whether only part of those lines was examined.
    pub is_estimate: Option<bool>,
    /// Significant changes first, led by new errors. Without a baseline, the most frequent first.
    pub patterns: Option<Vec<LogPattern>>,
    /// The largest difference first.
    pub differences: Option<Vec<LogDifference>>,
}

#[derive(Serialize, ToSchema)]
pub(crate) struct Table {
    columns: Vec<String>,
    /// A missing value is null, never zero.
    rows: Vec<Vec<Value>>,
}

#[derive(Serialize, ToSchema)]
pub(super) struct Line {
    pub number: u32,
    /// Such as `E-3:4`, if the line can be cited.
    pub cite: Option<String>,
    pub time: Option<String>,
    pub text: String,
    pub fields: Option<BTreeMap<String, String>>,
}

/// A row with its citation, which takes room on the same page.
#[derive(Serialize)]
struct CitedRow {
    cells: Vec<Value>,
    cite: Option<String>,
}

impl Line {
    pub(crate) fn with_citation(self, citer: Citer) -> Self {
        Self { cite: citer.cite(self.number), ..self }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum LinesKind {
    /// Commits, diffs and files, whose lines make sense only together.
    Code,
    /// Log lines, spans and other rows that stand alone.
    Records,
}

impl LinesKind {
    pub fn of(view: Option<View>) -> Self {
        if view.is_some_and(|view| view.is_read_whole) { Self::Code } else { Self::Records }
    }
}

/// A page and the cursor of the next one.
pub(super) type Paged = (DataPage, Option<String>);

pub(super) fn page_data(
    data: Data,
    query: &Query,
    selection: &SeriesSelection,
    kind: LinesKind,
    citer: Citer,
    pager: Pager,
) -> Result<Paged, Problem> {
    Ok(match (data, selection.has_series() || selection.has_times()) {
        (Data::Series { series }, _) => page_selection(series, selection, query, pager)?,
        (_, true) => {
            let hint = "Leave out `series`, `compare`, `from` and `to`. To open one row, put its \
                citation in `id`, such as E-4:26.";
            return Err(Problem::new(
                ProblemCode::InvalidInput,
                "this evidence has no series",
                hint,
            ));
        }
        (Data::Nothing, _) => Paged::default(),
        (Data::Total(hits), _) => (DataPage::new(0, Some(hits)), None),
        (Data::Table(table), _) => page_table(&table, citer, pager),
        (Data::Lines { total, lines }, _) => {
            page_read_lines(lines, Some(total), kind, citer, pager)
        }
        (Data::Names { names }, _) if pager.is_compact => {
            page_read_lines(number_lines(names), None, LinesKind::Records, citer, pager)
        }
        (Data::Names { names }, _) => {
            page_lines((1..).zip(names).map(Line::from).collect(), None, pager)
        }
        (Data::Text { text }, _) => page_lines(vec![Line::from((1, text))], None, pager),
    })
}

/// Numbers the texts from 1.
pub(super) fn number_lines(texts: impl IntoIterator<Item = String>) -> Vec<reading::Line> {
    (1..).zip(texts).map(|(number, text)| to_line(number, text)).collect()
}

pub(super) fn to_line(index: u32, message: String) -> reading::Line {
    reading::Line { index, at: None, message, fields: Vec::new(), origin: Default::default() }
}

pub(super) fn page_read_lines(
    mut lines: Vec<reading::Line>,
    hits: Option<Total>,
    kind: LinesKind,
    citer: Citer,
    pager: Pager,
) -> Paged {
    let mut common_fields = None;
    if pager.is_compact && kind == LinesKind::Records {
        lines.iter_mut().for_each(remove_repeated_time);
        common_fields = take_common_fields(&mut lines);
    }
    let pager = pager.reserve(&common_fields);
    let counts = DataPage::new(lines.len(), hits);
    let (page, cursor) = if pager.is_compact && kind == LinesKind::Code {
        fill_text(pager.skip(write_code(&lines)), citer, pager)
    } else if pager.is_compact && lines.iter().all(|line| line.fields.is_empty()) {
        fill_text(pager.skip(lines.iter().map(write_line)), citer, pager)
    } else {
        let mut lines: Vec<Line> =
            lines.into_iter().map(|line| Line::from(line).with_citation(citer)).collect();
        // In the API, every line of code has `fields`, even if that is empty.
        if kind == LinesKind::Records {
            for line in &mut lines {
                line.fields.take_if(|fields| fields.is_empty());
            }
        }
        page_lines(lines, hits, pager)
    };
    let DataPage { lines, text, cite_as, .. } = page;
    (DataPage { lines, text, cite_as, common_fields, ..counts }, cursor)
}

impl DataPage {
    pub(crate) fn has_lines(&self) -> bool {
        self.lines.is_some() || self.text.is_some()
    }

    pub fn new(total: usize, hits: Option<Total>) -> Self {
        let (hits, hits_is_lower_bound) = match hits {
            Some(Total::Exact(count)) => (Some(count), None),
            Some(Total::AtLeast(count)) => (Some(count), Some(true)),
            Some(Total::Unknown) | None => (None, None),
        };
        Self { total, hits, hits_is_lower_bound, ..Self::default() }
    }
}

pub(super) fn page_table(table: &reading::Table, citer: Citer, pager: Pager) -> Paged {
    page_numbered_table(table, 1.., citer, pager)
}

/// `numbers` are those that cite the rows.
pub(super) fn page_numbered_table(
    table: &reading::Table,
    numbers: impl Iterator<Item = u32>,
    citer: Citer,
    pager: Pager,
) -> Paged {
    let Table { columns, rows } = format_table(table);
    let cited =
        numbers.zip(rows).map(|(number, cells)| CitedRow { cells, cite: citer.cite(number) });
    let (cited, cursor) = pager.reserve(&columns).page(cited);
    let cites: Vec<String> = cited.iter().filter_map(|row| row.cite.clone()).collect();
    let rows = cited.into_iter().map(|row| row.cells).collect();
    (
        DataPage {
            table: Some(Table { columns, rows }),
            cites: (!cites.is_empty()).then_some(cites),
            ..DataPage::new(table.rows.len(), table.total)
        },
        cursor,
    )
}

pub(super) fn page_lines(lines: Vec<Line>, hits: Option<Total>, pager: Pager) -> Paged {
    let page = DataPage::new(lines.len(), hits);
    let (lines, cursor) = pager.page(lines);
    (DataPage { lines: Some(lines), ..page }, cursor)
}

pub(crate) fn format_table(table: &reading::Table) -> Table {
    let format_cell = |cell: &Cell| match cell {
        Cell::Number(number) => format_number(number),
        Cell::Text(text) => text.as_str().into(),
        Cell::Time(time) => time.rfc3339().into(),
        Cell::None => Value::Null,
    };
    Table {
        columns: table.columns.iter().map(|column| column.name.clone()).collect(),
        rows: table.rows.iter().map(|row| row.iter().map(format_cell).collect()).collect(),
    }
}

/// JSON has no NaN or infinity, so those stay text.
pub(super) fn format_number(number: &Number) -> Value {
    let integer = number.text().parse::<i64>().ok().map(serde_json::Number::from);
    let finite = integer.or_else(|| serde_json::Number::from_f64(number.value()));
    finite.map_or_else(|| number.text().into(), Value::Number)
}

impl From<reading::Line> for Line {
    fn from(line: reading::Line) -> Self {
        let fields = Some(line.fields.into_iter().collect());
        Self {
            number: line.index,
            cite: None,
            time: line.at.map(Micros::rfc3339),
            text: line.message,
            fields,
        }
    }
}

impl From<(u32, String)> for Line {
    fn from((number, text): (u32, String)) -> Self {
        Self { number, cite: None, time: None, text, fields: None }
    }
}
