//! Types used in event fields.

use crate::id::{AnyId, BlobId, EvidenceId, RetractionId, StreamKey};
use evidence::query::{Query, QuerySpec};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum IncidentState {
    Investigating,
    /// The impact is contained.
    Mitigated,
    /// The cause has been removed.
    Resolved,
}

/// A member's role in an incident.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Role {
    /// Asks questions, sets priorities and writes the note. Cannot run queries.
    Coordinator,
    /// Owns streams and queries their sources.
    Investigator,
    /// Records actions. Cannot run queries.
    Responder,
    Reader,
}

/// The resolution of a closed question.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum QuestionEnd {
    Answered,
    /// Investigated without a conclusion.
    Unproven,
    /// Could not be investigated.
    CouldNotLook,
}

/// Why a query ended without a result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum QueryEnd {
    Cancelled,
    /// The server stopped while the query was queued or running.
    ServerStopped,
    /// The source's queue was full or the source was disabled.
    Refused,
}

/// Evidence other than a query run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "is", rename_all = "snake_case")]
pub enum Material {
    File {
        /// The original file name.
        name: String,
    },
    Paste,
    /// A URL that Inquest did not fetch.
    Link {
        url: String,
        /// Why it was not run as a query.
        why: String,
    },
    /// A location in a repository.
    Code {
        repository: String,
        commit: String,
        path: String,
        /// First and last line, from 1.
        lines: Option<(u32, u32)>,
    },
    /// A person's statement.
    Statement {
        /// The speaker's name or role.
        who: String,
        /// When the statement was made.
        said_at: Micros,
        /// Whether the speaker observed it directly.
        first_hand: bool,
    },
    /// An image.
    Picture {
        /// A text description of the image.
        shows: String,
    },
}

impl Material {
    /// Where it comes from, in the words by which a search finds it. May be empty.
    pub(crate) fn location(&self) -> &str {
        match self {
            Self::File { name } => name,
            Self::Link { url, .. } => url,
            Self::Code { path, .. } => path,
            Self::Statement { who, .. } => who,
            Self::Paste | Self::Picture { .. } => "",
        }
    }

    /// Whether the evidence can be reproduced.
    pub fn can_be_repeated(&self) -> bool {
        !matches!(self, Self::Link { .. } | Self::Statement { .. } | Self::Picture { .. })
    }
}

/// A reference to content in the blob store.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BlobRef {
    /// The blob's ID.
    pub body: BlobId,
    /// Hex SHA-256 of a secret salt and the content. The salt prevents guessing deleted content.
    pub digest: String,
    pub size_bytes: u64,
    /// As reported by the source. May be empty.
    pub media_type: String,
    /// Whether the content was truncated.
    pub cut: bool,
}

/// Details of a response that came from a recording.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Replayed {
    /// When the original source was queried.
    pub recorded_at: Micros,
    /// Product and version of the original source.
    pub source_build: String,
}

/// A citation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Cite {
    pub id: AnyId,
    /// The cited line, as in `E-28:4`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line: Option<u32>,
    pub how: CitationKind,
}

impl Cite {
    /// Whether this cites evidence or a finding as support. A hypothesis is unproven and does not
    /// count.
    pub fn is_evidential(&self) -> bool {
        self.how == CitationKind::RestsOn
            && matches!(self.id, AnyId::EvidenceId(_) | AnyId::FindingId(_))
    }

    /// Whether this can be all that a claim cites. A text depends on a note, but a note shows nothing.
    pub fn is_support(&self) -> bool {
        self.how == CitationKind::RestsOn && !matches!(self.id, AnyId::ParagraphId(_))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CitationKind {
    /// A dependency: retracting the cited item flags the citing text.
    RestsOn,
    /// A reference without a dependency.
    Mentions,
}

/// A claim reaffirmed despite retracted dependencies.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AffirmedClaim {
    pub claim: AnyId,
    /// The acknowledged retractions.
    pub despite: Vec<RetractionId>,
}

/// The reason for amending a finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Amendment {
    /// A typo.
    Slip,
    /// A more precise interpretation of the same evidence.
    SharperReading,
}

/// Whether the observation that would refute a hypothesis was made.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Observed {
    /// The hypothesis is refuted.
    Yes,
    No,
    /// The evidence is inconclusive.
    CantTell,
}

/// How a result compares with its prediction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Score {
    Hit,
    Miss,
    NotDecidable,
}

/// The query whose result a prediction is about.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PredictedQuery {
    pub source: String,
    pub query: Query,
}

/// The expected effect of an action, chosen before it is done.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Effect {
    pub stream: StreamKey,
    pub source: String,
    /// The query to run over both windows.
    pub ask: QuerySpec,
    pub direction: Direction,
    /// Length of the "before" window, which ends at the time of the action.
    pub before_secs: u32,
    /// Delay between the action and the start of the "after" window.
    pub settle_secs: u32,
    /// Length of the "after" window.
    pub after_secs: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Direction {
    Up,
    Down,
}

/// Statistics of a metric over one window, across all series. Numbers are decimal strings because
/// events are compared byte for byte.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Measurement {
    pub evidence: EvidenceId,
    /// Number of finite samples.
    pub points: u32,
    /// The minimum. Empty if there are no samples.
    pub low: String,
    /// For an even count, the mean of the two middle samples.
    pub median: String,
    /// The maximum.
    pub high: String,
    /// Bootstrap confidence interval of the median, wide enough that two of them bound a difference
    /// of medians with at least 95% confidence. `None` for few samples and in older records.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub median_range: Option<[String; 2]>,
    /// Statistics per series, keyed by labels. Empty if both windows have a single series, and in
    /// older records.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub series: BTreeMap<String, Measurement>,
}

/// A relation between two hypotheses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Relation {
    /// At most one of the two is the cause.
    RivalOf,
    /// Includes and extends the other.
    Subsumes,
    Duplicates,
}

/// How consistent a piece of evidence is with a hypothesis.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Rating {
    VeryInconsistent,
    Inconsistent,
    Neutral,
    Consistent,
    VeryConsistent,
    NotApplicable,
}

/// The effect of an action according to a person, without a measurement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StatedOutcome {
    Improved,
    NoEffect,
    Worse,
}

impl StatedOutcome {
    pub const ALL: [Self; 3] = [Self::Improved, Self::NoEffect, Self::Worse];

    /// The stored name.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Improved => "improved",
            Self::NoEffect => "no_effect",
            Self::Worse => "worse",
        }
    }

    pub fn label(self) -> &'static str {
        match self {
            Self::Improved => "Improved",
            Self::NoEffect => "No effect",
            Self::Worse => "Worse",
        }
    }

    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|outcome| outcome.as_str() == name)
    }
}

/// A chart or image on the overview.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Pin {
    pub evidence: EvidenceId,
    /// Names a derived chart, such as leadership. Empty for the evidence's own chart or image.
    pub view: String,
}
