//! Tests that a choice of partitions gets its own counts or none, and is named wherever they go.

use super::*;
use crate::leadership::partitions::describe_shortfall;

const OF_ORDERS: &str = r#"count_values("broker", kafka_topic_partition_leader{topic=~"orders"})"#;

/// The topic orders has 6 of the cluster's 27 partitions.
async fn add_topic_and_cluster(fixture: &mut Fixture) -> [EvidenceId; 2] {
    let topic = [(broker("1"), &["5"; 3][..]), (broker("2"), &["1"; 3])];
    let cluster = [(broker("1"), &["15"; 3][..]), (broker("2"), &["12"; 3])];
    [
        fixture.add_range_result(OF_ORDERS, &topic).await,
        fixture.add_range_result(COUNTS, &cluster).await,
    ]
}

#[tokio::test]
async fn a_choice_finds_its_reading_and_is_named_in_the_finding_and_the_file() {
    let mut fixture = Fixture::new();
    let [topic, _] = add_topic_and_cluster(&mut fixture).await;
    let params = LeadershipParams { topics: "orders".to_owned(), ..LeadershipParams::default() };
    let (page, view) = fixture.view(params).await;
    assert_eq!([page.ask.of, page.ask.over], [topic.to_string(), topic.to_string()]);
    let claim = page.sheets[0].claim.as_deref().unwrap();
    assert!(claim.contains("5 of the 6 partitions of the topic orders"), "{claim}");
    let file = view.tabulate("", 0).unwrap();
    assert_eq!(file.rows[0].last(), Some(&Cell::Text("the topic orders".to_owned())));

    let store = TestStore(&fixture.blobs, &fixture.ledger, &fixture.state);
    let loader = Loader::new(&store);
    let readings = loader.list_readings().await;
    let line = loader.describe_cluster(&view.analysis, "broker 1 leads", &readings).await;
    assert_eq!(line.as_deref(), Some("In the whole cluster, it leads 15 of 27."));
}

#[tokio::test]
async fn no_other_counts_stand_in_for_a_choice() {
    let mut fixture = Fixture::new();
    let [_, cluster] = add_topic_and_cluster(&mut fixture).await;
    let unstored = fixture.find_page(&[("topics", "clicks")]).await;
    assert_eq!(unstored.said, "No stored evidence counts the partitions of the topic clicks.");
    let unfit = fixture.find_page(&[("of", &cluster.to_string()), ("topics", "orders")]).await;
    assert_eq!(unfit.said, "E-2 does not count the partitions of the topic orders.");
    let invalid = fixture.find_page(&[("topics", "/orders[/")]).await;
    assert!(invalid.unread.is_some());
    assert!([unstored, unfit, invalid].iter().all(|page| page.sheets.is_empty()));
}

#[tokio::test]
async fn an_import_counts_topics_only_if_it_has_them_all() {
    let mut fixture = Fixture::new();
    fixture.paste(BEFORE, START).await;
    // 48 partitions of orders and 36 of payments-events.
    let both = fixture.find_page(&[("topics", "orders, payments-events")]).await;
    assert_eq!(column(&both.sheets[0], 1), [Some("17"), Some("40"), Some("27")]);
    assert!(fixture.find_page(&[("topics", "orders, no-such-topic")]).await.sheets.is_empty());
}

#[tokio::test]
async fn a_filter_that_no_choice_describes_is_not_taken_for_the_cluster() {
    let mut fixture = Fixture::new();
    let query = r#"count_values("broker", kafka_topic_partition_leader{topic!~"__.*"})"#;
    let counts = [(broker("1"), &["5"; 3][..]), (broker("2"), &["1"; 3])];
    let of = fixture.add_range_result(query, &counts).await;
    assert!(fixture.page(of, "").await.said.contains("partitions of a filtered query"));
    assert!(fixture.find_page(&[("topics", "*")]).await.sheets.is_empty());
}

/// All 145 partitions that broker 2 led have another leader once it is down.
#[tokio::test]
async fn the_table_of_partitions_compares_two_imports() {
    let mut fixture = Fixture::new();
    let with = fixture.paste(BEFORE, START).await.to_string();
    let of = fixture.paste(AFTER, START.plus_secs(60)).await.to_string();
    let (_, view) = fixture.view(LeadershipParams { of, with, ..Default::default() }).await;
    let table = view.tabulate("partitions", 0).unwrap();
    let origin = table.columns.iter().position(|column| column.name == "came from").unwrap();
    let moved = table.rows.iter().filter(|row| row[origin] == Cell::Text("broker 2".to_owned()));
    assert_eq!((moved.count(), table.rows.len()), (145, 295));
}

#[tokio::test]
async fn a_comparison_says_that_the_other_reading_has_other_partitions() {
    let mut fixture = Fixture::new();
    let [topic, cluster] = add_topic_and_cluster(&mut fixture).await.map(|id| id.to_string());
    assert!(fixture.find_page(&[("of", &topic), ("with", &cluster)]).await.unread.is_some());
    let import = fixture.paste(BEFORE, START).await.to_string();
    let page = fixture.find_page(&[("of", &import), ("with", &cluster)]).await;
    let remarks = page.sheets[0].remarks.join(" ");
    assert!(remarks.contains("E-2 counts 27 partitions and not these 295"), "{remarks}");
}

#[tokio::test]
async fn a_table_of_fewer_partitions_than_the_brokers_count_says_so() {
    let mut fixture = Fixture::new();
    fixture.paste(BEFORE, START).await;
    let table = fixture.view(LeadershipParams::default()).await.1.placement.display.table;
    assert_eq!(describe_shortfall(&table, 300), None);
    assert!(describe_shortfall(&table, 9_770).unwrap().contains("only 295 of the 9,770"));
}
