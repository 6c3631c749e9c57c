//! The timeline appendix, with its drawings. The modules give the report its own timeline and durations.

mod choices;
mod durations;
mod imports;
mod rows;
mod times;

pub(super) use choices::{list_other_rows, list_rows};
pub(super) use durations::list_durations;
pub(super) use times::TimeFormat;

use super::Block;
use super::format::with_citations;
use super::sections::{prose, table};
use evidence::time::{Micros, Window};
use ledger::id::AnyId;
use ledger::model::actor::Names;
use ledger::model::event::{Occurred, Precision, format_time_range};
use ledger::model::state::{State, TimelineEntry};
use ledger::rules::{incident_start, milestone_times};
use ledger::text::{Prose, single_line};
use std::collections::{BTreeMap, BTreeSet};
use views::time_axis::draw_file;
use views::timeline_items::{Axis, Item, Kind, Lanes, extent, format_occurred, items};
use views::timeline_list::step_entries;

/// In pixels, chosen to fit an A4 page.
const LANE_WIDTH: f64 = 640.0;
const DAY_SECS: i64 = 86_400;
const NEAR_ONSET_SECS: u64 = 600;
/// A detail is drawn only if it magnifies by more than this.
const MIN_ZOOM: i64 = 3;

pub(super) fn active_entries(state: &State) -> impl Iterator<Item = &TimelineEntry> {
    state.timeline_entries().filter(|entry| !state.is_retracted(entry.id))
}

pub(super) fn is_pinned(state: &State, entry: &TimelineEntry) -> bool {
    state.pinned.contains(&entry.id.into())
}

/// A time without a stated precision.
pub(super) fn format_minute(at: Micros) -> String {
    Occurred::point(at, Precision::Minute).short()
}

pub(super) fn sort_rows<Row>(mut rows: Vec<(Micros, Row)>) -> Vec<Row> {
    rows.sort_by_key(|(at, _)| *at);
    rows.into_iter().map(|(_, row)| row).collect()
}

/// The pinned entries, or all entries if none is pinned, with the onset, the timed steps, status
/// changes and completed actions.
pub(super) fn list_entries(state: &State) -> Vec<Block> {
    let has_pins = active_entries(state).any(|entry| is_pinned(state, entry));
    let (shown, omitted): (Vec<_>, Vec<_>) =
        active_entries(state).partition(|entry| !has_pins || is_pinned(state, entry));
    let report_date = incident_start(state);
    let format_time = |occurred: Occurred| {
        if occurred.is_in_year_of(report_date) {
            format_occurred(state, occurred)
        } else {
            occurred.full()
        }
    };
    let format_point = |at: Micros| format_time(Occurred::point(at, Precision::Minute));
    let recorded = shown.iter().map(|entry| {
        (
            entry.occurred.at,
            [
                entry.id.to_string(),
                format_time(entry.occurred),
                with_citations(&entry.text, &entry.cites),
            ],
        )
    });
    let automatic = state.lifecycle.iter().map(|entry| {
        let text = state.describe_lifecycle(entry, &Names::default());
        (entry.at, [String::new(), format_point(entry.at), text])
    });
    let actions = state.actions.values().filter_map(|action| {
        let at = action.done.as_ref()?.at;
        let text = format!("{} ({})", single_line(&action.text), action.id);
        Some((at, [String::new(), format_point(at), text]))
    });
    let [onset, ..] = milestone_times(state);
    let began = onset.at.filter(|_| onset.moment.is_none());
    let began = began.map(|at| (at, onset.milestone.label().to_owned()));
    let steps =
        step_entries(state).into_iter().map(|step| (step.occurred.at, single_line(&step.text.0)));
    let derived = began
        .into_iter()
        .chain(steps)
        .map(|(at, text)| (at, [String::new(), format_point(at), text]));
    let mut blocks = draw(state, &shown.iter().map(|entry| entry.id.into()).collect());
    blocks.extend(table(
        ["ID", "Time", "Event"],
        sort_rows(recorded.chain(derived).chain(automatic).chain(actions).collect()),
    ));
    if !omitted.is_empty() {
        let subject = if omitted.len() == 1 { "entry is" } else { "entries are" };
        blocks.push(prose(format!("{} more {subject} on record.", omitted.len())));
    }
    blocks
}

/// Draws the entries in `shown` and all completed actions.
fn draw(state: &State, shown: &BTreeSet<AnyId>) -> Vec<Block> {
    let mut list = items(state, &Names::default(), Lanes::Kind, Axis::Occurred);
    list.retain(|item| shown.contains(&item.id) || (item.kind == Kind::Action && !item.fallen));
    let Some(window) = extent(&list, Axis::Occurred).filter(|_| list.len() > 1) else {
        return Vec::new();
    };
    let drawing = |window| draw_file(state, &list, window, Axis::Occurred, LANE_WIDTH);
    let [from, to] = [window.start, window.end].map(Micros::day_time);
    let caption = format!(
        "A line beneath an entry shows how long it lasted, and a number counts the entries near it. {} UTC.",
        format_time_range(&from, &to)
    );
    let mut blocks = vec![Block::Drawing { svg: drawing(window), caption: Prose(caption) }];
    if let Some((day, window)) = busiest_day(&list).filter(|_| window.secs() > 2 * DAY_SECS) {
        let caption = format!("Detail of the busiest day, {} UTC.", day.day());
        blocks.push(Block::Drawing { svg: drawing(window), caption: Prose(caption) });
    } else if let Some(detail) = around_onset(state, &list)
        && detail.secs() * MIN_ZOOM < window.secs()
    {
        let caption = "Detail of the time when the impact began.".into();
        blocks.push(Block::Drawing { svg: drawing(detail), caption });
    }
    blocks
}

/// The window of the entries near the onset, which an early or late one would squeeze together.
fn around_onset(state: &State, list: &[Item]) -> Option<Window> {
    let start = incident_start(state);
    let mut near = list.to_vec();
    near.retain(|item| item.at.secs().abs_diff(start.secs()) <= NEAR_ONSET_SECS);
    extent(&near, Axis::Occurred).filter(|_| near.len() > 1)
}

/// The day with the most entries and the window they cover, if it has at least three.
fn busiest_day(list: &[Item]) -> Option<(Micros, Window)> {
    let mut days: BTreeMap<i64, Vec<Item>> = BTreeMap::new();
    for item in list {
        days.entry(item.at.secs().div_euclid(DAY_SECS)).or_default().push(item.clone());
    }
    let (day, items) = days
        .into_iter()
        .max_by_key(|(_, items)| items.len())
        .filter(|(_, items)| items.len() > 2)?;
    Some((Micros::from_secs(day * DAY_SECS), extent(&items, Axis::Occurred)?))
}
