use super::*;
use crate::model::{Chart, Line, Plot, Point, TimeMarker, TimePlot};
use evidence::time::{Micros, Window};

fn bars(values: &[(&str, Option<f64>)]) -> BarChart {
    let bar = |&(name, value): &(&str, _)| Bar { name: name.to_owned(), value, status: None };
    BarChart { bars: values.iter().map(bar).collect(), ..BarChart::default() }
}

fn mark(at: i64, label: &str, is_change: bool) -> TimeMarker {
    TimeMarker { at, label: label.to_owned(), is_change, ..TimeMarker::default() }
}

fn draw_compact(chart: &BarChart) -> String {
    chart.to_compact(axis::strip_shared_words).into_string()
}

/// A chart of the first 100 seconds of 1970.
fn summarize_lines(lines: Vec<Line>, unit: &str) -> ChartSummary {
    let range = Window { start: Micros(0), end: Micros::from_secs(100) };
    let plot = TimePlot::new(range, String::new(), lines);
    Chart::new(Plot::Time(plot), unit, "").summarize().unwrap()
}

fn summarize(name: &str, points: &[Point]) -> ChartSummary {
    summarize_lines(vec![Line::new(name, 0, points.to_vec())], "s")
}

/// A thousand samples, of which only the one at 77.7 seconds is not zero.
fn list_spike() -> Vec<Point> {
    (0..1_000).map(|index| (index * 100, Some(f64::from(index == 777)))).collect()
}

#[test]
fn a_missing_value_differs_from_zero() {
    let chart = bars(&[("a", Some(0.0)), ("b", None)]);
    let (rows, columns) = (chart.to_rows(2), draw_compact(&chart));
    assert!(rows.contains(">0<") && rows.contains(">No data<"), "{rows}");
    assert!(columns.contains(">0<") && columns.contains(">n/a<"), "{columns}");
}

#[test]
fn negative_bars_extend_left_and_omitted_bars_are_counted() {
    let html = bars(&[("a", Some(3.0)), ("b", Some(-1.0)), ("c", None)]).to_rows(2);
    for part in ["--start:25.0%;--end:100.0%", "--start:0.0%;--end:25.0%", "1 more not shown"] {
        assert!(html.contains(part), "{html}");
    }
}

#[test]
fn columns_drop_shared_words_and_long_names_become_rows() {
    let draw = |names: [&str; 2]| draw_compact(&bars(&names.map(|name| (name, Some(1.0)))));
    let hosts =
        ["kafka-1.production-cluster.example:7071", "kafka-2.production-cluster.example:7071"];
    assert!(draw(hosts).contains(">kafka-2<"));
    assert!(draw(["/checkout/payment/authorize", "/cart"]).contains("bar-rows"));
}

#[test]
fn a_card_tells_any_number_of_brokers_apart_and_shows_the_stalled_one() {
    let draw = |prefix: &str, count: u8| {
        let mut chart = BarChart::default();
        chart.bars.extend((1..=count).map(|id| Bar {
            name: format!("{prefix}{}", 100 + id),
            value: Some(f64::from(100 - id)),
            status: (id == count).then_some(Status { tone: Tone::Danger, label: "Blocked" }),
        }));
        draw_compact(&chart)
    };
    assert!(draw("broker ", 2).contains(">broker 102<"));
    assert!(draw("kafkaproductionpaymentsbroker", 9).contains(">109<"));
    assert!(draw("broker ", 4).contains(">104<"));
    let many = draw("payments-production-kafka-broker-", 50);
    for part in [">broker-101<", ">broker-150<", "40 more not shown"] {
        assert!(many.contains(part), "{many}");
    }
}

#[test]
fn a_gap_breaks_the_line_and_an_old_value_is_dated() {
    let summary = summarize("a", &[(0, Some(2.0)), (30_000, None), (60_000, Some(0.25))]);
    assert!(summary.html.contains("h0M60.00 "), "{}", summary.html);
    assert_eq!([summary.figure, summary.detail], ["250 ms", "at 1 Jan 00:01, peak 2 s"]);
    let ended = summarize("a", &[(92_000, Some(1.0)), (93_000, Some(2.0))]);
    assert_eq!(ended.detail, "at 1 Jan 00:01, peak 2 s");
}

#[test]
fn downsampling_keeps_a_spike() {
    assert!(summarize("a", &list_spike()).html.contains("77.70 24.0"));
}

#[test]
fn labels_stay_text() {
    let name = "\"><img>";
    let chart = BarChart { unit: name.to_owned(), ..bars(&[(name, Some(1.0))]) };
    for html in [chart.to_rows(1), draw_compact(&chart), summarize(name, &[(0, Some(1.0))]).html] {
        assert!(!html.contains("<img") && html.contains("&quot;&gt;&lt;img"), "{html}");
    }
}

#[test]
fn the_values_under_the_pointer_are_formatted_and_keep_a_spike() {
    assert!(summarize("a", &list_spike()).html.contains(";77.7|1 s;"));
}

#[test]
fn crowded_markers_share_a_label_that_a_change_names_and_that_stays_within_the_plot() {
    let axis = axis::TimeAxis { start: 0, end: 100_000 };
    let long = "Rolled back ".repeat(9);
    let markers = [(0, "Alert"), (2_000, "Deploy"), (100_000, long.as_str())];
    let markers =
        axis.select(markers.into_iter().map(|(at, label)| mark(at, label, label == "Deploy")));
    for width in [310.0, 480.0, 760.0] {
        let labels = axis.lay_out(&markers, width);
        assert_eq!((labels.len(), labels[0].lines.concat().as_str()), (2, "Deploy\u{a0}+1"));
        let axis::MarkerLabel { left, right, lines, .. } = &labels[1];
        assert!(labels[0].right < *left && *right <= width);
        assert!(lines.iter().all(|line| left + axis::measure(line) <= *right), "{lines:?}");
    }
}

#[test]
fn a_shared_label_never_covers_the_line_of_an_earlier_marker() {
    let axis = axis::TimeAxis { start: 0, end: 200 };
    let lay_out = |at| {
        let markers = [mark(50, "Deploy", false), mark(at, "Rollback", true)];
        let label = axis.lay_out(&markers, 200.0).remove(0);
        (label.lines.concat(), label.left.round())
    };
    assert_eq!(lay_out(100), ("Rollback\u{a0}+1".to_owned(), 100.0));
    assert_eq!(lay_out(190), ("Deploy\u{a0}+1".to_owned(), 0.0));
}

#[test]
fn a_marker_label_wraps_and_is_cut_only_between_words() {
    let axis = axis::TimeAxis { start: 0, end: 100 };
    let long = "Replication consumers stopped, on the recommendation of support";
    let markers = [(10, "checkout 1.3.0 deployed to all hosts"), (90, long)];
    let markers = markers.map(|(at, label)| mark(at, label, true));
    let labels = axis.lay_out(&markers, 310.0);
    assert_eq!(labels[0].lines, ["checkout 1.3.0", "deployed to all hosts"]);
    assert_eq!(labels[1].lines, ["Replication consumers", "stopped…"]);
}

#[test]
fn a_line_that_dropped_is_described_by_its_low() {
    let summary = summarize(
        "a",
        &[(0, Some(9.0)), (1_000, Some(10.0)), (50_000, Some(0.0)), (100_000, Some(9.0))],
    );
    assert_eq!(summary.detail, "latest, low 0 s");
}

#[test]
fn the_key_figure_is_of_the_line_that_varies_most() {
    let line = |name, values: [f64; 3]| {
        Line::new(name, 0, [0, 50_000, 100_000].into_iter().zip(values.map(Some)).collect())
    };
    let lines = vec![line("search", [1.0, 9.0, 1.0]), line("cart", [2.0, 2.0, 2.0])];
    let summary = summarize_lines(lines, "");
    assert_eq!([summary.figure, summary.detail], ["1", "latest, search, peak 9"]);
}
