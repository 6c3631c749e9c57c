//! Tests of the command line that run the built binary.

use crate::support::{START, empty_ledger};
use axum::Router;
use axum::extract::{OriginalUri, State};
use axum::http::{HeaderMap, Method, StatusCode};
use axum::routing::{any, get};
use core_services::auth::{Auth, SignIn};
use evidence::time::Micros;
use ledger::id::{ActorId, CommandId, EvidenceId, LedgerId, StreamKey};
use ledger::model::event::{Event, EvidenceEvent, IncidentEvent, Material};
use ledger_format::{Envelope, GENESIS, seal};
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions, Executor};
use std::collections::BTreeMap;
use std::fs;
use std::io::Write;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Arc, Mutex};
use store::blobs::{BlobStore, FileBlobStore};
use store::{DataFolder, Ledgers, SqliteStore};
use tempfile::TempDir;
use tokio::net::TcpListener;

struct RunResult {
    code: i32,
    out: String,
    err: String,
}

/// Runs the binary to completion with only the given environment variables.
fn inquest(arguments: &[&str], variables: &[(&str, &str)], input: &[u8]) -> RunResult {
    let mut program = Command::new(env!("CARGO_BIN_EXE_inquest"))
        .args(arguments)
        .env_clear()
        .envs(variables.iter().copied())
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    // A program that needs no input may have ended before it is written.
    let _ = program.stdin.take().unwrap().write_all(input);
    let output = program.wait_with_output().unwrap();
    let text = |bytes| String::from_utf8(bytes).unwrap();
    RunResult {
        code: output.status.code().unwrap(),
        out: text(output.stdout),
        err: text(output.stderr),
    }
}

impl RunResult {
    /// Asserts exit code 1 and an error with the subject, a cause and a next step.
    fn check_failure(&self, subject: &str) {
        assert_eq!(self.code, 1, "{}{}", self.out, self.err);
        for part in [subject, "\n  because: ", "\n  next:    "] {
            assert!(self.err.contains(part), "{part:?} is not in {}", self.err);
        }
    }
}

mod help {
    use super::*;

    #[test]
    fn every_command_has_an_example_and_its_exit_codes() {
        let commands: [&[&str]; 14] = [
            &["serve"],
            &["demo"],
            &["read"],
            &["add"],
            &["agents", "run"],
            &["agents", "revoke"],
            &["user", "add"],
            &["source", "check"],
            &["export"],
            &["import"],
            &["verify"],
            &["backup"],
            &["restore"],
            &["migrate"],
        ];
        for command in commands {
            let result = inquest(&[command, &["--help"]].concat(), &[], b"");
            assert_eq!(result.code, 0, "{command:?}");
            let example = format!("inquest {} ", command.join(" "));
            assert!(
                result.out.contains(&example) && result.out.contains("Exit codes: 0"),
                "{}",
                result.out
            );
        }
    }

    #[test]
    fn invalid_arguments_exit_with_64() {
        assert_eq!(inquest(&["raed"], &[], b"").code, 64);
    }

    #[test]
    fn prints_the_version() {
        assert_eq!(
            inquest(&["--version"], &[], b"").out,
            format!("inquest {}\n", env!("CARGO_PKG_VERSION"))
        );
    }
}

mod read {
    use super::*;
    use serde_json::Value;

    const THREE: &[u8] =
        br#"{"status":"success","data":{"resultType":"vector","result":[{"metric":{"pod":"broker-3"},"value":[1789041300,"3"]}]}}"#;

    fn json(result: &RunResult) -> Value {
        serde_json::from_str(&result.out).unwrap()
    }

    #[test]
    fn standard_input_is_read_and_printed_as_json() {
        let result = inquest(&["read", "prometheus"], &[], THREE);
        assert_eq!(
            (result.code, &json(&result)["outcome"], &json(&result)["headline"]["text"]),
            (0, &Value::from("value"), &Value::from("3"))
        );
    }

    #[test]
    fn a_file_is_read() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("answer.json");
        fs::write(&file, THREE).unwrap();
        assert_eq!(inquest(&["read", "prometheus", &file.to_string_lossy()], &[], b"").code, 0);
    }

    #[test]
    fn each_line_of_a_log_gets_the_id_of_a_listed_pattern() {
        let log = "\u{feff}took 1 ms\r\n\r\nqueue full\r\n  detail\r\ntook 2 ms";
        let log: Vec<u8> = log.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let report = json(&inquest(&["read", "log"], &[], &log));
        let [took, full] = [0, 1].map(|index| &report["patterns"][index]);
        assert_eq!((&took["template"], &took["count"]), (&"took <*>".into(), &2.into()));
        let ids = inquest(&["read", "log", "--pattern-ids"], &[], &log);
        let expected = [took, took, full, full, took].map(|it| it["id"].as_str().unwrap());
        assert_eq!((ids.code, ids.out.lines().collect::<Vec<_>>()), (0, expected.to_vec()));
    }

    #[test]
    fn a_zero_is_not_proven() {
        let zero = br#"{"took":1,"timed_out":false,"_shards":{"total":1,"successful":1,"skipped":0,"failed":0},"hits":{"total":{"value":0,"relation":"eq"},"hits":[]}}"#;
        let result = inquest(&["read", "search"], &[], zero);
        assert_eq!(
            (result.code, &json(&result)["outcome"], &json(&result)["proven"]),
            (0, &Value::from("zero"), &Value::from(false))
        );
    }

    #[test]
    fn a_source_error_is_parsed() {
        let error = br#"{"status":"error","errorType":"bad_data","error":"invalid parameter \"query\": 1:5: parse error: unexpected end of input"}"#;
        let ran = inquest(&["read", "prometheus", "--status", "400"], &[], error);
        assert_eq!((ran.code, &json(&ran)["outcome"]), (0, &Value::from("could_not_ask")));
    }

    #[test]
    fn an_invalid_response_exits_with_2_and_a_reason() {
        let ran = inquest(
            &["read", "prometheus"],
            &[],
            b"<html><body><form action=/login></form></body></html>",
        );
        assert_eq!((ran.code, &json(&ran)["outcome"]), (2, &Value::from("could_not_ask")));
        assert!(json(&ran)["reason"]["todo"].is_string());
    }

    #[test]
    fn empty_input_exits_with_2() {
        assert_eq!(inquest(&["read", "search"], &[], b"").code, 2);
    }

    #[test]
    fn a_missing_file_fails() {
        inquest(&["read", "search", "nowhere.json"], &[], b"").check_failure("nowhere.json");
    }

    #[test]
    fn an_unknown_kind_lists_the_valid_kinds() {
        let ran = inquest(&["read", "graphite"], &[], b"");
        assert!(ran.code == 64 && ran.err.contains("prometheus, search"), "{}", ran.err);
    }
}

/// A temporary data folder shared by the test and the binary.
struct Fixture {
    folder: TempDir,
    data: PathBuf,
}

impl Fixture {
    fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let data = folder.path().join("data");
        Self { folder, data }
    }

    fn data(&self) -> String {
        self.data.to_string_lossy().into_owned()
    }

    fn path(&self, name: &str) -> String {
        self.folder.path().join(name).to_string_lossy().into_owned()
    }

    async fn open(&self) -> SqliteStore {
        SqliteStore::open(&DataFolder::create(&self.data).unwrap()).await.unwrap()
    }

    /// A folder with one incident of two events, of which the second names a body.
    async fn with_incident() -> Self {
        let fixture = Self::new();
        let store = fixture.open().await;
        let ledger = empty_ledger(&store, "lock-convoy").await;
        let mut writer = FileBlobStore::new(fixture.data.join("bodies"))
            .begin(&ledger, "text/plain")
            .await
            .unwrap();
        writer.write(b"\"data-plane-kafka-request-handler-3\" BLOCKED").await.unwrap();
        let (raw, _) = writer.finish(false).await.unwrap();
        let opened = Event::Incident(IncidentEvent::Opened {
            title: "Producers time out".to_owned(),
            severity: 1,
            onset: None,
            description: String::new(),
            labels: BTreeMap::new(),
            solo: false,
        });
        let added = Event::Evidence(EvidenceEvent::Added {
            evidence: EvidenceId(1),
            stream: StreamKey::from("dumps"),
            title: "a dump".to_owned(),
            material: Material::Paste,
            raw: Some(raw),
            question: None,
        });
        let command = CommandId::from("first");
        let first = seal(envelope(&ledger, GENESIS, 1, &command), &opened, [1; 32]).unwrap();
        let second = seal(envelope(&ledger, first.hash, 2, &command), &added, [2; 32]).unwrap();
        store.append(&ledger, 0, &command, &[first, second]).await.unwrap();
        store.close().await;
        fixture
    }

    fn blob_file(&self) -> PathBuf {
        let ledger =
            fs::read_dir(self.data.join("bodies")).unwrap().next().unwrap().unwrap().path();
        fs::read_dir(ledger)
            .unwrap()
            .map(|file| file.unwrap().path())
            .find(|file| file.extension().unwrap() == "zst")
            .unwrap()
    }
}

fn envelope(ledger: &LedgerId, prev_hash: [u8; 32], seq: u64, command: &CommandId) -> Envelope {
    let (ledger, command, actor) = (ledger.clone(), command.clone(), ActorId::from("ada"));
    Envelope { prev_hash, ledger, seq, at: START, wall: Micros(START.0), actor, command }
}

mod user {
    use super::*;

    async fn signs_in(fixture: &Fixture, name: &str, password: &str) -> bool {
        matches!(
            Auth::new(fixture.open().await.people()).sign_in(name, password, START).await.unwrap(),
            SignIn::Yes { .. }
        )
    }

    #[tokio::test]
    async fn reads_the_password_from_standard_input() {
        let fixture = Fixture::new();
        let result = inquest(
            &["user", "add", "Ada", "--admin", "--data", &fixture.data()],
            &[],
            b"correct horse battery\n",
        );
        assert_eq!(
            (result.code, result.out.as_str()),
            (0, "Ada can sign in now\n"),
            "{}",
            result.err
        );
        assert!(signs_in(&fixture, "Ada", "correct horse battery").await);
    }

    #[tokio::test]
    async fn reads_the_password_from_a_file() {
        let fixture = Fixture::new();
        fs::write(fixture.path("password"), "correct horse battery").unwrap();
        let result = inquest(
            &[
                "user",
                "add",
                "Ada",
                "--data",
                &fixture.data(),
                "--password-file",
                &fixture.path("password"),
            ],
            &[],
            b"",
        );
        assert_eq!(result.code, 0, "{}", result.err);
        assert!(signs_in(&fixture, "Ada", "correct horse battery").await);
    }

    #[test]
    fn rejects_a_password_argument() {
        let fixture = Fixture::new();
        assert_eq!(
            inquest(
                &[
                    "user",
                    "add",
                    "Ada",
                    "--data",
                    &fixture.data(),
                    "--password",
                    "correct horse battery"
                ],
                &[],
                b""
            )
            .code,
            64
        );
    }

    #[test]
    fn a_short_password_is_a_failure() {
        let fixture = Fixture::new();
        inquest(&["user", "add", "Ada", "--data", &fixture.data()], &[], b"short\n")
            .check_failure("Ada");
    }

    #[test]
    fn a_taken_name_is_a_failure() {
        let fixture = Fixture::new();
        let arguments = ["user", "add", "Ada", "--data", &fixture.data()];
        inquest(&arguments, &[], b"correct horse battery\n");
        inquest(&arguments, &[], b"correct horse battery\n").check_failure("Ada");
    }
}

mod verify {
    use super::*;

    async fn verify(fixture: &Fixture) -> RunResult {
        inquest(&["verify", "lock-convoy", "--data", &fixture.data()], &[], b"")
    }

    #[tokio::test]
    async fn an_intact_incident_prints_its_head() {
        let fixture = Fixture::with_incident().await;
        let result = verify(&fixture).await;
        assert_eq!(result.code, 0, "{}{}", result.out, result.err);
        let store = fixture.open().await;
        let ledger = store.list_ledgers().await.unwrap().remove(0).ledger;
        let hash = hex::encode(store.head(&ledger).await.unwrap().hash);
        assert_eq!(
            result.out,
            format!(
                "lock-convoy: 2 events (0 redacted, 0 partly redacted), 1 blob (0 redacted)\nhead: event 2, hash {hash}\nwhole\n"
            )
        );
    }

    #[tokio::test]
    async fn a_damaged_blob_exits_with_2() {
        let fixture = Fixture::with_incident().await;
        fs::write(fixture.blob_file(), b"something else").unwrap();
        let result = verify(&fixture).await;
        assert!(
            result.code == 2 && result.out.contains("not whole: event 2: blob "),
            "{}",
            result.out
        );
    }

    #[tokio::test]
    async fn a_missing_blob_exits_with_2() {
        let fixture = Fixture::with_incident().await;
        fs::remove_file(fixture.blob_file()).unwrap();
        let result = verify(&fixture).await;
        assert!(
            result.code == 2 && result.out.contains("not whole: event 2: blob "),
            "{}",
            result.out
        );
    }

    #[tokio::test]
    async fn an_erased_event_exits_with_2() {
        let fixture = Fixture::with_incident().await;
        let mut connection = SqliteConnectOptions::new()
            .filename(fixture.data.join("inquest.db"))
            .connect()
            .await
            .unwrap();
        connection
            .execute("update events set body = null, nonce = null where seq = 2")
            .await
            .unwrap();
        let result = verify(&fixture).await;
        assert!(
            result.code == 2 && result.out.contains("event 2: its content was changed or erased"),
            "{}",
            result.out
        );
    }

    #[tokio::test]
    async fn an_edited_event_exits_with_2() {
        let fixture = Fixture::with_incident().await;
        let mut connection = SqliteConnectOptions::new()
            .filename(fixture.data.join("inquest.db"))
            .connect()
            .await
            .unwrap();
        connection.execute("drop trigger events_are_not_edited; update events set actor_id = 'grace' where seq = 1").await.unwrap();
        let result = verify(&fixture).await;
        assert!(
            result.code == 2 && result.out.contains("not whole: the chain breaks at event 1"),
            "{}",
            result.out
        );
    }

    #[tokio::test]
    async fn an_unknown_slug_lists_the_available_incidents() {
        let fixture = Fixture::with_incident().await;
        let result = inquest(&["verify", "lock-convey", "--data", &fixture.data()], &[], b"");
        result.check_failure("lock-convey");
        assert!(result.err.contains("lock-convoy"), "{}", result.err);
    }

    #[tokio::test]
    async fn a_missing_data_folder_fails_and_is_not_created() {
        let fixture = Fixture::new();
        verify(&fixture).await.check_failure(&fixture.data());
        assert!(!fixture.data.exists());
    }
}

mod export {
    use super::*;

    #[tokio::test]
    async fn a_bundle_verifies_imports_elsewhere_and_verifies_there() {
        let (origin, target) = (Fixture::with_incident().await, Fixture::new());
        let file = origin.path("lock-convoy.json");
        let result = inquest(
            &[
                "export",
                "lock-convoy",
                "--data",
                &origin.data(),
                "--format",
                "json",
                "--out",
                &file,
            ],
            &[],
            b"",
        );
        assert_eq!(result.code, 0, "{}", result.err);
        let result = inquest(&["verify", &file], &[], b"");
        assert!(
            result.code == 0 && result.out.ends_with("whole\n"),
            "{}{}",
            result.out,
            result.err
        );
        let result =
            inquest(&["import", &file, "--data", &target.data(), "--as", "imported"], &[], b"");
        assert_eq!(result.code, 0, "{}", result.err);
        let result = inquest(&["verify", "imported", "--data", &target.data()], &[], b"");
        assert!(
            result.code == 0 && result.out.ends_with("whole\n"),
            "{}{}",
            result.out,
            result.err
        );
    }

    #[tokio::test]
    async fn a_corrupt_bundle_fails_verification_and_import() {
        let (origin, target) = (Fixture::with_incident().await, Fixture::new());
        let file = origin.path("lock-convoy.json");
        inquest(
            &[
                "export",
                "lock-convoy",
                "--data",
                &origin.data(),
                "--format",
                "json",
                "--out",
                &file,
            ],
            &[],
            b"",
        );
        fs::write(
            &file,
            fs::read_to_string(&file).unwrap().replace("Producers time out", "Producers time in"),
        )
        .unwrap();
        let result = inquest(&["verify", &file], &[], b"");
        assert!(result.code == 2 && result.out.contains("event 1"), "{}{}", result.out, result.err);
        inquest(&["import", &file, "--data", &target.data()], &[], b"").check_failure(&file);
    }

    #[tokio::test]
    async fn the_post_mortem_goes_to_standard_output() {
        let fixture = Fixture::with_incident().await;
        for (format, begins) in [("md", "# Producers time out\n"), ("html", "<!DOCTYPE html>")] {
            let result = inquest(
                &["export", "lock-convoy", "--data", &fixture.data(), "--format", format],
                &[],
                b"",
            );
            assert!(
                result.code == 0 && result.out.starts_with(begins),
                "{}{}",
                result.out,
                result.err
            );
        }
    }

    #[tokio::test]
    async fn an_unknown_incident_is_a_failure() {
        let fixture = Fixture::with_incident().await;
        inquest(&["export", "lock-convey", "--data", &fixture.data()], &[], b"")
            .check_failure("lock-convey");
    }
}

mod backup {
    use super::*;

    #[tokio::test]
    async fn an_unpacked_backup_is_a_complete_data_folder() {
        let fixture = Fixture::with_incident().await;
        inquest(
            &["user", "add", "Ada", "--data", &fixture.data()],
            &[],
            b"correct horse battery\n",
        );
        let result =
            inquest(&["backup", &fixture.path("inquest.tar"), "--data", &fixture.data()], &[], b"");
        assert_eq!(result.code, 0, "{}", result.err);
        let restored = Fixture::new();
        tar::Archive::new(fs::File::open(fixture.path("inquest.tar")).unwrap())
            .unpack(&restored.data)
            .unwrap();
        assert_eq!(fs::read(restored.data.join("FORMAT")).unwrap(), b"inquest backup 1\n");
        let verified = inquest(&["verify", "lock-convoy", "--data", &restored.data()], &[], b"");
        assert_eq!(verified.code, 0, "{}{}", verified.out, verified.err);
        let auth = Auth::new(restored.open().await.people());
        assert!(matches!(
            auth.sign_in("Ada", "correct horse battery", START).await.unwrap(),
            SignIn::Yes { .. }
        ));
    }

    #[tokio::test]
    async fn a_live_backup_contains_acknowledged_writes() {
        let fixture = Fixture::with_incident().await;
        // Hold the writer lock as a running server does.
        let store = fixture.open().await;
        let _lock = store.lock_writer().await.unwrap();
        let later = empty_ledger(&store, "later").await;
        let result =
            inquest(&["backup", &fixture.path("inquest.tar"), "--data", &fixture.data()], &[], b"");
        assert_eq!(result.code, 0, "{}", result.err);
        let restored = Fixture::new();
        tar::Archive::new(fs::File::open(fixture.path("inquest.tar")).unwrap())
            .unpack(&restored.data)
            .unwrap();
        assert_eq!(restored.open().await.head(&later).await.unwrap().seq, 0);
    }

    #[tokio::test]
    async fn does_not_overwrite_an_existing_file() {
        let fixture = Fixture::with_incident().await;
        fs::write(fixture.path("inquest.tar"), b"mine").unwrap();
        inquest(&["backup", &fixture.path("inquest.tar"), "--data", &fixture.data()], &[], b"")
            .check_failure("inquest.tar");
        assert_eq!(fs::read(fixture.path("inquest.tar")).unwrap(), b"mine");
    }

    #[tokio::test]
    async fn a_failed_backup_leaves_nothing() {
        let fixture = Fixture::new();
        inquest(&["backup", &fixture.path("inquest.tar"), "--data", &fixture.data()], &[], b"")
            .check_failure(&fixture.data());
        assert_eq!(fs::read_dir(fixture.folder.path()).unwrap().count(), 0);
    }
}

/// Serves on a free loopback port for as long as the test runs.
async fn serve(router: Router) -> SocketAddr {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(async move { axum::serve(listener, router).await });
    address
}

/// A loopback address at which nothing listens.
async fn dead_address() -> SocketAddr {
    TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap().local_addr().unwrap()
}

mod add {
    use super::*;

    type Requests = Arc<Mutex<Vec<(Method, String, String, Vec<u8>)>>>;

    async fn capture_upload(
        State((requests, status)): State<(Requests, StatusCode)>,
        method: Method,
        OriginalUri(uri): OriginalUri,
        headers: HeaderMap,
        body: axum::body::Bytes,
    ) -> (StatusCode, &'static str) {
        let token = headers["authorization"].to_str().unwrap().to_owned();
        requests.lock().unwrap().push((method, uri.to_string(), token, body.to_vec()));
        (status, "E-17\nhttp://127.0.0.1/i/lock-convoy/E-17\n")
    }

    /// Runs `add` against a server that answers with `status`.
    async fn add(status: StatusCode, extra: &[&str], input: &[u8]) -> (RunResult, Requests) {
        let requests = Requests::default();
        let address = serve(
            Router::new().fallback(any(capture_upload)).with_state((Arc::clone(&requests), status)),
        )
        .await;
        let server = format!("http://{address}");
        let (extra, input): (Vec<String>, Vec<u8>) =
            (extra.iter().map(|extra| (*extra).to_owned()).collect(), input.to_vec());
        let run = move || {
            let mut arguments =
                vec!["add", "lock-convoy", "--stream", "broker-logs", "--server", &server];
            arguments.extend(extra.iter().map(String::as_str));
            inquest(&arguments, &[("INQUEST_TOKEN", "secret-token")], &input)
        };
        (tokio::task::spawn_blocking(run).await.unwrap(), requests)
    }

    #[tokio::test]
    async fn the_bytes_go_to_the_streams_upload_address_with_the_token() {
        let (result, requests) =
            add(StatusCode::CREATED, &["--name", "broker 3.txt"], b"a dump").await;
        assert_eq!(
            (result.code, result.out.as_str()),
            (0, "E-17\nhttp://127.0.0.1/i/lock-convoy/E-17\n"),
            "{}",
            result.err
        );
        let address = "/i/lock-convoy/s/broker-logs/upload?name=broker+3.txt".to_owned();
        assert_eq!(
            *requests.lock().unwrap(),
            [(Method::PUT, address, "Bearer secret-token".to_owned(), b"a dump".to_vec())]
        );
    }

    #[tokio::test]
    async fn a_refused_token_is_a_failure_that_does_not_show_it() {
        let (result, _) = add(StatusCode::UNAUTHORIZED, &[], b"a dump").await;
        result.check_failure("broker-logs");
        assert!(!result.err.contains("secret-token"), "{}", result.err);
    }

    #[tokio::test]
    async fn a_file_above_the_limit_of_the_server_gets_advice() {
        let (result, _) = add(StatusCode::PAYLOAD_TOO_LARGE, &[], b"x").await;
        result.check_failure("gzip");
    }

    #[tokio::test]
    async fn empty_input_is_not_sent() {
        let (result, requests) = add(StatusCode::CREATED, &[], b"").await;
        result.check_failure("empty");
        assert!(requests.lock().unwrap().is_empty());
    }

    #[tokio::test]
    async fn an_unreachable_server_fails() {
        let server = format!("http://{}", dead_address().await);
        let arguments = ["add", "lock-convoy", "--stream", "broker-logs", "--server", &server];
        inquest(&arguments, &[("INQUEST_TOKEN", "secret-token")], b"a dump").check_failure(&server);
    }
}

mod source {
    use super::*;

    async fn check(config: String) -> RunResult {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("inquest.toml");
        fs::write(&file, config).unwrap();
        tokio::task::spawn_blocking(move || {
            inquest(&["source", "check", "--config", &file.to_string_lossy()], &[], b"")
        })
        .await
        .unwrap()
    }

    fn prometheus_at(address: SocketAddr) -> String {
        format!(
            "[[source]]\nname = \"metrics\"\nkind = \"prometheus\"\nurl = \"http://{address}\"\n"
        )
    }

    #[tokio::test]
    async fn a_reachable_source_prints_its_version() {
        let one = r#"{"status":"success","data":{"resultType":"scalar","result":[0,"1"]}}"#;
        let build = r#"{"status":"success","data":{"version":"2.53.4","revision":"","branch":"","buildUser":"","buildDate":"","goVersion":""}}"#;
        let address = serve(
            Router::new()
                .route("/api/v1/status/buildinfo", get(move || async move { build }))
                .fallback(move || async move { one }),
        )
        .await;
        let result = check(prometheus_at(address)).await;
        assert!(
            result.code == 0 && result.out.contains("metrics at") && result.out.contains("2.53.4"),
            "{}{}",
            result.out,
            result.err
        );
    }

    #[tokio::test]
    async fn an_unreachable_source_exits_with_2_and_a_reason() {
        let result = check(prometheus_at(dead_address().await)).await;
        assert!(
            result.code == 2 && result.out.contains("check failed: metrics refused the connection"),
            "{}{}",
            result.out,
            result.err
        );
    }

    #[tokio::test]
    async fn a_configuration_that_cannot_be_used_is_a_failure() {
        check("[[source]]\nname = 3\n".to_owned()).await.check_failure("inquest.toml");
    }

    #[test]
    fn the_demo_rejects_a_duplicate_source_name() {
        let fixture = Fixture::new();
        let config = fixture.path("inquest.toml");
        fs::write(
            &config,
            "[[source]]\nname = \"app-logs\"\nkind = \"search\"\nurl = \"http://127.0.0.1:9\"\n",
        )
        .unwrap();
        inquest(
            &["demo", "--config", &config, "--data", &fixture.data(), "--listen", "127.0.0.1:0"],
            &[],
            b"",
        )
        .check_failure("\"app-logs\"");
    }

    #[test]
    fn a_missing_configuration_fails() {
        assert!(!Path::new("nowhere.toml").exists());
        inquest(&["source", "check", "--config", "nowhere.toml"], &[], b"")
            .check_failure("nowhere.toml");
    }
}
