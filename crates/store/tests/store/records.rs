//! Sealed records for tests of the store.

use crate::support::START;
use evidence::time::Micros;
use ledger::id::{ActorId, CommandId, LedgerId};
use ledger::model::system_event::SystemEvent;
use ledger_format::{Envelope, Record, seal};
use store::Head;

/// Builds `count` records that continue from `head`.
pub fn records_after(head: Head, ledger: &LedgerId, command: &str, count: u64) -> Vec<Record> {
    let mut prev_hash = head.hash;
    let seal_next = |seq: u64| {
        let at = Micros(START.0 + i64::try_from(seq).unwrap());
        let envelope = Envelope {
            prev_hash,
            ledger: ledger.clone(),
            seq,
            at,
            wall: Micros(at.0 - 7),
            actor: ActorId::from("actor"),
            command: CommandId::from(command),
        };
        let event = SystemEvent::PersonAdded { actor: ActorId(format!("{command} {seq} ö\u{0}")) };
        let record = seal(envelope, &event, [u8::try_from(seq % 251).unwrap(); 32]).unwrap();
        prev_hash = record.hash;
        record
    };
    (head.seq + 1..=head.seq + count).map(seal_next).collect()
}
