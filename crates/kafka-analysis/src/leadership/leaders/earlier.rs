//! Shows an earlier time of a live reading, from its spans alone.

use evidence::time::Micros;
use kafka::Circumstances;
use service_types::leaders::{Balance, BrokerLeaders, BrokerState, Leaders};

/// The counts that the history has for `at`. It does not have the faults and the replicas of that time, so
/// nothing is said of them. `None` if no broker has a count then.
pub fn rewind_leaders(present: &Leaders, at: Micros) -> Option<Leaders> {
    if at >= present.at {
        return Some(present.clone());
    }
    let rewind = |broker: &BrokerLeaders| {
        let led = broker.find_led(at);
        let is_blocked =
            broker.blocked.iter().any(|period| (period.start..period.end).contains(&at));
        let state = match led {
            _ if is_blocked => BrokerState::Blocked,
            None => BrokerState::NotReporting,
            Some(_) => BrokerState::Normal,
        };
        BrokerLeaders { led, state, ..broker.clone() }
    };
    let brokers: Vec<BrokerLeaders> = present.brokers.iter().map(rewind).collect();
    let total = add_counts(&brokers)?;
    let circumstances = Circumstances {
        is_total_known: present.circumstances.is_total_known
            && add_counts(&present.brokers) == Some(total),
        omits_idle_brokers: present.circumstances.omits_idle_brokers,
        ..Circumstances::default()
    };
    Some(Leaders {
        at,
        brokers,
        circumstances,
        balance: Balance::Unknown,
        choice: present.choice.clone(),
        coarse_history: present.coarse_history,
        ..Leaders::default()
    })
}

fn add_counts(brokers: &[BrokerLeaders]) -> Option<u64> {
    brokers.iter().filter_map(|broker| broker.led).reduce(u64::saturating_add)
}

#[cfg(test)]
mod tests {
    use super::*;
    use service_types::leaders::Span;

    #[test]
    fn an_earlier_time_has_its_own_counts_and_none_of_the_present_states() {
        let time = Micros::from_secs;
        let span = |start, end, led| Span { start: time(start), end: time(end), led };
        let broker = BrokerLeaders {
            led: Some(9),
            state: BrokerState::Elevated,
            spans: vec![span(0, 30, 3), span(60, 90, 9)],
            ..BrokerLeaders::default()
        };
        let mut present = Leaders { at: time(90), brokers: vec![broker], ..Leaders::default() };
        present.circumstances.faults.push("3 partitions are offline.".to_owned());
        let earlier = rewind_leaders(&present, time(15)).unwrap();
        assert_eq!(
            (earlier.brokers[0].led, earlier.brokers[0].state),
            (Some(3), BrokerState::Normal)
        );
        assert!(earlier.circumstances.faults.is_empty());
        assert_eq!(rewind_leaders(&present, time(45)), None);
    }
}
