//! A server whose time a test moves. It has a real store, REST API and loops, and one source of metrics.
//!
//! Each method returns once the server has done all that it can do at that time, so a test never polls.
//! Use the single-threaded runtime, on which a lease is released before the next round asks for it.

pub mod gauge;
mod link;

use core_services::auth::{Auth, NewPerson};
use core_services::tasks::manual_time::ManualTime;
use core_services::tasks::rounds::Loops;
use engine::{Engine, Parts};
use evidence::time::Micros;
use ledger::id::Slug;
use ledger::model::state::State;
use link::Link;
use serde_json::{Value, json};
use service_types::records::{NewToken, TokenScope};
use services::MemberService;
use sources::Sources;
use sources::config::{AutomationConfig, Config};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;
use store::blobs::FileBlobStore;
use store::{DataFolder, SqliteStore};
use tempfile::TempDir;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio_util::task::AbortOnDropHandle;

pub const MINUTE: i64 = 60;
pub const HOUR: i64 = 60 * MINUTE;
pub const DAY: i64 = 24 * HOUR;
/// Only a server that hangs takes this much real time for one step.
const HANG_LIMIT: Duration = Duration::from_secs(120);

pub struct Simulation {
    /// The network between the server and its source.
    pub link: Link,
    server: Server,
    client: reqwest::Client,
    token: String,
    folder: TempDir,
    /// How long an incident that nobody touches stays open after its alerts. A restart applies it.
    pub close_untouched_after: Option<Duration>,
}

/// All that a restart loses.
struct Server {
    engine: Engine,
    time: ManualTime,
    address: SocketAddr,
    _loops: Loops,
    _http: AbortOnDropHandle<std::io::Result<()>>,
    _running: watch::Sender<bool>,
}

impl Simulation {
    /// `source` serves the API of Prometheus, as a [`gauge::Gauge`] does.
    pub async fn start(source: SocketAddr, now: Micros) -> Self {
        store::tls::install_provider();
        let (folder, link) = (tempfile::tempdir().unwrap(), Link::open(source).await);
        let server = Server::start(&folder, &link, now, None).await;
        let engine = &server.engine;
        let ada = NewPerson { name: "Ada", admin: true, agent: false };
        engine.auth.add_without_password(&"ada".into(), ada, now).await.unwrap();
        let session = engine.access.impersonate("Ada").await.unwrap();
        let token = NewToken::new("Alerts", TokenScope::Personal);
        let token = engine.members.create_token(&session, token).await.unwrap().secret;
        let client = reqwest::Client::builder().no_proxy().timeout(HANG_LIMIT).build().unwrap();
        Self { link, server, client, token, folder, close_untouched_after: None }
    }

    pub fn now(&self) -> Micros {
        self.server.engine.clock.now()
    }

    /// Moves time to `end`. Each loop runs at most once in a step, so choose short steps around the
    /// events of a test, and long ones for the days between them.
    pub async fn run_until(&self, end: Micros, step_secs: i64) {
        while self.now().secs() < end.secs() {
            let secs = step_secs.min(end.secs() - self.now().secs());
            self.server.time.advance(Duration::from_secs(secs.unsigned_abs()));
            self.server.settle().await;
        }
    }

    /// Replaces the server with one that has only its data folder.
    pub async fn restart(&mut self, downtime_secs: i64) {
        let now = self.now().plus_secs(downtime_secs);
        self.server =
            Server::start(&self.folder, &self.link, now, self.close_untouched_after).await;
    }

    /// Calls the REST API as Ada, and expects success.
    pub async fn post(&self, path: &str, body: Value) -> Value {
        let request = self.client.post(format!("http://{}/api/v1{path}", self.server.address));
        let request = request.bearer_auth(&self.token).header("content-type", "application/json");
        let response = request.body(body.to_string()).send().await.unwrap();
        let (status, text) = (response.status(), response.text().await.unwrap());
        assert!(status.is_success(), "{path}: {text}");
        self.server.settle().await;
        text.parse().unwrap()
    }

    /// Delivers an alert as Alertmanager does, and returns its incident.
    pub async fn notify(&self, alert: Value) -> Slug {
        let group = json!({ "groupKey": alert["labels"]["alertname"], "alerts": [alert] });
        let receipt = self.post("/webhooks/alertmanager", group).await;
        Slug(receipt["incident"].as_str().unwrap().to_owned())
    }

    pub async fn record_action(&self, incident: &Slug, text: &str) {
        let action = json!({ "text": text, "done_at": self.now().rfc3339() });
        self.post(&format!("/incidents/{incident}/actions"), action).await;
    }

    /// Replays the record. Unlike a viewer's request, this does not remind the server of the incident.
    pub async fn read_record(&self, incident: &Slug) -> State {
        let engine = &self.server.engine;
        engine
            .incidents
            .state_after(&engine.incidents.ledger_at(incident).await.unwrap(), u64::MAX)
            .await
            .unwrap()
    }
}

impl Server {
    async fn start(
        folder: &TempDir,
        link: &Link,
        now: Micros,
        close_after: Option<Duration>,
    ) -> Self {
        let url = format!("http://{}", link.address);
        let config = format!("[[source]]\nname = 'metrics'\nkind = 'prometheus'\nurl = '{url}'");
        let config = Config::parse(&config, "inquest.toml".as_ref(), &|_| None).unwrap();
        let data = DataFolder::create(folder.path()).unwrap();
        let store = SqliteStore::open(&data).await.unwrap();
        let time = ManualTime::starting_at(now);
        let parts = Parts {
            auth: Auth::new(store.people()),
            store: Arc::new(store),
            bodies: Arc::new(FileBlobStore::new(data.blobs())),
            sources: Sources::new(&config.sources, time.clock()).unwrap(),
            clock: time.clock(),
            build: "test".into(),
            public_url: "http://127.0.0.1".into(),
            demo: false,
        };
        let engine = Engine::with_manual_time(parts, &time);
        let mut settings = AutomationConfig::default();
        settings.runs_first_pass = true;
        settings.close_untouched_after = close_after;
        let (running, stopped) = watch::channel(false);
        let router = public_api::router(&engine, &settings, stopped);
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let server = Self {
            address: listener.local_addr().unwrap(),
            _loops: engine.start_loops(&settings),
            _http: AbortOnDropHandle::new(tokio::spawn(
                axum::serve(listener, router).into_future(),
            )),
            _running: running,
            engine,
            time,
        };
        server.settle().await;
        server
    }

    async fn settle(&self) {
        let settled = tokio::time::timeout(HANG_LIMIT, self.time.settle()).await;
        assert!(settled.is_ok(), "the server is still busy: {:?}", self.engine.count_tasks());
    }
}
