//! Picks the cited lines or rows, with some context if the page has room for it.

use super::{Opened, refuse_part};
use crate::operations::results::citations::Citer;
use crate::operations::results::data::{
    DataPage, LinesKind, Paged, page_numbered_table, page_read_lines,
};
use crate::operations::results::reference::{Part, write_rows};
use crate::paging::{Pager, measure};
use crate::problem::Problem;
use evidence::query::code::{LineKind, field};
use evidence::reading::{Cell, Line, Table};
use evidence::time::Micros;
use ledger::id::EvidenceId;
use numbers::checked_numbers::Pin;
use std::collections::BTreeSet;

/// As many as git shows around a change.
pub(super) const CODE_CONTEXT_ROWS: u32 = 3;
/// A log line or a span stands alone, and is much longer than a line of code.
pub(super) const RECORD_CONTEXT_ROWS: u32 = 1;

pub(super) enum CitableRows {
    Lines(Vec<Line>, LinesKind),
    /// Its rows are cited by their position.
    Table(Table),
}

impl CitableRows {
    pub fn open(&self, id: EvidenceId, part: &Part, pager: Pager) -> Result<Opened, Problem> {
        let cited = self.find_cited(part);
        if cited.is_empty() {
            return Err(refuse_part(id, part));
        }
        let mut warnings = Vec::new();
        if let Part::Rows(wanted) = part
            && wanted.len() > cited.len()
        {
            warnings.push(format!("{id} has no row {}.", write_rows(&(wanted - &cited))));
        }
        let label = write_rows(&cited);
        let pager = pager.without_default_limit().reserve(&(&label, &warnings));
        let citer = Citer::of(id);
        let mut paged =
            self.page(&self.add_context(&cited), citer, Pager { cursor: None, ..pager });
        // Context must never push a cited row onto another page, or get it shortened.
        if pager.cursor.is_some() || paged.1.is_some() || measure(&paged.0) > pager.max_bytes {
            paged = self.page(&cited, citer, pager);
        }
        let (page, cursor) = paged;
        let page = DataPage { cited: Some(label), ..page };
        Ok(Opened { page: (page, cursor), warnings, fetched: None })
    }

    /// The numbers of the cited rows that exist.
    fn find_cited(&self, part: &Part) -> BTreeSet<u32> {
        match self {
            Self::Lines(lines, _) => {
                let is_cited = |line: &&Line| match part {
                    Part::Rows(rows) => rows.contains(&line.index),
                    Part::Named(pin) => is_named_line(pin, line),
                };
                lines.iter().filter(is_cited).map(|line| line.index).collect()
            }
            Self::Table(table) => {
                let columns: Vec<&str> = table.columns.iter().map(|column| &*column.name).collect();
                let columns = columns.join("\n");
                let is_cited = |(number, row): &(u32, &Vec<Cell>)| match part {
                    Part::Rows(rows) => rows.contains(number),
                    Part::Named(pin) => is_named_row(pin, row, &columns),
                };
                (1..).zip(&table.rows).filter(is_cited).map(|(number, _)| number).collect()
            }
        }
    }

    fn add_context(&self, cited: &BTreeSet<u32>) -> BTreeSet<u32> {
        match self {
            Self::Lines(lines, LinesKind::Code) => {
                &add_neighbours(cited, CODE_CONTEXT_ROWS) | &find_headings(lines, cited)
            }
            _ => add_neighbours(cited, RECORD_CONTEXT_ROWS),
        }
    }

    fn page(&self, numbers: &BTreeSet<u32>, citer: Citer, pager: Pager) -> Paged {
        match self {
            Self::Lines(lines, kind) => {
                let shown = lines.iter().filter(|line| numbers.contains(&line.index)).cloned();
                page_read_lines(shown.collect(), None, *kind, citer, pager)
            }
            Self::Table(table) => {
                let shown = (1..).zip(&table.rows).filter(|(number, _)| numbers.contains(number));
                let (numbers, rows): (Vec<u32>, Vec<Vec<Cell>>) =
                    shown.map(|(number, row)| (number, row.clone())).unzip();
                let shown = Table { columns: table.columns.clone(), rows, total: None };
                page_numbered_table(&shown, numbers.into_iter(), citer, pager)
            }
        }
    }
}

/// Adds `count` rows before and after each of `cited`.
pub(super) fn add_neighbours(cited: &BTreeSet<u32>, count: u32) -> BTreeSet<u32> {
    let around = |row: &u32| row.saturating_sub(count).max(1)..=row.saturating_add(count);
    cited.iter().flat_map(around).collect()
}

/// The commit, the file and the hunk that each cited line of a diff or a blame is in.
fn find_headings(lines: &[Line], cited: &BTreeSet<u32>) -> BTreeSet<u32> {
    let mut headings = BTreeSet::new();
    let mut commit = None;
    let mut file = None;
    let mut hunk = None;
    for line in lines {
        match LineKind::of(line) {
            // A blame names a commit only on the first of its adjacent lines.
            _ if line.find_field(field::COMMIT).is_some() => commit = Some(line.index),
            LineKind::Heading => {
                file = Some(line.index);
                hunk = None;
            }
            LineKind::Hunk => hunk = Some(line.index),
            _ => {}
        }
        if cited.contains(&line.index) {
            headings.extend([commit, file, hunk].into_iter().flatten());
        }
    }
    headings
}

/// Whether the citation names no time, or this one.
pub(super) fn is_at(pin: &Pin, at: Option<Micros>) -> bool {
    const DAY_SECS: i64 = 86_400;
    pin.secs.is_none() || pin.secs == at.map(|at| at.secs().rem_euclid(DAY_SECS))
}

fn is_named_line(pin: &Pin, line: &Line) -> bool {
    let fields: Vec<&str> = line.fields.iter().flat_map(|(name, value)| [&**name, value]).collect();
    is_at(pin, line.at) && pin.matches([&line.message, &fields.join("\n")])
}

/// `columns` has the name of one column on each line.
fn is_named_row(pin: &Pin, row: &[Cell], columns: &str) -> bool {
    let mut at = None;
    let mut keys = Vec::new();
    for cell in row {
        match cell {
            Cell::Time(time) => at = at.or(Some(*time)),
            Cell::Text(text) => keys.push(text.as_str()),
            Cell::Number(number) => keys.push(number.text()),
            Cell::None => {}
        }
    }
    is_at(pin, at) && pin.matches([&keys.join("\n"), columns])
}
