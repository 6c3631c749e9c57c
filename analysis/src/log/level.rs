//! Finds the severity of a log line.

use crate::text::truncate;
use serde::Serialize;

/// A level further into the line is part of the message.
const MAX_OFFSET_BYTES: usize = 160;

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
            "TRACE" | "trace" | "FINER" | "FINEST" => Self::Trace,
            "DEBUG" | "debug" | "FINE" => Self::Debug,
            "INFO" | "info" | "NOTICE" | "notice" => Self::Info,
            "WARN" | "warn" | "WARNING" | "warning" => Self::Warn,
            "ERROR" | "error" | "SEVERE" | "FATAL" | "fatal" | "CRITICAL" | "crit" => Self::Error,
            _ => return None,
        })
    }

    pub(crate) fn find(line: &str) -> Option<Self> {
        match line.as_bytes() {
            // klog: `E0910 13:18:05.123`.
            [b'I', b'0' | b'1', _, _, _, b' ', ..] => Some(Self::Info),
            [b'W', b'0' | b'1', _, _, _, b' ', ..] => Some(Self::Warn),
            [b'E' | b'F', b'0' | b'1', _, _, _, b' ', ..] => Some(Self::Error),
            _ => Self::find_name(truncate(line, MAX_OFFSET_BYTES)),
        }
    }

    fn find_name(mut text: &str) -> Option<Self> {
        loop {
            let (gap, rest) =
                text.split_at(text.bytes().position(|byte| byte.is_ascii_alphabetic())?);
            let length =
                rest.bytes().take_while(|byte| byte.is_ascii_alphabetic() || *byte == b'_').count();
            let (word, rest) = rest.split_at(length);
            // In lower case, a level must be marked as a field.
            let is_field = || {
                word.starts_with(char::is_uppercase)
                    || gap.ends_with(['=', '[', '\t'])
                    || gap.ends_with('"') && gap.contains(':')
            };
            if let Some(level) = Self::parse(word).filter(|_| is_field()) {
                return Some(level);
            }
            text = rest;
        }
    }
}
