//! Pieces that several pages share.

pub mod asof;
pub mod chip;
pub(crate) mod count;
pub mod draft;
pub mod error;
pub mod field;
pub(crate) mod focus;
pub mod form;
pub mod ladder;
pub mod outcome;
pub(crate) mod pager;
pub mod prose;
pub(crate) mod raw_text;
pub(crate) mod stream_context;
pub(crate) mod submission;
pub mod time;
pub(crate) mod toast;

#[doc(hidden)]
pub use crate::compat::ui::*;
