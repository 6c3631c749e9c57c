//! Signing in: by password, and in the demo by picking a person.

use super::refusal::refuse;
use super::{Engine, failed};
use crate::auth::SignIn;
use api::error::ApiError;

impl Engine {
    /// Verifies a password and returns the session cookie's value.
    pub(super) async fn sign_in_person(
        &self,
        name: &str,
        password: &str,
    ) -> Result<String, ApiError> {
        match self.auth.sign_in(name, password, self.clock.now()).await.map_err(failed)? {
            SignIn::Yes { cookie } => Ok(cookie),
            SignIn::No => Err(refuse(
                "sign in",
                "the name or password is incorrect",
                "Check both. An administrator can reset your password.",
            )),
        }
    }

    /// Opens a session as a demo user; `Missing` outside demo mode.
    pub(super) async fn become_demo_person(&self, person: &str) -> Result<String, ApiError> {
        let known = self.demo && self.demo_users().iter().any(|one| one.actor.0 == person);
        if !known {
            return Err(ApiError::Missing);
        }
        self.auth.session_for(&person.into(), self.clock.now()).await.map_err(failed)
    }
}
