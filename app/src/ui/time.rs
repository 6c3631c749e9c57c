//! Timestamps and ages. Times are UTC, and ages use the server's clock.

use super::page::PageContext;
use super::reactive::effect;
use crate::{format, glue};
use evidence::time::{Micros, TimeContext, Zone};
use ledger::model::event::IncidentState;
use leptos::prelude::*;
use std::time::Duration;
use views::header::Header;

/// The time that the page shows: now, or the chosen earlier time. Provided as context.
#[derive(Clone, Copy)]
pub struct Clock(pub Signal<Micros>);

/// The current time, even while the page shows an earlier one. Provided as context.
#[derive(Clone, Copy)]
pub struct WallClock(pub Signal<Micros>);

/// The time zone that the user sees beside UTC. Provided as context.
#[derive(Clone, Copy)]
pub struct LocalZone(pub StoredValue<Option<Zone>>);

/// Formats a time in the user's zone, if one is set.
pub fn format_local(at: Micros, write: fn(&Zone, Micros) -> String) -> Option<String> {
    use_context::<LocalZone>()?.0.with_value(|zone| zone.as_ref().map(|zone| write(zone, at)))
}

/// Returns a function that builds the context of typed times, for the page's user and incident.
pub(crate) fn use_time_context() -> impl Fn(Micros) -> TimeContext + Copy + Send + Sync + 'static {
    let (zone, page) = (use_context::<LocalZone>(), use_context::<PageContext>());
    move |now| {
        TimeContext::new(now)
            .with_zone(zone.and_then(|zone| zone.0.get_value()))
            .with_incident_day(page.and_then(|page| past_onset(&page.header.read_untracked())))
            .with_onset(page.and_then(|page| page.header.read_untracked().onset))
    }
}

/// Matches [`ledger::model::state::State::past_onset`].
fn past_onset(header: &Header) -> Option<Micros> {
    let is_over = header.state == IncidentState::Resolved || header.closed.is_some();
    is_over.then(|| header.onset.unwrap_or(header.opened.at))
}

pub fn local_zone_name() -> Option<String> {
    use_context::<LocalZone>()?.0.with_value(|zone| zone.as_ref().map(|zone| zone.name.clone()))
}

pub fn use_clock() -> Signal<Micros> {
    use_context::<Clock>().map_or_else(|| Signal::stored(Micros(0)), |clock| clock.0)
}

pub fn use_wall_clock() -> Signal<Micros> {
    use_context::<WallClock>().map_or_else(use_clock, |clock| clock.0)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TimeFormat {
    /// `10 Sep 2026 13:30:00 UTC`.
    Full,
    /// `10 Sep 13:30`.
    Short,
    /// `13:30:00`: only below a heading that gives the day.
    Clock,
    /// `10 Sep 2026`.
    Day,
}

#[component]
pub fn Timestamp(at: Micros, form: TimeFormat) -> impl IntoView {
    let text = match form {
        TimeFormat::Full => format!("{} UTC", at.day_time()),
        TimeFormat::Short => at.short(),
        TimeFormat::Clock => at.clock(),
        TimeFormat::Day => at.day(),
    };
    view! { <time datetime=at.rfc3339() title=format_local(at, Zone::day_time)>{text}</time> }
}

/// `17:50` for a time today, otherwise `2 Sep 17:46`.
pub(crate) fn short_time(at: Micros) -> AnyView {
    render_relative(at, |at, now| {
        if at.day() == now.day() { format::hour_and_minute(at) } else { at.short() }
    })
}

/// Such as `2 h 40 min ago`, or `10 Sep` for a time long ago.
pub(crate) fn time_ago(at: Micros) -> AnyView {
    const DAY_SECS: i64 = 86_400;
    /// Beyond a week, the hours tell nothing.
    const MAX_PRECISE_SECS: i64 = 7 * DAY_SECS;
    render_relative(at, |at, now| match now.secs() - at.secs() {
        ..60 => "just now".to_owned(),
        60..MAX_PRECISE_SECS => format!("{} ago", format::age(at, now)),
        _ if format::is_long_ago(at, now) => format::short_date(at, now),
        secs => format!("{} days ago", secs / DAY_SECS),
    })
}

/// `describe` gets `at` and the page's time. The tooltip has the full time.
fn render_relative(at: Micros, describe: fn(Micros, Micros) -> String) -> AnyView {
    let clock = use_clock();
    let text = move || describe(at, clock.get());
    let title =
        format_local(at, Zone::day_time).unwrap_or_else(|| format!("{} UTC", at.day_time()));
    view! { <time datetime=at.rfc3339() title=title>{text}</time> }.into_any()
}

/// Provides a clock that starts at the server's time and ticks in the browser.
pub fn provide_clock(rendered_at: Micros) -> Signal<Micros> {
    /// Smaller differences are network delay, not a wrong clock.
    const MIN_SKEW_US: i64 = 5_000_000;
    let now = RwSignal::new(rendered_at);
    effect(move |_| {
        let skew = rendered_at.0.saturating_sub(glue::now_us());
        let skew = if skew.abs() < MIN_SKEW_US { 0 } else { skew };
        let tick = move || now.set(Micros(glue::now_us().saturating_add(skew)));
        tick();
        if let Ok(handle) = set_interval_with_handle(tick, Duration::from_secs(1)) {
            on_cleanup(move || handle.clear());
        }
    });
    provide_context(Clock(now.into()));
    now.into()
}
