//! The parser of every time field in pages, the API and the command line.
//!
//! A time of day that is up to 14 hours ahead of now may be in the user's own zone. The parser then
//! asks for a date or a zone instead of assuming yesterday, unless yesterday's time is near the onset.

use super::parse::{Edge, order_window, parse_edge, shorten};
use super::{LocalError, Micros, TimeError, Window, Zone};

const HOUR_SECS: i64 = 3_600;
const DAY_SECS: i64 = 24 * HOUR_SECS;
/// How far a user's clock may be ahead of the server's.
const MAX_CLOCK_SKEW_SECS: i64 = 600;
/// How far a time zone can be ahead of UTC.
const MAX_OFFSET_SECS: i64 = 14 * HOUR_SECS;
const NO_ZONE: &str = "no local time zone is set, so write it in UTC or with an offset, or choose a zone in the menu under your name";

/// Why the text of a time field cannot be used.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TimeFieldError {
    /// The text is not a time, or the range is reversed.
    #[error("{field}: {cause}")]
    Invalid { field: &'static str, cause: TimeError },
    /// The text is well formed, but does not determine one time.
    #[error("{field}: cannot use \"{text}\"; {advice}")]
    Ambiguous { field: &'static str, text: String, advice: String },
}

/// What relative times, local times and times of day refer to.
#[derive(Clone, Debug)]
pub struct TimeContext {
    now: Micros,
    /// A time of day means its last occurrence up to this time, or else its most recent one.
    latest: Option<Micros>,
    end_of_incident_day: Option<Micros>,
    onset: Option<Micros>,
    zone: Option<Zone>,
}

impl TimeContext {
    /// A time of day means its most recent occurrence, and `local` is refused.
    pub fn new(now: Micros) -> Self {
        Self { now, latest: None, end_of_incident_day: None, onset: None, zone: None }
    }

    pub fn now(&self) -> Micros {
        self.now
    }

    /// Sets the zone that `local` stands for.
    #[must_use]
    pub fn with_zone(self, zone: Option<Zone>) -> Self {
        Self { zone, ..self }
    }

    /// Makes a time of day mean its last occurrence up to `latest`.
    #[must_use]
    pub fn with_latest(self, latest: Micros) -> Self {
        Self { latest: Some(latest), ..self }
    }

    /// Puts times of day on the day of a past incident that began at `onset`. That day lasts until
    /// at least twelve hours after the onset.
    #[must_use]
    pub fn with_incident_day(self, onset: Option<Micros>) -> Self {
        let end_of_day = |onset: Micros| {
            let secs_left = DAY_SECS - 1 - onset.secs().rem_euclid(DAY_SECS);
            onset.plus_secs(secs_left.max(12 * HOUR_SECS))
        };
        Self { end_of_incident_day: onset.map(end_of_day).filter(|end| *end < self.now), ..self }
    }

    /// Accepts a time of day that is still ahead today, if yesterday it was around the `onset`.
    #[must_use]
    pub fn with_onset(self, onset: Option<Micros>) -> Self {
        Self { onset, ..self }
    }

    /// Makes a time of day mean its occurrence nearest to `reference`, such as the value that it
    /// corrects. It is refused if that occurrence is still to come.
    #[must_use]
    pub fn near(self, reference: Option<Micros>) -> Self {
        let end = reference.map(|reference| reference.plus_secs(DAY_SECS / 2));
        Self { end_of_incident_day: end.or(self.end_of_incident_day), ..self }
    }

    /// Like [`near`](Self::near), for the [onset](Self::with_onset).
    #[must_use]
    pub fn near_onset(self) -> Self {
        let onset = self.onset;
        self.near(onset)
    }

    /// Parses whatever [`parse_timestamp`](super::parse_timestamp) and [`Zone::read`] accept, in
    /// UTC unless the text ends in an offset or `local`.
    ///
    /// # Errors
    /// The error names `field` and says what to write instead.
    pub fn parse(&self, field: &'static str, text: &str) -> Result<Micros, TimeFieldError> {
        self.parse_edge(field, text, Edge::Start)
    }

    /// Returns `None` for a blank field.
    ///
    /// # Errors
    /// As [`TimeContext::parse`].
    pub fn parse_optional(
        &self,
        field: &'static str,
        text: &str,
    ) -> Result<Option<Micros>, TimeFieldError> {
        (!text.trim().is_empty()).then(|| self.parse(field, text)).transpose()
    }

    /// Parses the end of a span. A time of day means its first occurrence from `start`.
    ///
    /// # Errors
    /// As [`TimeContext::parse`].
    pub fn parse_end(
        &self,
        field: &'static str,
        text: &str,
        start: Micros,
    ) -> Result<Micros, TimeFieldError> {
        if !is_time_of_day(text) {
            return self.parse(field, text);
        }
        self.clone().with_latest(start.plus_secs(DAY_SECS - 1)).parse(field, text)
    }

    /// Parses the fields `from` and `to`. A time of day takes its date from the other end, unless
    /// that is relative. A rounded end such as `now/d` is the last millisecond of that day.
    ///
    /// # Errors
    /// As [`TimeContext::parse`], and if the end is before the start.
    pub fn parse_window(&self, from: &str, to: &str) -> Result<Window, TimeFieldError> {
        let (start, end) = if is_time_of_day(to) && !is_relative(from) {
            let start = self.parse("from", from)?;
            (start, self.parse_end("to", to, start)?)
        } else if is_time_of_day(from) && !is_relative(to) {
            let end = self.parse("to", to)?;
            (self.clone().with_latest(end).parse("from", from)?, end)
        } else {
            (self.parse("from", from)?, self.parse_edge("to", to, Edge::End)?)
        };
        order_window(start, end).map_err(|cause| TimeFieldError::Invalid { field: "to", cause })
    }

    /// Like [`parse_end`](Self::parse_end), for an end that corrects `old`. A time of day means its
    /// occurrence nearest to that, unless the span would then end before its `start`.
    ///
    /// # Errors
    /// As [`TimeContext::parse`].
    pub fn parse_corrected_end(
        &self,
        field: &'static str,
        text: &str,
        start: Micros,
        old: Option<Micros>,
    ) -> Result<Micros, TimeFieldError> {
        let earliest = old.map_or(start, |old| start.max(old.plus_secs(-DAY_SECS / 2)));
        self.parse_end(field, text, earliest)
    }

    /// The full date and time in UTC, and in the user's zone if there is one.
    pub fn describe(&self, at: Micros) -> String {
        let local = self.zone.as_ref().map(|zone| format!(" ({})", zone.day_time(at)));
        format!("{} UTC{}", at.day_time(), local.unwrap_or_default())
    }

    fn parse_edge(
        &self,
        field: &'static str,
        text: &str,
        edge: Edge,
    ) -> Result<Micros, TimeFieldError> {
        let text = text.trim();
        let ambiguous = |advice| TimeFieldError::Ambiguous { field, text: shorten(text), advice };
        let invalid = || TimeFieldError::Invalid { field, cause: TimeError::Moment(shorten(text)) };
        let is_bare = is_time_of_day(text);
        let limit = self.latest.or(self.end_of_incident_day.filter(|_| is_bare));
        let latest = limit.unwrap_or(self.now.plus_secs(MAX_CLOCK_SKEW_SECS));
        let (time, suffix) = split_zone(text);
        let read = match (suffix, &self.zone) {
            ("local", Some(zone)) => zone.read(time, latest),
            ("local", None) => return Err(ambiguous(NO_ZONE.to_owned())),
            ("UTC", _) => Zone::utc().read(time, latest),
            _ => Zone::utc().read(text, latest),
        };
        let may_be_local = is_bare && limit.is_none() && matches!(suffix, "" | "UTC");
        match read {
            Ok(at) if may_be_local && self.is_ahead(at) => Err(ambiguous(format!(
                "{time} UTC today is in the future, so add the day, or write {time} local if that is your own clock"
            ))),
            Ok(at)
                if is_bare
                    && self.latest.is_none()
                    && at > self.now.plus_secs(MAX_CLOCK_SKEW_SECS) =>
            {
                Err(ambiguous(format!(
                    "{} UTC is in the future, so add the day, or write {time} local if that is your own clock",
                    at.short()
                )))
            }
            Ok(at) => Ok(at),
            Err(LocalError::Text(_)) => parse_edge(text, self.now, edge).ok_or_else(invalid),
            Err(error) => Err(ambiguous(error.to_string())),
        }
    }

    /// Someone who types 15:18 at 13:20 UTC more likely means local time than yesterday.
    fn is_ahead(&self, at: Micros) -> bool {
        let is_near =
            |onset: Micros| (-3 * HOUR_SECS..12 * HOUR_SECS).contains(&(at.secs() - onset.secs()));
        !self.onset.is_some_and(is_near)
            && at.day() != self.now.day()
            && at.plus_secs(DAY_SECS) <= self.now.plus_secs(MAX_OFFSET_SECS)
    }
}

/// Splits off a trailing `local`, `UTC` or offset.
fn split_zone(text: &str) -> (&str, &str) {
    let named =
        ["local", "UTC"].into_iter().find_map(|name| Some((text.strip_suffix(name)?, name)));
    let offset = || text.rsplit_once(' ').filter(|(_, offset)| offset.starts_with(['+', '-']));
    named.or_else(offset).map_or((text, ""), |(time, zone)| (time.trim_end(), zone))
}

/// Whether a text is a time without a date: `18:25`, `18:25 local`, `18:25 +02:00`.
fn is_time_of_day(text: &str) -> bool {
    let (time, _) = split_zone(text.trim());
    time.contains(':') && time.bytes().all(|byte| byte.is_ascii_digit() || byte == b':')
}

fn is_relative(text: &str) -> bool {
    ["now", "-", "+"].iter().any(|start| text.trim_start().starts_with(start))
}
