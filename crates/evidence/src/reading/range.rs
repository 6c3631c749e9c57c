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
        let (mut low, mut high) = (f64::INFINITY, f64::NEG_INFINITY);
        // Conversion dominates the cost, so skip the numbers between two that were converted.
        let mut converted = None;
        for series in series {
            for point in &series.points {
                let key = point.value.sort_key();
                if key.zip(converted).is_some_and(|(key, (min, max))| min <= key && key <= max) {
                    continue;
                }
                let value = point.value.value();
                if !value.is_finite() {
                    range.not_finite += 1;
                    continue;
                }
                if let Some(key) = key {
                    let (min, max) = converted.unwrap_or((key, key));
                    converted = Some((key.min(min), key.max(max)));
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::Micros;
    use crate::values::number::Number;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn the_extremes_are_those_of_the_converted_numbers(
            texts in prop::collection::vec(r"-?[0159]{1,3}(\.[059]{0,2})?(e-?1)?|NaN|9{400}", 0..30),
        ) {
            let to_point = |text: &String| Point { at: Micros(0), value: Number::parse(text).unwrap() };
            let series = [Series::new(Vec::new(), texts.iter().map(to_point).collect(), 0)];
            let range = Range::of(&series);
            let values = texts.iter().map(|text| text.parse::<f64>().unwrap());
            let finite = values.filter(|value| value.is_finite());
            let read = |extreme: Option<(_, &Point)>| extreme.map(|(_, point)| point.value.value());
            prop_assert_eq!(read(range.lowest), finite.clone().reduce(f64::min));
            prop_assert_eq!(read(range.highest), finite.clone().reduce(f64::max));
            prop_assert_eq!(range.not_finite, texts.len() - finite.count());
        }
    }
}
