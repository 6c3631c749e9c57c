//! Reads the times of a file in its zone.

use crate::input::Options;
use evidence::logs::entries::{LogTimeParser, Timestamp};
use evidence::time::{Micros, Window, Zone};
use serde::{Serialize, Serializer};
use std::cell::{Cell, OnceCell};

pub struct TimeReader {
    pub parser: LogTimeParser,
    zone: Option<Zone>,
    assumed_utc: Cell<bool>,
    ambiguous_zone: OnceCell<String>,
}

impl TimeReader {
    pub fn new(sample: &str, options: &Options) -> Self {
        Self {
            parser: LogTimeParser::new(sample, options.recorded_at),
            zone: options.zone.clone(),
            assumed_utc: Cell::new(false),
            ambiguous_zone: OnceCell::new(),
        }
    }

    pub fn has_time(&self, line: &str) -> bool {
        self.parser.parse(line).is_some()
    }

    /// Returns the time of a line in UTC, and the text after it.
    pub fn parse<'a>(&self, line: &'a str) -> Option<(Micros, &'a str)> {
        let (timestamp, rest) = self.parser.parse(line)?;
        Some((self.resolve(timestamp), rest))
    }

    /// Converts a timestamp to UTC, and notes what had to be assumed.
    pub fn resolve(&self, timestamp: Timestamp) -> Micros {
        self.note_ambiguous_zone(timestamp.ambiguous_zone);
        if timestamp.zoned { timestamp.at } else { self.to_utc(timestamp.at) }
    }

    pub(crate) fn note_ambiguous_zone(&self, name: Option<&str>) {
        if let Some(name) = name {
            self.ambiguous_zone.get_or_init(|| name.to_owned());
        }
    }

    /// Unlike [`Zone::to_utc`], this picks an offset for the hour in which clocks change.
    pub fn to_utc(&self, local: Micros) -> Micros {
        let Some(zone) = &self.zone else {
            self.assumed_utc.set(true);
            return local;
        };
        let shift = |near| local.plus_secs(-60 * i64::from(zone.offset_mins(near)));
        shift(shift(local))
    }

    pub(crate) fn has_assumed_utc(&self) -> bool {
        self.assumed_utc.get()
    }

    pub(crate) fn describe_ambiguity(&self) -> Option<String> {
        let name = self.ambiguous_zone.get().filter(|_| self.zone.is_none())?;
        Some(format!(
            "{name} is an ambiguous time zone. Times are not converted to UTC until you set the zone."
        ))
    }
}

/// Widens the range from `first` to `last` to include `at`.
pub(crate) fn extend_span(first: &mut Option<Micros>, last: &mut Option<Micros>, at: Micros) {
    *first = Some(first.map_or(at, |first| first.min(at)));
    *last = (*last).max(Some(at));
}

/// A clause such as `, 10 Sep 2026 13:00:00 to 16:00:00 UTC`; empty without times.
pub(crate) fn describe_span(first: Option<Micros>, last: Option<Micros>) -> String {
    let window = first.zip(last).and_then(|(first, last)| Window::new(first, last));
    window.map(|window| format!(", {}", window.text())).unwrap_or_default()
}

pub(crate) fn serialize<S: Serializer>(
    at: &Option<Micros>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    at.map(Micros::rfc3339).serialize(serializer)
}
