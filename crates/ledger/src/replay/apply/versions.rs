//! Keeps track of what each event means for the published versions of the post-mortem.
//!
//! For example, a version is published and signed, and Inquest then measures the fix once more. The
//! version is still current, but updated. It ends when somebody rewords a finding.

use super::{Content, Entry, sign_text};
use crate::id::AnyId;
use crate::model::actor::SYSTEM_ACTOR;
use crate::model::event::{Attribute, Event, Profile, TimelineEntryKind};
use crate::model::publication::CurrentVersion;
use crate::model::state::{Stamp, State};
use crate::model::webhook::{NOTIFICATION_TITLE, WEBHOOK_STREAM, is_notification};
use crate::text::citations;
use serde_json::json;
use std::sync::Arc;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Consequence {
    /// The report says the same as before.
    Nothing,
    /// The report may show a later measurement or alert.
    Update,
    /// The report is a draft again.
    Change,
}

/// Call it before `entry` is applied, because a correction is compared with what it replaces.
pub(super) fn track(state: &mut State, entry: &Entry) {
    if !state.published.is_empty() {
        for position in (0..state.attributes.len()).rev() {
            review(state, position, entry);
        }
    }
    if let Content::Event(Event::PostMortemPublished { version, profile, .. }) = entry.event
        && state.find_stored_version(version).is_some()
    {
        let appendices =
            state.attribute(None, Attribute::Appendices).unwrap_or_default().to_owned();
        let current = CurrentVersion { profile, appendices, is_updated: false };
        let stamp = Stamp { seq: entry.seq, at: entry.at, by: entry.actor.clone() };
        let value = sign_text(&stamp, &json!(current).to_string(), &[]);
        state.attributes.push((Attribute::CurrentVersion, value));
    }
}

/// Updates or removes the attribute at `position`, if it is a current version.
fn review(state: &mut State, position: usize, entry: &Entry) {
    let Some((Attribute::CurrentVersion, value)) = state.attributes.get(position) else { return };
    let Some(current) = CurrentVersion::read(&value.text) else { return };
    match judge(state, entry, current.profile) {
        Consequence::Nothing => {}
        Consequence::Update => {
            if let Some((_, value)) = state.attributes.get_mut(position) {
                let updated = CurrentVersion { is_updated: true, ..current };
                Arc::make_mut(value).text = json!(updated).to_string();
            }
        }
        Consequence::Change => {
            state.attributes.remove(position);
        }
    }
}

/// An event of a kind that is not listed counts as a change.
fn judge(state: &State, entry: &Entry, profile: Profile) -> Consequence {
    let Content::Event(event) = &entry.event else { return Consequence::Change };
    if is_unprinted(event, profile) {
        return Consequence::Nothing;
    }
    if entry.actor.0 != SYSTEM_ACTOR && !is_measurement(event) && !is_from_alert(state, event) {
        return Consequence::Change;
    }
    // Besides its accepted text, the version for customers has only a date and a status.
    let is_for_customers = matches!(
        event,
        Event::IncidentDescribed { .. } | Event::StateChanged { .. } | Event::IncidentClosed { .. }
    );
    if profile == Profile::Customer && !is_for_customers {
        Consequence::Nothing
    } else {
        Consequence::Update
    }
}

fn is_unprinted(event: &Event, profile: Profile) -> bool {
    match event {
        Event::MemberJoined { .. }
        | Event::RoleAssigned { .. }
        | Event::SoloStarted {}
        | Event::SoloEnded {}
        | Event::StreamOpened { .. }
        | Event::StreamOwned { .. }
        | Event::QuestionSeen { .. }
        | Event::UpdateDue { .. }
        | Event::PostMortemSigned { .. } => true,
        Event::PostMortemPublished { profile: published, .. } => *published != profile,
        Event::AliasSet { .. } => profile == Profile::Internal,
        Event::AttributeSet { attribute, .. } => match attribute {
            Attribute::ReportSuggestion
            | Attribute::ReviewRequest
            | Attribute::Appendices
            | Attribute::ReportEdition
            | Attribute::StoredVersion
            | Attribute::AgentOwner
            | Attribute::Invitations
            | Attribute::SoloStart
            | Attribute::StandIn
            | Attribute::StreamRequest
            | Attribute::DeclinedStreamRequest
            | Attribute::DelegationEnds
            | Attribute::Drill
            | Attribute::CoordinatorActive => true,
            Attribute::CustomerTitle | Attribute::CustomerText => profile != Profile::Customer,
            Attribute::ReportOutline | Attribute::ReportSection => profile == Profile::Customer,
            _ => false,
        },
        _ => false,
    }
}

/// Inquest also measures in the name of the person whose access to a source it uses.
fn is_measurement(event: &Event) -> bool {
    match event {
        Event::QueryAsked { .. }
        | Event::QueryLinked { .. }
        | Event::QueryAnswered { .. }
        | Event::QueryEnded { .. }
        | Event::QueryNotSent { .. }
        | Event::ResultDiagnosed(_)
        | Event::TrapRaised(_)
        | Event::EffectMeasured { .. } => true,
        Event::AttributeSet { attribute, .. } => matches!(
            attribute,
            Attribute::Assessment
                | Attribute::AnalysisRun
                | Attribute::Original
                | Attribute::PlaybookCheck
                | Attribute::MetricDescription
                | Attribute::Simulated
        ),
        _ => false,
    }
}

/// The webhook writes in the name of the person who owns its token.
fn is_from_alert(state: &State, event: &Event) -> bool {
    let is_sent = |id: AnyId| matches!(id, AnyId::EvidenceId(id) if is_notification(state, id));
    match event {
        Event::EvidenceAdded { stream, title, .. } => {
            stream.0 == WEBHOOK_STREAM && title == NOTIFICATION_TITLE
        }
        Event::MomentAdded { kind: TimelineEntryKind::Alert, cites, .. } => {
            cites.iter().any(|cite| is_sent(cite.id))
        }
        // The webhook adds the notification that ends an alert, and keeps the words.
        Event::MomentCorrected { moment, text, cites, .. } => {
            state.moments.get(moment).is_some_and(|old| {
                old.text == *text
                    && cites.iter().any(|cite| is_sent(cite.id) && !old.cites.contains(cite))
            })
        }
        Event::AttributeSet {
            item: Some(item),
            attribute: Attribute::Supply | Attribute::FileView,
            ..
        } => is_sent(*item),
        Event::AttributeSet { attribute, .. } => {
            matches!(attribute, Attribute::Alert | Attribute::AlertGaps | Attribute::ReportedStart)
                || *attribute == Attribute::EndReason
        }
        Event::SeverityChanged { why, .. } => citations(why).into_iter().any(|(id, _)| is_sent(id)),
        _ => false,
    }
}
