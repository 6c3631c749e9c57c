//! When a pasted text or a file was captured. The time is kept at the end of its title, so every list and export shows it.

use crate::time::Micros;
use chrono::DateTime;

const PREFIX: &str = " (taken ";

/// Adds the capture time to a title, if there is one.
pub fn append(title: String, taken_at: Option<Micros>) -> String {
    match taken_at {
        Some(at) if !title.trim().is_empty() => format!("{title}{PREFIX}{})", at.rfc3339()),
        _ => title,
    }
}

/// Reads the time that [`append`] added.
pub fn parse(title: &str) -> Option<Micros> {
    let (_, time) = title.strip_suffix(')')?.rsplit_once(PREFIX)?;
    DateTime::parse_from_rfc3339(time).ok().map(|time| Micros(time.timestamp_micros()))
}
