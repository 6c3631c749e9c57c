//! Lets users list and end their own sessions.

use super::{Auth, AuthError, token};
use evidence::time::Micros;
use ledger::id::ActorId;
use service_types::sign_in::ActiveSession;
use sha2::{Digest, Sha256};

/// `User-Agent` markers and their labels. Browsers also name their ancestors, so order matters.
const BROWSERS: &[(&str, &str)] = &[
    ("Edg", "Edge"),
    ("OPR/", "Opera"),
    ("Firefox/", "Firefox"),
    ("FxiOS/", "Firefox"),
    ("Chrome/", "Chrome"),
    ("CriOS/", "Chrome"),
    ("Safari/", "Safari"),
];
const SYSTEMS: &[(&str, &str)] = &[
    ("Windows", "Windows"),
    ("Android", "Android"),
    ("like Mac OS X", "iOS"),
    ("Macintosh", "macOS"),
    ("CrOS", "ChromeOS"),
    ("Linux", "Linux"),
];

impl Auth {
    /// Notes a session's browser. A failure is only logged, because the session works without it.
    pub(crate) async fn label_session(&self, cookie: &str, user_agent: &str) {
        if let Some((sha256, client)) = token::sha256_of(cookie).zip(describe_client(user_agent))
            && let Err(error) = self.people.set_session_client(&sha256, &client).await
        {
            tracing::warn!(%error, "could not label a session");
        }
    }

    pub(crate) async fn list_sessions(
        &self,
        account: &ActorId,
        cookie: &str,
        now: Micros,
    ) -> Result<Vec<ActiveSession>, AuthError> {
        let current = token::sha256_of(cookie);
        let rows = self.people.list_sessions(account, now).await?;
        let sessions = rows.into_iter().map(|row| ActiveSession {
            id: session_id(&row.token_sha256),
            client: row.client,
            started: row.created_at,
            last_active: row.last_seen_at,
            is_current: Some(row.token_sha256) == current,
        });
        Ok(sessions.collect())
    }

    /// Ends the account's session `id`, or all of them, but never that of `cookie`. Returns how
    /// many have ended.
    pub(crate) async fn end_other_sessions(
        &self,
        account: &ActorId,
        cookie: &str,
        id: Option<&str>,
        now: Micros,
    ) -> Result<usize, AuthError> {
        let current = token::sha256_of(cookie);
        let mut rows = self.people.list_sessions(account, now).await?;
        rows.retain(|row| Some(row.token_sha256) != current);
        rows.retain(|row| id.is_none_or(|id| id == session_id(&row.token_sha256)));
        for row in &rows {
            self.people.remove_session(&row.token_sha256).await?;
        }
        Ok(rows.len())
    }
}

/// An ID that reveals neither the cookie nor its stored hash.
pub(super) fn session_id(token_sha256: &[u8; 32]) -> String {
    format!("{:.32}", hex::encode(Sha256::digest(token_sha256)))
}

fn describe_client(user_agent: &str) -> Option<String> {
    let find = |labels: &[(&str, &'static str)]| {
        labels.iter().find(|(marker, _)| user_agent.contains(marker)).map(|&(_, label)| label)
    };
    Some(format!("{} on {}", find(BROWSERS)?, find(SYSTEMS)?))
}
