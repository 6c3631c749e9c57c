//! Tracks which servers are alive, and receives notifications, on one dedicated connection.
//!
//! A server is alive while it has a row in `servers`. The others remove that row once it misses
//! enough of their checks. Counting checks instead of time means that a database outage counts
//! against nobody, so leases survive it.

use super::{ServerId, Signal, TIMEOUT};
use crate::{EVENTS_CHANNEL, StoreError};
use sqlx::postgres::{PgConnectOptions, PgListener, PgNotification, PgPoolOptions};
use sqlx::query;
use std::convert::Infallible;
use std::io::{self, ErrorKind};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::broadcast;
use tokio::task::JoinHandle;
use tokio::time::{MissedTickBehavior, interval, sleep, timeout};

pub(super) const VALUES_CHANNEL: &str = "inquest_values";

const CHECK_INTERVAL: Duration = Duration::from_millis(500);
/// A server without a connection has crashed, unless it reconnects within this many checks.
const DISCONNECTED_CHECKS: i64 = 6;
/// A server that is connected but silent for this many checks is frozen or cut off.
const SILENT_CHECKS: i64 = 75;
const RECONNECT_DELAY: Duration = Duration::from_millis(100);
/// The pool backs off by up to a fifth of this, which must be well within the checks above.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
const CLEANUP_INTERVAL: Duration = Duration::from_secs(60);

const HEARTBEAT: &str = "
    insert into servers (server_id) values ($1)
    on conflict (server_id) do update set missed_checks = 0";

/// The time condition keeps the pace independent of the number of servers.
const COUNT_CHECK: &str = "
    update servers set missed_checks = missed_checks + 1, checked_at = now()
    where server_id in (
        select server_id from servers
        where server_id <> $1 and checked_at < now() - interval '400 milliseconds'
        for update skip locked
    )";

const REMOVE_DEAD: &str = "
    delete from servers
    where case when missed_checks < $1 then false
               else missed_checks >= $2 or pg_try_advisory_xact_lock(server_id) end";

const REMOVE_EXPIRED: &str = "
    delete from shared_values
    where key in (select key from shared_values where expires_at <= now() for update skip locked)";

pub(super) struct Membership {
    pub options: Arc<PgConnectOptions>,
    pub server: ServerId,
    pub signals: broadcast::Sender<Signal>,
}

impl Membership {
    /// Registers the server, and keeps it registered until the task is aborted.
    pub async fn start(self) -> Result<JoinHandle<()>, StoreError> {
        let first = self.connect().await.map_err(StoreError::database("register this server"))?;
        Ok(tokio::spawn(self.stay_connected(first)))
    }

    async fn stay_connected(self, mut listener: PgListener) {
        loop {
            let Err(error) = self.listen(&mut listener).await;
            tracing::warn!(%error, "lost the database connection; reconnecting");
            listener = self.reconnect().await;
            tracing::info!("reconnected to the database");
            self.send(Signal::Missed);
        }
    }

    async fn reconnect(&self) -> PgListener {
        loop {
            sleep(RECONNECT_DELAY).await;
            if let Ok(Ok(listener)) = timeout(TIMEOUT, self.connect()).await {
                return listener;
            }
        }
    }

    async fn connect(&self) -> sqlx::Result<PgListener> {
        // With a pool of its own, dropping the listener closes the connection and frees its lock.
        let pool = PgPoolOptions::new()
            .max_connections(1)
            .acquire_timeout(CONNECT_TIMEOUT)
            .connect_lazy_with(PgConnectOptions::clone(&self.options));
        let mut listener = PgListener::connect_with(&pool).await?;
        listener.eager_reconnect(false);
        listener.listen(EVENTS_CHANNEL).await?;
        listener.listen(VALUES_CHANNEL).await?;
        // Shared, because the database may not have noticed the end of the previous connection.
        let lock = "select pg_advisory_lock_shared($1), \
                    set_config('synchronous_commit', 'off', false), \
                    set_config('default_transaction_isolation', 'read committed', false)";
        query(lock).bind(self.server.0).execute(&mut listener).await?;
        query(HEARTBEAT).bind(self.server.0).execute(&mut listener).await?;
        Ok(listener)
    }

    async fn listen(&self, listener: &mut PgListener) -> sqlx::Result<Infallible> {
        let (mut checks, mut cleanups) = (interval(CHECK_INTERVAL), interval(CLEANUP_INTERVAL));
        checks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                received = listener.try_recv() => {
                    let closed = || io::Error::from(ErrorKind::UnexpectedEof);
                    self.send(to_signal(&received?.ok_or_else(closed)?));
                }
                _ = checks.tick() => {
                    timeout(TIMEOUT, self.check(listener)).await.map_err(io::Error::from)??;
                }
                _ = cleanups.tick() => {
                    let cleanup = query(REMOVE_EXPIRED).execute(&mut *listener);
                    timeout(TIMEOUT, cleanup).await.map_err(io::Error::from)??;
                }
            }
        }
    }

    async fn check(&self, listener: &mut PgListener) -> sqlx::Result<()> {
        query(HEARTBEAT).bind(self.server.0).execute(&mut *listener).await?;
        query(COUNT_CHECK).bind(self.server.0).execute(&mut *listener).await?;
        let removal = query(REMOVE_DEAD).bind(DISCONNECTED_CHECKS).bind(SILENT_CHECKS);
        let count = removal.execute(&mut *listener).await?.rows_affected();
        if count > 0 {
            tracing::warn!(count, "taking over from servers that stopped responding");
            self.send(Signal::Missed);
        }
        Ok(())
    }

    fn send(&self, signal: Signal) {
        // Fails only while nobody is subscribed.
        let _ = self.signals.send(signal);
    }
}

fn to_signal(notification: &PgNotification) -> Signal {
    let payload = notification.payload();
    if notification.channel() == VALUES_CHANNEL {
        return Signal::Changed(payload.to_owned());
    }
    payload
        .split_once(' ')
        .and_then(|(ledger, seq)| Some(Signal::Appended(ledger.into(), seq.parse().ok()?)))
        .unwrap_or(Signal::Missed)
}
