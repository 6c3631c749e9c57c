//! Short titles and values for charts. Tables and downloads keep the exact numbers.

mod title;
mod value;

pub use title::query_title;
pub use value::{format_tick, format_value};
