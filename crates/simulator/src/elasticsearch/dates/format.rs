//! The formats of dates.

use chrono::format::{self, Parsed, StrftimeItems};
use chrono::{DateTime, FixedOffset, NaiveDate, SecondsFormat};

use super::Rounding;
use crate::elasticsearch::error::{Error, Result};

/// The parts of Java's patterns that are supported, and their counterparts in chrono.
const PATTERN_PARTS: [(&str, &str); 13] = [
    ("yyyy", "%Y"),
    ("MM", "%m"),
    ("dd", "%d"),
    ("HH", "%H"),
    ("mm", "%M"),
    ("ss", "%S"),
    ("SSS", "%3f"),
    ("'T'", "T"),
    ("-", "-"),
    ("/", "/"),
    (":", ":"),
    (".", "."),
    (" ", " "),
];

/// An ISO date may end after any of its parts. Each form has a fixed length, except for the last.
const ISO_FORMS: [(usize, &str); 6] = [
    (4, "%Y"),
    (7, "%Y-%m"),
    (10, "%Y-%m-%d"),
    (13, "%Y-%m-%dT%H"),
    (16, "%Y-%m-%dT%H:%M"),
    (19, "%Y-%m-%dT%H:%M:%S"),
];
const ISO_WITH_FRACTION: &str = "%Y-%m-%dT%H:%M:%S%.f";

#[derive(Clone, Debug)]
pub enum Format {
    Iso,
    EpochMillis,
    EpochSecond,
    /// In chrono's syntax.
    Pattern(String),
}

impl Format {
    pub fn find(name: &str) -> Result<Self> {
        match name {
            "strict_date_optional_time"
            | "strict_date_optional_time_nanos"
            | "date_optional_time" => Ok(Self::Iso),
            "epoch_millis" => Ok(Self::EpochMillis),
            "epoch_second" => Ok(Self::EpochSecond),
            "date" | "strict_date" => Self::find("yyyy-MM-dd"),
            _ => translate_pattern(name)
                .map(Self::Pattern)
                .ok_or_else(|| Error::unsupported(format!("the date format [{name}]"))),
        }
    }

    /// As in Elasticsearch, a count since 1970 is local time too.
    pub fn parse(&self, text: &str, zone_ms: i64, rounding: Rounding) -> Option<i64> {
        match self {
            Self::EpochMillis => {
                let (whole, fraction) = text.split_once('.').unwrap_or((text, "0"));
                fraction.parse::<u32>().and(whole.parse::<i64>()).ok()?.checked_sub(zone_ms)
            }
            Self::EpochSecond => {
                let fraction_ms = if rounding == Rounding::Up { 999 } else { 0 };
                text.parse::<i64>().ok()?.checked_mul(1_000)?.checked_add(fraction_ms - zone_ms)
            }
            Self::Pattern(pattern) => Some(parse_local(text, pattern, rounding)? - zone_ms),
            Self::Iso => {
                let zone_start = text
                    .find('T')
                    .and_then(|time| Some(time + text.get(time..)?.find(['Z', '+', '-'])?));
                let (local, zone) = text.split_at(zone_start.unwrap_or(text.len()));
                let zone_ms = if zone.is_empty() { zone_ms } else { parse_zone_ms(zone)? };
                let without_time = local.strip_suffix('T').filter(|_| zone.is_empty());
                let local = &without_time.unwrap_or(local).replace(',', ".");
                let pattern = match ISO_FORMS.iter().find(|(length, _)| *length == local.len()) {
                    Some((_, pattern)) => pattern,
                    None if local.contains('.') => ISO_WITH_FRACTION,
                    None => return None,
                };
                Some(parse_local(local, pattern, rounding)? - zone_ms)
            }
        }
    }

    pub fn write(&self, at_ms: i64, zone_ms: i64) -> String {
        let zone = i32::try_from(zone_ms / 1_000).ok().and_then(FixedOffset::east_opt);
        let time = DateTime::from_timestamp_millis(at_ms).zip(zone);
        match (self, time.map(|(time, zone)| time.with_timezone(&zone))) {
            (Self::Iso, Some(time)) => time.to_rfc3339_opts(SecondsFormat::Millis, true),
            (Self::Pattern(pattern), Some(time)) => time.format(pattern).to_string(),
            (Self::EpochSecond, _) => (at_ms as f64 / 1_000.0).to_string(),
            _ => at_ms.to_string(),
        }
    }
}

fn translate_pattern(mut pattern: &str) -> Option<String> {
    let mut translated = String::new();
    while !pattern.is_empty() {
        let (java, chrono) = PATTERN_PARTS.iter().find(|(java, _)| pattern.starts_with(java))?;
        pattern = pattern.strip_prefix(java)?;
        // A longer run of a letter is another part, such as `MMMM` for the name of the month.
        if pattern.starts_with(|next: char| next.is_alphabetic() && java.ends_with(next)) {
            return None;
        }
        translated.push_str(chrono);
    }
    Some(translated)
}

/// Rounding up fills in the time of day, but not a missing month or day.
fn parse_local(text: &str, pattern: &str, rounding: Rounding) -> Option<i64> {
    let mut parsed = Parsed::new();
    format::parse(&mut parsed, text, StrftimeItems::new(pattern)).ok()?;
    let fill = |last: u32| if rounding == Rounding::Up { last } else { 0 };
    let hour = parsed.hour_div_12().zip(parsed.hour_mod_12()).map(|(half, hour)| 12 * half + hour);
    let date = NaiveDate::from_ymd_opt(
        parsed.year().unwrap_or(1970),
        parsed.month().unwrap_or(1),
        parsed.day().unwrap_or(1),
    )?;
    let time = date.and_hms_nano_opt(
        hour.unwrap_or(fill(23)),
        parsed.minute().unwrap_or(fill(59)),
        parsed.second().unwrap_or(fill(59)),
        parsed.nanosecond().unwrap_or(fill(999_999_999)),
    )?;
    Some(time.and_utc().timestamp_millis())
}

/// Reads `UTC`, or an offset such as `+02:00`, `+0200` or `+02`.
pub(crate) fn parse_zone_ms(zone: &str) -> Option<i64> {
    let offset = match zone {
        "Z" | "UTC" | "GMT" | "Etc/UTC" => return Some(0),
        _ if zone.len() == "+02".len() => format!("{zone}:00"),
        _ if zone.len() <= "+02:00".len() => zone.to_owned(),
        _ => return None,
    };
    Some(i64::from(offset.parse::<FixedOffset>().ok()?.local_minus_utc()) * 1_000)
}
