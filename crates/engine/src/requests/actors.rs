//! Finds who makes a request, and what an actor is called.

use api::backend::Session;
use api::error::ApiError;
use api::records::Me;
use ledger::id::ActorId;
use ledger::model::actor::Names;

pub(crate) fn signed_in(session: &Session) -> Result<&Me, ApiError> {
    session.me.as_ref().ok_or(ApiError::SignIn)
}

/// Falls back on the ID of an actor who has no name on this server.
pub(crate) fn display_name(names: &Names, actor: &ActorId) -> String {
    names.0.get(actor).map_or(&actor.0, |name| &name.name).clone()
}
