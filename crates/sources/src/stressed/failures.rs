//! Remembers failed queries for the copies that were already queued behind them.

use crate::queue::MAX_WAITING;
use evidence::query::Query;
use ledger::id::LedgerId;
use std::collections::VecDeque;
use std::sync::{Mutex, PoisonError};
use std::time::Instant;

/// This server's latest failures. The incident records them only after the next query has started.
#[derive(Default)]
pub(crate) struct RecentFailures(Mutex<VecDeque<Failure>>);

struct Failure {
    ledger: LedgerId,
    query: Query,
    at: Instant,
}

impl RecentFailures {
    pub fn add(&self, ledger: &LedgerId, query: &Query) {
        let mut failures = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        failures.push_front(Failure {
            ledger: ledger.clone(),
            query: query.clone(),
            at: Instant::now(),
        });
        failures.truncate(MAX_WAITING);
    }

    /// Considers one incident only, because a refusal would reveal another one's query.
    pub(crate) fn list_since(&self, ledger: &LedgerId, since: Instant) -> Vec<Query> {
        let failures = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let own = failures.iter().filter(|one| one.at >= since && one.ledger == *ledger);
        own.map(|one| one.query.clone()).collect()
    }
}
