//! Takes the figures of a signal from what its query returns, so that the two always agree.
//!
//! Scores come from raw samples, from which a source's `rate` cannot be reproduced exactly. So a scan
//! ends by sending the queries of what it shows, for the times of its grid. The baseline's figure is
//! the median of a query's values there. The window's is the worst, or the median if nothing moved.
//! Of an even number of values, the lower of the middle two counts.
//!
//! For example, a mean latency returns 20, 21, 22 and 25 ms in the baseline, and 30, 4,000 and
//! 3,500 ms in the window. It reads as 4 s, up from 21 ms.

use super::score::{Scale, average};
use crate::changes::fetch::client::Client;
use crate::changes::fetch::promql::{join_first, tag};
use crate::changes::fetch::samples::Grid;
use crate::changes::fetch::series::Points;
use crate::changes::interpret::member::{Measure, Values};
use crate::changes::interpret::track::Track;
use evidence::time::Micros;
use std::collections::{BTreeMap, BTreeSet};

/// The samples that all answers may have, which is about 2 MB.
const MAX_POINTS: i64 = 80_000;
/// A row's chart is narrow, so this many points are already less than two pixels apart.
const MAX_CHART_POINTS: usize = 60;
/// Enough for a reader to round, and short in a stored report.
pub(in crate::changes) const STORED_DIGITS: usize = 5;

/// The values of a query.
#[derive(Clone, Default)]
pub(in crate::changes) struct Answer {
    pub baseline: Points,
    pub recent: Points,
}

/// By query. A query that returned nothing is absent.
pub(in crate::changes) type Answers = BTreeMap<String, Answer>;

/// Which of the window's values is its figure.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::changes) enum Statistic {
    Highest,
    Lowest,
    Typical,
}

/// One value of a query, and its time.
#[derive(Clone, Copy)]
pub(in crate::changes) struct Figure {
    pub at: i64,
    pub value: f64,
}

pub(in crate::changes) struct Figures {
    pub before: Option<Figure>,
    pub after: Option<Figure>,
    pub points: Vec<(Micros, f64)>,
}

pub(in crate::changes) struct Fetched {
    pub answers: Answers,
    /// How many queries the source has answered, with or without a series.
    pub asked: usize,
}

/// Sends as many of the first queries as the limits of a scan allow.
pub(in crate::changes) fn fetch_answers(
    client: &mut Client<'_>,
    queries: &[&str],
    grid: Grid,
) -> Fetched {
    let subject = "the exact figures of some signals";
    let numbered = queries.iter().take(grid.count_series(MAX_POINTS)).enumerate();
    let parts: Vec<String> =
        numbered.map(|(index, query)| tag(query, &index.to_string())).collect();
    let mut answers = Answers::new();
    let mut asked = 0;
    let mut rest = parts.as_slice();
    while !rest.is_empty() && client.can_fetch_figures() {
        let (text, count) = join_first(rest);
        rest = rest.get(count..).unwrap_or_default();
        client.announce([grid.baseline, grid.recent].map(|range| range.to_request(&text)));
        let Some(old) = client.query_range(subject, &text, grid.baseline) else { continue };
        let Some(new) = client.query_range(subject, &text, grid.recent) else { continue };
        asked += count;
        for (is_baseline, all) in [(true, old), (false, new)] {
            for series in all {
                let index = series.name.parse::<usize>().ok();
                let Some(query) = index.and_then(|index| queries.get(index)) else { continue };
                let answer = answers.entry((*query).to_owned()).or_default();
                *(if is_baseline { &mut answer.baseline } else { &mut answer.recent }) =
                    series.points;
            }
        }
    }
    Fetched { answers, asked }
}

impl Answer {
    /// What the query of these values would roughly return, for results so far or without an answer.
    pub fn estimate(track: &Track<'_>, values: &Values, grid: Grid) -> Self {
        let slots = grid.find_slots();
        let times: Vec<_> = grid.times().collect();
        let scale = Scale::new(track, grid);
        let is_rate = matches!(track.key.measure, Measure::Rate | Measure::Mean | Measure::Share);
        let width = if is_rate { grid.count_slots(grid.figure_secs()) } else { 1 };
        let list_points = |part| {
            let samples = scale.list_samples(values, part);
            let mut points = Points::new();
            for (index, sample) in samples.iter().enumerate() {
                let run = samples.get((index + 1).saturating_sub(width)..=index);
                let value = track.find_factor() * average(run.unwrap_or_default());
                points.extend(times.get(sample.slot).map(|at| (*at, value)));
            }
            points
        };
        let has_baseline = !track.is_new || track.counts_absent_as_zero();
        Self {
            baseline: if has_baseline { list_points(&slots.baseline) } else { Points::new() },
            recent: list_points(&slots.lead_in),
        }
    }

    /// Values after `end` are left out.
    pub fn read(&self, statistic: Statistic, grid: Grid, end: i64) -> Figures {
        let recent = || self.recent.iter().filter(|(at, _)| (grid.lead_in..=end).contains(at));
        let before = choose(self.baseline.iter(), Statistic::Typical);
        let after = choose(recent().filter(|(at, _)| *at >= grid.start), statistic);
        let all: BTreeMap<i64, f64> = self.baseline.iter().chain(recent()).copied().collect();
        let thinned = all.keys().step_by(all.len().div_ceil(MAX_CHART_POINTS).max(1)).copied();
        let kept: BTreeSet<i64> =
            thinned.chain(before.iter().chain(&after).map(|figure| figure.at)).collect();
        let points = (all.iter().filter(|(at, _)| kept.contains(at)))
            .map(|(at, value)| (Micros::from_secs(*at), round_to_digits(*value, STORED_DIGITS)));
        Figures { before, after, points: points.collect() }
    }
}

fn choose<'a>(
    points: impl Iterator<Item = &'a (i64, f64)>,
    statistic: Statistic,
) -> Option<Figure> {
    let mut sorted: Vec<Figure> = points.map(|&(at, value)| Figure { at, value }).collect();
    sorted.sort_by(|left, right| left.value.total_cmp(&right.value));
    let last = sorted.len().checked_sub(1)?;
    let position = match statistic {
        Statistic::Highest => last,
        Statistic::Lowest => 0,
        Statistic::Typical => last / 2,
    };
    let Figure { at, value } = *sorted.get(position)?;
    Some(Figure { at, value: round_to_digits(value, STORED_DIGITS) })
}

/// To this many significant digits.
pub(in crate::changes) fn round_to_digits(value: f64, digits: usize) -> f64 {
    let decimals = digits.saturating_sub(1);
    let rounded = format!("{value:.decimals$e}").parse::<f64>();
    rounded.ok().filter(|rounded| rounded.is_finite()).unwrap_or(value)
}
