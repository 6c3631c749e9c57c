//! Time, precision, kind and provenance of timeline entries.

use evidence::time::Micros;
use serde::{Deserialize, Serialize};

/// When something happened, as opposed to when it was recorded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Occurred {
    /// The instant, or the start of a span.
    pub at: Micros,
    /// The end of a span. `None` for an instant or an ongoing span.
    pub until: Option<Micros>,
    /// The span was still ongoing when recorded.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub open: bool,
    pub precision: Precision,
}

impl Occurred {
    pub fn point(at: Micros, precision: Precision) -> Self {
        Self { at, until: None, open: false, precision }
    }

    /// Something that was first seen `at`, and may have happened up to `uncertainty_secs` earlier.
    pub fn first_seen(at: Micros, uncertainty_secs: i64) -> Self {
        if uncertainty_secs <= 0 {
            return Self::point(at, Precision::Second);
        }
        let latest = Micros::from_secs(at.secs());
        let earliest = Self::point(latest.plus_secs(-uncertainty_secs), Precision::Between);
        Self { until: Some(latest), ..earliest }
    }

    pub fn is_exact(self) -> bool {
        matches!(self.precision, Precision::Second | Precision::Minute)
    }

    /// The latest time at which an instant can have happened, or a span begun.
    pub fn find_latest_start(self) -> Micros {
        self.until.filter(|_| self.precision == Precision::Between).unwrap_or(self.at)
    }

    /// Whether it is dated to the second of `at`. Either bound of an unknown instant dates it.
    pub fn is_at(self, at: Micros) -> bool {
        [self.at, self.find_latest_start()].map(Micros::secs).contains(&at.secs())
    }

    /// The start of a span, or else the same time.
    pub(crate) fn to_start(self) -> Self {
        if self.precision == Precision::Between {
            self
        } else {
            Self::point(self.at, self.precision)
        }
    }

    /// Whether the seconds are known. This includes seconds that someone typed while leaving the
    /// precision at a minute. A time from the clock is told apart by its fraction of a second.
    pub fn has_seconds(self) -> bool {
        let is_typed = |at: Micros| at.0 % 1_000_000 == 0 && at.secs() % 60 != 0;
        match self.precision {
            Precision::Second => true,
            Precision::Minute | Precision::Between => {
                is_typed(self.at) || is_typed(self.find_latest_start())
            }
            Precision::Day | Precision::About => false,
        }
    }

    /// Formats in UTC at the known precision, without a zone suffix: `10 Sep 13:18 to 15:49`,
    /// `about 10 Sep 13:18`.
    pub fn short(self) -> String {
        self.format_with(Micros::short, |at| {
            format!("{}:{:02}", at.short(), at.secs().rem_euclid(60))
        })
    }

    /// Like [`Self::short`], with the year: `10 Sep 2026 13:18 to 15:49`.
    pub fn full(self) -> String {
        self.format_with(
            |at| {
                at.day_time()
                    .rsplit_once(':')
                    .map_or_else(String::new, |(minute, _)| minute.to_owned())
            },
            Micros::day_time,
        )
    }

    /// Whether all of it is in the same year as `other`, so that [`Self::short`] is unambiguous.
    pub fn is_in_year_of(self, other: Micros) -> bool {
        let day = other.day();
        let year = day.rsplit(' ').next().unwrap_or_default();
        self.until.into_iter().chain([self.at]).all(|at| at.day().ends_with(year))
    }

    fn format_with(self, minute: fn(Micros) -> String, second: fn(Micros) -> String) -> String {
        let format_time = |at: Micros| match self.precision {
            Precision::Second => second(at),
            Precision::Minute | Precision::Between if self.has_seconds() => second(at),
            Precision::Minute | Precision::Between => minute(at),
            Precision::Day => at.day(),
            Precision::About => format!("about {}", minute(at)),
        };
        match self.until {
            Some(until) if self.precision == Precision::Between => {
                format!(
                    "between {}",
                    format_time_range(&format_time(self.at), &format_time(until))
                        .replacen(" to ", " and ", 1)
                )
            }
            Some(until) => format_time_range(&format_time(self.at), &format_time(until)),
            None if self.open => format!("since {}, ongoing", format_time(self.at)),
            None => format_time(self.at),
        }
    }
}

/// Joins two formatted times, omitting a repeated date: `10 Sep 2026 12:48:00 to 12:57:00`.
pub fn format_time_range(from: &str, to: &str) -> String {
    match (from.rsplit_once(' '), to.rsplit_once(' ')) {
        _ if from == to => from.to_owned(),
        (Some((day, _)), Some((same, time))) if day == same && time.contains(':') => {
            format!("{from} to {time}")
        }
        _ => format!("{from} to {to}"),
    }
}

/// The origin of a timeline entry that was imported from another tool or added on a chart. Unknown
/// values are empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Provenance {
    /// The author's name in the original tool.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub who: String,
    /// URL of the original.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub link: String,
    /// When the original was last edited.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub edited: Option<Micros>,
    /// The zone assumed for a timestamp without one, such as `+02:00` or `Europe/Berlin`. Empty
    /// means UTC.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub zone: String,
    /// The series in the cited evidence's chart on which the entry was added.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub series: String,
    /// A stable ID in the original tool, such as an alert fingerprint.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub id: String,
    /// All entries of the query result were imported, which makes the query a timeline feed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub whole: bool,
}

impl Provenance {
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// The kind of a timeline entry. Changes and alerts have their own lanes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TimelineEntryKind {
    /// An event that is neither a change nor an alert.
    #[default]
    Moment,
    /// A change to the system, such as a deploy, configuration change or election.
    Change,
    Alert,
}

impl TimelineEntryKind {
    /// Every kind with its description, default first.
    pub const ALL: [(Self, &'static str); 3] = [
        (Self::Moment, "something happened"),
        (Self::Change, "the system was changed: a deploy, a configuration, an election"),
        (Self::Alert, "an alert fired"),
    ];

    /// The serialized name.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Moment => "moment",
            Self::Change => "change",
            Self::Alert => "alert",
        }
    }

    pub(crate) fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

/// A key point in the incident's lifecycle.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Milestone {
    Onset,
    Detected,
    /// The response began.
    Responding,
    /// The impact ended.
    Mitigated,
    /// The cause was removed.
    Resolved,
}

impl Milestone {
    /// In lifecycle order.
    pub const ALL: [Self; 5] =
        [Self::Onset, Self::Detected, Self::Responding, Self::Mitigated, Self::Resolved];

    /// The serialized name.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Onset => "onset",
            Self::Detected => "detected",
            Self::Responding => "responding",
            Self::Mitigated => "mitigated",
            Self::Resolved => "resolved",
        }
    }

    /// The name shown to people.
    pub fn label(self) -> &'static str {
        match self {
            Self::Onset => "Impact began",
            Self::Detected => "Detected",
            Self::Responding => "First response",
            Self::Mitigated => "Mitigated",
            Self::Resolved => "Resolved",
        }
    }
}

/// How precisely a time is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Precision {
    Second,
    Minute,
    Day,
    /// Approximate.
    About,
    /// An unknown instant between `at` and `until`.
    Between,
}

impl Precision {
    /// The most common comes first.
    pub const ALL: [Self; 5] = [Self::Minute, Self::Second, Self::Day, Self::About, Self::Between];

    /// The serialized name.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Second => "second",
            Self::Minute => "minute",
            Self::Day => "day",
            Self::About => "about",
            Self::Between => "between",
        }
    }
}

/// The category of a timeline entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EntryType {
    Impact,
    Change,
    Alert,
    Investigation,
    Mitigation,
    Recovery,
}

impl EntryType {
    pub const ALL: [Self; 6] = [
        Self::Impact,
        Self::Change,
        Self::Alert,
        Self::Investigation,
        Self::Mitigation,
        Self::Recovery,
    ];

    /// The stored name.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Impact => "impact",
            Self::Change => "change",
            Self::Alert => "alert",
            Self::Investigation => "investigation",
            Self::Mitigation => "mitigation",
            Self::Recovery => "recovery",
        }
    }

    pub fn label(self) -> &'static str {
        match self {
            Self::Impact => "Impact",
            Self::Change => "Change",
            Self::Alert => "Alert",
            Self::Investigation => "Investigation",
            Self::Mitigation => "Mitigation",
            Self::Recovery => "Recovery",
        }
    }

    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|entry_type| entry_type.as_str() == name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 10 Sep 2026 14:10:00 UTC.
    const AT: Micros = Micros(1_789_049_400_000_000);

    #[test]
    fn formats_at_the_known_precision() {
        let cases = [
            (Precision::Second, "10 Sep 14:10:00", "10 Sep 2026 14:10:00"),
            (Precision::Minute, "10 Sep 14:10", "10 Sep 2026 14:10"),
            (Precision::Day, "10 Sep 2026", "10 Sep 2026"),
            (Precision::About, "about 10 Sep 14:10", "about 10 Sep 2026 14:10"),
        ];
        for (precision, short, full) in cases {
            let point = Occurred::point(AT, precision);
            assert_eq!((point.short().as_str(), point.full().as_str()), (short, full));
        }
    }

    #[test]
    fn typed_seconds_are_shown_but_those_of_the_clock_are_not() {
        let format = |at| Occurred::point(at, Precision::Minute).short();
        assert_eq!(format(AT.plus_secs(11)), "10 Sep 14:10:11");
        assert_eq!(format(Micros(AT.0 + 11_000_123)), "10 Sep 14:10");
    }

    #[test]
    fn formats_closed_and_ongoing_spans() {
        let point = Occurred::point(AT, Precision::Minute);
        let until = |secs: i64| Occurred { until: Some(AT.plus_secs(secs)), ..point };
        assert_eq!(until(600).short(), "10 Sep 14:10 to 14:20");
        assert_eq!(until(86_400).full(), "10 Sep 2026 14:10 to 11 Sep 2026 14:10");
        assert_eq!(
            Occurred { precision: Precision::Between, ..until(600) }.short(),
            "between 10 Sep 14:10 and 14:20"
        );
        assert_eq!(Occurred { open: true, ..point }.short(), "since 10 Sep 14:10, ongoing");
    }

    #[test]
    fn a_time_that_is_only_a_bound_is_given_with_both_its_ends() {
        let seen = Occurred::first_seen(AT.plus_secs(45), 15);
        assert_eq!(seen.short(), "between 10 Sep 14:10:30 and 14:10:45");
        assert_eq!([30, 41, 45].map(|secs| seen.is_at(AT.plus_secs(secs))), [true, false, true]);
        assert_eq!(Occurred::first_seen(AT, 0).short(), "10 Sep 14:10:00");
    }

    #[test]
    fn joins_dates_and_collapses_equal_times() {
        assert_eq!(format_time_range("2 Sep 2026", "10 Sep 2026"), "2 Sep 2026 to 10 Sep 2026");
        assert_eq!(
            format_time_range("10 Sep 2026 13:30:00", "10 Sep 2026 13:30:00"),
            "10 Sep 2026 13:30:00"
        );
    }
}
