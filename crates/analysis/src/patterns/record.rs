//! Picks the fields that decide a pattern from a JSON or logfmt line, without parsing the rest.

use super::bytes::{self, EQUALS, QUOTE, SEPARATOR};
use evidence::telemetry::FieldRole;
use std::borrow::Cow;

#[derive(Default)]
pub(super) struct Record<'a> {
    pub message: Value<'a>,
    pub level: Value<'a>,
    pub service: Value<'a>,
    pub stack_trace: Value<'a>,
    pub cause: Value<'a>,
}

/// A value as it is written, with any quotes.
#[derive(Clone, Copy, Default)]
pub(super) struct Value<'a> {
    written: &'a str,
    /// Among the candidates for a field, the first with the lowest rank wins.
    rank: usize,
}

impl<'a> Value<'a> {
    /// Whether the value is a string that holds a JSON object.
    pub fn is_json(self) -> bool {
        self.written.starts_with("\"{\\\"")
    }

    /// Allocates only for a string with escapes.
    pub fn to_text(self) -> Option<Cow<'a, str>> {
        let Some(text) = self.written.strip_prefix('"') else {
            return (!self.written.is_empty()).then_some(Cow::Borrowed(self.written));
        };
        let unescaped = text.contains('\\').then(|| serde_json::from_str(self.written).ok());
        let plain = Cow::Borrowed(text.strip_suffix('"').unwrap_or(text));
        Some(unescaped.flatten().map_or(plain, Cow::Owned))
    }
}

impl<'a> Record<'a> {
    /// Returns `None` unless the line is a record with a message.
    pub fn parse(line: &'a str) -> Option<Self> {
        let mut record = Self::default();
        if line.starts_with('{') {
            record.read_json(line);
        } else {
            record.read_logfmt(line);
        }
        (!record.message.written.is_empty()).then_some(record)
    }

    fn read_json(&mut self, line: &'a str) -> Option<()> {
        let all = line.as_bytes();
        let (mut offset, mut depth, mut parent) = (0, 0_usize, "");
        loop {
            match all.get(offset)? {
                b'{' => depth += 1,
                b'}' => (depth, parent) = (depth.checked_sub(1)?, ""),
                b'"' => {
                    let end = find_string_end(all, offset);
                    let key = line.get(offset + 1..end - 1)?;
                    offset = bytes::skip(all, end, SEPARATOR);
                    if all.get(offset) == Some(&b':') {
                        offset = bytes::skip(all, offset + 1, SEPARATOR);
                        let end = match all.get(offset)? {
                            b'"' => find_string_end(all, offset),
                            b'0'..=b'9' if key == "level" => bytes::skip(all, offset, bytes::DIGIT),
                            b'{' => {
                                parent = key;
                                continue;
                            }
                            _ => continue,
                        };
                        if (parent, key) == ("err", "message") {
                            self.cause.written = line.get(offset..end)?;
                        }
                        let key = if (parent, key) == ("service", "name") { parent } else { key };
                        self.offer(key, line.get(offset..end)?, depth);
                        offset = end;
                    }
                    continue;
                }
                _ => {}
            }
            offset += 1;
        }
    }

    /// Stops at the first word that is not a pair.
    fn read_logfmt(&mut self, line: &'a str) -> Option<()> {
        let all = line.as_bytes();
        let mut start = 0;
        loop {
            let (equals, _) = bytes::scan(all, start, SEPARATOR | EQUALS | QUOTE);
            let end = match all.get(equals..)? {
                [b'=', b'"', ..] => find_string_end(all, equals + 1),
                [b'=', ..] => bytes::scan(all, equals, SEPARATOR).0,
                _ => return None,
            };
            self.offer(line.get(start..equals)?, line.get(equals + 1..end)?, 0);
            start = bytes::skip(all, end, SEPARATOR);
        }
    }

    fn offer(&mut self, key: &str, written: &'a str, depth: usize) {
        let Some((role, rank)) = FieldRole::of_pattern_key(key) else { return };
        let field = match role {
            FieldRole::Message => &mut self.message,
            FieldRole::Level => &mut self.level,
            FieldRole::Service => &mut self.service,
            FieldRole::StackTrace => &mut self.stack_trace,
            _ => return,
        };
        let rank = 2 * depth + rank;
        if field.written.is_empty() || rank < field.rank {
            *field = Value { written, rank };
        }
    }
}

/// Returns the offset after the string that opens at `start`, or the end of a line that was cut.
fn find_string_end(line: &[u8], start: usize) -> usize {
    let mut offset = start + 1;
    while let Some(found) = line.get(offset..).and_then(|rest| memchr::memchr2(b'"', b'\\', rest)) {
        if line.get(offset + found) == Some(&b'"') {
            return offset + found + 1;
        }
        offset += found + 2;
    }
    line.len()
}
