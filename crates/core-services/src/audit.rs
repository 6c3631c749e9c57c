//! Writes the audit log.
//!
//! Entries hold IDs and fixed phrases, never text from an incident. Names and slugs are resolved
//! for each reader, so redactions and private incidents apply to earlier entries too.

mod action;
pub(crate) mod startup;
pub mod system_ledger;

pub use action::AuditAction;

use crate::auth::Auth;
use crate::failed;
use crate::handle::Handle;
use crate::requests::actors::signed_in;
use crate::tasks::spawn_untracked;
use evidence::time::Micros;
use ledger::id::{ActorId, LedgerId, Slug};
use ledger::model::event::{Event, IncidentEvent, Role, TeamEvent};
use service_types::error::ApiError;
use services::caller::{Caller, Limits, Session};
use sha2::{Digest, Sha256};
use sources::Sources;
use sources::clock::Clock;
use std::sync::Arc;
use store::audit::AuditRow;
use store::{Ledgers, People, StoreError};
use uuid::Uuid;

/// The author of automatic deletions. The log shows Inquest's own ID as the command line.
pub const RETENTION_ACTOR: &str = "inquest:retention";
/// Anybody can cause a failed sign-in, so those entries expire.
const FAILURE_RETENTION_SECS: i64 = 90 * 86_400;

/// Who wrote events, as the audit log names them.
#[derive(Clone, Copy)]
pub struct Author<'a> {
    pub id: &'a ActorId,
    pub limits: &'a Limits,
}

impl<'a> Author<'a> {
    pub fn of(caller: &'a Caller) -> Self {
        Self { id: &caller.actor.id, limits: &caller.limits }
    }
}

#[derive(Clone, Debug)]
#[must_use]
pub struct Entry {
    action: AuditAction,
    actor: Option<ActorId>,
    target: Option<ActorId>,
    ledger: Option<LedgerId>,
    token: Option<String>,
    detail: String,
}

impl Entry {
    pub fn new(action: AuditAction, actor: &ActorId) -> Self {
        Self { actor: Some(actor.clone()), ..Self::anonymous(action) }
    }

    pub fn from_command_line(action: AuditAction) -> Self {
        Self::new(action, &crate::requests::ids::SYSTEM.into())
    }

    pub fn account_created(creator: &ActorId, account: &ActorId, admin: bool) -> Self {
        let entry = Self::new(AuditAction::AccountCreated, creator).target(account);
        if admin { entry.detail("Administrator") } else { entry }
    }

    /// Takes no text from the request: people mistype passwords into the name field, and arbitrary
    /// text would keep repeated failures from being merged.
    pub fn failed_sign_in(account: Option<ActorId>, reason: &'static str) -> Self {
        Self { target: account, ..Self::anonymous(AuditAction::SignInFailed) }.detail(reason)
    }

    fn anonymous(action: AuditAction) -> Self {
        Self { action, actor: None, target: None, ledger: None, token: None, detail: String::new() }
    }

    /// Names the API token or agent credential with which the actor called.
    pub fn through(self, limits: &Limits) -> Self {
        Self { token: limits.id().map(str::to_owned), ..self }
    }

    /// Names the affected account, guest or agent.
    pub fn target(self, target: &ActorId) -> Self {
        Self { target: Some(target.clone()), ..self }
    }

    /// Limits the entry to those who can read the incident.
    pub fn incident(self, ledger: &LedgerId) -> Self {
        Self { ledger: Some(ledger.clone()), ..self }
    }

    /// Must not contain text from an incident, including slugs and stream keys.
    pub fn detail(self, detail: impl Into<String>) -> Self {
        Self { detail: detail.into(), ..self }
    }

    /// Identical entries within the action's merge interval get the same ID on every server.
    pub(crate) fn to_row(&self, at: Micros) -> AuditRow {
        let id = match self.action.merge_interval_us() {
            Some(interval) => hex::encode(Sha256::digest(format!("{} {self:?}", at.0 / interval))),
            None => Uuid::now_v7().to_string(),
        };
        let Self { action, actor, target, ledger, token, detail } = self.clone();
        let action = action.key().to_owned();
        AuditRow { id, at, action, actor, target, ledger, token, detail, occurrences: 1 }
    }
}

/// Stores an entry. If the store cannot be written, the entry goes to the log instead: the action
/// has already happened, and exports must keep working on a full disk.
pub async fn record(people: &People, now: Micros, entry: Entry) {
    let people = people.clone();
    // A separate task, so that a client cannot cancel the write by disconnecting.
    let write = spawn_untracked(async move {
        if let Err(error) = store_entry(&people, now, &entry).await {
            tracing::error!(%error, ?entry, "could not store an audit log entry");
        }
    });
    drop(write.await);
}

async fn store_entry(people: &People, now: Micros, entry: &Entry) -> Result<(), StoreError> {
    if entry.action == AuditAction::SignInFailed {
        let oldest = now.plus_secs(-FAILURE_RETENTION_SECS);
        people.remove_audit_rows(entry.action.key(), oldest).await?;
    }
    people.add_audit_row(&entry.to_row(now)).await
}

/// Stores the entries of the audit log.
#[derive(Clone)]
pub struct AuditLog {
    pub store: Arc<dyn Ledgers>,
    pub auth: Handle<Auth>,
    pub sources: Sources,
    pub clock: Clock,
}

impl AuditLog {
    /// Stores an entry. See [`record`].
    pub async fn record(&self, entry: Entry) {
        record(&self.auth.people, self.clock.now(), entry).await;
    }

    /// Records a download that the caller has authorized. See [`Entry::detail`].
    pub async fn record_export(
        &self,
        session: &Session,
        slug: &Slug,
        detail: &str,
    ) -> Result<(), ApiError> {
        let entry = Entry::new(AuditAction::Exported, &signed_in(session)?.actor.id);
        let ledger =
            self.store.find_ledger(slug).await.map_err(failed)?.ok_or(ApiError::Missing)?;
        self.record(entry.through(&session.limits).incident(&ledger).detail(detail)).await;
        Ok(())
    }

    /// Records the newly appended events that change access or remove content.
    pub async fn record_events(&self, author: Author<'_>, ledger: &LedgerId, events: &[Event]) {
        for event in events {
            if let Some(entry) = describe_event(author.id, event) {
                self.record(entry.through(author.limits).incident(ledger)).await;
            }
        }
    }
}

fn describe_event(actor: &ActorId, event: &Event) -> Option<Entry> {
    let set_role = |member: &ActorId, role: Role| {
        Entry::new(AuditAction::RoleChanged, actor).target(member).detail(format!("{role:?}"))
    };
    Some(match event {
        Event::Team(TeamEvent::MemberJoined { member, role, .. })
        | Event::Team(TeamEvent::RoleAssigned { member, role: Some(role) }) => {
            set_role(member, *role)
        }
        Event::Team(TeamEvent::CommandHandedOver { to, .. }) => set_role(to, Role::Coordinator),
        Event::Team(TeamEvent::RoleAssigned { member, role: None }) => {
            Entry::new(AuditAction::RoleChanged, actor).target(member).detail("Removed")
        }
        Event::Incident(IncidentEvent::VisibilitySet { private }) => {
            Entry::new(AuditAction::VisibilityChanged, actor).detail(if *private {
                "Private"
            } else {
                "All accounts"
            })
        }
        Event::Incident(IncidentEvent::TextRedacted { rewritten, bodies: blobs, .. }) => {
            Entry::new(AuditAction::Redacted, actor).detail(format!(
                "Events: {}, files: {}",
                rewritten.len(),
                blobs.len()
            ))
        }
        _ => return None,
    })
}
