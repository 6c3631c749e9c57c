//! An analysis that is registered from outside the engine works through a page, REST and MCP.

use analysis::framework::registry::{Analysis, Context, RegistrationError, Source};
use analysis::framework::selection::{query_of, series_of};
use async_trait::async_trait;
use core_services::analyzer::registry::Registry;
use core_services::auth::{Auth, NewPerson};
use core_services::requests::ids;
use engine::{Engine, Parts};
use evidence::reading::{Cell, Column, ColumnRole, Table};
use ledger::id::{EvidenceId, Slug};
use ledger::model::command::{Command, IncidentCommand, NewIncident, NewStream};
use ledger::model::linked_runs::AnalysisRun;
use ledger::model::state::State;
use reqwest::{RequestBuilder, StatusCode};
use serde_json::{Value, json};
use service_types::analyses::{AnalysisResult, Descriptor, Params, QueryRequest, ResultTable};
use service_types::error::ApiError;
use service_types::records::{AgentRole, NewToken, RunStarted, TokenScope};
use services::caller::Session;
use services::{MemberService, WriteService};
use sources::Sources;
use sources::clock::Clock;
use sources::config::Config;
use std::sync::Arc;
use std::time::Duration;
use store::blobs::FileBlobStore;
use store::{DataFolder, SqliteStore};
use tempfile::TempDir;
use tokio::net::TcpListener;
use tokio::sync::watch;

/// Lists the targets whose last scrape failed.
struct TargetsDown(&'static str);

#[async_trait]
impl Analysis for TargetsDown {
    fn describe(&self) -> Descriptor {
        Descriptor::new(self.0, "Targets down", "List the targets whose last scrape failed.")
            .param("label", "Name targets by")
            .option("job", "Job")
    }

    async fn run_queries(
        &self,
        source: &dyn Source,
        request: QueryRequest,
    ) -> Result<Vec<RunStarted>, ApiError> {
        let text = format!("up{{job={:?}}}", request.options.get("job"));
        let query = source.resolve_promql(&text, &request.from, &request.to, "")?;
        Ok(vec![source.submit("up", query).await?])
    }

    async fn analyze(
        &self,
        context: &dyn Context,
        params: &Params,
    ) -> Result<AnalysisResult, ApiError> {
        let (store, mut result) = (context.evidence(), AnalysisResult::default());
        let newest = store.state().primary_evidence().rev().find(|one| query_of(one).is_some());
        let Some(id) = newest.map(|record| record.id) else { return Ok(result) };
        let (query, series) = store.parse(id, series_of).await?;
        let label = params.0.get("label").map_or("instance", String::as_str);
        let down = series.iter().filter(|one| one.points.last().unwrap().value.is_zero());
        let rows: Vec<_> =
            down.map(|one| vec![Cell::Text(one.label(label).unwrap().into())]).collect();
        result.headline = format!("{} of {} targets are down.", rows.len(), series.len());
        result.coverage = format!("Checked {}.", query.ask.text());
        result.evidence.push(id);
        let (total_rows, columns) = (rows.len(), vec![Column::new(label, ColumnRole::Key)]);
        let table = Table { columns, rows, total: None };
        result.tables.push(ResultTable { title: "Down".into(), table, total_rows });
        Ok(result)
    }
}

const HEADLINE: &str = "1 of 2 targets are down.";
const FROM: &str = "2026-09-10T13:00:00Z";
const TO: &str = "2026-09-10T13:10:00Z";
/// Turns a hang into a failure, even on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);

/// A solo incident with the stream `metrics`, on a server with the analysis.
struct Fixture {
    engine: Engine,
    session: Session,
    slug: Slug,
    url: String,
    client: reqwest::Client,
    _keep: (TempDir, watch::Sender<bool>),
}

async fn serve(router: axum::Router) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(axum::serve(listener, router).into_future());
    url
}

async fn start_engine(folder: &TempDir) -> Engine {
    let series = |instance: &str, zone: &str, value: &str| json!({ "metric": { "instance": instance, "zone": zone }, "values": [[1_789_045_200, value]] });
    let result = [series("web-1", "east", "1"), series("web-2", "west", "0")];
    let answer =
        json!({ "status": "success", "data": { "resultType": "matrix", "result": result } });
    let url = serve(axum::Router::new().fallback(move || async move { axum::Json(answer) })).await;
    let config = format!("[[source]]\nname = 'main'\nkind = 'prometheus'\nurl = '{url}'");
    let config = Config::parse(&config, "inquest.toml".as_ref(), &|_| None).unwrap();
    let data = DataFolder::create(folder.path()).unwrap();
    let (store, clock) = (SqliteStore::open(&data).await.unwrap(), Clock::system());
    Engine::new(Parts {
        auth: Auth::new(store.people()),
        store: Arc::new(store),
        bodies: Arc::new(FileBlobStore::new(data.blobs())),
        sources: Sources::new(&config.sources, clock.clone()).unwrap(),
        clock,
        build: "test".into(),
        public_url: "http://127.0.0.1".into(),
        demo: false,
    })
}

impl Fixture {
    async fn new() -> Self {
        store::tls::install_provider();
        let folder = tempfile::tempdir().unwrap();
        let engine = start_engine(&folder).await;
        engine.analyzer.register_analysis(Arc::new(TargetsDown("targets_down"))).unwrap();
        let ada = NewPerson { name: "Ada", admin: true, agent: false };
        engine.auth.add_without_password(&"ada".into(), ada, engine.clock.now()).await.unwrap();
        let session = engine.access.impersonate("Ada").await.unwrap();
        let (source, owner) = (Some("main".into()), Some("ada".into()));
        let incident = Command::Incident(IncidentCommand::Open(NewIncident {
            title: "Errors".into(),
            severity: 2,
            onset: None,
            description: String::new(),
            labels: Default::default(),
            streams: vec![NewStream { name: "metrics".into(), source, owner }],
            solo: true,
            private: false,
        }));
        let slug = engine.writer.create_incident(&session, ids::command(), incident).await.unwrap();
        let (stop, stopped) = watch::channel(false);
        let url = serve(server::http::router(engine.clone(), stopped)).await;
        let client = reqwest::Client::builder().no_proxy().timeout(TIMEOUT).build().unwrap();
        Self { engine, session, slug, url, client, _keep: (folder, stop) }
    }

    fn get(&self, path: &str) -> RequestBuilder {
        self.client.get(format!("{}{path}", self.url))
    }

    fn post(&self, path: &str, media_type: &str, body: impl ToString) -> RequestBuilder {
        let request = self.client.post(format!("{}{path}", self.url));
        request.header("content-type", media_type).body(body.to_string())
    }

    async fn create_token(&self, scope: TokenScope) -> String {
        self.engine
            .members
            .create_token(&self.session, NewToken::new("Robot", scope))
            .await
            .unwrap()
            .secret
    }
}

async fn read_text(request: RequestBuilder, expected: StatusCode) -> String {
    let response = request.send().await.unwrap();
    let (status, text) = (response.status(), response.text().await.unwrap());
    assert_eq!(status, expected, "{text}");
    text
}

async fn read_json(request: RequestBuilder, expected: StatusCode) -> Value {
    read_text(request, expected).await.parse().unwrap()
}

#[track_caller]
fn assert_contains(html: &str, parts: &[&str]) {
    let (markup, _embedded_data) = html.split_once("</main>").unwrap();
    for part in parts {
        assert!(markup.contains(part), "{part} is not in {markup}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn its_page_runs_the_queries_and_shows_the_result() {
    let fixture = Fixture::new().await;
    let Fixture { engine, slug, .. } = &fixture;
    let secret = engine.auth.session_for(&"ada".into(), engine.clock.now()).await.unwrap();
    let cookie = format!("inquest={secret}");
    let load = |path: &str| fixture.get(path).header("cookie", &cookie);
    let page = format!("/i/{slug}/analyses/targets-down");
    let overview = read_text(load(&format!("/i/{slug}")), StatusCode::OK).await;
    assert_contains(&overview, &[&format!("href=\"{page}\"")]);
    let empty = read_text(load(&page), StatusCode::OK).await;
    let form =
        [r#"action="/rpc/run-analysis""#, r#"value="targets_down""#, r#"name="options[job]""#];
    assert_contains(&empty, &form);
    assert_contains(&empty, &["No evidence yet", r#"name="label""#]);

    let fields = format!(
        "slug={slug}&command_id=first-run&name=targets_down&stream=metrics&from={FROM}&to={TO}\
         &options%5Bjob%5D=web"
    );
    let submit = fixture.post("/rpc/run-analysis", "application/x-www-form-urlencoded", fields);
    read_text(submit.header("cookie", &cookie), StatusCode::OK).await;
    let ledger = engine.incidents.ledger_at(slug).await.unwrap();
    let has_answer = |state: &State| state.evidence.values().any(|one| query_of(one).is_some());
    let deadline = tokio::time::sleep(TIMEOUT);
    engine.incidents.wait_until(&ledger, &has_answer, deadline).await.unwrap();

    let html = read_text(load(&format!("{page}?label=zone")), StatusCode::OK).await;
    let citation = format!("href=\"/i/{slug}/E-1\"");
    assert_contains(&html, &[HEADLINE, r#"Checked up{job="web"}."#, "west", &citation]);
    read_text(load(&format!("/i/{slug}/analyses/other")), StatusCode::NOT_FOUND).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_finding_on_its_query_is_proved_by_its_table() {
    let fixture = Fixture::new().await;
    let token = fixture.create_token(TokenScope::Personal).await;
    let base = format!("/api/v1/incidents/{}", fixture.slug);
    let post = |path: &str, body: Value| {
        fixture.post(&format!("{base}/{path}"), "application/json", body).bearer_auth(&token)
    };
    let run = json!({ "analysis": "targets_down", "stream": "metrics", "from": FROM, "to": TO });
    read_json(post("analyses/queries", run.clone()), StatusCode::OK).await;
    let finding = json!({ "stream": "metrics", "text": HEADLINE, "evidence": ["E-1"] });
    assert!(post("findings", finding).send().await.unwrap().status().is_success());
    // The analysis reads the newest result, which must not replace the cited one.
    read_json(post("analyses/queries", run), StatusCode::OK).await;

    let export = fixture.get(&format!("{base}/exports/post-mortem?format=markdown"));
    let document = read_text(export.bearer_auth(&token), StatusCode::OK).await;
    assert!(document.contains("**Down** · Targets down"), "{document}");
    assert!(document.contains("web-2") && !document.contains("web-1"), "{document}");
}

#[tokio::test(flavor = "multi_thread")]
async fn rest_runs_it_and_documents_it() {
    let fixture = Fixture::new().await;
    let token = fixture.create_token(TokenScope::Personal).await;
    let base = format!("/api/v1/incidents/{}/analyses", fixture.slug);
    let run = |analysis: &str| {
        let body = json!({ "analysis": analysis, "stream": "metrics", "from": FROM, "to": TO, "job": "web" });
        fixture.post(&format!("{base}/queries"), "application/json", body).bearer_auth(&token)
    };
    let refused = read_json(run("leadership"), StatusCode::UNPROCESSABLE_ENTITY).await;
    assert_eq!(refused["detail"], "`job` applies only to `targets_down`");
    let collected = read_json(run("targets_down"), StatusCode::OK).await;
    assert_eq!(collected["hint"], "Call analyze_targets_down.");
    let ledger = fixture.engine.incidents.ledger_at(&fixture.slug).await.unwrap();
    let link = fixture
        .engine
        .incidents
        .state(&ledger)
        .await
        .unwrap()
        .find_analysis_run(EvidenceId(1))
        .cloned();
    assert_eq!(link, Some(AnalysisRun::new("targets_down", EvidenceId(1), "up")));

    let analyze = fixture.get(&format!("{base}/targets-down?label=zone")).bearer_auth(&token);
    let table = json!({ "columns": ["zone"], "rows": [["west"]] });
    let expected = json!({
        "summary": HEADLINE,
        "coverage": r#"Checked up{job="web"}."#,
        "warnings": [],
        "pending": false,
        "evidence": ["E-1"],
        "tables": [{ "title": "Down", "total_rows": 1, "table": table }],
    });
    assert_eq!(read_json(analyze, StatusCode::OK).await, expected);
    let document = read_json(fixture.get("/api/v1/openapi.json"), StatusCode::OK).await;
    let route = &document["paths"]["/api/v1/incidents/{incident}/analyses/targets-down"]["get"];
    assert_eq!(route["parameters"][1]["name"], "label");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_agent_finds_it_and_runs_it_over_mcp() {
    let fixture = Fixture::new().await;
    let role = AgentRole::Investigator { stream: "metrics".into() };
    let token =
        fixture.create_token(TokenScope::Agent { incident: fixture.slug.clone(), role }).await;
    let call = async |method: &str, params: Value| {
        let body = json!({ "jsonrpc": "2.0", "id": 1, "method": method, "params": params });
        let request = fixture.post("/mcp", "application/json", body).bearer_auth(&token);
        let request = request.header("accept", "application/json, text/event-stream");
        read_json(request, StatusCode::OK).await["result"].take()
    };
    let list = call("tools/list", json!({})).await;
    let inputs = |name: &str| {
        let tool = list["tools"].as_array().unwrap().iter().find(|tool| tool["name"] == name);
        tool.unwrap()["inputSchema"]["properties"].clone()
    };
    let names = json!([
        "leadership",
        "request_path",
        "consumer_groups",
        "changes",
        "playbooks",
        "traces",
        "trace",
        "targets_down"
    ]);
    assert_eq!(inputs("run_analysis_queries")["analysis"]["enum"], names);
    assert_eq!(inputs("analyze_targets_down")["label"]["description"], "Name targets by");

    let arguments = json!({ "analysis": "targets_down", "from": FROM, "to": TO, "job": "web" });
    call("tools/call", json!({ "name": "run_analysis_queries", "arguments": arguments })).await;
    let reply =
        call("tools/call", json!({ "name": "analyze_targets_down", "arguments": {} })).await;
    let result = &reply["structuredContent"];
    assert_eq!(result["summary"], HEADLINE, "{reply}");
    assert_eq!(result["tables"][0]["table"]["rows"], json!([["web-2"]]));
}

#[test]
fn a_name_must_be_free_and_fit_in_a_url() {
    let register = |name| Registry::built_in().register(Arc::new(TargetsDown(name)));
    for name in ["leadership", "playbooks"] {
        assert_eq!(register(name), Err(RegistrationError::NameTaken(name.into())));
    }
    for name in ["", "Targets", "a/b", "targets-down"] {
        assert_eq!(register(name), Err(RegistrationError::InvalidName(name.into())));
    }
}
