//! The log explorer's requests, and its choice of windows and patterns.

use evidence::query::Query;
use evidence::query::dsl::build_search;
use evidence::reading::Line;
use evidence::telemetry::Roles;
use evidence::time::{Micros, Window};
use file_readers::logs::patterns::Grouping;
use file_readers::logs::record::read_line;
use ledger::id::EvidenceId;
use log_explorer::{Planner, Sample, Schema, choose_windows, find_patterns, find_search, passes};
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};
use serde_json::{Value, json};
use service_types::explore::{
    Baseline, Change, Condition, Filter, LogLine, LogSearch, PatternsView, Severity, Task,
};

/// Quotes, wildcards, operators, the annotation's own key, and text in several scripts.
const AWKWARD: &str = r#"(["'\\*?:(){}\[\] \n]| or |,"explore":\{|[a-zé日🙂\u{202e}]|\PC){0,12}"#;

fn minutes(start: i64, end: i64) -> Window {
    let at = |minute: i64| Micros::from_secs(1_800_000_000 + 60 * minute);
    Window { start: at(start), end: at(end) }
}

fn search(text: &str, filters: Vec<Filter>) -> LogSearch {
    let (index, time_field) = ("logs".to_owned(), "@timestamp".to_owned());
    LogSearch { index, time_field, text: text.to_owned(), filters, ..LogSearch::default() }
}

fn plan(search: &LogSearch, task: &Task) -> Result<Query, String> {
    let types =
        [("tenant", "keyword"), ("user", "text"), ("user.keyword", "keyword"), ("note", "text")];
    let schema = Schema::new(types.map(|(name, kind)| (name.to_owned(), kind.to_owned())));
    let window = minutes(0, 5);
    let planner = Planner { search, window, schema: &schema, onset: None, all_indices: &[] };
    Ok(planner.build(task, None)?.alternatives.remove(0))
}

/// The clause that the source gets for one filter.
fn send(filter: Filter) -> Value {
    let query = plan(&search("", vec![filter]), &Task::Lines).expect("a plan");
    let (_, body) = build_search(&query.ask, query.window).expect("a request");
    body["query"]["bool"]["must"][0].clone()
}

/// Reads a wildcard pattern as Lucene does. `None` stands for an operator.
fn read_wildcard(pattern: &str) -> Vec<Option<char>> {
    let (mut chars, mut tokens) = (pattern.chars(), Vec::new());
    while let Some(char) = chars.next() {
        tokens.push(match char {
            '\\' => chars.next(),
            '*' | '?' => None,
            char => Some(char),
        });
    }
    tokens
}

proptest! {
    #![proptest_config(Config {
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..Config::with_cases(128)
    })]

    #[test]
    fn a_value_is_sent_unchanged_to_the_exact_form_of_its_field(value in AWKWARD) {
        let equals = |field| Filter::new(field, Condition::Equals, &value);
        prop_assert_eq!(send(equals("tenant")), json!({ "term": { "tenant": value } }));
        prop_assert_eq!(send(equals("note")), json!({ "match_phrase": { "note": value } }));
        prop_assert_eq!(
            send(Filter { is_negated: true, ..equals("user") }),
            json!({ "bool": { "must_not": [{ "term": { "user.keyword": value } }] } })
        );
    }

    #[test]
    fn a_phrase_adds_no_wildcard(value in AWKWARD) {
        let clause = send(Filter::new("tenant", Condition::Contains, &value));
        let expected: Vec<_> = [None].into_iter().chain(value.chars().map(Some)).chain([None]).collect();
        let pattern = clause["wildcard"]["tenant"]["value"].as_str().expect("a pattern");
        prop_assert_eq!(read_wildcard(pattern), expected);
    }

    #[test]
    fn a_search_is_recorded_whole_and_sent_without_its_annotation(
        field in AWKWARD,
        value in AWKWARD,
    ) {
        let filters = vec![Filter::new(&format!("a{field}"), Condition::Equals, &value)];
        let search = search("level: error", filters);
        let query = plan(&search, &Task::Lines).expect("a plan");
        prop_assert_eq!(find_search(&query), Some((search, query.window)));
        let (_, mut sent) = build_search(&query.ask, query.window).expect("a request");
        sent["query"] = sent["query"]["bool"]["must"][0].clone();
        let shown: Value = serde_json::from_str(&query.ask.entered_text()).expect("JSON");
        prop_assert!(sent.get("explore").is_none());
        prop_assert_eq!(sent, shown);
    }
}

#[test]
fn plain_kql_is_still_shown_as_kql() {
    let query = plan(&search("level: error", Vec::new()), &Task::Lines).expect("a plan");
    assert_eq!((query.ask.language(), &*query.ask.entered_text()), ("KQL", "level: error"));
    let (_, sent) = build_search(&query.ask, query.window).expect("a request");
    assert!(sent.get("kql").is_none() && sent.get("explore").is_none());
}

#[test]
fn a_text_field_without_a_keyword_form_cannot_be_counted() {
    let task = Task::Count { by: vec!["note".to_owned()], over_time: false };
    let why = plan(&search("", Vec::new()), &task).expect_err("a refusal");
    assert!(why.starts_with("note is a text field"), "{why}");
}

#[test]
fn percentiles_of_a_keyword_are_refused_with_its_type() {
    let task = Task::Percentiles { field: "tenant".to_owned(), by: Vec::new(), over_time: false };
    let why = plan(&search("", Vec::new()), &task).expect_err("a refusal");
    assert_eq!(why, r#""tenant" is not a numeric field: the index maps it as keyword"#);
}

#[test]
fn the_automatic_baseline_ends_before_the_onset() {
    let choose = |onset: Option<i64>| {
        let onset = onset.map(|minute| minutes(minute, minute).start);
        choose_windows(minutes(0, 60), onset, Baseline::Automatic)
    };
    assert_eq!(choose(Some(50)), (minutes(50, 60), Some(minutes(0, 48))));
    assert_eq!(choose(Some(-30)), (minutes(0, 60), Some(minutes(-92, -32))));
    assert_eq!(choose(Some(70)), (minutes(0, 60), Some(minutes(-60, 0))));
    assert_eq!(choose(None), choose(Some(70)));
}

fn line(message: &str, fields: &[(&str, &str)]) -> LogLine {
    let fields = fields.iter().map(|&(name, value)| (name.to_owned(), value.to_owned())).collect();
    let (message, origin) = (message.to_owned(), Default::default());
    read_line(
        EvidenceId(1),
        Line { index: 1, at: None, message, fields, origin },
        &Roles::default(),
    )
}

#[test]
fn levels_and_services_are_found_under_their_usual_names() {
    for (fields, severity) in [
        ([("log.level", "WARNING"), ("service.name", "cart")], Severity::Warn),
        ([("level", "50"), ("app", "cart")], Severity::Error),
        ([("severity_number", "9"), ("resource.attributes.service.name", "cart")], Severity::Info),
    ] {
        let line = line("", &fields);
        assert_eq!((line.severity, line.service.as_str()), (severity, "cart"), "{fields:?}");
    }
}

fn mine(current: &Sample, baseline: Option<&Sample>) -> PatternsView {
    find_patterns(current, baseline, &[], &Roles::default(), Grouping::ByHeadline)
}

#[test]
fn a_pattern_that_a_sample_lacks_is_not_yet_new() {
    let errors = |message, weight| vec![(line(message, &[("level", "error")]), weight); 200];
    let current = Sample { window: minutes(5, 10), total: 200, lines: errors("disk full", 1.0) };
    let judge = |weight: f64, total| {
        let baseline = Sample { window: minutes(0, 5), total, lines: errors("bad key", weight) };
        mine(&current, Some(&baseline)).patterns[0].change
    };
    assert_eq!(judge(1.0, 200), Some(Change::New));
    assert_eq!(judge(2.0, 400), Some(Change::PossiblyNew));
}

#[test]
fn only_a_level_field_shows_that_a_pattern_is_in_the_complete_group() {
    let judge = |level_key| {
        let routine = |message, service| {
            vec![(line(message, &[(level_key, "info"), ("app", service)]), 1.0); 200]
        };
        let lines = routine("request failed", "cart");
        let current = Sample { window: minutes(5, 10), total: 200, lines };
        // Of the baseline, only the errors are sampled. The service tells the other two apart.
        let mut lines = routine("request failed badly again today", "search");
        lines.extend(vec![(line("bad key", &[("level", "error")]), 10.0); 100]);
        let baseline = Sample { window: minutes(0, 5), total: 1_200, lines };
        let rows = mine(&current, Some(&baseline)).patterns;
        rows.iter().find(|row| row.template == "request failed").expect("the pattern").change
    };
    assert_eq!(judge("level"), Some(Change::New));
    assert_eq!(judge("topic"), Some(Change::PossiblyNew));
}

#[test]
fn a_zero_from_a_sample_is_an_estimate() {
    let errors = |message, count: u32, weight: u32| Sample {
        window: minutes(0, 5),
        total: u64::from(count * weight),
        lines: vec![(line(message, &[("level", "error")]), f64::from(weight)); count as usize],
    };
    let find_row = |current: &Sample, baseline: &Sample| {
        let rows = mine(current, Some(baseline)).patterns;
        rows.into_iter().find(|row| row.template == "disk full").expect("the pattern")
    };
    // 40 lines against none in a tenth of the other window are too few for a change.
    let complete = errors("disk full", 40, 1);
    let sampled = errors("bad key", 100, 10);
    let before = find_row(&complete, &sampled).baseline;
    assert_eq!((before.count, before.is_estimate), (0, true));
    let now = find_row(&sampled, &complete).current;
    assert_eq!((now.count, now.is_estimate), (0, true));
}

#[test]
fn the_time_after_the_last_line_does_not_lower_a_rate() {
    let sample = |window: Window| {
        let create = |index: i64| {
            let at = Some(window.start.plus_secs(3 * index));
            (LogLine { at, ..line("sale done", &[("level", "info")]) }, 1.0)
        };
        Sample { window, total: 200, lines: (0..200).map(create).collect() }
    };
    let view = mine(&sample(minutes(10, 70)), Some(&sample(minutes(0, 10))));
    assert_eq!(view.patterns[0].change, Some(Change::Unchanged));
}

#[test]
fn the_filters_of_a_pattern_select_only_its_lines() {
    let kinds = [
        ("request failed", "cart"),
        ("request failed at the bank", "cart"),
        ("request failed badly again today", "search"),
    ];
    let create = |(message, service)| (line(message, &[("level", "error"), ("app", service)]), 1.0);
    let lines: Vec<_> = kinds.into_iter().map(create).collect();
    let sample = Sample { window: minutes(0, 5), total: 3, lines };
    let patterns = mine(&sample, None).patterns;
    assert_eq!(patterns.len(), 3);
    for row in patterns {
        let lines = sample.lines.iter().map(|(line, _)| line);
        let selected = lines.filter(|line| row.filters.iter().all(|filter| passes(line, filter)));
        assert_eq!(selected.map(|line| &line.message).collect::<Vec<_>>(), [&row.template]);
    }
}
