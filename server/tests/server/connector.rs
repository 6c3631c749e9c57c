//! A connector that is written outside Inquest's crates works through pages, REST and MCP.

mod view;

use core_services::auth::{Auth, NewPerson};
use core_services::requests::ids;
use engine::{Engine, Parts};
use evidence::query::{Query, Statement};
use evidence::reading::Data;
use evidence::time::{Micros, Window};
use ledger::id::Slug;
use ledger::model::command::{Command, IncidentCommand, NewIncident, NewStream};
use reqwest::RequestBuilder;
use serde_json::{Value, json};
use service_types::records::{AgentRole, NewToken, RedactForm, TokenScope};
use services::caller::Session;
use services::{MemberService, RedactionService, WriteService};
use sources::clock::Clock;
use sources::config::{Config, ConfigError, SourceConfig, SourceOptionsMap};
use sources::connectors::{
    self, Client, Connector, Descriptor, FieldName, Input, Language, Response, SourceKeys,
    Template, async_trait,
};
use sources::{Source, Sources};
use std::sync::{Arc, Once};
use store::blobs::FileBlobStore;
use store::{DataFolder, SqliteStore};
use tempfile::TempDir;
use tokio::sync::watch;

const KEYS: &str = "notes = ['ops: disk replaced', 'dev: disk mocked', 'ops: fan noisy']
    policy = { timeout_secs = 1, max_body_mib = 1 }";

struct Notebook;

#[derive(Debug)]
struct Notes(Vec<String>);

impl Connector for Notebook {
    fn descriptor(&self) -> Descriptor {
        let mut words = Language::new("words", "Word search", "disk");
        words.templates = vec![Template::new("Replaced part", "{Part} replaced")];
        words.inputs = vec![Input::new("Part", "disk", None)];
        Descriptor::new("notebook", vec![words.with_field(FieldName::Index, "Team", "any team")])
    }

    fn is_timeless(&self, _text: &str) -> bool {
        true
    }

    fn config_keys(&self) -> &'static [&'static str] {
        &["notes"]
    }

    fn configure(
        &self,
        keys: &SourceKeys<'_>,
        _config: &mut SourceConfig,
    ) -> Result<Arc<dyn Client>, ConfigError> {
        Ok(Arc::new(Notes(keys.require("notes")?)))
    }
}

#[async_trait]
impl Client for Notes {
    async fn fetch(&self, source: &Source, query: &Query) -> Response {
        let query = query.ask.statement().unwrap();
        let team = query.field(FieldName::Index).unwrap_or_default();
        let notes =
            self.0.iter().filter(|note| note.starts_with(team) && note.contains(&query.text));
        let found = notes.cloned().collect::<Vec<_>>().join("\n");
        match query.text.as_str() {
            "hang" => std::future::pending().await,
            "flood" => source.read_output(&mut tokio::io::repeat(b'a')).await,
            _ => Response::text(found),
        }
    }
}

fn register_notebook() {
    static REGISTER: Once = Once::new();
    REGISTER.call_once(|| connectors::register(&Notebook).unwrap());
}

fn configure(kind: &str, keys: &str) -> Result<(Config, SourceOptionsMap), ConfigError> {
    register_notebook();
    let text = format!("[[source]]\nname = 'team'\nkind = '{kind}'\n{keys}");
    Config::parse_with_options(&text, "inquest.toml".as_ref(), &|_| None)
}

/// A server with one solo incident, whose streams `people` and `agents` query the notebook.
struct Site {
    engine: Engine,
    url: String,
    slug: Slug,
    session: Session,
    cookie: String,
    token: String,
    _running: (TempDir, watch::Sender<bool>),
}

impl Site {
    async fn start() -> Self {
        Self::start_with("notebook").await
    }

    async fn redact(&self, text: &str) {
        let Self { engine, session, slug, .. } = self;
        let form = RedactForm { text: text.into(), evidence: None, why: "Private.".into() };
        let listed = engine
            .redactor
            .preview_redaction(session, slug, form.clone())
            .await
            .unwrap()
            .summarize();
        engine.redactor.apply_redaction(session, slug, ids::command(), form, listed).await.unwrap();
    }

    async fn start_with(kind: &str) -> Self {
        let (config, options) = configure(kind, KEYS).unwrap();
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let (folder, clock) = (tempfile::tempdir().unwrap(), Clock::system());
        let data = DataFolder::create(folder.path()).unwrap();
        let store = SqliteStore::open(&data).await.unwrap();
        let engine = Engine::new(Parts {
            auth: Auth::new(store.people()),
            store: Arc::new(store),
            bodies: Arc::new(FileBlobStore::new(data.blobs())),
            sources: Sources::with_options(&config.sources, &options, clock.clone()).unwrap(),
            clock: clock.clone(),
            build: "test".into(),
            public_url: url.clone(),
            demo: false,
        });
        let ada = NewPerson { name: "Ada", admin: true, agent: false };
        engine.auth.add_without_password(&"Ada".into(), ada, clock.now()).await.unwrap();
        let secret = engine.auth.session_for(&"Ada".into(), clock.now()).await.unwrap();
        let session = engine.access.impersonate("Ada").await.unwrap();
        let stream =
            |name: &str, owner| NewStream { name: name.into(), source: Some("team".into()), owner };
        let incident = Command::Incident(IncidentCommand::Open(NewIncident {
            title: "Slow disk".into(),
            severity: 2,
            onset: None,
            description: String::new(),
            labels: Default::default(),
            streams: vec![stream("people", Some("Ada".into())), stream("agents", None)],
            solo: true,
            private: false,
        }));
        let slug = engine.writer.create_incident(&session, ids::command(), incident).await.unwrap();
        let role = AgentRole::Investigator { stream: "agents".into() };
        let scope = TokenScope::Agent { incident: slug.clone(), role };
        let new = NewToken { name: "Robot".into(), scope, hours: 1, query_budget: 10 };
        let token = engine.members.create_token(&session, new).await.unwrap().secret;
        let (stop, stopped) = watch::channel(false);
        let router = server::http::router(engine.clone(), stopped);
        tokio::spawn(axum::serve(listener, router).into_future());
        let cookie = format!("inquest={secret}");
        Self { engine, url, slug, session, cookie, token, _running: (folder, stop) }
    }

    fn request(&self, method: reqwest::Method, path: &str) -> RequestBuilder {
        let client = reqwest::Client::builder().no_proxy().tls_certs_only([]).build().unwrap();
        client.request(method, format!("{}{path}", self.url))
    }

    async fn open(&self, page: &str) -> String {
        let request = self.request(reqwest::Method::GET, &format!("/i/{}/{page}", self.slug));
        read_success(request.header("cookie", &self.cookie)).await
    }

    async fn post_as_agent(&self, path: &str, body: Value) -> Value {
        let request = (self.request(reqwest::Method::POST, path).bearer_auth(&self.token))
            .header("content-type", "application/json")
            .header("accept", "application/json, text/event-stream")
            .body(body.to_string());
        serde_json::from_str(&read_success(request).await).unwrap()
    }

    async fn post_rest(&self, resource: &str, body: Value) -> Value {
        self.post_as_agent(&format!("/api/v1/incidents/{}/{resource}", self.slug), body).await
    }
}

async fn read_success(request: RequestBuilder) -> String {
    let response = request.send().await.unwrap();
    let (status, text) = (response.status(), response.text().await.unwrap());
    assert!(status.is_success(), "{status}: {text}");
    text
}

#[track_caller]
fn assert_contains(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part} is not in {text}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_stream_page_builds_its_form_from_the_descriptor_and_runs_it() {
    let site = Site::start().await;
    let page = site.open("s/people").await;
    assert_contains(&page, &[">Word search<", ">Team<", "placeholder=\"any team\"", "e.g. disk"]);
    assert_contains(&page, &[">Replaced part<"]);
    assert!(!page.contains("name=\"time_field\"") && !page.contains("name=\"step\""), "{page}");

    let form = format!(
        "slug={}&command_id={}&stream=people&language=words&text=disk&index=ops&from=&to=",
        site.slug,
        ids::command()
    );
    let request = (site.request(reqwest::Method::POST, "/rpc/run-query"))
        .header("cookie", &site.cookie)
        .header("content-type", "application/x-www-form-urlencoded");
    read_success(request.body(form)).await;
    site.engine.queries.wait_for_runs(std::time::Duration::from_secs(60)).await;
    let result = site.open("E-1").await;
    assert_contains(&result, &["ops: disk replaced"]);
    assert!(!result.contains("disk mocked") && !result.contains("ES|QL"), "{result}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rest_result_is_cited_exported_and_redacted() {
    let site = Site::start().await;
    let result = site.post_rest("queries", json!({ "query": "replaced", "index": "ops" })).await;
    assert_contains(&result.to_string(), &[r#""outcome":"value""#, "ops: disk replaced"]);
    // A query without a time range has no start. The published schema requires the end.
    assert!(result["request"]["from"].is_null() && result["request"]["to"].is_string(), "{result}");
    site.post_rest("findings", json!({ "text": "The disk is new.", "evidence": ["E-1"] })).await;
    assert_contains(&site.open("s/agents/findings.md").await, &["The disk is new.", "replaced"]);

    site.redact("replaced").await;
    assert!(!site.open("E-1").await.contains("disk replaced"));
    assert!(!site.open("s/agents/findings.md").await.contains("replaced"));
}

#[tokio::test(flavor = "multi_thread")]
async fn mcp_lists_the_language_and_runs_it() {
    let site = Site::start().await;
    let call = |method: &str, params: Value| {
        let body = json!({ "jsonrpc": "2.0", "id": 1, "method": method, "params": params });
        site.post_as_agent("/mcp", body)
    };
    assert_contains(
        &call("tools/list", json!({})).await.to_string(),
        &[r#""git","traces","mcp","words""#],
    );
    let arguments = json!({ "query": "fan", "language": "words" });
    let result = call("tools/call", json!({ "name": "run_query", "arguments": arguments })).await;
    assert_contains(&result.to_string(), &["ops: fan noisy"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_policy_limits_a_connectors_own_io() {
    let site = Site::start().await;
    for (query, cause) in [("hang", "did not respond within 1 s"), ("flood", "larger than 1 MiB")] {
        let result = site.post_rest("queries", json!({ "query": query })).await;
        assert_contains(&result.to_string(), &[r#""outcome":"failed""#, cause]);
    }
}

#[test]
fn the_configuration_is_checked_against_the_connectors_keys() {
    for (keys, cause) in [
        ("", "line 1, source \"team\": notes is missing"),
        ("notes = 3", "notes is invalid"),
        ("nots = []", "line 4: unknown field `nots`"),
        ("url = 'http://127.0.0.1'", "url is not allowed for this kind"),
    ] {
        assert_contains(&configure("notebook", keys).unwrap_err().to_string(), &[cause]);
    }
    assert_contains(&connectors::register(&Notebook).unwrap_err().to_string(), &["notebook"]);
}

#[test]
fn a_response_opens_as_text_without_its_connector() {
    let spec = Statement::new("gone", "anything").into();
    let query = Query { ask: spec, window: Window { start: Micros(0), end: Micros(1) } };
    let reading = sources::parse_response(&query, 200, "text/plain", b"one\ntwo\n", 10);
    let Data::Lines { lines, .. } = reading.data else { panic!("{reading:?}") };
    assert_eq!(lines.iter().map(|line| line.message.as_str()).collect::<Vec<_>>(), ["one", "two"]);
}
