//! An ID or a citation, as a caller sends it.

use ledger::id::{AnyId, EvidenceId};
use numbers::checked_numbers::Pin;
use serde::{Deserialize, Deserializer};
use std::collections::BTreeSet;

/// More rows than this fit no page, and are read with a cursor instead.
const MAX_ROWS: usize = 500;
/// Each range of a file costs one pass over it.
const MAX_RANGES: usize = 20;
const FORMS: &str = "write an ID such as E-4, or a citation such as E-4:26, E-4:26-30, E-4:2,26 \
    or E-4 `pod=\"web-a\"` at 12:01:00";

#[derive(Deserialize)]
#[serde(try_from = "String")]
pub(in crate::operations) enum Reference {
    Item(AnyId),
    Citation(EvidenceId, Part),
}

/// What a citation names within its evidence.
#[derive(Clone)]
pub(in crate::operations) enum Part {
    Rows(BTreeSet<u32>),
    /// Series or rows by their name, their time of day, or both.
    Named(Pin),
}

impl TryFrom<String> for Reference {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let text = text.trim();
        if let Ok(id) = text.parse() {
            return Ok(Self::Item(id));
        }
        if let Some(pin) = Pin::list(text).into_iter().find(|pin| pin.place == (0..text.len())) {
            return Ok(Self::Citation(pin.evidence, Part::Named(pin)));
        }
        let refuse = || format!("\"{text}\" is not a valid ID or citation; {FORMS}");
        let (id, list) = text.split_once(':').ok_or_else(refuse)?;
        let evidence: EvidenceId = id.parse().map_err(|_| refuse())?;
        let mut rows = BTreeSet::new();
        for (position, range) in list.split(',').map(str::trim).enumerate() {
            let range = match range.split_once(':') {
                Some((repeated, range)) if repeated == id => range,
                Some(_) => {
                    return Err("open the citations of one piece of evidence at a time".into());
                }
                None => range,
            };
            let (first, last) = parse_range(range).ok_or_else(refuse)?;
            rows.extend((first..=last).take(MAX_ROWS + 1));
            if rows.len() > MAX_ROWS || position >= MAX_RANGES {
                return Err(format!(
                    "open at most {MAX_ROWS} rows in {MAX_RANGES} ranges, or page through {id}"
                ));
            }
        }
        Ok(Self::Citation(evidence, Part::Rows(rows)))
    }
}

/// One entry in the `evidence` of a claim. Results show citations such as `E-4:26`, so callers send
/// them here too. The refusal says where a citation belongs.
#[derive(Deserialize)]
#[serde(try_from = "String")]
struct ListedEvidence(EvidenceId);

impl TryFrom<String> for ListedEvidence {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        match Reference::try_from(text.clone()) {
            Ok(Reference::Citation(id, _)) => Err(format!(
                "\"{text}\" cites only a part of {id}; list {id} here, and write the citation in `text`"
            )),
            _ => text.parse::<EvidenceId>().map(Self).map_err(|error| error.to_string()),
        }
    }
}

/// Reads the `evidence` of a claim. Each entry is read by itself, so that an error names its position.
pub(in crate::operations) fn deserialize_evidence<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Vec<EvidenceId>, D::Error> {
    let entries = Vec::<ListedEvidence>::deserialize(deserializer)?;
    Ok(entries.into_iter().map(|ListedEvidence(id)| id).collect())
}

/// Reads `26` or `26-30`. Rows are numbered from 1.
fn parse_range(text: &str) -> Option<(u32, u32)> {
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    let first: u32 = first.parse().ok()?;
    let last: u32 = last.parse().ok()?;
    (1..=last).contains(&first).then_some((first, last))
}

/// Such as `2, 26-30`.
pub(super) fn write_rows(rows: &BTreeSet<u32>) -> String {
    let rows: Vec<u32> = rows.iter().copied().collect();
    let write_run = |run: &[u32]| match run {
        [first, .., last] => format!("{first}-{last}"),
        _ => run.iter().map(u32::to_string).collect(),
    };
    let runs = rows.chunk_by(|row, next| row.checked_add(1) == Some(*next));
    runs.map(write_run).collect::<Vec<_>>().join(", ")
}
