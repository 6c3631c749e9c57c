//! Finds when the trigger of the explanation happened, for the timeline and for charts.
//!
//! The time is that of the step, or else of the one timeline entry that the step or its finding cites.
//! A trigger without either has no mark: when its finding was recorded says nothing about it. Neither
//! has one that depends on a retracted claim, or whose hypothesis is no longer an explanation.
//! If a timeline entry records the same event, every timeline shows the two as one.
//!
//! For example, the finding "The release in M-3 changed the query" is the trigger of the root cause,
//! and the entry M-3 is at 10:02. The mark is at 10:02, and reads "Trigger: " and the finding.

use super::rows::list_steps;
use super::{Step, StepRole};
use crate::id::{AnyId, TimelineEntryId};
use crate::model::event::EntryType;
use crate::model::state::{State, TimelineEntry};
use crate::rules::{are_alike, explanations, is_change};
use crate::text::{citations, headline};
use evidence::time::Micros;

/// As long as the other labels of the overview's timeline.
const MAX_LABEL_CHARS: usize = 48;
/// People type times to the minute, and scans read them about as often.
const MINUTE_SECS: i64 = 60;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trigger {
    /// The step's finding, or else its hypothesis.
    pub id: AnyId,
    pub at: Micros,
    /// Plain text, such as `Trigger: mail 1.1 was deployed`.
    pub label: String,
    /// A timeline entry about the same event, whose mark this one replaces.
    pub entry: Option<TimelineEntryId>,
    /// When the steps were last written.
    pub recorded: Micros,
    /// The Markdown of the step.
    pub text: String,
}

impl Trigger {
    /// Whether a change with this time and text is the trigger itself.
    pub fn is_same_change(&self, state: &State, at: Micros, text: &str) -> bool {
        self.at.secs() == at.secs()
            || differ_by_rounding(state, self.at, at) && are_alike(&self.text, text)
    }
}

/// The triggers whose time is known, in the order of the explanations and their steps.
pub fn list_triggers(state: &State) -> Vec<Trigger> {
    let mut triggers: Vec<Trigger> = Vec::new();
    for hypothesis in explanations(state) {
        let Some(written) = &hypothesis.steps else { continue };
        for (step, row) in written.steps.iter().zip(list_steps(state, hypothesis)) {
            if step.role != StepRole::Trigger || row.is_flagged {
                continue;
            }
            let Some(at) = find_step_time(state, step) else { continue };
            let id = step.finding.map_or(hypothesis.id.into(), AnyId::from);
            // Two root causes may share their trigger.
            if triggers.iter().any(|other| other.id == id && other.at == at) {
                continue;
            }
            let note = if step.is_inferred { " (inferred)" } else { "" };
            let words = headline(&row.text.0, MAX_LABEL_CHARS);
            let entry = find_cited_entry(state, step)
                .filter(|entry| {
                    entry.occurred.is_at(at) || differ_by_rounding(state, entry.occurred.at, at)
                })
                .or_else(|| find_same_event(state, at, &row.text.0))
                .or_else(|| find_rounded_change(state, at, &row.text.0));
            triggers.push(Trigger {
                id,
                at,
                label: format!("{}{note}: {words}", row.label),
                entry: entry.map(|entry| entry.id),
                recorded: written.stamp.at,
                text: row.text.0,
            });
        }
    }
    triggers
}

/// When it happened. Only a trigger takes the time of an entry, since other steps cite one as context.
pub fn find_step_time(state: &State, step: &Step) -> Option<Micros> {
    if step.at.is_some() || step.role != StepRole::Trigger {
        return step.at;
    }
    Some(find_cited_entry(state, step)?.occurred.at)
}

/// `None` unless exactly one entry is cited, or cites the same line of evidence as the finding.
fn find_cited_entry<'a>(state: &'a State, step: &Step) -> Option<&'a TimelineEntry> {
    let mut cited = citations(&step.text);
    if let Some(finding) = step.finding.and_then(|id| state.findings.get(&id)) {
        cited.extend(finding.cites.iter().map(|cite| (cite.id, cite.line)));
    }
    let mut entries = list_current_entries(state).filter(|entry| {
        let mut lines = entry.cites.iter().filter(|cite| cite.line.is_some());
        cited.contains(&(entry.id.into(), None))
            || lines.any(|cite| cited.contains(&(cite.id, cite.line)))
    });
    let first = entries.next()?;
    if entries.next().is_some() { None } else { Some(first) }
}

/// An entry in the same second that has similar words, or is the only change in it.
fn find_same_event<'a>(state: &'a State, at: Micros, text: &str) -> Option<&'a TimelineEntry> {
    let entries = list_current_entries(state).filter(|entry| entry.occurred.is_at(at));
    let entries: Vec<&TimelineEntry> = entries.collect();
    match entries.as_slice() {
        [only] if is_change(state, only) => Some(*only),
        _ => entries.iter().copied().find(|entry| are_alike(&entry.text, text)),
    }
}

/// The only change with similar words whose time differs by rounding. A rollback names the same
/// release as its deploy, so a mitigation never counts.
fn find_rounded_change<'a>(state: &'a State, at: Micros, text: &str) -> Option<&'a TimelineEntry> {
    let mut changes = list_current_entries(state).filter(|entry| {
        differ_by_rounding(state, entry.occurred.at, at)
            && is_change(state, entry)
            && state.entry_type(entry.id) != Some(EntryType::Mitigation)
            && are_alike(&entry.text, text)
    });
    let first = changes.next()?;
    if changes.next().is_some() { None } else { Some(first) }
}

/// Whether one time is a whole minute, and the other is less than a minute from it. A version from
/// before the editor is rebuilt with the rows that it had.
fn differ_by_rounding(state: &State, one: Micros, other: Micros) -> bool {
    (one.secs() - other.secs()).abs() < MINUTE_SECS
        && [one, other].iter().any(|at| at.secs() % MINUTE_SECS == 0)
        && !state.predates_editor()
}

fn list_current_entries(state: &State) -> impl Iterator<Item = &TimelineEntry> {
    state.timeline_entries().filter(|entry| !state.is_retracted(entry.id))
}
