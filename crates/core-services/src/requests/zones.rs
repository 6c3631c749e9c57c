//! Looks up IANA time zones, and builds the context of typed times.

use chrono::{DateTime, Offset, TimeDelta, TimeZone, Utc};
use chrono_tz::Tz;
use evidence::time::{Micros, TimeContext, Zone};
use ledger::model::state::State;
use service_types::error::ApiError;
use services::caller::Session;
use sources::Sources;
use sources::clock::Clock;

/// Offset transitions are computed for ten years in each direction.
const WEEKS: i64 = 520;

/// Reads the times that a caller has typed, in their zone.
#[derive(Clone)]
pub struct Times {
    pub sources: Sources,
    pub clock: Clock,
}

impl Times {
    /// The context of the time at which something happened.
    pub(crate) fn event_times(&self, session: &Session) -> TimeContext {
        TimeContext::new(self.clock.now()).with_zone(self.find_session_zone(session))
    }

    /// What `now` means in an incident's queries. It stands still if all the incident's sources are
    /// recordings of one moment, which have nothing later.
    pub fn query_now(&self, state: &State) -> Micros {
        let sources = state.streams.iter().filter_map(|stream| stream.source.as_ref());
        let ends: Option<Vec<Micros>> =
            sources.map(|name| self.sources.find(name)?.recorded_until()).collect();
        ends.into_iter().flatten().max().unwrap_or_else(|| self.clock.now())
    }

    /// The context of the time range of a query or an analysis, without a local zone.
    pub(crate) fn utc_query_times(&self, state: &State) -> TimeContext {
        state.anchor_times(TimeContext::new(self.query_now(state)))
    }

    /// The context of the time range of a query or an analysis.
    pub(crate) fn query_times(&self, session: &Session, state: &State) -> TimeContext {
        self.utc_query_times(state).with_zone(self.find_session_zone(session))
    }

    fn find_session_zone(&self, session: &Session) -> Option<Zone> {
        zone(session.zone.as_deref()?, self.clock.now())
    }

    /// Rewrites a form's range in UTC if it is in local time, for methods that take no session.
    pub fn convert_local_range(
        &self,
        session: &Session,
        state: &State,
        from: &mut String,
        to: &mut String,
    ) -> Result<(), ApiError> {
        convert_local_range(&self.query_times(session, state), from, to)
    }
}

/// Rewrites a range in UTC if it is in local time.
pub(crate) fn convert_local_range(
    times: &TimeContext,
    from: &mut String,
    to: &mut String,
) -> Result<(), ApiError> {
    if !from.contains("local") && !to.contains("local") {
        return Ok(());
    }
    match (from.trim().is_empty(), to.trim().is_empty()) {
        (true, _) => *to = times.parse("to", to)?.rfc3339(),
        (_, true) => *from = times.parse("from", from)?.rfc3339(),
        _ => {
            let window = times.parse_window(from, to)?;
            (*from, *to) = (window.start.rfc3339(), window.end.rfc3339());
        }
    }
    Ok(())
}

/// Returns a zone with its offset transitions near `around`; `None` if the name is unknown.
pub fn zone(name: &str, around: Micros) -> Option<Zone> {
    let zone: Tz = name.trim().parse().ok()?;
    // Clocks change on a full minute.
    let middle = DateTime::from_timestamp(around.secs().div_euclid(60) * 60, 0)?;
    let offset = |at: DateTime<Utc>| {
        zone.offset_from_utc_datetime(&at.naive_utc()).fix().local_minus_utc() / 60
    };
    let mut at = middle.checked_sub_signed(TimeDelta::weeks(WEEKS))?;
    let mut offsets = vec![(Micros(at.timestamp_micros()), offset(at))];
    for _ in 0..2 * WEEKS {
        let next = at.checked_add_signed(TimeDelta::weeks(1))?;
        if offset(next) != offset(at) {
            let change = find_transition(at, next, offset);
            offsets.push((Micros(change.timestamp_micros()), offset(change)));
        }
        at = next;
    }
    Some(Zone { name: zone.name().to_owned(), offsets })
}

/// The first minute of the new offset.
fn find_transition(
    mut before: DateTime<Utc>,
    mut after: DateTime<Utc>,
    offset: impl Fn(DateTime<Utc>) -> i32,
) -> DateTime<Utc> {
    while after - before > TimeDelta::minutes(1) {
        let middle = before + TimeDelta::minutes((after - before).num_minutes() / 2);
        if offset(middle) == offset(before) { before = middle } else { after = middle }
    }
    after
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::time::LocalError;

    /// 10 Sep 2026 13:18:00 UTC.
    const AT: Micros = Micros(1_789_046_280_000_000);

    #[test]
    fn offsets_follow_daylight_saving_rules() {
        let berlin = zone("Europe/Berlin", AT).expect("a zone");
        assert_eq!(berlin.day_time(AT), "10 Sep 2026 15:18:00 +02:00");
        // 25 October 2026, 01:00 UTC: summer time ends in the European Union.
        let end = Micros(1_792_890_000_000_000);
        assert_eq!(
            (berlin.offset(Micros(end.0 - 1)).as_str(), berlin.offset(end).as_str()),
            ("+02:00", "+01:00")
        );
        assert_eq!(zone("Asia/Kolkata", AT).expect("a zone").offset(AT), "+05:30");
        assert_eq!(zone("Mars/Base", AT), None);
    }

    #[test]
    fn ambiguous_and_skipped_local_times_are_rejected() {
        let berlin = zone("Europe/Berlin", AT).expect("a zone");
        assert_eq!(berlin.read("15:18", AT), Ok(AT));
        assert_eq!(
            berlin.read("15:19", AT),
            Ok(AT.plus_secs(60 - 86_400)),
            "a later time of day means yesterday"
        );
        assert_eq!(berlin.read("2026-09-10 15:18:00", AT), Ok(AT));
        assert_eq!(
            berlin.read("2026-10-25 02:30", AT),
            Err(LocalError::Twice("Europe/Berlin".into()))
        );
        assert_eq!(
            berlin.read("2026-03-29 02:30", AT),
            Err(LocalError::Skipped("Europe/Berlin".into()))
        );
        assert!(matches!(berlin.read("noon", AT), Err(LocalError::Text(_))));
    }
}
