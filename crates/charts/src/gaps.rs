//! Finds what a line cannot show: intervals without samples, and values that are not finite.

use crate::model::Band;
use evidence::reading::{Point, Series};
use evidence::time::{Micros, Window};

/// Per series.
const MAX_CROSSES: usize = 50;

/// The intervals in which no series has a sample. A gap in only some series is not hatched.
pub(crate) fn find_gaps(series: &[Series], window: Window, step_secs: Option<u32>) -> Vec<Band> {
    let Some(step_us) = step_secs.map(|secs| i64::from(secs) * 1_000_000) else {
        return Vec::new();
    };
    // Sentinels, so that gaps at either end of the window are found too.
    let mut times = vec![window.start.0 - step_us, window.end.0 + step_us];
    times.extend(series.iter().flat_map(|one| &one.points).map(|point| point.at.0));
    times.sort_unstable();
    let pairs = times.iter().copied().zip(times.iter().copied().skip(1));
    let bands = pairs.filter(|(from, to)| (to - from) * 2 > step_us * 5).map(|(from, to)| {
        let (start, end) = (Micros(from).max(window.start), Micros(to).min(window.end));
        Band::new_gap("no sample", Window { start, end })
    });
    bands.collect()
}

/// The start of each run of NaN or infinite samples.
pub(crate) fn find_crosses(series: &Series) -> Vec<i64> {
    let is_finite = |point: &Point| point.value.value().is_finite();
    let runs = series.points.chunk_by(|one, next| is_finite(one) == is_finite(next));
    let starts = runs.filter_map(<[_]>::first).filter(|first| !is_finite(first));
    starts.take(MAX_CROSSES).map(|first| first.at.millis()).collect()
}
