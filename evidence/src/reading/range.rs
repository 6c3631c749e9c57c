//! Finds the minimum and maximum across series.

use super::{Point, Series};

pub(crate) struct Range<'a> {
    /// The lowest finite point with its series.
    pub lowest: Option<(&'a Series, &'a Point)>,
    /// The highest finite point with its series.
    pub highest: Option<(&'a Series, &'a Point)>,
    /// The number of NaN and infinite points, which are excluded from the extremes.
    pub not_finite: usize,
}

impl<'a> Range<'a> {
    pub fn of(series: &'a [Series]) -> Self {
        let mut range = Self { lowest: None, highest: None, not_finite: 0 };
        // Parsing dominates the cost, so cache the parsed extremes.
        let (mut low, mut high) = (f64::INFINITY, f64::NEG_INFINITY);
        for series in series {
            for point in &series.points {
                let value = point.value.value();
                if !value.is_finite() {
                    range.not_finite += 1;
                    continue;
                }
                if range.lowest.is_none() || value < low {
                    (low, range.lowest) = (value, Some((series, point)));
                }
                if range.highest.is_none() || value > high {
                    (high, range.highest) = (value, Some((series, point)));
                }
            }
        }
        range
    }
}
