//! A value that a redaction has damaged costs only that value.

use crate::chain::chain;
use crate::fixture::Fixture;
use ledger::model::event::Event;
use ledger::replay::apply::Content;
use ledger_format::{Record, decode};
use serde_json::json;

#[test]
fn an_incident_with_a_damaged_value_stays_writable() {
    let mut fixture = Fixture::open();
    let Content::Event(opening) = fixture.entries[0].event.clone() else { panic!("no event") };
    let value = json!({ "[redacted]": "[redacted]" });
    let body = json!({ "item": null, "attribute": "alert", "value": value, "cites": [] });
    let record = Record {
        kind: "attribute.set".into(),
        version: 2,
        nonce: None,
        body: Some(body.to_string().into_bytes()),
        ..chain(&[opening]).remove(0)
    };

    let Content::Event(event) = decode::<Event>(&record).event else { panic!("unreadable") };
    fixture.append(&"server".into(), &[event]);
    assert!(fixture.state.alert().is_none());
    assert_eq!(fixture.state.unreadable, 0);
    fixture.submit_query();
}
