//! Runs the checks of Kafka's playbooks in a first look, one query at a time.

use super::{FirstLook, Skip};
use crate::alerts::lanes::Lane;
use core_services::queries::targets::Target;
use core_services::requests::actors::system_caller;
use core_services::requests::ids;
use evidence::time::Window;
use ledger::model::event::{Event, ItemEvent};
use ledger::rules::kafka_defaults::{KafkaPage, choose_filter};
use playbooks::{PlannedCheck, Playbook, metric_pattern, plan_check_queries};
use service_types::error::ApiError;
use service_types::playbooks::RunChecksRequest;
use service_types::records::RunStarted;

impl FirstLook {
    /// Stops at the first check that fails. `window` has no baseline, which may hold an earlier fault.
    pub(super) async fn run_playbooks(&self, metrics: &Target, window: Window) -> Result<(), Skip> {
        let mut playbooks: Vec<_> = self.service.analyzer.playbooks().iter().collect();
        playbooks.retain(|playbook| metric_pattern(&[playbook]).contains("kafka"));
        let mut plan = self.plan_checks(metrics, &playbooks, window).await?;
        // What rules a match out comes first, so that an unfinished run suggests nothing wrongly.
        plan.sort_by_key(|planned| is_key(&playbooks, planned));
        self.run_checks(metrics, &plan).await?;
        self.scan_ended.notify_one();
        let Some(metric_check) = plan.first() else { return Ok(()) };
        let mut outcome = Ok(());
        for target in self.list_targets().await {
            if self.service.analyses.has_live_logs(&target.source) {
                outcome = outcome.and(self.run_log_checks(&target, &playbooks, metric_check).await);
            }
        }
        outcome
    }

    async fn run_log_checks(
        &self,
        logs: &Target,
        playbooks: &[&Playbook],
        metric_check: &PlannedCheck,
    ) -> Result<(), Skip> {
        let Self { service, ledger, .. } = self;
        // Planning may ask the source how its lines name the scope.
        let permit = self.acquire_lane(&logs.source, Lane::Analyses).await?;
        permit.check_source().await?;
        let caller = system_caller();
        let searches = service
            .analyses
            .plan_log_checks(&caller, ledger, &logs.stream, playbooks, metric_check)
            .await?;
        drop(permit);
        self.run_checks(logs, &searches).await
    }

    async fn plan_checks(
        &self,
        target: &Target,
        playbooks: &[&Playbook],
        window: Window,
    ) -> Result<Vec<PlannedCheck>, Skip> {
        let Self { service, ledger, .. } = self;
        let permit = self.acquire_lane(&target.source, Lane::Analyses).await?;
        permit.check_source().await?;
        let (state, caller, command_id) =
            (service.incidents.state(ledger).await?, system_caller(), ids::command());
        let source = service
            .queries
            .open_source(&caller, (ledger, &state), &command_id, &target.stream)
            .await?;
        let request = RunChecksRequest {
            stream: target.stream.clone(),
            playbook: String::new(),
            from: window.start.rfc3339(),
            to: window.end.rfc3339(),
            matchers: choose_filter(&state, KafkaPage::Playbooks),
        };
        // A source that has only lag has the metrics of no check, which is no failure.
        Ok(plan_check_queries(&source, playbooks, &request).await.unwrap_or_default())
    }

    async fn run_checks(&self, target: &Target, plan: &[PlannedCheck]) -> Result<(), Skip> {
        for planned in plan {
            let permit = self.acquire_lane(&target.source, Lane::Analyses).await?;
            let (id, _) = self.run_query(&permit, || self.submit_check(target, planned)).await?;
            let title =
                Event::Item(ItemEvent::Titled { item: id.into(), title: planned.title.clone() });
            self.record(|_| vec![title.clone()]).await?;
        }
        Ok(())
    }

    async fn submit_check(
        &self,
        target: &Target,
        planned: &PlannedCheck,
    ) -> Result<RunStarted, ApiError> {
        let Self { service, ledger, .. } = self;
        let (state, caller, command_id) =
            (service.incidents.state(ledger).await?, system_caller(), ids::command());
        let source = service
            .queries
            .open_source(&caller, (ledger, &state), &command_id, &target.stream)
            .await?;
        source.submit_check("check", planned.query.clone(), planned.check.clone()).await
    }
}

fn is_key(playbooks: &[&Playbook], planned: &PlannedCheck) -> bool {
    let own = playbooks.iter().filter(|playbook| playbook.id == planned.check.playbook);
    own.flat_map(|playbook| &playbook.checks)
        .any(|check| check.key && check.id == planned.check.check)
}
