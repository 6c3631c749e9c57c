//! The rows of the running note, with each retraction and ruling at its own time.

use evidence::time::Micros;
use views::chip::Chips;
use views::note_feed::{NoteFeed, NoteRow};
use views::reversal::{Reversal, Reversals};

#[derive(Clone, PartialEq)]
pub(crate) struct Feed {
    /// Newest first.
    pub(crate) rows: Vec<Row>,
    /// Number of older entries omitted.
    pub(crate) older: u32,
    pub(crate) chips: Chips,
}

#[derive(Clone, PartialEq)]
pub(crate) enum Row {
    Note(NoteRow),
    Reversal(Box<Reversal>),
}

impl Feed {
    pub(crate) fn new(note: NoteFeed, reversals: Reversals) -> Self {
        let mut rows: Vec<Row> = note.rows.iter().cloned().map(Row::Note).collect();
        // Inserting the oldest first leaves the positions of the newer ones as they are.
        for reversal in reversals.entries.into_iter().rev() {
            let position = note.find_position(reversal.recorded.at).unwrap_or(note.rows.len());
            rows.insert(position, Row::Reversal(Box::new(reversal)));
        }
        let mut chips = note.chips;
        chips.extend(reversals.chips);
        Self { rows, older: note.older, chips }
    }
}

impl Row {
    /// The row's URL fragment.
    pub(super) fn anchor(&self) -> String {
        match self {
            Self::Note(row) => row.anchor(),
            Self::Reversal(reversal) => reversal.anchor(),
        }
    }

    /// `None` for the heading of a pass.
    pub(super) fn find_time(&self) -> Option<Micros> {
        match self {
            Self::Note(NoteRow::Pass(_)) => None,
            Self::Note(NoteRow::Entry(entry)) => Some(entry.at),
            Self::Note(NoteRow::Prediction { at, .. }) => Some(*at),
            Self::Reversal(reversal) => Some(reversal.recorded.at),
        }
    }
}
