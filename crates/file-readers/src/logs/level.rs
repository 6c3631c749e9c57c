//! Finds the level of a log line where the line alone leaves no doubt.
//!
//! The first word counts that is in capitals, or that punctuation sets apart, as in `[warn]`. A field
//! such as `level=info` beats the words after it. So `08:12:01 Error rate is normal` has no level here,
//! and only the file's [layout](crate::logs::record::Layout) can give it one.

use crate::input::Line;
use crate::input::text::{starts_with_any, truncate};
use crate::logs::record::Pairs;
use evidence::telemetry::logfmt::LEVEL_KEYS;
use serde::Serialize;

/// A level further into the line is part of the message, unless it is a logfmt field.
const MAX_OFFSET_BYTES: usize = 160;
/// The syslog facilities in `daemon.err`.
const FACILITIES: [&str; 7] = ["auth", "authpriv", "cron", "daemon", "kern", "local", "user"];
/// How runtimes and the kernel report the end of a process, without a time or a level.
const LAST_WORDS: &[&str] = &[
    "FATAL ERROR: ",
    "fatal error: ",
    "Fatal error",
    "Fatal Python error: ",
    "PHP Fatal error: ",
    "panic: ",
    "Exception in thread ",
    "Unhandled exception",
    "Unhandled Exception",
    "[UnhandledPromiseRejection: ",
    "terminate called ",
    "Segmentation fault",
    "# A fatal error has been detected",
    "Out of memory: Kill",
    "Memory cgroup out of memory: Kill",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Level {
    Trace,
    Debug,
    Info,
    Warn,
    Error,
}

impl Level {
    /// Accepts the names that common logging libraries use, in upper or lower case.
    pub fn parse(name: &str) -> Option<Self> {
        Some(match name {
            "TRACE" | "trace" | "FINER" | "FINEST" | "TRC" | "VRB" => Self::Trace,
            "DEBUG" | "debug" | "FINE" | "DBG" | "DEBU" => Self::Debug,
            "INFO" | "info" | "NOTICE" | "notice" | "INF" => Self::Info,
            "WARN" | "warn" | "WARNING" | "warning" | "WRN" => Self::Warn,
            "ERROR" | "error" | "SEVERE" | "FATAL" | "fatal" | "CRITICAL" | "crit" | "CRIT"
            | "ERR" | "ERRO" | "FATA" | "FTL" | "PANIC" | "EMERGENCY" => Self::Error,
            _ => return None,
        })
    }

    /// The name that a level found in text gets as a field.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Trace => "trace",
            Self::Debug => "debug",
            Self::Info => "info",
            Self::Warn => "warn",
            Self::Error => "error",
        }
    }

    /// Parses a word that its position marks as a level. Any case and more names are accepted.
    pub(crate) fn parse_marked(name: &str) -> Option<Self> {
        // The usual spellings need no copy.
        if let Some(level) = Self::parse(name) {
            return Some(level);
        }
        let mut buffer = [0_u8; "INFORMATIONAL".len()];
        let upper = buffer.get_mut(..name.len())?;
        upper.copy_from_slice(name.as_bytes());
        upper.make_ascii_uppercase();
        Some(match std::str::from_utf8(upper).ok()? {
            "VERBOSE" | "SILLY" | "TRCE" => Self::Trace,
            "D" | "DBUG" => Self::Debug,
            "I" | "INFORMATION" | "INFORMATIONAL" | "NOTE" | "SYSTEM" | "LOG" => Self::Info,
            "W" => Self::Warn,
            "E" | "F" | "EROR" | "FAIL" | "ALERT" | "EMERG" | "DPANIC" => Self::Error,
            name => return Self::parse(name),
        })
    }

    /// Parses the value of a level field, such as `"warn"`, `ERROR+2` or `SEVERITY_NUMBER_INFO2`.
    pub fn parse_value(value: &str) -> Option<Self> {
        let value = value.trim_start_matches(['"', ' ']);
        let value = value.strip_prefix("SEVERITY_NUMBER_").unwrap_or(value);
        Self::parse_marked(value.split(|ch: char| !ch.is_ascii_alphabetic()).next()?)
    }

    /// Parses the syslog severity that librdkafka writes after a percent sign.
    pub(crate) fn parse_severity(digit: &str) -> Option<Self> {
        match digit.as_bytes() {
            [b'0'..=b'3'] => Some(Self::Error),
            [b'4'] => Some(Self::Warn),
            [b'5' | b'6'] => Some(Self::Info),
            [b'7'] => Some(Self::Debug),
            _ => None,
        }
    }

    /// The level of a line that is not a record.
    pub(crate) fn of_text(line: &Line<'_>) -> Option<Self> {
        Self::find(line.text).or_else(|| match line.text.as_bytes() {
            // An access log starts with an address, which is no collector's prefix.
            [b'0'..=b'9', rest @ ..] if rest.get(3) != Some(&b'-') => None,
            _ => Self::of_start(line.content()),
        })
    }

    /// The level of a line whose first words show that it starts an entry.
    pub(crate) fn of_start(text: &str) -> Option<Self> {
        let first = text.as_bytes().first()?;
        let is_start =
            |start: &&str| start.as_bytes().first() == Some(first) && text.starts_with(*start);
        let is_last = LAST_WORDS.iter().any(is_start)
            || text.starts_with("thread '") && text.contains(" panicked at ");
        if is_last { Some(Self::Error) } else { Self::of_console(text) }
    }

    /// Reads the start of a line of .NET's console, such as `fail: Shop.Cart[13]`.
    pub(crate) fn of_console(text: &str) -> Option<Self> {
        let (name, rest) = text.split_at_checked(4)?;
        let (category, id) = rest.strip_prefix(": ")?.split_once('[')?;
        let is_header = matches!(name, "trce" | "dbug" | "info" | "warn" | "fail" | "crit")
            && !category.contains(' ')
            && id.split_once(']')?.0.parse::<i32>().is_ok();
        if is_header { Self::parse_marked(name) } else { None }
    }

    pub(crate) fn find(line: &str) -> Option<Self> {
        let mut word = Word { rest: truncate(line, MAX_OFFSET_BYTES), ..Word::default() };
        let mut has_fields = false;
        while let Some(next) = word.find_next() {
            word = next;
            if !has_fields && word.rest.starts_with('=') {
                has_fields = true;
                if let Some(level) = Self::find_field(line) {
                    return Some(level);
                }
            }
            if let Some(level) = word.to_level() {
                return Some(level);
            }
        }
        None
    }

    fn find_field(line: &str) -> Option<Self> {
        memchr::memchr_iter(b'=', line.as_bytes()).find_map(|offset| {
            let (before, value) = line.split_at_checked(offset)?;
            let length = before.bytes().rev().take_while(is_word_byte).count();
            let key = before.get(offset - length..)?;
            // Heroku's router.
            if key == "at" {
                return value.get(1..)?.split(' ').next().and_then(Self::parse);
            }
            if !is_level_key(key) {
                return None;
            }
            let level = Self::parse_value(value.get(1..)?)?;
            if !before.contains("=\"") {
                return Some(level);
            }
            // The key may be inside a quoted message, so a real pair is preferred.
            let pair = Pairs::new(line).find(|pair| is_level_key(pair.name));
            pair.and_then(|pair| Self::parse_value(&pair.value)).or(Some(level))
        })
    }
}

fn is_level_key(key: &str) -> bool {
    LEVEL_KEYS.iter().any(|known| known.eq_ignore_ascii_case(key))
}

/// Whether the text after a word can end the name of Apache's module, as in `[http2:error]`. The name
/// may be missing.
fn ends_module(text: &str) -> bool {
    text.ends_with('[') || text.bytes().all(|byte| byte.is_ascii_digit())
}

fn is_word_byte(byte: &u8) -> bool {
    byte.is_ascii_alphabetic() || *byte == b'_'
}

/// A run of letters in a line, with its surroundings.
#[derive(Clone, Copy, Default)]
struct Word<'a> {
    previous: &'a str,
    /// The text between `previous` and this word.
    gap: &'a str,
    text: &'a str,
    rest: &'a str,
}

impl Word<'_> {
    fn find_next(self) -> Option<Self> {
        let start = self.rest.bytes().position(|byte| byte.is_ascii_alphabetic())?;
        let (gap, rest) = self.rest.split_at(start);
        let length = rest.bytes().take_while(is_word_byte).count();
        let (text, rest) = rest.split_at(length);
        Some(Self { previous: self.text, gap, text, rest })
    }

    fn to_level(self) -> Option<Level> {
        let Self { text, rest, .. } = self;
        if let Some(level) = self.find_librdkafka_severity() {
            return Some(level);
        }
        if text.len() == 1 {
            return if self.is_level_letter() { Level::parse_marked(text) } else { None };
        }
        // No level or month has two letters.
        if text.len() == 2 {
            return None;
        }
        let is_capitalized = text.as_bytes().first().is_some_and(u8::is_ascii_uppercase);
        if is_capitalized && let Some(level) = Level::parse(text) {
            return Some(level);
        }
        // The slower checks below all need one of these after the word.
        if !matches!(rest.as_bytes(), [b' ' | b'\t' | b':' | b']' | b'>' | b'|' | b'"', ..]) {
            return None;
        }
        // PostgreSQL.
        if rest.starts_with(":  ")
            && matches!(text, "LOG" | "DETAIL" | "HINT" | "STATEMENT" | "CONTEXT")
        {
            return Some(Level::Info);
        }
        if self.is_marked() {
            // `[system]` and `[log]` are more often the names of threads or loggers.
            let is_name = matches!(text, "system" | "log");
            return if is_name { None } else { Level::parse_marked(text) };
        }
        let may_be_month = is_capitalized && text.len() == "Apr".len();
        if may_be_month { self.find_redis_mark() } else { None }
    }

    /// Reads the 6 in `%6|1780405200.120|FAIL|`, if this word is the facility, which is no level.
    fn find_librdkafka_severity(self) -> Option<Level> {
        let (_, fields) = self.gap.strip_suffix('|')?.rsplit_once('%')?;
        let (severity, secs) = fields.split_once('|')?;
        Level::parse_severity(severity).filter(|_| secs.parse::<f64>().is_ok())
    }

    fn follows_time(self) -> bool {
        let is_clock = |part: &[u8]| matches!(part, [b'0'..=b'9', b':', _, _, b':']);
        self.gap.ends_with([' ', '\t'])
            && (matches!(self.previous, "Z" | "UTC")
                || self.gap.as_bytes().windows(5).any(is_clock))
    }

    /// Whether punctuation sets the word apart, as in `[Warning]`, `[core:error]` or `daemon.err`.
    fn is_marked(self) -> bool {
        let Self { previous, gap, rest, .. } = self;
        // Most words are in the middle of a sentence.
        if gap == " " && !self.follows_time() {
            return false;
        }
        let is_closed = || rest.trim_start_matches(' ').starts_with([']', '>', '|', '\t']);
        let opening = gap.trim_end_matches(' ');
        opening.ends_with(['[', '<', '|', '\t']) && is_closed()
            || rest.starts_with(']') && gap.strip_suffix(':').is_some_and(ends_module)
            || gap.ends_with('.') && FACILITIES.contains(&previous) && rest.starts_with([' ', ':'])
            || gap.ends_with('"') && gap.contains(':') && is_level_key(previous)
            || gap.ends_with("]: ") && rest.starts_with(':')
            || self.follows_time() && starts_with_any(rest, &[":", "  ", "\t", " [", " - ", " |"])
    }

    fn is_level_letter(self) -> bool {
        let Self { gap, text, rest, .. } = self;
        match rest.as_bytes() {
            _ if !matches!(text, "D" | "I" | "W" | "E" | "F") => false,
            // klog: `E0910 13:18:05.123`.
            [b'0' | b'1', _, _, _, b' ', _, _, b':', ..] => true,
            [b']', ..] | [b' ', b'0'..=b'9', ..] => gap.ends_with('['),
            // etcd, Telegraf and MongoDB. An `F` may be a boolean, so the layout decides on it.
            [b' ', b'|' | b' ', ..] | [b'!', ..] | [b' ', b'A'..=b'Z', b'A'..=b'Z', ..] => {
                text != "F" && self.follows_time()
            }
            _ => false,
        }
    }

    /// Reads the mark in `17:S 08 Apr 2026 09:10:31.480 # text`, if this word is the month.
    fn find_redis_mark(self) -> Option<Level> {
        // `17:S 08 `, or `[17] 08 ` in old versions.
        let has_role = matches!(self.previous, "M" | "S" | "C" | "X");
        if !has_role && !matches!(self.gap.as_bytes(), [.., b']', b' ', _, _, b' ']) {
            return None;
        }
        let mut parts = self.rest.split(' ').take(4);
        parts.find(|part| part.len() == "09:10:31.480".len() && part.contains(':'))?;
        match parts.next()? {
            "." | "-" => Some(Level::Debug),
            "*" => Some(Level::Info),
            "#" => Some(Level::Warn),
            _ => None,
        }
    }
}
