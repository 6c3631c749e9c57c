//! A title is the author's or the query itself, and only the team sees a query.

use crate::fixture::{Fixture, person};
use evidence::query::{QuerySpec, Statement};
use evidence::reading::Outcome;
use ledger::model::command::{Command, ItemCommand};
use ledger::rules::evidence_title::{title_evidence, title_query, title_without_query};

#[test]
fn a_query_is_its_own_title_on_one_line() {
    let spec = QuerySpec::promql_instant("rate(errors[1m])\n  / rate(calls[1m])");
    assert_eq!(title_query(&spec), "rate(errors[1m]) / rate(calls[1m])");
}

#[test]
fn a_secret_is_masked_wherever_a_long_query_is_cut() {
    for length in 150..220 {
        let query = format!(r#"{}{{url="https://app:zzzzzz19@db"}}"#, "a".repeat(length));
        let title = title_query(&QuerySpec::promql_instant(query.as_str()));
        assert!(!title.contains('z') && title.ends_with(['}', '…']), "{title}");
    }
}

#[test]
fn other_audiences_get_a_typed_title_but_never_the_query() {
    let mut fixture = Fixture::open();
    let id = fixture.run_past_query("heap_bytes", 1, None, Outcome::Value);
    let list_titles = |Fixture { state, .. }: &Fixture| {
        let record = &state.evidence[&id];
        [title_evidence(state, record), title_without_query(state, record)]
    };
    assert_eq!(list_titles(&fixture), ["heap_bytes", "The measured metric"]);
    let rename = Command::Item(ItemCommand::SetTitle { item: id.into(), title: "Heap".into() });
    fixture.execute(&person("max"), rename);
    assert_eq!(list_titles(&fixture), ["Heap", "Heap"]);
}

#[test]
fn a_search_for_traces_says_what_it_searched() {
    let title = |text| title_query(&Statement::new("traces", text).into());
    assert_eq!(title("*"), "Traces matching *");
    assert_eq!(title("service=web min=2s"), "Traces matching service=web min=2s");
    assert_eq!(title("trace=0b2a9123f0c73137"), "trace=0b2a9123f0c73137");
}
