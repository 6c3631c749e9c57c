//! Decides commands that start and stop the watch, a periodically repeated query.

use super::check::SENTENCE;
use super::{Case, Decision};
use crate::command::WatchCommand;
use crate::event::Event;
use crate::id::EvidenceId;
use crate::refusal::{Refusal, RefusalKind};
use crate::state::What;

const EVERY_SECS: std::ops::RangeInclusive<u32> = 15..=3_600;

pub(super) fn on(case: &Case<'_>, command: &WatchCommand) -> Result<Decision, Refusal> {
    match command {
        WatchCommand::Pin { evidence, every_secs } => pin(case, *evidence, *every_secs),
        WatchCommand::End { why } => end(case, why),
    }
}

fn pin(case: &Case<'_>, evidence: EvidenceId, every_secs: u32) -> Result<Decision, Refusal> {
    if !EVERY_SECS.contains(&every_secs) {
        let why = format!("{every_secs} s is shorter than {} s or longer than {} s", EVERY_SECS.start(), EVERY_SECS.end());
        return Err(case.refuse(RefusalKind::Invalid, why, "60 s is usual."));
    }
    if !matches!(&case.executed(evidence)?.what, What::Run(_)) {
        return Err(case.refuse(RefusalKind::Invalid, format!("{evidence} is no query run"), "Name a run whose query is to be repeated."));
    }
    if case.state.watch.as_ref().is_some_and(|watch| watch.evidence == evidence && watch.every_secs == every_secs) {
        return Ok(Decision::default());
    }
    Ok(Event::WatchPinned { evidence, every_secs }.into())
}

fn end(case: &Case<'_>, why: &str) -> Result<Decision, Refusal> {
    let why = case.optional_text("the reason", why, SENTENCE)?;
    if case.state.watch.is_none() {
        return Ok(Decision::default());
    }
    Ok(Event::WatchEnded { why }.into())
}
