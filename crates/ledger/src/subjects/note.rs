//! The note, its passes, the impact statement and the status summary.

use crate::id::ParagraphId;
use crate::model::event::Cite;
use crate::model::state::{Stamp, State};
use crate::model::synopsis::Synopsis;
use crate::model::wording::{Row, Wording, item_row, row};
use crate::replay::apply::links::{link_all, unlink_all};
use crate::replay::apply::{Touched, ensure_new, get_mut, sign_text};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

pub mod commands;
pub(crate) mod writing;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum NoteEvent {
    /// A new round of questions began.
    PassStarted {
        /// Consecutive, starting at 1.
        pass: u32,
        title: String,
    },
    /// The impact statement was updated.
    ImpactWritten { text: String, cites: Vec<Cite> },
    /// The status summary was updated.
    StatusWritten { text: String, cites: Vec<Cite> },
    ParagraphWritten {
        paragraph: ParagraphId,
        /// The current pass, or 0 before the first.
        pass: u32,
        /// Uses the markup of [`crate::text`].
        text: String,
        cites: Vec<Cite>,
    },
    /// An outdated base creates a second head. The conflict lasts until a version lists both heads
    /// as bases.
    ParagraphRevised {
        paragraph: ParagraphId,
        /// Sequence numbers of the versions that were edited.
        bases: Vec<u64>,
        text: String,
        cites: Vec<Cite>,
    },
    PassEnded {
        pass: u32,
        /// The current understanding.
        believed: String,
        /// The claims retracted during the pass. May be empty.
        fell: String,
        /// Next steps. May be empty.
        next: String,
        cites: Vec<Cite>,
    },
}

/// A round of questions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pass {
    /// Starts at 1.
    pub number: u32,
    pub title: String,
    pub started: Stamp,
    pub ended: Option<PassEnded>,
}

/// The summary written at the end of a pass.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PassEnded {
    pub stamp: Stamp,
    /// The understanding at that time.
    pub believed: String,
    /// The claims retracted during the pass. May be empty.
    pub fell: String,
    /// Next steps. May be empty.
    pub next: String,
}

/// A paragraph of the note.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Paragraph {
    pub id: ParagraphId,
    pub pass: u32,
    pub written: Stamp,
    /// Oldest first.
    pub versions: Vec<Version>,
    /// Sequence numbers of the versions that have no successor. More than one means a conflict.
    pub heads: Vec<u64>,
}

/// A paragraph version, identified by its event's sequence number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Version {
    pub stamp: Stamp,
    /// The versions that were edited to produce this one.
    pub bases: Vec<u64>,
    pub text: String,
    pub cites: Vec<Cite>,
}

impl NoteEvent {
    pub(crate) fn synopsis(&self) -> Synopsis<'_> {
        match self {
            Self::PassStarted { title, .. } => Synopsis::default().searching(title),
            Self::PassEnded { believed, fell, next, cites, .. } => {
                Synopsis::default().searching_all([believed, fell, next]).citing(cites)
            }
            Self::ImpactWritten { text, cites } => {
                Synopsis::default().searching(text).citing(cites).replacing("impact", text)
            }
            Self::StatusWritten { text, cites } => {
                Synopsis::default().searching(text).citing(cites).replacing("current status", text)
            }
            Self::ParagraphWritten { paragraph, text, cites, .. } => {
                Synopsis::creating(*paragraph).searching(text).citing(cites)
            }
            Self::ParagraphRevised { paragraph, text, cites, .. } => {
                Synopsis::of(*paragraph).searching(text).citing(cites)
            }
        }
    }

    pub(crate) fn describe(&self, _wording: &Wording<'_>) -> Option<Row> {
        match self {
            Self::PassStarted { pass, title } => row(None, format!("pass {pass} began"), title),
            Self::ImpactWritten { text, .. } => row(None, "impact written", text),
            Self::StatusWritten { text, .. } => row(None, "status summary written", text),
            Self::ParagraphWritten { paragraph, text, .. } => item_row(*paragraph, "written", text),
            Self::ParagraphRevised { paragraph, text, .. } => item_row(*paragraph, "revised", text),
            Self::PassEnded { pass, believed, .. } => {
                row(None, format!("pass {pass} ended"), believed)
            }
        }
    }
}

pub(crate) fn apply(
    state: &mut State,
    stamp: &Stamp,
    event: &NoteEvent,
) -> Result<Touched, String> {
    match event {
        NoteEvent::PassStarted { pass, title } => {
            state.passes.push(Arc::new(Pass {
                number: *pass,
                title: title.clone(),
                started: stamp.clone(),
                ended: None,
            }));
            Ok(Touched::NOTE)
        }
        NoteEvent::PassEnded { pass, believed, fell: retracted, next, .. } => {
            let found = state
                .passes
                .iter_mut()
                .find(|existing| existing.number == *pass)
                .ok_or_else(|| format!("names pass {pass}, which is not there"))?;
            let ended = PassEnded {
                stamp: stamp.clone(),
                believed: believed.clone(),
                fell: retracted.clone(),
                next: next.clone(),
            };
            Arc::make_mut(found).ended = Some(ended);
            Ok(Touched::NOTE)
        }
        NoteEvent::ImpactWritten { text, cites } => {
            state.impact.push(sign_text(stamp, text, cites));
            Ok(Touched::STATUS_SUMMARY)
        }
        NoteEvent::StatusWritten { text, cites } => {
            state.stand.push(sign_text(stamp, text, cites));
            Ok(Touched::STATUS_SUMMARY)
        }
        NoteEvent::ParagraphWritten { paragraph, pass, text, cites } => {
            ensure_new(&state.paragraphs, paragraph)?;
            let first = Version {
                stamp: stamp.clone(),
                bases: Vec::new(),
                text: text.clone(),
                cites: cites.clone(),
            };
            let written = Paragraph {
                id: *paragraph,
                pass: *pass,
                written: stamp.clone(),
                versions: vec![first],
                heads: vec![stamp.seq],
            };
            state.paragraphs.insert(*paragraph, Arc::new(written));
            link_all(state, (*paragraph).into(), cites);
            Ok(Touched::NOTE)
        }
        NoteEvent::ParagraphRevised { paragraph, bases, text, cites } => {
            let version = Version {
                stamp: stamp.clone(),
                bases: bases.clone(),
                text: text.clone(),
                cites: cites.clone(),
            };
            revise_paragraph(state, *paragraph, version)?;
            Ok(Touched::NOTE)
        }
    }
}

fn revise_paragraph(state: &mut State, id: ParagraphId, version: Version) -> Result<(), String> {
    let revised = get_mut(&mut state.paragraphs, &id)?;
    revised.heads.retain(|head| !version.bases.contains(head));
    revised.heads.push(version.stamp.seq);
    revised.versions.push(version);
    // Only head versions count as citing an item.
    let (heads, old): (Vec<&Version>, Vec<&Version>) =
        revised.versions.iter().partition(|version| revised.heads.contains(&version.stamp.seq));
    let cites: Vec<Cite> = heads.iter().flat_map(|version| version.cites.iter().copied()).collect();
    let before: Vec<Cite> = old.iter().flat_map(|version| version.cites.iter().copied()).collect();
    unlink_all(state, id.into(), &before);
    link_all(state, id.into(), &cites);
    Ok(())
}
