//! The stored forms of a hypothesis's steps: a list of objects, or lines as release 0.2.0 wrote them.

use crate::attribute::{Name, Stored};
use evidence::time::{Micros, parse_timestamp};
use ledger::rules::steps::{Step, StepRole};

/// Reads `role | time | finding | text`.
pub fn parse_step(line: &str) -> Option<Step> {
    let mut fields = line.splitn(4, '|').map(str::trim);
    let name = fields.next()?;
    let inferred = name.strip_prefix("inferred ");
    let role = StepRole::parse(inferred.unwrap_or(name))?;
    let mut optional = || fields.next().map(|field| Some(field).filter(|text| !text.is_empty()));
    let at = optional()?.map(|text| parse_timestamp(text, Micros(0))).transpose().ok()?;
    let finding = optional()?.map(str::parse).transpose().ok()?;
    Some(Step::new(role, at, finding, fields.next()?).inferred(inferred.is_some()))
}

/// A line that a redaction has damaged becomes the text of a step without a role.
pub(crate) fn decode(stored: &Stored) -> Vec<Step> {
    let read_line = |line: &str| {
        parse_step(line).unwrap_or_else(|| Step::new(StepRole::Unknown, None, None, line))
    };
    let steps: Vec<Step> = match stored.value.as_str() {
        Some(lines) => lines.lines().map(read_line).collect(),
        None => stored.json().unwrap_or_default(),
    };
    if has_damaged_step(&steps) {
        stored.report_damage();
    }
    steps
}

/// Only lines can hold a damaged step.
pub(crate) fn encode(steps: &[Step]) -> Stored {
    if steps.is_empty() || has_damaged_step(steps) {
        Stored::from_text(Name::Steps, Step::write_all(steps))
    } else {
        Stored::from_json(Name::Steps, &steps)
    }
}

fn has_damaged_step(steps: &[Step]) -> bool {
    steps.iter().any(|step| step.role == StepRole::Unknown)
}
