//! Findings, retractions and reaffirmations.

use super::Stamp;
use crate::id::{AnyId, EvidenceId, FindingId, QuestionId, RetractionId, StreamKey};
use crate::model::event::{Amendment, Cite};
use serde::{Deserialize, Serialize};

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

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Retraction {
    pub id: RetractionId,
    pub claim: AnyId,
    /// The refuting evidence.
    pub killed_by: Vec<EvidenceId>,
    pub why: String,
    /// Why the claim was believed. May be empty.
    pub believed: String,
    pub stamp: Stamp,
    /// Time from the claim to its retraction, in microseconds.
    pub stood_us: i64,
}

/// Reaffirms a claim despite retracted dependencies.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Affirmation {
    pub stamp: Stamp,
    /// The acknowledged retractions.
    pub despite: Vec<RetractionId>,
    pub why: String,
}
