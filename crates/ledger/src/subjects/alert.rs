//! Alerts, their episodes and the first look.

use crate::id::TimelineEntryId;
use crate::model::state::{Stamp, State, is_default};
use crate::model::synopsis::Synopsis;
use crate::model::transfers::Transfers;
use crate::model::wording::{Row, Wording, format_code, item_row, row};
use crate::replay::apply::{Touched, not_found};
use crate::rules::alert::{Alert, DelegationEnds, FirstLookStatus, Gaps, RecordedLeads};
use crate::rules::episodes::{AlertRule, ChartLevel, History, HistoryChange, Lookback, SetAside};
use crate::rules::scope::{Origin, Scope};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

pub mod commands;
pub mod transfers;

const DISMISSED_LEAD: &str = "dismissed lead";
const RESTORED_LEAD: &str = "restored lead";
const SET_ASIDE: &str = "choice of unrelated episodes";
const EPISODES: &str = "list of episodes";

/// A value of `None` clears the fact, unless the variant says otherwise.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum AlertEvent {
    Recorded {
        alert: Option<Box<Alert>>,
    },
    FirstLookChanged {
        status: FirstLookStatus,
    },
    LeadsRecorded {
        leads: Option<RecordedLeads>,
    },
    LeadDismissed {
        key: String,
    },
    LeadRestored {
        key: String,
    },
    Transferred {
        transfers: Transfers,
    },
    GapsChanged {
        gaps: Gaps,
    },
    LookedBack {
        lookback: Option<Box<Lookback>>,
    },
    LevelSet {
        level: Option<Box<ChartLevel>>,
    },
    ScopeSet {
        scope: Option<Box<Scope>>,
    },
    /// Chooses the scope for later alerts of the incident's rule. `None` forgets an earlier choice.
    ScopeRemembered {
        scope: Option<Box<Scope>>,
    },
    /// `ends` is `None` if a redaction has damaged them.
    DelegationsEnded {
        ends: Option<DelegationEnds>,
    },
    StartReported {
        entry: TimelineEntryId,
        start: Option<Micros>,
    },
    EndExplained {
        entry: TimelineEntryId,
        reason: String,
    },
    RuleRecorded {
        entry: TimelineEntryId,
        rule: Option<Box<AlertRule>>,
    },
    HistoryRecorded {
        entry: TimelineEntryId,
        history: Option<Box<History>>,
    },
    /// `change` is `None` if a redaction has damaged it. The next reading then records it again.
    HistoryChanged {
        entry: TimelineEntryId,
        change: Option<Box<HistoryChange>>,
    },
    /// `choice` is `None` if a redaction has damaged it.
    SetAside {
        entry: TimelineEntryId,
        choice: Option<SetAside>,
    },
}

/// What is known about the alerts.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Alerts {
    /// The alert that the incident began with.
    #[serde(skip_serializing_if = "is_default")]
    pub alert: Option<Arc<Stamped<Alert>>>,
    #[serde(skip_serializing_if = "is_default")]
    pub first_look: Option<Arc<Stamped<FirstLookStatus>>>,
    #[serde(skip_serializing_if = "is_default")]
    pub leads: Option<Arc<RecordedLeads>>,
    #[serde(skip_serializing_if = "is_default")]
    pub dismissed_leads: Vec<String>,
    #[serde(skip_serializing_if = "is_default")]
    pub transfers: Option<Arc<Stamped<Transfers>>>,
    #[serde(skip_serializing_if = "is_default")]
    pub gaps: Option<Arc<Stamped<Gaps>>>,
    #[serde(skip_serializing_if = "is_default")]
    pub lookback: Option<Arc<Stamped<Lookback>>>,
    #[serde(skip_serializing_if = "is_default")]
    pub level: Option<Arc<Stamped<ChartLevel>>>,
    #[serde(skip_serializing_if = "is_default")]
    pub scope: Option<Arc<Stamped<Scope>>>,
    #[serde(skip_serializing_if = "is_default")]
    pub remembered_scope: Option<Arc<Stamped<Option<Scope>>>>,
    #[serde(skip_serializing_if = "is_default")]
    pub delegation_ends: DelegationEnds,
    /// Whether a redaction has damaged the latest record of those ends.
    #[serde(skip_serializing_if = "is_default")]
    pub are_delegation_ends_lost: bool,
    #[serde(skip_serializing_if = "is_default")]
    pub entries: BTreeMap<TimelineEntryId, Arc<EntryAlert>>,
}

/// What is known about the alert of a timeline entry. The first entry of a rule also has the rule's records.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct EntryAlert {
    /// The start that the sender gave, if the entry could not have it.
    #[serde(skip_serializing_if = "is_default")]
    pub reported_start: Option<Micros>,
    /// Why the sender resolved the alert, if that was not for its condition.
    #[serde(skip_serializing_if = "is_default")]
    pub end_reason: Option<String>,
    #[serde(skip_serializing_if = "is_default")]
    pub rule: Option<AlertRule>,
    #[serde(skip_serializing_if = "is_default")]
    pub history: Option<History>,
    #[serde(skip_serializing_if = "is_default")]
    pub set_aside: Option<SetAside>,
}

/// A value with the stamp of the event that set it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stamped<T> {
    pub stamp: Stamp,
    pub value: T,
}

impl AlertEvent {
    pub(crate) fn synopsis(&self) -> Synopsis<'_> {
        let set = |label, is_set| Synopsis::default().setting(label, is_set);
        let set_on =
            |entry: &TimelineEntryId, label, is_set| Synopsis::of(*entry).setting(label, is_set);
        match self {
            Self::Recorded { alert } => set("alert", alert.is_some()).unattended().automatic(),
            Self::FirstLookChanged { .. } => set("status of the first look", true).unattended(),
            Self::LeadsRecorded { leads } => {
                set("leads of the first look", leads.is_some()).unattended()
            }
            Self::LeadDismissed { key } => {
                set(DISMISSED_LEAD, !key.is_empty()).keyed(format!("lead {key}"))
            }
            Self::LeadRestored { key } => set(RESTORED_LEAD, false).keyed(format!("lead {key}")),
            Self::Transferred { .. } => set("list of moved alerts", true),
            Self::GapsChanged { .. } => {
                set("list of incomplete alert groups", true).unattended().automatic()
            }
            Self::LookedBack { lookback } => set("history of the alert", lookback.is_some()),
            Self::LevelSet { level } => set("level", level.is_some()),
            Self::ScopeSet { scope } => set("scope", scope.is_some()),
            Self::ScopeRemembered { .. } => set("scope of the alert rule", true),
            Self::DelegationsEnded { ends } => {
                let is_set = ends.as_ref().is_none_or(|ends| !ends.is_empty());
                set("end of delegated access", is_set).unprinted()
            }
            Self::StartReported { entry, start } => {
                set_on(entry, "reported start", start.is_some()).automatic()
            }
            Self::EndExplained { entry, reason } => {
                set_on(entry, "reported reason for the end", !reason.is_empty()).automatic()
            }
            Self::RuleRecorded { entry, rule } => set_on(entry, "alert rule", rule.is_some()),
            Self::HistoryRecorded { entry, history } => set_on(entry, EPISODES, history.is_some()),
            Self::HistoryChanged { entry, change: Some(_) } => set_on(entry, EPISODES, true),
            Self::HistoryChanged { entry, change: None } => Synopsis::of(*entry),
            Self::SetAside { entry, choice: Some(choice) } => {
                Synopsis::of(*entry).editing(SET_ASIDE, choice.to_value())
            }
            Self::SetAside { entry, choice: None } => {
                Synopsis::of(*entry).editing_unquoted(SET_ASIDE, true)
            }
        }
    }

    pub(crate) fn describe(&self, _wording: &Wording<'_>) -> Option<Row> {
        match self {
            Self::LeadDismissed { key } => row(None, DISMISSED_LEAD, &format_code(key)),
            Self::LeadRestored { key } => row(None, RESTORED_LEAD, &format_code(key)),
            Self::LevelSet { level } => {
                let level = level.as_ref()?;
                item_row(level.entry, "level set", &format_code(&level.describe()))
            }
            Self::ScopeSet { scope } => {
                // Inquest records a person's scope a second time, once it has measured it.
                let chosen = scope
                    .as_ref()
                    .filter(|scope| scope.origin == Origin::Person && !scope.is_measured())?;
                row(None, "scope changed", &chosen.describe(&format_code))
            }
            Self::ScopeRemembered { scope: Some(scope) } => {
                row(None, "scope remembered", &scope.describe(&format_code))
            }
            Self::ScopeRemembered { scope: None } => row(None, "scope forgotten", ""),
            Self::SetAside { entry, choice } => {
                let choice = choice.as_ref()?;
                let verb = if choice.is_empty() { "restored" } else { "set aside" };
                item_row(*entry, verb, &choice.describe())
            }
            Self::Recorded { .. }
            | Self::FirstLookChanged { .. }
            | Self::LeadsRecorded { .. }
            | Self::Transferred { .. }
            | Self::GapsChanged { .. }
            | Self::LookedBack { .. }
            | Self::DelegationsEnded { .. }
            | Self::StartReported { .. }
            | Self::EndExplained { .. }
            | Self::RuleRecorded { .. }
            | Self::HistoryRecorded { .. }
            | Self::HistoryChanged { .. } => None,
        }
    }
}

pub(crate) fn apply(
    state: &mut State,
    stamp: &Stamp,
    event: &AlertEvent,
) -> Result<Touched, String> {
    let alerts = Arc::make_mut(&mut state.alerts);
    match event {
        AlertEvent::Recorded { alert } => alerts.alert = sign(stamp, alert.as_deref()),
        AlertEvent::FirstLookChanged { status } => alerts.first_look = sign(stamp, Some(status)),
        AlertEvent::LeadsRecorded { leads } => alerts.leads = leads.clone().map(Arc::new),
        AlertEvent::LeadDismissed { key } => {
            alerts.dismissed_leads.retain(|dismissed| dismissed != key);
            alerts.dismissed_leads.extend((!key.is_empty()).then(|| key.clone()));
        }
        AlertEvent::LeadRestored { key } => {
            alerts.dismissed_leads.retain(|dismissed| dismissed != key)
        }
        AlertEvent::Transferred { transfers } => alerts.transfers = sign(stamp, Some(transfers)),
        AlertEvent::GapsChanged { gaps } => alerts.gaps = sign(stamp, Some(gaps)),
        AlertEvent::LookedBack { lookback } => alerts.lookback = sign(stamp, lookback.as_deref()),
        AlertEvent::LevelSet { level } => alerts.level = sign(stamp, level.as_deref()),
        AlertEvent::ScopeSet { scope } => alerts.scope = sign(stamp, scope.as_deref()),
        AlertEvent::ScopeRemembered { scope } => {
            alerts.remembered_scope = sign(stamp, Some(&scope.as_deref().cloned()));
        }
        AlertEvent::DelegationsEnded { ends } => {
            alerts.delegation_ends = ends.clone().unwrap_or_default();
            alerts.are_delegation_ends_lost = ends.is_none();
        }
        AlertEvent::StartReported { entry, start } => {
            return change_entry(state, *entry, |alert| alert.reported_start = *start);
        }
        AlertEvent::EndExplained { entry, reason } => {
            let reason = (!reason.is_empty()).then(|| reason.clone());
            return change_entry(state, *entry, |alert| alert.end_reason = reason);
        }
        AlertEvent::RuleRecorded { entry, rule } => {
            return change_entry(state, *entry, |alert| alert.rule = rule.as_deref().cloned());
        }
        AlertEvent::HistoryRecorded { entry, history } => {
            return change_entry(state, *entry, |alert| {
                alert.history = history.as_deref().cloned()
            });
        }
        AlertEvent::HistoryChanged { entry, change: Some(change) } => {
            return change_entry(state, *entry, |alert| {
                alert.history = Some(change.merge_into(&alert.history.take().unwrap_or_default()));
            });
        }
        AlertEvent::HistoryChanged { change: None, .. } => return Ok(Touched::EVIDENCE),
        AlertEvent::SetAside { entry, choice } => {
            let choice = choice.clone().filter(|choice| !choice.is_empty());
            change_entry(state, *entry, |alert| alert.set_aside = choice)?;
        }
    }
    Ok(Touched::ALL)
}

fn sign<T: Clone>(stamp: &Stamp, value: Option<&T>) -> Option<Arc<Stamped<T>>> {
    Some(Arc::new(Stamped { stamp: stamp.clone(), value: value?.clone() }))
}

fn change_entry(
    state: &mut State,
    id: TimelineEntryId,
    change: impl FnOnce(&mut EntryAlert),
) -> Result<Touched, String> {
    if !state.moments.contains_key(&id) {
        return Err(not_found(&id));
    }
    change(Arc::make_mut(Arc::make_mut(&mut state.alerts).entries.entry(id).or_default()));
    Ok(Touched::EVIDENCE)
}
