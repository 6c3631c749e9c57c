//! The time axis at full size, with panning and zooming by keyboard, wheel and drag.

use super::zoom::{center, pan, time_at, zoom};
use crate::features::charts::time_axis::{render_record_form, render_redrawn, render_values};
use crate::glue;
use crate::markup::fragments::SeriesRows;
use crate::ui::as_of::with_time;
use crate::ui::dialog::dialog_button;
use crate::ui::icon::{Icon, icon};
use crate::ui::page::PageContext;
use crate::ui::reactive::effect;
use evidence::time::{Micros, Window};
use ledger::model::event::format_time_range;
use leptos::html;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::{Element, Event, KeyboardEvent, MouseEvent, WheelEvent};
use views::time_axis::locate;
use views::timeline::TimelineParams;

/// A shorter drag is a click.
const MIN_DRAG_PX: i32 = 8;

#[derive(Clone, Copy)]
struct Viewport {
    params: RwSignal<TimelineParams>,
    window: Memo<Option<Window>>,
    element: NodeRef<html::Div>,
    /// The first and latest pointer position of a drag.
    drag: RwSignal<Option<(i32, i32)>>,
    /// The time on which somebody has clicked.
    chosen: RwSignal<Option<Micros>>,
}

#[component]
pub(super) fn TimelineChart(
    page: PageContext,
    params: RwSignal<TimelineParams>,
    /// The range, and the rows that come from the record.
    drawing: Memo<Option<(Window, String)>>,
    series: RwSignal<SeriesRows>,
    /// Additional header controls.
    children: Children,
) -> impl IntoView {
    let window = Memo::new(move |_| drawing.read().as_ref().map(|(window, _)| *window));
    let (element, drag) = (NodeRef::<html::Div>::new(), RwSignal::new(None));
    let viewport = Viewport { params, window, element, drag, chosen: RwSignal::new(None) };
    effect(move |_| {
        if let Some(element) = element.get() {
            glue::enhance("timeline", &element);
        }
    });
    let title = move || {
        window.get().map(|window| format_time_range(&window.start.short(), &window.end.short()))
    };
    let recorded = Memo::new(move |_| drawing.get().map(|(_, rows)| rows).unwrap_or_default());
    let drawn = Memo::new(move |_| series.read().rows.as_str().to_owned());
    let table = Memo::new(move |_| series.read().table.as_str().to_owned());
    view! {
        <section class="card" aria-label="Timeline chart">
            <header class="card-header">
                <h2 aria-live="polite">{title}</h2>
                <div class="cluster push">{viewport.render_buttons()} {children()}</div>
            </header>
            <div class="card-body axis-host">
                <div
                    class="timeline axis zoomable"
                    node_ref=element
                    style=move || viewport.write_style(series.read().window)
                    tabindex="0"
                    role="group"
                    aria-label="Time axis. Arrow keys pan, plus and minus zoom, 0 resets, and Enter chooses the middle."
                    on:keydown=move |event| viewport.handle_key(&event)
                    on:click=move |event| viewport.open_cluster(&event)
                    on:wheel=move |event| viewport.handle_wheel(&event)
                    on:mousedown=move |event| viewport.start_drag(&event)
                    on:mousemove=move |event| viewport.continue_drag(&event)
                    on:mouseup=move |_| viewport.finish_drag()
                    on:mouseleave=move |_| viewport.drag.set(None)
                >
                    {render_redrawn("axis-rows", drawn)} {render_redrawn("axis-rows", recorded)}
                </div>
                <div role="status">{move || viewport.render_choice(page)}</div>
                {render_values(table)}
                {render_record_form(page)}
            </div>
        </section>
    }
}

impl Viewport {
    fn change(self, change: impl FnOnce(Window) -> Window) {
        if let Some(Window { start, end }) = self.window.get_untracked().map(change) {
            self.params.update(|params| (params.from, params.to) = (Some(start), Some(end)));
        }
    }

    fn render_buttons(self) -> [AnyView; 4] {
        let button = |label: &'static str, face: AnyView, change: fn(Window) -> Window| {
            view! {
                <button
                    class="icon-button needs-script"
                    aria-label=label
                    title=label
                    on:click=move |_| self.change(change)
                >
                    {face}
                </button>
            }
            .into_any()
        };
        [
            button("Earlier", icon(Icon::Left), |window| pan(window, -0.25)),
            button("Zoom out", "—".into_any(), |window| zoom(window, 0.5, 2.0)),
            button("Zoom in", icon(Icon::Plus), |window| zoom(window, 0.5, 0.5)),
            button("Later", icon(Icon::Right), |window| pan(window, 0.25)),
        ]
    }

    fn handle_key(self, event: &KeyboardEvent) {
        if event.ctrl_key() || event.meta_key() || event.alt_key() {
            return;
        }
        let millis = link_attribute(event, "data-at").and_then(|at| at.parse::<i64>().ok());
        let focus =
            |window| millis.map_or(window, |at| center(window, Micros::from_secs(at / 1_000)));
        match event.key().as_str() {
            "ArrowLeft" => self.change(|window| pan(window, -0.25)),
            "ArrowRight" => self.change(|window| pan(window, 0.25)),
            "+" | "=" => self.change(|window| zoom(focus(window), 0.5, 0.5)),
            "-" => self.change(|window| zoom(focus(window), 0.5, 2.0)),
            "Enter" if find_control(event).is_none() => {
                self.chosen.set(self.window.get_untracked().map(|window| time_at(window, 0.5)));
            }
            "0" => self.params.update(|params| (params.from, params.to) = (None, None)),
            _ => return,
        }
        event.prevent_default();
    }

    /// A count zooms in at once, without waiting for a navigation.
    fn open_cluster(self, event: &MouseEvent) {
        let has_modifier = event.ctrl_key() || event.meta_key() || event.shift_key();
        let Some(url) = link_attribute(event, "href").filter(|_| !has_modifier) else { return };
        let linked = TimelineParams::read(|name| {
            url.split(['?', '&'])
                .find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))
                .map(str::to_owned)
        });
        if let (Some(start), Some(end)) = (linked.from, linked.to) {
            event.prevent_default();
            event.stop_propagation();
            self.change(|_| Window { start, end });
        }
    }

    fn handle_wheel(self, event: &WheelEvent) {
        if event.shift_key()
            && let Some(anchor) = self.fraction_at(event.client_x())
        {
            event.prevent_default();
            // Some browsers scroll horizontally while Shift is held.
            let scale = ((event.delta_x() + event.delta_y()) / 240.0).exp2();
            self.change(|window| zoom(window, anchor, scale));
        }
    }

    fn start_drag(self, event: &MouseEvent) {
        let is_on_plot = self.fraction_at(event.client_x()).is_some_and(|at| 0.0 < at && at < 1.0);
        if event.button() == 0 && is_on_plot && find_control(event).is_none() {
            self.drag.set(Some((event.client_x(), event.client_x())));
        }
    }

    fn continue_drag(self, event: &MouseEvent) {
        if let Some((start, _)) = self.drag.get_untracked() {
            self.drag.set(Some((start, event.client_x())));
        }
    }

    fn finish_drag(self) {
        let Some((first, last)) = self.drag.try_update(Option::take).flatten() else { return };
        let [Some(from), Some(to)] =
            [first.min(last), first.max(last)].map(|x| self.fraction_at(x))
        else {
            return;
        };
        if (last - first).abs() < MIN_DRAG_PX {
            self.chosen.set(self.window.get_untracked().map(|window| time_at(window, from)));
        } else {
            self.change(|window| {
                zoom(center(window, time_at(window, from.midpoint(to))), 0.5, to - from)
            });
        }
    }

    /// Places the drag and the chosen time. Until the server has drawn its rows for the present range,
    /// it also stretches those that it has `drawn` for another.
    fn write_style(self, drawn: Option<Window>) -> Option<String> {
        let window = self.window.get()?;
        let drawn = drawn.unwrap_or(window);
        let [from, to] = [drawn.start, drawn.end].map(|at| locate(window, at));
        let mut style = format!("--drawn-from:{from:.2}%;--drawn-width:{:.2}%;", to - from);
        let chosen = self.chosen.get().filter(|at| (window.start..=window.end).contains(at));
        style.extend(chosen.map(|at| format!("--chosen:{:.4};", locate(window, at) / 100.0)));
        if let Some(((first, last), element)) = self.drag.get().zip(self.element.get()) {
            let left = f64::from(first.min(last)) - element.get_bounding_client_rect().left();
            style += &format!("--drag-start:{left}px;--drag-width:{}px", (last - first).abs());
        }
        Some(style)
    }

    /// What can be done with the chosen time. The record has nothing to show of a time before it began.
    fn render_choice(self, page: PageContext) -> Option<AnyView> {
        let at = self.chosen.get()?;
        let time = at.day_time();
        let add = page.can_write().then(|| {
            dialog_button("Add an entry at this time", "button", "new-entry", &[("time", &time)])
        });
        let is_recorded = page.header.with_untracked(|header| header.opened.at <= at);
        let past = with_time(&page.path(""), &page.slug(), Some(at)).filter(|_| is_recorded);
        let past = past
            .map(|url| view! { <a class="button" href=url>"View the incident as it was then"</a> });
        let choice = view! {
            <div class="cluster axis-choice">
                <b>{time} " UTC"</b> {add} {past}
                <button class="icon-button" aria-label="Forget this time" on:click=move |_| self.chosen.set(None)>
                    {icon(Icon::Close)}
                </button>
            </div>
        };
        Some(choice.into_any())
    }

    /// Converts a pointer position to a fraction of the time axis.
    fn fraction_at(self, x: i32) -> Option<f64> {
        let plot = self.element.get_untracked()?.query_selector("[data-axis]").ok()??;
        let plot = plot.get_bounding_client_rect();
        Some(((f64::from(x) - plot.left()) / plot.width()).clamp(0.0, 1.0))
    }
}

/// The link or button on which the event happened.
fn find_control(event: &Event) -> Option<Element> {
    event.target()?.dyn_ref::<Element>()?.closest("a, button").ok()?
}

fn link_attribute(event: &Event, name: &str) -> Option<String> {
    find_control(event)?.get_attribute(name)
}
