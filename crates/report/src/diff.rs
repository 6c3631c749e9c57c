//! Compares two versions of a post-mortem.

use super::{Block, DRAFT, Document, Section};
use ledger::text::{Prose, escape_markdown};
use pulldown_cmark::{Event, Options, Parser};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Difference {
    /// The section heading, "Title", or the name of a fact such as "Severity".
    pub section: String,
    /// The old text; `None` if added. Table cells are joined with ` | `.
    pub was: Option<Prose>,
    /// The new text; `None` if removed.
    pub now: Option<Prose>,
}

/// Lists differences in document order. Rows are matched by their first cell, paragraphs by
/// their full text.
pub fn diff(before: &Document, now: &Document) -> Vec<Difference> {
    let mut differences = compare_headers(before, now);
    differences.extend(compare_order(before, now));
    for section in &now.sections {
        let old = before.sections.iter().find(|old| old.anchor == section.anchor);
        if let Some(old) = old.filter(|old| old.heading != section.heading) {
            let [was, now] =
                [old, section].map(|named| Some(Prose(escape_markdown(&named.heading))));
            differences.push(Difference { section: "Heading".to_owned(), was, now });
        }
        compare(
            section,
            &old.map(split_section).unwrap_or_default(),
            &split_section(section),
            &mut differences,
        );
    }
    for removed in before
        .sections
        .iter()
        .filter(|old| !now.sections.iter().any(|section| section.anchor == old.anchor))
    {
        compare(removed, &split_section(removed), &[], &mut differences);
    }
    differences
}

/// Compares the titles and the facts, except for the version, which always differs.
fn compare_headers(before: &Document, now: &Document) -> Vec<Difference> {
    let to_prose = |text: &str| Prose(escape_markdown(text));
    let mut rows = vec![Difference {
        section: "Title".to_owned(),
        was: Some(to_prose(&before.title)),
        now: Some(to_prose(&now.title)),
    }];
    for (name, _) in now.facts.iter().chain(&before.facts) {
        if name.starts_with(DRAFT.0) || rows.iter().any(|row| row.section == *name) {
            continue;
        }
        let [was, now] = [before, now].map(|document| {
            let fact = document.facts.iter().find(|(other, _)| other == name);
            fact.map(|(_, value)| to_prose(value))
        });
        rows.push(Difference { section: name.clone(), was, now });
    }
    rows.retain(|row| row.was != row.now);
    rows
}

/// Compares the order of the sections that both documents have.
fn compare_order(before: &Document, now: &Document) -> Option<Difference> {
    let find_position =
        |section: &Section| before.sections.iter().position(|old| old.anchor == section.anchor);
    let name = |sections: &[&Section]| {
        let headings: Vec<_> = sections.iter().map(|section| section.heading.as_str()).collect();
        Some(Prose(escape_markdown(&headings.join(", "))))
    };
    let mut seen = BTreeSet::new();
    let mut shared: Vec<_> = now.sections.iter().collect();
    shared.retain(|section| find_position(section).is_some_and(|position| seen.insert(position)));
    let now = name(&shared);
    shared.sort_by_key(|section| find_position(section));
    let was = name(&shared);
    (was != now).then(|| Difference { section: "Order of the sections".to_owned(), was, now })
}

/// A list, a table or a block of code stays whole.
fn split_paragraphs(text: &str) -> Vec<&str> {
    let mut paragraphs = Vec::new();
    let mut end = 0;
    for (event, range) in Parser::new_ext(text, Options::ENABLE_TABLES).into_offset_iter() {
        if matches!(event, Event::Start(_)) && range.start >= end {
            paragraphs.extend(text.get(end..range.end));
            end = range.end;
        }
    }
    paragraphs.extend(text.get(end..));
    let trimmed =
        paragraphs.into_iter().map(|paragraph| paragraph.trim_start_matches('\n').trim_end());
    trimmed.filter(|paragraph| !paragraph.is_empty()).collect()
}

/// The matching key and the text of a row or paragraph.
type Piece = (String, String);

fn split_section(section: &Section) -> Vec<Piece> {
    let mut pieces = Vec::new();
    for block in &section.blocks {
        match block {
            // A drawing's entries are compared through the table below it.
            Block::Drawing { .. } => {}
            // A step has its role and its time only in its heading.
            Block::Heading(text) => pieces.push((text.clone(), escape_markdown(text))),
            Block::Prose(Prose(text)) => {
                pieces.extend(
                    split_paragraphs(text)
                        .into_iter()
                        .map(|paragraph| (paragraph.to_owned(), paragraph.to_owned())),
                );
            }
            Block::Chart { caption: Prose(text), .. } => pieces.push((text.clone(), text.clone())),
            Block::Table { rows, .. } => {
                for row in rows {
                    let name = row.first().map(|cell| cell.0.clone()).unwrap_or_default();
                    pieces.push((
                        name,
                        row.iter().map(|cell| cell.0.as_str()).collect::<Vec<_>>().join(" | "),
                    ));
                }
            }
        }
    }
    pieces
}

fn compare(section: &Section, before: &[Piece], now: &[Piece], differences: &mut Vec<Difference>) {
    let difference = |was: Option<&Piece>, now: Option<&Piece>| {
        let prose = |piece: &Piece| Prose(piece.1.clone());
        Difference { section: section.heading.clone(), was: was.map(prose), now: now.map(prose) }
    };
    // Unchanged pieces are set aside first, because several rows can start with the same cell.
    let mut removed: Vec<&Piece> = before.iter().filter(|old| !now.contains(old)).collect();
    for piece in now.iter().filter(|piece| !before.contains(piece)) {
        let old =
            removed.iter().position(|old| old.0 == piece.0).map(|index| removed.remove(index));
        differences.push(difference(old, Some(piece)));
    }
    differences.extend(removed.into_iter().map(|old| difference(Some(old), None)));
}
