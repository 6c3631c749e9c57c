//! Reads the alerts of a notification. It can take some of them out, and leaves the rest of it as it came.

use evidence::time::{Micros, parse_timestamp};
use ledger::model::redacted::REDACTED;
use ledger::rules::alert::UNKNOWN_START;
use serde::{Deserialize, Deserializer};
use serde_json::json;
use serde_json::value::{RawValue, to_raw_value};
use std::collections::{BTreeMap, BTreeSet};

/// The members of a notification that quote none of its alerts.
const NEUTRAL_MEMBERS: [&str; 3] = ["status", "truncatedAlerts", "version"];

/// Its members stay unparsed, because parsed JSON can take a hundred times its size.
pub struct Payload<'a> {
    members: BTreeMap<String, &'a RawValue>,
    alerts: Vec<&'a RawValue>,
}

/// What decides where an alert goes, and how its own incident begins.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Identity {
    #[serde(deserialize_with = "read_text")]
    pub fingerprint: String,
    /// Unparsed, because routing does not need them and they can fill a whole request.
    labels: Option<Box<RawValue>>,
    annotations: Option<Box<RawValue>>,
    status: String,
    starts_at: String,
    #[serde(deserialize_with = "read_text")]
    ends_at: String,
    /// The text of its timeline entry, if Inquest has [withheld](Payload::withhold) the rest.
    #[serde(deserialize_with = "read_text")]
    pub redacted_entry: String,
}

/// What the timeline has of an alert whose notification was redacted.
#[derive(Clone)]
pub(crate) struct RecordedAlert {
    pub fingerprint: String,
    pub text: String,
}

/// Reads any other value as an empty text, so that an odd optional field does not cost the alert.
fn read_text<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    let value = <&RawValue>::deserialize(deserializer)?;
    Ok(serde_json::from_str(value.get()).unwrap_or_default())
}

impl Identity {
    pub fn parse_labels(&self) -> BTreeMap<String, String> {
        let labels = self.labels.as_ref();
        labels.and_then(|labels| serde_json::from_str(labels.get()).ok()).unwrap_or_default()
    }

    /// Why Grafana resolved the alert, if that was not for its condition.
    pub(crate) fn find_end_reason(&self) -> Option<String> {
        #[derive(Deserialize)]
        struct Annotations {
            grafana_state_reason: String,
        }
        let annotations = self.annotations.as_ref().filter(|_| self.is_resolved())?;
        let reason =
            serde_json::from_str::<Annotations>(annotations.get()).ok()?.grafana_state_reason;
        (!reason.is_empty()).then_some(reason)
    }

    pub fn is_firing(&self) -> bool {
        self.status == "firing"
    }

    pub fn is_resolved(&self) -> bool {
        self.status == "resolved"
    }

    pub fn find_start(&self) -> Option<Micros> {
        parse_time(&self.starts_at)
    }

    /// The start by which this firing is recognized.
    pub(crate) fn reported_start(&self) -> Micros {
        self.find_start().unwrap_or(UNKNOWN_START)
    }

    pub fn find_end(&self) -> Option<Micros> {
        parse_time(&self.ends_at)
    }

    /// The alert with only what says whether and when it fired.
    fn reduce(&self, recorded: &RecordedAlert) -> serde_json::Value {
        json!({
            "status": self.status,
            "labels": {},
            "annotations": self.find_end_reason().map(|reason| json!({ "grafana_state_reason": reason })),
            "startsAt": self.starts_at,
            "endsAt": self.ends_at,
            "fingerprint": recorded.fingerprint,
            "redactedEntry": recorded.text,
        })
    }
}

fn parse_time(text: &str) -> Option<Micros> {
    // Alertmanager writes an unset time as the year 1.
    parse_timestamp(text, Micros(0)).ok().filter(|at| at.0 > 0)
}

impl<'a> Payload<'a> {
    pub fn parse(text: &'a str) -> Option<Self> {
        let members: BTreeMap<String, &'a RawValue> = serde_json::from_str(text).ok()?;
        let list: &'a RawValue = members.get("alerts")?;
        Some(Self { alerts: serde_json::from_str(list.get()).ok()?, members })
    }

    /// Whether a webhook sent it. Other lists of alerts belong to no group.
    pub fn has_group(&self) -> bool {
        self.members.contains_key("groupKey")
    }

    /// Whether the group has alerts that are not listed. Alertmanager computes the group's status after
    /// truncating, so `resolved` does not speak for those.
    pub fn omits_alerts(&self) -> bool {
        let member = |name: &str| self.members.get(name).map_or("", |value| value.get());
        let is_truncated = member("truncatedAlerts").parse::<u64>().is_ok_and(|count| count > 0);
        is_truncated
            || member("status") == r#""firing""#
                && !self.list_alerts().any(|(_, alert)| alert.is_firing())
    }

    /// The JSON of the alert at a position, which starts at 1.
    pub fn find_text(&self, position: u32) -> Option<&str> {
        Some(self.alerts.get(usize::try_from(position).ok()?.checked_sub(1)?)?.get())
    }

    /// Each alert with its position, which starts at 1.
    pub fn list_alerts(&self) -> impl Iterator<Item = (u32, Identity)> {
        let read = |alert: &&RawValue| serde_json::from_str(alert.get()).unwrap_or_default();
        (1..).zip(self.alerts.iter().map(read))
    }

    /// The notification with only the alerts at these sorted positions.
    pub fn keep(&self, positions: &[u32]) -> Option<String> {
        let numbered = (1u32..).zip(&self.alerts);
        let kept = numbered.filter(|(position, _)| positions.binary_search(position).is_ok());
        let alerts = to_raw_value(&kept.map(|(_, alert)| alert).collect::<Vec<_>>()).ok()?;
        let mut members = self.members.clone();
        members.insert("alerts".to_owned(), &alerts);
        serde_json::to_string(&members).ok()
    }

    /// Whether [`Self::keep`] can make this of `whole`.
    pub fn is_part_of(&self, whole: &Payload<'_>) -> bool {
        let alerts: BTreeSet<&str> = whole.alerts.iter().map(|alert| alert.get()).collect();
        self.alerts.iter().all(|alert| alerts.contains(alert.get()))
            && self.members.iter().all(|(name, own)| {
                name == "alerts"
                    || whole.members.get(name).is_some_and(|other| other.get() == own.get())
            })
    }

    /// The notification without the labels and annotations of some alerts, which the members of the group
    /// repeat. `withheld` has those alerts by their positions.
    pub(crate) fn withhold(
        &self,
        withheld: &BTreeMap<u32, RecordedAlert>,
    ) -> serde_json::Result<String> {
        let write = |((position, alert), whole): ((u32, Identity), &&RawValue)| match withheld
            .get(&position)
        {
            Some(recorded) => to_raw_value(&alert.reduce(recorded)),
            None => to_raw_value(whole),
        };
        let alerts: serde_json::Result<Vec<_>> =
            self.list_alerts().zip(&self.alerts).map(write).collect();
        let alerts = to_raw_value(&alerts?)?;
        let mut members = self.members.clone();
        members.retain(|name, _| name == "groupKey" || NEUTRAL_MEMBERS.contains(&name.as_str()));
        members.insert("alerts".to_owned(), &alerts);
        serde_json::to_string(&members)
    }
}

/// The key of a group quotes the labels of its alerts. Routing needs it, but it must not be stored with an
/// alert that is [withheld](Payload::withhold).
pub fn hide_group_key(notification: String) -> String {
    let hide = |payload: Payload<'_>| {
        payload.list_alerts().find(|(_, alert)| !alert.redacted_entry.is_empty())?;
        let mark = to_raw_value(REDACTED).ok()?;
        let mut members: BTreeMap<String, &RawValue> = payload.members;
        members.insert("groupKey".to_owned(), &mark);
        serde_json::to_string(&members).ok()
    };
    let hidden = Payload::parse(&notification).and_then(hide);
    hidden.unwrap_or(notification)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_other_members_and_the_kept_alerts_stay_as_they_came() {
        let text =
            r#"{"alerts":[{"fingerprint":"a"},{"value":1.50,"fingerprint":"b"}],"version":"4"}"#;
        let payload = Payload::parse(text).unwrap();
        let fingerprints: Vec<_> =
            payload.list_alerts().map(|(_, alert)| alert.fingerprint).collect();
        assert_eq!(fingerprints, ["a", "b"]);
        assert_eq!(
            payload.keep(&[2]).unwrap(),
            r#"{"alerts":[{"value":1.50,"fingerprint":"b"}],"version":"4"}"#
        );
    }
}
