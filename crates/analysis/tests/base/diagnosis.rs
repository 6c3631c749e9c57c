//! The first step of diagnosing a large query.

use crate::NOW;
use analysis::query_diagnosis::{Case, Step, plan};
use evidence::import::paste::build_kql_search;
use evidence::query::kql::Kql;
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Data, Headline, Outcome, Reading};
use evidence::time::Window;

fn start(spec: QuerySpec) -> Step {
    let case = Case {
        query: &Query { ask: spec, window: Window { start: NOW.plus_secs(-600), end: NOW } },
        summary: &Reading::succeeded(Outcome::NoData, Headline::default(), Data::Nothing).summary(),
        now: NOW,
        default_index: "",
        default_time_field: "",
        is_permitted: &|_| true,
    };
    plan(case, &[])
}

fn join_with_or(terms: usize) -> String {
    (0..terms).map(|job| format!("nothing{{job=\"{job}\"}}")).collect::<Vec<_>>().join(" or ")
}

#[test]
fn a_chain_of_alternatives_is_checked_once_and_not_for_each_prefix() {
    let step = start(QuerySpec::PromqlInstant { text: join_with_or(100) });
    assert!(
        matches!(&step, Step::Probe(probe) if probe.ask.text().matches("job=\"0\"").count() == 2)
    );
}

#[test]
fn a_query_with_too_many_parts_is_refused_for_that_reason() {
    let search = |text| QuerySpec::QueryString {
        index: "logs".to_owned(),
        text,
        time_field: "@timestamp".to_owned(),
        size: 20,
    };
    for spec in [
        QuerySpec::PromqlInstant { text: join_with_or(300) },
        search(format!("{}a:b{}", "(".repeat(1_000), ")".repeat(1_000))),
        search("a ".repeat(7_000)),
    ] {
        let step = start(spec);
        assert!(
            matches!(&step, Step::Verdict(verdict) if verdict.explanation.contains("too many parts"))
        );
    }
}

#[test]
fn kql_that_grows_too_long_is_refused_with_its_translated_length() {
    let hosts: Vec<_> = (0..500).map(|host| format!("h{host}")).collect();
    let kql = Kql { text: format!("host:({})", hosts.join(" or ")), size: 20 };
    let why = build_kql_search(&kql, "logs", "@timestamp").unwrap_err();
    assert!(why.contains("characters after translation"), "{why}");
}
