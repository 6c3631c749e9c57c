//! Finds the few series that stand apart from many.
//!
//! Each sample is compared with the median of all series at its time, so a change that they all
//! share sets none apart. A series is an outlier if its largest distance from that median (a spike)
//! or its mean distance (a lasting offset) is several times that of the typical series.

use crate::COLOURS;
use crate::model::Emphasis;
use evidence::reading::Series;
use evidence::values::statistics::{mean, median};
use std::collections::BTreeMap;

/// Fewer lines are easy to tell apart by colour.
const MIN_SERIES: usize = 7;
/// Series that differ only by noise, or are spread evenly, stay within about twice the typical distance.
const MIN_RATIO: f64 = 3.0;
/// A line that never leaves the others by this share of the largest value does not look apart.
const MIN_VISIBLE_SHARE: f64 = 0.05;

/// How far a series is from the median of all.
#[derive(Clone, Copy)]
struct Distance {
    largest: f64,
    mean: f64,
}

/// One for each series. All are plain if none stands apart, or if more do than there are colours.
pub(crate) fn choose_emphasis(series: &[Series]) -> Vec<Emphasis> {
    let are_outliers = find_outliers(series).unwrap_or_default();
    let count = are_outliers.iter().filter(|is_outlier| **is_outlier).count();
    if !(1..=COLOURS.len()).contains(&count) {
        return vec![Emphasis::Plain; series.len()];
    }
    let emphasize = |is_outlier| if is_outlier { Emphasis::Outlier } else { Emphasis::Peer };
    are_outliers.into_iter().map(emphasize).collect()
}

/// `None` if too few series have values.
fn find_outliers(series: &[Series]) -> Option<Vec<bool>> {
    if series.len() < MIN_SERIES {
        return None;
    }
    let mut values_at: BTreeMap<i64, Vec<f64>> = BTreeMap::new();
    for (at, value) in series.iter().flat_map(list_samples) {
        values_at.entry(at).or_default().push(value);
    }
    let height = values_at.values().flatten().map(|value| value.abs()).fold(0.0, f64::max);
    let medians: BTreeMap<i64, f64> = values_at
        .into_iter()
        .filter_map(|(at, mut values)| Some((at, median(&mut values)?)))
        .collect();
    let distances: Vec<Option<Distance>> =
        series.iter().map(|one| measure_distance(one, &medians)).collect();
    let (mut largest, mut means): (Vec<f64>, Vec<f64>) =
        distances.iter().flatten().map(|own| (own.largest, own.mean)).unzip();
    let typical = Distance { largest: median(&mut largest)?, mean: median(&mut means)? };
    let stands_apart = |own: Distance| {
        own.largest > MIN_VISIBLE_SHARE * height
            && (own.largest > MIN_RATIO * typical.largest || own.mean > MIN_RATIO * typical.mean)
    };
    Some(distances.into_iter().map(|own| own.is_some_and(stands_apart)).collect())
}

/// `None` for a series without a finite value.
fn measure_distance(series: &Series, medians: &BTreeMap<i64, f64>) -> Option<Distance> {
    let distances: Vec<f64> = list_samples(series)
        .filter_map(|(at, value)| Some((value - medians.get(&at)?).abs()))
        .collect();
    Some(Distance { largest: distances.iter().copied().reduce(f64::max)?, mean: mean(&distances)? })
}

fn list_samples(series: &Series) -> impl Iterator<Item = (i64, f64)> {
    let samples = series.points.iter().map(|point| (point.at.millis(), point.value.value()));
    samples.filter(|(_, value)| value.is_finite())
}
