//! Runs the same cases on every kind of storage.

use crate::postgres::Postgres;
use futures::future::LocalBoxFuture;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions, Connection, Executor, PgConnection};
use std::sync::Arc;
use store::{Ledgers, Location, S3Config, Storage};
use tempfile::TempDir;

pub type Case = (&'static str, fn(Fixture) -> LocalBoxFuture<'static, ()>);

macro_rules! cases {
    ($($case:ident),* $(,)?) => { [$((stringify!($case), |fixture| Box::pin($case(fixture)))),*] };
}
pub(crate) use cases;

pub async fn run_on_sqlite(cases: &[Case]) {
    for (name, case) in cases {
        println!("case {name}");
        case(Fixture::Sqlite(tempfile::tempdir().unwrap())).await;
    }
}

pub async fn run_on_postgres(cases: &[Case], bucket: Option<S3Config>) {
    let postgres = Postgres::start();
    for (name, case) in cases {
        println!("case {name}");
        case(Fixture::Postgres(postgres.create_database(name).await, bucket.clone())).await;
    }
}

pub enum Fixture {
    Sqlite(TempDir),
    Postgres(String, Option<S3Config>),
}

impl Fixture {
    /// Opens an independent store, as another process would.
    pub async fn open_storage(&self) -> Storage {
        let location = match self {
            Self::Sqlite(folder) => Location::folder(folder.path()),
            Self::Postgres(url, None) => Location::postgres(url).unwrap(),
            Self::Postgres(url, Some(bucket)) => {
                Location::postgres(url).unwrap().with_s3(bucket.clone()).unwrap()
            }
        };
        Storage::open(&location).await.unwrap()
    }

    pub async fn open(&self) -> Arc<dyn Ledgers> {
        self.open_storage().await.ledgers()
    }

    /// Searches SQLite's raw files or Postgres's tables for `text`.
    pub async fn contains_text(&self, text: &str) -> bool {
        match self {
            Self::Sqlite(folder) => std::fs::read_dir(folder.path()).unwrap().any(|file| {
                let bytes = std::fs::read(file.unwrap().path()).unwrap_or_default();
                bytes.windows(text.len()).any(|window| window == text.as_bytes())
            }),
            Self::Postgres(url, _) => {
                let mut connection = PgConnection::connect(url).await.unwrap();
                let found: i64 = sqlx::query_scalar(
                    "select (select count(*) from events where convert_from(body, 'UTF8') like $1) + (select count(*) from docs where text like $1)",
                )
                .bind(format!("%{text}%"))
                .fetch_one(&mut connection)
                .await
                .unwrap();
                found > 0
            }
        }
    }

    /// Executes SQL directly, bypassing the store.
    pub async fn execute(&self, statement: &'static str) -> Result<u64, String> {
        match self {
            Self::Sqlite(folder) => {
                let mut connection = SqliteConnectOptions::new()
                    .filename(folder.path().join("inquest.db"))
                    .connect()
                    .await
                    .unwrap();
                connection
                    .execute(statement)
                    .await
                    .map(|done| done.rows_affected())
                    .map_err(|error| error.to_string())
            }
            Self::Postgres(url, _) => {
                let mut connection = PgConnection::connect(url).await.unwrap();
                connection
                    .execute(statement)
                    .await
                    .map(|done| done.rows_affected())
                    .map_err(|error| error.to_string())
            }
        }
    }
}
