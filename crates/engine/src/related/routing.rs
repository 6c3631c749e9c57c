//! Finds the incident for each alert of a notification, and records it there.
//!
//! An alert group belongs to the newest incident that it opened, or to the incident into which that
//! one was merged. An alert that was moved out belongs to its own incident until that incident
//! ends.

use super::payload::Payload;
use crate::backend::signed_in;
use crate::incidents::listing::Summary;
use crate::{Engine, NewUpload, UploadError, UploadReceipt, failed, ids};
use api::backend::Session;
use api::error::ApiError;
use evidence::time::Micros;
use futures::{StreamExt, stream};
use ledger::actor::{Actor, AuthMethod};
use ledger::command::NewStream;
use ledger::event::MomentKind;
use ledger::id::{LedgerId, Slug, StreamKey};
use ledger::solo::{NOTIFICATION_TITLE, WEBHOOK_LABEL, WEBHOOK_STREAM};
use std::collections::BTreeMap;
use std::sync::Arc;
use store::coordination::Lease;

/// The incident label that names the Alertmanager cluster.
pub const SENDER_LABEL: &str = "alertmanager_sender";
/// Far more moves than people make of one alert. The limit breaks a cycle, which only a crash can
/// leave.
const MAX_HOPS: usize = 64;

/// Where some of a notification's alerts belong.
#[non_exhaustive]
pub struct AlertRoute {
    /// `None` if they have no incident, so that any firing alert is news.
    pub episode: Option<Episode>,
    /// The notification with only those alerts. `None` if that is all of it.
    pub part: Option<String>,
}

/// An incident as it was before the current notification.
#[non_exhaustive]
pub struct Episode {
    pub slug: Slug,
    pub is_closed: bool,
    /// When it was resolved or closed.
    pub ended: Option<Micros>,
    pub seq: u64,
}

impl Episode {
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

impl Engine {
    /// The stream that keeps an incident's notifications.
    pub fn plan_alert_stream() -> NewStream {
        NewStream { name: "Alertmanager alerts".to_owned(), source: None, owner: None }
    }

    /// While this is held, no other notification of the group is processed, and its alerts do not move.
    pub async fn lock_alert_group(&self, group: &str) -> Result<Lease, ApiError> {
        self.coordination().lock(&format!("alerts/{group}")).await.map_err(failed)
    }

    /// The route of the group itself comes first. The caller holds the group's lock.
    pub async fn route_notification(
        &self,
        session: &Session,
        group: &str,
        payload: &str,
    ) -> Result<Vec<AlertRoute>, ApiError> {
        let mut visible = self.list_summaries(session).await?;
        let is_involved = |summary: &Summary| summary.alerts.groups.iter().any(|own| own == group);
        let mut unfinished = visible.clone();
        unfinished
            .retain(|one| is_involved(one) && one.alerts.transfers.find_incomplete().is_some());
        // Otherwise the copy of an older notification could follow this one, and undo it.
        for summary in &unfinished {
            Self(self.0.clone(), None).complete_departures(&summary.ledger).await?;
        }
        if !unfinished.is_empty() {
            visible = self.list_summaries(session).await?;
        }
        let is_own = |summary: &&Arc<Summary>| {
            summary.labels.get(WEBHOOK_LABEL).is_some_and(|own| own == group)
        };
        let latest = visible.iter().find(is_own).and_then(|own| follow(&visible, own, ""));
        let whole = AlertRoute { episode: latest.and_then(Episode::of), part: None };

        // The summaries are newest first, so the newest move of an alert counts.
        let mut moved: BTreeMap<&str, &Summary> = BTreeMap::new();
        for summary in visible.iter().filter(|summary| is_involved(summary)) {
            let departures = summary.alerts.transfers.departures.iter();
            for fingerprint in departures.filter_map(|departure| departure.alert.as_deref()) {
                if let Some(destination) = follow(&visible, summary, fingerprint) {
                    moved.entry(fingerprint).or_insert(destination);
                }
            }
        }
        moved.retain(|_, moved_to| latest.is_none_or(|latest| latest.ledger != moved_to.ledger));
        let payload = if moved.is_empty() { None } else { Payload::parse(payload) };
        Ok(match payload {
            Some(payload) => split(&payload, whole, &moved),
            None => vec![whole],
        })
    }

    /// Keeps a notification as evidence, and puts its alerts on the timeline.
    pub async fn record_notification(
        &self,
        session: &Session,
        slug: &Slug,
        payload: String,
    ) -> Result<UploadReceipt, UploadError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let mut actor = signed_in(session)?.actor.clone();
        // A token that follows its alerts to another incident does not make its owner a member there.
        if !state.members.contains_key(&actor.id) {
            actor.via = AuthMethod::Upload { stream: WEBHOOK_STREAM.into() };
        }
        drop(state);
        self.store_notification(&actor, &ledger, NOTIFICATION_TITLE, payload).await
    }

    pub(super) async fn store_notification(
        &self,
        actor: &Actor,
        ledger: &LedgerId,
        title: &str,
        payload: String,
    ) -> Result<UploadReceipt, UploadError> {
        let upload = NewUpload {
            command_id: ids::command(),
            stream: StreamKey::from(WEBHOOK_STREAM),
            name: "alerts.json".to_owned(),
            title: title.to_owned(),
            media_type: "application/json".to_owned(),
            is_image: false,
            taken_at: String::new(),
            import_as: Some(MomentKind::Alert),
            zone: String::new(),
        };
        let chunks = stream::iter([Ok(payload.into_bytes())]).boxed();
        self.store_upload(actor, ledger, upload, None, chunks).await
    }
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

/// Divides a notification among the group's incident and those of its `moved` alerts.
fn split(
    payload: &Payload<'_>,
    whole: AlertRoute,
    moved: &BTreeMap<&str, &Summary>,
) -> Vec<AlertRoute> {
    let mut staying = Vec::new();
    let mut leaving: BTreeMap<&LedgerId, Vec<u32>> = BTreeMap::new();
    for (position, alert) in payload.list_alerts() {
        let has_outlived = |own: &Summary| {
            own.alerts.is_closed_by_inquest
                || own.ended().is_some_and(|at| alert.find_start(at) > Some(at))
        };
        match moved.get(alert.fingerprint.as_str()).filter(|own| !has_outlived(own)) {
            Some(own) => leaving.entry(&own.ledger).or_default().push(position),
            None => staying.push(position),
        }
    }
    if leaving.is_empty() {
        return vec![whole];
    }
    let rest = (!staying.is_empty()).then(|| AlertRoute { part: payload.keep(&staying), ..whole });
    let parts = leaving.into_iter().map(|(ledger, positions)| AlertRoute {
        episode: moved.values().find(|own| own.ledger == *ledger).and_then(|own| Episode::of(own)),
        part: payload.keep(&positions),
    });
    rest.into_iter().chain(parts).collect()
}
