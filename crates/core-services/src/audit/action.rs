//! The kinds of audit log entries.

use service_types::records::AccountChange;

const MINUTE_US: i64 = 60_000_000;

/// Declares each action as `Variant: stored key, label`.
macro_rules! actions {
    ($($variant:ident: $key:literal, $label:literal;)*) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum AuditAction {
            $($variant,)*
        }

        impl AuditAction {
            /// The stored key and the label of every action.
            pub(crate) const LABELS: &[(&str, &str)] = &[$(($key, $label),)*];

            pub(super) fn key(self) -> &'static str {
                match self {
                    $(Self::$variant => $key,)*
                }
            }
        }
    };
}

actions! {
    SignedIn: "session.started", "Signed in";
    SignInFailed: "session.refused", "Sign-in failed";
    SignedOut: "session.ended", "Signed out";
    AccountCreated: "account.created", "Account created";
    AccountDisabled: "account.disabled", "Account disabled";
    AccountEnabled: "account.enabled", "Account enabled";
    AccountLinked: "account.linked", "Account linked";
    AccountUnlinked: "account.unlinked", "Account unlinked";
    PasswordChanged: "account.password_changed", "Password changed";
    AdminGranted: "account.promoted", "Administrator added";
    AdminRevoked: "account.demoted", "Administrator removed";
    TokenCreated: "token.created", "Token created";
    TokenRevoked: "token.revoked", "Token revoked";
    LinkCreated: "link.created", "Invite link created";
    LinkExtended: "link.extended", "Invite link extended";
    LinkRevoked: "link.revoked", "Invite link revoked";
    RoleChanged: "incident.role_changed", "Incident role changed";
    VisibilityChanged: "incident.visibility_changed", "Visibility changed";
    Exported: "data.exported", "Exported";
    Redacted: "data.redacted", "Redacted";
    IncidentDeleted: "incident.deleted", "Incident deleted";
}

impl AuditAction {
    /// The interval in which identical entries become one entry with a count.
    pub(super) fn merge_interval_us(self) -> Option<i64> {
        match self {
            Self::SignInFailed => Some(60 * MINUTE_US),
            Self::Exported => Some(MINUTE_US),
            _ => None,
        }
    }
}

impl From<AccountChange> for AuditAction {
    fn from(change: AccountChange) -> Self {
        match change {
            AccountChange::Disable => Self::AccountDisabled,
            AccountChange::Enable => Self::AccountEnabled,
            AccountChange::Promote => Self::AdminGranted,
            AccountChange::Demote => Self::AdminRevoked,
            AccountChange::Unlink => Self::AccountUnlinked,
        }
    }
}
