//! Shortens a proof to the room that it has on paper. Heights are estimates in pixels, which follow
//! `style/features/proof.css`.
//!
//! For example, a step cites one line in a hunk of 60. It keeps that line with its neighbours, and
//! then the changed lines that are nearest to it.

use super::{CodeLine, CodeLineKind, Proof, ProofContent, TableProof, TableRow};
use std::collections::BTreeSet;

/// A third of the printable height of an A4 page.
pub const MAX_STEP_HEIGHT: usize = 340;
/// Most captions take two lines.
const CAPTION_HEIGHT: usize = 42;
const LINE_HEIGHT: usize = 15;
/// The padding of a log entry, a span or a row of a table.
const ROW_PADDING: usize = 8;
/// One plot with its legend, or a small image.
const GRAPHIC_HEIGHT: usize = 170;
/// A longer line wraps.
const CHARS_PER_LINE: usize = 84;
/// A cited line is hard to read without this many lines on each side.
pub(super) const NEIGHBOURS: usize = 2;

/// What is shown beneath a claim, and what has to be printed elsewhere.
#[derive(Default)]
pub struct Fitted<'a> {
    pub shown: Vec<Proof>,
    /// The whole of each part that was shortened or left out.
    pub continued: Vec<&'a Proof>,
}

impl Proof {
    /// The first part keeps at least one row. A further part is shown whole or not at all.
    pub fn fit(&self, height: usize) -> Fitted<'_> {
        let mut fitted = Fitted::default();
        let content = self.content.shorten(height);
        if content != self.content {
            fitted.continued.push(self);
        }
        let mut used = content.measure();
        fitted.shown.push(Self {
            origin: self.origin.clone(),
            sentence: self.sentence.clone(),
            ..Self::new(self.evidence, self.title.clone(), self.detail.clone(), content)
        });
        for part in &self.further {
            used += part.content.measure();
            if used <= height {
                fitted.shown.push(part.clone());
            } else {
                fitted.continued.push(part);
            }
        }
        fitted
    }

    /// Leaves out the code that surrounds the cited lines.
    pub fn remove_context(&mut self) {
        let ProofContent::Code(lines) = &mut self.content else { return };
        let cited = list_positions(lines, |line| line.is_cited);
        if !cited.is_empty() {
            *lines = keep_code(lines, &cited);
        }
    }
}

impl ProofContent {
    fn measure(&self) -> usize {
        let measure_text =
            |text: &str| LINE_HEIGHT * text.chars().count().div_ceil(CHARS_PER_LINE).max(1);
        let measure_row =
            |text: String| ROW_PADDING + text.lines().map(measure_text).sum::<usize>();
        let content = match self {
            Self::Code(lines) => lines.iter().map(|line| measure_text(&line.text)).sum(),
            Self::Reported(lines) => lines.iter().map(|line| measure_text(line)).sum(),
            Self::Log(entries) => entries.iter().map(|entry| measure_row(entry.to_text())).sum(),
            Self::Table(TableProof { columns, rows }) => {
                let rows = rows.iter().map(|row| &row.cells).chain([columns]);
                rows.map(|cells| measure_row(cells.join("  "))).sum()
            }
            Self::Trace(spans) => spans.len() * (LINE_HEIGHT + ROW_PADDING),
            Self::Chart(_) | Self::Picture => GRAPHIC_HEIGHT,
            Self::Outcome | Self::NoMatchingLines | Self::Unreadable | Self::Unavailable(_) => 0,
        };
        CAPTION_HEIGHT + content
    }

    fn shorten(&self, height: usize) -> Self {
        if self.measure() <= height {
            return self.clone();
        }
        let mut kept = BTreeSet::new();
        for position in self.rank_rows() {
            kept.insert(position);
            if kept.len() > 1 && self.keep_rows(&kept).measure() > height {
                kept.remove(&position);
                break;
            }
        }
        self.keep_rows(&kept)
    }

    /// The positions of its rows, the most important first.
    fn rank_rows(&self) -> Vec<usize> {
        match self {
            Self::Code(lines) => rank_code(lines),
            Self::Table(table) => {
                let list = |is_cited| {
                    list_positions(&table.rows, |row: &TableRow| row.is_cited == is_cited)
                };
                list(true).into_iter().chain(list(false)).collect()
            }
            Self::Log(entries) => (0..entries.len()).collect(),
            Self::Trace(spans) => (0..spans.len()).collect(),
            Self::Reported(lines) => (0..lines.len()).collect(),
            _ => Vec::new(),
        }
    }

    fn keep_rows(&self, kept: &BTreeSet<usize>) -> Self {
        match self {
            Self::Code(lines) => Self::Code(keep_code(lines, kept)),
            Self::Table(table) => {
                Self::Table(TableProof::new(table.columns.clone(), keep(&table.rows, kept)))
            }
            Self::Log(entries) => Self::Log(keep(entries, kept)),
            Self::Trace(spans) => Self::Trace(keep(spans, kept)),
            Self::Reported(lines) => Self::Reported(keep(lines, kept)),
            _ => self.clone(),
        }
    }
}

pub(super) fn list_positions<T>(rows: &[T], is_wanted: impl Fn(&T) -> bool) -> BTreeSet<usize> {
    let wanted = rows.iter().enumerate().filter(|(_, row)| is_wanted(row));
    wanted.map(|(position, _)| position).collect()
}

fn keep<T: Clone>(rows: &[T], kept: &BTreeSet<usize>) -> Vec<T> {
    kept.iter().filter_map(|position| rows.get(*position)).cloned().collect()
}

/// The cited lines with their neighbours, then the changed lines, then the others.
fn rank_code(lines: &[CodeLine]) -> Vec<usize> {
    let changed = list_positions(lines, |line| !line.sign().is_empty());
    let cited = list_positions(lines, |line| line.is_cited);
    let centres = if cited.is_empty() { &changed } else { &cited };
    let is_code =
        |line: &CodeLine| !matches!(line.kind, CodeLineKind::Gap | CodeLineKind::FileName);
    let mut ranked: Vec<_> = list_positions(lines, is_code).into_iter().collect();
    ranked.sort_by_cached_key(|position| {
        let nearest = [centres.range(..*position).next_back(), centres.range(*position..).next()];
        let distances = nearest.into_iter().flatten().map(|centre| centre.abs_diff(*position));
        let distance = distances.min().unwrap_or(0);
        (distance > NEIGHBOURS && !changed.contains(position), distance)
    });
    ranked
}

/// Marks what is missing between the kept lines, and keeps the names of their files.
pub(super) fn keep_code(lines: &[CodeLine], kept: &BTreeSet<usize>) -> Vec<CodeLine> {
    let mut shown = Vec::new();
    let mut divider: Option<CodeLine> = None;
    for (position, line) in lines.iter().enumerate() {
        if kept.contains(&position) {
            shown.extend(divider.take());
            shown.push(line.clone());
        } else if line.kind == CodeLineKind::FileName {
            divider = Some(line.clone());
        } else if divider.is_none() && !shown.is_empty() {
            divider = Some(CodeLine::new(None, CodeLineKind::Gap, String::new(), false));
        }
    }
    shown
}
