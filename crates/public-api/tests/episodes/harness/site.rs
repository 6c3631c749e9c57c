//! An engine on a real store with a manual clock, and a client of its REST API.

use super::report::Report;
use super::time::to_micros;
use axum::Router;
use core_services::auth::{Auth, NewPerson};
use core_services::tasks::manual_time::ManualTime;
use engine::{Engine, Parts};
use evidence::time::Micros;
use ledger::id::Slug;
use reqwest::{Client, RequestBuilder};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use service_types::records::{NewToken, TokenScope};
use services::MemberService;
use sources::Sources;
use sources::config::{AutomationConfig, Config};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use store::blobs::FileBlobStore;
use store::{DataFolder, SqliteStore};
use tempfile::TempDir;
use tokio::net::TcpListener;
use tokio::sync::watch;

const USER: &str = "Ada";
const CONFIG_FILE: &str = "inquest.toml";
/// Longer than any row.
const TOKEN_HOURS: u32 = 30 * 24;

pub struct Site {
    server: Server,
    client: Client,
    token: String,
    incident: Option<Slug>,
    action_count: usize,
    /// The ID of the timeline entry with which a person last confirmed a recovery.
    confirmation: Option<String>,
    folder: TempDir,
}

struct Server {
    engine: Engine,
    time: ManualTime,
    url: String,
    _running: watch::Sender<bool>,
}

impl Site {
    pub async fn start(source_url: &str, at: i64) -> Self {
        let (folder, now) = (tempfile::tempdir().unwrap(), to_micros(at));
        let config = format!(
            "alerts = {{ first_pass = true }}
             source = [{{ name = 'metrics', kind = 'prometheus', url = '{source_url}' }}]"
        );
        std::fs::write(folder.path().join(CONFIG_FILE), config).unwrap();
        let server = Server::start(folder.path(), now).await;
        let engine = &server.engine;
        let person = NewPerson { name: USER, admin: true, agent: false };
        engine.auth.add_without_password(&USER.into(), person, now).await.unwrap();
        let session = engine.access.impersonate(USER).await.unwrap();
        let token = NewToken {
            name: "Alerts".into(),
            scope: TokenScope::Personal,
            hours: TOKEN_HOURS,
            query_budget: 1_000,
        };
        let token = engine.members.create_token(&session, token).await.unwrap().secret;
        Self {
            server,
            client: build_client(),
            token,
            incident: None,
            action_count: 0,
            confirmation: None,
            folder,
        }
    }

    pub fn advance_to(&self, at: i64) {
        let secs = to_micros(at).secs() - self.server.engine.clock.now().secs();
        self.server.time.advance(Duration::from_secs(secs.try_into().unwrap()));
    }

    /// Continues with a new engine, which knows only what is stored.
    pub async fn restart(&mut self) {
        self.server = Server::start(self.folder.path(), self.server.engine.clock.now()).await;
    }

    pub async fn notify(&mut self, body: &Value) {
        let receipt = self.post("/webhooks/alertmanager", body).await;
        let slug = Slug::from(receipt["incident"].as_str().expect("the alert has an incident"));
        let first = self.incident.get_or_insert_with(|| slug.clone());
        assert_eq!(*first, slug, "the notification went to another incident");
    }

    pub async fn record_action(&mut self, done_at: Option<i64>) {
        let done_at = done_at.map_or("now".to_owned(), |at| to_micros(at).rfc3339());
        let action = json!({ "text": "An action", "done_at": done_at });
        self.post(&format!("/incidents/{}/actions", self.slug()), &action).await;
        self.action_count += 1;
    }

    pub async fn confirm_recovery(&mut self, at: i64) {
        let at = to_micros(at).rfc3339();
        let entry = json!({ "text": "It works again", "kind": "recovery", "at": at });
        let receipt = self.post(&format!("/incidents/{}/timeline", self.slug()), &entry).await;
        self.confirmation = receipt["id"].as_str().map(str::to_owned);
    }

    pub async fn retract_confirmation(&mut self) {
        let entry = self.confirmation.take().expect("the row must confirm a recovery first");
        let retraction = json!({ "claim": entry, "reason": "It still fails" });
        self.post(&format!("/incidents/{}/retractions", self.slug()), &retraction).await;
    }

    pub async fn look(&self, measures: bool) -> Report {
        let incident = format!("/incidents/{}", self.slug());
        let alert = self.get(&format!("{incident}/briefing"), "/alert").await;
        let mut effects = Vec::new();
        for number in 1..=self.action_count {
            if measures {
                self.post(&format!("{incident}/actions/A-{number}/measurement"), &json!({})).await;
            }
            effects.push(self.get(&format!("{incident}/items/A-{number}"), "/effect").await);
        }
        Report { incident: self.get(&incident, "").await, alert, effects }
    }

    fn slug(&self) -> &Slug {
        self.incident.as_ref().expect("an alert must fire before the row's first step")
    }

    /// Returns the part of the response at the JSON `pointer`.
    async fn get<T: DeserializeOwned>(&self, path: &str, pointer: &str) -> T {
        let body = self.send(self.client.get(format!("{}{path}", self.server.url))).await;
        let part = body.pointer(pointer).unwrap_or(&Value::Null);
        T::deserialize(part).unwrap_or_else(|error| panic!("{path}: {error} in {body}"))
    }

    async fn post(&self, path: &str, body: &Value) -> Value {
        let request = self.client.post(format!("{}{path}", self.server.url));
        self.send(request.header("content-type", "application/json").body(body.to_string())).await
    }

    /// Returns once the work that the request started has ended, such as a first look.
    async fn send(&self, request: RequestBuilder) -> Value {
        let response = request.bearer_auth(&self.token).send().await.unwrap();
        let (status, text) = (response.status(), response.text().await.unwrap());
        assert!(status.is_success(), "{status}: {text}");
        self.server.time.settle().await;
        serde_json::from_str(&text).unwrap()
    }
}

impl Server {
    async fn start(folder: &Path, now: Micros) -> Self {
        let time = ManualTime::starting_at(now);
        let config_file = folder.join(CONFIG_FILE);
        let config = Config::load(&config_file).unwrap();
        let data = DataFolder::create(&folder.join("data")).unwrap();
        let store = SqliteStore::open(&data).await.unwrap();
        let parts = Parts {
            auth: Auth::new(store.people()),
            store: Arc::new(store),
            bodies: Arc::new(FileBlobStore::new(data.blobs())),
            sources: Sources::new(&config.sources, time.clock()).unwrap(),
            clock: time.clock(),
            build: String::new(),
            public_url: String::new(),
            demo: false,
        };
        let engine = Engine::with_manual_time(parts, &time);
        let (running, stopped) = watch::channel(false);
        let settings = AutomationConfig::load(&config_file).unwrap();
        let address = serve(public_api::router(&engine, &settings, stopped)).await;
        Self { engine, time, url: format!("{address}/api/v1"), _running: running }
    }
}

/// Serves on loopback until the test ends, and returns the URL.
pub async fn serve(router: Router) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(axum::serve(listener, router).into_future());
    url
}

pub fn build_client() -> Client {
    Client::builder().no_proxy().tls_certs_only([]).build().unwrap()
}
