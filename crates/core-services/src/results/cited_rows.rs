//! The part of a stored response that citations count in.

use super::Results;
use crate::parsing::replies::Parsable;
use crate::parsing::{apply_roles, parse_blob, parse_hidden_hits, parse_measurement};
use evidence::reading::Data;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::state::State;
use service_types::error::ApiError;

impl Results {
    /// Like [`reduce_response`](Self::reduce_response). If a search returned documents beside its
    /// aggregations, `reduce` gets the documents, because a citation means one of them.
    pub async fn reduce_cited_rows<T: Send + 'static>(
        &self,
        ledger: &LedgerId,
        state: &State,
        evidence: EvidenceId,
        reduce: impl FnOnce(Data) -> T + Send + 'static,
    ) -> Result<Option<T>, ApiError> {
        let roles = self.find_roles(state.evidence.get(&evidence).ok_or(ApiError::Missing)?);
        let Some(Parsable { record, blob }) = Parsable::find(state, evidence) else {
            return Ok(None);
        };
        parse_blob(self.bodies.as_ref(), ledger, blob, move |bytes| {
            let mut data = parse_measurement(&record, bytes)?.1.data;
            if let Some(hits) = parse_hidden_hits(&record, bytes, &data)
                && matches!(&hits.data, Data::Lines { lines, .. } if !lines.is_empty())
            {
                data = hits.data;
            }
            if let Data::Lines { lines, .. } = &mut data {
                apply_roles(lines, &record, bytes, &roles);
            }
            Some(reduce(data))
        })
        .await
    }
}
