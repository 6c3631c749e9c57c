//! Executes many independent commands in one write.

use super::{MAX_ATTEMPTS, write_conflict};
use crate::Engine;
use api::error::ApiError;
use ledger::actor::Actor;
use ledger::command::{Command, MomentCommand};
use ledger::decide::decide;
use ledger::event::Event;
use ledger::id::{CommandId, LedgerId};
use ledger::may::{Act, may};

impl Engine {
    /// Executes all corrections, or none. Each is decided on the same state, so they must concern
    /// different timeline entries.
    pub(crate) async fn correct_moments(
        &self,
        actor: &Actor,
        ledger: &LedgerId,
        command_id: &CommandId,
        corrections: Vec<MomentCommand>,
    ) -> Result<(), ApiError> {
        super::check_command_id(command_id)?;
        let commands: Vec<Command> = corrections.into_iter().map(Command::Moment).collect();
        let incident = self.load_incident(ledger).await?;
        let mut folded = incident.lock().await;
        for _ in 0..MAX_ATTEMPTS {
            if folded.commands.contains(command_id) {
                return Ok(());
            }
            let at = folded.state.at.max(self.clock.now());
            let mut events = Vec::new();
            for command in &commands {
                self.check_writer_can_see(actor, &folded.state, command)?;
                let permit = may(&folded.state, actor, Act::Write(command))?;
                self.check_token_scope(actor, command)?;
                let mut decided = decide(&folded.state, &permit, command, at)?.events;
                // Every decision adds an author who is not yet a member.
                decided.retain(|event| {
                    events.is_empty() || !matches!(event, Event::MemberJoined { .. })
                });
                events.append(&mut decided);
            }
            if events.is_empty()
                || self.append(&incident, &mut folded, &actor.id, command_id, at, &events).await?
            {
                return Ok(());
            }
            self.catch_up(&incident, &mut folded).await?;
        }
        Err(write_conflict().into())
    }
}
