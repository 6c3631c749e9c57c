//! Assigns each entry to a shape.

use super::codes::{KeptCodes, find_exception_code};
use super::pattern::Patterns;
use super::shape::{self, Family, Shape};
use super::stack_trace::Signature;
use super::stats::{Buckets, Stats};
use super::words::{Kind, Words};
use crate::input::text::{before, truncate};
use crate::logs::header::Header;
use crate::logs::level::Level;
use evidence::logs::headline::{self, is_slow_query};
use evidence::logs::stack_trace::{RootCause, find_root_cause};
use evidence::time::Micros;
use std::borrow::Cow;
use std::collections::HashMap;

/// Only this much of an entry's headline is read.
const MAX_LINE_BYTES: usize = 2_048;
const MAX_SHAPES: usize = 10_000;
/// Room that only warnings and errors may take, so that other lines cannot crowd them out.
const RESERVED_SHAPES: usize = 2_000;
/// Once a word has taken this many values, further ones make no new shapes.
const MAX_FAMILY_SIZE: u8 = 32;

/// The window that an entry belongs to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Period {
    /// The window of interest, or the only one.
    #[default]
    Current,
    /// The window to compare it with.
    Baseline,
}

/// What tells the patterns of entries apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Grouping {
    /// What went wrong, including its code.
    ByHeadline,
    /// For stored samples without rows. Dividing their patterns further would move cited rows.
    ByFirstLine,
}

/// A line of text, or a document whose fields are known.
#[derive(Clone, Copy, Debug)]
pub struct Entry<'a> {
    /// May start with a header, and continue with a stack trace on further lines.
    pub message: &'a str,
    /// `None` takes the level from the message.
    pub level: Option<Level>,
    /// `None` takes the program from a syslog header.
    pub service: Option<&'a str>,
    pub stack_trace: Option<&'a str>,
    /// The error or statement that a field adds to the message.
    pub(crate) detail: Option<&'a str>,
    /// The status or error code in a field.
    pub(crate) code: Option<&'a str>,
    pub(crate) grouping: Grouping,
    pub at: Option<Micros>,
    /// How many entries this one stands for in a sample; at least 1.
    pub weight: f64,
    pub period: Period,
}

impl<'a> Entry<'a> {
    /// An entry of the current period with a weight of 1.
    pub fn new(message: &'a str) -> Self {
        Self {
            message,
            level: None,
            service: None,
            stack_trace: None,
            detail: None,
            code: None,
            grouping: Grouping::ByHeadline,
            at: None,
            weight: 1.0,
            period: Period::Current,
        }
    }

    /// The text from which its pattern is made.
    pub fn headline(&self) -> Cow<'a, str> {
        let subject = match self.grouping {
            _ if !has_line_break(self.message) => self.message.trim_start(),
            Grouping::ByHeadline => headline::find_subject(self.message),
            Grouping::ByFirstLine => before(self.message.trim_start(), "\n"),
        };
        match self.detail {
            Some(detail) => headline::join(subject, truncate(detail, MAX_LINE_BYTES)).into(),
            None => subject.into(),
        }
    }

    fn has_statement(&self) -> bool {
        self.grouping == Grouping::ByHeadline && is_slow_query(self.message)
    }

    /// A time in a statement is a value, and ends no header.
    pub(super) fn find_header(&self, headline: &str) -> Header {
        if self.has_statement() { Header::default() } else { Header::parse(headline) }
    }
}

/// Most messages have none and are searched to their end, which `memchr` does faster.
fn has_line_break(text: &str) -> bool {
    memchr::memchr(b'\n', text.as_bytes()).is_some()
}

/// Where an entry was counted. [`Patterns::find_id`] tells which pattern that became.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Slot(pub(super) u16);

impl Slot {
    pub(super) const OVERFLOW: Self = Self(u16::MAX);
}

/// Groups entries into patterns, in bounded memory. Only an entry of a new shape, or with a stack
/// trace, allocates.
///
/// To compare two windows, add both to one miner, so that they are grouped alike.
#[derive(Debug, Default)]
pub struct Miner {
    shapes: Vec<Shape>,
    slots: HashMap<u64, Slot>,
    family_sizes: HashMap<Family, u8>,
    overflow: Shape,
    buckets: Option<Buckets>,
    /// The words of the entry that is being added.
    words: Words,
}

impl Miner {
    /// Also counts each pattern in `count` equal buckets from `start` to `end`.
    pub fn with_trend(start: Micros, end: Micros, count: u8) -> Self {
        let buckets = Some(Buckets { start, end, count });
        let overflow = Shape { stats: Stats::new(buckets), ..Shape::default() };
        Self { buckets, overflow, ..Self::default() }
    }

    /// Counts an entry.
    pub fn add(&mut self, entry: &Entry<'_>) -> Slot {
        let text = entry.message.trim_start();
        let mut cause = entry.stack_trace.and_then(find_root_cause);
        if cause.is_none() && has_line_break(text) {
            cause = find_root_cause(text);
        }
        let line = entry.headline();
        let message = truncate(&line, MAX_LINE_BYTES).trim_end();
        self.count(entry, message, &cause.unwrap_or_default())
    }

    /// Merges similar shapes, and returns the patterns.
    pub fn finish(self) -> Patterns {
        let (shapes, indexes) = super::merge::merge(self.shapes);
        Patterns::new(&shapes, &indexes, &self.overflow)
    }

    /// `headline` has at most [`MAX_LINE_BYTES`].
    fn count(&mut self, whole: &Entry<'_>, headline: &str, cause: &RootCause<'_>) -> Slot {
        let header = whole.find_header(headline);
        let service = whole.service.or_else(|| header.find_program(headline));
        let level = whole.level.or(header.level);
        let message = headline.get(header.length..).unwrap_or_default();
        let codes = match whole.grouping {
            Grouping::ByFirstLine => KeptCodes::None,
            _ if level >= Some(Level::Warn) || whole.detail.is_some() => KeptCodes::All,
            Grouping::ByHeadline => KeptCodes::Statuses,
        };
        let code = find_exception_code(cause.message, &mut self.words).or(whole.code);
        let code = code.filter(|_| codes != KeptCodes::None);
        self.words.read(message, codes);
        if whole.has_statement() {
            self.words.mask_literals(message);
        }
        let code =
            code.filter(|code| self.words.list.iter().all(|word| word.text(message) != *code));
        let entry = Entry { message: headline, service, level, code, ..*whole };
        if entry.message.len() + char::MAX.len_utf8() > MAX_LINE_BYTES {
            self.words.mask_cut_word(message.len());
        }
        let seed = shape::seed(level, cause).wrapping_add(code.map_or(0, shape::hash_code));
        let slot = self.find(seed).unwrap_or_else(|| {
            let level = level.or_else(|| Level::find(headline).filter(|_| !whole.has_statement()));
            self.insert(seed, &Entry { level, ..entry }, header, cause)
        });
        let shape = self.shapes.get_mut(usize::from(slot.0)).unwrap_or(&mut self.overflow);
        shape.words.include_values(&self.words);
        shape.stats.add(&entry, self.buckets);
        slot
    }

    /// Looks up the current words, masking any that is known to take many values.
    fn find(&mut self, seed: u64) -> Option<Slot> {
        loop {
            if let Some(slot) = self.slots.get(&shape::key(seed, &self.words)) {
                return Some(*slot);
            }
            let (full, _) = shape::list_families(seed, &self.words).zip(&self.words.list).find(
                |(family, word)| {
                    word.kind != Kind::Status
                        && self.family_sizes.get(family) >= Some(&MAX_FAMILY_SIZE)
                },
            )?;
            self.words.mask(full.position);
        }
    }

    fn insert(
        &mut self,
        seed: u64,
        entry: &Entry<'_>,
        header: Header,
        cause: &RootCause<'_>,
    ) -> Slot {
        let reserved = if entry.level >= Some(Level::Warn) { 0 } else { RESERVED_SHAPES };
        let index = Some(self.shapes.len()).filter(|index| index + reserved < MAX_SHAPES);
        let Some(slot) = index.and_then(|index| u16::try_from(index).ok()).map(Slot) else {
            return Slot::OVERFLOW;
        };
        for family in shape::list_families(seed, &self.words) {
            let size = self.family_sizes.entry(family).or_default();
            *size = size.saturating_add(1);
        }
        self.slots.insert(shape::key(seed, &self.words), slot);
        self.shapes.push(Shape {
            seed,
            level: entry.level,
            example: entry.message.to_owned(),
            header_length: header.length,
            words: self.words.clone(),
            trace: Signature::new(cause),
            code: entry.code.unwrap_or_default().to_owned(),
            stats: Stats::new(self.buckets),
        });
        slot
    }
}
