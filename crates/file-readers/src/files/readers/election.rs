//! The output of `kafka-leader-election`.

use super::Reader;
use crate::files::report::{Content, Present, Report, Section, row};
use crate::input::text::{after, before, copy_field, starts_with_any};
use crate::input::{Input, LineResult, Sample};
use evidence::display::format_count;
use serde::Serialize;
use std::collections::BTreeMap;
use std::io;

const ELECTED: &str = "Successfully completed leader election";
const UNCHANGED: &str = "Valid replica already elected";
const FAILED: &str = "Error completing leader election";
const NO_RESULT: &str = "without an election result";
const MAX_ERROR_KINDS: usize = 100;

/// Partition counts by outcome.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Election {
    pub elected: usize,
    pub already_elected: usize,
    pub failed: usize,
    /// By exception class.
    pub errors: BTreeMap<String, usize>,
}

pub(crate) const READER: Reader = Reader::new("leader-election", "Leader election", detect, read);

fn detect(sample: &Sample<'_>) -> bool {
    sample.contents().any(|line| starts_with_any(line, &[ELECTED, UNCHANGED, FAILED]))
}

fn read(input: &mut Input<'_>) -> io::Result<Option<Content>> {
    let mut election = Election::default();
    input.read_lines(|line| election.read_line(line.content().trim()))?;
    Ok((election != Election::default()).then_some(Report::Election(election).into()))
}

impl Election {
    fn read_line(&mut self, line: &str) -> LineResult {
        let count_partitions = || {
            let list = after(line, "for partitions ").ok_or(NO_RESULT);
            list.map(|list| list.split_terminator(',').count())
        };
        if line.starts_with(ELECTED) {
            self.elected += count_partitions()?;
        } else if line.starts_with(UNCHANGED) {
            self.already_elected += count_partitions()?;
        } else if line.starts_with(FAILED) {
            self.failed += 1;
            let class = after(line, ".errors.").filter(|_| self.errors.len() < MAX_ERROR_KINDS);
            *self.errors.entry(copy_field(before(class.unwrap_or("Other"), ":"))).or_default() += 1;
        } else {
            return Err(NO_RESULT);
        }
        Ok(())
    }
}

impl Present for Election {
    fn summarize(&self) -> String {
        let elected = format_count(self.elected, "partition");
        format!("The election succeeded for {elected} and failed for {}.", self.failed)
    }

    fn build_sections(&self) -> Vec<Section<'_>> {
        let rows = self.errors.iter().map(|(error, count)| row![*error, *count]);
        vec![Section::table("Failures", ["Error", "Partitions"], rows)]
    }
}
