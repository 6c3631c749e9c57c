//! Reads `ALERTS` in pieces, from the present backwards.
//!
//! For each piece, the source first says how many samples each rule has. The smallest rules are
//! fetched sample by sample, until a budget is spent, and the source sums up the others. So no
//! response grows with the number of alerts. The pieces grow while the source answers quickly.
//!
//! For example, on a day on which `RedisDown` has 12 samples and `TargetDown` 100,000 alerts, the
//! responses hold two counts, those 12 samples, and at most 288 points for `TargetDown`.

use super::outages::bridge_outages;
use super::queries::{Session, match_rules, read_labels, select};
use super::{AlertHistory, AlertLabels, AlertTrack, RULE_LABEL, name_rule};
use crate::Source;
use crate::policy::max_window_secs;
use evidence::reading::{Reason, Series};
use evidence::time::{Micros, Window};
use std::time::{Duration, Instant};

/// Prometheus looks this far back for a sample. The newest piece overlaps the history by as much,
/// which also catches samples that arrive late.
const LOOKBACK_SECS: i64 = 300;
const FIRST_PIECE_SECS: i64 = 3_600;
const MAX_PIECE_SECS: i64 = 86_400;
/// By how much one piece may be longer than the one before.
const MAX_GROWTH: i64 = 4;
/// What the queries of one piece should take together.
const PIECE_TIME: Duration = Duration::from_secs(8);
/// No further piece is begun after this time, or once the history has this size.
const MAX_READ_TIME: Duration = Duration::from_secs(60);
const MAX_HISTORY_BYTES: usize = 8 << 20;
/// This many rule names fit in the 16 KiB that VictoriaMetrics allows a query.
const MAX_RULES: usize = 300;
/// About 3 MB of JSON.
const MAX_SAMPLES: u32 = 150_000;
/// A sample takes about 21 bytes of a response. The rest is room for long labels.
const BYTES_PER_SAMPLE: u64 = 64;
/// The labels of a series count as at least this many samples.
const MIN_SERIES_COST: u32 = 100;

/// The rules that fired during a piece.
#[derive(Default)]
struct Rules {
    exact: Vec<String>,
    summarized: Vec<String>,
}

struct Reader<'a> {
    session: Session<'a>,
    history: AlertHistory,
}

/// Brings `history` up to `now`, extends it backwards, and publishes it after each piece.
pub(super) async fn read(source: &Source, history: AlertHistory, now: Micros) {
    let mut reader = Reader { session: Session::new(source), history };
    reader.history.failure = reader.read_pieces(now).await.err();
    reader.history.is_reading = false;
    reader.publish();
}

impl Reader<'_> {
    fn publish(&mut self) {
        self.history.partial = self.session.partial.take().or(self.history.partial.take());
        self.session.source.alert_history.publish(self.history.clone());
    }

    async fn read_pieces(&mut self, now: Micros) -> Result<(), Reason> {
        let started = Instant::now();
        self.read_newest(now).await?;
        if self.history.targets.is_none() {
            // The alerts can be listed without this count, and the next reading asks again.
            self.history.targets = Session::new(self.session.source).count_targets(now).await.ok();
        }
        let config = &self.session.source.config;
        let max_steps = i64::from(config.policy.max_points.saturating_sub(1).max(1));
        let max_secs = (max_steps * i64::from(AlertTrack::ROUGH_SECS))
            .min(max_window_secs(config))
            .min(MAX_PIECE_SECS);
        let wanted_time = PIECE_TIME.min(config.policy.timeout / 3);
        let mut piece_secs = FIRST_PIECE_SECS;
        while !self.history.is_complete() && !self.history.is_cut {
            self.publish();
            piece_secs = piece_secs.min(max_secs).max(LOOKBACK_SECS);
            let end = self.history.covered.start;
            let start = end.plus_secs(-piece_secs).max(self.history.find_goal());
            let piece_started = Instant::now();
            self.read_piece(Window { start, end }).await?;
            self.history.covered.start = start;
            piece_secs = resize(piece_secs, piece_started.elapsed(), wanted_time);
            let is_spent = started.elapsed() > MAX_READ_TIME
                || self.history.measure_bytes() > MAX_HISTORY_BYTES;
            self.history.is_cut = is_spent && !self.history.is_complete();
        }
        bridge_outages(&mut self.session, &mut self.history).await;
        Ok(())
    }

    /// Also asks which alerts are firing, since only the source sees that a series has gone stale.
    async fn read_newest(&mut self, now: Micros) -> Result<(), Reason> {
        let covered = self.history.covered;
        let start = covered.end.min(now).plus_secs(-LOOKBACK_SECS);
        let Rules { exact, summarized } = self.read_piece(Window { start, end: now }).await?;
        let mut parts = Vec::new();
        parts.extend((!exact.is_empty()).then(|| select(&match_rules(&exact))));
        if !summarized.is_empty() {
            parts.push(format!("count by ({RULE_LABEL}) ({})", select(&match_rules(&summarized))));
        }
        let mut firing = Vec::new();
        if !parts.is_empty() {
            firing = self.session.query_at(parts.join(" or "), now).await?;
        }
        self.history.alerts.values_mut().for_each(|track| track.is_firing = false);
        let mark = |series: &Series| {
            (read_labels(series), AlertTrack { is_firing: true, ..AlertTrack::default() })
        };
        self.history.add(firing.iter().map(mark).collect());
        self.history.covered = Window { start: start.min(covered.start), end: now };
        Ok(())
    }

    async fn read_piece(&mut self, piece: Window) -> Result<Rules, Reason> {
        // Rounded up, as a range is written in whole seconds.
        let range_secs = (piece.end.0 - piece.start.0 + 999_999) / 1_000_000;
        let rules = self.list_rules(range_secs, piece.end).await?;
        let mut found: Vec<(AlertLabels, AlertTrack)> = Vec::new();
        if !rules.exact.is_empty() {
            let text = format!("{}[{range_secs}s]", select(&match_rules(&rules.exact)));
            let all = self.session.query_at(text, piece.end).await?;
            found.extend(all.iter().map(|series| (read_labels(series), read_samples(series))));
        }
        if !rules.summarized.is_empty() {
            let selector = select(&match_rules(&rules.summarized));
            let all = self.session.count_by_step(&selector, piece, AlertTrack::ROUGH_SECS).await?;
            let newest = piece.end.max(self.history.covered.end);
            found.extend(all.iter().map(|one| (read_labels(one), read_steps(one, newest))));
        }
        self.history.add(found);
        Ok(rules)
    }

    async fn list_rules(&mut self, range_secs: i64, end: Micros) -> Result<Rules, Reason> {
        let policy = &self.session.source.config.policy;
        let max_rules = MAX_RULES.min(policy.max_series);
        let fitting = u32::try_from(policy.max_body_bytes() / BYTES_PER_SAMPLE);
        let budget = fitting.map_or(MAX_SAMPLES, |samples| samples.min(MAX_SAMPLES));
        // At this cost, the budget is spent before the policy's limit of series is reached.
        let max_series = u32::try_from(policy.max_series).unwrap_or(u32::MAX).max(1);
        let series_cost = (budget / max_series).max(MIN_SERIES_COST);
        let selector = select(&format!("{RULE_LABEL}!=\"\""));
        let cost = format!("count_over_time({selector}[{range_secs}s]) + {series_cost}");
        let text = format!("bottomk({max_rules}, sum by ({RULE_LABEL}) ({cost}))");
        let mut costs = self.session.query_at(text, end).await?;
        self.history.lacks_rules |= costs.len() >= max_rules;
        let read_cost =
            |series: &Series| series.points.last().map_or(0.0, |point| point.value.value());
        costs.sort_by(|one, other| read_cost(one).total_cmp(&read_cost(other)));
        let (mut rules, mut spent) = (Rules::default(), 0.0);
        for series in costs.iter().take(max_rules) {
            let name = name_rule(&read_labels(series)).to_owned();
            spent += read_cost(series);
            match spent <= f64::from(budget) {
                _ if name.is_empty() => {}
                true => rules.exact.push(name),
                false => rules.summarized.push(name),
            }
        }
        Ok(rules)
    }
}

/// The length of a piece that should take the `wanted` time.
fn resize(piece_secs: i64, took: Duration, wanted: Duration) -> i64 {
    let percent = i64::try_from(wanted.as_millis() * 100 / took.as_millis().max(1));
    piece_secs * percent.unwrap_or(i64::MAX).min(MAX_GROWTH * 100) / 100
}

fn read_samples(series: &Series) -> AlertTrack {
    // VictoriaMetrics may return the marker of a stale series as NaN.
    let samples = series.points.iter().filter(|point| !point.value.value().is_nan());
    let times: Vec<Micros> = samples.map(|point| point.at).collect();
    let gaps = times.iter().zip(times.iter().skip(1)).map(|(one, next)| next.0 - one.0);
    // Prometheus itself sees an alert end if its samples are further apart.
    let longest = Micros::from_secs(LOOKBACK_SECS + 1).0;
    let mut gaps: Vec<i64> = gaps.filter(|gap| (1..=longest).contains(gap)).collect();
    gaps.sort_unstable();
    // The lower quartile is the interval even if the alert flaps, or a few samples are doubled.
    let interval_us = gaps.get(gaps.len() / 4).copied();
    let firings = times.into_iter().map(|at| Window { start: at, end: at }).collect();
    AlertTrack { firings, interval_us, ..AlertTrack::default() }
}

fn read_steps(series: &Series, newest: Micros) -> AlertTrack {
    let step_secs = i64::from(AlertTrack::ROUGH_SECS);
    let steps = series.points.iter().map(|point| point.at);
    let firings = steps.filter_map(|at| Window::new(at.plus_secs(-step_secs), at.min(newest)));
    AlertTrack { firings: firings.collect(), is_summary: true, ..AlertTrack::default() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_piece_grows_on_a_quick_source_and_shrinks_on_a_slow_one() {
        let resize_hour = |millis| resize(3_600, Duration::from_millis(millis), PIECE_TIME);
        assert_eq!([0, 4_000, 8_000, 16_000].map(resize_hour), [14_400, 7_200, 3_600, 1_800]);
    }
}
