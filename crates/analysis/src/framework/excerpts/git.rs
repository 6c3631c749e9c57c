//! Excerpts of the results of a code source: diffs, files, matches and lists of commits.

use super::code::{Row, excerpt_items, excerpt_passage};
use super::tables::{Candidate, choose_from_table};
use super::{Excerpt, Selection, join_details};
use evidence::display::shorten;
use evidence::query::code::{LineKind, field};
use evidence::reading::{Line, Reading};
use evidence::time::Micros;
use std::rc::Rc;
use views::proof::{TableProof, TableRow};

const MAX_SUBJECT_CHARS: usize = 120;

/// `None` if the picked lines do not exist.
pub fn excerpt_git(reading: &Reading, lines: &[Line], selection: &Selection) -> Option<Excerpt> {
    let mut excerpt = excerpt_lines(lines, selection)?;
    if reading.truncated.is_some() {
        excerpt.mark_truncated();
    }
    Some(excerpt)
}

fn excerpt_lines(lines: &[Line], selection: &Selection) -> Option<Excerpt> {
    let commits: Vec<&Line> =
        lines.iter().filter(|line| LineKind::of(line) == LineKind::Commit).collect();
    if commits.len() == lines.len() {
        return excerpt_commits(&commits, selection);
    }
    let is_match = |line: &Line| {
        LineKind::of(line) == LineKind::Source && line.find_field(field::PATH).is_some()
    };
    let mut excerpt = if lines.iter().any(is_match) {
        excerpt_items(&list_rows(lines, |_| true), selection, "matching line")?
    } else {
        excerpt_diff_or_file(lines, selection)?
    };
    if let [commit] = commits.as_slice() {
        excerpt.title = Some(format!("Commit “{}”", shorten(&commit.message, MAX_SUBJECT_CHARS)));
        let release = name_release(commit).map(|release| format!("at {release}"));
        excerpt.detail = join_details([excerpt.detail, release.unwrap_or_default()]);
    }
    Some(excerpt)
}

/// A result does not tell tags from branches, so this takes a name with a version's digits and dots.
fn name_release(commit: &Line) -> Option<&str> {
    let mut names = commit.find_field(field::REFS)?.split(", ");
    names.find(|name| name.contains('.') && name.contains(|letter: char| letter.is_ascii_digit()))
}

fn excerpt_diff_or_file(lines: &[Line], selection: &Selection) -> Option<Excerpt> {
    let is_code = |line: &Line| {
        let kind = LineKind::of(line);
        matches!(kind, LineKind::Added | LineKind::Removed | LineKind::Unchanged | LineKind::Source)
    };
    let is_text = |line: &Line| LineKind::of(line) == LineKind::Text;
    let picked: Vec<&Line> = lines.iter().filter(|line| selection.is_picked(line.index)).collect();
    if picked.iter().any(|line| is_code(line) || is_text(line)) {
        let is_wanted =
            |line: &Line| is_code(line) || (is_text(line) && selection.is_picked(line.index));
        return excerpt_passage(&list_rows(lines, is_wanted), selection);
    }
    if picked.is_empty() && !selection.is_whole() {
        return None;
    }
    // A picked heading stands for its file, and a picked commit for all of them.
    let is_in_scope = |line: &Line| {
        let covers =
            |heading: &&Line| [line.origin.1.as_str(), ""].contains(&heading.origin.1.as_str());
        picked.is_empty() || picked.iter().any(covers)
    };
    let whole = Selection { picked: Vec::new(), ..selection.clone() };
    let code = list_rows(lines, |line| is_code(line) && is_in_scope(line));
    // Statistics and folders have no code.
    excerpt_passage(&code, &whole)
        .or_else(|| excerpt_items(&list_rows(lines, is_text), &whole, "line"))
}

fn list_rows(lines: &[Line], is_wanted: impl Fn(&Line) -> bool) -> Vec<Row> {
    let mut rows = Vec::new();
    let mut path: Rc<str> = Rc::default();
    let mut block = 0;
    for line in lines {
        let kind = LineKind::of(line);
        if *path != line.origin.1 {
            path = line.origin.1.as_str().into();
        }
        if matches!(kind, LineKind::Heading | LineKind::Hunk) {
            block += 1;
        }
        if !is_wanted(line) {
            continue;
        }
        let mut names = [field::NEW, field::OLD, field::LINE].into_iter();
        let number = names.find_map(|name| line.find_field(name)?.parse().ok());
        let row = match kind {
            LineKind::Added | LineKind::Removed | LineKind::Unchanged => {
                Row::of_hunk(line.index, number, &line.message)
            }
            _ => Row { number, ..Row::new(line.index, &line.message) },
        };
        rows.push(Row { path: Rc::clone(&path), block, ..row });
    }
    rows
}

fn excerpt_commits(commits: &[&Line], selection: &Selection) -> Option<Excerpt> {
    let to_row = |commit: &&Line| {
        TableRow::new(
            vec![
                shorten(&commit.message, MAX_SUBJECT_CHARS),
                commit.at.map(Micros::short).unwrap_or_default(),
                name_release(commit).unwrap_or_default().to_owned(),
            ],
            selection.is_picked(commit.index),
        )
    };
    let table = TableProof::new(
        ["Commit", "Committed", "Tag or branch"].map(str::to_owned).to_vec(),
        commits.iter().map(to_row).collect(),
    );
    // A claim often names a commit by its hash or its file, neither of which is shown.
    let hidden = commits.iter().map(|commit| {
        [field::COMMIT, field::FILES]
            .map(|name| commit.find_field(name).unwrap_or_default())
            .join(" ")
    });
    let candidate = Candidate { table, keys: vec![0], hidden: hidden.collect(), noun: "commit" };
    choose_from_table(candidate, selection)
}
