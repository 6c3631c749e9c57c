//! Totals over entries, gathered without keeping them.

use super::{Entry, Timestamp, table};
use crate::display::format_count;
use crate::formats::skipped::Skipped;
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
    /// The reasons for [`Self::left_out`].
    pub skipped: Skipped,
    /// What a position in the text counts: `line`, `row` or `message`.
    pub unit: &'static str,
    /// Sentences about content that the text itself lacks.
    pub warnings: Vec<String>,
    /// A zone abbreviation in the text whose offset the user must supply.
    pub ambiguous_zone: Option<&'static str>,
    /// Whether every time names its zone or is a Unix time.
    pub zoned: bool,
    /// The earliest and the latest time.
    span: Option<(Micros, Micros)>,
}

impl Overview {
    pub(super) fn new(form: &'static str, unit: &'static str) -> Self {
        Self {
            form,
            count: 0,
            left_out: 0,
            skipped: Skipped::default(),
            unit,
            warnings: Vec::new(),
            ambiguous_zone: None,
            zoned: true,
            span: None,
        }
    }

    pub(super) fn add(&mut self, entry: &Entry) {
        let (first, last) = self.span.unwrap_or((entry.at, entry.at));
        self.span = Some((first.min(entry.at), last.max(entry.at)));
        self.count += 1;
        self.zoned &= !entry.local;
    }

    pub fn is_table(&self) -> bool {
        self.form == table::FORM
    }

    /// States the number of entries, their time span and their zone.
    pub fn describe(&self) -> String {
        let span = self.span.map_or_else(String::new, |(first, last)| {
            format!(", {} to {}", first.day_time(), last.day_time())
        });
        let zone = match (self.count, self.zoned, self.ambiguous_zone) {
            (0, ..) => String::new(),
            (_, true, _) => " UTC".to_owned(),
            (_, false, Some(name)) => format!(" {name}"),
            (_, false, None) => ", time zone not stated".to_owned(),
        };
        format!("{} ({}){span}{zone}.", format_count(self.count, "entry"), self.form)
    }

    /// States what is missing or was skipped, and why.
    pub fn describe_omissions(&self) -> Vec<String> {
        let unexplained = self.left_out.saturating_sub(self.skipped.count());
        let rest =
            (unexplained > 0).then(|| format!("Skipped {unexplained} without a time or text."));
        self.warnings.iter().cloned().chain(self.skipped.describe(self.unit)).chain(rest).collect()
    }
}

/// Receives the output of a reader.
pub(super) struct Collector<'a> {
    pub overview: Overview,
    pub visit: &'a mut dyn FnMut(Entry),
}

impl Collector<'_> {
    pub fn add(&mut self, timestamp: Timestamp, entry: Entry) {
        self.overview.ambiguous_zone = self.overview.ambiguous_zone.or(timestamp.ambiguous_zone);
        self.overview.add(&entry);
        (self.visit)(entry);
    }

    pub fn skip(&mut self, position: u32, reason: &'static str) {
        self.overview.left_out += 1;
        self.overview.skipped.add(position, reason);
    }
}
