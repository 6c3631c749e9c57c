//! Gives the entries of a log to the miner.

use super::codes::{find_field_code, is_code_field};
use super::miner::{Entry, Grouping, Miner, Slot};
use crate::input::text::before;
use crate::logs::level::Level;
use crate::logs::{bytes, record};
use evidence::logs::headline::{find_detail, is_detail_field};
use evidence::telemetry::{FieldRole, Roles};
use ledger::id::EvidenceId;
use service_types::explore::LogLine;

/// A pod may name the service.
const CONTEXT_ROLES: [FieldRole; 3] = [FieldRole::Level, FieldRole::Service, FieldRole::Origin];
/// These bound the memory and the search for a file in which the names of fields are data.
const NAMES_PER_BUCKET: usize = 8;
const MAX_KNOWN_NAME_BYTES: usize = 200;

impl<'a> Entry<'a> {
    /// An entry of the current period with a weight of 1.
    pub fn of_line(line: &'a LogLine) -> Self {
        Self {
            service: Some(line.service.as_str()).filter(|service| !service.is_empty()),
            at: line.at,
            ..Self::of_fields(&line.message, Level::parse_value(&line.level), &line.fields)
        }
    }

    /// For [`Grouping::ByFirstLine`], in which only the error message of a warning or an error is a detail.
    pub fn group_by_first_line(&mut self, fields: &'a [(String, String)]) {
        let first_line = before(self.message.trim_start(), "\n");
        self.detail = Roles::default()
            .find(FieldRole::ErrorMessage, fields)
            .map(|(_, text)| before(text, "\n"))
            .filter(|text| self.level >= Some(Level::Warn) && !first_line.contains(text));
        self.grouping = Grouping::ByFirstLine;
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
    pub(crate) fn for_ids() -> Self {
        Self { needs_statistics: false, ..Self::new(Miner::default()) }
    }

    pub fn add(&mut self, entry: &mut record::Entry) -> Slot {
        let level = entry.level;
        let mut is_wanted = |name: &str| self.fields.has(name, level);
        let Some(parts) = entry.borrow_parts(&mut is_wanted) else {
            let line = entry.read_with(EvidenceId(0), &mut is_wanted);
            return self.miner.add(&Entry::of_line(&line));
        };
        // Most entries have only fields that say who wrote them, which need no search.
        let needs_fields = level >= Some(Level::Warn)
            || parts.fields.iter().any(|(name, _)| self.fields.find_use(name) == FieldUse::Content);
        let fields = if needs_fields { parts.fields } else { &[] };
        let mut mined = Entry::of_fields(parts.message, level, fields);
        if self.needs_statistics {
            mined.service = Some(parts.find_service()).filter(|service| !service.is_empty());
            mined.at = entry.at;
        }
        self.miner.add(&mined)
    }
}

/// How a field affects the pattern of its entry.
#[derive(Clone, Copy, PartialEq)]
enum FieldUse {
    /// A stack trace, an error or a statement.
    Content,
    /// The level or the writer. The stream decides which entry a stack trace is joined to.
    Context,
    /// A code, which divides only the patterns of warnings and errors.
    Code,
    Unused,
}

impl FieldUse {
    fn of(name: &str) -> Self {
        if FieldRole::StackTrace.rank(name).is_some() || is_detail_field(name) {
            Self::Content
        } else if CONTEXT_ROLES.iter().any(|role| role.rank(name).is_some())
            || record::is_stream_field(name)
        {
            Self::Context
        } else if is_code_field(name) {
            Self::Code
        } else {
            Self::Unused
        }
    }
}

/// Reads entries without the fields that no pattern depends on.
#[derive(Clone)]
pub struct PatternFields {
    /// The use of each name so far. Finding that out again for each entry would take longer
    /// than the mining, and so would the hash of a `HashMap`. One byte of a quick hash selects the
    /// bucket.
    buckets: Vec<Vec<KnownName>>,
}

#[derive(Clone)]
struct KnownName {
    name: String,
    usage: FieldUse,
}

impl Default for PatternFields {
    fn default() -> Self {
        Self { buckets: vec![Vec::new(); 1 << u8::BITS] }
    }
}

impl PatternFields {
    pub fn read(&mut self, entry: &mut record::Entry, evidence: EvidenceId) -> LogLine {
        let level = entry.level;
        entry.read_with(evidence, &mut |name| self.has(name, level))
    }

    /// Whether the pattern of an entry with this level may depend on a field.
    pub fn has(&mut self, name: &str, level: Option<Level>) -> bool {
        match self.find_use(name) {
            FieldUse::Content | FieldUse::Context => true,
            FieldUse::Code => level >= Some(Level::Warn),
            FieldUse::Unused => false,
        }
    }

    fn find_use(&mut self, name: &str) -> FieldUse {
        let [index, ..] = bytes::hash(name.as_bytes()).to_be_bytes();
        let Some(bucket) = self.buckets.get_mut(usize::from(index)) else {
            return FieldUse::of(name);
        };
        if let Some(known) = bucket.iter().find(|known| known.name == name) {
            return known.usage;
        }
        let found = FieldUse::of(name);
        if bucket.len() < NAMES_PER_BUCKET && name.len() <= MAX_KNOWN_NAME_BYTES {
            bucket.push(KnownName { name: name.to_owned(), usage: found });
        }
        found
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
