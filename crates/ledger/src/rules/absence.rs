//! Decides whether a zero or no-data result can be trusted. The same query must first find a known
//! event.

use crate::id::{AnyId, EvidenceId};
use crate::model::event::CitationKind;
use crate::model::state::{Answered, EvidenceKind, Finding, Run, State};
use evidence::reading::Outcome;
use serde::{Deserialize, Serialize};

/// How well a zero or no-data result proves absence. Ordered from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Absence {
    /// The same query found data in another window.
    Proven { control: EvidenceId },
    /// The control was waived because no known event exists.
    NoKnownEvent,
    /// No control has been run.
    Unproven,
    /// The result is incomplete or truncated, or rests on a tool's reply.
    Partial,
    /// The same query also missed a known event.
    ControlFailed { control: EvidenceId },
}

impl Absence {
    /// Whether this can support a claim of absence.
    pub fn holds(self) -> bool {
        matches!(self, Self::Proven { .. } | Self::NoKnownEvent)
    }
}

/// Classifies a zero or no-data result; returns `None` for other evidence. The first matching row
/// applies.
///
/// | Condition | Result |
/// |---|---|
/// | the result is incomplete, or rests on a tool's reply | `Partial` |
/// | it is of code at fixed commits, which no other window could test | `None` |
/// | the latest control found data | `Proven` |
/// | the latest control found nothing | `ControlFailed` |
/// | the control was waived | `NoKnownEvent` |
/// | otherwise | `Unproven` |
///
/// A control is an unretracted run with the same source and [shape](evidence::query::Query::shape)
/// over another window, which either was run as a control or returned a value. The shape includes
/// the component, so a control for one component proves nothing about another.
pub fn absence_of(state: &State, id: EvidenceId) -> Option<Absence> {
    let found = state.evidence.get(&id)?;
    let (run, answered) = find_answer(&found.what)?;
    if !matches!(answered.summary.outcome, Outcome::Zero | Outcome::NoData) {
        return None;
    }
    let has_gaps = !answered.summary.missing.is_empty() || answered.summary.truncated.is_some();
    if has_gaps || state.rests_on_tool_reply(id) {
        return Some(Absence::Partial);
    }
    // A control needs another window.
    if run.query.ask.is_timeless() {
        return None;
    }
    Some(match latest_control(state, id, run) {
        Some((control, true)) => Absence::Proven { control },
        Some((control, false)) => Absence::ControlFailed { control },
        None if found.no_known_event.is_some() => Absence::NoKnownEvent,
        None => Absence::Unproven,
    })
}

/// The worst [`Absence`] among a finding's supporting evidence, if any.
pub fn absence_of_finding(state: &State, finding: &Finding) -> Option<Absence> {
    let supporting = finding.cites.iter().filter(|cite| cite.how == CitationKind::RestsOn);
    let evidence = supporting.filter_map(|cite| match cite.id {
        AnyId::EvidenceId(id) => absence_of(state, id),
        _ => None,
    });
    evidence.max()
}

impl State {
    /// The worst zero without a control on which a finding or a paragraph of the note rests. A
    /// paragraph also rests on the evidence of the findings that it cites.
    pub fn find_unverified_zero(&self, entry: AnyId) -> Option<Absence> {
        let judge = |id: AnyId| match id {
            _ if self.is_retracted(id) => None,
            AnyId::EvidenceId(id) => absence_of(self, id),
            AnyId::FindingId(id) => absence_of_finding(self, self.findings.get(&id)?),
            _ => None,
        };
        let worst = match entry {
            AnyId::ParagraphId(id) if !self.is_retracted(id) => {
                let paragraph = self.paragraphs.get(&id)?;
                let heads = (paragraph.versions.iter())
                    .filter(|version| paragraph.heads.contains(&version.stamp.seq));
                heads.flat_map(|version| &version.cites).filter_map(|cite| judge(cite.id)).max()
            }
            _ => judge(entry),
        };
        worst.filter(|absence| !absence.holds())
    }
}

/// Returns the latest control of a run and whether it found data.
fn latest_control(state: &State, id: EvidenceId, run: &Run) -> Option<(EvidenceId, bool)> {
    let peers = state.shapes.get(&run.shape_key())?;
    let peers = peers.iter().filter(|peer| **peer != id && !state.is_probe(**peer));
    let controls = peers.filter_map(|peer| {
        let (other, answered) = find_answer(&state.evidence.get(peer)?.what)?;
        let found = answered.summary.outcome == Outcome::Value;
        let succeeded = answered.summary.outcome != Outcome::CouldNotAsk;
        let is_active = !state.is_retracted(*peer);
        let is_control = found || other.control_of.is_some() && succeeded;
        (is_control && is_active && other.query.window != run.query.window).then_some((
            answered.executed_at,
            *peer,
            found,
        ))
    });
    controls.max().map(|(_, peer, found)| (peer, found))
}

fn find_answer(what: &EvidenceKind) -> Option<(&Run, &Answered)> {
    let EvidenceKind::Run(run) = what else { return None };
    Some((run, run.answer()?))
}
