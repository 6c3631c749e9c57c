//! The key entries of the timeline, newest first.

use super::title::render_title;
use crate::features::timeline::strip::{format_day, format_time};
use crate::ui::appearance;
use crate::ui::icon::icon;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::Show;
use crate::ui::time::use_clock;
use evidence::time::Micros;
use ledger::model::event::{EntryType, Occurred, Precision};
use leptos::prelude::*;
use views::overview::Overview;
use views::timeline_drawing::Category;
use views::timeline_list::StripEntry;

/// `render_episodes` draws the alert or the history of the fault, if they are not on top of the page.
///
/// While the alert fills the overview, its chart already marks the onset and the alert. The card is
/// then hidden until the timeline has another entry.
pub(super) fn render_timeline(
    page: PageContext,
    overview: Memo<Overview>,
    is_first_screen: Memo<bool>,
    render_episodes: impl Fn() -> Option<AnyView> + Copy + Send + Sync + 'static,
) -> AnyView {
    let entries = Memo::new(move |_| overview.read().timeline.clone());
    let is_added = |entry: &StripEntry| {
        entry.id.is_some() && entry.category != Category::Typed(EntryType::Alert)
    };
    view! {
        <Show when=move || !is_first_screen.get() || entries.read().iter().any(is_added)>
            <section class="card overview-timeline" aria-label="Timeline">
                <header class="card-header">{render_title(page, "Timeline", "timeline")}</header>
                <div class="card-body">{render_episodes} {move || render_entries(entries.get())}</div>
            </section>
        </Show>
    }
    .into_any()
}

/// A time has its day only if that differs from the day above it, or for the first entry from today.
fn render_entries(entries: Vec<StripEntry>) -> AnyView {
    let mut previous = use_clock().get_untracked();
    let rows = entries.into_iter().rev().map(|entry| {
        let at = entry.occurred.at;
        let is_new_day = std::mem::replace(&mut previous, at).day() != at.day();
        let day = if is_new_day { format!("{} ", format_day(at)) } else { String::new() };
        let (tone, symbol) = appearance::of_category(entry.category);
        view! {
            <li class=tone.class()>
                <time class="meta" datetime=at.rfc3339()>{day + &format_start(entry.occurred)}</time>
                {icon(symbol)}
                <p>{entry.label}</p>
            </li>
        }
    });
    view! { <ol class="key-entries">{rows.collect_view()}</ol> }.into_any()
}

/// Seconds and the end of a period would take the room of the text. The Timeline page has them.
fn format_start(time: Occurred) -> String {
    let precision = match time.precision {
        Precision::Second => Precision::Minute,
        coarser => coarser,
    };
    let minute = Micros::from_secs(time.at.secs().div_euclid(60) * 60);
    format_time(Occurred::point(minute, precision))
}
