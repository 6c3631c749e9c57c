//! Scrape health, from Prometheus's `up` and scrape duration series.
//!
//! When a broker is down, the exporter can exceed the scrape timeout. All its series then end, and
//! leadership is unknown.

use evidence::query::Query;
use evidence::reading::Series;
use evidence::time::{Micros, Window};
use evidence::values::statistics::median;
use std::collections::BTreeMap;

/// A target that was scraped.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Target {
    /// Its job and instance.
    pub name: String,
    /// When it was not reached: `up` was 0 or was not recorded.
    pub missed: Vec<Window>,
    pub longest_secs: Option<f64>,
    pub median_secs: Option<f64>,
}

/// Whether a query asks for scrapes.
pub fn is_scrapes_query(query: &str) -> bool {
    query.contains("scrape_duration_seconds")
}

/// Reads `up` and `scrape_duration_seconds` of each target in the answer to a query.
pub fn scrapes(series: &[Series], query: &Query) -> Vec<Target> {
    let mut targets: BTreeMap<String, Target> = BTreeMap::new();
    for one in series {
        let name = [one.label("job"), one.label("instance").or(one.label("pod"))]
            .into_iter()
            .flatten()
            .collect::<Vec<_>>()
            .join(", ");
        let target =
            targets.entry(name.clone()).or_insert_with(|| Target { name, ..Target::default() });
        match one.label("__name__") {
            Some("up") => target.missed = find_missed_windows(one, query),
            Some("scrape_duration_seconds") => {
                let mut durations: Vec<f64> = one
                    .points
                    .iter()
                    .map(|point| point.value.value())
                    .filter(|secs| secs.is_finite())
                    .collect();
                target.longest_secs = durations.iter().copied().max_by(f64::total_cmp);
                target.median_secs = median(&mut durations);
            }
            _ => {}
        }
    }
    targets.into_values().collect()
}

fn find_missed_windows(up: &Series, query: &Query) -> Vec<Window> {
    let Window { start, end } = query.window;
    let (first, step_secs) = match query.ask.step_secs() {
        Some(step_secs) => (start.0, step_secs.max(1)),
        // An instant has one point, at the end.
        None => (end.0, 1),
    };
    let step = 1_000_000 * i64::from(step_secs);
    let mut windows: Vec<Window> = Vec::new();
    let mut add = |start: i64, end: i64| match windows.last_mut() {
        Some(last) if start <= last.end.0 + step => last.end = Micros(end),
        _ => windows.push(Window { start: Micros(start), end: Micros(end) }),
    };
    // One point before the first and one after the last: a target can be missing at either end.
    let beyond = first + ((end.0 - first) / step + 1) * step;
    let mut before = first - step;
    for (at, is_up) in
        up.points.iter().map(|point| (point.at.0, !point.value.is_zero())).chain([(beyond, true)])
    {
        if at - before >= 2 * step {
            add(before + step, at - step);
        }
        if !is_up {
            add(at, at);
        }
        before = at;
    }
    windows
}

/// One sentence for each target.
pub fn describe_scrapes(targets: &[Target]) -> String {
    let describe = |target: &Target| {
        let timing = match (target.median_secs, target.longest_secs) {
            (Some(median), Some(longest)) => {
                format!("; the median scrape took {median:.1} s, the longest {longest:.1} s")
            }
            _ => String::new(),
        };
        let windows: Vec<String> = target
            .missed
            .iter()
            .map(|window| format!("{} to {}", window.start.short(), window.end.short()))
            .collect();
        if windows.is_empty() {
            format!("{} was reached all the time{timing}.", target.name)
        } else {
            format!(
                "{} was not reached {} UTC{timing}: what is missing there could not be asked.",
                target.name,
                windows.join(", ")
            )
        }
    };
    targets.iter().map(describe).collect::<Vec<_>>().join(" ")
}
