//! Generates the metrics and logs of the lock convoy incident from a fixed seed.
//!
//! The generator uses no clock, randomness or I/O, so recordings made from it can be compared byte
//! for byte on any machine. Numbers from the incident report are constants; [`noise`] fills in the
//! rest. The crate's README lists which is which.

pub mod cluster;
pub mod convoy;
pub mod drills;
pub mod logs;
pub mod metrics;
pub mod noise;
mod openmetrics;
pub mod time;
