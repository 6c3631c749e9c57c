//! Authentication: passwords, sessions, join links and tokens. Permissions are in
//! `ledger::access::authorization`.
//!
//! No credential may be readable on disk. Secrets are random and returned once; the store keeps
//! only their SHA-256.

mod alert_tokens;
mod api_tokens;
mod backoff;
mod credentials;
mod error;
mod links;
pub(crate) mod name;
pub(crate) mod password;
pub(crate) mod policy;
mod sessions;
pub(crate) mod sso;
mod token;

pub(crate) use alert_tokens::ALERT_TOKEN_PREFIX;
pub(crate) use credentials::{CREDENTIAL_PREFIX, name_agent};
pub use error::AuthError;
pub(crate) use policy::shares_group;
pub use sso::{ProviderUser, SsoRefusal};
pub(crate) use token::sha256_of;

use backoff::Backoff;
use evidence::time::Micros;
use ledger::id::{ActorId, LedgerId, Slug, StreamKey};
use ledger::model::actor::{Actor, ActorKind, AuthMethod, Name, Names};
use ledger::model::event::Role;
use password::Passwords;
use sources::config::SignInConfig;
use std::sync::Arc;
use store::People;
use store::links::{Guest, UploadRow};
use store::people::{Person, SessionRow};
use uuid::Uuid;

const HOUR_US: i64 = 3_600_000_000;
/// A session ends this long after its last use.
const IDLE_TIMEOUT_US: i64 = 12 * HOUR_US;
/// Minimum time between extensions of a session, so that most requests need no disk write.
const EXTEND_INTERVAL_US: i64 = 5 * 60_000_000;

/// Issues and verifies credentials. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Auth {
    pub(crate) people: People,
    passwords: Passwords,
    config: Arc<SignInConfig>,
    backoff: Backoff,
}

/// An account to create.
#[derive(Clone, Copy, Debug)]
pub struct NewPerson<'a> {
    /// The name; trimmed, 1 to 80 characters.
    pub name: &'a str,
    /// May manage people and sources.
    pub admin: bool,
    /// Whether the account belongs to a program.
    pub agent: bool,
}

/// The outcome of a sign-in. Not `Debug`, because the cookie is a secret.
pub enum SignIn {
    Yes {
        /// The value of the session cookie.
        cookie: String,
    },
    /// The name or the password is wrong. Saying which would reveal which names exist.
    No,
}

/// The session of a guest who just followed a join link. Not `Debug`, because the cookie is a
/// secret.
pub struct GuestSession {
    /// The value of the session cookie.
    pub cookie: String,
    pub actor: ActorId,
    /// The only ledger the guest may access.
    pub ledger: LedgerId,
    pub role: Role,
}

/// The access that a join link grants.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Invitation {
    pub ledger: LedgerId,
    pub slug: Slug,
    pub role: Role,
    /// When the link and its guests' sessions expire.
    pub expires_at: Micros,
}

/// An authenticated user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Visitor {
    pub actor: Actor,
    pub name: Name,
    /// The only incident a guest may access; `None` for an account.
    pub only: Option<Slug>,
}

/// The access that an upload token grants.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Upload {
    /// The token's issuer, restricted to uploading to `stream`.
    pub actor: Actor,
    pub ledger: LedgerId,
    pub stream: StreamKey,
}

impl Auth {
    pub fn new(people: People) -> Self {
        Self {
            people,
            passwords: Passwords::default(),
            config: Arc::default(),
            backoff: Backoff::default(),
        }
    }

    /// Creates an account. The password must have at least 10 characters.
    pub async fn add_person(
        &self,
        new: NewPerson<'_>,
        password: &str,
        now: Micros,
    ) -> Result<ActorId, AuthError> {
        let actor = new_actor();
        name::parse(new.name)?;
        let password_hash = self.passwords.hash(password).await?;
        self.insert_person(&actor, new, password_hash, now).await?;
        Ok(actor)
    }

    /// Creates a demo account with a fixed ID and no usable password.
    pub async fn add_without_password(
        &self,
        actor: &ActorId,
        new: NewPerson<'_>,
        now: Micros,
    ) -> Result<(), AuthError> {
        self.insert_person(actor, new, password::UNUSABLE.to_owned(), now).await
    }

    /// Changes an account's password and signs it out everywhere.
    pub async fn set_password(&self, actor: &ActorId, password: &str) -> Result<(), AuthError> {
        let hash = self.passwords.hash(password).await?;
        Ok(self.people.set_password_hash(actor, &hash).await?)
    }

    /// The display names of all accounts, guests and agents.
    pub async fn names(&self) -> Result<Names, AuthError> {
        Ok(self.people.list_names().await?)
    }

    pub(crate) async fn has_accounts(&self) -> Result<bool, AuthError> {
        Ok(!self.people.list_people().await?.is_empty())
    }

    /// Verifies a password and opens a session. Repeated failures delay the response by up to five
    /// seconds.
    #[expect(clippy::disallowed_methods, reason = "the delay against guessing is always real")]
    pub async fn sign_in(
        &self,
        name: &str,
        password: &str,
        now: Micros,
    ) -> Result<SignIn, AuthError> {
        let name = name.trim();
        tokio::time::sleep(self.backoff.attempt(name, now).await?).await;
        let person = self.people.find_person_by_name(name).await?;
        // An unknown name takes as long as a wrong password, so timing does not reveal which names
        // exist.
        let is_valid = self
            .passwords
            .verify(password, person.as_ref().map(|person| person.password_hash.as_str()))
            .await?;
        let Some(person) = person.filter(|_| is_valid) else { return Ok(SignIn::No) };
        // A password would keep working after the user is removed at the provider.
        if self.find_identity(&person.actor).await?.is_some() {
            return Ok(SignIn::No);
        }
        let cookie = self.open_session(&person.actor, None, now, Micros(i64::MAX)).await?;
        // Checked after the session is stored, so that a concurrent password change either ends the
        // session or is seen here.
        if self.people.find_enabled_person(&person.actor).await? != Some(person) {
            self.end_session(&cookie).await?;
            return Ok(SignIn::No);
        }
        self.backoff.reset(name).await?;
        Ok(SignIn::Yes { cookie })
    }

    /// Opens a session without a password, for the demo. Returns the cookie value.
    pub async fn session_for(&self, actor: &ActorId, now: Micros) -> Result<String, AuthError> {
        let person = self
            .people
            .find_person(actor)
            .await?
            .ok_or_else(|| AuthError::NoSuchPerson { actor: actor.clone() })?;
        self.open_session(&person.actor, None, now, Micros(i64::MAX)).await
    }

    /// Resolves a cookie to its user and extends the session. `None` if it is unknown or expired.
    pub async fn session(&self, cookie: &str, now: Micros) -> Result<Option<Visitor>, AuthError> {
        let Some(sha256) = token::sha256_of(cookie) else { return Ok(None) };
        let found = self.people.find_session_with_account(&sha256).await?;
        let Some((session, account)) = found.filter(|(session, _)| session.expires_at > now) else {
            return Ok(None);
        };
        let deadline = self.find_session_deadline(&session).await?;
        if deadline <= now {
            return Ok(None);
        }
        let (visitor, latest) = match &session.link {
            None => (account.map(to_visitor), deadline),
            Some(link) => self.load_guest(&session.actor, link, now).await?,
        };
        if visitor.is_some() && now.0.saturating_sub(session.last_seen_at.0) >= EXTEND_INTERVAL_US {
            // Reading must keep working on a full disk. The next request tries again.
            if let Err(error) =
                self.people.extend_session(&sha256, now, session_end(now, latest)).await
            {
                tracing::debug!(%error, "a session could not be extended");
            }
        }
        Ok(visitor)
    }

    /// Ends a session. Unknown cookies are ignored.
    pub async fn end_session(&self, cookie: &str) -> Result<(), AuthError> {
        match token::sha256_of(cookie) {
            Some(sha256) => Ok(self.people.remove_session(&sha256).await?),
            None => Ok(()),
        }
    }

    /// Creates a join link for one ledger and role. Returns its secret, which cannot be retrieved
    /// later.
    pub async fn make_link(
        &self,
        ledger: &LedgerId,
        role: Role,
        made_by: &ActorId,
        expires_at: Micros,
    ) -> Result<String, AuthError> {
        let (secret, secret_sha256) = token::random()?;
        self.people
            .add_link(
                &Uuid::now_v7().to_string(),
                &secret_sha256,
                ledger,
                role,
                made_by,
                expires_at,
            )
            .await?;
        Ok(secret)
    }

    /// Looks up an active join link.
    pub async fn invitation(
        &self,
        secret: &str,
        now: Micros,
    ) -> Result<Option<Invitation>, AuthError> {
        let link = self.find_active_link(secret, now).await?;
        Ok(link.map(|link| Invitation {
            ledger: link.ledger,
            slug: link.slug,
            role: link.role,
            expires_at: link.expires_at,
        }))
    }

    /// Creates a guest whose session lasts no longer than the link. `None` if the link is not
    /// active.
    pub async fn enter_by_link(
        &self,
        secret: &str,
        name: &str,
        now: Micros,
    ) -> Result<Option<GuestSession>, AuthError> {
        let name = name::parse(name)?;
        let Some(link) = self.find_active_link(secret, now).await? else { return Ok(None) };
        let actor = new_actor();
        self.people
            .add_guest(&Guest {
                actor: actor.clone(),
                name,
                link: link.link.clone(),
                created_at: now,
            })
            .await?;
        let cookie = self.open_session(&actor, Some(link.link), now, link.expires_at).await?;
        Ok(Some(GuestSession { cookie, actor, ledger: link.ledger, role: link.role }))
    }

    /// Creates a token that adds files to one stream on behalf of `made_by`. Returns the token,
    /// which cannot be retrieved later, and its expiry, which is limited to the issuer's own
    /// access.
    pub async fn create_upload_token(
        &self,
        ledger: &LedgerId,
        stream: &StreamKey,
        made_by: &ActorId,
        latest: Micros,
    ) -> Result<(String, Micros), AuthError> {
        let expires_at = self.effective_expiry(made_by, latest).await?;
        let (token, token_sha256) = token::random()?;
        let (ledger, stream, made_by) = (ledger.clone(), stream.clone(), made_by.clone());
        self.people
            .add_upload(&UploadRow { token_sha256, ledger, stream, made_by, expires_at })
            .await?;
        Ok((token, expires_at))
    }

    /// Revokes all upload tokens of a stream, regardless of issuer. Returns how many had not
    /// expired.
    pub async fn revoke_upload_tokens(
        &self,
        ledger: &LedgerId,
        stream: &StreamKey,
        now: Micros,
    ) -> Result<u64, AuthError> {
        Ok(self.people.remove_uploads(ledger, stream, now).await?)
    }

    /// Returns `None` if the token is unknown, expired or revoked.
    pub async fn find_upload_token(
        &self,
        token: &str,
        now: Micros,
    ) -> Result<Option<Upload>, AuthError> {
        let Some(sha256) = token::sha256_of(token) else { return Ok(None) };
        let Some(upload) = self.people.find_upload(&sha256).await? else { return Ok(None) };
        if self.effective_expiry(&upload.made_by, upload.expires_at).await? <= now {
            return Ok(None);
        }
        let nature = match self.people.find_person(&upload.made_by).await? {
            Some(issuer) => nature_of(&issuer),
            // Without an account, the issuer is a guest or an agent's token.
            None => match self.names().await?.0.get(&upload.made_by) {
                Some(name) if name.agent => ActorKind::Agent,
                _ => ActorKind::Person,
            },
        };
        let actor = Actor {
            id: upload.made_by,
            nature,
            via: AuthMethod::Upload { stream: upload.stream.clone() },
        };
        Ok(Some(Upload { actor, ledger: upload.ledger, stream: upload.stream }))
    }

    async fn insert_person(
        &self,
        actor: &ActorId,
        new: NewPerson<'_>,
        password_hash: String,
        now: Micros,
    ) -> Result<(), AuthError> {
        let name = name::parse(new.name)?;
        let person = Person {
            actor: actor.clone(),
            name: name.clone(),
            password_hash,
            admin: new.admin,
            agent: new.agent,
            created_at: now,
        };
        if self.people.add_person(&person).await? {
            Ok(())
        } else {
            Err(AuthError::NameTaken { name })
        }
    }

    pub(crate) async fn open_session(
        &self,
        actor: &ActorId,
        link: Option<String>,
        now: Micros,
        latest: Micros,
    ) -> Result<String, AuthError> {
        let (cookie, token_sha256) = token::random()?;
        // Sign-ins are rare enough to do the cleanup here.
        self.people.remove_expired(now).await?;
        let (actor, expires_at) = (actor.clone(), session_end(now, latest));
        self.people
            .add_session(&SessionRow {
                token_sha256,
                actor,
                link,
                created_at: now,
                expires_at,
                last_seen_at: now,
            })
            .await?;
        Ok(cookie)
    }

    pub(crate) async fn find_account(&self, actor: &ActorId) -> Result<Option<Visitor>, AuthError> {
        Ok(self.people.find_enabled_person(actor).await?.map(to_visitor))
    }

    /// Returns the guest, if their link is active, and the link's expiry.
    async fn load_guest(
        &self,
        actor: &ActorId,
        link: &str,
        now: Micros,
    ) -> Result<(Option<Visitor>, Micros), AuthError> {
        let Some(link) = self.people.find_link(link).await? else { return Ok((None, now)) };
        let Some(link) = self.keep_if_active(link, now).await? else { return Ok((None, now)) };
        let visitor = self.people.find_guest(actor).await?.map(|guest| Visitor {
            actor: Actor {
                id: guest.actor,
                nature: ActorKind::Person,
                via: AuthMethod::Link { role: link.role },
            },
            name: Name { name: guest.name, by_link: true, agent: false },
            only: Some(link.slug),
        });
        Ok((visitor, link.expires_at))
    }
}

fn session_end(now: Micros, latest: Micros) -> Micros {
    Micros(now.0.saturating_add(IDLE_TIMEOUT_US)).min(latest)
}

fn to_visitor(person: Person) -> Visitor {
    Visitor {
        actor: Actor {
            id: person.actor.clone(),
            nature: nature_of(&person),
            via: AuthMethod::Account { admin: person.admin },
        },
        name: Name { name: person.name, by_link: false, agent: person.agent },
        only: None,
    }
}

fn nature_of(person: &Person) -> ActorKind {
    if person.agent { ActorKind::Agent } else { ActorKind::Person }
}

pub(crate) fn new_actor() -> ActorId {
    ActorId(Uuid::now_v7().to_string())
}
