//! The names of the stages and of their states.

use crate::ui::icon::Icon;
use crate::ui::status::{Tone, status};
use kafka::{Qualifier, RequestRow, StageCell, StageChange, State, Tag};
use leptos::prelude::*;

/// The stages in path order, then the total and the quota delay, each with its name.
pub(super) fn list_timers(row: &RequestRow) -> impl Iterator<Item = (&'static str, &StageCell)> {
    let stages = row.cells.iter().filter_map(|cell| Some((cell.stage?.label(), cell)));
    stages.chain([("Total", &row.total), ("Quota delay", &row.throttle)])
}

pub(super) fn timer_status(cell: &StageCell) -> AnyView {
    let (tone, symbol, text) = match cell.verdict {
        StageChange::First if cell.stage.is_some() => (Tone::Danger, Icon::Up, "First slow stage"),
        StageChange::First | StageChange::Agrees | StageChange::Further => {
            (Tone::Warning, Icon::Up, "Slower")
        }
        StageChange::Small => (Tone::Warning, Icon::Up, "Slightly slower"),
        StageChange::Still => (Tone::Neutral, Icon::Equal, "No clear rise"),
        StageChange::ByDesign => (Tone::Neutral, Icon::Clock, "Waits by design"),
        StageChange::NotExported => (Tone::Neutral, Icon::None, "Not exported"),
        StageChange::NoReport => (Tone::Danger, Icon::None, "Not reporting"),
        StageChange::OneWindow => (Tone::Unknown, Icon::Ask, "One window only"),
        StageChange::Stale => (Tone::Unknown, Icon::Clock, "No new requests"),
    };
    cell.qualifier.map_or_else(|| status(tone, symbol, text), qualifier_status)
}

pub(super) fn gauge_status(state: &State) -> AnyView {
    let (tone, symbol, text) = match state.tag {
        Some(Tag::Moved) => (Tone::Danger, Icon::Stop, "Worse"),
        Some(Tag::Still) => (Tone::Neutral, Icon::Equal, "No change"),
        Some(Tag::Unproven) => (Tone::Unknown, Icon::Ask, "Unverified"),
        Some(Tag::OneWindow) => (Tone::Unknown, Icon::Ask, "One window only"),
        None => (Tone::Neutral, Icon::None, "No data"),
    };
    state.qualifier.map_or_else(|| status(tone, symbol, text), qualifier_status)
}

fn qualifier_status(qualifier: Qualifier) -> AnyView {
    let (tone, symbol, text) = match qualifier {
        Qualifier::Fell => (Tone::Neutral, Icon::Down, "Lower"),
        Qualifier::MoreIdle => (Tone::Neutral, Icon::Down, "More idle"),
        Qualifier::NotRead => (Tone::Neutral, Icon::None, "Not queried"),
        Qualifier::NotEnoughData => (Tone::Unknown, Icon::Ask, "Not enough data"),
        Qualifier::Restarted => (Tone::Unknown, Icon::Undo, "Restarted"),
        Qualifier::LeftOver => (Tone::Unknown, Icon::Clock, "From earlier load"),
        Qualifier::Shared => (Tone::Warning, Icon::Up, "Slower, like the others"),
    };
    status(tone, symbol, text)
}
