//! Mines the patterns of a file.

use super::lines::LineMiner;
use super::{Miner, PatternId, Patterns, Slot};
use crate::input::{Input, Line};
use crate::{Analysis, Options, Reader};
use std::io::{self, Read};

/// Like [`analyze_as`](crate::analyze_as), but also gives the lines to `miner`, in the same pass.
///
/// # Errors
/// Fails only if `source` does.
pub fn analyze_with_patterns(
    reader: Option<Reader>,
    source: &mut dyn Read,
    options: &Options,
    miner: Miner,
) -> io::Result<(Analysis, Patterns)> {
    let mut lines = LineMiner::new(miner, false);
    let mut observer = |line: &Line<'_>| lines.read_line(line);
    let input = Input::open(source, options)?.with_observer(&mut observer);
    let analysis = crate::readers::analyze_input(reader, input)?;
    Ok((analysis, lines.finish().0))
}

/// Finds the pattern of each line of any text file.
///
/// A blank or continuation line has the pattern of an adjacent entry. Patterns are final only at
/// the end of the file, so this holds two bytes for each line.
///
/// # Errors
/// Fails only if `source` does.
pub fn list_pattern_ids(source: &mut dyn Read, options: &Options) -> io::Result<PatternIds> {
    let mut lines = LineMiner::new(Miner::default(), true);
    let mut input = Input::open(source, options)?;
    input.read_lines(|line| {
        lines.read_line(line);
        Ok(())
    })?;
    let (report, warnings) = input.finish();
    let (patterns, slots) = lines.finish();
    Ok(PatternIds { is_binary: report.is_binary(), warnings, patterns, slots })
}

/// The pattern of each line of a file.
#[derive(Debug)]
#[non_exhaustive]
pub struct PatternIds {
    /// A binary file has no lines.
    pub is_binary: bool,
    /// What could not be decoded.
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
