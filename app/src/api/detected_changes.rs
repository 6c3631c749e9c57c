//! Lists the deploys that the scans found inside the incident, and that the timeline lacks.

use super::codec::Text;
use crate::markup::changes::change_lines::name_event;
use ledger::id::{EvidenceId, Slug, StreamKey};
use ledger::model::event::{Occurred, Precision};
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::changes::{Event, EventKind, Scan};
use service_types::error::ApiError;

#[cfg(feature = "ssr")]
use super::codec::from_json;
#[cfg(feature = "ssr")]
use super::request::request_context;
#[cfg(feature = "ssr")]
use evidence::time::Micros;
#[cfg(feature = "ssr")]
use ledger::model::state::State;
#[cfg(feature = "ssr")]
use ledger::rules::{find_key_times, milestone_times};
#[cfg(feature = "ssr")]
use service_types::analyses::Params;
#[cfg(feature = "ssr")]
use service_types::changes::{ChangesView, NAME, ScanKind, ScanStatus, ServicesView};
#[cfg(feature = "ssr")]
use views::timeline_items::is_row_cited;

/// A large system deploys all the time, and What changed has the whole list.
#[cfg(feature = "ssr")]
const MAX_OFFERED: usize = 8;

/// A change as a timeline entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DetectedChange {
    pub key: String,
    /// Plain text.
    pub title: String,
    /// Markdown.
    pub text: String,
    pub occurred: Occurred,
    pub stream: StreamKey,
    pub evidence: EvidenceId,
    /// Such as `E-4:17`. An entry that cites this row stays linked to the change, however it is worded.
    pub citation: String,
}

impl DetectedChange {
    /// `None` for a change that cites no evidence.
    pub(crate) fn new(change: &Event, scan: &Scan) -> Option<Self> {
        Some(Self {
            key: change.to_key(),
            title: change.title.clone(),
            text: name_event(change),
            occurred: date_change(change),
            stream: scan.stream.clone(),
            evidence: change.evidence?,
            citation: change.cite()?,
        })
    }
}

/// The time of its entry. An alert gets no second bound, which would read as its end.
pub(super) fn date_change(change: &Event) -> Occurred {
    if change.kind == EventKind::Alert && change.uncertainty_secs > 0 {
        return Occurred::point(change.at, Precision::About);
    }
    Occurred::first_seen(change.at, change.uncertainty_secs)
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DetectedChanges {
    /// Oldest first.
    pub changes: Vec<DetectedChange>,
    /// How many less relevant ones are left out.
    pub omitted: usize,
}

#[cfg(feature = "ssr")]
impl DetectedChanges {
    /// Truncates `changes` before sorting them by time, because they arrive in order of relevance.
    fn keep_most_relevant(mut changes: Vec<DetectedChange>) -> Self {
        let omitted = changes.len().saturating_sub(MAX_OFFERED);
        changes.truncate(MAX_OFFERED);
        changes.sort_by_key(|change| change.occurred.at);
        Self { changes, omitted }
    }
}

#[server(prefix = "/rpc", endpoint = "detected-changes", input = GetUrl, output = Text)]
pub async fn list_detected_changes(slug: Slug) -> Result<DetectedChanges, ApiError> {
    let (backend, session) = request_context().await?;
    let state = backend.incidents.load_snapshot(&session, &slug, None).await?.state;
    let params = Params::default();
    let result = backend.analyses.analyze(&session, &slug, &state, NAME, &params).await?;
    let unreadable = |detail| ApiError::Unreached { detail };
    let view: ChangesView = from_json(&result.details).map_err(unreadable)?;
    let rows: ServicesView = from_json(&result.details).map_err(unreadable)?;

    let [onset, .., resolved] = milestone_times(&state);
    let times =
        Bounds { trigger: find_key_times(&state).trigger, onset: onset.at, resolved: resolved.at };
    let mut changes = Vec::new();
    for change in rows.services.iter().flat_map(|service| &service.events).chain(&rows.events) {
        let scan = change.evidence.and_then(|id| view.find_scan(id, ScanKind::Metrics));
        if let Some(scan) = scan
            && scan.status == ScanStatus::Complete
            && is_offered(&state, &times, change, scan)
        {
            changes.extend(DetectedChange::new(change, scan));
        }
    }
    Ok(DetectedChanges::keep_most_relevant(changes))
}

/// The times of the incident between which a change is offered.
#[cfg(feature = "ssr")]
struct Bounds {
    trigger: Option<Micros>,
    onset: Option<Micros>,
    resolved: Option<Micros>,
}

/// Whether `change` is an unrecorded, undismissed release during the incident. That period runs
/// from the trigger or the onset, whichever is earlier, to the resolution. A change that somebody
/// cites is offered whatever its kind and time.
#[cfg(feature = "ssr")]
fn is_offered(state: &State, times: &Bounds, change: &Event, scan: &Scan) -> bool {
    let began = times.onset.unwrap_or(scan.windows.incident.start);
    let is_inside = match times.trigger {
        // The trigger has its own row.
        Some(trigger) if trigger < began => trigger.secs() + 1 < change.at.secs(),
        _ => began <= change.at,
    };
    let is_release =
        change.is_release() && is_inside && times.resolved.is_none_or(|end| change.at <= end);
    let row = change.row.and_then(|row| u32::try_from(row).ok());
    let is_cited = change.evidence.zip(row).is_some_and(|(id, row)| is_row_cited(state, id, row));
    let is_trigger = times.trigger.is_some_and(|at| at.secs().abs_diff(change.at.secs()) <= 1);
    (is_release || is_cited)
        && !is_trigger
        && change.entry.is_none()
        && change.action.is_none()
        && !state.is_lead_dismissed(&change.to_key())
}

#[cfg(test)]
#[cfg(feature = "ssr")]
mod tests {
    use super::{DetectedChange, DetectedChanges, Micros, Occurred, StreamKey};

    #[test]
    fn the_least_relevant_changes_are_counted_instead_of_offered() {
        let deploy_at = |secs: i64| DetectedChange {
            key: secs.to_string(),
            title: String::new(),
            text: String::new(),
            occurred: Occurred::first_seen(Micros::from_secs(secs), 0),
            stream: StreamKey("metrics".to_owned()),
            evidence: "E-1".parse().unwrap(),
            citation: "E-1:1".to_owned(),
        };
        let offer = DetectedChanges::keep_most_relevant((1..=11).rev().map(deploy_at).collect());
        assert_eq!(offer.changes, (4..=11).map(deploy_at).collect::<Vec<_>>());
        assert_eq!(offer.omitted, 3);
    }
}
