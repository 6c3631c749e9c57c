//! Restricts sources to groups at the identity provider.

use crate::auth::shares_group;
use crate::refusal::forbid;
use crate::{Engine, failed, ids};
use api::error::ApiError;
use ledger::actor::Actor;
use ledger::command::{Command, WatchCommand};
use ledger::id::{ActorId, StreamKey};
use ledger::may::{Act, may};
use ledger::state::{EvidenceKind, State};

impl Engine {
    /// Must precede every request to a source on somebody's behalf. Guests and agents have the
    /// access of the account that admitted them.
    pub(crate) async fn authorize_source(
        &self,
        actor: &ActorId,
        source: &str,
    ) -> Result<(), ApiError> {
        let required = self.auth.oidc().and_then(|oidc| oidc.source_groups.get(source));
        let Some(required) = required else { return Ok(()) };
        let sponsor = self.auth.people.find_sponsor(actor).await.map_err(failed)?;
        let groups = self.auth.list_groups(&sponsor, self.clock.now()).await.map_err(failed)?;
        // Whoever can use the command line can also read the source's credentials.
        if sponsor.0 == ids::SYSTEM || shares_group(required, &groups) {
            return Ok(());
        }
        let reason = format!("it is restricted to these groups: {}", required.join(", "));
        let hint = if sponsor == *actor {
            "Hand the stream to one of their members, or join a group and sign in again."
        } else {
            "Ask one of their members for a new token or invite link."
        };
        Err(forbid(format!("could not query {source}"), &reason, hint))
    }

    /// Authorizes requests to a stream's source that are not recorded as queries.
    pub(crate) async fn authorize_lookup(
        &self,
        state: &State,
        actor: &Actor,
        stream: &StreamKey,
    ) -> Result<(), ApiError> {
        may(state, actor, Act::GetHelp(stream))?;
        match state.stream(stream).and_then(|stream| stream.source.as_deref()) {
            Some(source) => self.authorize_source(&actor.id, source).await,
            None => Ok(()),
        }
    }

    /// Covers every query, because each is recorded by a command before it is sent.
    pub(crate) async fn check_source_access(
        &self,
        state: &State,
        actor: &Actor,
        command: &Command,
    ) -> Result<(), ApiError> {
        let source = match command {
            Command::AskQuery { source, .. } | Command::KeepTry { source, .. } => source,
            Command::Watch(WatchCommand::Pin { evidence, .. }) => {
                match state.evidence.get(evidence).map(|found| &found.what) {
                    Some(EvidenceKind::Run(run)) => &run.source,
                    _ => return Ok(()),
                }
            }
            _ => return Ok(()),
        };
        self.authorize_source(&actor.id, source).await
    }
}
