//! Tests baseline selection and related items on synthetic evidence.

use super::*;
use crate::test_store::TestStore;
use evidence::query::{Query, QuerySpec};
use ledger::id::LedgerId;
use ledger::model::event::{Event, EvidenceEvent, IncidentEvent, Material};
use ledger::replay::apply::{Content, Entry, apply};
use sources::parse_response;
use std::collections::BTreeMap;
use store::blobs::{BlobStore, FileBlobStore};
use tempfile::TempDir;

/// 10 September 2026, 00:00 UTC.
const DAY: Micros = Micros(1_788_998_400_000_000);
const HEALTHY_MS: f64 = 2.0;
const STALLED_MS: f64 = 900.0;

/// An incident with synthetic evidence, numbered from E-1.
struct Fixture {
    state: State,
    ledger: LedgerId,
    blobs: FileBlobStore,
    _folder: TempDir,
}

impl Fixture {
    fn new(onset: Option<Micros>) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let blobs = FileBlobStore::new(folder.path().to_owned());
        let mut fixture = Self {
            state: State::default(),
            ledger: LedgerId("0199-test".to_owned()),
            blobs,
            _folder: folder,
        };
        let (title, description, labels) =
            ("Requests wait".to_owned(), String::new(), BTreeMap::new());
        fixture.apply_event(Event::Incident(IncidentEvent::Opened {
            title,
            severity: 1,
            onset,
            description,
            labels,
            solo: true,
        }));
        fixture
    }

    fn apply_event(&mut self, event: Event) {
        let entry = Entry {
            seq: self.state.seq + 1,
            at: DAY,
            wall: DAY,
            actor: "ana".into(),
            kind: String::new(),
            event: Content::Event(event),
        };
        apply(&mut self.state, &entry);
    }

    fn start_query(&mut self, text: &str, window: Window) -> (EvidenceId, Query) {
        let evidence = EvidenceId::next(&self.state.evidence);
        let query = Query {
            ask: QuerySpec::PromqlRange { text: text.to_owned(), step_secs: 600, piece_secs: None },
            window,
        };
        self.apply_event(Event::Evidence(EvidenceEvent::QueryAsked {
            evidence,
            stream: "metrics".into(),
            source: "prometheus".to_owned(),
            query: query.clone(),
            policy: String::new(),
            question: None,
            rerun_of: None,
            control_of: None,
        }));
        (evidence, query)
    }

    /// Records a query that returns constant series, with labels given as JSON.
    async fn add_result(&mut self, text: &str, window: Window, series: &[(String, f64)]) {
        let (evidence, query) = self.start_query(text, window);
        let times = (window.start.secs()..=window.end.secs()).step_by(600);
        let one = |(labels, value): &(String, f64)| {
            let values: Vec<String> =
                times.clone().map(|at| format!(r#"[{at},"{value}"]"#)).collect();
            format!(r#"{{"metric":{{{labels}}},"values":[{}]}}"#, values.join(","))
        };
        let series: Vec<String> = series.iter().map(one).collect();
        let body = format!(
            r#"{{"status":"success","data":{{"resultType":"matrix","result":[{}]}}}}"#,
            series.join(",")
        );
        let mut writer = self.blobs.begin(&self.ledger, "application/json").await.unwrap();
        writer.write(body.as_bytes()).await.unwrap();
        let (raw, _) = writer.finish(false).await.unwrap();
        self.apply_event(Event::Evidence(EvidenceEvent::QueryAnswered {
            evidence,
            summary: Box::new(
                parse_response(&query, 200, "application/json", body.as_bytes(), usize::MAX)
                    .summary(),
            ),
            raw: Some(raw),
            executed_at: DAY,
            took_us: 1,
            status: Some(200),
            source_build: None,
            replayed: None,
        }));
    }

    /// Records request timers whose queue time and local time are both `ms`.
    async fn add_timers(&mut self, window: Window, ms: f64) {
        self.add_broker_timers(window, &[("broker-a", ms)]).await;
    }

    /// Records request timers for several brokers.
    async fn add_broker_timers(&mut self, window: Window, brokers: &[(&str, f64)]) {
        let timers = brokers.iter().flat_map(|(broker, ms)| {
            [("requestqueue", "0.75"), ("requestqueue", "0.99"), ("local", "0.75"), ("local", "0.99")].map(|(stage, quantile)| {
                let name = format!("kafka_network_requestmetrics_{stage}timems");
                (format!(r#""__name__":"{name}","pod":"{broker}","request":"Produce","quantile":"{quantile}""#), *ms)
            })
        });
        let timers: Vec<(String, f64)> = timers.collect();
        self.add_result(
            r#"{__name__=~"kafka_network_requestmetrics_.*",request=~"Produce|"}"#,
            window,
            &timers,
        )
        .await;
    }

    async fn add_dump(&mut self, name: &str) -> EvidenceId {
        let mut writer = self.blobs.begin(&self.ledger, "text/plain").await.unwrap();
        let dump = concat!(
            "Full thread dump OpenJDK 64-Bit Server VM:\n\n",
            "\"main\" #1 prio=5 tid=0x1 nid=0x2 runnable\n",
            "   java.lang.Thread.State: RUNNABLE\n",
            "\tat kafka.Kafka.main(Kafka.scala:1)\n"
        );
        writer.write(dump.as_bytes()).await.unwrap();
        let (raw, _) = writer.finish(false).await.unwrap();
        let evidence = EvidenceId::next(&self.state.evidence);
        let (title, material) =
            ("Thread dump".to_owned(), Material::File { name: name.to_owned() });
        self.apply_event(Event::Evidence(EvidenceEvent::Added {
            evidence,
            stream: "responders".into(),
            title,
            material,
            raw: Some(raw),
            question: None,
        }));
        evidence
    }

    async fn page(&self, of: &str, healthy: &str) -> QueueMapPage {
        let params = QueueMapParams {
            of: of.to_owned(),
            healthy: healthy.to_owned(),
            ..QueueMapParams::default()
        };
        analyze(&TestStore(&self.blobs, &self.ledger, &self.state), params).await.unwrap().0
    }
}

/// Half an hour.
fn half_hour_from(hour: i64, minute: i64) -> Window {
    let start = DAY.plus_secs(hour * 3_600 + minute * 60);
    Window { start, end: start.plus_secs(1_800) }
}

fn has_slow_stage(page: &QueueMapPage) -> bool {
    page.map.as_ref().unwrap().first.is_some()
}

#[tokio::test]
async fn a_stall_is_not_the_baseline_for_a_later_healthy_window() {
    let mut fixture = Fixture::new(None);
    fixture.add_timers(half_hour_from(13, 30), STALLED_MS).await;
    fixture.add_timers(half_hour_from(16, 30), HEALTHY_MS).await;
    let page = fixture.page("", "").await;
    assert_eq!(
        (page.ask.of.as_str(), page.assumed, has_slow_stage(&page)),
        ("E-1", Some(EvidenceId(2)), true)
    );
}

#[test]
fn a_baseline_belongs_to_the_run_that_the_ledger_names() {
    let mut fixture = Fixture::new(None);
    // The second run starts between the two queries of the first, over an earlier window.
    for (hour, first, part) in [(13, 1, "incident"), (9, 2, "incident"), (16, 1, runs::BASELINE)] {
        let text = r#"kafka_requestmetrics_localtimems{request=~"Produce|"}"#;
        let (query, _) = fixture.start_query(text, half_hour_from(hour, 0));
        let run = ledger::model::linked_runs::AnalysisRun::new(NAME, EvidenceId(first), part);
        fixture.apply_event(run.to_event(query));
    }
    let found = runs::list_runs(&fixture.state).into_iter().map(|run| (run.incident, run.healthy));
    let expected = [(EvidenceId(2), None), (EvidenceId(1), Some(EvidenceId(3)))];
    assert_eq!(found.collect::<Vec<_>>(), expected);
}

#[tokio::test]
async fn an_explicit_healthy_window_is_used() {
    let mut fixture = Fixture::new(None);
    fixture.add_timers(half_hour_from(13, 30), STALLED_MS).await;
    fixture.add_timers(half_hour_from(16, 30), HEALTHY_MS).await;
    let page = fixture.page("E-2", "E-1").await;
    assert_eq!((page.ask.of.as_str(), page.assumed, has_slow_stage(&page)), ("E-2", None, false));
}

#[tokio::test]
async fn a_follow_up_is_compared_with_the_window_before_the_onset() {
    let mut fixture = Fixture::new(Some(DAY.plus_secs(13 * 3_600)));
    fixture.add_timers(half_hour_from(10, 0), HEALTHY_MS).await;
    fixture.add_timers(half_hour_from(13, 30), STALLED_MS).await;
    fixture.add_timers(half_hour_from(15, 0), STALLED_MS).await;
    let page = fixture.page("", "").await;
    assert_eq!(
        (page.ask.of.as_str(), page.ask.healthy.as_str(), page.assumed, has_slow_stage(&page)),
        ("E-3", "E-1", None, true)
    );
}

#[tokio::test]
async fn a_reading_of_one_timer_is_not_preferred_and_leaves_the_others_not_read() {
    let mut fixture = Fixture::new(None);
    fixture.add_timers(half_hour_from(9, 0), HEALTHY_MS).await;
    fixture.add_timers(half_hour_from(10, 0), STALLED_MS).await;
    let name = "kafka_network_requestmetrics_localtimems";
    let local = ["a", "b", "c"].map(|pod| {
        (
            format!(
                r#""__name__":"{name}","pod":"{pod}","request":"FetchFollower","quantile":"0.75""#
            ),
            2.0,
        )
    });
    fixture
        .add_result(
            name,
            Window { start: half_hour_from(8, 0).start, end: half_hour_from(12, 0).end },
            &local,
        )
        .await;
    let page = fixture.page("", "").await;
    assert_eq!((page.ask.of.as_str(), has_slow_stage(&page)), ("E-2", true));
    let subset = fixture.page("E-3", "").await.map.unwrap();
    assert_eq!(
        (subset.rows[0].cells[0].qualifier, subset.export.len()),
        (Some(kafka::Qualifier::NotRead), 0)
    );
}

#[tokio::test]
async fn a_window_that_is_not_answered_yet_is_waited_for() {
    let mut fixture = Fixture::new(None);
    fixture.add_timers(half_hour_from(13, 30), STALLED_MS).await;
    fixture.start_query("kafka_network_requestmetrics_localtimems", half_hour_from(16, 30));
    let page = fixture.page("E-1", "E-2").await;
    assert_eq!(
        (page.map, page.about.as_str()),
        (None, "Waiting for E-2. The map will appear here.")
    );
}

#[tokio::test]
async fn thread_dumps_of_the_broker_are_listed_with_their_question() {
    let mut fixture = Fixture::new(None);
    fixture.add_timers(half_hour_from(9, 0), HEALTHY_MS).await;
    fixture.add_timers(half_hour_from(10, 0), STALLED_MS).await;
    let dump = fixture.add_dump("broker-a-1.txt").await;
    fixture.add_dump("broker-b-1.txt").await;
    let page = fixture.page("E-2", "E-1").await;
    let checks = &page.map.as_ref().unwrap().separating.as_ref().unwrap().checks;
    let on_record: Vec<&[EvidenceId]> =
        checks.iter().map(|check| page.on_record(&check.ask)).collect();
    assert_eq!(on_record, [&[dump][..], &[], &[], &[]]);
}

#[tokio::test]
async fn the_worst_broker_is_looked_for_in_each_window_until_one_is_chosen() {
    let mut fixture = Fixture::new(None);
    for (hour, a, b) in
        [(9, HEALTHY_MS, HEALTHY_MS), (10, STALLED_MS, HEALTHY_MS), (11, HEALTHY_MS, STALLED_MS)]
    {
        fixture
            .add_broker_timers(half_hour_from(hour, 0), &[("broker-a", a), ("broker-b", b)])
            .await;
    }
    for (of, worst) in [("E-2", "broker-a"), ("E-3", "broker-b")] {
        let page = fixture.page(of, "E-1").await;
        assert_eq!((page.ask.broker.as_str(), page.map.unwrap().broker.as_str()), ("", worst));
        assert_eq!(page.brokers, ["broker-a", "broker-b"]);
    }
}

#[test]
fn a_date_histogram_is_a_series_for_each_key_and_each_measured_column() {
    use evidence::reading::{Cell, Column, ColumnRole, Table};
    use evidence::values::number::Number;
    let column = |name: &str, role| Column { name: name.to_owned(), role };
    let row = |secs, host: &str, p99| {
        let number = |value| Cell::Number(Number::count(value));
        vec![Cell::Time(DAY.plus_secs(secs)), Cell::Text(host.to_owned()), number(7), number(p99)]
    };
    let named = [
        ("minutes", ColumnRole::Key),
        ("hosts", ColumnRole::Key),
        ("count", ColumnRole::Count),
        ("p99", ColumnRole::Value),
    ];
    let table = Table {
        columns: named.map(|(name, role)| column(name, role)).to_vec(),
        rows: vec![row(0, "one", 20), row(0, "two", 21), row(60, "one", 240_000)],
        total: None,
    };
    let converted: Vec<(String, Vec<f64>)> = clients::table_to_series(&table)
        .iter()
        .map(|one| (one.name(), one.points.iter().map(|point| point.value.value()).collect()))
        .collect();
    assert_eq!(
        converted,
        [
            ("p99{hosts=\"one\"}".to_owned(), vec![20.0, 240_000.0]),
            ("p99{hosts=\"two\"}".to_owned(), vec![21.0])
        ]
    );
}

#[tokio::test]
async fn another_broker_that_stalled_later_is_named() {
    let mut fixture = Fixture::new(None);
    fixture.add_timers(half_hour_from(13, 30), STALLED_MS).await;
    let idle = |pod: &str, share| {
        (format!(r#""__name__":"kafka_network_processor_idle_percent","pod":"{pod}""#), share)
    };
    let idle = [idle("broker-a", 0.9), idle("broker-b", 0.0), idle("broker-c", 0.9)];
    fixture.add_result("kafka_network_processor_idle_percent", half_hour_from(17, 0), &idle).await;
    let about = fixture.page("", "").await.about;
    assert!(
        about.ends_with(
            "At other times: broker-b was blocked 10 Sep 17:00 or earlier to 17:30 or later."
        ),
        "{about}"
    );
}
