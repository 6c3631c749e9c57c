//! Issues and looks up alert tokens.

use super::{Auth, AuthError, name, token};
use evidence::time::Micros;
use ledger::id::ActorId;
use service_types::records::AlertTokenInfo;
use store::alert_tokens::AlertTokenRow;

/// Starts as a token's does, so that secret scanners recognize both.
pub(crate) const ALERT_TOKEN_PREFIX: &str = "inq_alerts_";
const ID_BYTES: usize = 6;

impl Auth {
    /// Stores a token and returns it with its secret.
    pub(crate) async fn issue_alert_token(
        &self,
        label: &str,
        owner: &ActorId,
        runs_first_pass: bool,
        now: Micros,
    ) -> Result<(String, AlertTokenInfo), AuthError> {
        let (secret, secret_sha256) = token::random()?;
        let mut id = [0; ID_BYTES];
        getrandom::fill(&mut id)?;
        let name = name::parse(label)?;
        let row = AlertTokenRow::new(hex::encode(id), name, owner.clone(), runs_first_pass);
        self.people.add_alert_token(&row, &secret_sha256, now).await?;
        Ok((format!("{ALERT_TOKEN_PREFIX}{secret}"), self.describe_alert_token(row).await?))
    }

    /// Returns `None` if the token is unknown or revoked, or single sign-on refuses its owner. It
    /// outlasts `token_days`, because people may sign in only during incidents, and it cannot read.
    pub(crate) async fn find_alert_token(
        &self,
        secret: &str,
    ) -> Result<Option<AlertTokenInfo>, AuthError> {
        let Some(sha256) = secret.strip_prefix(ALERT_TOKEN_PREFIX).and_then(token::sha256_of)
        else {
            return Ok(None);
        };
        let Some(row) = self.people.find_alert_token(&sha256).await? else { return Ok(None) };
        let info = self.describe_alert_token(row).await?;
        Ok(info.pauses.is_none().then_some(info))
    }

    /// Lists the tokens of all accounts, oldest first.
    pub(crate) async fn list_alert_tokens(&self) -> Result<Vec<AlertTokenInfo>, AuthError> {
        let mut tokens = Vec::new();
        for row in self.people.list_alert_tokens().await? {
            tokens.push(self.describe_alert_token(row).await?);
        }
        Ok(tokens)
    }

    async fn describe_alert_token(&self, row: AlertTokenRow) -> Result<AlertTokenInfo, AuthError> {
        let refused = self.find_refused_sign_in(&row.owner).await?;
        let mut info = AlertTokenInfo::new(row.id, row.name, row.owner, row.runs_first_pass);
        info.last_used = row.last_used_at;
        info.failed_with = row.last_status.filter(|status| !(200..300).contains(status));
        info.pauses = refused;
        Ok(info)
    }
}
