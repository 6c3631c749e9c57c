//! Excerpts of diffs, source files and other text whose lines are read with their neighbours.
//!
//! Each run of eight lines in a hunk or file is scored by the terms that it holds, and a term counts
//! half in a line that a diff leaves unchanged. In the best run, the lines that add enough are
//! marked, and the lines next to them fill the excerpt. If no run is relevant, a short diff is shown
//! whole if its context fits too, and otherwise by its main run of changes.
//!
//! For example, `The cache is keyed on the request` cites a commit that changes `pom.xml` and
//! `Cache.java`. The run around `cache.put(request, card)` holds two words, and none in `pom.xml` does.

use super::chooser::{Rarity, choose_positions};
use super::{Excerpt, Selection, describe_count, describe_part};
use crate::numbers::terms::{ClaimTerms, TermSet};
use evidence::display::shorten;
use ledger::proof::{CodeLine, CodeLineKind, ProofContent};
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::ops::Range;
use std::rc::Rc;

const MAX_LINES: usize = 8;
/// On each side of a marked line.
const MAX_CONTEXT_LINES: usize = 2;
const MAX_LINE_CHARS: usize = 300;
const UNCHANGED_SHARE: f64 = 0.5;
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
    pub fn of_hunk(index: u32, number: Option<u32>, text: &str) -> Self {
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

/// Of lines that belong together. `None` if there are none, or the picked ones do not exist.
pub(super) fn excerpt_passage(rows: &[Row], selection: &Selection) -> Option<Excerpt> {
    if !selection.is_whole() {
        return excerpt_picked(rows, selection, MAX_CONTEXT_LINES);
    }
    rows.first()?;
    let changed = list_positions(rows, Row::is_changed);
    let is_diff = !changed.is_empty();
    let content = if is_diff { changed } else { list_positions(rows, |row| !row.is_blank()) };
    let noun = if is_diff { "changed line" } else { "line" };
    let size = if is_diff { content.len() } else { rows.len() };
    let marked = mark_best_run(rows, &selection.terms, is_diff);
    let fits = content.len() <= MAX_LINES;
    let span = marked.iter().min().zip(marked.iter().max());
    let shown = if let Some((&first, &last)) = span
        && (is_diff || !fits)
    {
        add_context(rows, &Vec::from_iter(first..=last), MAX_CONTEXT_LINES)
    } else if is_diff && (fits || selection.terms.is_empty()) && !fits_with_context(rows) {
        add_context(rows, &choose_main_changes(rows, &selection.terms), MAX_CONTEXT_LINES)
    } else if fits || selection.terms.is_empty() {
        let start: Vec<usize> = content.iter().copied().take(MAX_LINES).collect();
        add_context(rows, &start, usize::from(is_diff))
    } else {
        return Some(Excerpt::without_match(describe_count(size, noun)));
    };
    let shown_content = content.iter().filter(|position| shown.contains(position)).count();
    let is_all = shown_content == content.len();
    let part = if is_all { String::new() } else { describe_part(shown_content, size, noun) };
    Some(build(rows, &shown, &marked, part))
}

/// Whether there is room for every changed line and its neighbours.
fn fits_with_context(rows: &[Row]) -> bool {
    let mut needed = BTreeSet::new();
    for (position, row) in rows.iter().enumerate().filter(|(_, row)| row.is_changed()) {
        let is_in_block =
            |near: &usize| rows.get(*near).is_some_and(|near| near.block == row.block);
        needed.extend((position.saturating_sub(1)..=position + 1).filter(is_in_block));
    }
    needed.len() <= MAX_LINES
}

/// The run whose changed lines hold most terms, or else are most numerous, from its first change to
/// its last.
fn choose_main_changes(rows: &[Row], terms: &ClaimTerms) -> Vec<usize> {
    let rank_run = |(first, start): (usize, &Row)| {
        let run = rows.iter().enumerate().skip(first).take(MAX_LINES);
        let changes = run.filter(|(_, row)| row.block == start.block && row.is_changed());
        let mut held = TermSet::default();
        let mut count = 0_usize;
        let mut last = first;
        for (position, row) in changes {
            held |= row.find_terms(terms);
            count += 1;
            last = position;
        }
        (Reverse((held.positions().count(), count)), first..=last)
    };
    let runs = rows.iter().enumerate().filter(|(_, row)| row.is_changed()).map(rank_run);
    runs.min_by_key(|(rank, _)| *rank).map(|(_, run)| run.collect()).unwrap_or_default()
}

/// Of lines that stand alone, such as the matches of a search.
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

fn excerpt_picked(rows: &[Row], selection: &Selection, context: usize) -> Option<Excerpt> {
    let terms = &selection.terms;
    let mut picked = list_positions(rows, |row| selection.is_picked(row.index));
    let count = picked.len();
    picked.first()?;
    let is_blank = |position: &usize| rows.get(*position).is_some_and(Row::is_blank);
    if count > MAX_LINES && !selection.is_quote() && !picked.iter().all(is_blank) {
        picked.retain(|position| !is_blank(position));
    }
    let marked = selection.keep_picked(picked, MAX_LINES, |position| {
        rows.get(*position).map(|row| row.find_terms(terms)).unwrap_or_default()
    });
    let shown = add_context(rows, &marked, context);
    Some(build(rows, &shown, &marked, describe_part(marked.len(), count, "cited line")))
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

/// A row with the terms that it holds.
struct Match<'a> {
    position: usize,
    row: &'a Row,
    held: TermSet,
}

/// Empty if no run is relevant.
fn mark_best_run(rows: &[Row], terms: &ClaimTerms, is_diff: bool) -> Vec<usize> {
    let mut rarity = Rarity::new(terms);
    let mut matches = Vec::with_capacity(rows.len());
    for (position, row) in rows.iter().enumerate() {
        let held = row.find_terms(terms);
        rarity.add(held);
        matches.push(Match { position, row, held });
    }
    let is_main = |found: &Match<'_>| !is_diff || found.row.is_changed();
    let mut best: Range<usize> = 0..0;
    let mut best_score = 0.0;
    for block in matches.chunk_by(|left, right| left.row.block == right.row.block) {
        let of_file = block.first().map(|first| terms.find(first.row.file_name()));
        for run in block.windows(MAX_LINES.min(block.len())) {
            let main = unite(run.iter().filter(|found| is_main(found)));
            let all = unite(run.iter()) | of_file.unwrap_or_default();
            let score = rarity.weigh(main) + UNCHANGED_SHARE * rarity.weigh(all.without(main));
            // Several lines hold a few words by chance, so one of them must hold more than one.
            let has_core = || run.iter().any(|found| rarity.is_core(found.held));
            if score > best_score && !main.is_empty() && rarity.is_relevant(all) && has_core() {
                best_score = score;
                best = run.first().map_or(0..0, |first| first.position..first.position + run.len());
            }
        }
    }
    let mut run: Vec<&Match<'_>> = matches.get(best).unwrap_or_default().iter().collect();
    run.sort_by(|left, right| {
        let by_weight = rarity.weigh(right.held).total_cmp(&rarity.weigh(left.held));
        is_main(right).cmp(&is_main(left)).then(by_weight)
    });
    let mut covered = TermSet::default();
    run.retain(|found| {
        let adds_term = !found.held.without(covered).is_empty();
        let is_core = rarity.is_core(found.held);
        // Both sides of a changed line hold the same terms.
        let is_marked =
            if found.row.is_changed() { adds_term || is_core } else { adds_term && is_core };
        if is_marked {
            covered |= found.held;
        }
        is_marked
    });
    run.iter().map(|found| found.position).collect()
}

fn unite<'a>(matches: impl Iterator<Item = &'a Match<'a>>) -> TermSet {
    matches.fold(TermSet::default(), |all, found| all | found.held)
}

/// Adds the nearest lines of the same block, while there is room. Blank ones at an end are left out.
fn add_context(rows: &[Row], marked: &[usize], reach: usize) -> BTreeSet<usize> {
    let mut shown: BTreeSet<usize> = marked.iter().copied().collect();
    let block_of = |position: usize| rows.get(position).map(|row| row.block);
    for distance in 1..=reach {
        for &position in marked {
            let neighbours = [position.checked_add(distance), position.checked_sub(distance)];
            for neighbour in neighbours.into_iter().flatten() {
                if shown.len() < MAX_LINES && block_of(neighbour) == block_of(position) {
                    shown.insert(neighbour);
                }
            }
        }
    }
    let is_loose = |shown: &BTreeSet<usize>, position: usize| {
        let is_inside =
            shown.contains(&(position + 1)) && shown.contains(&position.wrapping_sub(1));
        !is_inside && !marked.contains(&position) && rows.get(position).is_some_and(Row::is_blank)
    };
    while let Some(loose) = shown.iter().copied().find(|position| is_loose(&shown, *position)) {
        shown.remove(&loose);
    }
    shown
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
