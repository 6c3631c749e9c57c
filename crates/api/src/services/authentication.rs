//! Starts and ends sessions.

use crate::error::ApiError;
use crate::records::DemoPerson;
use async_trait::async_trait;

#[async_trait]
pub trait Authentication {
    /// Returns the session cookie's value.
    async fn sign_in(&self, name: &str, password: &str) -> Result<String, ApiError>;
    async fn sign_out(&self, cookie: &str);
    /// Creates the first account with the secret of the setup link. Returns the session cookie.
    async fn create_admin(
        &self,
        secret: &str,
        name: &str,
        password: &str,
    ) -> Result<String, ApiError>;
    /// Demo only: switches user and returns the session cookie's value.
    async fn sign_in_as_demo_user(&self, person: &str) -> Result<String, ApiError>;
    /// Demo only: lists the users a visitor can switch to.
    async fn list_demo_users(&self) -> Vec<DemoPerson>;
}
