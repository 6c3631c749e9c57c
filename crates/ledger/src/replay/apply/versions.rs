//! Keeps track of what each event means for the published versions of the post-mortem and its reviews.
//!
//! For example, a version is published and signed, and Inquest then measures the fix once more. The
//! version is still current, but updated. It ends when somebody rewords a finding.

use super::{Content, Entry};
use crate::id::AnyId;
use crate::model::actor::SYSTEM_ACTOR;
use crate::model::authoring::LaterChange;
use crate::model::event::{
    Event, EvidenceEvent, IncidentEvent, Profile, ReportEvent, TimelineEntryKind, TimelineEvent,
};
use crate::model::state::State;
use crate::model::synopsis::Origin;
use crate::model::webhook::{NOTIFICATION_TITLE, WEBHOOK_STREAM, is_notification};
use crate::text::citations;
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
    track_reviews(state, entry);
    let count = state.report.current_versions.len();
    for position in (0..count).rev() {
        let Some(current) = state.report.current_versions.get(position) else { continue };
        let consequence = judge(state, entry, current.profile);
        if consequence == Consequence::Nothing {
            continue;
        }
        let versions = &mut Arc::make_mut(&mut state.report).current_versions;
        if consequence == Consequence::Change {
            versions.remove(position);
        } else if let Some(current) = versions.get_mut(position) {
            current.is_updated = true;
        }
    }
}

fn track_reviews(state: &mut State, entry: &Entry) {
    let change = Some(match &entry.event {
        // Publishing stores the report as it was reviewed.
        Content::Event(Event::Report(ReportEvent::Published { .. })) => return,
        Content::Event(Event::Report(_)) => LaterChange::Report,
        _ => LaterChange::Record,
    });
    let is_news = state.report.reviews.iter().any(|review| review.changed < change);
    if is_news && judge(state, entry, Profile::Internal) == Consequence::Change {
        for review in &mut Arc::make_mut(&mut state.report).reviews {
            review.changed = review.changed.max(change);
        }
    }
}

fn judge(state: &State, entry: &Entry, profile: Profile) -> Consequence {
    let Content::Event(event) = &entry.event else { return Consequence::Change };
    let synopsis = event.synopsis();
    if !synopsis.printed_in.contains(&profile) {
        return Consequence::Nothing;
    }
    let is_automatic = match synopsis.origin {
        Origin::Automatic => true,
        Origin::SameAsItem => synopsis.item.is_some_and(|item| is_sent(state, item)),
        Origin::Author => is_from_alert(state, event),
    };
    if entry.actor.0 != SYSTEM_ACTOR && !is_automatic {
        return Consequence::Change;
    }
    // Besides its accepted text, the version for customers has only a date and a status.
    let is_for_customers = matches!(
        event,
        Event::Incident(IncidentEvent::Described { .. })
            | Event::Incident(IncidentEvent::StateChanged { .. })
            | Event::Incident(IncidentEvent::Closed { .. })
    );
    if profile == Profile::Customer && !is_for_customers {
        Consequence::Nothing
    } else {
        Consequence::Update
    }
}

/// The webhook writes in the name of the person who owns its token.
fn is_from_alert(state: &State, event: &Event) -> bool {
    let is_sent = |id| is_sent(state, id);
    match event {
        Event::Evidence(EvidenceEvent::Added { stream, title, .. }) => {
            stream.0 == WEBHOOK_STREAM && title == NOTIFICATION_TITLE
        }
        Event::Timeline(TimelineEvent::Added { kind: TimelineEntryKind::Alert, cites, .. }) => {
            cites.iter().any(|cite| is_sent(cite.id))
        }
        // The webhook adds the notification that ends an alert, and keeps the words.
        Event::Timeline(TimelineEvent::Corrected { moment, text, cites, .. }) => {
            state.moments.get(moment).is_some_and(|old| {
                old.text == *text
                    && cites.iter().any(|cite| is_sent(cite.id) && !old.cites.contains(cite))
            })
        }
        Event::Incident(IncidentEvent::SeverityChanged { why, .. }) => {
            citations(why).into_iter().any(|(id, _)| is_sent(id))
        }
        _ => false,
    }
}

fn is_sent(state: &State, item: AnyId) -> bool {
    matches!(item, AnyId::EvidenceId(id) if is_notification(state, id))
}
