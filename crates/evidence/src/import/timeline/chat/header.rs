//! Recognizes the author and the time above a chat message.

use super::is_emoji;
use crate::import::timeline::code::Line;
use crate::import::timeline::layout::{count_indent, is_heading, is_list_item};
use crate::import::timeline::{LineParser, list_tails, strip_word};
use crate::time::written::{self, Clock};

/// Slack allows names of 80 characters, and a day with its time takes up to 40.
const MAX_HEADER_CHARS: usize = 120;
/// More words are a sentence, unless the layout shows that they are a name.
const MAX_NAME_WORDS: usize = 4;
/// Enough for `< 1 minute ago`, or for a day and time in another language.
const MAX_VAGUE_WORDS: usize = 4;
/// Fewer capitals are the initials of a person.
const MIN_BADGE_LETTERS: usize = 3;
/// What Slack puts between a name and a time.
const GAPS: [&str; 3] = ["  ", "\t", " ["];
/// What Discord puts there. Sentences have it too.
const DASH: char = '\u{2014}';
/// Slack's badge for a bot, which may be attached to its name.
const APP_BADGE: &str = "APP";

#[derive(Clone, Copy)]
pub(super) struct Header<'a> {
    /// Empty in a follow-up, whose author wrote the message above.
    pub name: &'a str,
    /// The time as it is written, such as `Yesterday at 11:58 PM`.
    pub stamp: &'a str,
    /// `None` if the stamp is vague, as `2 days ago` is.
    pub clock: Option<Clock>,
    /// The start of the message, if it shares the header's line.
    pub text: &'a str,
    /// Whether the layout sets the name apart from the time, which the text of a message would not.
    pub is_certain: bool,
    /// The number of lines.
    pub height: usize,
}

impl<'a> Header<'a> {
    /// Returns the header that starts at the first line.
    pub fn parse(lines: &[Line<'a>], parser: &LineParser<'_>) -> Option<Self> {
        let line = lines.first().filter(|line| !line.is_code)?;
        let header = match Self::parse_line(line.text, parser) {
            Some(header) if header.name.is_empty() => header.clock.and(Some(header)),
            Some(header) if parser.starts_entry(line.text) || !is_name(header.name) => None,
            Some(header) => Some(header),
            None => {
                Self::parse_below_name(line, lines.get(1).filter(|next| !next.is_code)?, parser)
            }
        }?;
        let name = Some(strip_badges(header.name)).filter(|name| !name.is_empty());
        (header.clock.is_some() || line.follows_gap)
            .then_some(Self { name: name.unwrap_or(header.name), ..header })
    }

    pub fn has_day(&self) -> bool {
        written::clock(self.stamp).is_none()
    }

    /// Whether the word before the time is a status, or a mark such as `WORKFLOW`, of the name `above`.
    fn has_badge_of(&self, above: &Line<'_>) -> bool {
        let word = self.name;
        let is_mark =
            word.len() >= MIN_BADGE_LETTERS && word.bytes().all(|byte| byte.is_ascii_uppercase());
        word == APP_BADGE || is_emoji(word) || is_mark && self.is_certain && above.follows_gap
    }

    /// Parses a line that ends with a time. Its `name` is whatever precedes that time.
    fn parse_line(line: &'a str, parser: &LineParser<'_>) -> Option<Self> {
        let line = line.trim();
        let build = |name: &'a str, stamp: &'a str, is_certain: bool| {
            let clock = parse_stamp(stamp, parser);
            Self { name: name.trim_end(), stamp, clock, text: "", is_certain, height: 1 }
        };
        // A follow-up may be copied as `[9:17 AM]Its text`.
        if let Some((stamp, text)) = line.strip_prefix('[').and_then(|rest| rest.split_once(']'))
            && !text.starts_with([' ', '(', ':'])
            && parse_stamp(stamp, parser).is_some()
        {
            return Some(Self { text, ..build("", stamp, false) });
        }
        let line = line.trim_start_matches([DASH, ' ']).trim_end_matches(']');
        if line.chars().count() > MAX_HEADER_CHARS {
            return None;
        }
        let set_apart = GAPS
            .into_iter()
            .filter_map(|gap| line.rsplit_once(gap))
            .min_by_key(|(_, stamp)| stamp.len())
            .map(|(name, stamp)| build(name, stamp, true))
            .filter(|header| header.clock.is_some() || is_vague_stamp(header.stamp));
        let after_words = || {
            let stamp = list_tails(line).find(|tail| parse_stamp(tail, parser).is_some())?;
            let lead = line.strip_suffix(stamp)?;
            let name = lead.trim_end_matches([DASH, ' ']);
            let is_handle = lead.contains(DASH) && !name.contains(' ');
            (is_handle || is_short(name) && is_capitalized(name)).then(|| build(name, stamp, false))
        };
        set_apart
            .or_else(after_words)
            .or_else(|| is_vague_stamp(line).then(|| build("", line, false)))
    }

    /// Parses a name on a line of its own. The time below it is indented or follows a badge, unless
    /// the copy has lost its spaces.
    fn parse_below_name(line: &Line<'a>, next: &Line<'a>, parser: &LineParser<'_>) -> Option<Self> {
        let name = line.text.trim();
        let time = Self::parse_line(next.text, parser).filter(|time| time.text.is_empty())?;
        if !is_name(name) || parser.starts_entry(name) {
            return None;
        }
        let is_certain = match time.name {
            "" => count_indent(next.text) > count_indent(line.text),
            _ if !next.follows_gap && time.has_badge_of(line) => true,
            _ => return None,
        };
        let signs = [
            is_capitalized(name),
            line.follows_gap,
            time.clock.is_some_and(|clock| clock.has_meridiem),
        ];
        // Any one of these signs is also common in the last line of a message.
        let is_likely = time.clock.is_some()
            && is_short(name)
            && !name.ends_with(['.', '?', '!'])
            && signs.into_iter().filter(|sign| *sign).count() > 1;
        (is_certain || is_likely).then_some(Self { name, is_certain, height: 2, ..time })
    }
}

/// Parses a whole text as a time, which may follow a day. A date with seconds is from a log.
fn parse_stamp(text: &str, parser: &LineParser<'_>) -> Option<Clock> {
    let after_day = parser.strip_day(text).and_then(written::after_day);
    let time = after_day.map_or(text, |time| strip_word(time, "at").unwrap_or(time));
    let (clock, rest) = written::clock(time)?;
    (rest.is_empty() && (after_day.is_none() || clock.within_secs > 1)).then_some(clock)
}

/// Whether a text stands for a time that cannot be read, so that its message must not join another.
fn is_vague_stamp(text: &str) -> bool {
    let has_minutes = |tail: &str| written::clock(tail).is_some_and(|(it, _)| it.within_secs > 1);
    text.split(' ').count() <= MAX_VAGUE_WORDS
        && !text.starts_with(char::is_lowercase)
        && (text.ends_with(" ago") || text == "Just now" || list_tails(text).any(has_minutes))
}

/// A label, a heading, an item of a list and the columns of a table are no names.
fn is_name(text: &str) -> bool {
    let name = Some(strip_badges(text)).filter(|name| !name.is_empty()).unwrap_or(text);
    name.contains(char::is_alphabetic)
        && name.chars().count() <= MAX_HEADER_CHARS
        && !name.ends_with(':')
        && !name.contains("  ")
        && !is_heading(name)
        && !is_list_item(text)
}

/// Removes emphasis, and the status or badge after a name.
fn strip_badges(name: &str) -> &str {
    let status = name.find(':').and_then(|start| name.get(start..)).filter(|rest| is_emoji(rest));
    let name = status.and_then(|status| name.strip_suffix(status)).unwrap_or(name);
    name.strip_suffix(APP_BADGE).unwrap_or(name).trim_matches(['*', ' '])
}

fn is_short(name: &str) -> bool {
    name.split_whitespace().count() <= MAX_NAME_WORDS
}

fn is_capitalized(name: &str) -> bool {
    name.split_whitespace().all(|word| word.starts_with(char::is_uppercase))
}
