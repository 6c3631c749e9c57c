use crate::shop::{self, BASELINE, BASELINE_HALVES, SECOND_INCIDENT};
use file_readers::logs::field_differences::{Condition, Document, FieldValue, find_differences};
use serde_json::{Value, json};

fn flatten(documents: &[Value]) -> Vec<Document> {
    documents.iter().map(Document::from_json).collect()
}

fn generate(count: usize, make: impl Fn(usize) -> Value) -> Vec<Document> {
    (0..count).map(|index| Document::from_json(&make(index))).collect()
}

fn describe(value: &FieldValue) -> String {
    match &value.condition {
        Condition::Equals(text) => format!("{}={text}", value.field),
        range => format!("{} {range:?}", value.field),
    }
}

#[test]
fn slow_lines_differ_by_stock_source_and_tenant() {
    let (slow, others): (Vec<_>, Vec<_>) = shop::list_documents(SECOND_INCIDENT)
        .into_iter()
        .partition(|document| document["event"]["duration"].as_u64() >= Some(1_000_000_000));
    let found = find_differences(&flatten(&slow), &flatten(&others), &["event.duration"]);
    let first: Vec<_> = found.iter().take(2).map(|it| describe(&it.value)).collect();
    assert_eq!(first, ["stock_source=live", "tenant=outdoor"]);
    assert_eq!((found[0].value.selection_share * slow.len() as f64).round(), 166.0);
}

#[test]
fn the_second_incident_has_live_stock_in_one_tenant() {
    let [now, before] = [SECOND_INCIDENT, BASELINE].map(|it| flatten(&shop::list_documents(it)));
    let found = find_differences(&now, &before, &[]);
    let live = found.iter().take(5).find(|it| describe(&it.value) == "stock_source=live");
    let shared: Vec<_> = live.expect("among the first").shared.iter().map(describe).collect();
    assert!(shared.contains(&"tenant=outdoor".to_owned()), "{shared:?}");
}

#[test]
fn healthy_windows_do_not_differ() {
    let [before, now] = BASELINE_HALVES.map(|window| flatten(&shop::list_documents(window)));
    let found = find_differences(&now, &before, &[]);
    assert!(found.is_empty(), "{found:?}");
}

#[test]
fn identifiers_times_and_shipper_fields_are_skipped() {
    let [now, before] = [1_000, 5_000].map(|base| {
        generate(100, |index| {
            json!({ "order_id": base + index, "seen": format!("{base}-01-01T00:00:00Z"),
                "trace": format!("t{}", base + index), "agent": { "version": base } })
        })
    });
    assert!(find_differences(&now, &before, &[]).is_empty());
}

#[test]
fn fields_that_move_together_are_one_difference() {
    let [now, before] = ["a", "b"].map(|it| generate(50, |_| json!({ "node": it, "zone": it })));
    let found = find_differences(&now, &before, &[]);
    assert_eq!(found.len(), 1);
    assert_eq!([&found[0].value, &found[0].equivalent[0]].map(describe), ["node=a", "zone=a"]);
}

#[test]
fn numbers_are_divided_at_a_round_bound() {
    let [now, before] = [510, 380].map(|base| generate(100, |index| json!({ "ms": base + index })));
    assert_eq!(find_differences(&now, &before, &[])[0].value.condition, Condition::AtLeast(500.0));
}

#[test]
fn weights_undo_the_bias_of_a_stratified_sample() {
    let level = |name, count| generate(count, move |_| json!({ "level": name }));
    let sampled = level("info", 100).into_iter().map(|document| document.with_weight(9.0));
    let now: Vec<_> = sampled.chain(level("error", 100)).collect();
    let before = [level("info", 900), level("error", 100)].concat();
    assert!(find_differences(&now, &before, &[]).is_empty());
}
