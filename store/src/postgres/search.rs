//! Search with a trigram index, most recently indexed first.
//!
//! A GIN index returns all matches unordered, which is slow for a common word. The index therefore
//! also holds each document's segment, a run of consecutive IDs. A search visits the segments
//! newest first and stops at its limit.

use super::column;
use crate::StoreError;
use crate::search::{Document, SearchScope, fold_case};
use crate::sql::{Statement, sql};
use ledger::id::LedgerId;
use sqlx::{AssertSqlSafe, Executor, PgConnection};

/// Up to this many ledgers, reading all their documents beats skipping the matches of all others.
const FEW_LEDGERS: usize = 50;

/// Runs at every start, so that it notices an extension that was installed later.
pub(super) async fn create_index(connection: &mut PgConnection) -> Result<(), StoreError> {
    let created = connection.execute(include_str!("search_index.sql")).await;
    created.map(drop).map_err(StoreError::database("create the search index"))
}

pub(super) fn insert(ledger: &LedgerId, documents: &[Document]) -> Statement {
    let insert = sql(
        "update the search index",
        "insert into docs (ledger_id, seq, thing, text, folded) \
         select $1, * from unnest($2, $3, $4, $5)",
    );
    bind_documents(insert.bind(&ledger.0), documents)
}

/// Binds one array each for the columns `seq`, `thing`, `text` and `folded`.
pub(super) fn bind_documents(statement: Statement, documents: &[Document]) -> Statement {
    statement
        .bind(column(documents, |document| document.seq))
        .bind(column(documents, |document| document.item.clone()))
        .bind(column(documents, |document| document.text.clone()))
        .bind(column(documents, |document| fold(&document.text)))
}

pub(super) fn select(words: &[String], scope: &SearchScope, limit: u32) -> Statement {
    let text = match scope {
        SearchScope::Only(ledgers) if ledgers.len() <= FEW_LEDGERS => SCAN_LEDGERS.to_owned(),
        _ => scan_segments(words.len()),
    };
    let patterns = column(words, |word| to_pattern(word));
    scope.bind_to(sql("search", AssertSqlSafe(text))).bind(patterns).bind(limit)
}

const SCAN_LEDGERS: &str = "select ledger_id, seq, thing, text from docs \
    where ledger_id = any($1) and folded like all($3) order by id desc limit $4";

fn scan_segments(word_count: usize) -> String {
    // The index does not support `like all`.
    let matches: Vec<_> = (1..=word_count).map(|word| format!("folded like $3[{word}]")).collect();
    format!(
        "select hit.* \
         from generate_series((select doc_segment(last_value) from docs_id_seq), 0, -1) segment, \
         lateral ( \
             select ledger_id, seq, thing, text from docs \
             where array[doc_segment(id)] @> array[segment] and {} \
                 and (ledger_id in (select unnest($1))) is not distinct from $2 \
             order by id desc limit $4 \
         ) hit limit $4",
        matches.join(" and ")
    )
}

/// Used instead of `ilike`, whose result depends on the database's locale.
fn fold(text: &str) -> String {
    text.chars().map(fold_case).collect()
}

fn to_pattern(word: &str) -> String {
    format!("%{}%", fold(word).replace('\\', "\\\\").replace('%', "\\%").replace('_', "\\_"))
}
