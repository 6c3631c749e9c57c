use super::*;
use evidence::reading::{Point, Series};
use evidence::values::number::Number;
use kafka::placement::{CountedBroker, Moment};
use service_types::placement::PartitionTable;

/// One value for each minute. `_` stands for a missing sample.
fn write_series(part: &str, labels: &[(&str, &str)], values: &str) -> Series {
    let to_point = |(minute, text): (i64, &str)| {
        Some(Point { at: Micros::from_secs(60 * minute), value: Number::parse(text)? })
    };
    let labels = labels.iter().copied().chain([("inquest_placement", part)]);
    let labels = labels.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
    Series::new(labels, (0..).zip(values.split(' ')).filter_map(to_point).collect(), 0)
}

/// Partition 1 loses its leader, broker 2, for a minute, and then joins partition 0 on broker 1.
fn list_series() -> Vec<Series> {
    let of_broker = |part, id, values| write_series(part, &[("broker", id)], values);
    let of_partition = |part, number, values| {
        write_series(part, &[("topic", "orders"), ("partition", number)], values)
    };
    let name = |id, address| write_series("brokers", &[("id", id), ("address", address)], "1 1 1");
    vec![
        name("1", "ash.example:9092"),
        name("2", "elm.example:9092"),
        name("3", "oak.example:9092"),
        of_broker("partitions", "1", "1 1 2"),
        of_broker("partitions", "2", "1 _ _"),
        of_broker("partitions", "3", "1 1 1"),
        of_broker("partitions", "-1", "_ 1 _"),
        of_broker("writes", "1", "1 1 2"),
        of_broker("writes", "3", "2 2 2"),
        of_broker("lag", "1", "9 9 1200"),
        of_broker("lag", "3", "1 1 4"),
        of_partition("leader", "0", "1 1 1"),
        of_partition("leader", "1", "2 -1 1"),
        of_partition("leader", "2", "3 3 3"),
        of_partition("lag", "0", "9 9 500"),
        of_partition("lag", "1", "_ _ 700"),
        of_partition("in_sync", "1", "3 2 2"),
        of_partition("replicas", "1", "3 3 3"),
    ]
}

fn ask_at(minute: i64) -> PlacementAsk {
    PlacementAsk { at: Micros::from_secs(60 * minute), ..PlacementAsk::default() }
}

fn display(series: &[Series], is_partial: bool, ask: &PlacementAsk) -> PlacementDisplay {
    let placement = Placement::read(series, is_partial).unwrap();
    display_placement(&placement, &PartitionChoice::Group("billing".to_owned()), ask)
}

fn summarize(table: &PartitionTable) -> Vec<String> {
    let rows = table.leaders.iter();
    rows.map(|row| format!("{} {:?} {}", row.name, row.partitions, row.moved)).collect()
}

#[test]
fn a_partition_names_the_broker_that_led_it_before_an_election() {
    let PlacementDisplay { table, sentence, .. } = display(&list_series(), false, &ask_at(2));
    assert_eq!(
        summarize(&table),
        ["ash Some(2) 1 came by 00:02:00", "oak Some(1) ", "elm Some(0) 1 left by 00:02:00"]
    );
    let first = &table.leaders[0].rows[0];
    assert_eq!(
        [&first.name, &first.moved, &first.in_sync],
        ["orders-1", "from elm by 00:02:00", "2 of 3"]
    );
    assert_eq!(
        sentence,
        "The 2 partitions that ash leads have 1,200 of the 1,204 lagging messages, and 50% of the writes."
    );
    assert!(table.leaders[0].holds_lag);
}

#[test]
fn a_few_seconds_of_lag_single_out_no_leader() {
    let shown = display(&list_series(), false, &ask_at(0));
    assert!(shown.table.leaders.iter().all(|row| !row.holds_lag));
    assert_eq!(shown.sentence, "");
}

#[test]
fn partitions_without_a_leader_have_a_row_of_their_own() {
    let table = display(&list_series(), false, &ask_at(1)).table;
    assert!(summarize(&table).contains(&"No leader Some(1) 1 came by 00:01:00".to_owned()));
}

#[test]
fn a_broker_that_a_partial_response_leaves_out_is_unknown() {
    let PlacementDisplay { table, sentence, .. } = display(&list_series(), true, &ask_at(2));
    let elm = table.leaders.iter().find(|row| row.name == "elm").unwrap();
    assert_eq!((elm.partitions, elm.lag, sentence.as_str()), (None, None, ""));
}

#[test]
fn without_all_partitions_only_the_net_change_is_given() {
    let mut series = list_series();
    series.retain(|one| one.label("partition") != Some("0"));
    let table = display(&series, false, &ask_at(2)).table;
    assert_eq!(summarize(&table)[0], "ash Some(2) 1 more than at 00:00:00");
    assert_eq!(table.leaders[0].unfetched, 1);
}

#[test]
fn a_later_time_says_where_a_partition_went() {
    let ask = PlacementAsk { then: Some(Micros::from_secs(120)), ..ask_at(0) };
    let table = display(&list_series(), false, &ask).table;
    let elm = table.leaders.iter().find(|row| row.name == "elm").unwrap();
    assert_eq!([&elm.moved, &elm.rows[0].moved], ["1 more than at 00:02:00", "to ash by 00:02:00"]);
}

#[test]
fn the_chart_of_lag_names_the_partitions_that_it_adds_up() {
    let ask = PlacementAsk { measure: Measure::Lag, ..ask_at(2) };
    let sums = display(&list_series(), false, &ask).sums.unwrap();
    assert_eq!(
        sums.headline,
        "The 2 partitions that ash leads have 1,200 of the 1,204 lagging messages of the group billing."
    );
    assert!(sums.html.contains("oak"));
}

#[test]
fn two_listings_show_which_partitions_moved() {
    let list = |minute: i64, leader: &str| {
        let count = |id: &str| CountedBroker {
            id: id.to_owned(),
            name: format!("broker {id}"),
            led: Some((id == leader).into()),
        };
        let line =
            format!("Topic: orders Partition: 0 Leader: {leader} Replicas: 1,2 Isr: {leader}");
        Moment {
            at: Micros::from_secs(60 * minute),
            brokers: vec![count("1"), count("2")],
            partitions: Some(kafka::partitions(&line)),
        }
    };
    let placement = Placement::from_moments(&[list(5, "2"), list(0, "1")]);
    let table = display_placement(&placement, &PartitionChoice::Cluster, &ask_at(5)).table;
    let row = &table.leaders[0].rows[0];
    assert_eq!([&row.moved, &row.in_sync], ["from broker 1 by 00:05:00", "1 of 2"]);
    assert_eq!(tabulate_partitions(&placement, &ask_at(5)).rows.len(), 1);
}
