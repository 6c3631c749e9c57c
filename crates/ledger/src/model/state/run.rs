//! Evidence and query runs.

use super::Stamp;
use crate::id::{EvidenceId, QuestionId, StreamKey};
use crate::model::event::{BlobRef, Material, PredictedQuery, QueryEnd, Replayed};
use evidence::query::Query;
use evidence::reading::Summary;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Evidence {
    pub id: EvidenceId,
    pub stream: StreamKey,
    pub question: Option<QuestionId>,
    /// When the query was submitted or the material added.
    pub recorded: Stamp,
    /// Set, with the reason, if the control for this result was waived.
    pub no_known_event: Option<(Stamp, String)>,
    pub what: EvidenceKind,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EvidenceKind {
    Run(Box<Run>),
    /// Evidence other than a query run.
    Material {
        title: String,
        material: Material,
        raw: Option<BlobRef>,
    },
}

/// One execution of a query.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Run {
    /// Name of a configured source.
    pub source: String,
    pub query: Query,
    /// Description of the source limits in effect.
    pub policy: String,
    pub rerun_of: Option<EvidenceId>,
    /// The zero or no-data result that this control verifies.
    pub control_of: Option<EvidenceId>,
    pub progress: Progress,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Progress {
    /// Queued or running.
    Pending,
    /// Ended without a result.
    Ended { at: Micros, how: QueryEnd, why: String },
    /// Returned a result or failed.
    Answered(Box<Answered>),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Answered {
    pub summary: Summary,
    /// The raw response.
    pub raw: Option<BlobRef>,
    /// When the request was sent.
    pub executed_at: Micros,
    /// Time from sending the request to the last byte of the response.
    pub took_us: i64,
    /// HTTP status code.
    pub status: Option<u16>,
    /// Product and version of the source.
    pub source_build: Option<String>,
    /// Set if the response came from a recording.
    pub replayed: Option<Replayed>,
    /// Arrived after the incident was closed or the run ended.
    pub late: bool,
}

impl Run {
    /// `None` while the run is pending, or if it ended without a result.
    pub fn answer(&self) -> Option<&Answered> {
        match &self.progress {
            Progress::Answered(answered) => Some(answered),
            Progress::Pending | Progress::Ended { .. } => None,
        }
    }

    /// Groups runs of the same query on the same source, regardless of window.
    pub fn shape_key(&self) -> String {
        shape_key(&self.source, &self.query)
    }
}

impl PredictedQuery {
    /// Groups runs of the same query on the same source, regardless of window.
    pub fn shape_key(&self) -> String {
        shape_key(&self.source, &self.query)
    }
}

fn shape_key(source: &str, query: &Query) -> String {
    format!("{source}\n{}", query.shape())
}

impl Evidence {
    /// `None` for material.
    pub fn run(&self) -> Option<&Run> {
        match &self.what {
            EvidenceKind::Run(run) => Some(run),
            EvidenceKind::Material { .. } => None,
        }
    }

    /// The reference to its stored content, even if that was redacted.
    pub fn blob(&self) -> Option<&BlobRef> {
        match &self.what {
            EvidenceKind::Run(run) => run.answer()?.raw.as_ref(),
            EvidenceKind::Material { raw, .. } => raw.as_ref(),
        }
    }

    /// The summary of a run that has a result.
    pub fn summary(&self) -> Option<&Summary> {
        Some(&self.run()?.answer()?.summary)
    }

    /// When the query ran or the material was recorded; never a user-supplied time. `None` for a
    /// run without a result.
    pub fn executed_at(&self) -> Option<Micros> {
        match &self.what {
            EvidenceKind::Run(run) => run.answer().map(|answered| answered.executed_at),
            EvidenceKind::Material { .. } => Some(self.recorded.at),
        }
    }
}
