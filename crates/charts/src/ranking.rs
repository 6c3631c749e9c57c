//! Broker rankings, and one broker's leader count over time.

use super::lines::point;
use super::overlays::push;
use super::{
    COLOURS, Omissions, axis, blank_chart, bottom_axis, colour, label_bar, mark_line, to_option,
    to_option_json,
};
use charming::component::Grid;
use charming::datatype::{CompositeValue, DataPoint, DataPointItem};
use charming::element::{
    AxisType, ItemStyle, Label, LabelPosition, LineStyle, LineStyleType, MarkLine, MarkLineData,
    MarkLineVariant, Symbol,
};
use charming::series::{Bar, Line};
use evidence::kafka::{Judgement, Stall};
use evidence::time::{Micros, Window};
use ledger::id::AnyId;
use serde_json::{Value, json};

#[derive(Clone, Debug, PartialEq)]
pub struct RankingRow {
    /// The broker's name, followed by its state if unhealthy.
    pub name: String,
    /// The number of partitions led, if known.
    pub led: Option<u64>,
    /// The stall signal, if known.
    pub value: Option<f64>,
    /// A CSS colour for an unhealthy state.
    pub paint: Option<&'static str>,
}

/// An event drawn as a vertical line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    pub id: AnyId,
    pub at: Micros,
}

/// Plots leader counts and a stall signal as two bar charts that share the broker axis.
///
/// Returns the ECharts option as JSON, or `None` without brokers.
pub fn ranking_json(
    rows: &[RankingRow],
    balanced: Option<f64>,
    signal: &str,
    description: &str,
) -> Option<String> {
    if rows.is_empty() {
        return None;
    }
    let names: Vec<String> =
        rows.iter().map(|row| label_bar(&row.name, row.led.is_some())).collect();
    #[expect(clippy::cast_precision_loss, reason = "counts of partitions are far below 2^53")]
    let led = rows.iter().map(|row| coloured_bar(row, row.led.map(|led| led as f64), 0));
    // Rounded for legibility. The evidence keeps the exact values.
    let values = rows
        .iter()
        .map(|row| coloured_bar(row, row.value.map(|value| (value * 100.0).round() / 100.0), 1));
    let bar = |name: &str, index: usize| {
        let label =
            Label::new().show(true).position(LabelPosition::Right).color("var(--text-secondary)");
        Bar::new().name(name).item_style(ItemStyle::new().color(colour(index))).label(label)
    };
    let mut first = bar("partitions led", 0).data(led.collect());
    if let Some(balanced) = balanced {
        let dashed = LineStyle::new().color("var(--text-secondary)").type_(LineStyleType::Dashed);
        let above = Label::new().position(LabelPosition::Start);
        first = first.mark_line(
            mark_line(&format!("Even share {balanced:.0}"), balanced, dashed).label(above),
        );
    }
    let category = || axis("").type_(AxisType::Category).inverse(true).data(names.clone());
    let none = Omissions::default();
    let chart = blank_chart()
        .grid(Grid::new().left("1%").right("42%").top(28).bottom(34).contain_label(true))
        .grid(Grid::new().left("62%").right("6%").top(28).bottom(34).contain_label(true))
        .x_axis(bottom_axis("partitions led", &none).type_(AxisType::Value).grid_index(0))
        .x_axis(bottom_axis(signal, &none).type_(AxisType::Value).grid_index(1))
        .y_axis(category().grid_index(0))
        .y_axis(category().grid_index(1).show(false))
        .series(first.x_axis_index(0).y_axis_index(0))
        .series(bar(signal, 1).x_axis_index(1).y_axis_index(1).data(values.collect()));
    to_option_json(&chart, description)
}

fn coloured_bar(row: &RankingRow, value: Option<f64>, index: usize) -> DataPoint {
    let style = ItemStyle::new().color(row.paint.unwrap_or(colour(index)));
    DataPoint::Item(DataPointItem::new(CompositeValue::from(value)).item_style(style))
}

pub struct BrokerChart<'a> {
    pub times: &'a [Micros],
    /// The leader count at each time, or `None` if the broker did not report.
    pub led: &'a [Option<u64>],
    /// The even share at each; NaN where the total is unknown.
    pub balanced: &'a [f64],
    /// The axis maximum, shared by all brokers.
    pub most: u64,
    /// Intervals in which no broker reported, bounded by samples or by the ends of the window.
    pub silent: &'a [Window],
    pub stalls: &'a [Stall],
    pub marks: &'a [Mark],
    /// The text alternative for screen readers.
    pub description: &'a str,
}

/// Plots a broker's leader count against the even share. Stalls are shaded, and intervals in which
/// no broker reported are hatched.
///
/// Returns the ECharts option as JSON, or `None` without samples.
pub fn broker_json(broker: &BrokerChart<'_>) -> Option<String> {
    let (first, last) = (*broker.times.first()?, *broker.times.last()?);
    let time_range = Window {
        start: broker.silent.iter().map(|gap| gap.start).fold(first, Micros::min),
        end: broker.silent.iter().map(|gap| gap.end).fold(last, Micros::max),
    };
    // Break the line with a null point just before the first sample after a gap.
    let gap_before = |at: Micros| {
        broker.silent.iter().any(|gap| gap.end == at).then(|| point(Micros(at.0 - 1_000), None))
    };
    let drawn = |(at, value): (&Micros, Option<f64>)| {
        gap_before(*at).into_iter().chain([point(*at, value)]).collect::<Vec<_>>()
    };
    #[expect(clippy::cast_precision_loss, reason = "counts of partitions are far below 2^53")]
    let led = broker.led.iter().map(|led| led.map(|led| led as f64));
    let led: Vec<DataPoint> = broker.times.iter().zip(led).flat_map(drawn).collect();
    let balanced: Vec<DataPoint> = broker
        .times
        .iter()
        .zip(broker.balanced.iter().map(|share| share.is_finite().then_some(*share)))
        .flat_map(drawn)
        .collect();
    let thin =
        |colour: &str, dash: LineStyleType| LineStyle::new().color(colour).width(1.5).type_(dash);
    let mut line = Line::new()
        .name("led")
        .show_symbol(false)
        .connect_nulls(false)
        .line_style(thin("var(--series-1)", LineStyleType::Solid))
        .item_style(ItemStyle::new().color("var(--series-1)"))
        .data(led);
    if !broker.marks.is_empty() {
        line = line.mark_line(event_lines(broker.marks));
    }
    #[expect(clippy::cast_precision_loss, reason = "counts of partitions are far below 2^53")]
    let most = scale_end(broker.most) as f64;
    let chart = blank_chart()
        .grid(Grid::new().left(4).right(10).top(10).bottom(4).contain_label(true))
        .x_axis(
            axis("")
                .type_(AxisType::Time)
                .min(time_range.start.millis())
                .max(time_range.end.millis())
                .split_number(3),
        )
        .y_axis(axis("").type_(AxisType::Value).min(0).max(most).split_number(2))
        .series(line)
        .series(
            Line::new()
                .name("balanced")
                .show_symbol(false)
                .line_style(thin("var(--text-muted)", LineStyleType::Dashed))
                .item_style(ItemStyle::new().color("var(--text-muted)"))
                .data(balanced),
        )
        .color(COLOURS.to_vec());
    let mut option = to_option(&chart, broker.description)?;
    let stalls = broker
        .stalls
        .iter()
        .filter(|stall| stall.window.overlaps(time_range))
        .map(|stall| stall_area(stall, time_range));
    let hatched = |gap: &Window| json!([{ "xAxis": gap.start.millis(), "itemStyle": { "color": "hatch" } }, { "xAxis": gap.end.millis() }]);
    push(
        &mut option,
        "markArea",
        json!({ "silent": true }),
        stalls.chain(broker.silent.iter().map(hatched)).collect(),
    );
    Some(option.to_string())
}

/// Blocked is darker than elevated, so that they differ in greyscale. The area is padded to keep a
/// single sample visible.
fn stall_area(stall: &Stall, time_range: Window) -> Value {
    let (colour, opacity) = match stall.judgement {
        Judgement::Blocked => ("var(--danger-fill)", 0.45),
        Judgement::Elevated | Judgement::Clean => ("var(--warning-fill)", 0.2),
    };
    let padding = (time_range.end.0 - time_range.start.0) / 200;
    let at = |time: Micros| time.clamp(time_range.start, time_range.end).millis();
    let (start, end) =
        (at(Micros(stall.window.start.0 - padding)), at(Micros(stall.window.end.0 + padding)));
    json!([{ "xAxis": start, "itemStyle": { "color": colour, "opacity": opacity } }, { "xAxis": end }])
}

/// Rounds up to two significant digits.
fn scale_end(most: u64) -> u64 {
    let unit = 10_u64.pow(most.max(1).ilog10().saturating_sub(1));
    most.max(1).div_ceil(unit).saturating_mul(unit)
}

/// The lines are unlabelled for lack of space. The text next to the chart lists them.
fn event_lines(marks: &[Mark]) -> MarkLine {
    let line = |mark: &Mark| {
        MarkLineVariant::Simple(
            MarkLineData::new().name(mark.id.to_string()).x_axis(mark.at.millis()),
        )
    };
    MarkLine::new()
        .silent(true)
        .symbol(vec![Symbol::None])
        .label(Label::new().show(false))
        .line_style(LineStyle::new().color("var(--accent)").width(1.0).type_(LineStyleType::Dotted))
        .data(marks.iter().map(line).collect())
}
