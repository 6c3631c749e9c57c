//! Dates the trigger and the cause with the times that a person confirms in the conclusion.

use super::CauseTimes;
use crate::api::request::{invalid, now, request_context, time_context};
use evidence::query::code::LineKind;
use evidence::time::Micros;
use ledger::id::{AnyId, HypothesisId, Slug};
use ledger::model::result_views::CODE;
use ledger::model::state::{Finding, State};
use ledger::rules::steps::Step;
use service_types::error::ApiError;
use service_types::records::ResultContent;

/// The steps, with the typed times on the first undated trigger and cause. `None` if both are blank.
pub(super) fn date_steps(
    state: &State,
    hypothesis: HypothesisId,
    trigger_at: &str,
    cause_at: &str,
) -> Result<Option<Vec<Step>>, ApiError> {
    let times = state.anchor_times(time_context(now()?)).near_onset();
    let mut steps = state.steps(hypothesis);
    if let Some(at) = times.parse_optional("Time of the trigger", trigger_at)? {
        let undated = steps.iter_mut().find(|step| step.is_undated_trigger(state));
        let missing = || invalid("date the trigger", "no Trigger step lacks a time");
        undated.ok_or_else(missing)?.at = Some(at);
    }
    if let Some(at) = times.parse_optional("Time of the cause", cause_at)? {
        let undated = steps.iter_mut().find(|step| step.is_undated_cause(state));
        let missing = || invalid("date the cause", "no Cause step lacks a time");
        undated.ok_or_else(missing)?.at = Some(at);
    }
    Ok((steps != state.steps(hypothesis)).then_some(steps))
}

pub(super) async fn find_cause_times(
    slug: &Slug,
    state: &State,
    hypothesis: HypothesisId,
) -> Result<CauseTimes, ApiError> {
    let step = state.steps(hypothesis).into_iter().find(|step| step.is_undated_cause(state));
    let Some(finding) = step.and_then(|step| state.findings.get(&step.finding?)) else {
        return Ok(CauseTimes::default());
    };
    let times = state.anchor_times(time_context(now()?)).near_onset();
    Ok(CauseTimes {
        mentioned: times.find_mentioned_time(&finding.text).filter(|at| *at <= state.at),
        committed: find_commit_time(slug, state, finding).await,
    })
}

/// `None` unless the first code that the finding cites can be read, and shows a single commit or is
/// cited by the line of one.
pub(super) async fn find_commit_time(
    slug: &Slug,
    state: &State,
    finding: &Finding,
) -> Option<Micros> {
    let code = finding.cites.iter().find_map(|cite| {
        let AnyId::EvidenceId(id) = cite.id else { return None };
        (state.evidence.get(&id)?.view_name() == Some(CODE)).then_some(id)
    })?;
    let (backend, session) = request_context().await.ok()?;
    let result = backend.queries.load_result(&session, slug, code).await.ok()?;
    let ResultContent::Lines { mut lines, .. } = result.holds else { return None };
    lines.retain(|line| LineKind::of(line) == LineKind::Commit);
    let is_cited = |index: u32| {
        finding.cites.iter().any(|cite| cite.id == code.into() && cite.line == Some(index))
    };
    if lines.len() > 1 {
        lines.retain(|line| is_cited(line.index));
    }
    if let [commit] = lines.as_slice() { commit.at } else { None }
}
