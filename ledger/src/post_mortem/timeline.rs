//! The timeline section. It shows the pinned entries, or all entries if none is pinned.

use super::Block;
use super::format::{format_duration, single_line};
use super::sections::table;
use crate::actor::Names;
use crate::event::format_time_range;
use crate::id::AnyId;
use crate::rules::milestone_times;
use crate::state::State;
use crate::text::Prose;
use crate::timeline::{Axis, Item, Kind, LEGEND, Lanes, Links, extent, items, layout, svg};
use evidence::time::{Micros, Window};
use std::collections::{BTreeMap, BTreeSet};

/// In pixels, chosen to fit an A4 page.
const LANE_WIDTH: f64 = 640.0;
const DAY_SECS: i64 = 86_400;

pub(super) fn blocks(state: &State) -> Vec<Block> {
    let mut all: Vec<_> = state
        .moments
        .values()
        .filter(|moment| !state.fallen.contains_key(&moment.id.into()))
        .collect();
    all.sort_by_key(|moment| (moment.occurred.at, moment.id));
    let is_pinned =
        |moment: &&std::sync::Arc<crate::state::Moment>| state.pinned.contains(&moment.id.into());
    let count = all.len();
    if all.iter().any(&is_pinned) {
        all.retain(is_pinned);
    }
    let omitted = count - all.len();
    let shown: BTreeSet<AnyId> = all.iter().map(|moment| moment.id.into()).collect();
    let rows = all.into_iter().map(|moment| {
        let shown: Vec<String> = moment
            .cites
            .iter()
            .filter(|cite| cite.is_evidential())
            .map(|cite| cite.id.to_string())
            .collect();
        let cited = if shown.is_empty() { "uncited".to_owned() } else { shown.join(" ") };
        [moment.occurred.full(), single_line(&moment.text), cited]
    });
    let mut blocks = draw(state, &shown);
    let turns = milestone_times(state).into_iter().filter(|turn| turn.moment.is_some());
    let turns = turns.filter_map(|turn| {
        let after = turn
            .since_onset_secs
            .map_or_else(String::new, |secs| format_duration(secs.saturating_mul(1_000_000)));
        Some([
            turn.milestone.as_str().to_owned(),
            turn.at?.short(),
            after,
            turn.moment?.to_string(),
        ])
    });
    blocks.extend(table(["Milestone", "When, UTC", "After the onset", "Entry"], turns.collect()));
    blocks.extend(table(["Occurred, UTC", "What", "Evidence"], rows.collect()));
    if omitted > 0 {
        let subject = if omitted == 1 { "entry is" } else { "entries are" };
        blocks.push(Block::Prose(Prose(format!("{omitted} more {subject} on record."))));
    }
    blocks
}

/// Draws the entries in `shown` and all completed actions.
fn draw(state: &State, shown: &BTreeSet<AnyId>) -> Vec<Block> {
    let mut list = items(state, &Names::default(), Lanes::Stream, Axis::Occurred);
    list.retain(|item| shown.contains(&item.id) || (item.kind == Kind::Action && !item.fallen));
    let Some(window) = extent(&list, Axis::Occurred).filter(|_| list.len() > 1) else {
        return Vec::new();
    };
    let drawing = |window: Window| {
        svg(
            &layout(&list, window, Axis::Occurred, LANE_WIDTH),
            &list,
            &Links { thing: None, window: None, zone: None },
        )
    };
    let [from, to] = [window.start, window.end].map(Micros::day_time);
    let caption = format!(
        "{LEGEND} Numbers: clusters of nearby entries. {} UTC.",
        format_time_range(&from, &to)
    );
    let mut blocks = vec![Block::Drawing { svg: drawing(window), caption: Prose(caption) }];
    if let Some((day, window)) = busiest_day(&list).filter(|_| window.secs() > 2 * DAY_SECS) {
        let caption = format!("Detail of the busiest day, {} UTC.", day.day());
        blocks.push(Block::Drawing { svg: drawing(window), caption: Prose(caption) });
    }
    blocks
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
