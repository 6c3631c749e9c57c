//! Names from release 0.1.0 that have changed. Inquest itself does not use them.

#[cfg(feature = "backend")]
mod facade;
pub(crate) mod question;
mod source_card;

pub const QUERY_MARKER: &str = ledger::model::linked_runs::PlaybookCheck::OLD_MARKER;

#[cfg(feature = "backend")]
pub mod backend {
    pub use super::facade::Backend;
    pub use crate::backend::{IncidentSnapshot as Room, find_cookie as cookie_named};
}

/// Executes a batch through an implementation that knows only single commands.
#[cfg(feature = "backend")]
pub(crate) async fn execute_separately(
    service: &(impl crate::services::Commands + Sync + ?Sized),
    session: &crate::backend::Session,
    slug: &ledger::id::Slug,
    command_id: ledger::id::CommandId,
    batch: crate::batch::Batch,
) -> Result<ledger::model::command::CommandResult, crate::error::ApiError> {
    let mut all = ledger::model::command::CommandResult::default();
    let (mut commands, mut index) = (batch.commands().to_vec(), 0);
    while let Some(command) = commands.get(index).cloned() {
        let id = match index {
            0 => command_id.clone(),
            _ => ledger::id::CommandId(format!("{:.70}-{index}", command_id.0)),
        };
        let result = service.execute_command(session, slug, id, command).await?;
        (all.seq, all.hint) = (result.seq, all.hint.or(result.hint));
        all.ids.extend(result.ids);
        all.cites.extend(result.cites);
        index += 1;
        if index == batch.commands().len() {
            commands.extend(batch.build_dependent(&all.ids));
        }
    }
    Ok(all)
}

pub mod plan {
    pub use crate::plan::{DEFAULT_POINTS as USUAL_POINTS, choose_step as chosen_step};
    use crate::plan::{Plan, plan_query};
    use evidence::time::{Micros, TimeContext, TimeError, TimeFieldError};

    pub fn plan(
        language: &str,
        from: &str,
        to: &str,
        step: &str,
        now: Micros,
        max_points: u32,
    ) -> Result<Plan, TimeError> {
        plan_query(language, from, to, step, &TimeContext::new(now), max_points).map_err(|error| {
            match error {
                TimeFieldError::Invalid { cause, .. } => cause,
                _ => TimeError::Moment(format!("{from} to {to}")),
            }
        })
    }
}

pub mod records {
    pub use super::source_card::{ACTIVITY, NOTES, UNSUPPORTED};
    pub use crate::records::{
        LeadershipParams as LeadershipAsk, LeadershipQueryForm as TakeForm,
        LeadershipSection as Sheet, MissingMinute as Missed, ParsedPaste as PasteRead,
        QueueMapParams as QueueMapAsk, QueueMapQueryForm as TakeMapForm,
        QueueMapSubmission as MapTaken, QueuedQuery as Waiting, RedactionScope as Redacted,
        ResultContent as Holds, SectionChart as SheetChart, TimelineImportForm as TakeOverForm,
        TimestampedEntries as Timed, TimestampedRow as TimedRow,
    };
}

impl crate::error::ApiError {
    #[doc(hidden)]
    pub fn todo(&self) -> String {
        self.hint()
    }
}

impl crate::records::LeadershipSection {
    #[doc(hidden)]
    pub fn show_the_same(&self, other: &Self) -> bool {
        self.has_same_content(other)
    }
}
