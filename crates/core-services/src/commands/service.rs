//! Implements [`WriteService`].

use super::Writer;
use super::execute::Write;
use async_trait::async_trait;
use ledger::decide::decide;
use ledger::id::{AnyId, CommandId, Slug};
use ledger::model::command::{Command, CommandResult};
use ledger::model::refusal::{Refusal, RefusalKind};
use service_types::error::ApiError;
use services::WriteService;
use services::batch::Batch;
use services::caller::Session;

#[async_trait]
impl WriteService for Writer {
    async fn create_incident(
        &self,
        session: &Session,
        command_id: CommandId,
        command: Command,
    ) -> Result<Slug, ApiError> {
        self.open_incident(&session.caller()?, &command_id, &command).await
    }

    async fn execute_command(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        command: Command,
    ) -> Result<CommandResult, ApiError> {
        self.execute_batch(session, slug, command_id, command.into()).await
    }

    async fn execute_batch(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        batch: Batch,
    ) -> Result<CommandResult, ApiError> {
        let (ledger, state) = self.access.authorize_incident(session, slug).await?;
        let incident = self.incidents.load_incident_through(&ledger, state.seq).await?;
        let batch = self.drop_commit_time(&ledger, &state, batch).await;
        let cited_time = self.find_cited_time(&ledger, &state, &batch).await;
        // Holding this reference would force the write to use a second copy of the state.
        drop(state);
        let caller = &session.caller()?;
        let dependent = |created: &[AnyId]| batch.build_dated(created, cited_time);
        let write =
            Write { caller, commands: batch.commands(), dependent: &dependent, base: batch.base() };
        Ok(self.commit(&incident, &command_id, write, &|_| ()).await?.made)
    }

    async fn find_input_faults(
        &self,
        session: &Session,
        slug: &Slug,
        commands: &[Command],
    ) -> Result<Vec<Option<Refusal>>, ApiError> {
        let (_, state) = self.access.authorize_incident(session, slug).await?;
        let (caller, now) = (session.caller()?, state.at.max(self.clock.now()));
        let mut faults = Vec::with_capacity(commands.len());
        for command in commands {
            let permit = self.permit_command(&state, &caller.actor, command, now).await?;
            match decide(&state, &permit, command, now).err() {
                Some(refusal)
                    if !matches!(refusal.kind, RefusalKind::Invalid | RefusalKind::Missing) =>
                {
                    return Err(refusal.into());
                }
                fault => faults.push(fault),
            }
        }
        Ok(faults)
    }
}
