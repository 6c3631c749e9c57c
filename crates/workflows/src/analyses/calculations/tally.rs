//! Compares a result with the episodes, after running its query over all of them if need be.

use super::inputs::check_usable;
use super::{Calculations, MAX_QUERY_WAIT};
use core_services::parsing::{parse_evidence, parse_measurement};
use core_services::queries::comparison::has_own_times;
use core_services::queries::runs::{RunRequest, WIDER_STEP};
use core_services::requests::ids::derive_command;
use core_services::requests::refusal::refuse;
use evidence::query::Query;
use evidence::time::Window;
use ledger::id::{CommandId, EvidenceId, LedgerId};
use ledger::model::state::{Evidence, State};
use recovery::episode_comparison::{self, Signals, StoredTally, TallyError};
use service_types::error::ApiError;
use service_types::records::RunStarted;
use service_types::tally::NewTally;
use services::caller::Caller;

pub(super) const FAILED: &str = "could not compare with the episodes";

impl Calculations {
    /// A recording has no answer to a new query.
    pub(crate) fn plan_wider(&self, input: &Evidence, episodes: &[Window]) -> Option<Query> {
        let run = input.run().filter(|run| !has_own_times(&run.query.ask))?;
        let source =
            self.catalog.describe_source(&run.source).filter(|source| !source.recording)?;
        let now = self.clock.now();
        let query = episode_comparison::plan_query(
            &run.query,
            input.summary()?,
            episodes,
            source.max_points,
            now,
        )?;
        // A stressed source is left to refuse the window, instead of getting it in many pieces.
        let policy = self.sources.find(&run.source)?.config().policy.clone();
        let piece_secs = policy.max_window_hours.map(|hours| hours.saturating_mul(3_600));
        let piece_secs =
            piece_secs.filter(|secs| !policy.stressed && i64::from(*secs) < query.window.secs());
        Some(Query { ask: query.ask.with_pieces(piece_secs), ..query })
    }

    /// Runs `query` beside `input` with the caller's own access, and waits for its result.
    pub(crate) async fn run_wider(
        &self,
        caller: &Caller,
        (ledger, state): (&LedgerId, &State),
        command_id: &CommandId,
        input: EvidenceId,
        query: Query,
    ) -> Result<EvidenceId, ApiError> {
        self.queries.authorize_repeat(state, caller, input, FAILED).await?;
        let request = RunRequest::repeat(state, input, query)?;
        let command_id = derive_command(command_id, WIDER_STEP);
        let id = match self.queries.enqueue(caller, (ledger, state), &command_id, request).await? {
            RunStarted::InLine { evidence, .. } => evidence,
            RunStarted::NotSent { reason, .. } => {
                return Err(refuse(FAILED, reason.what, &reason.todo));
            }
        };
        let has_ended = |state: &State| state.find_run(id).is_some() && !state.is_pending(id);
        self.incidents.wait_until(ledger, &has_ended, self.tasks.deadline(MAX_QUERY_WAIT)).await?;
        let state = self.incidents.state(ledger).await?;
        match check_usable(&state, id)?.summary() {
            Some(_) => Ok(id),
            None => Err(refuse(FAILED, format!("{id} ended without a result"), "Run it again.")),
        }
    }

    pub(crate) async fn compute_tally(
        &self,
        ledger: &LedgerId,
        state: &State,
        episodes: Vec<Window>,
        request: NewTally,
    ) -> Result<Result<StoredTally, TallyError>, ApiError> {
        let (id, compared) = (request.evidence, episodes.clone());
        let compare = move |signals| episode_comparison::compare(signals, &compared, &request);
        self.analyze_signals(ledger, state, id, episodes, compare).await
    }

    /// Applies `analyze` to any result over time. Rows are counted in steps that suit `episodes`.
    pub(crate) async fn analyze_signals<T: Send + 'static, E: From<TallyError> + Send + 'static>(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: EvidenceId,
        episodes: Vec<Window>,
        analyze: impl FnOnce(Signals) -> Result<T, E> + Send + 'static,
    ) -> Result<Result<T, E>, ApiError> {
        let permit = self.choose_lane(ledger, state, &[id]).await.wait(ledger).await?;
        if let Some(summary) = check_usable(state, id)?.summary().cloned() {
            let parse = move |record: &Evidence, body: &[u8]| {
                let (query, reading) = parse_measurement(record, body)?;
                Some(Signals::read(query, &summary, &reading, body))
            };
            if let Some(signals) =
                parse_evidence(self.bodies.as_ref(), ledger, state, id, parse).await?
            {
                return permit.run_blocking(move || analyze(signals)).await;
            }
        }
        let table = self.read_table((ledger, state), id, &permit).await?;
        permit
            .run_blocking(move || {
                analyze(table.to_signals(&episodes).ok_or(TallyError::NotOverTime)?)
            })
            .await
    }
}

pub(super) fn explain(error: TallyError) -> ApiError {
    refuse(FAILED, error.to_string(), error.hint())
}
