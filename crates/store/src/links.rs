//! Join links, guests and upload tokens.

use super::{People, StoreError};
use crate::sql::sql;
use evidence::time::Micros;
use ledger::id::{ActorId, LedgerId, Slug, StreamKey};
use ledger::model::event::Role;

/// A join link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LinkRow {
    /// The link's ID, which is not secret.
    pub link: String,
    pub ledger: LedgerId,
    pub slug: Slug,
    pub role: Role,
    pub made_by: ActorId,
    /// Also ends the sessions of the link's guests.
    pub expires_at: Micros,
    /// The number of guests who joined.
    pub uses: u32,
}

impl LinkRow {
    /// The creation time, to the millisecond, taken from the link's UUIDv7.
    pub fn created_at(&self) -> Option<Micros> {
        let (secs, nanos) = uuid::Uuid::parse_str(&self.link).ok()?.get_timestamp()?.to_unix();
        Some(Micros(i64::from(nanos / 1000)).plus_secs(secs.try_into().ok()?))
    }
}

/// A user who joined through a link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Guest {
    pub actor: ActorId,
    /// Chosen by the guest and not verified.
    pub name: String,
    pub link: String,
    pub created_at: Micros,
}

/// An upload token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UploadRow {
    pub token_sha256: [u8; 32],
    pub ledger: LedgerId,
    pub stream: StreamKey,
    /// Uploads are attributed to this user.
    pub made_by: ActorId,
    pub expires_at: Micros,
}

type LinkColumns = (String, String, String, String, String, i64, i64);

/// Selects [`LinkColumns`].
macro_rules! select_links {
    ($rest:literal) => {
        concat!(
            "select k.link_id, k.ledger_id, l.slug, k.role, k.made_by, k.expires_at_us, k.uses ",
            "from links k join ledgers l on l.ledger_id = k.ledger_id ",
            $rest
        )
    };
}

impl People {
    pub async fn add_link(
        &self,
        link: &str,
        secret_sha256: &[u8; 32],
        ledger: &LedgerId,
        role: Role,
        made_by: &ActorId,
        expires_at: Micros,
    ) -> Result<(), StoreError> {
        sql(
            "store a join link",
            "insert into links \
             (link_id, secret_sha256, ledger_id, role, made_by, expires_at_us) \
             values ($1, $2, $3, $4, $5, $6)",
        )
        .bind(link)
        .bind(secret_sha256)
        .bind(&ledger.0)
        .bind(role_column(role))
        .bind(&made_by.0)
        .bind(expires_at.0)
        .execute(&self.database)
        .await?;
        Ok(())
    }

    /// Includes expired links.
    pub async fn find_link_by_secret(
        &self,
        secret_sha256: &[u8; 32],
    ) -> Result<Option<LinkRow>, StoreError> {
        let select = sql("look up a join link", select_links!("where k.secret_sha256 = $1"));
        select.bind(secret_sha256).fetch_optional(&self.database).await?.map(to_link).transpose()
    }

    /// Includes expired links.
    pub async fn find_link(&self, link: &str) -> Result<Option<LinkRow>, StoreError> {
        let select = sql("look up a join link", select_links!("where k.link_id = $1"));
        select.bind(link).fetch_optional(&self.database).await?.map(to_link).transpose()
    }

    /// Lists a ledger's links, newest first, including expired ones.
    pub async fn list_links(&self, ledger: &LedgerId) -> Result<Vec<LinkRow>, StoreError> {
        let select = sql(
            "list the join links",
            select_links!("where k.ledger_id = $1 order by k.link_id desc"),
        );
        select.bind(&ledger.0).fetch_all(&self.database).await?.into_iter().map(to_link).collect()
    }

    /// Moves the expiry of a link that is still active to the later time `until`. Each session of
    /// its guests then lasts as long, unless it goes unused for `idle_us`.
    pub async fn extend_link(
        &self,
        link: &str,
        now: Micros,
        until: Micros,
        idle_us: i64,
    ) -> Result<(), StoreError> {
        let extend = |statement: &'static str| {
            sql("extend a join link", statement).bind(link).bind(now.0).bind(until.0)
        };
        let invitation = extend(
            "update links set expires_at_us = $3 \
             where link_id = $1 and expires_at_us > $2 and expires_at_us < $3",
        );
        let sessions = extend(
            "update sessions set expires_at_us = \
                 case when last_seen_at_us + $4 < $3 then last_seen_at_us + $4 else $3 end \
             where link_id = $1 and expires_at_us > $2 and expires_at_us < $3",
        );
        self.database.begin(link).await?.commit_with(vec![invitation, sessions.bind(idle_us)]).await
    }

    /// Lists the names of a link's guests in the order they joined.
    pub async fn list_guest_names(&self, link: &str) -> Result<Vec<String>, StoreError> {
        let found = sql(
            "list the guests of a join link",
            "select name from guests where link_id = $1 order by created_at_us",
        )
        .bind(link)
        .fetch_all(&self.database)
        .await?;
        Ok(found.into_iter().map(|(name,)| name).collect())
    }

    /// Also increments the link's use count.
    pub async fn add_guest(&self, guest: &Guest) -> Result<(), StoreError> {
        let insert = sql(
            "add a guest",
            "insert into guests (actor_id, name, link_id, created_at_us) values ($1, $2, $3, $4)",
        )
        .bind(&guest.actor.0)
        .bind(&guest.name)
        .bind(&guest.link)
        .bind(guest.created_at);
        let count =
            sql("count a link's use", "update links set uses = uses + 1 where link_id = $1")
                .bind(&guest.link);
        self.database.begin(&guest.link).await?.commit_with(vec![insert, count]).await
    }

    pub async fn find_guest(&self, actor: &ActorId) -> Result<Option<Guest>, StoreError> {
        let found: Option<(String, String, i64)> = sql(
            "look up a guest",
            "select name, link_id, created_at_us from guests where actor_id = $1",
        )
        .bind(&actor.0)
        .fetch_optional(&self.database)
        .await?;
        let to_guest = |(name, link, created_at_us)| Guest {
            actor: actor.clone(),
            name,
            link,
            created_at: Micros(created_at_us),
        };
        Ok(found.map(to_guest))
    }

    pub async fn add_upload(&self, upload: &UploadRow) -> Result<(), StoreError> {
        sql(
            "store an upload token",
            "insert into uploads (token_sha256, ledger_id, stream, made_by, expires_at_us) \
             values ($1, $2, $3, $4, $5)",
        )
        .bind(upload.token_sha256)
        .bind(&upload.ledger.0)
        .bind(&upload.stream.0)
        .bind(&upload.made_by.0)
        .bind(upload.expires_at.0)
        .execute(&self.database)
        .await?;
        Ok(())
    }

    /// Deletes a stream's unexpired upload tokens and returns their number.
    pub async fn remove_uploads(
        &self,
        ledger: &LedgerId,
        stream: &StreamKey,
        now: Micros,
    ) -> Result<u64, StoreError> {
        let removed = sql(
            "revoke upload tokens",
            "delete from uploads where ledger_id = $1 and stream = $2 and expires_at_us > $3",
        )
        .bind(&ledger.0)
        .bind(&stream.0)
        .bind(now.0)
        .execute(&self.database)
        .await?;
        Ok(removed)
    }

    /// Deletes the upload tokens that `issuer` created.
    pub async fn remove_uploads_of(&self, issuer: &ActorId) -> Result<(), StoreError> {
        sql("revoke upload tokens", "delete from uploads where made_by = $1")
            .bind(&issuer.0)
            .execute(&self.database)
            .await
            .map(drop)
    }

    /// Includes expired tokens.
    pub async fn find_upload(
        &self,
        token_sha256: &[u8; 32],
    ) -> Result<Option<UploadRow>, StoreError> {
        let found: Option<(String, String, String, i64)> = sql(
            "look up an upload token",
            "select ledger_id, stream, made_by, expires_at_us from uploads \
             where token_sha256 = $1",
        )
        .bind(token_sha256)
        .fetch_optional(&self.database)
        .await?;
        Ok(found.map(|(ledger, stream, made_by, expires_at_us)| UploadRow {
            token_sha256: *token_sha256,
            ledger: LedgerId(ledger),
            stream: StreamKey(stream),
            made_by: ActorId(made_by),
            expires_at: Micros(expires_at_us),
        }))
    }
}

fn to_link(
    (link, ledger, slug, role, made_by, expires_at_us, uses): LinkColumns,
) -> Result<LinkRow, StoreError> {
    let damaged = |why: String| StoreError::Damaged { what: format!("join link {link}"), why };
    let role = match role.as_str() {
        "coordinator" => Role::Coordinator,
        "investigator" => Role::Investigator,
        "responder" => Role::Responder,
        "reader" => Role::Reader,
        other => return Err(damaged(format!("\"{other}\" is not a role"))),
    };
    let uses = u32::try_from(uses).map_err(|error| damaged(error.to_string()))?;
    let (ledger, slug, made_by, expires_at) =
        (LedgerId(ledger), Slug(slug), ActorId(made_by), Micros(expires_at_us));
    Ok(LinkRow { link, ledger, slug, role, made_by, expires_at, uses })
}

fn role_column(role: Role) -> &'static str {
    match role {
        Role::Coordinator => "coordinator",
        Role::Investigator => "investigator",
        Role::Responder => "responder",
        Role::Reader => "reader",
    }
}
