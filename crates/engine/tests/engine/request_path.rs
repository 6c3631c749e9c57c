//! The queue map's verdict on the lab's faults when scrapes fail at random.

use evidence::reading::{Point, Series};
use evidence::time::{Micros, Window};
use evidence::values::number::Number;
use kafka::{Conclusion, RequestMetrics, Stage, queue_map};
use lab::data::noise::noise;
use lab::data::time::sep;
use std::collections::BTreeMap;

const TRIALS: u64 = 30;

/// The lab's samples in one window.
struct Samples {
    window: Window,
    series: Vec<Series>,
}

impl Samples {
    fn parse(openmetrics: &str, start: i64, minutes: i64) -> Self {
        let window = Window {
            start: Micros::from_secs(start),
            end: Micros::from_secs(start + 60 * minutes),
        };
        let mut points: BTreeMap<&str, Vec<Point>> = BTreeMap::new();
        for line in openmetrics.lines().filter(|line| line.starts_with("kafka_")) {
            let (sample, secs) = line.rsplit_once(' ').unwrap();
            let at = Micros::from_secs(secs.parse().unwrap());
            if (window.start..=window.end).contains(&at)
                && sample.contains("pod=")
                && !sample.contains("_bucket")
            {
                let (selector, value) = sample.rsplit_once(' ').unwrap();
                points
                    .entry(selector)
                    .or_default()
                    .push(Point { at, value: Number::parse(value).unwrap() });
            }
        }
        Self {
            window,
            series: points
                .into_iter()
                .map(|(selector, points)| Series::new(parse_labels(selector), points, 0))
                .collect(),
        }
    }

    /// Drops whole scrapes, each with the probability that `loss` gives for its broker.
    fn drop_scrapes(&self, seed: u64, loss: impl Fn(&str) -> f64) -> RequestMetrics {
        let thin = |series: &Series| {
            let broker = series.label("pod").unwrap();
            let (key, loss) =
                (seed * 256 + u64::from(broker.bytes().last().unwrap()), loss(broker));
            let kept = series.points.iter().filter(|point| noise(key, point.at.secs()) >= loss);
            Series::new(series.labels.clone(), kept.cloned().collect(), 0)
        };
        RequestMetrics::read_window(
            &self.series.iter().map(thin).collect::<Vec<_>>(),
            self.window,
            0,
        )
    }
}

fn parse_labels(selector: &str) -> Vec<(String, String)> {
    let (name, labels) = selector.trim_end_matches('}').split_once('{').unwrap();
    let labels =
        labels.split(',').map(|label| label.split_once('=').unwrap()).chain([("__name__", name)]);
    labels.map(|(label, value)| (label.to_owned(), value.trim_matches('"').to_owned())).collect()
}

/// Fails on any wrong verdict, and if fewer than nine in ten are right while at most 30% of the
/// scrapes are lost.
fn check_verdicts(incident_start: i64, healthy_start: i64, expected: Option<(&str, Stage)>) {
    let openmetrics = lab::data::metrics::openmetrics();
    let [incident, healthy] =
        [incident_start, healthy_start].map(|start| Samples::parse(&openmetrics, start, 28));
    for percent in [0_u32, 15, 30, 50, 70, 90] {
        let mut right = 0;
        for trial in 0..TRIALS {
            let (seed, loss) = (u64::from(percent) * TRIALS + trial, f64::from(percent) / 100.0);
            // In every third trial only the faulty broker loses scrapes, and only during the fault.
            let only = expected.filter(|_| trial % 3 == 0).map(|(broker, _)| broker);
            let incident = incident.drop_scrapes(seed, |broker| {
                if only.is_none_or(|only| only == broker) { loss } else { 0.0 }
            });
            let healthy = healthy.drop_scrapes(seed, |_| if only.is_none() { loss } else { 0.0 });
            let map = queue_map(None, &incident, Some(&healthy), None).unwrap();
            let verdict = match &map.conclusion {
                Conclusion::NotEnoughData { .. } => continue,
                Conclusion::Confirmed(slow) => Some((map.broker.as_str(), slow.stage)),
                Conclusion::NoSlowStage => None,
                other => panic!("{percent}% dropped, seed {seed}: {other:?} on {}", map.broker),
            };
            assert_eq!(verdict, expected, "{percent}% dropped, seed {seed}");
            right += 1;
        }
        assert!(
            percent > 30 || right * 10 >= TRIALS * 9,
            "{percent}% dropped: {right} of {TRIALS} verdicts"
        );
    }
}

#[test]
fn the_lock_convoy_is_named_or_the_verdict_is_withheld() {
    check_verdicts(sep(10, 13, 30), sep(2, 13, 30), Some(("broker-a", Stage::RequestQueue)));
}

#[test]
fn the_slow_disk_is_named_or_the_verdict_is_withheld() {
    check_verdicts(sep(1, 10, 0), sep(1, 9, 0), Some(("broker-b", Stage::Local)));
}

#[test]
fn the_slow_follower_is_named_or_the_verdict_is_withheld() {
    check_verdicts(sep(1, 10, 30), sep(1, 9, 0), Some(("broker-c", Stage::Remote)));
}

#[test]
fn starved_network_threads_are_named_or_the_verdict_is_withheld() {
    check_verdicts(sep(1, 11, 0), sep(1, 9, 0), Some(("broker-d", Stage::ResponseQueue)));
}

#[test]
fn failed_scrapes_never_make_a_healthy_window_look_slow() {
    check_verdicts(sep(1, 9, 30), sep(1, 9, 0), None);
}
