//! Configured sources with a temporary blob store.

use evidence::query::{Query, QuerySpec};
use evidence::time::{Micros, Window};
use ledger::id::LedgerId;
use ledger::model::event::BlobRef;
use sources::clock::Clock;
use sources::config::{Config, ConfigError};
use sources::{Answer, QueryOutcome, QueryRequest, Sources};
use std::path::Path;
use std::sync::Arc;
use store::blobs::{BlobStore, FileBlobStore};
use tempfile::TempDir;
use tokio_util::sync::CancellationToken;

/// 10 September 2026, 13:00:00 UTC.
pub const START: Micros = Micros(1_789_045_200_000_000);

pub const ONE_SERIES: &str = r#"{"status":"success","data":{"resultType":"matrix","result":[{"metric":{"__name__":"up"},"values":[[1789045200,"1"]]}]}}"#;

pub struct Fixture {
    pub sources: Sources,
    pub blobs: Arc<FileBlobStore>,
    pub clock: Clock,
    /// Deleted on drop.
    pub _folder: TempDir,
}

pub fn ledger() -> LedgerId {
    LedgerId("0199-test".to_owned())
}

impl Fixture {
    /// Parses `config` with `TOKEN=s3cret` in the environment.
    pub fn new(config: &str) -> Self {
        let clock = Clock::fixed(START);
        let config = parse(config).unwrap();
        let folder = tempfile::tempdir().unwrap();
        Self {
            sources: Sources::new(&config.sources, clock.clone()).unwrap(),
            blobs: Arc::new(FileBlobStore::new(folder.path().to_owned())),
            clock,
            _folder: folder,
        }
    }

    /// One source with source options. It is named after its kind.
    pub fn with_options(kind: &str, url: &str, keys: &str) -> Result<Self, ConfigError> {
        let text = format!("[[source]]\nname = '{kind}'\nkind = '{kind}'\nurl = '{url}'\n{keys}");
        let (config, options) =
            Config::parse_with_options(&text, Path::new("inquest.toml"), &read_variable)?;
        let empty = Self::new("");
        Ok(Self {
            sources: Sources::with_options(&config.sources, &options, empty.clock.clone())?,
            ..empty
        })
    }

    /// One Prometheus named `metrics`. `policy` is the content of its inline table.
    pub fn prometheus(url: &str, policy: &str) -> Self {
        Self::new(&format!(
            "[[source]]\nname = \"metrics\"\nkind = \"prometheus\"\nurl = \"{url}\"\npolicy = {{ {policy} }}\n"
        ))
    }

    /// One search engine named `logs`.
    pub fn search(url: &str) -> Self {
        Self::new(&format!(
            "[[source]]\nname = \"logs\"\nkind = \"search\"\nurl = \"{url}\"\nindex = \"kafka-*\"\n"
        ))
    }

    pub async fn run_query(&self, request: QueryRequest) -> QueryOutcome {
        self.sources.run_query(request, self.blobs.as_ref(), CancellationToken::new()).await
    }

    /// Runs `up` on `metrics`.
    pub async fn answer(&self) -> Answer {
        self.answer_to("metrics", range("up")).await
    }

    pub async fn answer_to(&self, source: &str, query: Query) -> Answer {
        match self
            .run_query(QueryRequest {
                source: source.to_owned(),
                query,
                ..request("E-1", "a", "up")
            })
            .await
        {
            QueryOutcome::Answered(answer) => *answer,
            other => panic!("not answered: {other:?}"),
        }
    }

    pub async fn read_blob(&self, raw: &BlobRef) -> Vec<u8> {
        self.blobs.read(&ledger(), &raw.body).await.unwrap()
    }
}

pub fn parse(config: &str) -> Result<Config, ConfigError> {
    Config::parse(config, Path::new("inquest.toml"), &read_variable)
}

fn read_variable(name: &str) -> Option<String> {
    (name == "TOKEN").then(|| "s3cret".to_owned())
}

/// A three-hour range query with a 60 s step.
pub fn range(text: &str) -> Query {
    let window = Window::new(START, START.plus_secs(3 * 3_600)).unwrap();
    Query {
        ask: QuerySpec::PromqlRange { text: text.to_owned(), step_secs: 60, piece_secs: None },
        window,
    }
}

pub fn request(evidence: &str, stream: &str, text: &str) -> QueryRequest {
    QueryRequest {
        source: "metrics".to_owned(),
        query: range(text),
        ledger: ledger(),
        evidence: evidence.to_owned(),
        stream: stream.into(),
        who: "somebody".into(),
    }
}

/// Yields until the condition is true.
pub async fn until(mut condition: impl FnMut() -> bool) {
    let waiting = async {
        while !condition() {
            tokio::task::yield_now().await;
        }
    };
    tokio::time::timeout(std::time::Duration::from_secs(30), waiting).await.unwrap();
}
