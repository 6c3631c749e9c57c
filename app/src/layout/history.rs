//! Controls for viewing an incident as of an earlier time.

use super::clock::{PageClock, render_clock_label};
use super::navigation::use_navigation;
use crate::live::{Connection, Live, Log, Move};
use crate::ui::as_of::{parse_time_param, sync_time_with_url};
use crate::ui::dialog::{dialog_button, dialog_footer};
use crate::ui::dom::close_dialog;
use crate::ui::field::TextField;
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use crate::ui::menu::{MenuItem, button_menu};
use crate::ui::page::PageContext;
use crate::ui::reactive::Show;
use crate::ui::status::{Tone, notice, status};
use crate::ui::time::{TimeFormat, Timestamp, use_time_context, use_wall_clock};
use evidence::time::Micros;
use ledger::replay::history::retracted_since;
use leptos::ev::{Event, KeyboardEvent, MouseEvent, SubmitEvent};
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::HtmlInputElement;
use leptos_router::hooks::{use_location, use_query_map};

/// The step of Page Up and Page Down.
const HOUR_SECS: i64 = 3_600;
/// How many later retractions the banner lists.
const MAX_RETRACTIONS: usize = 6;

/// The displayed position in the event log.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Position {
    /// `None` means live.
    at: Option<Micros>,
    /// The last event shown.
    seq: u64,
    /// The newest event.
    of: u64,
    /// The time of the newest event.
    last: Micros,
}

fn use_position(live: Live, page: PageContext) -> Memo<Position> {
    let (seq, end) = page.frame.with_value(|frame| (frame.seq, frame.log));
    Memo::new(move |_| {
        let now = live.room.with(|incident| {
            incident.as_ref().map(|incident| (incident.state.seq, incident.state.at))
        });
        let (of, last) = now.unwrap_or((end.seq, end.at));
        Position {
            at: live.past.at.get(),
            seq: live
                .with_displayed(|incident| incident.map_or(seq, |incident| incident.state.seq)),
            of,
            last,
        }
    })
}

/// The header's clock, with a menu of earlier times.
#[component]
pub fn TimeMenu(page: PageContext) -> impl IntoView {
    let live = use_context::<Live>().unwrap_or_default();
    sync_time_with_url(live, page.slug(), page.header.read_untracked().opened.at);
    let navigation = use_navigation();
    let label = move || match (live.past.at.get(), live.connection.get()) {
        (Some(at), _) => status(Tone::Info, Icon::Clock, &format!("As of {}", at.short())),
        (None, Connection::Lost { .. } | Connection::Reload { .. }) => {
            status(Tone::Warning, Icon::Warn, "Offline")
        }
        (None, _) => view! { {render_clock_label(page)} " " <PageClock/> }.into_any(),
    };
    move || {
        let go = |text: &str, to| MenuItem::action(text, move || live.travel(to));
        let mut items = vec![go("Live", Move::Now)];
        for &(number, at) in navigation.read().pass_ends.iter().rev() {
            items.push(go(&format!("As of the end of pass {number}"), Move::To(at)));
        }
        items.push(MenuItem::dialog("As of a specific time", "history", &[]));
        items.push(MenuItem::dialog("Activity log", "changes", &[]));
        button_menu("View time", "button", (label, icon(Icon::Down)).into_any(), items)
    }
}

/// Marks the start of each pass above the track, and each retraction below it.
#[component]
fn Slider(live: Live, position: Memo<Position>, first: Micros) -> impl IntoView {
    let length = move || position.with(|position| position.last.0.saturating_sub(first.0)).max(1);
    let offset = move || {
        position.with(|position| {
            position.at.map_or(position.last, |at| at.min(position.last)).0.saturating_sub(first.0)
        })
    };
    let value_text = move || {
        position.with(|position| match position.at {
            Some(at) => format!("{} UTC, event {} of {}", at.day_time(), position.seq, position.of),
            None => format!("now, event {} of {}", position.of, position.of),
        })
    };
    let on_input = move |event: Event| {
        let Some(value) =
            input_of(&event).map(|input| input.value_as_number()).filter(|value| value.is_finite())
        else {
            return;
        };
        #[expect(
            clippy::cast_possible_truncation,
            reason = "a duration in microseconds is far below 2^53"
        )]
        let value = value as i64;
        live.travel(if value >= length() {
            Move::Now
        } else {
            Move::To(Micros(first.0.saturating_add(value)))
        });
    };
    let on_key = move |event: KeyboardEvent| {
        let to = match event.key().as_str() {
            "ArrowLeft" | "ArrowDown" => Move::Back,
            "ArrowRight" | "ArrowUp" => Move::On,
            "PageDown" => Move::Secs(-HOUR_SECS),
            "PageUp" => Move::Secs(HOUR_SECS),
            "Home" => Move::First,
            "End" => Move::Now,
            _ => return,
        };
        event.prevent_default();
        live.travel(to);
    };
    let marks = Memo::new(move |_| {
        live.room.with(|incident| {
            incident.as_ref().map(|incident| {
                let passes = incident.state.passes.iter().map(|pass| (true, pass.started.at));
                let retractions = incident
                    .state
                    .retractions
                    .values()
                    .map(|retraction| (false, retraction.stamp.at));
                passes.chain(retractions).collect::<Vec<_>>()
            })
        })
    });
    let ticks = move || {
        let marks = marks.get().unwrap_or_default().into_iter().map(|(is_pass, at)| {
            // Thousandths of the axis.
            let x = at.0.saturating_sub(first.0).saturating_mul(1_000) / length();
            let (class, y) = if is_pass { ("neutral", "1") } else { ("danger", "17") };
            view! { <rect class=class x=x.to_string() y=y width="3" height="6"></rect> }
        });
        marks.collect_view()
    };
    view! {
        <span class="history-track">
            <input
                type="range"
                aria-label="Recorded time"
                min="0"
                max=move || length().to_string()
                step="any"
                value=untrack(offset).to_string()
                prop:value=move || offset().to_string()
                aria-valuetext=value_text
                on:input=on_input
                on:keydown=on_key
            />
            <svg viewBox="0 0 1000 24" preserveAspectRatio="none" aria-hidden="true">
                {ticks}
            </svg>
        </span>
    }
}

/// Without JavaScript, the form loads the page for that time.
#[component]
pub(super) fn ExactTime(live: Live) -> impl IntoView {
    let value = live.past.at.get_untracked().map(Micros::rfc3339).unwrap_or_default();
    let (text, error) = (StoredValue::new(value.clone()), RwSignal::new(None));
    let (clock, times) = (use_wall_clock(), use_time_context());
    let edit = move |event| text.set_value(event_target_value(&event));
    let submit = move |event: SubmitEvent| {
        event.prevent_default();
        match times(clock.get_untracked()).parse("at", &text.get_value()) {
            Ok(time) => {
                close_dialog(&event_target(&event));
                live.travel(Move::To(time));
            }
            Err(cause) => error.set(Some(cause.to_string())),
        }
    };
    let error =
        move || error.get().map(|text| view! { <p class="form-error" role="alert">{text}</p> });
    let placeholder = clock.get_untracked().plus_secs(-HOUR_SECS).day_time();
    view! {
        <form on:input=edit on:submit=submit>
            <div class="card-body">
                <TextField name="at" label="Time (UTC)" value placeholder required=true/> {error}
            </div>
            {dialog_footer("Show", false)}
        </form>
    }
}

#[component]
pub(super) fn LogProgress(live: Live) -> impl IntoView {
    move || match live.past.log.get() {
        Log::Asleep | Log::Here => None,
        Log::Coming { of: 0, .. } => Some(notice(Tone::Neutral, "Loading history…")),
        Log::Coming { have, of } => {
            Some(notice(Tone::Neutral, format!("Loading history: {have} of {of} events")))
        }
        Log::Failed => {
            let message = view! {
                "Could not load the history."
                <button class="link" on:click=move |_| live.look_back()>"Try again"</button>
            };
            Some(notice(Tone::Danger, message))
        }
    }
}

/// While an earlier time is shown: says so, with a slider and the way back.
#[component]
pub fn AsOfBanner(page: PageContext) -> impl IntoView {
    let live = use_context::<Live>().unwrap_or_default();
    let (query, path) = (use_query_map(), use_location().pathname);
    let (position, first) = (use_position(live, page), page.header.read_untracked().opened.at);
    let invalid_time = move || {
        let text = query.with(parse_time_param)?.err()?;
        let message =
            format!("\"{text}\" is not a time like 2026-09-10T13:00:00Z. Showing live data.");
        Some(notice(Tone::Warning, message))
    };
    let summary = move || {
        let Position { at, seq, of, .. } = position.get();
        let at = at?;
        let message = view! {
            <b>"As of " <Timestamp at form=TimeFormat::Full/> ". "</b>
            {format!("Read-only. Event {seq} of {of}. ")}
            {later_retractions(live, page)}
        };
        Some(notice(Tone::Info, message))
    };
    let leave = move |event: MouseEvent| {
        event.prevent_default();
        live.travel(Move::Now);
    };
    view! {
        <div class="as-of" role="status" data-now="">
            {invalid_time} <LogProgress live/> {summary}
        </div>
        <Show when=move || live.past.is_on()>
            <div class="history-bar cluster" data-now="">
                <Slider live position first/>
                {dialog_button("Activity log", "button", "changes", &[])}
                <a class="button" href=move || path.get() on:click=leave>"Back to live"</a>
            </div>
        </Show>
    }
}

fn later_retractions(live: Live, page: PageContext) -> Option<AnyView> {
    let ids = live
        .with_displayed(|then| Some(retracted_since(&then?.state, &live.room.get()?.state)))
        .or_else(|| page.frame.with_value(|frame| Some(frame.as_of.as_ref()?.fell_since.clone())))
        .filter(|ids| !ids.is_empty())?;
    let more =
        (ids.len() > MAX_RETRACTIONS).then(|| format!("and {} more", ids.len() - MAX_RETRACTIONS));
    let links = ids.iter().take(MAX_RETRACTIONS).map(|id| {
        let text = if id.is_shown() { id.to_string() } else { id.name_kind().to_owned() };
        view! { <a class="chip retracted" href=page.path(&id.to_string())>{text}</a> " " }
    });
    Some(("Retracted since: ", links.collect_view(), more).into_any())
}

fn input_of(event: &Event) -> Option<HtmlInputElement> {
    event.target().and_then(|target| target.dyn_into().ok())
}
