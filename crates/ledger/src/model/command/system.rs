//! Commands issued by the server itself.

use crate::id::EvidenceId;
use crate::model::event::{BlobRef, QueryEnd, Replayed};
use evidence::reading::Summary;
use evidence::time::Micros;

/// Issued by the query runner and at startup. No endpoint accepts these.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SystemCommand {
    /// Records the result or failure of a query. Never refused.
    RecordAnswer {
        evidence: EvidenceId,
        summary: Box<Summary>,
        raw: Option<BlobRef>,
        /// When the request was sent.
        executed_at: Micros,
        /// Time from sending the request to the last byte of the response.
        took_us: i64,
        status: Option<u16>,
        /// Product and version of the source.
        source_build: Option<String>,
        /// Set if the response came from a recording.
        replayed: Option<Replayed>,
    },
    /// Records a watch reading. Ignored if the run is no longer watched.
    ReadWatch {
        evidence: EvidenceId,
        /// When the request was sent.
        executed_at: Micros,
        summary: Box<Summary>,
    },
    /// Ends a query without a result. Ignored if it has already ended.
    EndQuery { evidence: EvidenceId, how: QueryEnd, why: String },
}
