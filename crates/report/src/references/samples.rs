//! Reduces an aside that cites one sample, as in ``(E-3 `pod="web-a"` at 12:01:00)``, to its evidence.
//!
//! The series and the time are for the number check. Like a line number, they are not printed, since
//! a reader would take the time for that of the sentence.

use super::{ASIDE_BORDER, text_of};
use ledger::id::AnyId;
use ledger::text::Cited;
use ledger::text::tokens::Token;
use std::collections::VecDeque;

/// `rest` follows the citation `first`, which opens an aside. Directly adjacent asides are included.
pub(super) fn remove_places(first: Cited, rest: &mut VecDeque<Token>) {
    let (mut cited, mut position) = (first, 0);
    loop {
        if matches!(cited.id, AnyId::EvidenceId(_)) {
            remove_place(rest, position);
        }
        match (text_of(rest.get(position)), rest.get(position + 1)) {
            (ASIDE_BORDER, Some(Token::Citation(next))) => cited = *next,
            _ => return,
        }
        position += 2;
    }
}

fn remove_place(tokens: &mut VecDeque<Token>, start: usize) {
    let has_name =
        text_of(tokens.get(start)) == " " && matches!(tokens.get(start + 1), Some(Token::Code(_)));
    let end = if has_name { start + 2 } else { start };
    if let Some(Token::Text(text)) = tokens.get_mut(end)
        && let Some(after) = skip_time(text)
    {
        *text = after.to_owned();
        tokens.drain(start..end);
    }
}

/// `None` unless the text starts with a time of day that ends the aside.
fn skip_time(text: &str) -> Option<&str> {
    let (time, after) = text.strip_prefix(" at ")?.split_at_checked("12:01:00".len())?;
    let is_time = time.split(':').all(|part| part.len() == 2 && part.parse::<u8>().is_ok());
    (is_time && after.starts_with(')')).then_some(after)
}
