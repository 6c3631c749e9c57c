//! The third stage of What changed compares each track with its baseline.
//!
//! It takes the tracks. It gives their scores, the times at which they moved or stopped, and the
//! selection that a report keeps. It also writes the query of each figure, and takes the figure
//! from that query's answer. For an alert, it takes the series behind it and gives the onset.

pub(super) mod balance;
pub(super) mod describer;
pub(super) mod figures;
mod novelty;
pub(super) mod onset;
pub(super) mod outage;
pub(super) mod query;
pub(super) mod score;
pub(super) mod select;
pub(super) mod stopped;
