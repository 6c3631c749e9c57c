//! Keeps track of what each event means for the published versions of the post-mortem.
//!
//! For example, a version is published and signed, and Inquest then measures the fix once more. The
//! version is still current, but updated. It ends when somebody rewords a finding.

use super::{Content, Entry, sign_text};
use crate::id::AnyId;
use crate::model::actor::SYSTEM_ACTOR;
use crate::model::event::{
    Attribute, Event, EvidenceEvent, IncidentEvent, Profile, ReportEvent, TimelineEntryKind,
    TimelineEvent,
};
use crate::model::publication::CurrentVersion;
use crate::model::state::{Stamp, State};
use crate::model::synopsis::Origin;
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
    if let Content::Event(Event::Report(ReportEvent::Published { version, profile, .. })) =
        entry.event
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
