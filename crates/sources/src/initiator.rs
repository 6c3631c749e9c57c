//! Tells a source's queue whether somebody asked for a request.
//!
//! The mark is on the running work and not on a query, so that it also covers the lookups and the
//! parallel requests that a connector sends along the way.

use serde::{Deserialize, Serialize};

tokio::task_local! {
    static CURRENT: Initiator;
}

/// Who wants a request to be sent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Initiator {
    /// A person or an agent.
    #[default]
    User,
    /// Automatic work, which never takes a source's last free permit unless it has only one.
    Inquest,
}

impl Initiator {
    /// Attributes the requests of `work` to this initiator. A task that it spawns needs a scope of
    /// its own.
    pub fn scope<F: Future>(self, work: F) -> impl Future<Output = F::Output> {
        CURRENT.scope(self, work)
    }

    pub(crate) fn current() -> Self {
        CURRENT.try_with(|initiator| *initiator).unwrap_or_default()
    }

    /// How many of a source's `permits` its requests must leave free.
    pub(crate) fn count_reserved(self, permits: usize) -> usize {
        usize::from(self == Self::Inquest && permits > 1)
    }
}
