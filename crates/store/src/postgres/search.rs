//! Search with a trigram index, most recently indexed first.
//!
//! A GIN index returns all matches unordered, which is slow for a common word. Each key therefore
//! combines a trigram with the document's segment, a run of consecutive IDs. A search visits the
//! segments newest first and stops at its limit.
//!
//! `pg_trgm` cannot do that. It also ignores punctuation, and in some locales all non-ASCII text.

use super::column;
use crate::search::{Document, SearchScope, fold_case};
use crate::sql::{Statement, sql};
use ledger::id::LedgerId;

/// Up to this many ledgers, reading all their documents beats skipping the matches of all others.
const FEW_LEDGERS: usize = 50;

const SCAN_LEDGERS: &str = "\
    select ledger_id, seq, thing, text from docs \
    where ledger_id = any($1) and folded like all($3) order by id desc limit $5";

const SCAN_SEGMENTS: &str = "\
    select hit.* \
    from generate_series((select doc_segment(last_value) from docs_id_seq), 0, -1) segment, \
    lateral ( \
        select ledger_id, seq, thing, text from docs \
        where search_keys(doc_segment(id), folded) \
                @> array(select unnest(search_keys(segment, word)) from unnest($4) word) \
            and folded like all($3) \
            and (ledger_id in (select unnest($1))) is not distinct from $2 \
        order by id desc limit $5 \
    ) hit limit $5";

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
        SearchScope::Only(ledgers) if ledgers.len() <= FEW_LEDGERS => SCAN_LEDGERS,
        _ => SCAN_SEGMENTS,
    };
    let folded = column(words, |word| fold(word));
    let patterns = column(&folded, |word| to_pattern(word));
    scope.bind_to(sql("search", text)).bind(patterns).bind(folded).bind(limit)
}

/// Used instead of `ilike`, whose result depends on the database's locale.
fn fold(text: &str) -> String {
    text.chars().map(fold_case).collect()
}

fn to_pattern(word: &str) -> String {
    format!("%{}%", word.replace('\\', "\\\\").replace('%', "\\%").replace('_', "\\_"))
}
