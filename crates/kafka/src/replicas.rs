//! Metrics for offline and under-replicated partitions.

use super::placement::is_placement_query;
use evidence::query::promql;
use evidence::query::promql::context::has_context;
use evidence::reading::Series;
use evidence::time::Micros;
use evidence::values::number::Number;
use std::collections::BTreeSet;

/// The kind of unhealthy partition that a metric counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Missing {
    /// No leader. The active controller counts all of these and a standby reports zero, so the
    /// maximum is the count.
    Offline,
    /// Fewer replicas are in sync than there are. Each broker counts those that it leads, so a dead
    /// one counts none.
    UnderReplicated,
    /// Fewer are in sync than `min.insync.replicas`: it takes no `acks=all` writes. Counted by
    /// leaders too.
    UnderMinIsr,
}

impl Missing {
    /// Classifies a query; `None` if it counts something else.
    pub fn of(query: &str) -> Option<Self> {
        if has_context(query) || is_placement_query(query) {
            return None;
        }
        let text = query.to_ascii_lowercase();
        let counts = || promql::keeps_counts(query);
        if text.contains("offlinepartitionscount") && counts()
            || text.contains("kafka_topic_partitions") && text.contains("topic_partition_leader")
        {
            Some(Self::Offline)
        } else if text.contains("underminisrpartitioncount") && counts() {
            Some(Self::UnderMinIsr)
        } else if (text.contains("underreplicatedpartitions")
            || text.contains("under_replicated_partition"))
            && counts()
        {
            Some(Self::UnderReplicated)
        } else {
            None
        }
    }

    /// The term for such partitions.
    pub fn label(self) -> &'static str {
        match self {
            Self::Offline => "no leader",
            Self::UnderReplicated => "under-replicated",
            Self::UnderMinIsr => "under min-ISR",
        }
    }
}

/// The maximum at the latest sample time up to `at`, or else at the first.
pub fn largest(series: &[Series], at: Micros) -> Option<(Micros, Number)> {
    let points = || {
        series.iter().flat_map(|one| &one.points).filter(|point| point.value.value().is_finite())
    };
    let times: BTreeSet<Micros> = points().map(|point| point.at).collect();
    let at = times.range(..=at).next_back().or_else(|| times.first()).copied()?;
    let current = points().filter(|point| point.at == at);
    current
        .max_by(|one, other| one.value.value().total_cmp(&other.value.value()))
        .map(|point| (at, point.value.clone()))
}
