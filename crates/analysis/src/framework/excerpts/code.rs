//! Excerpts of diffs, source files and other text whose lines are read with their neighbours.
//!
//! A picked line of a diff comes with its whole hunk, and any other with the lines next to it. A short
//! diff that is cited whole is shown whole. Of a long one, the hunks that hold most of the claim are
//! shown.
//!
//! For example, a finding picks the line that removes `db.commit()`. The excerpt also has the line that
//! adds it again at the end of that hunk.

use super::chooser::choose_positions;
use super::{Excerpt, Selection, describe_count, describe_part, join_details};
use crate::framework::excerpts::terms::{ClaimTerms, TermSet};
use evidence::display::shorten;
use std::collections::BTreeSet;
use std::rc::Rc;
use views::proof::{CodeLine, CodeLineKind, ProofContent};

/// How many lines of a text or a list are shown if nobody picked any.
const MAX_LINES: usize = 8;
/// More marks would no longer stand out.
const MAX_MATCHED_LINES: usize = 3;
/// Hunks that nobody picked are added while they fit in these lines, about half a printed page.
const MAX_DIFF_LINES: usize = 30;
/// The lines of context on each side of a marked line.
const MAX_CONTEXT_LINES: u32 = 2;
/// The same within a hunk: about a printed page. A new file is a single hunk of any length.
pub(super) const MAX_HUNK_REACH: u32 = 60;
const MAX_LINE_CHARS: usize = 300;
/// Folders that do not say which service or part a file belongs to.
const GENERIC_FOLDERS: [&str; 18] = [
    "", ".", "app", "apps", "cmd", "com", "crates", "internal", "java", "kotlin", "lib", "libs",
    "main", "modules", "org", "packages", "services", "src",
];

pub(super) struct Row {
    /// The number by which it is cited.
    pub index: u32,
    /// Its number in its file.
    pub number: Option<u32>,
    pub kind: CodeLineKind,
    pub text: String,
    /// Empty if the result is one text.
    pub path: Rc<str>,
    /// Rows with the same block follow each other in their file.
    pub block: u32,
}

impl Row {
    /// A line that is cited by its own number.
    pub fn new(number: u32, text: &str) -> Self {
        Self {
            index: number,
            number: Some(number),
            kind: CodeLineKind::Unchanged,
            text: shorten(text.trim_end(), MAX_LINE_CHARS),
            path: Rc::default(),
            block: 0,
        }
    }

    /// A line of a hunk, which starts with its sign.
    pub(crate) fn of_hunk(index: u32, number: Option<u32>, text: &str) -> Self {
        let kind = match text.bytes().next() {
            Some(b'+') => CodeLineKind::Added,
            Some(b'-') => CodeLineKind::Removed,
            _ => CodeLineKind::Unchanged,
        };
        Self { number, kind, ..Self::new(index, text.get(1..).unwrap_or_default()) }
    }

    fn is_changed(&self) -> bool {
        self.kind != CodeLineKind::Unchanged
    }

    fn is_blank(&self) -> bool {
        self.text.trim().is_empty()
    }

    fn file_name(&self) -> &str {
        self.path.rsplit('/').next().unwrap_or_default()
    }

    /// Such as `billing/…/Card.java` for `services/billing/src/Card.java`.
    fn label_file(&self) -> String {
        let name = self.file_name();
        let folders = self.path.rsplit_once('/').map_or("", |(folders, _)| folders);
        let mut folders = folders.split('/').skip_while(|folder| GENERIC_FOLDERS.contains(folder));
        match (folders.next(), folders.next()) {
            (Some(top), Some(_)) => format!("{top}/…/{name}"),
            (Some(top), None) => format!("{top}/{name}"),
            (None, _) => name.to_owned(),
        }
    }

    fn find_terms(&self, terms: &ClaimTerms) -> TermSet {
        let named = self.number.map(|number| terms.find_line_number(number));
        terms.find(&self.text) | named.unwrap_or_default()
    }
}

/// Makes an excerpt of lines that belong together. `None` if there are none, or the picked ones do
/// not exist.
pub(super) fn excerpt_passage(rows: &[Row], selection: &Selection) -> Option<Excerpt> {
    if !selection.is_whole() {
        return excerpt_picked(rows, selection, MAX_CONTEXT_LINES);
    }
    rows.first()?;
    let terms = &selection.terms;
    if rows.iter().any(Row::is_changed) {
        return Some(excerpt_diff(rows, terms));
    }
    let filled = list_positions(rows, |row| !row.is_blank());
    let held = rows.iter().map(|row| row.find_terms(terms));
    let marked = choose_positions(terms, held, MAX_MATCHED_LINES);
    let shown: BTreeSet<usize> = if filled.len() <= MAX_LINES || terms.is_empty() {
        filled.iter().copied().take(MAX_LINES).collect()
    } else if marked.is_empty() {
        return Some(Excerpt::without_match(describe_count(rows.len(), "line")));
    } else {
        add_context(rows, &marked, MAX_CONTEXT_LINES).shown
    };
    let is_all = filled.iter().all(|position| shown.contains(position));
    let part = if is_all { String::new() } else { describe_part(shown.len(), rows.len(), "line") };
    Some(build(rows, &shown, &marked, part))
}

/// A hunk, with the weight of the terms that it holds.
struct RatedHunk {
    weight: f64,
    length: usize,
    /// The position of its changed line that holds most of the claim.
    centre: usize,
}

/// Makes an excerpt of a diff that is cited whole. Only added lines are marked, since a commit is
/// cited for what it does.
fn excerpt_diff(rows: &[Row], terms: &ClaimTerms) -> Excerpt {
    let weigh = |row: &Row| terms.weigh(row.find_terms(terms));
    let numbered: Vec<(usize, &Row)> = rows.iter().enumerate().collect();
    let rate = |hunk: &[(usize, &Row)]| {
        let changes = hunk.iter().filter(|(_, row)| row.is_changed());
        let (centre, best) =
            changes.min_by(|(_, one), (_, other)| weigh(other).total_cmp(&weigh(one)))?;
        let of_file = terms.find(best.file_name());
        let held = hunk.iter().fold(of_file, |held, (_, row)| held | row.find_terms(terms));
        Some(RatedHunk {
            weight: weigh(best) + terms.weigh(held),
            length: hunk.len(),
            centre: *centre,
        })
    };
    let hunks = numbered.chunk_by(|(_, above), (_, below)| above.block == below.block);
    let mut hunks: Vec<RatedHunk> = hunks.filter_map(rate).collect();
    hunks.sort_by(|one, other| other.weight.total_cmp(&one.weight));
    let mut centres = Vec::new();
    let mut length = 0;
    for hunk in hunks {
        length += hunk.length;
        if centres.is_empty() || length <= MAX_DIFF_LINES {
            centres.push(hunk.centre);
        }
    }
    let shown = add_context(rows, &centres, 0).shown;
    let held = numbered.iter().map(|(position, row)| {
        let may_be_marked = row.kind == CodeLineKind::Added && shown.contains(position);
        if may_be_marked { row.find_terms(terms) } else { TermSet::default() }
    });
    let marked = choose_positions(terms, held, MAX_MATCHED_LINES);
    let changed = list_positions(rows, Row::is_changed);
    let count = changed.iter().filter(|position| shown.contains(position)).count();
    build(rows, &shown, &marked, describe_part(count, changed.len(), "changed line"))
}

/// Makes an excerpt of lines that stand alone, such as the matches of a search.
pub(super) fn excerpt_items(rows: &[Row], selection: &Selection, noun: &str) -> Option<Excerpt> {
    if !selection.is_whole() {
        return excerpt_picked(rows, selection, 0);
    }
    rows.first()?;
    let terms = &selection.terms;
    let held = rows.iter().map(|row| row.find_terms(terms) | terms.find(row.file_name()));
    let marked = choose_positions(terms, held, MAX_LINES);
    let shown: BTreeSet<usize> = if rows.len() <= MAX_LINES || terms.is_empty() {
        (0..rows.len().min(MAX_LINES)).collect()
    } else if marked.is_empty() {
        return Some(Excerpt::without_match(describe_count(rows.len(), noun)));
    } else {
        marked.iter().copied().collect()
    };
    Some(build(rows, &shown, &marked, describe_part(shown.len(), rows.len(), noun)))
}

fn excerpt_picked(rows: &[Row], selection: &Selection, reach: u32) -> Option<Excerpt> {
    let picked = list_positions(rows, |row| selection.is_picked(row.index));
    let count = picked.len();
    picked.first()?;
    let marked = selection.keep_picked(picked);
    // A long passage is its own context.
    let reach = if count < MAX_LINES { reach } else { 0 };
    let Passage { shown, has_cut_hunk } = add_context(rows, &marked, reach);
    let cut = has_cut_hunk.then(|| format!("hunk cut {MAX_HUNK_REACH} lines from the cited ones"));
    let part = describe_part(marked.len(), count, "cited line");
    Some(build(rows, &shown, &marked, join_details([part, cut.unwrap_or_default()])))
}

/// All of `rows`, without the blank ones at either end. `None` if there are no others.
pub(super) fn excerpt_all(rows: &[Row], detail: String) -> Option<Excerpt> {
    let filled = list_positions(rows, |row| !row.is_blank());
    let shown = (*filled.first()?..=*filled.last()?).collect();
    Some(build(rows, &shown, &[], detail))
}

fn list_positions(rows: &[Row], is_wanted: impl Fn(&Row) -> bool) -> Vec<usize> {
    let wanted = rows.iter().enumerate().filter(|(_, row)| is_wanted(row));
    wanted.map(|(position, _)| position).collect()
}

#[derive(Default)]
struct Passage {
    /// The positions of its rows.
    shown: BTreeSet<usize>,
    has_cut_hunk: bool,
}

/// Adds the hunk of each marked row. Outside a hunk, it adds `reach` lines on each side.
fn add_context(rows: &[Row], marked: &[usize], reach: u32) -> Passage {
    let mut passage = Passage::default();
    let mut start = 0;
    for block in rows.chunk_by(|above, below| above.block == below.block) {
        let end = start + block.len();
        let is_hunk = block.iter().any(Row::is_changed);
        let reach = if is_hunk { MAX_HUNK_REACH } else { reach } as usize;
        for position in marked.iter().filter(|position| (start..end).contains(*position)) {
            let first = position.saturating_sub(reach).max(start);
            passage.shown.extend(first..end.min(position + reach + 1));
        }
        let count = passage.shown.range(start..end).count();
        passage.has_cut_hunk |= is_hunk && (1..block.len()).contains(&count);
        start = end;
    }
    passage
}

/// One file is named in the detail, and several above their lines.
fn build(rows: &[Row], shown: &BTreeSet<usize>, marked: &[usize], part: String) -> Excerpt {
    let shown: Vec<(usize, &Row)> =
        shown.iter().filter_map(|position| Some((*position, rows.get(*position)?))).collect();
    let has_several_files =
        shown.windows(2).any(|pair| matches!(pair, [a, b] if a.1.path != b.1.path));
    let divider = |kind, text: &str| CodeLine::new(None, kind, text.to_owned(), false);
    let mut lines = Vec::new();
    let mut previous: Option<(usize, &Row)> = None;
    for &(position, row) in &shown {
        let starts_file = previous.is_none_or(|(_, above)| above.path != row.path);
        if has_several_files && starts_file && !row.path.is_empty() {
            let is_namesake =
                |other: &Row| other.path != row.path && other.label_file() == row.label_file();
            let is_ambiguous = shown.iter().any(|(_, other)| is_namesake(other));
            let name = if is_ambiguous { row.path.to_string() } else { row.label_file() };
            lines.push(divider(CodeLineKind::FileName, &name));
        } else if previous.is_some_and(|(at, above)| at + 1 < position || above.block != row.block)
        {
            lines.push(divider(CodeLineKind::Gap, ""));
        }
        lines.push(CodeLine::new(
            row.number,
            row.kind,
            row.text.clone(),
            marked.contains(&position),
        ));
        previous = Some((position, row));
    }
    let file = match shown.first() {
        Some((_, row)) if !has_several_files => row.label_file(),
        _ => String::new(),
    };
    Excerpt { file, ..Excerpt::new(part, ProofContent::Code(lines)) }
}
