//! How the events of each subject are stored: under a kind of their own, or as `attribute.set`.

mod action;
mod alert;
mod evidence;
mod finding;
mod hypothesis;
mod incident;
mod item;
mod note;
mod question;
mod report;
mod retraction;
mod team;
mod timeline;

use crate::attribute::Stored;
use ledger::model::event::Event;

/// A kind whose body has the fields of one variant.
pub(crate) struct Kind {
    pub name: &'static str,
    pub variant: &'static str,
    /// The latest version that this build reads.
    pub version: u16,
}

/// How one event is stored.
pub(crate) enum Form {
    /// Its fields are the body of this kind.
    Kind(&'static str),
    Attribute(Stored),
}

impl From<Stored> for Form {
    fn from(stored: Stored) -> Self {
        Self::Attribute(stored)
    }
}

/// Defines a subject's `encode` and `KINDS` from one list, so that every kind that is written can be read.
///
/// Each line of `kinds` has a variant, its kind and, unless that is 1, the latest version of the kind.
/// `attributes` has an arm of a `match` for each variant that is stored as `attribute.set`.
macro_rules! stored_forms {
    (
        $event:ident
        kinds { $($variant:ident => $name:literal $(up to $latest:literal)?,)* }
        $(attributes { $($arms:tt)* })?
    ) => {
        pub(super) const KINDS: &[super::Kind] = &[$(super::Kind {
            name: $name,
            variant: stringify!($variant),
            version: stored_forms!(@version $($latest)?),
        }),*];

        pub(super) fn encode(event: &$event) -> super::Form {
            match event {
                $($event::$variant { .. } => super::Form::Kind($name),)*
                $($($arms)*)?
            }
        }
    };
    (@version) => { 1 };
    (@version $latest:literal) => { $latest };
}
use stored_forms;

pub(crate) struct Subject {
    /// Its variant of [`Event`].
    pub variant: &'static str,
    pub kinds: &'static [Kind],
    /// Returns `None` for an attribute of another subject, or of an item that cannot have it.
    pub decode: fn(&Stored) -> Option<Event>,
}

pub(crate) const SUBJECTS: &[Subject] = &[
    Subject { variant: "Incident", kinds: incident::KINDS, decode: incident::decode },
    Subject { variant: "Team", kinds: team::KINDS, decode: team::decode },
    Subject { variant: "Question", kinds: question::KINDS, decode: question::decode },
    Subject { variant: "Evidence", kinds: evidence::KINDS, decode: evidence::decode },
    Subject { variant: "Finding", kinds: finding::KINDS, decode: finding::decode },
    Subject { variant: "Hypothesis", kinds: hypothesis::KINDS, decode: hypothesis::decode },
    Subject { variant: "Retraction", kinds: retraction::KINDS, decode: retraction::decode },
    Subject { variant: "Timeline", kinds: timeline::KINDS, decode: timeline::decode },
    Subject { variant: "Alert", kinds: alert::KINDS, decode: alert::decode },
    Subject { variant: "Action", kinds: action::KINDS, decode: action::decode },
    Subject { variant: "Note", kinds: note::KINDS, decode: note::decode },
    Subject { variant: "Report", kinds: report::KINDS, decode: report::decode },
    Subject { variant: "Item", kinds: item::KINDS, decode: item::decode },
];

pub(crate) fn encode(event: &Event) -> Form {
    match event {
        Event::Incident(event) => incident::encode(event),
        Event::Team(event) => team::encode(event),
        Event::Question(event) => question::encode(event),
        Event::Evidence(event) => evidence::encode(event),
        Event::Finding(event) => finding::encode(event),
        Event::Hypothesis(event) => hypothesis::encode(event),
        Event::Retraction(event) => retraction::encode(event),
        Event::Timeline(event) => timeline::encode(event),
        Event::Alert(event) => alert::encode(event),
        Event::Action(event) => action::encode(event),
        Event::Note(event) => note::encode(event),
        Event::Report(event) => report::encode(event),
        Event::Item(event) => item::encode(event),
    }
}
