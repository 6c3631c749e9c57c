//! Finds the one leader on whose partitions a group lags, if there is such a leader.
//!
//! It has most of the lagging partitions, or most of the lag. Either must be out of proportion to what it
//! leads, and more than chance. Whether the leader is the cause is for a person to say.
//!
//! For example, a topic has twelve partitions, of which nine lag, and one broker leads exactly those nine.
//! Nine partitions that are drawn at random would be these in 1 of 220 cases.

use super::flow::{Flow, MIN_GROWTH};
use super::leaders::Leaders;
use super::offsets::Partition;
use evidence::display::{format_share, format_value};
use evidence::time::Window;
use file_readers::files::readers::groups::Group;
use std::collections::{BTreeMap, BTreeSet};

/// A leader is named only if partitions drawn at random would gather on a leader as closely in fewer than
/// this share of cases. The usual 5% would exclude small topics: four partitions of six that lag, and are
/// exactly those of one broker, are 1 case in 15.
const MAX_CHANCE: f64 = 0.1;

/// What one leader has of a group's partitions.
pub(super) struct Concentration {
    leader: String,
    own: Load,
    total: Load,
    /// Whether every partition on which messages wait was read, so that the lagging ones can be counted.
    counts_lagging: bool,
}

/// Sums over some partitions of a group.
#[derive(Clone, Copy)]
struct Load {
    partitions: u32,
    /// Those whose lag has clearly grown, or whose commits have stopped.
    lagging: u32,
    /// Those whose lag is above the mean.
    above_mean: u32,
    lag: f64,
    /// Messages a second. `None` unless it is known for each of them.
    writes: Option<f64>,
}

/// One partition of the group.
struct Row<'a> {
    leader: &'a str,
    topic: &'a str,
    load: Load,
}

impl Concentration {
    /// `None` also if the leader of a partition is unknown. `group` must list all of its partitions.
    pub fn find(
        group: &Group,
        leaders: &Leaders,
        flow: &Flow,
        read: &[Partition<'_>],
        recent: Window,
    ) -> Option<Self> {
        let rows = list_rows(group, leaders, flow, read, recent)?;
        // If only one topic lags, the group's other topics say nothing about the leaders.
        let is_compared =
            |row: &&Row<'_>| flow.topic.as_ref().is_none_or(|topic| topic == row.topic);
        let compared: Vec<&Row<'_>> = rows.iter().filter(is_compared).collect();
        let mean_lag = compared.iter().map(|row| row.load.lag).sum::<f64>() / compared.len() as f64;
        let mut loads: BTreeMap<&str, Load> = BTreeMap::new();
        for row in &compared {
            let sum = loads.entry(row.leader).or_insert(Load::EMPTY);
            *sum = sum.plus(Load { above_mean: u32::from(row.load.lag > mean_lag), ..row.load });
        }
        let counts_lagging = !flow.is_partial;
        let leader = find_leader(&loads, counts_lagging)?;
        let own = Load::sum(rows.iter().filter(|row| row.leader == leader).map(|row| row.load));
        let total = Load::sum(rows.iter().map(|row| row.load));
        let found = Self { leader: leader.to_owned(), own, total, counts_lagging };
        (found.has_most_lagging() || is_most(own.lag, total.lag)).then_some(found)
    }

    fn has_most_lagging(&self) -> bool {
        self.counts_lagging && is_most(self.own.lagging.into(), self.total.lagging.into())
    }

    /// A sentence without its full stop.
    pub fn describe(&self) -> String {
        let Self { leader, own, total, .. } = self;
        let format = |count: u32| format_value(count.into(), "");
        let partitions = if !self.has_most_lagging() {
            let [own, total] = [own.partitions, total.partitions].map(format);
            format!("{own} of the group's {total} partitions")
        } else if own.lagging < total.lagging {
            format!("{} of the {} lagging partitions", own.lagging, total.lagging)
        } else if own.lagging == 2 {
            "Both lagging partitions".to_owned()
        } else {
            format!("All {} lagging partitions", own.lagging)
        };
        let writes = own.find_share_of_writes(total);
        let writes = writes.map(|share| format!(" and {} of the writes", format_share(share)));
        let [lag, total_lag] = [own.lag, total.lag].map(|lag| format_value(lag, ""));
        format!(
            "{partitions} are led by {leader}, with {lag} of {total_lag} lagging messages{}",
            writes.unwrap_or_default()
        )
    }
}

impl Load {
    const EMPTY: Self =
        Self { partitions: 0, lagging: 0, above_mean: 0, lag: 0.0, writes: Some(0.0) };

    fn plus(self, other: Self) -> Self {
        Self {
            partitions: self.partitions + other.partitions,
            lagging: self.lagging + other.lagging,
            above_mean: self.above_mean + other.above_mean,
            lag: self.lag + other.lag,
            writes: self.writes.zip(other.writes).map(|(own, other)| own + other),
        }
    }

    fn sum(loads: impl Iterator<Item = Self>) -> Self {
        loads.fold(Self::EMPTY, Self::plus)
    }

    /// `None` if some writes are unknown, or if there are none.
    fn find_share_of_writes(&self, total: &Self) -> Option<f64> {
        Some(self.writes? / total.writes?).filter(|share| share.is_finite())
    }
}

/// The partitions whose lag is known. `None` if the leader of one is not.
fn list_rows<'a>(
    group: &'a Group,
    leaders: &'a Leaders,
    flow: &Flow,
    read: &[Partition<'_>],
    recent: Window,
) -> Option<Vec<Row<'a>>> {
    let lagging: BTreeSet<&String> = flow.partitions.iter().collect();
    let measure = |one: &Partition<'_>| Some((one.name(), one.measure_rates(recent)?.written));
    let writes: BTreeMap<String, f64> = read.iter().filter_map(measure).collect();
    let mut rows = Vec::new();
    for partition in &group.partitions {
        let Some(lag) = partition.lag else { continue };
        let name = format!("{}-{}", partition.topic, partition.partition);
        let load = Load {
            partitions: 1,
            lagging: lagging.contains(&name).into(),
            lag: lag.max(0) as f64,
            writes: writes.get(&name).copied(),
            ..Load::EMPTY
        };
        rows.push(Row { leader: leaders.find_name(partition)?, topic: &partition.topic, load });
    }
    Some(rows)
}

fn find_leader<'a>(loads: &BTreeMap<&'a str, Load>, counts_lagging: bool) -> Option<&'a str> {
    let total = Load::sum(loads.values().copied());
    let is_beyond_chance = |own: &Load, count: fn(&Load) -> u32| {
        let draw = Draw { partitions: total.partitions, drawn: count(&total) };
        let chances = loads.values().map(|load| draw.measure_chance(load.partitions, count(own)));
        chances.sum::<f64>() < MAX_CHANCE
    };
    let by_partitions = |own: &Load| f64::from(own.partitions) / f64::from(total.partitions);
    let has_lagging_partitions = |own: &Load| {
        let share = f64::from(own.lagging) / f64::from(total.lagging);
        counts_lagging
            && stands_out(share, by_partitions(own))
            && is_beyond_chance(own, |load| load.lagging)
    };
    let has_lag = |own: &Load| {
        let expected = own.find_share_of_writes(&total).unwrap_or(by_partitions(own));
        // A single lagging partition has some leader anyway.
        own.lagging > 1
            && stands_out(own.lag / total.lag, expected)
            && is_beyond_chance(own, |load| load.above_mean)
    };
    let found = loads.iter().find(|(_, own)| has_lag(own));
    let found = found.or_else(|| loads.iter().find(|(_, own)| has_lagging_partitions(own)));
    found.map(|(leader, _)| *leader)
}

fn is_most(part: f64, whole: f64) -> bool {
    part > whole / 2.0
}

/// Whether a leader has most of something, and clearly more of it for each partition or write than the
/// other leaders. The factor is that by which lag swings anyway.
fn stands_out(share: f64, expected: f64) -> bool {
    is_most(share, 1.0)
        && share > expected
        && share * (1.0 - expected) >= MIN_GROWTH * expected * (1.0 - share)
}

/// Some of a number of partitions, chosen at random.
#[derive(Clone, Copy)]
struct Draw {
    partitions: u32,
    drawn: u32,
}

impl Draw {
    /// The chance that at least `hits` of the drawn partitions are among `led` given ones, by the
    /// hypergeometric distribution.
    fn measure_chance(self, led: u32, hits: u32) -> f64 {
        let Self { partitions, drawn } = self;
        let others = partitions - led;
        let (fewest, most) = (hits.max(drawn.saturating_sub(others)), led.min(drawn));
        if fewest > most {
            return 0.0;
        }
        let ways = log_choose(led, fewest) + log_choose(others, drawn - fewest);
        let mut log_chance = ways - log_choose(partitions, drawn);
        let mut chance = log_chance.exp();
        // Each term follows from the one before, which keeps the sum linear in the number of partitions.
        for count in fewest..most {
            let gained = f64::from(led - count) * f64::from(drawn - count);
            let lost = f64::from(count + 1) * f64::from(others + count + 1 - drawn);
            log_chance += (gained / lost).ln();
            chance += log_chance.exp();
        }
        chance
    }
}

/// The logarithm of the binomial coefficient, which itself would overflow.
fn log_choose(count: u32, chosen: u32) -> f64 {
    (0..chosen).map(|index| (f64::from(count - index) / f64::from(index + 1)).ln()).sum()
}

#[cfg(test)]
mod tests {
    use super::Draw;

    #[test]
    fn the_chance_is_the_tail_of_the_hypergeometric_distribution() {
        let assert_near = |partitions, drawn, led, hits, expected: f64| {
            let chance = Draw { partitions, drawn }.measure_chance(led, hits);
            assert!((chance - expected).abs() < 1e-9, "{chance} is not {expected}");
        };
        assert_near(12, 9, 9, 9, 1.0 / 220.0);
        assert_near(12, 9, 9, 0, 1.0);
        assert_near(12, 9, 1, 9, 0.0);
        // At least three right in a lottery of 6 from 49.
        assert_near(49, 6, 6, 3, 260_624.0 / 13_983_816.0);
    }
}
