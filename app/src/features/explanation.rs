//! The Hypotheses page, which joins hypotheses, their steps and the claims around them.

mod cards;
pub(crate) mod page;
mod ruled_out;
mod views;
