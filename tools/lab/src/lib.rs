//! Runs a real Prometheus and a real search engine on loopback, loaded with the lock convoy
//! incident or a recorded application.
//!
//! [`data`] generates the convoy's content. The servers keep their data in a folder chosen by the caller,
//! and stop when their handle is dropped or this process is killed.
//!
//! | Modules | Purpose |
//! |---|---|
//! | `error`, `http`, `process` | Errors, requests and child processes |
//! | `data`, `recording` | Generated and recorded content |
//! | `prometheus`, `search`, `jaeger` | The servers |
//! | `twins` | A real Prometheus and the simulator with the same samples |

mod error;
mod http;
pub mod jaeger;
mod port;
mod process;
pub mod prometheus;
mod recording;
pub mod search;
pub mod twins;

use std::path::Path;
use std::thread;

use sha2::{Digest, Sha256};

pub use error::LabError;
use prometheus::Prometheus;
pub use recording::Recording;
use search::Search;
pub use simulator::data;

/// Both running servers. Dropping it stops them.
#[derive(Debug)]
pub struct Lab {
    /// URL of Prometheus, such as `http://127.0.0.1:40123`.
    pub prometheus_url: String,
    /// URL of the search engine, such as `http://127.0.0.1:40124`.
    pub search_url: String,
    /// What the servers hold, unless it is the lock convoy.
    recording: Option<Recording>,
    _prometheus: Prometheus,
    _search: Search,
}

impl Lab {
    /// Starts both servers. Data under `folder` is reused across runs, by one lab at a time.
    ///
    /// # Errors
    ///
    /// A program is missing, a folder is not writable, or a server does not become ready.
    pub fn start(folder: &Path) -> Result<Self, LabError> {
        Self::start_both(|| prometheus_only(folder), || search_only(folder), None)
    }

    /// Like [`start`](Self::start), with the web shop in `tests/samples/shop`.
    ///
    /// # Errors
    ///
    /// See [`start`](Self::start).
    pub fn start_shop(folder: &Path) -> Result<Self, LabError> {
        Self::start_recording(folder, Recording::SHOP)
    }

    /// Like [`start`](Self::start), with the ticket shop in `tests/samples/tickets`.
    ///
    /// # Errors
    ///
    /// See [`start`](Self::start).
    pub fn start_tickets(folder: &Path) -> Result<Self, LabError> {
        Self::start_recording(folder, Recording::TICKETS)
    }

    /// Like [`start`](Self::start), with the metrics, logs and git history of a recording.
    ///
    /// # Errors
    ///
    /// See [`start`](Self::start).
    pub fn start_recording(folder: &Path, recording: Recording) -> Result<Self, LabError> {
        Self::start_both(
            || recording.start_prometheus(&folder.join("prometheus")),
            || recording.start_search(&folder.join("search")),
            Some(recording),
        )
    }

    fn start_both(
        start_prometheus: impl FnOnce() -> Result<Prometheus, LabError> + Send,
        start_search: impl FnOnce() -> Result<Search, LabError>,
        recording: Option<Recording>,
    ) -> Result<Self, LabError> {
        let (prometheus, search) = thread::scope(|scope| {
            let prometheus = scope.spawn(start_prometheus);
            let search = start_search();
            // Propagate a panic from the other thread.
            (prometheus.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)), search)
        });
        let (prometheus, search) = (prometheus?, search?);
        Ok(Self {
            prometheus_url: prometheus.url.clone(),
            search_url: search.url.clone(),
            recording,
            _prometheus: prometheus,
            _search: search,
        })
    }

    /// Returns the part of Inquest's configuration that names these servers as sources.
    pub fn config_toml(&self) -> String {
        let metrics = describe_source("prometheus-main", "prometheus", &self.prometheus_url);
        let logs = |name: &str, index: &str| {
            let source = describe_source(name, "search", &self.search_url);
            format!("{source}index = {index:?}\ntime_field = \"@timestamp\"\n")
        };
        let [first, second] = match self.recording {
            None => [logs("broker-logs", "broker-logs-*"), logs("app-logs", "app-logs-*")],
            Some(recording @ Recording { name, .. }) => [
                logs(&format!("{name}-logs"), &recording.index()),
                describe_source(&format!("{name}-code"), "git", &recording.repository()),
            ],
        };
        [metrics, first, second].join("\n")
    }
}

fn describe_source(name: &str, kind: &str, url: &str) -> String {
    format!("[[source]]\nname = {name:?}\nkind = {kind:?}\nurl = {url:?}\n")
}

/// Starts only Prometheus, with the same folder layout as [`Lab::start`].
///
/// # Errors
///
/// See [`Prometheus::start`].
pub fn prometheus_only(folder: &Path) -> Result<Prometheus, LabError> {
    Prometheus::start(&folder.join("prometheus"))
}

/// Starts only the search engine, with the same folder layout as [`Lab::start`].
///
/// # Errors
///
/// See [`Search::start`].
pub fn search_only(folder: &Path) -> Result<Search, LabError> {
    Search::start(&folder.join("search"))
}

/// The hex SHA-256 of the concatenated parts.
fn digest<'a>(parts: impl IntoIterator<Item = &'a [u8]>) -> String {
    let mut hasher = Sha256::new();
    for part in parts {
        hasher.update(part);
    }
    hex::encode(hasher.finalize())
}
