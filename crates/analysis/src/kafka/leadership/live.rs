//! Draws a reading of the present for the Leadership page, and finds its worst moment.

use super::cards::{DIRECTORY_OFFLINE, MAX_BARS, to_status};
use super::lanes::PAGE_LANES;
use super::marks::to_marker;
use api::kafka_readings::{DrawnChart, PageReading};
use api::leaders::{Balance, BrokerLeaders, BrokerState, CoarseHistory, Leaders};
use charts::Marker;
use charts::inline::{Bar, BarChart, Lane, LaneChart, Status, Tone};
use evidence::display::format_value;
use evidence::kafka::Condition;
use evidence::time::{Micros, Window};
use ledger::model::state::State;
use ledger::view::timeline;
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// After a change, all brokers and the controller have been scraped again within this time.
const SETTLING_SECS: i64 = 60;

/// A time in which no count changed.
struct Period {
    window: Window,
    /// In the order of the brokers.
    counts: Vec<Option<u64>>,
}

pub fn draw_reading(state: &State, leaders: &Leaders) -> PageReading {
    let mut periods = list_periods(leaders);
    let mut reading = PageReading::default();
    reading.at = leaders.at;
    reading.headline.clone_from(&leaders.summary);
    reading.caveats.clone_from(&leaders.caveats);
    reading.has_warning = leaders.balance != Balance::Even
        || leaders.brokers.iter().any(|broker| broker.state != BrokerState::Normal);
    reading.charts.push(draw_bars(leaders));
    reading.charts.extend(draw_lanes(state, leaders, &periods));
    if let Some(CoarseHistory { until, step_secs }) = leaders.coarse_history {
        // A reading at the estimated time of a short change would probably miss it.
        periods.retain(|Period { window, .. }| {
            window.end > until || window.secs() >= i64::from(step_secs)
        });
    }
    reading.worst_at = find_worst_time(&periods, timeline::onset(state));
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

fn draw_bars(leaders: &Leaders) -> DrawnChart {
    let mut brokers: Vec<&BrokerLeaders> = leaders.brokers.iter().collect();
    if brokers.len() > MAX_BARS {
        brokers.sort_by_key(|broker| Reverse((broker.state, broker.led == Some(0), broker.led)));
    }
    let to_bar = |broker: &BrokerLeaders| Bar {
        name: broker.name.clone(),
        value: broker.led.map(|led| led as f64),
        status: find_status(broker.state),
    };
    let name_share = |share| (format!("Even share {}", format_value(share, "")), share);
    let chart = BarChart {
        title: "Partitions led".to_owned(),
        bars: brokers.into_iter().map(to_bar).collect(),
        unit: String::new(),
        reference: leaders.even_share.map(name_share),
    };
    DrawnChart { html: chart.to_rows(MAX_BARS), title: chart.title }
}

fn draw_lanes(state: &State, leaders: &Leaders, periods: &[Period]) -> Option<DrawnChart> {
    let first = periods.first()?;
    let window = Window { start: first.window.start, end: leaders.at };
    let whole = find_first_whole(periods)?;
    let share = |period: &Period| {
        if period.is_complete(whole) {
            period.sum() as f64 / period.counts.len() as f64
        } else {
            f64::NAN
        }
    };
    let list_counts = |position: usize| -> Vec<Option<u64>> {
        periods.iter().map(|period| *period.counts.get(position)?).collect()
    };
    let counts: Vec<_> = (0..leaders.brokers.len()).map(list_counts).collect();
    let lanes = leaders.brokers.iter().zip(&counts).map(|(broker, led)| Lane {
        name: &broker.name,
        led,
        states: &[],
        status: find_status(broker.state),
    });
    let chart = LaneChart {
        window,
        times: &periods.iter().map(|period| period.window.start).collect::<Vec<_>>(),
        step_secs: None,
        even_share: &periods.iter().map(share).collect::<Vec<_>>(),
        lanes: lanes.collect(),
        markers: &mark_actions(state, window),
        cursor: Some(leaders.at),
    };
    let mut title = "Leaders per broker over time".to_owned();
    title.extend(leaders.coarse_history.map(|coarse| format!(", {}", coarse.describe())));
    Some(DrawnChart { title, html: chart.to_html(PAGE_LANES) })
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

fn find_status(state: BrokerState) -> Option<Status> {
    Some(match state {
        BrokerState::DirectoryOffline => DIRECTORY_OFFLINE,
        BrokerState::Blocked => to_status(Condition::Blocked),
        BrokerState::Elevated => to_status(Condition::Elevated),
        BrokerState::Starting => to_status(Condition::Starting),
        _ => Status { tone: Tone::Neutral, label: state.label()? },
    })
}
