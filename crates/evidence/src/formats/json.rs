//! A JSON tree that preserves number literals: 64-bit integers keep all digits and `99.0` stays
//! `99.0`. Strings and validation are left to `serde_json`.

mod deserializer;

use crate::formats::limits::SizeLimits;
use crate::values::number::Number;
use serde::de::{Deserialize, Deserializer, Error, MapAccess, Visitor};
use serde_json::value::RawValue;
use std::borrow::Cow;
use std::fmt;

/// Guards against stack overflow. Real responses are far shallower.
const MAX_DEPTH: usize = 64;

/// A JSON value. Objects preserve key order.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Json {
    Null,
    Bool(bool),
    Number(Number),
    Text(String),
    List(Vec<Json>),
    Object(Vec<(String, Json)>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ParseError {
    /// The input ends unexpectedly.
    Truncated,
    /// Invalid or too deeply nested JSON, with the parser's message.
    Malformed(String),
    /// More values than the [limit](SizeLimits).
    TooManyValues,
}

impl From<serde_json::Error> for ParseError {
    fn from(error: serde_json::Error) -> Self {
        if error.is_eof() { Self::Truncated } else { Self::Malformed(error.to_string()) }
    }
}

pub(crate) fn parse(body: &[u8]) -> Result<Json, ParseError> {
    let raw: &RawValue = serde_json::from_slice(strip_bom(body))?;
    read(&mut raw.get(), 0, &mut 0)
}

/// Like [`parse`], for one of several texts that share the limit on values. `values` counts theirs.
pub(crate) fn parse_within(text: &str, values: &mut u64) -> Result<Json, ParseError> {
    let raw: &RawValue = serde_json::from_str(text)?;
    read(&mut raw.get(), 0, values)
}

/// Splits an object into its entries without parsing the values.
pub(crate) fn entries(body: &[u8]) -> Result<Vec<(Cow<'_, str>, &RawValue)>, ParseError> {
    let entries: Entries<'_> = serde_json::from_slice(strip_bom(body))?;
    Ok(entries.0)
}

/// Some Windows programs begin a file with a byte order mark, which JSON forbids.
fn strip_bom(body: &[u8]) -> &[u8] {
    body.strip_prefix(b"\xef\xbb\xbf").unwrap_or(body)
}

/// Reads the next value of validated JSON and advances past it, so that each byte is read once
/// however deep it is. `values` counts those that have been read.
fn read(rest: &mut &str, depth: usize, values: &mut u64) -> Result<Json, ParseError> {
    if depth > MAX_DEPTH {
        return Err(ParseError::Malformed(format!("nested deeper than {MAX_DEPTH} levels")));
    }
    *values += 1;
    if *values > SizeLimits::active().json_values {
        return Err(ParseError::TooManyValues);
    }
    if accept(rest, '{') {
        let mut entries = Vec::new();
        while !accept(rest, '}') {
            entries.push((read_text(rest)?, read(rest, depth + 1, values)?));
        }
        return Ok(Json::Object(entries));
    }
    if accept(rest, '[') {
        let mut items = Vec::new();
        while !accept(rest, ']') {
            items.push(read(rest, depth + 1, values)?);
        }
        return Ok(Json::List(items));
    }
    if rest.starts_with('"') {
        return Ok(Json::Text(read_text(rest)?));
    }
    let end = rest.find(|ch| is_separator(ch) || ch == ']' || ch == '}');
    let (literal, after) = rest.split_at(end.unwrap_or(rest.len()));
    *rest = after;
    Ok(match literal {
        "true" => Json::Bool(true),
        "false" => Json::Bool(false),
        "null" => Json::Null,
        _ => Json::Number(
            Number::parse(literal)
                .ok_or_else(|| serde_json::Error::custom(format!("not a number: {literal}")))?,
        ),
    })
}

fn read_text(rest: &mut &str) -> Result<String, serde_json::Error> {
    // A string without an escape is its own text.
    if let Some(content) = rest.strip_prefix('"')
        && let Some(end) = content.bytes().position(|byte| matches!(byte, b'"' | b'\\'))
        && let Some((text, after)) = content.split_at_checked(end)
        && let Some(after) = after.strip_prefix('"')
    {
        *rest = after;
        return Ok(text.to_owned());
    }
    let mut texts = serde_json::Deserializer::from_str(rest).into_iter();
    let Some(Ok(text)) = texts.next() else { return read_damaged_text(rest) };
    *rest = rest.get(texts.byte_offset()..).unwrap_or_default();
    Ok(text)
}

/// The JSON was validated, so a string can be unreadable only because of a lone surrogate.
fn read_damaged_text(rest: &mut &str) -> Result<String, serde_json::Error> {
    let mut values = serde_json::Deserializer::from_str(rest).into_iter::<&RawValue>();
    let raw = values.next().unwrap_or_else(|| Err(serde_json::Error::custom("no string")))?;
    *rest = rest.get(values.byte_offset()..).unwrap_or_default();
    let mut literal = raw.get().as_bytes().to_vec();
    replace_lone_surrogates(&mut literal);
    serde_json::from_slice(&literal)
}

/// Replaces each escape of half a character in JSON text with that of U+FFFD. JavaScript writes
/// such an escape for a string that was cut inside an emoji.
pub fn replace_lone_surrogates(json: &mut [u8]) {
    const REPLACEMENT: &[u8] = br"\ufffd";
    const LENGTH: usize = REPLACEMENT.len();
    let read_unit = |json: &[u8], start: usize| {
        let digits = json.get(start..start + LENGTH)?.strip_prefix(br"\u")?;
        u16::from_str_radix(str::from_utf8(digits).ok()?, 16).ok()
    };
    let mut position = 0;
    while let Some(&byte) = json.get(position) {
        if byte != b'\\' {
            position += 1;
            continue;
        }
        position += match (read_unit(json, position), read_unit(json, position + LENGTH)) {
            (Some(0xd800..=0xdbff), Some(0xdc00..=0xdfff)) => 2 * LENGTH,
            (Some(0xd800..=0xdfff), _) => {
                if let Some(escape) = json.get_mut(position..position + LENGTH) {
                    escape.copy_from_slice(REPLACEMENT);
                }
                LENGTH
            }
            // The escaped character may itself be a backslash.
            _ => 2,
        };
    }
}

/// Skips separators, and then `bracket` if it is next.
fn accept(rest: &mut &str, bracket: char) -> bool {
    *rest = rest.trim_start_matches(is_separator);
    rest.strip_prefix(bracket).map(|after| *rest = after).is_some()
}

fn is_separator(ch: char) -> bool {
    ch.is_ascii_whitespace() || ch == ',' || ch == ':'
}

/// An object's entries in order, borrowed from the text.
struct Entries<'a>(Vec<(Cow<'a, str>, &'a RawValue)>);

impl<'de> Deserialize<'de> for Entries<'de> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct EntriesVisitor;
        impl<'de> Visitor<'de> for EntriesVisitor {
            type Value = Entries<'de>;

            fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str("an object")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
                let mut entries = Vec::new();
                while let Some(entry) = map.next_entry::<Key<'de>, &'de RawValue>()? {
                    entries.push((entry.0.0, entry.1));
                }
                Ok(Entries(entries))
            }
        }
        deserializer.deserialize_map(EntriesVisitor)
    }
}

/// An object key, borrowed unless it contains escapes.
#[derive(serde::Deserialize)]
pub(crate) struct Key<'a>(#[serde(borrow)] pub Cow<'a, str>);

impl Json {
    /// The value of a key, if this is an object that has it.
    pub fn get(&self, key: &str) -> Option<&Json> {
        self.entries().iter().find(|(name, _)| name == key).map(|(_, value)| value)
    }

    /// The value at the end of a path of keys.
    pub fn at(&self, path: &[&str]) -> Option<&Json> {
        path.iter().try_fold(self, |json, key| json.get(key))
    }

    /// The entries of an object; empty for other values.
    pub fn entries(&self) -> &[(String, Json)] {
        if let Self::Object(entries) = self { entries } else { &[] }
    }

    /// The items of an array; empty for other values.
    pub fn items(&self) -> &[Json] {
        if let Self::List(items) = self { items } else { &[] }
    }

    pub fn text(&self) -> Option<&str> {
        if let Self::Text(text) = self { Some(text) } else { None }
    }

    pub fn number(&self) -> Option<&Number> {
        if let Self::Number(number) = self { Some(number) } else { None }
    }

    /// The value as a non-negative integer.
    pub fn count(&self) -> Option<u64> {
        self.number()?.text().parse().ok()
    }

    pub fn is_true(&self) -> bool {
        *self == Self::Bool(true)
    }

    /// Returns strings unquoted and other values as compact JSON.
    pub fn plain(&self) -> String {
        match self {
            Self::Text(text) => text.clone(),
            other => other.to_string(),
        }
    }
}

impl fmt::Display for Json {
    /// Writes compact JSON with the original number literals.
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Null => formatter.write_str("null"),
            Self::Bool(value) => write!(formatter, "{value}"),
            Self::Number(number) => formatter.write_str(number.text()),
            Self::Text(text) => formatter.write_str(&quote(text)),
            Self::List(items) => {
                for (index, item) in items.iter().enumerate() {
                    write!(formatter, "{}{item}", if index == 0 { "[" } else { "," })?;
                }
                formatter.write_str(if items.is_empty() { "[]" } else { "]" })
            }
            Self::Object(entries) => {
                for (index, (key, value)) in entries.iter().enumerate() {
                    write!(
                        formatter,
                        "{}{}:{value}",
                        if index == 0 { "{" } else { "," },
                        quote(key)
                    )?;
                }
                formatter.write_str(if entries.is_empty() { "{}" } else { "}" })
            }
        }
    }
}

fn quote(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

#[cfg(test)]
mod tests {
    use super::{ParseError, parse};

    #[test]
    fn brackets_and_separators_in_strings_are_text() {
        let compact = r#"{"a\"}":[1.50,-2e3,{},[]],":":{"":"],\\"},"c":[true,false,null]}"#;
        let spaced = r#" { "a\"}" : [ 1.50 , -2e3 , { } , [ ] ] , ":" : { "" : "],\\" } ,
            "c" : [ true , false , null ] } "#;
        for text in [compact, spaced] {
            assert_eq!(parse(text.as_bytes()).map(|json| json.to_string()), Ok(compact.to_owned()));
        }
    }

    #[test]
    fn half_an_emoji_is_a_replacement_character() {
        let parsed = parse(br#"["a\ud83db", "\ude00\ud83d\ude00", "\\ud83d \ud83d"]"#).unwrap();
        let texts: Vec<_> = parsed.items().iter().filter_map(|item| item.text()).collect();
        assert_eq!(texts, ["a\u{fffd}b", "\u{fffd}\u{1f600}", "\\ud83d \u{fffd}"]);
    }

    #[test]
    fn separators_are_validated() {
        for text in ["[1 2]", "[1,]", r#"{"a",1}"#] {
            assert!(matches!(parse(text.as_bytes()), Err(ParseError::Malformed(_))), "{text}");
        }
        assert_eq!(parse(b"[1,"), Err(ParseError::Truncated));
    }
}
