//! Fills the Consumer groups page when the alert is about consumer lag.

use super::{FirstPass, Skip};
use crate::alerts::lanes::Lane;
use crate::commands::execute::system_actor;
use crate::ids;
use analysis::changes::suggest_matchers;
use analysis::kafka::consumer_groups::{NAME, run_queries};
use api::consumer_groups::ConsumerGroupsQuery;
use api::error::ApiError;
use api::records::RunStarted;
use evidence::promql::metric_names;
use ledger::id::EvidenceId;
use ledger::state::State;
use std::future::pending;

impl FirstPass {
    /// Queries the groups over the window of the alert's chart, on its source.
    pub(super) async fn read_consumer_groups(&self) -> Result<(), Skip> {
        let state = self.engine.state(&self.ledger).await?;
        let chart = state.find_alert_chart().and_then(|id| state.evidence.get(&id));
        let Some((chart, run)) = chart.and_then(|chart| Some((chart, chart.run()?))) else {
            return Ok(());
        };
        if !metric_names(run.query.ask.text()).iter().any(|name| is_consumer_lag(name)) {
            return Ok(());
        }
        let (place_matchers, _component_matchers) = suggest_matchers(&state);
        let query = ConsumerGroupsQuery {
            stream: chart.stream.clone(),
            from: run.query.window.start.rfc3339(),
            to: run.query.window.end.rfc3339(),
            only: place_matchers,
        };
        let turn = self.wait_for_turn(&run.source, Lane::Charts).await?;
        self.run_query(&turn, || self.submit_group_queries(&query)).await?;
        // The end of the first look would cancel the queries that are slower than the snapshot.
        let have_ended = |state: &State| {
            let is_own = |id: EvidenceId| {
                state.find_analysis_run(id).is_some_and(|run| run.analysis == NAME)
            };
            !state.evidence.keys().any(|id| state.is_pending(*id) && is_own(*id))
        };
        self.engine.wait_until(&self.ledger, &have_ended, pending()).await?;
        Ok(())
    }

    async fn submit_group_queries(
        &self,
        query: &ConsumerGroupsQuery,
    ) -> Result<RunStarted, ApiError> {
        let Self { engine, ledger, .. } = self;
        let state = engine.state(ledger).await?;
        let actor = system_actor();
        let command_id = ids::command();
        let source =
            engine.open_source(&actor, (ledger, &state), &command_id, &query.stream).await?;
        run_queries(&source.for_analysis(NAME), query).await
    }
}

/// The lag may come from kafka_exporter, from another exporter or from the consumers themselves.
fn is_consumer_lag(metric: &str) -> bool {
    let name = metric.to_ascii_lowercase();
    name.contains("consumer") && name.split(['_', ':', '.']).any(|word| word == "lag")
}
