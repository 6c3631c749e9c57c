//! Cropping to the data, and lanes for series of 0 and 1.

use super::{START, draw, params, range, series};
use crate::{Annotation, Chart, ChartParams, Marker};
use evidence::reading::{Data, Series};
use ledger::id::ActionId;
use serde_json::{Value, json};

/// A sample for each minute of the three hours at which `value_at` has one.
fn sample(name: &str, value_at: impl Fn(i64) -> Option<&'static str>) -> Series {
    let samples = (0..=180).filter_map(|minute| Some((minute * 60, value_at(minute)?)));
    series(name, &samples.collect::<Vec<_>>())
}

fn build(text: &str, unit: &str, series: Vec<Series>) -> Chart {
    let query = range(text);
    Chart::of_result(&Data::Series { series }, &ChartParams { unit, ..params(&query) }).unwrap()
}

/// In minutes.
fn find_range(chart: &Chart) -> [i64; 2] {
    let option = chart.to_option();
    ["min", "max"].map(|end| (option["xAxis"][end].as_i64().unwrap() - START.millis()) / 60_000)
}

fn build_between(first: i64, last: i64) -> Chart {
    build("depth", "", vec![sample("a", |minute| (first..=last).contains(&minute).then_some("5"))])
}

#[test]
fn a_mostly_blank_chart_is_cropped_and_says_where_its_data_ends() {
    let chart = build_between(60, 110).fit_to_data();
    assert_eq!(find_range(&chart), [55, 115]);
    let ends = "o samples before 14:00:00 or after 14:50:00";
    assert!(chart.to_option()["xAxis"]["name"].as_str().unwrap().ends_with(ends));
    let summary = chart.summarize().unwrap();
    assert!(summary.html.contains(ends));
    assert!(!summary.detail.contains("latest"), "{}", summary.detail);
    assert_eq!(find_range(&build_between(0, 150).fit_to_data()), [0, 180]);
}

#[test]
fn cropping_keeps_an_action_in_view() {
    let at = START.plus_secs(40 * 60);
    let place = Annotation { id: ActionId(1).into(), at, until: None, series: String::new() };
    let marker = Marker { place, label: "Restart".to_owned(), is_change: true, is_trigger: false };
    let chart = build_between(60, 110).with_markers(&[marker], 0).fit_to_data();
    assert_eq!(find_range(&chart), [35, 115]);
}

/// `web-0` to `web-29` stay at 1, `gone` stops after an hour and `flips` is 0 for the second hour.
fn list_targets() -> Vec<Series> {
    let steady = (0..30).map(|number| sample(&format!("web-{number}"), |_| Some("1")));
    let gone = sample("gone", |minute| (minute <= 60).then_some("1"));
    let flips = sample("flips.prod.example:8080", |minute| {
        Some(if (60..120).contains(&minute) { "0" } else { "1" })
    });
    steady.chain([gone, flips]).collect()
}

#[test]
fn series_of_0_and_1_are_lanes_with_the_changed_ones_first() {
    let chart = build("up", "", list_targets());
    let option = chart.to_option();
    assert_eq!(option["yAxis"][0]["data"], json!(["flips", "gone", "30 others, always 1"]));
    assert_eq!(option["series"][0]["data"][60][1], 0.0, "tooltips read the true values");
    let summary = chart.summarize().unwrap();
    assert_eq!([summary.figure, summary.detail], ["2 of 32", "series changed"]);
    // The thirds of the axis. A gap has no interval, unlike a zero.
    for intervals in ["0.00|33.33|1;33.33|66.67|0;66.67|100.00|1", "0.00|33.33|1"] {
        assert!(summary.html.contains(&format!("data-counts=\"{intervals}\"")), "{intervals}");
    }
}

#[test]
fn lanes_are_limited_and_the_rest_is_counted() {
    let flip = |number: i64| {
        sample(&format!("web-{number}"), |minute| Some(if minute == number { "0" } else { "1" }))
    };
    let chart = build("up", "", (0..50).map(flip).collect());
    let option = chart.to_option();
    assert_eq!(option["series"].as_array().unwrap().len(), 20);
    assert!(option["xAxis"]["name"].as_str().unwrap().ends_with("not drawn: 30 further series"));
    let html = chart.summarize().unwrap().html;
    assert_eq!(html.matches("data-counts").count(), 6);
    assert!(html.contains("Not drawn: 44 more series that changed"));
}

#[test]
fn a_quantity_that_happens_to_be_0_or_1_stays_a_line() {
    let zeros = vec![sample("a", |_| Some("0")), sample("b", |_| Some("0"))];
    for (text, unit, series) in [
        ("rate(failures[1m])", "per second", list_targets()),
        ("increase(restarts_total[1m])", "", list_targets()),
        ("depth", "", zeros),
    ] {
        let query = range(text);
        let option = draw(&Data::Series { series }, &ChartParams { unit, ..params(&query) });
        assert_eq!(option["lanes"], Value::Null, "{text}");
    }
}
