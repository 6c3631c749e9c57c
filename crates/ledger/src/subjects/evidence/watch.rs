//! The watch: a periodically repeated query whose latest value all members see.

use crate::decide::check::MAX_SENTENCE_CHARS;
use crate::decide::{Context, Decision};
use crate::id::EvidenceId;
use crate::model::command::WatchCommand;
use crate::model::event::EvidenceEvent;
use crate::model::refusal::Refusal;
use crate::model::state::Stamp;
use evidence::reading::{Headline, Outcome, Reason};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

const INTERVAL_RANGE_SECS: std::ops::RangeInclusive<u32> = 15..=3_600;

/// Limits the readings in the state. The ledger keeps all of them.
pub(crate) const MAX_WATCH_READINGS: usize = 240;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Watch {
    /// The run whose query is repeated.
    pub evidence: EvidenceId,
    pub every_secs: u32,
    pub pinned: Stamp,
    /// The latest readings, oldest first.
    pub readings: Vec<WatchReading>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WatchReading {
    /// When the request was sent.
    pub executed_at: Micros,
    pub outcome: Outcome,
    pub headline: Headline,
    /// Why the query gave no result, if it did not.
    pub reason: Option<Reason>,
}

pub(crate) fn decide(context: &Context<'_>, command: &WatchCommand) -> Result<Decision, Refusal> {
    match command {
        WatchCommand::Pin { evidence, every_secs } => pin(context, *evidence, *every_secs),
        WatchCommand::End { why } => end(context, why),
    }
}

fn pin(context: &Context<'_>, evidence: EvidenceId, every_secs: u32) -> Result<Decision, Refusal> {
    if !INTERVAL_RANGE_SECS.contains(&every_secs) {
        let why = format!(
            "{every_secs} s is shorter than {} s or longer than {} s",
            INTERVAL_RANGE_SECS.start(),
            INTERVAL_RANGE_SECS.end()
        );
        return Err(context.invalid(why, "60 s is usual."));
    }
    if context.usable_evidence(evidence)?.run().is_none_or(|run| run.query.ask.is_calculation()) {
        return Err(context
            .invalid(format!("{evidence} is not a query run"), "Choose a query run to repeat."));
    }
    if context
        .state
        .watch
        .as_ref()
        .is_some_and(|watch| watch.evidence == evidence && watch.every_secs == every_secs)
    {
        return Ok(Decision::default());
    }
    Ok(EvidenceEvent::WatchPinned { evidence, every_secs }.into())
}

fn end(context: &Context<'_>, why: &str) -> Result<Decision, Refusal> {
    let why = context.optional_text("the reason", why, MAX_SENTENCE_CHARS)?;
    if context.state.watch.is_none() {
        return Ok(Decision::default());
    }
    Ok(EvidenceEvent::WatchEnded { why }.into())
}
