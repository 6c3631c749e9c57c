//! Signing in: by password, and in the demo by picking a person.

use super::backend::refused;
use super::{Engine, failed};
use crate::auth::SignIn;
use api::error::ApiError;

impl Engine {
    /// Checks a password and begins a session; answers the cookie's value.
    pub(super) async fn sign_in_person(&self, name: &str, password: &str) -> Result<String, ApiError> {
        match self.auth.sign_in(name, password, self.clock.now()).await.map_err(failed)? {
            SignIn::Yes { cookie } => Ok(cookie),
            SignIn::No => {
                Err(refused("sign in", "name and password do not fit", "Check both. `inquest user add` makes an account.").into())
            }
        }
    }

    /// Only in the demo: begins a session as one of its people.
    pub(super) async fn become_demo_person(&self, person: &str) -> Result<String, ApiError> {
        let known = self.demo && self.demo_users().iter().any(|one| one.actor.0 == person);
        if !known {
            return Err(ApiError::Missing);
        }
        self.auth.session_for(&person.into(), self.clock.now()).await.map_err(failed)
    }
}
