//! Calculates with stored evidence, and checks the numbers that people and agents write about it.
//!
//! Start at [`checked_numbers::Check`] or [`calculation::Database`]. The crate `claims` parses the
//! sentences, and this crate compares them with evidence.
//!
//! Each module imports only those above it in this table, and the crates `file-readers` and
//! `analysis-base`.
//!
//! | Module | Job |
//! |---|---|
//! | [`calculation`] | Runs SQL over evidence |
//! | [`checked_numbers`] | Checks the numbers in a text against its evidence |

pub mod calculation;
pub mod checked_numbers;
