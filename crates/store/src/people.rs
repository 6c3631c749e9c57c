//! Accounts and sessions. Only hashes of secrets are stored.

use super::StoreError;
use crate::sql::{Database, Statement, sql};
use evidence::time::Micros;
use ledger::id::ActorId;
use ledger::model::actor::{Name, Names};
use std::fmt;

/// Held while accounts are added, disabled or demoted.
pub(crate) const ACCOUNTS_LOCK: &str = "accounts";

/// The store for accounts, sessions, join links and tokens.
#[derive(Clone, Debug)]
pub struct People {
    pub(crate) database: Database,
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

/// Selects a [`PersonRow`].
macro_rules! select_people {
    ($rest:literal) => {
        concat!(
            "select actor_id, name, password_hash, admin, agent, created_at_us from people ",
            $rest
        )
    };
}

type SessionAccountRow = (
    String,
    Option<String>,
    i64,
    i64,
    i64,
    Option<String>,
    Option<String>,
    Option<bool>,
    Option<bool>,
    Option<i64>,
);

impl People {
    /// Returns `false` if the name is taken, ignoring case.
    pub async fn add_person(&self, person: &Person) -> Result<bool, StoreError> {
        let mut transaction = self.database.begin(ACCOUNTS_LOCK).await?;
        let inserted = insert_person(person).execute(&mut transaction).await?;
        transaction.commit().await?;
        Ok(inserted == 1)
    }

    /// Ignores case.
    pub async fn find_person_by_name(&self, name: &str) -> Result<Option<Person>, StoreError> {
        let select = sql("look up a person by name", select_people!("where name_key = $1"));
        Ok(select.bind(name_key(name)).fetch_optional(&self.database).await?.map(to_person))
    }

    pub async fn find_person(&self, actor: &ActorId) -> Result<Option<Person>, StoreError> {
        let select = sql("look up a person", select_people!("where actor_id = $1"));
        Ok(select.bind(&actor.0).fetch_optional(&self.database).await?.map(to_person))
    }

    /// Like [`find_person`](Self::find_person), but `None` for a disabled account.
    pub async fn find_enabled_person(&self, actor: &ActorId) -> Result<Option<Person>, StoreError> {
        let select =
            sql("look up a person", select_people!("where actor_id = $1 and not disabled"));
        Ok(select.bind(&actor.0).fetch_optional(&self.database).await?.map(to_person))
    }

    /// Sorted by name.
    pub async fn list_people(&self) -> Result<Vec<Person>, StoreError> {
        let select = sql("list the people", select_people!("order by name_key"));
        Ok(select.fetch_all(&self.database).await?.into_iter().map(to_person).collect())
    }

    pub async fn list_disabled(&self) -> Result<Vec<ActorId>, StoreError> {
        let found = sql("list the disabled accounts", "select actor_id from people where disabled")
            .fetch_all(&self.database)
            .await?;
        Ok(found.into_iter().map(|(actor,)| ActorId(actor)).collect())
    }

    /// Lists the guests and agents of the incidents that are or have been private.
    pub async fn list_private_visitors(&self) -> Result<Vec<ActorId>, StoreError> {
        let found: Vec<(String,)> = sql(
            "list the visitors of private incidents",
            "select actor_id from ( \
                 select actor_id, ledger_id from guests join links using (link_id) \
                 union all select actor_id, ledger_id from tokens \
             ) as visitors where ledger_id in \
             (select ledger_id from events where kind = 'incident.visibility_set')",
        )
        .fetch_all(&self.database)
        .await?;
        Ok(found.into_iter().map(|(actor,)| ActorId(actor)).collect())
    }

    /// Returns the display names of all accounts, guests and agents.
    pub async fn list_names(&self) -> Result<Names, StoreError> {
        let found: Vec<(String, String, bool, bool)> = sql(
            "list the names",
            "select actor_id, name, agent, false as by_link from people \
             union all select actor_id, name, false, true from guests \
             union all select actor_id, name, true, false from credentials \
             union all select actor_id, name, true, false from tokens where scope <> 'personal'",
        )
        .fetch_all(&self.database)
        .await?;
        let to_name =
            |(actor, name, agent, by_link)| (ActorId(actor), Name { name, by_link, agent });
        Ok(Names::new(found.into_iter().map(to_name).collect()))
    }

    pub async fn add_session(&self, session: &SessionRow) -> Result<(), StoreError> {
        sql(
            "store a session",
            "insert into sessions \
             (token_sha256, actor_id, link_id, created_at_us, expires_at_us, last_seen_at_us) \
             values ($1, $2, $3, $4, $5, $6)",
        )
        .bind(session.token_sha256)
        .bind(&session.actor.0)
        .bind(&session.link)
        .bind(session.created_at.0)
        .bind(session.expires_at.0)
        .bind(session.last_seen_at.0)
        .execute(&self.database)
        .await?;
        Ok(())
    }

    /// Includes expired sessions.
    pub async fn find_session(
        &self,
        token_sha256: &[u8; 32],
    ) -> Result<Option<SessionRow>, StoreError> {
        Ok(self.find_session_with_account(token_sha256).await?.map(|(session, _)| session))
    }

    /// Like [`find_session`](Self::find_session), with the session's account if it is enabled.
    pub async fn find_session_with_account(
        &self,
        token_sha256: &[u8; 32],
    ) -> Result<Option<(SessionRow, Option<Person>)>, StoreError> {
        let found: Option<SessionAccountRow> = sql(
            "look up a session",
            "select s.actor_id, s.link_id, s.created_at_us, s.expires_at_us, s.last_seen_at_us, \
                 p.name, p.password_hash, p.admin, p.agent, p.created_at_us \
             from sessions s left join people p on p.actor_id = s.actor_id and not p.disabled \
             where s.token_sha256 = $1",
        )
        .bind(token_sha256)
        .fetch_optional(&self.database)
        .await?;
        Ok(found.map(|row| to_session(*token_sha256, row)))
    }

    pub async fn extend_session(
        &self,
        token_sha256: &[u8; 32],
        seen_at: Micros,
        expires_at: Micros,
    ) -> Result<(), StoreError> {
        sql(
            "extend a session",
            "update sessions set last_seen_at_us = $2, expires_at_us = $3 where token_sha256 = $1",
        )
        .bind(token_sha256)
        .bind(seen_at.0)
        .bind(expires_at.0)
        .execute(&self.database)
        .await?;
        Ok(())
    }

    pub async fn remove_session(&self, token_sha256: &[u8; 32]) -> Result<(), StoreError> {
        sql("end a session", "delete from sessions where token_sha256 = $1")
            .bind(token_sha256)
            .execute(&self.database)
            .await?;
        Ok(())
    }

    /// Deletes expired sessions and upload tokens. Links remain, because guests refer to them.
    pub async fn remove_expired(&self, now: Micros) -> Result<(), StoreError> {
        for statement in [
            "delete from sessions where expires_at_us <= $1",
            "delete from uploads where expires_at_us <= $1",
        ] {
            sql("remove expired sessions and tokens", statement)
                .bind(now.0)
                .execute(&self.database)
                .await?;
        }
        Ok(())
    }
}

pub(crate) fn insert_person(person: &Person) -> Statement {
    sql(
        "add a person",
        "insert into people \
         (actor_id, name, name_key, password_hash, admin, agent, created_at_us) \
         values ($1, $2, $3, $4, $5, $6, $7) on conflict (name_key) do nothing",
    )
    .bind(&person.actor.0)
    .bind(&person.name)
    .bind(name_key(&person.name))
    .bind(&person.password_hash)
    .bind(person.admin)
    .bind(person.agent)
    .bind(person.created_at.0)
}

/// Names that differ only in case would be mistaken for each other.
fn name_key(name: &str) -> String {
    name.to_lowercase()
}

fn to_session(token_sha256: [u8; 32], row: SessionAccountRow) -> (SessionRow, Option<Person>) {
    let (actor, link, created_us, expires_us, seen_us, name, hash, admin, agent, added_us) = row;
    let account =
        name.and_then(|name| Some((actor.clone(), name, hash?, admin?, agent?, added_us?)));
    let session = SessionRow {
        token_sha256,
        actor: ActorId(actor),
        link,
        created_at: Micros(created_us),
        expires_at: Micros(expires_us),
        last_seen_at: Micros(seen_us),
    };
    (session, account.map(to_person))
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
