//! Reads stored evidence as tables, and fetches the rest of a search that is only a page.

use super::lane::{Lane, LanePermit};
use super::{Calculations, FAILED, explain};
use core_services::files::StoredFile;
use core_services::parsing::replies::Parsable;
use core_services::parsing::{apply_roles, is_redacted, parse_blob, parse_measurement, raw_of};
use core_services::queries::runs::RunRequest;
use core_services::requests::refusal::refuse;
use evidence::query::Query;
use evidence::query::calculation::MAX_PAGE_SIZE;
use evidence::reading::Data;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::state::{Evidence, State};
use numbers::calculation::{CalculationError, InputTable, read_response};
use service_types::error::ApiError;
use services::caller::Caller;

/// The table of a body up to this size takes a few MiB at most.
const SMALL_INPUT_BYTES: u64 = 1024 * 1024;
/// The share of the largest permitted response to aim for, because later lines may be longer.
const RESPONSE_PERCENT: u64 = 80;

/// Refuses evidence that is retracted, still running, redacted or failed.
pub(super) fn check_usable(state: &State, id: EvidenceId) -> Result<&Evidence, ApiError> {
    let record =
        state.evidence.get(&id).ok_or_else(|| refuse_input(id, "is not in this incident"))?;
    if state.is_retracted(id) {
        Err(refuse_input(id, "was retracted"))
    } else if state.is_pending(id) {
        Err(refuse(FAILED, format!("{id} is still running"), "Wait for its result."))
    } else if raw_of(record).is_some_and(|raw| is_redacted(state, &raw.body)) {
        Err(refuse_input(id, "was redacted"))
    } else if record.summary().is_some_and(|summary| summary.reason.is_some()) {
        Err(refuse_input(id, "is a failed query"))
    } else {
        Ok(record)
    }
}

fn refuse_input(id: EvidenceId, why: &str) -> ApiError {
    refuse(FAILED, format!("{id} {why}"), "Choose other evidence.")
}

impl Calculations {
    /// The lane in which this evidence may be read.
    pub(super) async fn choose_lane(
        &self,
        ledger: &LedgerId,
        state: &State,
        ids: &[EvidenceId],
    ) -> Lane {
        for &id in ids {
            if Parsable::find(state, id)
                .is_some_and(|found| found.blob.raw.size_bytes > SMALL_INPUT_BYTES)
                || self
                    .files
                    .analyze_file(ledger, state, id)
                    .await
                    .is_ok_and(|file| file.input.gzip)
            {
                return Lane::Large;
            }
        }
        Lane::Small
    }

    pub(super) async fn read_tables(
        &self,
        (ledger, state): (&LedgerId, &State),
        ids: &[EvidenceId],
        permit: &LanePermit,
    ) -> Result<Vec<InputTable>, ApiError> {
        let mut tables = Vec::new();
        for &id in ids {
            tables.push(self.read_table((ledger, state), id, permit).await?);
        }
        Ok(tables)
    }

    pub(super) async fn read_table(
        &self,
        (ledger, state): (&LedgerId, &State),
        id: EvidenceId,
        permit: &LanePermit,
    ) -> Result<InputTable, ApiError> {
        let unusable = |why: &str| refuse_input(id, why);
        let record = check_usable(state, id)?;
        let table = match (raw_of(record), record.summary()) {
            (Some(_), Some(summary)) => {
                let roles = self.results.find_roles(record);
                let Parsable { record, blob } =
                    Parsable::find(state, id).ok_or_else(|| unusable("was redacted"))?;
                let summary = summary.clone();
                let permit = permit.clone();
                let payload = match self.results.load_view(ledger, state, id).await {
                    Err(ApiError::Missing) => return Err(unusable("was redacted")),
                    loaded => loaded?,
                };
                let read = move |bytes: &[u8]| {
                    let _permit = permit;
                    let parsed = parse_measurement(&record, bytes);
                    let (query, mut reading) = parsed.ok_or(CalculationError::NoTable(id))?;
                    if let Data::Lines { lines, .. } = &mut reading.data {
                        apply_roles(lines, &record, bytes, &roles);
                    }
                    let data =
                        payload.and_then(|it| it.to_table()).map_or(reading.data, Data::Table);
                    read_response(id, (query, &summary), data, bytes)
                };
                parse_blob(self.bodies.as_ref(), ledger, blob, read).await?
            }
            _ if StoredFile::find(state, id).is_ok() => {
                self.read_file_table(ledger, state, id, permit.clone()).await?
            }
            _ => Err(CalculationError::NoTable(id)),
        };
        table.map_err(|error| explain(&error, ""))
    }

    /// The search of `id` with as many lines as its source allows; `None` if it has no more.
    pub(super) async fn plan_full_search(
        &self,
        state: &State,
        caller: &Caller,
        id: EvidenceId,
    ) -> Result<Option<RunRequest>, ApiError> {
        const OPERATION: &str = "could not fetch all lines";
        let run = self.queries.authorize_repeat(state, caller, id, OPERATION).await?;
        let page = state.evidence.get(&id).filter(|record| record.is_page());
        let Some((raw, summary)) = page.and_then(|it| raw_of(it).zip(it.summary())) else {
            return Ok(None);
        };
        let source = self.sources.find(&run.source).ok_or(ApiError::Missing)?;
        let max_bytes = source.config().policy.max_body_bytes() / 100 * RESPONSE_PERCENT;
        let fitting = max_bytes.saturating_mul(summary.items.max(1)) / raw.size_bytes.max(1);
        if fitting <= summary.items {
            let why = format!("more would exceed the largest response that {} allows", run.source);
            return Err(refuse(OPERATION, why, "Search a shorter window, or upload the log."));
        }
        let size = u32::try_from(fitting).unwrap_or(u32::MAX).min(MAX_PAGE_SIZE);
        let query = run.query.ask.with_page_size(size).map(|spec| Query { ask: spec, ..run.query });
        query.map(|query| RunRequest::repeat(state, id, query)).transpose()
    }
}
