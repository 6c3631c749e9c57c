//! Dates in requests and responses: formats, time zones and date math.

mod format;
mod unit;

use serde_json::Value;

use super::error::{Error, Result};
use super::options::{Options, read_text};
use format::Format;
pub use unit::Unit;
pub(crate) use unit::parse_duration_ms;

const DEFAULT_FORMATS: &str = "strict_date_optional_time||epoch_millis";

/// What a date stands for that leaves out its smaller parts, or is rounded as in `now/d`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rounding {
    /// Its first millisecond.
    Down,
    /// Its last millisecond.
    Up,
}

/// How one clause or aggregation reads and writes dates, as milliseconds since 1970.
#[derive(Clone, Debug)]
pub struct Dates {
    now_ms: i64,
    /// The request's `format`, if it has one.
    names: Option<String>,
    formats: Vec<Format>,
    /// How far the time zone is ahead of UTC.
    pub zone_ms: i64,
}

impl Dates {
    pub(crate) fn in_utc(now_ms: i64) -> Self {
        Self { now_ms, names: None, formats: vec![Format::Iso, Format::EpochMillis], zone_ms: 0 }
    }

    /// Reads the options `format` and `time_zone`.
    pub fn read(options: Options<'_>, now_ms: i64) -> Result<Self> {
        let mut dates = Self::in_utc(now_ms);
        dates.names = options.text("format")?;
        if let Some(names) = &dates.names {
            dates.formats = names.split("||").map(Format::find).collect::<Result<_>>()?;
        }
        if let Some(zone) = options.text("time_zone")? {
            dates.zone_ms = format::parse_zone_ms(&zone).ok_or_else(|| {
                Error::unsupported(format!("the time zone [{zone}]; use an offset such as +02:00"))
            })?;
        }
        Ok(dates)
    }

    pub fn write(&self, at_ms: i64) -> String {
        self.formats.first().unwrap_or(&Format::Iso).write(at_ms, self.zone_ms)
    }

    /// Without a format, a JSON number counts milliseconds even if it looks like a year.
    pub fn parse_json(&self, value: &Value, rounding: Rounding) -> Result<i64> {
        match value.as_i64().filter(|_| self.names.is_none()) {
            Some(_) if self.zone_ms != 0 => {
                Err(Error::unsupported("a number as a date in a time zone"))
            }
            Some(at_ms) => Ok(at_ms),
            None => self.parse(&read_text("date", value)?, rounding),
        }
    }

    /// Reads a date such as `2026-09-10T13:30`, `now-1h/m` or `2026-09-10||+1d`.
    pub fn parse(&self, text: &str, rounding: Rounding) -> Result<i64> {
        let (anchor_ms, math) = match (text.strip_prefix("now"), text.split_once("||")) {
            (Some(math), _) => (self.now_ms, math),
            (None, Some((date, math))) => (self.parse_plain(date, Rounding::Down)?, math),
            (None, None) => return self.parse_plain(text, rounding),
        };
        let local_ms = apply_math(anchor_ms.saturating_add(self.zone_ms), math, rounding)
            .ok_or_else(|| refuse(format!("operator not supported for date math [{math}]")))?;
        Ok(local_ms - self.zone_ms)
    }

    fn parse_plain(&self, text: &str, rounding: Rounding) -> Result<i64> {
        let parsed = self.formats.iter().find_map(|form| form.parse(text, self.zone_ms, rounding));
        parsed.ok_or_else(|| {
            let names = self.names.as_deref().unwrap_or(DEFAULT_FORMATS);
            refuse(format!("failed to parse date field [{text}] with format [{names}]"))
        })
    }
}

fn refuse(reason: String) -> Error {
    Error::new("parse_exception", reason).on_shard()
}

fn apply_math(mut at_ms: i64, mut math: &str, rounding: Rounding) -> Option<i64> {
    while !math.is_empty() {
        let (operator, rest) = math.split_at_checked(1)?;
        let (digits, rest) = rest.split_at(rest.find(|letter: char| !letter.is_ascii_digit())?);
        let (symbol, rest) = rest.split_at_checked(1)?;
        let count = if digits.is_empty() { 1 } else { digits.parse().ok()? };
        let unit = Unit::of_symbol(symbol)?;
        at_ms = match (operator, count, rounding) {
            ("+", ..) => unit.add(at_ms, count)?,
            ("-", ..) => unit.add(at_ms, -count)?,
            ("/", 1, Rounding::Down) => unit.floor(at_ms)?,
            ("/", 1, Rounding::Up) => unit.add(unit.floor(at_ms)?, 1)? - 1,
            _ => return None,
        };
        math = rest;
    }
    Some(at_ms)
}
