//! Says which service uses which, as far as that was measured.
//!
//! A service uses those that it calls, those whose messages it consumes, and the machines that share
//! a name or an address with its instances.

use super::clusters::Clusters;
use crate::changes::relate::services::row::{Row, Rows, find_consumed_topic, find_published_topic};
use api::changes::Instance;
use std::collections::BTreeSet;

/// The row of a machine is named like `node db-1`.
const MACHINE: &str = "node";

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Use<'a> {
    user: &'a str,
    used: &'a str,
}

pub(super) struct Graph<'a> {
    pub rows: &'a Rows<'a>,
    pub clusters: Clusters<'a>,
    uses: BTreeSet<Use<'a>>,
}

impl<'a> Graph<'a> {
    pub fn new(rows: &'a Rows<'a>, instances: &'a [Instance]) -> Self {
        let mut uses = BTreeSet::new();
        for row in rows.iter() {
            let callees = row.own.iter().filter_map(|signal| signal.callee.as_deref());
            let publishers = list_publishers(row, rows).into_iter().map(|row| row.name.as_str());
            uses.extend(callees.chain(publishers).map(|used| Use { user: &row.name, used }));
        }
        for instance in instances {
            for host in instance.addresses.iter().chain([&instance.name]) {
                if let Some(machine) = rows.get(&format!("{MACHINE} {host}")) {
                    uses.insert(Use { user: &instance.service, used: &machine.name });
                }
            }
        }
        uses.retain(|pair| pair.user != pair.used);
        Self { rows, clusters: Clusters { instances }, uses }
    }

    pub fn uses(&self, user: &str, used: &str) -> bool {
        self.uses.iter().any(|pair| pair.user == user && pair.used == used)
    }

    /// The length of the shortest dependency path from `user` to `used`. Zero if they are the same
    /// service, and `None` if there is no path.
    pub fn count_steps(&self, user: &str, used: &str) -> Option<usize> {
        let mut reached = BTreeSet::from([user]);
        let mut steps = 0;
        while !reached.contains(used) {
            let pairs = self.uses.iter().filter(|pair| reached.contains(pair.user));
            let next: Vec<&str> =
                pairs.map(|pair| pair.used).filter(|name| !reached.contains(name)).collect();
            if next.is_empty() {
                return None;
            }
            reached.extend(next);
            steps += 1;
        }
        Some(steps)
    }

    pub fn has_users(&self, name: &str) -> bool {
        self.uses.iter().any(|pair| pair.used == name)
    }

    /// Whether it is known to use anything but its machines.
    pub fn has_callees(&self, name: &str) -> bool {
        self.uses.iter().any(|pair| pair.user == name && !is_machine(pair.used))
    }

    /// Whether nothing says who uses it or what it calls, as for a job, or a database without traces.
    pub fn is_unmapped(&self, name: &str) -> bool {
        !self.has_users(name) && !self.has_callees(name)
    }
}

pub(super) fn is_machine(name: &str) -> bool {
    name.split(' ').next() == Some(MACHINE)
}

pub(super) fn list_publishers<'a>(consumer: &Row<'_>, rows: &'a Rows<'a>) -> Vec<&'a Row<'a>> {
    let topics = consumer.list_topics(find_consumed_topic);
    if topics.is_empty() {
        return Vec::new();
    }
    rows.iter().filter(|row| !row.list_topics(find_published_topic).is_disjoint(&topics)).collect()
}
