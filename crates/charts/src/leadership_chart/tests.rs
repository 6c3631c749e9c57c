use super::levels::Level;
use super::scene::Scene;
use super::*;
use crate::Annotation;
use crate::inline::Tone;
use ledger::id::EvidenceId;
use std::sync::Arc;

const LAYOUTS: [LeadershipLayout; 3] =
    [LeadershipLayout::Page, LeadershipLayout::Card, LeadershipLayout::Figure];

fn hour(hours: usize) -> Micros {
    Micros::from_secs(3_600 * i64::try_from(hours).unwrap())
}

fn hours(start: usize, end: usize) -> Window {
    Window { start: hour(start), end: hour(end) }
}

/// Each broker has one count for each hour. The chosen time is the start of the hour `at`.
fn chart(counts: &[Vec<Option<u64>>], at: usize) -> LeadershipChart {
    let to_broker = |(number, counts): (usize, &Vec<Option<u64>>)| {
        let spans = counts.iter().enumerate().filter_map(|(start, led)| {
            Some(LedSpan { start: hour(start), end: hour(start + 1), led: (*led)? })
        });
        let (name, spans) = (format!("b{number}"), spans.collect());
        LeadershipBroker { name, spans, led: counts[at], ..LeadershipBroker::default() }
    };
    LeadershipChart {
        brokers: counts.iter().enumerate().map(to_broker).collect(),
        window: Some(hours(0, counts[0].len())),
        at: hour(at),
        ..LeadershipChart::default()
    }
}

/// In the second of three hours, b1 is absent, b2 is blocked and the last broker is over its share.
fn incident(brokers: usize, at: usize) -> LeadershipChart {
    let mut counts = vec![vec![Some(100); 3]; brokers];
    (counts[1][1], counts[brokers - 1][1]) = (None, Some(200));
    let mut chart = chart(&counts, at);
    chart.brokers[2].blocked = vec![hours(1, 2)];
    chart.brokers[2].is_blocked = at == 1;
    chart
}

fn view(chart: &LeadershipChart, layout: LeadershipLayout) -> Scene<'_> {
    Scene::new(chart, &chart.list_intervals(), layout)
}

fn list_names(chart: &LeadershipChart, layout: LeadershipLayout) -> Vec<String> {
    view(chart, layout).rows.into_iter().map(|row| row.name).collect()
}

fn draw(chart: &LeadershipChart, layout: LeadershipLayout) -> DrawnLeadership {
    let plan = chart.lay_out(layout);
    plan.assemble(&vec![Arc::from("<svg></svg>"); plan.list_options().len()])
}

#[test]
fn a_level_is_the_distance_from_the_even_share() {
    let levels = [69, 70, 129, 130].map(|led| Level::of(Some(led), Some(100.0)));
    assert_eq!(levels, [Level::Under, Level::Even, Level::Even, Level::Over]);
    assert_eq!(Level::of(None, Some(100.0)), Level::Absent);
    assert_eq!(Level::of(Some(100), None), Level::Unrated);
}

#[test]
fn partitions_that_cannot_be_spread_better_are_even() {
    let judge = |led, partitions: f64| Level::of(Some(led), Some(partitions / 3.0));
    assert_eq!([judge(2, 4.0), judge(1, 5.0), judge(0, 2.0), judge(0, 0.0)], [Level::Even; 4]);
    assert_eq!([judge(3, 4.0), judge(0, 4.0)], [Level::Over, Level::Under]);
}

#[test]
fn the_survivors_of_a_crash_stay_even_and_show_their_rise() {
    let survivor = vec![Some(14), Some(21)];
    let chart = chart(&[survivor.clone(), survivor, vec![Some(14), None]], 0);
    let levels: Vec<Level> = chart.list_intervals().iter().map(|lane| lane[1].level).collect();
    assert_eq!(levels, [Level::Even, Level::Even, Level::Absent]);
    assert!(draw(&chart, LeadershipLayout::Card).html.as_str().contains(">21</text>"));
}

#[test]
fn a_gap_of_the_source_blames_no_broker() {
    let chart = chart(&vec![vec![Some(9), None, Some(9)]; 20], 2);
    let rows = view(&chart, LeadershipLayout::Page).rows;
    let levels: Vec<Level> = rows[0].segments.iter().map(|segment| segment.level).collect();
    assert_eq!(levels, [Level::Even, Level::NoData, Level::Even]);
    assert_eq!(list_names(&chart, LeadershipLayout::Page), ["20 brokers"]);
}

#[test]
fn blocked_and_busy_brokers_get_lanes_first_and_unremarkable_ones_fold() {
    for layout in LAYOUTS {
        assert_eq!(list_names(&incident(100, 2), layout), ["b2", "b99", "b1", "97 others"]);
    }
    let few = list_names(&incident(6, 2), LeadershipLayout::Page);
    assert_eq!(few, ["b2", "b5", "b1", "b0", "b3", "b4"]);
}

#[test]
fn many_busy_brokers_do_not_hide_an_absent_one() {
    let mut counts = vec![vec![Some(100), Some(109)]; 100];
    counts[..10].fill(vec![Some(200), Some(109)]);
    counts[50][0] = None;
    let chart = chart(&counts, 1);
    let rows = chart.list_rows(&chart.list_intervals(), chart.window, 5);
    let names: Vec<&str> = rows.iter().map(|row| row.name.as_str()).collect();
    assert_eq!(names, ["b0", "b1", "8 more", "b50", "89 others"]);
    assert_eq!(rows[2].segments[0].level, Level::Over);
}

#[test]
fn a_damaged_broker_keeps_its_row_although_its_count_is_even() {
    let mut chart = chart(&vec![vec![Some(9)]; 30], 0);
    chart.brokers[7].state = Some(Status { tone: Tone::Danger, label: "Log directory offline" });
    assert_eq!(list_names(&chart, LeadershipLayout::Card), ["b7", "29 others"]);
    let html = chart.lay_out_on_axis(hours(0, 1), 5).to_html("").into_string();
    assert!(html.contains(">Log directory offline</span>"), "{html}");
}

#[test]
fn a_card_has_bars_while_the_skew_lasts_and_lanes_afterwards() {
    let has_lanes = |at| LAYOUTS.map(|layout| view(&incident(10, at), layout).axis.is_some());
    assert_eq!(has_lanes(1), [true, false, true]);
    assert_eq!(has_lanes(2), [true; 3]);
}

#[test]
fn a_snapshot_has_bars_alone() {
    let chart = LeadershipChart { window: None, ..incident(10, 1) };
    for layout in LAYOUTS {
        let options = chart.lay_out(layout).list_options();
        let has_bars_alone = |option: &SizedOption| {
            option.json.contains("\"bar\"") && !option.json.contains("markArea")
        };
        assert!(!options.is_empty() && options.iter().all(has_bars_alone), "{options:?}");
    }
}

#[test]
fn the_data_fills_the_axis_except_where_other_rows_share_it() {
    let chart = LeadershipChart { window: Some(hours(0, 24)), ..incident(10, 2) };
    assert!(
        draw(&chart, LeadershipLayout::Page).html.as_str().contains("data-range=\"0 10800000\"")
    );
    // The second of 24 hours.
    let html = chart.lay_out_on_axis(hours(0, 24), 5).to_html("").into_string();
    assert!(html.contains("is-over\" style=\"left:4.17%;width:4.17%\""), "{html}");
}

#[test]
fn a_short_exception_is_kept_and_a_flapping_one_is_joined() {
    let mut counts = vec![vec![Some(100); 1_000]; 4];
    counts[0][100] = Some(300);
    for position in (500..900).step_by(2) {
        counts[0][position] = Some(300);
    }
    let rows = view(&chart(&counts, 0), LeadershipLayout::Page).rows;
    let over = rows[0].segments.iter().filter(|segment| segment.level == Level::Over);
    let periods: Vec<Window> = over.map(|segment| segment.window).collect();
    assert_eq!(periods, [hours(100, 101), hours(500, 899)]);
}

#[test]
fn the_table_has_every_broker_and_its_periods() {
    let html = draw(&incident(100, 2), LeadershipLayout::Card).html.into_string();
    assert_eq!(html.matches("data-broker=").count(), 100);
    assert!(html.contains("Over 1.3 times the even share from 01:00 to 02:00."), "{html}");
}

#[test]
fn names_and_markers_stay_text() {
    let text = "<b>\"{c}&";
    let mut chart = incident(4, 2);
    chart.brokers[2].name = text.to_owned();
    let id: EvidenceId = "E-1".parse().unwrap();
    let place = Annotation { id: id.into(), at: hour(1), until: None, series: String::new() };
    chart.markers =
        vec![Marker { place, label: text.to_owned(), is_change: true, is_trigger: false }];
    for layout in LAYOUTS {
        let DrawnLeadership { html, svg, .. } = draw(&chart, layout);
        let (html, svg) = (html.as_str(), svg.as_str());
        assert!(html.contains(">&lt;b&gt;&quot;{c}&amp;</text>"), "{html}");
        assert!(!html.contains("<b>") && !svg.contains("<b>"), "{html}");
    }
}

#[test]
fn a_long_name_keeps_its_end() {
    let mut chart = incident(4, 2);
    chart.brokers[2].name = format!("{}-broker-12", "production".repeat(9));
    let html = draw(&chart, LeadershipLayout::Card).html.into_string();
    assert_eq!(html.matches("oker-12</text>").count(), html.matches("role=\"img\"").count());
}

#[test]
fn a_hidden_broker_is_not_named_but_counts_towards_the_even_share() {
    let mut chart = incident(5, 1);
    chart.brokers[4].is_hidden = true;
    let DrawnLeadership { html, svg, .. } = draw(&chart, LeadershipLayout::Figure);
    let (html, svg) = (html.as_str(), svg.as_str());
    assert!(!html.contains("b4") && !svg.contains("b4"), "{html}");
    assert!(svg.contains("Even share 125"), "{svg}");
}

#[test]
fn a_figure_on_a_shared_axis_has_lanes_alone() {
    let window = Some(hours(0, 24));
    let chart = LeadershipChart { window, fills_window: true, ..incident(10, 1) };
    assert_eq!(view(&chart, LeadershipLayout::Figure).axis, window);
    let options = chart.lay_out(LeadershipLayout::Figure).list_options();
    assert!(options.iter().all(|option| !option.json.contains("\"bar\"")), "{options:?}");
}

#[test]
fn a_broker_that_throttles_gets_a_lane_with_a_bar_that_a_stall_interrupts() {
    let mut chart = chart(&vec![vec![Some(9); 4]; 30], 3);
    chart.brokers[7].throttled = vec![hours(0, 4)];
    assert_eq!(list_names(&chart, LeadershipLayout::Page), ["b7", "29 others"]);
    for layout in [LeadershipLayout::Page, LeadershipLayout::Figure] {
        assert!(draw(&chart, layout).html.as_str().contains("600\">Throttles clients</text>"));
    }
    chart.brokers[7].blocked = vec![hours(1, 2)];
    let rows = view(&chart, LeadershipLayout::Page).rows;
    let periods: Vec<Window> = rows[0].list_overlays().map(|overlay| overlay.period).collect();
    assert_eq!(periods, [hours(1, 2), hours(0, 1), hours(2, 4)]);
    let lanes = chart.lay_out_on_axis(hours(0, 4), 5);
    assert_eq!(lanes.to_html("").as_str().matches("<b>Throttles clients</b>").count(), 2);
    assert!(lanes.table.as_str().contains("Throttles clients from 00:00 on."));
}

#[test]
fn a_partial_response_colours_no_lane_by_share() {
    let mut chart = chart(&[vec![Some(1), None], vec![Some(9); 2], vec![Some(2); 2]], 1);
    (chart.circumstances.is_partial, chart.circumstances.is_unreliable) = (true, true);
    let levels: Vec<Level> = chart.list_intervals().concat().iter().map(|one| one.level).collect();
    assert_eq!(levels, [Level::Unrated, Level::Unknown, Level::Unrated, Level::Unrated]);
    let html = draw(&chart, LeadershipLayout::Page).html.into_string();
    assert!(html.contains("data-broker=\"b0\">Unknown<") && !html.contains("reporting<"), "{html}");
}
