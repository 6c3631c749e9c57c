//! The limits of one request.

use std::cell::Cell;
use std::time::{Duration, Instant};

use axum::http::StatusCode;

use super::error::{Error, Result};
use crate::store::Document;

/// A hundred times as long as a typical search takes.
const DEADLINE: Duration = Duration::from_secs(10);
/// More than both families have in the drill's two weeks. It is about 60,000 ordinary lines.
const MAX_MEGABYTES_READ: usize = 30;
/// The largest page, and half as much again for the `top_hits` beside it.
const MAX_LINES_RETURNED: usize = 15_000;
/// The default of `search.max_buckets`.
const MAX_BUCKETS: usize = 65_536;
/// A word without a field is a clause for each field, so this allows for some hundred words.
const MAX_CLAUSES: usize = 4_096;

/// What a request has used. The searches of one `_msearch` share it.
pub struct Budget {
    started: Instant,
    allowed: Cell<Duration>,
    bytes_read: Cell<usize>,
    lines_returned: Cell<usize>,
    buckets: Cell<usize>,
    clauses: Cell<usize>,
}

impl Budget {
    pub fn start() -> Self {
        Self {
            started: Instant::now(),
            allowed: Cell::new(DEADLINE),
            bytes_read: Cell::new(0),
            lines_returned: Cell::new(0),
            buckets: Cell::new(0),
            clauses: Cell::new(0),
        }
    }

    /// Begins a search, whose `timeout` can only bring the deadline forward. The lines and clauses of
    /// an earlier search are no longer in memory, but its response is.
    pub(crate) fn begin_search(&self, timeout: Option<Duration>) {
        let wanted = timeout.map_or(DEADLINE, |timeout| self.elapsed().saturating_add(timeout));
        self.allowed.set(wanted.min(DEADLINE));
        self.bytes_read.set(0);
        self.clauses.set(0);
    }

    pub fn elapsed(&self) -> Duration {
        self.started.elapsed()
    }

    pub(crate) fn check_deadline(&self) -> Result<()> {
        let allowed = self.allowed.get();
        if self.elapsed() <= allowed {
            return Ok(());
        }
        let reason = format!("the search took longer than [{}ms]", allowed.as_millis());
        Err(Error::new("search_timeout_exception", reason).with_status(StatusCode::GATEWAY_TIMEOUT))
    }

    pub fn read_lines(&self, lines: &[Document]) -> Result<()> {
        let bytes = lines.iter().map(Document::measure).sum();
        self.spend(&self.bytes_read, bytes, MAX_MEGABYTES_READ * 1_000_000, || {
            Error::unsupported(format!(
                "a search of more than [{MAX_MEGABYTES_READ}mb] of lines; choose fewer days or indices"
            ))
        })
    }

    pub(crate) fn return_lines(&self, count: usize) -> Result<()> {
        self.spend(&self.lines_returned, count, MAX_LINES_RETURNED, || {
            Error::unsupported(format!("a response with more than [{MAX_LINES_RETURNED}] hits"))
        })
    }

    pub(crate) fn add_bucket(&self) -> Result<()> {
        self.spend(&self.buckets, 1, MAX_BUCKETS, refuse_buckets)
    }

    /// Fails early if `count` further buckets would be too many.
    pub(crate) fn expect_buckets(&self, count: usize) -> Result<()> {
        if self.buckets.get() + count > MAX_BUCKETS { Err(refuse_buckets()) } else { Ok(()) }
    }

    pub(crate) fn add_clause(&self) -> Result<()> {
        self.spend(&self.clauses, 1, MAX_CLAUSES, || {
            Error::new("too_many_clauses", format!("maxClauseCount is set to {MAX_CLAUSES}"))
        })
    }

    fn spend(
        &self,
        used: &Cell<usize>,
        count: usize,
        limit: usize,
        refuse: impl FnOnce() -> Error,
    ) -> Result<()> {
        used.set(used.get().saturating_add(count));
        if used.get() > limit { Err(refuse()) } else { self.check_deadline() }
    }
}

fn refuse_buckets() -> Error {
    let reason = format!(
        "Trying to create too many buckets. Must be less than or equal to: [{MAX_BUCKETS}] but this \
         number of buckets was exceeded."
    );
    Error::new("too_many_buckets_exception", reason)
}
