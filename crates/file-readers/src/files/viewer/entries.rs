//! Finds one entry of a log file, or the times that its entries span.

use super::FileLayout;
use crate::input::time::extend_span;
use crate::input::{Input, Options};
use crate::logs::record::visit_entries;
use evidence::time::{Micros, Window};
use service_types::explore::{LineRef, LogLine};
use std::io::{self, Read};

/// The whole seconds that contain all times of a file. `None` if it has no times.
///
/// # Errors
/// Fails only if `source` does.
pub fn find_span(source: &mut dyn Read, options: &Options) -> io::Result<Option<Window>> {
    read_span(&mut Input::open(source, options)?)
}

fn read_span(input: &mut Input<'_>) -> io::Result<Option<Window>> {
    let mut first = None;
    let mut last = None;
    visit_entries(input, &|_| false, &mut |entry| {
        if let Some(at) = entry.at {
            extend_span(&mut first, &mut last, at);
        }
    })?;
    let round = |at: Micros| Micros::from_secs(at.secs());
    Ok(first
        .zip(last)
        .and_then(|(first, last)| Window::new(round(first), round(last).plus_secs(1))))
}

impl FileLayout {
    /// Like [`find_span`], for the file and the options that were surveyed.
    pub fn find_span(
        &self,
        source: &mut dyn Read,
        options: &Options,
    ) -> io::Result<Option<Window>> {
        read_span(&mut self.open(source, options)?)
    }

    /// The entry that starts at a line of the surveyed file.
    pub fn find_entry(
        &self,
        source: &mut dyn Read,
        options: &Options,
        id: LineRef,
    ) -> io::Result<Option<LogLine>> {
        let mut found = None;
        let is_past = |number| number >= id.index;
        visit_entries(&mut self.open(source, options)?, &is_past, &mut |mut entry| {
            if entry.number == id.index && found.is_none() {
                found = Some(entry.read(id.evidence));
            }
        })?;
        Ok(found)
    }
}
