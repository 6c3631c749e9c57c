//! Building blocks for sections.

use super::{Block, Section};
use ledger::model::state::AuthoredText;
use ledger::text::Prose;
use std::sync::Arc;

pub use ledger::model::event::heading;

pub(super) fn section(anchor: &str, heading: &str, blocks: Vec<Block>) -> Section {
    Section { anchor: anchor.to_owned(), heading: heading.to_owned(), blocks }
}

/// Omits columns that are empty in every row, and the whole table if it has no rows.
pub(super) fn table<const N: usize>(columns: [&str; N], rows: Vec<[String; N]>) -> Vec<Block> {
    if rows.is_empty() {
        return Vec::new();
    }
    let used: [bool; N] = std::array::from_fn(|index| {
        rows.iter().filter_map(|row| row.get(index)).any(|cell| !cell.is_empty())
    });
    let select = |cells: [String; N]| {
        cells.into_iter().zip(used).filter_map(|(cell, is_used)| is_used.then_some(cell))
    };
    vec![Block::Table {
        columns: select(columns.map(str::to_owned)).collect(),
        rows: rows.into_iter().map(|row| select(row).map(Prose).collect()).collect(),
    }]
}

pub(super) fn prose(text: impl Into<String>) -> Block {
    Block::Prose(Prose(text.into()))
}

pub(super) fn prose_blocks(written: Option<&Arc<AuthoredText>>) -> Vec<Block> {
    written.map(|written| prose(&written.text)).into_iter().collect()
}

/// Returns a sentence that counts the removed items, if there are any.
pub(super) fn truncate<T>(items: &mut Vec<T>, limit: usize) -> Option<Block> {
    let omitted = items.len().saturating_sub(limit);
    items.truncate(limit);
    (omitted > 0).then(|| prose(format!("{omitted} more not shown.")))
}
