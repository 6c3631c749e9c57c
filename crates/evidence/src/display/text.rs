//! Capitalizes, ends and shortens text.

pub const SENTENCE_ENDS: [char; 4] = ['.', '!', '?', '…'];

/// Puts the first character in upper case.
pub fn capitalize(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect()
}

/// Replaces each run of whitespace with one space, also at the ends.
pub fn collapse_spaces(text: &str) -> String {
    let mut letters: Vec<char> =
        text.chars().map(|letter| if letter.is_whitespace() { ' ' } else { letter }).collect();
    letters.dedup_by(|letter, previous| *letter == ' ' && *previous == ' ');
    letters.into_iter().collect()
}

/// Trims the text, and adds a full stop unless it is empty or has ended already.
pub fn end_sentence(text: &str) -> String {
    let text = text.trim();
    let stop = if text.is_empty() || text.ends_with(SENTENCE_ENDS) { "" } else { "." };
    format!("{text}{stop}")
}

/// Keeps the first `max_chars` characters, and marks a cut with an ellipsis.
pub fn shorten(text: &str, max_chars: usize) -> String {
    match text.char_indices().nth(max_chars) {
        Some((end, _)) => format!("{}…", text.split_at(end).0.trim_end()),
        None => text.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_first_character_is_capitalized() {
        assert_eq!(["", "état of gRPC", "5xx"].map(capitalize), ["", "État of gRPC", "5xx"]);
    }

    #[test]
    fn a_sentence_ends_once() {
        let ended = [" ", "It fell ", "It fell.", "Did it?", "It…"].map(end_sentence);
        assert_eq!(ended, ["", "It fell.", "It fell.", "Did it?", "It…"]);
    }

    #[test]
    fn only_longer_text_is_cut_and_marked() {
        assert_eq!(shorten("größe", 5), "größe");
        assert_eq!(shorten("größe", 3), "grö…");
        assert_eq!(shorten("two words", 4), "two…");
    }
}
