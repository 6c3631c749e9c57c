//! Decides commands that start and stop the watch, a periodically repeated query.

use super::check::MAX_SENTENCE_CHARS;
use super::{Context, Decision};
use crate::id::EvidenceId;
use crate::model::command::WatchCommand;
use crate::model::event::Event;
use crate::model::refusal::Refusal;

const INTERVAL_RANGE_SECS: std::ops::RangeInclusive<u32> = 15..=3_600;

pub(super) fn decide(context: &Context<'_>, command: &WatchCommand) -> Result<Decision, Refusal> {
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
    Ok(Event::WatchPinned { evidence, every_secs }.into())
}

fn end(context: &Context<'_>, why: &str) -> Result<Decision, Refusal> {
    let why = context.optional_text("the reason", why, MAX_SENTENCE_CHARS)?;
    if context.state.watch.is_none() {
        return Ok(Decision::default());
    }
    Ok(Event::WatchEnded { why }.into())
}
