//! The timeline: what happened when, in lanes. One drawing for a window, which is zoomed and moved by keys, buttons and addresses.

use crate::api::timeline::timeline;
use crate::features::files::upload::FileField;
use crate::features::timeline::bulk_entry::Lines;
use crate::features::timeline::entries::Add;
use crate::features::timeline::feeds::{Feeds, Gaps};
use crate::features::timeline::forms::turns_view;
use crate::features::timeline::rows::{CLOSEST_SECS, PinForms, rows};
use crate::glue;
use crate::layout::frame::{PageContext, Tab, in_frame, use_slug};
use crate::live::Live;
use crate::ui::asof::{fetched_time, with_time};
use crate::ui::stream_context::Desk;
use evidence::time::{Micros, Window, parse_timestamp};
use ledger::id::{Slug, StreamKey};
use ledger::timeline::{Axis, Item, LEGEND, Lanes, items, lane_width};
use ledger::view::timeline::{TimelinePage, TimelineParams, WIDTH, draw_window, onset, page_of};
use leptos::html;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::{Element, KeyboardEvent, MouseEvent, WheelEvent};
use leptos_router::NavigateOptions;
use leptos_router::hooks::{use_navigate, use_query_map};
use leptos_router::params::ParamsMap;
use std::sync::Arc;
use std::time::Duration;

/// How long a window stays before its rows are made and the address says so.
const SETTLED: Duration = Duration::from_millis(200);

/// A drawing that is so many pixels narrower or wider than its place stays as it is.
const SLACK: f64 = 16.0;

/// How wide a text on A4 is within the margins of `style/print.css`, in pixels: 176 mm.
const PAPER: f64 = 665.0;

/// The page.
#[component]
pub fn TimelinePageView() -> impl IntoView {
    let slug = use_slug();
    let query = use_query_map();
    // The browser finds the server's drawing in the page, and does not get it a second time as data.
    let drawn = StoredValue::new(String::new());
    let page = Resource::new_serde_wb(
        move || slug.get(),
        move |slug| {
            let reading = timeline(slug, query.with_untracked(ask_of), fetched_time(query));
            async move {
                let mut page = reading.await;
                if cfg!(feature = "ssr")
                    && let Ok(page) = &mut page
                {
                    drawn.set_value(std::mem::take(&mut page.view.drawing));
                }
                page
            }
        },
    );
    let show = move |context, page: TimelinePage| {
        let made_here = !cfg!(feature = "ssr") && !page.drawing.is_empty();
        let drawing = if made_here { page.drawing } else { drawn.get_value() };
        body(context, TimelinePage { drawing, ..page }, made_here)
    };
    in_frame(page, || Tab::Timeline, show)
}

/// What an address asks for.
fn ask_of(query: &ParamsMap) -> TimelineParams {
    TimelineParams::read(|name| query.get(name))
}

/// The shortest and the longest window, in microseconds: from a minute to thirty years.
fn lengths() -> [f64; 2] {
    [f64::from(CLOSEST_SECS) * 1e6, 1e15]
}

/// A window moved by a part of its length and scaled about a time, else about its middle.
fn turned(window: Window, about: Option<Micros>, by: f64, scale: f64) -> Window {
    let about = about.unwrap_or(Micros(window.start.0.midpoint(window.end.0)));
    #[expect(clippy::cast_precision_loss, reason = "a screen shows no more than 53 bits")]
    let (length, middle) = ((window.end.0 - window.start.0) as f64, about.0 as f64);
    let [shortest, longest] = lengths();
    let half = (length * scale).clamp(shortest, longest) / 2.0;
    let middle = middle + length * by;
    #[expect(clippy::cast_possible_truncation, reason = "within the range of times")]
    let at = |micros: f64| Micros((micros / 1e6).round() as i64 * 1_000_000);
    Window { start: at(middle - half), end: at(middle + half) }
}

/// A window scaled so that one of its times stays where it is on the screen.
fn scaled(window: Window, at: Micros, scale: f64) -> Window {
    #[expect(clippy::cast_precision_loss, reason = "a screen shows no more than 53 bits")]
    let (length, off) = (
        (window.end.0 - window.start.0) as f64,
        (window.start.0.midpoint(window.end.0) - at.0) as f64,
    );
    // Where the length has an end, nothing moves either.
    let [least, most] = lengths().map(|limit| limit / length);
    let scale = scale.clamp(least, most);
    #[expect(clippy::cast_possible_truncation, reason = "within the range of times")]
    let middle = Micros(at.0.saturating_add((off * scale) as i64));
    turned(window, Some(middle), 0.0, scale)
}

/// The time at a place of the window, by the axis of the drawing there.
fn time_at(place: &Element, x: i32) -> Option<Micros> {
    let drawing = place.query_selector("[data-axis]").ok().flatten()?;
    let axis: Vec<f64> = drawing
        .get_attribute("data-axis")?
        .split(' ')
        .filter_map(|part| part.parse().ok())
        .collect();
    let [from, to, left, right] = *axis.as_slice() else { return None };
    let part = (f64::from(x) - drawing.get_bounding_client_rect().left() - left) / (right - left);
    #[expect(clippy::cast_possible_truncation, reason = "milliseconds within the window")]
    let millis = (from + (to - from) * part.clamp(0.0, 1.0)) as i64;
    Some(Micros(millis.saturating_mul(1_000)))
}

/// The page itself. Where it is `made_here` and not by the server, the drawing is painted before the rest is made, which takes longer.
fn body(context: PageContext, first: TimelinePage, made_here: bool) -> AnyView {
    let slug = StoredValue::new(context.slug());
    let query = use_query_map();
    let live = use_context::<Live>().unwrap_or_default();
    let ask = RwSignal::new(query.with_untracked(ask_of));
    let settled = RwSignal::new(ask.get_untracked());
    Effect::new(move |_| ask.set(query.with(ask_of)));
    settle(ask, settled, live, slug);

    let order = Memo::new(move |_| ask.with(|ask| (ask.lanes, ask.axis)));
    let all: Memo<Option<Arc<Vec<Item>>>> = Memo::new(move |_| {
        let (lanes, axis) = order.get();
        live.shown(|room| {
            let room = room.filter(|room| slug.with_value(|slug| room.slug == *slug))?;
            Some(Arc::new(items(&room.state, &room.names, lanes, axis)))
        })
    });
    let began = Memo::new(move |_| live.shown(|room| room.and_then(|room| onset(&room.state))));
    let first = StoredValue::new(first);
    let width = RwSignal::new(WIDTH);
    let drawing = Memo::new(move |before: Option<&Option<(Window, String)>>| {
        let (asked, width) = (ask.get(), width.get());
        match all.get() {
            Some(all) => {
                let began = began.get();
                context.frame.with_value(|frame| {
                    draw_window(&all, (&frame.slug, frame.zone.as_ref()), asked, began, width)
                })
            }
            // What the server drew stays until there is more.
            None => before.cloned().unwrap_or_else(|| {
                first.with_value(|first| first.window.map(|window| (window, first.drawing.clone())))
            }),
        }
    });
    let page = Memo::new(move |_| {
        let asked = settled.get();
        let fresh = all
            .get()
            .and_then(|all| live.shown(|room| room.map(|room| page_of(&room.state, &all, asked))));
        fresh.unwrap_or_else(|| first.get_value())
    });
    let chips = Signal::from(Memo::new(move |_| page.with(|page| page.chips.clone())));
    let desk = Desk::new(context, StreamKey(String::new()), chips);
    provide_context(desk);
    let writes = Memo::new(move |_| !desk.reads_only.get());
    let painted = RwSignal::new(!made_here);
    Effect::new(move |_| {
        if made_here {
            request_animation_frame(move || set_timeout(move || painted.set(true), Duration::ZERO));
        }
    });
    view! {
        <main id="main" class="page" tabindex="-1">
            <div class="pagehead">
                <h2>"Timeline"</h2>
                {move || slug.with_value(|slug| choices(slug, settled.get(), page.with(|page| (page.whole, page.days.clone()))))}
            </div>
            <Drawing ask drawing width/>
            <Show when=move || painted.get()>
                <div class="beside-table">
                    <div>
                        {move || slug.with_value(|slug| page.with(|page| rows(page, (slug, settled.get()), chips, writes.get())))}
                        <Show when=move || writes.get()>
                            <PinForms/>
                        </Show>
                    </div>
                    <div>
                        {move || page.with(|page| turns_view(&page.turns, chips))}
                        <Gaps slug page ask=settled desk/>
                        <Feeds feeds=Memo::new(move |_| page.with(|page| page.feeds.clone())) desk/>
                        <Show when=move || writes.get()>
                            <Add page=context/>
                            <Lines page=context/>
                            <details class="edit">
                                <summary>"From a chat, a table or a log"</summary>
                                <p class="meta">
                                    "A chat exported as JSON, a CSV file or a log. The file is kept as evidence, and you choose which of its entries go on the timeline. For logs from a source, open the evidence of the query and choose there."
                                </p>
                                <FileField choose=context/>
                            </details>
                        </Show>
                    </div>
                </div>
            </Show>
        </main>
    }
    .into_any()
}

/// Rows and address follow the window once it stays.
fn settle(
    ask: RwSignal<TimelineParams>,
    settled: RwSignal<TimelineParams>,
    live: Live,
    slug: StoredValue<Slug>,
) {
    let (navigate, here) = (use_navigate(), use_slug());
    let waiting = StoredValue::new(None::<TimeoutHandle>);
    let stop = move || {
        if let Some(waiting) = waiting.try_update_value(Option::take).flatten() {
            waiting.clear();
        }
    };
    on_cleanup(stop);
    Effect::new(move |before: Option<()>| {
        let wanted = ask.get();
        // Also where it is back at the window that has its rows: what waits is for one that was left.
        stop();
        // Nor does another incident, whose page is on its way, get the address of this one.
        if before.is_none()
            || wanted == settled.get_untracked()
            || slug.with_value(|slug| here.with_untracked(|here| here != slug))
        {
            return;
        }
        let navigate = navigate.clone();
        let later = set_timeout_with_handle(
            move || {
                settled.set(wanted);
                let address = slug.with_value(|slug| {
                    let address = wanted.address(slug);
                    with_time(&address, slug, live.past.at.get_untracked()).unwrap_or(address)
                });
                navigate(
                    &address,
                    NavigateOptions { replace: true, scroll: false, ..NavigateOptions::default() },
                );
            },
            SETTLED,
        );
        waiting.set_value(later.ok());
    });
}

/// The drawing, which takes keys while it has the focus.
#[component]
fn Drawing(
    ask: RwSignal<TimelineParams>,
    drawing: Memo<Option<(Window, String)>>,
    width: RwSignal<f64>,
) -> impl IntoView {
    let window =
        Memo::new(move |_| drawing.with(|drawing| drawing.as_ref().map(|(window, _)| *window)));
    let turn_about = move |about: Option<Micros>, by: f64, scale: f64| {
        if let Some(window) = window.get_untracked() {
            let window = turned(window, about, by, scale);
            ask.update(|ask| (ask.from, ask.to) = (Some(window.start), Some(window.end)));
        }
    };
    let turn = move |by: f64, scale: f64| turn_about(None, by, scale);
    let keys = move |event: KeyboardEvent| {
        // Whoever stands on a mark looks nearer at it.
        let mark = event
            .target()
            .and_then(|target| target.dyn_into::<Element>().ok())
            .and_then(|target| target.get_attribute("data-at"));
        let about = mark
            .and_then(|at| at.parse::<i64>().ok())
            .map(|millis| Micros(millis.saturating_mul(1_000)));
        let bare = !event.ctrl_key() && !event.meta_key() && !event.alt_key();
        match event.key().as_str() {
            "ArrowLeft" if bare => turn(-0.25, 1.0),
            "ArrowRight" if bare => turn(0.25, 1.0),
            "+" | "=" if bare => turn_about(about, 0.0, 0.5),
            "-" if bare => turn_about(about, 0.0, 2.0),
            "0" if bare => ask.update(|ask| (ask.from, ask.to) = (None, None)),
            _ => return,
        }
        event.prevent_default();
    };
    // A cluster leads to its window; without the browser's code its link does the same.
    let open = move |event: MouseEvent| {
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        let link = target
            .and_then(|target| target.closest("a").ok().flatten())
            .and_then(|link| link.get_attribute("href"));
        let bare = !event.ctrl_key() && !event.meta_key() && !event.shift_key();
        if let Some(query) = link
            .as_deref()
            .and_then(|link| link.split_once("/timeline?"))
            .map(|(_, query)| query)
            .filter(|_| bare)
        {
            let value = |name: &str| {
                query
                    .split('&')
                    .find_map(|pair| pair.strip_prefix(name))
                    .and_then(|text| parse_timestamp(text, Micros(0)).ok())
            };
            if let (Some(from), Some(to)) = (value("from="), value("to=")) {
                event.prevent_default();
                event.stop_propagation();
                ask.update(|ask| (ask.from, ask.to) = (Some(from), Some(to)));
            }
        }
    };
    let place = NodeRef::<html::Div>::new();
    // As on charts: with the shift key the wheel belongs to the drawing, else to the page.
    let wheel = move |event: WheelEvent| {
        let Some((place, window)) =
            place.get_untracked().zip(window.get_untracked()).filter(|_| event.shift_key())
        else {
            return;
        };
        if let Some(at) = time_at(&place, event.client_x()) {
            event.prevent_default();
            // Some browsers turn it sideways while the key is held.
            let window = scaled(window, at, ((event.delta_x() + event.delta_y()) / 240.0).exp2());
            ask.update(|ask| (ask.from, ask.to) = (Some(window.start), Some(window.end)));
        }
    };
    // All of the window is on the screen, however small that is.
    let fit = move || {
        let wide = place.get_untracked().map_or(0, |place| place.client_width());
        let fits = lane_width(f64::from(wide));
        if wide > 0 && (fits - width.get_untracked()).abs() > SLACK {
            width.set(fits);
        }
    };
    Effect::new(move |_| {
        if let Some(place) = place.get() {
            glue::enhance("timeline", &place);
            fit();
        }
    });
    // Paper is narrower than the window: made smaller, the words of the drawing could not be read.
    let listeners = [
        window_event_listener_untyped("resize", move |_| fit()),
        window_event_listener_untyped("beforeprint", move |_| width.set(lane_width(PAPER))),
        window_event_listener_untyped("afterprint", move |_| fit()),
    ];
    on_cleanup(move || listeners.into_iter().for_each(WindowListenerHandle::remove));
    let svg = move || {
        drawing.with(|drawing| drawing.as_ref().map(|(_, svg)| svg.clone()).unwrap_or_default())
    };
    let words = move || window.get().map(Window::text).unwrap_or_default();
    view! {
        <Show when=move || window.get().is_some() fallback=|| view! { <p>"No moments yet. Add when it began, when it was noticed and what was changed."</p> }>
            <figure class="fig">
                <p class="tools">
                    <button type="button" aria-label="Earlier" on:click=move |_| turn(-0.25, 1.0)>"\u{2190}"</button>
                    <button type="button" aria-label="Zoom out" on:click=move |_| turn(0.0, 2.0)>"\u{2212}"</button>
                    <button type="button" aria-label="Zoom in" on:click=move |_| turn(0.0, 0.5)>"+"</button>
                    <button type="button" aria-label="Later" on:click=move |_| turn(0.25, 1.0)>"\u{2192}"</button>
                    <span class="meta" role="status">{words}</span>
                </p>
                <div
                    class="scroll timeline"
                    node_ref=place
                    tabindex="0"
                    role="group"
                    aria-label="Timeline: arrows move, plus and minus zoom, 0 shows all; Tab goes from mark to mark"
                    on:keydown=keys
                    on:click=open
                    on:wheel=wheel
                    inner_html=svg
                ></div>
                <figcaption>
                    {LEGEND}
                    " Crosses: retractions. Numbers: that many entries; select one to zoom in. The wheel zooms while Shift is held."
                </figcaption>
            </figure>
        </Show>
    }
}

/// What the lanes and the axis are, and windows that are often wanted: links, so that each has an address.
fn choices(
    slug: &Slug,
    ask: TimelineParams,
    (whole, days): (Option<Window>, Vec<(Micros, u32)>),
) -> AnyView {
    if whole.is_none() {
        return ().into_any();
    }
    let link = |words: String, to: TimelineParams, here: bool| {
        view! { <a href=to.address(slug) aria-current=here.then_some("true")>{words}</a> " " }
            .into_any()
    };
    let axes =
        [("occurred at", Axis::Occurred), ("recorded at", Axis::Recorded)].map(|(words, axis)| {
            link(
                words.to_owned(),
                TimelineParams { axis, from: None, to: None, ..ask },
                ask.axis == axis,
            )
        });
    let lanes = [
        ("stream", Lanes::Stream),
        ("broker", Lanes::Broker),
        ("kind", Lanes::Kind),
        ("person", Lanes::Person),
    ]
    .map(|(words, lanes)| {
        link(words.to_owned(), TimelineParams { lanes, ..ask }, ask.lanes == lanes)
    });
    let day = |(start, count): (Micros, u32)| {
        let to = TimelineParams { from: Some(start), to: Some(start.plus_secs(86_400)), ..ask };
        link(format!("{} ({count})", start.day()), to, ask.from == to.from && ask.to == to.to)
    };
    view! {
        <p class="tools segs">
            <span class="seg" role="group" aria-label="Order by">{axes}</span>
            <span class="seg" role="group" aria-label="Lanes">{lanes}</span>
            <span class="seg" role="group" aria-label="Window">
                {link("the incident".to_owned(), TimelineParams { from: None, to: None, ..ask }, ask.from.is_none() && ask.to.is_none())}
                {whole.map(|whole| {
                    let to = TimelineParams { from: Some(whole.start), to: Some(whole.end), ..ask };
                    link("all".to_owned(), to, ask.from == to.from && ask.to == to.to)
                })}
                {days.into_iter().map(day).collect_view()}
            </span>
        </p>
    }
    .into_any()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zooming_by_the_wheel_leaves_the_time_under_the_pointer_where_it_is() {
        let hours = |from: i64, to: i64| Window {
            start: Micros::from_secs(3_600 * from),
            end: Micros::from_secs(3_600 * to),
        };
        assert_eq!(scaled(hours(12, 20), Micros::from_secs(3_600 * 14), 0.5), hours(13, 17));
        assert_eq!(scaled(hours(13, 17), Micros::from_secs(3_600 * 14), 2.0), hours(12, 20));
        let minute = Window { start: Micros::from_secs(0), end: Micros::from_secs(60) };
        assert_eq!(scaled(minute, Micros::from_secs(50), 0.5), minute, "it is the shortest");
    }
}
