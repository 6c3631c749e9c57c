//! The incident itself: its details, status and visibility.

use crate::id::{ActorId, BlobId};
use crate::model::drill::DrillRecord;
use crate::model::event::{Cite, IncidentState, RewrittenEvent, SourceMode};
use crate::model::state::{AuthoredText, LifecycleChange, Stamp, State, is_default};
use crate::model::synopsis::Synopsis;
use crate::model::wording::{Row, Wording, field_row, row};
use crate::replay::apply::{Touched, incident_mut, sign_text};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

pub mod commands;
pub(crate) mod details;
pub(crate) mod resolution;
pub(crate) mod source_mode;
pub(crate) mod visibility;

const NEXT_STEP: &str = "next step";
const CALL_LINK: &str = "call link";
const KAFKA_VIEWS: &str = "Kafka views setting";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum IncidentEvent {
    /// The first event of every incident.
    Opened {
        /// The observed symptom, not the suspected cause.
        title: String,
        /// From 1 (most severe) to 5.
        severity: u8,
        /// When the problem began, if known.
        onset: Option<Micros>,
        /// May be empty.
        description: String,
        /// Labels of the originating alert, if any.
        labels: BTreeMap<String, String>,
        /// Solo mode: the coordinator may also run queries.
        solo: bool,
    },
    /// Updates the fields that are `Some`.
    Described {
        title: Option<String>,
        onset: Option<Micros>,
        description: Option<String>,
    },
    StateChanged {
        state: IncidentState,
        /// May be empty.
        why: String,
    },
    SeverityChanged {
        /// From 1 (most severe) to 5.
        severity: u8,
        /// May be empty.
        why: String,
    },
    /// Open questions stay open and visible.
    Closed {
        why: String,
    },
    Reopened {
        why: String,
    },
    /// The time of the next status update was set or cleared.
    UpdateDue {
        at: Option<Micros>,
    },
    /// A secret or personal data was removed from earlier events and blobs. The hash chain covers
    /// digests, so it still verifies.
    TextRedacted {
        rewritten: Vec<RewrittenEvent>,
        /// The deleted blobs.
        bodies: Vec<BlobId>,
        /// Does not repeat the redacted text.
        why: String,
    },
    VisibilitySet {
        private: bool,
    },
    /// The incident restricted a source for all incidents, or lifted its restriction.
    SourceModeSet {
        source: String,
        mode: SourceMode,
        why: String,
    },
    /// The latest status change took effect before it was recorded.
    StatusBackdated {
        at: Micros,
    },
    /// An empty text clears the next step.
    NextStepSet {
        text: String,
        cites: Vec<Cite>,
    },
    /// An empty link clears it.
    CallLinkSet {
        link: String,
    },
    /// `None` leaves the choice to [`uses_kafka`](crate::rules::uses_kafka).
    KafkaViewsChosen {
        is_shown: Option<bool>,
    },
    DrillRecorded {
        record: DrillRecord,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Incident {
    pub title: String,
    /// From 1 (most severe) to 5.
    pub severity: u8,
    /// When the problem began.
    pub onset: Option<Micros>,
    pub description: String,
    /// Labels of the originating alert.
    pub labels: BTreeMap<String, String>,
    /// Solo mode: the coordinator may also run queries.
    pub solo: bool,
    pub solo_ended: Option<Stamp>,
    pub state: IncidentState,
    pub state_since: Micros,
    /// Set, with the reason, while the incident is closed.
    pub closed: Option<(Stamp, String)>,
    pub opened: Stamp,
    pub coordinator: ActorId,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Redaction {
    pub stamp: Stamp,
    /// Sequence numbers of the rewritten events.
    pub events: Vec<u64>,
    /// The deleted blobs.
    pub bodies: Vec<BlobId>,
    pub why: String,
}

/// The incident's optional fields.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Settings {
    #[serde(skip_serializing_if = "is_default")]
    next_step: Option<Arc<AuthoredText>>,
    /// Empty if there is none. Show only what [`State::call_link`] returns.
    #[serde(skip_serializing_if = "is_default")]
    pub call_link: String,
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) shows_kafka_views: Option<bool>,
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) drill: Option<DrillRecord>,
}

impl State {
    pub fn next_step(&self) -> Option<&AuthoredText> {
        self.settings.next_step.as_deref()
    }

    /// Checks the scheme again because imported events are not validated.
    pub fn call_link(&self) -> Option<&str> {
        Some(self.settings.call_link.as_str()).filter(|link| is_web_url(link))
    }
}

impl IncidentEvent {
    pub(crate) fn synopsis(&self) -> Synopsis<'_> {
        match self {
            Self::Opened { title, description, labels, .. } => Synopsis::default()
                .searching_all([title, description])
                .searching_all(labels.iter().flat_map(|(name, value)| [name, value])),
            Self::Described { title, onset, description } => Synopsis::default()
                .searching_all(title.iter().chain(description))
                .replacing_optional("title", title.as_ref())
                .replacing_optional("start of the impact", onset.map(Micros::day_time))
                .replacing_optional("description", description.as_ref()),
            Self::StateChanged { .. } => {
                Synopsis::default().replacing_unquoted("incident's status")
            }
            Self::SeverityChanged { severity, .. } => {
                Synopsis::default().replacing("severity", severity)
            }
            Self::UpdateDue { at } => Synopsis::default()
                .replacing("time of the next update", at.map(Micros::day_time).unwrap_or_default())
                .unprinted(),
            Self::SourceModeSet { source, why, .. } => {
                Synopsis::default().searching(why).replacing_unquoted("mode").held_by(source)
            }
            Self::Closed { .. }
            | Self::Reopened { .. }
            | Self::TextRedacted { .. }
            | Self::VisibilitySet { .. }
            | Self::StatusBackdated { .. } => Synopsis::default(),
            Self::NextStepSet { text, cites } => {
                Synopsis::default().searching(text).citing(cites).editing(NEXT_STEP, text)
            }
            Self::CallLinkSet { link } => Synopsis::default().editing(CALL_LINK, link),
            Self::KafkaViewsChosen { is_shown } => {
                Synopsis::default().editing(KAFKA_VIEWS, name_choice(*is_shown))
            }
            Self::DrillRecorded { .. } => {
                Synopsis::default().setting("record of a drill", true).unprinted()
            }
        }
    }

    pub(crate) fn describe(&self, _wording: &Wording<'_>) -> Option<Row> {
        match self {
            Self::Opened { title, .. } => row(None, "opened", title),
            Self::Described { title, description, .. } => row(
                None,
                "description updated",
                title.as_ref().or(description.as_ref()).map_or("", String::as_str),
            ),
            Self::StateChanged { state, why } => {
                let label = match state {
                    IncidentState::Investigating => "investigating",
                    IncidentState::Mitigated => "mitigated",
                    IncidentState::Resolved => "resolved",
                };
                row(None, format!("is {label}"), why)
            }
            Self::SeverityChanged { severity, why } => {
                row(None, format!("severity {severity}"), why)
            }
            Self::Closed { why } => row(None, "closed", why),
            Self::Reopened { why } => row(None, "reopened", why),
            Self::UpdateDue { at: Some(at) } => {
                row(None, format!("next update due {} UTC", at.short()), "")
            }
            Self::UpdateDue { at: None } => row(None, "no update due", ""),
            Self::TextRedacted { why, .. } => row(None, "redacted", why),
            Self::VisibilitySet { private: true } => row(None, "made private", ""),
            Self::VisibilitySet { private: false } => row(None, "made visible to all accounts", ""),
            Self::SourceModeSet { source, mode, why } => {
                row(None, format!("{source} marked as {}", mode.as_str()), why)
            }
            Self::StatusBackdated { at } => {
                row(None, format!("status backdated to {} UTC", at.short()), "")
            }
            Self::NextStepSet { text, .. } => field_row(None, NEXT_STEP, text),
            Self::CallLinkSet { link } => field_row(None, CALL_LINK, link),
            Self::KafkaViewsChosen { is_shown } => {
                field_row(None, KAFKA_VIEWS, name_choice(*is_shown))
            }
            Self::DrillRecorded { .. } => None,
        }
    }
}

fn name_choice(is_shown: Option<bool>) -> &'static str {
    is_shown.map_or("", |is_shown| if is_shown { "show" } else { "hide" })
}

pub(crate) fn apply(
    state: &mut State,
    stamp: &Stamp,
    event: &IncidentEvent,
) -> Result<Touched, String> {
    match event {
        IncidentEvent::StatusBackdated { at } => backdate_status(state, *at),
        IncidentEvent::Opened { title, severity, onset, description, labels, solo } => {
            if state.incident.is_some() {
                return Err("the incident is open already".to_owned());
            }
            state.incident = Some(Arc::new(Incident {
                title: title.clone(),
                severity: *severity,
                onset: *onset,
                description: description.clone(),
                labels: labels.clone(),
                solo: *solo,
                solo_ended: None,
                state: IncidentState::Investigating,
                state_since: stamp.at,
                closed: None,
                opened: stamp.clone(),
                coordinator: stamp.by.clone(),
            }));
            Ok(Touched::HEADER)
        }
        IncidentEvent::Described { title, onset, description } => {
            let incident = incident_mut(state)?;
            if let Some(title) = title {
                incident.title.clone_from(title);
            }
            if onset.is_some() {
                incident.onset = *onset;
            }
            if let Some(description) = description {
                incident.description.clone_from(description);
            }
            Ok(Touched::HEADER)
        }
        IncidentEvent::StateChanged { state: new_state, .. } => {
            let incident = incident_mut(state)?;
            incident.state = *new_state;
            incident.state_since = stamp.at;
            Ok(Touched::HEADER)
        }
        IncidentEvent::SeverityChanged { severity, .. } => {
            incident_mut(state)?.severity = *severity;
            Ok(Touched::HEADER)
        }
        IncidentEvent::Closed { why } => {
            incident_mut(state)?.closed = Some((stamp.clone(), why.clone()));
            Ok(Touched::HEADER)
        }
        IncidentEvent::Reopened { .. } => {
            let incident = incident_mut(state)?;
            incident.closed = None;
            incident.state_since = stamp.at;
            Ok(Touched::HEADER)
        }
        IncidentEvent::VisibilitySet { private } => {
            state.private_since = private.then_some(stamp.at);
            Ok(Touched::HEADER)
        }
        IncidentEvent::UpdateDue { at } => {
            state.update_due = *at;
            Ok(Touched::HEADER)
        }
        // The mode is read from the event's timeline entry.
        IncidentEvent::SourceModeSet { .. } => Ok(Touched::STREAMS),
        IncidentEvent::TextRedacted { rewritten, bodies: blobs, why } => {
            let events = rewritten.iter().map(|event| event.seq).collect();
            state.redactions.push(Arc::new(Redaction {
                stamp: stamp.clone(),
                events,
                bodies: blobs.clone(),
                why: why.clone(),
            }));
            Ok(Touched::ALL)
        }
        IncidentEvent::NextStepSet { text, cites } => {
            let next_step = (!text.is_empty()).then(|| sign_text(stamp, text, cites));
            Arc::make_mut(&mut state.settings).next_step = next_step;
            Ok(Touched::ALL)
        }
        IncidentEvent::CallLinkSet { link } => {
            Arc::make_mut(&mut state.settings).call_link.clone_from(link);
            Ok(Touched::ALL)
        }
        IncidentEvent::KafkaViewsChosen { is_shown } => {
            Arc::make_mut(&mut state.settings).shows_kafka_views = *is_shown;
            Ok(Touched::ALL)
        }
        IncidentEvent::DrillRecorded { record } => {
            Arc::make_mut(&mut state.settings).drill = Some(record.clone());
            Ok(Touched::ALL)
        }
    }
}

fn backdate_status(state: &mut State, at: Micros) -> Result<Touched, String> {
    let latest = state
        .lifecycle
        .iter_mut()
        .rfind(|entry| matches!(entry.change, LifecycleChange::Status(_)));
    latest.ok_or("the status has never changed")?.at = at;
    incident_mut(state)?.state_since = at;
    Ok(Touched::HEADER | Touched::TIMELINE)
}

pub(crate) fn is_web_url(text: &str) -> bool {
    let rest = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"));
    rest.is_some_and(|rest| !rest.is_empty() && !rest.contains(char::is_whitespace))
}
