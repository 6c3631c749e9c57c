//! Leaders per broker over time.

use super::reading::LeadershipReading;
use super::shifts::find_shifts;
use evidence::reading::{Cell, Column, ColumnRole, Table};
use evidence::time::{Micros, Window};
use kafka::{Broker, Distribution, KnownBrokers, Stall, Unavailability, describe_stalls};
use ledger::id::EvidenceId;

/// One broker over time.
pub(super) struct BrokerHistory {
    pub broker: Broker,
    pub name: String,
    /// The shorter name for a legend.
    pub label: String,
    /// The leader count at each time; `None` where the broker did not report.
    led: Vec<Option<u64>>,
    /// The same without the counts that stand in for failed scrapes.
    pub sampled: Vec<Option<u64>>,
    /// The times at which its count is an inferred zero.
    pub inferred_at: Vec<Micros>,
    /// A one-sentence summary.
    pub summary: String,
}

/// Leader counts per broker over time.
pub(super) struct ClusterHistory {
    pub id: EvidenceId,
    /// A description of the data's origin.
    pub description: String,
    pub window: Window,
    pub brokers: Vec<BrokerHistory>,
    /// The intervals in which many partitions changed their leader.
    pub shifts: Vec<Window>,
    /// Parts of the queried window without data for any broker.
    pub gaps: Vec<Window>,
    pub times: Vec<Micros>,
    pub step_secs: Option<u32>,
}

impl ClusterHistory {
    pub fn new(reading: &LeadershipReading, known: &KnownBrokers, stalls: &[Stall]) -> Self {
        let times = reading.times();
        let distributions = reading.distributions(&times, known);
        // Every distribution lists the same brokers in the same order.
        let all = distributions.first().map_or(&[][..], |first| &first.counts().brokers);
        let missing: Vec<_> = distributions.iter().map(Distribution::list_missing).collect();
        let build_history = |(position, broker): (usize, &Broker)| {
            let readings: Vec<Option<&Broker>> =
                distributions.iter().map(|one| one.counts().brokers.get(position)).collect();
            let led: Vec<Option<u64>> = readings.iter().map(|one| (*one)?.led).collect();
            let is_sampled = |one: &&Broker| {
                one.out != Some(Unavailability::DidNotReport) || has_inferred_zero(one)
            };
            let label = broker.label(all);
            let own = stalls.iter().filter(|stall| stall.is_of(broker, known));
            let stalls: Vec<Stall> =
                own.map(|stall| Stall { broker: label.clone(), ..stall.clone() }).collect();
            let stalled = if stalls.is_empty() {
                String::new()
            } else {
                format!(" {}", describe_stalls(&stalls))
            };
            let name = broker.short_name();
            // kafka_exporter shows a broker's departure by its metadata, and not by a failed scrape.
            let inferred = times.iter().zip(&missing).filter(|(_, missing)| {
                missing.iter().any(|one| one.id == broker.id && one.led == Some(0))
            });
            BrokerHistory {
                broker: broker.clone(),
                sampled: readings.iter().map(|one| one.filter(is_sampled)?.led).collect(),
                inferred_at: inferred.map(|(at, _)| *at).collect(),
                summary: format!("{}{stalled}", describe_counts(&label, &led)),
                name,
                label,
                led,
            }
        };
        let brokers: Vec<BrokerHistory> = all.iter().enumerate().map(build_history).collect();
        let window = reading.window().unwrap_or(Window { start: Micros(0), end: Micros(0) });
        let gaps = reading
            .range
            .map_or_else(Vec::new, |(_, step_secs)| find_gaps(&times, window, step_secs));
        let (id, description) = (reading.id, reading.description.clone());
        let counts: Vec<_> = brokers.iter().map(|broker| broker.led.as_slice()).collect();
        Self {
            id,
            description,
            window,
            shifts: find_shifts(&times, &counts),
            gaps,
            brokers,
            times,
            step_secs: reading.range.map(|(_, step_secs)| step_secs),
        }
    }

    pub fn describe(&self) -> String {
        self.brokers.iter().map(|broker| broker.summary.as_str()).collect::<Vec<_>>().join(" ")
    }

    /// The brokers whose counts differ between two sample times.
    pub fn describe_changes(&self, shift: Window) -> Vec<String> {
        let describe = |broker: &BrokerHistory| {
            let [before, after] = [shift.start, shift.end].map(|at| {
                self.times.binary_search(&at).ok().and_then(|index| *broker.led.get(index)?)
            });
            let change = match (before, after) {
                _ if before == after => return None,
                (Some(old), Some(new)) if new < old => format!("lost {}", old - new),
                (Some(old), Some(new)) => format!("gained {}", new - old),
                (Some(_), None) => "stopped reporting".to_owned(),
                (None, _) => "started reporting".to_owned(),
            };
            let format_count = |count: Option<u64>, at: Micros| match count {
                None => "unknown".to_owned(),
                Some(_) if broker.inferred_at.contains(&at) => {
                    "0 (inferred; did not report)".to_owned()
                }
                Some(count) => count.to_string(),
            };
            let (old, new) = (format_count(before, shift.start), format_count(after, shift.end));
            Some(format!("{} {change}: {old} to {new}", broker.label))
        };
        self.brokers.iter().filter_map(describe).collect()
    }

    /// One row per timestamp and one column per broker.
    pub fn table(&self) -> Table {
        let mut columns = vec![Column::new("UTC", ColumnRole::Key)];
        columns.extend(
            self.brokers.iter().map(|broker| Column::new(broker.name.as_str(), ColumnRole::Count)),
        );
        let rows = self.times.iter().enumerate().map(|(index, at)| {
            let mut row = vec![Cell::Time(*at)];
            row.extend(
                self.brokers
                    .iter()
                    .map(|broker| Cell::count(broker.led.get(index).copied().flatten())),
            );
            row
        });
        Table { columns, rows: rows.collect(), total: None }
    }
}

/// Whether a broker counts as leading nothing only because the others account for the total.
pub(super) fn has_inferred_zero(broker: &Broker) -> bool {
    broker.led == Some(0) && broker.out == Some(Unavailability::DidNotReport)
}

/// Finds the periods without samples: gaps longer than a step, and both ends of the window.
fn find_gaps(times: &[Micros], window: Window, step_secs: u32) -> Vec<Window> {
    let ends = [&[window.start][..], times, &[window.end]].concat();
    let intervals = ends
        .windows(2)
        .filter_map(|pair| Some(Window { start: *pair.first()?, end: *pair.last()? }));
    intervals
        .filter(|interval| {
            2 * (interval.end.0 - interval.start.0) > 3 * i64::from(step_secs) * 1_000_000
        })
        .collect()
}

fn describe_counts(name: &str, counts: &[Option<u64>]) -> String {
    let known = || counts.iter().flatten();
    let missing = counts.iter().filter(|count| count.is_none()).count();
    let gaps = if missing == 0 {
        String::new()
    } else {
        format!("; did not report at {missing} of {} times", counts.len())
    };
    match (known().next(), known().next_back(), known().min(), known().max()) {
        (Some(first), Some(last), Some(min_led), Some(max_led)) => {
            format!(
                "{name} led {first} partitions at the start and {last} at the end (lowest {min_led}, highest {max_led}){gaps}."
            )
        }
        _ => format!("{name} did not report."),
    }
}
