//! Which partitions each broker leads over time, and how many writes and how much lag they carry.
//!
//! The source adds up the partitions of each leader, so those sums are complete. Of a large cluster,
//! only some single partitions are fetched.

mod queries;
mod reading;

pub use queries::{Census, Focus, MissingMetric, PlacementQueries, is_placement_query};
pub use reading::{CountedBroker, Moment};

use evidence::time::Micros;
use serde::{Deserialize, Serialize};

/// What Kafka reports as the leader of a partition that has none.
const NO_LEADER: &str = "-1";

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Placement {
    times: Vec<Micros>,
    pub leaders: Vec<Leader>,
    pub partitions: Vec<PlacedPartition>,
    /// Whether the source left out some series, so that every sum may be too low.
    pub is_partial: bool,
}

/// A broker, or else the partitions without a leader.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Leader {
    pub id: String,
    pub name: String,
    pub partitions: Steps<u64>,
    /// Messages per second.
    pub writes: Steps<f64>,
    pub lag: Steps<f64>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PlacedPartition {
    pub topic: String,
    pub number: u32,
    /// Positions in [`Placement::leaders`].
    pub leader: Steps<usize>,
    pub in_sync: Steps<u64>,
    pub replicas: Steps<u64>,
    pub writes: Steps<f64>,
    pub lag: Steps<f64>,
}

/// A value for each of [`Placement::times`], where it is known.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Steps<Value>(Vec<Option<Value>>);

impl<Value: Copy> Steps<Value> {
    pub fn get(&self, step: usize) -> Option<Value> {
        *self.0.get(step)?
    }

    fn set(&mut self, step: usize, value: Option<Value>) {
        if self.0.len() <= step {
            self.0.resize(step + 1, None);
        }
        if let Some(slot) = self.0.get_mut(step) {
            *slot = value;
        }
    }
}

/// How a partition came to its leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arrival {
    /// A position in [`Placement::leaders`].
    pub from: usize,
    /// The first sample with the new leader. The move itself was before it.
    pub by: Micros,
}

/// Whether a [`Leader`] with this ID is a broker.
pub fn is_broker(id: &str) -> bool {
    id != NO_LEADER
}

impl Placement {
    /// The times that have samples, in order.
    pub fn times(&self) -> &[Micros] {
        &self.times
    }

    /// The last step up to `at`, or else the first.
    pub fn find_step(&self, at: Micros) -> usize {
        self.times.partition_point(|time| *time <= at).saturating_sub(1)
    }

    /// The partition's last move from another broker, up to `step`. A pause without a leader, as
    /// during an election, hides neither where it came from nor that it stayed.
    pub fn find_arrival(&self, partition: &PlacedPartition, step: usize) -> Option<Arrival> {
        let present = partition.leader.get(step)?;
        let mut first_step = step;
        for earlier in (0..step).rev() {
            match partition.leader.get(earlier) {
                Some(leader) if leader == present => first_step = earlier,
                Some(from) if self.leaders.get(from).is_some_and(|other| is_broker(&other.id)) => {
                    return Some(Arrival { from, by: *self.times.get(first_step)? });
                }
                _ => {}
            }
        }
        None
    }
}
