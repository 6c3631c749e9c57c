//! A statement with the evidence that it cites, and how its author wants that evidence shown.

pub mod presentation;
mod view;

pub use presentation::{Presentation, SharedAxis, label_time};
pub use view::ProofView;

use crate::id::{EvidenceId, FindingId};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

/// A statement, and the evidence that it cites.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Claim {
    /// Its numbers and words choose the lines of a result that is cited whole. Empty for evidence
    /// that is shown for its own sake, such as a pinned chart.
    pub text: String,
    /// The finding that it comes from, which may have been drafted by an analysis.
    pub finding: Option<FindingId>,
    /// Not retracted. The first is the proof, unless `view` names another.
    pub evidence: Vec<CitedEvidence>,
    /// When it happened.
    pub at: Option<Micros>,
    /// If set, no lines are chosen. The proof quotes the first evidence in order, up to this many
    /// lines: the cited ones, or else the start of a text.
    #[serde(default)]
    pub quoted_lines: Option<usize>,
    /// Whether a cited line of a diff comes with all the changes of its hunk, as some stored
    /// findings and versions need.
    #[serde(default)]
    pub keeps_hunks: bool,
    /// Whether the evidence that best matches the text is the proof, at full length. A stored view
    /// with `is_legacy` asks for this.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_legacy_proof: bool,
    /// What its author saw, or what an editor of the report chose.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(serialize_with = "crate::claim::view::serialize_without_copies")]
    pub view: Option<Box<ProofView>>,
    /// The engine sets this while it answers for a report, so that an analysis can follow it.
    #[serde(skip)]
    pub presentation: Option<Box<Presentation>>,
}

impl Claim {
    /// For evidence that is shown for its own sake.
    pub fn of_evidence(id: EvidenceId) -> Self {
        Self { evidence: vec![CitedEvidence { id, lines: Vec::new() }], ..Self::default() }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct CitedEvidence {
    pub id: EvidenceId,
    /// Empty if the whole result is cited.
    pub lines: Vec<u32>,
}

impl CitedEvidence {
    pub fn new(id: EvidenceId, lines: Vec<u32>) -> Self {
        Self { id, lines }
    }
}
