//! Numbers as sources write them, their units, and the statistics that all features share.

pub mod number;
pub mod statistics;
pub mod units;
