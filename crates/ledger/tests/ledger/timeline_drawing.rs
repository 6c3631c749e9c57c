//! Timeline layout, clustering and SVG output.

use evidence::time::{Micros, Window, Zone};
use ledger::id::{AnyId, TimelineEntryId};
use ledger::model::event::Precision;
use proptest::prelude::*;
use views::timeline_drawing::{Axis, Item, Kind, Links, Revision, extent, gaps, layout, svg};

/// 10 Sep 2026 12:00:00 UTC.
pub const NOON: Micros = Micros(1_789_041_600_000_000);

fn item(number: u32, mins: i64, until: Option<i64>, kind: Kind, lane: &str) -> Item {
    Item {
        id: AnyId::from(TimelineEntryId(number)),
        at: NOON.plus_secs(60 * mins),
        until: until.map(|mins| NOON.plus_secs(60 * mins)),
        open: false,
        precision: Precision::Minute,
        recorded: NOON.plus_secs(60 * mins + 600),
        kind,
        lane: lane.to_owned(),
        text: "A <b> & \"c\"".to_owned(),
        fallen: false,
        said: Revision::Once,
    }
}

/// A window given in minutes relative to noon.
pub fn window(from: i64, to: i64) -> Window {
    Window { start: NOON.plus_secs(60 * from), end: NOON.plus_secs(60 * to) }
}

#[test]
fn nearby_entries_are_clustered() {
    // 600 px over 60 minutes: ten pixels a minute, and 36 px are needed.
    let list = [
        item(1, 0, None, Kind::Moment, "a"),
        item(2, 1, None, Kind::Moment, "a"),
        item(3, 2, None, Kind::Moment, "a"),
        item(4, 30, None, Kind::Moment, "a"),
        item(5, 31, None, Kind::Action, "a"),
        item(6, 40, Some(50), Kind::Moment, "a"),
        item(7, 90, None, Kind::Moment, "a"),
    ];
    let placed = layout(&list, window(0, 60), Axis::Occurred, 600.0);
    let marks: Vec<_> = placed.lanes[0]
        .marks
        .iter()
        .map(|mark| (mark.x.round(), mark.width.round(), mark.items.clone()))
        .collect();
    assert_eq!(
        marks,
        [
            (400.0, 100.0, vec![5]),
            (0.0, 0.0, vec![0, 1, 2]),
            (300.0, 0.0, vec![3]),
            (310.0, 0.0, vec![4])
        ],
        "a span, a cluster, a moment, and an action that is not hidden in it"
    );
    assert_eq!((placed.shown, placed.outside), (6, (0, 1)));
}

#[test]
fn overlapping_spans_get_separate_rows() {
    let list = [
        item(1, 0, Some(30), Kind::Alert, "a"),
        item(2, 10, Some(40), Kind::Alert, "a"),
        item(3, 35, Some(50), Kind::Alert, "a"),
        item(4, 45, None, Kind::Moment, "a"),
    ];
    let lane = &layout(&list, window(0, 60), Axis::Occurred, 600.0).lanes[0];
    let rows: Vec<_> = lane.marks.iter().map(|mark| (mark.items.clone(), mark.row)).collect();
    assert_eq!(
        rows,
        [(vec![0], 0), (vec![1], 1), (vec![2], 0), (vec![3], 2)],
        "a point is placed below the spans"
    );
    assert_eq!(lane.rows, 3);
}

#[test]
fn simultaneous_entries_are_stacked_up_to_a_limit() {
    let rows = |count: u32, mins: i64| {
        let list: Vec<Item> =
            (1..=count).map(|number| item(number, 0, None, Kind::Moment, "a")).collect();
        let lane = layout(&list, window(-mins, mins), Axis::Occurred, 600.0).lanes.remove(0);
        lane.marks.into_iter().map(|mark| (mark.row, mark.items.len())).collect::<Vec<_>>()
    };
    assert_eq!(rows(3, 30), [(0, 1), (1, 1), (2, 1)]);
    assert_eq!(rows(4, 30), [(0, 4)]);
    // When fully zoomed in, more entries are stacked.
    assert_eq!(rows(12, 1), (0..12).map(|row| (row, 1)).collect::<Vec<_>>());
    assert_eq!(rows(13, 1), [(0, 13)]);
}

#[test]
fn entries_never_overlap_at_full_zoom() {
    let mut list: Vec<Item> =
        (0..12).map(|number| item(number + 1, 0, None, Kind::Moment, "a")).collect();
    for (secs, item) in (0..).zip(&mut list) {
        item.at = NOON.plus_secs(2 * secs);
    }
    // 600 px over a minute: each is 20 pixels after the one before.
    let marks = layout(&list, window(0, 1), Axis::Occurred, 600.0).lanes.remove(0).marks;
    assert!(marks.iter().all(|mark| mark.items.len() == 1), "{marks:?}");
    let close = |one: usize, other: usize| {
        marks[one].row == marks[other].row && (marks[one].x - marks[other].x).abs() < 24.0
    };
    assert!(!(0..12).any(|one| (0..one).any(|other| close(one, other))), "{marks:?}");
}

#[test]
fn excess_lanes_merge_into_an_overflow_lane() {
    let list: Vec<Item> = (1..=20)
        .map(|number| {
            item(number, i64::from(number), None, Kind::Moment, &format!("broker {number}"))
        })
        .collect();
    let lanes = layout(&list, window(0, 60), Axis::Occurred, 600.0).lanes;
    let last = lanes.last().expect("a lane");
    assert_eq!(
        (lanes.len(), lanes[14].name.as_str(), last.name.as_str()),
        (16, "broker 15", "others")
    );
    assert_eq!(
        last.marks.iter().map(|mark| mark.items.len()).sum::<usize>(),
        5,
        "brokers 16 to 20"
    );
}

#[test]
fn axis_labels_never_overlap() {
    // From a minute to thirty years.
    for days in [0, 1, 90, 500, 3_000, 10_950] {
        let ticks = layout(&[], window(0, 1 + days * 1_440), Axis::Occurred, 600.0).ticks;
        let closest =
            ticks.windows(2).map(|pair| pair[1].x - pair[0].x).fold(f64::INFINITY, f64::min);
        assert!(!ticks.is_empty() && closest > 90.0, "{days} days: {closest}");
    }
}

#[test]
fn a_span_is_a_point_on_the_recorded_axis() {
    let list = [item(1, 0, Some(50), Kind::Moment, "a")];
    let placed = layout(&list, window(0, 60), Axis::Recorded, 600.0);
    assert_eq!((placed.lanes[0].marks[0].x, placed.lanes[0].marks[0].width), (100.0, 0.0));
}

#[test]
fn a_continuing_span_does_not_fill_a_gap() {
    let mut retracted = item(3, 120, None, Kind::Moment, "a");
    retracted.fallen = true;
    let list =
        [item(1, 0, Some(60), Kind::Moment, "a"), retracted, item(2, 180, None, Kind::Moment, "a")];
    assert_eq!(gaps(&list, window(0, 200), 3_600), [window(60, 180)]);
    assert_eq!(
        gaps(&list, window(-100, 240), 3_599),
        [window(-100, 0), window(0, 60), window(60, 180), window(180, 240)]
    );
    assert_eq!(gaps(&[], window(0, 30), 3_600), []);
}

#[test]
fn labels_are_truncated_before_the_next_mark() {
    // Ten pixels per minute; a character takes 6.5 and the padding 12.
    let span = |number: u32, start: i64, minutes: i64| Item {
        text: "Broker A, which leads most".to_owned(),
        ..item(number, start, Some(start + minutes), Kind::Moment, "a")
    };
    let list = [span(1, 0, 40), span(2, 41, 9), span(3, 51, 2), span(4, 54, 2)];
    let placed = layout(&list, window(0, 300), Axis::Occurred, 3_000.0);
    let drawing = svg(&placed, &list, &Links { thing: None, window: None, zone: None });
    let labels: Vec<&str> = drawing
        .split("</text>")
        .filter_map(|part| part.rsplit('>').next())
        .filter(|text| text.starts_with("Broker"))
        .collect();
    assert_eq!(labels, ["Broker A, which leads most", "Broker A…", "Broker A, which leads most"]);
}

#[test]
fn text_is_escaped_and_marks_have_a_title_and_link() {
    let list =
        [item(1, 0, None, Kind::Moment, "<lane>"), item(2, 30, Some(50), Kind::Moment, "<lane>")];
    let drawing = svg(
        &layout(&list, window(0, 60), Axis::Occurred, 600.0),
        &list,
        &Links { thing: Some("/i/x/"), window: Some("/i/x/timeline?"), zone: None },
    );
    assert!(
        !drawing.contains("<b>")
            && drawing.contains("A &lt;b&gt; &amp; &quot;c&quot;")
            && drawing.contains("&lt;lane&gt;"),
        "{drawing}"
    );
    assert!(
        drawing.contains(
            "<a href=\"/i/x/M-1\" data-at=\"1789041600000\" data-item=\"M-1\"><title>10 Sep 12:00, event: A"
        ),
        "{drawing}"
    );
    assert!(drawing.contains("10 Sep 12:30 to 12:50"), "{drawing}");
}

#[test]
fn a_cluster_links_to_a_zoomed_window() {
    let list = [item(1, 0, None, Kind::Moment, "a"), item(2, 1, None, Kind::Moment, "a")];
    let drawing = |window_of| {
        svg(
            &layout(&list, window(0, 600), Axis::Occurred, 600.0),
            &list,
            &Links { thing: None, window: window_of, zone: None },
        )
    };
    let page = drawing(Some("/i/x/timeline?lanes=kind&"));
    assert!(page.contains("href=\"/i/x/timeline?lanes=kind&amp;from=2026-09-10T11:59:30Z&amp;to=2026-09-10T12:01:30Z\""), "{page}");
    assert!(!drawing(None).contains("href"), "exports have no links");
}

proptest! {
    /// Holds for any window.
    #[test]
    fn every_entry_is_in_one_mark_or_outside(
        entries in proptest::collection::vec((-500_i64..500, proptest::option::of(0_i64..300), 0_u8..3, 0_u8..20), 0..200),
        from in -600_i64..600,
        length in 1_i64..2_000,
    ) {
        let kinds = [Kind::Moment, Kind::Action, Kind::Retraction];
        let mut list: Vec<Item> = entries.iter().zip(1..).map(|((mins, length, kind, lane), number)| {
            item(number, *mins, length.map(|length| mins + length), kinds[usize::from(*kind)], &format!("lane {lane}"))
        }).collect();
        list.sort_by_key(|item| item.at);
        let window = window(from, from + length);
        let placed = layout(&list, window, Axis::Occurred, 800.0);
        let mut seen: Vec<usize> = placed.lanes.iter().flat_map(|lane| &lane.marks).flat_map(|mark| mark.items.clone()).collect();
        seen.sort_unstable();
        let expected: Vec<usize> = list.iter().enumerate().filter(|(_, item)| {
            item.at <= window.end && item.until.unwrap_or(item.at) >= window.start
        }).map(|(place, _)| place).collect();
        prop_assert_eq!(seen, expected);
        prop_assert_eq!(placed.shown + placed.outside.0 + placed.outside.1, list.len());
        for mark in placed.lanes.iter().flat_map(|lane| &lane.marks) {
            prop_assert!(mark.x >= 0.0 && mark.x + mark.width <= 800.0);
        }
    }

    #[test]
    fn the_extent_covers_every_entry(mins in proptest::collection::vec(-50_000_i64..50_000, 1..50)) {
        let list: Vec<Item> = mins.iter().zip(1..).map(|(mins, number)| item(number, *mins, None, Kind::Moment, "a")).collect();
        let placed = layout(&list, extent(&list, Axis::Occurred).expect("entries"), Axis::Occurred, 800.0);
        prop_assert_eq!(placed.outside, (0, 0));
    }
}

#[test]
fn local_times_appear_below_utc() {
    let list = [item(1, 0, None, Kind::Moment, "a")];
    // Two hours ahead until noon, one hour after it: as clocks are put back.
    let zone =
        Zone { name: "X".to_owned(), offsets: vec![(NOON.plus_secs(-86_400), 120), (NOON, 60)] };
    let placed = layout(&list, window(-60, 60), Axis::Occurred, 600.0);
    let drawing = svg(&placed, &list, &Links { thing: None, window: None, zone: Some(&zone) });
    let own: Vec<&str> = drawing
        .split("y=\"32\"")
        .skip(1)
        .filter_map(|text| text.split(['>', '<']).nth(1))
        .collect();
    let utc: Vec<&str> = placed.ticks.iter().map(|tick| tick.label.as_str()).collect();
    assert_eq!(utc, ["10 Sep 11:30", "12:00", "12:30", "13:00"]);
    assert_eq!(own, ["13:30 +02:00", "13:00 +01:00", "13:30", "14:00"]);
}

#[test]
fn the_local_date_appears_when_it_differs_from_utc() {
    let list = [item(1, 0, None, Kind::Moment, "a")];
    let zone = Zone { name: "X".to_owned(), offsets: vec![(NOON.plus_secs(-86_400), 13 * 60)] };
    let drawing = svg(
        &layout(&list, window(-60, 60), Axis::Occurred, 600.0),
        &list,
        &Links { thing: None, window: None, zone: Some(&zone) },
    );
    // 11:30 UTC on 10 September.
    assert!(drawing.contains(">11 Sep 00:30 +13:00<") && drawing.contains(">01:00<"), "{drawing}");
}
