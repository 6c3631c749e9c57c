//! Creates the first administrator through a one-time link.

use super::Accounts;
use crate::auth::AuthError;
use crate::requests::ids;
use sha2::{Digest, Sha256};

impl Accounts {
    /// Returns the URL that creates the first administrator, or `None` if an account exists or
    /// passwords are off. It works on every server for as long as this one runs.
    pub async fn create_setup_link(&self) -> Result<Option<String>, AuthError> {
        if !self.auth.allows_passwords() || self.auth.has_accounts().await? {
            return Ok(None);
        }
        let secret = hex::encode(ids::nonce()?);
        let lease = self.coordination.hold(&name_lease(&secret)).await?;
        *self.memory.setup_link.lock().await = Some(lease);
        Ok(Some(format!("{}/setup/{secret}", self.public_url)))
    }
}

pub(crate) fn name_lease(secret: &str) -> String {
    format!("setup/{}", hex::encode(Sha256::digest(secret)))
}
