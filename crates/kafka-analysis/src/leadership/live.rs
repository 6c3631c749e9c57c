//! Draws a reading of the present for the Leadership page, and finds its worst moment.

use super::Loader;
use super::marks::to_marker;
use super::model::{chart_leaders, write_headline};
use crate::list_metric_names;
use analysis::framework::registry::{Context, Lookup, Source};
use charts::{LeadershipChart, LeadershipLayout};
use evidence::time::{Micros, Window};
use kafka::placement::{CountedBroker, Moment, Placement, PlacementQueries};
use service_types::error::ApiError;
use service_types::kafka_readings::{DrawnChart, PageReading, PartitionNames};
use service_types::leaders::{Balance, BrokerLeaders, BrokerState, CoarseHistory, Leaders};
use service_types::plan::{DEFAULT_POINTS, choose_step};
use std::collections::BTreeSet;

/// After a change, all brokers and the controller have been scraped again within this time.
const SETTLING_SECS: i64 = 60;

/// A time in which no count changed.
struct Period {
    window: Window,
    /// In the order of the brokers.
    counts: Vec<Option<u64>>,
}

pub async fn draw_page_reading(
    context: &dyn Context,
    leaders: Leaders,
) -> Result<PageReading, ApiError> {
    let store = context.evidence();
    let mut chart = chart_leaders(&leaders);
    if let Some(window) = chart.window {
        let (marks, _omitted) = Loader::new(store).list_marks(window).await;
        chart.markers = marks.iter().map(|mark| to_marker(store.state(), mark)).collect();
    }
    let html = context.draw_leadership(&chart, LeadershipLayout::Page).await?.html.into_string();
    let onset = ledger::rules::onset(store.state());
    store.compute(move || describe_reading(&leaders, &chart, onset, html)).await
}

/// Stands in for a placement, with the counts of the time to compare with and of the time that is shown.
pub fn place_counts(leaders: &Leaders, then: Option<Micros>) -> Placement {
    let count = |at: Micros| {
        let count_broker = |broker: &BrokerLeaders| CountedBroker {
            id: broker.id.clone(),
            name: broker.name.clone(),
            led: if at == leaders.at {
                broker.led.filter(|led| *led > 0 || broker.state != BrokerState::NotReporting)
            } else {
                broker.find_led(at)
            },
        };
        Moment { at, brokers: leaders.brokers.iter().map(count_broker).collect(), partitions: None }
    };
    let then = then.or(leaders.find_history().map(|window| window.start));
    let times: BTreeSet<Micros> = then.into_iter().chain([leaders.at]).collect();
    Placement::from_moments(&times.into_iter().map(count).collect::<Vec<_>>())
}

/// The topics and groups that kafka_exporter has for a lookup.
pub async fn list_partition_names(
    source: &dyn Source,
    lookup: Lookup<'_>,
) -> Result<PartitionNames, ApiError> {
    let names = list_metric_names(source, lookup).await?;
    Ok(PartitionNames {
        topics: list_values(source, lookup, "topic", &names, PlacementQueries::names_topics).await,
        groups: list_values(
            source,
            lookup,
            "consumergroup",
            &names,
            PlacementQueries::names_groups,
        )
        .await,
    })
}

/// Names can still be typed, so a failed lookup is no error.
async fn list_values(
    source: &dyn Source,
    lookup: Lookup<'_>,
    label: &str,
    names: &[String],
    has_label: fn(&str) -> bool,
) -> Vec<String> {
    let metrics: Vec<String> = names.iter().filter(|name| has_label(name)).cloned().collect();
    if metrics.is_empty() {
        return Vec::new();
    }
    source.list_label_values(lookup, label, &metrics).await.unwrap_or_default()
}

/// The ends of the window, and round times between them.
fn list_times(window: Window) -> Vec<Micros> {
    let step_secs = i64::from(choose_step(window, DEFAULT_POINTS));
    let steps = window.start.secs() / step_secs + 1..=(window.end.secs() - 1) / step_secs;
    let between = steps.map(|step| Micros::from_secs(step * step_secs));
    [window.start].into_iter().chain(between).chain([window.end]).collect()
}

fn describe_reading(
    leaders: &Leaders,
    chart: &LeadershipChart,
    onset: Option<Micros>,
    html: String,
) -> PageReading {
    let mut periods = list_periods(leaders);
    let headline = write_headline(leaders, chart);
    let rest = Some(headline.rest).filter(|rest| !rest.is_empty());
    let mut reading = PageReading {
        at: leaders.at,
        headline: headline.lead,
        caveats: rest.into_iter().chain(leaders.caveats.iter().cloned()).collect(),
        has_warning: leaders.balance != Balance::Even
            || !leaders.circumstances.faults.is_empty()
            || leaders.brokers.iter().any(|broker| broker.state != BrokerState::Normal),
        charts: vec![DrawnChart { title: "Partitions led".to_owned(), html }],
        choice: leaders.choice.clone(),
        times: chart.window.map_or_else(|| vec![leaders.at], list_times),
        window: chart.window,
        ..PageReading::default()
    };
    if let Some(coarse @ CoarseHistory { until, step_secs }) = leaders.coarse_history {
        let (time, steps) = (until.clock_on(leaders.at), coarse.describe());
        reading.caveats.push(format!("Until {time}, the history was read {steps}."));
        // A reading at the estimated time of a short change would probably miss it.
        periods.retain(|Period { window, .. }| {
            window.end > until || window.secs() >= i64::from(step_secs)
        });
    }
    reading.worst_at = find_worst_time(&periods, onset);
    reading
}

fn list_periods(leaders: &Leaders) -> Vec<Period> {
    let spans = leaders.brokers.iter().flat_map(|broker| &broker.spans);
    let times: BTreeSet<Micros> = spans.flat_map(|span| [span.start, span.end]).collect();
    let to_period = |(&start, &end): (&Micros, &Micros)| Period {
        window: Window { start, end },
        counts: leaders.brokers.iter().map(|broker| broker.find_led(start)).collect(),
    };
    let mut periods: Vec<Period> = times.iter().zip(times.iter().skip(1)).map(to_period).collect();
    // A lane ends at its last sample, so the current counts are repeated at the time of the reading.
    let window = Window { start: leaders.at, end: leaders.at };
    periods.extend(periods.last().map(|last| Period { window, counts: last.counts.clone() }));
    periods
}

impl Period {
    fn sum(&self) -> u64 {
        self.counts.iter().flatten().sum()
    }

    /// A broker without a count has only missed a scrape, unless the others have taken its partitions.
    fn is_complete(&self, first: &Self) -> bool {
        self.counts.iter().all(Option::is_some) || self.sum() >= first.sum()
    }

    fn measure_spread(&self) -> u64 {
        let counts = || self.counts.iter().map(|count| count.unwrap_or(0));
        counts().max().unwrap_or(0) - counts().min().unwrap_or(0)
    }
}

/// The first period in which every broker has a count, or else the very first.
fn find_first_whole(periods: &[Period]) -> Option<&Period> {
    periods.iter().find(|period| period.counts.iter().all(Option::is_some)).or(periods.first())
}

/// A time in the longest of the least even periods. `None` if leadership was never more even.
fn find_worst_time(periods: &[Period], onset: Option<Micros>) -> Option<Micros> {
    let first = find_first_whole(periods)?;
    let complete = || periods.iter().filter(|period| period.is_complete(first));
    let during = complete().filter(|period| Some(period.window.end) > onset);
    let worst = during.max_by_key(|period| (period.measure_spread(), period.window.secs()))?;
    let stands_out = complete().any(|period| period.measure_spread() < worst.measure_spread());
    let middle_secs = (worst.window.secs() + 1) / 2;
    stands_out.then(|| worst.window.start.plus_secs(middle_secs.min(SETTLING_SECS)))
}
