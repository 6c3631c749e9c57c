//! The time axis that all charts of the page share.
//!
//! It runs from the start of the earlier window to the end of the later one. A gap that is longer
//! than half an hour, and than both windows together, is cut short. For example, with two windows of
//! 500 s a day apart, the baseline takes 0 to 46% of the width, and the incident 54 to 100%.

use evidence::display::{Tick, list_ticks};
use evidence::time::{Micros, Window};
use service_types::changes::Windows;

/// The trigger often lies between the windows, so a gap up to this long is drawn in full.
const MAX_UNCUT_GAP_SECS: f64 = 1_800.0;
/// A change this long before the window is marked even in a gap that is cut short.
const LEAD_UP_SECS: i64 = 900;
/// The width that a long gap between the windows keeps, as a share of their length.
const KEPT_GAP: f64 = 0.08;
/// In percent of the axis. It keeps the labels apart on a phone.
const TICK_SPACING: f64 = 16.5;
const TICK_SPACING_WITH_SECONDS: f64 = 26.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Axis {
    pub windows: Windows,
    pub onset: Option<Micros>,
}

/// The axis in seconds: the earlier window, the gap, and the rest.
struct Layout {
    start: f64,
    first: f64,
    gap: f64,
    /// The part of the gap that is not drawn.
    cut: f64,
    drawn: f64,
}

fn to_secs(at: Micros) -> f64 {
    at.0 as f64 / 1e6
}

impl Axis {
    fn lay_out(self) -> Layout {
        let Windows { baseline, incident } = self.windows;
        let (first, second) = if baseline.start <= incident.start {
            (baseline, incident)
        } else {
            (incident, baseline)
        };
        let start = to_secs(first.start);
        let end = to_secs(first.end.max(second.end));
        let gap = (to_secs(second.start) - to_secs(first.end)).max(0.0);
        let covered = end - start - gap;
        let cut =
            if gap > covered.max(MAX_UNCUT_GAP_SECS) { gap - KEPT_GAP * covered } else { 0.0 };
        Layout {
            start,
            first: to_secs(first.end) - start,
            gap,
            cut,
            drawn: (end - start - cut).max(1.0),
        }
    }

    /// In percent. Times beyond the windows are outside 0 to 100.
    pub fn locate(self, at: Micros) -> f64 {
        let Layout { start, first, gap, cut, drawn } = self.lay_out();
        let offset = to_secs(at) - start;
        100.0 * (offset - cut * ((offset - first) / gap.max(1.0)).clamp(0.0, 1.0)) / drawn
    }

    /// The inverse of [`Self::locate`], in whole seconds.
    pub fn find_time(self, percent: f64) -> Micros {
        let Layout { start, first, gap, cut, drawn } = self.lay_out();
        let offset = percent / 100.0 * drawn;
        let restored = cut * ((offset - first) / (gap - cut).max(1.0)).clamp(0.0, 1.0);
        Micros::from_secs_f64((start + offset + restored).round()).unwrap_or_default()
    }

    /// Whether the time is on the axis, and not in a gap that is cut short.
    pub fn shows(self, at: Micros) -> bool {
        let Layout { start, first, gap, cut, .. } = self.lay_out();
        let is_cut = cut > 0.0 && (first + 1.0..first + gap - 1.0).contains(&(to_secs(at) - start));
        !is_cut && (0.0..=100.0).contains(&self.locate(at))
    }

    pub fn shows_change(self, at: Micros) -> bool {
        let start = self.windows.incident.start;
        let leads_up = (start.plus_secs(-LEAD_UP_SECS)..=start).contains(&at);
        self.shows(at) || leads_up && self.locate(at) >= 0.0
    }

    /// `21:50:50`, with the day unless the incident window starts on it.
    pub fn format_time(self, at: Micros) -> String {
        let time = self.windows.incident.format_time(at);
        // There is no room for both a date and seconds.
        if time == at.clock() { time } else { at.short() }
    }

    /// When the impact began, or else the window.
    pub fn find_impact(self) -> Micros {
        self.onset.unwrap_or(self.windows.incident.start)
    }

    /// The two sides of a gap that is cut short have their own ticks.
    pub fn list_ticks(self) -> Vec<Tick> {
        let Windows { baseline, incident } = self.windows;
        let whole = Window {
            start: baseline.start.min(incident.start),
            end: baseline.end.max(incident.end),
        };
        let parts = if self.lay_out().cut > 0.0 { vec![baseline, incident] } else { vec![whole] };
        let list = |spacing: f64| {
            let mut ticks = Vec::new();
            for part in &parts {
                let width = self.locate(part.end) - self.locate(part.start);
                let margin = spacing / 2.0 - 5.0;
                let fits = |tick: &Tick| (margin..=width - margin).contains(&tick.x);
                ticks.extend(list_ticks(*part, width, spacing, fits));
            }
            ticks
        };
        let ticks = list(TICK_SPACING);
        let has_seconds = ticks.iter().any(|tick| tick.label == tick.at.clock());
        if has_seconds { list(TICK_SPACING_WITH_SECONDS) } else { ticks }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Two windows of 500 s.
    fn axis(incident_start: i64) -> Axis {
        let window =
            |start| Window { start: Micros::from_secs(start), end: Micros::from_secs(start + 500) };
        Axis {
            windows: Windows { baseline: window(0), incident: window(incident_start) },
            onset: None,
        }
    }

    #[test]
    fn a_baseline_of_yesterday_is_drawn_beside_the_incident() {
        let locate = |axis: Axis, secs| axis.locate(Micros::from_secs(secs)).round();
        assert_eq!(
            [0, 500, 750, 1_250].map(|secs| locate(axis(750), secs)),
            [0.0, 40.0, 60.0, 100.0]
        );
        let far = axis(86_400);
        assert_eq!([500, 86_400, 86_900].map(|secs| locate(far, secs)), [46.0, 54.0, 100.0]);
        for at in [100, 40_000, 86_700].map(Micros::from_secs) {
            assert_eq!(far.find_time(far.locate(at)), at);
        }
    }
}
