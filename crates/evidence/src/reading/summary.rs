//! Builds the size-limited summary that the ledger stores for a reading.

use super::{Data, Headline, READER_VERSION, Reading, Reason, Remark, Summary};

/// The maximum size of a [`Summary`] serialized as JSON.
pub const MAX_SUMMARY_BYTES: usize = 8_192;

// Budgets in bytes of JSON text. Together with the names of the fields they stay below
// MAX_SUMMARY_BYTES: 64 + 400 + 1,200 + 600 + 300 + 60 + 6 x 220 + 300 + 6 x 270 + 800 = 6,664, and
// names, quotes and counts take less than 1,000.
const CODE_BYTES: usize = 64;
const FAILURE_BYTES: usize = 400;
const DETAIL_BYTES: usize = 1_200;
const HINT_BYTES: usize = 600;
const HEADLINE_BYTES: usize = 300;
const UNIT_BYTES: usize = 60;
const MISSING_BYTES: usize = 220;
const TRUNCATED_BYTES: usize = 300;
const REMARK_BYTES: usize = 270;
const SENTENCE_BYTES: usize = 800;
const MAX_ITEMS: usize = 6;

impl Reading {
    /// Returns everything except the data. Overlong text is truncated and ends with `…`.
    pub fn summary(&self) -> Summary {
        let (series, items) = self.data.counts();
        let mut missing: Vec<String> =
            self.missing.iter().take(MAX_ITEMS).map(|text| truncate(text, MISSING_BYTES)).collect();
        if let (Some(last), Some(more)) =
            (missing.last_mut(), self.missing.len().checked_sub(MAX_ITEMS).filter(|more| *more > 0))
        {
            *last = format!("and {} more", more + 1);
        }
        Summary {
            outcome: self.outcome,
            reason: self.reason.as_ref().map(|reason| Reason {
                code: truncate(&reason.code, CODE_BYTES),
                what: truncate(&reason.what, FAILURE_BYTES),
                detail: truncate(&reason.detail, DETAIL_BYTES),
                todo: truncate(&reason.todo, HINT_BYTES),
            }),
            headline: Headline {
                text: truncate(&self.headline.text, HEADLINE_BYTES),
                unit: truncate(&self.headline.unit, UNIT_BYTES),
            },
            missing,
            truncated: self.truncated.as_ref().map(|text| truncate(text, TRUNCATED_BYTES)),
            remarks: self
                .remarks
                .iter()
                .take(MAX_ITEMS)
                .map(|remark| Remark {
                    level: remark.level,
                    text: truncate(&remark.text, REMARK_BYTES),
                })
                .collect(),
            sentence: truncate(&self.sentence(), SENTENCE_BYTES),
            series,
            items,
            reader: READER_VERSION,
        }
    }
}

impl Data {
    /// Returns the number of series and the number of points, rows, lines or names.
    pub fn counts(&self) -> (u64, u64) {
        let count = |len: usize| u64::try_from(len).unwrap_or(u64::MAX);
        match self {
            Self::Nothing | Self::Total(_) => (0, 0),
            Self::Series { series } => {
                (count(series.len()), series.iter().map(|series| count(series.points.len())).sum())
            }
            Self::Table(table) => (0, count(table.rows.len())),
            Self::Lines { lines, .. } => (0, count(lines.len())),
            Self::Names { names } => (0, count(names.len())),
            Self::Text { .. } => (0, 1),
        }
    }
}

/// Truncates `text` at a character boundary to at most `budget` bytes after JSON escaping.
fn truncate(text: &str, budget: usize) -> String {
    let ellipsis = '…';
    let mut used = 0;
    let mut prefix_len = 0; // The longest prefix that leaves room for the ellipsis.
    for (at, char) in text.char_indices() {
        used += match char {
            '"' | '\\' | '\n' | '\r' | '\t' | '\u{8}' | '\u{c}' => 2,
            char if char < ' ' => 6,
            char => char.len_utf8(),
        };
        if used > budget {
            return text.get(..prefix_len).unwrap_or_default().chars().chain([ellipsis]).collect();
        }
        if used + ellipsis.len_utf8() <= budget {
            prefix_len = at + char.len_utf8();
        }
    }
    text.to_owned()
}
