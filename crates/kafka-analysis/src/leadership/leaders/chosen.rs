//! Puts the counts of some partitions beside those of the whole cluster.
//!
//! kafka_exporter knows who leads a partition, and which brokers are in the cluster. Every other state
//! comes from the brokers' own metrics, which are read with the cluster's counts.

use evidence::display::format_grouped;
use kafka::{Broker, KnownBrokers};
use service_types::leaders::{Balance, BrokerLeaders, BrokerState, Leaders};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// Counts that are further apart than the longest usual scrape interval do not describe one time.
pub(super) const MAX_SECS_APART: i64 = 60;
const OPENING: &str = "In the whole cluster";

/// Gives the brokers of `chosen` the names and states that they have in the cluster, and repeats each fault
/// of the cluster that their lanes do not show.
pub fn join_cluster(mut chosen: Leaders, cluster: Option<Leaders>) -> Leaders {
    let cluster = cluster.filter(|cluster| chosen.at <= cluster.at.plus_secs(MAX_SECS_APART));
    let Some(cluster) = cluster else { return chosen };
    let shares_hosts = chosen
        .brokers
        .iter()
        .any(|own| cluster.brokers.iter().any(|other| has_same_host(own, other)));
    let is_same = if shares_hosts { has_same_host } else { has_same_id };
    for own in &mut chosen.brokers {
        let mut candidates = cluster.brokers.iter().filter(|other| is_same(own, other));
        let (Some(other), None) = (candidates.next(), candidates.next()) else { continue };
        own.name.clone_from(&other.name);
        own.blocked.clone_from(&other.blocked);
        own.throttled.clone_from(&other.throttled);
        // A broker whose own scrape fails may still be in the cluster.
        if other.state != BrokerState::NotReporting {
            own.state = own.state.max(other.state);
        }
    }
    let faults = list_hidden_faults(&chosen, &cluster);
    if !faults.is_empty() {
        chosen.circumstances.faults.push(format!("{OPENING}: {}", faults.join(" ")));
    }
    // Only the cluster's counts come with the state of the replicas, and with what would fix a skew.
    if !cluster.caveats.is_empty() {
        chosen.caveats.push(format!("{OPENING}: {}", cluster.caveats.join(" ")));
    }
    chosen.cluster = Some(Box::new(cluster));
    chosen
}

fn has_same_host(own: &BrokerLeaders, other: &BrokerLeaders) -> bool {
    let address = other.id.rsplit_once(':').map_or(other.id.as_str(), |(host, _port)| host);
    own.name == other.name || own.host.as_deref() == Some(address)
}

/// Also matches an ID with the pod whose name ends in it.
fn has_same_id(own: &BrokerLeaders, other: &BrokerLeaders) -> bool {
    let broker = Broker { id: own.id.clone(), ..Broker::default() };
    broker.has_name(&other.id, &KnownBrokers::default())
}

fn list_hidden_faults(chosen: &Leaders, cluster: &Leaders) -> Vec<String> {
    let is_hidden = |other: &&BrokerLeaders| {
        // The cluster's own faults name the brokers with an offline log directory.
        matches!(
            other.state,
            BrokerState::NotReporting | BrokerState::Blocked | BrokerState::Elevated
        ) && !chosen.brokers.iter().any(|own| own.name == other.name && own.state == other.state)
    };
    let mut names: BTreeMap<Reverse<BrokerState>, Vec<&str>> = BTreeMap::new();
    for broker in cluster.brokers.iter().filter(is_hidden) {
        names.entry(Reverse(broker.state)).or_default().push(&broker.name);
    }
    let describe = |(Reverse(state), names): (Reverse<BrokerState>, Vec<&str>)| {
        let verb = if names.len() == 1 { "is" } else { "are" };
        let state = match state {
            BrokerState::Blocked => "blocked",
            BrokerState::Elevated => "slower than usual",
            _ => "not reporting",
        };
        format!("{} {verb} {state}.", names.join(", "))
    };
    cluster.circumstances.faults.iter().cloned().chain(names.into_iter().map(describe)).collect()
}

/// Such as `In the whole cluster, it leads 15 of 36.`, to follow the `lead` of the headline about `chosen`.
/// `None` without counts of the whole cluster from the same time.
pub(in crate::leadership) fn compare_with_cluster(chosen: &Leaders, lead: &str) -> Option<String> {
    let cluster = chosen.cluster.as_deref().filter(|cluster| {
        cluster.population.is_none() && cluster.at <= chosen.at.plus_secs(MAX_SECS_APART)
    })?;
    let is_past = chosen.find_history().is_some_and(|window| chosen.at < window.end);
    let verb = if is_past { "led" } else { "leads" };
    let total: u64 = cluster.brokers.iter().filter_map(|broker| broker.led).sum();
    let describe = |subject: &str, broker: &BrokerLeaders| {
        let led = format_grouped(broker.led?);
        Some(if cluster.circumstances.is_total_known {
            format!("{subject} {verb} {led} of {}", format_grouped(total))
        } else {
            format!("{subject} {verb} {led}")
        })
    };
    let busiest = cluster.brokers.iter().min_by_key(|broker| Reverse(broker.led))?;
    let is_subject = |broker: &&BrokerLeaders| {
        broker.state != BrokerState::NotReporting && lead.starts_with(&format!("{} ", broker.name))
    };
    let clause = match cluster.brokers.iter().find(is_subject) {
        Some(subject) if cluster.balance == Balance::Skewed && busiest.led > subject.led => {
            format!("{}, and {}", describe("it", subject)?, describe(&busiest.name, busiest)?)
        }
        Some(subject) => describe("it", subject)?,
        None if cluster.balance == Balance::Even => "leadership is even".to_owned(),
        None => describe(&busiest.name, busiest)?,
    };
    Some(format!("{OPENING}, {clause}."))
}

#[cfg(test)]
mod tests {
    use super::*;
    use kafka::Circumstances;

    fn count(brokers: &[(&str, &str, u64)]) -> Leaders {
        let to_broker = |&(id, name, led): &(&str, &str, u64)| BrokerLeaders {
            id: id.to_owned(),
            name: name.to_owned(),
            led: Some(led),
            ..BrokerLeaders::default()
        };
        Leaders {
            brokers: brokers.iter().map(to_broker).collect(),
            circumstances: Circumstances { is_total_known: true, ..Circumstances::default() },
            ..Leaders::default()
        }
    }

    #[test]
    fn a_broker_has_its_name_and_state_from_the_cluster() {
        let mut cluster = count(&[("kafka-1", "kafka-1", 15), ("kafka-2", "kafka-2", 21)]);
        cluster.brokers[0].state = BrokerState::Blocked;
        let joined =
            join_cluster(count(&[("1", "broker 1", 9), ("2", "broker 2", 3)]), Some(cluster));
        assert_eq!(joined.brokers[0].name, "kafka-1");
        assert_eq!(joined.brokers[0].state, BrokerState::Blocked);
        assert!(joined.circumstances.faults.is_empty());
        let compare = |lead| compare_with_cluster(&joined, lead).unwrap();
        assert_eq!(compare("kafka-1 leads 9."), "In the whole cluster, it leads 15 of 36.");
        assert_eq!(compare("Leadership is even."), "In the whole cluster, kafka-2 leads 21 of 36.");
    }

    #[test]
    fn an_address_outweighs_the_number_of_a_pod() {
        let cluster = count(&[("kafka-0", "kafka-0", 15), ("kafka-1", "kafka-1", 21)]);
        let joined =
            join_cluster(count(&[("1", "kafka-0", 9), ("2", "kafka-1", 3)]), Some(cluster));
        assert_eq!(joined.brokers[0].name, "kafka-0");
    }

    #[test]
    fn a_choice_hides_no_fault_of_the_cluster() {
        let mut cluster = count(&[("a:9404", "a", 30), ("b:9404", "b", 0)]);
        cluster.brokers[1].state = BrokerState::NotReporting;
        cluster.circumstances.faults.push("6 partitions are offline.".to_owned());
        let joined = join_cluster(count(&[("1", "broker 1", 12)]), Some(cluster));
        assert_eq!(
            joined.circumstances.faults,
            ["In the whole cluster: 6 partitions are offline. b is not reporting."]
        );
    }
}
