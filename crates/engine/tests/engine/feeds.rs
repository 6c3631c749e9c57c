//! Timeline imports: deduplication, updated end times and retracted entries.

use super::fixture::{START, parse};
use super::stub::{Stub, answer, json};
use axum::http::StatusCode;
use core_services::auth::Auth;
use core_services::requests::ids;
use engine::{Engine, Parts};
use evidence::time::{Micros, parse_timestamp};
use ledger::id::{AnyId, EvidenceId, LedgerId, TimelineEntryId};
use ledger::model::actor::{Actor, ActorKind, AuthMethod};
use ledger::model::command::{
    Command, EvidenceCommand, IncidentCommand, NewIncident, NewStream, RetractionCommand,
};
use ledger::model::event::{Material, TimelineEntryKind};
use service_types::error::ApiError;
use service_types::records::{RunForm, TimelineImportForm};
use services::caller::Caller;
use sources::Sources;
use sources::clock::Clock;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use store::blobs::FileBlobStore;
use store::{DataFolder, SqliteStore};
use tempfile::TempDir;

/// A solo incident with one stream and source, both named `logs`.
struct Incident {
    engine: Engine,
    ledger: LedgerId,
    ada: Actor,
    _folder: TempDir,
}

impl Incident {
    async fn open(url: &str) -> Self {
        Self::open_with_source(&format!(
            "kind = \"search\"\nurl = \"{url}\"\nindex = \"kafka-*\"\n"
        ))
        .await
    }

    /// `source` holds the source's settings as TOML.
    async fn open_with_source(source: &str) -> Self {
        let root = tempfile::tempdir().unwrap();
        let folder = DataFolder::create(root.path()).unwrap();
        let store = SqliteStore::open(&folder).await.unwrap();
        let clock = Clock::fixed(START);
        let config = parse(&format!("[[source]]\nname = \"logs\"\n{source}")).unwrap();
        let engine = Engine::new(Parts {
            auth: Auth::new(store.people()),
            store: Arc::new(store),
            bodies: Arc::new(FileBlobStore::new(folder.blobs())),
            sources: Sources::new(&config.sources, clock.clone()).unwrap(),
            clock,
            build: String::new(),
            public_url: String::new(),
            demo: false,
        });
        let ada = Actor {
            id: "ada".into(),
            nature: ActorKind::Person,
            via: AuthMethod::Account { admin: false },
        };
        let command = Command::Incident(IncidentCommand::Open(NewIncident {
            title: "Under test".to_owned(),
            severity: 2,
            onset: None,
            description: String::new(),
            labels: BTreeMap::new(),
            streams: vec![NewStream {
                name: "Logs".to_owned(),
                source: Some("logs".to_owned()),
                owner: Some(ada.id.clone()),
            }],
            solo: true,
            private: false,
        }));
        let slug = engine
            .writer
            .open_incident(&Caller::without_token(ada.clone()), &ids::command(), &command)
            .await
            .unwrap();
        let ledger = engine.incidents.ledger_at(&slug).await.unwrap();
        Self { engine, ledger, ada, _folder: root }
    }

    fn caller(&self) -> Caller {
        Caller::without_token(self.ada.clone())
    }

    async fn execute(&self, command: Command) -> Vec<AnyId> {
        self.engine
            .writer
            .execute(&self.caller(), &self.ledger, &ids::command(), &command)
            .await
            .unwrap()
            .made
            .ids
    }

    /// Searches for at most two deployments since noon and imports them.
    async fn import_deployments(&self) -> EvidenceId {
        self.query_and_import("lucene", "deployed", ["2026-09-10 12:00", "now", ""]).await
    }

    /// `window` holds the start, end and step.
    async fn query_and_import(&self, language: &str, text: &str, window: [&str; 3]) -> EvidenceId {
        let evidence = self.run_query(language, text, window, None).await;
        self.import_all(&self.ada, evidence, "").await;
        evidence
    }

    async fn run_query(
        &self,
        language: &str,
        text: &str,
        [from, to, step]: [&str; 3],
        rerun_of: Option<EvidenceId>,
    ) -> EvidenceId {
        let form = RunForm {
            stream: "logs".into(),
            language: language.to_owned(),
            text: text.to_owned(),
            from: from.to_owned(),
            to: to.to_owned(),
            step: step.to_owned(),
            time_field: String::new(),
            index: String::new(),
            size: "2".to_owned(),
            question: None,
            rerun_of,
            control_of: None,
            expects: None,
        };
        let state = self.engine.incidents.state(&self.ledger).await.unwrap();
        self.engine
            .queries
            .run(&self.caller(), (&self.ledger, &state), &ids::command(), form)
            .await
            .unwrap();
        self.engine.queries.wait_for_runs(Duration::from_secs(30)).await;
        *self
            .engine
            .incidents
            .state(&self.ledger)
            .await
            .unwrap()
            .evidence
            .last_key_value()
            .unwrap()
            .0
    }

    /// Returns the message shown to the user.
    async fn refresh_feed(&self, first: EvidenceId) -> Result<String, ApiError> {
        let state = self.engine.incidents.state(&self.ledger).await.unwrap();
        let outcome = self
            .engine
            .queries
            .feed_timeline(&self.caller(), (&self.ledger, &state), &ids::command(), first)
            .await?;
        Ok(outcome.hint.unwrap())
    }

    async fn add_file(&self, text: &str) -> EvidenceId {
        let mut writer = self.engine.bodies.begin(&self.ledger, "text/plain").await.unwrap();
        writer.write(text.as_bytes()).await.unwrap();
        let raw = Some(writer.finish(false).await.unwrap().0);
        let material = Material::File { name: "file".to_owned() };
        let command = Command::Evidence(EvidenceCommand::Add {
            stream: "logs".into(),
            title: "A file".to_owned(),
            material,
            raw,
            question: None,
        });
        match self.execute(command).await[..] {
            [AnyId::EvidenceId(id)] => id,
            ref other => panic!("{other:?}"),
        }
    }

    /// Returns the message shown to the user.
    async fn import_all(&self, actor: &Actor, evidence: EvidenceId, zone: &str) -> String {
        let form = TimelineImportForm {
            evidence,
            lines: String::new(),
            all: true,
            kind: TimelineEntryKind::Alert,
            zone: zone.to_owned(),
            channel: String::new(),
            stream: "logs".into(),
        };
        self.engine
            .files
            .import_entries(
                &Caller::without_token(actor.clone()),
                &self.ledger,
                &ids::command(),
                &form,
            )
            .await
            .unwrap()
            .hint
            .unwrap()
    }

    /// Each entry's text, start and end in minutes after 12:00, and whether it is ongoing.
    async fn list_entries(&self) -> Vec<(String, i64, Option<i64>, bool)> {
        let mins = |at: Micros| (at.secs() - START.secs()) / 60 + 60;
        let state = self.engine.incidents.state(&self.ledger).await.unwrap();
        let output = state.moments.values().map(|entry| {
            let occurred = entry.occurred;
            (entry.text.clone(), mins(occurred.at), occurred.until.map(mins), occurred.open)
        });
        output.collect()
    }
}

/// An Elasticsearch 8 stub that serves these lines, each at its minute after 12:00.
async fn search_engine(lines: Arc<Mutex<Vec<(i64, &'static str)>>>) -> Stub {
    Stub::start(move |request| {
        let lines = lines.lock().unwrap().clone();
        let Some((_, from)) = request.body.split_once("\"gte\":\"") else {
            return json(r#"{"version":{"number":"8.15.0"},"tagline":"You Know, for Search"}"#);
        };
        if lines.is_empty() {
            return answer(StatusCode::SERVICE_UNAVAILABLE, "text/plain", "no node is there");
        }
        let from = parse_timestamp(from.split('"').next().unwrap(), START).unwrap();
        let time = |mins: i64| START.plus_secs(60 * (mins - 60));
        let found: Vec<String> = lines
            .iter()
            .filter(|(mins, _)| time(*mins) >= from)
            .map(|(mins, text)| {
                let at = time(*mins).rfc3339();
                format!(r#"{{"_index":"kafka-1","_id":"{mins}","_source":{{"@timestamp":"{at}","message":"{text}"}}}}"#)
            })
            .collect();
        let shards = r#""_shards":{"total":1,"successful":1,"skipped":0,"failed":0}"#;
        let (total, hits) = (found.len(), found[..found.len().min(2)].join(","));
        json(format!(r#"{{"took":1,"timed_out":false,{shards},"hits":{{"total":{{"value":{total},"relation":"eq"}},"hits":[{hits}]}}}}"#))
    })
    .await
}

#[tokio::test]
async fn a_refresh_imports_new_entries_but_not_retracted_ones() {
    let lines =
        Arc::new(Mutex::new(vec![(10, "deployed A"), (20, "deployed B"), (30, "deployed C")]));
    let stub = search_engine(lines.clone()).await;
    let incident = Incident::open(&stub.url).await;
    let first = incident.import_deployments().await;
    let retract = Command::Retraction(RetractionCommand::Retract {
        claim: TimelineEntryId(2).into(),
        reasons: vec![first.into()],
        why: "A test.".to_owned(),
        believed: String::new(),
    });
    incident.execute(retract).await;
    assert_eq!(
        incident.refresh_feed(first).await.unwrap(),
        "Added 1 entry, 10 Sep 12:30 UTC. Already there: 1."
    );
    lines.lock().unwrap().push((40, "deployed D"));
    assert_eq!(
        incident.refresh_feed(first).await.unwrap(),
        "Added 1 entry, 10 Sep 12:40 UTC. Already there: 1."
    );
    let texts: Vec<String> =
        incident.list_entries().await.into_iter().map(|(text, ..)| text).collect();
    assert_eq!(texts, ["deployed A", "deployed B", "deployed C", "deployed D"]);
    lines.lock().unwrap().clear();
    let failed = incident.refresh_feed(first).await.unwrap_err();
    assert!(failed.to_string().contains("the query failed"), "{failed}");
}

#[tokio::test]
async fn a_result_filled_by_one_timestamp_warns_and_the_feed_advances() {
    let lines = Arc::new(Mutex::new(vec![
        (10, "deployed A"),
        (20, "deployed B"),
        (20, "deployed C"),
        (20, "deployed D"),
    ]));
    let stub = search_engine(lines.clone()).await;
    let incident = Incident::open(&stub.url).await;
    let first = incident.import_deployments().await;
    let output = incident.refresh_feed(first).await.unwrap();
    assert!(
        output.contains("E-2 reached its size limit with lines from 10 Sep 2026 12:20:00 UTC"),
        "{output}"
    );
    lines.lock().unwrap().push((40, "deployed E"));
    assert_eq!(incident.refresh_feed(first).await.unwrap(), "Added 1 entry, 10 Sep 12:40 UTC.");
}

/// Prometheus with one alert that fires over these minutes after 12:00.
async fn prometheus(fires: RangeInclusive<i64>) -> Stub {
    prometheus_with(Arc::new(Mutex::new(fires))).await
}

async fn prometheus_with(fires: Arc<Mutex<RangeInclusive<i64>>>) -> Stub {
    Stub::start(move |request| {
        let fires = fires.lock().unwrap().clone();
        let parameter = |key: &str| {
            let found =
                url::form_urlencoded::parse(request.body.as_bytes()).find(|(name, _)| name == key);
            found.and_then(|(_, value)| value.parse::<i64>().ok())
        };
        let (Some(start), Some(end)) = (parameter("start"), parameter("end")) else {
            return json(r#"{"status":"success","data":{"version":"3.5.0"}}"#);
        };
        let times =
            (start..=end).step_by(60).filter(|at| fires.contains(&((at - START.secs()) / 60 + 60)));
        let values = times.map(|at| format!(r#"[{at},"1"]"#)).collect::<Vec<_>>().join(",");
        let alert = r#"{"__name__":"ALERTS","alertname":"QueueFull","alertstate":"firing"}"#;
        let result = if values.is_empty() {
            "[]".to_owned()
        } else {
            format!(r#"[{{"metric":{alert},"values":[{values}]}}]"#)
        };
        json(format!(
            r#"{{"status":"success","data":{{"resultType":"matrix","result":{result}}}}}"#
        ))
    })
    .await
}

#[tokio::test]
async fn a_long_refresh_is_split_and_extends_the_existing_entry() {
    let stub = prometheus(42..=55).await;
    let incident = Incident::open_with_source(&format!(
        "kind = \"prometheus\"\nurl = \"{}\"\npolicy = {{ max_points = 10 }}\n",
        stub.url
    ))
    .await;
    let first = incident
        .query_and_import("promql", "ALERTS", ["2026-09-10 12:40", "2026-09-10 12:48", "60"])
        .await;
    assert_eq!(
        incident.refresh_feed(first).await.unwrap(),
        "Nothing new. Already there: 1. Updated: 1."
    );
    let times: Vec<_> = incident
        .list_entries()
        .await
        .into_iter()
        .map(|(_, from, until, open)| (from, until, open))
        .collect();
    assert_eq!(times, [(42, Some(55), false)]);
}

#[tokio::test]
async fn an_alert_that_ended_long_ago_is_nothing_new() {
    let stub = prometheus(42..=44).await;
    let incident =
        Incident::open_with_source(&format!("kind = \"prometheus\"\nurl = \"{}\"\n", stub.url))
            .await;
    let first = incident
        .query_and_import("promql", "ALERTS", ["2026-09-10 12:40", "2026-09-10 12:52", "60"])
        .await;
    assert_eq!(incident.refresh_feed(first).await.unwrap(), "Nothing new.");
}

#[tokio::test]
async fn a_manual_rerun_of_a_later_window_leaves_no_gap() {
    let fires = Arc::new(Mutex::new(5..=6));
    let stub = prometheus_with(fires.clone()).await;
    let incident =
        Incident::open_with_source(&format!("kind = \"prometheus\"\nurl = \"{}\"\n", stub.url))
            .await;
    let first = incident
        .query_and_import("promql", "ALERTS", ["2026-09-10 12:00", "2026-09-10 12:10", "60"])
        .await;
    *fires.lock().unwrap() = 20..=22;
    incident
        .run_query("promql", "ALERTS", ["2026-09-10 12:30", "2026-09-10 12:40", "60"], Some(first))
        .await;
    assert_eq!(incident.refresh_feed(first).await.unwrap(), "Added 1 entry, 10 Sep 12:20 UTC.");
    let times: Vec<_> = incident
        .list_entries()
        .await
        .into_iter()
        .map(|(_, from, until, _)| (from, until))
        .collect();
    assert_eq!(times, [(5, Some(6)), (20, Some(22))]);
}

/// It fires at 12:10 and ends, and fires again at 12:45.
#[tokio::test]
async fn an_alert_that_fires_again_is_another_entry() {
    let fires = Arc::new(Mutex::new(10..=60));
    let stub = prometheus_with(fires.clone()).await;
    let incident =
        Incident::open_with_source(&format!("kind = \"prometheus\"\nurl = \"{}\"\n", stub.url))
            .await;
    incident.query_and_import("promql", "ALERTS", ["2026-09-10 12:00", "now", "60"]).await;
    *fires.lock().unwrap() = 10..=20;
    incident
        .query_and_import("promql", "ALERTS", ["2026-09-10 12:00", "2026-09-10 12:30", "60"])
        .await;
    *fires.lock().unwrap() = 45..=50;
    incident
        .query_and_import("promql", "ALERTS", ["2026-09-10 12:45", "2026-09-10 12:55", "60"])
        .await;
    let times: Vec<_> = incident
        .list_entries()
        .await
        .into_iter()
        .map(|(_, from, until, _)| (from, until))
        .collect();
    assert_eq!(times, [(10, Some(20)), (45, Some(50))]);
}

/// An Alertmanager payload with one alert per broker.
fn webhook(status: &str, ends: &str, brokers: &[&str]) -> String {
    let alert = |broker: &&str| {
        format!(
            r#"{{"status":"{status}","labels":{{"alertname":"QueueFull","broker":"{broker}"}},"annotations":{{"summary":"Requests wait"}},
            "startsAt":"2026-09-10T12:10:00Z","endsAt":"{ends}","fingerprint":"00000000000000a{broker}"}}"#
        )
    };
    format!(
        r#"{{"version":"4","status":"{status}","alerts":[{}]}}"#,
        brokers.iter().map(alert).collect::<Vec<_>>().join(",")
    )
}

#[tokio::test]
async fn an_alert_has_one_entry_per_broker_and_ends_when_resolved() {
    let incident = Incident::open("http://127.0.0.1:9").await;
    // Alertmanager authenticates with an upload token.
    let token = Actor { via: AuthMethod::Upload { stream: "logs".into() }, ..incident.ada.clone() };
    let never = "0001-01-01T00:00:00Z";
    for post in [
        webhook("firing", never, &["1"]),
        webhook("firing", never, &["1", "2"]),
        webhook("resolved", "2026-09-10T12:50:00Z", &["1"]),
    ] {
        let evidence = incident.add_file(&post).await;
        incident.import_all(&token, evidence, "").await;
    }
    let alert = |broker: u8| format!("Alert QueueFull: Requests wait (broker {broker})");
    assert_eq!(
        incident.list_entries().await,
        [(alert(1), 10, Some(50), false), (alert(2), 10, None, true)]
    );
}

#[tokio::test]
async fn the_given_zone_applies_only_to_times_without_one() {
    let incident = Incident::open("http://127.0.0.1:9").await;
    let log = "2026-09-10 14:10:00,000 WARN blocked\n[2026-09-10T14:20:00.000+0200] Pause";
    let evidence = incident.add_file(log).await;
    let output = incident.import_all(&incident.ada, evidence, "+02:00").await;
    assert_eq!(
        output,
        "Added 2 entries, 10 Sep 12:10 to 12:20 UTC; times without a zone were read as +02:00."
    );
}

#[tokio::test]
async fn an_edited_message_updates_its_entry() {
    let incident = Incident::open("http://127.0.0.1:9").await;
    let export = |text: &str, edited: &str| {
        // Written at 12:10.
        let message = format!(
            r#"{{"type":"message","user":"U1","text":"{text}","ts":"1789042200.000100"{edited}}}"#
        );
        format!(
            r#"[{message},{{"type":"message","user":"U2","text":"lunch?","ts":"1789042200.000100"}}]"#
        )
    };
    let edited = export("Broker B blocks", r#","edited":{"ts":"1789042800.000000"}"#);
    let mut output = Vec::new();
    for text in [export("Broker A blocks", ""), edited.clone(), edited] {
        let evidence = incident.add_file(&text).await;
        output.push(incident.import_all(&incident.ada, evidence, "").await);
    }
    let expected = [
        "Added 2 entries, 10 Sep 12:10 UTC.",
        "Nothing new. Already there: 2. Edited since: 1.",
        "Nothing new. Already there: 2.",
    ];
    assert_eq!(output, expected);
    let texts: Vec<String> =
        incident.list_entries().await.into_iter().map(|(text, ..)| text).collect();
    assert_eq!(texts, ["Broker B blocks", "lunch?"]);
}

#[tokio::test]
async fn a_single_line_is_imported_at_its_own_timestamp() {
    let incident = Incident::open("http://127.0.0.1:9").await;
    let evidence = incident.add_file("2026-09-10T12:18:00Z orders 1.4 deployed").await;
    incident.import_all(&incident.ada, evidence, "").await;
    assert_eq!(
        incident.list_entries().await,
        [("orders 1.4 deployed".to_owned(), 18, None, false)]
    );
}
