//! Window arithmetic for panning and zooming.

#![expect(clippy::cast_possible_truncation, reason = "window lengths are clamped")]

use evidence::time::{Micros, Window};

pub const MIN_WINDOW_SECS: u32 = 60;
/// About thirty years.
const MAX_WINDOW_SECS: f64 = 1e9;

/// The time at `fraction` of the window, in whole seconds.
pub(super) fn time_at(window: Window, fraction: f64) -> Micros {
    let offset = (window.secs() as f64 * fraction).round() as i64;
    Micros::from_secs(window.start.secs()).plus_secs(offset)
}

pub(super) fn pan(window: Window, fraction: f64) -> Window {
    Window { start: time_at(window, fraction), end: time_at(window, 1.0 + fraction) }
}

/// Scales the window's length. The time at the fraction `anchor` keeps its position.
pub(super) fn zoom(window: Window, anchor: f64, scale: f64) -> Window {
    let length = window.secs().max(1) as f64;
    let scaled = (length * scale).clamp(f64::from(MIN_WINDOW_SECS), MAX_WINDOW_SECS);
    let start = time_at(window, anchor * (1.0 - scaled / length));
    Window { start, end: start.plus_secs(scaled.round() as i64) }
}

pub(super) fn center(window: Window, at: Micros) -> Window {
    let start = at.plus_secs(-window.secs() / 2);
    Window { start, end: start.plus_secs(window.secs()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn minutes(from: i64, to: i64) -> Window {
        Window { start: Micros::from_secs(60 * from), end: Micros::from_secs(60 * to) }
    }

    #[test]
    fn zooming_keeps_the_anchor_in_place() {
        assert_eq!(zoom(minutes(12, 20), 0.25, 0.5), minutes(13, 17));
        assert_eq!(zoom(minutes(13, 17), 0.25, 2.0), minutes(12, 20));
    }

    #[test]
    fn zooming_stops_at_one_minute() {
        assert_eq!(zoom(minutes(0, 1), 0.8, 0.5), minutes(0, 1));
    }
}
