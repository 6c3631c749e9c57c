mod fitting;

use super::*;
use evidence::query::QuerySpec;
use evidence::reading::{Cell, Column, ColumnRole, Point, Table};
use evidence::time::Micros;
use evidence::values::number::Number;
use ledger::model::event::Direction;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// 10 Sep 2026 13:00:00 UTC.
const START: Micros = Micros(1_789_045_200_000_000);

fn window() -> Window {
    Window { start: START, end: START.plus_secs(10_800) }
}

fn series(label: &str, samples: &[(i64, &str)]) -> Series {
    let point = |(after, text): &(i64, &str)| Point {
        at: START.plus_secs(*after),
        value: Number::parse(text).unwrap(),
    };
    Series::new(
        vec![("job".into(), "kafka".into()), ("pod".into(), label.into())],
        samples.iter().map(point).collect(),
        0,
    )
}

fn range(text: &str) -> Query {
    Query {
        ask: QuerySpec::PromqlRange { text: text.into(), step_secs: 60, piece_secs: None },
        window: window(),
    }
}

fn params(query: &Query) -> ChartParams<'_> {
    ChartParams {
        query,
        step_secs: Some(60),
        unanswered: None,
        near: None,
        unit: "ms",
        description: "a sentence",
    }
}

fn draw(data: &Data, params: &ChartParams<'_>) -> Value {
    Chart::of_result(data, params).unwrap().to_option()
}

fn chart(data: &Data) -> Chart {
    Chart::of_result(data, &params(&range("up"))).unwrap()
}

fn option(data: &Data) -> Value {
    chart(data).to_option()
}

fn table(columns: &[(&str, ColumnRole)], rows: Vec<Vec<Cell>>) -> Data {
    let columns =
        columns.iter().map(|(name, role)| Column { name: (*name).into(), role: *role }).collect();
    Data::Table(Table { columns, rows, total: None })
}

#[test]
fn a_gap_is_a_point_without_a_value() {
    let data = Data::Series {
        series: vec![series("broker-a", &[(0, "1"), (60, "2"), (600, "3"), (660, "4")])],
    };
    let values: Vec<Value> = option(&data)["series"][0]["data"]
        .as_array()
        .unwrap()
        .iter()
        .map(|point| point[1].clone())
        .collect();
    assert_eq!(values, [json!(1.0), json!(2.0), Value::Null, json!(3.0), json!(4.0)]);
}

#[test]
fn nan_and_infinity_are_left_out_and_counted() {
    let data = Data::Series {
        series: vec![series("broker-a", &[(0, "1"), (60, "NaN"), (120, "+Inf"), (180, "2")])],
    };
    let option = option(&data);
    assert_eq!(option["series"][0]["data"][1], json!([1_789_045_260_000_i64, null]));
    assert_eq!(
        option["xAxis"]["name"],
        "10 Sep 2026 13:00:00 to 16:00:00 UTC, a point every 60 s; not drawn: 2 samples that are NaN or infinite, from \u{d7} on"
    );
}

#[test]
fn wide_ranges_start_at_zero_and_mixed_metrics_have_no_chart() {
    let scale = |values: [&str; 2]| {
        option(&Data::Series { series: vec![series("a", &[(0, values[0]), (60, values[1])])] })["yAxis"]["scale"].clone()
    };
    assert_eq!(scale(["11400", "36300"]), false);
    assert_eq!(scale(["354", "368"]), true);
    let metric = |number: usize| {
        let mut one = series("a", &[(0, "1"), (60, "2")]);
        one.labels.push(("__name__".into(), format!("metric_{number}")));
        one
    };
    assert!(has_chart(&Data::Series { series: (0..3).map(metric).collect() }));
    assert!(
        !has_chart(&Data::Series { series: (0..4).map(metric).collect() }),
        "their numbers have no unit in common"
    );
}

#[test]
fn the_time_axis_spans_the_query_window() {
    let data = Data::Series { series: vec![series("broker-a", &[(0, "1"), (60, "2")])] };
    let axis = &option(&data)["xAxis"];
    assert_eq!(
        (&axis["type"], &axis["min"], &axis["max"]),
        (&json!("time"), &json!(1_789_045_200_000_i64), &json!(1_789_056_000_000_i64))
    );
}

#[test]
fn at_most_two_hundred_series_are_drawn_and_the_rest_is_named() {
    let many =
        (0..212).map(|index| series(&format!("pod-{index}"), &[(0, "1"), (60, "2")])).collect();
    let option = option(&Data::Series { series: many });
    assert_eq!(option["series"].as_array().unwrap().len(), 200);
    assert_eq!(
        option["xAxis"]["name"],
        "10 Sep 2026 13:00:00 to 16:00:00 UTC, a point every 60 s; not drawn: 12 further series"
    );
}

#[test]
fn a_series_is_named_by_the_labels_that_differ() {
    let data = Data::Series {
        series: vec![
            series("broker-a", &[(0, "1"), (60, "2")]),
            series("broker-b", &[(0, "1"), (60, "2")]),
        ],
    };
    assert_eq!(option(&data)["series"][1]["name"], "broker-b");
}

#[test]
fn colours_are_css_variables() {
    let data = Data::Series { series: vec![series("broker-a", &[(0, "1"), (60, "2")])] };
    assert_eq!(option(&data)["series"][0]["lineStyle"]["color"], "var(--series-1)");
}

#[test]
fn the_description_becomes_the_aria_label() {
    let data = Data::Series { series: vec![series("broker-a", &[(0, "1"), (60, "2")])] };
    assert_eq!(
        option(&data)["aria"],
        json!({ "enabled": true, "label": { "description": "a sentence" } })
    );
}

#[test]
fn animation_is_disabled() {
    let data = Data::Series { series: vec![series("broker-a", &[(0, "1"), (60, "2")])] };
    assert_eq!(option(&data)["animation"], false);
}

#[test]
fn long_series_are_reduced_to_two_points_a_pixel() {
    let samples: Vec<(i64, &str)> = (0..10_000).map(|index| (index, "1")).collect();
    let data = Data::Series { series: vec![series("broker-a", &samples)] };
    let option = draw(&data, &ChartParams { step_secs: Some(1), ..params(&range("up")) });
    assert!(option["series"][0]["data"].as_array().unwrap().len() <= 2 * WIDTH);
}

#[test]
fn downsampling_keeps_extremes_and_is_noted_in_the_caption() {
    let samples: Vec<(i64, &str)> =
        (0..2_000).map(|index| (index, if index == 777 { "9" } else { "1" })).collect();
    let all = (0..200).map(|index| series(&format!("pod-{index}"), &samples)).collect();
    let option = option(&Data::Series { series: all });
    let drawn: Vec<&Vec<Value>> =
        (0..200).map(|index| option["series"][index]["data"].as_array().unwrap()).collect();
    assert!(drawn.iter().all(|data| data.len() <= 200 && data.iter().any(|point| point[1] == 9.0)));
    assert_eq!(option["series"][0]["lineStyle"]["width"], 1.0, "wider lines are slow to paint");
    // 1,999 s in 99 buckets, plus the first and last points.
    let name = option["xAxis"]["name"].as_str().unwrap();
    assert!(name.ends_with("lowest and highest of each 20 s drawn"), "{name}");
}

#[test]
fn colours_and_dashes_tell_30_lines_apart_and_more_have_no_legend() {
    let drawn = |lines: i64| {
        option(&Data::Series {
            series: (0..lines)
                .map(|index| series(&format!("pod-{index}"), &[(0, "1"), (60, "2")]))
                .collect(),
        })
    };
    let styles = |option: &Value, first: usize, parts: &[&str]| {
        let style = |line: &Value| {
            parts.iter().map(|part| line["lineStyle"][part].to_string()).collect::<String>()
        };
        option["series"]
            .as_array()
            .unwrap()
            .iter()
            .take(first)
            .map(style)
            .collect::<BTreeSet<_>>()
            .len()
    };
    let with_legend = drawn(30);
    assert_eq!(
        (
            styles(&with_legend, 30, &["color", "type"]),
            styles(&with_legend, 10, &["color"]),
            styles(&drawn(10), 6, &["type"])
        ),
        (30, 10, 6)
    );
    assert_eq!((with_legend["legend"].is_object(), drawn(31)["legend"].is_object()), (true, false));
}

#[test]
fn an_instant_vector_has_one_bar_per_series() {
    let data = Data::Series {
        series: vec![series("broker-a", &[(0, "864")]), series("broker-b", &[(0, "771")])],
    };
    let option = option(&data);
    assert_eq!(
        (&option["yAxis"]["data"], &option["series"][0]["data"]),
        (&json!(["broker-a", "broker-b"]), &json!([864.0, 771.0]))
    );
}

#[test]
fn one_number_needs_no_chart() {
    assert!(!has_chart(&Data::Series { series: vec![series("broker-a", &[(0, "864")])] }));
}

#[test]
fn counts_over_time_are_bars_and_a_missing_count_is_null() {
    let columns = [("per_minute", ColumnRole::Key), ("count", ColumnRole::Count)];
    let rows = vec![
        vec![Cell::Time(START), Cell::Number(Number::count(3))],
        vec![Cell::Time(START.plus_secs(60)), Cell::None],
    ];
    let drawn = &option(&table(&columns, rows))["series"][0];
    assert_eq!(
        (&drawn["type"], &drawn["data"][1]),
        (&json!("bar"), &json!([1_789_045_260_000_i64, null]))
    );
}

/// Error counts in ten-minute buckets, starting `first` seconds after 13:00.
fn errors(first: i64) -> Value {
    let columns = [("per_ten_minutes", ColumnRole::Key), ("count", ColumnRole::Count)];
    let row = |after: i64| vec![Cell::Time(START.plus_secs(after)), Cell::Number(Number::count(3))];
    let data = table(&columns, vec![row(first), row(first + 600)]);
    draw(&data, &ChartParams { step_secs: Some(600), ..params(&range("up")) })
}

#[test]
fn a_time_table_spans_the_query_window() {
    let axis = &errors(1_800)["xAxis"];
    assert_eq!(
        (&axis["min"], &axis["max"]),
        (&json!(START.millis()), &json!(START.plus_secs(10_800).millis()))
    );
    assert_eq!(axis["name"], "10 Sep 2026 13:00:00 to 16:00:00 UTC, a point every 10 min");
}

#[test]
fn a_bucket_that_begins_before_the_window_has_its_whole_bar() {
    assert_eq!(errors(-120)["xAxis"]["min"], json!(START.plus_secs(-120 - 300).millis()));
}

#[test]
fn the_measured_column_is_drawn_rather_than_the_count() {
    let columns =
        [("broker", ColumnRole::Key), ("count", ColumnRole::Count), ("p99", ColumnRole::Value)];
    let row = |name: &str, p99: &str| {
        vec![
            Cell::Text(name.into()),
            Cell::Number(Number::count(7)),
            Cell::Number(Number::parse(p99).unwrap()),
        ]
    };
    let option = option(&table(&columns, vec![row("a", "7500"), row("b", "354")]));
    assert_eq!(option["series"][0]["data"], json!([7500.0, 354.0]));
}

#[test]
fn a_table_with_two_keys_has_no_chart() {
    let columns =
        [("broker", ColumnRole::Key), ("topic", ColumnRole::Key), ("count", ColumnRole::Count)];
    let row =
        || vec![Cell::Text("a".into()), Cell::Text("t".into()), Cell::Number(Number::count(1))];
    assert!(!has_chart(&table(&columns, vec![row(), row()])));
}

fn side(from: i64, to: i64, series: &[Series]) -> Side<'_> {
    Side { window: Window { start: START.plus_secs(from), end: START.plus_secs(to) }, series }
}

fn effect<'a>(before: Side<'a>, after: Side<'a>) -> EffectChart<'a> {
    let done = before.window.end;
    EffectChart {
        before,
        after,
        done,
        noise: None,
        expected: None,
        unit: "",
        step_secs: Some(60),
        leaves_out: false,
        description: "a sentence",
    }
}

fn draw_effect(effect: &EffectChart<'_>) -> Value {
    effect.to_chart().unwrap().to_option()
}

#[test]
fn an_effect_has_both_windows_the_noise_as_a_band_and_the_action_as_a_line() {
    let (before, after) = (
        [series("a", &[(0, "11870"), (60, "11400")])],
        [series("a", &[(300, "35900"), (360, "36300")])],
    );
    let chart = effect(side(0, 60, &before), side(300, 360, &after));
    let option = draw_effect(&EffectChart {
        noise: Some((11_400.0, 11_870.0)),
        expected: Some(Direction::Up),
        ..chart
    });
    let drawn = &option["series"];
    assert_eq!(
        (drawn[0]["name"].as_str(), drawn[1]["name"].as_str()),
        (Some("before"), Some("after"))
    );
    let [noise, settling] = [0, 1].map(|index| &drawn[0]["markArea"]["data"][index]);
    assert_eq!((&noise[0]["yAxis"], &noise[1]["yAxis"]), (&json!(11_400.0), &json!(11_870.0)));
    assert_eq!(noise[0]["name"], "range before");
    let time = |secs| json!(START.plus_secs(secs).millis());
    assert_eq!((&settling[0]["xAxis"], &settling[1]["xAxis"]), (&time(60), &time(300)));
    let done = &drawn[0]["markLine"]["data"][0];
    assert_eq!(
        (&done["xAxis"], &done["name"]),
        (&time(60), &json!("Action done, expected to rise"))
    );
    assert_eq!((&option["xAxis"]["min"], &option["xAxis"]["max"]), (&time(0), &time(360)));
}

#[test]
fn an_effect_caption_has_both_windows_and_the_step() {
    let values = [series("a", &[(0, "1"), (60, "2")])];
    let option = draw_effect(&effect(side(0, 60, &values), side(300, 360, &[])));
    let caption = "10 Sep 2026 13:00:00 to 13:01:00 UTC against 10 Sep 2026 13:05:00 to 13:06:00 UTC, a point every 60 s";
    assert_eq!(option["xAxis"]["name"], caption);
}

#[test]
fn each_of_several_series_keeps_its_name_and_colour_after_an_action() {
    let both = |from: i64| {
        ["broker-d", "broker-e"].map(|name| series(name, &[(from, "1"), (from + 60, "2")]))
    };
    let (before, after) = (both(0), both(300));
    let option = draw_effect(&effect(side(0, 60, &before), side(300, 360, &after)));
    let drawn: Vec<_> = (0..4)
        .map(|index| &option["series"][index])
        .map(|one| (&one["name"], &one["lineStyle"]))
        .collect();
    assert_eq!(drawn[..2], drawn[2..]);
    assert_eq!((drawn[0].0, drawn[1].0), (&json!("broker-d"), &json!("broker-e")));
    assert_ne!(drawn[0].1["type"], drawn[1].1["type"], "the lines differ in greyscale");
}

#[test]
fn an_effect_marks_nan_in_the_colour_of_its_line() {
    let (before, after) =
        ([series("a", &[(0, "1"), (60, "2")])], [series("a", &[(300, "3"), (360, "NaN")])]);
    let option = draw_effect(&effect(side(0, 60, &before), side(300, 360, &after)));
    let (line, cross) = (&option["series"][1], &option["series"][1]["markPoint"]);
    assert_eq!(cross["data"][0]["xAxis"], json!(START.plus_secs(360).millis()));
    assert_eq!([&cross["data"][0]["y"], &cross["data"][0]["relativeTo"]], ["100%", "coordinate"]);
    assert_eq!(cross["itemStyle"]["borderColor"], line["lineStyle"]["color"]);
}

#[test]
fn an_effect_hatches_a_window_without_a_sample() {
    let before = [series("a", &[(0, "1"), (60, "2")])];
    let option = draw_effect(&effect(side(0, 60, &before), side(300, 600, &[])));
    let areas = option["series"][0]["markArea"]["data"].as_array().unwrap();
    let silent: Vec<_> = areas
        .iter()
        .filter(|area| area[0]["name"] == "no sample")
        .map(|area| (&area[0]["xAxis"], &area[1]["xAxis"]))
        .collect();
    assert_eq!(
        silent,
        [(&json!(START.plus_secs(300).millis()), &json!(START.plus_secs(600).millis()))]
    );
}

#[test]
fn a_small_chart_has_the_range_of_each_line_before_an_action_as_a_band() {
    let busy = series("a", &[(0, "5"), (60, "7"), (120, "6"), (180, "90")]);
    let calm = series("b", &[(0, "1"), (60, "2"), (120, "NaN"), (180, "3")]);
    let before = Window { start: START, end: START.plus_secs(120) };
    let small = chart(&Data::Series { series: vec![busy, calm] }).shrink(Some(before)).to_option();
    let areas = small["series"][0]["markArea"]["data"].as_array().unwrap();
    let bands: Vec<_> = areas
        .iter()
        .filter(|area| area[0]["yAxis"].is_number())
        .map(|area| [&area[0]["yAxis"], &area[1]["yAxis"]])
        .collect();
    assert_eq!(bands, [[&json!(5.0), &json!(7.0)], [&json!(1.0), &json!(2.0)]]);
}

#[test]
fn an_effect_without_numbers_has_no_chart() {
    assert!(effect(side(0, 60, &[]), side(300, 360, &[])).to_chart().is_none());
}

#[test]
fn overlapping_axis_labels_are_hidden() {
    let data = Data::Series { series: vec![series("broker-a", &[(0, "1"), (60, "2")])] };
    assert_eq!(option(&data)["xAxis"]["axisLabel"]["hideOverlap"], true);
}

#[test]
fn only_gaps_in_all_series_are_hatched() {
    let minutes =
        |from: i64, to: i64| (from..to).map(|minute| (minute * 60, "1")).collect::<Vec<_>>();
    let whole = series("broker-a", &[minutes(0, 60), minutes(90, 181)].concat());
    let short = series("broker-b", &minutes(0, 20));
    let option = option(&Data::Series { series: vec![whole, short] });
    let area = &option["series"][0]["markArea"]["data"];
    assert_eq!(area.as_array().unwrap().len(), 1);
    assert_eq!(
        (&area[0][0]["xAxis"], &area[0][1]["xAxis"]),
        (&json!(START.plus_secs(3_540).millis()), &json!(START.plus_secs(5_400).millis()))
    );
    assert_eq!(
        (&area[0][0]["itemStyle"]["color"], &area[0][0]["name"]),
        (&json!("hatch"), &json!("no sample"))
    );
}

fn hatched(option: &Value) -> Vec<(&str, i64, i64)> {
    let areas = option["series"][0]["markArea"]["data"].as_array().map_or(&[][..], Vec::as_slice);
    let named = areas.iter().map(|area| {
        let [from, to] =
            [0, 1].map(|end: usize| area[end]["xAxis"].as_i64().unwrap() / 1_000 - START.secs());
        (area[0]["name"].as_str().unwrap(), from, to)
    });
    named.collect()
}

#[test]
fn a_filtering_query_hatches_only_failed_intervals() {
    let data = Data::Series { series: vec![series("broker-a", &[(3_600, "11"), (3_660, "12")])] };
    let all =
        hatched(&option(&data)).into_iter().map(|(name, ..)| name.to_owned()).collect::<Vec<_>>();
    assert_eq!(all, ["no sample", "no sample"]);
    let query = range("up > 10");
    let unanswered = Some(Window { start: START.plus_secs(7_200), end: START.plus_secs(10_800) });
    let option = draw(&data, &ChartParams { unanswered, ..params(&query) });
    assert_eq!(hatched(&option), [("not answered", 7_200, 10_800)]);
    let caption = "10 Sep 2026 13:00:00 to 16:00:00 UTC, a point every 60 s, with gaps where nothing matched or was sampled";
    assert_eq!(option["xAxis"]["name"], caption);
}

#[test]
fn zooming_restores_detail_and_keeps_the_scale() {
    let samples: Vec<(i64, &str)> =
        (0..10_800).map(|second| (second, if second == 9_000 { "9" } else { "1" })).collect();
    let data = Data::Series { series: vec![series("broker-a", &samples)] };
    let query = range("up");
    let whole = ChartParams { step_secs: Some(1), ..params(&query) };
    let near = Some(Window { start: START.plus_secs(600), end: START.plus_secs(900) });
    let (far, close) = (draw(&data, &whole), draw(&data, &ChartParams { near, ..whole }));
    let within = |option: &Value| {
        let at = |point: &Value| point[0].as_i64().unwrap() / 1_000 - START.secs();
        option["series"][0]["data"]
            .as_array()
            .unwrap()
            .iter()
            .filter(|point| (600..=900).contains(&at(point)))
            .count()
    };
    assert!(within(&far) < 110, "{}", within(&far));
    assert_eq!(within(&close), 301);
    assert!(close["series"][0]["data"].as_array().unwrap().iter().any(|point| point[1] == 9.0));
    assert_eq!(far["thinned"], true);
    assert_eq!(close["xAxis"]["name"], "10 Sep 2026 13:00:00 to 16:00:00 UTC, a point every 1 s");
}

#[test]
fn bar_captions_show_the_applied_window_and_omitted_values() {
    let columns = [("broker", ColumnRole::Key), ("p99", ColumnRole::Value)];
    let row = |name: &str, p99: &str| {
        vec![Cell::Text(name.into()), Cell::Number(Number::parse(p99).unwrap())]
    };
    let data = table(&columns, vec![row("a", "7500"), row("b", "NaN")]);
    let caption = |time_field: &str| {
        let spec = QuerySpec::QueryDsl {
            index: "requests".into(),
            text: "{}".into(),
            time_field: time_field.into(),
        };
        let query = Query { ask: spec, window: window() };
        draw(&data, &params(&query))["xAxis"]["name"].as_str().unwrap().to_owned()
    };
    assert_eq!(
        caption("@timestamp"),
        "p99, ms, 10 Sep 2026 13:00:00 to 16:00:00 UTC; not drawn: 1 value that is NaN or infinite"
    );
    assert_eq!(caption(""), "p99, ms; not drawn: 1 value that is NaN or infinite");
}

/// Protanopia and deuteranopia by Machado, Oliveira and Fernandes 2009, distances by CIE 1976.
#[test]
fn the_ten_colours_differ_under_red_green_colour_blindness() {
    const NO_RED: [[f64; 3]; 3] = [
        [0.152_286, 1.052_583, -0.204_868],
        [0.114_503, 0.786_281, 0.099_216],
        [-0.003_882, -0.048_116, 1.051_998],
    ];
    const NO_GREEN: [[f64; 3]; 3] = [
        [0.367_322, 0.860_646, -0.227_968],
        [0.280_085, 0.672_501, 0.047_413],
        [-0.011_820, 0.042_940, 0.968_881],
    ];
    const XYZ: [[f64; 3]; 3] = [
        [0.433_94, 0.376_21, 0.189_85],
        [0.212_67, 0.715_15, 0.072_18],
        [0.017_76, 0.109_47, 0.872_77],
    ];
    let times = |matrix: [[f64; 3]; 3], by: [f64; 3]| {
        matrix.map(|row| {
            row.iter().zip(by).map(|(one, other)| one * other).sum::<f64>().clamp(0.0, 1.0)
        })
    };
    let seen = |hex: &str, deficiency: [[f64; 3]; 3]| {
        let part =
            |from: usize| f64::from(u8::from_str_radix(&hex[from..from + 2], 16).unwrap()) / 255.0;
        let linear = [1, 3, 5].map(|from| {
            if part(from) <= 0.040_45 {
                part(from) / 12.92
            } else {
                ((part(from) + 0.055) / 1.055).powf(2.4)
            }
        });
        let [x, y, z] = times(XYZ, times(deficiency, linear))
            .map(|part| if part > 0.008_856 { part.cbrt() } else { 7.787 * part + 16.0 / 116.0 });
        [116.0 * y - 16.0, 500.0 * (x - y), 200.0 * (y - z)]
    };
    let tokens = include_str!("../../../style/tokens.css");
    for theme in [0, 1] {
        let colours: Vec<&str> = (1..=10)
            .map(|number| {
                tokens.split(&format!("--series-{number}: light-dark(")).nth(1).unwrap()[..16]
                    .split(", ")
                    .nth(theme)
                    .unwrap()
            })
            .collect();
        for deficiency in [NO_RED, NO_GREEN] {
            for (index, one) in colours.iter().enumerate() {
                for other in &colours[index + 1..] {
                    let apart: f64 = seen(one, deficiency)
                        .iter()
                        .zip(seen(other, deficiency))
                        .map(|(one, other)| (one - other).powi(2))
                        .sum();
                    assert!(apart.sqrt() > 9.0, "{one} and {other} are {:.1} apart", apart.sqrt());
                }
            }
        }
    }
}

#[test]
fn annotations_appear_only_on_time_charts() {
    let over_time = Data::Series { series: vec![series("broker-a", &[(0, "1"), (60, "2")])] };
    let annotation = [
        Annotation {
            id: "M-3".parse().unwrap(),
            at: START.plus_secs(60),
            until: None,
            series: String::new(),
        },
        Annotation {
            id: "M-4".parse().unwrap(),
            at: START,
            until: Some(START.plus_secs(120)),
            series: String::new(),
        },
    ];
    let markers = annotation.map(mark);
    let drawn = chart(&over_time).with_markers(&markers, 0).to_option();
    let first = &drawn["series"][0];
    assert_eq!(
        (&first["markLine"]["data"][0]["name"], &first["markLine"]["data"][0]["xAxis"]),
        (&json!("M-3"), &json!(START.plus_secs(60).millis()))
    );
    assert_eq!(first["markArea"]["data"].as_array().unwrap().last().unwrap()[0]["name"], "M-4");
    let bars = Data::Series {
        series: vec![series("broker-a", &[(0, "864")]), series("broker-b", &[(0, "771")])],
    };
    assert_eq!(chart(&bars).with_markers(&markers, 0).to_option(), option(&bars));
}

#[test]
fn a_marker_carries_its_words_and_omitted_ones_are_counted() {
    let over_time = Data::Series { series: vec![series("broker-a", &[(0, "1"), (60, "2")])] };
    let place =
        Annotation { id: "M-1".parse().unwrap(), at: START, until: None, series: "".into() };
    let marker =
        Marker { place, label: "Deploy of orders".to_owned(), is_change: true, is_trigger: false };
    let drawn = chart(&over_time).with_markers(&[marker], 5).to_option();
    assert_eq!(drawn["series"][0]["markLine"]["data"][0]["label"]["formatter"], "Deploy of orders");
    assert!(drawn["xAxis"]["name"].as_str().unwrap().ends_with("; not drawn: 5 further marks"));
}

#[test]
fn names_have_no_repeated_value_and_no_needless_target() {
    let names = |all: &[&[(&str, &str)]]| {
        let to_series = |labels: &&[(&str, &str)]| {
            let labels = labels.iter().map(|(key, value)| ((*key).into(), (*value).into()));
            Series::new(labels.collect(), Vec::new(), 0)
        };
        distinguishing_names(&all.iter().map(to_series).collect::<Vec<_>>())
    };
    let commands = [[("cmd", "del"), ("op", "del")], [("cmd", "get"), ("op", "get")]];
    assert_eq!(names(&[&commands[0], &commands[1]]), ["del", "get"]);
    assert_eq!(names(&[&commands[0], &[("op", "del")], &commands[1]])[1], "op=del");
    let [one, two, three] = [("a:1", "cart"), ("b:1", "orders"), ("c:1", "orders")]
        .map(|(instance, service)| [("instance", instance), ("service", service)]);
    assert_eq!(names(&[&one, &two]), ["cart", "orders"]);
    assert_eq!(names(&[&one, &two, &three])[2], "c:1, orders");
    let pods = [
        [("node", "ip-10-40-1-17.eu-west-1.compute.internal"), ("pod", "cart-7d9f-abcde")],
        [("node", "ip-10-40-2-88.eu-west-1.compute.internal"), ("pod", "cart-7d9f-fghij")],
    ];
    assert_eq!(names(&[&pods[0], &pods[1]]), ["cart-7d9f-abcde", "cart-7d9f-fghij"]);
    assert_eq!(
        names(&[&[("job", "a"), ("state", "idle")], &[("job", "a")]]),
        ["idle", "(no state)"]
    );
}

#[test]
fn a_series_keeps_its_colour_in_any_order_or_company() {
    let charts = [&["cart", "orders", "search"][..], &["search", "auth", "cart"], &["orders"]];
    let mut palette = Palette::default();
    for names in charts {
        palette.add(&names.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>());
    }
    let mut pairs = BTreeSet::new();
    for names in charts {
        let series = names.iter().map(|name| series(name, &[(0, "1"), (60, "2")])).collect();
        let drawn = palette.paint(chart(&Data::Series { series })).to_option();
        let colour = |index: usize| drawn["series"][index]["lineStyle"]["color"].to_string();
        pairs.extend(names.iter().enumerate().map(|(index, name)| (*name, colour(index))));
    }
    let colours: BTreeSet<&String> = pairs.iter().map(|(_, colour)| colour).collect();
    assert_eq!((pairs.len(), colours.len()), (4, 4), "{pairs:?}");
}

#[test]
fn an_annotation_circles_its_sample() {
    let data = Data::Series {
        series: vec![
            series("broker-a", &[(0, "1"), (60, "2")]),
            series("broker-b", &[(0, "7"), (60, "8")]),
        ],
    };
    let annotation = |series: &str| Annotation {
        id: "M-3".parse().unwrap(),
        at: START.plus_secs(60),
        until: None,
        series: series.into(),
    };
    let rings = |series: &str| -> Value {
        let drawn = chart(&data).with_markers(&[mark(annotation(series))], 0).to_option();
        drawn["series"]
            .as_array()
            .unwrap()
            .iter()
            .map(|one| one["markPoint"]["data"][0]["coord"].clone())
            .collect()
    };
    assert_eq!(rings("broker-b"), json!([null, [START.plus_secs(60).millis(), 8.0]]));
    assert_eq!(rings("broker-c"), json!([null, null]), "the chart draws no such series");
}

#[test]
fn the_time_range_can_be_overridden() {
    let over_time = Data::Series { series: vec![series("broker-a", &[(0, "1"), (60, "2")])] };
    let visible = Window { start: START.plus_secs(-600), end: START.plus_secs(30) };
    let axis = |range| chart(&over_time).with_time_range(range).to_option()["xAxis"].clone();
    let moved = axis(Some(visible));
    assert_eq!(
        (&moved["min"], &moved["max"]),
        (&json!(visible.start.millis()), &json!(visible.end.millis()))
    );
    assert_eq!(axis(None), option(&over_time)["xAxis"]);
}

#[test]
fn two_values_per_row_are_paired_bars_in_the_chart_and_on_its_card() {
    let columns =
        [("pod", ColumnRole::Key), ("led", ColumnRole::Value), ("<ms>", ColumnRole::Value)];
    let row =
        |name: &str, led, ms| vec![Cell::Text(name.into()), Cell::count(led), Cell::count(ms)];
    let chart = chart(&table(&columns, vec![row("a", Some(8), Some(70)), row("b", Some(3), None)]));
    let option = chart.to_option();
    assert_eq!(
        [&option["series"][0]["data"], &option["series"][1]["data"]],
        [&json!([8.0, 3.0]), &json!([70.0, null])]
    );
    let card = chart.summarize().unwrap().html;
    assert!(card.contains("&lt;ms&gt;") && card.contains("70"), "{card}");
}

/// A marker that is labelled with its ID.
fn mark(place: Annotation) -> Marker {
    Marker { label: place.id.to_string(), place, is_change: false, is_trigger: false }
}

fn entry(label: &str) -> Marker {
    let (id, at) = ("M-1".parse().unwrap(), START.plus_secs(60));
    let place = Annotation { id, at, until: None, series: "b".to_owned() };
    Marker { place, label: label.to_owned(), is_change: true, is_trigger: false }
}

/// The line that varies most ends first.
fn two_lines() -> Chart {
    let series = vec![
        series("a", &[(0, "1"), (60, "90"), (120, "NaN")]),
        series("b", &[(0, "7"), (60, "8"), (120, "8")]),
    ];
    chart(&Data::Series { series })
}

#[test]
fn the_words_of_a_marker_do_not_choose_the_key_figure() {
    let chart = two_lines().with_markers(&[entry("Action done by hand")], 0);
    assert_eq!(chart.summarize().unwrap().figure, "90 ms");
}

#[test]
fn a_card_notes_what_is_omitted_and_nothing_else() {
    let html = two_lines().with_markers(&[entry("Deploy")], 2).summarize().unwrap().html;
    let note = "Not drawn: 1 sample that is NaN or infinite, 2 further marks</p>";
    assert!(html.ends_with(note), "{html}");
    let columns = [("pod", ColumnRole::Key), ("not drawn: frames", ColumnRole::Value)];
    let rows = ["a", "b"].map(|name| vec![Cell::Text(name.into()), Cell::count(Some(3))]);
    let chart = Chart::of_result(&table(&columns, rows.to_vec()), &params(&range("up"))).unwrap();
    assert!(!chart.summarize().unwrap().html.contains("Not drawn"));
}
