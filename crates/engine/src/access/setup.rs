//! Creates the first administrator through a one-time link.

use crate::access::auth::{AuthError, NewPerson};
use crate::audit::Entry;
use crate::requests::ids;
use crate::requests::refusal::refuse;
use crate::{Engine, failed};
use api::error::ApiError;
use sha2::{Digest, Sha256};

const ACTION: &str = "could not create the administrator";

impl Engine {
    /// Returns the URL that creates the first administrator, or `None` if an account exists or
    /// passwords are off. It works on every server for as long as this one runs.
    pub async fn create_setup_link(&self) -> Result<Option<String>, AuthError> {
        if !self.auth.allows_passwords() || self.auth.has_accounts().await? {
            return Ok(None);
        }
        let secret = hex::encode(ids::nonce()?);
        let lease = self.coordination().hold(&name_lease(&secret)).await?;
        *self.0.setup_link.lock().await = Some(lease);
        Ok(Some(format!("{}/setup/{secret}", self.public_url)))
    }

    /// Creates the administrator and returns their session cookie. The link survives a rejected name or password.
    pub(crate) async fn redeem_setup_link(
        &self,
        secret: &str,
        name: &str,
        password: &str,
    ) -> Result<String, ApiError> {
        self.require_passwords(ACTION)?;
        // Held until the account exists, so that concurrent requests cannot both succeed.
        let _lock = self.coordination().lock("setup").await.map_err(failed)?;
        if !self.coordination().is_held(&name_lease(secret)).await.map_err(failed)?
            || self.auth.has_accounts().await.map_err(failed)?
        {
            return Err(refuse(
                ACTION,
                "this setup link is no longer valid",
                "Sign in, or use the link that the server printed last.",
            ));
        }
        let new = NewPerson { name, admin: true, agent: false };
        let actor = self.add_account(new, password, ACTION).await?;
        self.audit(Entry::account_created(&actor, &actor, true)).await;
        self.auth.session_for(&actor, self.clock.now()).await.map_err(failed)
    }
}

fn name_lease(secret: &str) -> String {
    format!("setup/{}", hex::encode(Sha256::digest(secret)))
}
