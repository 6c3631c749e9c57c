//! Folds events into the incident state.
//!
//! The fold accepts any events in any order and never fails. An event that cannot be applied (a
//! dangling reference, a duplicate ID) is reported as a [`Problem`]. Problem messages are part of
//! the serialized state, so their wording is fixed.

use crate::model::event::{Attribute, Cite, Event, Part};
use crate::model::state::{AuthoredText, Incident, Problem, Stamp, State};
use crate::rules::drafts::find_quoted_verdict;
use std::collections::BTreeMap;
use std::fmt::Display;
use std::sync::Arc;

mod action;
mod contradiction;
mod document;
mod edit;
mod finding;
mod hypothesis;
mod incident;
mod lifecycle;
mod linked_run;
mod links;
mod member;
mod merge;
mod note;
mod prediction;
mod question;
mod retraction;
mod source;
mod stream;
mod timeline_entry;
mod touched;
mod trap;
mod versions;

pub use crate::model::entry::{Content, Entry};
pub use touched::Touched;

/// Folds `entries` into an empty state.
pub fn fold(entries: impl IntoIterator<Item = Entry>) -> State {
    let mut state = State::default();
    for entry in entries {
        apply(&mut state, &entry);
    }
    state
}

/// Applies one entry and returns the parts of the state that changed.
pub fn apply(state: &mut State, entry: &Entry) -> Touched {
    let mut touched = Touched::SEQ;
    if entry.seq != state.seq.saturating_add(1) {
        let what = format!(
            "came after event {}: what stands between is missing or out of order",
            state.seq
        );
        touched = touched | report_problem(state, entry.seq, "order", what);
    }
    state.seq = entry.seq;
    state.at = state.at.max(entry.at);
    versions::track(state, entry);
    let folded = match &entry.event {
        Content::Event(event) => {
            let stamp = Stamp { seq: entry.seq, at: entry.at, by: entry.actor.clone() };
            remember_quoted_verdict(state, &stamp, event);
            match apply_event(state, &stamp, event) {
                Ok(touched) => touched | lifecycle::record(state, &stamp, event),
                Err(what) => report_problem(state, entry.seq, event.kind(), what),
            }
        }
        Content::Redacted => report_problem(
            state,
            entry.seq,
            Content::<Event>::REDACTED,
            "its content was taken out".to_owned(),
        ),
        Content::Unreadable { kind, version, why } => {
            state.unreadable = state.unreadable.saturating_add(1);
            report_problem(
                state,
                entry.seq,
                kind,
                format!("cannot be read here (version {version}): {why}"),
            )
        }
    };
    touched | folded
}

/// Lets an accepted draft be recognized after a later measurement has reworded its verdict.
fn remember_quoted_verdict(state: &mut State, stamp: &Stamp, event: &Event) {
    if let Event::StandWritten { text, .. } | Event::PartWritten { part: Part::Summary, text, .. } =
        event
        && let Some(verdict) = find_quoted_verdict(state, text)
    {
        state
            .attributes
            .retain(|(name, old)| *name != Attribute::QuotedVerdict || old.text != verdict);
        state.attributes.push((Attribute::QuotedVerdict, sign_text(stamp, &verdict, &[])));
    }
}

fn report_problem(state: &mut State, seq: u64, kind: &str, what: String) -> Touched {
    state.problems.push(Problem { seq, kind: kind.to_owned(), what });
    Touched::HEADER
}

/// Passes the event to the module for its subject. An error becomes the message of a [`Problem`].
fn apply_event(state: &mut State, stamp: &Stamp, event: &Event) -> Result<Touched, String> {
    match event {
        Event::IncidentOpened { .. }
        | Event::IncidentDescribed { .. }
        | Event::StateChanged { .. }
        | Event::SeverityChanged { .. }
        | Event::IncidentClosed { .. }
        | Event::IncidentReopened { .. }
        | Event::SoloStarted {}
        | Event::VisibilitySet { .. }
        | Event::SoloEnded {}
        | Event::UpdateDue { .. } => incident::apply(state, stamp, event),
        Event::MemberJoined { .. }
        | Event::CommandHandedOver { .. }
        | Event::RoleAssigned { .. } => member::apply(state, stamp, event),
        Event::StatusBackdated { at } => lifecycle::backdate_status(state, *at),
        Event::TrapRaised(_)
        | Event::TrapSaved(_)
        | Event::TrapShared { .. }
        | Event::TrapMuted { .. } => trap::apply(state, event),
        Event::AttributeSet { .. } | Event::TextEdited { .. } | Event::ChartPinned { .. } => {
            edit::apply(state, stamp, event)
        }
        Event::QueryLinked { .. } | Event::ResultDiagnosed(_) => linked_run::apply(state, event),
        Event::SourceModeSet { .. } | Event::StreamOpened { .. } | Event::StreamOwned { .. } => {
            stream::apply(state, stamp, event)
        }
        Event::PassStarted { .. }
        | Event::PassEnded { .. }
        | Event::ImpactWritten { .. }
        | Event::StandWritten { .. }
        | Event::ParagraphWritten { .. }
        | Event::ParagraphRevised { .. } => note::apply(state, stamp, event),
        Event::QuestionAsked { .. }
        | Event::QuestionSeen { .. }
        | Event::QuestionTaken { .. }
        | Event::QuestionReassigned { .. }
        | Event::QuestionAnswered { .. }
        | Event::QuestionClosed { .. } => question::apply(state, stamp, event),
        Event::QueryAsked { .. }
        | Event::QueryAnswered { .. }
        | Event::QueryEnded { .. }
        | Event::QueryNotSent { .. }
        | Event::EvidenceAdded { .. }
        | Event::AbsenceExcused { .. } => source::apply(state, stamp, event),
        Event::FindingRecorded { .. }
        | Event::FindingCompleted { .. }
        | Event::FindingAmended { .. }
        | Event::FindingMended { .. }
        | Event::MendChecked { .. } => finding::apply(state, stamp, event),
        Event::ClaimRetracted { .. } | Event::ClaimsAffirmed { .. } => {
            retraction::apply(state, stamp, event)
        }
        Event::HunchNoted { .. }
        | Event::HypothesisProposed { .. }
        | Event::RefuterAdded { .. }
        | Event::RefuterLookedFor { .. }
        | Event::HypothesisRelated { .. }
        | Event::HypothesisDemoted { .. }
        | Event::CauseProposed { .. }
        | Event::EvidenceRated { .. }
        | Event::AnswerExpected { .. } => hypothesis::apply(state, stamp, event),
        Event::PredictionSealed { .. } | Event::PredictionScored { .. } => {
            prediction::apply(state, stamp, event)
        }
        Event::ActionProposed { .. }
        | Event::ActionExpects { .. }
        | Event::MetricChosen { .. }
        | Event::ActionDecided { .. }
        | Event::ActionDone { .. }
        | Event::ActionCorrected { .. }
        | Event::ActionConfirmed { .. }
        | Event::EffectMeasured { .. } => action::apply(state, stamp, event),
        Event::ContradictionNoted { .. } | Event::ContradictionExplained { .. } => {
            contradiction::apply(state, stamp, event)
        }
        Event::WatchPinned { .. }
        | Event::WatchRead { .. }
        | Event::WatchEnded { .. }
        | Event::ThingPinned { .. }
        | Event::PartWritten { .. }
        | Event::CommentMade { .. }
        | Event::FollowUpRecorded { .. }
        | Event::FollowUpAssigned { .. }
        | Event::FollowUpClosed { .. }
        | Event::AliasSet { .. }
        | Event::PostMortemPublished { .. }
        | Event::PostMortemSigned { .. }
        | Event::TextRedacted { .. } => document::apply(state, stamp, event),
        Event::MomentAdded { .. }
        | Event::MomentCorrected { .. }
        | Event::MilestoneNamed { .. } => timeline_entry::apply(state, stamp, event),
    }
}

fn incident_mut(state: &mut State) -> Result<&mut Incident, String> {
    state
        .incident
        .as_mut()
        .map(Arc::make_mut)
        .ok_or_else(|| "the incident was never opened".to_owned())
}

fn get_mut<'a, K: Ord + Display, V: Clone>(
    map: &'a mut BTreeMap<K, Arc<V>>,
    id: &K,
) -> Result<&'a mut V, String> {
    map.get_mut(id).map(Arc::make_mut).ok_or_else(|| not_found(id))
}

fn ensure_new<K: Ord + Display, V>(map: &BTreeMap<K, V>, id: &K) -> Result<(), String> {
    if map.contains_key(id) {
        Err(format!("{id} exists already; the first stands"))
    } else {
        Ok(())
    }
}

fn not_found(id: &impl Display) -> String {
    format!("names {id}, which is not there")
}

fn sign_text(stamp: &Stamp, text: &str, cites: &[Cite]) -> Arc<AuthoredText> {
    Arc::new(AuthoredText { stamp: stamp.clone(), text: text.to_owned(), cites: cites.to_vec() })
}
