//! The time range picker. Each incident's last range is kept in the browser's storage, which
//! `app/web/src/range.js` also writes when a chart is zoomed.

mod episode;

use crate::glue::storage;
use crate::live::live_view;
use crate::ui::icon::{Icon, icon};
use crate::ui::menu::MenuItem;
use crate::ui::page::PageContext;
use crate::ui::reactive::effect;
use crate::ui::time::use_wall_clock;
use episode::CurrentEpisode;
use evidence::time::{Micros, Window, parse_timestamp};
use ledger::model::event::IncidentState;
use leptos::prelude::*;
use views::header::Header;

const RECENT: [(&str, &str); 6] = [
    ("Last 15 minutes", "now-15m"),
    ("Last hour", "now-1h"),
    ("Last 6 hours", "now-6h"),
    ("Last 24 hours", "now-24h"),
    ("Last 7 days", "now-7d"),
    ("Last 14 days", "now-14d"),
];
const HOUR_SECS: i64 = 3_600;
/// The least time shown before the onset, as a baseline.
const MARGIN_SECS: i64 = 1_800;
/// A longer incident opens at its onset, because its whole window would have too coarse a step.
const MAX_DEFAULT_SECS: i64 = 12 * HOUR_SECS;

/// The texts of the fields From and To.
pub(crate) type Range = (String, String);

/// Form fields for a time range. An empty range is replaced by the remembered or default one.
#[component]
pub(crate) fn TimeRangePicker(
    from: RwSignal<String>,
    to: RwSignal<String>,
    #[prop(default = ("from", "to"))] names: (&'static str, &'static str),
    /// Whether the range gives way to a remembered one. That must not start earlier, or it could
    /// overlap the form's baseline.
    #[prop(optional)]
    is_suggested: bool,
    /// Called when the fields have been set to one of the listed ranges.
    #[prop(optional_no_strip)]
    on_choose: Option<Callback<()>>,
) -> impl IntoView {
    let page = expect_context::<PageContext>();
    let apply = move |range: Range| {
        from.set(range.0);
        to.set(range.1);
    };
    let is_empty = move || from.read().is_empty() && to.read().is_empty();
    let was_empty = untrack(is_empty);
    if was_empty {
        apply(default_range(page));
        follow_default(page, from, to);
    }
    let restore = move || remembered_range(page).into_iter().for_each(apply);
    let now = use_wall_clock().get_untracked();
    let starts_later = move |(start, _): Range| {
        parse_timestamp(&start, now).ok() >= parse_timestamp(&from.read_untracked(), now).ok()
    };
    effect(move |_| {
        if was_empty || is_suggested && remembered_range(page).is_some_and(starts_later) {
            restore();
        }
        let listener = window_event_listener_untyped("inquest:range", move |_| restore());
        on_cleanup(move || listener.remove());
    });
    let save = move || {
        let range = format!("{}|{}", from.get_untracked(), to.get_untracked());
        storage::write(&storage_key(page), &range);
    };
    let preset = move |(text, range): (&str, Range)| {
        let choose = move || {
            apply(range.clone());
            save();
            if let Some(on_choose) = on_choose {
                on_choose.run(());
            }
        };
        MenuItem::action(text, choose).render()
    };
    view! {
        <details class="menu-anchor time-range" aria-label="Time range">
            <summary class="button">
                {icon(Icon::Clock)} <span class="sr-only">"Time range: "</span>
                <span class="truncate">{move || describe(&from.read(), &to.read(), now)}</span>
                {icon(Icon::Down)}
            </summary>
            <div class="menu">
                {list_presets(page).into_iter().map(preset).collect_view()}
                <div class="stack tight" on:input=move |_| save()>
                    {time_field("From", names.0, from)} {time_field("To", names.1, to)}
                    <span class="meta">"UTC, or relative such as now-3h"</span>
                </div>
            </div>
        </details>
    }
}

pub(crate) fn time_field(
    label: &'static str,
    name: &'static str,
    value: RwSignal<String>,
) -> AnyView {
    view! {
        <label class="field">
            <b>{label}</b>
            <input
                class="input"
                type="text"
                name=name
                autocomplete="off"
                data-draft=""
                value=value
                prop:value=value
                on:input=move |event| value.set(event_target_value(&event))
            />
        </label>
    }
    .into_any()
}

fn storage_key(page: PageContext) -> String {
    format!("inquest:range:{}", page.slug())
}

fn remembered_range(page: PageContext) -> Option<Range> {
    let stored = storage::read(&storage_key(page))?;
    stored.split_once('|').map(|(from, to)| (from.to_owned(), to.to_owned()))
}

/// The current episode with a baseline before it, or the last hour if the onset is unknown.
fn default_range(page: PageContext) -> Range {
    choose_default(page, watch_episode(page).get_untracked())
}

/// The default range for the overview. Finding the episode would add the rules of episodes and the
/// Markdown parser to its download.
pub(crate) fn range_around_onset(page: PageContext) -> Range {
    choose_default(page, None)
}

fn choose_default(page: PageContext, episode: Option<CurrentEpisode>) -> Range {
    match (IncidentSpan::of(page), episode) {
        (Some(span), Some(episode)) => span.around_episode(episode),
        (Some(span), None) => span.default_range(),
        (None, _) => ("now-1h".to_owned(), "now".to_owned()),
    }
}

/// The episode is unknown until the browser has the incident's state. It is ignored for a recording,
/// which answers only the ranges that it has.
fn watch_episode(page: PageContext) -> Memo<Option<CurrentEpisode>> {
    let is_recorded = page.sources.read_untracked().iter().any(|source| source.recording);
    live_view(None, move |incident| {
        (!is_recorded).then(|| CurrentEpisode::find(&incident.state.list_lanes()))
    })
}

/// Keeps the fields at the default as the episodes change, until they are given another range.
fn follow_default(page: PageContext, from: RwSignal<String>, to: RwSignal<String>) {
    let read_fields = move || (from.get_untracked(), to.get_untracked());
    let (episode, applied) = (watch_episode(page), StoredValue::new(read_fields()));
    effect(move |_| {
        let episode = episode.get();
        let range = untrack(|| choose_default(page, episode));
        if read_fields() == applied.get_value() && read_fields() != range {
            applied.set_value(range.clone());
            from.set(range.0);
            to.set(range.1);
        }
    });
}

/// Lets a form that repeats an earlier query run to now while the incident goes on, so that it does
/// not miss the newest data.
pub(crate) fn extend_to_now(page: PageContext, from: &str, to: &mut String) {
    let is_ongoing = find_end(&page.header.read_untracked()).is_none();
    if is_ongoing && is_recent(from, use_wall_clock().get_untracked()) {
        "now".clone_into(to);
    }
}

/// The texts of the fields for a window.
pub(crate) fn format_range(window: Window) -> Range {
    (format_edge(window.start), format_edge(window.end))
}

/// Like [`format_range`], but until now while the incident goes on.
pub(crate) fn format_ongoing_range(page: PageContext, window: Window) -> Range {
    let (from, mut to) = format_range(window);
    extend_to_now(page, &from, &mut to);
    (from, to)
}

fn format_edge(at: Micros) -> String {
    Micros::from_secs(at.secs()).rfc3339().replacen('T', " ", 1)
}

/// Whether a range from `from` until now is short enough to keep a fine query step.
fn is_recent(from: &str, now: Micros) -> bool {
    parse_timestamp(from, now).is_ok_and(|start| start.plus_secs(MAX_DEFAULT_SECS) >= now)
}

/// When the incident was resolved, or else closed.
fn find_end(header: &Header) -> Option<Micros> {
    let resolved = (header.state == IncidentState::Resolved).then_some(header.state_since);
    resolved.or(header.closed.as_ref().map(|(closed, _)| closed.at))
}

fn list_presets(page: PageContext) -> Vec<(&'static str, Range)> {
    let incident = IncidentSpan::of(page).into_iter().flat_map(|span| {
        [("Whole incident", span.whole()), ("Around the onset", span.around_onset())]
            .map(|(text, window)| (text, span.format(window)))
    });
    incident.chain(RECENT.map(|(text, from)| (text, (from.to_owned(), "now".to_owned())))).collect()
}

#[derive(Clone, Copy)]
struct IncidentSpan {
    onset: Micros,
    end: Micros,
    now: Micros,
}

impl IncidentSpan {
    fn of(page: PageContext) -> Option<Self> {
        let (header, now) = (page.header.read_untracked(), use_wall_clock().get_untracked());
        let end = find_end(&header).unwrap_or(now);
        Some(Self { onset: header.onset.filter(|onset| *onset <= end)?, end, now })
    }

    fn default_range(self) -> Range {
        self.format(self.default_window())
    }

    /// The default of an incident that begins with the episode, without its neighbours.
    fn around_episode(self, episode: CurrentEpisode) -> Range {
        let onset = episode.choose_onset(self.onset);
        let span = Self { onset, end: self.end.max(episode.began), ..self };
        self.format(episode.fit(span.default_window()))
    }

    fn default_window(self) -> Window {
        let is_long = self.onset.plus_secs(MAX_DEFAULT_SECS) < self.end;
        if is_long { self.around_onset() } else { self.whole() }
    }

    fn whole(self) -> Window {
        let hours = (self.end.secs() - self.onset.secs()) / HOUR_SECS;
        let margin = MARGIN_SECS.max(hours * HOUR_SECS / 10);
        Window { start: self.onset.plus_secs(-margin), end: self.end.plus_secs(margin) }
    }

    fn around_onset(self) -> Window {
        Window { start: self.onset.plus_secs(-MARGIN_SECS), end: self.onset.plus_secs(HOUR_SECS) }
    }

    fn format(self, Window { start, end }: Window) -> Range {
        (format_edge(start), if end < self.now { format_edge(end) } else { "now".to_owned() })
    }
}

fn describe(from: &str, to: &str, now: Micros) -> String {
    let to = if to.is_empty() { "now" } else { to };
    if let Some((text, _)) = RECENT.iter().find(|(_, start)| (*start, "now") == (from, to)) {
        return (*text).to_owned();
    }
    let [start, end] = [from, to].map(|text| match parse_timestamp(text, now) {
        Ok(at) if !text.starts_with("now") && !text.starts_with('-') => at.short(),
        _ => text.to_owned(),
    });
    match start.rsplit_once(' ').zip(end.rsplit_once(' ')) {
        _ if from.is_empty() => end.clone(),
        Some(((day, _), (end_day, time))) if day == end_day => format!("{start}–{time}"),
        _ => format!("{start} – {end}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 10 Sep 2026 13:00 UTC.
    const ONSET: Micros = Micros(1_789_045_200_000_000);

    #[test]
    fn only_a_recent_range_is_extended() {
        let from = "2026-09-10 13:00:00Z";
        assert!(is_recent(from, ONSET.plus_secs(HOUR_SECS)));
        assert!(!is_recent(from, ONSET.plus_secs(24 * HOUR_SECS)));
    }

    #[test]
    fn the_default_starts_before_the_onset_and_stays_near_it_for_an_old_incident() {
        for (hours, expected) in [(2, "10 Sep 12:30 – now"), (500, "10 Sep 12:30–14:00")] {
            let now = ONSET.plus_secs(hours * HOUR_SECS);
            let (from, to) = IncidentSpan { onset: ONSET, end: now, now }.default_range();
            assert_eq!(describe(&from, &to, now), expected);
        }
    }
}
