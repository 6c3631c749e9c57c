//! Backpressure that keeps part of each source's queue free for people.

use crate::queue::MAX_WAITING;
use ledger::model::actor::ActorKind;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// Agents are refused once the queue is 80% full.
const HIGH_WATER: usize = (MAX_WAITING * 4).div_ceil(5);
/// They are accepted again once it has drained to 20%.
const LOW_WATER: usize = MAX_WAITING / 5;

/// Counts queries from the moment they are accepted. A query reaches the queue only after it is
/// recorded, so a burst would slip past a check of the queue's own length.
pub(crate) struct AdmissionControl {
    permits: usize,
    load: Mutex<Load>,
}

#[derive(Default)]
struct Load {
    queries: usize,
    is_congested: bool,
}

/// Counts towards a source's load until dropped.
pub struct Admission(Arc<AdmissionControl>);

impl AdmissionControl {
    pub fn new(permits: usize) -> Arc<Self> {
        Arc::new(Self { permits, load: Mutex::default() })
    }

    /// `elsewhere` is the number of other servers' queries.
    pub fn admit(self: &Arc<Self>, actor: ActorKind, elsewhere: usize) -> Option<Admission> {
        let mut load = self.lock();
        let total = load.queries + elsewhere;
        load.is_congested |= total >= self.permits + HIGH_WATER;
        load.is_congested &= total > self.permits + LOW_WATER;
        if load.is_congested && actor != ActorKind::Person {
            return None;
        }
        load.queries += 1;
        Some(Admission(self.clone()))
    }

    fn lock(&self) -> MutexGuard<'_, Load> {
        self.load.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for Admission {
    fn drop(&mut self) {
        self.0.lock().queries -= 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn agents_are_refused_from_80_percent_until_20_percent() {
        let control = AdmissionControl::new(4);
        let mut admitted: Vec<_> =
            (0..100).filter_map(|_| control.admit(ActorKind::Agent, 0)).collect();
        // Of 64 places, 80% is 51.2 and 20% is 12.8.
        assert_eq!(admitted.len(), 4 + 52);
        assert!(control.admit(ActorKind::Person, 0).is_some());
        admitted.truncate(4 + 13);
        assert!(control.admit(ActorKind::Agent, 0).is_none());
        admitted.truncate(4 + 12);
        assert!(control.admit(ActorKind::Agent, 0).is_some());
        assert!(control.admit(ActorKind::Agent, 40).is_none());
    }
}
