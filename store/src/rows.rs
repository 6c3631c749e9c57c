//! SQL statements and row conversions shared by SQLite and Postgres.

use super::{Head, LedgerKind, LedgerRow, SearchHit, StoreError};
use evidence::time::Micros;
use ledger::apply::Content;
use ledger::event::Event;
use ledger::id::{ActorId, CommandId, LedgerId, Slug};
use ledger::record::{Chain, Record, decode};

pub(super) const INSERT_LEDGER: &str = "insert into ledgers (ledger_id, kind, slug, created_at_us) values ($1, $2, $3, $4) on conflict (slug) do nothing";

pub(super) const RENAME_LEDGER: &str = "update ledgers set slug = $2 where ledger_id = $1 and not exists (select 1 from ledgers where slug = $2)";

pub(super) const FIND_LEDGER: &str = "select ledger_id from ledgers where slug = $1";

pub(super) const LIST_LEDGERS: &str = "select l.ledger_id, l.kind, l.slug, l.created_at_us, \
     coalesce((select max(e.seq) from events e where e.ledger_id = l.ledger_id), 0) \
     from ledgers l order by l.created_at_us, l.ledger_id";

/// Returns no row for a missing ledger and a row of nulls for an empty one.
pub(super) const HEAD: &str = "select e.seq, e.at_us, e.hash from ledgers l left join events e on e.ledger_id = l.ledger_id \
     where l.ledger_id = $1 order by e.seq desc limit 1";

pub(super) const FIND_COMMAND: &str =
    "select first_seq, last_seq from commands where ledger_id = $1 and command_id = $2";

/// The columns of [`HEAD`] and [`FIND_COMMAND`] in one round trip.
pub(super) const HEAD_AND_COMMAND: &str = "select e.seq, e.at_us, e.hash, c.first_seq, c.last_seq from ledgers l \
     left join events e on e.ledger_id = $1 and e.seq = (select max(seq) from events where ledger_id = $1) \
     left join commands c on c.ledger_id = $1 and c.command_id = $2 \
     where l.ledger_id = $1";

/// A row of [`HEAD_AND_COMMAND`].
pub(super) type AppendRow = (Option<i64>, Option<i64>, Option<Vec<u8>>, Option<i64>, Option<i64>);

pub(super) const INSERT_COMMAND: &str =
    "insert into commands (ledger_id, command_id, first_seq, last_seq) values ($1, $2, $3, $4)";

pub(super) const INSERT_EVENT: &str = "insert into events \
     (ledger_id, seq, at_us, wall_us, actor_id, kind, version, nonce, body_digest, body, prev_hash, hash, command_id) \
     values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13)";

/// A trigger rejects updates that keep the nonce.
pub(super) const REWRITE_EVENT: &str =
    "update events set nonce = null, body = $3 where ledger_id = $1 and seq = $2";

pub(super) const INSERT_DOC: &str =
    "insert into docs (text, ledger_id, seq, thing) values ($1, $2, $3, $4)";

pub(super) const DELETE_DOC: &str = "delete from docs where ledger_id = $1 and seq = $2";

pub(super) const LIST_DOCS: &str =
    "select seq, thing, text from docs where ledger_id = $1 order by seq";

/// Ledger ID, sequence number, item ID and text.
pub(super) type SearchRow = (String, i64, String, String);

/// Returns the item ID and text to index for a record.
pub(super) fn to_search_doc(record: &Record) -> Option<(String, String)> {
    match decode::<Event>(record).event {
        Content::Event(event) => ledger::search::extract_document(&event)
            .map(|doc| (doc.thing.map_or_else(String::new, |id| id.to_string()), doc.text)),
        Content::Redacted | Content::Unreadable { .. } => None,
    }
}

pub(super) fn to_search_hit(
    (ledger, seq, thing, text): SearchRow,
) -> Result<SearchHit, StoreError> {
    let seq = from_column(seq, || format!("a text of ledger {ledger}"))?;
    Ok(SearchHit { ledger: LedgerId(ledger), seq, thing: thing.parse().ok(), text })
}

/// Counts missing, outdated and orphaned rows in the search index.
pub(super) fn count_index_errors(
    records: &[Record],
    indexed: &[(i64, String, String)],
) -> Result<u64, StoreError> {
    let mut mismatches = 0;
    let mut expected = std::collections::BTreeMap::new();
    for record in records {
        if let Some(doc) = to_search_doc(record) {
            expected.insert(to_column(record.seq)?, doc);
        }
    }
    for (seq, thing, text) in indexed {
        let right = expected.remove(seq).is_some_and(|doc| (&doc.0, &doc.1) == (thing, text));
        mismatches += u64::from(!right);
    }
    Ok(mismatches + expected.len() as u64)
}

pub(super) const READ_AFTER: &str = "select seq, at_us, wall_us, actor_id, kind, version, nonce, body_digest, body, prev_hash, hash, command_id \
     from events where ledger_id = $1 and seq > $2 order by seq limit $3";

/// A row of [`READ_AFTER`].
pub(super) type EventRow = (
    i64,
    i64,
    i64,
    String,
    String,
    i64,
    Option<Vec<u8>>,
    Vec<u8>,
    Option<Vec<u8>>,
    Vec<u8>,
    Vec<u8>,
    String,
);

/// A row of [`HEAD`].
pub(super) type HeadRow = (Option<i64>, Option<i64>, Option<Vec<u8>>);

/// Binds the parameters of [`INSERT_EVENT`]. This is a macro because the query types share no
/// trait.
macro_rules! bind_event {
    ($query:expr, $record:expr) => {
        $query
            .bind(&$record.ledger.0)
            .bind($crate::rows::to_column($record.seq)?)
            .bind($record.at.0)
            .bind($record.wall.0)
            .bind(&$record.actor.0)
            .bind(&$record.kind)
            .bind(i64::from($record.version))
            .bind($record.nonce.as_ref().map(<[u8; 32]>::as_slice))
            .bind($record.body_digest.as_slice())
            .bind($record.body.as_deref())
            .bind($record.prev_hash.as_slice())
            .bind($record.hash.as_slice())
            .bind(&$record.command.0)
    };
}
pub(super) use bind_event;

pub(super) fn to_record(ledger: &LedgerId, row: EventRow) -> Result<Record, StoreError> {
    let (
        seq,
        at_us,
        wall_us,
        actor,
        kind,
        version,
        nonce,
        body_digest,
        body,
        prev_hash,
        hash,
        command,
    ) = row;
    let what = || format!("event {seq} of ledger {ledger}");
    Ok(Record {
        ledger: ledger.clone(),
        seq: from_column(seq, what)?,
        at: Micros(at_us),
        wall: Micros(wall_us),
        actor: ActorId(actor),
        command: CommandId(command),
        kind,
        version: u16::try_from(version)
            .map_err(|_| damaged(what(), format!("version {version} is out of range")))?,
        nonce: nonce.map(|bytes| to_digest(bytes, what)).transpose()?,
        body_digest: to_digest(body_digest, what)?,
        body,
        prev_hash: to_digest(prev_hash, what)?,
        hash: to_digest(hash, what)?,
    })
}

pub(super) fn to_head(ledger: &LedgerId, row: Option<HeadRow>) -> Result<Head, StoreError> {
    match row {
        None => Err(StoreError::NoLedger { ledger: ledger.clone() }),
        Some((Some(seq), Some(at_us), Some(hash))) => {
            let what = || format!("event {seq} of ledger {ledger}");
            Ok(Head {
                seq: from_column(seq, what)?,
                at: Micros(at_us),
                hash: to_digest(hash, what)?,
            })
        }
        Some(_) => Ok(Head { seq: 0, at: Micros(0), hash: ledger::record::GENESIS }),
    }
}

pub(super) fn to_seq_range(
    command: &CommandId,
    row: Option<(i64, i64)>,
) -> Result<Option<(u64, u64)>, StoreError> {
    let what = || format!("command {command}");
    row.map(|(first_seq, last_seq)| {
        Ok((from_column(first_seq, what)?, from_column(last_seq, what)?))
    })
    .transpose()
}

pub(super) fn to_ledger_row(
    row: (String, String, String, i64, i64),
) -> Result<LedgerRow, StoreError> {
    let (id, kind, slug, created_at_us, last_seq) = row;
    let what = || format!("ledger {id}");
    let kind = match kind.as_str() {
        "house" => LedgerKind::House,
        "incident" => LedgerKind::Incident,
        other => return Err(damaged(what(), format!("\"{other}\" is not a kind of ledger"))),
    };
    let last_seq = from_column(last_seq, what)?;
    Ok(LedgerRow {
        ledger: LedgerId(id),
        kind,
        slug: Slug(slug),
        created_at: Micros(created_at_us),
        last_seq,
    })
}

pub(super) fn kind_column(kind: LedgerKind) -> &'static str {
    match kind {
        LedgerKind::House => "house",
        LedgerKind::Incident => "incident",
    }
}

/// Converts a sequence number to the databases' signed integer type.
pub(super) fn to_column(seq: u64) -> Result<i64, StoreError> {
    i64::try_from(seq).map_err(|_| damaged(format!("seq {seq}"), "it is out of range".to_owned()))
}

/// Checks that `records` continue from `head`, and returns their first and last sequence numbers.
pub(super) fn check_chain(
    ledger: &LedgerId,
    command: &CommandId,
    head: Head,
    records: &[Record],
) -> Result<(u64, u64), StoreError> {
    let refused =
        |why: String| StoreError::NotAChain { ledger: ledger.clone(), after_seq: head.seq, why };
    let mut chain = Chain::default();
    if head.seq > 0 {
        chain.head = ledger::record::Head {
            ledger: Some(ledger.clone()),
            seq: head.seq,
            at: head.at,
            hash: head.hash,
        };
    }
    for record in records {
        if record.ledger != *ledger || record.command != *command {
            return Err(refused(format!(
                "event {} belongs to another ledger or command",
                record.seq
            )));
        }
        chain.follow(record).map_err(|broken| refused(broken.to_string()))?;
    }
    match records {
        [] => Err(refused("the batch is empty".to_owned())),
        [first, ..] => Ok((first.seq, chain.head.seq)),
    }
}

fn from_column(value: i64, what: impl Fn() -> String) -> Result<u64, StoreError> {
    u64::try_from(value).map_err(|_| damaged(what(), format!("{value} is not a seq")))
}

fn to_digest(bytes: Vec<u8>, what: impl Fn() -> String) -> Result<[u8; 32], StoreError> {
    let size_bytes = bytes.len();
    bytes
        .try_into()
        .map_err(|_| damaged(what(), format!("a digest of {size_bytes} bytes instead of 32")))
}

fn damaged(what: String, why: String) -> StoreError {
    StoreError::Damaged { what, why }
}
