//! Looks up the response to a probe, or interrupts the reasoning to have it run.

use super::{Case, Cause, FoundCause, MAX_PROBES, Planned, ProbeResult, Response, Step};
use evidence::query::{MAX_QUERY_CHARS, Query};
use evidence::reading::RemarkLevel;

pub(super) const TOO_LARGE: &str =
    "The query has too many parts to check. Run a part of it, and diagnose that.";

#[derive(Clone, Copy)]
pub(super) struct Prober<'a> {
    pub case: Case<'a>,
    pub results: &'a [ProbeResult],
}

impl<'a> Prober<'a> {
    pub fn permits(self, query: &Query) -> bool {
        query.ask.text().len() <= MAX_QUERY_CHARS && (self.case.is_permitted)(query)
    }

    /// Runs a probe without which the cause stays unknown.
    pub fn run(self, query: Query) -> Planned<&'a Response> {
        self.look_up(query)?.map_err(|why| give_up(&why))
    }

    /// Returns `None` if the probe cannot be sent, fails, or has an incomplete response.
    pub(crate) fn try_run(self, query: Query) -> Planned<Option<&'a Response>> {
        Ok(self.look_up(query)?.ok())
    }

    fn look_up(self, query: Query) -> Planned<Result<&'a Response, String>> {
        let why = match self.results.iter().find(|result| result.query == query) {
            Some(result) => return Ok(require_complete(result)),
            None if self.results.len() >= MAX_PROBES => "More checks would be needed.",
            None if query.ask.text().len() > MAX_QUERY_CHARS => TOO_LARGE,
            None if !self.permits(&query) => "A check would exceed the source's limits.",
            None => return Err(Box::new(Step::Probe(query))),
        };
        Ok(Err(why.to_owned()))
    }
}

pub(super) fn give_up(why: &str) -> Box<Step> {
    Box::new(Step::Verdict(FoundCause::new(Cause::Unknown, why)))
}

fn require_complete(result: &ProbeResult) -> Result<&Response, String> {
    let describe = |why: &String| format!("A check failed: {:.300}.", why.trim_end_matches('.'));
    let response = result.response.as_ref().map_err(describe)?;
    let reading = &response.reading;
    // Servers that federate metrics report an unreachable store only as a warning.
    let warning = (reading.remarks.iter())
        .find(|remark| remark.level == RemarkLevel::Warning)
        .filter(|_| result.query.ask.language_key() == "promql");
    let problem = (reading.reason.as_ref().map(|reason| &reason.what))
        .or(reading.missing.first())
        .or(warning.map(|remark| &remark.text));
    problem.map_or(Ok(response), |why| Err(describe(why)))
}
