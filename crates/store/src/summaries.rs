//! Keeps what the engine has computed from a ledger, so that it need not read the events again.
//!
//! A summary is returned only to the build that wrote it, and only until the ledger's next event.
//! A redaction deletes it in the same transaction.

use crate::StoreError;
use crate::sql::{Database, sql};
use ledger::id::{AnyId, BlobId, LedgerId};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use std::collections::{BTreeSet, HashMap};
use views::chip::Chip;

/// Restricts `summaries s` to the current ones of build `$1`.
macro_rules! only_current {
    () => {
        " join ledgers l on l.ledger_id = s.ledger_id and l.last_seq = s.seq where s.build = $1"
    };
}

/// Puts the elements of the JSON array `$2`, as the table `j`, between two parts of a statement.
macro_rules! with_array {
    ($database:expr, $before:expr, $($after:expr),+) => {
        match $database {
            Database::Sqlite(_) => concat!($before, " json_each($2) j ", $($after),+),
            Database::Postgres(_) => {
                concat!($before, " jsonb_array_elements($2::jsonb) j ", $($after),+)
            }
        }
    };
}

const SELECT_HEAD: &str = "select last_seq from ledgers where ledger_id = $1";

const UPSERT_SUMMARY: &str = "insert into summaries (ledger_id, seq, build, summary, blobs) \
     values ($1, $2, $3, $4, $5) on conflict (ledger_id) do update \
     set seq = $2, build = $3, summary = $4, blobs = $5";

pub struct SummaryStore {
    database: Database,
    build: String,
}

pub struct NewSummary {
    /// The last event included.
    pub seq: u64,
    pub summary: Value,
    pub previews: Vec<Chip>,
    /// The blobs that are referenced and not redacted.
    pub blobs: BTreeSet<BlobId>,
}

impl SummaryStore {
    pub(crate) fn new(database: Database, build: &str) -> Self {
        Self { database, build: format!("{} {build}", env!("CARGO_PKG_VERSION")) }
    }

    /// Does nothing if the ledger is deleted or has a later event, which could be a redaction.
    pub async fn save(&self, ledger: &LedgerId, new: &NewSummary) -> Result<(), StoreError> {
        let query = |text: &'static str| sql("save a summary", text).bind(&ledger.0);
        let seq = new.seq.cast_signed();
        let previews = new.previews.iter().map(|chip| json!([chip.id, json!(chip).to_string()]));
        let previews = previews.collect::<Value>().to_string();
        let upsert_previews = with_array!(
            self.database,
            "insert into previews (ledger_id, item, preview) \
             select $1, j.value ->> 0, j.value ->> 1 from",
            "where true on conflict (ledger_id, item) do update set preview = excluded.preview \
             where previews.preview <> excluded.preview"
        );
        let delete_other_previews = with_array!(
            self.database,
            "delete from previews where ledger_id = $1 and item not in (select j.value ->> 0 from",
            ")"
        );

        // Appends and redactions take the same lock.
        let mut transaction = self.database.begin(&ledger.0).await?;
        let head: Option<(i64,)> = query(SELECT_HEAD).fetch_optional(&mut transaction).await?;
        if head == Some((seq,)) {
            query(delete_other_previews).bind(&previews).execute(&mut transaction).await?;
            query(upsert_previews).bind(&previews).execute(&mut transaction).await?;
            query(UPSERT_SUMMARY)
                .bind(seq)
                .bind(&self.build)
                .bind(new.summary.to_string())
                .bind(json!(new.blobs).to_string())
                .execute(&mut transaction)
                .await?;
        }
        transaction.commit().await
    }

    /// Returns the current summaries.
    pub async fn load<T: DeserializeOwned>(&self) -> Result<HashMap<LedgerId, T>, StoreError> {
        self.load_column(concat!("select s.ledger_id, s.summary from summaries s", only_current!()))
            .await
    }

    /// Returns the blobs of each ledger that has a current summary.
    pub async fn load_blobs(&self) -> Result<HashMap<LedgerId, BTreeSet<BlobId>>, StoreError> {
        self.load_column(concat!("select s.ledger_id, s.blobs from summaries s", only_current!()))
            .await
    }

    /// Omits the items of ledgers without a current summary.
    pub async fn find_previews(
        &self,
        items: &[(LedgerId, AnyId)],
    ) -> Result<HashMap<(LedgerId, AnyId), Chip>, StoreError> {
        // A subquery per item, because neither planner knows that the array is short.
        let text = with_array!(
            self.database,
            concat!(
                "select j.value ->> 0, coalesce((select p.preview from previews p \
                 join summaries s on s.ledger_id = p.ledger_id",
                only_current!(),
                " and p.ledger_id = j.value ->> 0 and p.item = j.value ->> 1), '') from"
            ),
            ""
        );
        let query = sql("read previews", text).bind(&self.build).bind(json!(items).to_string());
        let chips = decode_rows::<Chip>(query.fetch_all(&self.database).await?);
        Ok(chips.map(|(ledger, chip)| ((ledger, chip.id), chip)).collect())
    }

    async fn load_column<T: DeserializeOwned>(
        &self,
        text: &'static str,
    ) -> Result<HashMap<LedgerId, T>, StoreError> {
        let rows = sql("read summaries", text).bind(&self.build).fetch_all(&self.database).await?;
        Ok(decode_rows(rows).collect())
    }
}

/// Skips unreadable values, which the caller then computes from the events.
fn decode_rows<T: DeserializeOwned>(
    rows: Vec<(String, String)>,
) -> impl Iterator<Item = (LedgerId, T)> {
    rows.into_iter()
        .filter_map(|(id, json)| Some((LedgerId(id), serde_json::from_str(&json).ok()?)))
}
