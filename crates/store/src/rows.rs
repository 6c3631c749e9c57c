//! Conversions between rows and the types of the event store.

use super::{Head, LedgerKind, LedgerRow, SearchHit, StoreError};
use evidence::time::Micros;
use ledger::id::{ActorId, CommandId, LedgerId, Slug};
use ledger_format::{Chain, Record};

/// The head's sequence number, time and hash, then a command's first and last sequence numbers.
pub(super) type PositionRow = (Option<i64>, Option<i64>, Option<Vec<u8>>, Option<i64>, Option<i64>);

/// Ledger ID, sequence number, item ID and text.
pub(super) type SearchRow = (String, i64, String, String);

pub(super) fn to_search_hit((ledger, seq, item, text): SearchRow) -> Result<SearchHit, StoreError> {
    let seq = from_column(seq, || format!("a text of ledger {ledger}"))?;
    Ok(SearchHit { ledger: LedgerId(ledger), seq, thing: item.parse().ok(), text })
}

pub(super) type EventRow = (
    String,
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

pub(super) fn to_record(row: EventRow) -> Result<Record, StoreError> {
    let (
        ledger,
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
        ledger: LedgerId(ledger.clone()),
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

pub(super) fn to_head(ledger: &LedgerId, row: Option<PositionRow>) -> Result<Head, StoreError> {
    match row {
        None => Err(StoreError::NoLedger { ledger: ledger.clone() }),
        Some((Some(seq), Some(at_us), Some(hash), ..)) => {
            let what = || format!("event {seq} of ledger {ledger}");
            Ok(Head {
                seq: from_column(seq, what)?,
                at: Micros(at_us),
                hash: to_digest(hash, what)?,
            })
        }
        Some(_) => Ok(Head { seq: 0, at: Micros(0), hash: ledger_format::GENESIS }),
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

/// Checks that `records` continue from `head`.
pub(super) fn check_chain(
    ledger: &LedgerId,
    command: &CommandId,
    head: Head,
    records: &[Record],
) -> Result<(), StoreError> {
    let refused =
        |why: String| StoreError::NotAChain { ledger: ledger.clone(), after_seq: head.seq, why };
    let mut chain = Chain::default();
    if head.seq > 0 {
        chain.head = ledger_format::Head {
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
        // These are hashed, so they must be stored unchanged.
        if [&ledger.0, &command.0, &record.actor.0, &record.kind].iter().any(|id| id.contains('\0'))
        {
            return Err(refused(format!("an ID of event {} contains NUL", record.seq)));
        }
        chain.follow(record).map_err(|broken| refused(broken.to_string()))?;
    }
    if records.is_empty() { Err(refused("the batch is empty".to_owned())) } else { Ok(()) }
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
