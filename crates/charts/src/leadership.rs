//! Partitions led per broker, compared with an even distribution.

use super::{Omissions, axis, bottom_axis, colour, mark_line, single_grid_chart, to_option_json};
use charming::datatype::{CompositeValue, DataPoint};
use charming::element::{AxisType, ItemStyle, Label, LabelPosition, LineStyle, LineStyleType};
use charming::series::Bar;
use evidence::kafka::{Broker, Distribution, Totals};

/// One bar per broker, with a dashed line at the even share if the total is known. Returns the
/// ECharts option as JSON, or `None` without brokers.
pub fn distribution_json(distribution: &Distribution) -> Option<String> {
    let leadership = Some(distribution.counts()).filter(|counts| !counts.brokers.is_empty())?;
    let names: Vec<String> = leadership.brokers.iter().map(Broker::name).collect();
    #[expect(clippy::cast_precision_loss, reason = "counts of partitions are far below 2^53")]
    let led =
        |broker: &Broker| DataPoint::from(CompositeValue::from(broker.led.map(|led| led as f64)));
    // The axis is inverted, so a label at the line's end would overlap the tick labels.
    let above = Label::new().position(LabelPosition::Start);
    let dashed = LineStyle::new().color("var(--text-secondary)").type_(LineStyleType::Dashed);
    let mut bars = Bar::new()
        .name("partitions led")
        .item_style(ItemStyle::new().color(colour(0)))
        .data(leadership.brokers.iter().map(led).collect());
    if let Some(balanced) = distribution.totals().map(Totals::even_share) {
        bars = bars.mark_line(
            mark_line(&format!("Even share {balanced:.0}"), balanced, dashed).label(above),
        );
    }
    let caption = match leadership.no_leader {
        _ if distribution.totals().is_none() => "partitions led (incomplete)".to_owned(),
        None | Some(0) => "partitions led".to_owned(),
        Some(count) => format!("partitions led; partitions without a leader: {count}"),
    };
    let chart = single_grid_chart()
        .x_axis(bottom_axis(&caption, &Omissions::default()).type_(AxisType::Value))
        .y_axis(axis("").type_(AxisType::Category).inverse(true).data(names))
        .series(bars);
    to_option_json(&chart, &distribution.describe())
}
