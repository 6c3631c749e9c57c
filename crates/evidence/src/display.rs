//! Formats numbers, counts, sizes, durations and axes for people. Tables and downloads keep
//! the exact numbers.

mod duration;
pub mod geometry;
mod number;
mod share;
mod text;
mod ticks;
mod value;

pub use duration::{format_duration, format_duration_with, format_latency};
pub(crate) use number::{SIGNIFICANT_DIGITS, format_with_digits};
pub use number::{format_count, format_grouped, format_rounded, format_significant};
pub(crate) use share::format_percent_with_digits;
pub use share::{format_percent, format_relative_change, format_share};
pub use text::{SENTENCE_ENDS, capitalize, collapse_spaces, end_sentence, shorten};
pub use ticks::{Tick, list_ticks};
pub use value::{format_size, format_tick, format_value};
