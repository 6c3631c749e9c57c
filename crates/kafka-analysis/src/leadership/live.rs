//! Draws a reading of the present for the Leadership page, and finds its worst moment.

use super::marks::to_marker;
use super::model::chart_leaders;
use analysis::framework::registry::Context;
use charts::{LeadershipChart, LeadershipLayout, Marker};
use evidence::time::{Micros, Window};
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::kafka_readings::{DrawnChart, PageReading};
use service_types::leaders::{Balance, BrokerLeaders, BrokerState, CoarseHistory, Leaders};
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
    let chart = chart_reading(store.state(), &leaders);
    let drawing = context.draw_leadership(&chart, LeadershipLayout::Page).await?;
    let onset = ledger::rules::onset(store.state());
    store.compute(move || describe_reading(&leaders, onset, drawing.html.into_string())).await
}

/// The chart of a reading, with the incident's actions as markers.
fn chart_reading(state: &State, leaders: &Leaders) -> LeadershipChart {
    let mut chart = chart_leaders(leaders);
    chart.markers = chart.window.map(|window| mark_actions(state, window)).unwrap_or_default();
    chart
}

fn describe_reading(leaders: &Leaders, onset: Option<Micros>, html: String) -> PageReading {
    let mut periods = list_periods(leaders);
    let mut reading = PageReading { at: leaders.at, ..PageReading::default() };
    reading.headline.clone_from(&leaders.summary);
    reading.caveats.clone_from(&leaders.caveats);
    reading.has_warning = leaders.balance != Balance::Even
        || leaders.brokers.iter().any(|broker| broker.state != BrokerState::Normal);
    reading.charts.push(DrawnChart { title: "Partitions led".to_owned(), html });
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
    let to_period = |(&start, &end): (&Micros, &Micros)| {
        let count = |broker: &BrokerLeaders| {
            let span = broker.spans.get(broker.spans.partition_point(|span| span.end <= start))?;
            (span.start <= start).then_some(span.led)
        };
        Period {
            window: Window { start, end },
            counts: leaders.brokers.iter().map(count).collect(),
        }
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

fn mark_actions(state: &State, window: Window) -> Vec<Marker> {
    let active = state.actions.values().filter(|action| !state.is_retracted(action.id));
    let markers = active.filter_map(|action| {
        let at = action.done.as_ref()?.at;
        let is_shown = (window.start..=window.end).contains(&at);
        is_shown.then(|| to_marker(state, &(action.id.into(), at, String::new())))
    });
    markers.collect()
}
