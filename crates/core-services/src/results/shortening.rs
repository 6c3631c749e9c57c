//! Shortens the texts of a preview, so that a page stays small whatever a source returns.
//!
//! All texts together get a fixed number of bytes. The longest ones are cut to one common length, and
//! end in an ellipsis. For example, a single stack trace among short lines stays whole, while 200 rows
//! with 100 kB each keep about 1 kB each. The raw response and the CSV have every text whole.

use evidence::reading::Cell;
use service_types::records::ResultContent;

/// A page has each text up to three times: in its row, in the row's details and in its data.
const MAX_PREVIEW_BYTES: usize = 256 * 1024;
/// A name or a short value is useless if it is cut any further.
const MIN_TEXT_BYTES: usize = 32;
/// A field takes markup even if it is empty. This allows 200 rows of 25 fields.
const MAX_PREVIEW_FIELDS: usize = 5_000;
/// This many rows show what a result is like, however wide they are.
const MIN_PREVIEW_ROWS: usize = 1;

pub(super) fn shorten_preview(content: &mut ResultContent) {
    let mut texts: Vec<&mut String> = Vec::new();
    match content {
        ResultContent::Lines { lines, .. } => {
            for line in lines.iter_mut() {
                keep_first_fields(&mut line.fields);
            }
            let kept = count_fitting_rows(lines.iter().map(|line| line.fields.len()));
            lines.truncate(kept);
            for line in lines {
                texts.push(&mut line.message);
                texts.extend(line.fields.iter_mut().flat_map(|(name, value)| [name, value]));
            }
        }
        ResultContent::Table { table, .. } => {
            texts.extend(table.columns.iter_mut().map(|column| &mut column.name));
            for cell in table.rows.iter_mut().flatten() {
                if let Cell::Text(text) = cell {
                    texts.push(text);
                }
            }
        }
        ResultContent::Series { rows, .. } => {
            texts.extend(rows.iter_mut().map(|row| &mut row.name))
        }
        _ => {}
    }
    let max_bytes = choose_common_length(texts.iter().map(|text| text.len()).collect());
    for text in texts.into_iter().filter(|text| text.len() > max_bytes) {
        text.truncate(text.floor_char_boundary(max_bytes));
        text.push('…');
        text.shrink_to_fit();
    }
}

/// The last field then says how many were left out.
fn keep_first_fields(fields: &mut Vec<(String, String)>) {
    let omitted = fields.len().saturating_sub(MAX_PREVIEW_FIELDS);
    if omitted > 0 {
        fields.truncate(MAX_PREVIEW_FIELDS);
        fields.push(("…".to_owned(), format!("{omitted} more fields")));
    }
}

fn count_fitting_rows(field_counts: impl Iterator<Item = usize>) -> usize {
    let mut fields = 0;
    let fitting = field_counts.take_while(|count| {
        fields += count;
        fields <= MAX_PREVIEW_FIELDS
    });
    fitting.count().max(MIN_PREVIEW_ROWS)
}

/// The greatest length at which texts of these `lengths` fit together.
fn choose_common_length(mut lengths: Vec<usize>) -> usize {
    lengths.sort_unstable();
    let mut remaining_bytes = MAX_PREVIEW_BYTES;
    for (position, length) in lengths.iter().enumerate() {
        let share = remaining_bytes / (lengths.len() - position);
        if *length > share {
            return share.max(MIN_TEXT_BYTES);
        }
        remaining_bytes -= length;
    }
    usize::MAX
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_texts_leave_their_room_to_long_ones() {
        assert_eq!(choose_common_length(vec![10, 100_000, 10]), usize::MAX);
        let lengths = vec![1_000_000, 144, 1_000_000];
        assert_eq!(choose_common_length(lengths), (256 * 1024 - 144) / 2);
    }
}
