//! Repeats a query over another window, and compares two stored results.

mod present;

use super::Queries;
use crate::parsing::{compute, hold_memory, is_redacted, parse_evidence, parse_measurement};
use crate::requests::refusal::refuse;
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Outcome, Reading};
use evidence::responses::elasticsearch::histogram;
use evidence::responses::tool_reply::{MAY_BE_INCOMPLETE, fit_query};
use evidence::time::{Micros, TimeContext, Window};
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::state::{Progress, Run, State};
use recovery::result_comparison::{Coverage, Row, Side, compare, has_fixed_time};
use service_types::error::ApiError;
use service_types::results::BaselineWindow;

pub(crate) const OPERATION: &str = "could not compare the results";

const DAY_SECS: i64 = 86_400;

pub struct Comparison {
    pub baseline: (EvidenceId, Side),
    pub result: (EvidenceId, Side),
    pub rows: Vec<Row>,
    pub warnings: Vec<String>,
}

impl Queries {
    /// The caller has checked that the incident may be read.
    pub async fn compare_results(
        &self,
        ledger: &LedgerId,
        state: &State,
        evidence: EvidenceId,
        baseline: EvidenceId,
    ) -> Result<Comparison, ApiError> {
        let (new, old) =
            state.find_run(evidence).zip(state.find_run(baseline)).ok_or(ApiError::Missing)?;
        let length = |run: &Run| find_evaluated(&run.query).secs();
        if (&old.source, &old.query.ask, length(old)) != (&new.source, &new.query.ask, length(new))
        {
            let why = format!("{baseline} and {evidence} differ in their query or its duration");
            return Err(refuse(OPERATION, why, "Compare two runs of the same query."));
        }
        hold_memory(self.compare_sides(ledger, state, evidence, baseline)).await
    }

    async fn compare_sides(
        &self,
        ledger: &LedgerId,
        state: &State,
        evidence: EvidenceId,
        baseline: EvidenceId,
    ) -> Result<Comparison, ApiError> {
        let mut warnings = Vec::new();
        let result = self.load_side(ledger, state, evidence, &mut warnings).await?;
        let mut old = self.load_side(ledger, state, baseline, &mut warnings).await?;
        let is_call = state.find_run(evidence).is_some_and(|run| run.query.ask.is_tool_call());
        if is_call {
            warnings.push(MAY_BE_INCOMPLETE.to_owned());
            // Both calls had the same arguments, so their samples are compared at their own times.
            old.window = result.window;
        }
        let comparing = compute(ledger, move || {
            old.align_with(result.window);
            let rows = compare(&old, &result);
            Comparison { baseline: (baseline, old), result: (evidence, result), rows, warnings }
        });
        comparing.await
    }

    async fn load_side(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: EvidenceId,
        warnings: &mut Vec<String>,
    ) -> Result<Side, ApiError> {
        let run = state.find_run(id).ok_or(ApiError::Missing)?;
        let window = find_evaluated(&run.query);
        warnings.extend(state.retraction_of(id).map(|_| format!("{id} was retracted.")));
        let missing = match check_result(state, run) {
            Ok(missing) => missing,
            Err(why) => {
                warnings.push(format!("{id} {why}."));
                return Ok(Side::without_result(window));
            }
        };
        let parse = parse_evidence(self.bodies.as_ref(), ledger, state, id, move |record, body| {
            let (query, reading) = parse_measurement(record, body)?;
            let query = Query { window, ..query.clone() };
            let reading = Reading { missing, ..reading };
            let query = fit_query(&query, &reading.data);
            let mut side =
                Side::new(&query, &reading, histogram::read(&query, &reading, body).as_ref());
            // What a reply lacks is not known to be gone.
            if record.is_tool_reply() {
                side.coverage = side.coverage.max(Coverage::Truncated);
            }
            Some((side, describe_caveat(&reading)))
        });
        let (side, caveat) = parse.await?;
        warnings.extend(caveat.map(|caveat| format!("{id} {caveat}.")));
        Ok(side)
    }
}

/// Returns the parts that the result is known to miss, or why there is no result.
fn check_result(state: &State, run: &Run) -> Result<Vec<String>, String> {
    let answered = match &run.progress {
        Progress::Pending => return Err("is still running".to_owned()),
        Progress::Ended { .. } => return Err("ended without a result".to_owned()),
        Progress::Answered(answered) => answered,
    };
    match (&answered.summary.reason, &answered.raw) {
        (Some(reason), _) => Err(format!("failed: {}", reason.what)),
        (None, Some(raw)) if !is_redacted(state, &raw.body) => Ok(answered.summary.missing.clone()),
        (None, _) => Err("was redacted".to_owned()),
    }
}

fn describe_caveat(reading: &Reading) -> Option<String> {
    let is_empty = reading.outcome != Outcome::Value && reading.data.counts().0 == 0;
    match &reading.truncated {
        _ if reading.partial() => Some(format!("is partial: {}", reading.missing.join("; "))),
        Some(how) => Some(format!("is truncated: {how}")),
        None => is_empty.then(|| "is empty. The source may lack data for that time".to_owned()),
    }
}

/// An instant query ignores the start of its window, and a tool call has no duration.
pub(crate) fn find_evaluated(Query { ask: spec, window }: &Query) -> Window {
    if spec.is_instant() || spec.is_tool_call() {
        Window { start: window.end, end: window.end }
    } else {
        *window
    }
}

/// Whether a query would ignore another window, or filter all of it out.
pub fn has_own_times(spec: &QuerySpec) -> bool {
    let text = spec.text();
    let Some(field) = spec.time_field() else {
        return spec.language_key() == "promql" && has_fixed_time(text);
    };
    let name = regex::escape(field);
    let filter = format!(r#""range"\s*:\s*\{{\s*"{name}"|(^|[\s("+]){name}\s*[:<>]"#);
    field.is_empty() || regex::Regex::new(&filter).is_ok_and(|filter| filter.is_match(text))
}

pub(crate) fn move_window(
    query: &Query,
    target: &BaselineWindow,
    times: &TimeContext,
    now: Micros,
) -> Result<Window, ApiError> {
    if query.ask.is_timeless() {
        let hint = "Run it again, and compare the two results.";
        return Err(refuse(OPERATION, "the query has no time range to move", hint));
    }
    if has_own_times(&query.ask) {
        let hint = "Remove the times from the query, and use the time range instead.";
        return Err(refuse(OPERATION, "the query does not follow its time range", hint));
    }
    let window = find_evaluated(query);
    let invalid = |why: &str| refuse(OPERATION, why, "Choose another time.");
    let shift = match target {
        BaselineWindow::Same => 0,
        BaselineWindow::PreviousPeriod => -window.secs(),
        BaselineWindow::PreviousDay => -DAY_SECS,
        BaselineWindow::PreviousWeek => -7 * DAY_SECS,
        BaselineWindow::StartingAt(text) => times.parse("from", text)?.secs() - window.start.secs(),
    };
    match shift {
        0 => Err(invalid("both time ranges would be the same")),
        1.. if window.end.plus_secs(shift) > now => {
            Err(invalid("that time range has not ended yet"))
        }
        _ => Ok(Window { start: window.start.plus_secs(shift), end: window.end.plus_secs(shift) }),
    }
}
