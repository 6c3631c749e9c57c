//! The geometry of the histogram: where a time lies on it, and what a range of its bars covers.
//!
//! Positions are whole hundredths of a percent of the chart's width. For example, in a window from 10:00
//! to 11:00, 10:15 is at 2,500, which CSS gets as `25.00%`.

use crate::features::logs::line::severity_style;
use crate::ui::count::grouped;
use evidence::time::{Micros, Window};
use service_types::explore::{LevelHistogram, Severity};

/// The position of the chart's right edge.
const FULL: i32 = 10_000;

/// Numbers of lines, in the order of [`Severity::ALL`].
pub(super) type Counts = [u64; 4];

#[derive(Clone, PartialEq)]
pub(super) struct Chart {
    pub(super) histogram: LevelHistogram,
    pub(super) window: Window,
}

/// Adjacent bars, by index. Both ends are included, and either may be the earlier.
#[derive(Clone, Copy, Default)]
pub(super) struct BarRange {
    /// Where a selection began.
    pub(super) anchor: usize,
    /// Where it ends now.
    pub(super) focus: usize,
}

impl BarRange {
    pub(super) fn single(bar: usize) -> Self {
        Self { anchor: bar, focus: bar }
    }
}

impl Chart {
    fn locate(&self, at: Micros) -> i64 {
        let Window { start, end } = self.window;
        scale(at.0.saturating_sub(start.0), end.0.saturating_sub(start.0))
    }

    /// The time that the bars cover within the window, and their lines.
    pub(super) fn measure(&self, BarRange { anchor, focus }: BarRange) -> Option<(Window, Counts)> {
        let bars = self.histogram.bars.get(anchor.min(focus)..=anchor.max(focus))?;
        let end = bars.last()?.start.plus_secs(self.histogram.interval_secs.into());
        let window = Window {
            start: bars.first()?.start.max(self.window.start),
            end: end.min(self.window.end),
        };
        let mut sums = Counts::default();
        for bar in bars {
            for (sum, count) in sums.iter_mut().zip(bar.counts) {
                *sum += count;
            }
        }
        Some((window, sums))
    }

    pub(super) fn last_bar(&self) -> usize {
        self.histogram.bars.len().saturating_sub(1)
    }

    /// The bar at a position, given as a fraction of the width.
    pub(super) fn find_bar(&self, fraction: f64) -> usize {
        let is_reached = |start| {
            let position = i32::try_from(self.locate(start));
            position.is_ok_and(|position| f64::from(position) / f64::from(FULL) <= fraction)
        };
        self.histogram.bars.iter().rposition(|bar| is_reached(bar.start)).unwrap_or(0)
    }

    /// The bars' time, and their lines by level, as text.
    pub(super) fn describe(&self, range: BarRange) -> Option<String> {
        let (window, counts) = self.measure(range)?;
        let levels: Vec<_> = list_levels(counts)
            .map(|level| format!("{} {}", level.label, grouped(level.lines)))
            .collect();
        let levels = if levels.is_empty() { "no lines".to_owned() } else { levels.join(", ") };
        Some(format!(
            "{}–{}: {levels}",
            self.window.format_time(window.start),
            window.end.clock_on(window.start)
        ))
    }

    /// The style that makes an element span a part of the chart's time.
    pub(super) fn place(&self, window: Window) -> String {
        let left = self.locate(window.start);
        let width = self.locate(window.end) - left;
        format!("left:{};width:{}", format_position(left), format_position(width))
    }
}

/// The position of `part` on a scale from 0 to `whole`, kept within the chart.
fn scale(part: i64, whole: i64) -> i64 {
    let full = i64::from(FULL);
    let scaled = i128::from(part) * i128::from(full) / i128::from(whole.max(1));
    i64::try_from(scaled).unwrap_or(full).clamp(0, full)
}

/// A share as a CSS percentage. It is not for display.
pub(in crate::features::logs) fn format_css_share(part: u64, whole: u64) -> String {
    let [part, whole] = [part, whole].map(|count| i64::try_from(count).unwrap_or(i64::MAX));
    format_position(scale(part, whole))
}

fn format_position(position: i64) -> String {
    format!("{}.{:02}%", position / 100, position % 100)
}

/// The lines of one level.
pub(super) struct LevelCount {
    /// The CSS class that gives the level its colour.
    pub(super) class: &'static str,
    pub(super) label: &'static str,
    pub(super) lines: u64,
}

/// The levels that have lines, most severe first.
pub(super) fn list_levels(counts: Counts) -> impl Iterator<Item = LevelCount> {
    let levels = Severity::ALL.into_iter().zip(counts).map(|(severity, lines)| {
        let (class, label) = severity_style(severity);
        LevelCount { class, label, lines }
    });
    levels.filter(|level| level.lines > 0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use service_types::explore::Bar;

    fn window(start: i64, end: i64) -> Window {
        Window { start: Micros::from_secs(start), end: Micros::from_secs(end) }
    }

    #[test]
    fn a_selection_stays_within_the_window_in_either_direction() {
        let bars =
            [0, 10, 20].map(|secs| Bar { start: Micros::from_secs(secs), counts: [1, 0, 2, 0] });
        let chart = Chart {
            histogram: LevelHistogram { interval_secs: 10, bars: bars.to_vec() },
            window: window(5, 25),
        };
        assert_eq!([-0.1, 0.2, 0.3, 1.1].map(|fraction| chart.find_bar(fraction)), [0, 0, 1, 2]);
        assert_eq!(
            chart.measure(BarRange { anchor: 1, focus: 0 }),
            Some((window(5, 20), [2, 0, 4, 0]))
        );
        assert_eq!(chart.measure(BarRange::single(2)), Some((window(20, 25), [1, 0, 2, 0])));
    }
}
