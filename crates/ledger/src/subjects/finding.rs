//! Findings and their fixes.

use crate::id::{FindingId, QuestionId, StreamKey};
use crate::model::event::{Amendment, Cite};
use crate::model::state::{Stamp, State, is_default};
use crate::model::synopsis::Synopsis;
use crate::model::wording::{Row, Wording, item_row};
use crate::replay::apply::links::{link_all, unlink_all};
use crate::replay::apply::{Touched, ensure_new, get_mut};
use crate::subjects::hypothesis::contradiction::end_by_amendment;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

pub mod commands;
pub(crate) mod recording;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum FindingEvent {
    Recorded {
        finding: FindingId,
        stream: StreamKey,
        text: String,
        cites: Vec<Cite>,
        /// From 1 (most severe) to 5.
        severity: Option<u8>,
        /// The current pass, or 0 before the first.
        pass: u32,
    },
    /// Optional details were added to a finding.
    Completed {
        finding: FindingId,
        reasoning: Option<String>,
        ruled_out: Option<String>,
        could_not_check: Option<String>,
        cites: Vec<Cite>,
    },
    /// A typo was corrected or the wording refined. Unlike a retraction, this does not invalidate
    /// dependent claims.
    Amended {
        finding: FindingId,
        old: String,
        new: String,
        /// Replaces all citations: the attached evidence plus those in the new text.
        cites: Vec<Cite>,
        why: Amendment,
    },
    /// A fix was recorded for a finding. It is verified separately.
    Fixed {
        finding: FindingId,
        /// The fix, such as a commit, setting or release.
        by: String,
        cites: Vec<Cite>,
    },
    /// A fix was verified.
    FixChecked {
        finding: FindingId,
        /// Whether the fix resolves the finding.
        holds: bool,
        why: String,
        cites: Vec<Cite>,
    },
    ImpactMarked {
        finding: FindingId,
        describes_impact: bool,
    },
}

/// A claim supported by evidence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Finding {
    pub id: FindingId,
    pub stream: StreamKey,
    pub text: String,
    pub cites: Vec<Cite>,
    /// From 1 (most severe) to 5.
    pub severity: Option<u8>,
    pub pass: u32,
    pub recorded: Stamp,
    pub answers: Vec<QuestionId>,
    pub reasoning: Option<String>,
    pub ruled_out: Option<String>,
    pub could_not_check: Option<String>,
    /// Previous texts, oldest first.
    pub amended: Vec<(Stamp, Amendment, String)>,
    /// The recorded fix.
    pub mended: Option<Fix>,
    /// Whether it describes the incident's impact, whichever hypothesis is right.
    #[serde(default, skip_serializing_if = "is_default")]
    pub describes_impact: bool,
}

/// A fix for the problem that a finding describes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fix {
    pub stamp: Stamp,
    /// The fix, such as a commit, setting or release.
    pub by: String,
    /// The verification: whether the fix works, and why.
    pub checked: Option<(Stamp, bool, String)>,
}

impl FindingEvent {
    pub(crate) fn synopsis(&self) -> Synopsis<'_> {
        match self {
            Self::Recorded { finding, text, cites, .. } => {
                Synopsis::creating(*finding).searching(text).citing(cites)
            }
            Self::Completed { finding, reasoning, ruled_out, could_not_check, cites } => {
                Synopsis::of(*finding)
                    .searching_all([reasoning, ruled_out, could_not_check].into_iter().flatten())
                    .citing(cites)
                    .replacing_optional("reasoning", reasoning.as_ref())
                    .replacing_optional("excluded causes", ruled_out.as_ref())
                    .replacing_optional("unchecked points", could_not_check.as_ref())
            }
            Self::Amended { finding, new, cites, .. } => {
                Synopsis::of(*finding).searching(new).citing(cites).replacing("text", new)
            }
            Self::Fixed { finding, by, cites } => {
                Synopsis::of(*finding).searching(by).citing(cites).replacing("fix", by)
            }
            Self::FixChecked { finding, why, cites, .. } => {
                Synopsis::of(*finding).searching(why).citing(cites)
            }
            Self::ImpactMarked { finding, describes_impact } => Synopsis::of(*finding)
                .editing("impact mark", if *describes_impact { "true" } else { "" }),
        }
    }

    pub(crate) fn describe(&self, _wording: &Wording<'_>) -> Option<Row> {
        match self {
            Self::Recorded { finding, text, .. } => item_row(*finding, "recorded", text),
            Self::Completed { finding, reasoning, ruled_out, could_not_check, .. } => {
                let text = reasoning.as_ref().or(ruled_out.as_ref()).or(could_not_check.as_ref());
                item_row(*finding, "completed", text.map_or("", String::as_str))
            }
            Self::Amended { finding, new, why, .. } => {
                let label = match why {
                    Amendment::Slip => "amended, minor correction",
                    Amendment::SharperReading => "amended, more precise",
                };
                item_row(*finding, label, new)
            }
            Self::Fixed { finding, by, .. } => item_row(*finding, "fixed by", by),
            Self::FixChecked { finding, holds, why, .. } => item_row(
                *finding,
                if *holds { "its fix addresses it" } else { "its fix does not address it" },
                why,
            ),
            Self::ImpactMarked { finding, describes_impact } => {
                let label =
                    if *describes_impact { "marked as impact" } else { "impact mark cleared" };
                item_row(*finding, label, "")
            }
        }
    }
}

pub(crate) fn apply(
    state: &mut State,
    stamp: &Stamp,
    event: &FindingEvent,
) -> Result<Touched, String> {
    match event {
        FindingEvent::Recorded { finding, stream, text, cites, severity, pass } => {
            ensure_new(&state.findings, finding)?;
            let recorded = Finding {
                id: *finding,
                stream: stream.clone(),
                text: text.clone(),
                cites: cites.clone(),
                severity: *severity,
                pass: *pass,
                recorded: stamp.clone(),
                answers: Vec::new(),
                reasoning: None,
                ruled_out: None,
                could_not_check: None,
                amended: Vec::new(),
                mended: None,
                describes_impact: false,
            };
            state.findings.insert(*finding, Arc::new(recorded));
            link_all(state, (*finding).into(), cites);
            Ok(Touched::FINDINGS)
        }
        FindingEvent::Completed { finding, reasoning, ruled_out, could_not_check, cites } => {
            let completed = get_mut(&mut state.findings, finding)?;
            for (part, text) in [
                (&mut completed.reasoning, reasoning),
                (&mut completed.ruled_out, ruled_out),
                (&mut completed.could_not_check, could_not_check),
            ] {
                if text.is_some() {
                    part.clone_from(text);
                }
            }
            let more: Vec<Cite> =
                cites.iter().filter(|cite| !completed.cites.contains(cite)).copied().collect();
            completed.cites.extend_from_slice(&more);
            link_all(state, (*finding).into(), &more);
            Ok(Touched::FINDINGS)
        }
        FindingEvent::Amended { finding, new, cites, why, .. } => {
            let amended = get_mut(&mut state.findings, finding)?;
            let old = std::mem::replace(&mut amended.text, new.clone());
            amended.amended.push((stamp.clone(), *why, old));
            let before = std::mem::replace(&mut amended.cites, cites.clone());
            unlink_all(state, (*finding).into(), &before);
            link_all(state, (*finding).into(), cites);
            Ok(Touched::FINDINGS | end_by_amendment(state, stamp, *finding))
        }
        FindingEvent::ImpactMarked { finding, describes_impact } => {
            get_mut(&mut state.findings, finding)?.describes_impact = *describes_impact;
            Ok(Touched::ALL)
        }
        FindingEvent::Fixed { finding, by, cites } => {
            get_mut(&mut state.findings, finding)?.mended =
                Some(Fix { stamp: stamp.clone(), by: by.clone(), checked: None });
            link_all(state, (*finding).into(), cites);
            Ok(Touched::FINDINGS)
        }
        FindingEvent::FixChecked { finding, holds, why, cites } => {
            let fix = get_mut(&mut state.findings, finding)?
                .mended
                .as_mut()
                .ok_or_else(|| format!("{finding} has no recorded fix"))?;
            fix.checked = Some((stamp.clone(), *holds, why.clone()));
            link_all(state, (*finding).into(), cites);
            Ok(Touched::FINDINGS)
        }
    }
}
