//! Pieces that several pages share.

pub mod arrival;
pub mod asof;
pub mod chip;
pub mod draft;
pub mod error;
pub mod field;
pub mod form;
pub mod frame;
pub mod keys;
pub mod ladder;
pub mod outcome;
pub(crate) mod pager;
pub mod prose;
pub(crate) mod raw_text;
pub mod said;
pub mod sending;
pub mod time;
