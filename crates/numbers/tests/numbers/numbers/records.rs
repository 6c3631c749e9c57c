//! The findings of agents. The labels in `shop/records/numbers.tsv` are the expected values.

use super::rates::{DERIVED, QUOTED, Rates, WRONG, find_outcome};
use super::{cite, index_file, index_response};
use crate::load_text;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use evidence::query::Query;
use ledger::id::EvidenceId;
use numbers::checked_numbers::Cited;
use serde_json::Value;
use std::collections::BTreeMap;
use std::ops::Range;

/// The text and the cited evidence of each finding in a bundle.
fn load_findings(incident: &str) -> BTreeMap<String, (String, Cited)> {
    let bundle = load_text(&format!("shop/records/{incident}.bundle.json.gz"));
    let bundle: Value = serde_json::from_str(&bundle).expect("a bundle");
    let list = |value: &Value| value.as_array().expect("a list").clone();
    let text = |value: &Value| value.as_str().expect("a text").to_owned();
    let decode = |body: &Value| BASE64_STANDARD.decode(text(&body["bytes"])).expect("base64");
    let bodies: BTreeMap<_, _> =
        list(&bundle["bodies"]).iter().map(|body| (text(&body["body"]), decode(body))).collect();
    let (mut queries, mut indexes, mut findings) =
        (BTreeMap::new(), BTreeMap::new(), BTreeMap::new());
    for record in list(&bundle["records"]) {
        let event: Value = serde_json::from_str(&text(&record["body"])).expect("an event");
        let parse_id = |id: &Value| text(id).parse::<EvidenceId>().expect("an ID");
        let (id, body) =
            (|| parse_id(&event["evidence"]), || &bodies[&text(&event["raw"]["body"])]);
        match text(&record["kind"]).as_str() {
            "query.asked" => {
                let query: Query = serde_json::from_value(event["query"].clone()).expect("a query");
                queries.insert(id(), query);
            }
            "query.answered" => {
                indexes.insert(id(), index_response(id(), &queries[&id()], body()));
            }
            "evidence.added" => {
                indexes.insert(id(), index_file(id(), body()));
            }
            "finding.recorded" => {
                let cites = list(&event["cites"]);
                let cited = cite(cites.iter().map(|it| indexes[&parse_id(&it["id"])].clone()));
                findings.insert(text(&event["finding"]), (text(&event["text"]), cited));
            }
            _ => {}
        }
    }
    findings
}

/// Finds a labelled number, but not as a part of a longer one.
fn locate(text: &str, number: &str, from: usize) -> Range<usize> {
    let is_whole = |start: &usize| {
        let after = &text.as_bytes()[start + number.len()..];
        let continues = matches!(after, [b'0'..=b'9', ..] | [b'.' | b':' | b',', b'0'..=b'9', ..]);
        let is_inside =
            text[..*start].ends_with(|it: char| it.is_alphanumeric() || ".:".contains(it));
        !continues && !is_inside
    };
    let start = text[from..].match_indices(number).map(|(at, _)| from + at).find(is_whole);
    start.map(|start| start..start + number.len()).expect(number)
}

#[test]
fn the_rates_on_the_agent_records_meet_their_targets() {
    let incidents = ["connection-leak", "slow-tenant"].map(|name| (name, load_findings(name)));
    let (incidents, mut rates) = (BTreeMap::from(incidents), Rates::default());
    let (labels, mut positions) = (load_text("shop/records/numbers.tsv"), BTreeMap::new());
    for row in labels.lines().skip(1) {
        let cells: Vec<&str> = row.split('\t').collect();
        let (incident, finding, number, label) = (cells[0], cells[1], cells[2], cells[3]);
        let (text, cited) = &incidents[incident][finding];
        let position = positions.entry((incident, finding)).or_insert(0);
        let place = locate(text, number, *position);
        *position = place.end;
        let outcome = find_outcome(text, &place, cited);
        rates.count(label, outcome);
        if matches!(label, QUOTED | DERIVED) {
            rates.count_changes(text, &place, cited, |_| false);
        }
        if !matches!((label, outcome), (QUOTED | DERIVED, "confirmed") | (_, "skipped")) {
            println!("{incident} {finding} {number}: {label}, {outcome}");
        }
    }
    rates.assert_targets();
    assert!(rates.share(&["not-a-measurement"], "skipped") >= 0.97);
    // Calling everything ambiguous would also meet the other targets.
    assert!(rates.share_unmatched(&[WRONG]) >= 0.6);
}
