//! The audit log.

use crate::sql::{Statement, sql};
use crate::{People, StoreError};
use evidence::time::Micros;
use ledger::id::{ActorId, LedgerId};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuditRow {
    pub id: String,
    /// The latest occurrence.
    pub at: Micros,
    pub action: String,
    pub actor: Option<ActorId>,
    /// The affected account, guest or agent.
    pub target: Option<ActorId>,
    pub ledger: Option<LedgerId>,
    /// The ID of the API token that the actor used.
    pub token: Option<String>,
    pub detail: String,
    pub occurrences: i64,
}

/// An empty string matches every row.
#[derive(Clone, Debug)]
pub struct AuditQuery<'a> {
    pub action: &'a str,
    /// The actor or the target.
    pub user: &'a str,
    pub ledger: &'a str,
    /// The exclusive upper bound of time and ID.
    pub before: (Micros, String),
}

type NullableText = Option<String>;
type Columns =
    (String, i64, String, NullableText, NullableText, NullableText, NullableText, String, i64);

impl People {
    /// Adds the row, or adds its occurrences to the row with the same ID.
    pub async fn add_audit_row(&self, row: &AuditRow) -> Result<(), StoreError> {
        insert(row).execute(&self.database).await.map(drop)
    }

    pub async fn remove_audit_rows(&self, action: &str, before: Micros) -> Result<(), StoreError> {
        sql("prune the audit log", "delete from audit_log where action = $1 and at_us < $2")
            .bind(action)
            .bind(before)
            .execute(&self.database)
            .await
            .map(drop)
    }

    /// Newest first.
    pub async fn list_audit_rows(
        &self,
        query: &AuditQuery<'_>,
        limit: u32,
    ) -> Result<Vec<AuditRow>, StoreError> {
        let found: Vec<Columns> = sql(
            "read the audit log",
            "select entry_id, at_us, action, actor_id, target_id, ledger_id, token_id, detail, occurrences \
             from audit_log \
             where (at_us, entry_id) < ($1, $2) \
               and $3 in ('', action) and $4 in ('', actor_id, target_id) and $5 in ('', ledger_id) \
             order by at_us desc, entry_id desc limit $6",
        )
        .bind(query.before.0)
        .bind(&query.before.1)
        .bind(query.action)
        .bind(query.user)
        .bind(query.ledger)
        .bind(limit)
        .fetch_all(&self.database)
        .await?;
        Ok(found.into_iter().map(to_row).collect())
    }
}

pub(crate) fn insert(row: &AuditRow) -> Statement {
    sql(
        "write to the audit log",
        "insert into audit_log \
         (entry_id, at_us, action, actor_id, target_id, ledger_id, token_id, detail, occurrences) \
         values ($1, $2, $3, $4, $5, $6, $7, $8, $9) \
         on conflict (entry_id) do update \
         set at_us = excluded.at_us, occurrences = audit_log.occurrences + excluded.occurrences",
    )
    .bind(&row.id)
    .bind(row.at)
    .bind(&row.action)
    .bind(row.actor.as_ref().map(|actor| &actor.0))
    .bind(row.target.as_ref().map(|target| &target.0))
    .bind(row.ledger.as_ref().map(|ledger| &ledger.0))
    .bind(&row.token)
    .bind(&row.detail)
    .bind(row.occurrences)
}

fn to_row(columns: Columns) -> AuditRow {
    let (id, at_us, action, actor, target, ledger, token, detail, occurrences) = columns;
    AuditRow {
        id,
        at: Micros(at_us),
        action,
        actor: actor.map(ActorId),
        target: target.map(ActorId),
        ledger: ledger.map(LedgerId),
        token,
        detail,
        occurrences,
    }
}
