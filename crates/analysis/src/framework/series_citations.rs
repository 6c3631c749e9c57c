//! Citations of one series, row or sample, as in ``E-3 `pod="web-a"` at 12:01:00``, and the
//! measurements in the text around them.

use claims::measurement::{self, Extracted};
use ledger::id::EvidenceId;
use regex::{Captures, Regex};
use std::ops::Range;
use std::sync::LazyLock;

/// Further ones are ignored, because each is compared with every series.
const MAX_PINS: usize = 16;
/// Joins the keys of a row and the name of its column.
pub const SEPARATOR: &str = " · ";

static PIN: LazyLock<Option<Regex>> = LazyLock::new(|| {
    let evidence = r"\b(?<evidence>E-\d{1,9})";
    let name = r" *`(?<name>[^`\n]{1,300})`";
    let time = r" +at (?<hours>\d\d):(?<minutes>\d\d):(?<seconds>\d\d)";
    Regex::new(&format!("{evidence}(?:{name})?(?:{time})?")).ok()
});

/// A citation that names a series or a row, a time of day, or both.
#[derive(Clone, Debug)]
pub struct Pin {
    pub evidence: EvidenceId,
    /// Some parts of a name; may be empty.
    pub name: String,
    /// Since midnight, in UTC.
    pub secs: Option<i64>,
    /// Its place in the text.
    pub place: Range<usize>,
}

impl Pin {
    pub fn list(text: &str) -> Vec<Self> {
        let citations = PIN.iter().flat_map(|pattern| pattern.captures_iter(text));
        citations.filter_map(|citation| Self::read(&citation)).take(MAX_PINS).collect()
    }

    /// `None` for a citation of the whole evidence.
    fn read(citation: &Captures<'_>) -> Option<Self> {
        let name = citation.name("name").map_or("", |name| name.as_str());
        let secs = read_secs(citation);
        if name.is_empty() && secs.is_none() {
            return None;
        }
        Some(Self {
            evidence: citation.name("evidence")?.as_str().parse().ok()?,
            name: name.to_owned(),
            secs,
            place: citation.get(0)?.range(),
        })
    }

    /// Whether it was added to a sentence of `text`. In `E-3 at 12:01:00 has 57`, the time is a part
    /// of the claim instead.
    pub(crate) fn is_aside(&self, text: &str) -> bool {
        let after = text.get(self.place.end..).unwrap_or_default();
        !self.name.is_empty() || after.starts_with(')') || after.trim().is_empty()
    }

    /// Whether each part that it names is a part of one of `names`.
    pub fn matches(&self, names: [&str; 2]) -> bool {
        split_name(&self.name).all(|part| {
            names.iter().any(|name| name.contains(part) && split_name(name).any(|own| own == part))
        })
    }
}

fn read_secs(citation: &Captures<'_>) -> Option<i64> {
    let read = |group: &str| citation.name(group)?.as_str().parse::<i64>().ok();
    Some(read("hours")? * 3_600 + read("minutes")? * 60 + read("seconds")?)
}

/// The metric and each label of a series, or each key of a row.
pub fn split_name(name: &str) -> impl Iterator<Item = &str> {
    let parts = name.split(SEPARATOR).flat_map(|part| part.split(['{', '}', ',', '`', '\n']));
    parts.map(str::trim).filter(|part| !part.is_empty())
}

/// Whether a text has anything to check.
pub fn has_measurements(text: &str) -> bool {
    !extract(text, &Pin::list(text)).measurements.is_empty()
}

/// Extracts the measurements, skipping the pins that are asides. Such a pin refers to one number,
/// and its words and time must not be taken to describe the others.
pub fn extract(text: &str, pins: &[Pin]) -> Extracted {
    let asides = pins.iter().filter(|pin| pin.is_aside(text));
    measurement::extract(text, &asides.map(|pin| pin.place.clone()).collect::<Vec<_>>())
}
