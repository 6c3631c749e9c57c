//! Leaders per broker over time.

use super::reading::LeadershipReading;
use charts::{BrokerChart, Mark, broker_json};
use evidence::kafka::{Broker, Distribution, KnownBrokers, Stall, Totals, describe_stalls};
use evidence::reading::{Cell, Column, ColumnRole, Table};
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;

/// Only the largest leadership shifts are listed and annotated.
const MAX_SHIFTS: usize = 6;

/// One broker over time.
pub(super) struct OverTime {
    pub name: String,
    /// The leader count at each time; `None` where the broker did not report.
    led: Vec<Option<u64>>,
    stalls: Vec<Stall>,
    /// A one-sentence summary.
    pub summary: String,
}

/// Leader counts per broker over time.
pub(super) struct History {
    pub id: EvidenceId,
    /// A description of the data's origin.
    pub words: String,
    pub window: Window,
    pub brokers: Vec<OverTime>,
    /// Whether the evidence names topics, so that a set of them can be chosen.
    pub names_topics: bool,
    /// The first sample time after each large leadership change.
    pub shifts: Vec<Micros>,
    /// Parts of the queried window without data for any broker.
    pub silent: Vec<Window>,
    times: Vec<Micros>,
    /// The even share; NaN where the total is unknown.
    balanced: Vec<f64>,
    most: u64,
}

impl History {
    pub fn of(reading: &LeadershipReading, known: &KnownBrokers, stalls: &[Stall]) -> Self {
        let times = reading.times();
        let states: Vec<Distribution> =
            times.iter().map(|at| reading.distribution(*at, known)).collect();
        // Every state names every broker.
        let all = states.first().map_or(&[][..], |first| &first.counts().brokers);
        let led_of = |state: &Distribution, id: &str| {
            state
                .counts()
                .brokers
                .iter()
                .find(|broker| broker.id == id)
                .and_then(|broker| broker.led)
        };
        let over_time = |broker: &Broker| {
            let led: Vec<Option<u64>> =
                states.iter().map(|state| led_of(state, &broker.id)).collect();
            let stalls: Vec<Stall> =
                stalls.iter().filter(|stall| stall.is_of(broker, known)).cloned().collect();
            let stalled = if stalls.is_empty() {
                String::new()
            } else {
                format!(" {}", describe_stalls(&stalls))
            };
            let name = broker.short_name();
            OverTime { summary: format!("{}{stalled}", sentence(&name, &led)), name, led, stalls }
        };
        let brokers: Vec<OverTime> = all.iter().map(over_time).collect();
        let most =
            brokers.iter().flat_map(|broker| &broker.led).flatten().copied().max().unwrap_or(0);
        let balanced = states
            .iter()
            .map(|state| state.totals().map_or(f64::NAN, Totals::even_share))
            .collect();
        let window = reading.window().unwrap_or(Window { start: Micros(0), end: Micros(0) });
        let silent =
            reading.range.map_or_else(Vec::new, |(_, step_secs)| silent(&times, window, step_secs));
        let (id, words, names_topics) =
            (reading.id, reading.description.clone(), reading.has_topics());
        Self {
            id,
            words,
            names_topics,
            window,
            shifts: shifts(&times, &brokers),
            silent,
            brokers,
            times,
            balanced,
            most,
        }
    }

    /// The small chart of one broker.
    pub fn chart(&self, broker: &str, marks: &[Mark]) -> Option<String> {
        let broker = self.brokers.iter().find(|one| one.name == broker)?;
        broker_json(&BrokerChart {
            times: &self.times,
            led: &broker.led,
            balanced: &self.balanced,
            most: self.most,
            silent: &self.silent,
            stalls: &broker.stalls,
            marks,
            description: &broker.summary,
        })
    }

    /// One row per timestamp and one column per broker.
    pub fn table(&self) -> Table {
        let mut columns = vec![Column::new("UTC", ColumnRole::Key)];
        columns.extend(
            self.brokers.iter().map(|broker| Column::new(broker.name.as_str(), ColumnRole::Count)),
        );
        let rows = self.times.iter().enumerate().map(|(place, at)| {
            let mut row = vec![Cell::Time(*at)];
            row.extend(
                self.brokers
                    .iter()
                    .map(|broker| Cell::count(broker.led.get(place).copied().flatten())),
            );
            row
        });
        Table { columns, rows: rows.collect(), total: None }
    }
}

/// Finds the periods without samples: gaps longer than a step, and both ends of the window.
fn silent(times: &[Micros], window: Window, step_secs: u32) -> Vec<Window> {
    let ends = [&[window.start][..], times, &[window.end]].concat();
    let stretches =
        ends.windows(2).filter_map(|two| Some(Window { start: *two.first()?, end: *two.last()? }));
    stretches
        .filter(|stretch| {
            2 * (stretch.end.0 - stretch.start.0) > 3 * i64::from(step_secs) * 1_000_000
        })
        .collect()
}

/// Finds the largest changes that moved at least 1% of the partitions. Only brokers that reported
/// both before and after count, so a missed scrape is not a shift.
fn shifts(times: &[Micros], brokers: &[OverTime]) -> Vec<Micros> {
    let mut found = Vec::new();
    for (place, at) in times.iter().enumerate().skip(1) {
        let led = |broker: &OverTime| {
            Some((broker.led.get(place - 1).copied()??, broker.led.get(place).copied()??))
        };
        let both: Vec<(u64, u64)> = brokers.iter().filter_map(led).collect();
        // A partition that moves leaves one count and enters another.
        let changed: u64 = both.iter().map(|(before, after)| before.abs_diff(*after)).sum();
        if changed > 0 && 50 * changed >= both.iter().map(|(_, after)| after).sum() {
            found.push((changed, *at));
        }
    }
    // One election shows on the brokers one scrape after another.
    found.dedup_by(|later, earlier| later.1 < earlier.1.plus_secs(60));
    found.sort_unstable_by_key(|(changed, _)| std::cmp::Reverse(*changed));
    found.truncate(MAX_SHIFTS);
    let mut times: Vec<Micros> = found.into_iter().map(|(_, at)| at).collect();
    times.sort_unstable();
    times
}

fn sentence(name: &str, counts: &[Option<u64>]) -> String {
    let known = || counts.iter().flatten();
    let missing = counts.iter().filter(|count| count.is_none()).count();
    let gaps = if missing == 0 {
        String::new()
    } else {
        format!("; did not report at {missing} of {} times", counts.len())
    };
    match (known().next(), known().next_back(), known().min(), known().max()) {
        (Some(first), Some(last), Some(least), Some(most)) => {
            format!(
                "{name} led {first} partitions at the start and {last} at the end (lowest {least}, highest {most}){gaps}."
            )
        }
        _ => format!("{name} did not report."),
    }
}
