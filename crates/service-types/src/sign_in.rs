//! Sign-in methods and sessions.

use evidence::time::Micros;
use serde::{Deserialize, Serialize};

/// The route that starts single sign-on.
pub const SSO_PATH: &str = "/sign-in/sso";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignInMethods {
    /// Whether passwords and guests are allowed.
    pub passwords: bool,
    /// The name of the identity provider.
    pub provider: Option<String>,
}

impl Default for SignInMethods {
    fn default() -> Self {
        Self { passwords: true, provider: None }
    }
}

/// How the caller's account signs in.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountAccess {
    /// The name of the identity provider.
    pub provider: Option<String>,
    /// The account's groups at the provider; `None` if it signs in with a password.
    pub groups: Option<Vec<String>>,
    /// Newest first.
    pub sessions: Vec<ActiveSession>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ActiveSession {
    /// Cannot be used to sign in.
    pub id: String,
    /// The browser and operating system.
    pub client: Option<String>,
    pub started: Micros,
    pub last_active: Micros,
    pub is_current: bool,
}

/// Why single sign-on failed. URLs carry only the code, so a link cannot put text on the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SsoFailure {
    pub code: &'static str,
    pub reason: &'static str,
    pub hint: &'static str,
}

impl SsoFailure {
    pub const UNAVAILABLE: Self = Self {
        code: "unavailable",
        reason: "The identity provider is unavailable",
        hint: "Try again in a moment. The server's log has the cause.",
    };
    pub const EXPIRED: Self = Self {
        code: "expired",
        reason: "The sign-in expired or was started in another browser",
        hint: "Try again.",
    };
    pub const DENIED: Self = Self {
        code: "denied",
        reason: "The identity provider refused the sign-in",
        hint: "Ask its administrator for access to Inquest.",
    };
    pub const INCOMPLETE: Self = Self {
        code: "incomplete",
        reason: "The sign-in could not be completed",
        hint: "Try again. The server's log has the cause.",
    };
    pub const GROUPS_OMITTED: Self = Self {
        code: "groups-omitted",
        reason: "The account has too many groups for the identity provider to send",
        hint: "Ask its administrator to send only the groups assigned to Inquest.",
    };
    pub const NOT_ALLOWED: Self = Self {
        code: "not-allowed",
        reason: "The account is not in a group that may use Inquest",
        hint: "Ask an administrator for access.",
    };
    pub const DISABLED: Self = Self {
        code: "disabled",
        reason: "The account is disabled in Inquest",
        hint: "Ask an administrator to enable it.",
    };
    pub const STALE_SESSION: Self = Self {
        code: "stale-session",
        reason: "Linking needs a recent sign-in",
        hint: "Enter your password, then link your account again.",
    };
    pub const ALREADY_LINKED: Self = Self {
        code: "already-linked",
        reason: "This identity is already linked to another account",
        hint: "Ask an administrator to unlink that account, then link yours again.",
    };

    pub fn from_code(code: &str) -> Option<Self> {
        let all = [
            Self::UNAVAILABLE,
            Self::EXPIRED,
            Self::DENIED,
            Self::INCOMPLETE,
            Self::GROUPS_OMITTED,
            Self::NOT_ALLOWED,
            Self::DISABLED,
            Self::STALE_SESSION,
            Self::ALREADY_LINKED,
        ];
        all.into_iter().find(|failure| failure.code == code)
    }
}

/// Returns `next` if it is a path on this server, otherwise the start page.
///
/// Browsers read a backslash as a slash and drop tabs and line breaks, so either could hide a
/// leading `//`.
pub fn to_local_path(next: &str) -> &str {
    let is_local = next.starts_with('/')
        && !next.starts_with("//")
        && !next.contains('\\')
        && !next.contains(char::is_control);
    if is_local { next } else { "/" }
}
