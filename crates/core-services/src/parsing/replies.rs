//! Keeps the row numbers of a tool's reply stable across releases.
//!
//! Which part of a reply is its data is a judgement that a later release may make differently. So its
//! lines or its table are stored as the JSON of a [`Reading`], in the record of stored rows that views
//! use too. Whatever shows, cites or calculates on the reply reads that instead of the raw response.

use super::{LimitedBlob, StoredEvidence, parse_evidence, parse_response};
use crate::failed;
use evidence::query::mcp;
use evidence::reading::{Data, Reading};
use ledger::id::EvidenceId;
use ledger::model::state::{Evidence, EvidenceKind, State};
use service_types::error::ApiError;

/// What to pass to [`parse_response`].
pub struct Parsable<'a> {
    pub record: Evidence,
    pub blob: LimitedBlob<'a>,
}

impl<'a> Parsable<'a> {
    /// The stored rows of a reply, or else the evidence's own blob. `None` if that is absent or
    /// redacted.
    pub fn find(state: &'a State, id: EvidenceId) -> Option<Self> {
        let mut record = Evidence::clone(state.evidence.get(&id)?);
        let mut blob = LimitedBlob::find(state, id)?;
        if record.is_tool_reply()
            && let Some(rows) = state.find_stored_rows(id)
            && let EvidenceKind::Run(run) = &mut record.what
        {
            blob = state.find_blob(rows)?.into();
            let mut statement = run.query.ask.statement()?.clone();
            mcp::LANGUAGE.clone_into(&mut statement.view);
            run.query.ask = statement.into();
        }
        Some(Self { record, blob })
    }
}

/// `None` unless `bytes` are stored rows. Their record, as [`Parsable::find`] returns it, names the
/// view `mcp`. A tool call names no view, so a raw reply cannot be mistaken for rows.
pub(crate) fn read_rows(record: &Evidence, bytes: &[u8]) -> Option<Reading> {
    if record.run()?.query.ask.view_name() != mcp::LANGUAGE {
        return None;
    }
    Some(serde_json::from_slice(bytes).unwrap_or_else(|error| {
        let hint = "Download the raw response, or call the tool again.";
        Reading::failed("malformed", "the stored rows cannot be read", error.to_string(), hint)
    }))
}

/// `None` if the reply has nothing that is cited by its number.
pub(crate) async fn write_rows(
    stored: StoredEvidence<'_>,
    id: EvidenceId,
) -> Result<Option<String>, ApiError> {
    let StoredEvidence { blobs, ledger, state } = stored;
    let written = parse_evidence(blobs, ledger, state, id, |record, bytes| {
        let (_, reading) = parse_response(record, bytes)?;
        let has_rows = matches!(reading.data, Data::Lines { .. } | Data::Table(_));
        has_rows.then(|| serde_json::to_string(&reading))
    });
    match written.await {
        Err(ApiError::Missing) => Ok(None),
        written => written?.map(Some).map_err(failed),
    }
}
