//! Reads made-up responses, in which each partition receives and commits messages at known rates.

use super::exporter::read_series;
use super::flow::Comparison;
use super::present::{group_table, partition_table};
use super::queries::write_queries;
use super::trends::{Snapshot, Trends};
use evidence::reading::{Cell, Point, Series};
use evidence::telemetry::spellings::GroupExporter;
use evidence::time::Micros;
use evidence::values::number::Number;

const STEP_SECS: i64 = 15;
const ONSET_SECS: i64 = 600;
const END_SECS: i64 = 900;
/// Until the onset, every group commits what was written this long ago.
const USUAL_DELAY_SECS: i64 = 2;

/// A partition of the group `billing`, with messages a second.
#[derive(Clone, Copy)]
struct Plan {
    topic: &'static str,
    leader: i64,
    usual: i64,
    /// From the onset.
    written: i64,
    committed: i64,
}

const fn healthy(leader: i64) -> Plan {
    Plan { topic: "orders", leader, usual: 4, written: 4, committed: 4 }
}

const fn slow(leader: i64) -> Plan {
    Plan { committed: 1, ..healthy(leader) }
}

impl Plan {
    fn count(self, rate: i64, secs: i64) -> i64 {
        1_000 + self.usual * secs.min(ONSET_SECS) + rate * (secs - ONSET_SECS).max(0)
    }

    fn find_offset(self, secs: i64) -> i64 {
        self.count(self.committed, secs) - self.usual * USUAL_DELAY_SECS
    }

    fn find_lag(self, secs: i64) -> i64 {
        self.count(self.written, secs) - self.find_offset(secs)
    }
}

fn build_series(labels: &[(&str, &str)], from_secs: i64, value: impl Fn(i64) -> i64) -> Series {
    let point = |step: i64| Point {
        at: Micros::from_secs(step * STEP_SECS),
        value: Number::parse(&value(step * STEP_SECS).to_string()).unwrap(),
    };
    let labels = labels.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
    Series::new(
        labels.collect(),
        (from_secs / STEP_SECS..=END_SECS / STEP_SECS).map(point).collect(),
        0,
    )
}

struct Responses {
    snapshot: Vec<Series>,
    /// Two series for each partition.
    offsets: Vec<Series>,
}

impl Responses {
    fn new(plans: &[Plan]) -> Self {
        Self::since(0, plans)
    }

    fn since(from_secs: i64, plans: &[Plan]) -> Self {
        let (mut snapshot, mut offsets) = (Vec::new(), Vec::new());
        for (number, plan) in plans.iter().enumerate() {
            let number = number.to_string();
            let place = [("topic", plan.topic), ("partition", number.as_str())];
            let build = |label: (&str, &str), from_secs: i64, value: fn(Plan, i64) -> i64| {
                let labels = [place[0], place[1], ("consumergroup", "billing"), label];
                build_series(&labels, from_secs, |secs| value(*plan, secs))
            };
            snapshot.extend([
                build(("__name__", "kafka_consumergroup_lag"), END_SECS, Plan::find_lag),
                build(
                    ("__name__", "kafka_consumergroup_current_offset"),
                    END_SECS,
                    Plan::find_offset,
                ),
                build_series(&[place[0], place[1], ("kind", "leader")], END_SECS, |_| plan.leader),
            ]);
            offsets.extend([
                build(("kind", "offset"), from_secs, Plan::find_offset),
                build(("kind", "lag"), from_secs, Plan::find_lag),
            ]);
        }
        for (id, address) in [("0", "kafka-0.mq.svc:9092"), ("1", "10.0.0.7:9092")] {
            snapshot.push(build_series(&[("id", id), ("address", address)], END_SECS, |_| 1));
        }
        Self { snapshot, offsets }
    }

    fn read_snapshot(&self) -> Snapshot {
        read_series(&self.snapshot, &GroupExporter::STANDARD, None).unwrap().snapshot
    }

    fn measure(&self, snapshot: &Snapshot) -> Trends {
        let (at, onset) = (Micros::from_secs(END_SECS), Some(Micros::from_secs(ONSET_SECS)));
        Trends::measure(&self.offsets, snapshot, Comparison { at, onset, step_secs: STEP_SECS })
    }

    fn describe_leader(&self) -> Option<String> {
        Some(self.measure(&self.read_snapshot()).concentrations.get("billing")?.describe())
    }

    fn describe_delay(&self) -> Option<String> {
        Some(self.measure(&self.read_snapshot()).delays.get("billing")?.describe("billing"))
    }
}

/// Three partitions on each of four brokers. `first` is the plan of those on broker 0.
fn spread(first: Plan, other: fn(i64) -> Plan) -> Vec<Plan> {
    [first, other(1), other(2), other(3)].repeat(3)
}

#[test]
fn a_source_without_leaders_is_asked_for_none() {
    let write = |names: &[&str]| {
        let names: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
        write_queries(&names, "").unwrap().snapshot
    };
    let (lag, members) = ("kafka_consumergroup_lag", "kafka_consumergroup_members");
    let plain = write(&[lag, members, "kafka_broker_info"]);
    let offsets = r#"label_replace(kafka_consumergroup_current_offset, "kind", "offset", "", "")"#;
    assert_eq!(plain, format!("{lag} or {members} or {offsets}"));

    let whole = write(&[lag, members, "kafka_broker_info", "kafka_topic_partition_leader"]);
    assert!(whole.starts_with(&plain) && whole.contains("kafka_broker_info"));
    assert_eq!(kafka::origin_of(&whole), None, "its values are no leader counts");
    let other = "kminion_kafka_consumer_group_topic_partition_lag";
    assert!(!write(&[other, "kafka_topic_partition_leader"]).contains("leader"));
}

#[test]
fn a_leader_has_the_name_of_its_host_or_else_its_id() {
    let mut responses = Responses::new(&[slow(0), healthy(1), healthy(2)]);
    let tabulate = |responses: &Responses| {
        let snapshot = responses.read_snapshot();
        partition_table(&snapshot.groups[0], &snapshot.leaders).table
    };
    let leaders: Vec<Cell> = tabulate(&responses).rows.iter().map(|row| row[4].clone()).collect();
    assert_eq!(
        leaders,
        ["kafka-0", "10.0.0.7, id 1", "broker 2"].map(|name| Cell::Text(name.to_owned()))
    );

    responses.snapshot.retain(|series| series.label("kind").is_none());
    assert!(tabulate(&responses).columns.iter().all(|column| column.name != "Leader"));
}

#[test]
fn a_slow_group_falls_behind_by_the_share_that_it_does_not_commit() {
    // In 300 s it has committed 75 s of writes, and it started 2 s behind.
    let responses = Responses::new(&[slow(0), healthy(1)]);
    assert_eq!(
        responses.describe_delay().unwrap(),
        "billing is about 227 s behind, which is the age of the oldest message in its lag. \
         Over the last 2 min, that rose by 45 s a minute"
    );
    let snapshot = responses.read_snapshot();
    let table = group_table(&snapshot.groups, true, &responses.measure(&snapshot).delays).table;
    let cells = ["227", "45"].map(|text| Cell::Number(Number::parse(text).unwrap()));
    assert!(table.rows[0].ends_with(&cells));
}

#[test]
fn the_delay_does_not_depend_on_the_present_writes() {
    // Without writes, lag divided by their rate would be infinite.
    for written in [40, 0] {
        let stopped = Plan { written, committed: 0, ..healthy(0) };
        let text = Responses::new(&[stopped]).describe_delay().unwrap();
        assert!(
            text.contains("about 302 s behind") && text.ends_with("by 60 s a minute"),
            "{text}"
        );
    }
}

#[test]
fn a_delay_that_the_samples_cannot_show_is_not_given() {
    assert_eq!(Responses::new(&[healthy(0)]).describe_delay(), None, "shorter than a step");
    assert_eq!(Responses::since(750, &[slow(0)]).describe_delay(), None, "older than the history");
    let mut responses = Responses::new(&[slow(0), slow(1)]);
    responses.offsets.truncate(2);
    assert_eq!(responses.describe_delay(), None, "a partition with lag was not read");
}

#[test]
fn the_leader_of_all_lagging_partitions_is_named() {
    let plans = [vec![slow(0); 9], vec![healthy(1), healthy(2), healthy(3)]].concat();
    assert_eq!(
        Responses::new(&plans).describe_leader().unwrap(),
        "All 9 lagging partitions are led by kafka-0, with 8,172 of 8,196 lagging messages and 75% of the writes"
    );
}

#[test]
fn a_leader_with_most_of_the_lag_is_named_unless_it_has_the_writes_too() {
    let a_little_slow = |leader| Plan { usual: 10, written: 10, committed: 9, ..healthy(leader) };
    let very_slow = Plan { committed: 1, ..a_little_slow(0) };
    assert_eq!(
        Responses::new(&spread(very_slow, a_little_slow)).describe_leader().unwrap(),
        "3 of the group's 12 partitions are led by kafka-0, with 8,160 of 11,040 lagging messages and 25% of the writes"
    );
    let busy = Plan { usual: 100, written: 100, committed: 90, ..healthy(0) };
    assert_eq!(Responses::new(&spread(busy, a_little_slow)).describe_leader(), None);
}

#[test]
fn a_leader_is_not_named_for_what_is_trivial_or_chance() {
    let other_topic = |leader| Plan { topic: "refunds", ..healthy(leader) };
    for (case, plans) in [
        ("one broker", [slow(0), healthy(0)].repeat(6)),
        ("one partition", [vec![slow(0)], spread(healthy(0), healthy)].concat()),
        ("two of six", [slow(0), healthy(1), healthy(2)].repeat(2)),
        ("every partition", [vec![slow(0); 9], vec![slow(1), slow(2), slow(3)]].concat()),
        (
            "in proportion",
            [slow(0), slow(0), slow(1), healthy(0), healthy(0), healthy(1)].repeat(4),
        ),
        ("a whole topic", spread(slow(0), other_topic)),
        (
            "the usual lag",
            spread(Plan { usual: 90, written: 90, committed: 90, ..slow(0) }, healthy),
        ),
    ] {
        assert_eq!(Responses::new(&plans).describe_leader(), None, "{case}");
    }
}

#[test]
fn only_the_snapshot_is_quoted_if_some_offsets_were_not_read() {
    let mut responses = Responses::new(&spread(slow(0), healthy));
    responses.offsets.truncate(2 * 6);
    assert_eq!(
        responses.describe_leader().unwrap(),
        "3 of the group's 12 partitions are led by kafka-0, with 2,724 of 2,796 lagging messages"
    );
}

#[test]
fn a_snapshot_of_some_partitions_gives_no_figure_for_the_group() {
    let responses = Responses::new(&spread(slow(0), healthy));
    let trends =
        responses.measure(&Snapshot { omits_partitions: true, ..responses.read_snapshot() });
    assert!(trends.concentrations.is_empty() && trends.delays.is_empty());
    assert_eq!(trends.flows.len(), 1);
}
