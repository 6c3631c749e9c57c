//! Chooses the step of a long range on a page: fine enough for its peaks, unless the response would
//! then be too large.
//!
//! For example, 14 days have 4,032 points at five minutes, and 200 such series fit into 32 MiB. A
//! query with 1,000 series gets a step of 30 minutes, and its result warns of that step.

use crate::queries::Queries;
use evidence::query::{Query, QuerySpec};
use evidence::reading::Data;
use evidence::time::default_step;
use ledger::id::{CommandId, LedgerId};
use ledger::model::actor::Actor;
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::plan::{DEFAULT_POINTS, Plan, Step, align_window, is_long_range};
use service_types::records::{RunForm, RunStarted};
use services::caller::Caller;
use sources::Source;
use std::time::Duration;

/// A time and a value with all its digits take up to 37 bytes. The rest is for the labels.
const SAMPLE_BYTES: u64 = 40;
/// A sample is three JSON values, and a response may have 2.5 million.
const MAX_SAMPLES: u64 = 820_000;
/// The series are counted at this many times, which is under 1% of the points of two weeks.
const COUNTED_POINTS: u32 = 30;
/// If the count takes longer, a hundred times as many points would overload the source.
const COUNT_TIMEOUT: Duration = Duration::from_secs(5);

impl Queries {
    /// Like [`run`](Self::run), whose default step REST and MCP promise.
    pub(in crate::queries) async fn run_from_page(
        &self,
        caller: &Caller,
        (ledger, state): (&LedgerId, &State),
        command_id: &CommandId,
        form: RunForm,
    ) -> Result<RunStarted, ApiError> {
        let (from, chosen) = (form.from.clone(), form.step.trim().is_empty());
        let mut request = self.resolve_request(state, form)?;
        let window = request.query.window;
        if let Some(secs) = request.query.ask.step_secs() {
            let source = self.catalog.find_source(&request.source)?;
            let plan = Plan { window, step: Step::Every { secs, chosen, piece_secs: None } };
            if let Plan { window, step: Step::Every { secs, .. } } = plan.keep_peaks(&from, &source)
            {
                request.query = Query { ask: request.query.ask.with_step(secs), window };
            }
            request.may_widen = chosen && !source.recording && is_long_range(window);
        }
        self.enqueue(caller, (ledger, state), command_id, request).await
    }

    /// Widens the step as far as the number of series requires. If they cannot be counted, the query
    /// stays as it is, and the source's limits still apply to it.
    pub(super) async fn fit_step(&self, actor: &Actor, source: &str, query: Query) -> Query {
        let is_allowed = self.access.authorize_source(&actor.id, source).await.is_ok();
        let Some(source) = self.sources.find(source).filter(|_| is_allowed) else { return query };
        let samples = (source.config().policy.max_body_bytes() / SAMPLE_BYTES).min(MAX_SAMPLES);
        let counted = self.tasks.timeout(COUNT_TIMEOUT, count_series(source, &query)).await;
        let points = match counted {
            Ok(Some(series)) => u32::try_from(samples / series.max(1)).unwrap_or(u32::MAX),
            Ok(None) => return query,
            Err(_) => DEFAULT_POINTS,
        };
        let secs = default_step(query.window, points.max(COUNTED_POINTS));
        if Some(secs) <= query.ask.step_secs() {
            return query;
        }
        Query { window: align_window(query.window, secs), ask: query.ask.with_step(secs) }
    }
}

/// The most series that the query has at one time. Pods that replace each other count once.
async fn count_series(source: &Source, query: &Query) -> Option<u64> {
    // The line break ends a comment.
    let text = format!("count({}\n)", query.ask.text());
    let spec = QuerySpec::promql_range(text, default_step(query.window, COUNTED_POINTS));
    let reading = source.look_up(Query { ask: spec, window: query.window }).await?;
    let Data::Series { series } = reading.data else { return None };
    series.first()?.points.iter().filter_map(|point| point.value.text().parse().ok()).max()
}
