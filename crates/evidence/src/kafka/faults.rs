//! The faults that move leaders, or keep them from moving, while every broker is up.
//!
//! The broker that leads most is then a healthy one, and an election cannot help.

use super::{Broker, Distribution};
use crate::display::format_count;

/// What Kafka itself reports beside the leader counts. The default says nothing about its health.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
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
    pub fn describe_faults(&self) -> Vec<String> {
        let mut sentences = Vec::new();
        if self.faults.lacks_controller {
            sentences.push("No controller reports that it is active.".to_owned());
        }
        let damaged =
            self.counts.brokers.iter().filter(|broker| self.has_offline_directory(broker));
        match Vec::from_iter(damaged.map(Broker::called)).as_slice() {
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
