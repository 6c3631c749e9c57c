//! Finds the periods in which each broker stalled.

use super::brokers::{broker_label, called, is_same_broker};
use super::conditions::collect_worst;
use super::{Broker, Condition, Conditions, Judgement, KnownBrokers, Signal};
use evidence::reading::Series;
use evidence::time::{Micros, Window};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The summary lists only the longest stalls.
const MAX_LISTED: usize = 4;
/// A stalled broker misses scrapes, so a gap up to this long does not end its stall.
const BRIDGED_GAP_SECS: i64 = 90;

/// A period in which a broker exceeded a signal's limit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stall {
    /// The broker's name in the signal's series.
    pub broker: String,
    /// The severity.
    pub judgement: Judgement,
    /// From the first to the last sample that shows it.
    pub window: Window,
    /// Whether the preceding sample shows no stall. Otherwise it may have begun earlier.
    pub begin_seen: bool,
    /// The first later sample without the stall. `None` if it may have continued.
    pub over_at: Option<Micros>,
}

impl Stall {
    /// Whether the stall belongs to `broker`, under any of its names.
    pub fn is_of(&self, broker: &Broker, known: &KnownBrokers) -> bool {
        is_same_broker(&broker.id, &self.broker, known)
    }

    /// The broker's samples in the response that shows the stall, signed so that higher is worse.
    pub fn measure_severity(&self, signal: &Signal, series: &[Series]) -> BTreeMap<Micros, f64> {
        let sign = if signal.less_is_worse() { -1.0 } else { 1.0 };
        let samples = broker_label(series)
            .and_then(|label| collect_worst(signal, series, label).remove(self.broker.as_str()));
        samples.into_iter().flatten().map(|(at, value)| (at, sign * value)).collect()
    }
}

impl Conditions {
    /// The stalls in a range response with this step, earliest first.
    pub fn list_stalls(&self, step_secs: u32) -> Vec<Stall> {
        let max_gap_secs = BRIDGED_GAP_SECS.max(i64::from(step_secs) * 3 / 2);
        let mut found: Vec<Stall> = (self.0.iter())
            .flat_map(|(broker, conditions)| find_stalls(broker, conditions, max_gap_secs))
            .collect();
        found.sort_by_key(|stall| stall.window.start);
        found
    }
}

fn find_stalls(
    broker: &str,
    conditions: &BTreeMap<Micros, Condition>,
    max_gap_secs: i64,
) -> Vec<Stall> {
    let mut found = Vec::new();
    let mut current: Option<Stall> = None;
    let mut clean_at: Option<Micros> = None;
    for (&at, condition) in conditions {
        let follows = |before: Micros| at <= before.plus_secs(max_gap_secs);
        match (condition.stall(), &mut current) {
            (None, _) => {
                found.extend(current.take().map(|stall| Stall { over_at: Some(at), ..stall }));
                clean_at = Some(at);
            }
            (Some(_), Some(stall)) if follows(stall.window.end) => stall.window.end = at,
            (Some(judgement), _) => {
                let (window, begin_seen) =
                    (Window { start: at, end: at }, clean_at.is_some_and(follows));
                found.extend(current.replace(Stall {
                    broker: broker.to_owned(),
                    judgement,
                    window,
                    begin_seen,
                    over_at: None,
                }));
            }
        }
    }
    found.extend(current);
    found
}

/// Summarizes the stalls in chronological order.
pub fn describe_stalls(stalls: &[Stall]) -> String {
    if stalls.is_empty() {
        return "The samples show no stall.".to_owned();
    }
    let mut longest: Vec<&Stall> = stalls.iter().collect();
    longest.sort_by_key(|stall| {
        (Reverse(stall.judgement), Reverse(stall.window.end.0 - stall.window.start.0))
    });
    longest.truncate(MAX_LISTED);
    longest.sort_by_key(|stall| stall.window.start);
    let mut day = String::new();
    // The day only where it changes.
    let mut time = |at: Micros| {
        let is_new = std::mem::replace(&mut day, at.day()) != at.day();
        if is_new { at.short() } else { at.clock().get(..5).unwrap_or_default().to_owned() }
    };
    let mut text = String::new();
    let mut before: Option<&Stall> = None;
    for stall in longest.iter().copied() {
        text.push_str(match before {
            None => "",
            Some(before) if before.window.end < stall.window.start => ", then ",
            Some(_) => ", ",
        });
        text.push_str(&called(&stall.broker));
        if before.is_none_or(|before| before.judgement != stall.judgement) {
            text.push_str(&format!(" was {}", stall.judgement.word()));
        }
        text.push_str(&describe_period(stall, &mut time));
        before = Some(stall);
    }
    let more = match stalls.len() - longest.len() {
        0 => String::new(),
        more => format!("; {more} shorter ones"),
    };
    format!("{text}{more}.")
}

/// Formats the period and the first sample after it. Samples can be minutes apart, so the end lies
/// between the two.
fn describe_period(stall: &Stall, mut time: impl FnMut(Micros) -> String) -> String {
    let Window { start, end } = stall.window;
    let mut text = if start == end {
        format!(" at {}", time(start))
    } else {
        let earlier = if stall.begin_seen { "" } else { " or earlier" };
        let later = if stall.over_at.is_some() { "" } else { " or later" };
        format!(" {}{earlier} to {}{later}", time(start), time(end))
    };
    if let Some(at) = stall.over_at {
        let recovery = if stall.judgement == Judgement::Blocked { "free" } else { "easing" };
        text.push_str(&format!(" ({recovery} at {})", time(at)));
    }
    text
}
