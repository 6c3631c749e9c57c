//! Reads the numbers, times and names in a claim, so that checked numbers, proofs and charts agree
//! on what it says. Start at [`measurement::extract`].
//!
//! This crate is internal to `analysis` and `charts`. Its items may change in any release.
#![doc(hidden)]

pub mod measurement;
pub mod names;
pub mod place;
pub mod tokens;
pub mod unit;
pub mod wording;
pub mod words;
