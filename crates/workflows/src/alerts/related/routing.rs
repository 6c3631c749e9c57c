//! Finds the incident for each alert of a notification, and records it there.
//!
//! An alert group belongs to the newest incident that it opened, or to the incident into which that
//! one was merged. An alert that was moved out belongs to its own incident until that incident
//! ends. Each incident knows which groups and alerts it has received, so they still reach it after the
//! incidents that they came from are deleted.
//!
//! Alertmanager repeats a resolved alert in the group's next notifications, which may belong to a new
//! incident. That incident keeps them whole, but the alert stays on the timeline of its own incident.

use crate::alerts::Alerts;
use core_services::failed;
use core_services::files::upload::{NewUpload, UploadError, UploadReceipt};
use core_services::incidents::listing::Summary;
use core_services::parsing::alert_payload::{Identity, Payload, hide_group_key};
use core_services::requests::ids;
use evidence::time::Micros;
use futures::{StreamExt, stream};
use ledger::access::authorization::{Act, may};
use ledger::id::{LedgerId, Slug, StreamKey};
use ledger::model::actor::AuthMethod;
use ledger::model::command::{Command, NewStream, TimelineCommand};
use ledger::model::event::TimelineEntryKind;
use ledger::model::webhook::{NOTIFICATION_TITLE, WEBHOOK_LABEL, WEBHOOK_STREAM};
use service_types::error::ApiError;
use services::caller::{Caller, Session};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use store::coordination::Lease;

/// Far more moves than people make of one alert. The limit breaks a cycle, which only a crash can
/// leave.
const MAX_HOPS: usize = 64;

/// Where some of a notification's alerts belong.
pub struct AlertRoute {
    /// `None` if they have no incident or have outlived it, so that any firing alert is news.
    pub episode: Option<RoutedIncident>,
    /// The notification with only those alerts, and without what was redacted of them. `None` if that is
    /// all of it.
    pub part: Option<String>,
    /// The positions among those alerts, from 1, of the resolved ones that belong to earlier incidents.
    pub earlier_alerts: BTreeSet<u32>,
}

impl AlertRoute {
    fn new(incident: Option<&Summary>, part: Option<String>) -> Self {
        Self {
            episode: incident.and_then(RoutedIncident::of),
            part,
            earlier_alerts: BTreeSet::new(),
        }
    }
}

/// An incident as it was before the current notification.
pub struct RoutedIncident {
    pub slug: Slug,
    pub is_closed: bool,
    /// When it was resolved or closed.
    pub ended: Option<Micros>,
    pub seq: u64,
}

impl RoutedIncident {
    /// `None` for an incident that closed by itself. All its alerts had resolved, so one that fires is
    /// news even if it began before the closing.
    fn of(summary: &Summary) -> Option<Self> {
        (!summary.alerts.is_closed_by_inquest).then(|| Self {
            slug: summary.row.slug.clone(),
            is_closed: summary.row.closed.is_some(),
            ended: summary.ended(),
            seq: summary.seq,
        })
    }
}

impl Alerts {
    /// The stream that keeps an incident's notifications.
    pub fn plan_alert_stream() -> NewStream {
        NewStream { name: "Alertmanager alerts".to_owned(), source: None, owner: None }
    }

    /// While this is held, no other notification of the group is processed, and its alerts do not move.
    pub async fn lock_alert_group(&self, group: &str) -> Result<Lease, ApiError> {
        self.coordination.lock(&format!("alerts/{group}")).await.map_err(failed)
    }

    /// The route of the group itself comes first. The caller holds the group's lock.
    pub async fn route_notification(
        &self,
        session: &Session,
        group: &str,
        payload: &str,
    ) -> Result<Vec<AlertRoute>, ApiError> {
        let mut visible = self.access.list_summaries(session).await?;
        let mut unfinished = visible.clone();
        unfinished.retain(|one| {
            one.alerts.has_group(group) && one.alerts.transfers.find_incomplete().is_some()
        });
        // Otherwise the copy of an older notification could follow this one, and undo it.
        for summary in &unfinished {
            self.complete_departures(&summary.ledger).await?;
        }
        if !unfinished.is_empty() {
            visible = self.access.list_summaries(session).await?;
        }
        let home = find_home(&visible, group);
        let Some(parsed) = Payload::parse(payload) else {
            return Ok(vec![AlertRoute::new(home, None)]);
        };
        if parsed.omits_alerts() {
            self.start_gap(home, group).await?;
        }
        let mut routes = split(&parsed, &visible, group, home);
        for route in &mut routes {
            let destination = route.episode.as_ref().map(|episode| &episode.slug);
            let part = route.part.as_deref().unwrap_or(payload);
            let reduced = self.files.withhold_redacted_alerts(destination, group, part).await?;
            route.part = reduced.or(route.part.take());
        }
        Ok(routes)
    }

    /// Keeps a notification as evidence, and puts its alerts on the timeline.
    pub async fn record_notification(
        &self,
        session: &Session,
        slug: &Slug,
        payload: String,
    ) -> Result<UploadReceipt, UploadError> {
        self.record_notification_except(session, slug, payload, &BTreeSet::new()).await
    }

    /// Like [`Self::record_notification`], but leaves a route's
    /// [earlier alerts](AlertRoute::earlier_alerts) off the timeline.
    pub async fn record_notification_except(
        &self,
        session: &Session,
        slug: &Slug,
        payload: String,
        earlier_alerts: &BTreeSet<u32>,
    ) -> Result<UploadReceipt, UploadError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let mut caller = session.caller()?;
        // A token that follows its alerts to another incident does not make its owner a member there.
        // Nor does it stop delivering when its owner may only read.
        let addition = Command::Timeline(TimelineCommand::Add { moments: Vec::new() });
        if !state.members.contains_key(&caller.actor.id)
            || may(&state, &caller.actor, Act::Write(&addition)).is_err()
        {
            caller.actor.via = AuthMethod::Upload { stream: WEBHOOK_STREAM.into() };
        }
        drop(state);
        self.store_notification(&caller, &ledger, NOTIFICATION_TITLE, payload, earlier_alerts).await
    }

    pub(super) async fn store_notification(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        title: &str,
        payload: String,
        earlier_alerts: &BTreeSet<u32>,
    ) -> Result<UploadReceipt, UploadError> {
        let upload = NewUpload {
            command_id: ids::webhook_command(),
            stream: StreamKey::from(WEBHOOK_STREAM),
            name: "alerts.json".to_owned(),
            title: title.to_owned(),
            media_type: "application/json".to_owned(),
            is_image: false,
            taken_at: String::new(),
            import_as: Some(TimelineEntryKind::Alert),
            zone: String::new(),
        };
        let chunks = stream::iter([Ok(hide_group_key(payload).into_bytes())]).boxed();
        self.files.store_upload(caller, ledger, upload, None, chunks, earlier_alerts).await
    }
}

/// The incident of a group as a whole: one that is ongoing, or else the one that ended last.
pub(super) fn find_home<'a>(visible: &'a [Arc<Summary>], group: &str) -> Option<&'a Summary> {
    let opened =
        visible.iter().find(|one| one.labels.get(WEBHOOK_LABEL).is_some_and(|own| own == group));
    let heirs = visible.iter().filter(|one| one.alerts.transfers.has_inherited(group));
    let candidates = opened.into_iter().chain(heirs).filter_map(|start| follow(visible, start, ""));
    candidates.min_by_key(|candidate| candidate.ended().map(Reverse))
}

/// The incident of each alert that has left the group's `home`, by its fingerprint.
fn locate_moved<'a>(
    visible: &'a [Arc<Summary>],
    group: &str,
    home: Option<&Summary>,
) -> BTreeMap<&'a str, &'a Summary> {
    // The summaries are newest first, so the newest move of an alert counts.
    let mut involved: Vec<&Summary> =
        visible.iter().map(Arc::as_ref).filter(|one| one.alerts.has_group(group)).collect();
    involved.sort_by_key(|one| one.ended().is_some());
    let mut moved = BTreeMap::new();
    for &summary in &involved {
        let has_whole_group = summary.alerts.transfers.has_inherited(group)
            || summary.labels.get(WEBHOOK_LABEL).is_some_and(|own| own == group);
        let has_received = !summary.alerts.transfers.arrivals.is_empty();
        // Once an incident of the whole group has ended, the next one takes over all its alerts.
        if has_received && (!has_whole_group || summary.ended().is_none()) {
            for fingerprint in summary.alerts.firings.list_fingerprints() {
                moved.entry(fingerprint).or_insert(summary);
            }
        }
    }
    // An alert whose notification was redacted has no entry in its new incident yet.
    for &summary in &involved {
        let departures = summary.alerts.transfers.departures.iter();
        for fingerprint in departures.filter_map(|departure| departure.alert.as_deref()) {
            if let Some(destination) = follow(visible, summary, fingerprint) {
                moved.entry(fingerprint).or_insert(destination);
            }
        }
    }
    if let Some(home) = home {
        moved.retain(|fingerprint, moved_to| {
            let is_back = home.ended().is_none() && home.alerts.firings.has_alert(fingerprint);
            !is_back && moved_to.ledger != home.ledger
        });
    }
    moved
}

/// Whether an incident has ended, and this firing is no part of it. Alertmanager repeats notifications,
/// so a firing that is on record stays with its incident, whatever the sender's clock says.
fn has_outlived(alert: &Identity, incident: &Summary) -> bool {
    let Some(ended) = incident.ended() else { return false };
    // A closed incident takes no more alerts, even one that began in its time.
    let is_too_late = incident.row.closed.is_some() || alert.find_start() > Some(ended);
    incident.alerts.is_closed_by_inquest || is_too_late && !incident.alerts.has_firing(alert)
}

/// The incident in which an alert of `start` has ended up. An empty fingerprint follows only merges.
/// `None` if that is deleted or hidden, which to the caller is the same.
fn follow<'a>(
    visible: &'a [Arc<Summary>],
    start: &'a Summary,
    fingerprint: &str,
) -> Option<&'a Summary> {
    let mut current = start;
    for _ in 0..MAX_HOPS {
        let transfers = &current.alerts.transfers;
        let Some(next) = transfers.find_move(fingerprint).or(transfers.find_merge()) else {
            return Some(current);
        };
        current = visible.iter().find(|summary| summary.ledger == *next)?;
    }
    None
}

/// The incident among `others` to which a resolved alert belongs. `current_start` is when the first
/// alert of the group's current incident began.
fn find_earlier_incident<'a>(
    alert: &Identity,
    others: &[&'a Summary],
    current_start: Option<Micros>,
) -> Option<&'a Summary> {
    if let Some(recorder) = others.iter().find(|other| other.alerts.has_firing(alert)) {
        return Some(recorder);
    }
    // No notification has listed this alert as firing, so only its times can place it.
    let start = alert.find_start()?;
    if alert.find_end()? >= current_start? {
        return None;
    }
    let was_ongoing =
        |other: &&Summary| !other.alerts.is_closed_by_inquest && other.ended() >= Some(start);
    others.iter().copied().filter(was_ongoing).min_by_key(|other| other.ended())
}

/// Divides a notification among the group's `home`, the incidents of its moved alerts, and the
/// earlier incidents of its resolved alerts.
fn split(
    payload: &Payload<'_>,
    visible: &[Arc<Summary>],
    group: &str,
    home: Option<&Summary>,
) -> Vec<AlertRoute> {
    let moved = locate_moved(visible, group, home);
    let mut staying = BTreeMap::new();
    let mut leaving: BTreeMap<&LedgerId, Vec<u32>> = BTreeMap::new();
    for (position, alert) in payload.list_alerts() {
        if let Some(own) =
            moved.get(alert.fingerprint.as_str()).filter(|own| !has_outlived(&alert, own))
        {
            leaving.entry(&own.ledger).or_default().push(position);
        } else {
            staying.insert(position, alert);
        }
    }
    let is_whole = leaving.is_empty();
    let firing = || staying.values().filter(|alert| alert.is_firing());
    let current = home.filter(|home| !firing().any(|alert| has_outlived(alert, home)));
    let current_start = (current.and_then(|current| current.alerts.first_fired))
        .or_else(|| firing().filter_map(Identity::find_start).min());
    let others: Vec<_> = visible
        .iter()
        .map(Arc::as_ref)
        .filter(|other| {
            other.alerts.has_group(group)
                && other.alerts.transfers.find_merge().is_none()
                && current.is_none_or(|current| current.ledger != other.ledger)
        })
        .collect();

    let positions: Vec<_> = staying.keys().copied().collect();
    let mut route =
        AlertRoute::new(current, if is_whole { None } else { payload.keep(&positions) });
    for (position_in_part, (position, alert)) in (1..).zip(&staying) {
        if alert.is_resolved()
            && !current.is_some_and(|current| current.alerts.has_firing(alert))
            && let Some(earlier) = find_earlier_incident(alert, &others, current_start)
        {
            route.earlier_alerts.insert(position_in_part);
            if !earlier.alerts.has_resolution(alert) {
                leaving.entry(&earlier.ledger).or_default().push(*position);
            }
        }
    }
    let parts = leaving.into_iter().map(|(ledger, mut positions)| {
        positions.sort_unstable();
        let incident = visible.iter().find(|summary| summary.ledger == *ledger);
        AlertRoute::new(incident.map(Arc::as_ref), payload.keep(&positions))
    });
    (is_whole || !staying.is_empty()).then_some(route).into_iter().chain(parts).collect()
}
