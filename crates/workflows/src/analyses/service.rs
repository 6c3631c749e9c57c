//! Implements [`AnalysisService`].

use super::Analyses;
use crate::following::effects::{parse_minutes, parse_window_length};
use analysis::framework::selection::within;
use async_trait::async_trait;
use core_services::files::StoredFile;
use core_services::parsing::{hold_memory, parse_evidence, require_reads};
use core_services::queries::runs::source_of;
use core_services::requests::ids;
use core_services::requests::refusal::refuse;
use core_services::results::effects::{compare_with, parse_series};
use evidence::query::QuerySpec;
use evidence::reading::Series;
use evidence::reading::reduce::{spread, spread_without_range};
use evidence::time::Window;
use ledger::access::authorization::{Act, may};
use ledger::id::{ActionId, CommandId, EvidenceId, Slug};
use ledger::model::command::{Command, CommandResult, ItemCommand};
use ledger::model::event::Effect;
use ledger::model::state::{Evidence, State};
use ledger::rules::describe_change_plainly;
use playbooks::{PlannedCheck, Playbook, plan_check_queries};
use service_types::analyses::{AnalysisResult, Descriptor, Params, QueryRequest};
use service_types::error::ApiError;
use service_types::files::FileLinks;
use service_types::playbooks::{PlaybookReport, RunChecksRequest, RunSelection};
use service_types::records::{EffectForm, RunStarted};
use services::AnalysisService;
use services::caller::Session;

/// The coarsest query step. Short windows are measured with a finer one.
const STEP_SECS: u32 = 30;

/// Change summaries skip confidence intervals above this many series, because one page loads a
/// dozen summaries.
const MAX_SERIES_WITH_INTERVALS: usize = 20;

#[async_trait]
impl AnalysisService for Analyses {
    fn list_analyses(&self) -> Vec<Descriptor> {
        self.analyzer.registry().all().iter().map(|analysis| analysis.describe()).collect()
    }

    async fn analyze(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        name: &str,
        params: &Params,
    ) -> Result<AnalysisResult, ApiError> {
        let (ledger, _) = self.access.authorize_incident(session, slug).await?;
        let analysis = self.analyzer.registry().find(name).ok_or(ApiError::Missing)?;
        let context = self.analyzer.open_context(&ledger, state).in_zone_of(session);
        let mut result = require_reads(hold_memory(analysis.analyze(&context, params))).await?;
        if name == service_types::changes::NAME {
            Box::pin(self.explain_changes_in(session, state, &mut result.details)).await?;
        }
        Ok(result)
    }

    async fn run_analysis_queries(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        name: &str,
        request: QueryRequest,
    ) -> Result<Vec<RunStarted>, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let (caller, stream) = (&session.caller()?, request.stream.clone());
        let state = Box::pin(self.settle_requested_scope(caller, &ledger, state, &request)).await?;
        let source =
            self.queries.open_source(caller, (&ledger, &state), command_id, &stream).await?;
        let analysis = self.analyzer.registry().find(name).ok_or(ApiError::Missing)?;
        let source = source.in_zone_of(session).for_filtered_analysis(name, &request.matchers);
        analysis.run_queries(&source, request).await
    }

    async fn load_playbook_report(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        selection: RunSelection,
    ) -> Result<PlaybookReport, ApiError> {
        self.analyzer.evaluate_playbooks(session, slug, Some(state), selection).await
    }

    /// Queues one query for each check whose metrics the stream's source has, and searches the
    /// caller's log streams for the checks that read logs.
    async fn run_checks(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        request: &RunChecksRequest,
    ) -> Result<Vec<EvidenceId>, ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        let caller = &session.caller()?;
        let source = self
            .queries
            .open_source(caller, (&ledger, &state), command_id, &request.stream)
            .await?
            .in_zone_of(session);
        let playbooks: Vec<&Playbook> = match request.playbook.as_str() {
            "" => self.analyzer.playbooks().iter().collect(),
            id => vec![self.analyzer.find_playbook(id)?],
        };
        let plan = plan_check_queries(&source, &playbooks, request).await?;
        let mut queued = Vec::new();
        for PlannedCheck { check, title, query, .. } in plan.iter().cloned() {
            let index = queued.len();
            let evidence = match source.submit_check(&format!("run-{index}"), query, check).await? {
                RunStarted::InLine { evidence, .. } => evidence,
                RunStarted::NotSent { reason, .. } => {
                    let operation = match index {
                        0 => "could not run the checks".to_owned(),
                        _ => format!("could run only the first {index} of the checks"),
                    };
                    return Err(refuse(operation, reason.what, &reason.todo));
                }
            };
            let rename = Command::Item(ItemCommand::SetTitle { item: evidence.into(), title });
            let rename_id = ids::derive_command(command_id, &format!("title-{index}"));
            self.writer.execute(caller, &ledger, &rename_id, &rename).await?;
            queued.push(evidence);
        }
        // Only Kafka's lines are read, so a run of all playbooks on another system skips the logs.
        let is_relevant = |planned: &&PlannedCheck| {
            !request.playbook.is_empty() || planned.query.ask.text().contains("kafka")
        };
        if let Some(metric_check) = plan.iter().find(is_relevant) {
            let searching =
                self.run_log_checks(caller, &ledger, command_id, &playbooks, metric_check);
            queued.extend(Box::pin(searching).await?);
        }
        Ok(queued)
    }

    /// Files a playbook once per incident: repeating the call returns the same items. The
    /// hypotheses start untested, and cite the evidence of the key checks that matched.
    async fn file_playbook(
        &self,
        session: &Session,
        slug: &Slug,
        playbook: &str,
        selection: RunSelection,
    ) -> Result<CommandResult, ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        let caller = &session.caller()?;
        let playbook = self.analyzer.find_playbook(playbook)?;
        let report =
            self.analyzer.evaluate_playbooks(session, slug, Some(&state), selection).await?;
        let commands = self.build_filing(&state, playbook, &report).ok_or_else(|| {
            refuse(
                "could not file the hypothesis",
                "the incident has no stream to test it",
                "Add a stream.",
            )
        })?;
        // A repeated call returns the earlier result without deciding again.
        for command in &commands {
            may(&state, &caller.actor, Act::Write(command))?;
        }
        let command_id = CommandId(format!("playbook-{}-0", playbook.id));
        let incident = self.incidents.load_incident(&ledger).await?;
        Ok(self.writer.execute_all(caller, &incident, &command_id, &commands, &|_| ()).await?.made)
    }

    async fn parse_effect(
        &self,
        session: &Session,
        slug: &Slug,
        form: EffectForm,
    ) -> Result<Effect, ApiError> {
        let (_, state, _) = self.access.authorize_read(session, slug).await?;
        let source = source_of(&state, &form.stream)?;
        if !self.catalog.find_source(&source)?.descriptor().has_metrics() {
            let why = format!("{source} does not support PromQL");
            return Err(refuse(
                "reading the metric of the action",
                why,
                "Choose a stream with a Prometheus source.",
            ));
        }
        Ok(Effect {
            stream: form.stream.clone(),
            source,
            ask: QuerySpec::promql_range(form.metric.trim(), STEP_SECS),
            direction: form.direction,
            before_secs: parse_window_length(&form.before_mins)?,
            settle_secs: parse_minutes(&form.settle_mins, 0)?,
            after_secs: parse_window_length(&form.after_mins)?,
        })
    }

    async fn measure_action(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        action: ActionId,
    ) -> Result<CommandResult, ApiError> {
        let (ledger, state, _) = self.access.authorize_read(session, slug).await?;
        self.follower
            .query_and_measure(&session.caller()?, (&ledger, &state), &command_id, action)
            .await
    }

    async fn describe_change(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
        (before, after): (Window, Window),
    ) -> Result<String, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let compare = move |series: Vec<Series>| {
            let measure = if series.len() <= MAX_SERIES_WITH_INTERVALS {
                spread
            } else {
                spread_without_range
            };
            compare_with(
                measure,
                (evidence, &within(&series, before)),
                (evidence, &within(&series, after)),
            )
        };
        let parse = move |record: &Evidence, bytes: &[u8]| parse_series(record, bytes).map(compare);
        let (before, after) =
            parse_evidence(self.bodies.as_ref(), &ledger, &state, evidence, parse).await?;
        Ok(describe_change_plainly(&state, &before, &after))
    }

    async fn list_file_links(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        evidence: EvidenceId,
    ) -> Result<FileLinks, ApiError> {
        let (ledger, current, _) = self.access.authorize_read(session, slug).await?;
        let file = StoredFile::find(&current, evidence)?;
        let analysis = self.files.analyze_file(&ledger, state, evidence).await?;
        Ok(self.find_file_links(session, slug, state, &file, &analysis).await)
    }
}
