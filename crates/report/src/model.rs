//! The post-mortem for one audience, as the preview and every export show it.
//!
//! Its texts cite items by ID. Those of its [`Report::references`] are printed as numbers such as
//! `[5]`, and any other as it was typed.

mod contents;
mod document;
mod secrets;
pub mod tones;

pub(crate) use contents::Piece;
pub(super) use document::{append_tags, convert_verdict};

use super::{Block, Lint, Section, is_image, mark_published};
use ledger::id::{AnyId, EvidenceId};
use ledger::model::authoring::{FigureSlot, SectionKey};
use ledger::model::event::Profile;
use ledger::model::state::{Published, State};
use ledger::text::{Prose, images};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use views::proof::ProofRequest;

/// The label of a report's correction.
pub(super) const CORRECTION: &str = "Correction";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    pub profile: Profile,
    pub title: String,
    /// The day of the incident, such as "29 Dec 2026".
    pub date: String,
    /// Name and value pairs, such as the version, the severity and the status.
    pub facts: Vec<(String, String)>,
    /// Plain text beneath the facts, which says that a root cause was retracted or ruled out.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) correction: Option<String>,
    /// Non-empty sections only.
    pub sections: Vec<ReportSection>,
    /// The cited and shown evidence in reading order, numbered from 1. Empty unless the report lists
    /// its evidence.
    pub references: Vec<Reference>,
    /// Open points that the ledger finds by itself.
    pub lint: Vec<Lint>,
    /// The text of all open points that the last appendix lists.
    pub open_points: Vec<String>,
    /// Retracted items that the texts mention.
    pub retracted: Vec<AnyId>,
    /// Sequence number of the last event included.
    pub seq: u64,
    /// Whether the account follows page one without a page break. An author's sections need not
    /// fill that page, or fit on it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_continuous: bool,
}

impl Report {
    /// Replaces the draft mark.
    pub(crate) fn mark_published(&mut self, version: &Published) {
        mark_published(&mut self.facts, version);
    }

    /// Whether no title may be a query. Only the internal version with its evidence appendix has
    /// queries.
    pub fn hides_queries(&self) -> bool {
        self.references.is_empty()
    }

    /// The image evidence that is embedded in the text.
    pub fn list_images(&self, state: &State) -> Vec<EvidenceId> {
        let embedded: BTreeSet<EvidenceId> =
            self.texts().flat_map(|text| images(&text.0)).collect();
        embedded.into_iter().filter(|id| is_image(state, *id)).collect()
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReportSection {
    /// URL fragment, such as `timeline`.
    pub anchor: String,
    pub heading: String,
    pub placement: Placement,
    pub content: Vec<Content>,
    /// The section of the outline that this is, or is a part of. Only the editor needs it.
    #[serde(skip)]
    pub(crate) key: Option<SectionKey>,
}

impl ReportSection {
    pub(crate) fn new(
        anchor: &str,
        heading: &str,
        placement: Placement,
        content: Vec<Content>,
    ) -> Self {
        Self {
            anchor: anchor.to_owned(),
            heading: heading.to_owned(),
            placement,
            content,
            key: None,
        }
    }

    /// A section that the handover brief or a findings file could have too.
    pub(crate) fn from_blocks(section: Section, placement: Placement) -> Self {
        let content = section.blocks.into_iter().map(Content::Block).collect();
        Self { anchor: section.anchor, heading: section.heading, placement, content, key: None }
    }
}

/// Each of these starts on a new page.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Placement {
    PageOne,
    Account,
    Appendix,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Content {
    /// A heading, text, table or drawing. Charts and quotes are [`Content::Proof`].
    Block(Block),
    Summary(Vec<SummaryRow>),
    KeyFigures(Vec<KeyFigure>),
    Proof(PlacedProof),
    Steps(Vec<ReportStep>),
    /// Tests, or causes that were ruled out.
    Verdicts {
        columns: [String; 2],
        rows: Vec<VerdictRow>,
    },
    Retracted(RetractedClaim),
    Timeline(Vec<TimelineRow>),
    /// The table of [`Report::references`].
    References,
}

/// A short label, such as "Passed" or "Trigger".
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tag {
    pub text: String,
    pub tone: TagTone,
}

impl Tag {
    pub fn new(text: impl Into<String>, tone: TagTone) -> Self {
        Self { text: text.into(), tone }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TagTone {
    Neutral,
    Good,
    Doubtful,
    Bad,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SummaryRow {
    /// URL fragment, such as `impact`.
    pub anchor: String,
    pub label: String,
    pub statements: Vec<Statement>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Statement {
    /// What a person wrote can have several paragraphs, lists and images.
    pub text: Prose,
    pub tag: Option<Tag>,
    /// Plain text beneath it, such as "Explained in 6 steps." May be empty.
    pub remark: String,
    /// Whether it quotes the command of an action, which must never become editable text.
    #[serde(skip)]
    pub(crate) is_command: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyFigure {
    pub label: Prose,
    pub value: Prose,
}

/// A proof with what the report says about all its candidates.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlacedProof {
    pub request: ProofRequest,
    /// Shown if the proof turns out to be of that evidence.
    pub cautions: Vec<EvidenceCaution>,
    /// If set, it is left out when an earlier proof turns out to be of the same evidence.
    #[serde(default)]
    pub is_fallback: bool,
    /// Set if it stands beneath no step, because the hypothesis itself cites the evidence.
    #[serde(default)]
    pub is_of_hypothesis: bool,
    /// A proof that is higher than this many pixels continues in the appendix.
    #[serde(default)]
    pub max_height: Option<usize>,
    /// Set if an author can change it.
    #[serde(skip)]
    pub(crate) slot: Option<FigureSlot>,
}

impl PlacedProof {
    /// Explains a proof that stands beneath no statement. It is part of the caption, so that no page
    /// break separates the two. May be empty.
    pub(crate) fn explain_place(&self) -> &'static str {
        if self.is_of_hypothesis { "Cited by the hypothesis itself" } else { "" }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EvidenceCaution {
    pub evidence: EvidenceId,
    /// Such as "Reported, not verified" or "Partial result".
    pub tag: Tag,
    /// Plain text, such as "Pasted by the coordinator at 03:41". May be empty.
    pub detail: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReportStep {
    /// Such as "Trigger" or "Effect".
    pub role: String,
    /// May be empty.
    pub time: String,
    /// It ends with citations of all its evidence. Renderers leave out the one that the proof shows.
    pub text: Prose,
    pub tags: Vec<Tag>,
    /// Why the evidence shows this, as the author of the step's finding wrote it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reasoning: Option<Prose>,
    pub proof: Option<PlacedProof>,
    /// The claims that this step refuted.
    pub retracted: Vec<RetractedClaim>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetractedClaim {
    pub text: Prose,
    /// Plain text: who retracted it, by role, and when.
    pub origin: String,
    pub reason: Prose,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VerdictRow {
    pub subject: Prose,
    pub tag: Option<Tag>,
    pub reason: Prose,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimelineRow {
    pub time: String,
    pub text: Prose,
    pub tags: Vec<Tag>,
    /// Shown in a lighter colour, as a change that was ruled out is.
    pub is_minor: bool,
    /// The measured effect of an action.
    pub proof: Option<PlacedProof>,
    /// Set if an author can leave it out.
    #[serde(skip)]
    pub(crate) key: Option<String>,
}

/// A row of the evidence appendix. All its text is plain, and any of it but the title may be empty.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reference {
    pub evidence: EvidenceId,
    pub title: String,
    /// The source and the window, or who supplied it.
    pub origin: String,
    pub query: String,
    /// If set, the query is not printed again beneath the title.
    #[serde(default)]
    pub is_query_in_title: bool,
    /// Such as "203 hits". Only a version from an earlier release has it.
    #[serde(default)]
    pub result: String,
    /// The start of the response's SHA-256, in hexadecimal. It is printed only beside a result.
    pub hash: String,
    pub tags: Vec<Tag>,
}
