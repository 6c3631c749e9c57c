//! The marks of the time axis: their layout, their markup and their picture.

use evidence::time::{Micros, Window, Zone};
use ledger::id::{ActionId, AnyId, Slug, TimelineEntryId};
use ledger::model::event::Precision;
use ledger::model::state::State;
use proptest::prelude::*;
use views::time_axis::{
    FoundChange, Links, MarkRow, Marks, PlacedMark, Space, Target, draw_file, draw_ticks,
};
use views::timeline::TimelineParams;
use views::timeline_items::{Axis, Item, Kind, Revision, extent, gaps};

/// Ten pixels a minute, in a window of an hour.
const SPACE: Space = Space { width: 600.0, overhang: 0.0, max_lines: 2 };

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

fn lay_out(items: &[Item], window: Window) -> Vec<MarkRow> {
    Marks::new(&State::default(), window, SPACE).lay_out_lanes(items, &[])
}

fn count_marks(row: &MarkRow) -> usize {
    row.marks.iter().map(|placed| 1 + placed.folded.len()).sum()
}

fn draw_row(row: &MarkRow) -> String {
    let links = Links { slug: &Slug("x".to_owned()), params: TimelineParams::default() };
    row.to_html(window(0, 60), links).into_string()
}

#[test]
fn thirty_changes_fold_into_counts_and_never_hide_an_action() {
    let mut list: Vec<Item> = (1..=30)
        .map(|number| item(number, 20 + i64::from(number) / 3, None, Kind::Change, "a"))
        .collect();
    list.push(Item { id: ActionId(1).into(), ..item(31, 25, None, Kind::Action, "a") });
    list.push(item(32, 90, None, Kind::Change, "a"));
    let row = lay_out(&list, window(0, 60)).remove(0);
    assert!(row.marks.len() < 8, "{row:?}");
    assert!(row.marks.iter().any(|placed| placed.mark.target == Target::Item(ActionId(1).into())));
    assert_eq!((count_marks(&row), row.describe_outside().as_str()), (31, "1 later"));
}

#[test]
fn overlapping_periods_get_separate_lines() {
    let list = [item(1, 0, Some(30), Kind::Alert, "a"), item(2, 10, Some(40), Kind::Alert, "a")];
    let row = lay_out(&list, window(0, 60)).remove(0);
    assert_eq!(row.marks.iter().map(|placed| placed.line).collect::<Vec<_>>(), [0, 1]);
}

#[test]
fn a_label_at_the_end_of_the_axis_stands_before_its_time() {
    let list = [item(1, 5, None, Kind::Moment, "a"), item(2, 59, None, Kind::Moment, "a")];
    let row = lay_out(&list, window(0, 60)).remove(0);
    assert_eq!(row.marks.iter().map(|placed| placed.is_flipped).collect::<Vec<_>>(), [false, true]);
}

#[test]
fn excess_lanes_share_the_last_row() {
    let list: Vec<Item> = (1..=20)
        .map(|number| item(number, number.into(), None, Kind::Moment, &format!("broker {number}")))
        .collect();
    let rows = lay_out(&list, window(0, 60));
    assert_eq!(
        (rows.len(), rows[14].name.as_str(), rows[15].name.as_str()),
        (16, "broker 15", "others")
    );
    assert_eq!(count_marks(&rows[15]), 5, "brokers 16 to 20");
}

#[test]
fn a_period_is_a_point_in_the_order_of_recording() {
    let state = State::default();
    let mut marks = Marks::new(&state, window(0, 40), SPACE);
    marks.order = Axis::Recorded;
    let row = marks.lay_out_lanes(&[item(1, 0, Some(50), Kind::Moment, "a")], &[]).remove(0);
    assert_eq!((row.marks[0].extent.from, row.marks[0].extent.to), (25.0, 25.0));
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
fn a_picture_cuts_a_label_before_the_next_mark() {
    let text = "Broker A, which leads most partitions of the cluster, became blocked".to_owned();
    let list = [0, 20, 40]
        .map(|mins| Item { text: text.clone(), ..item(1, mins, None, Kind::Moment, "a") });
    let state = State::default();
    let row = Marks::new(&state, window(0, 60), Space { max_lines: 1, ..SPACE })
        .lay_out_lanes(&list, &[]);
    let picture = row[0].to_svg(SPACE.width, 100.0).into_string();
    assert_eq!(picture.matches(">Broker A, which leads most…</tspan>").count(), 2, "{picture}");
}

#[test]
fn text_is_escaped_and_only_a_page_has_links() {
    let list = [item(1, 30, Some(50), Kind::Moment, "<lane>")];
    let page = draw_row(&lay_out(&list, window(0, 60))[0]);
    let file = draw_file(&State::default(), &list, window(0, 60), Axis::Occurred, 600.0);
    for markup in [&page, &file] {
        for expected in
            ["10 Sep 12:30 to 12:50, event: A &lt;b&gt; &amp; &quot;c&quot;", "&lt;lane&gt;"]
        {
            assert!(markup.contains(expected), "{markup}");
        }
    }
    assert!(page.contains("href=\"/i/x/M-1\"") && !file.contains("href"), "{page}");
}

#[test]
fn a_count_links_to_the_range_of_its_marks() {
    let list = [0, 0, 1].map(|mins| item(1, mins, None, Kind::Moment, "a"));
    let page = draw_row(&lay_out(&list, window(0, 60))[0]);
    let link = "/i/x/timeline?from=2026-09-10T11:59:30Z&amp;to=2026-09-10T12:01:30Z\">+1<";
    assert!(page.contains(link), "{page}");
}

#[test]
fn a_found_change_is_a_button_that_sends_its_key() {
    let title = "mail 1.1 deployed".to_owned();
    let found = FoundChange { key: "\"key\"".to_owned(), title, at: NOON, is_bound: true };
    let rows = Marks::new(&State::default(), window(0, 60), SPACE).lay_out_lanes(&[], &[found]);
    let page = draw_row(&rows[0]);
    for expected in
        ["name=\"change\" value=\"&quot;key&quot;\"", "by 10 Sep 12:00, found by a scan"]
    {
        assert!(page.contains(expected), "{page}");
    }
}

proptest! {
    #[test]
    fn every_entry_is_counted_once_and_no_marks_overlap(
        entries in proptest::collection::vec((-500_i64..500, proptest::option::of(0_i64..300), 0_u8..20), 0..200),
        from in -600_i64..600,
        length in 1_i64..2_000,
    ) {
        let list: Vec<Item> = entries.iter().zip(1..).map(|((mins, length, lane), number)| {
            item(number, *mins, length.map(|length| mins + length), Kind::Moment, &format!("lane {lane}"))
        }).collect();
        let window = window(from, from + length);
        let rows = lay_out(&list, window);
        let inside = list.iter().filter(|item| item.at <= window.end && item.until.unwrap_or(item.at) >= window.start);
        prop_assert_eq!(rows.iter().map(count_marks).sum::<usize>(), inside.count());
        let all: usize = rows.iter().map(|row| count_marks(row) + row.earlier + row.later).sum();
        prop_assert_eq!(all, list.len());
        let cover = |placed: &PlacedMark| placed.cover(placed.room);
        for row in &rows {
            for (position, one) in row.marks.iter().enumerate() {
                prop_assert!(cover(one).from > -0.001 && cover(one).to < 100.001);
                for other in row.marks[..position].iter().filter(|other| other.line == one.line) {
                    prop_assert!(cover(other).to < cover(one).from || cover(one).to < cover(other).from);
                }
            }
        }
    }

    #[test]
    fn the_extent_covers_every_entry(mins in proptest::collection::vec(-50_000_i64..50_000, 1..50)) {
        let list: Vec<Item> = mins.iter().zip(1..).map(|(mins, number)| item(number, *mins, None, Kind::Moment, "a")).collect();
        let rows = lay_out(&list, extent(&list, Axis::Occurred).expect("entries"));
        prop_assert_eq!(rows[0].describe_outside(), "");
    }
}

#[test]
fn local_times_appear_below_utc() {
    // Two hours ahead until noon, one hour after it: as clocks are put back.
    let zone =
        Zone { name: "X".to_owned(), offsets: vec![(NOON.plus_secs(-86_400), 120), (NOON, 60)] };
    let ticks = draw_ticks(&State::default(), window(-60, 60), false, Some(&zone)).into_string();
    for expected in [">11:00<br>13:00 +02:00<", ">11:30<br>13:30<", ">12:00<br>13:00 +01:00<"] {
        assert!(ticks.contains(expected), "{ticks}");
    }
}

#[test]
fn the_local_date_appears_when_it_differs_from_utc() {
    let zone = Zone { name: "X".to_owned(), offsets: vec![(NOON.plus_secs(-86_400), 13 * 60)] };
    let ticks = draw_ticks(&State::default(), window(-60, 60), false, Some(&zone)).into_string();
    assert!(ticks.contains(">11 Sep 00:00 +13:00<") && ticks.contains(">01:00<"), "{ticks}");
}
