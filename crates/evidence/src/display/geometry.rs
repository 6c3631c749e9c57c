//! The scale and the SVG paths of static plots.
//!
//! They are here and not in `charts`, because the browser also draws some plots.

use crate::time::Micros;

/// `x` is in percent of the plot's width, and `y` is measured from its top.
#[derive(Clone, Copy, Debug)]
pub struct Position {
    pub x: f64,
    pub y: f64,
}

/// The values at the two ends of an axis.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ValueRange {
    pub low: f64,
    pub high: f64,
}

impl ValueRange {
    /// The smallest range that includes zero and all values. It is never empty.
    pub fn with_zero(values: impl Iterator<Item = f64>) -> Self {
        let include =
            |Self { low, high }, value: f64| Self { low: low.min(value), high: high.max(value) };
        let range = values.fold(Self { low: 0.0, high: 0.0 }, include);
        if range.low < range.high { range } else { Self { low: 0.0, high: 1.0 } }
    }

    /// Moves each end away from zero, to a number whose half is round too. 8.9 becomes 10, and 1.6
    /// becomes 2.
    #[must_use]
    pub fn round_outwards(self) -> Self {
        let round_up = |value: f64| {
            if value <= 0.0 {
                return 0.0;
            }
            let magnitude = 10_f64.powf(value.log10().floor());
            let candidates = [1.0, 2.0, 3.0, 4.0, 6.0, 8.0].map(|factor| factor * magnitude);
            candidates.into_iter().find(|one| *one >= value).unwrap_or(10.0 * magnitude)
        };
        Self { low: 0.0 - round_up(-self.low), high: round_up(self.high) }
    }

    /// Where a value lies, from 0 at the low end to 1 at the high end.
    pub fn share(self, value: f64) -> f64 {
        (value - self.low) / (self.high - self.low).max(f64::MIN_POSITIVE)
    }

    /// How far a value lies below the high end, in percent.
    pub fn depth(self, value: f64) -> f64 {
        100.0 - 100.0 * self.share(value)
    }
}

/// The path of a line that breaks after each run. A run ends with the empty stroke `h0`, so that
/// round caps show even an isolated sample.
pub fn trace_line(runs: &[Vec<Position>]) -> String {
    runs.iter().map(|run| trace_run(run) + "h0").collect()
}

/// The path of the area between a line and the height `zero`.
pub fn trace_area(runs: &[Vec<Position>], zero: f64) -> String {
    let close =
        |run: &Vec<Position>| Some(format!("{}V{zero:.1}H{:.2}Z", trace_run(run), run.first()?.x));
    runs.iter().filter_map(close).collect()
}

fn trace_run(run: &[Position]) -> String {
    let points: String = run.iter().map(|Position { x, y }| format!("{x:.2} {y:.1} ")).collect();
    format!("M{points}")
}

/// The middle one of the distances between consecutive points, in microseconds. It is zero for
/// fewer than two points.
pub fn find_usual_step(points: &[(Micros, f64)]) -> i64 {
    let pairs = points.iter().zip(points.iter().skip(1));
    let mut steps: Vec<i64> = pairs.map(|((from, _), (to, _))| to.0 - from.0).collect();
    steps.sort_unstable();
    steps.get(steps.len() / 2).copied().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_includes_zero_and_is_never_empty() {
        let range = ValueRange::with_zero([-4.0, -1.0].into_iter());
        assert_eq!([range.share(-1.0), range.depth(-1.0)], [0.75, 25.0]);
        assert_eq!(ValueRange::with_zero([0.0].into_iter()), ValueRange { low: 0.0, high: 1.0 });
    }

    #[test]
    fn neither_a_line_nor_its_area_bridges_a_gap() {
        let at = |x| Position { x, y: 2.0 };
        let runs = [vec![at(0.0), at(1.0)], vec![at(5.0)]];
        assert_eq!(trace_line(&runs), "M0.00 2.0 1.00 2.0 h0M5.00 2.0 h0");
        assert_eq!(trace_area(&runs, 9.0), "M0.00 2.0 1.00 2.0 V9.0H0.00ZM5.00 2.0 V9.0H5.00Z");
    }
}
