//! The key entries on the overview. Equal spacing keeps labels apart however close the times are.

use crate::format::hour_and_minute;
use crate::ui::appearance;
use crate::ui::icon::icon;
use crate::ui::time::use_clock;
use evidence::time::Micros;
use ledger::id::Slug;
use ledger::model::event::{Occurred, Precision};
use ledger::view::timeline_list::StripEntry;
use leptos::prelude::*;

#[component]
pub(crate) fn TimelineStrip(entries: Vec<StripEntry>) -> impl IntoView {
    let slug = expect_context::<Slug>();
    let mut previous = use_clock().get_untracked();
    let steps = entries.into_iter().map(|entry| {
        let at = entry.occurred.at;
        let is_new_day = std::mem::replace(&mut previous, at).day() != at.day();
        let day = is_new_day.then(|| format!("{} ", format_day(at)));
        let (tone, symbol) = appearance::of_category(entry.category);
        let item = entry.id.map(|id| id.to_string());
        let url = format!("/i/{slug}/{}", item.as_deref().unwrap_or("timeline"));
        view! {
            <li class=tone.class()>
                {icon(symbol)}
                <time datetime=at.rfc3339()>{day} {format_time(entry.occurred)}</time>
                <a href=url data-item=item>{entry.label}</a>
            </li>
        }
    });
    view! { <ol class="strip">{steps.collect_view()}</ol> }
}

/// `10 Sep`.
pub(crate) fn format_day(at: Micros) -> String {
    at.day().rsplit_once(' ').map(|(day, _year)| day.to_owned()).unwrap_or_default()
}

/// Formats a time whose starting day is shown elsewhere.
pub(crate) fn format_time(time: Occurred) -> String {
    let clock = if time.has_seconds() { Micros::clock } else { hour_and_minute };
    let start = match time.precision {
        Precision::Day => "All day".to_owned(),
        Precision::About | Precision::Between => format!("~{}", clock(time.at)),
        Precision::Second | Precision::Minute => clock(time.at),
    };
    match time.until {
        // The entry may have ended without anyone reporting it, so it is not called ongoing.
        None if time.open => format!("From {start}"),
        Some(end) if end.day() != time.at.day() => format!("{start} to {}", format_day(end)),
        Some(end) if time.precision != Precision::Day && clock(end) != clock(time.at) => {
            format!("{start}–{}", clock(end))
        }
        _ => start,
    }
}
