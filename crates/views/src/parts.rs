//! Types shared by several views.

use evidence::reading::{Headline, Reason};
use evidence::time::{Micros, Window};
use ledger::id::{ActorId, AnyId, EvidenceId, RetractionId, StreamKey};
use ledger::model::event::QueryEnd;
use ledger::rules::Absence;
use ledger::text::Prose;
use serde::{Deserialize, Serialize};

pub use ledger::rules::retraction_impact::{RetractedDependency, RetractionWarning};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Person {
    pub id: ActorId,
    /// The display name, with `(guest)` or `(agent)` appended if unverified. Falls back to the ID.
    pub name: String,
    /// Joined through a link, so the name is unverified.
    pub by_link: bool,
    /// Whether this is an automated agent.
    pub agent: bool,
    /// Whether this is the viewer.
    pub is_me: bool,
}

/// Who recorded something, and when.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attribution {
    pub by: Person,
    pub at: Micros,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamLink {
    pub key: StreamKey,
    pub name: String,
}

/// A link to an item's page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ItemLink {
    pub item: AnyId,
    pub label: String,
}

/// The support for a claim and the opposition to it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CorroborationView {
    /// Streams with supporting evidence.
    pub carry: Vec<StreamLink>,
    /// Number of independent supporting sources.
    pub sources: u32,
    /// Streams with contradicting evidence.
    pub against: Vec<StreamLink>,
}

/// A result prepared for display.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResultDisplay {
    /// The kind of result.
    pub sign: ResultKind,
    /// The main value and its unit; may be empty.
    pub headline: Headline,
    /// A text alternative to the chart; may be empty.
    pub sentence: String,
    /// Why the query failed; set only for [`ResultKind::CouldNotAsk`].
    pub reason: Option<Reason>,
    /// The missing parts of a partial result. Any kind of result can be partial.
    pub missing: Vec<String>,
    /// Describes the truncation, if any.
    pub truncated: Option<String>,
    /// Number of warnings from the source.
    pub warnings: u32,
    /// Verification status, if the evidence is a zero or empty result.
    pub absence: Option<Absence>,
}

/// Selects how a result is displayed. A missing result must never look like a zero.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ResultKind {
    Value,
    /// `0?`: all values are zero, but no control shows that the query can return anything else.
    UnprovenZero,
    /// `0`: all values are zero, verified by a control.
    TrueZero,
    /// The query succeeded and matched nothing.
    NoData,
    /// The query failed.
    CouldNotAsk,
    /// Queued or running.
    Pending,
    /// Ended without a result.
    Ended {
        how: QueryEnd,
        why: String,
    },
    /// Evidence other than a query, such as a file, link or statement.
    Material,
}

/// A one-row summary of cited evidence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EvidenceLine {
    pub id: EvidenceId,
    /// The cited line number, if any.
    pub line: Option<u32>,
    /// The query text, or the title of other evidence.
    pub reads: String,
    /// Display name of the query language.
    pub language: Option<String>,
    pub window: Option<Window>,
    /// When the query ran or the material was recorded.
    pub executed_at: Option<Micros>,
    /// From sending to the last byte, microseconds.
    pub took_us: Option<i64>,
    /// The result as displayed.
    pub shown: ResultDisplay,
}

/// A retraction as displayed next to the retracted claim.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetractionSummary {
    pub retraction: RetractionId,
    pub at: Micros,
    /// Time from the claim to its retraction in microseconds.
    pub stood_us: i64,
    pub why: Prose,
    /// Why the claim was believed; may be empty.
    pub believed: Prose,
    /// The refuting evidence.
    pub killed_by: Vec<EvidenceId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetractionRow {
    pub id: RetractionId,
    /// The retracted item.
    pub fallen: AnyId,
    /// The retracted text; for evidence, its query and result.
    pub claim: Prose,
    pub stream: Option<StreamLink>,
    pub why: Prose,
    /// Why the claim was believed; may be empty.
    pub believed: Prose,
    /// The refuting evidence.
    pub killed_by: Vec<EvidenceId>,
    pub at: Micros,
    /// Time from the claim to its retraction in microseconds.
    pub stood_us: i64,
}

/// Converts a length to a platform-independent width, saturating on overflow.
pub(crate) fn count(length: usize) -> u32 {
    u32::try_from(length).unwrap_or(u32::MAX)
}
