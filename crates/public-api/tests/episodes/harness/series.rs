//! Generated series. Each is a function of time, which returns `None` while the series is absent.

use lab::data::noise::noise;

/// Returns the samples of one scrape. It is called in the order of time, so it may keep counters.
pub type Exporter = Box<dyn FnMut(Scrape) -> Vec<Sample>>;

#[derive(Clone, Copy)]
pub struct Scrape {
    pub at: i64,
    pub interval_secs: f64,
}

pub struct Sample {
    /// The name and labels, such as `up{job="shop"}`.
    pub selector: String,
    pub value: f64,
}

pub fn gauge<V: Into<Option<f64>>>(selector: &str, value: impl Fn(i64) -> V + 'static) -> Exporter {
    export(selector, move |scrape| value(scrape.at).into())
}

/// A counter of whole events, of which `rate` gives the number per second.
pub fn counter<V: Into<Option<f64>>>(
    selector: &str,
    rate: impl Fn(i64) -> V + 'static,
) -> Exporter {
    let mut total = 0.0;
    export(selector, move |scrape| {
        total += rate(scrape.at).into()? * scrape.interval_secs;
        Some(total.floor())
    })
}

fn export(selector: &str, mut read: impl FnMut(Scrape) -> Option<f64> + 'static) -> Exporter {
    let selector = selector.to_owned();
    Box::new(move |scrape| {
        read(scrape)
            .map(|value| Sample { selector: selector.clone(), value })
            .into_iter()
            .collect::<Vec<_>>()
    })
}

/// Holds `first`, and then each further value from its time.
pub fn steps<V: Copy, const N: usize>(
    first: V,
    changes: [(i64, V); N],
) -> impl Fn(i64) -> V + Copy {
    move |at| changes.iter().rfind(|(from, _)| *from <= at).map_or(first, |(_, value)| *value)
}

/// Joins the points with straight lines, and is level before and after them.
pub fn ramp<const N: usize>(points: [(i64, f64); N]) -> impl Fn(i64) -> f64 + Copy {
    move |at| match points.iter().position(|(time, _)| at < *time) {
        None => points[N - 1].1,
        Some(0) => points[0].1,
        Some(next) => {
            let ((start, first), (end, last)) = (points[next - 1], points[next]);
            first + (last - first) * (at - start) as f64 / (end - start) as f64
        }
    }
}

/// How many of the `requests` of the scrape `at` fail, if each does so with the chance `share`.
pub fn draw_failures(requests: f64, share: f64, at: i64) -> f64 {
    let keys = (1_u32..).take_while(|request| f64::from(*request) <= requests);
    keys.filter(|key| noise(u64::from(*key), at) < share).count() as f64
}
