//! Context series: what a query fetches beside its measurement, so that one response is enough to
//! judge it.

use super::queries::add_label;
use evidence::query::promql::context::LABEL;
use evidence::reading::Series;

/// What a context series holds. The label values are stored in evidence and must not change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Role {
    /// Present for each broker seen within the last day.
    Expected,
    /// The last leader count of a broker whose latest scrape failed.
    LastValue,
    /// When the sample was scraped, in Unix seconds.
    SampledAt,
    /// Real samples in the last five minutes.
    Samples,
    /// The net change of all leader counts over one minute. It is zero once a move has shown on
    /// both brokers.
    NetChange1m,
    /// The same over five minutes.
    NetChange5m,
    /// The controller's partition count.
    Partitions,
    Offline,
    UnderReplicated,
    NonPreferred,
    /// Partitions for which two exporters name different leaders.
    Conflicts,
    /// The broker's usual value of a signal.
    Baseline,
    /// Present while a signal has only fallen for a minute.
    Falling,
    /// Seconds since the broker's process started.
    Uptime,
    /// Present while `BrokerState` says that the broker is not running yet.
    Starting,
    /// Present for a short time after that too.
    WarmingUp,
    /// Present while `BrokerState` says that the broker is running.
    Running,
    /// Present while a broker has an offline log directory.
    OfflineDirectories,
    /// Present while no controller reports that it is active, although one did within the last day.
    NoController,
    /// By how much the controller's count of fenced brokers has risen within a day, if it has.
    Fenced,
    /// A count within a step that is above the counts at both of its ends.
    Peak,
    /// A count within a step that is below the counts at both of its ends.
    Trough,
}

const NAMES: [(Role, &str); 22] = [
    (Role::Expected, "expected"),
    (Role::LastValue, "last_value"),
    (Role::SampledAt, "sampled_at"),
    (Role::Samples, "samples"),
    (Role::NetChange1m, "net_change_1m"),
    (Role::NetChange5m, "net_change_5m"),
    (Role::Partitions, "partitions"),
    (Role::Offline, "offline"),
    (Role::UnderReplicated, "under_replicated"),
    (Role::NonPreferred, "non_preferred"),
    (Role::Conflicts, "conflicts"),
    (Role::Baseline, "baseline"),
    (Role::Falling, "falling"),
    (Role::Uptime, "uptime"),
    (Role::Starting, "starting"),
    (Role::WarmingUp, "warming_up"),
    (Role::Running, "running"),
    (Role::OfflineDirectories, "offline_directories"),
    (Role::NoController, "no_controller"),
    (Role::Fenced, "fenced"),
    (Role::Peak, "peak"),
    (Role::Trough, "trough"),
];

impl Role {
    /// `None` for a series of the measurement itself.
    pub fn of(series: &Series) -> Option<Self> {
        let value = series.label(LABEL)?;
        NAMES.iter().find(|(_, name)| *name == value).map(|(role, _)| *role)
    }

    /// Wraps a PromQL expression so that its series carry this role.
    pub fn tag(self, expression: &str) -> String {
        add_label(
            expression,
            LABEL,
            NAMES.iter().find(|(role, _)| *role == self).map_or("", |(_, name)| name),
        )
    }
}

pub(super) fn is_context(series: &Series) -> bool {
    series.label(LABEL).is_some()
}
