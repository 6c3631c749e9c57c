use super::*;

/// One sample every ten seconds, from the start of 1970.
fn list_times(count: i64) -> Vec<Micros> {
    (0..count).map(|index| Micros::from_secs(10 * index)).collect()
}

fn lane<'a>(name: &'a str, led: &'a [Option<u64>]) -> Lane<'a> {
    Lane { name, led, states: &[], status: None }
}

fn chart<'a>(times: &'a [Micros], even_share: &'a [f64], lanes: Vec<Lane<'a>>) -> LaneChart<'a> {
    let window = Window { start: times[0], end: times[times.len() - 1] };
    LaneChart { window, times, step_secs: Some(10), even_share, lanes, markers: &[], cursor: None }
}

#[test]
fn neither_a_missing_count_nor_a_missing_time_is_filled() {
    let times = [0, 10, 20, 30, 90].map(Micros::from_secs);
    let led = [Some(30), Some(30), None, Some(30), Some(30)];
    let html = chart(&times, &[30.0; 5], vec![lane("a", &led)]).to_html(8);
    assert!(
        html.contains("data-counts=\"0.00|20.00|30;30.00|40.00|30;90.00|100.00|30\""),
        "{html}"
    );
}

#[test]
fn a_count_has_no_ratio_where_the_total_is_unknown() {
    let (times, led) = (list_times(2), [Some(119), Some(130)]);
    let chart = chart(&times, &[51.0, f64::NAN], vec![lane("a", &led)]);
    let shares: Vec<Share> =
        chart.list_intervals(&chart.lanes[0]).iter().map(|one| one.share).collect();
    assert_eq!(shares, [Share::Double, Share::Unknown]);
    let at = |index: usize| LaneChart { cursor: Some(times[index]), ..chart.clone() }.to_html(8);
    assert!(at(0).contains("<b>119</b> <span>2.3×</span>"));
    assert!(at(1).contains("<b>130</b> <span></span>"));
}

#[test]
fn scattered_samples_are_labelled_although_no_interval_fits_the_count() {
    let led: Vec<Option<u64>> = (0..200).map(|index| (index % 2 == 0).then_some(119)).collect();
    let svg = chart(&list_times(200), &[], vec![lane("a", &led)]).to_svg(8);
    assert!((5..30).contains(&svg.matches(">119<").count()), "{svg}");
}

#[test]
fn of_200_brokers_the_unusual_ones_come_first_and_none_is_lost() {
    let (times, names) = (list_times(2), (0..200).map(|id| format!("b{id}")).collect::<Vec<_>>());
    let (even, down) = ([Some(50); 2], [Some(50), Some(0)]);
    let period = Window { start: times[0], end: times[1] };
    let blocked = [(period, Status { tone: Tone::Danger, label: "Blocked" })];
    let mut lanes: Vec<Lane<'_>> = names.iter().map(|name| lane(name, &even)).collect();
    (lanes[120].led, lanes[170].states) = (&down, &blocked);
    let chart = chart(&times, &[50.0; 2], lanes);
    let (rows, rest) = chart.split_rows(3);
    assert_eq!(rows.iter().map(|row| row.lane.name).collect::<Vec<_>>(), ["b170", "b120", "b0"]);
    assert_eq!(rest.len(), 197);
    assert_eq!(chart.to_html(3).matches("data-counts").count(), 200);
    assert!(chart.to_svg(3).contains(">197 others<"));
}

#[test]
fn names_stay_text() {
    let (times, led) = (list_times(2), [Some(1); 2]);
    let chart = chart(&times, &[], vec![lane("\"><img>", &led)]);
    assert!(!chart.to_html(8).contains("<img") && !chart.to_svg(8).contains("<img"));
}
