//! Adds accounts, and decides who may change one.

use super::Accounts;
use crate::audit::system_ledger;
use crate::auth::NewPerson;
use crate::failed;
use crate::requests::actors::signed_in;
use crate::requests::refusal::refuse;
use ledger::id::ActorId;
use ledger::model::system_event::SystemEvent;
use service_types::error::ApiError;
use services::caller::Session;

impl Accounts {
    /// Creates an account and records that in the system ledger.
    pub(crate) async fn add_account(
        &self,
        new: NewPerson<'_>,
        password: &str,
        operation: &str,
    ) -> Result<ActorId, ApiError> {
        let now = self.clock.now();
        let added = self.auth.add_person(new, password, now).await;
        let actor = added.map_err(|error| error.into_api_error(operation))?;
        let event = SystemEvent::PersonAdded { actor: actor.clone() };
        system_ledger::append(self.store.as_ref(), now, &event).await.map_err(failed)?;
        Ok(actor)
    }

    /// Excludes the administrator's own account, so that the last one cannot lock everybody out.
    pub(crate) async fn authorize_account_change(
        &self,
        session: &Session,
        account: &ActorId,
    ) -> Result<(), ApiError> {
        self.access.require_admin(session)?;
        if signed_in(session)?.actor.id == *account {
            return Err(refuse(
                "could not change the account",
                "it is your own",
                "Ask another administrator.",
            ));
        }
        let found = self.auth.people.find_person(account).await.map_err(failed)?;
        found.map(drop).ok_or(ApiError::Missing)
    }
}
