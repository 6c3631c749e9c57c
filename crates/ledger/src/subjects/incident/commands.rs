//! The commands about the incident itself: its details, status and visibility.

use super::{details, resolution, source_mode, visibility};
use crate::access::authorization::{EDITING_INCIDENT, Rule};
use crate::decide::{Context, Decision};
use crate::id::ActionId;
use crate::model::command::NewIncident;
use crate::model::event::{IncidentState, SourceMode};
use crate::model::refusal::Refusal;
use evidence::time::Micros;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum IncidentCommand {
    /// Valid only on an empty ledger. The actor becomes the coordinator.
    Open(NewIncident),
    /// Updates the fields that are `Some`. Use [`Self::Edit`] to save a whole form.
    Describe {
        title: Option<String>,
        onset: Option<Micros>,
        description: Option<String>,
    },
    /// Changes only the status. Use [`Self::Resolve`] to resolve with a summary.
    ChangeState {
        state: IncidentState,
        why: String,
    },
    ChangeSeverity {
        /// From 1 (most severe) to 5.
        severity: u8,
        why: String,
    },
    Close {
        why: String,
    },
    Reopen {
        why: String,
    },
    /// Sets or clears the time of the next status update.
    SetUpdateDue {
        at: Option<Micros>,
    },
    Resolution(ResolutionCommand),
    /// An empty text clears the next step.
    SetNextStep {
        text: String,
    },
    /// Overrides whether the evidence suggests the Kafka pages.
    ShowKafkaViews {
        is_shown: bool,
    },
    SetVisibility {
        private: bool,
    },
    /// Restricts one of the incident's sources, or lifts the incident's restriction.
    SetSourceMode {
        source: String,
        mode: SourceMode,
        why: String,
    },
    /// Resolves the incident as of `at`, which defaults to now. Unlike [`Self::ChangeState`], it
    /// also writes the summary and clears the next step and the next update.
    Resolve {
        summary: String,
        at: Option<Micros>,
    },
    /// Replaces the incident's details, and records only those that differ. The onset is kept if
    /// omitted. Use [`Self::Describe`] to change single fields.
    Edit {
        title: String,
        onset: Option<Micros>,
        description: String,
        call_link: String,
    },
}

/// The answers that a person gives on resolving an incident.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ResolutionCommand {
    /// An empty list says that no recorded action fixed the incident.
    NameFixes(Vec<ActionId>),
    /// Corrects when the impact began and ended. A time that is `None` stays as it is.
    SetImpact { began: Option<Micros>, ended: Option<Micros> },
}

impl IncidentCommand {
    pub(crate) fn rule(&self) -> Rule<'_> {
        match self {
            Self::Open(_) => Rule::PersonWithAccount,
            // The onset is a result of the investigation.
            Self::Describe { title: None, description: None, .. } => Rule::Direct,
            Self::Describe { .. }
            | Self::ChangeState { .. }
            | Self::ChangeSeverity { .. }
            | Self::Close { .. }
            | Self::Reopen { .. }
            | Self::Edit { .. }
            | Self::Resolve { .. }
            | Self::SetVisibility { .. }
            | Self::ShowKafkaViews { .. } => Rule::Coordinate,
            Self::SetSourceMode { .. } | Self::SetNextStep { .. } | Self::SetUpdateDue { .. } => {
                Rule::Direct
            }
            Self::Resolution(_) => Rule::Judge,
        }
    }

    pub(crate) fn describe(&self) -> String {
        match self {
            Self::Open(_) => "opening the incident".to_owned(),
            Self::Describe { .. } | Self::Edit { .. } => "describing the incident".to_owned(),
            Self::ChangeState { .. } => "changing the state of the incident".to_owned(),
            Self::ChangeSeverity { .. } => "changing the severity".to_owned(),
            Self::Close { .. } => "closing the incident".to_owned(),
            Self::Reopen { .. } => "reopening the incident".to_owned(),
            Self::Resolve { .. } => "resolving the incident".to_owned(),
            Self::SetNextStep { .. } | Self::ShowKafkaViews { .. } | Self::Resolution(_) => {
                EDITING_INCIDENT.to_owned()
            }
            Self::SetVisibility { .. } => "changing who can see the incident".to_owned(),
            Self::SetSourceMode { source, mode, .. } => {
                format!("marking source {source} as {}", mode.as_str())
            }
            Self::SetUpdateDue { .. } => "setting when the next update is due".to_owned(),
        }
    }

    pub(crate) fn is_allowed_while_closed(&self) -> bool {
        match self {
            Self::Close { .. }
            | Self::Reopen { .. }
            | Self::Resolution(..)
            | Self::SetNextStep { .. }
            | Self::ShowKafkaViews { .. }
            | Self::SetVisibility { .. }
            | Self::SetSourceMode { .. }
            | Self::Edit { .. } => true,
            Self::Open(..)
            | Self::Describe { .. }
            | Self::ChangeState { .. }
            | Self::ChangeSeverity { .. }
            | Self::SetUpdateDue { .. }
            | Self::Resolve { .. } => false,
        }
    }
}

pub(crate) fn decide(
    context: &Context<'_>,
    command: &IncidentCommand,
) -> Result<Decision, Refusal> {
    match command {
        IncidentCommand::Open(new) => details::open(context, new),
        IncidentCommand::Describe { title, onset, description } => {
            details::describe(context, title.as_deref(), *onset, description.as_deref())
        }
        IncidentCommand::ChangeState { state, why } => details::change_state(context, *state, why),
        IncidentCommand::ChangeSeverity { severity, why } => {
            details::change_severity(context, *severity, why)
        }
        IncidentCommand::Close { why } => details::close(context, why),
        IncidentCommand::Reopen { why } => details::reopen(context, why),
        IncidentCommand::SetVisibility { private } => Ok(visibility::set(context, *private)),
        IncidentCommand::SetSourceMode { source, mode, why } => {
            source_mode::set(context, source, *mode, why)
        }
        IncidentCommand::Resolve { summary, at } => details::resolve(context, summary, *at),
        IncidentCommand::Edit { title, onset, description, call_link } => {
            details::edit_details(context, title, *onset, description, call_link)
        }
        IncidentCommand::Resolution(command) => resolution::decide(context, command),
        IncidentCommand::SetNextStep { text } => details::set_next_step(context, text),
        IncidentCommand::ShowKafkaViews { is_shown } => {
            Ok(details::show_kafka_views(context, *is_shown))
        }
        IncidentCommand::SetUpdateDue { at } => details::set_update_due(context, *at),
    }
}
