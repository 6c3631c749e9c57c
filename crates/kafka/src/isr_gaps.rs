//! Which brokers are missing from the ISRs of a partial listing. It says nothing of other partitions.

use super::brokers::compare_names;
use super::{Distribution, Partition};
use evidence::display::format_count;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// More would bury the rest of a summary, and the table of brokers has them all.
const MAX_NAMED_BROKERS: usize = 5;

/// How one broker stands in the ISRs of the listed partitions that have a replica on it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct IsrGap {
    broker: String,
    missing: usize,
    present: usize,
    /// Partitions without a leader whose ISR has only this broker. Kafka keeps the last in-sync
    /// replica there even while it is down, so these do not count as `present`.
    last_in_sync: usize,
    is_missing_from_all: bool,
}

/// The broker that affects the most partitions comes first.
pub(super) fn find_isr_gaps(partitions: &[Partition]) -> Vec<IsrGap> {
    let mut brokers: BTreeMap<&String, IsrGap> = BTreeMap::new();
    for partition in partitions {
        // A replica that a reassignment is still adding is not expected in the ISR.
        for broker in partition.replicas.iter().filter(|id| !partition.adding.contains(id)) {
            let gap = brokers.entry(broker).or_default();
            if !partition.in_sync.contains(broker) {
                gap.missing += 1;
            } else if partition.leader.is_none() && partition.in_sync.len() == 1 {
                gap.last_in_sync += 1;
            } else {
                gap.present += 1;
            }
        }
    }
    let gaps = brokers.into_iter().map(|(broker, gap)| IsrGap {
        broker: broker.clone(),
        is_missing_from_all: gap.missing == partitions.len(),
        ..gap
    });
    let mut gaps: Vec<IsrGap> = gaps.filter(|gap| gap.count_affected() > 0).collect();
    gaps.sort_by(|one, other| compare_names(&one.broker, &other.broker));
    gaps.sort_by_key(|gap| Reverse(gap.count_affected()));
    gaps
}

impl IsrGap {
    fn count_affected(&self) -> usize {
        self.missing + self.last_in_sync
    }

    /// The words that follow "broker 2 is".
    fn describe(&self) -> String {
        let Self { missing, present, last_in_sync, .. } = *self;
        if self.is_missing_from_all {
            return "missing from every ISR".to_owned();
        }
        let offline = format_count(last_in_sync, "offline partition");
        let facts = [
            (missing > 0).then(|| format!("missing from {}", format_count(missing, "ISR"))),
            (last_in_sync > 0).then(|| format!("the last in-sync replica of {offline}")),
            Some(match present {
                0 => "in no other ISR".to_owned(),
                _ => format!("in {}", format_count(present, "other ISR")),
            }),
        ];
        facts.into_iter().flatten().collect::<Vec<_>>().join(" and ")
    }
}

impl Distribution {
    /// `None` unless the listing is partial and shows a broker that is out of sync or awaited.
    pub(super) fn describe_isr_gaps(&self) -> Option<String> {
        let named = self.isr_gaps.iter().take(MAX_NAMED_BROKERS).filter_map(|gap| {
            let broker = self.counts.brokers.iter().find(|broker| broker.id == gap.broker)?;
            Some(format!("{} is {}", self.label(broker), gap.describe()))
        });
        let mut clauses: Vec<String> = named.collect();
        let others = self.isr_gaps.len().saturating_sub(MAX_NAMED_BROKERS);
        if others > 0 {
            clauses
                .push(format!("this leaves out {}", format_count(others, "other affected broker")));
        }
        (!clauses.is_empty())
            .then(|| format!("Among the listed partitions, {}.", clauses.join("; ")))
    }
}
