//! The drill's lines tell its story, and agree with its metrics.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::data::Stores;
use crate::data::logs::mappings;
use crate::data::time::{DAY, sep};
use crate::drill::{Action, Drill, Remedy};
use crate::store::{Document, Labels, Scalar};

const MINUTE: i64 = 60;
const PAGED_AT: i64 = sep(1, 12, 0) + 100 * DAY;
const SCALED_AT: i64 = PAGED_AT + 3 * MINUTE;
const REBALANCED_AT: i64 = PAGED_AT + 7 * MINUTE;
const STOPPED_AT: i64 = PAGED_AT + 11 * MINUTE;
const ACTIONS: [Action; 3] = [
    Action { remedy: Remedy::AddPublishers, at: SCALED_AT },
    Action { remedy: Remedy::Rebalance, at: REBALANCED_AT },
    Action { remedy: Remedy::StopReplication, at: STOPPED_AT },
];

fn play(actions: &[Action]) -> Stores {
    Stores::of_drill(&Drill { paged_at: PAGED_AT, actions: actions.to_vec() })
}

/// The lines of the day of the page.
fn read(stores: &Stores, family: &str) -> Vec<Document> {
    stores.logs.read(family, PAGED_AT / DAY, i64::MAX).to_vec()
}

fn text<'a>(line: &'a Document, field: &str) -> &'a str {
    match line.get(field) {
        Some(Scalar::Text(text)) => text,
        _ => "",
    }
}

fn find(family: &str, words: &str) -> Vec<Document> {
    let mut lines = read(&play(&ACTIONS), family);
    lines.retain(|line| text(line, "message").contains(words));
    assert!(!lines.is_empty(), "no line has {words}");
    lines
}

#[test]
fn an_action_changes_no_earlier_line() {
    for family in ["app-logs", "broker-logs"] {
        for (taken, action) in ACTIONS.iter().enumerate() {
            let read_earlier = |actions| {
                let lines = read(&play(actions), family).into_iter();
                lines.take_while(|line| line.at_ms < action.at * 1_000).collect::<Vec<_>>()
            };
            assert!(
                read_earlier(&ACTIONS[..taken]) == read_earlier(&ACTIONS),
                "{family}, {action:?}"
            );
        }
    }
}

#[test]
fn the_lines_up_to_the_clock_do_not_depend_on_it() {
    let (stores, now_ms) = (play(&ACTIONS), REBALANCED_AT * 1_000 + 500);
    for family in ["app-logs", "broker-logs"] {
        let so_far = stores.logs.read(family, PAGED_AT / DAY, now_ms);
        let whole_day = read(&stores, family);
        assert!(whole_day.starts_with(&so_far) && whole_day[so_far.len()].at_ms > now_ms);
    }
}

#[test]
fn no_family_is_silent_for_more_than_a_minute() {
    for family in ["app-logs", "broker-logs"] {
        let lines = read(&play(&ACTIONS), family);
        assert!(lines.len() >= 1_440);
        assert!(lines.windows(2).all(|pair| pair[1].at_ms - pair[0].at_ms <= 61_000), "{family}");
    }
}

#[test]
fn every_field_is_in_the_mapping() {
    for (family, mapping) in mappings() {
        for (path, _) in read(&play(&ACTIONS), family).iter().flat_map(|line| &line.fields) {
            let pointer = format!("/properties/{}/type", path.replace('.', "/properties/"));
            assert!(mapping.pointer(&pointer).is_some(), "{path} in {family}");
        }
    }
}

#[test]
fn the_groups_have_one_member_until_the_job_is_stopped() {
    for (words, at) in [("with 1 members", PAGED_AT - 40 * MINUTE), ("is now empty", STOPPED_AT)] {
        let times: Vec<_> =
            find("broker-logs", words).iter().map(|line| line.at_ms / 1_000).collect();
        assert_eq!(times, [at; 2]);
    }
}

#[test]
fn slow_requests_follow_the_stall_and_end_with_it() {
    let lines = find("broker-logs", "Completed request:");
    let list_brokers = |is_before: bool| -> BTreeSet<_> {
        let chosen = lines.iter().filter(|line| (line.at_ms < REBALANCED_AT * 1_000) == is_before);
        chosen.map(|line| text(line, "broker")).collect()
    };
    assert_eq!(
        [list_brokers(true), list_brokers(false)],
        [["broker-a"].into(), ["broker-d"].into()]
    );
    assert!(lines.iter().all(|line| line.at_ms < (STOPPED_AT + 15) * 1_000));
    let request = text(&lines[0], "message").trim_start_matches("Completed request:");
    assert!(serde_json::from_str::<Value>(request).is_ok());
}

#[test]
fn batches_time_out_from_before_the_page_until_the_job_is_stopped() {
    let times: Vec<_> =
        find("app-logs", "failed after").iter().map(|line| line.at_ms / 1_000).collect();
    assert!((PAGED_AT - MINUTE..PAGED_AT).contains(&times[0]));
    assert!((STOPPED_AT..STOPPED_AT + 15).contains(&times[times.len() - 1]));
}

#[test]
fn the_logged_moves_of_leaders_are_the_steps_of_the_metric() {
    let metrics = play(&ACTIONS).metrics;
    for line in find("broker-logs", "partition(s) to local") {
        let wanted = ["kafka_server_replicamanager_leadercount", text(&line, "broker")];
        let is_wanted = |labels: &Labels| {
            wanted.iter().all(|wanted| labels.iter().any(|(_, value)| **value == **wanted))
        };
        let series = metrics.series().iter().position(is_wanted).expect("a leader count");
        let count_at = |at_ms| metrics.read_latest(series, 0..=at_ms).expect("a sample").value;
        let step = count_at(line.at_ms + 20_000) - count_at(line.at_ms - 20_000);
        let role = if step > 0.0 { "leaders" } else { "followers" };
        let expected = format!("Transitioning {} partition(s) to local {role}.", step.abs());
        assert!(text(&line, "message").ends_with(&expected), "{line:?}");
    }
}
