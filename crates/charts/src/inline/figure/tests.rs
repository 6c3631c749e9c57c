use super::*;
use crate::inline::Tone;
use evidence::query::{Query, QuerySpec};
use evidence::reading::Point;
use evidence::time::Window;
use evidence::values::number::Number;
use views::proof::ChartProof;

const MIB: f64 = 1_048_576.0;

/// Ten seconds apart, from 03:00:00. A NaN stands for a missing sample.
fn series(labels: &[(&str, &str)], values: impl IntoIterator<Item = f64>) -> Series {
    let samples = (0..).zip(values).filter(|(_, value)| !value.is_nan());
    let point = |(step, value): (i64, f64)| Point {
        at: at(10 * step),
        value: Number::parse(&value.to_string()).unwrap(),
    };
    let labels = labels.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned()));
    Series::new(labels.collect(), samples.map(point).collect(), 0)
}

fn at(secs: i64) -> Micros {
    Micros::from_secs(3 * 3_600 + secs)
}

fn levels(parts: &[(f64, usize)]) -> Vec<f64> {
    parts.iter().flat_map(|&(value, count)| vec![value; count]).collect()
}

fn claim(text: &str) -> FigureOptions {
    FigureOptions { claim: text.to_owned(), ..FigureOptions::default() }
}

fn draw(text: &str, unit: &str, all: &[Series], options: &FigureOptions) -> Figure {
    let end = all.iter().filter_map(|one| one.points.last()).map(|last| last.at).max().unwrap();
    let query = Query {
        ask: QuerySpec::PromqlRange { text: text.into(), step_secs: 10, piece_secs: None },
        window: Window { start: at(0), end },
    };
    let params = ChartParams {
        query: &query,
        step_secs: Some(10),
        unanswered: None,
        near: None,
        unit,
        description: "",
    };
    Figure::of_series(all, &params, options).unwrap()
}

fn chart(figure: &Figure) -> &ChartProof {
    let ProofContent::Chart(chart) = &figure.content else { panic!("{figure:?}") };
    chart
}

/// The words of a drawing, without its markup.
fn list_texts(svg: &str) -> Vec<&str> {
    let texts = svg.split('<').filter_map(|part| Some(part.split_once('>')?.1));
    texts.filter(|text| !text.is_empty()).collect()
}

/// Flat at 25 MiB for an hour, up by 2.5 MiB a sample to 85 MiB, then lost for two minutes.
fn list_heaps() -> Vec<Series> {
    let climb: Vec<f64> = (1..=24).map(|step| 25.0 + 2.5 * f64::from(step)).collect();
    let rest = levels(&[(85.0, 12), (f64::NAN, 11), (25.0, 6)]);
    let leaking = [levels(&[(25.0, 360)]), climb, rest].concat();
    let host = |name: &str, values: Vec<f64>| {
        let instance = format!("{name}.prod.example:8080");
        series(&[("instance", &instance)], values.into_iter().map(|value| value * MIB))
    };
    let mut all: Vec<Series> =
        (3..10).map(|number| host(&format!("rating-0{number}"), levels(&[(40.0, 413)]))).collect();
    all.extend([host("rating-01", levels(&[(27.0, 413)])), host("rating-02", leaking)]);
    all
}

#[test]
fn a_claim_chooses_its_lines_its_value_and_its_unit() {
    let mut options = claim("rating-02 climbs until it tops out at 85 MiB. rating-01 stays flat.");
    options.times.trigger = Some(at(3_590));
    options.times.alert = Some(at(3_900));
    let figure = draw("heap_bytes", "bytes", &list_heaps(), &options);
    assert_eq!(figure.detail, "5 other series not shown");

    let ChartProof { svg, description, .. } = chart(&figure);
    let texts = list_texts(svg);
    for expected in
        ["rating-02", "rating-01", "85 MiB", "100 MiB", "Trigger", "rating-02:", "no data"]
    {
        assert!(texts.contains(&expected), "{expected}: {texts:?}");
    }
    assert!(!texts.contains(&"Alert") && !svg.contains("prod.example"), "{texts:?}");
    // The 530 s from the trigger on get a lead of 106 s, so the first sample is that of 03:58:10.
    assert!(
        description
            .starts_with("rating-02 was 25 MiB at 03:58:10, had a high of 85 MiB at 04:03:50"),
        "{description}"
    );
    assert!(description.contains("no data from 04:05:50 to 04:07:50"), "{description}");
    assert!(description.contains("rating-01 stayed at 27 MiB"), "{description}");
}

#[test]
fn every_named_series_is_shown_in_lines_lanes_and_rows() {
    let named = ["web-3", "web-5", "web-7", "web-9", "web-11", "web-13", "web-15"];
    let text = format!("In zone-a, {} were idle.", named.join(" and "));
    for (query, values) in [("queued", &[2.0, 2.0][..]), ("up", &[1.0, 1.0]), ("queued", &[2.0])] {
        let pod = |number: i32| {
            let zone = if number < 6 { "zone-a" } else { "zone-b" };
            series(&[("pod", &format!("web-{number}")), ("zone", zone)], values.to_vec())
        };
        let figure = draw(query, "", &(0..20).map(pod).collect::<Vec<_>>(), &claim(&text));
        let shown = figure.into_proof(EvidenceId(1), String::new()).to_text();
        assert!(named.iter().all(|name| shown.contains(name)), "{shown}");
    }
}

#[test]
fn equal_lines_each_have_their_own_name_colour_and_dashes() {
    let names = ["web-1", "web-2", "web-3", "web-4", "web-5"];
    let mut all = Vec::from(names.map(|name| series(&[("pod", name)], [0.0, 0.0, 0.0])));
    all.push(series(&[("pod", "busy")], [3.0, 9.0, 9.0]));
    let figure = draw("requests", "", &all, &claim("Only busy served requests."));
    let svg = &chart(&figure).svg;
    assert!(names.iter().all(|name| list_texts(svg).contains(name)), "{svg}");
    for attribute in ["fill=\"none\" stroke=\"", "stroke-dasharray=\""] {
        let values = svg.split(attribute).skip(1).map(|rest| rest.split('"').next());
        assert_eq!(values.collect::<std::collections::BTreeSet<_>>().len(), all.len(), "{svg}");
    }
}

#[test]
fn a_key_chart_has_an_impact_band_only_if_both_its_ends_are_known() {
    let all = [series(&[], levels(&[(0.1, 30), (9.0, 20), (0.1, 10)]))];
    let mut options = FigureOptions { is_key_chart: true, threshold: Some(1.0), ..claim("") };
    options.times.impact_began = Some(at(300));
    options.times.alert = Some(at(420));
    let open = draw("latency_seconds", "s", &all, &options);
    let texts = list_texts(&chart(&open).svg);
    for expected in ["Impact began", "Alert", "Alert threshold", "9 s"] {
        assert!(texts.contains(&expected), "{expected}: {texts:?}");
    }
    assert!(!chart(&open).svg.contains("<rect"));

    options.times.impact_ended = Some(at(500));
    let closed = draw("latency_seconds", "s", &all, &options);
    assert!(list_texts(&chart(&closed).svg).contains(&"Impact"));
    assert!(chart(&closed).svg.contains("<rect"));
}

#[test]
fn a_key_chart_shades_each_period_and_not_the_time_between() {
    let all = [series(&[], levels(&[(0.1, 10), (9.0, 10), (0.1, 60), (9.0, 10)]))];
    let mut options = FigureOptions { is_key_chart: true, ..claim("") };
    options.times.impact_began = Some(at(100));
    options.times.fix = Some(at(190));
    options.fixes = vec![at(190)];
    let period = ledger::rules::ImpactPeriod::new;
    options.periods = vec![period(at(100), Some(at(200))), period(at(800), None)];
    let open = draw("latency_seconds", "s", &all, &options);
    let texts = list_texts(&chart(&open).svg).concat();
    assert!(texts.contains("Fix") && texts.contains("Began again"), "{texts}");

    options.periods[1].ended = Some(at(880));
    let axis = TimeAxis { start: at(0).millis(), end: at(900).millis() };
    let bands = marks::list_impact_bands(&options, axis);
    let lengths: Vec<i64> = bands.iter().map(|band| band.end - band.start).collect();
    assert_eq!(lengths, [100_000, 80_000]);
}

#[test]
fn marks_without_room_between_them_share_a_label() {
    let mut options = FigureOptions { is_key_chart: true, ..claim("") };
    options.times.trigger = Some(at(300));
    options.times.alert = Some(at(301));
    options.times.fix = Some(at(302));
    let all = [series(&[], levels(&[(1.0, 30), (9.0, 30)]))];
    let figure = draw("queued", "", &all, &options);
    let texts = list_texts(&chart(&figure).svg).concat();
    assert!(texts.contains("Trigger, Alert") || texts.contains("Alert, Fix"), "{texts}");
}

#[test]
fn a_name_is_shortened_before_it_leaves_its_line() {
    let mut options = FigureOptions { is_key_chart: true, ..claim("") };
    options.times.trigger = Some(at(50));
    options.times.impact_began = Some(at(58));
    options.times.alert = Some(at(116));
    let axis = TimeAxis { start: at(0).millis(), end: at(310).millis() };
    let names = marks::name_marks(&marks::list_marks(&options, axis), 480.0).into_string();
    assert_eq!(list_texts(&names), ["Trigger", "Impact", "Alert"]);
}

#[test]
fn the_names_of_marks_stay_inside_a_narrow_plot() {
    let mut options = FigureOptions { is_key_chart: true, ..claim("") };
    options.times.trigger = Some(at(15));
    options.times.impact_began = Some(at(60));
    options.times.alert = Some(at(84));
    options.times.fix = Some(at(95));
    let axis = TimeAxis { start: at(0).millis(), end: at(100).millis() };
    let names = marks::name_marks(&marks::list_marks(&options, axis), 200.0).into_string();
    assert_eq!(list_texts(&names).concat(), "Trigger, Impact began, Alert, Fix");
    assert!(names.starts_with("<text x=\"50.00%\"") && names.contains("middle"), "{names}");
}

#[test]
fn metrics_never_share_an_axis() {
    let query = r#"{__name__=~"group_lag|group_offset"}"#;
    let all = [
        series(&[("__name__", "group_offset")], (0..30).map(|step| 9e5 + 1e4 * f64::from(step))),
        series(&[("__name__", "group_lag")], levels(&[(3.0, 15), (420.0, 15)])),
    ];
    let named = draw(query, "", &all, &claim("The lag jumped."));
    assert_eq!(named.detail, "1 other metric not shown");
    assert!(chart(&named).description.contains("420"));
    assert!(!chart(&named).description.contains("900,000"));

    let stacked = draw(query, "", &all, &claim(""));
    let zeros = list_texts(&chart(&stacked).svg).into_iter().filter(|text| *text == "0").count();
    assert_eq!((zeros, stacked.detail.as_str()), (2, ""));
}

#[test]
fn an_instant_vector_is_a_table_with_the_cited_row_first() {
    let row = |route: &str, value: f64| series(&[("route", route)], [value]);
    let mut all: Vec<Series> =
        (0..20).map(|number| row(&format!("/other/{number}"), 900.0)).collect();
    all.extend([row("/cart/items", 7.0), row("/cart", 105.2)]);
    let figure = draw("errors", "", &all, &claim("105 requests to /cart failed."));
    let ProofContent::Table(table) = &figure.content else { panic!("{figure:?}") };
    assert_eq!(table.columns, ["Route", "Value"]);
    assert_eq!(table.rows[0].cells, ["/cart", "105"]);
    assert_eq!(table.rows.iter().filter(|row| row.is_cited).count(), 1);
    assert_eq!(figure.detail, "At 03:00:00. 18 other series not shown");
}

#[test]
fn errors_that_come_and_go_are_marked_at_their_peak() {
    let all = [
        series(&[("status", "500")], levels(&[(f64::NAN, 30), (2.0, 15), (0.0, 15)])),
        series(&[("status", "200")], levels(&[(5.0, 60)])),
    ];
    let figure = draw("requests", "", &all, &claim("Some had the status 500."));
    let ChartProof { description, .. } = chart(&figure);
    assert!(
        description.starts_with("status 500 was 2 at 03:05:00 and 0 at 03:09:50."),
        "{description}"
    );
}

#[test]
fn a_share_reads_as_in_its_claim_and_an_early_normal_value_does_not_widen_the_chart() {
    let all = [series(&[], levels(&[(0.25, 10), (0.32, 10), (0.25, 340), (0.9, 30)]))];
    let mut options = claim("Usage went from 32% to 90%.");
    options.times.trigger = Some(at(3_590));
    let figure = draw("usage", "", &all, &options);
    // The 300 s from the trigger on get a lead of 60 s.
    assert_eq!(
        chart(&figure).description,
        "The value was 25% at 03:58:50 and 90% at 04:04:50, with a step up at 04:00:00."
    );
}

#[test]
fn equal_values_share_a_row() {
    let all: Vec<Series> =
        (1..=8).map(|number| series(&[("group", &format!("copy-{number}"))], [4_742.0])).collect();
    let ProofContent::Table(table) = draw("assigned", "", &all, &claim("")).content else {
        panic!()
    };
    assert_eq!(table.rows.len(), 1);
    assert_eq!(table.rows[0].cells, ["copy-1 and 7 others", "4,742 each"]);
}

#[test]
fn states_are_lanes() {
    let target = |name: &str, values| series(&[("instance", name)], values);
    let all = [target("a", levels(&[(1.0, 30)])), target("b", levels(&[(1.0, 12), (0.0, 18)]))];
    assert_eq!(
        chart(&draw("up", "", &all, &claim(""))).description,
        "instance b: 1 from 03:00:00, 0 from 03:02:00. instance a: 1 from 03:00:00."
    );
}

#[test]
fn a_large_result_keeps_the_named_series_and_its_only_peak() {
    let noise = |count: i32| (0..count).map(|step| f64::from(10 + step % 3));
    let pod = |number: i32| series(&[("pod", &format!("web-{number}"))], noise(20));
    let mut all: Vec<Series> = (0..2_000).map(pod).collect();
    all.push(series(&[("pod", "cart")], noise(5_000).chain([300.0]).chain(noise(3_000))));
    let figure = draw("queued", "", &all, &claim("Only cart queued."));
    assert_eq!(figure.detail, "1,997 other series not shown");
    let ChartProof { html, svg, .. } = chart(&figure);
    // The highest tick is 300, at the top of the plot.
    assert!(svg.contains(&format!("62.50 {:.1} ", plot::TOP)) && html.len() < 30_000, "{html}");
}

#[test]
fn a_threshold_is_not_drawn_on_several_metrics() {
    let all = ["lag", "offset"].map(|name| series(&[("__name__", name)], [1.0, 5.0, 9.0]));
    let options = FigureOptions { threshold: Some(4.0), ..claim("") };
    let figure = draw(r#"{__name__=~"lag|offset"}"#, "", &all, &options);
    assert!(!chart(&figure).html.contains("threshold"));
}

#[test]
fn infinite_values_are_counted() {
    let mut latency = series(&[], [1.0, 5.0, 9.0]);
    latency.points.push(Point { at: at(30), value: Number::parse("+Inf").unwrap() });
    assert_eq!(draw("latency", "", &[latency], &claim("")).detail, "1 infinite value not shown");
}

#[test]
fn labels_stay_text() {
    let name = "<script>var(--x";
    let all = [series(&[("pod", name)], [1.0, 5.0, 9.0]), series(&[("pod", "b")], [2.0, 2.0, 2.0])];
    let figure = draw("queued", "", &all, &claim(""));
    let ChartProof { html, svg, .. } = chart(&figure);
    assert!(!html.contains("<script") && svg.contains("&lt;script&gt;var&#40;--x"), "{svg}");
}

#[test]
fn an_effect_has_its_verdict_its_medians_and_its_windows() {
    let before = series(&[], levels(&[(0.47, 8)]));
    let figure = EffectFigure {
        means: None,
        windows: [Window { start: at(0), end: at(70) }, Window { start: at(120), end: at(190) }],
        done: at(73),
        is_fix: true,
        step_secs: Some(10),
        verdict: "Inconclusive",
        tone: Tone::Warning,
        caveat: "",
        rows: vec![EffectRow {
            name: String::new(),
            unit: "ratio".to_owned(),
            series: [vec![&before], Vec::new()],
            medians: [Some(0.47), None],
        }],
    };
    let ChartProof { html, svg, description, .. } =
        figure.to_chart(&FigureOptions::default()).unwrap();
    assert_eq!(
        description,
        "Inconclusive. Median: 47% before (from 03:00:00 to 03:01:10), no data after (from 03:02:00 to 03:03:10)."
    );
    assert!(html.contains("70 s before and after"), "{html}");
    assert!(["Before", "After", "Fix"].iter().all(|text| list_texts(&svg).contains(text)), "{svg}");
}

#[test]
fn an_alert_alone_crops_no_data() {
    let all = [series(&[], levels(&[(73.0, 3), (100.0, 27), (0.0, 30)]))];
    let mut options = FigureOptions { is_key_chart: true, ..claim("") };
    options.times.alert = Some(at(360));
    let figure = draw("orders", "", &all, &options);
    let description = &chart(&figure).description;
    assert!(description.starts_with("The value was 73 at 03:00:00"), "{description}");
}

#[test]
fn a_marked_value_has_the_unit_of_its_axis() {
    let all = [series(&[], (1..=11).map(|step| 1.0 + 30.0 * f64::from(step)))];
    let figure = draw("age_seconds", "s", &all, &claim("The oldest reached 331 s."));
    let ChartProof { svg, description, .. } = chart(&figure);
    assert!(list_texts(svg).contains(&"331 s") && description.contains("331 s"), "{description}");
}

#[test]
fn a_number_is_shown_with_its_label_and_hidden_by_its_stored_name() {
    for (query, values) in [("lag", &[2.0, 5.0][..]), ("up", &[1.0, 0.0]), ("lag", &[2.0])] {
        let all = ["3", "4", "5"].map(|number| series(&[("partition", number)], values.to_vec()));
        let view = ProofView { hidden_series: vec!["4".to_owned()], ..ProofView::default() };
        let figure = draw(query, "", &all, &FigureOptions { view: Some(view), ..claim("") });
        assert_eq!(figure.series, ["3", "4", "5"]);
        let content = format!("{:?}", figure.content);
        assert!(content.contains("partition 3") && content.contains("partition 5"), "{content}");
        assert!(!content.contains("partition 4") && !content.contains(">3<"), "{content}");
    }
}

#[test]
fn an_episode_is_a_strip_above_the_plot() {
    let options = FigureOptions { episodes: vec![Episode::new(at(20), Some(at(50)))], ..claim("") };
    let figure = draw("lag", "", &[series(&[], levels(&[(2.0, 11)]))], &options);
    assert_eq!(figure.detail, "Red strip: episode 1");
    let svg = &chart(&figure).svg;
    assert!(svg.contains(r#"x1="20.00%" x2="50.00%" y1="15" y2="15""#), "{svg}");
    assert!(!svg.contains("--episode"), "{svg}");
}
