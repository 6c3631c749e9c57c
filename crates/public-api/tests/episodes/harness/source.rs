//! The source that the engine queries. It answers from a recording, which it can also fill.

use super::recording::{Answer, Recording};
use super::site::{build_client, serve};
use axum::extract::{RawForm, State};
use axum::http::{StatusCode, Uri};
use axum::routing::any;
use axum::{Json, Router};
use serde_json::{Value, json};
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use tokio::sync::watch;

const ROUTES: [&str; 3] = ["/api/v1/query", "/api/v1/query_range", "/api/v1/rules"];
const NAMES_ROUTE: &str = "/api/v1/label/__name__/values";
/// What a lookup of Kafka's metrics asks for.
const KAFKA_NAMES: &str = "(?i:.*kafka.*)";
/// The row itself has the answer to this request.
const RECORDING_RULES: &str = "/api/v1/rules type=record";

pub struct Source {
    pub url: String,
    shared: Arc<Shared>,
}

struct Shared {
    recording: Mutex<Recording>,
    recording_rules: Value,
    prometheus_url: Option<String>,
    unrecorded: watch::Sender<Option<String>>,
    is_reachable: AtomicBool,
}

impl Source {
    pub async fn start(
        recording: Recording,
        recording_rules: Value,
        prometheus_url: Option<String>,
    ) -> Self {
        let (recording, unrecorded) = (Mutex::new(recording), watch::Sender::new(None));
        let is_reachable = AtomicBool::new(true);
        let shared = Arc::new(Shared {
            recording,
            recording_rules,
            prometheus_url,
            unrecorded,
            is_reachable,
        });
        let router =
            ROUTES.iter().fold(Router::new(), |router, path| router.route(path, any(respond)));
        let router = router.route(NAMES_ROUTE, any(list_names));
        Self { url: serve(router.with_state(shared.clone())).await, shared }
    }

    /// Returns a request that the recording lacks. The engine would take an error for an outage,
    /// and a row that expects no recovery would then pass for the wrong reason.
    pub async fn wait_for_unrecorded(&self) -> String {
        let mut requests = self.shared.unrecorded.subscribe();
        requests.wait_for(Option::is_some).await.unwrap().clone().unwrap()
    }

    /// While the source is unreachable, it answers as the gateway in front of it would.
    pub fn set_reachable(&self, is_reachable: bool) {
        self.shared.is_reachable.store(is_reachable, Ordering::Relaxed);
    }

    pub fn save(&self, path: &Path) {
        self.shared.recording.lock().unwrap().save(path);
    }
}

async fn respond(
    State(shared): State<Arc<Shared>>,
    uri: Uri,
    RawForm(form): RawForm,
) -> (StatusCode, Json<Value>) {
    if !shared.is_reachable.load(Ordering::Relaxed) {
        return (StatusCode::BAD_GATEWAY, Json(Value::Null));
    }
    let request = describe_request(uri.path(), &form);
    if request == RECORDING_RULES {
        return (StatusCode::OK, Json(shared.recording_rules.clone()));
    }
    if let Some(base) = &shared.prometheus_url {
        let url = format!("{base}{}?{}", uri.path(), String::from_utf8_lossy(&form));
        // If the task panics, the request stays unrecorded, which fails the row.
        if let Ok(answer) = tokio::spawn(fetch_answer(url)).await {
            shared.recording.lock().unwrap().answers.insert(request.clone(), answer);
        }
    }
    let answer = shared.recording.lock().unwrap().answers.get(&request).cloned();
    let Some(answer) = answer else {
        shared.unrecorded.send_replace(Some(request));
        return std::future::pending().await;
    };
    (StatusCode::from_u16(answer.status).unwrap(), Json(answer.unpack()))
}

/// No row has brokers, and a recovery on Kafka waits until the source has said so. Other lookups are
/// refused, so that a first look cannot scan. That keeps the recordings small, and independent of the
/// queries of a scan.
async fn list_names(RawForm(form): RawForm) -> (StatusCode, Json<Value>) {
    if describe_request(NAMES_ROUTE, &form).contains(KAFKA_NAMES) {
        (StatusCode::OK, Json(json!({ "status": "success", "data": [] })))
    } else {
        (StatusCode::NOT_FOUND, Json(Value::Null))
    }
}

async fn fetch_answer(url: String) -> Answer {
    let response = build_client().get(url).send().await.unwrap();
    Answer::pack(response.status().as_u16(), &response.text().await.unwrap())
}

fn describe_request(path: &str, form: &[u8]) -> String {
    let parameters = url::form_urlencoded::parse(form).filter(|(name, _)| name != "timeout");
    parameters.fold(path.to_owned(), |text, (name, value)| format!("{text} {name}={value}"))
}
