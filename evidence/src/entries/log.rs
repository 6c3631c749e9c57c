//! Parses logs. Lines without a timestamp, such as stack traces, belong to the preceding entry.

use super::overview::Collector;
use super::timestamp::{Timestamp, TimestampParser};
use super::{Entry, shorten};
use crate::time::Micros;

/// The furthest offset of a timestamp in its line. Collectors prepend pod and container names.
const MAX_PREFIX_BYTES: usize = 200;
/// The logfmt keys that hold the time of a line.
const TIME_KEYS: [&str; 4] = ["ts=", "time=", "timestamp=", "t="];
/// A time after one of these words is mentioned in a sentence.
const PREPOSITIONS: [&str; 10] =
    ["on", "at", "since", "until", "from", "to", "by", "around", "before", "after"];
/// Bullets, emphasis and separators around a timestamp.
const PUNCTUATION: &str = " \t:,;|*`>#-\u{2013}\u{2014}\u{2022}";

/// Finds the timestamps in the lines of one log.
#[derive(Clone, Copy, Debug)]
pub struct LogTimeParser(TimestampParser);

impl LogTimeParser {
    /// `sample` decides the order of day and month. A date without a year precedes `recorded`.
    pub fn new(sample: &str, recorded: Micros) -> Self {
        Self(TimestampParser::new(sample, recorded))
    }

    /// Returns the time at which a line was logged, and the text after it.
    pub fn parse(self, line: &str) -> Option<(Timestamp, &str)> {
        let line = LogLine::parse(line, self.0).filter(|line| !line.is_sentence())?;
        Some((line.timestamp, line.after))
    }
}

pub(super) fn read(text: &str, parser: TimestampParser, out: &mut Collector<'_>) -> Option<()> {
    // Stored citations count from the first line that is not blank.
    let lines = text.trim_start().lines();
    for (index, line) in (1..).zip(lines).filter(|(_, line)| !line.trim().is_empty()) {
        match LogLine::parse(line, parser) {
            Some(line) if line.is_sentence() => out.skip(index, "with a time inside a sentence"),
            Some(line) => match line.split_origin() {
                (_, text) if text.is_empty() => out.skip(index, "without text"),
                (who, text) => {
                    out.add(line.timestamp, Entry { index, text, who, ..line.timestamp.to_entry() })
                }
            },
            None if parser.starts_like_time(trim_punctuation(line)) => {
                out.skip(index, "with an incomplete or invalid time");
            }
            None if out.overview.count == 0 => out.skip(index, "before the first timestamp"),
            None => {}
        }
    }
    (out.overview.count > 0).then_some(())
}

/// A line split at its timestamp.
pub(super) struct LogLine<'a> {
    before: &'a str,
    pub timestamp: Timestamp,
    after: &'a str,
}

impl<'a> LogLine<'a> {
    pub fn parse(line: &'a str, parser: TimestampParser) -> Option<Self> {
        let outer = Self::find_first(line, parser)?;
        // Syslog writes neither year nor zone, but the program's own timestamp may follow.
        let is_syslog = !outer.timestamp.zoned && line.starts_with(char::is_alphabetic);
        let inner = is_syslog.then(|| Self::find_first(outer.after, parser)).flatten();
        let is_own = |inner: &Self| inner.before.ends_with("]: ") || inner.strip_key().is_some();
        Some(inner.filter(is_own).unwrap_or(outer))
    }

    fn find_first(line: &'a str, parser: TimestampParser) -> Option<Self> {
        let mut previous = b' ';
        line.bytes().take(MAX_PREFIX_BYTES).enumerate().find_map(|(offset, byte)| {
            let starts_word =
                matches!(previous, b' ' | b'\t' | b'=' | b'"' | b'|' | b'*' | b'`' | b'[' | b'>');
            // `grep` prepends `file:`.
            let is_start = byte == b'['
                || starts_word && byte.is_ascii_uppercase()
                || (starts_word || previous == b':') && byte.is_ascii_digit();
            previous = byte;
            let (before, rest) = is_start.then(|| line.split_at_checked(offset))??;
            let (timestamp, after) =
                parser.parse_prefix(rest).or_else(|| parser.parse_compact(before, rest))?;
            Some(Self { before, timestamp, after })
        })
    }

    fn is_sentence(&self) -> bool {
        let last = self.before.split_whitespace().next_back();
        last.is_some_and(|last| PREPOSITIONS.iter().any(|word| word.eq_ignore_ascii_case(last)))
    }

    /// The text before the key, if the timestamp is the time field of a logfmt line.
    fn strip_key(&self) -> Option<&'a str> {
        let before = self.before.trim_end_matches('"');
        let mut stripped = TIME_KEYS.iter().filter_map(|key| before.strip_suffix(key));
        stripped.find(|rest| rest.is_empty() || rest.ends_with(' '))
    }

    /// Returns the pod or host that precedes the timestamp, and the message.
    fn split_origin(&self) -> (String, String) {
        let after = match self.before.ends_with('"') {
            true => self.after.trim_start_matches('"'),
            false => self.after,
        };
        let message = trim_punctuation(after);
        let prefix = (self.strip_key().unwrap_or(self.before))
            .trim_matches(|ch| PUNCTUATION.contains(ch) || ch == '"');
        let prefix = prefix.strip_prefix('[').map_or(prefix, |inside| inside.trim_end_matches(']'));
        let is_list_number =
            prefix.strip_suffix(['.', ')']).is_some_and(|number| number.parse::<u32>().is_ok());
        let is_level = prefix.bytes().all(|byte| byte.is_ascii_uppercase());
        if prefix.is_empty() || is_list_number {
            (String::new(), shorten(message))
        } else if is_level || prefix.contains('=') || message.is_empty() {
            (String::new(), shorten(&format!("{prefix} {message}")))
        } else {
            (prefix.to_owned(), shorten(message))
        }
    }
}

fn trim_punctuation(text: &str) -> &str {
    text.trim_start_matches(|ch| PUNCTUATION.contains(ch))
}
