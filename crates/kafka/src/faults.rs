//! The faults that move leaders, or keep them from moving, while every broker is up.
//!
//! The broker that leads most is then a healthy one, and an election cannot help.

use super::{Broker, Circumstances, Distribution, Shortfall};
use evidence::display::format_count;

/// What Kafka itself reports beside the leader counts. The default says nothing about its health.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterFaults {
    /// For a minute, no controller has reported that it is the active one.
    pub lacks_controller: bool,
    /// The ids of the brokers that have an offline log directory.
    pub offline_directories: Vec<String>,
    /// How many brokers the controller has fenced.
    pub fenced: u64,
}

impl Distribution {
    /// The faults that were reported at the time of the counts.
    pub fn faults(&self) -> &ClusterFaults {
        &self.faults
    }

    /// What a chart of the counts must know besides them.
    pub fn circumstances(&self) -> Circumstances {
        let mut faults = self.describe_faults();
        if let Some(count) = self.counts.no_leader.filter(|count| *count > 0) {
            let verb = if count == 1 { "is" } else { "are" };
            faults.push(format!("{} {verb} offline.", format_count(count, "partition")));
        }
        let shortfall = self.coverage.shortfall;
        Circumstances {
            is_total_known: self.totals().is_some(),
            is_unreliable: shortfall.is_some_and(|reason| reason != Shortfall::MissingBrokers),
            is_partial: shortfall == Some(Shortfall::PartialResponse),
            omits_idle_brokers: self.counts.only_leaders,
            faults,
        }
    }

    /// Whether something must be repaired before leadership can be evened out.
    pub fn needs_repair(&self) -> bool {
        self.faults != ClusterFaults::default()
            || self.counts.no_leader > Some(0)
            || !self.list_missing().is_empty()
    }

    /// Whether the broker is up, but cannot use one of its log directories.
    pub fn has_offline_directory(&self, broker: &Broker) -> bool {
        self.faults.offline_directories.contains(&broker.id)
    }

    /// A sentence for each kind of fault, the gravest first.
    pub(crate) fn describe_faults(&self) -> Vec<String> {
        let mut sentences = Vec::new();
        if self.faults.lacks_controller {
            sentences.push("No controller reports that it is active.".to_owned());
        }
        let damaged =
            self.counts.brokers.iter().filter(|broker| self.has_offline_directory(broker));
        match damaged.map(|broker| self.label(broker)).collect::<Vec<_>>().as_slice() {
            [] => {}
            [only] => sentences.push(format!("{only} has an offline log directory.")),
            names => {
                sentences.push(format!("Log directories are offline on {}.", names.join("; ")))
            }
        }
        if self.faults.fenced > 0 {
            let brokers = format_count(self.faults.fenced, "broker");
            sentences.push(format!("The controller has fenced {brokers}."));
        }
        sentences
    }
}
