//! Searches for the changes before the first episode or the start of a climb, in a first look.

use super::first_look::{FirstLook, Skip};
use super::lanes::Lane;
use analysis::framework::registry::Source;
use core_services::queries::targets::Target;
use core_services::requests::actors::system_caller;
use core_services::requests::ids;
use evidence::time::{Micros, Window};
use futures::future::join_all;
use ledger::rules::scope::Extent;
use scan::changes::EarlierSearch;
use service_types::changes::{NAME, Start, StartKind};
use service_types::error::ApiError;
use service_types::records::RunStarted;

/// Of each hour that a source allows in a query, at most this much is spent after the start.
const MAX_LATE_SECS_PER_HOUR: i64 = 900;

impl FirstLook {
    /// Records one search of each live source of metrics, or notes why it could not. The history that
    /// gives `start` must be on record.
    pub(super) async fn read_earlier_changes(&self, start: Micros) {
        if self.read_scope().await.extent == Extent::Undecided {
            return;
        }
        let mut targets = self.list_targets().await;
        targets.retain(|target| target.has_metrics && !target.is_recording);
        let outcomes =
            join_all(targets.iter().map(|target| self.search_source(target, start))).await;
        self.omissions().earlier_changes = outcomes.into_iter().find_map(Result::err);
    }

    async fn search_source(&self, target: &Target, start: Micros) -> Result<(), Skip> {
        let permit = self.acquire_lane(&target.source, Lane::Scans).await?;
        let (id, state) = self.run_query(&permit, || self.submit_search(target, start)).await?;
        self.scan_ended.notify_one();
        match state.evidence.get(&id).and_then(|record| record.summary()?.missing.first()) {
            Some(_) => {
                Err(Skip::because(format!("the search of {} is incomplete ({id})", target.source)))
            }
            None => Ok(()),
        }
    }

    async fn submit_search(&self, target: &Target, start: Micros) -> Result<RunStarted, ApiError> {
        let Self { service, ledger, .. } = self;
        let state = service.incidents.state(ledger).await?;
        let origin =
            Start::find_origin(&state).unwrap_or(Start::new(StartKind::FirstEpisode, start));
        let configured = service.sources.find(&target.source);
        let max_hours = configured.and_then(|source| source.config().policy.max_window_hours);
        let max_late_secs = i64::from(max_hours.unwrap_or(u32::MAX)) * MAX_LATE_SECS_PER_HOUR;
        let end = start
            .plus_secs(origin.error_secs().min(max_late_secs))
            .min(service.times.query_now(&state));
        let matchers = state.scope().write_matchers_for(&target.source);
        let query = EarlierSearch::new(Window { start, end }, matchers).to_query()?;
        let (caller, command_id) = (system_caller(), ids::command());
        let source = service
            .queries
            .open_source(&caller, (ledger, &state), &command_id, &target.stream)
            .await?;
        source.for_analysis(NAME).submit("", query).await
    }
}
