//! Reduces a reading of the present, or stored evidence, to each broker's counts and state.

mod chosen;
mod earlier;
mod stored;

pub(super) use chosen::compare_with_cluster;
pub use chosen::join_cluster;
pub use earlier::rewind_leaders;
pub use stored::load_stored_leaders;

use super::headline::{describe_coverage, list_idle, qualify_remedy};
use super::history::{BrokerHistory, ClusterHistory};
use super::model::chart_leaders;
use evidence::reading::Series;
use evidence::time::{Micros, Window};
use kafka::{
    Broker, Condition, CountChange, Distribution, Hindrance, PresentCounts, Unavailability,
};
use service_types::leaders::{Balance, BrokerLeaders, BrokerState, Leaders, Span};

/// What is known of a broker up to a reading. A span or a period ends at the time of the reading if it
/// may have lasted until then.
#[derive(Default)]
struct Past {
    spans: Vec<Span>,
    blocked: Vec<Window>,
    throttled: Vec<Window>,
}

/// The first reading, whose past comes from the response to the query of the history.
pub fn start_leaders(counts: &PresentCounts, history: &[Series], at: Micros) -> Leaders {
    describe_present(counts, at, |broker| {
        let list = |hindrance| cut_periods(counts.list_periods(hindrance, broker, history), at);
        let mut changes = counts.list_changes(broker, history);
        changes.retain(|change| change.at <= at);
        Past {
            spans: join_spans(&changes, at),
            blocked: list(Hindrance::Blocked),
            throttled: list(Hindrance::Throttling),
        }
    })
}

/// A reading that follows `previous` without a gap.
pub fn continue_leaders(counts: &PresentCounts, previous: &Leaders, at: Micros) -> Leaders {
    let mut leaders = describe_present(counts, at, |broker| {
        let own = previous.brokers.iter().find(|earlier| earlier.id == broker.id);
        let Some(own) = own else { return Past::default() };
        let mut past = Past {
            spans: own.spans.clone(),
            blocked: own.blocked.clone(),
            throttled: own.throttled.clone(),
        };
        if let Some(last) = past.spans.last_mut().filter(|last| last.end == previous.at) {
            last.end = at;
        }
        for periods in [&mut past.blocked, &mut past.throttled] {
            if let Some(last) = periods.last_mut().filter(|last| last.end == previous.at) {
                last.end = at;
            }
        }
        past
    });
    leaders.coarse_history = previous.coarse_history;
    leaders
}

fn describe_present(
    counts: &PresentCounts,
    at: Micros,
    find_past: impl Fn(&Broker) -> Past,
) -> Leaders {
    let distribution = &counts.distribution;
    let missing = distribution.list_missing();
    let mut leaders = summarize(distribution, at, |broker| counts.find_condition(broker));
    for (shown, broker) in leaders.brokers.iter_mut().zip(&distribution.counts().brokers) {
        Past { spans: shown.spans, blocked: shown.blocked, throttled: shown.throttled } =
            find_past(broker);
        let is_blocked = counts.find_condition(broker) == Some(Condition::Blocked);
        end_periods(&mut shown.blocked, at, is_blocked);
        end_periods(&mut shown.throttled, at, counts.is_throttling(broker));
        let is_measured = broker.out.is_none() && !missing.contains(&broker);
        end_with(&mut shown.spans, CountChange { at, led: broker.led.filter(|_| is_measured) });
    }
    write_caveats(&mut leaders, distribution);
    leaders
}

/// A change is dated a second before the reading, so that only the current count has a span up to it.
fn end_with(spans: &mut Vec<Span>, CountChange { at, led }: CountChange) {
    let start = at.plus_secs(-1);
    if let Some(last) = spans.last_mut().filter(|last| last.end == at) {
        if Some(last.led) == led {
            return;
        }
        last.end = start;
    }
    spans.retain(|span| span.start < span.end);
    spans.extend(led.map(|led| Span { start, end: at, led }));
}

/// Like [`end_with`], so that only a state that lasts has a period up to the reading.
fn end_periods(periods: &mut Vec<Window>, at: Micros, is_lasting: bool) {
    let change = at.plus_secs(-1);
    match periods.last_mut().filter(|last| last.end == at) {
        Some(last) if !is_lasting => last.end = change,
        None if is_lasting => periods.push(Window { start: change, end: at }),
        _ => {}
    }
    periods.retain(|period| period.start < period.end);
}

fn cut_periods(periods: Vec<Window>, end: Micros) -> Vec<Window> {
    let begun = periods.into_iter().filter(|period| period.start < end);
    begun.map(|period| Window { end: period.end.min(end), ..period }).collect()
}

/// Each count holds until the next change, and the last one until `end`.
fn join_spans(changes: &[CountChange], end: Micros) -> Vec<Span> {
    let ends = changes.iter().skip(1).map(|change| change.at).chain([end]);
    let mut spans: Vec<Span> = Vec::new();
    for (change, end) in changes.iter().zip(ends) {
        match (spans.last_mut(), change.led) {
            (Some(last), Some(led)) if last.end == change.at && last.led == led => last.end = end,
            (_, Some(led)) => spans.push(Span { start: change.at, end, led }),
            (_, None) => {}
        }
    }
    spans
}

pub(super) fn list_stored_spans(
    history: &ClusterHistory,
    broker: &BrokerHistory,
    end: Micros,
) -> Vec<Span> {
    let mut changes = Vec::new();
    for (&at, led) in history.times.iter().zip(&broker.sampled) {
        changes.push(CountChange { at, led: led.filter(|_| !broker.inferred_at.contains(&at)) });
        if history.gaps.iter().any(|gap| gap.start == at) {
            changes.push(CountChange { at, led: None });
        }
    }
    join_spans(&changes, end)
}

/// Everything but the past and the caveats.
fn summarize(
    distribution: &Distribution,
    at: Micros,
    find_condition: impl Fn(&Broker) -> Option<Condition>,
) -> Leaders {
    let (all, missing) = (&distribution.counts().brokers, distribution.list_missing());
    let mut leaders = Leaders::default();
    for broker in all {
        let shown = BrokerLeaders {
            id: broker.id.clone(),
            host: broker.host.clone(),
            name: broker.label(all),
            led: broker.led,
            state: match find_condition(broker) {
                _ if distribution.has_offline_directory(broker) => BrokerState::DirectoryOffline,
                Some(Condition::Blocked) => BrokerState::Blocked,
                Some(Condition::Elevated) => BrokerState::Elevated,
                Some(Condition::Starting) => BrokerState::Starting,
                _ if missing.contains(&broker)
                    || broker.out == Some(Unavailability::DidNotReport) =>
                {
                    BrokerState::NotReporting
                }
                _ => BrokerState::Normal,
            },
            ..BrokerLeaders::default()
        };
        leaders.brokers.push(shown);
    }
    leaders.at = at;
    leaders.balance = judge_balance(distribution);
    leaders.circumstances = distribution.circumstances();
    leaders
}

fn write_caveats(leaders: &mut Leaders, distribution: &Distribution) {
    let mut advice = distribution.describe_replicas();
    advice.extend(qualify_remedy(distribution).map(str::to_owned));
    let lines =
        [describe_coverage(distribution, &chart_leaders(leaders)).join(" "), advice.join(" ")];
    leaders.caveats = lines.into_iter().filter(|line| !line.is_empty()).collect();
}

fn judge_balance(distribution: &Distribution) -> Balance {
    if distribution.counts().no_leader > Some(0) {
        return Balance::Leaderless;
    }
    match distribution.faults() {
        faults if faults.lacks_controller => return Balance::NoController,
        faults if !faults.offline_directories.is_empty() => return Balance::DirectoryOffline,
        faults if faults.fenced > 0 => return Balance::BrokerFenced,
        _ => {}
    }
    let Some(totals) = distribution.totals() else { return Balance::Unknown };
    if !distribution.list_missing().is_empty() {
        return Balance::BrokerMissing;
    }
    let has_excess = totals.by_load().first().is_some_and(|(_, led)| totals.is_skewed(*led));
    // In a large cluster, the partitions of an idle broker add little to any of the others.
    if has_excess || !list_idle(distribution).is_empty() { Balance::Skewed } else { Balance::Even }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_broker_that_stops_reporting_has_a_gap_instead_of_a_zero() {
        let time = Micros::from_secs;
        let change = |secs, led| CountChange { at: time(secs), led };
        let span = |start, end, led| Span { start: time(start), end: time(end), led };
        let changes =
            [change(0, Some(14)), change(15, Some(14)), change(30, None), change(60, Some(0))];
        let mut spans = join_spans(&changes, time(90));
        end_with(&mut spans, change(90, Some(14)));
        assert_eq!(spans, [span(0, 30, 14), span(60, 89, 0), span(89, 90, 14)]);
    }

    #[test]
    fn only_a_broker_that_is_still_blocked_has_a_period_up_to_the_reading() {
        let time = Micros::from_secs;
        let period = |start, end| Window { start: time(start), end: time(end) };
        let read = |history: Vec<Window>, is_blocked| {
            let mut periods = cut_periods(history, time(90));
            end_periods(&mut periods, time(90), is_blocked);
            periods
        };
        assert_eq!(read(vec![period(30, 105)], true), [period(30, 90)]);
        assert_eq!(read(vec![period(30, 105)], false), [period(30, 89)]);
        assert_eq!(read(vec![period(30, 45)], true), [period(30, 45), period(89, 90)]);
    }
}
