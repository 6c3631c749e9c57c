//! Lists the loops that every server runs, with their names in `/metrics` and their intervals.
//!
//! A loop finds its work in the store, so a failed round or a restart loses nothing. Where only one
//! server may act, the round takes a lease.

use crate::Engine;
use core_services::incidents::listing::QUIET_PERIOD;
use core_services::tasks::{Loops, Rounds, TaskCount};
use futures::FutureExt;
use futures::future::BoxFuture;
use sources::config::AutomationConfig;
use std::collections::BTreeMap;
use std::time::Duration;
use workflows::watches::WATCH_TASK;

const SECOND: Duration = Duration::from_secs(1);

pub(crate) enum Loop {
    /// Checks the health and the mode of each source, on the timers of the `sources` crate.
    SourceHealth,
    /// Applies the writes that other servers signal.
    StoreSignals,
    /// Covers lost signals, and writers that send none.
    StorePoll,
    /// Finds the watches that were started through another server.
    WatchDiscovery,
    WatchSchedule,
    /// Finds the alerts and actions from before a restart, or from a server that has gone.
    FollowingDiscovery,
    FollowingSchedule,
    /// Erases redacted text from the database's files.
    Purge,
    /// Removes the blobs that no event references.
    Sweep,
    /// Saves the summaries, in which other loops look for their incidents.
    Summaries,
    /// Finishes interrupted moves of alerts, and closes untouched incidents.
    AlertTidying {
        close_after: Option<Duration>,
    },
    /// Deletes the untouched incidents that have been closed for this long.
    Retention {
        delete_after: Duration,
    },
    /// Ends the first looks whose server has gone.
    LostFirstLooks,
}

impl Loop {
    pub fn run(self, engine: Engine) -> BoxFuture<'static, ()> {
        let tasks = engine.tasks.clone();
        let every = |interval, name| Rounds::new(&tasks, name, interval);
        match self {
            Self::SourceHealth => engine.sources.clone().keep_probing().boxed(),
            Self::StoreSignals => (*engine.incidents).clone().apply_signals().boxed(),
            Self::StorePoll => {
                (*engine.incidents).clone().poll_store(every(SECOND, "store_poll")).boxed()
            }
            Self::WatchDiscovery => (*engine.watcher)
                .clone()
                .discover_watches(every(5 * SECOND, "watch_discovery"))
                .boxed(),
            Self::WatchSchedule => {
                (*engine.watcher).clone().run_due_watches(every(SECOND, "watch_schedule")).boxed()
            }
            Self::FollowingDiscovery => (*engine.follower)
                .clone()
                .discover_incidents(every(60 * SECOND, "following_discovery"))
                .boxed(),
            Self::FollowingSchedule => (*engine.follower)
                .clone()
                .run_due_checks(every(SECOND / 2, "following_schedule"))
                .boxed(),
            Self::Purge => {
                (*engine.purger).clone().retry_purges(every(2 * SECOND, "purge")).boxed()
            }
            Self::Sweep => {
                (*engine.incidents).clone().sweep_daily(every(3_600 * SECOND, "sweep")).boxed()
            }
            Self::Summaries => {
                (*engine.incidents).clone().save_summaries(every(QUIET_PERIOD, "summaries")).boxed()
            }
            Self::AlertTidying { close_after } => (*engine.alerts)
                .clone()
                .tidy_alerts(every(2 * SECOND, "alert_tidying"), close_after)
                .boxed(),
            Self::Retention { delete_after } => (*engine.alerts)
                .clone()
                .delete_untouched_incidents(every(10 * SECOND, "retention"), delete_after)
                .boxed(),
            Self::LostFirstLooks => (*engine.alerts)
                .clone()
                .end_lost_first_looks(every(2 * SECOND, "lost_first_looks"))
                .boxed(),
        }
    }
}

impl Engine {
    /// Starts a server's loops. Call it once. The configuration says when the incidents that nobody has
    /// touched are closed and deleted.
    pub fn start_loops(&self, config: &AutomationConfig) -> Loops {
        let loops = [
            Loop::SourceHealth,
            Loop::StoreSignals,
            Loop::StorePoll,
            Loop::WatchDiscovery,
            Loop::WatchSchedule,
            Loop::FollowingDiscovery,
            Loop::FollowingSchedule,
            Loop::Purge,
            Loop::Sweep,
            Loop::Summaries,
            Loop::AlertTidying { close_after: config.close_untouched_after },
            Loop::LostFirstLooks,
        ];
        let retention =
            config.delete_untouched_after.map(|delete_after| Loop::Retention { delete_after });
        Loops::start(loops.into_iter().chain(retention).map(|kind| kind.run(self.clone())))
    }

    /// Leaves this server's first looks to another server or to the next start. A shutdown goes on with
    /// [`wait_for_runs`](core_services::queries::Queries::wait_for_runs) and [`Loops::stop`].
    pub fn begin_shutdown(&self) {
        self.tasks.stopping().cancel();
    }

    /// The tasks and loops that are running or due, by name.
    pub fn count_tasks(&self) -> BTreeMap<&'static str, TaskCount> {
        // Watches fall due by the time of day. They are counted first, so that one which starts
        // meanwhile is not missed.
        let due_watches = self.watcher.watches.count_due(self.clock.now());
        let mut counts = self.tasks.count();
        counts.entry(WATCH_TASK).or_default().due += due_watches;
        counts
    }
}
