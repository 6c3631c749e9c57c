//! Turns stored evidence, or a reading of the present, into the chart of leadership.

use super::analysis::ClusterAnalysis;
use super::cards::{DIRECTORY_OFFLINE, to_status};
use super::history::ClusterHistory;
use super::leaders::{compare_with_cluster, list_stored_spans};
use charts::inline::{Status, Tone};
use charts::{LeadershipBroker, LeadershipChart, LeadershipHeadline, LedSpan};
use evidence::time::{Micros, Window};
use kafka::{Broker, Condition, Judgement, PartitionChoice, Stall, Unavailability};
use service_types::leaders::{BrokerLeaders, BrokerState, Leaders, Span};

/// The chart of a reading, without markers.
pub fn chart_leaders(leaders: &Leaders) -> LeadershipChart {
    let mut chart = LeadershipChart {
        brokers: leaders.brokers.iter().map(chart_read_broker).collect(),
        window: leaders.find_history(),
        population: (leaders.choice != PartitionChoice::Cluster).then(|| leaders.choice.describe()),
        at: leaders.at,
        is_live: leaders.is_live,
        ..LeadershipChart::default()
    };
    chart.circumstances.clone_from(&leaders.circumstances);
    chart
}

/// The headline of a reading's chart, with the cluster's count after its lead.
pub fn write_headline(leaders: &Leaders, chart: &LeadershipChart) -> LeadershipHeadline {
    let mut headline = chart.headline();
    if let Some(comparison) = compare_with_cluster(leaders, &headline.lead) {
        headline.rest = format!("{comparison} {}", headline.rest).trim_end().to_owned();
    }
    headline
}

fn chart_read_broker(read: &BrokerLeaders) -> LeadershipBroker {
    let mut broker = LeadershipBroker::default();
    broker.name.clone_from(&read.name);
    broker.spans = convert_spans(&read.spans);
    broker.blocked.clone_from(&read.blocked);
    broker.throttled.clone_from(&read.throttled);
    let is_silent = read.state == BrokerState::NotReporting;
    broker.led = read.led.filter(|led| *led > 0 || !is_silent);
    broker.has_missed_scrape = is_silent && broker.led.is_some();
    broker.is_slow = read.state == BrokerState::Elevated;
    broker.is_blocked = read.state == BrokerState::Blocked;
    broker.state = match read.state {
        BrokerState::DirectoryOffline => Some(DIRECTORY_OFFLINE),
        BrokerState::Starting => Some(to_status(Condition::Starting)),
        _ => None,
    };
    broker
}

fn convert_spans(spans: &[Span]) -> Vec<LedSpan> {
    let lasting = spans.iter().filter(|span| span.start < span.end);
    lasting.map(|span| LedSpan { start: span.start, end: span.end, led: span.led }).collect()
}

impl ClusterAnalysis {
    /// The chart of the selected time, with lanes if a history counts the same partitions.
    pub(super) fn to_chart(&self) -> LeadershipChart {
        let selected = &self.snapshot.distribution.counts().brokers;
        let missing = self.snapshot.distribution.list_missing();
        let chart_broker = |broker| self.chart_stored_broker(broker, missing.contains(&broker));
        let mut chart = LeadershipChart {
            brokers: selected.iter().map(chart_broker).collect(),
            population: self.population.clone(),
            at: self.snapshot.at,
            circumstances: self.snapshot.distribution.circumstances(),
            ..LeadershipChart::default()
        };
        chart.markers.clone_from(&self.markers);
        if let Some(history) = self.history.as_ref().filter(|_| self.has_lanes) {
            self.add_lanes(&mut chart, history);
        }
        chart
    }

    fn add_lanes(&self, chart: &mut LeadershipChart, history: &ClusterHistory) {
        let selected = &self.snapshot.distribution.counts().brokers;
        let find_position = |broker: &Broker| {
            let same_id = selected.iter().position(|one| one.id == broker.id);
            same_id
                .or_else(|| selected.iter().position(|one| one.has_name(&broker.id, &self.known)))
        };
        if history.brokers.iter().all(|past| find_position(&past.broker).is_none()) {
            return;
        }
        let end = find_end(history);
        chart.window = Some(Window { start: history.window.start, end });
        for past in &history.brokers {
            let spans = convert_spans(&list_stored_spans(history, past, end));
            if let Some(position) = find_position(&past.broker) {
                if let Some(broker) = chart.brokers.get_mut(position) {
                    broker.spans = spans;
                }
                continue;
            }
            let mut broker = LeadershipBroker::default();
            broker.name.clone_from(&past.label);
            broker.spans = spans;
            broker.blocked = self.list_blocked(&past.broker);
            broker.throttled = self.list_throttled(&past.broker);
            chart.brokers.push(broker);
        }
    }

    /// Everything but the spans.
    fn chart_stored_broker(&self, stored: &Broker, is_missing: bool) -> LeadershipBroker {
        let distribution = &self.snapshot.distribution;
        let mut rows = self.ranking.iter().flat_map(|ranked| &ranked.rows);
        let condition = rows.find(|row| row.broker.id == stored.id).and_then(|row| row.condition);
        let neutral = |label| Some(Status { tone: Tone::Neutral, label });
        let mut broker = LeadershipBroker::default();
        broker.name = stored.label(&distribution.counts().brokers);
        broker.blocked = self.list_blocked(stored);
        broker.throttled = self.list_throttled(stored);
        broker.led = stored.led.filter(|_| !is_missing);
        broker.has_missed_scrape = stored.out == Some(Unavailability::DidNotReport) && !is_missing;
        broker.is_slow = condition == Some(Condition::Elevated);
        broker.is_blocked = condition == Some(Condition::Blocked)
            || broker.blocked.iter().any(|one| (one.start..one.end).contains(&self.snapshot.at));
        broker.state = match stored.out {
            _ if distribution.has_offline_directory(stored) => Some(DIRECTORY_OFFLINE),
            Some(Unavailability::InSyncNowhere) => neutral("Not in any ISR"),
            Some(Unavailability::BeingAdded) => neutral("Being added"),
            _ => condition.filter(|condition| *condition == Condition::Starting).map(to_status),
        };
        broker
    }

    /// Each sample of a stall stands for one step.
    pub(super) fn list_blocked(&self, broker: &Broker) -> Vec<Window> {
        let Some(stalled) = &self.stalled else { return Vec::new() };
        let is_own = |stall: &&Stall| {
            stall.judgement == Judgement::Blocked && stall.is_of(broker, &self.known)
        };
        let to_period = |stall: &Stall| Window {
            start: stall.window.start,
            end: stall.window.end.plus_secs(stalled.step_secs.into()),
        };
        stalled.stalls.iter().filter(is_own).map(to_period).collect()
    }
}

/// The last sample holds for the rest of its step within the window, and at least for a second.
fn find_end(history: &ClusterHistory) -> Micros {
    let last = history.times.last().copied().unwrap_or(history.window.end);
    let after_step = last.plus_secs(history.step_secs.unwrap_or(0).into());
    after_step.min(history.window.end).max(last.plus_secs(1))
}
