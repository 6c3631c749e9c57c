//! A number that its author read on the screen is found, and an altered one is not.

use super::meaning::{assert_outcomes, cite_text};
use super::{check, cite, index_series};
use ledger::id::EvidenceId;
use numbers::checked_numbers::{Cited, Index};
use service_types::analyses::Draft;
use service_types::numbers::NumberStatus;
use std::sync::Arc;

#[track_caller]
fn assert_none_found(cited: &Cited, texts: &[&str]) {
    for text in texts {
        for number in check(text, cited) {
            assert!(matches!(number.status, NumberStatus::NotFound { .. }), "{text}: {number:?}");
        }
    }
}

/// Each number from 1 to 40, so that any short number matches by chance.
fn index_counts() -> Arc<Index> {
    let counts: Vec<f64> = (1..=40).map(f64::from).collect();
    index_series("lag", &counts, &counts)
}

#[test]
fn a_maximum_of_the_legend_is_found_with_the_unit_that_the_sentence_gives_it() {
    let query = "lag / on (topic) rate(offset[10m])";
    let cited = cite([index_series(query, &[4.7, 283.0, 464.3, 140.0], &[6.0, 12.7, 8.0, 5.0])]);
    let cases = [
        ("Deliveries were at worst 464 s old.", "found"),
        ("Scans were delayed by up to 464 s.", "found"),
        ("One group reached 12.7 s.", "found"),
    ];
    assert_outcomes(&cited, &cases);
    let altered = [
        "Deliveries were at worst 446 s old.",
        "One group reached 13 s.",
        "web-b was 464 s behind.",
        "It was 464 s behind at 12:00.",
        "It was 464x slower.",
    ];
    assert_none_found(&cited, &altered);
}

#[test]
fn a_named_row_is_found_although_its_column_has_no_unit() {
    let cited = cite_text("route,median\n/cart,120\n/home,40\n/pay,1500\n");
    let text = "The median of /pay is 1,500 ms and that of /cart is 120 ms.";
    assert_outcomes(&cited, &[(text, "found found")]);
    let altered = [
        "The median of /pay is 120 ms and that of /cart is 1,500 ms.",
        "The median of /pay is 2,500 ms.",
    ];
    assert_none_found(&cited, &altered);
}

#[test]
fn each_value_of_a_wide_cited_row_is_found() {
    let mut cited = cite_text(
        "host,jan,feb,mar,apr,jun,jul,aug,sep,oct,nov,dec\n\
         oak,41,42,43,44,45,46,47,48,49,50,51\n\
         elm,61,62,63,64,65,66,67,68,69,70,71\n",
    );
    assert_none_found(&cited, &["We saw 46."]);
    cited.lines = vec![(EvidenceId(1), 2)];
    assert_outcomes(&cited, &[("We saw 46.", "found")]);
    assert_none_found(&cited, &["We saw 66."]);
}

#[test]
fn a_fraction_or_a_label_of_a_draft_is_found_in_other_words() {
    let drafts = [
        "At 12:05 UTC: events-broker-2 leads 9 of the 12 partitions of the group eta. \
         4 of 4 brokers reported, and 2 partitions moved, with 15, 21, 27, 33 and 36 replicas.",
        "Even share 3.",
    ];
    let drafts = drafts.map(|text| Draft::new(text, EvidenceId(2), None));
    let cited = cite([index_counts(), Arc::new(Index::of_drafts(EvidenceId(2), drafts.into()))]);
    let cases = [
        ("Commit d0b54e1 put 9 of its 12 leaders on events-broker-2 (F-1).", "found found"),
        ("Broker 2 has 9 of 12, and the even share is 3.", "found found found"),
    ];
    assert_outcomes(&cited, &cases);
    let altered = ["It put 8 of its 13 leaders there.", "The even share is 5."];
    assert_none_found(&cited, &altered);
}

#[test]
fn the_values_of_a_verdict_are_found_while_its_sentence_is_unedited() {
    let verdict = "The metric of `Backlog` fell from 4,736 to 926.";
    let cited =
        Cited { verdicts: vec![Draft::new(verdict, EvidenceId(2), None)], ..Cited::default() };
    assert_outcomes(&cited, &[(&format!("Done: Rebalance (A-1). {verdict}"), "found found")]);
    assert_none_found(&cited, &["The metric of `Backlog` fell from 4,736 to 92."]);
}
