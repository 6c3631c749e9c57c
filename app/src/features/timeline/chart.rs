//! The lane chart, with panning and zooming by keyboard, wheel and drag.

use super::zoom::{center, pan, time_at, zoom};
use crate::glue;
use crate::ui::icon::{Icon, icon};
use crate::ui::reactive::effect;
use evidence::time::{Micros, Window};
use ledger::model::event::format_time_range;
use leptos::html;
use leptos::prelude::*;
use leptos::wasm_bindgen::JsCast;
use leptos::web_sys::{Element, Event, KeyboardEvent, MouseEvent, WheelEvent};
use views::timeline::TimelineParams;
use views::timeline_drawing::lane_width;

/// The printable width of A4 paper in pixels.
const PRINT_WIDTH: f64 = 665.0;
/// A shorter drag is a click.
const MIN_DRAG_PX: i32 = 8;

#[derive(Clone, Copy)]
struct Viewport {
    params: RwSignal<TimelineParams>,
    window: Memo<Option<Window>>,
    element: NodeRef<html::Div>,
    /// The first and latest pointer position of a drag.
    drag: RwSignal<Option<(i32, i32)>>,
}

#[component]
pub(super) fn TimelineChart(
    params: RwSignal<TimelineParams>,
    drawing: Memo<Option<(Window, String)>>,
    /// Receives the width available for the lanes.
    width: RwSignal<f64>,
    /// Additional header controls.
    children: Children,
) -> impl IntoView {
    let window = Memo::new(move |_| drawing.read().as_ref().map(|(window, _)| *window));
    let (element, drag) = (NodeRef::<html::Div>::new(), RwSignal::new(None));
    let viewport = Viewport { params, window, element, drag };
    follow_width(element, width);
    let title = move || {
        window.get().map(|window| format_time_range(&window.start.short(), &window.end.short()))
    };
    let svg = move || drawing.get().map(|(_, svg)| svg).unwrap_or_default();
    view! {
        <section class="card" aria-label="Timeline chart">
            <header class="card-header">
                <h2 aria-live="polite">{title}</h2>
                <div class="cluster push">{viewport.render_buttons()} {children()}</div>
            </header>
            <div class="card-body">
                <div
                    class="timeline zoomable"
                    node_ref=element
                    style=move || viewport.selection_style()
                    tabindex="0"
                    role="group"
                    aria-label="Lanes. Arrow keys pan, plus and minus zoom, 0 resets."
                    on:keydown=move |event| viewport.handle_key(&event)
                    on:click=move |event| viewport.open_cluster(&event)
                    on:wheel=move |event| viewport.handle_wheel(&event)
                    on:mousedown=move |event| viewport.start_drag(&event)
                    on:mousemove=move |event| viewport.continue_drag(&event)
                    on:mouseup=move |_| viewport.finish_drag()
                    on:mouseleave=move |_| viewport.finish_drag()
                    inner_html=svg
                ></div>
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
            "0" => self.params.update(|params| (params.from, params.to) = (None, None)),
            _ => return,
        }
        event.prevent_default();
    }

    /// The router ignores links inside SVG, which would reload the page.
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
        if event.button() == 0 && link_attribute(event, "href").is_none() {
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
        if (last - first).abs() >= MIN_DRAG_PX
            && let [Some(from), Some(to)] =
                [first.min(last), first.max(last)].map(|x| self.fraction_at(x))
        {
            self.change(|window| {
                zoom(center(window, time_at(window, from.midpoint(to))), 0.5, to - from)
            });
        }
    }

    fn selection_style(self) -> Option<String> {
        let (first, last) = self.drag.get()?;
        let left =
            f64::from(first.min(last)) - self.element.get()?.get_bounding_client_rect().left();
        Some(format!("--drag-start: {left}px; --drag-width: {}px", (last - first).abs()))
    }

    /// Converts a pointer position to a fraction of the time axis.
    fn fraction_at(self, x: i32) -> Option<f64> {
        let svg = self.element.get_untracked()?.first_element_child()?;
        let axis = svg.get_attribute("data-axis")?;
        let mut edges = axis.split(' ').skip(2).filter_map(|edge| edge.parse::<f64>().ok());
        let (left, right) = (edges.next()?, edges.next()?);
        let offset = f64::from(x) - svg.get_bounding_client_rect().left() - left;
        Some((offset / (right - left)).clamp(0.0, 1.0))
    }
}

fn link_attribute(event: &Event, name: &str) -> Option<String> {
    event.target()?.dyn_ref::<Element>()?.closest("a").ok()??.get_attribute(name)
}

/// The chart is redrawn rather than scaled, so that its text stays legible.
fn follow_width(element: NodeRef<html::Div>, width: RwSignal<f64>) {
    let measure = move || {
        let available = element.get_untracked().map_or(0, |element| element.client_width());
        let lanes = lane_width(f64::from(available));
        if available > 0 && (lanes - width.get_untracked()).abs() >= 1.0 {
            width.set(lanes);
        }
    };
    effect(move |_| {
        let Some(element) = element.get() else { return };
        glue::enhance("timeline", &element);
        measure();
        let listeners = [
            window_event_listener_untyped("resize", move |_| measure()),
            window_event_listener_untyped("beforeprint", move |_| {
                width.set(lane_width(PRINT_WIDTH))
            }),
            window_event_listener_untyped("afterprint", move |_| measure()),
        ];
        on_cleanup(move || listeners.into_iter().for_each(WindowListenerHandle::remove));
    });
}
