//! Finds who makes a request, and what an actor is called.

use api::caller::{Caller, Session};
use api::error::ApiError;
use api::records::Me;
use ledger::id::ActorId;
use ledger::model::actor::{Actor, ActorKind, AuthMethod, Names};

pub(crate) fn signed_in(session: &Session) -> Result<&Me, ApiError> {
    session.me.as_ref().ok_or(ApiError::SignIn)
}

/// Falls back on the ID of an actor who has no name on this server.
pub(crate) fn display_name(names: &Names, actor: &ActorId) -> String {
    names.0.get(actor).map_or(&actor.0, |name| &name.name).clone()
}

/// Inquest itself as an actor.
pub(crate) fn system_actor() -> Actor {
    Actor {
        id: ActorId::from(super::ids::SYSTEM),
        nature: ActorKind::System,
        via: AuthMethod::CommandLine,
    }
}

/// Inquest itself, for the work that no request has asked for.
pub(crate) fn system_caller() -> Caller {
    Caller::without_token(system_actor())
}
