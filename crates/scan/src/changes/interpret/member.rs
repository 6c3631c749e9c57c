//! One series as a member of a track: whose it is, how it is read, and its values.

use super::catalog::{Entry, Limit, Meaning};
use super::identity::Identity;
use crate::changes::fetch::labels::Labels;
use crate::changes::fetch::samples::Raw;
use std::sync::Arc;

/// How the series of a track are read and combined.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::changes) enum Measure {
    /// The sum of the increases.
    Rate,
    /// The sum of a histogram or summary, divided by its count.
    Mean,
    /// The share of a counter's increase that has a failure status.
    Share,
    /// The highest instance, since a sum doubles during a rollout.
    Level,
    /// How far the lowest share of successes is from this number.
    Shortfall(u8),
    /// The instances that were ready and no longer are, or that raise an alarm.
    Down,
    /// The highest share of a limit, from 0 to 1.
    Usage,
    /// The sum of the levels, such as the lags of partitions.
    Total,
}

/// One value for each slot of the grid; NaN without data.
#[derive(Clone, Debug, Default)]
pub(in crate::changes) struct Values {
    pub sums: Vec<f64>,
    /// What the sums are divided by; empty unless they are.
    pub counts: Vec<f64>,
}

#[derive(Clone)]
pub(in crate::changes) struct Member<'a> {
    pub labels: &'a Labels,
    pub entry: Arc<Entry>,
    pub identity: Identity<'a>,
    /// The short name of the instance that it is about; may be empty.
    pub instance: String,
    /// Whether that is the instance that was called, rather than the one that was scraped.
    pub is_callee_instance: bool,
    /// Whether it describes a machine that belongs to no one service.
    pub is_shared_machine: bool,
    pub raw: &'a Raw,
    pub values: Values,
    /// What its values are a share of.
    pub limit: Option<Limit>,
}

impl Member<'_> {
    /// A percentile jumps with one slow request, and stays there for minutes.
    pub(crate) fn is_percentile(&self) -> bool {
        self.entry.meaning == Meaning::Percentile || self.labels.contains_key("quantile")
    }
}
