//! Follows a redaction to the incidents that a merge or a move has linked to its own.
//!
//! Only notifications are copied between incidents. So a text is redacted in another incident if the
//! alerts of both have it, and a whole notification takes its originals and copies along.

use super::{Plans, Redactor, Target, list_blobs, summarize};
use core_services::incidents::links::{is_moved, list_linked};
use core_services::incidents::listing::Summary;
use core_services::parsing::alert_payload::Payload;
use core_services::parsing::parse_evidence;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::event::TimelineEntryKind;
use ledger::model::state::State;
use ledger::model::webhook::is_notification;
use ledger_format::redaction::Secret;
use service_types::error::ApiError;
use service_types::records::{LinkedRedaction, LinkedRedactions, RedactForm, RedactionScope};
use services::caller::Session;
use std::collections::{BTreeMap, BTreeSet};
use store::coordination::Lease;

impl Redactor {
    /// What the form removes from each incident, including the one in which it was sent.
    pub(super) async fn find_targets(
        &self,
        ledger: &LedgerId,
        form: &RedactForm,
    ) -> Result<BTreeMap<LedgerId, Target>, ApiError> {
        let (text, evidence) = (form.text.clone(), form.evidence.into_iter().collect());
        let mut own = Target { text, evidence, is_linked: false };
        let mut targets = BTreeMap::new();
        let state = self.incidents.state(ledger).await?;
        if !state.list_alert_groups().is_empty() {
            let summaries = self.incidents.list_all_summaries().await?;
            let named = form.evidence.filter(|id| is_notification(&state, *id));
            let notification = match named {
                Some(id) => self.read_notification(ledger, &state, id).await?,
                None => None,
            };
            let has_text = self.alerts_contain(ledger, &state, &form.text).await?;
            for Summary { ledger: other, .. } in list_linked(&summaries, ledger) {
                let other_state = self.incidents.state(other).await?;
                let mut copies = match &notification {
                    Some(notification) => {
                        self.find_copies(other, &other_state, notification).await?
                    }
                    None => BTreeSet::new(),
                };
                if other == ledger {
                    // An alert that has left an incident can come back to it.
                    let is_copy = named.is_some_and(|id| is_moved(&state, id));
                    copies.retain(|id| is_copy || is_moved(&state, *id));
                    own.evidence.extend(copies);
                    continue;
                }
                let mut target = Target { text: String::new(), evidence: copies, is_linked: true };
                if has_text && self.alerts_contain(other, &other_state, &form.text).await? {
                    target.text.clone_from(&form.text);
                }
                if !target.text.is_empty() || !target.evidence.is_empty() {
                    targets.insert(other.clone(), target);
                }
            }
        }
        targets.insert(ledger.clone(), own);
        Ok(targets)
    }

    /// While these are held, no notification is delivered or copied to the linked incidents.
    pub(super) async fn stop_linked_notifications(
        &self,
        ledger: &LedgerId,
    ) -> Result<Vec<Lease>, ApiError> {
        if self.incidents.state(ledger).await?.list_alert_groups().is_empty() {
            return Ok(Vec::new());
        }
        let groups = async {
            let summaries = self.incidents.list_all_summaries().await?;
            Ok(list_groups(&list_linked(&summaries, ledger)))
        };
        self.alerts.stop_notifications(groups).await
    }

    pub(super) async fn describe_linked(
        &self,
        session: &Session,
        plans: &Plans,
        text: &str,
    ) -> Result<LinkedRedactions, ApiError> {
        let mut linked = LinkedRedactions::default();
        for (ledger, plan) in plans {
            let slug = self.incidents.find_slug(ledger).await?;
            let state = match self.access.authorize_incident(session, &slug).await {
                Ok((_, state)) => state,
                Err(ApiError::Missing) => {
                    linked.hidden += 1;
                    continue;
                }
                Err(error) => return Err(error),
            };
            let title = &state.incident.as_ref().ok_or(ApiError::Missing)?.title;
            let redacted = Secret::new(text, Vec::new()).replace(title);
            let RedactionScope { events, evidence, .. } = summarize(plan);
            linked.incidents.push(LinkedRedaction {
                slug: redacted.is_none().then_some(slug),
                title: redacted.unwrap_or_else(|| title.clone()),
                events,
                evidence,
            });
        }
        Ok(linked)
    }

    /// Whether a notification contains the text, or something that outlasts a redacted one.
    async fn alerts_contain(
        &self,
        ledger: &LedgerId,
        state: &State,
        text: &str,
    ) -> Result<bool, ApiError> {
        if text.is_empty() {
            return Ok(false);
        }
        let secret = Secret::new(text, Vec::new());
        if list_alert_texts(state).iter().any(|copy| secret.occurs_in(copy)) {
            return Ok(true);
        }
        for (id, blob) in list_blobs(state).collect::<Vec<_>>() {
            if is_notification(state, id) && self.blob_contains(ledger, blob, text).await? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The notifications that are a part of this one, or of which it is a part.
    async fn find_copies(
        &self,
        ledger: &LedgerId,
        state: &State,
        notification: &str,
    ) -> Result<BTreeSet<EvidenceId>, ApiError> {
        let mut copies = BTreeSet::new();
        let Some(known) = Payload::parse(notification) else { return Ok(copies) };
        for &id in state.evidence.keys() {
            if is_notification(state, id)
                && let Some(text) = self.read_notification(ledger, state, id).await?
                && let Some(other) = Payload::parse(&text)
                && (other.is_part_of(&known) || known.is_part_of(&other))
            {
                copies.insert(id);
            }
        }
        Ok(copies)
    }

    /// `None` if it is redacted or damaged. A damaged file must not keep anyone from redacting it.
    async fn read_notification(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: EvidenceId,
    ) -> Result<Option<String>, ApiError> {
        let read = |_: &_, bytes: &[u8]| String::from_utf8(bytes.to_vec()).ok();
        match parse_evidence(self.bodies.as_ref(), ledger, state, id, read).await {
            Err(error) if error == ApiError::unavailable() => Err(error),
            text => Ok(text.ok()),
        }
    }
}

fn list_groups(incidents: &[&Summary]) -> Vec<String> {
    let groups: BTreeSet<_> = incidents.iter().flat_map(|one| &one.alerts.groups).collect();
    groups.into_iter().cloned().collect()
}

/// What an incident has copied from its notifications.
fn list_alert_texts(state: &State) -> Vec<String> {
    let mut texts = Vec::new();
    if let Some(incident) = &state.incident {
        texts.extend([incident.title.clone(), incident.description.clone()]);
        texts.extend(incident.labels.values().cloned());
    }
    if let Some(alert) = state.alert() {
        texts.extend(alert.labels.into_iter().flatten().map(|(_, value)| value));
        texts.extend([alert.name, alert.runbook]);
    }
    let alerts = state.moments.values().filter(|entry| entry.kind == TimelineEntryKind::Alert);
    texts.extend(alerts.map(|entry| entry.text.clone()));
    texts
}
