//! Reads the consumer groups of the present, and draws them for their page.

use super::exporter::{Exported, find_peak_in, read_series};
use super::flow::Comparison;
use super::present::{
    MAX_BARS, describe_lag, describe_worst_partition, group_table, list_bars, list_problems,
    partition_table,
};
use super::queries::{Queries, write_queries};
use super::trends::Trends;
use analysis::framework::selection::step_of;
use charts::inline::BarChart;
use charts::{Chart, ChartParams};
use evidence::display::format_value;
use evidence::query::Query;
use evidence::query::promql::has_matcher_on;
use evidence::reading::{Data, Series};
use evidence::time::{Micros, Window};
use kafka::PartitionChoice;
use service_types::kafka_readings::{DrawnChart, PageReading};
use std::cmp::Reverse;

/// The page's three queries, sent as two.
pub struct LiveQueries(Queries);

impl LiveQueries {
    /// `None` if consumer lag is not among these metric names.
    pub fn new(names: &[String], matchers: &str) -> Option<Self> {
        write_queries(names, matchers).map(Self)
    }

    /// An instant query.
    pub fn write_snapshot(&self) -> String {
        self.0.snapshot.clone()
    }

    /// A range query for the lag of groups and the offsets of partitions.
    pub fn write_history(&self) -> String {
        let Queries { history, offsets, .. } = &self.0;
        offsets
            .as_ref()
            .map_or_else(|| history.clone(), |offsets| format!("{history} or ({offsets})"))
    }

    /// `history` is the response to `query`. `None` if the snapshot has no group.
    pub fn draw_reading(
        &self,
        snapshot: &[Series],
        query: &Query,
        history: Vec<Series>,
        onset: Micros,
    ) -> Option<PageReading> {
        let Exported { at, mut snapshot, shows_commits, member_caveat, conflict } =
            read_series(snapshot, self.0.exporter, None)?;
        snapshot.groups.sort_by_cached_key(|group| Reverse(group.total_lag()));
        let labels = [self.0.exporter.topic_label, self.0.exporter.partition_label];
        snapshot.omits_partitions =
            labels.iter().any(|label| has_matcher_on(&self.0.snapshot, label));
        let groups = &snapshot.groups;
        let furthest_behind = groups.first()?;
        let (offsets, lags): (Vec<_>, Vec<_>) =
            history.into_iter().partition(|one| one.label("partition").is_some());
        let comparison = Comparison { at, onset: Some(onset), step_secs: step_of(query)?.into() };
        let trends = Trends::measure(&offsets, &snapshot, comparison);

        let mut reading = PageReading {
            at,
            headline: describe_lag(groups),
            choice: PartitionChoice::Group(furthest_behind.name.clone()),
            has_warning: trends.flows.iter().any(|flow| flow.stop.is_some())
                || furthest_behind.total_lag().is_none(),
            ..PageReading::default()
        };
        reading.caveats.extend(describe_worst_partition(furthest_behind));
        reading.caveats.extend(trends.describe(&furthest_behind.name, None));
        if let Some((group, peak_at, lag)) = find_peak_in(&lags, Window::new(onset, at)) {
            let is_past = lag > furthest_behind.total_lag().unwrap_or(0) as f64;
            // The worst moment may lie before a history that does not reach back to the onset.
            reading.worst_at =
                (query.window.start <= onset).then_some(if is_past { peak_at } else { at });
            let [since, time] =
                [onset.max(query.window.start), peak_at].map(|time| time.clock_on(at));
            let lag = format_value(lag, "");
            reading.caveats.extend(
                is_past.then(|| {
                    format!("Peak total lag since {since}: {group} ({lag}) at {time} UTC.")
                }),
            );
        }
        reading.caveats.extend(list_problems(groups, shows_commits, member_caveat));
        reading.caveats.extend(conflict);
        if snapshot.omits_partitions {
            let caveat = "The label filter selects only some partitions, so totals may be higher.";
            reading.caveats.push(caveat.to_owned());
        }

        let bars = list_bars(groups, |group| Some(group.total_lag()? as f64));
        let bars = BarChart { title: "Lag per group".to_owned(), bars, ..BarChart::default() };
        reading.charts.push(DrawnChart { html: bars.to_rows(MAX_BARS), title: bars.title });
        reading.charts.extend(draw_lags(query, lags));
        reading.tables = vec![
            group_table(groups, shows_commits, &trends.delays),
            partition_table(furthest_behind, &snapshot.leaders),
        ];
        reading.tables.retain(|table| table.total_rows > 0);
        Some(reading)
    }
}

fn draw_lags(query: &Query, series: Vec<Series>) -> Option<DrawnChart> {
    let title = "Lag over time";
    let params = ChartParams {
        query,
        step_secs: step_of(query),
        unanswered: None,
        near: None,
        unit: "",
        description: title,
    };
    let html = Chart::of_result(&Data::Series { series }, &params)?.summarize()?.html;
    Some(DrawnChart { title: title.to_owned(), html })
}
