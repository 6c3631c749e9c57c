//! Looking back: any screen as believed at a chosen time, folded in the browser from the log that it fetched once.

use crate::glue;
use crate::layout::changes::ChangeList;
use crate::layout::frame::PageContext;
use crate::live::{Live, Log, Move};
use crate::ui::asof::{asked_time, follow_address, with_time};
use crate::ui::chip::chip_list;
use evidence::time::{Micros, parse_timestamp};
use ledger::history::retracted_since;
use ledger::id::AnyId;
use ledger::view::chip::Chips;
use leptos::ev::{Event, KeyboardEvent, MouseEvent, SubmitEvent};
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::HtmlInputElement;
use leptos_router::hooks::use_query_map;

/// What page up and page down move.
const HOUR_SECS: i64 = 3_600;
/// How many fallen claims the banner names.
const NAMED: usize = 6;

/// Where the screen is on the axis of recorded time.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Place {
    /// The time; none: now.
    at: Option<Micros>,
    /// The last event of what is shown.
    seq: u64,
    /// The last event there is.
    of: u64,
    /// When that was recorded.
    last: Micros,
}

/// Follows where the screen is.
fn use_place(live: Live, page: PageContext) -> Memo<Place> {
    let (seq, end) = page.frame.with_value(|frame| (frame.seq, frame.log));
    Memo::new(move |_| {
        let now = live.room.with(|room| room.as_ref().map(|room| (room.state.seq, room.state.at)));
        let (of, last) = now.unwrap_or((end.seq, end.at));
        Place {
            at: live.past.at.get(),
            seq: live.shown(|room| room.map_or(seq, |room| room.state.seq)),
            of,
            last,
        }
    })
}

/// The control: a slider over recorded time, an exact time, what changed.
#[component]
pub fn Scrubber(
    /// The page.
    page: PageContext,
) -> impl IntoView {
    let live = use_context::<Live>().unwrap_or_default();
    let first = page.frame.with_value(|frame| frame.header.opened.at);
    let place = use_place(live, page);
    follow_address(live, page.slug(), first);
    let opened = page.frame.with_value(|frame| frame.as_of.is_some());
    let words = move || place.get().at.map_or_else(|| "now".to_owned(), |at| at.short());
    view! {
        <details class="asof" data-key="b" open=opened on:toggle=move |_| live.look_back()>
            <summary>"As believed: " <b>{words}</b></summary>
            <div class="axis">
                <Slider live place first/>
                <ExactTime live/>
            </div>
            <LogLine live/>
            <ChangeList live me=page.me()/>
        </details>
    }
}

/// The axis: passes begin above the line, claims fall below it.
#[component]
fn Slider(live: Live, place: Memo<Place>, first: Micros) -> impl IntoView {
    let length = move || place.with(|place| place.last.0.saturating_sub(first.0)).max(1);
    let offset = move || {
        place.with(|place| {
            place.at.map_or(place.last, |at| at.min(place.last)).0.saturating_sub(first.0)
        })
    };
    let words = move || {
        place.with(|place| match place.at {
            Some(at) => format!("{} UTC, event {} of {}", at.day_time(), place.seq, place.of),
            None => format!("now, event {} of {}", place.of, place.of),
        })
    };
    let slid = move |event: Event| {
        let Some(value) =
            input_of(&event).map(|input| input.value_as_number()).filter(|value| value.is_finite())
        else {
            return;
        };
        #[expect(
            clippy::cast_possible_truncation,
            reason = "an offset in microseconds between two recorded times: whole, and far below 2^53"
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
        live.room.with(|room| {
            room.as_ref().map(|room| {
                let passes = room.state.passes.iter().map(|pass| (true, pass.started.at));
                let falls =
                    room.state.retractions.values().map(|retraction| (false, retraction.stamp.at));
                passes.chain(falls).collect::<Vec<_>>()
            })
        })
    });
    let drawn = move || {
        let marks = marks.get().unwrap_or_default().into_iter().map(|(is_pass, at)| {
            // Thousandths of the axis.
            let x = at.0.saturating_sub(first.0).saturating_mul(1_000) / length();
            let (class, y) = if is_pass { ("pass", "1") } else { ("fall", "17") };
            view! { <rect class=class x=x.to_string() y=y width="3" height="6"></rect> }
        });
        marks.collect_view()
    };
    view! {
        <span class="track">
            <input
                type="range"
                aria-label="Recorded time"
                min="0"
                max=move || length().to_string()
                step="any"
                value=untrack(offset).to_string()
                prop:value=move || offset().to_string()
                aria-valuetext=words
                on:input=slid
                on:keydown=on_key
            />
            <svg viewBox="0 0 1000 24" preserveAspectRatio="none" aria-hidden="true">
                {drawn}
            </svg>
        </span>
    }
}

/// A time typed in. Without the browser's code the form asks for the page of that time.
#[component]
fn ExactTime(live: Live) -> impl IntoView {
    let at = live.past.at;
    let text = move || at.get().map(Micros::rfc3339).unwrap_or_default();
    let wrong = RwSignal::new(None::<String>);
    let go = move |event: SubmitEvent| {
        event.prevent_default();
        let typed =
            event.target().and_then(|form| form.dyn_into::<leptos::web_sys::Element>().ok());
        let field = typed.and_then(|form| form.query_selector("input").ok().flatten());
        let Some(field) = field.and_then(|field| field.dyn_into::<HtmlInputElement>().ok()) else {
            return;
        };
        match parse_timestamp(&field.value(), Micros(glue::now_us())) {
            Ok(time) => {
                wrong.set(None);
                live.travel(Move::To(time));
            }
            Err(error) => wrong.set(Some(error.to_string())),
        }
    };
    view! {
        <form method="get" class="exact" on:submit=go>
            <label>
                "At, UTC "
                <input type="text" name="at" required size="27" placeholder="2026-09-10 13:00" autocomplete="off" value=untrack(text) prop:value=text/>
            </label>
            <button type="submit">"Show"</button>
            {move || wrong.get().map(|why| view! { <p class="st st-stop" role="alert">{why}</p> })}
        </form>
    }
}

/// How far the log has come, while that matters.
#[component]
fn LogLine(live: Live) -> impl IntoView {
    let again = move |_: MouseEvent| live.look_back();
    let line = move || {
        match live.past.log.get() {
        Log::Asleep | Log::Here => None,
        Log::Coming { have, of } => {
            Some(view! { <p class="meta">{format!("The log is on its way: {have} of {of} events.")}</p> }.into_any())
        }
        Log::Failed => Some(
            view! {
                <p class="meta">
                    "The log could not be read, so nothing moves yet: the server was not reached, or it refused. "
                    <button type="button" class="bare" on:click=again>
                        "Try again"
                    </button>
                </p>
            }
            .into_any(),
        ),
    }
    };
    view! { <div role="status">{line}</div> }
}

/// Says that this is not now, and leads back.
#[component]
pub fn AsOfBanner(
    /// The page.
    page: PageContext,
) -> impl IntoView {
    let live = use_context::<Live>().unwrap_or_default();
    let past = live.past;
    let place = use_place(live, page);
    let query = use_query_map();
    let is_on = Memo::new(move |_| past.is_on());
    let first = page.frame.with_value(|frame| {
        frame.as_of.as_ref().map(|as_of| as_of.fell_since.clone()).unwrap_or_default()
    });
    let fell = Memo::new(move |before: Option<&Vec<AnyId>>| {
        let computed = past.is_on().then(|| {
            live.shown(|then| {
                live.room.with(|now| {
                    then.zip(now.as_ref())
                        .map(|(then, now)| retracted_since(&then.state, &now.state))
                })
            })
        });
        computed.flatten().or_else(|| before.cloned()).unwrap_or_else(|| first.clone())
    });
    let chips = Signal::stored(Chips::new());
    let fallen = move || {
        let ids = fell.get();
        let more = ids.len().saturating_sub(NAMED);
        (!ids.is_empty()).then(|| {
            view! {
                <span data-now="">
                    "Known today to have fallen: "
                    {chip_list(ids.into_iter().take(NAMED), chips)}
                    {(more > 0).then(|| format!("and {more} more"))}
                </span>
            }
        })
    };
    let here = {
        let slug = page.slug();
        let location = leptos_router::hooks::use_location();
        move || with_time(&location.pathname.get(), &slug, None)
    };
    let leave = move |event: MouseEvent| {
        event.prevent_default();
        live.travel(Move::Now);
    };
    let unread = move || match query.with(asked_time) {
        Some(Err(text)) => Some(view! {
            <p class="net off">
                {format!("The address asks for the time \"{text}\", which can't be read, so this is now. Write it like 2026-09-10T13:00:00Z.")}
            </p>
        }),
        _ => None,
    };
    view! {
        <div role="status">
            {unread}
            <Show when=move || is_on.get()>
                <div class="when-is">
                    <b>"As believed at"</b>
                    {move || {
                        past.at.get().map(|at| view! { <time class="at" datetime=at.rfc3339()>{format!("{} UTC", at.day_time())}</time> })
                    }}
                    <span>
                        {move || place.with(|place| format!("Event {} of {}. Nothing can be written into the past. ", place.seq, place.of))}
                        {fallen}
                    </span>
                    <a href=here.clone() data-now="" on:click=leave>
                        "Back to now " <kbd>"Esc"</kbd>
                    </a>
                </div>
            </Show>
        </div>
    }
}

fn input_of(event: &Event) -> Option<HtmlInputElement> {
    event.target().and_then(|target| target.dyn_into().ok())
}
