//! The tokens that can only deliver alerts.

use super::{People, StoreError};
use crate::sql::sql;
use evidence::time::Micros;
use ledger::id::ActorId;

/// An alert token, without its secret.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AlertTokenRow {
    pub id: String,
    pub name: String,
    pub owner: ActorId,
    /// Whether this token's alerts start a first look.
    pub runs_first_pass: bool,
    pub last_used_at: Option<Micros>,
    /// The HTTP status with which the last notification was answered.
    pub last_status: Option<u16>,
}

impl AlertTokenRow {
    pub fn new(id: String, name: String, owner: ActorId, runs_first_pass: bool) -> Self {
        Self { id, name, owner, runs_first_pass, last_used_at: None, last_status: None }
    }
}

type Columns = (String, String, String, bool, Option<i64>, Option<i64>);

/// Selects [`Columns`].
macro_rules! select_tokens {
    ($rest:literal) => {
        concat!(
            "select token_id, name, owner_id, runs_first_pass, last_used_at_us, last_status ",
            "from alert_tokens ",
            $rest
        )
    };
}

impl People {
    pub async fn add_alert_token(
        &self,
        token: &AlertTokenRow,
        secret_sha256: &[u8; 32],
        now: Micros,
    ) -> Result<(), StoreError> {
        sql(
            "store an alert token",
            "insert into alert_tokens \
                 (token_id, secret_sha256, name, owner_id, runs_first_pass, created_at_us) \
             values ($1, $2, $3, $4, $5, $6)",
        )
        .bind(&token.id)
        .bind(secret_sha256)
        .bind(&token.name)
        .bind(&token.owner.0)
        .bind(token.runs_first_pass)
        .bind(now)
        .execute(&self.database)
        .await
        .map(drop)
    }

    pub async fn find_alert_token(
        &self,
        secret_sha256: &[u8; 32],
    ) -> Result<Option<AlertTokenRow>, StoreError> {
        let select = sql("look up an alert token", select_tokens!("where secret_sha256 = $1"));
        Ok(select.bind(secret_sha256).fetch_optional(&self.database).await?.map(to_row))
    }

    /// Oldest first.
    pub async fn list_alert_tokens(&self) -> Result<Vec<AlertTokenRow>, StoreError> {
        let text = select_tokens!("order by created_at_us, token_id");
        let rows = sql("list the alert tokens", text).fetch_all(&self.database).await?;
        Ok(rows.into_iter().map(to_row).collect())
    }

    /// The note is only for display, so it is not worth a sync of its own.
    pub async fn note_alert_token_use(
        &self,
        id: &str,
        at: Micros,
        status: u16,
    ) -> Result<(), StoreError> {
        sql(
            "note the use of an alert token",
            "update alert_tokens set last_used_at_us = $2, last_status = $3 where token_id = $1",
        )
        .bind(id)
        .bind(at)
        .bind(i64::from(status))
        .execute_unsynced(&self.database)
        .await
        .map(drop)
    }

    pub async fn revoke_alert_token(&self, id: &str) -> Result<(), StoreError> {
        let text = "delete from alert_tokens where token_id = $1";
        sql("revoke an alert token", text).bind(id).execute(&self.database).await.map(drop)
    }
}

fn to_row(columns: Columns) -> AlertTokenRow {
    let (id, name, owner, runs_first_pass, last_used_at_us, last_status) = columns;
    AlertTokenRow {
        last_used_at: last_used_at_us.map(Micros),
        last_status: last_status.and_then(|status| u16::try_from(status).ok()),
        ..AlertTokenRow::new(id, name, ActorId(owner), runs_first_pass)
    }
}
