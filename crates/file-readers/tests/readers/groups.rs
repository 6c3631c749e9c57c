use crate::{assert_warns, load, pick, read};
use serde_json::json;

#[test]
fn each_table_of_the_tool_is_read() {
    for (name, fields, expected) in [
        (
            "group-search-indexer-offsets-verbose",
            "total_lag member_count members/0/partitions",
            json!([[155, 2, 30]]),
        ),
        (
            "group-nightly-export-negative-lag",
            "total_lag negative_lag partitions/0/lag member_count",
            json!([[2521, 1, -500, 0]]),
        ),
        (
            "group-billing-members-verbose",
            "total_lag member_count members/2/partitions",
            json!([[null, 3, 28]]),
        ),
        (
            "group-fraud-scoring-state-verbose",
            "state strategy member_count",
            json!([["Stable", "uniform", 2]]),
        ),
        ("groups-all-state", "member_count", json!([[1], [3], [2], [0], [1], [2]])),
    ] {
        let result = read(load(&format!("kafka/cli/{name}.txt")));
        assert_eq!(
            (pick(&result["groups"], fields), &result["warnings"]),
            (expected, &json!([])),
            "{name}"
        );
    }
}

#[test]
fn a_group_may_be_named_outside_its_table() {
    for name in ["groups-without-group-column", "rpk-group-describe"] {
        let groups = &read(load(&format!("inputs/{name}.txt")))["groups"];
        assert_eq!(
            pick(groups, "name partitions/0/topic total_lag member_count"),
            json!([["sorter", "parcels", 50, 1]])
        );
    }
}

#[test]
fn repeated_and_cut_rows_are_not_added_up() {
    let header =
        "GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID";
    let result = read(format!(
        "{header}\ng t 0 1 9 8 old /h c\n{header}\ng t 0 6 9 3 new /h c\ng t 1 - 9 - new /h c\ng t 2 4"
    ));
    assert_eq!(
        pick(&result["groups"], "total_lag missing_commits member_count"),
        json!([[3, 1, 1]])
    );
    assert_warns(&result, "more than once");
    assert_warns(&result, "(line 6)");
}

#[test]
fn failed_commands_are_reported_as_such() {
    assert_eq!(
        read(load("kafka/cli/group-missing.txt"))["errors"],
        json!(["Group no-such-group not found."])
    );
    let elections =
        ["kafka/cli/leader-election-preferred.txt", "kafka-recording/cli/leader-election.txt"];
    assert_eq!(
        elections.map(|name| pick(&read(load(name)), "elected failed")),
        [json!([0, 145]), json!([27, 0])]
    );
}

#[test]
fn a_markdown_table_is_read_with_or_without_outer_pipes() {
    let table = crate::load_text("inputs/groups-markdown.txt");
    for (before, after) in [("", ""), ("| ", " |"), ("|", ""), ("> ", ""), ("  ", " |")] {
        let lines: Vec<String> =
            table.lines().map(|line| format!("{before}{line}{after}")).collect();
        let result = read(lines.join("\n"));
        assert_eq!(
            (pick(&result["groups"], "name total_lag"), &result["warnings"]),
            (json!([["auditing", 5], ["ticketing", 250]]), &json!([])),
            "{before:?}"
        );
    }
}
