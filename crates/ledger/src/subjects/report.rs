//! The post-mortem and its follow-ups.

use crate::id::{AnyId, FollowUpId};
use crate::model::event::{Attribute, Cite, Part, Profile, heading};
use crate::model::state::{Stamp, State, parse_key_figure};
use crate::model::synopsis::Synopsis;
use crate::model::wording::{Row, Wording, item_row, row};
use crate::replay::apply::links::{link, link_all};
use crate::replay::apply::{Touched, ensure_new, get_mut, sign_text};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

pub mod commands;
pub(crate) mod editor;
pub(crate) mod unconverted;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum ReportEvent {
    /// An item was included in the post-mortem or removed from it.
    ItemPinned {
        id: AnyId,
        pinned: bool,
    },
    /// The text of a post-mortem section was written.
    PartWritten {
        part: Part,
        /// An empty string removes the text.
        text: String,
        cites: Vec<Cite>,
    },
    FollowUpRecorded {
        follow_up: FollowUpId,
        text: String,
        cites: Vec<Cite>,
        /// The claim that this follow-up addresses.
        answers: Option<AnyId>,
    },
    FollowUpAssigned {
        follow_up: FollowUpId,
        /// A team or role, as free text. May be empty.
        owner: String,
        due: Option<Micros>,
        /// Ticket URL. May be empty.
        ticket: String,
    },
    FollowUpClosed {
        follow_up: FollowUpId,
        /// `false` means abandoned.
        done: bool,
        /// May be empty if done.
        why: String,
    },
    /// Sets the replacement for a name in external documents.
    AliasSet {
        name: String,
        /// An empty string removes the alias.
        alias: String,
    },
    Published {
        /// Consecutive, starting at 1.
        version: u32,
        profile: Profile,
        /// Sequence number of the last event included.
        upto: u64,
        /// The changes since the previous version. May be empty.
        why: String,
    },
    Signed {
        version: u32,
    },
}

/// A task for after the incident.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FollowUp {
    pub id: FollowUpId,
    pub text: String,
    pub cites: Vec<Cite>,
    /// The claim that this follow-up addresses.
    pub answers: Option<AnyId>,
    /// A team or role. May be empty.
    pub owner: String,
    pub due: Option<Micros>,
    /// Ticket URL. May be empty.
    pub ticket: String,
    pub recorded: Stamp,
    /// Whether it was completed (`true`) or abandoned, and why.
    pub closed: Option<(Stamp, bool, String)>,
}

/// A published version of the post-mortem.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Published {
    /// Starts at 1.
    pub version: u32,
    pub profile: Profile,
    /// Sequence number of the last event included.
    pub upto: u64,
    /// The changes since the previous version. May be empty.
    pub why: String,
    pub stamp: Stamp,
    /// Sign-offs, oldest first.
    pub signed: Vec<Stamp>,
}

/// What people have written and chosen for the post-mortem.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ReportFacts {}

impl State {
    /// Returns each figure's value and label.
    pub fn key_figures(&self) -> Vec<(&str, &str)> {
        let text = self.attribute(None, Attribute::KeyFigures).unwrap_or_default();
        text.lines().filter_map(parse_key_figure).collect()
    }
}

impl ReportEvent {
    pub(crate) fn synopsis(&self) -> Synopsis<'_> {
        match self {
            Self::PartWritten { part, text, cites } => Synopsis::default()
                .searching(text)
                .citing(cites)
                .replacing("text", text)
                .held_by(format!("“{}”", heading(*part))),
            Self::FollowUpRecorded { follow_up, text, cites, .. } => {
                Synopsis::creating(*follow_up).searching(text).citing(cites)
            }
            Self::FollowUpAssigned { follow_up, .. } => {
                Synopsis::of(*follow_up).replacing_unquoted("assignment")
            }
            Self::AliasSet { name, alias } => Synopsis::default()
                .replacing("alias", alias)
                .held_by(name)
                .printed_in(&[Profile::Management, Profile::Customer]),
            Self::Published { profile, .. } => {
                Synopsis::default().printed_in(std::slice::from_ref(profile))
            }
            Self::Signed { .. } => Synopsis::default().unprinted(),
            Self::ItemPinned { .. } | Self::FollowUpClosed { .. } => Synopsis::default(),
        }
    }

    pub(crate) fn describe(&self, _wording: &Wording<'_>) -> Option<Row> {
        match self {
            Self::ItemPinned { id, pinned } => {
                item_row(*id, if *pinned { "pinned" } else { "unpinned" }, "")
            }
            Self::PartWritten { text, .. } => row(None, "post-mortem written", text),
            Self::FollowUpRecorded { follow_up, text, .. } => {
                item_row(*follow_up, "recorded", text)
            }
            Self::FollowUpAssigned { follow_up, owner, .. } => {
                item_row(*follow_up, "assigned to", owner)
            }
            Self::FollowUpClosed { follow_up, done, why } => {
                item_row(*follow_up, if *done { "done" } else { "cancelled" }, why)
            }
            Self::AliasSet { .. } => row(None, "alias set", ""),
            Self::Published { version, why, .. } => {
                row(None, format!("version {version} published"), why)
            }
            Self::Signed { version } => row(None, format!("version {version} signed"), ""),
        }
    }
}

pub(crate) fn apply(
    state: &mut State,
    stamp: &Stamp,
    event: &ReportEvent,
) -> Result<Touched, String> {
    match event {
        ReportEvent::ItemPinned { id, pinned } => {
            if *pinned {
                state.pinned.insert(*id);
            } else {
                state.pinned.remove(id);
            }
            Ok(Touched::DOCUMENT | Touched::TIMELINE)
        }
        ReportEvent::PartWritten { part, text, cites } => {
            if text.is_empty() {
                state.parts.remove(part);
            } else {
                state.parts.insert(*part, sign_text(stamp, text, cites));
            }
            Ok(Touched::DOCUMENT)
        }
        ReportEvent::FollowUpRecorded { follow_up, text, cites, answers } => {
            ensure_new(&state.follow_ups, follow_up)?;
            let recorded = FollowUp {
                id: *follow_up,
                text: text.clone(),
                cites: cites.clone(),
                answers: *answers,
                owner: String::new(),
                due: None,
                ticket: String::new(),
                recorded: stamp.clone(),
                closed: None,
            };
            state.follow_ups.insert(*follow_up, Arc::new(recorded));
            link_all(state, (*follow_up).into(), cites);
            if let Some(claim) = answers {
                link(state, *claim, (*follow_up).into());
            }
            Ok(Touched::DOCUMENT)
        }
        ReportEvent::FollowUpAssigned { follow_up, owner, due, ticket } => {
            let assigned = get_mut(&mut state.follow_ups, follow_up)?;
            assigned.owner.clone_from(owner);
            assigned.due = *due;
            assigned.ticket.clone_from(ticket);
            Ok(Touched::DOCUMENT)
        }
        ReportEvent::FollowUpClosed { follow_up, done, why } => {
            get_mut(&mut state.follow_ups, follow_up)?.closed =
                Some((stamp.clone(), *done, why.clone()));
            Ok(Touched::DOCUMENT)
        }
        ReportEvent::AliasSet { name, alias } => {
            if alias.is_empty() {
                state.aliases.remove(name);
            } else {
                state.aliases.insert(name.clone(), alias.clone());
            }
            Ok(Touched::DOCUMENT)
        }
        ReportEvent::Published { version, profile, upto, why } => {
            let published = Published {
                version: *version,
                profile: *profile,
                upto: *upto,
                why: why.clone(),
                stamp: stamp.clone(),
                signed: Vec::new(),
            };
            state.published.push(Arc::new(published));
            Ok(Touched::DOCUMENT)
        }
        ReportEvent::Signed { version } => {
            let found = state.published.iter_mut().find(|existing| existing.version == *version);
            let signed =
                found.ok_or_else(|| format!("names version {version}, which is not there"))?;
            Arc::make_mut(signed).signed.push(stamp.clone());
            Ok(Touched::DOCUMENT)
        }
    }
}
