//! Compares a result with the episodes, after running its query over all of them if need be.

use super::inputs::check_usable;
use super::{Calculated, MAX_QUERY_WAIT, build_command, instant};
use crate::parsing::{hold_memory, parse_evidence, parse_measurement};
use crate::queries::comparison::has_own_times;
use crate::queries::runs::{RunRequest, WIDER_STEP};
use crate::requests::actors::signed_in;
use crate::requests::ids::derive_command;
use crate::requests::refusal::refuse;
use crate::{Engine, failed};
use analysis_base::metrics::episode_comparison::{self, Signals, StoredTally, TallyError};
use api::caller::{Caller, Session};
use api::error::ApiError;
use api::records::RunStarted;
use api::tally::NewTally;
use evidence::query::{Query, QuerySpec};
use evidence::time::Window;
use ledger::access::authorization::{Act, may};
use ledger::decide::decide;
use ledger::id::{CommandId, EvidenceId, LedgerId, Slug};
use ledger::model::actor::Actor;
use ledger::model::state::{Evidence, State};
use ledger::rules::episodes::RuleStatus;

const FAILED: &str = "could not compare with the episodes";
const UNREAD_WARNING: &str = "The last episode is taken to go on until now, but no reading of its \
    rule confirms that. It may have ended, or be several episodes.";

impl Engine {
    pub(super) async fn record_tally(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        mut request: NewTally,
    ) -> Result<EvidenceId, ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let caller = &session.caller()?;
        let chosen = state.evidence.get(&request.evidence).ok_or(ApiError::Missing)?;
        let stream = request.stream.take().unwrap_or_else(|| chosen.stream.clone());
        if chosen.run().is_some_and(|run| run.query.ask.is_tally()) {
            request.evidence = chosen.inputs().pop().ok_or(ApiError::Missing)?;
        }
        // Check the role and the stream before doing any work.
        let started = self.clock.now();
        let spec = QuerySpec::tally("Draft", &request.evidence.to_string());
        let draft = build_command(&stream, Query { ask: spec, window: instant(started) }, None);
        self.check_token_scope(caller, &draft)?;
        decide(&state, &may(&state, &caller.actor, Act::Write(&draft))?, &draft, started)?;
        // The recorded episodes may be out of date if nobody has looked at the overview.
        self.follower().check_lanes(&ledger).await?;
        let state = self.state(&ledger).await?;
        let input = check_usable(&state, request.evidence)?;
        let episodes =
            episode_comparison::list_episodes(&state, self.clock.now()).map_err(explain)?;
        let is_unread = state.list_lanes().list_counted().any(|lane| {
            // An episode that outlasts its only result is cut at that end.
            let is_lost = lane.status.is_unknown() && lane.status != RuleStatus::ResultEnded;
            (is_lost || lane.as_of.is_none())
                && lane.episodes.last().is_some_and(|last| last.cleared.is_none())
        });

        let mut shortfall = None;
        if request.may_query
            && let Some(query) = self.plan_wider(input, &episodes)
        {
            match self.run_wider(caller, (&ledger, &state), command_id, input.id, query).await {
                Ok(wider) => request.evidence = wider,
                Err(ApiError::Refused { refusal }) => shortfall = Some(refusal.why),
                Err(error) => return Err(error),
            }
        }
        let shortfall = shortfall.map(|why| {
            format!("The query could not be run over all episodes: {}.", why.trim_end_matches('.'))
        });
        // Access may have changed meanwhile.
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let input = request.evidence.to_string();
        let compared = hold_memory(self.compute_tally(&ledger, &state, episodes, request)).await?;
        let mut stored = compared.map_err(|error| {
            refuse(FAILED, error.to_string(), shortfall.as_deref().unwrap_or(error.hint()))
        })?;
        for warning in shortfall.into_iter().chain(is_unread.then(|| UNREAD_WARNING.to_owned())) {
            stored.warn(warning);
        }
        let spec = QuerySpec::tally(&episode_comparison::describe_query(&stored.tally), &input);
        let calculated = Calculated {
            query: Query { ask: spec, window: stored.tally.covered },
            body: serde_json::to_vec(&stored).map_err(failed)?,
            reading: stored.reading,
            started,
        };
        self.record_detached(caller, ledger, command_id, (stream, None), calculated).await
    }

    /// A recording has no answer to a new query.
    fn plan_wider(&self, input: &Evidence, episodes: &[Window]) -> Option<Query> {
        let run = input.run().filter(|run| !has_own_times(&run.query.ask))?;
        let source = self.describe_source(&run.source).filter(|source| !source.recording)?;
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
    async fn run_wider(
        &self,
        caller: &Caller,
        (ledger, state): (&LedgerId, &State),
        command_id: &CommandId,
        input: EvidenceId,
        query: Query,
    ) -> Result<EvidenceId, ApiError> {
        self.authorize_repeat(state, caller, input, FAILED).await?;
        let request = RunRequest::repeat(state, input, query)?;
        let command_id = derive_command(command_id, WIDER_STEP);
        let id = match self.enqueue(caller, (ledger, state), &command_id, request).await? {
            RunStarted::InLine { evidence, .. } => evidence,
            RunStarted::NotSent { reason, .. } => {
                return Err(refuse(FAILED, reason.what, &reason.todo));
            }
        };
        let has_ended = |state: &State| state.find_run(id).is_some() && !state.is_pending(id);
        self.wait_until(ledger, &has_ended, self.tasks().deadline(MAX_QUERY_WAIT)).await?;
        let state = self.state(ledger).await?;
        match check_usable(&state, id)?.summary() {
            Some(_) => Ok(id),
            None => Err(refuse(FAILED, format!("{id} ended without a result"), "Run it again.")),
        }
    }

    async fn compute_tally(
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

fn explain(error: TallyError) -> ApiError {
    refuse(FAILED, error.to_string(), error.hint())
}
