//! The released ways to run single loops. [`Engine::start_loops`] starts them all.

use crate::Engine;
use crate::loops::Loop;
use futures::future::join_all;
use std::time::Duration;

impl Engine {
    #[doc(hidden)]
    pub async fn keep_following_store(self) {
        join_all([Loop::StoreSignals, Loop::StorePoll].map(|kind| kind.run(self.clone()))).await;
    }

    #[doc(hidden)]
    pub async fn keep_watching(self) {
        let loops = [
            Loop::WatchDiscovery,
            Loop::WatchSchedule,
            Loop::FollowingDiscovery,
            Loop::FollowingSchedule,
        ];
        join_all(loops.map(|kind| kind.run(self.clone()))).await;
    }

    #[doc(hidden)]
    pub async fn keep_purging(self) {
        Loop::Purge.run(self).await;
    }

    #[doc(hidden)]
    pub async fn keep_sweeping(self) {
        Loop::Sweep.run(self).await;
    }

    #[doc(hidden)]
    pub async fn keep_summarizing(self) {
        Loop::Summaries.run(self).await;
    }

    #[doc(hidden)]
    pub async fn keep_tidying_alerts(self, close_after: Option<Duration>) {
        Loop::AlertTidying { close_after }.run(self).await;
    }

    #[doc(hidden)]
    pub async fn supervise_first_looks(self, stopped: impl Future<Output = ()>) {
        tokio::select! {
            () = stopped => self.begin_shutdown(),
            () = Loop::LostFirstLooks.run(self.clone()) => {}
        }
    }
}
