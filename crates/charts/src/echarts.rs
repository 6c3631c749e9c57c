//! Writes a chart as an ECharts option.
//!
//! Components, lines and bars are built with charming. What it cannot express is added as plain JSON:
//! dash patterns, marks with styles of their own, and an empty list of samples, which it leaves out.
//!
//! ECharts ignores the extra fields `unit`, `caption`, `omitted`, `thinned`, `lanes`, `isChange`,
//! `displayName`, `isOutlier` and `episode`. The scripts in `app/web/src/` read some of them, turn the
//! colour `hatch` into a pattern, and draw the area of an episode as a strip above the plot.

mod lanes;

use crate::model::{
    Band, BarPlot, Chart, Dots, Emphasis, Extent, Fill, Line, LineKind, MarkerKind, Panel, Plot,
    Row, Scale, Size, TimeMarker, TimePlot,
};
use crate::shading::{EPISODE_FILL, EPISODE_OUTLINE, EpisodeShade, list_shades, name_shades};
use crate::{COLOURS, colour};
use charming::component::{Axis, Grid, Legend, LegendType};
use charming::datatype::DataPoint;
use charming::element::{
    AxisLabel, ItemStyle, LineStyle, LineStyleType, SplitLine, TextStyle, Tooltip, Trigger,
};
use charming::series;
use serde::{Serialize, Serializer};
use serde_json::{Value, json};

const INK: &str = "var(--text-secondary)";
const PEER_COLOUR: &str = "var(--series-peer)";
const NO_DATA: &str = " (no data)";
/// The caption of one of two panels, in characters.
const CAPTION_WIDTH: usize = 18;
const MAX_CAPTION_LINES: usize = 6;
const LINE_HEIGHT: usize = 15;

/// Serializes as the ECharts option.
impl Serialize for Chart {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.to_option().serialize(serializer)
    }
}

impl Chart {
    /// The ECharts option as JSON.
    pub fn to_json(&self) -> String {
        self.to_option().to_string()
    }

    pub(crate) fn to_option(&self) -> Value {
        let (plot, series) = match &self.plot {
            // A small chart shades a range of values, which lanes have no axis for.
            Plot::Time(plot) if plot.is_binary && self.size == Size::Full => self.write_lanes(plot),
            Plot::Time(plot) => (self.write_time_axes(plot), write_lines(plot)),
            Plot::Bars(plot) => (self.write_bar_axes(plot), write_bars(plot)),
        };
        let frame =
            charming::Chart::new().animation(false).tooltip(Tooltip::new().trigger(Trigger::Axis));
        let shared = json!({
            "aria": { "enabled": true, "label": { "description": self.description } },
            "unit": self.unit,
            "omitted": self.omissions,
        });
        merge([json!(frame), shared, plot, Value::from_iter([("series", series)])])
    }

    fn write_time_axes(&self, plot: &TimePlot) -> Value {
        let (start, end) = (plot.range.start.millis(), plot.range.end.millis());
        let time = json!({ "type": "time", "min": start, "max": end });
        // The title is left-aligned so that a long one is not clipped.
        let values = json!({
            "type": "value",
            "nameTextStyle": { "color": INK, "align": "left" },
            "splitNumber": (self.size != Size::Full).then_some(2),
            "scale": plot.scale == Scale::Fitted,
        });
        // Its items are wide enough for a dash pattern, and have no symbol that would cover it.
        let legend = Legend::new()
            .type_(LegendType::Scroll)
            .top(0)
            .right(0)
            .left(60 + 7 * i32::try_from(plot.value_title.chars().count()).unwrap_or_default())
            .text_style(TextStyle::new().color(INK))
            .item_width(36)
            .item_style(ItemStyle::new().opacity(0));
        let mut caption = match plot.left_out.as_str() {
            "" => plot.caption.clone(),
            ends => format!("{}; no samples {ends}", plot.caption),
        };
        caption.extend(
            name_shades(&plot.episodes, plot.range).map(|names| format!("; red strip: {names}")),
        );
        json!({
            "grid": [self.write_grid()],
            "xAxis": merge([self.write_bottom_axis(&self.complete(&caption)), time]),
            "yAxis": merge([write_axis(&plot.value_title), values]),
            "legend": (plot.has_legend && self.size == Size::Full).then_some(legend),
            "caption": caption,
            "thinned": plot.is_thinned.then_some(true),
        })
    }

    fn write_bar_axes(&self, plot: &BarPlot) -> Value {
        let label =
            |row: &Row| format!("{}{}", row.label(), if row.is_missing { NO_DATA } else { "" });
        let names: Vec<String> = plot.rows.iter().map(label).collect();
        let rows =
            merge([write_axis(""), json!({ "type": "category", "inverse": true, "data": names })]);
        let values = |name: &str| merge([self.write_bottom_axis(name), json!({ "type": "value" })]);
        let caption = self.complete(plot.panels.first().map_or("", |first| &first.caption));
        let [_, second] = plot.panels.as_slice() else {
            return json!({ "grid": [self.write_grid()], "xAxis": values(&caption), "yAxis": rows });
        };
        let captions = [&caption, &second.caption].map(|caption| wrap(caption));
        let bottom = 12 + LINE_HEIGHT * captions.iter().map(Vec::len).max().unwrap_or_default();
        let grids = [("1%", "42%"), ("63%", "4%")].map(|(left, right)| {
            json!({ "left": left, "right": right, "top": 8, "bottom": bottom, "containLabel": true })
        });
        let style = json!({ "color": INK, "lineHeight": LINE_HEIGHT });
        let write_side = |(side, caption): (usize, &Vec<String>)| {
            let scale = json!({ "gridIndex": side, "nameTextStyle": style });
            let names = json!({ "gridIndex": side, "show": side == 0 });
            (merge([values(&caption.join("\n")), scale]), merge([rows.clone(), names]))
        };
        let (x, y): (Vec<Value>, Vec<Value>) = captions.iter().enumerate().map(write_side).unzip();
        json!({ "grid": grids, "xAxis": x, "yAxis": y })
    }

    fn write_grid(&self) -> Grid {
        let [top, right, bottom, left]: [i32; 4] = match self.size {
            Size::Full => [32, 24, 28, 8],
            Size::Small => [26, 10, 4, 4],
        };
        Grid::new().top(top).right(right).bottom(bottom).left(left).contain_label(true)
    }

    /// The title of this axis serves as the chart's caption.
    fn write_bottom_axis(&self, caption: &str) -> Value {
        merge(match self.size {
            Size::Full => [write_axis(caption), json!({ "nameLocation": "middle", "nameGap": 28 })],
            Size::Small => [write_axis(""), json!({ "splitNumber": 3 })],
        })
    }

    /// Appends the omissions to a caption.
    fn complete(&self, caption: &str) -> String {
        match (caption, self.omissions.describe(true).as_str()) {
            (_, "") => caption.to_owned(),
            ("", omitted) => format!("not drawn: {omitted}"),
            (_, omitted) => format!("{caption}; not drawn: {omitted}"),
        }
    }
}

fn write_axis(title: &str) -> Value {
    let axis = Axis::new()
        .name(title)
        .name_text_style(TextStyle::new().color(INK))
        .split_line(SplitLine::new().line_style(LineStyle::new().color("var(--border)")));
    let label = merge([json!(AxisLabel::new().color(INK)), json!({ "hideOverlap": true })]);
    let line = json!({ "lineStyle": LineStyle::new().color("var(--border-input)") });
    merge([json!(axis), json!({ "axisLabel": label, "axisLine": line })])
}

/// ECharts attaches markers and bands to a series, so the first has them all.
fn write_lines(plot: &TimePlot) -> Vec<Value> {
    let (spans, instants): (Vec<_>, Vec<_>) =
        plot.markers.iter().partition(|marker| marker.until.is_some());
    let rules = instants.first().map(|first| {
        let stroke = match first.kind {
            MarkerKind::Entry | MarkerKind::Trigger => {
                json!({ "color": "var(--text-muted)", "type": "dashed", "width": 1.0 })
            }
            MarkerKind::Action => {
                json!({ "color": "var(--accent)", "type": "solid", "width": 1.5 })
            }
        };
        let rules: Vec<Value> = instants.iter().copied().map(write_marker).collect();
        json!({ "silent": true, "symbol": ["none", "none"], "lineStyle": stroke, "data": rules })
    });
    let spans = spans.into_iter().map(|span| {
        // A span often overlaps an episode, with whose shade a fill would mix.
        let outline = json!({ "itemStyle": {
            "color": "none", "borderColor": "var(--accent)", "borderWidth": 1, "borderType": "dashed",
        } });
        json!([merge([write_marker(span), outline]), { "xAxis": span.until }])
    });
    let episodes = list_shades(&plot.episodes, plot.range).into_iter().map(write_episode);
    let areas: Vec<Value> =
        episodes.chain(plot.bands.iter().map(write_band)).chain(spans).collect();
    let areas = (!areas.is_empty()).then(|| json!({ "silent": true, "data": areas }));
    let mut marks = json!({ "markLine": rules, "markArea": areas });
    emphasize(&plot.lines).iter().map(|line| merge([write_line(line), marks.take()])).collect()
}

/// Makes peers thin and grey. Where colours repeat, each outlier gets one of its own.
fn emphasize(lines: &[Line]) -> Vec<Line> {
    let mut colours = COLOURS.iter().filter(|_| lines.len() > COLOURS.len());
    let restyle = |line: &Line| match line.emphasis {
        Emphasis::Plain => line.clone(),
        Emphasis::Peer => Line { colour: PEER_COLOUR.to_owned(), width: 1.0, ..line.clone() },
        Emphasis::Outlier => {
            let colour = colours.next().copied().unwrap_or(line.colour.as_str()).to_owned();
            Line { colour, width: 2.0, ..line.clone() }
        }
    };
    lines.iter().map(restyle).collect()
}

/// A series without its samples and marks.
fn write_shape(line: &Line) -> Value {
    let fill = ItemStyle::new().color(line.colour.as_str());
    let stroke = LineStyle::new().color(line.colour.as_str()).width(line.width);
    let stroke = match line.kind {
        LineKind::Bars => return json!(series::Bar::new().name(&line.name).item_style(fill)),
        LineKind::Reference => stroke.type_(LineStyleType::Dashed),
        LineKind::Measured => stroke,
    };
    let typed = series::Line::new()
        .name(&line.name)
        .item_style(fill)
        .line_style(stroke)
        .connect_nulls(false)
        .show_symbol(line.dots != Dots::None)
        .symbol_size(4.0);
    let mut shape = json!(typed);
    if line.kind == LineKind::Measured
        && !line.dashes.is_empty()
        && let Some(stroke) = shape.get_mut("lineStyle")
    {
        *stroke = merge([stroke.take(), json!({ "type": line.dashes })]);
    }
    shape
}

fn write_line(line: &Line) -> Value {
    let outline = |ink: &str| json!({ "color": "none", "borderColor": ink, "borderWidth": 1.5 });
    // Just below the axis, where no value can be.
    let crosses = line.crosses.iter().map(|at| {
        json!({
            "name": "NaN or infinite", "xAxis": at,
            "y": "100%", "relativeTo": "coordinate", "symbolOffset": [0, 5],
        })
    });
    let rings = line.rings.iter().map(|(name, sample)| {
        let style = outline("var(--accent)");
        json!({ "name": name, "coord": sample, "symbol": "circle", "symbolSize": 10, "itemStyle": style })
    });
    let marks: Vec<Value> = crosses.chain(rings).collect();
    let marks = (!marks.is_empty()).then(|| {
        json!({
            "silent": true, "symbol": "path://M0,0L8,8M8,0L0,8", "symbolSize": 8,
            "label": { "show": false }, "itemStyle": outline(&line.colour), "data": marks,
        })
    });
    let content = json!({
        "data": line.points, "markPoint": marks,
        "displayName": line.display_name.as_ref().filter(|shown| **shown != line.name),
    });
    // ECharts draws other lines at a height of 3 or less.
    let outlier =
        (line.emphasis == Emphasis::Outlier).then(|| json!({ "isOutlier": true, "z": 4 }));
    merge([write_shape(line), content, outlier.unwrap_or_default()])
}

/// Whatever draws the option lays out the label, because only it knows the width.
fn write_marker(marker: &TimeMarker) -> Value {
    let label = json!({ "show": true, "formatter": marker.label, "color": "var(--text)" });
    let stroke = match marker.kind {
        MarkerKind::Trigger => json!({ "color": "var(--text)", "type": "solid", "width": 1.5 }),
        _ => Value::Null,
    };
    merge([json!({
        "name": marker.name, "xAxis": marker.at, "isChange": marker.is_change, "label": label,
        "lineStyle": stroke,
    })])
}

fn write_band(band: &Band) -> Value {
    let (axis, from, to) = match band.extent {
        Extent::Time(time) => ("xAxis", json!(time.start.millis()), json!(time.end.millis())),
        Extent::Values(low, high) => ("yAxis", json!(low), json!(high)),
    };
    let fill = match &band.fill {
        Fill::Hatched => json!({ "color": "hatch" }),
        Fill::Tint(tint, opacity) => json!({ "color": tint, "opacity": opacity }),
    };
    let label = json!({ "show": !band.name.is_empty(), "color": INK, "position": "insideTop" });
    json!([{ "name": band.name, axis: from, "itemStyle": fill, "label": label }, { axis: to }])
}

fn write_episode(EpisodeShade { number, window }: EpisodeShade) -> Value {
    // ECharts draws an area over the grid lines, which must show through.
    let fill = json!({
        "color": EPISODE_FILL, "borderColor": EPISODE_FILL, "borderWidth": EPISODE_OUTLINE, "opacity": 0.7,
    });
    let start = json!({
        "name": format!("Episode {number}"), "episode": number, "xAxis": window.start.millis(),
        "itemStyle": fill,
    });
    json!([start, { "xAxis": window.end.millis() }])
}

fn write_bars(plot: &BarPlot) -> Vec<Value> {
    let write_panel = |(side, panel): (usize, &Panel)| {
        let values: Vec<DataPoint> = panel.values.iter().copied().map(DataPoint::from).collect();
        let bars = series::Bar::new()
            .name(&panel.name)
            .x_axis_index(side as f64)
            .y_axis_index(side as f64)
            .item_style(ItemStyle::new().color(colour(side)))
            .data(values);
        merge([json!({ "data": [] }), json!(bars)])
    };
    plot.panels.iter().enumerate().map(write_panel).collect()
}

/// Breaks a caption between words, or within a long one, so that two fit side by side on a phone.
fn wrap(caption: &str) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in caption.split_whitespace() {
        match lines.last_mut() {
            Some(line) if line.len() + word.len() < CAPTION_WIDTH => line.extend([" ", word]),
            _ => {
                let letters: Vec<_> = word.chars().collect();
                lines.extend(letters.chunks(CAPTION_WIDTH).map(String::from_iter));
            }
        }
    }
    lines.truncate(MAX_CAPTION_LINES);
    lines
}

/// Joins objects. Later fields win, and null ones are left out so that the default applies.
fn merge<const N: usize>(objects: [Value; N]) -> Value {
    let fields = objects.into_iter().filter_map(|object| match object {
        Value::Object(fields) => Some(fields),
        _ => None,
    });
    fields.flatten().filter(|(_, value)| !value.is_null()).collect()
}
