//! Ledgers written by released versions must always fold to the same state.

use ledger::id::{EvidenceId, HypothesisId};
use ledger::model::event::Event;
use ledger::replay::apply::{Content, Entry, fold};
use ledger_format::{LedgerEvent, Record, decode, verify};
use serde_json::Value;
use std::fs;
use views::hypothesis_review::{RatedEvidence, review_hypothesis};

fn read(name: &str) -> Vec<Record> {
    let path = format!("{}/../../tests/ledgers/{name}.jsonl", env!("CARGO_MANIFEST_DIR"));
    let lines = fs::read_to_string(&path).unwrap_or_else(|error| panic!("{path}: {error}"));
    lines
        .lines()
        .map(|line| {
            serde_json::from_str(line).unwrap_or_else(|error| panic!("{path}: {error}: {line}"))
        })
        .collect()
}

fn check(name: &str, broken_at: Option<u64>) {
    let records = read(name);
    assert_eq!(verify(&records).err().map(|broken| broken.seq), broken_at, "{name}");
    let entries: Vec<Entry> = records.iter().map(decode).collect();
    // The snapshots hold the released fields only.
    let mut state = fold(entries);
    state.lifecycle.clear();
    insta::with_settings!({ prepend_module_to_snapshot => false, omit_expression => true }, {
        insta::assert_json_snapshot!(name.replace('/', "-"), state);
    });
}

#[test]
fn every_kind_of_version_1() {
    check("v1/every-kind", None);
}

#[test]
fn a_ledger_with_an_erased_event_and_an_unknown_kind_still_folds() {
    check("v1/redacted-and-unknown", Some(3));
}

#[test]
fn every_field_and_enum_value_of_version_1() {
    check("v1/every-field", None);
}

/// The ledger has six ratings of E-3 by one person, of which "not applicable" is the last.
#[test]
fn the_latest_stored_rating_is_shown_with_its_hypothesis() {
    let state = fold(read("v1/every-field").iter().map(decode));
    let review = review_hypothesis(&state, &state.hypotheses[&HypothesisId(1)]);
    let tally = "1 not applicable".to_owned();
    assert_eq!(review.ratings, [RatedEvidence { evidence: EvidenceId(3), tally }]);
}

/// Serde ignores unknown keys, so renaming an optional field would otherwise drop stored data
/// without an error.
#[test]
fn no_stored_field_is_lost_in_decoding() {
    for record in read("v1/every-field") {
        let Content::Event(event) = decode::<Event>(&record).event else {
            panic!("event {} is unreadable", record.seq)
        };
        let stored: Value = serde_json::from_slice(&record.body.expect("a body")).expect("JSON");
        let encoded = event.encode();
        assert_eq!((encoded.kind, encoded.body), (record.kind.as_str(), stored));
    }
}
