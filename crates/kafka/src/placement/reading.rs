//! Builds a [`Placement`] from the response to its query, or from counts and listings.

use super::queries::{BROKER_LABEL, Part};
use super::{Leader, NO_LEADER, PlacedPartition, Placement, Steps};
use crate::brokers::compare_names;
use crate::{Broker, KnownBrokers, Partition};
use evidence::reading::Series;
use evidence::time::Micros;
use std::collections::{BTreeMap, BTreeSet};

const NO_LEADER_NAME: &str = "No leader";

/// What other evidence says about one time.
#[derive(Clone, Debug, Default)]
pub struct Moment {
    pub at: Micros,
    pub brokers: Vec<CountedBroker>,
    /// `None` if the evidence has only counts.
    pub partitions: Option<Vec<Partition>>,
}

#[derive(Clone, Debug, Default)]
pub struct CountedBroker {
    pub id: String,
    pub name: String,
    pub led: Option<u64>,
}

impl Placement {
    /// Reads the response to [`PlacementQueries::plan`](super::PlacementQueries::plan). `None` if it
    /// has no counts.
    pub fn read(series: &[Series], is_partial: bool) -> Option<Self> {
        let counts = series.iter().filter(|one| Part::of(one) == Some(Part::Partitions));
        let times = counts.clone().flat_map(|one| &one.points).map(|point| point.at);
        let mut builder = Builder::new(times.collect());
        builder.placement.times.first()?;
        builder.placement.is_partial = is_partial;

        let known = KnownBrokers::read(series);
        let ids = counts.filter_map(|one| one.label(BROKER_LABEL)).chain(known.ids());
        let mut ids: Vec<&str> = ids.collect::<BTreeSet<_>>().into_iter().collect();
        ids.sort_by(|left, right| compare_names(left, right));
        let to_broker = |id: &str| Broker {
            id: id.to_owned(),
            host: known.host(id).map(str::to_owned),
            ..Broker::default()
        };
        let brokers: Vec<Broker> = ids.into_iter().map(to_broker).collect();
        for broker in &brokers {
            builder.add_leader(&broker.id, &broker.label(&brokers));
        }
        for one in series {
            builder.add_series(one);
        }
        let mut placement = builder.finish();
        if !is_partial {
            placement.fill_idle_brokers();
        }
        Some(placement)
    }

    /// Of several moments with one time, the last counts.
    pub fn from_moments(moments: &[Moment]) -> Self {
        let by_time: BTreeMap<Micros, &Moment> =
            moments.iter().map(|moment| (moment.at, moment)).collect();
        let mut builder = Builder::new(by_time.keys().copied().collect());
        for (step, moment) in by_time.into_values().enumerate() {
            builder.add_moment(step, moment);
        }
        builder.finish()
    }

    /// A complete response has no sum for a broker that leads none of the partitions.
    fn fill_idle_brokers(&mut self) {
        for step in 0..self.times.len() {
            let find_zero = |sums: fn(&Leader) -> &Steps<f64>| {
                self.leaders.iter().find_map(|leader| sums(leader).get(step)).map(|_| 0.0)
            };
            let (writes, lag) =
                (find_zero(|leader| &leader.writes), find_zero(|leader| &leader.lag));
            for leader in
                self.leaders.iter_mut().filter(|leader| leader.partitions.get(step).is_none())
            {
                leader.partitions.set(step, Some(0));
                leader.writes.set(step, writes);
                leader.lag.set(step, lag);
            }
        }
    }
}

#[derive(Default)]
struct Builder {
    placement: Placement,
    /// The position of each leader, by its ID.
    positions: BTreeMap<String, usize>,
    partitions: BTreeMap<(String, u32), PlacedPartition>,
}

impl Builder {
    fn new(times: BTreeSet<Micros>) -> Self {
        let placement = Placement { times: times.into_iter().collect(), ..Placement::default() };
        Self { placement, ..Self::default() }
    }

    fn finish(self) -> Placement {
        Placement { partitions: self.partitions.into_values().collect(), ..self.placement }
    }

    /// Returns its position. A leader that is already known keeps its name.
    fn add_leader(&mut self, id: &str, name: &str) -> usize {
        let leaders = &mut self.placement.leaders;
        // Two sources may give one broker different IDs, such as its number and its pod.
        let find_known = || leaders.iter().position(|leader| leader.name == name);
        let position = self.positions.get(id).copied().or_else(find_known).unwrap_or_else(|| {
            let name = if id == NO_LEADER { NO_LEADER_NAME } else { name };
            leaders.push(Leader { id: id.to_owned(), name: name.to_owned(), ..Leader::default() });
            leaders.len() - 1
        });
        self.positions.insert(id.to_owned(), position);
        position
    }

    fn add_moment(&mut self, step: usize, moment: &Moment) {
        for CountedBroker { id, name, led } in &moment.brokers {
            let position = self.add_leader(id, name);
            self.set_count(position, step, *led);
        }
        let Some(partitions) = &moment.partitions else { return };
        let mut leaderless = 0;
        for listed in partitions {
            let id = listed.leader.as_deref().unwrap_or(NO_LEADER);
            let leader = self.add_leader(id, &crate::called(id));
            if listed.leader.is_none() {
                leaderless += 1;
                self.set_count(leader, step, Some(leaderless));
            }
            let partition = enter_partition(&mut self.partitions, &listed.topic, listed.partition);
            partition.leader.set(step, Some(leader));
            // A metric of leaders names no replicas.
            if !listed.replicas.is_empty() {
                partition.replicas.set(step, Some(listed.replicas.len() as u64));
                partition.in_sync.set(step, Some(listed.in_sync.len() as u64));
            }
        }
    }

    fn set_count(&mut self, position: usize, step: usize, count: Option<u64>) {
        if let Some(leader) = self.placement.leaders.get_mut(position) {
            leader.partitions.set(step, count);
        }
    }

    fn add_series(&mut self, series: &Series) -> Option<()> {
        let (part, times) = (Part::of(series)?, &self.placement.times);
        let counts = || read_steps(series, times, |text| text.parse::<u64>().ok());
        let amounts = || {
            read_steps(series, times, |text| {
                text.parse::<f64>().ok().filter(|value| value.is_finite())
            })
        };
        if let Some(topic) = series.label("topic") {
            let number = series.label("partition")?.parse().ok()?;
            let partition = enter_partition(&mut self.partitions, topic, number);
            match part {
                Part::Leader => {
                    partition.leader =
                        read_steps(series, times, |id| self.positions.get(id).copied());
                }
                Part::InSync => partition.in_sync = counts(),
                Part::Replicas => partition.replicas = counts(),
                Part::Writes => partition.writes = amounts(),
                Part::Lag => partition.lag = amounts(),
                Part::Partitions | Part::Brokers => {}
            }
            return Some(());
        }
        let position = *self.positions.get(series.label(BROKER_LABEL)?)?;
        let leader = self.placement.leaders.get_mut(position)?;
        match part {
            Part::Partitions => leader.partitions = counts(),
            Part::Writes => leader.writes = amounts(),
            Part::Lag => leader.lag = amounts(),
            Part::Leader | Part::InSync | Part::Replicas | Part::Brokers => {}
        }
        Some(())
    }
}

fn enter_partition<'a>(
    partitions: &'a mut BTreeMap<(String, u32), PlacedPartition>,
    topic: &str,
    number: u32,
) -> &'a mut PlacedPartition {
    partitions.entry((topic.to_owned(), number)).or_insert_with(|| PlacedPartition {
        topic: topic.to_owned(),
        number,
        ..PlacedPartition::default()
    })
}

fn read_steps<Value: Copy>(
    series: &Series,
    times: &[Micros],
    parse: impl Fn(&str) -> Option<Value>,
) -> Steps<Value> {
    let mut steps = Steps(Vec::new());
    for point in &series.points {
        if let Ok(step) = times.binary_search(&point.at) {
            steps.set(step, parse(point.value.text()));
        }
    }
    steps
}
