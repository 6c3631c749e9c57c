//! Fills the Kafka pages and runs Kafka's playbooks when the alert is about Kafka.
//!
//! Most sources lack the metrics of some analysis, whose page then says how to get the data. The first
//! look therefore reports only a query that failed, or that no analysis could run at all.

use super::{FirstLook, Skip};
use crate::alerts::lanes::Lane;
use core_services::queries::targets::{SourceFacts, Target};
use core_services::requests::actors::system_caller;
use core_services::requests::ids;
use evidence::time::Window;
use kafka_analysis::answers::{AlertScope, refused_writes};
use kafka_analysis::{consumer_groups, leadership, request_path};
use ledger::id::{CommandId, EvidenceId};
use ledger::model::state::State;
use ledger::rules::kafka_defaults::{KafkaPage, choose_filter};
use service_types::changes::Windows;
use service_types::consumer_groups::ConsumerGroupsQuery;
use service_types::error::ApiError;
use service_types::records::{LeadershipQueryForm, RunStarted};
use std::future::pending;

/// The histories start this long before the window, like the alert's chart, to show what was usual.
const LEAD_IN_SECS: i64 = 900;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    Leadership,
    RefusedWrites,
    ConsumerGroups,
    RequestPath,
}

impl Step {
    /// The cheapest come first.
    const ALL: [Self; 4] =
        [Self::Leadership, Self::RefusedWrites, Self::ConsumerGroups, Self::RequestPath];

    fn suits(self, alert: &AlertScope) -> bool {
        alert.is_about_kafka || alert.is_about_lag && self == Self::ConsumerGroups
    }
}

impl FirstLook {
    /// Runs the steps that suit the alert, on the source of its chart. Without a chart, it takes the
    /// first source of metrics on which one of them can run.
    pub(super) async fn analyze_kafka(&self, windows: Windows) {
        let Ok(state) = self.service.incidents.state(&self.ledger).await else { return };
        let alert = AlertScope::read(&state);
        let chart = state.find_alert_chart().and_then(|id| state.find_run(id));
        let mut targets = self.service.sources.list_scan_targets(&state);
        targets.retain(|target| {
            target.has_metrics
                && !target.is_recording
                && chart.is_none_or(|run| run.source == target.source)
        });
        let mut obstacle = None;
        for target in &targets {
            let mut has_run = false;
            for step in Step::ALL.into_iter().filter(|step| step.suits(&alert)) {
                match Box::pin(self.run_step(target, step, windows)).await {
                    Ok(()) => has_run = true,
                    Err(skip) => obstacle = obstacle.or(Some(skip)),
                }
            }
            if has_run {
                if alert.is_about_kafka
                    && let Err(skip) = Box::pin(self.run_playbooks(target, windows.incident)).await
                {
                    self.omissions().kafka = Some(skip);
                }
                return;
            }
        }
        if alert.is_about_kafka {
            self.omissions().kafka = obstacle;
        }
    }

    /// Repeats the only step that has a baseline, if a first look has run it.
    pub(super) async fn compare_requests_again(&self, windows: Windows) -> Result<(), Skip> {
        let state = self.service.incidents.state(&self.ledger).await?;
        let is_comparison = |id: EvidenceId| {
            state.is_from_first_look(id)
                && state.find_analysis_run(id).is_some_and(|run| run.analysis == request_path::NAME)
        };
        let Some(earlier) = state.evidence.values().rfind(|record| is_comparison(record.id)) else {
            return Ok(());
        };
        let targets = self.service.sources.list_scan_targets(&state);
        let target = targets
            .iter()
            .find(|target| target.stream == earlier.stream)
            .ok_or(ApiError::Missing)?;
        self.run_step(target, Step::RequestPath, windows).await
    }

    /// Fails if the step's queries could not be queued. Keeps its permit until they have all ended.
    async fn run_step(&self, target: &Target, step: Step, windows: Windows) -> Result<(), Skip> {
        let permit = self.acquire_lane(&target.source, Lane::Analyses).await?;
        let known =
            self.service.incidents.state(&self.ledger).await?.evidence.keys().next_back().copied();
        // With the same ID, a second attempt on a busy source does not repeat the queued queries.
        let command_id = ids::command();
        permit
            .submit_when_admitted(|| self.submit_step(target, step, windows, &command_id))
            .await?;
        let queries = list_queries(&*self.service.incidents.state(&self.ledger).await?, known);
        let have_ended = |state: &State| !queries.iter().any(|id| state.is_pending(*id));
        let state = self.service.incidents.wait_until(&self.ledger, &have_ended, pending()).await?;
        for id in &queries {
            let Some(run) = state.find_run(*id) else { continue };
            if let Some(answer) = run.answer() {
                permit.count_answer(answer).await;
            }
            if run.answer().is_none_or(|answer| answer.summary.reason.is_some()) {
                self.omissions().kafka = Some(Skip::because(format!("the query {id} failed")));
            }
        }
        self.scan_ended.notify_one();
        Ok(())
    }

    async fn submit_step(
        &self,
        target: &Target,
        step: Step,
        windows: Windows,
        command_id: &CommandId,
    ) -> Result<RunStarted, ApiError> {
        let Self { service, ledger, .. } = self;
        let (state, caller) = (service.incidents.state(ledger).await?, system_caller());
        let source = service
            .queries
            .open_source(&caller, (ledger, &state), command_id, &target.stream)
            .await?;
        let incident = windows.incident;
        let history = Window { start: incident.start.plus_secs(-LEAD_IN_SECS), ..incident };
        let (stream, from, to) =
            (target.stream.clone(), history.start.rfc3339(), history.end.rfc3339());
        match step {
            Step::Leadership => {
                let only = choose_filter(&state, KafkaPage::Leadership);
                let form = LeadershipQueryForm::new(stream, only, from, to);
                leadership::run_first_queries(&source.for_analysis(leadership::NAME), &form).await
            }
            Step::RefusedWrites => {
                let filter = choose_filter(&state, KafkaPage::Leadership);
                refused_writes::run_query(
                    &source.for_analysis(refused_writes::NAME),
                    history,
                    &filter,
                )
                .await
            }
            Step::ConsumerGroups => {
                let only = choose_filter(&state, KafkaPage::ConsumerGroups);
                let query = ConsumerGroupsQuery { stream, from, to, only };
                consumer_groups::run_queries(&source.for_analysis(consumer_groups::NAME), &query)
                    .await
            }
            Step::RequestPath => {
                let form = request_path::build_default_form(&state, stream, windows);
                let runs =
                    request_path::run_queries(&source.for_analysis(request_path::NAME), &form)
                        .await?;
                runs.into_iter().next().ok_or(ApiError::Missing)
            }
        }
    }
}

/// The queries that the steps have queued after `known`. The alert's history is read meanwhile.
fn list_queries(state: &State, known: Option<EvidenceId>) -> Vec<EvidenceId> {
    let analyses =
        [leadership::NAME, refused_writes::NAME, consumer_groups::NAME, request_path::NAME];
    let is_of_step = |id: EvidenceId| {
        state.find_analysis_run(id).is_some_and(|run| analyses.contains(&run.analysis.as_str()))
    };
    let later = state.evidence.keys().copied().filter(|id| Some(*id) > known);
    later.filter(|id| state.is_from_first_look(*id) && is_of_step(*id)).collect()
}
