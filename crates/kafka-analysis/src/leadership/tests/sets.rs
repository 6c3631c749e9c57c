//! Tests that a page keeps a count of some partitions apart from the count of all.

use super::*;
use crate::leadership::populations::list_populations;

const BY_BROKER: &str = "count_values(\"broker\", kafka_topic_partition_leader)";

async fn add_counts(fixture: &mut Fixture, query: &str, led: [&str; 2]) -> EvidenceId {
    let series = [(broker("1"), &[led[0]; 3][..]), (broker("2"), &[led[1]; 3][..])];
    fixture.add_range_result(query, &series).await
}

/// The names in the page's switch. The one that is shown is in brackets.
async fn list_names(fixture: &Fixture, of: EvidenceId, topics: &str) -> Vec<String> {
    let params =
        LeadershipParams { of: of.to_string(), topics: topics.to_owned(), ..Default::default() };
    let (_, View { analysis, .. }) = fixture.view(params).await;
    let store = TestStore(&fixture.blobs, &fixture.ledger, &fixture.state);
    let loader = Loader::new(&store);
    let readings = loader.list_readings().await;
    let sets =
        loader.list_sets(analysis.partition_set.unwrap(), analysis.snapshot.at, &readings).await;
    let populations = list_populations(
        &fixture.state,
        &readings,
        analysis.choice.as_ref(),
        Some(&analysis),
        &sets,
    )
    .into_iter();
    populations.map(|one| if one.is_shown { format!("[{}]", one.name) } else { one.name }).collect()
}

#[tokio::test]
async fn a_smaller_count_is_a_view_of_its_own() {
    let mut fixture = Fixture::new();
    let all = add_counts(&mut fixture, COUNTS, ["1649", "1190"]).await;
    let some = add_counts(&mut fixture, BY_BROKER, ["864", "771"]).await;
    assert_eq!(list_names(&fixture, all, "").await, ["[the whole cluster]", "E-2 (1,635)"]);
    assert_eq!(list_names(&fixture, some, "").await, ["the whole cluster", "[E-2 (1,635)]"]);
}

#[tokio::test]
async fn an_import_is_the_whole_cluster_only_if_the_brokers_confirm_it() {
    let mut fixture = Fixture::new();
    let import = fixture.paste(BEFORE, START).await;
    assert_eq!(list_names(&fixture, import, "").await, ["[E-1 (295)]"]);
    add_counts(&mut fixture, COUNTS, ["150", "145"]).await;
    assert_eq!(list_names(&fixture, import, "").await, ["[the whole cluster]"]);
}

#[tokio::test]
async fn a_topic_filter_is_a_view_of_its_own() {
    let mut fixture = Fixture::new();
    let of = fixture.paste(BEFORE, START).await;
    // The brokers lead 63, 145 and 87 partitions, as awk counts them.
    assert_eq!(list_names(&fixture, of, "orders").await, ["[the topic orders]", "E-1 (295)"]);
}

#[tokio::test]
async fn a_chart_has_lanes_only_of_the_partitions_in_its_bars() {
    for (led, has_lanes) in [(["50", "50"], true), (["500", "500"], false)] {
        let mut fixture = Fixture::new();
        let over = add_counts(&mut fixture, COUNTS, led).await.to_string();
        let of = add_counts(&mut fixture, BY_BROKER, ["60", "40"]).await.to_string();
        let (_, view) = fixture.view(LeadershipParams { of, over, ..Default::default() }).await;
        assert_eq!(view.to_chart().window.is_some(), has_lanes, "{led:?}");
    }
}
