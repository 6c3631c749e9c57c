//! Evaluates every playbook against an incident's evidence.

use super::Analyzer;
use super::playbook_history::{self, RecordedQuery, RecordedRun};
use crate::parsing::{parse_evidence, parse_response, require_reads};
use analysis::framework::registry::PlaybookMatch;
use analysis::framework::selection::captured_at;
use futures::FutureExt;
use ledger::access::authorization::{Act, may};
use ledger::id::{AnyId, EvidenceId, LedgerId, Slug, StreamKey};
use ledger::model::command::{Command, HypothesisCommand};
use ledger::model::state::{Progress, State};
use playbooks::{
    Check, Evaluation, Measurement, Playbook, Status, UploadedFile, assess, measure_query,
};
use service_types::error::ApiError;
use service_types::playbooks::{
    CheckResult, CheckStatus, PlaybookReport, PlaybookResult, RunSelection,
};
use services::caller::{Caller, Session};
use std::collections::BTreeMap;
use views::chip::{Chips, chip};

impl Analyzer {
    /// Reports each check as matched, not matched or lacking data. `as_of` is an earlier state of
    /// the same incident.
    pub async fn evaluate_playbooks(
        &self,
        session: &Session,
        slug: &Slug,
        as_of: Option<&State>,
        selection: RunSelection,
    ) -> Result<PlaybookReport, ApiError> {
        let (ledger, current, _) = self.access.authorize_read(session, slug).await?;
        let state = as_of.unwrap_or(&current);
        let runs = playbook_history::list_runs(state);
        let run = playbook_history::select(&runs, selection);
        let playbooks = self.evaluate_run(&ledger, state, run).await?;
        let caller = &session.caller()?;
        let proposal = Command::Hypothesis(HypothesisCommand::Propose {
            hunch: None,
            text: String::new(),
            refuters: Vec::new(),
        });
        Ok(PlaybookReport {
            run: run.map(|run| run.summary.clone()),
            runs: runs.iter().map(|run| run.summary.clone()).collect(),
            streams: self.list_check_streams(&current, caller),
            can_file: may(&current, &caller.actor, Act::Write(&proposal)).is_ok(),
            chips: collect_chips(state, &playbooks),
            playbooks,
        })
    }

    /// The playbooks that the run of `check` suggests.
    pub(crate) async fn list_playbook_matches(
        &self,
        ledger: &LedgerId,
        state: &State,
        check: EvidenceId,
    ) -> Result<Vec<PlaybookMatch>, ApiError> {
        let runs = playbook_history::list_runs(state);
        let run =
            playbook_history::select(&runs, RunSelection { run: Some(check), files_only: false });
        let describe = |result: PlaybookResult| {
            let mut keys = result
                .checks
                .iter()
                .filter(|check| check.key && check.status == CheckStatus::Matched);
            PlaybookMatch {
                evidence: keys.find_map(|check| check.evidence.first().copied()),
                id: result.id,
                title: result.title,
                description: result.description,
                page: format!("playbooks?run={check}"),
            }
        };
        let results = self.evaluate_run(ledger, state, run).await?;
        Ok(results.into_iter().filter(|result| result.suggested).map(describe).collect())
    }

    /// The suggested playbooks come first.
    async fn evaluate_run(
        &self,
        ledger: &LedgerId,
        state: &State,
        run: Option<&RecordedRun<'_>>,
    ) -> Result<Vec<PlaybookResult>, ApiError> {
        let analyses = require_reads(self.files.analyze_files(ledger, state).map(Ok)).await?;
        let mut files = Vec::new();
        for (id, analysis) in &analyses {
            let captured_at = state.evidence.get(id).and_then(|record| captured_at(state, record));
            files.push((*id, &**analysis, captured_at));
        }
        let evaluator = Evaluator { service: self, ledger, state, run, files };
        let mut playbooks = Vec::new();
        for playbook in self.playbooks() {
            playbooks.push(evaluator.evaluate_playbook(playbook).await?);
        }
        playbooks.sort_by_key(|playbook| !playbook.suggested);
        Ok(playbooks)
    }

    fn list_check_streams(&self, state: &State, caller: &Caller) -> Vec<(StreamKey, String)> {
        let streams = state.streams.iter().filter_map(|stream| {
            let source = self.catalog.find_source(stream.source.as_ref()?).ok()?;
            self.access.authorize_stream(state, caller, &stream.key).ok()?;
            (source.descriptor().has_metrics() && !source.recording)
                .then(|| (stream.key.clone(), stream.name.clone()))
        });
        streams.collect()
    }
}

struct Evaluator<'a> {
    service: &'a Analyzer,
    ledger: &'a LedgerId,
    state: &'a State,
    run: Option<&'a RecordedRun<'a>>,
    files: Vec<UploadedFile<'a, EvidenceId>>,
}

impl Evaluator<'_> {
    async fn evaluate_playbook(&self, playbook: &Playbook) -> Result<PlaybookResult, ApiError> {
        let mut measured = BTreeMap::new();
        for check in &playbook.checks {
            let mut results = Vec::new();
            for query in self.list_queries(playbook, check) {
                results.push((self.measure_recorded(check, query).await?, Some(query.id)));
            }
            let most_conclusive =
                results.into_iter().max_by_key(|(result, _)| result.evaluate_alone(check).status);
            measured.extend(most_conclusive.map(|result| (check.id.as_str(), result)));
        }
        let reason = if measured.is_empty() { "Not queried" } else { "Metric not found" };
        let find = |check: &Check| {
            let found = measured.get(check.id.as_str()).cloned();
            found.unwrap_or_else(|| (Measurement::without_data(reason), None))
        };
        let assessment =
            assess(playbook, find, &self.files, self.run.map(|run| run.summary.window));
        let checks = playbook.checks.iter().zip(assessment.checks);
        let checks =
            checks.map(|(check, result)| self.report_check(playbook, check, result)).collect();
        let hypotheses: Vec<String> =
            playbook.hypotheses.iter().map(|entry| entry.text.trim().to_owned()).collect();
        let filed = self
            .state
            .hypotheses
            .values()
            .filter(|known| hypotheses.iter().any(|text| known.text.starts_with(text)));
        let tests = playbook.hypotheses.iter().flat_map(|hypothesis| &hypothesis.tests);
        Ok(PlaybookResult {
            id: playbook.id.clone(),
            title: playbook.title.clone(),
            description: playbook.description.clone(),
            suggested: assessment.is_suggested,
            checks,
            filed: filed.map(|known| known.id).collect(),
            hypotheses,
            tests: tests.map(|test| test.refuted_if.clone()).collect(),
            questions: playbook.questions.iter().map(|question| question.text.clone()).collect(),
            mitigations: playbook.mitigations.clone(),
            follow_ups: playbook.follow_ups.clone(),
        })
    }

    /// The check's newest query on each source.
    fn list_queries(&self, playbook: &Playbook, check: &Check) -> Vec<&RecordedQuery<'_>> {
        let mut newest = BTreeMap::new();
        for query in self.run.into_iter().flat_map(RecordedRun::list_all_queries) {
            if query.check.playbook == playbook.id && query.check.check == check.id {
                newest.entry(query.source).or_insert(query);
            }
        }
        newest.into_values().collect()
    }

    fn report_check(
        &self,
        playbook: &Playbook,
        check: &Check,
        (evaluation, evidence): (Evaluation, Vec<EvidenceId>),
    ) -> CheckResult {
        let queries = self.list_queries(playbook, check);
        let is_running = queries.iter().any(|query| *query.progress == Progress::Pending);
        CheckResult {
            id: check.id.clone(),
            title: check.title.clone(),
            key: check.key,
            status: match evaluation.status {
                _ if is_running => CheckStatus::Running,
                Status::Matched => CheckStatus::Matched,
                Status::NotMatched => CheckStatus::NotMatched,
                Status::NotEnoughData => CheckStatus::NotEnoughData,
            },
            threshold: check.describe_threshold(),
            value: evaluation.value,
            measured: evaluation.value.map(|value| check.format_value(value)),
            detail: evaluation.detail,
            note: check.note.clone(),
            evidence,
        }
    }

    async fn measure_recorded(
        &self,
        check: &Check,
        query: &RecordedQuery<'_>,
    ) -> Result<Measurement, ApiError> {
        let Self { service, ledger, state, .. } = *self;
        let obstacle = match query.progress {
            _ if state.is_retracted(query.id) => Some("The result was retracted".to_owned()),
            Progress::Pending => Some("Waiting for the source".to_owned()),
            Progress::Ended { why, .. } => Some(format!("The query did not finish: {why}")),
            Progress::Answered(answer) => answer
                .summary
                .reason
                .as_ref()
                .map(|reason| format!("Query failed: {}", reason.what)),
        };
        if let Some(reason) = obstacle {
            return Ok(Measurement::without_data(reason));
        }
        let check = check.clone();
        let parse = parse_evidence(
            service.bodies.as_ref(),
            ledger,
            state,
            query.id,
            move |record, bytes| {
                parse_response(record, bytes)
                    .map(|(query, reading)| measure_query(&check, query, &reading))
            },
        );
        match service.memory.checks.get_or_parse(ledger, state, query.id, (), parse).await {
            Err(ApiError::Missing) => {
                Ok(Measurement::without_data("The response is no longer stored"))
            }
            result => result,
        }
    }
}

fn collect_chips(state: &State, playbooks: &[PlaybookResult]) -> Chips {
    let checks = playbooks.iter().flat_map(|playbook| &playbook.checks);
    let evidence = checks.flat_map(|check| &check.evidence).map(|id| AnyId::from(*id));
    let filed = playbooks.iter().flat_map(|playbook| &playbook.filed).map(|id| AnyId::from(*id));
    evidence.chain(filed).filter_map(|id| Some((id, chip(state, id)?))).collect()
}
