//! Finds who makes a request, and what an actor is called.

use ledger::id::ActorId;
use ledger::model::actor::{Actor, ActorKind, AuthMethod, Names};
use service_types::error::ApiError;
use service_types::records::Me;
use services::caller::{Caller, Session};

pub fn signed_in(session: &Session) -> Result<&Me, ApiError> {
    session.me.as_ref().ok_or(ApiError::SignIn)
}

/// Falls back on the ID of an actor who has no name on this server.
pub(crate) fn display_name(names: &Names, actor: &ActorId) -> String {
    names.0.get(actor).map_or(&actor.0, |name| &name.name).clone()
}

/// Inquest itself as an actor.
pub fn system_actor() -> Actor {
    Actor {
        id: ActorId::from(super::ids::SYSTEM),
        nature: ActorKind::System,
        via: AuthMethod::CommandLine,
    }
}

/// Inquest itself, for the work that no request has asked for.
pub fn system_caller() -> Caller {
    Caller::without_token(system_actor())
}
