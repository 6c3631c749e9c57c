//! Compares the brokers' order by leader count with their order by a signal.

use super::brokers::is_same_broker;
use super::{KnownBrokers, Leadership, Signal};
use evidence::values::number::Number;

/// FetchFollower local time up to this is never a stall, in ms.
pub(super) const SLOW_FOLLOWER_MS: f64 = 10.0;
/// Network processors that are idle less than this are blocked.
pub(super) const BUSY_IDLE: f64 = 0.2;
/// A request queue of this length is full: nine tenths of the default `queued.max.requests`, 500.
const FULL_QUEUE: f64 = 450.0;

/// A broker's state relative to a signal's fixed limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Judgement {
    /// Within the limit.
    Clean,
    /// Beyond it.
    Elevated,
    /// Saturated: the processors have no idle time, or the queue is full.
    Blocked,
}

impl Judgement {
    /// Compares a value with the signal's fixed limit, if it has one.
    /// [`Conditions`](super::Conditions) also considers the broker's history.
    pub fn of(signal: &Signal, value: f64) -> Option<Self> {
        let classify =
            |exceeds: bool, judgement| Some(if exceeds { judgement } else { Self::Clean });
        match signal {
            Signal::FollowerLocalTime => classify(value > SLOW_FOLLOWER_MS, Self::Elevated),
            Signal::ProcessorIdle => classify(value < BUSY_IDLE, Self::Blocked),
            Signal::ProcessorIdlePercent => classify(value < 100.0 * BUSY_IDLE, Self::Blocked),
            Signal::RequestQueue => classify(value >= FULL_QUEUE, Self::Blocked),
            Signal::Other(_) => None,
        }
    }

    pub fn word(self) -> &'static str {
        match self {
            Self::Clean => "clean",
            Self::Elevated => "elevated",
            Self::Blocked => "blocked",
        }
    }
}

/// A broker in both rankings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    pub broker: String,
    /// Partitions led.
    pub led: u64,
    /// The signal's value.
    pub value: Number,
}

/// Two rankings side by side.
#[derive(Clone, Debug, PartialEq)]
pub struct Ranking {
    /// Brokers in both inputs, by descending leader count.
    pub rows: Vec<Row>,
    /// Brokers in only one input.
    pub apart: Vec<String>,
    /// Spearman's rank correlation; 1 if more leaders always means a worse signal. `None` for fewer
    /// than three brokers or a constant input.
    pub spearman: Option<f64>,
    /// Whether both orders are the same, without ties.
    pub same_order: bool,
    /// Whether broker addresses were available for matching names.
    pub has_addresses: bool,
}

/// Joins leader counts and values by broker name. Returns the rows by descending leader count, and
/// the unmatched names.
pub fn join(
    leadership: &Leadership,
    values: &[(String, Number)],
    known: &KnownBrokers,
) -> (Vec<Row>, Vec<String>) {
    let mut rows = Vec::new();
    let mut unmatched = Vec::new();
    for broker in &leadership.brokers {
        let value = values
            .iter()
            .find(|(name, _)| is_same_broker(&broker.id, name, known))
            .map(|(_, value)| value);
        match (broker.led, value) {
            (Some(led), Some(value)) => {
                rows.push(Row { broker: broker.short_name(), led, value: value.clone() })
            }
            (None, None) => {}
            _ => unmatched.push(broker.short_name()),
        }
    }
    let is_known = |name: &str| {
        leadership.brokers.iter().any(|broker| is_same_broker(&broker.id, name, known))
    };
    unmatched
        .extend(values.iter().filter(|(name, _)| !is_known(name)).map(|(name, _)| name.clone()));
    rows.sort_by_key(|row| std::cmp::Reverse(row.led));
    (rows, unmatched)
}

/// Joins a count of leaders with a signal, and compares their orders.
pub fn rank(
    leadership: &Leadership,
    signal: &Signal,
    values: &[(String, Number)],
    known: &KnownBrokers,
) -> Ranking {
    let (rows, unmatched) = join(leadership, values, known);
    let sign = if signal.less_is_worse() { -1.0 } else { 1.0 };
    let pairs: Vec<(f64, f64)> =
        rows.iter().map(|row| (row.led as f64, sign * row.value.value())).collect();
    let same_order = pairs.len() > 1
        && pairs.windows(2).all(|adjacent| matches!(adjacent, [a, b] if a.0 > b.0 && a.1 > b.1));
    Ranking {
        spearman: spearman(&pairs),
        same_order,
        has_addresses: !known.is_empty(),
        rows,
        apart: unmatched,
    }
}

impl Ranking {
    /// Describes the comparison and its limitations.
    pub fn sentence(&self, signal: &Signal) -> String {
        let n = self.rows.len();
        let signal_name = signal.label();
        let Some(rho) = self.spearman else {
            return match n {
                0 if self.has_addresses => {
                    "No broker has the same name in both, and none is joined by its address in kafka_broker_info, so they can't be compared."
                        .to_owned()
                }
                0 => "No broker has the same name in both, so they can't be compared. Take a reading of kafka_broker_info: it says which id has \
                      which address."
                    .to_owned(),
                1 | 2 => format!("Only {n} of the brokers are in both: too few to compare orders."),
                _ => format!("{n} brokers; one side has the same number for all, so there is no order to compare."),
            };
        };
        let caveat =
            "It compares orders at one time; it does not say which of the two causes the other.";
        if self.same_order {
            let permutations = (1..=n).fold(1_u64, |product, factor| {
                product.saturating_mul(u64::try_from(factor).unwrap_or(u64::MAX))
            });
            return format!(
                "The order by {signal_name} is the order of partitions led, {n} of {n} brokers (Spearman {rho:.2}; of {permutations} possible orders \
                 this is one). {caveat}"
            );
        }
        format!(
            "Spearman's rank correlation of partitions led with {signal_name} is {rho:.2} over {n} brokers. {caveat}"
        )
    }
}

/// Spearman's rank correlation, with ties at their mean rank. `None` for fewer than three pairs,
/// non-finite values or a constant input.
pub fn spearman(pairs: &[(f64, f64)]) -> Option<f64> {
    if pairs.len() < 3 || pairs.iter().any(|(x, y)| !x.is_finite() || !y.is_finite()) {
        return None;
    }
    let xs = compute_ranks(pairs.iter().map(|(x, _)| *x).collect());
    let ys = compute_ranks(pairs.iter().map(|(_, y)| *y).collect());
    let mean = (pairs.len() as f64 + 1.0) / 2.0;
    let sum = |left: &[f64], right: &[f64]| {
        left.iter().zip(right).map(|(x, y)| (x - mean) * (y - mean)).sum::<f64>()
    };
    let spread = (sum(&xs, &xs) * sum(&ys, &ys)).sqrt();
    (spread > 0.0).then(|| sum(&xs, &ys) / spread)
}

/// The rank of each number, from 1; equal numbers share the mean of their places.
fn compute_ranks(numbers: Vec<f64>) -> Vec<f64> {
    let mut sorted = numbers.clone();
    sorted.sort_by(f64::total_cmp);
    let rank = |number: &f64| {
        let below = sorted.partition_point(|other| other < number);
        let equal = sorted.partition_point(|other| other <= number) - below;
        below as f64 + (equal as f64 + 1.0) / 2.0
    };
    numbers.iter().map(rank).collect()
}
