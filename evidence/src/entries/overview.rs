//! Totals over entries, gathered without keeping them.

use super::Entry;
use crate::time::Micros;

/// Totals over all entries of a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Overview {
    /// The text's format, as in [`Entries::form`](super::Entries::form).
    pub form: &'static str,
    /// How many entries were read.
    pub count: usize,
    /// Rows or messages that were skipped.
    pub left_out: usize,
    /// Whether every time names its zone or is a Unix time.
    pub zoned: bool,
    /// The earliest and the latest time.
    span: Option<(Micros, Micros)>,
}

impl Overview {
    pub(super) fn new(form: &'static str) -> Self {
        Self { form, count: 0, left_out: 0, zoned: true, span: None }
    }

    pub(super) fn add(&mut self, entry: &Entry) {
        let (first, last) = self.span.unwrap_or((entry.at, entry.at));
        self.span = Some((first.min(entry.at), last.max(entry.at)));
        self.count += 1;
        self.zoned &= !entry.local;
    }

    /// States the number of entries, their time span and their zone.
    pub fn describe(&self) -> String {
        let span = self.span.map_or_else(String::new, |(first, last)| {
            format!(", {} to {}", first.day_time(), last.day_time())
        });
        let clock = if self.zoned { " UTC" } else { " by a clock whose zone it does not name" };
        let left_out = if self.left_out > 0 {
            format!(" {} without a time or a text are left out.", self.left_out)
        } else {
            String::new()
        };
        format!("{} entries ({}){span}{clock}.{left_out}", self.count, self.form)
    }
}
