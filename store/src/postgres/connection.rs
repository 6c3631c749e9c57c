//! Connection URLs and the pool.

use crate::StoreError;
use crate::sql::within;
use sqlx::postgres::{PgConnectOptions, PgPoolOptions, PgSslMode};
use sqlx::{ConnectOptions, Connection, Executor, PgConnection, PgPool, Row};
use std::time::Duration;
use url::Url;

const CONNECTIONS: u32 = 16;
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a request waits for a working connection before it reports an outage.
pub(super) const ACQUIRE_TIMEOUT: Duration = Duration::from_secs(3);
/// A connection that answered this recently is used without a ping.
const RECENTLY: Duration = Duration::from_millis(100);

/// Overrides server defaults that would break locking or durability. The idle timeout frees the
/// locks of a client that has vanished. JIT compilation takes longer than any of our statements.
const SESSION_SETTINGS: &str = "\
    set statement_timeout = '30s'; \
    set idle_in_transaction_session_timeout = '60s'; \
    set default_transaction_isolation = 'read committed'; \
    set jit = off; \
    select set_config('synchronous_commit', 'on', false) \
    where current_setting('synchronous_commit') = 'off'";

/// sqlx would log any other parameter with its value and ignore it, even a misspelled `sslmode`.
const PARAMETERS: [&str; 11] = [
    "sslmode",
    "sslrootcert",
    "sslcert",
    "sslkey",
    "host",
    "port",
    "dbname",
    "user",
    "password",
    "application_name",
    "options",
];

/// Errors never quote the URL, which may contain a password.
pub(crate) fn parse_url(text: &str) -> Result<PgConnectOptions, StoreError> {
    let attempted = "use the database URL";
    let url = check_url(text).map_err(|why| StoreError::invalid(attempted, why))?;
    check_files(&url)?;
    let mut options = PgConnectOptions::from_url(&url).map_err(StoreError::database(attempted))?;
    // As in libpq, `require` verifies the certificate when there is a root to verify it with.
    let has_root = url.query_pairs().any(|(key, _)| key == "sslrootcert");
    if has_root && matches!(options.get_ssl_mode(), PgSslMode::Require) {
        options = options.ssl_mode(PgSslMode::VerifyCa);
    }
    let name = options.get_application_name().unwrap_or("inquest").to_owned();
    Ok(options.application_name(&name))
}

fn check_url(text: &str) -> Result<Url, String> {
    const HINT: &str = "percent-encode special characters in the user name and password";
    if !text.starts_with("postgres://") && !text.starts_with("postgresql://") {
        return Err("it must start with postgres://".to_owned());
    }
    let url = Url::parse(text).map_err(|error| format!("{error}; {HINT}"))?;
    // A password with a raw `/`, `?` or `#` spills into the parts that error messages show.
    if url[url::Position::BeforePath..].contains('@') || url.fragment().is_some() {
        return Err(HINT.to_owned());
    }
    match url.query_pairs().position(|(key, _)| !PARAMETERS.contains(&&*key)) {
        Some(index) => {
            Err(format!("parameter {} is not one of {}", index + 1, PARAMETERS.join(", ")))
        }
        None => Ok(url),
    }
}

/// sqlx would report a missing certificate as a connection failure, without its path.
fn check_files(url: &Url) -> Result<(), StoreError> {
    for (key, path) in url.query_pairs() {
        if matches!(&*key, "sslrootcert" | "sslcert" | "sslkey")
            && let Err(source) = std::fs::File::open(&*path)
        {
            return Err(StoreError::Folder { attempted: "read", path: (&*path).into(), source });
        }
    }
    Ok(())
}

/// The URL without credentials and parameters.
pub(crate) fn describe(options: &PgConnectOptions) -> String {
    let database = options.get_database().unwrap_or_default();
    format!("postgres://{}:{}/{database}", options.get_host(), options.get_port())
}

/// Opens a connection outside the pool, without a statement timeout.
pub(super) async fn connect(options: &PgConnectOptions) -> Result<PgConnection, StoreError> {
    let connected = within(CONNECT_TIMEOUT, options.connect()).await;
    connected.map_err(StoreError::database("connect to the database"))
}

pub(super) fn create_pool(options: PgConnectOptions) -> PgPool {
    PgPoolOptions::new()
        .max_connections(CONNECTIONS)
        .acquire_timeout(ACQUIRE_TIMEOUT)
        .test_before_acquire(false)
        .after_connect(|connection, _| {
            Box::pin(async move { connection.execute(SESSION_SETTINGS).await.map(drop) })
        })
        .before_acquire(|connection, usage| Box::pin(is_alive(connection, usage.idle_for)))
        .after_release(|connection, _| Box::pin(is_reusable(connection)))
        .connect_lazy_with(options)
}

async fn is_alive(connection: &mut PgConnection, idle_for: Duration) -> sqlx::Result<bool> {
    if idle_for > RECENTLY {
        connection.ping().await?;
    }
    Ok(true)
}

/// Runs in the background, and discards a connection that
/// - does not answer, and would occupy its place in the pool until TCP gives up;
/// - is inside a transaction, as after a cancelled `begin`, where later writes would not commit;
/// - is read-only, because a new one may reach the new primary.
async fn is_reusable(connection: &mut PgConnection) -> sqlx::Result<bool> {
    let check = "select transaction_timestamp() = statement_timestamp() \
        and current_setting('transaction_read_only') = 'off'";
    within(ACQUIRE_TIMEOUT, connection.fetch_one(check)).await?.try_get(0)
}
