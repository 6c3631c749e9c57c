//! Mines the patterns of a file.

use super::lines::{FileMiner, LineSlots, PatternFields};
use super::{Miner, PatternId, Patterns, Slot};
use crate::input::{Input, Line, Options};
use crate::logs::record::{Entry, EntryReader, Layout, visit_in_parallel};
use std::io::{self, Read};

/// Opens a file for `read`, and gives `miner` the entries in the lines that it reads.
pub(crate) fn mine_while_reading<T>(
    source: &mut dyn Read,
    options: &Options,
    miner: Miner,
    read: impl FnOnce(Input<'_>) -> io::Result<T>,
) -> io::Result<(T, Patterns)> {
    let mut file = FileMiner::new(miner);
    let result = visit_in_parallel(&mut |entry| _ = file.add(entry), |visit| {
        let mut input = Input::open(source, options)?;
        let mut entries = start_reader(&mut input, visit)?;
        // `read` reports the skipped lines and the warnings.
        let mut observer = |line: &Line<'_>| _ = entries.read_line(line);
        let result = read(input.with_observer(&mut observer))?;
        entries.finish();
        Ok(result)
    })?;
    Ok((result, file.miner.finish()))
}

/// Finds the pattern of each line of any text file.
///
/// A line that starts no entry has the pattern of the entry that it follows. Patterns are final only at
/// the end of the file, so this holds two bytes for each line.
///
/// # Errors
/// Fails only if `source` does.
pub fn list_pattern_ids(source: &mut dyn Read, options: &Options) -> io::Result<PatternIds> {
    let mut file = FileMiner::for_ids();
    let mut slots = LineSlots::default();
    let mut input = Input::open(source, options)?;
    let mut mine = |entry: &mut Entry| {
        let slot = file.add(entry);
        slots.add(entry, slot);
    };
    visit_in_parallel(&mut mine, |visit| {
        start_reader(&mut input, visit)?.read_input(&mut input, &|_| false)
    })?;
    let (report, warnings) = input.finish();
    Ok(PatternIds {
        is_binary: report.is_binary(),
        warnings,
        patterns: file.miner.finish(),
        slots: slots.finish(report.lines),
    })
}

fn start_reader<'a>(
    input: &mut Input<'_>,
    mine: &'a mut dyn FnMut(Entry),
) -> io::Result<EntryReader<'a>> {
    let reader = EntryReader::new(Layout::decide(input)?, mine);
    Ok(reader.expect_reads(Some(PatternFields::default())))
}

/// The pattern of each line of a file.
#[derive(Debug)]
pub struct PatternIds {
    /// A binary file has no lines.
    pub is_binary: bool,
    /// What could not be read, or is in doubt.
    pub warnings: Vec<String>,
    patterns: Patterns,
    slots: Vec<Slot>,
}

impl PatternIds {
    /// One ID for each line, in order.
    pub fn iter(&self) -> impl Iterator<Item = PatternId> {
        self.slots.iter().map(|slot| self.patterns.find_id(*slot))
    }
}
