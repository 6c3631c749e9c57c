//! The ticks of a time axis.

use crate::time::{Micros, Window};
use std::iter::successors;

const DAY_SECS: i64 = 86_400;
/// Longer steps are whole days.
const STEP_SECS: [i64; 18] =
    [1, 2, 5, 10, 15, 30, 60, 120, 180, 300, 600, 900, 1_800, 3_600, 7_200, 10_800, 21_600, 43_200];
/// How many steps a narrow axis tries in search of a second tick.
const MAX_ATTEMPTS: usize = 5;
const MAX_TICKS: usize = 200;

#[derive(Clone, Debug, PartialEq)]
pub struct Tick {
    /// Offset from the start of the window in pixels.
    pub x: f64,
    /// A time such as `13:30` or `13:30:15`, or the date at midnight.
    pub label: String,
    pub at: Micros,
}

/// Lists round times in UTC that are at least `spacing` pixels apart, on an axis that is `width`
/// pixels wide. `fits` rejects a tick whose label would reach too far beyond the axis.
///
/// One tick gives no scale, so a narrow axis takes less round times if that yields two.
pub fn list_ticks(
    window: Window,
    width: f64,
    spacing: f64,
    fits: impl Fn(&Tick) -> bool,
) -> Vec<Tick> {
    #[expect(clippy::cast_possible_truncation, reason = "it is at most the window's length")]
    let least_secs = (window.secs().max(1) as f64 * spacing / width.max(spacing)).ceil() as i64;
    let offset = |at: Micros| at.0.saturating_sub(window.start.0) as f64;
    let list = |step: i64| {
        let counts = window.start.secs().div_euclid(step)..=window.end.secs().div_euclid(step);
        let times = counts.map(|count| Micros::from_secs(count * step));
        let mut ticks: Vec<Tick> = Vec::new();
        for at in times.filter(|at| *at >= window.start).take(MAX_TICKS) {
            let x = offset(at) / offset(window.end).max(1.0) * width;
            let tick = Tick { x, label: format_label(at, step), at };
            let is_apart = ticks.last().is_none_or(|last| at.secs() - last.at.secs() >= least_secs);
            if is_apart && fits(&tick) {
                ticks.push(tick);
            }
        }
        ticks
    };
    let step = STEP_SECS.into_iter().find(|step| *step >= least_secs);
    let step = step.unwrap_or((least_secs + DAY_SECS - 1) / DAY_SECS * DAY_SECS);
    let attempts = successors(Some(step), |step| shorten_step(*step)).take(MAX_ATTEMPTS);
    attempts.map(list).find(|ticks| ticks.len() > 1).unwrap_or_else(|| list(step))
}

fn shorten_step(step: i64) -> Option<i64> {
    match step / DAY_SECS / 2 {
        0 => STEP_SECS.into_iter().rfind(|shorter| *shorter < step),
        days => Some(days * DAY_SECS),
    }
}

fn format_label(at: Micros, step: i64) -> String {
    let short = at.short();
    let (day, minute) = short.rsplit_once(' ').unwrap_or_default();
    match step {
        ..60 => at.clock(),
        _ if at.secs() % DAY_SECS == 0 => day.to_owned(),
        _ => minute.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn window(start: i64, secs: i64) -> Window {
        Window { start: Micros::from_secs(start), end: Micros::from_secs(start + secs) }
    }

    #[test]
    fn ticks_are_round_times_and_midnight_has_the_date() {
        let labels = |window| -> Vec<String> {
            list_ticks(window, 300.0, 60.0, |_| true).into_iter().map(|tick| tick.label).collect()
        };
        assert_eq!(labels(window(30, 540)), ["00:02", "00:04", "00:06", "00:08"]);
        assert_eq!(labels(window(1, 45)), ["00:00:10", "00:00:20", "00:00:30", "00:00:40"]);
        assert_eq!(labels(window(DAY_SECS - 4_000, 14_000)), ["23:00", "2 Jan", "01:00", "02:00"]);
    }

    #[test]
    fn a_narrow_axis_has_two_ticks_that_keep_their_distance() {
        // From three seconds to thirty years, at any offset from a round time.
        let lengths = successors(Some(3), |secs| Some(secs + secs / 20 + 1));
        for secs in lengths.take_while(|secs| *secs < 11_000 * DAY_SECS) {
            for start in (0..12).map(|part| 1_789_045_200 + part * secs / 11) {
                let fits = |tick: &Tick| (20.0..=180.0).contains(&tick.x);
                let ticks = list_ticks(window(start, secs), 200.0, 60.0, fits);
                let are_apart = ticks.windows(2).all(|pair| pair[1].x - pair[0].x > 59.99);
                assert!(ticks.len() > 1 && are_apart, "{secs} s from {start}: {ticks:?}");
            }
        }
    }

    #[test]
    fn an_empty_or_endless_window_has_few_ticks() {
        let endless = Window { start: Micros(i64::MIN), end: Micros(i64::MAX) };
        for window in [window(7, 0), endless] {
            assert!(list_ticks(window, 600.0, 60.0, |_| true).len() < 25);
        }
    }
}
