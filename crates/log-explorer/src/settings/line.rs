//! Reads the flags and settings to which one log line gives a new value.
//!
//! Named values are tried first (`pairs`), and then the wording of the message (`sentence`). `secrets`
//! decides whether the values may be shown. For example, `Flag beta updated: 5 -> 50` is described as
//! `Flag beta 5 → 50`, and `Setting db.password changed from a to b` as `Setting db.password changed`.

use super::tokens::split_tokens;
use super::words::{FLAG_NOUNS, SETTING_NOUNS, is_in, split_words};
use super::{pairs, secrets, sentence};
use evidence::display::shorten;
use evidence::secrets::mask;
use file_readers::input::text::{before, truncate};

/// A line that announces a change is short. This bounds the work on others.
const MAX_MESSAGE_BYTES: usize = 1_000;
/// Longer than the keys of common systems, and short enough for a title.
const MAX_NAME_CHARS: usize = 80;

/// What a line calls the thing that changed. If it has both nouns, the first counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Noun {
    Flag,
    Setting,
    /// The line says only that some settings changed. Its own words stand for the name.
    Unnamed,
}

impl Noun {
    pub fn of(word: &str) -> Option<Self> {
        if is_in(FLAG_NOUNS, word) {
            Some(Self::Flag)
        } else if is_in(SETTING_NOUNS, word) {
            Some(Self::Setting)
        } else {
            None
        }
    }
}

/// A value that a line gives to a flag or setting. It has no `Debug`, since a value may be secret.
#[derive(Clone, PartialEq, Eq)]
pub struct Assignment {
    pub(super) noun: Noun,
    pub name: String,
    pub(super) old: Option<String>,
    pub(super) new: Option<String>,
    /// Whether the line says that the value differs from the one before. `set to 5` does not.
    pub is_change: bool,
}

impl Assignment {
    pub fn has_name(&self) -> bool {
        self.noun != Noun::Unnamed
    }

    pub fn is_flag(&self) -> bool {
        self.noun == Noun::Flag
    }

    pub fn has_same_value(&self, other: &Self) -> bool {
        self.new == other.new
    }

    /// Such as `Flag beta 5 → 50`. `message` is that of its line.
    pub fn describe(&self, message: &str) -> String {
        if secrets::may_be_secret(&self.name, message) {
            return "A setting changed".to_owned();
        }
        let name = shorten(&self.name, MAX_NAME_CHARS);
        let subject = match self.noun {
            Noun::Flag => format!("Flag {name}"),
            Noun::Setting => format!("Setting {name}"),
            Noun::Unnamed => {
                let mut letters = name.chars();
                let first = letters.next().into_iter().flat_map(char::to_uppercase);
                return first.chain(letters).collect();
            }
        };
        let mut values = self.old.iter().chain(&self.new);
        let may_show = values.all(|value| secrets::may_show(value, &self.name, message));
        let show = |value: &str| if value.is_empty() { "empty" } else { value }.to_owned();
        match (&self.old, &self.new) {
            (Some(old), Some(new)) if may_show => {
                format!("{subject} {} → {}", show(old), show(new))
            }
            (None, Some(new)) if may_show => format!("{subject} set to {}", show(new)),
            _ => format!("{subject} changed"),
        }
    }
}

pub fn read_assignments(message: &str, fields: &[(String, String)]) -> Vec<Assignment> {
    let tokens = split_tokens(truncate(before(message, "\n"), MAX_MESSAGE_BYTES));
    let mut assignments = match pairs::read(&tokens, fields) {
        Some(assignment) => vec![assignment],
        None => sentence::read(&tokens, find_logger_noun(fields)),
    };
    assignments.retain(|assignment| {
        let is_same = assignment.old.is_some() && assignment.old == assignment.new;
        !is_same && assignment.name.contains(char::is_alphabetic) && !assignment.name.contains('=')
    });
    assignments
}

/// Masks the recognized secrets, and then those in prose, as in `password changed from a to b`. In the
/// other order, a word such as `Bearer` could be gone before its token is found.
pub fn mask_message(message: &str, fields: &[(String, String)]) -> String {
    let mut text = mask(message).into_owned();
    for Assignment { name, old, new, .. } in read_assignments(message.trim_start(), fields) {
        let mut values: Vec<_> = old.into_iter().chain(new).collect();
        values.retain(|value| {
            secrets::mentions_secret(&name, message) && !secrets::may_show(value, &name, message)
        });
        values.extend(secrets::may_be_secret(&name, message).then_some(name));
        // A pattern's `<*>` and an earlier `[masked]` are read as quoted values.
        values.retain(|value| !matches!(value.as_str(), "*" | "masked"));
        // One value may contain the other.
        values.sort_by_key(String::len);
        for value in values.iter().rev() {
            text = mask_word(&text, &mask(value));
        }
    }
    text
}

/// Leaves longer words whole, since a value such as `1` is also part of many commits.
fn mask_word(text: &str, word: &str) -> String {
    let is_in_word = |letter: char| letter.is_ascii_alphanumeric();
    let mut masked = String::new();
    let mut rest = text;
    while let Some((start, end)) = rest.split_once(word).filter(|_| !word.is_empty()) {
        masked.push_str(start);
        let is_part = masked.ends_with(is_in_word) || end.starts_with(is_in_word);
        masked.push_str(if is_part { word } else { "[masked]" });
        rest = end;
    }
    masked + rest
}

/// The noun in the last part of a logger's name. Its packages say little: `config` holds all sorts.
fn find_logger_noun(fields: &[(String, String)]) -> Option<Noun> {
    let (_, logger) = fields.iter().find(|(name, _)| name.to_lowercase().contains("logger"))?;
    split_words(logger.rsplit('.').next()?).iter().filter_map(|word| Noun::of(word)).min()
}

#[cfg(test)]
mod tests {
    use super::mask_message;

    #[test]
    fn a_short_secret_is_masked_once_and_breaks_no_other_word() {
        let message =
            "Setting smtp.password changed from 1 to 2 (4f2a91c7, ghp_a1bcdefghijklmnopqrst)";
        let masked = mask_message(message, &[]);
        assert!(masked.contains("from [masked] to [masked] (4f2a91c7, "), "{masked}");
        assert!(!masked.contains("klmnop"), "{masked}");
        assert_eq!(mask_message(&masked, &[]), masked);
    }

    #[test]
    fn a_pattern_keeps_its_wildcards() {
        let template = "Setting smtp.password changed from <*> to <*>";
        assert_eq!(mask_message(template, &[]), template);
    }
}
