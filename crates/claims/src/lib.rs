//! Reads the numbers, times and names in a claim, so that checked numbers, proofs and charts agree
//! on what it says. Start at [`measurement::extract`].
//!
//! This crate is internal to `analysis` and `charts`. Its items may change in any release.
//!
//! | Modules | Purpose |
//! |---|---|
//! | `words`, `names` | Comparable words, and the names of series in a claim |
//! | `unit`, `tokens` | Units, quantities and times of day |
//! | `place` | Telling measurements from names, dates and status codes |
//! | `wording` | What a sentence says about a number |
//! | `measurement` | The measurements of a text, with their precision and time |

pub mod measurement;
pub mod names;
pub mod place;
pub mod tokens;
pub mod unit;
pub mod wording;
pub mod words;
