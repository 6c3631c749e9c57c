//! The duration of traces over time. Dragging selects the window, as the form's fields do.

use super::{Place, position};
use crate::ui::list::CollectView;
use evidence::time::{Micros, Window};
use leptos::ev::PointerEvent;
use leptos::html;
use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::hooks::use_navigate;
use service_types::changes::Windows;
use service_types::traces::{NAME, SCATTER_SIZE, Scatter};

/// A shorter drag, as a share of the width, is a click.
const MIN_DRAG: f64 = 0.01;

pub(super) fn render(place: Place, scatter: Scatter, windows: Windows) -> AnyView {
    let Scatter { window, ticks, points: [succeeded, failed], .. } = scatter;
    let length = (window.end.0 - window.start.0) as f64;
    let find_time = move |share: f64| {
        Micros::from_secs_f64((window.start.0 as f64 + share * length) / 1e6)
            .unwrap_or(window.start)
    };
    let locate = |part: Window| {
        let offset = |at: Micros| (at.0 - window.start.0) as f64;
        position(offset(part.start), offset(part.end), length)
    };
    let (plot, drag) = (NodeRef::<html::Div>::new(), RwSignal::new(None::<(f64, f64)>));
    let find_share = move |event: &PointerEvent| {
        let area = plot.get_untracked()?.get_bounding_client_rect();
        Some(((f64::from(event.client_x()) - area.left()) / area.width()).clamp(0.0, 1.0))
    };
    let press = move |event: PointerEvent| {
        let plot = plot.get_untracked().filter(|_| event.button() == 0);
        if plot.is_some_and(|plot| plot.set_pointer_capture(event.pointer_id()).is_ok()) {
            drag.set(find_share(&event).map(|share| (share, share)));
        }
    };
    let extend = move |event: PointerEvent| {
        if let Some((anchor, _)) = drag.get_untracked() {
            drag.set(find_share(&event).map(|share| (anchor, share)));
        }
    };
    let dragged = move || {
        let (anchor, end) = drag.get()?;
        ((anchor - end).abs() >= MIN_DRAG).then_some((anchor.min(end), anchor.max(end)))
    };
    let navigate = use_navigate();
    let release = move |_: PointerEvent| {
        let selected = untrack(dragged);
        drag.set(None);
        let Some((from, to)) = selected else { return };
        let mut params = place.params.get_value().0;
        for (name, share) in [("window_from", from), ("window_to", to)] {
            params.insert(name.to_owned(), Micros::from_secs(find_time(share).secs()).rfc3339());
        }
        let params: Vec<_> = params.iter().map(|(name, it)| (name.as_str(), it.clone())).collect();
        let options = NavigateOptions { scroll: false, ..Default::default() };
        navigate(&place.link(NAME, &params), options);
    };
    let current = locate(windows.incident);
    let selection = move || dragged().map_or(current.clone(), |(from, to)| position(from, to, 1.0));
    let baseline = windows.baseline.overlaps(window).then(|| {
        view! { <div class="trace-baseline" style=locate(windows.baseline)><span>"Baseline"</span></div> }
    });
    let label = |text: String| view! { <span>{text}</span> };
    let times = [0.0, 0.25, 0.5, 0.75, 1.0].map(|share| label(find_time(share).clock()));
    view! {
        <div class="trace-scatter" role="img" aria-label="Duration of traces over time">
            <div class="trace-durations">{ticks.into_iter().map(label).collect_view()}</div>
            <div
                class="trace-plot"
                node_ref=plot
                on:pointerdown=press
                on:pointermove=extend
                on:pointerup=release
                on:pointercancel=move |_| drag.set(None)
            >
                {baseline}
                <div class="trace-selection" style=selection><span>"Window"</span></div>
                <svg viewBox=format!("0 0 {SCATTER_SIZE} {SCATTER_SIZE}") preserveAspectRatio="none">
                    <path class="info" d=succeeded/>
                    <path class="danger" d=failed/>
                </svg>
            </div>
            <div class="trace-scale">{times.collect_view()}</div>
        </div>
    }
    .into_any()
}
