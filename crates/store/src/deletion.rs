//! Deletes a whole incident in one transaction, and lists earlier deletions.

use crate::audit::{self, AuditRow};
use crate::events::Dialect;
use crate::sql::{Database, sql};
use crate::{StoreError, migrations};
use ledger::access::authorization::Audience;
use ledger::id::LedgerId;
use uuid::Uuid;

const ATTEMPTED: &str = "delete an incident";
/// The first version of the schema that has the table `deletions`.
const FIRST_SCHEMA: usize = 10;

/// Each table comes before those that it refers to.
const DELETE_ROWS: [&str; 11] = [
    "delete from sessions where link_id in (select link_id from links where ledger_id = $1)",
    "delete from guests where link_id in (select link_id from links where ledger_id = $1)",
    "delete from links where ledger_id = $1",
    "delete from uploads where ledger_id = $1",
    "delete from tokens where ledger_id = $1",
    "delete from previews where ledger_id = $1",
    "delete from summaries where ledger_id = $1",
    "delete from docs where ledger_id = $1",
    "delete from commands where ledger_id = $1",
    "delete from events where ledger_id = $1",
    "delete from ledgers where ledger_id = $1",
];

/// What is kept of a deleted incident.
#[derive(Clone, Debug)]
pub struct Deletion {
    pub id: String,
    pub ledger: LedgerId,
    /// Who could see the incident last.
    pub audience: Audience,
}

impl Deletion {
    pub fn new(ledger: LedgerId, audience: Audience) -> Self {
        Self { id: Uuid::now_v7().to_string(), ledger, audience }
    }
}

pub(crate) async fn delete(
    store: &dyn Dialect,
    deletion: &Deletion,
    expected_seq: u64,
    entry: &AuditRow,
) -> Result<bool, StoreError> {
    let ledger = &deletion.ledger;
    let query = |text: &'static str| sql(ATTEMPTED, text).bind(&ledger.0);
    let mut transaction = store.database().begin(&ledger.0).await?;
    let head: Option<(i64,)> =
        query("select last_seq from ledgers where ledger_id = $1 and kind = 'incident'")
            .fetch_optional(&mut transaction)
            .await?;
    if head != Some((expected_seq.cast_signed(),)) {
        return Ok(false);
    }
    let begin = query(
        "insert into deletions (ledger_id, deletion_id, audience, is_running) \
         values ($1, $2, $3, true)",
    )
    .bind(&deletion.id)
    .bind(serde_json::json!(deletion.audience).to_string());
    let mut statements = store.prepare_deletion(ledger);
    statements.push(begin);
    statements.extend(DELETE_ROWS.map(query));
    statements.push(query("update deletions set is_running = false where ledger_id = $1"));
    statements.push(audit::insert(entry));
    transaction.commit_with(statements).await?;
    Ok(true)
}

pub(crate) async fn count(database: &Database) -> Result<u64, StoreError> {
    let select = sql("count the deletions", "select count(*) from deletions");
    let (count,): (i64,) = select.fetch_one(database).await?;
    Ok(count.unsigned_abs())
}

/// Changes with every redaction and every deletion.
#[derive(PartialEq, Eq)]
pub(crate) struct Removals {
    redactions: i64,
    deletions: u64,
}

/// Works with the schema of any release.
pub(crate) async fn count_removals(database: &Database) -> Result<Removals, StoreError> {
    let select = "select count(*) from events where kind = 'text.redacted'";
    let (redactions,) = sql("count the redactions", select).fetch_one(database).await?;
    let has_table = migrations::read_version(database).await? >= FIRST_SCHEMA;
    Ok(Removals { redactions, deletions: if has_table { count(database).await? } else { 0 } })
}

pub(crate) async fn list(database: &Database) -> Result<Vec<Deletion>, StoreError> {
    let rows: Vec<(String, String, String)> = sql(
        "list the deletions",
        "select deletion_id, ledger_id, audience from deletions order by deletion_id",
    )
    .fetch_all(database)
    .await?;
    let to_deletion = |(id, ledger, audience): (String, String, String)| {
        let audience = serde_json::from_str(&audience).map_err(|error| StoreError::Damaged {
            what: format!("deletion {id}"),
            why: error.to_string(),
        })?;
        Ok(Deletion { id, ledger: LedgerId(ledger), audience })
    };
    rows.into_iter().map(to_deletion).collect()
}
