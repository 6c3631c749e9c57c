//! Accounts and sessions. Only hashes of secrets are stored.

use super::StoreError;
use evidence::time::Micros;
use ledger::actor::{Name, Names};
use ledger::id::ActorId;
use sqlx::SqlitePool;
use std::fmt;

/// The store for accounts, sessions, join links and tokens.
#[derive(Clone, Debug)]
pub struct People {
    pub(super) writer: SqlitePool,
    pub(super) unsynced_writer: SqlitePool,
    pub(super) reader: SqlitePool,
}

/// An account.
#[derive(Clone, PartialEq, Eq)]
pub struct Person {
    pub actor: ActorId,
    pub name: String,
    /// argon2id, as a PHC string.
    pub password_hash: String,
    /// May manage people and sources.
    pub admin: bool,
    /// Whether the account belongs to a program.
    pub agent: bool,
    pub created_at: Micros,
}

/// Omits the password hash, which could be cracked offline.
impl fmt::Debug for Person {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .debug_struct("Person")
            .field("actor", &self.actor)
            .field("admin", &self.admin)
            .finish_non_exhaustive()
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionRow {
    pub token_sha256: [u8; 32],
    pub actor: ActorId,
    /// A guest's join link; `None` for an account.
    pub link: Option<String>,
    pub created_at: Micros,
    /// Extended on use.
    pub expires_at: Micros,
    /// Last use, to within a few minutes.
    pub last_seen_at: Micros,
}

type PersonRow = (String, String, String, bool, bool, i64);

impl People {
    /// Returns `false` if the name is taken, ignoring case.
    pub async fn add_person(&self, person: &Person) -> Result<bool, StoreError> {
        let inserted = sqlx::query(
            "insert into people (actor_id, name, name_key, password_hash, admin, agent, created_at_us) \
             values ($1, $2, $3, $4, $5, $6, $7) on conflict (name_key) do nothing",
        )
        .bind(&person.actor.0)
        .bind(&person.name)
        .bind(name_key(&person.name))
        .bind(&person.password_hash)
        .bind(person.admin)
        .bind(person.agent)
        .bind(person.created_at.0)
        .execute(&self.writer)
        .await
        .map_err(StoreError::database("add a person"))?;
        Ok(inserted.rows_affected() == 1)
    }

    /// Ignores case.
    pub async fn find_person_by_name(&self, name: &str) -> Result<Option<Person>, StoreError> {
        let found: Option<PersonRow> =
            sqlx::query_as("select actor_id, name, password_hash, admin, agent, created_at_us from people where name_key = $1")
                .bind(name_key(name))
                .fetch_optional(&self.reader)
                .await
                .map_err(StoreError::database("look up a person by name"))?;
        Ok(found.map(to_person))
    }

    pub async fn find_person(&self, actor: &ActorId) -> Result<Option<Person>, StoreError> {
        let found: Option<PersonRow> =
            sqlx::query_as("select actor_id, name, password_hash, admin, agent, created_at_us from people where actor_id = $1")
                .bind(&actor.0)
                .fetch_optional(&self.reader)
                .await
                .map_err(StoreError::database("look up a person"))?;
        Ok(found.map(to_person))
    }

    /// Like [`find_person`](Self::find_person), but `None` for a disabled account.
    pub async fn find_enabled_person(&self, actor: &ActorId) -> Result<Option<Person>, StoreError> {
        let found: Option<PersonRow> = sqlx::query_as(
            "select actor_id, name, password_hash, admin, agent, created_at_us from people where actor_id = $1 and not disabled",
        )
        .bind(&actor.0)
        .fetch_optional(&self.reader)
        .await
        .map_err(StoreError::database("look up a person"))?;
        Ok(found.map(to_person))
    }

    /// Sorted by name.
    pub async fn list_people(&self) -> Result<Vec<Person>, StoreError> {
        let found: Vec<PersonRow> =
            sqlx::query_as("select actor_id, name, password_hash, admin, agent, created_at_us from people order by name_key")
                .fetch_all(&self.reader)
                .await
                .map_err(StoreError::database("list the people"))?;
        Ok(found.into_iter().map(to_person).collect())
    }

    pub async fn list_disabled(&self) -> Result<Vec<ActorId>, StoreError> {
        let found = sqlx::query_scalar("select actor_id from people where disabled = 1")
            .fetch_all(&self.reader)
            .await
            .map_err(StoreError::database("list the disabled accounts"))?;
        Ok(found.into_iter().map(ActorId).collect())
    }

    /// Returns the display names of all accounts, guests and agents.
    pub async fn list_names(&self) -> Result<Names, StoreError> {
        let found: Vec<(String, String, bool, bool)> = sqlx::query_as(
            "select actor_id, name, agent, 0 as by_link from people \
             union all select actor_id, name, 0, 1 from guests \
             union all select actor_id, name, 1, 0 from tokens where scope <> 'personal'",
        )
        .fetch_all(&self.reader)
        .await
        .map_err(StoreError::database("list the names"))?;
        let to_name =
            |(actor, name, agent, by_link)| (ActorId(actor), Name { name, by_link, agent });
        Ok(Names(found.into_iter().map(to_name).collect()))
    }

    pub async fn add_session(&self, session: &SessionRow) -> Result<(), StoreError> {
        sqlx::query(
            "insert into sessions (token_sha256, actor_id, link_id, created_at_us, expires_at_us, last_seen_at_us) \
             values ($1, $2, $3, $4, $5, $6)",
        )
        .bind(session.token_sha256.as_slice())
        .bind(&session.actor.0)
        .bind(&session.link)
        .bind(session.created_at.0)
        .bind(session.expires_at.0)
        .bind(session.last_seen_at.0)
        .execute(&self.writer)
        .await
        .map_err(StoreError::database("store a session"))?;
        Ok(())
    }

    /// Includes expired sessions.
    pub async fn find_session(
        &self,
        token_sha256: &[u8; 32],
    ) -> Result<Option<SessionRow>, StoreError> {
        let found: Option<(String, Option<String>, i64, i64, i64)> =
            sqlx::query_as("select actor_id, link_id, created_at_us, expires_at_us, last_seen_at_us from sessions where token_sha256 = $1")
                .bind(token_sha256.as_slice())
                .fetch_optional(&self.reader)
                .await
                .map_err(StoreError::database("look up a session"))?;
        Ok(found.map(|(actor, link, created_at_us, expires_at_us, last_seen_at_us)| SessionRow {
            token_sha256: *token_sha256,
            actor: ActorId(actor),
            link,
            created_at: Micros(created_at_us),
            expires_at: Micros(expires_at_us),
            last_seen_at: Micros(last_seen_at_us),
        }))
    }

    pub async fn extend_session(
        &self,
        token_sha256: &[u8; 32],
        seen_at: Micros,
        expires_at: Micros,
    ) -> Result<(), StoreError> {
        sqlx::query(
            "update sessions set last_seen_at_us = $2, expires_at_us = $3 where token_sha256 = $1",
        )
        .bind(token_sha256.as_slice())
        .bind(seen_at.0)
        .bind(expires_at.0)
        .execute(&self.writer)
        .await
        .map_err(StoreError::database("extend a session"))?;
        Ok(())
    }

    pub async fn remove_session(&self, token_sha256: &[u8; 32]) -> Result<(), StoreError> {
        sqlx::query("delete from sessions where token_sha256 = $1")
            .bind(token_sha256.as_slice())
            .execute(&self.writer)
            .await
            .map_err(StoreError::database("end a session"))?;
        Ok(())
    }

    /// Deletes expired sessions and upload tokens. Links remain, because guests refer to them.
    pub async fn remove_expired(&self, now: Micros) -> Result<(), StoreError> {
        for statement in [
            "delete from sessions where expires_at_us <= $1",
            "delete from uploads where expires_at_us <= $1",
        ] {
            sqlx::query(statement)
                .bind(now.0)
                .execute(&self.writer)
                .await
                .map_err(StoreError::database("remove expired sessions and tokens"))?;
        }
        Ok(())
    }
}

/// Names that differ only in case would be mistaken for each other.
fn name_key(name: &str) -> String {
    name.to_lowercase()
}

fn to_person((actor, name, password_hash, admin, agent, created_at_us): PersonRow) -> Person {
    Person {
        actor: ActorId(actor),
        name,
        password_hash,
        admin,
        agent,
        created_at: Micros(created_at_us),
    }
}
