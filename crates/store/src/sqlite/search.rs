//! Search with FTS5, best match first.

use crate::search::{Document, SearchScope, fold_case, is_indexed, to_upper_case};
use crate::sql::{Statement, sql};
use ledger::id::LedgerId;

pub(super) fn insert(ledger: &LedgerId, document: &Document) -> Statement {
    sql(
        "update the search index",
        "insert into docs (ledger_id, seq, thing, text) values ($1, $2, $3, $4)",
    )
    .bind(&ledger.0)
    .bind(document.seq)
    .bind(&document.item)
    .bind(&document.text)
}

pub(super) fn select(words: &[String], scope: &SearchScope, limit: u32) -> Statement {
    let (indexed, short): (Vec<_>, Vec<_>) =
        words.iter().map(String::as_str).partition(|word| is_indexed(word));
    let select = sql(
        "search",
        "select ledger_id, seq, thing, text from docs \
         where (ledger_id in (select value from json_each($1))) = $2 and docs match $3 \
             and not exists (select 1 from json_each($4) where docs.text not glob value) \
         order by rank limit $5",
    );
    scope
        .bind_to(select)
        .bind(indexed.into_iter().map(quote).collect::<Vec<_>>().join(" "))
        .bind(short.into_iter().map(to_glob).collect::<Vec<_>>())
        .bind(limit)
}

/// Disables FTS5's query syntax.
fn quote(word: &str) -> String {
    format!("\"{}\"", word.replace('"', "\"\""))
}

/// Spells out both cases, because `like` ignores only the case of ASCII letters.
fn to_glob(word: &str) -> String {
    let to_class = |letter| match letter {
        ']' | '^' | '-' => String::from(letter),
        _ => format!("[{letter}{}{}]", fold_case(letter), to_upper_case(letter)),
    };
    format!("*{}*", word.chars().map(to_class).collect::<String>())
}
