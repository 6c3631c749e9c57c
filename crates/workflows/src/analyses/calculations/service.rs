//! Implements [`CalculationService`].

use super::inputs::check_usable;
use super::lane::Lane;
use super::{
    Calculated, FAILED, MAX_QUERY_WAIT, MAX_TABLES, build_command, explain, instant, tally,
};
use crate::analyses::calculations::Calculations;
use analysis::framework::views::ResultView;
use async_trait::async_trait;
use core_services::failed;
use core_services::parsing::{StoredEvidence, hold_memory, require_reads};
use core_services::requests::refusal::refuse;
use evidence::query::{Query, QuerySpec};
use ledger::access::authorization::{Act, may};
use ledger::decide::decide;
use ledger::id::{CommandId, EvidenceId, Slug};
use ledger::model::state::State;
use ledger::rules::episodes::RuleStatus;
use ledger::rules::evidence_title::title_evidence;
use numbers::calculation::{build_comparison, has_workers};
use recovery::episode_comparison;
use recovery::episode_comparison::stored::TallyView;
use report::NumberPoints;
use service_types::calculations::{Catalog, Formula, NewCalculation};
use service_types::error::ApiError;
use service_types::numbers::{Claim, TracedNumber};
use service_types::records::RunStarted;
use service_types::tally::{NewTally, Tally};
use services::CalculationService;
use services::caller::Session;
use std::time::Duration;
use tokio::time::Instant;

const UNREAD_WARNING: &str = "The last episode is taken to go on until now, but no reading of its \
    rule confirms that. It may have ended, or be several episodes.";

/// The limit on claims in one request.
const MAX_CLAIMS: usize = 50;

/// Fits the longest text that can be recorded.
const MAX_TEXT_BYTES: usize = 100_000;

/// After this, the numbers of a request are reported as unsearched.
const MAX_WAIT: Duration = Duration::from_secs(10);

#[async_trait]
impl CalculationService for Calculations {
    async fn calculate(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        NewCalculation { stream, formula }: NewCalculation,
    ) -> Result<EvidenceId, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let caller = &session.caller()?;
        let rerun_of = if let Formula::Rerun(id) = formula { Some(id) } else { None };
        let written = match &formula {
            Formula::Sql(sql) => sql.trim(),
            Formula::Rerun(id) => find_sql(&state, *id)?,
            // It is generated once the caller is authorized.
            Formula::Comparison { .. } => "SELECT",
        };
        // Check the role, the stream and the length of the SQL before doing any work.
        let now = self.clock.now();
        let draft = Query { ask: QuerySpec::calculation(written, &[]), window: instant(now) };
        let draft = build_command(&stream, draft, rerun_of);
        self.access.check_token_scope(caller, &draft)?;
        decide(&state, &may(&state, &caller.actor, Act::Write(&draft))?, &draft, now)?;

        let sql = match &formula {
            Formula::Comparison { inputs, label, statistic } => {
                let write = async {
                    let lane = self.choose_lane(&ledger, &state, inputs).await;
                    let permit = lane.wait(&ledger).await?;
                    let tables = self.read_tables((&ledger, &state), inputs, &permit).await?;
                    let titles = inputs.map(|id| {
                        state
                            .evidence
                            .get(&id)
                            .map(|input| title_evidence(&state, input))
                            .unwrap_or_default()
                    });
                    let (label, statistic) = (label.clone(), *statistic);
                    let write = move || {
                        let sides: Vec<_> =
                            tables.iter().zip(titles.iter().map(String::as_str)).collect();
                        let sides = sides.try_into().map_err(|_| ApiError::Missing)?;
                        build_comparison(sides, label.as_deref(), statistic)
                            .map_err(|error| explain(&error, ""))
                    };
                    permit.run_blocking(write).await?
                };
                hold_memory(write).await?
            }
            Formula::Sql(_) | Formula::Rerun(_) => written.to_owned(),
        };
        let mut lane = if has_workers() { Lane::Small } else { Lane::Large };
        let calculated = loop {
            match hold_memory(self.run_sql((&ledger, &state), &sql, lane)).await? {
                Some(calculated) => break calculated,
                None => lane = Lane::Large,
            }
        };
        self.record_detached(caller, ledger, command_id, (stream, rerun_of), calculated).await
    }

    async fn describe_tables(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: &[EvidenceId],
    ) -> Result<Catalog, ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        let ids = evidence.get(..MAX_TABLES).unwrap_or(evidence);
        let is_ready = |state: &State| !ids.iter().any(|id| state.is_pending(*id));
        self.incidents.wait_until(&ledger, &is_ready, self.tasks.deadline(MAX_QUERY_WAIT)).await?;
        // Access may have changed meanwhile.
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        hold_memory(self.read_catalog(&ledger, &state, ids)).await
    }

    async fn fetch_all_lines(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        evidence: EvidenceId,
    ) -> Result<Option<RunStarted>, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let caller = &session.caller()?;
        let Some(request) = self.plan_full_search(&state, caller, evidence).await? else {
            return Ok(None);
        };
        self.queries.enqueue(caller, (&ledger, &state), command_id, request).await.map(Some)
    }

    async fn compare_with_episodes(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        mut request: NewTally,
    ) -> Result<EvidenceId, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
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
        self.access.check_token_scope(caller, &draft)?;
        decide(&state, &may(&state, &caller.actor, Act::Write(&draft))?, &draft, started)?;
        // The recorded episodes may be out of date if nobody has looked at the overview.
        self.follower.check_lanes(&ledger).await?;
        let state = self.incidents.state(&ledger).await?;
        let input = check_usable(&state, request.evidence)?;
        let episodes =
            episode_comparison::list_episodes(&state, self.clock.now()).map_err(tally::explain)?;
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
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let input = request.evidence.to_string();
        let compared = hold_memory(self.compute_tally(&ledger, &state, episodes, request)).await?;
        let mut stored = compared.map_err(|error| {
            refuse(tally::FAILED, error.to_string(), shortfall.as_deref().unwrap_or(error.hint()))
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

    async fn read_tally(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
    ) -> Result<Tally, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        if !state.find_run(evidence).is_some_and(|run| run.query.ask.is_tally()) {
            return Err(refuse(
                "could not load the comparison",
                format!("{evidence} is not a comparison with the episodes"),
                "Choose other evidence.",
            ));
        }
        let stored = StoredEvidence { blobs: self.bodies.as_ref(), ledger: &ledger, state: &state };
        Ok(require_reads(TallyView::read(&stored, evidence)).await?.0)
    }

    async fn trace_numbers(
        &self,
        session: &Session,
        slug: &Slug,
        claims: &[Claim],
    ) -> Result<Vec<Vec<TracedNumber>>, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let bytes: usize = claims.iter().map(|claim| claim.text.len()).sum();
        if claims.len() > MAX_CLAIMS || bytes > MAX_TEXT_BYTES {
            return Err(refuse(
                "could not check the numbers",
                format!("the limit is {MAX_CLAIMS} texts and {MAX_TEXT_BYTES} bytes at a time"),
                "Shorten the text.",
            ));
        }
        let deadline = Instant::now() + MAX_WAIT;
        let mut results = Vec::new();
        for claim in claims {
            results.push(self.trace_passages(&ledger, &state, claim, deadline).await?);
        }
        Ok(results)
    }

    async fn list_number_points(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
    ) -> Result<NumberPoints, ApiError> {
        let (ledger, current) = self.access.authorize_incident(session, slug).await?;
        // Redactions apply to earlier times too.
        let state = State { redactions: current.redactions.clone(), ..state.clone() };
        self.find_number_points(&ledger, &state, MAX_WAIT).await
    }
}

fn find_sql(state: &State, id: EvidenceId) -> Result<&str, ApiError> {
    let sql = state.find_run(id).and_then(|run| run.query.ask.find_sql());
    let why = || format!("{id} is not a calculation in SQL");
    sql.ok_or_else(|| refuse(FAILED, why(), "Choose a calculation to run again."))
}
