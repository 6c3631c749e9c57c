//! Connection URLs and the pool.

use super::tunnel::{FAILURE_CODE, Tunnel};
use crate::StoreError;
use crate::sql::within;
use sqlx::postgres::{PgConnectOptions, PgPoolOptions, PgSslMode};
use sqlx::{ConnectOptions, Connection, Executor, PgConnection, PgPool, Row};
use std::io;
use std::time::Duration;
use url::Url;

const CONNECTIONS: u32 = 16;
pub(super) const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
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

const ONE_HOST: &str = "only one host is supported; use a name that always leads to the primary";
/// The value of `sslrootcert` that selects the system's authorities.
const SYSTEM_ROOTS: &str = "system";

/// The TLS files that the URL or variables such as `PGSSLROOTCERT` name.
pub(super) struct CertificateFiles {
    pub root: Option<String>,
    pub certificate: Option<String>,
    pub key: Option<String>,
}

impl CertificateFiles {
    pub(super) fn from_options(options: &PgConnectOptions) -> Self {
        // sqlx reveals them only in a URL, and panics if the user or host needs escaping there.
        let url = options.clone().username("user").socket("/socket").to_url_lossy();
        let find = |name: &str| {
            let (_, value) = url.query_pairs().find(|(key, _)| key == name)?;
            let file = value.strip_prefix("file: ").unwrap_or(&value);
            (!file.is_empty()).then(|| file.to_owned())
        };
        Self { root: find("sslrootcert"), certificate: find("sslcert"), key: find("sslkey") }
    }
}

/// Errors never quote the URL, which may contain a password.
pub(crate) fn parse_url(text: &str) -> Result<PgConnectOptions, StoreError> {
    let attempted = "use the database URL";
    let url = check_url(text).map_err(|why| StoreError::invalid(attempted, why))?;
    check_files(&url)?;
    let options = PgConnectOptions::from_url(&url).map_err(StoreError::database(attempted))?;
    if options.get_host().contains(',') {
        return Err(StoreError::invalid(attempted, ONE_HOST));
    }
    let options =
        choose_ssl_mode(options, &url).map_err(|why| StoreError::invalid(attempted, why))?;
    let name = options.get_application_name().unwrap_or("inquest").to_owned();
    Ok(options.application_name(&name))
}

/// Follows libpq, where `sslrootcert` can make the mode stricter.
fn choose_ssl_mode(options: PgConnectOptions, url: &Url) -> Result<PgConnectOptions, &'static str> {
    let has_mode = url.query_pairs().any(|(key, _)| key == "sslmode");
    match (CertificateFiles::from_options(&options).root.as_deref(), options.get_ssl_mode()) {
        (Some(SYSTEM_ROOTS), mode) if has_mode && !matches!(mode, PgSslMode::VerifyFull) => {
            Err("sslrootcert=system needs sslmode=verify-full")
        }
        // sqlx always trusts the system's authorities.
        (Some(SYSTEM_ROOTS), _) => {
            Ok(options.ssl_root_cert_from_pem(Vec::new()).ssl_mode(PgSslMode::VerifyFull))
        }
        (Some(_), PgSslMode::Require) => Ok(options.ssl_mode(PgSslMode::VerifyCa)),
        _ => Ok(options),
    }
}

fn check_url(text: &str) -> Result<Url, String> {
    const HINT: &str = "percent-encode special characters in the user name and password";
    if !text.starts_with("postgres://") && !text.starts_with("postgresql://") {
        return Err("it must start with postgres://".to_owned());
    }
    if lists_several_hosts(text) {
        return Err(ONE_HOST.to_owned());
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

/// Whether the URL has libpq's form `host1:5432,host2:5432`, or such a list in a parameter.
fn lists_several_hosts(text: &str) -> bool {
    let (address, query) = text.split_once('?').unwrap_or((text, ""));
    let after_user = address.rsplit('@').next().unwrap_or_default();
    let hosts = after_user.rsplit("://").next().and_then(|rest| rest.split('/').next());
    let mut parameters = url::form_urlencoded::parse(query.as_bytes());
    hosts.is_some_and(|hosts| hosts.contains(','))
        || parameters.any(|(key, value)| matches!(&*key, "host" | "port") && value.contains(','))
}

/// sqlx would report a missing certificate as a connection failure, without its path.
fn check_files(url: &Url) -> Result<(), StoreError> {
    for (key, path) in url.query_pairs() {
        if matches!(&*key, "sslrootcert" | "sslcert" | "sslkey")
            && (&*key, &*path) != ("sslrootcert", SYSTEM_ROOTS)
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
    connected
        .map_err(unwrap_tunnel_failure)
        .map_err(StoreError::database("connect to the database"))
}

/// The tunnel reports its failures in the database's format, but the database did not send them.
fn unwrap_tunnel_failure(error: sqlx::Error) -> sqlx::Error {
    match error {
        sqlx::Error::Database(error) if error.code().as_deref() == Some(FAILURE_CODE) => {
            sqlx::Error::Io(io::Error::other(error.message().to_owned()))
        }
        error => error,
    }
}

/// Opens the first connection, and fails if it shares its backend with a second one.
pub(super) async fn connect_unshared(
    options: &PgConnectOptions,
) -> Result<PgConnection, StoreError> {
    let attempted = "use the database";
    let (mut first, mut second) = (connect(options).await?, connect(options).await?);
    let compare = async {
        let is_shared = read_backend(&mut first).await? == read_backend(&mut second).await?;
        second.close().await?;
        Ok::<_, sqlx::Error>(is_shared)
    };
    if within(CONNECT_TIMEOUT, compare).await.map_err(StoreError::database(attempted))? {
        let why = "a connection pooler shares one session between connections";
        return Err(StoreError::invalid(attempted, why));
    }
    Ok(first)
}

/// Uses no prepared statement, which such a pooler may break.
async fn read_backend(connection: &mut PgConnection) -> sqlx::Result<i32> {
    connection.fetch_one("select pg_backend_pid()").await?.try_get(0)
}

pub(super) fn create_pool(options: PgConnectOptions, tunnel: Option<Tunnel>) -> PgPool {
    PgPoolOptions::new()
        .max_connections(CONNECTIONS)
        .acquire_timeout(ACQUIRE_TIMEOUT)
        .test_before_acquire(false)
        .after_connect(move |connection, _| {
            // The pool owns this closure, so the tunnel stays open as long as the pool exists.
            let _tunnel = &tunnel;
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
