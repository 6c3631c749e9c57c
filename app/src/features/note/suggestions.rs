//! Completes `#` to a citation and `@` to a member's name.

use ledger::model::actor::Names;
use ledger::model::state::State;
use views::chip::find_items;

const MAX_SUGGESTIONS: usize = 6;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Suggestion {
    /// Replaces the typed word.
    pub(super) insertion: String,
    pub(super) description: String,
}

/// The word that ends at `caret`, which counts UTF-16 code units as browsers do.
pub(super) fn word_before(text: &str, caret: usize) -> String {
    let before = String::from_utf16_lossy(&text.encode_utf16().take(caret).collect::<Vec<_>>());
    before
        .rsplit(|letter: char| letter.is_whitespace() || letter == '(')
        .next()
        .unwrap_or_default()
        .to_owned()
}

/// Whether the line has a bracket that is still open at `caret`.
pub(super) fn has_open_bracket(text: &str, caret: usize) -> bool {
    text.encode_utf16().take(caret).fold(false, |is_open, unit| match u8::try_from(unit) {
        Ok(b'(') => true,
        Ok(b')' | b'\n') => false,
        _ => is_open,
    })
}

pub(crate) fn suggest(state: &State, names: &Names, word: &str) -> Vec<Suggestion> {
    match word.split_at_checked(1) {
        Some(("#", search)) => find_items(state, "", search, MAX_SUGGESTIONS)
            .into_iter()
            .map(|item| Suggestion { insertion: item.id.to_string(), description: item.text })
            .collect(),
        Some(("@", search)) => (state.members.keys())
            .filter_map(|member| names.0.get(member))
            .map(|member| Suggestion {
                insertion: format_mention(&member.name),
                description: member.name.clone(),
            })
            .filter(|found| found.insertion.to_lowercase().contains(&search.to_lowercase()))
            .take(MAX_SUGGESTIONS)
            .collect(),
        _ => Vec::new(),
    }
}

fn format_mention(name: &str) -> String {
    let words: Vec<&str> = name
        .split(|letter: char| !letter.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .collect();
    format!("@{}", words.join("-"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_caret_counts_utf16_units() {
        assert_eq!(word_before("🔥 (#pool) is full", 9), "#pool");
        assert_eq!(word_before("mail ada@example.org", 11), "ada@ex");
    }

    #[test]
    fn a_completed_mention_reaches_its_member() {
        for name in ["Ada", "Kafka on-call", "Zoë O'Neil (DBA)"] {
            assert!(ledger::text::mentions(&format_mention(name), name), "{name}");
        }
    }
}
