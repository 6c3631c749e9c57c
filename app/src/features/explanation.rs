//! The Hypotheses page, which joins hypotheses, their steps and the claims around them.

mod board;
pub(crate) mod page;
mod steps;
mod views;
