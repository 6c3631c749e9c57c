//! Dates a signal that moved in an earlier outage by its return.
//!
//! A scan takes a short recovery for a dip, and so dates a relapse to the first outage. The change that
//! caused the relapse would then seem to have come after the trouble.
//!
//! For example, errors last from 10:00 to 10:03, and the impact begins again at 10:04:30. The scan says
//! 10:00, and the first point of the second rise is at 10:04:45.

use evidence::time::Micros;
use service_types::changes::MetricShift;

/// A signal has been away and back if it crossed this share of its way in both directions.
const HALFWAY: f64 = 0.5;
/// A smaller share of the way from one point to the next may be noise.
const MIN_RISE: f64 = 0.05;

/// The first point of the rise that is under way at `onset`, or that follows it. `None` unless the
/// signal had moved and come back before that rise.
pub(super) fn find_return(shift: &MetricShift, onset: Micros) -> Option<Micros> {
    let normal = shift.before.unwrap_or(0.0);
    let way = Some(shift.after? - normal).filter(|way| *way != 0.0)?;
    let to_progress = |(_, value): &(Micros, f64)| (value - normal) / way;
    let rises = shift.points.chunk_by(|one, next| to_progress(next) - to_progress(one) > MIN_RISE);
    let mut later = rises.filter(|rise| rise.last().is_some_and(|(at, _)| *at > onset));
    let [foot, (began, _)] = later.find_map(|rise| rise.first_chunk())?;
    let mut earlier = shift.points.iter().take_while(|(at, _)| *at < onset.min(*began));
    let had_moved = earlier.any(|point| to_progress(point) > HALFWAY);
    (had_moved && to_progress(foot) < HALFWAY).then_some(*began)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// One point a minute, with the relapse at minute 4. Returns the minute of the return.
    fn find(values: [f64; 7]) -> Option<i64> {
        let points = (0..).map(|minute| Micros::from_secs(60 * minute)).zip(values).collect();
        let shift =
            MetricShift { before: Some(0.0), after: Some(0.5), points, ..MetricShift::default() };
        find_return(&shift, Micros::from_secs(240)).map(|at| at.secs() / 60)
    }

    #[test]
    fn a_signal_that_came_back_is_dated_by_its_second_rise() {
        assert_eq!(find([0.0, 0.5, 0.5, 0.0, 0.0, 0.2, 0.5]), Some(5));
        assert_eq!(find([0.5, 0.5, 0.0, 0.1, 0.2, 0.4, 0.5]), Some(3));
    }

    #[test]
    fn a_signal_that_moved_only_once_keeps_its_time() {
        assert_eq!(find([0.0, 0.5, 0.5, 0.4, 0.4, 0.5, 0.5]), None);
        assert_eq!(find([0.0, 0.0, 0.0, 0.0, 0.0, 0.2, 0.5]), None);
        assert_eq!(find([0.0, 0.5, 0.5, 0.0, 0.0, 0.0, 0.0]), None);
    }
}
