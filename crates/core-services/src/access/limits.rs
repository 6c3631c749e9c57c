//! The limits that a token or a credential adds to its holder's role: its creator's present role, one
//! stream and a query budget.

use super::Access;
use crate::failed;
use crate::requests::ids;
use crate::requests::refusal::{forbid, refuse};
use ledger::access::authorization::{Act, may};
use ledger::id::{ActorId, LedgerId, Slug, StreamKey};
use ledger::model::actor::{Actor, ActorKind, AuthMethod};
use ledger::model::command::{Command, EvidenceCommand, FindingCommand, TeamCommand, WatchCommand};
use ledger::model::event::{Event, Role, TeamEvent};
use service_types::credentials::CredentialInfo;
use service_types::error::ApiError;
use service_types::records::{TokenInfo, TokenScope};
use services::caller::{Caller, Limits};

const BUDGET_EXHAUSTED: &str = "the token's query budget is used up";

/// Whether a query was refused because its token has no queries left. Retrying cannot help.
pub fn is_budget_exhausted(error: &ApiError) -> bool {
    matches!(error, ApiError::Refused { refusal } if refusal.why == BUDGET_EXHAUSTED)
}

impl Access {
    /// The role in which an agent's token acts now. It is the `granted` one while the token's creator
    /// coordinates, and otherwise no higher than the creator's own.
    pub(crate) async fn limit_to_creator(
        &self,
        token: &TokenInfo,
        incident: &Slug,
        granted: Role,
    ) -> Result<Role, ApiError> {
        // A token from the command line has no creator whose role could change.
        if token.created_by.0 == ids::SYSTEM {
            return Ok(granted);
        }
        let account = self.auth.find_account(&token.created_by).await.map_err(failed)?;
        // The demo's users have no stored account.
        let via = account.map_or(AuthMethod::Account { admin: false }, |found| found.actor.via);
        let creator = Actor { id: token.created_by.clone(), nature: ActorKind::Person, via };
        let state = self.incidents.state(&self.incidents.ledger_at(incident).await?).await?;
        if may(&state, &creator, Act::MakeLink).is_ok() {
            return Ok(granted);
        }
        let reading = may(&state, &creator, Act::ReadIncident);
        Ok(match (granted, reading.map_or(Role::Reader, |permit| permit.role())) {
            (Role::Reader, _) | (_, Role::Reader) => Role::Reader,
            (Role::Investigator, Role::Investigator) => Role::Investigator,
            // A responder can record claims, but can neither direct nor query.
            _ => Role::Responder,
        })
    }

    pub fn check_token_scope(&self, caller: &Caller, command: &Command) -> Result<(), ApiError> {
        if caller.limits.credential().is_some() {
            // The ledger itself limits a credential's streams, by the seat from
            // `CredentialHolder::join`.
            return match command {
                Command::Evidence(EvidenceCommand::Watch(WatchCommand::Pin { .. })) => {
                    caller.limits.reject_token("start a watch")
                }
                Command::Team(TeamCommand::Join { .. }) => {
                    caller.limits.reject_token("choose a role")
                }
                _ => Ok(()),
            };
        }
        let Some(token) = caller.limits.token() else {
            let needs_token = caller.actor.nature == ActorKind::Agent
                && matches!(&caller.actor.via, AuthMethod::Link { .. });
            return if needs_token { Err(ApiError::SignIn) } else { Ok(()) };
        };
        let stream = match command {
            Command::Evidence(EvidenceCommand::Watch(WatchCommand::Pin { .. })) => {
                return caller.limits.reject_token("start a watch");
            }
            Command::Evidence(EvidenceCommand::AskQuery { query, .. })
                if query.ask.is_calculation() && token.scope.stream().is_none() =>
            {
                return Ok(());
            }
            Command::Evidence(EvidenceCommand::AskQuery { stream, .. })
            | Command::Evidence(EvidenceCommand::RecordUnsent { stream, .. }) => stream,
            Command::Evidence(EvidenceCommand::Add { stream, .. })
            | Command::Finding(FindingCommand::Record { stream, .. })
                if token.scope.stream().is_some() =>
            {
                stream
            }
            _ => return Ok(()),
        };
        if token.scope == TokenScope::Personal || token.scope.stream() == Some(stream) {
            return Ok(());
        }
        let operation = format!("write to the stream {stream}");
        let hint = "Use your own stream, or put a question to this one with ask_question.";
        Err(forbid(operation, "the token does not cover this stream", hint))
    }

    /// Owning a stream grants access to its source, so an agent may own only its token's stream.
    pub(crate) async fn check_new_owners(
        &self,
        ledger: &LedgerId,
        events: &[Event],
    ) -> Result<(), ApiError> {
        for event in events {
            if let Event::Team(TeamEvent::StreamOwned { stream, owner: Some(owner) })
            | Event::Team(TeamEvent::StreamOpened { stream, owner: Some(owner), .. }) = event
                && !self.can_own(owner, ledger, stream).await?
            {
                let reason = "the agent's token does not cover this stream";
                return Err(refuse(
                    "could not assign the stream",
                    reason,
                    "Connect another agent to it.",
                ));
            }
        }
        Ok(())
    }

    async fn can_own(
        &self,
        owner: &ActorId,
        ledger: &LedgerId,
        stream: &StreamKey,
    ) -> Result<bool, ApiError> {
        let scope = self.auth.people.find_agent_scope(owner).await.map_err(failed)?;
        Ok(scope.is_none_or(|scope| scope == (ledger.clone(), Some(stream.clone()))))
    }

    /// Counts `command` against the token's budget if it queries a source.
    pub(crate) async fn charge_budget(
        &self,
        limits: &Limits,
        command: &Command,
    ) -> Result<(), ApiError> {
        if let Command::Evidence(EvidenceCommand::AskQuery { query, .. }) = command
            && !query.ask.is_calculation()
            && !self.charge_query(limits).await?
        {
            let hint = if limits.credential().is_some() {
                "Work with the existing evidence. The budget is renewed at midnight UTC."
            } else {
                "Work with the existing evidence, or ask a person for a new token."
            };
            return Err(forbid("could not run the query", BUDGET_EXHAUSTED, hint));
        }
        Ok(())
    }

    /// Counts one query against the caller's budget, if there is one. `false` if that is used up.
    pub(crate) async fn charge_query(&self, limits: &Limits) -> Result<bool, ApiError> {
        let people = &self.auth.people;
        match limits {
            Limits::Token(token) => {
                people.charge_query_with_parent(&token.id).await.map_err(failed)
            }
            Limits::Credential(credential) => {
                people.charge_credential(&credential.id, self.clock.now()).await.map_err(failed)
            }
            Limits::None => Ok(true),
        }
    }

    pub(crate) async fn list_tokens(&self) -> Result<Vec<TokenInfo>, ApiError> {
        self.auth.list_tokens(self.clock.now()).await.map_err(failed)
    }

    pub(crate) async fn list_active_credentials(&self) -> Result<Vec<CredentialInfo>, ApiError> {
        self.auth.list_credentials(self.clock.now()).await.map_err(failed)
    }
}
