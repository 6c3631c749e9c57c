//! Checks for known failure modes.

use super::format_choice;
use crate::context::{Context, to_strings};
use crate::operations::results::TimeRange;
use crate::problem::Problem;
use ledger::id::EvidenceId;
use serde::{Deserialize, Serialize};
use service_types::playbooks::{CheckResult, CheckStatus, PlaybookResult, RunSelection};
use utoipa::ToSchema;

const NO_RUN: &str = "No checks were run. The owner of a metrics stream runs them with \
    run_analysis_queries and `analysis` set to `playbooks`.";

#[derive(Deserialize, ToSchema)]
pub(super) struct AnalyzePlaybooks {
    /// Any query of the run to evaluate. Default: the latest run.
    #[schema(value_type = Option<String>)]
    evidence: Option<EvidenceId>,
}

#[derive(Serialize, ToSchema)]
pub(super) struct PlaybookPage {
    /// Absent if no checks were run, so that only files were evaluated.
    window: Option<TimeRange>,
    /// Suggested playbooks first.
    playbooks: Vec<Playbook>,
    next_cursor: Option<String>,
    warnings: Option<Vec<String>>,
    hint: Option<&'static str>,
}

#[derive(Serialize, ToSchema)]
struct Playbook {
    id: String,
    title: String,
    /// Empty if no checks were run and no file applies.
    checks: Vec<PlaybookCheck>,
    suggestion: Option<Suggestion>,
}

/// A key check matched. That is a reason to test these hypotheses, not a conclusion.
#[derive(Serialize, ToSchema)]
struct Suggestion {
    hypotheses: Vec<String>,
    refuted_if: Vec<String>,
    questions: Vec<String>,
    mitigations: Vec<String>,
}

#[derive(Serialize, ToSchema)]
struct PlaybookCheck {
    title: String,
    /// `matched`, `not_matched`, `not_enough_data` or `pending`.
    status: &'static str,
    threshold: String,
    value: Option<f64>,
    detail: String,
    evidence: Vec<String>,
}

pub(super) async fn analyze(
    context: Context,
    input: AnalyzePlaybooks,
) -> Result<PlaybookPage, Problem> {
    format_choice(&context, input.evidence)?;
    let selection = RunSelection { run: input.evidence, files_only: false };
    let mut report = context
        .engine()
        .analyzer
        .evaluate_playbooks(context.session(), &context.slug, None, selection)
        .await?;
    let hint = report.run.is_none().then_some(NO_RUN);
    for PlaybookResult { checks, .. } in &mut report.playbooks {
        if hint.is_some() && checks.iter().all(|it| it.status == CheckStatus::NotEnoughData) {
            checks.clear();
        }
    }
    let checks = report.playbooks.iter().flat_map(|playbook| &playbook.checks);
    let evidence: Vec<EvidenceId> = checks.flat_map(|check| check.evidence.clone()).collect();
    let warnings = context.warn_of_simulated(&evidence).map(|warning| vec![warning]);
    let (playbooks, next_cursor) =
        context.pager.page(report.playbooks.into_iter().map(Playbook::from));
    Ok(PlaybookPage {
        window: report.run.map(|run| run.window.into()),
        playbooks,
        next_cursor,
        warnings,
        hint,
    })
}

impl From<PlaybookResult> for Playbook {
    fn from(result: PlaybookResult) -> Self {
        let PlaybookResult { id, title, hypotheses, tests, questions, mitigations, .. } = result;
        let suggestion = Suggestion { hypotheses, refuted_if: tests, questions, mitigations };
        let checks = result.checks.into_iter().map(PlaybookCheck::from).collect();
        Self { id, title, checks, suggestion: result.suggested.then_some(suggestion) }
    }
}

impl From<CheckResult> for PlaybookCheck {
    fn from(check: CheckResult) -> Self {
        let status = match check.status {
            CheckStatus::Matched => "matched",
            CheckStatus::NotMatched => "not_matched",
            CheckStatus::NotEnoughData => "not_enough_data",
            CheckStatus::Running => "pending",
        };
        let CheckResult { title, threshold, value, detail, evidence, .. } = check;
        Self { title, status, threshold, value, detail, evidence: to_strings(evidence) }
    }
}
