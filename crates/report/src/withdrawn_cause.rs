//! Warns of a root cause that was retracted or ruled out after a person had marked it.
//!
//! An author can give the cause anywhere, in their own words and without a citation. So these
//! warnings follow from the record alone, and no edit of the report removes them.

use ledger::model::command::ReportField;
use ledger::model::event::Profile;
use ledger::model::state::{Published, State};
use ledger::rules::{DismissalKind, find_dismissal, root_causes};
use serde::{Deserialize, Serialize};
use std::ops::Range;

#[derive(Clone, Copy)]
pub(super) struct WithdrawnCause {
    kind: DismissalKind,
    marked_seq: u64,
    withdrawn_seq: u64,
}

impl WithdrawnCause {
    /// `None` for a version that is rebuilt as an earlier release published it.
    pub(crate) fn find_latest(state: &State) -> Option<Self> {
        let latest = Self::list(state).max_by_key(|cause| cause.withdrawn_seq);
        latest.filter(|_| !state.predates_editor())
    }

    /// A superseded cause is left out, because nobody has said that it is wrong.
    fn list(state: &State) -> impl Iterator<Item = Self> {
        state.hypotheses.values().filter_map(|hypothesis| {
            let (marked, _) = hypothesis.cause.as_ref()?;
            let dismissal = find_dismissal(state, hypothesis)?;
            (dismissal.kind != DismissalKind::Superseded).then_some(Self {
                kind: dismissal.kind,
                marked_seq: marked.seq,
                withdrawn_seq: dismissal.stamp.seq,
            })
        })
    }

    /// Either "retracted" or "ruled out".
    pub(crate) fn name_outcome(self) -> &'static str {
        self.kind.label()
    }

    /// Whether a text that was last saved by the event `seq` may still give this cause. That is so
    /// unless its author knew both of the withdrawal and of another cause.
    pub(crate) fn may_be_in_text(self, state: &State, seq: u64) -> bool {
        self.find_replacement_seq(state).is_none_or(|replaced| seq < replaced)
    }

    /// The event since which another cause has stood in its place.
    fn find_replacement_seq(self, state: &State) -> Option<u64> {
        let marks = root_causes(state).into_iter().filter_map(|cause| cause.cause.as_ref());
        let marked = marks.map(|(mark, _)| mark.seq.max(self.withdrawn_seq));
        let written = state.report_field(ReportField::RootCause);
        let written = written.map(|cause| cause.stamp.seq).filter(|seq| *seq > self.withdrawn_seq);
        marked.chain(written).min()
    }
}

/// The time during which a hypothesis was the root cause, until it was withdrawn.
#[derive(Serialize, Deserialize)]
pub struct WithdrawnPeriod {
    pub events: Range<u64>,
    /// For a text that one of these events wrote.
    pub warning: String,
}

pub fn list_withdrawn_periods(state: &State) -> Vec<WithdrawnPeriod> {
    let to_period = |cause: WithdrawnCause| WithdrawnPeriod {
        events: cause.marked_seq..cause.withdrawn_seq,
        warning: format!("Written before the root cause was {}", cause.name_outcome()),
    };
    WithdrawnCause::list(state).map(to_period).collect()
}

/// What a report for `profile` says beneath its title, as plain text. It quotes nothing from the
/// record. Customers are spared it once their text was accepted for another cause.
pub fn describe_correction(state: &State, profile: Profile) -> Option<String> {
    let cause = WithdrawnCause::find_latest(state)?;
    let outcome = cause.name_outcome();
    if cause.find_replacement_seq(state).is_none() {
        return Some(format!(
            "The root cause was {outcome}. Any text that still gives it is out of date."
        ));
    }
    let accepted = state.report_field(ReportField::CustomerText);
    let is_needed = profile != Profile::Customer
        || accepted.is_some_and(|text| cause.may_be_in_text(state, text.stamp.seq));
    is_needed.then(|| format!("An earlier root cause was {outcome}."))
}

/// A sentence for each audience whose newest version has lost its root cause since.
pub(super) fn list_version_warnings(state: &State) -> Vec<String> {
    let is_newest = |version: &Published| {
        let mut others = state.published.iter().filter(|other| other.profile == version.profile);
        others.all(|other| other.version <= version.version)
    };
    let warn = |version: &Published| {
        let cause = WithdrawnCause::list(state)
            .find(|cause| (cause.marked_seq..cause.withdrawn_seq).contains(&version.upto))?;
        Some(format!(
            "Version {} was published before its root cause was {}, and does not say so.",
            version.version,
            cause.name_outcome()
        ))
    };
    let versions = state.published.iter().map(|version| &**version);
    versions.filter(|version| is_newest(version)).filter_map(warn).collect()
}
