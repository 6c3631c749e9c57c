//! The key by which a lead is dismissed.

use file_readers::input::text::truncate;

/// Short enough for the event that dismisses a lead.
const MAX_KEY_BYTES: usize = 400;

/// A lead's key is one short line.
pub fn to_key(text: &str) -> String {
    let line = text.split_whitespace().collect::<Vec<_>>().join(" ");
    truncate(&line, MAX_KEY_BYTES).trim_end().to_owned()
}
