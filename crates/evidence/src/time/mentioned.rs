//! Finds the one time that a sentence mentions.
//!
//! A wrong time is worse than none. `05:59 UTC+2` is converted, but `05:59 Berlin time` gives no
//! time, because its offset is not written.

use super::{Micros, TimeContext, Zone, is_zone_name, written};

/// Where the first colon is in `05:59`.
const CLOCK_COLON: usize = 2;
/// Where the first colon is in `2026-09-10T05:59`.
const TIMESTAMP_COLON: usize = 13;
/// As in `10 Sep 2026`.
const MAX_DATE_WORDS: usize = 3;
/// After one of these words, a time is a bound or lies on another day.
const VAGUE_WORDS: &str = "before by until yesterday";
/// These words name another clock only if they follow a time.
const CLOCK_WORDS: &str = "a.m am central eastern local mountain msk p.m pacific pm";
/// These words name another clock if they precede `time`.
const CLOCK_OWNERS: &str = "local my our server their your";
/// The first parts of names such as `Europe/Berlin`.
const ZONE_AREAS: &str = "africa america asia atlantic australia europe indian pacific us";
/// As in `AKST`.
const MAX_ABBREVIATION_BYTES: usize = 4;

impl TimeContext {
    /// Returns the time that `text` mentions, if it has exactly one and its zone is clear. A text
    /// that hints at no zone is in UTC.
    pub fn find_mentioned_time(&self, text: &str) -> Option<Micros> {
        let text = text.replace('–', " –").replace('−', "-");
        let words: Vec<&str> = text.split_whitespace().collect();
        let (before, rest) = words.split_at(words.iter().position(|word| is_time(word))?);
        let rest = rest.join(" ");
        let (clock, rest) = split_clock(&rest)?;
        let zone = written::zone(rest);
        let mut after = zone.map_or(rest, |(_, rest)| rest).split(' ');
        let is_whole_word = after.next().is_some_and(|end| strip_punctuation(end).is_empty());
        let after: Vec<&str> = after.collect();
        let before = before.strip_suffix(&["at"]).unwrap_or(before);
        let is_unclear = !is_whole_word
            || before.last().is_some_and(|last| is_among(last, VAGUE_WORDS))
            || after.iter().any(|word| is_time(word))
            || starts_with_offset(&after, zone.is_some())
            || zone.is_none() && hints_at_other_zone(before, &after);
        if is_unclear {
            return None;
        }
        let offset = match zone {
            None | Some((0, _)) => String::new(),
            Some((minutes, _)) => Zone::fixed(minutes).offset(self.now()),
        };
        let before: Vec<&str> = before.iter().copied().map(strip_punctuation).collect();
        (0..=MAX_DATE_WORDS).rev().find_map(|count| {
            let day = before.get(before.len().checked_sub(count)?..)?.join(" ");
            self.parse("at", &format!("{day} {clock} {offset}")).ok()
        })
    }
}

fn strip_punctuation(word: &str) -> &str {
    word.trim_matches(|letter: char| !letter.is_alphanumeric())
}

fn is_among(word: &str, list: &str) -> bool {
    list.split(' ').any(|known| known.eq_ignore_ascii_case(strip_punctuation(word)))
}

fn is_time(word: &str) -> bool {
    let word = strip_punctuation(word);
    word.starts_with(|first: char| first.is_ascii_digit())
        && matches!(word.find(':'), Some(CLOCK_COLON | TIMESTAMP_COLON))
}

/// Splits a text after the digits of its leading time. Returns `None` for what may be a range, such
/// as `09:00-10:00`.
fn split_clock(text: &str) -> Option<(&str, &str)> {
    let text = text.trim_start_matches(|letter: char| !letter.is_ascii_digit());
    let colon = text.find(':')?;
    let is_of_clock = |letter: char| letter.is_ascii_digit() || matches!(letter, ':' | '.');
    let beyond = text.get(colon..)?.trim_start_matches(is_of_clock);
    let clock = text.strip_suffix(beyond)?.trim_end_matches([':', '.']);
    let rest = text.strip_prefix(clock)?;
    let is_range = colon == CLOCK_COLON
        && (rest.starts_with('-') || rest.strip_prefix(" -").is_some_and(is_time));
    (!is_range).then_some((clock, rest))
}

/// Whether the words may start with an offset that was not understood, as in `UTC +2` or `UTC + 2`.
fn starts_with_offset(words: &[&str], follows_zone: bool) -> bool {
    let Some(first) = words.first() else { return false };
    let unsigned = first.trim_start_matches(['(', '[']).strip_prefix(['+', '-', '–']);
    let digits =
        if follows_zone && unsigned == Some("") { words.get(1).copied() } else { unsigned };
    digits.is_some_and(|digits| digits.starts_with(char::is_numeric))
}

/// Whether the words before and after a time suggest that it is not in UTC.
fn hints_at_other_zone(before: &[&str], after: &[&str]) -> bool {
    let is_clock_word = after.first().copied().map(strip_punctuation).is_some_and(|next| {
        let capitals = next.to_uppercase();
        is_among(next, CLOCK_WORDS)
            || is_other_zone(&capitals)
            || next.len() <= MAX_ABBREVIATION_BYTES && next.ends_with('T')
    });
    let is_beside_time = matches!(after, [_, "time"] | [_, "time." | "time," | "time)", ..])
        || matches!(before, [.., place, "time" | "time:"] if is_clock_owner(place));
    // The first word has a capital anyway, as in "Response time rose".
    let mut pairs = before.windows(2).skip(1).chain(after.windows(2));
    let names_clock = pairs.any(|pair| {
        matches!(pair, [owner, noun] if is_among(noun, "time timezone") && is_clock_owner(owner))
    });
    is_clock_word
        || is_beside_time
        || names_clock
        || before.iter().chain(after).any(|word| is_other_zone(strip_punctuation(word)))
}

/// Whether the word may say whose time is meant, as `Berlin` and `our` do, but `CPU` does not.
fn is_clock_owner(word: &str) -> bool {
    let word = strip_punctuation(word);
    word.starts_with(char::is_uppercase) && word.contains(char::is_lowercase)
        || is_among(word, CLOCK_OWNERS)
}

fn is_other_zone(word: &str) -> bool {
    match word.strip_prefix("UTC").or_else(|| word.strip_prefix("GMT")) {
        Some(offset) => offset.starts_with(['+', '-']),
        None => {
            is_zone_name(word)
                || word.split_once('/').is_some_and(|(area, _)| is_among(area, ZONE_AREAS))
        }
    }
}
