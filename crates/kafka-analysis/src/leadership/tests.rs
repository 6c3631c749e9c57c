//! Tests the page on synthetic evidence. Expected values come from the incident report or from
//! independent counts of recorded Kafka tool output.

mod choices;
mod sets;

use super::*;
use crate::test_store::TestStore;
use charts::LedSpan;
use evidence::query::QuerySpec;
use evidence::reading::Cell;
use ledger::id::{ActionId, ActorId, LedgerId, StreamKey, TimelineEntryId};
use ledger::model::event::{BlobRef, Material, Occurred, Precision, TimelineEntryKind};
use ledger::model::linked_runs::PlaybookCheck;
use ledger::model::state::{Action, Answered, Done, Progress, Run, Stamp, TimelineEntry};
use ledger::subjects::evidence::EvidenceDetails;
use serde_json::{Value, json};
use service_types::records::{MissingMinute, NOTHING};
use sources::parse_response;
use store::blobs::{BlobStore, FileBlobStore};
use tempfile::TempDir;

/// 10 September 2026, 13:00 UTC; readings over time have a sample every five minutes from then on.
const START: Micros = Micros(1_789_045_200_000_000);
const STEP: i64 = 300;
const BEFORE: &str =
    include_str!("../../../../tests/samples/kafka/cli/topics-describe-0-baseline.txt");
const AFTER: &str =
    include_str!("../../../../tests/samples/kafka/cli/topics-describe-1-broker2-down.txt");

struct Fixture {
    state: State,
    blobs: FileBlobStore,
    ledger: LedgerId,
    /// Deleted when the fixture is dropped.
    _folder: TempDir,
}

impl Fixture {
    fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let blobs = FileBlobStore::new(folder.path().to_owned());
        Self {
            state: State::default(),
            blobs,
            ledger: LedgerId("0199-test".to_owned()),
            _folder: folder,
        }
    }

    async fn write_blob(&self, media_type: &str, bytes: &[u8]) -> BlobRef {
        let mut writer = self.blobs.begin(&self.ledger, media_type).await.unwrap();
        writer.write(bytes).await.unwrap();
        writer.finish(false).await.unwrap().0
    }

    fn add(&mut self, what: EvidenceKind, at: Micros) -> EvidenceId {
        let id = EvidenceId(u32::try_from(self.state.evidence.len()).unwrap() + 1);
        let recorded = Stamp { seq: id.0.into(), at, by: ActorId("ada".to_owned()) };
        let record = Evidence {
            id,
            stream: StreamKey::from("metrics"),
            question: None,
            recorded,
            no_known_event: None,
            what,
        };
        self.state.evidence.insert(id, Arc::new(record));
        id
    }

    async fn paste(&mut self, text: &str, at: Micros) -> EvidenceId {
        let raw = Some(self.write_blob("text/plain", text.as_bytes()).await);
        self.add(
            EvidenceKind::Material { title: "a paste".to_owned(), material: Material::Paste, raw },
            at,
        )
    }

    async fn add_result(&mut self, query: Query, answer: Value) -> EvidenceId {
        let bytes = serde_json::to_vec(&answer).unwrap();
        let raw = Some(self.write_blob("application/json", &bytes).await);
        let summary = parse_response(&query, 200, "application/json", &bytes, usize::MAX).summary();
        let end = query.window.end;
        let answered = Answered {
            summary,
            raw,
            executed_at: end,
            took_us: 1,
            status: Some(200),
            source_build: None,
            replayed: None,
            late: false,
        };
        let progress = Progress::Answered(Box::new(answered));
        let run = Run {
            source: "metrics".to_owned(),
            query,
            policy: String::new(),
            rerun_of: None,
            control_of: None,
            progress,
        };
        self.add(EvidenceKind::Run(Box::new(run)), end)
    }

    /// Each series is its labels and values; an empty value is a gap.
    async fn add_range_result(&mut self, text: &str, series: &[(Value, &[&str])]) -> EvidenceId {
        let last = i64::try_from(series[0].1.len()).unwrap() - 1;
        let window = Window { start: START, end: START.plus_secs(STEP * last) };
        let result = series.iter().map(|(metric, values)| {
            let samples = (0..).zip(*values).filter(|(_, value)| !value.is_empty());
            let values: Vec<Value> = samples
                .map(|(index, value)| json!([START.plus_secs(STEP * index).secs(), value]))
                .collect();
            json!({ "metric": metric, "values": values })
        });
        let spec =
            QuerySpec::PromqlRange { text: text.to_owned(), step_secs: 300, piece_secs: None };
        self.add_result(
            Query { ask: spec, window },
            json!({ "status": "success", "data": { "resultType": "matrix", "result": result.collect::<Vec<_>>() } }),
        )
        .await
    }

    async fn view(&self, params: LeadershipParams) -> (LeadershipPage, View) {
        let (page, view) =
            page(&TestStore(&self.blobs, &self.ledger, &self.state), params, START).await.unwrap();
        (page, view.unwrap())
    }

    /// The page of a URL, which may show nothing.
    async fn find_page(&self, fields: &[(&str, &str)]) -> LeadershipPage {
        let fields = fields.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
        let params = read_params(&Params(fields.collect()));
        page(&TestStore(&self.blobs, &self.ledger, &self.state), params, START).await.unwrap().0
    }

    async fn page(&self, of: EvidenceId, topics: &str) -> LeadershipPage {
        self.view(LeadershipParams {
            of: of.to_string(),
            topics: topics.to_owned(),
            ..LeadershipParams::default()
        })
        .await
        .0
    }
}

fn find_disagreement(page: &LeadershipPage) -> Option<&str> {
    page.sheets.iter().find_map(|section| section.clash.as_deref())
}

fn history(page: &LeadershipPage) -> &LeadershipSection {
    page.sheets
        .iter()
        .find(|section| section.title.starts_with("Leaders per broker over time"))
        .unwrap()
}

/// The numbers of a table's column.
fn column(section: &LeadershipSection, index: usize) -> Vec<Option<&str>> {
    let cells = section.table.iter().flat_map(|table| &table.rows).map(|row| &row[index]);
    cells
        .map(|cell| if let Cell::Number(number) = cell { Some(number.text()) } else { None })
        .collect()
}

fn partition(topic: &str, number: &str) -> Value {
    json!({ "__name__": "kafka_topic_partition_leader", "topic": topic, "partition": number })
}

fn broker(id: &str) -> Value {
    json!({ "broker": id })
}

const LEADERS: &str = "kafka_topic_partition_leader";
const COUNTS: &str = "kafka_server_replicamanager_leadercount";

#[tokio::test]
async fn a_set_of_topics_contradicts_no_count_of_all_topics() {
    let mut fixture = Fixture::new();
    let of = fixture
        .add_range_result(
            LEADERS,
            &[(partition("orders", "0"), &["1"; 3]), (partition("clicks", "0"), &["2"; 3])],
        )
        .await;
    fixture.add_range_result(COUNTS, &[(broker("1"), &["2"; 3]), (broker("2"), &["0"; 3])]).await;
    assert!(
        find_disagreement(&fixture.page(of, "").await).is_some(),
        "over all topics the two do disagree"
    );
    assert_eq!(find_disagreement(&fixture.page(of, "orders").await), None);
}

#[tokio::test]
async fn a_query_for_some_topics_contradicts_no_count_of_all_topics() {
    let mut fixture = Fixture::new();
    fixture.add_range_result(COUNTS, &[(broker("1"), &["5"; 3]), (broker("2"), &["1"; 3])]).await;
    let text = format!(
        "count_values(\"broker\", {LEADERS} and on (topic, partition) kafka_consumergroup_lag{{consumergroup=\"a\"}})"
    );
    let of = fixture
        .add_range_result(&text, &[(broker("1"), &["2"; 3]), (broker("2"), &["1"; 3])])
        .await;
    assert_eq!(find_disagreement(&fixture.page(of, "").await), None);
}

#[tokio::test]
async fn an_exporter_that_sees_only_some_topics_contradicts_no_count_of_all() {
    let mut fixture = Fixture::new();
    let leaders =
        [(partition("orders", "0"), &["1"; 3][..]), (partition("clicks", "0"), &["2"; 3])];
    let some = fixture.add_range_result(LEADERS, &leaders).await;
    let all = fixture
        .add_range_result(COUNTS, &[(broker("1"), &["5"; 3]), (broker("2"), &["1"; 3])])
        .await;
    for of in [some, all] {
        assert_eq!(find_disagreement(&fixture.page(of, "").await), None);
    }
}

/// Both clusters of one Prometheus call their brokers 1, 2 and 3.
#[tokio::test]
async fn another_cluster_is_neither_compared_nor_ranked() {
    let mut fixture = Fixture::new();
    let of = |metric: &str, cluster: &str| format!("{metric}{{cluster=\"{cluster}\"}}");
    let brokers = |values: [&'static [&'static str]; 3]| {
        ["1", "2", "3"].map(broker).into_iter().zip(values).collect::<Vec<_>>()
    };
    let idle = brokers([&["0.9"; 3], &["0.9"; 3], &["0"; 3]]);
    fixture.add_range_result(&of("kafka_network_processor_idle_percent", "b"), &idle).await;
    fixture
        .add_range_result(
            &of(LEADERS, "b"),
            &[(partition("orders", "0"), &["1"; 3]), (partition("clicks", "0"), &["2"; 3])],
        )
        .await;
    let led = fixture
        .add_range_result(&of(COUNTS, "a"), &brokers([&["984"; 3], &["980"; 3], &["978"; 3]]))
        .await;
    let page = fixture.page(led, "").await;
    assert_eq!((find_disagreement(&page), page.ask.signal.as_str()), (None, ""));
}

#[tokio::test]
async fn a_minute_without_a_reading_leads_to_the_evidence_that_has_one() {
    let mut fixture = Fixture::new();
    let of = fixture
        .add_range_result(COUNTS, &[(broker("1"), &["5"; 3]), (broker("2"), &["1"; 3])])
        .await;
    let longer = fixture
        .add_range_result(COUNTS, &[(broker("1"), &["5"; 30]), (broker("2"), &["1"; 30])])
        .await;
    let at = |mins: i64| LeadershipParams {
        of: of.to_string(),
        at: START.plus_secs(60 * mins).rfc3339(),
        ..LeadershipParams::default()
    };
    assert_eq!(fixture.view(at(5)).await.0.missed, None);
    let (asked, shown) = (START.plus_secs(7_200), START.plus_secs(600));
    assert_eq!(
        fixture.view(at(120)).await.0.missed,
        Some(MissingMinute { of, asked, shown, other: Some(longer) })
    );
}

#[tokio::test]
async fn a_finding_based_on_other_partitions_is_listed() {
    let mut fixture = Fixture::new();
    let subset = fixture
        .add_range_result(COUNTS, &[(broker("1"), &["5"; 3]), (broker("2"), &["1"; 3])])
        .await;
    let of = fixture
        .add_range_result(COUNTS, &[(broker("1"), &["50"; 3]), (broker("2"), &["51"; 3])])
        .await;
    let remarks = |page: LeadershipPage| page.sheets[0].remarks.join(" ");
    assert!(!remarks(fixture.page(of, "").await).contains("rests on"));
    fixture
        .state
        .cited_by
        .entry(subset.into())
        .or_default()
        .insert("F-1".parse::<AnyId>().unwrap());
    let message = remarks(fixture.page(of, "").await);
    assert!(
        message.contains(
            "F-1 rests on E-1, which counts 6 partitions and not these 101: the order may differ."
        ),
        "{message}"
    );
}

#[tokio::test]
async fn listings_from_different_times_do_not_disagree() {
    let mut fixture = Fixture::new();
    let of = fixture.paste(BEFORE, START).await;
    fixture.paste(AFTER, START.plus_secs(60)).await;
    assert_eq!(find_disagreement(&fixture.page(of, "").await), None);
}

#[tokio::test]
async fn a_contradiction_names_the_reading_that_differs_on_most_brokers() {
    let mut fixture = Fixture::new();
    let of = fixture
        .add_range_result(
            LEADERS,
            &[(partition("orders", "0"), &["1"; 3]), (partition("clicks", "0"), &["2"; 3])],
        )
        .await;
    fixture.add_range_result(COUNTS, &[(broker("1"), &["2"; 3]), (broker("2"), &["0"; 3])]).await;
    fixture.add_range_result(COUNTS, &[(broker("1"), &["0"; 3]), (broker("2"), &["1"; 3])]).await;
    let page = fixture.page(of, "").await;
    assert!(
        find_disagreement(&page).unwrap().contains("E-2 disagree about broker 1 and broker 2"),
        "{:?}",
        find_disagreement(&page)
    );
}

#[tokio::test]
async fn the_set_of_topics_holds_over_time_too() {
    let mut fixture = Fixture::new();
    let of = fixture
        .add_range_result(
            LEADERS,
            &[(partition("orders", "0"), &["1"; 3]), (partition("clicks", "0"), &["1"; 3])],
        )
        .await;
    assert_eq!(column(history(&fixture.page(of, "orders").await), 1), [Some("1"); 3]);
}

#[tokio::test]
async fn a_history_of_all_topics_is_not_shown_beside_some() {
    let mut fixture = Fixture::new();
    fixture.add_range_result(COUNTS, &[(broker("1"), &["5"; 3]), (broker("2"), &["1"; 3])]).await;
    let of = fixture.paste(BEFORE, START).await;
    assert_eq!(fixture.page(of, "orders").await.ask.over, "");
}

#[tokio::test]
async fn a_missed_scrape_is_not_a_leadership_shift() {
    let mut fixture = Fixture::new();
    let of = fixture
        .add_range_result(
            COUNTS,
            &[(broker("1"), &["981", "981", "981"]), (broker("2"), &["980", "", "980"])],
        )
        .await;
    let page = fixture.page(of, "").await;
    assert!(
        history(&page).said.ends_with("No large shift of leadership."),
        "{}",
        history(&page).said
    );
}

/// The report's leadership-only reassignment ends at 15:49; here it ends five minutes after the
/// start.
#[tokio::test]
async fn a_shift_of_leadership_is_named() {
    let mut fixture = Fixture::new();
    let of = fixture
        .add_range_result(
            COUNTS,
            &[(broker("1"), &["1649", "981", "981"]), (broker("2"), &["1190", "1858", "1858"])],
        )
        .await;
    let (page, view) =
        fixture.view(LeadershipParams { of: of.to_string(), ..LeadershipParams::default() }).await;
    assert!(
        history(&page)
            .said
            .ends_with("Leadership shifted between 10 Sep 13:00 and 10 Sep 13:05 UTC."),
        "{}",
        history(&page).said
    );
    assert_eq!(view.shifts()[0].0.end, START.plus_secs(STEP));
}

/// In the report, broker A blocks at 13:18, between two samples.
#[tokio::test]
async fn the_headline_names_the_stalled_broker_and_its_share() {
    let mut fixture = Fixture::new();
    let led = ["864", "771", "756", "739", "674", "603", "258", "77"];
    let ids: Vec<String> = (1..=8).map(|id| id.to_string()).collect();
    let counts: Vec<(Value, [&str; 7])> =
        ids.iter().zip(led).map(|(id, led)| (broker(id), [led; 7])).collect();
    let counts: Vec<(Value, &[&str])> =
        counts.iter().map(|(labels, values)| (labels.clone(), &values[..])).collect();
    let of = fixture.add_range_result(COUNTS, &counts).await;
    let idle = |id: &String| {
        if id == "1" { ["0.9", "0.9", "0.9", "0.9", "0", "0", "0"] } else { ["0.9"; 7] }
    };
    let idle: Vec<(Value, [&str; 7])> = ids.iter().map(|id| (broker(id), idle(id))).collect();
    let idle: Vec<(Value, &[&str])> =
        idle.iter().map(|(labels, values)| (labels.clone(), &values[..])).collect();
    fixture.add_range_result("kafka_network_processor_idle_percent", &idle).await;
    // 4,742 over eight brokers are 592.75 each.
    let expected = "10 Sep 2026 13:30:00 UTC: 8 of 8 brokers reported. \
                    broker 1 leads 864 of 4,742 partitions, 1.46 times an even share, and is blocked.";
    let page = fixture.page(of, "").await;
    assert_eq!(page.said, expected);
    assert!(
        history(&page).said.starts_with("broker 1 was blocked 10 Sep 13:20 to 13:30 or later.")
    );
}

/// Adds the report's counts and idle ratios after 15:50, when leadership is even and another broker
/// is blocked.
async fn add_even_leadership(fixture: &mut Fixture) -> (EvidenceId, EvidenceId) {
    let of = fixture
        .add_range_result(
            COUNTS,
            &[(broker("1"), &["984"; 3]), (broker("2"), &["980"; 3]), (broker("3"), &["978"; 3])],
        )
        .await;
    let text = "kafka_network_processor_idle_percent";
    let idle = fixture
        .add_range_result(
            text,
            &[(broker("1"), &["0.89"; 3]), (broker("2"), &["0.9"; 3]), (broker("3"), &["0.05"; 3])],
        )
        .await;
    (of, idle)
}

#[tokio::test]
async fn a_stall_outside_the_top_leader_is_reported() {
    let mut fixture = Fixture::new();
    let (of, _) = add_even_leadership(&mut fixture).await;
    assert_eq!(
        fixture.page(of, "").await.sheets[0].title,
        "Who leads most does not stall most at 10 Sep 13:10"
    );
}

#[tokio::test]
async fn a_signal_that_both_ranks_and_judges_is_shown_once() {
    let mut fixture = Fixture::new();
    let (of, idle) = add_even_leadership(&mut fixture).await;
    let page = fixture.page(of, "").await;
    assert_eq!(page.ask.signal, idle.to_string());
    let measured = page.sheets[0].table.as_ref().unwrap().rows[0].last().unwrap();
    assert!(
        matches!(measured, Cell::Text(text) if text.matches("0.89").count() == 1),
        "{measured:?}"
    );
}

#[tokio::test]
async fn thread_dumps_and_dependent_findings_are_listed() {
    let mut fixture = Fixture::new();
    let (of, _) = add_even_leadership(&mut fixture).await;
    let dump =
        fixture.paste("\"data-plane-kafka-request-handler-7\" #214 daemon\n   java.lang.Thread.State: WAITING (parking)\n", START).await;
    fixture.paste("The dumps are on their way.", START).await;
    let finding: AnyId = "F-1".parse().unwrap();
    fixture
        .state
        .cited_by
        .entry(dump.into())
        .or_default()
        .extend([finding, "Q-1".parse().unwrap()]);
    let page = fixture.page(of, "").await;
    assert_eq!((page.dumps, page.shown_by), (vec![dump], vec![finding]));
}

#[tokio::test]
async fn a_recorded_consumer_group_filters_topics() {
    let mut fixture = Fixture::new();
    let of = fixture.paste(BEFORE, START).await;
    let group = "GROUP TOPIC PARTITION CURRENT-OFFSET\nbilling orders 0 147\nbilling payments-events 0 12\nother clicks 0 1\n";
    fixture.paste(group, START).await;
    // 48 partitions of orders and 36 of payments-events.
    assert_eq!(
        column(&fixture.page(of, "group:billing").await.sheets[0], 1),
        [Some("17"), Some("40"), Some("27")]
    );
}

#[tokio::test]
async fn a_playbook_check_does_not_say_which_topics_a_group_reads() {
    let mut fixture = Fixture::new();
    let of = fixture.paste(BEFORE, START).await;
    let group = "GROUP TOPIC PARTITION CURRENT-OFFSET\nbilling orders 0 147\nbilling payments-events 0 12\n";
    fixture.paste(group, START).await;
    let lagging = json!({ "consumergroup": "billing", "topic": "orders" });
    let query = "sum by (consumergroup, topic) (kafka_consumergroup_lag) > 100";
    let id = fixture.add_range_result(query, &[(lagging, &["500"; 3])]).await;
    // 48 partitions of orders and 36 of payments-events.
    let both_topics = [Some("17"), Some("40"), Some("27")];
    let page = fixture.page(of, "group:billing").await;
    assert_ne!(column(&page.sheets[0], 1), both_topics, "a person's newer query is used");

    let check = Some(PlaybookCheck::new("backlog", "lag", ""));
    let details = EvidenceDetails { check, is_check: true, ..EvidenceDetails::default() };
    Arc::make_mut(&mut fixture.state.evidence_facts).details.insert(id, Arc::new(details));
    let page = fixture.page(of, "group:billing").await;
    assert_eq!(column(&page.sheets[0], 1), both_topics);
}

#[tokio::test]
async fn an_unknown_consumer_group_gets_a_hint_and_keeps_the_input() {
    let mut fixture = Fixture::new();
    let of = fixture.paste(BEFORE, START).await;
    let page = fixture.find_page(&[("of", &of.to_string()), ("topics", "group:billing")]).await;
    assert!(page.said.contains("kafka-consumer-groups --describe"), "{}", page.said);
    assert_eq!((page.ask.topics.as_str(), page.sheets.is_empty()), ("group:billing", true));
}

/// All 145 partitions that broker 2 led have another leader once it is down.
#[tokio::test]
async fn the_page_shows_the_first_rows_and_its_view_has_all() {
    let mut fixture = Fixture::new();
    let (of, with) = (
        fixture.paste(BEFORE, START).await.to_string(),
        fixture.paste(AFTER, START.plus_secs(60)).await.to_string(),
    );
    let (page, view) =
        fixture.view(LeadershipParams { of, with, ..LeadershipParams::default() }).await;
    let index = page
        .sheets
        .iter()
        .position(|section| section.title.starts_with("Leadership changes"))
        .unwrap();
    let complete = view.sections[index].table.as_ref().unwrap();
    assert_eq!(
        (page.sheets[index].table.as_ref().unwrap().rows.len(), complete.rows.len()),
        (MAX_ROWS, 145)
    );
}

#[tokio::test]
async fn every_partition_of_a_large_cluster_is_counted() {
    let mut fixture = Fixture::new();
    let series = |number: usize| json!({ "metric": partition("t", &number.to_string()), "value": [START.secs(), "1"] });
    let result: Vec<Value> = (0..20_500).map(series).collect();
    let query = Query {
        ask: QuerySpec::PromqlInstant { text: LEADERS.to_owned() },
        window: Window { start: START, end: START },
    };
    let of = fixture
        .add_result(
            query,
            json!({ "status": "success", "data": { "resultType": "vector", "result": result } }),
        )
        .await;
    assert_eq!(column(&fixture.page(of, "").await.sheets[0], 1), [Some("20500")]);
}

#[tokio::test]
async fn truncated_counts_are_flagged() {
    let mut fixture = Fixture::new();
    let series = |number: usize| json!({ "metric": partition("t", &number.to_string()), "value": [START.secs(), "1"] });
    let query = Query {
        ask: QuerySpec::PromqlInstant { text: LEADERS.to_owned() },
        window: Window { start: START, end: START },
    };
    let answer = json!({
        "status": "success", "warnings": ["results truncated due to limit"],
        "data": { "resultType": "vector", "result": [series(0), series(1)] }
    });
    let of = fixture.add_result(query, answer).await;
    let page = fixture.page(of, "").await;
    assert!(
        page.sheets[0].remarks.iter().any(|remark| remark.contains("E-1 is incomplete")),
        "{:?}",
        page.sheets[0].remarks
    );
}

/// The URL of a page opened earlier still selects the retracted signal.
#[tokio::test]
async fn a_retracted_signal_is_ignored() {
    let mut fixture = Fixture::new();
    let (of, idle) = add_even_leadership(&mut fixture).await;
    fixture.state.fallen.insert(idle.into(), "R-1".parse().unwrap());
    for signal in [String::new(), idle.to_string()] {
        let (page, _) = fixture
            .view(LeadershipParams { of: of.to_string(), signal, ..LeadershipParams::default() })
            .await;
        assert_eq!(
            (page.sheets[0].title.as_str(), page.said.contains("blocked")),
            ("Leaders per broker", false)
        );
    }
}

#[tokio::test]
async fn an_empty_selection_is_preserved() {
    let mut fixture = Fixture::new();
    let (of, _) = add_even_leadership(&mut fixture).await;
    let (signal, over) = (NOTHING.to_owned(), NOTHING.to_owned());
    let (page, _) = fixture
        .view(LeadershipParams { of: of.to_string(), signal, over, ..LeadershipParams::default() })
        .await;
    let titles: Vec<&str> = page.sheets.iter().map(|section| section.title.as_str()).collect();
    assert_eq!(
        (titles, page.ask.signal.as_str(), page.ask.over.as_str()),
        (vec!["Leaders per broker"], NOTHING, NOTHING)
    );
}

#[tokio::test]
async fn an_exported_chart_has_a_caption() {
    let mut fixture = Fixture::new();
    add_even_leadership(&mut fixture).await;
    let of = fixture.paste(BEFORE, START).await.to_string();
    let (_, view) = fixture.view(LeadershipParams { of, ..LeadershipParams::default() }).await;
    let (title, source) = view.caption("history");
    assert_eq!(title, "Leaders per broker over time");
    assert!(
        source.ends_with(" E-1, E-2") && source.contains("10 Sep 2026 13:00:00 to 13:10:00 UTC"),
        "{source}"
    );
}

/// Nothing came back between 13:05 and 13:20, nor after 13:25.
#[tokio::test]
async fn periods_without_data_are_hatched_and_labelled_unknown() {
    let mut fixture = Fixture::new();
    let values = ["60", "60", "", "", "40", "40", "", ""];
    let of =
        fixture.add_range_result(COUNTS, &[(broker("1"), &values), (broker("2"), &values)]).await;
    let (page, view) =
        fixture.view(LeadershipParams { of: of.to_string(), ..LeadershipParams::default() }).await;
    let message = "no broker reported from 10 Sep 2026 13:05:00 to 13:20:00 UTC and in another gap, so leadership is unknown there";
    assert!(
        history(&page).remarks.iter().any(|remark| remark.contains(message)),
        "{:?}",
        history(&page).remarks
    );
    let at = |step: i64| START.plus_secs(STEP * step);
    let spans = [
        LedSpan { start: at(0), end: at(1), led: 60 },
        LedSpan { start: at(4), end: at(5), led: 40 },
    ];
    assert_eq!(view.to_chart().brokers[0].spans, spans);
}

#[tokio::test]
async fn measured_moves_annotate_the_charts() {
    let mut fixture = Fixture::new();
    let (of, _) = add_even_leadership(&mut fixture).await;
    let text = "label_replace(sum(changes(kafka_topic_partition_leader[5m])) > 0, \"change\", \"Leadership moved\", \"\", \"\")";
    let moves = fixture
        .add_range_result(text, &[(json!({ "change": "Leadership moved" }), &["", "44", ""])])
        .await;
    let marked = (AnyId::from(moves), START.plus_secs(STEP), "Leadership moved".to_owned());
    assert_eq!(history(&fixture.page(of, "").await).marked, [marked]);
}

fn stamp(at: Micros) -> Stamp {
    Stamp { seq: 1, at, by: ActorId("ada".to_owned()) }
}

#[tokio::test]
async fn many_changes_hide_no_action_and_are_counted() {
    let mut fixture = Fixture::new();
    let (of, _) = add_even_leadership(&mut fixture).await;
    for number in 1..=25 {
        let occurred = Occurred::point(START.plus_secs(60), Precision::Minute);
        let entry = TimelineEntry {
            kind: TimelineEntryKind::Change,
            ..TimelineEntry::new(
                TimelineEntryId(number),
                occurred,
                "Deployed.".to_owned(),
                stamp(START),
            )
        };
        fixture.state.moments.insert(entry.id, Arc::new(entry));
    }
    let at = START.plus_secs(120);
    let action = Action {
        done: Some(Done {
            recorded: stamp(at),
            at,
            by: String::new(),
            earlier: Vec::new(),
            corrected: None,
        }),
        ..Action::new(ActionId(1), "Stop the consumers.".to_owned(), stamp(at))
    };
    fixture.state.actions.insert(action.id, Arc::new(action));
    let page = fixture.page(of, "").await;
    let section = history(&page);
    assert_eq!(
        (section.marked.len(), section.marked.last().unwrap().0),
        (20, AnyId::from(ActionId(1)))
    );
    assert!(
        section.remarks.iter().any(|remark| remark.starts_with("Timeline entries not marked: 6.")),
        "{:?}",
        section.remarks
    );
}

/// Led partitions of the three brokers in the pasted output: 63, 145 and 87, as awk counts them.
#[tokio::test]
async fn pasted_output_is_compared_only_if_the_totals_match() {
    for (led, disagrees) in
        [(["145", "63", "87"], true), (["145", "63", "80"], false), (["63", "145", "87"], false)]
    {
        let mut fixture = Fixture::new();
        let counts: Vec<(Value, [&str; 3])> =
            ["1", "2", "3"].iter().zip(led).map(|(id, led)| (broker(id), [led; 3])).collect();
        let counts: Vec<(Value, &[&str])> =
            counts.iter().map(|(labels, values)| (labels.clone(), &values[..])).collect();
        fixture.add_range_result(COUNTS, &counts).await;
        let of = fixture.paste(BEFORE, START.plus_secs(STEP + 100)).await;
        let page = fixture.page(of, "").await;
        assert_eq!(find_disagreement(&page).is_some(), disagrees, "{led:?}");
        let has_time_caveat = page
            .sheets
            .iter()
            .flat_map(|section| &section.remarks)
            .any(|remark| remark.starts_with("E-2 has only the time"));
        assert_eq!(has_time_caveat, disagrees, "{led:?}");
    }
}

#[tokio::test]
async fn the_page_calls_a_broker_as_its_chart_does_and_a_file_in_full() {
    let mut fixture = Fixture::new();
    let info = |id: &str| json!({ "__name__": "kafka_broker_info", "id": id, "address": format!("kafka-{id}.example:9092") });
    fixture
        .add_range_result(
            "kafka_broker_info",
            &[(info("1"), &["1"; 3]), (info("2"), &["1"; 3]), (info("3"), &["1"; 3])],
        )
        .await;
    let (of, with) = (
        fixture.paste(BEFORE, START).await.to_string(),
        fixture.paste(AFTER, START.plus_secs(60)).await.to_string(),
    );
    let (page, view) =
        fixture.view(LeadershipParams { of, with, ..LeadershipParams::default() }).await;
    let mut table = page.sheets[0].table.clone().unwrap();
    assert_eq!(table.rows[0][0], Cell::Text("kafka-1.example, id 1".to_owned()));
    super::screen_tables::shorten_names(&mut table, &view.analysis.snapshot.distribution);
    assert_eq!(table.rows[0][0], Cell::Text("kafka-1".to_owned()));
}

#[tokio::test]
async fn a_missing_broker_has_no_bar_and_the_signal_names_its_evidence() {
    const IDLE: &[&str] = &["0.9"; 3];
    let mut fixture = Fixture::new();
    let of = fixture
        .add_range_result(
            COUNTS,
            &[(broker("1"), &["5"; 3]), (broker("2"), &["4"; 3]), (broker("3"), &["3", "3", ""])],
        )
        .await
        .to_string();
    let idle = ["1", "2", "3"].map(|id| (broker(id), IDLE));
    fixture.add_range_result("kafka_network_processor_idle_percent", &idle).await;
    let (_, view) = fixture
        .view(LeadershipParams {
            of,
            at: START.plus_secs(2 * STEP).rfc3339(),
            ..LeadershipParams::default()
        })
        .await;
    let brokers = view.to_chart().brokers;
    let counts: Vec<_> = brokers.iter().map(|broker| broker.led).collect();
    assert_eq!(counts, [Some(5), Some(4), None]);
    let signal = &view.analysis.snapshot_cards()[1];
    assert_eq!(signal.links.pin.evidence.to_string(), "E-2");
}

#[tokio::test]
async fn stored_evidence_with_nan_padding_opens_at_its_last_complete_time() {
    let mut fixture = Fixture::new();
    let text = format!("{COUNTS} or NaN * last_over_time({COUNTS}[1d])");
    let of = fixture
        .add_range_result(
            &text,
            &[(broker("1"), &["6", "6", "NaN", "NaN"]), (broker("2"), &["2", "2", "2", "NaN"])],
        )
        .await;
    let (page, view) =
        fixture.view(LeadershipParams { of: of.to_string(), ..LeadershipParams::default() }).await;
    assert_eq!(
        page.said,
        "10 Sep 2026 13:05:00 UTC: 2 of 2 brokers reported. broker 1 leads 6 of 8 partitions, 1.50 times an even share."
    );
    let chart = view.to_chart();
    let even_share = [0, 1, 2].map(|step| chart.even_share_at(START.plus_secs(STEP * step)));
    assert_eq!(even_share, [Some(4.0), Some(4.0), None]);

    fixture
        .add_range_result(&text, &[(broker("1"), &["NaN"; 3]), (broker("2"), &["NaN"; 3])])
        .await;
    let (page, view) = super::page(
        &TestStore(&fixture.blobs, &fixture.ledger, &fixture.state),
        LeadershipParams::default(),
        START,
    )
    .await
    .unwrap();
    assert!(page.said.starts_with("E-2 has no leader data") && view.is_none(), "{}", page.said);
}

#[tokio::test]
async fn a_broker_that_leads_every_partition_is_shown() {
    let mut fixture = Fixture::new();
    fixture
        .add_range_result(
            &format!("count_values(\"broker\", {LEADERS})"),
            &[(broker("7"), &["12"; 3])],
        )
        .await;
    assert_eq!(
        fixture.view(LeadershipParams::default()).await.0.said,
        "10 Sep 2026 13:10:00 UTC: broker 7 leads 12 of 12 partitions."
    );
}
