//! One module for each subject of an incident.
//!
//! A subject's file has its events, its part of the state, and every exhaustive match over those events.
//! Its module `commands` has its commands, their rule of access, and `decide`. This file only dispatches.

pub mod action;
pub mod alert;
pub(crate) mod derived;
pub mod evidence;
pub mod finding;
pub mod hypothesis;
pub mod incident;
pub mod item;
pub mod note;
pub mod question;
pub mod report;
pub mod retraction;
pub mod team;
pub mod timeline;

use crate::access::authorization::Rule;
use crate::decide::{Context, Decision};
use crate::model::command::Command;
use crate::model::event::Event;
use crate::model::refusal::Refusal;
use crate::model::state::{Stamp, State};
use crate::model::synopsis::Synopsis;
use crate::model::wording::{Row, Wording};
use crate::replay::apply::Touched;

macro_rules! dispatch_events {
    ($($subject:ident => $module:ident::$event:ident,)*) => {
        impl Event {
            /// An error becomes the message of a [`Problem`](crate::model::state::Problem).
            pub(crate) fn apply(&self, state: &mut State, stamp: &Stamp) -> Result<Touched, String> {
                match self {
                    $(Self::$subject(event) => $module::apply(state, stamp, event),)*
                }
            }

            pub fn synopsis(&self) -> Synopsis<'_> {
                match self {
                    $(Self::$subject(event) => event.synopsis(),)*
                }
            }

            /// The event's row in the list of changes. `None` for minor events.
            pub fn describe(&self, wording: &Wording<'_>) -> Option<Row> {
                match self {
                    $(Self::$subject(event) => event.describe(wording),)*
                }
            }
        }

        $(impl From<$module::$event> for Event {
            fn from(event: $module::$event) -> Self {
                Self::$subject(event)
            }
        }

        impl From<$module::$event> for Decision {
            fn from(event: $module::$event) -> Self {
                Event::$subject(event).into()
            }
        })*
    };
}

macro_rules! dispatch_commands {
    ($($subject:ident => $module:ident,)*) => {
        impl Command {
            /// Who may send the command.
            pub(crate) fn rule(&self) -> Rule<'_> {
                match self {
                    $(Self::$subject(command) => command.rule(),)*
                }
            }

            /// A phrase such as "closing the incident", with which a refusal starts.
            pub(crate) fn describe(&self) -> String {
                match self {
                    $(Self::$subject(command) => command.describe(),)*
                }
            }

            pub(crate) fn is_allowed_while_closed(&self) -> bool {
                match self {
                    $(Self::$subject(command) => command.is_allowed_while_closed(),)*
                }
            }

            pub(crate) fn decide(&self, context: &Context<'_>) -> Result<Decision, Refusal> {
                match self {
                    $(Self::$subject(command) => $module::commands::decide(context, command),)*
                }
            }
        }
    };
}

dispatch_events! {
    Incident => incident::IncidentEvent,
    Team => team::TeamEvent,
    Question => question::QuestionEvent,
    Evidence => evidence::EvidenceEvent,
    Finding => finding::FindingEvent,
    Hypothesis => hypothesis::HypothesisEvent,
    Retraction => retraction::RetractionEvent,
    Timeline => timeline::TimelineEvent,
    Alert => alert::AlertEvent,
    Action => action::ActionEvent,
    Note => note::NoteEvent,
    Report => report::ReportEvent,
    Item => item::ItemEvent,
}

dispatch_commands! {
    Incident => incident,
    Team => team,
    Question => question,
    Evidence => evidence,
    Finding => finding,
    Hypothesis => hypothesis,
    Retraction => retraction,
    Timeline => timeline,
    Alert => alert,
    Action => action,
    Note => note,
    Report => report,
    Item => item,
}
