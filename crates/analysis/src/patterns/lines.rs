//! Gives the entries of a log to the miner.

use super::codes::{find_field_code, is_code_field};
use super::miner::{Entry, Miner, Slot};
use crate::readers::log::Level;
use crate::record;
use api::explore::LogLine;
use evidence::headline::{find_detail, is_detail_field};
use evidence::telemetry::{FieldRole, Roles};
use ledger::id::EvidenceId;
use std::collections::HashMap;

/// The fields from which [`Entry::of_line`] gets its values. A pod may name the service.
const ROLES: [FieldRole; 4] =
    [FieldRole::Level, FieldRole::Service, FieldRole::Origin, FieldRole::StackTrace];
/// These bound the memory for a file in which the names of fields are data.
const MAX_KNOWN_NAMES: usize = 1_000;
const MAX_KNOWN_NAME_BYTES: usize = 200;

impl<'a> Entry<'a> {
    /// An entry of the current period with a weight of 1.
    pub(crate) fn of_line(line: &'a LogLine) -> Self {
        Self {
            service: Some(line.service.as_str()).filter(|service| !service.is_empty()),
            at: line.at,
            ..Self::of_fields(&line.message, Level::parse_value(&line.level), &line.fields)
        }
    }

    /// Takes only what decides the pattern.
    fn of_fields(message: &'a str, level: Option<Level>, fields: &'a [(String, String)]) -> Self {
        let code = if level >= Some(Level::Warn) { find_field_code(fields) } else { None };
        Self {
            level,
            stack_trace: Roles::default()
                .find(FieldRole::StackTrace, fields)
                .map(|(_, trace)| trace),
            detail: find_detail(message, fields).map(|detail| detail.text),
            code: code.map(|found| found.code),
            ..Self::new(message)
        }
    }
}

/// Mines the entries of a file.
pub(super) struct FileMiner {
    pub miner: Miner,
    fields: PatternFields,
    /// Whether the caller reads the services and times of the patterns.
    needs_statistics: bool,
}

impl FileMiner {
    pub fn new(miner: Miner) -> Self {
        Self { miner, fields: PatternFields::default(), needs_statistics: true }
    }

    /// For a caller that asks only which pattern each entry has.
    pub fn for_ids() -> Self {
        Self { needs_statistics: false, ..Self::new(Miner::default()) }
    }

    pub fn add(&mut self, entry: &mut record::Entry) -> Slot {
        let level = entry.level;
        let mut is_wanted = |name: &str| self.fields.has(name, level);
        let Some(parts) = entry.borrow_parts(&mut is_wanted) else {
            let line = entry.read_with(EvidenceId(0), &mut is_wanted);
            return self.miner.add(&Entry::of_line(&line));
        };
        let mut mined = Entry::of_fields(parts.message, entry.level, parts.fields);
        if self.needs_statistics {
            mined.service = Some(parts.find_service()).filter(|service| !service.is_empty());
            mined.at = entry.at;
        }
        self.miner.add(&mined)
    }
}

/// Reads entries without the fields that no pattern depends on.
#[derive(Clone, Default)]
pub(crate) struct PatternFields {
    /// Whether each name so far is needed. Finding that out again for each entry would take longer
    /// than the mining.
    known: HashMap<String, bool>,
}

impl PatternFields {
    pub fn read(&mut self, entry: &mut record::Entry, evidence: EvidenceId) -> LogLine {
        let level = entry.level;
        entry.read_with(evidence, &mut |name| self.has(name, level))
    }

    /// Whether the pattern of an entry with this level may depend on a field.
    pub fn has(&mut self, name: &str, level: Option<Level>) -> bool {
        self.is_always_needed(name) || level >= Some(Level::Warn) && is_code_field(name)
    }

    /// The stream decides which entry a stack trace is joined to.
    fn is_always_needed(&mut self, name: &str) -> bool {
        if let Some(is_needed) = self.known.get(name) {
            return *is_needed;
        }
        let is_needed = ROLES.iter().any(|role| role.rank(name).is_some())
            || is_detail_field(name)
            || record::is_stream_field(name);
        if self.known.len() < MAX_KNOWN_NAMES && name.len() <= MAX_KNOWN_NAME_BYTES {
            self.known.insert(name.to_owned(), is_needed);
        }
        is_needed
    }
}

/// The slot of each line of a file, in two bytes each.
#[derive(Default)]
pub(super) struct LineSlots(Vec<Slot>);

impl LineSlots {
    /// Marks a line that starts no entry. The miner has far fewer slots.
    const UNSET: Slot = Slot(u16::MAX - 1);

    pub fn add(&mut self, entry: &record::Entry, slot: Slot) {
        for number in entry.joined.iter().chain([&entry.number]) {
            let count = *number as usize;
            if self.0.len() < count {
                self.0.resize(count, Self::UNSET);
            }
            if let Some(own) = count.checked_sub(1).and_then(|index| self.0.get_mut(index)) {
                *own = slot;
            }
        }
    }

    /// Gives every other line the slot of the entry above it, or else of the first entry.
    pub fn finish(self, lines: usize) -> Vec<Slot> {
        let mut slots = self.0;
        slots.resize(lines, Self::UNSET);
        let first = slots.iter().copied().find(|slot| *slot != Self::UNSET);
        let mut above = first.unwrap_or(Slot::OVERFLOW);
        for slot in &mut slots {
            if *slot == Self::UNSET {
                *slot = above;
            }
            above = *slot;
        }
        slots
    }
}
