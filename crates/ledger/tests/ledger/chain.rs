//! Records, hash chain verification and redaction.

use crate::every_kind::events;
use evidence::time::Micros;
use ledger::id::{ActorId, CommandId, LedgerId};
use ledger::model::event::{Event, IncidentEvent, NoteEvent, RewrittenEvent};
use ledger::model::system_event::SystemEvent;
use ledger::replay::apply::Content;
use ledger_format::redaction::redact;
use ledger_format::{
    Envelope, GENESIS, LedgerEvent, MAX_BODY_BYTES, Record, body_sha256, decode, seal, verify,
};
use proptest::prelude::*;

/// Seals events into a chain with distinct, deterministic nonces.
pub fn chain<E: LedgerEvent>(events: &[E]) -> Vec<Record> {
    let mut records: Vec<Record> = Vec::new();
    for (event, seq) in events.iter().zip(1u64..) {
        let at = Micros::from_secs(1_789_045_200 + i64::try_from(seq).expect("small"));
        let envelope = Envelope {
            prev_hash: records.last().map_or(GENESIS, |last| last.hash),
            ledger: LedgerId::from("01990000-0000-7000-8000-000000000000"),
            seq,
            at,
            wall: at,
            actor: ActorId::from("max"),
            command: CommandId(format!("c{seq}")),
        };
        records.push(
            seal(envelope, event, [u8::try_from(seq % 251).expect("below 251"); 32])
                .expect("small events"),
        );
    }
    records
}

fn broken_at(records: &[Record]) -> Option<u64> {
    verify(records).err().map(|broken| broken.seq)
}

#[test]
fn a_chain_verifies_and_its_head_is_the_last_hash() {
    let records = chain(&events(0));
    let head = verify(&records).expect("a valid chain");
    assert_eq!(
        (head.seq, head.hash),
        (u64::try_from(records.len()).expect("small"), records.last().expect("some").hash)
    );
}

#[test]
fn the_hash_is_sha256_over_length_prefixed_fields() {
    use sha2::{Digest, Sha256};
    let record = chain(&events(0)).remove(0);
    let mut bytes = b"inquest ledger record 1".to_vec();
    let body = record.body.as_ref().expect("a body");
    let nonce = record.nonce.expect("a nonce");
    let digest: [u8; 32] = Sha256::digest([&nonce[..], &body[..]].concat()).into();
    let numbers = [
        1u64.to_be_bytes(),
        1_789_045_201_000_000i64.to_be_bytes(),
        1_789_045_201_000_000i64.to_be_bytes(),
    ];
    let fields: [&[u8]; 10] = [
        &[0; 32],
        b"01990000-0000-7000-8000-000000000000",
        &numbers[0],
        &numbers[1],
        &numbers[2],
        b"max",
        b"c1",
        b"incident.opened",
        &[0, 1],
        &digest,
    ];
    for field in fields {
        bytes.extend(u64::try_from(field.len()).expect("small").to_be_bytes());
        bytes.extend(field);
    }
    assert_eq!(record.hash, <[u8; 32]>::from(Sha256::digest(&bytes)));
}

#[test]
fn every_event_kind_round_trips() {
    let events = events(0);
    for (record, event) in chain(&events).iter().zip(events) {
        assert_eq!(decode::<Event>(record).event, Content::Event(event));
    }
}

#[test]
fn every_system_event_round_trips() {
    let events = [
        SystemEvent::ServerStarted {
            version: "0.1.0".into(),
            config_digest: "00ff".into(),
            sources: vec!["prometheus".into()],
        },
        SystemEvent::PersonAdded { actor: "max".into() },
        SystemEvent::SourceSwitched {
            source: "prometheus".into(),
            on: false,
            why: "it is down".into(),
        },
    ];
    let records = chain(&events);
    assert!(verify(&records).is_ok());
    for (record, event) in records.iter().zip(events) {
        assert_eq!(decode::<SystemEvent>(record).event, Content::Event(event));
    }
}

#[test]
fn erasing_any_event_except_a_rating_breaks_the_chain() {
    let whole = chain(&events(0));
    for (index, record) in whole.iter().enumerate() {
        let mut records = whole.clone();
        (records[index].body, records[index].nonce) = (None, None);
        assert_eq!(
            broken_at(&records),
            (record.kind != "evidence.rated").then_some(record.seq),
            "{}",
            record.kind
        );
        assert_eq!(decode::<Event>(&records[index]).event, Content::Redacted);
    }
}

#[test]
fn erased_body_with_a_nonce_breaks_the_chain() {
    let mut records = chain(&events(0));
    records[3].body = None;
    assert_eq!(broken_at(&records), Some(4));
}

/// Redacts `text` and appends the redaction event, as the server does.
fn redact_chain(mut records: Vec<Record>, text: &str) -> Vec<Record> {
    let mut rewritten = Vec::new();
    for record in &mut records {
        if let Some(new) = redact(record, text).expect("the text is redactable") {
            rewritten.push(RewrittenEvent { seq: new.seq, digest: body_sha256(&new) });
            *record = new;
        }
    }
    let last = records.last().expect("a record");
    let envelope = Envelope {
        prev_hash: last.hash,
        ledger: last.ledger.clone(),
        seq: last.seq + 1,
        at: last.at,
        wall: last.wall,
        actor: "carla".into(),
        command: "redaction".into(),
    };
    let event = Event::Incident(IncidentEvent::TextRedacted {
        rewritten,
        bodies: Vec::new(),
        why: "It contained a name.".into(),
    });
    records.push(seal(envelope, &event, [7; 32]).expect("it fits a record"));
    records
}

#[test]
fn redaction_removes_text_and_keeps_hashes() {
    let before = chain(&events(0));
    let records = redact_chain(before.clone(), "Broker A");
    assert_eq!(broken_at(&records), None);
    let bytes = serde_json::to_string(&records).expect("records are JSON");
    assert!(!bytes.contains("Broker A") && bytes.contains("[redacted] blocks completely"));
    let hashes = |records: &[Record]| {
        records.iter().take(before.len()).map(|record| record.hash).collect::<Vec<_>>()
    };
    assert_eq!(hashes(&records), hashes(&before));
}

#[test]
fn undeclared_rewrite_breaks_the_chain() {
    let mut records = chain(&events(0));
    records[3] =
        redact(&records[3], "failures").expect("the text is redactable").expect("the text occurs");
    assert_eq!(broken_at(&records), Some(4));
}

#[test]
fn rewrite_after_a_redaction_breaks_the_chain() {
    let mut records = redact_chain(chain(&events(0)), "Broker A");
    let changed =
        records.iter().position(|record| record.nonce.is_none()).expect("one was rewritten");
    records[changed] = redact(&records[changed], "completely")
        .expect("the text is redactable")
        .expect("the text occurs");
    assert_eq!(broken_at(&records), Some(records[changed].seq));
}

#[test]
fn ids_cannot_be_redacted() {
    let records = chain(&events(0));
    let asked = records.iter().find(|record| record.kind == "question.asked").expect("a question");
    assert!(redact(asked, "Q-1").is_err());
}

#[test]
fn a_missing_record_breaks_the_chain() {
    let mut records = chain(&events(0));
    records.remove(3);
    assert_eq!(broken_at(&records), Some(5));
}

#[test]
fn reordered_records_break_the_chain() {
    let mut records = chain(&events(0));
    records.swap(3, 4);
    assert_eq!(broken_at(&records), Some(5));
}

#[test]
fn an_unknown_kind_is_unreadable_and_kept() {
    let mut record = chain(&events(0)).remove(0);
    record.kind = "hypothesis.raised".into();
    assert!(
        matches!(decode::<Event>(&record).event, Content::Unreadable { kind, .. } if kind == "hypothesis.raised")
    );
}

#[test]
fn a_version_from_the_future_is_unreadable() {
    let mut record = chain(&events(0)).remove(0);
    record.version = 2;
    assert!(matches!(decode::<Event>(&record).event, Content::Unreadable { version: 2, .. }));
}

#[test]
fn a_body_above_64_kib_is_too_large() {
    let written = |length: usize| {
        Event::Note(NoteEvent::ImpactWritten { text: "a".repeat(length), cites: Vec::new() })
    };
    let envelope = || Envelope {
        prev_hash: GENESIS,
        ledger: "l".into(),
        seq: 1,
        at: Micros(0),
        wall: Micros(0),
        actor: "max".into(),
        command: "c".into(),
    };
    let around = r#"{"text":"","cites":[]}"#.len();
    assert!(seal(envelope(), &written(MAX_BODY_BYTES - around), [0; 32]).is_ok());
    let refused = seal(envelope(), &written(MAX_BODY_BYTES - around + 1), [0; 32])
        .expect_err("one byte too many");
    assert_eq!(refused.size_bytes, 65_537);
}

/// Corrupts the field selected by `part`.
fn alter(record: &mut Record, part: usize, bit: usize) {
    let flip = |bytes: &mut [u8]| {
        let index = bit / 8 % bytes.len();
        bytes[index] ^= 1 << (bit % 8);
    };
    let flip_text = |text: &mut String| {
        // Replace a letter so that the string stays valid UTF-8.
        let index = bit % text.len();
        let other = if text.as_bytes()[index] == b'x' { "y" } else { "x" };
        text.replace_range(index..=index, other);
    };
    match part {
        0 => flip_text(&mut record.ledger.0),
        1 => record.seq ^= 1 << (bit % 64),
        2 => record.at.0 ^= 1 << (bit % 63),
        3 => record.wall.0 ^= 1 << (bit % 63),
        4 => flip_text(&mut record.actor.0),
        5 => flip_text(&mut record.command.0),
        6 => flip_text(&mut record.kind),
        7 => record.version ^= 1 << (bit % 16),
        8 => flip(record.nonce.as_mut().expect("a nonce")),
        9 => flip(&mut record.body_digest),
        10 => flip(record.body.as_mut().expect("a body")),
        11 => flip(&mut record.prev_hash),
        _ => flip(&mut record.hash),
    }
}

proptest! {
    #[test]
    fn any_altered_bit_breaks_the_chain(index in 0..events(0).len(), part in 0usize..13, bit in 0usize..4_096) {
        let mut records = chain(&events(0));
        alter(&mut records[index], part, bit);
        prop_assert!(verify(&records).is_err());
    }

    #[test]
    fn record_round_trips_through_a_json_line(shift in 0u32..1_000, redacted in any::<bool>()) {
        for mut record in chain(&events(shift)) {
            if redacted {
                (record.body, record.nonce) = (None, None);
            }
            let line = serde_json::to_string(&record).expect("a record is JSON");
            prop_assert!(!line.contains('\n'));
            prop_assert_eq!(serde_json::from_str::<Record>(&line).expect("a record"), record);
        }
    }

    #[test]
    fn decoding_never_panics(body in prop::collection::vec(any::<u8>(), 0..200), kind in 0..=Event::list_kinds().count()) {
        let mut record = chain(&events(0)).remove(0);
        record.kind = Event::list_kinds().nth(kind).map_or("unknown", |(kind, _)| kind).into();
        record.body = Some(body);
        decode::<Event>(&record);
    }
}
