//! Finds the entries of the slow log of MySQL or MariaDB.
//!
//! Times do not show where they start: `# Time:` is left out within the same second, and a statement
//! may contain any time or level.

use crate::logs::header::Header;
use evidence::logs::headline::{is_slow_query, precedes_statement};

/// How much of an entry has been read.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum SlowQuery {
    Outside,
    Time,
    /// The statement has not ended yet.
    Body,
}

impl SlowQuery {
    /// Reads the next line, and returns whether it continues the entry.
    pub fn advance(&mut self, line: &str) -> bool {
        let is_time = line.starts_with("# Time: ");
        let continues = match self {
            Self::Outside => false,
            Self::Time => !is_time && line.starts_with('#'),
            // An entry that was cut off must not take in the lines of another log.
            Self::Body => {
                !is_time
                    && !line.starts_with("# User@Host: ")
                    && !Header::parse(line).has_time_and_level()
            }
        };
        let is_open = continues && (precedes_statement(line) || !line.trim_end().ends_with(';'));
        *self = if is_time {
            Self::Time
        } else if is_open || is_slow_query(line) {
            Self::Body
        } else {
            Self::Outside
        };
        continues
    }
}
