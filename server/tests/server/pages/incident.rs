//! A small incident fixture with every kind of evidence.

use engine::Engine;
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Data, Headline, Outcome, Point, Reading, Reason, Remark, Series};
use evidence::time::{Micros, Window};
use evidence::values::number::Number;
use ledger::id::{
    ActorId, EvidenceId, FindingId, LedgerId, ParagraphId, QuestionId, RetractionId, Slug,
    StreamKey, TimelineEntryId,
};
use ledger::model::event::{
    BlobRef, CitationKind, Cite, Event, EvidenceEvent, FindingEvent, IncidentEvent, Material,
    NoteEvent, QueryEnd, QuestionEvent, RetractionEvent, Role, TeamEvent, TimelineEntryKind,
    TimelineEvent,
};
use ledger_format::{Envelope, GENESIS, Record, seal};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use store::LedgerKind;

pub const SLUG: &str = "lock-convoy";
const LEDGER: &str = "e7b58f49-6036-8038-9d53-8d9d4493c58d";
const COMMAND: &str = "fixed-incident";
const JSON: &str = "application/json";
/// 10 Sep 2026 17:00:00 UTC.
pub const NOW: Micros = Micros(1_789_059_600_000_000);
/// 10 Sep 2026 13:00:00 to 16:00:00 UTC.
const WINDOW: Window =
    Window { start: Micros(1_789_045_200_000_000), end: Micros(1_789_056_000_000_000) };
/// The query of E-1.
const IDLE: &str =
    r#"min by (pod, listener) (kafka_network_processor_idle_percent{pod="broker-a"})"#;

/// Has four streams: `metrics` (Prometheus, owned by `ana`), `logs` (search, unowned), `room` (no
/// source) and `clients` (search, owned by `dan`).
pub async fn store(engine: &Engine) {
    let ledger = LedgerId(LEDGER.into());
    engine
        .store
        .create_ledger(&ledger, LedgerKind::Incident, &Slug(SLUG.into()), NOW)
        .await
        .unwrap();
    let series = json!({
        "metric": { "pod": "broker-a" },
        "values": [[1_789_045_200, "0.68"], [1_789_045_260, "0.75"]],
    });
    let metrics =
        json!({ "status": "success", "data": { "resultType": "matrix", "result": [series] } });
    let line = json!({
        "_index": "kafka-2026.09.10",
        "_id": "a1",
        "_source": { "@timestamp": "2026-09-10T13:00:00Z", "message": "Timeout of 240000 ms" },
    });
    let lines = json!({
        "took": 9,
        "timed_out": false,
        "_shards": { "total": 1, "successful": 1, "failed": 0 },
        "hits": { "total": { "value": 10_000, "relation": "gte" }, "hits": [line] },
    });
    let mut builder = IncidentBuilder::default();
    builder.open();
    builder.add_evidence(store_response(engine, &metrics).await);
    builder.add_search(&lines, store_response(engine, &lines).await);
    builder.add_claims();
    engine.store.append(&ledger, 0, &COMMAND.into(), &builder.records).await.unwrap();
}

async fn store_response(engine: &Engine, response: &Value) -> BlobRef {
    let mut writer = engine.bodies.begin(&LedgerId(LEDGER.into()), JSON).await.unwrap();
    writer.write(response.to_string().as_bytes()).await.unwrap();
    writer.finish(false).await.unwrap().0
}

#[derive(Default)]
struct IncidentBuilder {
    records: Vec<Record>,
}

impl IncidentBuilder {
    fn append(&mut self, actor: &str, event: Event) {
        let seq = u64::try_from(self.records.len()).unwrap() + 1;
        let at = WINDOW.end.plus_secs(i64::try_from(seq).unwrap());
        let envelope = Envelope {
            prev_hash: self.records.last().map_or(GENESIS, |last| last.hash),
            ledger: LedgerId(LEDGER.into()),
            seq,
            at,
            wall: at,
            actor: ActorId(actor.into()),
            command: COMMAND.into(),
        };
        self.records.push(seal(envelope, &event, [0; 32]).unwrap());
    }

    fn open(&mut self) {
        let opened = Event::Incident(IncidentEvent::Opened {
            title: "Publisher batches fail at their time budget".into(),
            severity: 1,
            onset: Some(WINDOW.start),
            description: String::new(),
            labels: BTreeMap::new(),
            solo: false,
        });
        self.append("cora", opened);
        self.append(
            "cora",
            Event::Team(TeamEvent::MemberJoined {
                member: ActorId("cora".into()),
                role: Role::Coordinator,
                by_link: false,
            }),
        );
        for (key, source, owner) in [
            ("metrics", Some("prometheus-main"), Some("ana")),
            ("logs", Some("search-main"), None),
            ("room", None, None),
            ("clients", Some("search-main"), Some("dan")),
        ] {
            let stream = Event::Team(TeamEvent::StreamOpened {
                stream: key.into(),
                name: key.into(),
                source: source.map(str::to_owned),
                owner: owner.map(|owner| ActorId(owner.into())),
            });
            self.append("cora", stream);
        }
        self.append(
            "cora",
            Event::Note(NoteEvent::PassStarted { pass: 1, title: "Where does the time go".into() }),
        );
        let asked = Event::Question(QuestionEvent::Asked {
            question: QuestionId(1),
            stream: "metrics".into(),
            text: "Which listener is starved?".into(),
            window: Some(WINDOW),
            component: Some("broker-a".into()),
            metric: None,
            pass: 1,
        });
        self.append("cora", asked);
    }

    fn add_query(&mut self, number: u32, text: &str) {
        let asked = Event::Evidence(EvidenceEvent::QueryAsked {
            evidence: EvidenceId(number),
            stream: "metrics".into(),
            source: "prometheus-main".into(),
            query: Query { ask: QuerySpec::promql_range(text, 60), window: WINDOW },
            policy: "timeout 20 s".into(),
            question: None,
            rerun_of: None,
            control_of: None,
        });
        self.append("ana", asked);
    }

    fn add_result(&mut self, number: u32, reading: &Reading) {
        self.append("ana", build_answer(number, reading, None));
    }

    /// Adds E-1 value, E-2 zero, E-3 no data, E-4 failed, E-5 partial, E-6 cancelled, E-7 pending
    /// and E-8 paste.
    fn add_evidence(&mut self, first_response: BlobRef) {
        self.add_query(1, IDLE);
        let mut value = matrix(&["0.68", "0.75"]);
        value.remarks.push(Remark::warning("metric might not be a counter"));
        self.append("ana", build_answer(1, &value, Some(first_response)));
        self.add_query(2, "queue_size");
        self.add_result(2, &matrix(&["0", "0"]));
        self.add_query(3, "no_such_metric");
        self.add_result(
            3,
            &Reading::succeeded(
                Outcome::NoData,
                Headline::new("no series matched", ""),
                Data::Nothing,
            ),
        );
        self.add_query(4, "down");
        self.add_result(
            4,
            &Reading::failed(
                "refused",
                "nobody answers",
                "connection refused",
                "Check the source.",
            ),
        );
        self.add_query(5, "partial");
        let mut partial = matrix(&["1284", "1284"]);
        partial.missing.push("2 of 5 shards did not answer".into());
        self.add_result(5, &partial);
        self.add_query(6, "stopped");
        self.append(
            "ana",
            Event::Evidence(EvidenceEvent::QueryEnded {
                evidence: EvidenceId(6),
                how: QueryEnd::Cancelled,
                why: String::new(),
            }),
        );
        self.add_query(7, "slow");
        let paste = Event::Evidence(EvidenceEvent::Added {
            evidence: EvidenceId(8),
            stream: "room".into(),
            title: "Three thread dumps".into(),
            material: Material::Paste,
            raw: None,
            question: None,
        });
        self.append("ana", paste);
        let not_sent = Event::Evidence(EvidenceEvent::QueryNotSent {
            stream: "metrics".into(),
            source: "prometheus-main".into(),
            query: Query { ask: QuerySpec::promql_range("sum(", 60), window: WINDOW },
            reason: Reason {
                code: "syntax".into(),
                what: "the query does not end".into(),
                detail: "at 1:5".into(),
                todo: "Close the bracket.".into(),
            },
            question: None,
        });
        self.append("ana", not_sent);
    }

    /// Adds E-9, which shows one of many lines.
    fn add_search(&mut self, response: &Value, stored: BlobRef) {
        let query =
            Query { ask: QuerySpec::lucene("kafka-*", "Timeout", "@timestamp", 1), window: WINDOW };
        let body = response.to_string();
        let reading = sources::parse_response(&query, 200, JSON, body.as_bytes(), usize::MAX);
        let asked = Event::Evidence(EvidenceEvent::QueryAsked {
            evidence: EvidenceId(9),
            stream: "clients".into(),
            source: "search-main".into(),
            query,
            policy: "timeout 20 s".into(),
            question: None,
            rerun_of: None,
            control_of: None,
        });
        self.append("dan", asked);
        self.append("dan", build_answer(9, &reading, Some(stored)));
    }

    /// Adds F-1 (active), F-2 (retracted by R-1), N-1 (cites F-2) and M-1.
    fn add_claims(&mut self) {
        for (number, text, evidence) in
            [(1, "Exactly one listener is starved.", 1), (2, "The request queue is fine.", 2)]
        {
            let finding = Event::Finding(FindingEvent::Recorded {
                finding: FindingId(number),
                stream: "metrics".into(),
                text: text.into(),
                cites: vec![Cite {
                    id: EvidenceId(evidence).into(),
                    line: None,
                    how: CitationKind::RestsOn,
                }],
                severity: None,
                pass: 1,
            });
            self.append("ana", finding);
        }
        let retracted = Event::Retraction(RetractionEvent::Retracted {
            retraction: RetractionId(1),
            claim: FindingId(2).into(),
            killed_by: vec![EvidenceId(1)],
            why: "The metric always reads zero here.".into(),
            believed: String::new(),
        });
        self.append("ana", retracted);
        let paragraph = Event::Note(NoteEvent::ParagraphWritten {
            paragraph: ParagraphId(1),
            pass: 1,
            text: "The queue is no cause F-2.".into(),
            cites: vec![Cite { id: FindingId(2).into(), line: None, how: CitationKind::RestsOn }],
        });
        self.append("cora", paragraph);
        let entry = Event::Timeline(TimelineEvent::Added {
            moment: TimelineEntryId(1),
            occurred: ledger::model::event::Occurred::point(
                WINDOW.start,
                ledger::model::event::Precision::Minute,
            ),
            text: "Broker A blocks completely".into(),
            cites: Vec::new(),
            stream: Some(StreamKey("metrics".into())),
            kind: TimelineEntryKind::Moment,
            told: ledger::model::event::Provenance::default(),
        });
        self.append("ana", entry);
    }
}

fn build_answer(number: u32, reading: &Reading, raw: Option<BlobRef>) -> Event {
    Event::Evidence(EvidenceEvent::QueryAnswered {
        evidence: EvidenceId(number),
        summary: Box::new(reading.summary()),
        raw,
        executed_at: WINDOW.end,
        took_us: 388_000,
        status: Some(200),
        source_build: Some("Prometheus 3.16.0".into()),
        replayed: None,
    })
}

/// Builds one series with a point per minute.
fn matrix(values: &[&str]) -> Reading {
    let point = |(index, text): (usize, &&str)| Point {
        at: WINDOW.start.plus_secs(60 * i64::try_from(index).unwrap()),
        value: Number::parse(text).unwrap(),
    };
    let series = vec![Series::new(
        vec![("pod".into(), "broker-a".into())],
        values.iter().enumerate().map(point).collect(),
        0,
    )];
    let outcome =
        Outcome::of_numbers(series.iter().flat_map(|one| &one.points).map(|point| &point.value));
    Reading::succeeded(outcome, Headline::of_series(&series), Data::Series { series })
}
