//! Says and draws what the partitions of each leader carry.

use super::rows::read_sum;
use charts::{Chart, ChartParams};
use evidence::display::{format_count, format_grouped, format_share, format_value};
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Data, Point, Series};
use evidence::time::{Micros, Window};
use evidence::values::number::Number;
use kafka::PartitionChoice;
use kafka::placement::{Leader, Placement, is_broker};
use service_types::placement::{LeaderRow, Measure, PartitionTable, SumsChart};

/// One leader's part of a sum.
struct Share {
    own: f64,
    total: f64,
}

impl Share {
    /// `None` if the leader's value is unknown, or there is nothing to share.
    fn find(
        table: &PartitionTable,
        row: &LeaderRow,
        read: fn(&LeaderRow) -> Option<f64>,
    ) -> Option<Self> {
        let total: f64 = table.leaders.iter().filter_map(read).sum();
        (total > 0.0).then_some(Self { own: read(row)?, total })
    }

    fn describe_lag(&self) -> String {
        let total = format_count(format_value(self.total, ""), "lagging message");
        format!("{} of the {total}", format_value(self.own, ""))
    }

    fn describe_writes(&self) -> String {
        format!("{} of the writes", format_share(self.own / self.total))
    }
}

/// The lag and the writes of the leader that holds the lag, or else of the one that leads the most.
pub(super) fn describe_load(table: &PartitionTable) -> Option<String> {
    let most = table.leaders.iter().map(|row| row.partitions).max()?;
    let mut largest = table.leaders.iter().filter(|row| row.partitions == most);
    let largest = largest.next().filter(|_| largest.next().is_none());
    let row = table.leaders.iter().find(|row| row.holds_lag).or(largest)?;
    let loads = [
        Share::find(table, row, |row| row.lag).map(|share| share.describe_lag()),
        Share::find(table, row, |row| row.writes).map(|share| share.describe_writes()),
    ];
    let loads = loads.into_iter().flatten().collect::<Vec<_>>().join(", and ");
    (!loads.is_empty()).then_some(format!("{} {loads}.", begin_sentence(row)?))
}

/// Such as `The 9 partitions that broker-a leads have`.
fn begin_sentence(row: &LeaderRow) -> Option<String> {
    let place = if is_broker(&row.id) {
        format!("that {} leads", row.name)
    } else {
        "without a leader".to_owned()
    };
    Some(match row.partitions? {
        1 => format!("The partition {place} has"),
        count => format!("The {} partitions {place} have", format_grouped(count)),
    })
}

/// `None` for partitions, which the chart of leadership shows.
pub(super) fn draw_sums(
    placement: &Placement,
    choice: &PartitionChoice,
    table: &PartitionTable,
    measure: Measure,
) -> Option<SumsChart> {
    let (noun, unit, read): (_, _, fn(&LeaderRow) -> Option<f64>) = match measure {
        Measure::Partitions => return None,
        Measure::Writes => ("writes", "/s", |row| row.writes),
        Measure::Lag => ("lag", "", |row| row.lag),
    };
    let population = choice.describe();
    let describe_first = |row: &LeaderRow| {
        let share = Share::find(table, row, read)?;
        let start = begin_sentence(row)?;
        Some(if measure == Measure::Lag {
            format!("{start} {} of {population}.", share.describe_lag())
        } else {
            let [own, total] = [share.own, share.total].map(|value| format_value(value, unit));
            format!("{start} {own} of the {total} written to the partitions of {population}.")
        })
    };
    let time = table.at.clock();
    let headline = if placement.is_partial {
        format!("The source left out some series, so the {noun} of {population} may be higher.")
    } else if table.leaders.iter().all(|row| read(row).is_none()) {
        format!("No figures of the {noun} of {population} have been read for {time}.")
    } else {
        let first = table.leaders.first().and_then(describe_first);
        first.unwrap_or_else(|| format!("The partitions of {population} have no {noun} at {time}."))
    };
    let description = format!("{} for each leader, in {population}", measure.label());
    let html = draw_lines(placement, measure, unit, &description).unwrap_or_default();
    Some(SumsChart { headline, html })
}

fn draw_lines(
    placement: &Placement,
    measure: Measure,
    unit: &str,
    description: &str,
) -> Option<String> {
    let times = placement.times();
    let to_series = |leader: &Leader| {
        let to_point = |(step, at): (usize, &Micros)| {
            let value = Number::parse(&read_sum(leader, measure, step)?.to_string())?;
            Some(Point { at: *at, value })
        };
        let points: Vec<Point> = times.iter().enumerate().filter_map(to_point).collect();
        let has_led = (0..times.len()).any(|step| leader.partitions.get(step) > Some(0));
        let labels = vec![("broker".to_owned(), leader.name.clone())];
        (has_led && !points.is_empty()).then(|| Series::new(labels, points, 0))
    };
    let series: Vec<Series> = placement.leaders.iter().filter_map(to_series).collect();
    series.first()?;
    let gaps = times.iter().zip(times.iter().skip(1)).map(|(one, next)| next.secs() - one.secs());
    let step_secs = u32::try_from(gaps.min()?).ok()?;
    let window = Window::new(*times.first()?, *times.last()?)?;
    let params = ChartParams {
        query: &Query { ask: QuerySpec::promql_range("", step_secs), window },
        step_secs: Some(step_secs),
        unanswered: None,
        near: None,
        unit,
        description,
    };
    Some(Chart::of_result(&Data::Series { series }, &params)?.summarize()?.html)
}
