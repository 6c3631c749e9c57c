//! Groups log entries into patterns, and compares their rates with a baseline.
//!
//! A [`Miner`] removes the header of each message and masks whatever looks like a value. Entries
//! with the same level, remaining words, code and stack trace share a *shape*. At the end, shapes that
//! differ in one word that takes many values are merged into a [`Pattern`].
//!
//! ```
//! use file_readers::logs::patterns::{Entry, Miner};
//!
//! let mut miner = Miner::default();
//! miner.add(&Entry::new("12:00:01 WARN retry 1 of 3 failed"));
//! miner.add(&Entry::new("12:00:04 WARN retry 2 of 3 failed"));
//! let mined = miner.finish();
//! assert_eq!(mined.patterns[0].template, "retry <*> of <*> failed");
//! assert_eq!(mined.patterns[0].current.count, 2);
//! ```

mod baseline;
mod codes;
mod file;
mod lines;
mod merge;
mod miner;
mod pattern;
mod shape;
mod stack_trace;
mod stats;
mod template;
mod words;

pub use baseline::{Change, Comparison, SourceCount};
pub use codes::{find_field_code, strip_code};
pub(crate) use file::mine_while_reading;
pub use file::{PatternIds, list_pattern_ids};
pub use lines::PatternFields;
pub use miner::Grouping;
pub use miner::{Entry, Miner, Period, Slot};
pub use pattern::{Pattern, PatternId, Patterns, Tally};
pub use template::find_value;
