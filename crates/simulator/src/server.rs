//! The listener, and the scenes that it serves.

use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::{Arc, PoisonError, RwLock};

use axum::Router;
use tokio::net::TcpListener;
use tokio::task::AbortHandle;

use crate::data::Stores;
use crate::drill::Drill;
use crate::store::Snapshot;
use crate::{elasticsearch, prometheus};

/// A period in the life of the cluster. Each has a Prometheus and an Elasticsearch of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scene {
    /// The lock convoy of September 2026.
    Convoy,
    /// The latest drill. It has no data until [`Simulator::play`] is called.
    Drill,
}

impl Scene {
    fn path(self) -> &'static str {
        match self {
            Self::Convoy => "convoy",
            Self::Drill => "drill",
        }
    }
}

/// Reads the time, as milliseconds since 1970.
type Clock = Arc<dyn Fn() -> i64 + Send + Sync>;

/// The running servers. Dropping it stops them.
pub struct Simulator {
    address: SocketAddr,
    drill: Arc<RwLock<Stores>>,
    task: AbortHandle,
}

impl Simulator {
    /// Listens on a free port of the loopback interface. Nothing is generated before a request.
    ///
    /// # Errors
    /// No port is free.
    pub async fn start(now_ms: impl Fn() -> i64 + Send + Sync + 'static) -> io::Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
        let address = listener.local_addr()?;
        let clock: Clock = Arc::new(now_ms);
        let convoy = Arc::new(RwLock::new(Stores::of_convoy()));
        let drill = Arc::new(RwLock::new(Stores::empty()));
        let routes =
            route(Scene::Convoy, &convoy, &clock).merge(route(Scene::Drill, &drill, &clock));
        let task = tokio::spawn(axum::serve(listener, routes).into_future()).abort_handle();
        Ok(Self { address, drill, task })
    }

    /// Replaces the drill, or the actions that have been taken in it.
    pub fn play(&self, drill: &Drill) {
        self.show(Stores::of_drill(drill));
    }

    /// Serves other data in the drill's place, such as the part of it that a real server holds.
    pub fn show(&self, stores: Stores) {
        *self.drill.write().unwrap_or_else(PoisonError::into_inner) = stores;
    }

    pub fn prometheus_url(&self, scene: Scene) -> String {
        format!("http://{}/{}/prometheus", self.address, scene.path())
    }

    pub fn elasticsearch_url(&self, scene: Scene) -> String {
        format!("http://{}/{}/elasticsearch", self.address, scene.path())
    }
}

impl Drop for Simulator {
    fn drop(&mut self) {
        self.task.abort();
    }
}

fn route(scene: Scene, stores: &Arc<RwLock<Stores>>, clock: &Clock) -> Router {
    let (stores, clock) = (stores.clone(), clock.clone());
    let read = move || (stores.read().unwrap_or_else(PoisonError::into_inner).clone(), clock());
    let read_again = read.clone();
    let metrics = prometheus::route(Arc::new(move || {
        let (stores, now_ms) = read();
        Snapshot { store: stores.metrics, now_ms }
    }));
    let logs = elasticsearch::route(Arc::new(move || {
        let (stores, now_ms) = read_again();
        Snapshot { store: stores.logs, now_ms }
    }));
    Router::new()
        .nest(&format!("/{}/prometheus", scene.path()), metrics)
        // Unlike `nest`, this also takes the request for `/`.
        .nest_service(&format!("/{}/elasticsearch", scene.path()), logs)
}
