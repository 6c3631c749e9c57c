//! Finds out why a query result is empty.
//!
//! [`plan`] is pure. It repeats its reasoning over the probes run so far, and stops at the first
//! probe that is missing. A verdict states only what those probes showed.

mod cause;
mod metrics;
mod prober;
mod search;
mod similar;
#[cfg(test)]
mod tests;

pub use cause::Cause;

use evidence::query::Query;
use evidence::query::hints::find_syntax_hint;
use evidence::reading::{Reading, Summary};
use evidence::time::{Micros, Window};
use prober::Prober;

pub const MAX_PROBES: usize = 4;

/// Window lengths to fall back to if the source's policy refuses the original one.
const SHORTER_WINDOWS_SECS: [i64; 5] = [86_400, 21_600, 3_600, 1_800, 300];

/// An empty result and its source.
#[derive(Clone, Copy)]
pub struct Case<'a> {
    pub query: &'a Query,
    pub summary: &'a Summary,
    /// Must stay the same throughout a diagnosis.
    pub now: Micros,
    pub default_index: &'a str,
    pub default_time_field: &'a str,
    /// Whether the source's policy accepts a query.
    pub is_permitted: &'a dyn Fn(&Query) -> bool,
}

#[derive(Clone, Debug)]
pub struct ProbeResult {
    pub query: Query,
    /// The response, or why there is none.
    pub response: Result<Response, String>,
}

#[derive(Clone, Debug)]
pub struct Response {
    pub reading: Reading,
    pub body: Vec<u8>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    Probe(Query),
    Verdict(FoundCause),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FoundCause {
    pub cause: Cause,
    pub explanation: String,
    pub correction: Option<Query>,
}

impl FoundCause {
    fn new(cause: Cause, explanation: impl Into<String>) -> Self {
        Self { cause, explanation: explanation.into(), correction: None }
    }

    fn with_correction(self, correction: impl Into<Option<Query>>) -> Self {
        Self { correction: correction.into(), ..self }
    }

    fn with_note(self, note: &str) -> Self {
        Self { explanation: format!("{} {note}", self.explanation), ..self }
    }

    /// A query with a hint about its syntax cannot be declared free of faults.
    fn with_hint(self, hint: &str) -> Self {
        let cause = if self.cause == Cause::NoFault { Cause::Unknown } else { self.cause };
        Self { cause, explanation: format!("{hint} {}", self.explanation), ..self }
    }

    fn no_longer_empty(query: &Query) -> Self {
        Self::new(Cause::NoLongerEmpty, "The same query finds data now.")
            .with_correction(query.clone())
    }
}

/// The error interrupts the reasoning, because a probe is needed or has failed.
type Planned<T> = Result<T, Box<Step>>;

/// Returns the next probe, or the verdict. Given [`MAX_PROBES`] results, it is always the verdict.
pub fn plan(case: Case<'_>, results: &[ProbeResult]) -> Step {
    let shorter = SHORTER_WINDOWS_SECS.map(|secs| keep_end(case.query, secs));
    let can_start = |query: &&Query| matches!(reason(Case { query, ..case }, &[]), Step::Probe(_));
    let query = [case.query].into_iter().chain(&shorter).find(can_start).unwrap_or(case.query);
    match reason(Case { query, ..case }, results) {
        Step::Verdict(verdict) if query != case.query => {
            let note =
                format!("The source's limits narrowed the range to {}.", query.window.text());
            Step::Verdict(verdict.with_note(&note))
        }
        step => step,
    }
}

fn reason(case: Case<'_>, results: &[ProbeResult]) -> Step {
    let prober = Prober { case, results };
    let verdict = match case.query.ask.language_key() {
        "promql" => metrics::diagnose(prober),
        _ => search::diagnose(prober),
    };
    match (verdict.map_or_else(|step| *step, Step::Verdict), find_syntax_hint(&case.query.ask)) {
        (Step::Verdict(verdict), Some(hint)) => Step::Verdict(verdict.with_hint(&hint)),
        (step, _) => step,
    }
}

/// Shortens the window by whole steps, so that the remaining evaluation times are unchanged.
fn keep_end(query: &Query, secs: i64) -> Query {
    let step = i64::from(query.ask.step_secs().unwrap_or(1).max(1));
    let length = query.window.secs();
    let steps = (((length - secs).max(0) + step - 1) / step).min(length / step);
    let start = query.window.start.plus_secs(steps * step);
    Query { ask: query.ask.clone(), window: Window { start, ..query.window } }
}
