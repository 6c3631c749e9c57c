//! Serves pages from a fixed incident, to test the HTML that is sent before hydration.

mod evidence;
mod incident;
mod overview;

use core_services::auth::{Auth, NewPerson};
use engine::{Engine, Parts};
use incident::NOW;
use reqwest::StatusCode;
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

/// Turns a hang into a failure, even on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);

/// A server with the [`incident`], whose clock stands at [`NOW`].
struct Site {
    engine: Engine,
    url: String,
    client: reqwest::Client,
    _running: (TempDir, watch::Sender<bool>),
}

impl Site {
    async fn start() -> Self {
        store::tls::install_provider();
        let folder = tempfile::tempdir().unwrap();
        let engine = start_engine(&folder).await;
        for name in ["ana", "ben", "cora", "dan"] {
            let person = NewPerson { name, admin: false, agent: false };
            engine.auth.add_without_password(&name.into(), person, NOW).await.unwrap();
        }
        incident::store(&engine).await;
        let (stop, stopped) = watch::channel(false);
        let url = serve(server::http::router(engine.clone(), stopped)).await;
        let client = reqwest::Client::builder().no_proxy().timeout(TIMEOUT).build().unwrap();
        Self { engine, url, client, _running: (folder, stop) }
    }

    /// Requests a page as `user`. An empty `user` is not signed in.
    async fn get(&self, user: &str, path: &str) -> reqwest::Response {
        let mut request = self.client.get(format!("{}{path}", self.url));
        if !user.is_empty() {
            let secret = self.engine.auth.session_for(&user.into(), NOW).await.unwrap();
            request = request.header("cookie", format!("inquest={secret}"));
        }
        request.send().await.unwrap()
    }

    /// Asserts status 200, and returns the HTML without hydration markers.
    async fn page(&self, user: &str, path: &str) -> String {
        let response = self.get(user, path).await;
        assert_eq!(response.status(), StatusCode::OK, "{path}");
        response.text().await.unwrap().replace("<!>", "").replace("<!---->", "")
    }
}

async fn serve(router: axum::Router) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(axum::serve(listener, router).into_future());
    url
}

/// Its sources answer every request with 404.
async fn start_engine(folder: &TempDir) -> Engine {
    let url = serve(axum::Router::new()).await;
    let config = format!(
        "[[source]]\nname = 'prometheus-main'\nkind = 'prometheus'\nurl = '{url}/prometheus'\n\
         [[source]]\nname = 'search-main'\nkind = 'search'\nurl = '{url}/search'\nindex = 'kafka-*'"
    );
    let config = Config::parse(&config, "inquest.toml".as_ref(), &|_| None).unwrap();
    let data = DataFolder::create(folder.path()).unwrap();
    let (store, clock) = (SqliteStore::open(&data).await.unwrap(), Clock::fixed(NOW));
    // The engine of a server would end the pending query, which nobody is running.
    Engine::for_command_line(Parts {
        auth: Auth::new(store.people()),
        store: Arc::new(store),
        bodies: Arc::new(FileBlobStore::new(data.blobs())),
        sources: Sources::new(&config.sources, clock.clone()).unwrap(),
        clock,
        build: "test".into(),
        public_url: String::new(),
        demo: false,
    })
}

/// Returns the HTML from `from` up to the next `to`.
fn extract<'a>(html: &'a str, from: &str, to: &str) -> &'a str {
    let start = html.find(from).unwrap_or_else(|| panic!("the page has no {from}"));
    let rest = &html[start..];
    &rest[..rest.find(to).unwrap_or_else(|| panic!("nothing ends {from}"))]
}
