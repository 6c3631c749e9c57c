//! The lanes, the bars and their lines, as charming's series.

use super::frame::{Area, Frame};
use super::levels::Level;
use super::paint::Paint;
use super::rows::Row;
use super::scene::Scene;
use charming::Chart;
use charming::component::{Axis, Grid};
use charming::datatype::DataPointItem;
use charming::element::{
    AxisType, ItemStyle, Label, LineStyle, LineStyleType, MarkArea, MarkAreaData, MarkLine,
    MarkLineData, MarkLineVariant, Symbol,
};
use charming::series::{Bar, Line};
use evidence::time::{Micros, Window};

pub(super) fn build_option(scene: &Scene<'_>, frame: &Frame) -> Chart {
    let mut chart = Chart::new().animation(false);
    let mut grid_index = 0;
    if let Some((lanes, axis)) = frame.lanes.zip(scene.axis) {
        chart = add_lanes(chart, &scene.rows, lanes, axis, scene.find_cursor());
        grid_index += 1;
    }
    match frame.bars {
        Some(bars) => add_bars(chart, scene, bars, grid_index),
        None => chart,
    }
}

fn place_grid(area: Area) -> Grid {
    Grid::new().left(area.left).top(area.top).width(area.width()).height(area.height())
}

fn hide_axis(kind: AxisType) -> Axis {
    Axis::new().type_(kind).show(false)
}

/// The axes count pixels. Edges are then sharp, and a new reading that moves none of them has the same
/// option, whose drawing is in the cache.
pub(super) fn add_lanes(
    chart: Chart,
    rows: &[Row],
    lanes: Area,
    axis: Window,
    cursor: Option<Micros>,
) -> Chart {
    let mut chart = chart
        .grid(place_grid(lanes))
        .x_axis(hide_axis(AxisType::Value).min(lanes.left).max(lanes.right))
        .y_axis(hide_axis(AxisType::Value).inverse(true).min(lanes.top).max(lanes.bottom));
    // A mark area has one style for all its rectangles, so each paint is a series.
    for paint in Paint::DRAWING_ORDER {
        let areas: Vec<Area> = (rows.iter().zip(lanes.split_rows(rows.len())))
            .flat_map(|(row, lane)| {
                let periods = list_periods(row, paint).into_iter();
                periods.map(move |period| lane.cover(axis, period, paint))
            })
            .collect();
        if !areas.is_empty() {
            let outline = paint.outline().unwrap_or("var(--surface)");
            let style = ItemStyle::new().color(paint.fill()).border_color(outline);
            let border_width = if paint.is_overlay() { 0.0 } else { 1.0 };
            chart = chart.series(draw_areas(&areas, style.border_width(border_width)));
        }
    }
    if let Some(at) = cursor {
        let x = lanes.locate(axis, at).min(lanes.right - 1.0).max(lanes.left + 1.0);
        let cursor = Area { left: x - 1.0, right: x + 1.0, ..lanes };
        chart = chart.series(draw_areas(&[cursor], ItemStyle::new().color("var(--accent)")));
    }
    chart
}

fn list_periods(row: &Row, paint: Paint) -> Vec<Window> {
    if paint.is_overlay() {
        let overlays = row.list_overlays().filter(|overlay| overlay.paint == paint);
        return overlays.map(|overlay| overlay.period).collect();
    }
    let segments = row.segments.iter().filter(|segment| Paint::of_level(segment.level) == paint);
    segments.map(|segment| segment.window).collect()
}

fn draw_areas(areas: &[Area], style: ItemStyle) -> Line {
    let corner = |x: f64, y: f64| MarkAreaData::new().x_axis(x.to_string()).y_axis(y.to_string());
    let corners: Vec<(MarkAreaData, MarkAreaData)> = areas
        .iter()
        .map(|area| (corner(area.left, area.top), corner(area.right, area.bottom)))
        .collect();
    let label = Label::new().show(false);
    Line::new().mark_area(MarkArea::new().silent(true).label(label).item_style(style).data(corners))
}

/// The bar of a shared row has the highest of its counts.
fn add_bars(chart: Chart, scene: &Scene<'_>, area: Area, grid_index: i32) -> Chart {
    let to_bar = |row: &Row| {
        let colour = match row.level {
            Level::Over | Level::Under => Paint::of_level(row.level).fill(),
            _ => "var(--share-bar)",
        };
        let led: Option<f64> = row.counts.map(|counts| counts.most as f64);
        DataPointItem::new(led).item_style(ItemStyle::new().color(colour))
    };
    let points: Vec<DataPointItem> = scene.rows.iter().map(to_bar).collect();
    let mut bars =
        Bar::new().x_axis_index(grid_index).y_axis_index(grid_index).bar_width("72%").data(points);
    if let Some(even_share) = scene.even_share {
        let line = MarkLine::new()
            .silent(true)
            .symbol(vec![Symbol::None, Symbol::None])
            .label(Label::new().show(false))
            .line_style(LineStyle::new().color("var(--text)").type_(LineStyleType::Dashed))
            .data(vec![MarkLineVariant::Simple(MarkLineData::new().x_axis(even_share))]);
        bars = bars.mark_line(line);
    }
    let positions: Vec<String> = (0..scene.rows.len()).map(|row| row.to_string()).collect();
    chart
        .grid(place_grid(area))
        .x_axis(hide_axis(AxisType::Value).grid_index(grid_index).min(0.0).max(scene.find_scale()))
        .y_axis(hide_axis(AxisType::Category).grid_index(grid_index).inverse(true).data(positions))
        .series(bars)
}
