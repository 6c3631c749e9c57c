//! Leadership from tool output. Expected values for the recording are those of its INDEX.md.

use crate::support::load;
use kafka::{Distribution, KnownBrokers, Listing, Remedy, Shortfall, Totals};

fn read_recorded(name: &str) -> String {
    String::from_utf8(load(&format!("kafka-recording/cli/topics-describe-{name}.txt")))
        .expect("text")
}

fn analyze(text: &str) -> Distribution {
    Listing::parse(text).expect("a listing").distribution(&KnownBrokers::default())
}

fn count_leaders(distribution: &Distribution) -> Vec<u64> {
    distribution.counts().brokers.iter().map(|broker| broker.led.expect("a count")).collect()
}

#[test]
fn recorded_describe_output_matches_the_index() {
    for (name, leaders, under_replicated, non_preferred, opening) in [
        ("0-baseline", [28, 30, 27, 119], 0, 0, "204 of 204"),
        ("1-broker23-stopped", [37, 37, 0, 130], 145, 27, "Not in any ISR: broker 23."),
        ("2-broker23-back-before-election", [37, 37, 0, 130], 0, 27, "204 of 204"),
        ("3-after-election", [28, 30, 27, 119], 0, 0, "204 of 204"),
        ("7-broker21-killed", [0, 43, 33, 128], 146, 28, "Not in any ISR: broker 21."),
    ] {
        let found = analyze(&read_recorded(name));
        assert_eq!(count_leaders(&found), leaders, "{name}");
        assert_eq!(
            (found.replicas().under_replicated, found.replicas().non_preferred),
            (Some(under_replicated), Some(non_preferred)),
            "{name}"
        );
        assert_eq!(found.totals().and_then(Totals::remedy), Some(Remedy::Reassignment), "{name}");
        assert!(found.describe().starts_with(opening), "{}", found.describe());
    }
}

#[test]
fn an_election_is_suggested_only_for_a_skew_on_an_even_assignment() {
    let remedy = |leaders: [u8; 4]| {
        let line = |index: usize| {
            format!(
                "Topic: t Partition: {index} Leader: {} Replicas: {} Isr: 1,2\n",
                leaders[index],
                ["1,2", "2,1"][index % 2]
            )
        };
        analyze(&format!("Topic:t\tPartitionCount:4\n{}", (0..4).map(line).collect::<String>()))
            .totals()
            .expect("a total")
            .remedy()
    };
    assert_eq!([[1, 1, 1, 1], [1, 2, 1, 2]].map(remedy), [Some(Remedy::Election), None]);
}

#[test]
fn filtered_or_truncated_output_has_no_total() {
    let truncated = read_recorded("0-baseline").lines().take(20).collect::<Vec<_>>().join("\n");
    for text in ["Topic: orders Partition: 7 Leader: 1 Replicas: 1,2,3 Isr: 1,2", &truncated] {
        let found = analyze(text);
        assert_eq!(found.coverage().shortfall, Some(Shortfall::PartialListing));
        assert!(
            found.totals().is_none() && !found.describe().contains("Not in any ISR"),
            "{}",
            found.describe()
        );
    }
}

#[test]
fn a_partial_listing_names_the_brokers_that_its_isrs_lack() {
    for (rows, expected) in [
        (
            ["1 Replicas: 1,2,3 Isr: 1", "1 Replicas: 3,2,1 Isr: 1"],
            "broker 2 is missing from every ISR; broker 3 is missing from every ISR",
        ),
        (
            ["1 Replicas: 1,2,3 Isr: 1,3", "1 Replicas: 1,2,4 Isr: 1,2"],
            "broker 2 is missing from 1 ISR and in 1 other ISR; \
             broker 4 is missing from 1 ISR and in no other ISR",
        ),
        (
            ["none Replicas: 2,3 Isr: 3", "-1 Replicas: 3,2 Isr: 3"],
            "broker 2 is missing from every ISR; \
             broker 3 is the last in-sync replica of 2 offline partitions and in no other ISR",
        ),
        (
            ["none Replicas: 3 Isr: Elr: 3", "none Replicas: 3 Isr: Elr: 3"],
            "broker 3 is missing from every ISR",
        ),
        (
            ["1 Replicas: 1,2,4 Isr: 1 Adding Replicas: 4", "1 Replicas: 1,2 Isr: 1"],
            "broker 2 is missing from every ISR",
        ),
    ] {
        let lines = (0..)
            .zip(rows)
            .map(|(number, row): (u32, _)| format!("Topic: t Partition: {number} Leader: {row}"));
        let summary = analyze(&lines.collect::<Vec<_>>().join("\n")).describe();
        let opening = format!("Among the listed partitions, {expected}. Not enough data");
        assert!(summary.starts_with(&opening), "{summary}");
    }
}

#[test]
fn a_long_list_of_missing_brokers_says_how_many_it_leaves_out() {
    let summary =
        analyze("Topic: t Partition: 0 Leader: 1 Replicas: 1,2,3,4,5,6,7,10 Isr: 1").describe();
    let end = "broker 6 is missing from every ISR; this leaves out 2 other affected brokers.";
    assert!(summary.contains(end), "{summary}");
}

#[test]
fn an_excerpt_without_the_isr_column_says_nothing_of_isrs() {
    for header in ["", "Topic: t PartitionCount: 1\n"] {
        let found = analyze(&format!("{header}Topic: t Partition: 0 Leader: 1 Replicas: 1,2"));
        assert_eq!(found.replicas().under_replicated, None);
        assert!(!found.describe().contains("ISR"), "{}", found.describe());
    }
}

#[test]
fn the_last_of_repeated_listings_counts() {
    let last = read_recorded("7-broker21-killed");
    assert_eq!(analyze(&(read_recorded("0-baseline") + &last)), analyze(&last));
}

#[test]
fn a_byte_order_mark_and_windows_line_endings_change_nothing() {
    let text = read_recorded("0-baseline");
    assert_eq!(analyze(&format!("\u{feff}{}", text.replace('\n', "\r\n"))), analyze(&text));
}

#[test]
fn the_rpk_partition_table_is_counted_without_a_distribution_section() {
    let text = String::from_utf8(load("kafka/cli/rpk-partitions-table-only.txt")).expect("text");
    assert_eq!(count_leaders(&analyze(&text)), [2, 0, 1]);
    assert_eq!(analyze(&text.repeat(2)), analyze(&text));
}
