//! Keeps a redacted notification from coming back when its sender repeats or resolves its alerts.
//!
//! Inquest keeps no form of the redacted text, so it cannot search a later notification for it. It knows
//! the alerts by their fingerprints instead, and stores only their status and times.

use super::Files;
use super::upload::UploadError;
use crate::failed;
use crate::files::ByteStream;
use crate::incidents::links::{find_title, is_moved, list_linked};
use crate::parsing::alert_payload::{Identity, Payload, RecordedAlert, hide_group_key};
use crate::tasks::spawn_blocking;
use evidence::logs::entries::scan_entries;
use evidence::secrets::mask;
use evidence::time::Micros;
use futures::{StreamExt, stream};
use ledger::id::{AnyId, EvidenceId, LedgerId, Slug};
use ledger::model::event::TimelineEntryKind;
use ledger::model::redacted::REDACTED;
use ledger::model::state::{Evidence, State, TimelineEntry};
use ledger::model::webhook::is_notification;
use service_types::error::ApiError;
use std::cell::OnceCell;
use std::collections::BTreeMap;

/// The firings that a redacted notification may have listed, by their fingerprints, oldest first.
#[derive(Default)]
struct RedactedAlerts(BTreeMap<String, Vec<Firing>>);

struct Firing {
    start: Micros,
    alert: RecordedAlert,
}

impl Files {
    /// A notification of `group` without its redacted alerts' content. It goes to `destination`, or else to
    /// a new incident. `None` if it has no such alert. The caller holds the group's lock.
    pub async fn withhold_redacted_alerts(
        &self,
        destination: Option<&Slug>,
        group: &str,
        text: &str,
    ) -> Result<Option<String>, ApiError> {
        let Some(payload) = Payload::parse(text) else { return Ok(None) };
        let alerts: Vec<_> = payload.list_alerts().collect();
        let summaries = self.incidents.list_all_summaries().await?;
        let mut recorded = BTreeMap::new();
        for summary in &summaries {
            let is_destination = destination == Some(&summary.row.slug);
            if !is_destination && !summary.alerts.has_group(group) {
                continue;
            }
            // A sender goes on listing the firings of an earlier incident for a while.
            let own: Vec<_> = (alerts.iter())
                .filter(|(_, alert)| is_destination || summary.alerts.has_firing(alert))
                .collect();
            if own.is_empty() {
                continue;
            }
            let mut redacted = RedactedAlerts::default();
            for linked in list_linked(&summaries, &summary.ledger) {
                redacted.add(&*self.incidents.state(&linked.ledger).await?);
            }
            recorded.extend(redacted.find_among(&own, text, self.clock.now()));
        }
        withhold(&payload, &recorded)
    }

    /// What may be stored of a file of alerts, which a webhook can also send to a stream's upload URL.
    pub(crate) async fn withhold_from_upload(
        &self,
        ledger: &LedgerId,
        mut chunks: ByteStream,
    ) -> Result<ByteStream, UploadError> {
        let mut redacted = RedactedAlerts::default();
        redacted.add(&*self.incidents.state(ledger).await?);
        if redacted.0.is_empty() {
            return Ok(chunks);
        }
        let mut body = Vec::new();
        while let Some(chunk) = chunks.next().await {
            body.extend(chunk.map_err(|_| UploadError::Interrupted)?);
            self.check_upload_size(body.len() as u64)?;
        }
        let now = self.clock.now();
        let reduce = move || -> Result<Vec<u8>, ApiError> {
            let text = std::str::from_utf8(&body).unwrap_or_default();
            let Some(payload) = Payload::parse(text).filter(Payload::has_group) else {
                return Ok(body);
            };
            let alerts: Vec<_> = payload.list_alerts().collect();
            let recorded = redacted.find_among(&alerts.iter().collect::<Vec<_>>(), text, now);
            let reduced = withhold(&payload, &recorded)?;
            Ok(reduced.map_or(body, |reduced| hide_group_key(reduced).into_bytes()))
        };
        let body = spawn_blocking(reduce).await.map_err(failed)??;
        Ok(stream::iter([Ok(body)]).boxed())
    }
}

fn withhold(
    payload: &Payload<'_>,
    recorded: &BTreeMap<u32, RecordedAlert>,
) -> Result<Option<String>, ApiError> {
    (!recorded.is_empty()).then(|| payload.withhold(recorded).map_err(failed)).transpose()
}

impl RedactedAlerts {
    fn add(&mut self, state: &State) {
        if state.redactions.is_empty() {
            return;
        }
        let is_deleted = |record: &&Evidence| {
            record.run().is_none()
                && record.blob().is_some()
                && state.find_blob(record.id).is_none()
        };
        let deleted: Vec<&Evidence> =
            state.evidence.values().map(AsRef::as_ref).filter(is_deleted).collect();
        for entry in state.moments.values() {
            if entry.kind == TimelineEntryKind::Alert
                && deleted.iter().any(|file| may_have_listed(state, file, entry))
            {
                // A person may have corrected the entry since.
                let first = entry.earlier.first().map(|(_, occurred, text)| (occurred, text));
                let (occurred, text) = first.unwrap_or((&entry.occurred, &entry.text));
                let start = state.find_reported_start(entry.id).unwrap_or(occurred.at);
                let alert =
                    RecordedAlert { fingerprint: entry.told.id.clone(), text: text.clone() };
                self.0.entry(entry.told.id.clone()).or_default().push(Firing { start, alert });
            }
        }
    }

    /// What is on record of each redacted alert among `alerts`, by its position.
    fn find_among(
        &self,
        alerts: &[&(u32, Identity)],
        notification: &str,
        now: Micros,
    ) -> BTreeMap<u32, RecordedAlert> {
        let described = OnceCell::new();
        let find = |position: u32, alert: &Identity| {
            let is_simultaneous = |firing: &&Firing| firing.start == alert.reported_start();
            let known = self.0.get(&alert.fingerprint).filter(|_| !alert.fingerprint.is_empty());
            if let Some(firings) = known {
                return firings.iter().find(is_simultaneous).or(firings.last());
            }
            // If the fingerprint is missing or was redacted too, only the start and the text are left.
            self.0.values().flatten().filter(is_simultaneous).find(|firing| {
                let describe = || described.get_or_init(|| describe_alerts(notification, now));
                is_redaction_of(&firing.alert.fingerprint, &alert.fingerprint)
                    && (describe().get(&position))
                        .is_none_or(|text| is_redaction_of(&firing.alert.text, text))
            })
        };
        (alerts.iter())
            .filter_map(|(position, alert)| {
                Some((*position, find(*position, alert)?.alert.clone()))
            })
            .collect()
    }
}

/// An entry cites only the notifications that changed it. Any later one may have repeated its alert
/// with other annotations, and cannot be read any more.
fn may_have_listed(state: &State, file: &Evidence, entry: &TimelineEntry) -> bool {
    let is_later = |cited: EvidenceId| {
        let is_from_same_sender = is_notification(state, file.id)
            || find_title(state, file.id) == find_title(state, cited);
        file.id > cited
            && is_from_same_sender
            && !is_moved(state, file.id)
            && state.evidence.get(&cited).is_some_and(|record| record.stream == file.stream)
    };
    entry
        .cites
        .iter()
        .any(|cite| matches!(cite.id, AnyId::EvidenceId(id) if id == file.id || is_later(id)))
}

/// The text that each alert would have on the timeline, by its position.
fn describe_alerts(notification: &str, now: Micros) -> BTreeMap<u32, String> {
    let mut texts = BTreeMap::new();
    // An alert that cannot be read has no text to compare.
    let _ = scan_entries(notification, now, |entry| {
        texts.insert(entry.index, mask(&entry.text).into_owned());
    });
    texts
}

/// Whether `redacted` is `whole` with any parts of it replaced by the mark. An import adds backticks.
fn is_redaction_of(redacted: &str, whole: &str) -> bool {
    let [redacted, whole] = [redacted, whole].map(|text| text.replace('`', ""));
    let (redacted, whole) = (redacted.trim(), whole.trim());
    let Some((first, rest)) = redacted.split_once(REDACTED) else { return redacted == whole };
    let (between, last) = rest.rsplit_once(REDACTED).unwrap_or(("", rest));
    let middle = whole.strip_prefix(first).and_then(|rest| rest.strip_suffix(last));
    let mut pieces = between.split(REDACTED);
    middle.is_some_and(|middle| {
        pieces.try_fold(middle, |rest, piece| Some(rest.split_once(piece)?.1)).is_some()
    })
}
