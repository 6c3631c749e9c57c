//! The stored form of the events about alerts.

use super::stored_forms;
use crate::attribute::{Name, Stored};
use evidence::time::Micros;
use ledger::id::{AnyId, TimelineEntryId};
use ledger::model::event::Event;
use ledger::model::redacted::{REDACTED, has_redaction_mark};
use ledger::rules::alert::{DelegationEnds, FirstLookStatus};
use ledger::rules::episodes::SetAside;
use ledger::rules::scope::Scope;
use ledger::subjects::alert::AlertEvent;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

#[derive(Serialize, Deserialize)]
struct RememberedScope {
    scope: Option<Box<Scope>>,
}

stored_forms! {
    AlertEvent
    kinds {}
    attributes {
        AlertEvent::Recorded { alert } => {
            Stored::from_optional_json(Name::Alert, alert.as_ref()).into()
        }
        AlertEvent::FirstLookChanged { status } => {
            Stored::from_json(Name::FirstPass, status).into()
        }
        AlertEvent::LeadsRecorded { leads } => {
            Stored::from_optional_json(Name::FirstPassLeads, leads.as_ref()).into()
        }
        AlertEvent::LeadDismissed { key } => Stored::from_text(Name::DismissedLead, key).into(),
        AlertEvent::LeadRestored { key } => Stored::from_text(Name::RestoredLead, key).into(),
        AlertEvent::Transferred { transfers } => {
            Stored::from_json(Name::Transfers, transfers).into()
        }
        AlertEvent::GapsChanged { gaps } => Stored::from_json(Name::AlertGaps, gaps).into(),
        AlertEvent::LookedBack { lookback } => {
            Stored::from_optional_json(Name::Lookback, lookback.as_ref()).into()
        }
        AlertEvent::LevelSet { level } => {
            Stored::from_optional_json(Name::Level, level.as_ref()).into()
        }
        AlertEvent::ScopeSet { scope } => {
            Stored::from_optional_json(Name::Scope, scope.as_ref()).into()
        }
        AlertEvent::ScopeRemembered { scope } => {
            Stored::from_json(Name::RememberedScope, &RememberedScope { scope: scope.clone() })
                .into()
        }
        AlertEvent::DelegationsEnded { ends: Some(ends) } => {
            Stored::from_optional_json(Name::DelegationEnds, (!ends.is_empty()).then_some(ends))
                .into()
        }
        AlertEvent::DelegationsEnded { ends: None } => {
            Stored::from_text(Name::DelegationEnds, REDACTED).into()
        }
        AlertEvent::StartReported { entry, start } => {
            Stored::from_optional_text(Name::ReportedStart, start.map(|start| start.0))
                .on(*entry)
                .into()
        }
        AlertEvent::EndExplained { entry, reason } => {
            Stored::from_text(Name::EndReason, reason).on(*entry).into()
        }
        AlertEvent::RuleRecorded { entry, rule } => {
            Stored::from_optional_json(Name::AlertRule, rule.as_ref()).on(*entry).into()
        }
        AlertEvent::HistoryRecorded { entry, history } => {
            Stored::from_optional_json(Name::Episodes, history.as_ref()).on(*entry).into()
        }
        AlertEvent::HistoryChanged { entry, change } => {
            Stored::from_optional_json(Name::EpisodeChange, change.as_ref()).on(*entry).into()
        }
        AlertEvent::SetAside { entry, choice } => {
            let choice = choice.as_ref().map(SetAside::to_value);
            Stored::from_optional_text(Name::SetAside, choice).on(*entry).into()
        }
    }
}

pub(super) fn decode(stored: &Stored) -> Option<Event> {
    let event = match stored.item {
        None => decode_of_incident(stored),
        Some(AnyId::MomentId(entry)) => decode_of_entry(stored, entry),
        Some(_) => None,
    };
    event.map(Event::from)
}

fn decode_of_incident(stored: &Stored) -> Option<AlertEvent> {
    Some(match stored.name {
        Name::Alert => AlertEvent::Recorded { alert: stored.json() },
        Name::FirstPass => AlertEvent::FirstLookChanged {
            status: stored.json().unwrap_or(FirstLookStatus::Unreadable),
        },
        Name::FirstPassLeads => {
            if has_redacted_name(&stored.value) {
                stored.report_damage();
            }
            AlertEvent::LeadsRecorded { leads: stored.json() }
        }
        Name::DismissedLead => AlertEvent::LeadDismissed { key: stored.text() },
        Name::RestoredLead => AlertEvent::LeadRestored { key: stored.text() },
        Name::Transfers => AlertEvent::Transferred { transfers: stored.json().unwrap_or_default() },
        Name::AlertGaps => AlertEvent::GapsChanged { gaps: stored.json().unwrap_or_default() },
        Name::Lookback => AlertEvent::LookedBack { lookback: stored.json() },
        Name::Level => AlertEvent::LevelSet { level: stored.json() },
        Name::Scope => AlertEvent::ScopeSet { scope: stored.json() },
        Name::RememberedScope => AlertEvent::ScopeRemembered { scope: read_remembered(stored) },
        Name::DelegationEnds => AlertEvent::DelegationsEnded { ends: read_delegation_ends(stored) },
        _ => return None,
    })
}

fn decode_of_entry(stored: &Stored, entry: TimelineEntryId) -> Option<AlertEvent> {
    Some(match stored.name {
        Name::ReportedStart => {
            AlertEvent::StartReported { entry, start: stored.parse().map(Micros) }
        }
        Name::EndReason => AlertEvent::EndExplained { entry, reason: stored.text() },
        Name::AlertRule => AlertEvent::RuleRecorded { entry, rule: stored.json() },
        Name::Episodes => AlertEvent::HistoryRecorded { entry, history: stored.json() },
        Name::EpisodeChange => AlertEvent::HistoryChanged { entry, change: stored.json() },
        Name::SetAside => {
            AlertEvent::SetAside { entry, choice: stored.require(SetAside::parse(&stored.text())) }
        }
        _ => return None,
    })
}

/// The leads are opaque here, so any name in them may be that of a field. Only the keys of two maps
/// are known to be names of sources and labels.
fn has_redacted_name(value: &Value) -> bool {
    match value {
        Value::Array(items) => items.iter().any(has_redacted_name),
        Value::Object(fields) => (fields.iter())
            .filter(|(name, _)| !matches!(name.as_str(), "gaps" | "cluster"))
            .any(|(name, field)| has_redaction_mark(name) || has_redacted_name(field)),
        _ => false,
    }
}

/// A scope that has lost a field to a redaction would select too much, so it counts as forgotten.
fn read_remembered(stored: &Stored) -> Option<Box<Scope>> {
    let scope = stored.json::<RememberedScope>()?.scope?;
    let has_lost_field =
        has_redaction_mark(&stored.text()) && !has_redaction_mark(&json!(scope).to_string());
    stored.require((!has_lost_field).then_some(scope))
}

/// A redacted name matches no source, whose delegation would then go on.
fn read_delegation_ends(stored: &Stored) -> Option<DelegationEnds> {
    if stored.is_cleared() {
        return Some(DelegationEnds::new());
    }
    stored.require(stored.json().filter(|_| !has_redaction_mark(&stored.text())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_damaged_value_has_an_event_and_is_reported() {
        let entry = TimelineEntryId(1);
        for (stored, expected) in [
            (
                Stored::from_text(Name::FirstPass, "paused"),
                AlertEvent::FirstLookChanged { status: FirstLookStatus::Unreadable },
            ),
            (
                Stored::from_text(Name::EpisodeChange, REDACTED).on(entry),
                AlertEvent::HistoryChanged { entry, change: None },
            ),
            (
                Stored::from_json(Name::DelegationEnds, &json!({ REDACTED: Micros(1) })),
                AlertEvent::DelegationsEnded { ends: None },
            ),
            (
                Stored::from_json(Name::RememberedScope, &json!({ "scope": { REDACTED: [] } })),
                AlertEvent::ScopeRemembered { scope: None },
            ),
        ] {
            assert_eq!(decode(&stored), Some(expected.into()));
            assert!(stored.is_damaged(), "{stored:?}");
        }
    }

    #[test]
    fn leads_are_damaged_by_a_redacted_name_but_not_by_a_redacted_text() {
        for (view, is_damaged) in [(json!({ REDACTED: "" }), true), (json!([REDACTED]), false)] {
            let stored = Stored::from_json(Name::FirstPassLeads, &json!({ "view": view }));
            assert!(decode(&stored).is_some());
            assert_eq!(stored.is_damaged(), is_damaged);
        }
    }
}
