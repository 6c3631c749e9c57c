//! Makes a timeline entry of every alert in an Alertmanager notification.
//!
//! Other imports refuse a time in the future and skip what they cannot read, and a person then corrects
//! the input. Nobody reads the answer to a webhook. So an alert's `status` alone says whether it fires,
//! and the arrival of the notification replaces a time that is missing or later.

use super::spans::update_span;
use super::{EntrySource, Found, collect_entries};
use crate::parsing::alert_payload::{Identity, Payload};
use evidence::display::shorten;
use evidence::logs::entries::{Entries, EntriesError, Entry};
use evidence::secrets::mask;
use evidence::time::Micros;
use ledger::id::AnyId;
use ledger::model::event::{Event, Occurred, Precision, TimelineEvent};
use ledger::model::state::{State, TimelineEntry};
use ledger::rules::alert::{UNKNOWN_START, record_reported_start};
use ledger::rules::episodes::record_end_reason;
use std::collections::BTreeMap;

/// As many as other imported entries have. The evidence keeps the rest.
const MAX_TEXT_CHARS: usize = 1_000;
/// A reason is one or two words.
const MAX_REASON_CHARS: usize = 40;

pub(super) struct Notification {
    arrived: Micros,
    /// The start that the sender gave, by the alert's position.
    starts: BTreeMap<u32, Micros>,
    /// The reason that the sender gave for an alert's end, by its position.
    end_reasons: BTreeMap<u32, String>,
}

/// Like [`collect_entries`], but reads a notification as such.
pub(super) fn collect_alerts(source: EntrySource<'_>) -> Option<Result<Found, EntriesError>> {
    let EntrySource::Body(record, bytes) = source else { return collect_entries(source) };
    let general = collect_entries(source);
    let payload = std::str::from_utf8(bytes).ok().and_then(Payload::parse);
    let has_status = |alert: Identity| alert.is_firing() || alert.is_resolved();
    let Some(payload) = payload.filter(|payload| {
        payload.has_group() && payload.list_alerts().all(|(_, alert)| has_status(alert))
    }) else {
        return general;
    };
    let (mut described, mut warnings) = (BTreeMap::new(), Vec::new());
    if let Some(Ok(found)) = general {
        described.extend(found.entries.entries.into_iter().map(|entry| (entry.index, entry)));
        warnings = found.overview.warnings;
    }
    let entries: Vec<Entry> = (payload.list_alerts())
        .map(|(position, alert)| build_entry(position, alert, described.remove(&position)))
        .collect();
    let starts = entries.iter().map(|entry| (entry.index, entry.at)).collect();
    let entries = Entries { form: "notification", entries, left_out: 0 };
    let mut overview = entries.summarize();
    overview.warnings = warnings;
    let end_reasons = payload.list_alerts().filter_map(|(position, alert)| {
        Some((position, shorten(&mask(&alert.find_end_reason()?), MAX_REASON_CHARS)))
    });
    let end_reasons = end_reasons.collect();
    let notification = Some(Notification { arrived: record.recorded.at, starts, end_reasons });
    Some(Ok(Found { entries, overview, notification }))
}

/// An entry with the sender's times. `described` is what the general reader made of the alert.
fn build_entry(position: u32, alert: Identity, described: Option<Entry>) -> Entry {
    let mut described =
        described.unwrap_or_else(|| Entry { text: describe(&alert), ..Entry::default() });
    if !alert.redacted_entry.is_empty() {
        // The marks of a redaction can make a text longer.
        described.text = shorten(&alert.redacted_entry, 2 * MAX_TEXT_CHARS);
    }
    Entry {
        index: position,
        at: alert.reported_start(),
        until: alert.find_end(),
        open: alert.is_firing(),
        local: false,
        text: mask(&described.text).into_owned(),
        id: alert.fingerprint,
        ..described
    }
}

fn describe(alert: &Identity) -> String {
    let labels = alert.parse_labels();
    let name = labels.get("alertname").map_or("without a name", String::as_str);
    let others = labels.iter().filter(|(label, _)| *label != "alertname");
    let subject =
        others.map(|(label, value)| format!("{label} {value}")).collect::<Vec<_>>().join(", ");
    let text = if subject.is_empty() {
        format!("Alert {name}")
    } else {
        format!("Alert {name} ({subject})")
    };
    shorten(&mask(&text), MAX_TEXT_CHARS)
}

impl Notification {
    /// The span of an alert that is new to the timeline.
    pub fn place(&self, entry: &Entry) -> Occurred {
        let reported_end = entry.until.filter(|end| !entry.open && *end >= entry.at);
        let end = reported_end.map_or(self.arrived, |end| end.min(self.arrived));
        Occurred {
            at: if entry.at == UNKNOWN_START { end } else { entry.at.min(end) },
            until: (!entry.open).then_some(end),
            open: entry.open,
            precision: Precision::Second,
        }
    }

    /// The new span of an alert that is on the timeline, if it has changed.
    pub fn update(&self, state: &State, known: &TimelineEntry, entry: &Entry) -> Option<Occurred> {
        // Each repetition arrives later, and would move that end again.
        if !entry.open && ends_at_arrival(state, known) {
            return None;
        }
        let at = known.occurred.at;
        let span = update_span(known, Occurred { at, ..self.place(entry) })?;
        // An entry without an end would be an instant, and not a resolved alert.
        Some(Occurred { until: (!span.open).then_some(span.until.unwrap_or(at)), ..span })
    }

    /// Adds the sender's start to each new entry among `events` that begins at another time.
    pub(crate) fn keep_reported_starts(&self, events: &mut Vec<Event>) {
        let keep = |event: &Event| {
            let Event::Timeline(TimelineEvent::Added { moment: entry, occurred, cites, .. }) =
                event
            else {
                return None;
            };
            let reported = *self.starts.get(&cites.first()?.line?)?;
            (reported != occurred.at).then(|| record_reported_start(*entry, reported))
        };
        let kept: Vec<Event> = events.iter().filter_map(keep).collect();
        events.extend(kept);
    }

    /// Adds the sender's reason to each entry that `events` end.
    pub(crate) fn keep_end_reasons(&self, events: &mut Vec<Event>) {
        let keep = |event: &Event| {
            let (Event::Timeline(TimelineEvent::Added { moment: entry, cites, .. })
            | Event::Timeline(TimelineEvent::Corrected { moment: entry, cites, .. })) = event
            else {
                return None;
            };
            Some(record_end_reason(*entry, self.end_reasons.get(&cites.last()?.line?)?.clone()))
        };
        let kept: Vec<Event> = events.iter().filter_map(keep).collect();
        events.extend(kept);
    }
}

fn ends_at_arrival(state: &State, entry: &TimelineEntry) -> bool {
    entry.cites.iter().any(|cite| {
        let AnyId::EvidenceId(id) = cite.id else { return false };
        state
            .evidence
            .get(&id)
            .is_some_and(|record| Some(record.recorded.at) == entry.occurred.until)
    })
}
